#include "actors/adapters/file/row_rules.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "runtime/base/ascii.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/integration/mapping/reads.hpp"
#include "runtime/integration/text/shape.hpp"

namespace mainstay::adapters {

// The file makes two separate checks. RowRules examines single rows while a table is split into
// messages. check_group() examines one finished group when its message is decoded.
//
// check_group() consults the mapping, which is the set of rules that converts a message to records.
// values_read_by() tells it which cells the mapping reads.
namespace {

bool is_column_among(const std::string& column, const std::vector<std::string>& names) {
  return std::ranges::any_of(names, [&column](const std::string& name) {
    return text::column_of({column}, name).has_value();
  });
}

// Returns true for the usual names of customer, supplier and order date columns. An order has only
// one value in such a column, even if the file gives no evidence of that.
bool names_order_data(const std::string& column) {
  return is_column_among(column, {"customer", "customer no", "customer id", "supplier", "vendor",
                                  "kunde", "客户", "供应商", "order date", "订单日期"});
}

// Returns the first non-empty value in a column, and the first value that differs from it. Either
// may be null.
std::pair<const json::Value*, const json::Value*> contradiction_in(const json::Array& rows,
                                                                   const std::string& column) {
  const json::Value* first = nullptr;
  for (const json::Value& row : rows) {
    const json::Value* cell = row.find(column);
    if (cell == nullptr || cell->text().empty()) continue;
    if (first == nullptr) first = cell;
    if (*cell != *first && lower(cell->text()) != lower(first->text())) return {first, cell};
  }
  return {first, nullptr};
}

// Runs the mapping as if every row had the value `cell` in `column`, and returns the results for
// comparison. With `only_parties`, it returns only the order, customer, supplier, address and
// currency of each record. Returns null if the mapping fails.
json::Value mapped_with_cell(const integration::Mapping& mapping, json::Value document,
                             const std::string& column, const json::Value& cell,
                             bool only_parties) {
  for (json::Value& row : document.find("rows")->items()) row.set(column, cell);
  // The second argument is a dummy description of the message.
  auto mapped = mapping.apply(document, {"file", "1", "1", "2026-01-01T00:00:00Z"});
  if (!mapped) return {};
  json::Array values;
  for (integration::MappedRecord& record : mapped->records) {
    for (const char* field : {"order", "customer", "supplier", "ship_to", "currency"})
      if (const json::Value* value = record.value.find(field)) values.push_back(*value);
    if (!only_parties) values.push_back(std::move(record.value));
  }
  return json::Value::array(std::move(values));
}

}  // namespace

RowRules::RowRules(const text::Table& table, const CsvForm& form, std::vector<std::size_t> keys)
    : names_{table.columns()},
      keys_{std::move(keys)},
      is_declared_{form.group_columns.has_value()},
      totals_{form.totals},
      evidence_(names_.size()) {
  // A missing column is not an error, because a sender may omit a column in some files.
  for (const std::string& name : form.group_columns.value_or(std::vector<std::string>{}))
    if (const auto column = table.column(name)) group_columns_.push_back(*column);
}

bool RowRules::has_key(const text::TableRow& row) const {
  return std::ranges::any_of(keys_, [&row](std::size_t key) { return !row.fields[key].empty(); });
}

bool RowRules::is_in_group(const text::TableRow& row) const {
  return first_.line != 0 && std::ranges::all_of(keys_, [&](std::size_t key) {
           return row.fields[key] == first_.fields[key];
         });
}

// Compares each cell with the same column in the first row of its group, and counts the outcome:
//
//   cell                   row has the key   row has no key
//   equal                  same              not counted
//   empty                  same              blank
//   has another value      different         other
void RowRules::learn(const workbook::ReadRow& row) {
  if (keys_.empty() || is_declared_ || row.fields.size() != names_.size() || row.is_totals) return;
  const bool is_keyed = has_key(row);
  if (is_keyed && !is_in_group(row)) {
    first_ = row;
    return;
  }
  for (std::size_t i = 0; i < first_.fields.size(); ++i) {
    if (first_.fields[i].empty()) continue;
    const bool differs = !row.fields[i].empty() && row.fields[i] != first_.fields[i];
    Evidence& evidence = evidence_[i];
    if (is_keyed)
      ++(differs ? evidence.different : evidence.same);
    else if (differs || row.fields[i].empty())
      ++(differs ? evidence.other : evidence.blank);
  }
}

// Chooses the group columns, which have one value for a whole group of rows. Exported files put an
// order's columns before those of its lines, so only the leading constant columns and those with
// well-known names are chosen. A unit or price further to the right may be constant by chance.
void RowRules::finish_learning() {
  first_ = {};
  if (is_declared_ || keys_.empty()) return;
  bool is_leading = true;
  for (std::size_t i = 0; i < names_.size(); ++i) {
    if (std::ranges::contains(keys_, i)) continue;
    const Evidence& evidence = evidence_[i];
    // `is_leading` becomes false, and stays false, at the first column that varies within a group
    // or has no evidence of being constant. It is also false for the table's last column.
    is_leading = is_leading && evidence.different == 0 && i + 1 < names_.size() &&
                 (evidence.same != 0 || evidence.blank > evidence.other);
    if (is_leading || (evidence.different == 0 && names_order_data(names_[i])))
      group_columns_.push_back(i);
  }
}

// Returns the reason why a row without a key cannot continue the group above it, or "" if it can.
std::string RowRules::contradiction(const text::TableRow& row) const {
  const std::string& key = names_[keys_.front()];
  if (rejected_line_ != 0)
    return fmt::format("line {} has no '{}' and follows the rejected line {}. Fill in its '{}'",
                       row.line, key, rejected_line_, key);
  if (first_.line == 0) return {};
  for (const std::size_t i : group_columns_)
    if (!row.fields[i].empty() && !first_.fields[i].empty() && row.fields[i] != first_.fields[i])
      return fmt::format(
          "line {} has no '{}', and cannot continue line {} because its '{}' is '{}' instead of "
          "'{}'. Fill in its '{}'. If this column can differ within a group, list the columns "
          "that cannot in the setting 'group_columns'",
          row.line, key, first_.line, names_[i], row.fields[i], first_.fields[i], key);
  return {};
}

bool RowRules::skips(const workbook::ReadRow& row) const {
  return row.is_totals && totals_ != TotalsRows::read ? totals_ == TotalsRows::skip : row.is_note;
}

std::string RowRules::objection(const workbook::ReadRow& row) {
  if (row.fields.size() != names_.size()) return {};  // The table parser reports such a row.
  std::string why;
  if (totals_ == TotalsRows::reject && row.is_totals) {
    why = fmt::format(
        "line {} contains totals and is not data. To ignore such rows, set totals = \"skip\"",
        row.line);
  } else if (!row.report_doubt.empty()) {
    why = fmt::format("line {} {}. Delete the row, or set totals = \"read\" if it is a record",
                      row.line, row.report_doubt);
  } else if (has_key(row)) {
    if (!is_in_group(row)) first_ = row;
    rejected_line_ = 0;
  } else if (!keys_.empty()) {
    why = contradiction(row);
  }
  if (!why.empty()) rejected_line_ = row.line;
  return why;
}

// Rejects a group of rows that disagree in a column, if one of the values would be lost. For
// example, the rows of one order name the customers C1 and C2, and the mapping reads only C1.
//
// In the loop, `first` is a column's first value, and `other` is the first value that differs from
// it. `is_declared` is true if the setting `group_columns` lists the columns to check.
Result<void> check_group(const json::Value& document, const CsvForm& form,
                         const integration::Mapping* mapping) {
  const json::Array& rows = json::items_at(document, "rows");
  if (form.group_by.empty() || rows.size() < 2) return {};
  const bool is_declared = form.group_columns.has_value();
  std::function<bool(const json::Value&)> is_read;
  for (const auto& [column, unused] : rows.front().members()) {
    const auto [first, other] = contradiction_in(rows, column);
    if (other == nullptr) continue;
    // With `group_columns`, only the listed columns are checked. Without it, the check needs a
    // mapping.
    if (is_declared ? !is_column_among(column, *form.group_columns) : mapping == nullptr) continue;
    if (mapping != nullptr) {
      if (!is_read) is_read = integration::values_read_by(*mapping, document);
      // Nothing is lost if the mapping reads the differing cell too. An unlisted column that the
      // mapping does not read at all is irrelevant.
      if (is_read(*other) || (!is_read(*first) && !is_declared)) continue;
      // Different values are harmless if they map to the same result, as two spellings of a date
      // do. If the mapping fails with the other value, the difference is harmless only in a column
      // that is neither listed nor named like a customer, supplier or order date.
      const json::Value result = mapped_with_cell(*mapping, document, column, *other, !is_declared);
      const bool is_harmless =
          result.is(json::Type::null)
              ? !is_declared && !names_order_data(column)
              : result == mapped_with_cell(*mapping, document, column, *first, !is_declared);
      if (is_read(*first) && is_harmless) continue;
    }
    const std::string& key = form.group_by.front();
    return fail(
        Errc::invalid_argument,
        fmt::format("the rows with the '{}' '{}' disagree in the column '{}': '{}' and '{}'. "
                    "Correct the rows, or add the column to 'group_by' and to the record's key",
                    key, text_of(rows.front(), key), column, first->text(), other->text()));
  }
  return {};
}

}  // namespace mainstay::adapters
