// Rows pass through three stages. StoredRows parses the sheet's XML into raw values, SheetReader
// converts them to text, and Unmerger fills in merged cells. XmlStream is a streaming parser that
// calls on_start(), on_text() and on_end() for each element. SharedParts holds the workbook's
// number formats and shared strings.
//
// In the XML, a cell is a `c` element. Its attributes are `r` (reference, such as "C5"), `s` (style
// index) and `t` (type). It may contain `v` (value), `f` (formula) and `is` (inline string). The
// types are:
//
//   n or none  number               s    index of a shared string
//   inlineStr  inline string        str  string result of a formula
//   b          boolean              e    error, such as #DIV/0!
//   d          date in ISO 8601
#include "runtime/integration/workbook/sheet.hpp"

#include <algorithm>
#include <deque>
#include <map>

#include <fmt/format.h>

#include "runtime/base/ascii.hpp"
#include "runtime/integration/workbook/xml_stream.hpp"

namespace mainstay::workbook {

namespace {

using text::SheetCell;
using text::SheetRow;

constexpr std::uint32_t sheet_columns_max = 16'384;
constexpr std::size_t merged_ranges_max = 4'000'000;

struct CellPosition {
  std::uint32_t row = 0, column = 0;
};

// Parses a cell reference such as "C5".
Result<CellPosition> cell_position_of(std::string_view reference) {
  std::uint32_t column = 0;
  std::size_t at = 0;
  for (; at < std::min<std::size_t>(reference.size(), 3) && reference[at] >= 'A'; ++at)
    column = column * 26 + static_cast<std::uint32_t>(lower(reference[at]) - 'a') + 1;
  const auto row = unsigned_of(reference.substr(at));
  if (column == 0 || column > sheet_columns_max || !row || *row > UINT32_MAX)
    return damaged(fmt::format("'{:.20}' is not a cell reference", reference));
  return CellPosition{static_cast<std::uint32_t>(*row), column - 1};
}

Failure row_too_long(std::uint64_t row) {
  return fail(Errc::too_large, fmt::format("row {} contains more than 1 MiB of text", row));
}

class MergedRangeList final : public XmlStream {
 public:
  std::vector<MergedRange> take() { return std::move(ranges_); }

 private:
  Result<void> on_start(std::string_view name, const Attributes& attributes) override {
    if (name != "mergeCell") return {};
    const std::string_view range = attributes.text("ref");
    TRY_ASSIGN(const CellPosition first, cell_position_of(range.substr(0, range.find(':'))));
    TRY_ASSIGN(const CellPosition last, cell_position_of(range.substr(range.find(':') + 1)));
    if (ranges_.size() == merged_ranges_max)
      return fail(Errc::too_large, fmt::format("there are more than {} merged ranges. Unmerge them",
                                               merged_ranges_max));
    ranges_.push_back({first.row, last.row, first.column, last.column});
    return {};
  }

  std::vector<MergedRange> ranges_;
};

// Returns false if the sheet certainly has no merged ranges. It searches the raw bytes, which is
// several times faster than parsing. A zero byte indicates UTF-16, which this search cannot handle,
// so it then returns true.
Result<bool> may_have_merged_ranges(Package& package, const std::string& part) {
  constexpr std::string_view element = "mergeCell";
  TRY_ASSIGN(const PartReader read, package.read(part));
  std::string text;
  while (true) {
    TRY_ASSIGN(const std::string piece, read());
    if (piece.empty()) return false;
    // The end of the previous piece is kept, because the word "mergeCell" may span two pieces.
    text.erase(0, text.size() - std::min(text.size(), element.size()));
    text += piece;
    if (text.find(element) != text.npos || text.find('\0') != text.npos) return true;
  }
}

// Copies the value of each merged range into the range's later rows. For example, if A2:B4 is
// merged, the value of A2 is repeated in A3 and A4, and B2 to B4 stay empty. The rows must be
// passed from top to bottom.
class Unmerger {
 public:
  explicit Unmerger(MergedRanges ranges) : ranges_{std::move(ranges)} {}

  void apply(SheetRow& row) {
    // Drop the ranges that have ended above this row, and add those that have begun.
    std::erase_if(open_,
                  [&row](const auto& each) { return each.second.range.bottom < row.number; });
    for (; next_ < ranges_->size() && (*ranges_)[next_].top <= row.number; ++next_)
      if (const MergedRange& range = (*ranges_)[next_]; range.bottom >= row.number)
        open_.insert_or_assign(range.left, Open{range, {}});
    if (open_.empty()) return;
    // A cell that is covered by a merged range may still hold an old, invisible value.
    std::erase_if(row.cells, [&](const SheetCell& cell) {
      const Open* open = covering(cell.column);
      return open != nullptr && (open->range.top != row.number || open->range.left != cell.column);
    });
    // A range's top left cell supplies the value for its later rows.
    for (const SheetCell& cell : row.cells)
      if (const auto open = open_.find(cell.column); open != open_.end()) open->second.value = cell;
    // A row with no values of its own only makes the merged cells above it taller, so their values
    // are not copied into it.
    if (row.cells.empty()) return;
    for (const auto& [column, open] : open_) {
      if (open.range.top == row.number || !open.value) continue;
      row.cells.push_back(*open.value);
      row.cells.back().is_merged_with_above = true;
    }
    std::sort(row.cells.begin(), row.cells.end(),
              [](const SheetCell& a, const SheetCell& b) { return a.column < b.column; });
  }

 private:
  struct Open {
    MergedRange range;
    std::optional<SheetCell> value;
  };

  // Returns the current range that includes this column, or null.
  const Open* covering(std::uint32_t column) const {
    auto open = open_.upper_bound(column);
    if (open == open_.begin()) return nullptr;
    --open;
    return open->second.range.right >= column ? &open->second : nullptr;
  }

  MergedRanges ranges_;
  // The index in `ranges_` of the first range that has not begun yet.
  std::size_t next_ = 0;
  // The ranges that cover the current row, by their left column.
  std::map<std::uint32_t, Open> open_;
};

struct StoredCell {
  std::uint32_t column = 0;
  std::uint64_t style = 0;
  std::string type, value;
  bool has_formula = false, has_value = false;
};
struct StoredRow {
  std::uint64_t number = 0;
  std::vector<StoredCell> cells;
  bool is_hidden = false;
};

// Parses the rows of a sheet into their raw stored values. The current cell is built in `cell_`. At
// the cell's end tag, it moves to `cells_`. At the row's end tag, `cells_` becomes a row in
// `complete_`. Cells without a value or formula are dropped, and so are rows without cells.
class StoredRows final : public XmlStream {
 public:
  Result<std::optional<StoredRow>> next() {
    while (complete_.empty()) {
      TRY_ASSIGN(const bool more, parse_more());
      if (!more) return std::optional<StoredRow>{};
    }
    std::optional row{std::move(complete_.front())};
    complete_.pop_front();
    return row;
  }

 private:
  Result<void> on_start(std::string_view name, const Attributes& attributes) override {
    if (name == "sheetData") is_in_data_ = true;
    if (!is_in_data_) return {};
    if (name == "c") return start_cell(attributes);
    if (name == "row") return start_row(attributes);
    if (name == "f") cell_.has_formula = true;
    if (name == "v" || name == "is") cell_.has_value = true;
    is_in_value_ = name == "v";
    rich_.start(name);
    return {};
  }

  Result<void> on_end(std::string_view name) override {
    if (name == "sheetData") is_in_data_ = false;
    if (!is_in_data_) return {};
    is_in_value_ = false;
    rich_.end(name);
    // Some programs write both a value and an inline string. The string takes precedence.
    if (name == "c" && !inline_text_.empty()) {
      if (cell_.type == "s") cell_.type = "inlineStr";
      cell_.value = std::exchange(inline_text_, {});
    }
    if (name == "c" && (cell_.has_value || cell_.has_formula))
      cells_.push_back(std::exchange(cell_, {}));
    if (name == "row" && !cells_.empty())
      complete_.push_back({row_, std::exchange(cells_, {}), is_hidden_});
    return {};
  }

  Result<void> on_text(std::string_view text) override {
    if (!is_in_value_ && !rich_.is_in_text()) return {};
    (is_in_value_ ? cell_.value : inline_text_) += text;
    row_bytes_ += text.size();
    return row_bytes_ > row_text_bytes_max ? row_too_long(row_) : Result<void>{};
  }

  // Handles the start tag of a row. A row without a number (attribute `r`) directly follows the
  // previous row. start_cell() treats a cell without a reference in the same way.
  Result<void> start_row(const Attributes& attributes) {
    const std::uint64_t number = attributes.number("r").value_or(row_ + 1);
    if (number <= row_) return damaged(fmt::format("row {} follows row {}", number, row_));
    row_ = number;
    is_hidden_ = attributes.text("hidden") == "1" || attributes.text("hidden") == "true";
    next_column_ = 0;
    row_bytes_ = 0;
    return {};
  }

  Result<void> start_cell(const Attributes& attributes) {
    constexpr std::size_t type_bytes_max = 15;
    cell_ = {next_column_, attributes.number("s").value_or(0),
             std::string{attributes.text("t").substr(0, type_bytes_max)}, ""};
    if (const std::string_view reference = attributes.text("r"); !reference.empty()) {
      TRY_ASSIGN(const CellPosition position, cell_position_of(reference));
      cell_.column = position.column;
    }
    if (cell_.column < next_column_ || cell_.column >= sheet_columns_max)
      return damaged(fmt::format("the cells of row {} are out of order", row_));
    next_column_ = cell_.column + 1;
    return {};
  }

  std::deque<StoredRow> complete_;  // The parsed rows that next() has not returned yet.
  std::vector<StoredCell> cells_;
  StoredCell cell_;
  std::string inline_text_;
  // Tracks whether the parser is in the text of an inline string.
  RichText rich_;
  std::uint64_t row_ = 0;
  std::uint32_t next_column_ = 0;
  std::size_t row_bytes_ = 0;
  bool is_in_data_ = false, is_in_value_ = false, is_hidden_ = false;
};

class SheetReader {
 public:
  SheetReader(std::shared_ptr<SharedParts> parts, MergedRanges merged, CellForm form)
      : parts_{std::move(parts)}, unmerger_{std::move(merged)}, form_{std::move(form)} {}

  Result<void> open(const std::string& part) { return stored_.open(*parts_->package, part); }

  Result<std::optional<SheetRow>> next() {
    while (true) {
      TRY_ASSIGN(auto stored, stored_.next());
      if (!stored) return std::optional<SheetRow>{};
      TRY_ASSIGN(SheetRow row, row_of(*std::move(stored)));
      unmerger_.apply(row);
      TRY(count_text(row));
      if (!row.cells.empty()) return std::optional{std::move(row)};
    }
  }

 private:
  Result<SheetRow> row_of(StoredRow stored) {
    SheetRow row{stored.number, {}, stored.is_hidden};
    row.cells.reserve(stored.cells.size());
    std::size_t bytes = 0;
    for (StoredCell& each : stored.cells) {
      TRY_ASSIGN(SheetCell cell, cell_of(each));
      cell.column = each.column;
      if (format_of(each).labels_text) cell.display.has_label = true;
      bytes += cell.text.size();
      if (bytes > row_text_bytes_max) return row_too_long(row.number);
      if (!cell.text.empty() || !cell.fault.empty()) row.cells.push_back(std::move(cell));
    }
    return row;
  }

  // Enforces the limits on the expanded text. Shared strings and merged cells repeat text, so a
  // small file can expand to a huge table.
  Result<void> count_text(const SheetRow& row) {
    std::size_t bytes = 0;
    for (const SheetCell& cell : row.cells) bytes += cell.text.size();
    if (bytes > row_text_bytes_max) return row_too_long(row.number);
    text_bytes_ += bytes;
    if (text_bytes_ <= parts_->unpacked_bytes_max) return {};
    return exceeds_unpacked_limit("the text of the cells", parts_->unpacked_bytes_max);
  }

  const NumberFormat& format_of(const StoredCell& cell) const {
    return cell.style < parts_->formats.size() ? parts_->formats[cell.style] : general_;
  }

  // Returns true for a formula whose result is not stored. If the workbook requests a
  // recalculation, a stored 0 is taken as a placeholder. Only a string result may be empty.
  bool lacks_result(const StoredCell& cell) const {
    if (!cell.has_formula) return false;
    if (parts_->needs_calculation && cell.value == "0" && (cell.type.empty() || cell.type == "n"))
      return true;
    return !cell.has_value || (cell.value.empty() && cell.type != "str");
  }

  Result<SheetCell> cell_of(StoredCell& cell) {
    if (lacks_result(cell))
      return SheetCell{.text = "",
                       .fault =
                           "contains a formula without a stored result. Open the workbook in "
                           "a spreadsheet program, recalculate it and save it again"};
    if (cell.type == "str" || cell.type == "inlineStr")
      return text_cell(std::move(cell.value), form_);
    const std::string_view value = trimmed(cell.value, " \t\r\n");
    if (value.empty()) return SheetCell{};
    if (cell.type == "s") {
      TRY_ASSIGN(std::string shared, parts_->strings.at(unsigned_of(value).value_or(UINT64_MAX)));
      return text_cell(std::move(shared), form_);
    }
    if (cell.type == "b")
      return SheetCell{.text = value == "0" || value == "false" ? "FALSE" : "TRUE"};
    if (cell.type == "e")
      return SheetCell{
          .text = std::string{value},
          .fault = fmt::format(
              "contains the error {}. Correct the cell and save the workbook again", value)};
    const NumberFormat& format = format_of(cell);
    return cell.type == "d" ? iso_date_cell(value, format, form_)
                            : number_cell(value, format, parts_->is_1904, form_);
  }

  std::shared_ptr<SharedParts> parts_;
  StoredRows stored_;
  Unmerger unmerger_;
  CellForm form_;
  NumberFormat general_;
  std::uint64_t text_bytes_ = 0;
};

}  // namespace

Result<MergedRanges> merged_ranges_of(Package& package, const SheetEntry& sheet) {
  MergedRangeList list;
  TRY_ASSIGN(const bool may_have, may_have_merged_ranges(package, sheet.part));
  if (may_have) TRY(list.parse_all(package, sheet.part));
  std::vector<MergedRange> ranges = list.take();
  std::sort(ranges.begin(), ranges.end(),
            [](const MergedRange& a, const MergedRange& b) { return a.top < b.top; });
  return std::make_shared<const std::vector<MergedRange>>(std::move(ranges));
}

Result<text::SheetRows> rows_of(std::shared_ptr<SharedParts> parts, const SheetEntry& sheet,
                                MergedRanges merged, CellForm form) {
  const auto reader =
      std::make_shared<SheetReader>(std::move(parts), std::move(merged), std::move(form));
  TRY(reader->open(sheet.part));
  return text::SheetRows{[reader] { return reader->next(); }};
}

}  // namespace mainstay::workbook
