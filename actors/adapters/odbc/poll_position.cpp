// Converts a PollPosition to and from JSON. Each function named *_value() writes one struct, and
// the matching *_in() reads it. The JSON fields mirror the struct's members. Small structs are
// stored as arrays of strings, and counts as strings.
//
// A Window (window.hpp) holds the version or time at which reading starts, together with the facts
// about the table from which that start is computed and checked. This file only copies its fields.
#include "actors/adapters/odbc/poll_position.hpp"

#include <fmt/format.h>

#include "actors/adapters/common/settings.hpp"
#include "runtime/base/exceptions.hpp"
#include "runtime/integration/position_extension.hpp"

namespace mainstay::adapters::odbc {

namespace {

using json::Type;
using json::Value;

Value window_value(const Window& window) {
  Value value = Value::object({{"start", Value::string(window.start)},
                               {"newest", Value::string(window.newest)},
                               {"since", Value::string(window.newest_since)}});
  if (window.unset != 0) value.set("unset", Value::string(std::to_string(window.unset)));
  if (!window.witness.empty()) value.set("witness", texts_value(window.witness));
  if (!window.lowest_set.empty())
    value.set("lowest_set", texts_value({window.lowest_set, std::to_string(window.at_lowest_set)}));
  if (const auto& behind = window.behind)
    value.set("behind",
              texts_value({behind->lowest, behind->highest, std::to_string(behind->at_highest)}));
  return value;
}

Window window_in(const Value& value) {
  Window window{text_of(value, "start"),
                std::nullopt,
                text_of(value, "newest"),
                text_of(value, "since"),
                leading_number<std::uint64_t>(text_of(value, "unset")),
                texts_in(value.find("witness"))};
  if (const auto behind = texts_in(value.find("behind")); behind.size() == 3)
    window.behind =
        RowsBeforeWindow{behind[0], behind[1], leading_number<std::uint64_t>(behind[2])};
  if (const auto lowest = texts_in(value.find("lowest_set")); lowest.size() == 2) {
    window.lowest_set = lowest[0];
    window.at_lowest_set = leading_number<std::uint64_t>(lowest[1]);
  }
  return window;
}

Value table_value(const TablePosition& table) {
  Value value = window_value(table.window);
  value.set("source", Value::string(table.source));
  if (!table.stopped.empty()) value.set("stopped", Value::string(table.stopped));
  if (!table.pass) return value;
  Value pass = window_value(table.pass->next);
  if (table.pass->in_nulls) pass.set("in_nulls", Value::boolean(true));
  pass.set("after", texts_value(table.pass->after));
  value.set("pass", std::move(pass));
  return value;
}

TablePosition table_in(const Value& value) {
  TablePosition table{text_of(value, "source"), window_in(value), std::nullopt,
                      text_of(value, "stopped")};
  if (const Value* pass = value.find("pass"))
    table.pass =
        Pass{window_in(*pass), pass->find("in_nulls") != nullptr, texts_in(pass->find("after"))};
  return table;
}

// Parses the second part of a saved read position (the extension), which holds the adapter's full
// state. A message type that was removed from the adapter's definition keeps its position, in case
// it is added again.
Result<PollPosition> saved_position_in(const std::string& extension) {
  TRY_ASSIGN(const Value value, json::parse(extension));
  PollPosition position;
  position.turn = text_of(value, "turn");
  position.pages = leading_number<std::uint64_t>(text_of(value, "pages"));
  position.read_type = text_of(value, "read_type");
  if (const Value* tables = value.find("tables"))
    for (const auto& [type, table] : tables->members()) position.tables[type] = table_in(table);
  if (const Value* read = value.find("read"))
    for (const Value& item : read->items()) {
      // Each item is the version, followed by the parts of the key.
      std::vector<std::string> texts = texts_in(&item);
      position.read.push_back({texts.at(0), {texts.begin() + 1, texts.end()}});
    }
  return position;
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

Value texts_value(const std::vector<std::string>& texts) {
  json::Array items;
  for (const std::string& text : texts) items.push_back(Value::string(text));
  return Value::array(std::move(items));
}

std::vector<std::string> texts_in(const Value* array) {
  std::vector<std::string> texts;
  if (array != nullptr)
    for (const Value& item : array->items()) texts.push_back(item.text());
  return texts;
}

Result<PollPosition> parse_poll_position(const std::string& text, const std::vector<Poll>& polls) {
  if (text.empty()) return PollPosition{};
  const integration::PositionParts parts = integration::split_position(text);
  if (parts.extension.empty()) return set_position_in(parts.position, polls);
  return catching([&parts] { return saved_position_in(parts.extension); },
                  [](const std::string& what) {
                    return fail(Errc::invalid_argument,
                                "the saved read position is damaged: " + what);
                  });
}

std::string to_string(const PollPosition& position) {
  Value starts = Value::object();
  Value tables = Value::object();
  for (const auto& [type, table] : position.tables) {
    if (!table.window.start.empty()) starts.set(type, Value::string(table.window.start));
    tables.set(type, table_value(table));
  }
  Value extension = Value::object({{"turn", Value::string(position.turn)},
                                   {"pages", Value::string(std::to_string(position.pages))},
                                   {"tables", std::move(tables)}});
  if (!position.read.empty()) {
    json::Array read;
    for (const ReadRow& row : position.read) {
      std::vector<std::string> texts{row.version};
      texts.insert(texts.end(), row.key.begin(), row.key.end());
      read.push_back(texts_value(texts));
    }
    extension.set("read_type", Value::string(position.read_type));
    extension.set("read", Value::array(std::move(read)));
  }
  return integration::join_position({json::to_text(starts), json::to_text(extension)});
}

}  // namespace mainstay::adapters::odbc
