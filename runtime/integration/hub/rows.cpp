#include "runtime/integration/hub/rows.hpp"

#include "runtime/base/ids.hpp"
#include "runtime/base/json_fields.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/mapping/names.hpp"

namespace mainstay::integration {

namespace {

using json::Value;

constexpr std::string_view effect_states[] = {"intent",       "sent",    "unknown",
                                              "acknowledged", "refused", "parked"};

void written_record_fields(json::Fields& f, std::pair<std::string, std::string>& name) {
  f("collection", name.first);
  f("key", name.second);
}

void inbox_row_fields(json::Fields& f, InboxRow& row) {
  f("adapter", row.adapter);
  f("id", row.id);
  f.optional("version", row.version);
  f("type", row.type);
  f("subject", row.subject);
  f.optional("trace", row.trace);
  f("at", row.at);
  f.optional("mapping", row.mapping);
  f("hash", row.hash);
  f.optional("first_hash", row.first_hash);
  f.optional("topic", row.topic);
  f.optional("remark", row.remark);
  f("records", row.records, written_record_fields);
}

void effect_source_fields(json::Fields& f, EffectRow& row) {
  // A shrunk row names the collection in this field instead (purge/shrink.hpp).
  f.read_only("in", row.source_collection);
  f("collection", row.source_collection);
  f("key", row.source_key);
  f("version", row.source_version);
  f("revision", row.source_revision);
  f.optional("region", row.source_region);
  f.when(row.source_region != 0, "millis", row.source_stamp.millis);
  f.when(row.source_region != 0, "counter", row.source_stamp.counter);
}

void effect_row_fields(json::Fields& f, EffectRow& row) {
  f.required("adapter", row.adapter);
  f.required("key", row.key);
  f.required("type", row.type);
  f("subject", row.subject);
  f.optional("trace", row.trace);
  f.required("state", row.state, json::Named{effect_states, "a known state"});
  f("attempt", row.attempt);
  f("document", row.document);
  f.optional("mapping", row.mapping);
  f("source", row, effect_source_fields);
  f.optional("position", row.position);
  f.optional("content", row.content);
  f.optional("written", row.written);
  f("created", row.created);
  f.optional("sent", row.sent);
  f.optional("finished", row.finished);
  f.optional("receipt", row.receipt);
  f.optional("results", row.results);
  f.optional("adopted", row.is_adopted);
  f.optional("detail", row.detail);
  if (is_open(row.state)) f.write_only("open", row.adapter);
}

void command_row_fields(json::Fields& f, CommandRow& row) {
  f.required("adapter", row.adapter);
  f.required("id", row.id);
  f.required("command", row.command);
  f.optional("arguments", row.arguments);
  f.optional("asked_by", row.asked_by);
  f("at", row.at);
  f.required("state", row.state);
  f.optional("progress", row.progress);
  f.optional("detail", row.detail);
  if (row.state == "asked" || row.state == "running") f.write_only("open", row.adapter);
}

}  // namespace

std::string_view to_string(EffectState state) {
  return effect_states[static_cast<std::size_t>(state)];
}

std::optional<EffectState> effect_state_of(std::string_view name) {
  for (std::size_t i = 0; i < std::size(effect_states); ++i)
    if (effect_states[i] == name) return static_cast<EffectState>(i);
  return std::nullopt;
}

Value to_value(const InboxRow& row) {
  return json::write(row, inbox_row_fields);
}

InboxRow inbox_row(const Value& value) {
  return json::read<InboxRow>(value, inbox_row_fields);
}

Value to_value(const EffectRow& row) {
  return json::write(row, effect_row_fields);
}

Result<EffectRow> effect_row(const Value& value) {
  return json::read_strictly<EffectRow>(value, "an outbound operation", effect_row_fields);
}

std::optional<EffectRow> find_effect(const record::StateReader& view, std::string_view key) {
  auto row = effect_row(record::find_value(view, hub::effects, key).value_or(Value{}));
  return row ? std::optional{*std::move(row)} : std::nullopt;
}

std::string unnumbered_key(const EffectRow& row) {
  return row.content.empty() ? row.key : row.key.substr(0, row.key.rfind('/'));
}

Value to_value(const CommandRow& row) {
  return json::write(row, command_row_fields);
}

Result<CommandRow> command_row(const Value& value) {
  return json::read_strictly<CommandRow>(value, "a command", command_row_fields);
}

std::string inbox_key(std::string_view adapter, std::string_view id, std::string_view version) {
  return std::string{adapter} + "/" + key_part(id) + "/" + key_part(version);
}
std::string effect_key(std::string_view adapter, std::string_view key) {
  return std::string{adapter} + "/" + key_part(key);
}

void scan_open(const record::StateReader& view, std::string_view collection,
               std::string_view adapter,
               const std::function<bool(std::string_view key, const Value& value,
                                        const record::Record& record)>& visit,
               std::string_view after) {
  scan_by(view, collection, "open", std::string{adapter}, std::string{adapter} + "/", visit, after);
}

}  // namespace mainstay::integration
