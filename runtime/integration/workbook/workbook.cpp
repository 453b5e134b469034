// A text::TableForm describes the table that the caller wants. A sheet must have its `required`
// columns, and its `expected` columns are used to rank the sheets. rows_of() streams a sheet's
// rows, and text::Table::open_sheet() finds the header among them.
#include "runtime/integration/workbook/workbook.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "runtime/base/ascii.hpp"
#include "runtime/integration/text/shape.hpp"
#include "runtime/integration/workbook/xml_stream.hpp"

namespace mainstay::workbook {

namespace {

constexpr std::string_view sheet_advice =
    "Choose the sheet with --sheet for `mainstay import` or with 'sheet' in an adapter definition";

std::string sheet_names(const std::vector<SheetEntry>& sheets) {
  std::vector<std::string> names;
  names.reserve(sheets.size());
  for (const SheetEntry& sheet : sheets) names.push_back(sheet.name);
  return text::quoted_names(names);
}

// Ranks how well a sheet matches the expected table. The members are compared in the order of their
// declaration. A sheet with more than half of the expected columns counts as having all of them. A
// sheet with a single column counts as notes and not as a table, unless the caller requires certain
// columns.
struct SheetFit {
  std::size_t expected_columns = 0;
  bool is_table = false;
  bool has_rows = false;

  auto operator<=>(const SheetFit&) const = default;
};

Result<SheetFit> fit_of(text::Table& table, const text::TableForm& form) {
  SheetFit fit;
  for (const std::string& name : form.expected) fit.expected_columns += table.column(name) ? 1 : 0;
  if (2 * fit.expected_columns > form.expected.size()) fit.expected_columns = form.expected.size();
  TRY_ASSIGN(const auto row, table.next());
  fit.is_table = table.columns().size() > 1 || !form.required.empty();
  fit.has_rows = row.has_value();
  return fit;
}

// Returns true if the sheet is empty (`not_found`) or lacks the required columns
// (`precondition_failed`).
bool lacks_header(const Error& error) {
  return error.code == Errc::not_found || error.code == Errc::precondition_failed;
}

}  // namespace

Result<Workbook> Workbook::open(Bytes bytes, WorkbookForm form, text::TableForm table) {
  TRY_ASSIGN(auto parts, SharedParts::read(std::move(bytes), form.unpacked_bytes_max));
  form.cells.keep_spaces = table.keep_spaces;
  Workbook workbook{std::move(parts), std::move(form), std::move(table)};
  TRY(workbook.form_.sheet.empty() ? workbook.select_best() : workbook.select_named());
  return workbook;
}

Result<void> Workbook::select(const SheetEntry& sheet) {
  sheet_ = sheet;
  TRY_ASSIGN(merged_, merged_ranges_of(*parts_->package, sheet));
  return {};
}

// Tries the exact name, then the name without regard to case and outer spaces, and then the
// position among the visible sheets.
Result<void> Workbook::select_named() {
  const std::vector<SheetEntry>& sheets = parts_->sheets;
  for (const SheetEntry& sheet : sheets)
    if (sheet.name == form_.sheet) return select(sheet);
  for (const SheetEntry& sheet : sheets)
    if (lower(trimmed(sheet.name)) == lower(trimmed(form_.sheet))) return select(sheet);
  const std::uint64_t wanted = unsigned_of(form_.sheet).value_or(0);
  std::uint64_t position = 0;
  for (const SheetEntry& sheet : sheets)
    if (!sheet.is_hidden && ++position == wanted) return select(sheet);
  return fail(Errc::invalid_argument, fmt::format("there is no sheet '{}'. The workbook has {}",
                                                  form_.sheet, sheet_names(sheets)));
}

// Chooses the visible sheet that matches best. It opens each sheet as a table and ranks it with
// fit_of(). `best` collects the sheets that share the highest rank.
//
// A sheet that is empty or lacks the required columns is skipped. Any other error ends the search,
// because skipping an unreadable sheet would silently select another one.
Result<void> Workbook::select_best() {
  std::vector<SheetEntry> best;
  MergedRanges best_merged;
  SheetFit best_fit;
  std::optional<Error> no_header;
  for (const SheetEntry& sheet : parts_->sheets) {
    if (sheet.is_hidden) continue;
    TRY(select(sheet));
    auto rows = rows_of(parts_, sheet_, merged_, form_.cells);
    // Here, `has_rows` means only that the sheet's row reader could be opened.
    const bool has_rows = rows.has_value();
    auto opened =
        has_rows ? text::Table::open_sheet(*std::move(rows), table_) : Failure{rows.error()};
    // Every sheet that is not empty is listed. The chosen sheet is removed from the list at the
    // end.
    if (opened || opened.error().code != Errc::not_found) other_sheets_.push_back(sheet.name);
    if (!opened) {
      const std::string& message = opened.error().message;
      if (!has_rows || !lacks_header(opened.error()))
        return fail(opened.error().code, fmt::format("sheet '{}': {}", sheet.name, message));
      // `no_header` is the error to report if no sheet matches. An error about missing columns is
      // preferred to one about an empty sheet (`not_found`), because it says more.
      if (!no_header || no_header->code == Errc::not_found) no_header = opened.error();
      continue;
    }
    TRY_ASSIGN(const SheetFit fit, fit_of(*opened, table_));
    if (fit < best_fit) continue;
    if (best_fit < fit) best.clear();
    best.push_back(sheet);
    best_fit = fit;
    best_merged = merged_;
  }
  if (best.empty()) {
    Error error{Errc::invalid_argument,
                no_header ? no_header->message : "there is no visible sheet"};
    if (parts_->sheets.size() > 1)
      error.message += fmt::format(". The workbook has the sheets {}. {}",
                                   sheet_names(parts_->sheets), sheet_advice);
    return Failure{error};
  }
  // A tie is an error only if the sheets have data rows.
  if (best.size() > 1 && best_fit.has_rows)
    return fail(Errc::invalid_argument, fmt::format("several sheets contain a table: {}. {}",
                                                    sheet_names(best), sheet_advice));
  sheet_ = best.back();
  std::erase(other_sheets_, sheet_.name);
  merged_ = best_merged;
  return {};
}

Result<text::Table> Workbook::table() const {
  TRY_ASSIGN(text::SheetRows rows, rows_of(parts_, sheet_, merged_, form_.cells));
  auto opened = text::Table::open_sheet(std::move(rows), table_);
  if (!opened && lacks_header(opened.error())) opened.error().code = Errc::invalid_argument;
  return opened;
}

}  // namespace mainstay::workbook
