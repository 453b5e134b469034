#include "runtime/tool/records/import_changes.hpp"

#include "runtime/http/target.hpp"

namespace mainstay::tool {

namespace {

Hash128 hash_of(const json::Value& value) {
  return xxh3_128(json::canonical_text(value));
}

}  // namespace

Result<bool> Changes::any(std::uint64_t revision) {
  if (!unknown_ && revision < from_) {
    TRY(read(revision, from_));
    from_ = revision;
  }
  return unknown_ || !last_.empty();
}

Result<bool> Changes::undid(std::uint64_t revision, const std::string& key,
                            const json::Value& value) {
  TRY_ASSIGN(const bool some, any(revision));
  const auto found = last_.find(key);
  return unknown_ || (some && found != last_.end() && found->second.revision > revision &&
                      found->second.value != hash_of(value));
}

bool Changes::is_newer(const std::string& key, std::uint64_t revision) const {
  const auto found = last_.find(key);
  return found != last_.end() && found->second.revision > revision;
}

void Changes::add(const std::string& key, std::uint64_t revision, const json::Value& value) {
  if (Change& last = last_[key]; last.revision <= revision) last = {revision, hash_of(value)};
}

Result<void> Changes::read(std::uint64_t after, std::uint64_t until) {
  const std::string target =
      "/v1/changes?wait=0&limit=1000&collection=" + http::percent_encode(collection_) + "&after=";
  while (after < until) {
    auto page = run_.get(target + std::to_string(after));
    unknown_ = !page && page.error().code == Errc::compacted;
    if (unknown_) return {};
    if (!page) return Failure{page.error()};
    for (const json::Value& change : items_at(*page, "changes")) {
      const std::string key = text_of(change, "key");
      const std::uint64_t revision = number_at(change, "revision");
      if (const json::Value* value = change.find("value"))
        add(key, revision, *value);
      else if (Change& last = last_[key]; last.revision <= revision)
        last = {revision, {}};
    }
    const std::uint64_t next = number_at(*page, "next");
    // A page without changes does not mean that the feed has ended. The feed has ended only when
    // the cursor `next` stops advancing.
    if (next <= after) return {};
    after = next;
  }
  return {};
}

}  // namespace mainstay::tool
