// The mapping rule $cell, which finds a column of a row by its name, and reads the cell by the
// rules of cell.hpp. Column tables compile to it.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "runtime/base/json_pointer.hpp"
#include "runtime/integration/mapping/cell.hpp"
#include "runtime/integration/mapping/compiler.hpp"
#include "runtime/integration/mapping/reads.hpp"

namespace mainstay::integration::rules {

namespace {

struct CellSource {
  std::string column;
  // The field that holds the rows of a group, or "". They supply a column that the document lacks.
  std::string rows;
  CellType type = CellType::any;
  bool is_optional = false;
};

class CellOf final : public Rule {
 public:
  CellOf(CellSource source, CellReader reader)
      : source_{std::move(source)}, reader_{std::move(reader)} {}
  std::string where(const Scope& scope) const override {
    return pointer_of(scope.root, scope.item) + json::step_to(source_.column);
  }

 private:
  const Value* cell_in(const Value& row) const {
    if (!row.is(json::Type::object)) return nullptr;
    if (const Value* exact = row.find(source_.column)) return exact;
    for (const auto& [name, cell] : row.members())
      if (is_same_column(name, source_.column)) return &cell;
    return source_.column.starts_with('/') ? json::find(row, source_.column) : nullptr;
  }

  // Returns the cell of the current row. A line takes a column that it lacks from its document.
  const Value* own_cell(const Scope& scope) const {
    const Value* cell = cell_in(*scope.item);
    return cell != nullptr || source_.is_optional ? cell : cell_in(scope.root);
  }

  Outcome value_of(const Scope& scope, const Value& cell) const {
    bool is_guess = false;
    auto value = reader_.read(cell, source_.type, &is_guess);
    if (!value) return refuse(scope, value.error().message);
    if (is_guess) scope.budget.guesses.push_back((*value)->text());
    return value;
  }

  // The rows of a group must agree, except for their empty cells.
  Outcome value_of_group(const Scope& scope, const json::Array& rows) const {
    std::optional<Value> agreed;
    for (const Value& row : rows) {
      const Value* cell = cell_in(row);
      if (cell == nullptr) continue;
      TRY_ASSIGN(std::optional<Value> value, value_of(scope, *cell));
      if (agreed && value && *agreed != *value)
        return refuse(scope, fmt::format("the rows of one document disagree in this column: {} and "
                                         "{}. Correct the rows, or check 'group_by'",
                                         shown(*agreed), shown(*value)));
      if (!agreed) agreed = std::move(value);
    }
    return agreed;
  }

  Outcome make(const Scope& scope) const override {
    const Value* group = json::find(scope.root, source_.rows, json::Type::array);
    const bool is_grouped = !source_.rows.empty();
    if (is_grouped && group == nullptr)
      return refuse(scope, fmt::format("the message has no array '{}' with its lines. Set "
                                       "'group_by' for a file, or name the array in 'rows'",
                                       source_.rows));
    if (const Value* cell = own_cell(scope)) return value_of(scope, *cell);
    const auto has_cell = [this](const Value& row) { return cell_in(row) != nullptr; };
    if (is_grouped && std::ranges::any_of(group->items(), has_cell))
      return value_of_group(scope, group->items());
    if (source_.is_optional) return std::nullopt;
    if (std::ranges::any_of(json::items_at(*scope.item, "rows"), has_cell))
      return refuse(
          scope, "the message has several rows. To make each row a message, set split = \"row\"");
    return refuse(scope,
                  "the row has no such column. If the sender may leave it out, set 'optional' to "
                  "true for it");
  }

  void cover_parts(const Reach& reach, Coverage& coverage) const override {
    const auto add = [&](const Value* cell) {
      coverage.add(cell);
      if (cell != nullptr && is_numeric(source_.type) && coverage.points != nullptr)
        coverage.points->emplace(cell, wants_number);
    };
    for (const Scope& scope : reach.scopes) {
      const Value* own = own_cell(scope);
      add(own);
      if (own != nullptr || source_.rows.empty()) continue;
      for (const Value& row : json::items_at(scope.root, source_.rows)) add(cell_in(row));
    }
  }

  const CellSource source_;
  const CellReader reader_;
};

Result<RulePtr> build_cell(Compiler& compiler, const Value& text, const std::string& location) {
  CellSource source;
  TRY_ASSIGN(source.column, compiler.word(text, "$cell", location));
  TRY_ASSIGN(source.rows, compiler.word(text, "rows", location));
  TRY_ASSIGN(source.is_optional, compiler.flag(text, "optional", location));
  TRY_ASSIGN(const std::string name, compiler.word(text, "type", location));
  const auto type = name.empty() ? Result<CellType>{CellType::any} : cell_type_named(name);
  if (!type) return wrong(location + ".type", type.error().message);
  source.type = *type;
  CellStyle style;
  TRY_ASSIGN(style.decimal, compiler.word(text, "decimal", location));
  TRY_ASSIGN(style.date_format, compiler.word(text, "date_format", location));
  TRY_ASSIGN(style.time_zone, compiler.word(text, "time_zone", location));
  TRY_ASSIGN(style.assume_old_offset, compiler.flag(text, "assume_old_offset", location));
  auto reader = CellReader::make(style);
  if (!reader) return wrong(location, reader.error().message);
  return std::make_unique<CellOf>(std::move(source), *std::move(reader));
}

}  // namespace

const std::vector<Operator>& cell_operators() {
  static const std::vector<Operator> table = {
      {"$cell",
       {"type", "rows", "optional", "decimal", "date_format", "time_zone", "assume_old_offset"},
       build_cell},
  };
  return table;
}

}  // namespace mainstay::integration::rules
