#include "runtime/integration/hub/letters/letters.hpp"

#include <algorithm>

#include "runtime/base/checksum.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/letters/letter_size.hpp"
#include "runtime/integration/mapping/names.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::integration {

namespace {

using json::Value;

constexpr std::string_view letter_classes[] = {"transient", "conflict", "refused", "unparsable",
                                               "drift",     "behind",   "sequence"};
constexpr std::string_view letter_states[] = {"parked", "replay", "released", "resolved",
                                              "discarded"};

}  // namespace

std::string_view to_string(LetterClass kind) {
  return letter_classes[static_cast<std::size_t>(kind)];
}

std::string_view to_string(LetterState state) {
  return letter_states[static_cast<std::size_t>(state)];
}

std::optional<LetterState> letter_state_of(const Value& row) {
  const auto* const found =
      std::find(std::begin(letter_states), std::end(letter_states), text_of(row, "state"));
  if (found == std::end(letter_states)) return std::nullopt;
  return static_cast<LetterState>(found - std::begin(letter_states));
}

Value to_value(const LetterRow& row) {
  Value value = Value::object();
  value.set("adapter", Value::string(row.adapter));
  value.set("direction", Value::string(row.direction));
  value.set("id", Value::string(row.id));
  record::set_if_any(value, "version", row.version);
  value.set("type", Value::string(row.type));
  value.set("subject", Value::string(row.subject));
  record::set_if_any(value, "trace", row.trace);
  value.set("class", Value::string(row.kind));
  value.set("reason", Value::string(row.reason));
  value.set("body", Value::string(row.body));
  if (!row.has_whole_body()) {
    value.set("body_bytes", Value::number(row.body_bytes));
    value.set("body_hash", Value::string(row.body_hash));
  }
  record::set_if_any(value, "content_type", row.content_type);
  record::set_if_any(value, "mapping", row.mapping);
  value.set("attempts", Value::number(row.attempts));
  value.set("first", Value::string(row.first));
  value.set("last", Value::string(row.last));
  value.set("state", Value::string(std::string{to_string(row.state)}));
  if (!row.barrier.empty()) value.set("barrier", Value::string(row.barrier));
  record::set_if_any(value, "missing", row.missing);
  record::set_if_any(value, "definition", row.definition);
  value.set("edited", Value::boolean(row.edited));
  value.set("revision", Value::number(row.revision));
  if (is_open(row.state)) value.set("open", Value::string(row.adapter));
  return value;
}

void keep_beginning(std::string_view body, LetterRow& letter) {
  constexpr std::size_t kept = 64 * limits::kib;
  letter.body = well_formed(beginning_of(body, kept));
  letter.body_bytes = body.size();
  letter.body_hash = hex_of(xxh3_128(body));
  letter.reason += ". The message (" + std::to_string(body.size()) +
                   " bytes) is too large or is not UTF-8, so only its beginning is stored. ";
  if (const std::string table = kept_in(letter.content_type); !table.empty())
    letter.reason += "The adapter has left the row of the message '" +
                     beginning_of(letter.id, 200) + "' unchanged in table " + table +
                     ". Correct the row, or correct the mapping and read the row again with "
                     "`mainstay flow backfill`";
  else
    letter.reason +=
        "If the source still has it, read it again with `mainstay flow backfill`. "
        "Otherwise, have the sender send it again with a new ID or version";
}

Result<LetterRow> letter_row(const Value& value) {
  record::RowReader in{value, "a dead letter"};
  LetterRow row;
  row.adapter = in.text("adapter", true);
  row.direction = in.text("direction", true);
  row.id = in.text("id", true);
  row.version = in.text("version");
  row.type = in.text("type");
  row.subject = in.text("subject");
  row.trace = in.text("trace");
  row.kind = in.text("class");
  row.reason = in.text("reason");
  row.body = in.text("body");
  row.body_bytes = in.number("body_bytes");
  row.body_hash = in.text("body_hash");
  row.content_type = in.text("content_type");
  row.mapping = in.text("mapping");
  row.attempts = in.number("attempts");
  row.first = in.text("first");
  row.last = in.text("last");
  const auto state = letter_state_of(value);
  if (!state) in.wrong("state", "a known state");
  row.state = state.value_or(LetterState::parked);
  row.barrier = in.text("barrier");
  row.missing = in.text("missing");
  row.definition = in.text("definition");
  row.edited = in.boolean("edited");
  row.revision = in.number("revision");
  return in.result(std::move(row));
}

std::string letter_key(std::string_view adapter, std::string_view direction, std::string_view id) {
  return std::string{adapter} + "/" + std::string{direction} + "/" + key_part(id);
}

std::optional<LetterRow> find_letter(const record::StateReader& view, std::string_view key) {
  auto row = letter_row(record::find_value(view, hub::letters, key).value_or(Value{}));
  return row ? std::optional{*std::move(row)} : std::nullopt;
}

Value letter_patch(LetterState state, const std::string& now) {
  Value patch = Value::object(
      {{"state", Value::string(std::string{to_string(state)})}, {"last", Value::string(now)}});
  if (!is_open(state)) patch.set("open", Value{});
  return patch;
}

}  // namespace mainstay::integration
