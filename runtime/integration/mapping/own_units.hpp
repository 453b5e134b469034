// Units that are another amount for each item: its boxes, rolls and bags, as a record of `items`
// has them. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/integration/mapping/exact.hpp"

namespace mainstay::integration {

// One of `code` is so much of the unit that the item is counted in.
struct OwnUnit {
  std::string code;
  std::string quantity;
};

// Of {"unit": "EA", "conversions": [{"unit": "BX", "quantity": "12"}]}: that unit itself and the
// others. What has no amount above 0 is left out.
std::vector<OwnUnit> own_units(const json::Value& item);

// By the table of units where it knows both, else by the item's. REQUIRES: `number` is a JSON
// number. Errors: invalid_argument: also when nothing says how to reckon.
Result<std::string> convert(std::string_view number, std::string_view from, std::string_view to,
                            const std::vector<OwnUnit>& own, const DecimalForm& form);
// The same before any rounding, so that several amounts can be added first. Not for temperatures.
Result<Quotient> quotient_of(const std::string& number, std::string_view from, std::string_view to,
                             const std::vector<OwnUnit>& own);

}  // namespace mainstay::integration
