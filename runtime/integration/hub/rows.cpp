#include "runtime/integration/hub/rows.hpp"

#include "runtime/base/ids.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/mapping/names.hpp"

namespace mainstay::integration {

namespace {

using json::Value;
using RowReader = record::RowReader;

Value text(std::string value) {
  return Value::string(std::move(value));
}

constexpr std::string_view effect_states[] = {"intent",       "sent",    "unknown",
                                              "acknowledged", "refused", "parked"};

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
  Value value = Value::object();
  value.set("adapter", text(row.adapter));
  value.set("id", text(row.id));
  set_if_any(value, "version", row.version);
  value.set("type", text(row.type));
  value.set("subject", text(row.subject));
  set_if_any(value, "trace", row.trace);
  value.set("at", text(row.at));
  set_if_any(value, "mapping", row.mapping);
  value.set("hash", text(row.hash));
  set_if_any(value, "first_hash", row.first_hash);
  set_if_any(value, "topic", row.topic);
  set_if_any(value, "remark", row.remark);
  json::Array records;
  for (const auto& [collection, key] : row.records) {
    Value one = Value::object();
    one.set("collection", text(collection));
    one.set("key", text(key));
    records.push_back(std::move(one));
  }
  value.set("records", Value::array(std::move(records)));
  return value;
}

Value to_value(const EffectRow& row) {
  Value value = Value::object();
  value.set("adapter", text(row.adapter));
  value.set("key", text(row.key));
  value.set("type", text(row.type));
  value.set("subject", text(row.subject));
  set_if_any(value, "trace", row.trace);
  value.set("state", text(std::string{to_string(row.state)}));
  value.set("attempt", Value::number(row.attempt));
  value.set("document", row.document);
  set_if_any(value, "mapping", row.mapping);
  Value source = Value::object();
  source.set("collection", text(row.source_collection));
  source.set("key", text(row.source_key));
  source.set("version", Value::number(row.source_version));
  source.set("revision", Value::number(row.source_revision));
  if (row.source_region != 0) {
    source.set("region", Value::number(row.source_region));
    source.set("millis", Value::number(row.source_stamp.millis));
    source.set("counter", Value::number(row.source_stamp.counter));
  }
  value.set("source", std::move(source));
  if (row.position != 0) value.set("position", Value::number(row.position));
  set_if_any(value, "content", row.content);
  set_if_any(value, "written", row.written);
  value.set("created", text(row.created));
  set_if_any(value, "sent", row.sent);
  set_if_any(value, "finished", row.finished);
  set_if_any(value, "receipt", row.receipt);
  set_if_any(value, "results", row.results);
  set_if_any(value, "detail", row.detail);
  if (is_open(row.state)) value.set("open", text(row.adapter));
  return value;
}

Result<EffectRow> effect_row(const Value& value) {
  RowReader in{value, "an outbound operation"};
  EffectRow row;
  row.adapter = in.text("adapter", true);
  row.key = in.text("key", true);
  row.type = in.text("type", true);
  row.subject = in.text("subject");
  row.trace = in.text("trace");
  const auto state = effect_state_of(in.text("state", true));
  if (!state) in.wrong("state", "a known state");
  row.state = state.value_or(EffectState::parked);
  row.attempt = static_cast<std::uint32_t>(in.number("attempt"));
  row.document = in.any("document");
  row.mapping = in.text("mapping");
  const Value source_value = in.any("source");
  RowReader source{source_value, "a source"};
  row.source_collection = source.text("collection");
  // When an old row is compacted by dropping its document, the source collection is stored in the
  // field "in" instead of "collection".
  if (row.source_collection.empty()) row.source_collection = source.text("in");
  row.source_key = source.text("key");
  row.source_version = source.number("version");
  row.source_revision = source.number("revision");
  row.source_region = static_cast<std::uint32_t>(source.number("region"));
  row.source_stamp = {source.number("millis"),
                      static_cast<std::uint32_t>(source.number("counter"))};
  row.position = in.number("position");
  row.content = in.text("content");
  row.written = in.text("written");
  row.created = in.text("created");
  row.sent = in.text("sent");
  row.finished = in.text("finished");
  row.receipt = in.any("receipt");
  row.results = in.text("results");
  row.detail = in.text("detail");
  return in.result(std::move(row));
}

std::optional<EffectRow> find_effect(const record::StateReader& view, std::string_view key) {
  auto row = effect_row(record::find_value(view, hub::effects, key).value_or(Value{}));
  return row ? std::optional{*std::move(row)} : std::nullopt;
}

std::string unnumbered_key(const EffectRow& row) {
  return row.content.empty() ? row.key : row.key.substr(0, row.key.rfind('/'));
}

Value to_value(const CommandRow& row) {
  Value value = Value::object();
  value.set("adapter", text(row.adapter));
  value.set("id", text(row.id));
  value.set("command", text(row.command));
  set_if_any(value, "arguments", row.arguments);
  set_if_any(value, "asked_by", row.asked_by);
  value.set("at", text(row.at));
  value.set("state", text(row.state));
  set_if_any(value, "progress", row.progress);
  set_if_any(value, "detail", row.detail);
  if (row.state == "asked" || row.state == "running") value.set("open", text(row.adapter));
  return value;
}

Result<CommandRow> command_row(const Value& value) {
  RowReader in{value, "a command"};
  CommandRow row;
  row.adapter = in.text("adapter", true);
  row.id = in.text("id", true);
  row.command = in.text("command", true);
  row.arguments = in.any("arguments");
  row.asked_by = in.text("asked_by");
  row.at = in.text("at");
  row.state = in.text("state", true);
  row.progress = in.any("progress");
  row.detail = in.text("detail");
  return in.result(std::move(row));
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
