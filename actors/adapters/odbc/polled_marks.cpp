// The part of PolledTable that writes the outcome of a message into its rows. It sets their status
// to `done`, or to `rejected` together with the reason.
//
// The rows are locked and read again first. Only those whose content is still that of the message
// are updated. A changed row stays pending, so it is delivered again.
#include <algorithm>

#include <fmt/format.h>

#include "actors/adapters/odbc/polled_table.hpp"
#include "runtime/base/utf8.hpp"

namespace mainstay::adapters::odbc {

namespace {

// Returns how long a text in this column may be.
std::size_t text_length_max(const Column& column) {
  const std::string_view type = column.declared.empty() ? column.type : column.declared;
  const std::size_t open = type.find('(');
  const std::size_t length = open == std::string_view::npos
                                 ? column.length
                                 : leading_number<std::size_t>(type.substr(open + 1));
  return length == 0 ? SIZE_MAX : length;
}

}  // namespace

bool PolledTable::has_status(const Row& row, const std::string& status) const {
  return holds_value(column_, row.at(column_index_), status);
}

std::vector<std::string> PolledTable::unsettled_statuses() const {
  std::vector<std::string> statuses = poll_->pending;
  if (!poll_->rejected.empty()) statuses.push_back(poll_->rejected);
  return statuses;
}

// The length counts as bytes, which fit whether the database counts bytes or characters.
Cell PolledTable::reason_cell(const std::optional<std::string>& reason) const {
  if (!reason_index_) return std::nullopt;
  const Column& column = selected_[*reason_index_];
  if (!reason) return column.nullable ? Cell{} : Cell{""};
  std::string text = beginning_of(*reason, text_length_max(column));
  std::ranges::replace(text, '\0', ' ');
  return text;
}

bool PolledTable::shows_reason(const PolledRow& row, const std::string& reason) const {
  return !reason_index_ || holds_value(selected_[*reason_index_], row.reason, reason_cell(reason));
}

std::vector<std::string> PolledTable::pending_versions(const PolledRow& row) const {
  std::vector<std::string> versions{row.message.version};
  if (!row.is_readable || column_index_ >= document_columns_) return versions;
  const json::Value rejected = to_json(column_, canonical(column_, poll_->rejected));
  for (const std::string& status : poll_->pending) {
    const auto make_pending = [&](json::Value& fields) {
      json::Value* field = fields.find(column_.name);
      if (field == nullptr || *field != rejected) return;
      *field = to_json(column_, status.empty() ? Cell{} : Cell{canonical(column_, status)});
    };
    json::Value document = json::parse(row.message.body).value_or(json::Value{});
    if (json::Value* rows = is_grouped() ? document.find("rows") : nullptr)
      std::ranges::for_each(rows->items(), make_pending);
    else
      make_pending(document);
    versions.push_back(integration::state_version(json::to_text(document)));
  }
  return versions;
}

Result<bool> PolledTable::write_outcome(const Filter& rows,
                                        const std::optional<std::string>& reason) const {
  std::vector<Column> columns{column_};
  Row values{Cell{reason ? poll_->rejected : poll_->done}};
  if (reason_index_) {
    columns.push_back(selected_[*reason_index_]);
    values.push_back(reason_cell(reason));
  }
  TRY_ASSIGN(const std::int64_t affected, relation_.update(columns, values, rows));
  return affected != 0;
}

// A row that is inserted meanwhile is not locked, so each row is updated by its own key.
Result<void> PolledTable::mark_group(const ReadRow& read, const Marking& marking) const {
  TRY_ASSIGN(const std::vector<Row> rows, rows_of_group(read.key, relation_.dialect().locking));
  if (rows.empty()) return {};
  TRY_ASSIGN(const PolledRow now, group_of(rows));
  if (now.message.version != read.version) return {};
  const auto has_rows_with = [&](const std::vector<std::string>& statuses) -> Result<bool> {
    TRY_ASSIGN(
        const std::vector<Row> found,
        relation_.first_rows(keys_, with_key(filter(), read.key).one_of(column_, statuses), 1));
    return !found.empty();
  };
  TRY_ASSIGN(const bool is_due, has_rows_with(marking.from));
  if (!is_due) return {};
  // The sender may have flagged only the corrected row again, which settles the others too.
  const bool is_submitted = marking.from == poll_->pending;
  const std::vector<std::string> statuses = is_submitted ? unsettled_statuses() : marking.from;
  bool is_updated = false;
  for (const Row& row : rows) {
    Filter line = with_key(filter(), read.key);
    line.one_of(column_, statuses);
    for (const std::size_t index : line_key_indexes_)
      line.compare(selected_[index], "=", row.at(index).value_or(""));
    TRY_ASSIGN(const bool has_changed, write_outcome(line, marking.reason));
    is_updated = is_updated || has_changed;
  }
  return check_marked(is_updated, read.key, marking);
}

Result<void> PolledTable::mark(std::span<const ReadRow> read, const Marking& marking) const {
  // Rows without line items are updated one by one, because triggers may expect one row per
  // statement. Header rows with line items are updated together.
  if (lines_.empty() && read.size() > 1) {
    for (const ReadRow& row : read) TRY(mark({&row, 1}, marking));
    return {};
  }
  if (is_grouped()) return mark_group(read.front(), marking);
  std::vector<std::vector<std::string>> keys;
  keys.reserve(read.size());
  for (const ReadRow& row : read) keys.push_back(row.key);
  // The filter uses the current content of `keys`, which is narrowed below to the unchanged rows.
  const auto due = [&] { return filter().one_of(column_, marking.from).among(keys_, keys); };
  TRY_ASSIGN(const std::vector<Row> rows, relation_.locked_rows(selected_, due()));
  if (read.size() == 1 && rows.size() > 1) return key_is_ambiguous(poll_->key, read[0].key);
  keys.clear();
  // Builds each locked row's message again, and keeps the key if the message's version is still the
  // one that was delivered. The loop is needed because leading_rows() may handle only some rows.
  for (std::set<std::vector<std::string>> seen; seen.size() < rows.size();) {
    TRY_ASSIGN(const std::vector<PolledRow> current,
               leading_rows(std::span{rows}.subspan(seen.size())));
    for (const PolledRow& now : current) {
      if (!seen.insert(now.key).second) return key_is_ambiguous(poll_->key, now.key);
      const auto then = std::ranges::find(read, now.key, &ReadRow::key);
      if (then != read.end() && then->version == now.message.version) keys.push_back(now.key);
    }
  }
  if (keys.empty()) return {};
  TRY_ASSIGN(const bool is_updated, write_outcome(due(), marking.reason));
  return check_marked(is_updated, keys[0], marking);
}

Result<void> PolledTable::check_marked(bool is_updated, const std::vector<std::string>& key,
                                       const Marking& marking) const {
  // MySQL does not count a row that already has the new values, as a rejected row may.
  if (is_updated || (marking.reason && marking.from != poll_->pending)) return {};
  return fail(Errc::invalid_argument,
              fmt::format("the database did not update column {} of the row ({}) in {}. Check the "
                          "table's triggers and the privileges of the adapter's user",
                          column_.name, fmt::join(key, ", "), poll_->table));
}

}  // namespace mainstay::adapters::odbc
