#include "runtime/integration/hub/letters/letters.hpp"

#include <algorithm>

#include "runtime/base/checksum.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/base/json_fields.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/mapping/names.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::integration {

namespace {

using json::Value;

constexpr std::string_view letter_classes[] = {"transient", "conflict", "refused", "unparsable",
                                               "drift",     "behind",   "sequence"};
constexpr std::string_view letter_states[] = {"parked", "replay", "released", "resolved",
                                              "discarded"};

void letter_row_fields(json::Fields& f, LetterRow& row) {
  f.required("adapter", row.adapter);
  f.required("direction", row.direction);
  f.required("id", row.id);
  f.optional("version", row.version);
  f("type", row.type);
  f("subject", row.subject);
  f.optional("trace", row.trace);
  f("class", row.kind);
  f("reason", row.reason);
  f("body", row.body);
  f.when(!row.has_whole_body(), "body_bytes", row.body_bytes);
  f.optional("body_hash", row.body_hash);
  f.optional("content_type", row.content_type);
  f.optional("mapping", row.mapping);
  f("attempts", row.attempts);
  f("first", row.first);
  f("last", row.last);
  f.required("state", row.state, json::Named{letter_states, "a known state"});
  f.optional("barrier", row.barrier);
  f.optional("missing", row.missing);
  f.optional("definition", row.definition);
  f("edited", row.edited);
  f("revision", row.revision);
  if (is_open(row.state)) f.write_only("open", row.adapter);
}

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
  return json::write(row, letter_row_fields);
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
  return json::read_strictly<LetterRow>(value, "a dead letter", letter_row_fields);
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
