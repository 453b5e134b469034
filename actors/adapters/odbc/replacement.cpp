// The part of Writer (writer.hpp) that implements the setting `replace`. A document, such as an
// order, is stored as one header row and its line items. When a later revision of the document
// arrives, this code updates the header row and deletes the old lines. Writer then inserts the
// revision's lines. The entry points are replace_header() and delete_lines().
//
// The file uses these members of Writer:
//
//   write_       the settings, in which `replace` lists the columns that identify the header row
//   effect_      the outbound operation with the document
//   connection_  the database connection, on which a transaction is open
//   dialect_     the kind of database
//   header_id_   receives the header's generated ID, to which the lines may refer
//   values_of()  takes the values of columns from the document, as Values (columns and cells)
//   complete()   appends the configured constants to such Values
//
// A Relation runs SQL on one table. The marker table is the adapter's own table, which normally
// records the performed operations.
#include <fmt/format.h>

#include "actors/adapters/odbc/exact_cell.hpp"
#include "actors/adapters/odbc/writer.hpp"
#include "runtime/base/checksum.hpp"
#include "runtime/base/ids.hpp"

namespace mainstay::adapters::odbc {

// Returns a filter for the rows that have the values of `key`. Fails if a value is empty.
Result<Filter> Writer::filter_for(const Relation& table, const Values& key) {
  Filter filter = table.filter();
  for (std::size_t i = 0; i < key.columns.size(); ++i) {
    const std::string value = key.cells[i].value_or("");
    if (value.empty())
      return fail(Errc::invalid_argument,
                  fmt::format("the document has no value for column {} of table {}, which the "
                              "setting 'replace' needs",
                              key.columns[i].name, table.source()));
    filter.compare(key.columns[i], "=", value);
  }
  return filter;
}

// Records in the marker table which document owns the header row with this key. `exists` says
// whether that row exists. If an owner is already recorded, the function fails in two cases:
//   - The row belongs to another document that has the same number.
//   - The row is gone, for example because the external system has archived a finished order.
//     The setting 'allow_no_rows' permits writing it again.
Result<void> Writer::claim_header(const Values& key, bool exists) {
  std::string name = "(row) " + write_.table;
  for (const Cell& cell : key.cells) json::append_string(name, cell.value_or(""));
  const std::string marker = hex_of(xxh3_128(name));
  // The owner identifies the document that the row belongs to. It is a hash of the ordering key
  // (`subject`), which all revisions of the document share. Without an ordering key, `subject`
  // equals the operation's key and differs for each revision, so "" is hashed instead.
  const std::string owner = hex_of(xxh3_128(effect_.subject == effect_.key ? "" : effect_.subject));
  TRY_ASSIGN(const Relation markers, Relation::open(connection_, write_.marker_table));
  TRY_ASSIGN(const Column id, markers.column("operation_id"));
  TRY_ASSIGN(const Column hash, markers.column("content_hash"));
  TRY_ASSIGN(const std::vector<Row> rows,
             markers.first_rows({hash}, markers.filter().compare(id, "=", marker), 1));
  if (rows.empty()) {
    TRY(insert(markers, {},
               {{id.name, json::Value::string(marker)},
                {"operation_key", json::Value::string("(row) " + write_.type)},
                {hash.name, json::Value::string(owner)}}));
    return {};
  }
  // If the row exists, it must belong to this document. If it is gone, the optional setting
  // 'allow_no_rows' must be true.
  if (exists ? holds_value(hash, rows[0].at(0), owner) : write_.allow_no_rows == true) return {};
  return fail(Errc::invalid_argument,
              fmt::format("the row in table {} was removed, or belongs to another document with "
                          "the same number. To write it anyway, run `delete from {} where "
                          "operation_id = '{}'` and replay this dead letter",
                          write_.table, write_.marker_table, marker));
}

// Restricts the filter to rows that may be replaced. Without the setting 'replace_where', these are
// the rows that still have the values of the setting 'constants', such as the initial status. A
// replacement writes the constants again, so it could otherwise reset a finished order to that
// status.
Result<Filter> Writer::replaceable(const Relation& table, Filter filter) const {
  if (!write_.replace_where.empty()) return filter.with(write_.replace_where);
  for (const auto& [name, value] : write_.constants) {
    TRY_ASSIGN(const Column column, table.column(name));
    filter.one_of(column_for(column, value), {value.text()});
  }
  return filter;
}

// Finds the header row of an earlier revision, locks it if it may still be replaced, and writes the
// document's values into it. Returns false if there is no such row, so that the caller must insert
// it. The row is updated in place, because the external system's own rows may refer to it.
Result<bool> Writer::replace_header() {
  if (write_.replace.empty()) return false;
  TRY_ASSIGN(const Relation table, open_table());
  TRY_ASSIGN(const Values key, values_of(table, write_.replace, nullptr));
  TRY_ASSIGN(const Filter filter, filter_for(table, key));
  std::vector<Column> selected = key.columns;
  if (!write_.id_column.empty()) {
    TRY_ASSIGN(selected.emplace_back(), table.column(write_.id_column));
  }
  // This query takes no lock. On MySQL, locking a row that does not exist could deadlock two
  // concurrent inserts.
  TRY_ASSIGN(const std::vector<Row> rows, table.first_rows(selected, filter, 2));
  TRY(claim_header(key, !rows.empty()));
  if (rows.empty()) return false;
  for (std::size_t i = 0; i < key.columns.size(); ++i)
    if (rows.size() > 1 || !holds_value(key.columns[i], rows[0].at(i), key.cells[i]))
      return fail(Errc::invalid_argument,
                  fmt::format("the columns in the setting 'replace' match several rows of table "
                              "{}, or a row whose key is spelled differently",
                              write_.table));
  TRY_ASSIGN(const Filter replaceable_row, replaceable(table, filter));
  TRY_ASSIGN(const std::vector<Row> locked, table.locked_rows(selected, replaceable_row));
  if (locked.empty())
    return fail(Errc::invalid_argument,
                fmt::format("the row in table {} no longer meets the setting 'replace_where'. Make "
                            "the change in the external system, and discard this dead letter",
                            write_.table));
  if (!write_.id_column.empty()) header_id_ = to_json(selected.back(), locked[0].back());
  TRY_ASSIGN(Values values, values_of(table, write_.columns, nullptr));
  TRY(complete(table, values, write_.constants));
  TRY_ASSIGN(const std::int64_t changed, table.update(values.columns, values.cells, filter));
  // MySQL does not count a row that already has the new values.
  if (changed != 0 || dialect_->name == "mysql") return true;
  return not_replaced(table);
}

// Deletes the lines of the earlier revision from one line table, and verifies that they are gone.
// `has_header` is false for a document that had no row yet, for which no lines may exist.
Result<void> Writer::delete_lines(const LineTable& lines, bool has_header) {
  TRY_ASSIGN(const Relation table, open_lines(lines));
  TRY_ASSIGN(const Values key, values_of(table, lines.header, nullptr));
  TRY_ASSIGN(const Filter filter, filter_for(table, key));
  TRY_ASSIGN(std::vector<Row> rows, table.first_rows(key.columns, filter, 1));
  if (rows.empty()) return {};
  if (!has_header)
    return fail(
        Errc::invalid_argument,
        fmt::format(
            "table {} already has lines with this document's number, but they have no header",
            lines.table));
  TRY(table.remove(filter));
  TRY_ASSIGN(rows, table.locked_rows(key.columns, filter));
  if (rows.empty()) return {};
  return not_replaced(table);
}

// Returns the error for an update or a deletion that had no effect.
Failure Writer::not_replaced(const Relation& table) {
  return fail(Errc::invalid_argument,
              fmt::format("the database did not replace the rows of table {}. Check the table's "
                          "triggers and rules",
                          table.source()));
}

}  // namespace mainstay::adapters::odbc
