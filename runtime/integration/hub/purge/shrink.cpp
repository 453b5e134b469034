#include "runtime/integration/hub/purge/shrink.hpp"

#include <map>

#include "runtime/base/checksum.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/commit.hpp"
#include "runtime/integration/hub/outbound/instructed.hpp"
#include "runtime/integration/hub/outbound/revisions.hpp"
#include "runtime/integration/hub/purge/marks.hpp"
#include "runtime/integration/hub/verification.hpp"
#include "runtime/record/time_state.hpp"

namespace mainstay::integration {

using json::Value;

namespace {

constexpr std::size_t shrink_scanned_max = 2'000;
constexpr std::size_t shrink_read_bytes_max = 2 * limits::mib;

std::string document_digest(Value document) {
  if (document.is(json::Type::object)) document.erase("_record");
  return hex_of(xxh3_128(json::canonical_text(document))).substr(0, 12);
}

void copy_fields(const Value& from, std::initializer_list<const char*> names, Value& to) {
  for (const char* name : names)
    if (const Value* field = from.find(name)) to.set(name, *field);
}

std::string shrink_age_key(const std::string& adapter) {
  return "%shrink/" + adapter;
}

}  // namespace

bool has_document(const Value& row, const Value& document) {
  const Value* sent = row.find("document");
  return sent != nullptr ? *sent == document : text_of(row, "digest") == document_digest(document);
}

std::optional<Value> remade_document(const record::StateReader& view,
                                     const AdapterDefinition& definition, const Value& row) {
  const EffectRow sent = effect_row(row).value_or(EffectRow{});
  const auto current = version_at(view, sent.source_collection, sent.source_key);
  if (!current) return std::nullopt;
  const std::uint64_t revision = sent.content.empty() ? 0 : revision_number(sent);
  for (const ExportDefinition& exported : definition.exports) {
    if (exported.collection != sent.source_collection) continue;
    for (const MappedEffect& effect :
         possible_operations(view, definition, exported, *current, revision))
      if (has_document(row, effect.document)) return effect.document;
  }
  return std::nullopt;
}

// The result must not have the field "attempt". Shrinking writes the row again, and after a
// restore, a freshly written row with attempts counts as proof that the operation was sent since
// the restore (revisions.cpp).
Value shrunk_row(const record::StateReader& view, const Value& row, bool is_of_ledger) {
  const EffectRow effect = effect_row(row).value_or(EffectRow{});
  const Value* old_source = row.find("source");
  Value small = Value::object(), source = Value::object();
  copy_fields(row, {"adapter", "key", "type", "state", "content", "written", "digest", "adopted"},
              small);
  if (!is_shrunk(row)) small.set("digest", Value::string(document_digest(effect.document)));
  if (old_source == nullptr || purge_mark(view, effect.source_collection, effect.source_key))
    return small;
  copy_fields(*old_source, {"revision", "region", "millis", "counter"}, source);
  if (!is_of_ledger && !effect.source_collection.empty()) {
    copy_fields(row, {"subject", "trace", "mapping", "position", "created", "finished"}, small);
    source.set("in", Value::string(effect.source_collection));
    copy_fields(*old_source, {"key", "version"}, source);
  }
  small.set("source", std::move(source));
  return small;
}

std::chrono::seconds shrink_age(const record::StateReader& view, const std::string& adapter) {
  const auto row = find_value(view, hub::states, shrink_age_key(adapter));
  return std::chrono::seconds{row ? json::number_at(*row, "after_seconds") : 0};
}

record::Action put_shrink_age(const std::string& adapter, std::chrono::seconds age) {
  return put_action(hub::states, shrink_age_key(adapter),
                    Value::object({{"after_seconds", Value::number(age.count())}}));
}

record::Command shrink_some(const record::StateReader& view, const std::string& adapter,
                            WallTime now, std::string& cursor) {
  record::Command command;
  const auto age = shrink_age(view, adapter);
  if (age.count() == 0 || verification_of(view, adapter)) return command;
  const std::string before = time_text(record::expiry_time(view, now) - age);
  // Caches whether each source collection is a ledger.
  std::map<std::string, bool> ledgers;
  const auto shrink = [&](std::string_view key, const record::Record& stored) {
    const Value row = json::parse(stored.value.view()).value_or(Value{});
    if (text_of(row, "finished") >= before) return;
    const auto effect = effect_row(row);
    if (!effect || effect->state != EffectState::acknowledged || effect->source_collection.empty())
      return;
    const auto [ledger, is_new] = ledgers.try_emplace(effect->source_collection, false);
    if (is_new)
      if (const auto found =
              find_value(view, record::system_collection::collections, ledger->first))
        ledger->second = text_of(*found, "kind") == "ledger";
    if (const Value small = shrunk_row(view, row, ledger->second); small != row)
      record::append(command, record::guarded_put(view, hub::effects, std::string{key}, small));
  };
  std::size_t rows = 0, bytes = 0;
  view.scan_records(hub::effects, adapter + "/", std::exchange(cursor, ""),
                    [&](std::string_view key, const record::Record& stored) {
                      shrink(key, stored);
                      bytes += stored.value.size();
                      if (++rows == shrink_scanned_max || bytes > shrink_read_bytes_max ||
                          command.actions.size() == commit_actions_max)
                        cursor = key;
                      return cursor.empty();
                    });
  return command;
}

}  // namespace mainstay::integration
