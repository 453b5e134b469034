// Reads the rows of one table or view as messages, a page at a time. Each page continues after the
// sort values of the last row (keyset pagination), so no cursor stays open and memory use does not
// grow with the table.
//
// The polling column is the version, timestamp or status column that shows which rows to read. A
// row may have line items in other tables, which become arrays in its message. With the setting
// 'group_by', a PolledRow stands for a whole group of rows, and its key is that of the group.
#pragma once

#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "actors/adapters/odbc/odbc_settings.hpp"
#include "actors/adapters/odbc/poll_position.hpp"
#include "actors/adapters/odbc/polled_lines.hpp"
#include "actors/adapters/odbc/relation.hpp"
#include "actors/adapters/odbc/window.hpp"

namespace mainstay::adapters::odbc {

// Returns the ID of the message for the row with this key.
std::string message_id(const std::string& type, const std::vector<std::string>& key);

struct PolledRow {
  std::vector<std::string> key;
  integration::RawMessage message;
  // The number of the row's line items.
  std::size_t lines = 0;
  // If this is false, the message holds only the reason and becomes a dead letter.
  bool is_readable = true;
  Cell reason = {};  // The content of the setting's 'reason_column'.
};

// A change of the status of rows.
struct Marking {
  std::vector<std::string> from;  // Only rows with one of these statuses change.
  // With a reason, the new status is the setting 'rejected'. Otherwise, it is 'done'.
  std::optional<std::string> reason;
};

struct RowPage {
  std::vector<PolledRow> rows;
  // The sort values after which the next page starts. It is empty for the last page.
  std::vector<std::string> after;
};

// `by_column` sorts by the polling column first, and then by the key.
enum class RowOrder : std::uint8_t { by_key, by_column };

// The functions fail with the errors of Connection, or with invalid_argument if the table does not
// match the settings.
class PolledTable {
 public:
  // `connection` and `poll` must outlive the result. A poll without a polling column can be read
  // only in key order.
  static Result<PolledTable> open(Connection& connection, const Poll& poll);

  // Returns the polling column.
  const Column& column() const { return column_; }
  // Returns a filter that holds only the condition of the setting 'where'.
  Filter filter() const { return relation_.filter().with(poll_->where); }
  // Returns a filter for the row with this message ID, or nullopt if `id` is not a message ID of
  // this table.
  std::optional<Filter> filter_by_id(const std::string& id) const;
  // Returns a filter for the rows with these keys whose status is the value of the setting 'done'.
  Filter done_rows(const std::vector<std::vector<std::string>>& keys) const {
    return filter().one_of(column_, {poll_->done}).among(keys_, keys);
  }
  const Column& first_key() const { return keys_.front(); }

  // Reads at most `rows_max` rows that pass the filter and sort after `after`. `after` is the
  // RowPage::after of the previous page, or empty for the first page.
  Result<RowPage> page(const Filter& filter, RowOrder order, const std::vector<std::string>& after,
                       std::size_t rows_max) const;
  // Reads the rows with these message IDs.
  Result<std::vector<PolledRow>> rows_among(const std::set<std::string>& ids) const;
  // Returns the subset of `ids` for which the table has no row, regardless of status.
  Result<std::set<std::string>> without_rows(std::set<std::string> ids) const;

  // The next six functions examine the polling column, which holds each row's version or timestamp.
  // They ignore the setting 'where', because a row may start to match it without getting another
  // version.

  // Queries the highest value and the database's time. Survey::behind stays empty, because the
  // caller gets it from behind().
  Result<Survey> survey() const;
  // Summarizes the rows whose value is below `start`.
  Result<RowsBeforeWindow> behind(const std::string& start) const;
  // Counts the rows whose value compares with `value` by the SQL operator `sign`, such as "<".
  Result<std::uint64_t> count(std::string_view sign, const std::string& value) const;
  Result<std::string> lowest_positive() const;  // Returns "" if no value is positive.
  // Returns a witness, which is a version together with the row that has it, for contradicts() to
  // check later. The list holds the version followed by the row's key. It is empty unless exactly
  // one row has this version.
  Result<std::vector<std::string>> witness(const std::string& version) const;
  // Takes an earlier result of witness(). Returns true if that row has a lower version than before,
  // or if another row has its version. Both indicate that the table was restored.
  Result<bool> contradicts(const std::vector<std::string>& earlier) const;

  // Changes the status of those rows that still have the version in `read`. REQUIRES: a transaction
  // is open, and `read` is not empty.
  Result<void> mark(std::span<const ReadRow> read, const Marking& marking) const;
  // Returns the versions that a rejected row may have had while it was pending. There are several
  // if the status is part of the message.
  std::vector<std::string> pending_versions(const PolledRow& row) const;
  // Returns whether a rejected row already has as much of this reason as it can store.
  bool shows_reason(const PolledRow& row, const std::string& reason) const;

 private:
  static constexpr std::size_t page_lines_max = 20'000;
  static constexpr std::size_t header_lines_max = 100'000;

  PolledTable(Relation relation, const Poll& poll) : relation_{std::move(relation)}, poll_{&poll} {}

  // Fills `selected_`, `keys_` and the indexes into `selected_`.
  Result<void> choose_columns();
  Result<void> check_polling_column();
  // Returns the column's index in `selected_`, and appends the column first if it is missing.
  std::size_t index_of(const Column& column);
  Filter with_key(Filter filter, const std::vector<std::string>& key) const;
  // Returns the keys in these message IDs, in lists that each fit into one query.
  std::vector<std::vector<std::vector<std::string>>> key_batches(
      const std::set<std::string>& ids) const;
  Result<void> open_lines();
  // Returns the result of the SQL function "min" or "max" for the polling column, or "".
  Result<std::string> extreme(const std::string& function, const Filter& rows) const;
  Result<std::vector<std::string>> key_of(const Row& row,
                                          const std::vector<std::size_t>& indexes) const;
  json::Object fields_of(const Row& row) const;
  // Builds the message whose document has these fields, and whose identity is that of `row`.
  Result<PolledRow> message_of(const Row& row, json::Object fields) const;
  // Builds the message of a row. `lines` holds one array of line items per line table.
  Result<PolledRow> row_of(const Row& row, json::Object lines) const;
  // Builds the messages, with line items, for as many rows from the front as can be read at once.
  Result<std::vector<PolledRow>> leading_rows(std::span<const Row> rows) const;
  // page() calls read_snapshot(), which wraps read_page() in a snapshot transaction if needed.
  Result<RowPage> read_snapshot(Filter filter, RowOrder order,
                                const std::vector<std::string>& after, std::size_t rows_max) const;
  Result<RowPage> read_page(Filter filter, RowOrder order, const std::vector<std::string>& after,
                            std::size_t rows_max) const;
  // Adds the messages of at most `rows_max` rows to `page`. Returns the number of rows that it has
  // handled, which is 0 only if there are none.
  Result<std::size_t> fill_page(std::span<const Row> rows, std::size_t rows_max,
                                RowPage& page) const;
  Failure key_is_ambiguous(const std::vector<std::string>& columns,
                           const std::vector<std::string>& key) const;

  // These are in polled_groups.cpp.
  bool is_grouped() const { return !poll_->line_key.empty(); }
  // Works like fill_page(), but adds the complete groups to which the rows belong.
  Result<std::size_t> add_groups(std::span<const Row> rows, RowPage& page) const;
  // Reads all rows of a group in order. Returns none while one of them is a draft, which means that
  // the settings do not name its status. `pattern` is Dialect::limited or Dialect::locking.
  Result<std::vector<Row>> rows_of_group(const std::vector<std::string>& key,
                                         std::string_view pattern) const;
  Result<PolledRow> group_of(const std::vector<Row>& rows) const;  // REQUIRES: there is a row.

  // These are in polled_marks.cpp.
  bool has_status(const Row& row, const std::string& status) const;
  std::vector<std::string> unsettled_statuses() const;  // Returns 'pending' and 'rejected'.
  // Returns what the column for the reason gets.
  Cell reason_cell(const std::optional<std::string>& reason) const;
  // Returns whether the database has updated a row.
  Result<bool> write_outcome(const Filter& rows, const std::optional<std::string>& reason) const;
  Result<void> mark_group(const ReadRow& read, const Marking& marking) const;
  Result<void> check_marked(bool is_updated, const std::vector<std::string>& key,
                            const Marking& marking) const;

  Relation relation_;
  const Poll* poll_;
  Column column_;
  std::vector<Column> keys_;
  // All selected columns, starting with the `document_columns_` columns of the document. The next
  // members hold indexes into this list.
  std::vector<Column> selected_;
  std::size_t document_columns_ = 0;
  std::vector<std::size_t> key_indexes_, line_key_indexes_;
  std::size_t column_index_ = 0;
  std::optional<std::size_t> subject_index_, reason_index_;
  // The readers of the line tables, in the order of the poll's settings.
  std::vector<PolledLines> lines_;
  bool reads_only_keys_ = false;  // Reads only the key columns and the polling column.
};

}  // namespace mainstay::adapters::odbc
