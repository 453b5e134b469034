// The part of PolledTable that implements the setting `group_by`, with which all rows that share
// some values form one message, as the lines of an order do.
//
// The query for a page only finds out which groups have a row to read. Each of these groups is then
// read by a query of its own, which ignores the polling column. A message therefore has all rows of
// its group as of one moment, wherever the page ends and however few of them have changed. The
// database decides which values are equal.
#include <algorithm>

#include <fmt/format.h>

#include "actors/adapters/odbc/polled_table.hpp"

namespace mainstay::adapters::odbc {

Result<std::vector<Row>> PolledTable::rows_of_group(const std::vector<std::string>& key,
                                                    std::string_view pattern) const {
  const Dialect& dialect = relation_.dialect();
  const Filter group = with_key(filter(), key);
  std::vector<Column> order;
  order.reserve(line_key_indexes_.size());
  for (const std::size_t index : line_key_indexes_) order.push_back(selected_[index]);
  // The same query checks the statuses, because only the database knows whether "n" means "N".
  std::vector<Expression> expressions = expressions_of(dialect, selected_);
  Filter ready = relation_.filter();
  if (!poll_->done.empty()) {
    std::vector<std::string> statuses = unsettled_statuses();
    statuses.push_back(poll_->done);
    ready.one_of(column_, statuses);
    expressions.push_back(
        {"case when " + ready.condition() + " then 'y' else 'n' end", column_of("", "text")});
  }
  Statement rest{group.clause() + order_by(dialect, order), ready.parameters()};
  rest.parameters.append_range(group.parameters());
  TRY_ASSIGN(std::vector<Row> rows,
             relation_.select(pattern, expressions, rest, header_lines_max + 1));
  const auto is_draft = [](const Row& row) { return row.back() != "y"; };
  if (!poll_->done.empty() && std::ranges::any_of(rows, is_draft)) rows.clear();
  if (rows.size() > header_lines_max)
    return fail(Errc::invalid_argument,
                fmt::format("the group ({}) of {} has more than {} rows. Check the setting "
                            "'group_by', or exclude the rows with 'where'",
                            fmt::join(key, ", "), poll_->table, header_lines_max));
  std::vector<std::string> previous;
  for (const Row& row : rows) {
    TRY_ASSIGN(std::vector<std::string> line_key, key_of(row, line_key_indexes_));
    if (line_key == previous) return key_is_ambiguous(poll_->line_key, line_key);
    previous = std::move(line_key);
  }
  return rows;
}

Result<PolledRow> PolledTable::group_of(const std::vector<Row>& rows) const {
  json::Array documents;
  documents.reserve(rows.size());
  for (const Row& row : rows) documents.push_back(json::Value::object(fields_of(row)));
  json::Object document;
  document.emplace_back("rows", json::Value::array(std::move(documents)));
  TRY_ASSIGN(PolledRow group, message_of(rows.front(), std::move(document)));
  // Rows that an earlier message has settled have no reason.
  for (const Row& row : rows)
    if (reason_index_ && has_status(row, poll_->rejected)) group.reason = row.at(*reason_index_);
  return group;
}

Result<std::size_t> PolledTable::add_groups(std::span<const Row> rows, RowPage& page) const {
  std::set<std::vector<std::string>> seen;
  std::size_t taken = 0;
  for (std::size_t lines = 0; taken < rows.size() && lines < page_lines_max; ++taken) {
    TRY_ASSIGN(const std::vector<std::string> key, key_of(rows[taken], key_indexes_));
    if (!seen.insert(key).second) continue;
    if (reads_only_keys_) {
      TRY_ASSIGN(page.rows.emplace_back(), row_of(rows[taken], {}));
      continue;
    }
    TRY_ASSIGN(const std::vector<Row> members, rows_of_group(key, relation_.dialect().limited));
    if (members.empty()) continue;
    TRY_ASSIGN(PolledRow group, group_of(members));
    // The group's first row may spell the same values differently.
    if (group.key != key && !seen.insert(group.key).second) continue;
    lines += members.size();
    page.rows.push_back(std::move(group));
  }
  return taken;
}

}  // namespace mainstay::adapters::odbc
