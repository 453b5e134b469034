// Converts a PollPosition to and from JSON. Small structs are stored as arrays of strings, and
// counts as strings.
//
// A Window (window.hpp) holds the version or time at which reading starts, together with the facts
// about the table from which that start is computed and checked. This file only copies its fields.
#include "actors/adapters/odbc/poll_position.hpp"

#include <fmt/format.h>

#include "actors/adapters/common/settings.hpp"
#include "runtime/base/json_fields.hpp"
#include "runtime/integration/extended_adapter.hpp"

namespace mainstay::adapters::odbc {

namespace {

using json::Type;
using json::Value;

using StoredTexts = std::vector<std::string>;

constexpr json::Form<RowsBeforeWindow> behind_form{
    [](const RowsBeforeWindow& rows) {
      return json::write(StoredTexts{rows.lowest, rows.highest, std::to_string(rows.at_highest)});
    },
    [](const Value& value, RowsBeforeWindow& rows) {
      const auto texts = json::read<StoredTexts>(value);
      if (texts.size() == 3) rows = {texts[0], texts[1], leading_number<std::uint64_t>(texts[2])};
      return texts.size() == 3;
    }};

constexpr json::Form<Window> lowest_set_form{
    [](const Window& window) {
      return json::write(StoredTexts{window.lowest_set, std::to_string(window.at_lowest_set)});
    },
    [](const Value& value, Window& window) {
      const auto texts = json::read<StoredTexts>(value);
      if (texts.size() != 2) return false;
      window.lowest_set = texts[0];
      window.at_lowest_set = leading_number<std::uint64_t>(texts[1]);
      return true;
    }};

// A row is stored as its version, followed by the parts of its key.
constexpr json::Form<ReadRow> read_row_form{
    [](const ReadRow& row) {
      StoredTexts texts{row.version};
      texts.insert(texts.end(), row.key.begin(), row.key.end());
      return json::write(texts);
    },
    [](const Value& value, ReadRow& row) {
      const auto texts = json::read<StoredTexts>(value);
      if (!texts.empty()) row = {texts[0], StoredTexts(texts.begin() + 1, texts.end())};
      return !texts.empty();
    }};

void window_fields(json::Fields& f, Window& window) {
  f("start", window.start);
  f("newest", window.newest);
  f("since", window.newest_since);
  f.optional("unset", window.unset, json::as_text);
  f.optional("witness", window.witness);
  f.when(!window.lowest_set.empty(), "lowest_set", window, lowest_set_form);
  f.optional("behind", window.behind, behind_form);
}

void pass_fields(json::Fields& f, Pass& pass) {
  window_fields(f, pass.next);
  f.optional("in_nulls", pass.in_nulls);
  f("after", pass.after);
}

void table_position_fields(json::Fields& f, TablePosition& table) {
  window_fields(f, table.window);
  f("source", table.source);
  f.optional("stopped", table.stopped);
  f.optional("pass", table.pass, pass_fields);
}

// The second part of a saved read position (the extension) holds the adapter's full state. A
// message type that was removed from the adapter's definition keeps its position, in case it is
// added again.
void extension_fields(json::Fields& f, PollPosition& position) {
  f("turn", position.turn);
  f("pages", position.pages, json::as_text);
  f("tables", position.tables, table_position_fields);
  f.when(!position.read.empty(), "read_type", position.read_type);
  f.optional("read", position.read, read_row_form);
}

// Parses a position that an operator entered, such as {"order": 1200}. It has no extension.
Result<PollPosition> set_position_in(const std::string& text, const std::vector<Poll>& polls) {
  const auto value = json::parse(text);
  const auto wrong = [&text](const std::string& why) {
    return fail(Errc::invalid_argument,
                fmt::format("'{}' is not a valid read position: {}. Give the first version or time "
                            R"(to read for each message type, as in {{"order": 1200}})",
                            text, why));
  };
  if (!value || !value->is(Type::object)) return wrong("it is not a JSON object");
  PollPosition position;
  for (const auto& [type, start] : value->members()) {
    const Poll* poll = table_of(polls, type);
    if (poll == nullptr || poll->mode == PollMode::status)
      return wrong("the type '" + type + "' is not polled by version or timestamp");
    if (!start.is(Type::string) && !start.is(Type::number))
      return wrong("the value of '" + type + "' is neither a string nor a number");
    TRY_ASSIGN(position.tables[type].window.start, checked_value(*poll, start.text()));
  }
  return position;
}

}  // namespace

Result<PollPosition> parse_poll_position(const std::string& text, const std::vector<Poll>& polls) {
  if (text.empty()) return PollPosition{};
  const integration::PositionParts parts = integration::split_position(text);
  if (parts.extension.empty()) return set_position_in(parts.position, polls);
  TRY_ASSIGN(const Value extension, json::parse(parts.extension));
  auto position = json::read_strictly<PollPosition>(extension, "it", extension_fields);
  if (position) return position;
  return fail(Errc::invalid_argument,
              "the saved read position is damaged: " + position.error().message);
}

std::string to_string(const PollPosition& position) {
  Value starts = Value::object();
  for (const auto& [type, table] : position.tables)
    if (!table.window.start.empty()) starts.set(type, Value::string(table.window.start));
  const Value extension = json::write(position, extension_fields);
  return integration::join_position({json::to_text(starts), json::to_text(extension)});
}

}  // namespace mainstay::adapters::odbc
