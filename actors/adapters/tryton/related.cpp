// Adds the field "related" to the Tryton adapter's messages. The field holds data from linked rows,
// such as the order number of a stock move.
//
// The field is added only if the setting `related` is true. A message's version includes a checksum
// of its content. If the field were always added, an upgrade from a release without it would change
// every version, and all known rows would be delivered again. An order line with an ignored
// quantity always gets the field, because that quantity would otherwise stay open.
#include <algorithm>
#include <cmath>

#include <fmt/format.h>

#include "actors/adapters/tryton/reader.hpp"
#include "actors/adapters/tryton/row_messages.hpp"
#include "runtime/base/json_members.hpp"

namespace mainstay::adapters::tryton {

using json::Value;

namespace {

bool is_order_line(std::string_view model) {
  return model == "sale.line" || model == "purchase.line";
}

// Returns the linked fields to read for a model. A unit's "factor" is its size relative to the base
// unit of its category. "moves_ignored" are an order line's cancelled stock moves that will not be
// created again.
std::vector<std::string> related_fields(std::string_view model) {
  if (model == "stock.move")
    return {"sale.number", "purchase.number", "shipment.number", "production_input.number",
            "production_output.number"};
  if (model == "product.product")
    return {"default_uom.factor", "default_uom.category.uoms.symbol",
            "default_uom.category.uoms.factor"};
  if (is_order_line(model))
    return {"unit.factor", "unit.digits",    "moves_ignored.quantity", "moves_ignored.uom.factor",
            "moves.state", "moves.quantity", "moves.uom.factor"};
  return {};
}

// The ERP's quantities and factors are floating-point numbers.
double float_at(const Value& row, std::string_view pointer) {
  return leading_number<double>(text_at(row, pointer));
}

// Returns the size of each other unit in the item's unit category, measured in the item's default
// unit. For example, a dozen has the size 12 for an item in pieces. A size without an exact decimal
// form, such as 1/12, is left out.
Value sizes_of_units(const Value& item) {
  Value sizes = Value::array();
  const Value* category = json::find(item, "/default_uom/category");
  if (category == nullptr) return sizes;
  for (const Value& unit : json::items_at(*category, "uoms")) {
    const double size = float_at(unit, "/factor") / float_at(item, "/default_uom/factor");
    std::string digits = fmt::format("{:.9f}", size);
    if (id_of(unit) == id_at(item, "default_uom") || !std::isnormal(size) ||
        std::abs(leading_number<double>(digits) - size) > size * 1e-13)
      continue;
    digits.erase(digits.find_last_not_of('0') + 1);
    if (digits.ends_with('.')) digits.pop_back();
    sizes.items().push_back(
        object({{"symbol", text(text_at(unit, "/symbol"))}, {"quantity", Value::number(digits)}}));
  }
  return sizes;
}

// Returns the total quantity of the stock moves in the order line's list `list_name` that are in
// `state`, in the line's unit. Returns null if the total is zero. Pass "" as `state` for moves
// whose state was not read.
Value quantity_of_moves(const Value& line, const char* list_name, std::string_view state) {
  double sum = 0;
  for (const Value& move : json::items_at(line, list_name))
    if (text_at(move, "/state") == state)
      sum += float_at(move, "/quantity") * float_at(move, "/uom/factor");
  sum /= float_at(line, "/unit/factor");
  if (!std::isnormal(sum)) return {};
  const double places = std::clamp(float_at(line, "/unit/digits"), 0.0, 12.0);
  return Value::number(fmt::format("{:.{}f}", sum, static_cast<int>(places)));
}

// Returns the value of the field "related" for a row that was read with related_fields().
Value related_of(std::string_view model, Value row) {
  if (model == "product.product") return object({{"units", sizes_of_units(row)}});
  if (is_order_line(model))
    return object({{"ignored", quantity_of_moves(row, "moves_ignored", "")},
                   {"done", quantity_of_moves(row, "moves", "done")}});
  row.erase("id");
  return row;
}

}  // namespace

// Reads the linked fields of `rows` from the ERP, and stores them in each row's field "related".
// This needs a separate call. Requesting "shipment.number" in the call that reads the rows would
// turn the existing field "shipment" from a string into an object.
Result<void> Reader::add_related(const std::string& model, json::Array& rows) {
  if (!options_.related && !is_order_line(model)) return {};
  TRY_ASSIGN(const auto fields, supported_fields(model, related_fields(model)));
  if (fields.empty()) return {};
  TRY_ASSIGN(const json::Array found, rpc_.read(model, ids_of(rows), fields, everything()));
  std::map<Id, Value> related;
  for (const Value& row : found) related.emplace(id_of(row), related_of(model, row));
  for (Value& row : rows) {
    const Value& own = related[id_of(row)];
    const Value* ignored = own.find("ignored");
    if (options_.related || (ignored != nullptr && !ignored->is(json::Type::null)))
      row.set("related", own);
  }
  return {};
}

}  // namespace mainstay::adapters::tryton
