// What the cells of an imported table mean. This runs after a line is hashed, so that the positions
// of earlier releases stay valid.
#include <algorithm>

#include "runtime/base/ascii.hpp"
#include "runtime/integration/mapping/exact.hpp"
#include "runtime/tool/document.hpp"
#include "runtime/tool/records/import_schema.hpp"
#include "runtime/tool/records/import_source.hpp"

namespace mainstay::tool {

namespace {

// A spreadsheet calculates 100.3-100.1 as 0.200000000000003.
std::string without_binary_noise(const std::string& digits, unsigned scale) {
  constexpr unsigned reliable_places = 9;
  if (scale >= reliable_places || integration::decimal_text(digits, {scale})) return digits;
  const auto rounded =
      integration::decimal_text(digits, {reliable_places, integration::Rounding::half_even});
  return rounded ? integration::decimal_text(*rounded, {scale}).value_or(digits) : digits;
}

bool is_protected_cell(const std::string& field) {
  return field.starts_with('\'') && !field.ends_with('\'') &&
         (is_digit(field[1]) || text::as_text_cell(field.substr(1)) == field);
}

bool has_invisible_outer_space(const std::string& field) {
  return field.starts_with("\u00A0") || field.ends_with("\u00A0") || field.starts_with("\u3000") ||
         field.ends_with("\u3000");
}

std::string repair_advice(const ImportOptions& options) {
  return std::string{". Check the later lines too. "} +
         (options.ledger ? "Reverse wrong entries, and import their lines with new IDs"
                         : "Delete records with a wrong key, and import again with --restart");
}

}  // namespace

bool ImportSource::is_number_cell(const std::string& column) const {
  const auto at = std::get<text::Table>(reader_).column(column);
  return at && *at < is_number_.size() && is_number_[*at];
}

// The number in a cell has no decimal mark that --decimal could be about.
Result<json::Value> ImportSource::value_of_cell(const std::string& column,
                                                const std::string& field) const {
  return is_number_cell(column) ? json::parse(field) : typed(column, field);
}

void ImportSource::note_cell(const std::string& column, const std::string& field,
                             const std::string& what) {
  note(column + what, "line " + std::to_string(position_.lines) + ": column '" + column +
                          "' has '" + field + "', which " + what);
}

Result<void> ImportSource::read_quantity(const std::string& column, json::Value& cell) const {
  std::string digits = cell.text();
  const bool is_padded =
      !json::is_number(digits) && options_.decimal != "comma" && Decimal::parse(digits);
  if (cell.is(json::Type::string) && !is_padded) {
    TRY_ASSIGN(const json::Value value, value_of_cell(column, digits));
    if (value.is(json::Type::number)) digits = value.text();
  }
  if (options_.declaration.ledger && is_number_cell(column))
    digits = without_binary_noise(digits, options_.declaration.ledger->scale);
  cell = text(digits);
  return {};
}

Result<void> ImportSource::check_text(const std::string& column, const std::string& field) {
  std::string what;
  bool is_code = false;
  if (text::is_cut_number(field)) {
    what =
        "looks like a code that a spreadsheet has shortened. Format the column as text and save "
        "the file again";
    is_code = (options_.ledger && column != "data") || column == "item" || column == "lot";
  } else if (!has_text_cells_ && is_protected_cell(field)) {
    what =
        "keeps its apostrophe. To remove the first apostrophe of each cell, put one before the "
        "name of the first column" +
        repair_advice(options_);
  } else if (has_invisible_outer_space(field)) {
    what =
        "keeps its outer no-break or full-width space, so it differs from the same text without "
        "it. If that is wrong, remove the space" +
        repair_advice(options_);
  }
  if (is_code)
    return fail(Errc::invalid_argument,
                "column '" + column + "' has '" + field + "', which " + what);
  if (!what.empty()) note_cell(column, field, what);
  return {};
}

Result<void> ImportSource::read_cells(json::Value& row) {
  for (auto& [column, cell] : row.members()) {
    if (!(cell.is(json::Type::string) || cell.is(json::Type::number)) || cell.text().empty())
      continue;
    const ColumnKind kind = kind_of_column(options_, column);
    const bool is_read = std::ranges::count(options_.json_columns, column) != 0;
    if (kind == ColumnKind::quantity && !(is_read && cell.is(json::Type::string))) {
      if (auto read = read_quantity(column, cell); !read) {
        if (!Decimal::parse(cell.text())) return read;
        note("quantity " + column, "line " + std::to_string(position_.lines) +
                                       " is read with a decimal point, but " +
                                       read.error().message + repair_advice(options_));
      }
    }
    if (kind == ColumnKind::quantity || is_read) continue;
    if (kind == ColumnKind::typed && column != options_.key) {
      TRY_ASSIGN(cell, value_of_cell(column, cell.text()));
    } else if (options_.ledger && column == "data" && cell.text().starts_with('{')) {
      const auto& schema = options_.declaration.schema;
      if (const auto data = json::parse(cell.text()); !data)
        note_cell(column, cell.text(), "is not valid JSON, so it is imported as text");
      else if (!schema || !schema->check(*data) || schema->check(cell))
        cell = *data;
    } else {
      TRY(check_text(column, cell.text()));
    }
  }
  return {};
}

// Returns false if the cell stands for an absent field.
bool ImportSource::keep_type(const std::string& column, json::Value& cell,
                             const json::Value* stored) {
  if (!cell.is(json::Type::string) || (stored != nullptr && stored->is(json::Type::string)) ||
      std::ranges::count(options_.json_columns, column) != 0)
    return true;
  const bool is_null = stored != nullptr && stored->is(json::Type::null);
  if (cell.text().empty()) {
    if (is_null) cell = json::Value{};
    return is_null;
  }
  if (stored == nullptr || is_null) {
    new_fields_.insert(column);
  } else if (const auto value = value_of_cell(column, cell.text());
             value && value->is(stored->type())) {
    cell = *value;
    kept_types_.insert(column);
  } else {
    note_cell(column, cell.text(),
              "is imported as text, although the stored field has another type. Check the cell and "
              "--decimal");
  }
  return true;
}

std::vector<std::string> ImportSource::fit_to_stored(ImportItem& item, const json::Value* stored) {
  has_new_rows_ = has_new_rows_ || stored == nullptr;
  if (stored == nullptr) return {};
  const auto& table = std::get<text::Table>(reader_);
  json::Value& value = *item.write.find("put")->find("value");
  const json::Value given = value;
  std::vector<std::string> lost;
  if (!value.is(json::Type::object)) {
    keep_type("value", value, stored);
  } else if (stored->is(json::Type::object) &&
             !(options_.key == "key" && table.columns().size() == 2 && table.column("value"))) {
    if (stored->find(options_.key) != nullptr && value.find(options_.key) == nullptr)
      value.set(options_.key, text(item.key));
    for (auto& [column, cell] : std::exchange(value.members(), {}))
      if (keep_type(column, cell, stored->find(column)))
        value.members().emplace_back(std::move(column), std::move(cell));
    for (const auto& [name, field] : stored->members()) {
      if (value.find(name) != nullptr) continue;
      const auto at = table.column(name);
      if (!at || text_of(table.columns()[*at]) != name ||
          std::ranges::count(unused_columns_, table.columns()[*at]) != 0)
        lost.push_back(name);
    }
  }
  if (options_.declaration.schema && options_.declaration.schema->check(value)) value = given;
  return lost;
}

}  // namespace mainstay::tool
