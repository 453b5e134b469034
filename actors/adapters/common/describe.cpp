#include "actors/adapters/common/describe.hpp"

#include <utility>

namespace mainstay::adapters {

namespace {

integration::TypeTables type_tables(const json::Value& settings, const char* name) {
  integration::TypeTables tables{name, {}};
  for (const json::Value& table : items_at(settings, name))
    tables.types.push_back(text_of(table, "type"));
  return tables;
}

// Records in `paths` whether `document`, the body of an outbound operation, has the fields that the
// destination `table` reads. `table` is part of the adapter's settings, such as [[settings.out]] or
// [[settings.write.lines]].
//
// The setting `rows` or `each` points to the array in the document whose items become rows. Without
// either, the document is one row. `columns` or `parameters` gives the source of each value, as a
// JSON pointer, a field name or a variable such as "$key". Variables are not checked.
void note_columns(const json::Value& table, const json::Value& document,
                  integration::FoundFields& paths) {
  const std::string list = text_of(table, "rows") + text_of(table, "each");
  const json::Value* rows = json::find(document, list);
  paths[list] |= rows != nullptr;
  if (rows == nullptr) return;
  json::Array sources =
      items_at(table, table.find("columns") != nullptr ? "columns" : "parameters");
  // `columns` has two forms. In a database destination, it is an object that maps column names to
  // sources, and its pointers are relative to the whole document. Otherwise it is an array of
  // sources, whose pointers refer to the row or else to the document.
  const json::Value* named = json::find(table, "columns", json::Type::object);
  if (named != nullptr)
    for (const auto& [column, source] : named->members()) sources.push_back(source);
  for (const json::Value& row : rows->is(json::Type::array) ? rows->items() : json::Array{*rows})
    for (const json::Value& source : sources) {
      if (!source.is(json::Type::string)) continue;
      const std::string& path = source.text();
      if (path.starts_with('/'))
        paths[path] |= json::find(document, path) != nullptr ||
                       (named == nullptr && json::find(row, path) != nullptr);
      else if (!path.starts_with('$'))
        paths[path] |= row.find(path) != nullptr || json::find(row, "/" + path) != nullptr;
    }
  for (const json::Value& lines : items_at(table, "lines")) note_columns(lines, document, paths);
}

}  // namespace

integration::Capabilities built_in_capabilities(std::vector<std::string> address_settings) {
  integration::Capabilities stated;
  stated.tests_access = true;
  stated.address_settings = std::move(address_settings);
  stated.secrets.emplace();
  return stated;
}

void state_type_tables(integration::Capabilities& stated, const json::Value& settings,
                       const char* in, const char* out) {
  stated.message_tables = type_tables(settings, in);
  stated.operation_tables = type_tables(settings, out);
  stated.find_fields = [tables = items_at(settings, out)](const std::string& type,
                                                          const json::Value& document,
                                                          integration::FoundFields& found) {
    for (const json::Value& table : tables)
      if (text_of(table, "type") == type) note_columns(table, document, found);
  };
}

void add_event_setting(std::vector<integration::EventSetting>& found, const json::Value& table,
                       const std::string& path, const char* event, bool may_occur) {
  const bool is_declared = table.find(path.substr(path.rfind('.') + 1)) != nullptr;
  if (is_declared || may_occur) found.push_back({path, event, is_declared});
}

std::vector<std::string> strings_at(const json::Value& table, std::string_view name) {
  const json::Value* setting = table.find(name);
  return setting != nullptr ? strings_within(*setting) : std::vector<std::string>{};
}

std::vector<std::string> strings_within(const json::Value& setting) {
  std::vector<std::string> strings;
  if (setting.is(json::Type::string)) strings.push_back(setting.text());
  if (setting.is(json::Type::array))
    for (const json::Value& item : setting.items()) strings.append_range(strings_within(item));
  if (setting.is(json::Type::object))
    for (const json::Member& member : setting.members())
      strings.append_range(strings_within(member.second));
  return strings;
}

std::vector<std::string> placeholder_pointers(const std::string& text) {
  std::vector<std::string> pointers;
  for (auto at = text.find("{/"); at != std::string::npos; at = text.find("{/", at + 1))
    pointers.push_back(text.substr(at + 1, text.find('}', at) - at - 1));
  return pointers;
}

json::Value placeholder_fields(const json::Value& table, std::initializer_list<const char*> names,
                               const json::Value& document) {
  json::Value written = json::Value::object();
  for (const char* name : names)
    for (const std::string& text : strings_at(table, name))
      for (const std::string& pointer : placeholder_pointers(text))
        set_written(written, pointer, json::find(document, pointer));
  return written;
}

void set_written(json::Value& written, std::string name, const json::Value* field) {
  if (field != nullptr && !field->is(json::Type::null)) written.set(std::move(name), *field);
}

}  // namespace mainstay::adapters
