// open() prepares the parts of this query, and read() runs it:
//
//   select <line columns>, <first join column>, <header identity>
//   from (select ... from <headers> where <filter>) h
//   left join <lines> t on <join> and (<where>) order by <line key>
//
// The left join returns one row with NULLs for a header without lines.
#include "actors/adapters/odbc/polled_lines.hpp"

#include <algorithm>
#include <cstddef>

#include <fmt/format.h>

namespace mainstay::adapters::odbc {

Result<PolledLines> PolledLines::open(const Relation& header, const std::vector<Column>& identity,
                                      const PollLines& settings) {
  std::vector<std::string> needed = settings.columns;
  needed.insert(needed.end(), settings.key.begin(), settings.key.end());
  for (const auto& pair : settings.join) needed.push_back(pair.first);
  // An empty list makes Relation::open() access all columns.
  if (settings.columns.empty()) needed.clear();
  TRY_ASSIGN(const Relation table, Relation::open(header.connection(), settings.table, needed));
  const Dialect& dialect = table.dialect();
  PolledLines lines{table};
  if (settings.columns.empty()) lines.columns_ = table.columns();
  for (const std::string& name : settings.columns) {
    TRY_ASSIGN(const Column column, table.column(name));
    if (std::ranges::count(lines.columns_, column.name, &Column::name) == 0)
      lines.columns_.push_back(column);
  }
  lines.selected_ = expressions_of(dialect, lines.columns_);

  // The header's columns get aliases, so that no name in the setting 'where' is ambiguous.
  std::vector<std::string> renamed;
  const auto of_header = [&](const Column& column) {
    const std::string alias = fmt::format("mainstay_{}", renamed.size());
    renamed.push_back(qualified(dialect, column) + " as " + alias);
    return "h." + alias;
  };
  std::vector<std::string> conditions;
  for (const auto& pair : settings.join) {
    TRY_ASSIGN(const Column own, table.column(pair.first));
    TRY_ASSIGN(const Column other, header.column(pair.second));
    if (conditions.empty()) lines.selected_.push_back({qualified(dialect, own), own});
    conditions.push_back(qualified(dialect, own) + " = " + of_header(other));
  }
  // The newline ends a "--" comment at the end of the user's condition.
  if (!settings.where.empty()) conditions.push_back("(" + settings.where + "\n)");
  for (const Column& column : identity) lines.selected_.push_back({of_header(column), column});
  std::vector<Column> order;
  for (const std::string& name : settings.key) {
    TRY_ASSIGN(order.emplace_back(), table.column(name));
  }
  lines.header_query_ =
      fmt::format("select {} from {} t", fmt::join(renamed, ", "), header.source());
  lines.join_ = fmt::format(" on {}{}", fmt::join(conditions, " and "), order_by(dialect, order));
  return lines;
}

Result<std::optional<PolledLines::ByHeader>> PolledLines::read(const Filter& headers,
                                                               std::size_t lines_max) const {
  const std::string before = "(" + header_query_ + headers.clause() + ") h left join ";
  TRY_ASSIGN(const std::vector<Row> rows,
             relation_.select(relation_.dialect().limited, selected_, {join_, headers.parameters()},
                              lines_max + 1, before));
  if (rows.size() > lines_max) return std::optional<ByHeader>{};
  ByHeader found;
  for (const Row& row : rows) {
    // `joined` points to the join column, which is NULL if the header has no lines. The header's
    // identity follows it.
    const auto joined = row.begin() + static_cast<std::ptrdiff_t>(columns_.size());
    json::Array& lines = found[Row(joined + 1, row.end())];
    if (!joined->has_value()) continue;
    json::Object fields;
    fields.reserve(columns_.size());
    for (std::size_t i = 0; i < columns_.size(); ++i)
      fields.emplace_back(columns_[i].name, to_json(columns_[i], row[i]));
    lines.push_back(json::Value::object(std::move(fields)));
  }
  return std::optional{std::move(found)};
}

}  // namespace mainstay::adapters::odbc
