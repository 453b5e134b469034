#include "actors/adapters/sql/sql_capabilities.hpp"

#include <utility>

#include "actors/adapters/common/describe.hpp"

namespace mainstay::adapters::sql {

namespace {

using json::Value;

// Returns one row of a database table, or the parameters of a call. A source is a JSON pointer into
// the document, a field of `item`, or a variable such as "$key", which is not content.
Value database_row(const Value& table, const Value& document, const Value& item) {
  Value written = Value::object();
  const auto add = [&](std::string name, const Value& source) {
    if (!source.is(json::Type::string) || source.text().starts_with('$')) return;
    const std::string& path = source.text();
    set_written(written, std::move(name),
                path.starts_with('/') ? json::find(document, path) : json::find(item, "/" + path));
  };
  if (const Value* columns = json::find(table, "columns", json::Type::object))
    for (const auto& [name, source] : columns->members()) add(name, source);
  std::size_t number = 0;
  for (const std::string& source : strings_at(table, "parameters"))
    add(std::to_string(++number), Value::string(source));
  return written;
}

}  // namespace

integration::Capabilities database_capabilities(const Value& settings, const char* in,
                                                const char* out) {
  integration::Capabilities stated = built_in_capabilities({"connection"});
  state_type_tables(stated, settings, in, out);
  stated.compares_content = stated.rejects_whole = true;
  return stated;
}

Value database_fields(const Value& table, const Value& document) {
  Value written = database_row(table, document, document);
  Value line_tables = Value::array();
  for (const Value& lines : items_at(table, "lines")) {
    Value& rows = line_tables.items().emplace_back(Value::array());
    const Value* items = json::find(document, text_of(lines, "each"));
    if (items == nullptr || !items->is(json::Type::array)) continue;
    for (const Value& item : items->items())
      rows.items().push_back(database_row(lines, document, item));
  }
  if (!line_tables.items().empty()) written.set("$lines", std::move(line_tables));
  return written;
}

std::vector<integration::EventSetting> zone_event_setting(const Value& settings,
                                                          bool writes_columns) {
  std::vector<integration::EventSetting> found;
  add_event_setting(found, settings, "settings.zone",
                    "a time is written to a column without a time zone", writes_columns);
  return found;
}

}  // namespace mainstay::adapters::sql
