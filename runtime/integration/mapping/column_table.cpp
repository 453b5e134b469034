// Reads the settings of a column table. column_mapping.cpp compiles it.
#include "runtime/integration/mapping/column_table.hpp"

#include <algorithm>
#include <utility>

#include "runtime/base/json_pointer.hpp"

namespace mainstay::integration {

namespace {

// Reads the long form of a column, such as {field = "status", default = "draft"}.
Result<TableColumn> column_with_options(const std::string& name, const json::Value& options,
                                        TableDirection direction) {
  DefinitionTable in{"column '" + name + "': ", options};
  TableColumn column{name, {}};
  if (const json::Value* fallback = in.find("default")) column.fallback = *fallback;
  const bool is_reading = direction == TableDirection::reading;
  const std::string field =
      in.text("field", "", is_reading || column.fallback.is(json::Type::null));
  if (!field.empty()) column.field = steps_of_field(field);
  if (const json::Value* values = in.find("values")) {
    if (!values->is(json::Type::object))
      in.problem("values", R"(expected a table such as {"A" = "active"})");
    column.values = *values;
  }
  if (const std::string word = in.text("type", ""); !word.empty()) {
    const auto type = cell_type_named(word);
    if (!type) in.problem("type", type.error().message);
    column.type = type.value_or(CellType::any);
  }
  if (is_reading) column.is_optional = in.boolean("optional", false);
  TRY(in.finish());
  return column;
}

Result<void> add_table_column(const std::string& name, const json::Value& target,
                              TableDirection direction, std::vector<TableColumn>& columns) {
  if (target.is(json::Type::string) && !target.text().empty()) {
    columns.push_back({name, steps_of_field(target.text())});
  } else if (target.is(json::Type::object)) {
    TRY_ASSIGN(TableColumn column, column_with_options(name, target, direction));
    columns.push_back(std::move(column));
  } else if (target.is(json::Type::array) && direction == TableDirection::reading) {
    for (const json::Value& one : target.items())
      TRY(add_table_column(name, one, direction, columns));
  } else {
    return fail(
        Errc::invalid_argument,
        "column '" + name + R"(': expected a field such as "item", or a table with 'field')");
  }
  return {};
}

// TOML reads the name data.reason without quotes as nested tables, so both spellings are accepted.
void add_constant_fields(const json::Value& constants, const std::vector<std::string>& above,
                         std::vector<TableColumn>& columns) {
  for (const auto& [name, value] : constants.members()) {
    std::vector<std::string> field = above;
    for (std::string& step : steps_of_field(name)) field.push_back(std::move(step));
    if (value.is(json::Type::object))
      add_constant_fields(value, field, columns);
    else
      columns.push_back({.name = "", .field = std::move(field), .fallback = value});
  }
}

}  // namespace

std::vector<std::string> steps_of_field(std::string_view field) {
  std::vector<std::string> steps;
  while (true) {
    const std::size_t close = field.starts_with('[') ? field.find(']') : field.npos;
    const std::size_t end = field.find('.', close == field.npos ? 0 : close);
    steps.emplace_back(close == field.npos ? field.substr(0, end) : field.substr(1, close - 1));
    if (end == field.npos) return steps;
    field.remove_prefix(end + 1);
  }
}

CellStyle read_cell_style(DefinitionTable& in, CellStyle inherited) {
  CellStyle style{in.text("decimal", inherited.decimal),
                  in.text("date_format", inherited.date_format),
                  in.text("time_zone", inherited.time_zone),
                  in.boolean("assume_old_offset", inherited.assume_old_offset)};
  const auto reader = CellReader::make(style);
  if (reader) return style;
  in.adopt(reader.error());
  return inherited;
}

ColumnTable read_column_table(DefinitionTable& in, TableDirection direction,
                              const CellStyle& inherited) {
  ColumnTable table;
  const json::Value* columns = in.find("columns");
  if (columns == nullptr || !columns->is(json::Type::object)) {
    in.problem("columns", R"(expected a field for each column, such as {"Item No" = "item"})");
  } else {
    for (const auto& [name, target] : columns->members()) {
      if (name.empty()) in.problem("columns", "a column needs a name");
      if (const auto added = add_table_column(name, target, direction, table.columns); !added)
        in.adopt(added.error());
    }
  }
  if (const json::Value* constants = in.find("constants")) {
    if (!constants->is(json::Type::object))
      in.problem("constants", R"(expected a table such as {status = "confirmed"})");
    else if (direction == TableDirection::reading)
      add_constant_fields(*constants, {}, table.columns);
    else
      for (const auto& [name, value] : constants->members())
        table.columns.push_back({.name = name, .field = {}, .fallback = value});
  }
  table.style = read_cell_style(in, inherited);
  if (direction == TableDirection::writing) return table;
  table.key = in.texts("key");
  table.system = in.text("system", "");
  table.sequence = in.text("sequence", "");
  table.rows = in.text("rows", "");
  return table;
}

std::vector<std::string> unused_columns(const ColumnTable& table,
                                        std::span<const std::string> header) {
  std::vector<std::string> used = table.key;
  used.push_back(table.sequence);
  for (const TableColumn& column : table.columns) used.push_back(column.name);
  std::vector<std::string> unused;
  for (const std::string& name : header) {
    const auto reads_it = [&name](const std::string& one) {
      return is_same_column(one, name) || (one + "/").starts_with(json::step_to(name) + "/");
    };
    if (std::ranges::none_of(used, reads_it) && !std::ranges::contains(unused, name))
      unused.push_back(name);
  }
  return unused;
}

}  // namespace mainstay::integration
