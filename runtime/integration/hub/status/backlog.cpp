#include "runtime/integration/hub/status/backlog.hpp"

#include <algorithm>
#include <set>

#include "runtime/base/json_members.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/regions.hpp"

namespace mainstay::integration {

namespace {

// The maximum numbers of commits and rows that one estimate of the backlog reads.
constexpr record::Revision backlog_commits_max = 2'000;
constexpr std::size_t backlog_rows_max = 50'000;

Backlog backlog_in_feed(const record::StateReader& view, const std::set<std::string>& collections,
                        record::Revision after) {
  std::uint64_t count = 0;
  std::size_t rows = 0;
  record::Revision reached = after;
  view.scan_commits(after, [&](const record::Commit& commit) {
    for (const record::Change& change : commit.changes)
      // Counts each record once, at its first change after the revision `after`.
      if (change.previous <= after && collections.contains(change.collection)) ++count;
    rows += commit.changes.size();
    reached = commit.revision;
    return rows < backlog_rows_max && reached - after < backlog_commits_max;
  });
  return {count, after >= view.counters().floor && reached >= view.counters().revision};
}

Backlog backlog_in_records(const record::StateReader& view,
                           const std::set<std::string>& collections, record::Revision after) {
  std::uint64_t count = 0;
  std::size_t rows = 0;
  for (const std::string& collection : collections)
    view.scan_records(collection, "", "", [&](std::string_view, const record::Record& record) {
      if (record.revision > after) ++count;
      return ++rows < backlog_rows_max;
    });
  return {count, rows < backlog_rows_max};
}

}  // namespace

Backlog inbound_backlog(const AdapterHealth& health) {
  for (const AdapterHealth::Path& path : health.paths) {
    if (path.row.path != source_path) continue;
    // An adapter that is not reading cannot count its input. A stored `waiting` of 0 means that
    // there is a backlog of unknown size, and no value means that there is none.
    const bool is_blind =
        health.hosting.placed.paused || path.is_overdue || !path.row.trouble.empty();
    return {path.row.waiting.value_or(0), !is_blind && path.row.waiting != 0U};
  }
  return {};
}

Backlog outbound_backlog(const record::StateReader& view, const std::string& adapter,
                         const AdapterHealth& health, const AdapterDefinition* definition) {
  if (health.hosting.hosts.empty() || health.state == AdapterState::standby) return {};
  std::set<std::string> collections;
  if (definition != nullptr) {
    for (const ExportDefinition& one : definition->exports) collections.insert(one.collection);
  } else if (const auto row = find_value(view, hub::positions, adapter + "/feed")) {
    for (const json::Value& one : json::items_at(*row, "exports")) collections.insert(one.text());
  }
  if (collections.empty()) return {};
  const record::Revision after = export_position(view, adapter).revision;
  const Backlog in_feed = backlog_in_feed(view, collections, after);
  if (in_feed.is_complete) return in_feed;
  // The change feed is too long or no longer reaches back far enough, so the records are scanned.
  const Backlog in_records = backlog_in_records(view, collections, after);
  return {std::max(in_feed.count, in_records.count), in_records.is_complete};
}

void add_backlog(json::Value& direction, const Backlog& backlog) {
  if (backlog == Backlog{}) return;
  direction.set("backlog",
                json::Value::object({{"count", json::Value::number(backlog.count)},
                                     {"complete", json::Value::boolean(backlog.is_complete)}}));
}

}  // namespace mainstay::integration
