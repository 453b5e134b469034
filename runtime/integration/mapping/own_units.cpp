#include "runtime/integration/mapping/own_units.hpp"

#include <map>
#include <optional>
#include <set>

#include "runtime/base/json_members.hpp"
#include "runtime/integration/mapping/units.hpp"

namespace mainstay::integration {

namespace {

using json::Type;
using json::Value;

// The size of a unit, as the fraction `above` / `below` of the item's base unit.
struct Factor {
  std::string above, below;
};

// Derives the factor of `unit` from `same`, a standard unit that the item lists and that measures
// the same physical quantity. One `same` equals `quantity` base units. For example, it derives
// grams for an item that lists kilograms. Returns nullopt for units with an offset, such as degrees
// Celsius.
std::optional<Factor> factor_by(const Unit& unit, const Unit& same, const std::string& quantity) {
  if (unit.measures != same.measures || unit.offset != "0" || same.offset != "0")
    return std::nullopt;
  const auto above = product_of({std::string{unit.above}, std::string{same.below}, quantity}, {});
  const auto below = product_of({std::string{unit.below}, std::string{same.above}}, {});
  if (!above || !below) return std::nullopt;
  return Factor{*above, *below};
}

std::optional<Factor> factor_of(std::string_view code, const std::vector<OwnUnit>& own) {
  for (const OwnUnit& one : own)
    if (one.code == code) return Factor{one.quantity, "1"};
  const Unit* unit = find_unit(code);
  if (unit == nullptr) return std::nullopt;
  for (const OwnUnit& one : own)
    if (const Unit* same = find_unit(one.code); same != nullptr)
      if (auto factor = factor_by(*unit, *same, one.quantity)) return factor;
  return std::nullopt;
}

// Returns the quantity of a conversion, or an empty string if it is not a positive number.
std::string amount_of(const Value& conversion) {
  const Value* quantity = conversion.is(Type::object) ? conversion.find("quantity") : nullptr;
  if (quantity == nullptr || !(quantity->is(Type::string) || quantity->is(Type::number))) return "";
  const auto number = plain_number(quantity->text());
  const bool good = number && json::number_of(*number) > json::Number{};
  return good ? *number : "";
}

}  // namespace

std::vector<OwnUnit> own_units(const Value& item) {
  if (text_of(item, "unit").empty()) return {};
  std::vector<OwnUnit> own{{text_of(item, "unit"), "1"}};
  // A unit that is listed with two different sizes is ambiguous, so it is omitted.
  std::map<std::string, std::set<json::Number>> sizes;
  for (const Value& one : items_at(item, "conversions"))
    if (const std::string amount = amount_of(one); !amount.empty())
      sizes[text_of(one, "unit")].insert(json::number_of(amount));
  for (const Value& one : items_at(item, "conversions"))
    if (std::string amount = amount_of(one);
        !amount.empty() && sizes[text_of(one, "unit")].size() == 1)
      own.push_back({text_of(one, "unit"), std::move(amount)});
  return own;
}

Result<std::string> convert(std::string_view number, std::string_view from, std::string_view to,
                            const std::vector<OwnUnit>& own, const DecimalForm& form) {
  const Unit *known_from = find_unit(from), *known_to = find_unit(to);
  const bool known = known_from != nullptr && known_to != nullptr;
  if (known && (own.empty() || known_from->measures == known_to->measures))
    return convert(number, *known_from, *known_to, form);
  const auto one = factor_of(from, own), other = factor_of(to, own);
  if (one && other)
    // The convert() for standard units requires that both units measure the same physical quantity.
    // Both temporary Units therefore get the made-up quantity "the item".
    return convert(number, {from, "", "the item", one->above, one->below},
                   {to, "", "the item", other->above, other->below}, form);
  const bool knows_from = own.empty() ? known_from != nullptr : one.has_value();
  const std::string unknown = "'" + std::string{(knows_from ? to : from).substr(0, 32)} + "'";
  return fail(
      Errc::invalid_argument,
      own.empty()
          ? unknown + " is not a unit code (UN/ECE Recommendation 20) that can be converted exactly"
          : "this item has no conversion factor for the unit " + unknown);
}

Result<Quotient> quotient_of(const std::string& number, std::string_view from, std::string_view to,
                             const std::vector<OwnUnit>& own) {
  const Unit *known_from = find_unit(from), *known_to = find_unit(to);
  if (known_from != nullptr && known_to != nullptr)
    if (const auto factor = factor_by(*known_from, *known_to, "1"))
      return Quotient{{number, factor->above}, {factor->below}};
  const auto one = factor_of(from, own), other = factor_of(to, own);
  if (one && other) return Quotient{{number, one->above, other->below}, {one->below, other->above}};
  // No conversion factor links the two units. convert() then either reports the error, or converts
  // between units with an offset, such as degrees Celsius.
  TRY_ASSIGN(const std::string converted, convert(number, from, to, own, {6, Rounding::half_even}));
  return Quotient{{converted}, {}};
}

}  // namespace mainstay::integration
