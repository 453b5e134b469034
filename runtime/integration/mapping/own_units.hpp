// Converts units whose size depends on the item, such as boxes, rolls and bags. The sizes come from
// the item's record in the `items` collection. All functions are pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/integration/mapping/exact.hpp"

namespace mainstay::integration {

// An item-specific unit. One unit of `code` equals `quantity` of the item's base unit.
struct OwnUnit {
  std::string code;
  std::string quantity;
};

// Returns the base unit and the other units of an item such as {"unit": "EA", "conversions":
// [{"unit": "BX", "quantity": "12"}]}. A conversion without a positive quantity is omitted.
std::vector<OwnUnit> own_units(const json::Value& item);

// Converts an amount between units. Uses the standard unit table if it can convert between the two
// units, and the item's units in `own` otherwise. REQUIRES: `number` has JSON syntax. Errors:
// invalid_argument, including when no conversion factor is known.
Result<std::string> convert(std::string_view number, std::string_view from, std::string_view to,
                            const std::vector<OwnUnit>& own, const DecimalForm& form);
// Works like convert(), but returns the unrounded quotient, so that several amounts can be added
// before rounding. It is not meant for temperatures.
Result<Quotient> quotient_of(const std::string& number, std::string_view from, std::string_view to,
                             const std::vector<OwnUnit>& own);

}  // namespace mainstay::integration
