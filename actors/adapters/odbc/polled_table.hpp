// The rows of one table or view as messages, a page at a time. A page continues after the sort
// values of the last row, so no cursor stays open and memory does not grow with the table.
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

// The ID of the message that a row with this key becomes.
std::string message_id(const std::string& type, const std::vector<std::string>& key);

struct PolledRow {
  std::vector<std::string> key;
  integration::RawMessage message;
  std::size_t lines = 0;
  bool is_readable = true;  // If not, the message only says why, and becomes a dead letter.
};

struct RowPage {
  std::vector<PolledRow> rows;
  std::vector<std::string> after;  // where the next page continues; none: this was the last
};

enum class RowOrder : std::uint8_t { by_key, by_column };

// Errors: those of Connection; invalid_argument if the table does not fit the settings.
class PolledTable {
 public:
  // `connection` and `poll` must outlive the result. A poll without a column can be read by key.
  static Result<PolledTable> open(Connection& connection, const Poll& poll);

  const Column& column() const { return column_; }
  Filter filter() const { return relation_.filter().with(poll_->where); }
  // Selects the row that a message ID names. Nothing if `id` is no message ID of this table.
  std::optional<Filter> filter_by_id(const std::string& id) const;
  Filter done_rows(const std::vector<std::vector<std::string>>& keys) const {
    return filter().one_of(column_, {poll_->done}).among(keys_, keys);
  }
  const Column& first_key() const { return keys_.front(); }

  Result<RowPage> page(const Filter& filter, RowOrder order, const std::vector<std::string>& after,
                       std::size_t rows_max) const;
  // Returns those message IDs that no row has, in whatever status.
  Result<std::set<std::string>> without_rows(std::set<std::string> ids) const;

  // These ignore the setting 'where', because a row may enter it without a new version.
  Result<Survey> survey() const;  // without `behind`
  Result<Behind> behind(const std::string& start) const;
  Result<std::uint64_t> count(std::string_view sign, const std::string& value) const;
  Result<std::string> lowest_positive() const;  // "" if there is none
  // The version followed by the key of its row. Empty unless exactly one row has this version.
  Result<std::vector<std::string>> witness(const std::string& version) const;
  // Whether that row now has a lower version, or its version was given to another row.
  Result<bool> contradicts(const std::vector<std::string>& earlier) const;

  // Sets the status to `done` in the rows that are still pending and still have these versions.
  // REQUIRES: a transaction is open.
  Result<void> mark(std::span<const ReadRow> read) const;

 private:
  PolledTable(Relation relation, const Poll& poll) : relation_{std::move(relation)}, poll_{&poll} {}

  Result<void> choose_columns();
  Result<void> check_polling_column();
  std::size_t place_of(const Column& column);
  Filter with_key(Filter filter, const std::vector<std::string>& key) const;
  Result<void> open_lines();
  Result<std::vector<std::string>> key_of(const Row& row) const;
  Result<PolledRow> row_of(const Row& row, json::Object lines) const;
  Result<std::vector<PolledRow>> leading_rows(std::span<const Row> rows) const;
  Result<RowPage> read_snapshot(Filter filter, RowOrder order,
                                const std::vector<std::string>& after, std::size_t rows_max) const;
  Result<RowPage> read_page(Filter filter, RowOrder order, const std::vector<std::string>& after,
                            std::size_t rows_max) const;
  Failure key_is_ambiguous(const std::vector<std::string>& key) const;

  Relation relation_;
  const Poll* poll_;
  Column column_;
  std::vector<Column> keys_;
  // The columns of the document come first. The places are in `selected_`.
  std::vector<Column> selected_;
  std::size_t document_columns_ = 0;
  std::vector<std::size_t> key_places_;
  std::size_t column_place_ = 0;
  std::optional<std::size_t> subject_place_;
  std::vector<PolledLines> lines_;  // in the order of the poll's settings
  bool reads_only_keys_ = false;    // and the polling column
};

}  // namespace mainstay::adapters::odbc
