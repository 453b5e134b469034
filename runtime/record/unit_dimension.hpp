// Recognizes the dimension of a ledger that holds the unit of measure. No sum may span its values.
#pragma once

#include <algorithm>
#include <string_view>

namespace mainstay::record {

// Returns true if the name of a ledger dimension is one of the usual names for the unit of measure.
inline bool names_unit(std::string_view dimension) {
  constexpr std::string_view names[] = {"unit",    "units", "uom", "unit_of_measure",
                                        "einheit", "meins"};
  return std::ranges::count(names, dimension) != 0;
}

}  // namespace mainstay::record
