#include "runtime/integration/workbook/table_reader.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include <fmt/format.h>

#include "runtime/base/ascii.hpp"
#include "runtime/integration/workbook/spool.hpp"

namespace mainstay::workbook {

namespace {

constexpr std::size_t table_piece_bytes = 256 * 1024;

// Returns true for HTML or XML, which some ERP systems and spreadsheets export under an .xls name.
bool is_markup(std::string_view bytes) {
  // Byte-order marks and white space may come first.
  constexpr std::string_view before{"\xEF\xBB\xBF\xFF\xFE\0 \t\r\n", 10};
  const std::string beginning =
      lower(bytes.substr(std::min(bytes.find_first_not_of(before), bytes.size()), 10));
  for (const char* tag : {"<html", "<!doctype", "<table", "<meta", "<?xml"})
    if (beginning.starts_with(tag)) return true;
  return false;
}

// Returns the file itself, or the complete lines that have been read from a stream.
Result<TableFile> rereadable_part(TableFile file) {
  if (std::exchange(file.rest, nullptr) && file.bytes.size >= table_piece_bytes) {
    TRY_ASSIGN(const std::string first, file.bytes.read_at(0, file.bytes.size));
    file.bytes = Bytes::of(first.substr(0, first.rfind('\n') + 1));
  }
  return file;
}

}  // namespace

TableReader::TableReader(text::Table table, Open open_again, RowChecks checks)
    : table_{std::move(table)},
      open_again_{std::move(open_again)},
      checks_{std::move(checks)},
      report_{table_.columns().size(), checks_.has_groups} {
  for (const std::string& name : checks_.keys)
    if (const auto column = table_.column(name)) keys_.push_back(*column);
}

Result<TableReader> TableReader::again() const {
  TRY_ASSIGN(text::Table from_start, open_again_());
  return TableReader{std::move(from_start), open_again_, checks_};
}

bool TableReader::is_totals(const std::vector<std::string>& fields) const {
  const auto is_filled = [](const std::string& field) { return !field.empty(); };
  const auto first = std::ranges::find_if(fields, is_filled);
  if (fields.size() != table_.columns().size() || first == fields.end()) return false;
  const bool has_key =
      std::ranges::any_of(keys_, [&fields](std::size_t key) { return !fields[key].empty(); });
  // Below a group, totals may repeat a date, customer or unit, so their label can be in any column.
  if (checks_.has_groups && !has_key)
    return std::ranges::any_of(fields, text::is_totals_label) &&
           std::ranges::any_of(fields, [](const std::string& field) {
             return std::ranges::any_of(field, is_digit);
           });
  return text::is_totals_row(fields, static_cast<std::size_t>(first - fields.begin())) ||
         (has_key && text::is_totals_row(fields, keys_.front()));
}

// Some programs end every line with a separator, so extra fields count only if their number differs
// between rows.
std::string TableReader::misfit_of(const text::TableRow& row) {
  if (!row.fault.empty() || row.is_note) return {};
  if (row.may_enclose_rows && !checks_.trusts_quotes)
    return fmt::format(
        "line {}: a quoted field looks like several rows. If it is one value, use --quotes. If the "
        "file does not quote its fields, use --no-quotes",
        row.line);
  if (!first_surplus_) first_surplus_ = row.surplus;
  if (row.surplus == *first_surplus_) return {};
  return fmt::format(
      "line {}: this row and the first differ in their number of fields, so a separator without "
      "quotes may have shifted values",
      row.line);
}

Result<std::optional<ReadRow>> TableReader::next() {
  TRY_ASSIGN(auto read, table_.next());
  if (!read) return std::optional<ReadRow>{};
  ReadRow row{*std::move(read)};
  row.is_totals = is_totals(row.fields);
  row.misfit = misfit_of(row);
  if (!checks_.keeps_totals) {
    text::RowVerdict verdict = report_.judge(row);
    row.is_note = verdict.is_skipped;
    row.report_doubt = std::move(verdict.doubt);
  }
  return std::optional<ReadRow>{std::move(row)};
}

text::Source TableFile::source() const {
  auto read = [start = bytes, more = rest, at = std::uint64_t{0}]() mutable -> Result<std::string> {
    if (at >= start.size) return more ? more() : Result<std::string>{std::string{}};
    TRY_ASSIGN(std::string piece,
               start.read_at(at, std::min<std::uint64_t>(table_piece_bytes, start.size - at)));
    at += piece.size();
    return piece;
  };
  return text::Source{std::move(read), {.declared = {}, .set = encoding}};
}

Result<TableReader> TableFile::rows(const text::TableForm& form, RowChecks checks) const {
  if (is_workbook) {
    TRY_ASSIGN(const Workbook opened, Workbook::open(bytes, book, form));
    TRY_ASSIGN(text::Table cells, opened.table());
    TableReader reader{std::move(cells), [opened] { return opened.table(); }, std::move(checks)};
    reader.sheet = opened.sheet_name();
    reader.other_sheets = opened.other_sheets();
    return reader;
  }
  TRY_ASSIGN(const std::string beginning, bytes.read_at(0, 1024));
  if (is_markup(beginning))
    return fail(Errc::invalid_argument,
                "the file contains HTML or XML. Open it in a spreadsheet program and save it as "
                "CSV or .xlsx");
  TRY_ASSIGN(text::Table table, text::Table::open(source(), form));
  TRY_ASSIGN(TableFile part, rereadable_part(*this));
  auto open_again = [part = std::move(part), form] {
    return text::Table::open(part.source(), form);
  };
  return TableReader{std::move(table), std::move(open_again), std::move(checks)};
}

Result<TableReader> TableFile::preview(const text::TableForm& form, RowChecks checks) const {
  TRY_ASSIGN(const TableFile part, rereadable_part(*this));
  return part.rows(form, std::move(checks));
}

Result<void> TableFile::store_rest() {
  if (!rest) return {};
  const auto spool = std::make_shared<Spool>();
  TRY_ASSIGN(std::string piece, bytes.read_at(0, bytes.size));
  while (!piece.empty()) {
    TRY(spool->append(piece));
    if (spool->size() > book.unpacked_bytes_max)
      return exceeds_unpacked_limit("the workbook", book.unpacked_bytes_max);
    TRY_ASSIGN(piece, rest());
  }
  bytes = {spool->size(),
           [spool](std::uint64_t offset, std::size_t count) { return spool->read(offset, count); }};
  rest = nullptr;
  return {};
}

}  // namespace mainstay::workbook
