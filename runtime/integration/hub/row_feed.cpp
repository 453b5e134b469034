#include "runtime/integration/hub/row_feed.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "runtime/integration/hub/rows.hpp"

namespace mainstay::integration {

namespace {

// With more revisions than this to catch up on, reading all rows again is faster.
constexpr record::Revision feed_changes_max = 100'000;

}  // namespace

RowFeed::RowFeed(const std::string& adapter, std::vector<std::string_view> collections)
    : adapter_{adapter}, collections_{std::move(collections)} {}

bool RowFeed::follow(const record::StateReader& view, const Visit& visit) {
  const record::Counters counters = view.counters();
  if (counters.revision == seen_) return true;
  if (seen_ == 0 || seen_ < counters.floor || counters.revision - seen_ > feed_changes_max)
    return false;
  const std::string prefix = adapter_ + "/";
  std::set<std::pair<std::string, std::string>> changed;
  view.scan_commits(seen_, [&](const record::Commit& commit) {
    for (const record::Change& change : commit.changes)
      if (change.key.starts_with(prefix) && std::ranges::contains(collections_, change.collection))
        changed.emplace(change.collection, change.key);
    return true;
  });
  seen_ = counters.revision;
  for (const auto& [collection, key] : changed)
    if (const auto value = find_value(view, collection, key)) visit(collection, key, *value);
  return true;
}

void RowFeed::keep_up(const record::StateReader& view, const std::function<void()>& clear,
                      const OnRow& see) {
  const bool followed = follow(view, [&see](const std::string&, const std::string& key,
                                            const json::Value& value) { see(key, value); });
  if (followed) return;
  clear();
  for (const std::string_view collection : collections_)
    scan_open(view, collection, adapter_,
              [&see](std::string_view key, const json::Value& value, const record::Record&) {
                see(key, value);
                return true;
              });
  begin(view);
}

}  // namespace mainstay::integration
