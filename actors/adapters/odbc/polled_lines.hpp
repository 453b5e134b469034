// Reads the line items (such as order lines) of many header rows (such as orders) with one query.
// The database joins the two tables, so its own collations and conversions decide which lines
// belong to a header. Use it from one thread.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/adapters/odbc/odbc_settings.hpp"
#include "actors/adapters/odbc/relation.hpp"

namespace mainstay::adapters::odbc {

// The functions fail with the errors of Connection, or with invalid_argument if a table does not
// match the settings.
class PolledLines {
 public:
  using ByHeader = std::map<Row, json::Array>;

  // `identity` holds the columns that identify a header row.
  static Result<PolledLines> open(const Relation& header, const std::vector<Column>& identity,
                                  const PollLines& settings);

  // Returns the lines of each header that passes the filter, keyed by the header's identity. A
  // header without lines gets an empty array. Returns nullopt if there are more than `lines_max`
  // lines.
  Result<std::optional<ByHeader>> read(const Filter& headers, std::size_t lines_max) const;

 private:
  explicit PolledLines(Relation relation) : relation_{std::move(relation)} {}

  Relation relation_;
  std::vector<Column> columns_;  // The columns of a line's document.
  // The select list. It has `columns_`, then a join column that is NULL for a header without lines,
  // and then the header's identity.
  std::vector<Expression> selected_;
  std::string header_query_;  // The query for the headers, without its WHERE clause.
  std::string join_;          // The ON and ORDER BY clauses.
};

}  // namespace mainstay::adapters::odbc
