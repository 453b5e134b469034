#include "runtime/tool/records/import_changes.hpp"

#include "runtime/http/target.hpp"
#include "runtime/record/state_machine.hpp"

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

bool Changes::is_gone_or_newer(const std::string& key, std::uint64_t revision) const {
  const auto found = last_.find(key);
  return found != last_.end() &&
         (found->second.value == Hash128{} || found->second.revision > revision);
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
    if (next <= after) return {};  // a page may be empty and go on
    after = next;
  }
  return {};
}

void StoredShapes::add(const json::Value& record) {
  const json::Value* value = record.find("value");
  if (value == nullptr) return;
  std::string shape{to_string(value->type())};
  if (value->is(json::Type::object))
    for (const auto& [name, field] : value->members())
      shape.append(name).push_back(static_cast<char>(field.type()));
  by_key_[xxh3_128(text_of(record, "key"))[0]] =
      &examples_.try_emplace(shape, *value).first->second;
}

Result<const json::Value*> StoredShapes::find(const std::string& key) {
  if (!has_all_ && record::check_record_key(key)) {
    has_all_ = reads_left_-- == 0;
    const std::string query =
        has_all_ ? "limit=1000" : "limit=1&prefix=" + http::percent_encode(key);
    TRY(each_item(run_, collection_target(collection_) + "/records?" + query, "records", "",
                  [this](const json::Value& record) {
                    add(record);
                    return has_all_;
                  }));
  }
  const auto found = by_key_.find(xxh3_128(key)[0]);
  return found == by_key_.end() ? nullptr : found->second;
}

}  // namespace mainstay::tool
