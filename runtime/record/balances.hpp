// Reads the balances of a ledger from a view of the records.
#pragma once

#include <string>

#include "runtime/base/decimal.hpp"
#include "runtime/record/state.hpp"
#include "runtime/record/types.hpp"

namespace mainstay::record {

// Returns the sum of all balances that have these dimension values. For example, {{"item", "A"},
// {"location", "R1"}} gives the quantity of item A at R1 across all lots. Returns 0 if the ledger
// does not exist. Throws std::overflow_error if the sum has more than 38 digits.
Decimal balance_of(const StateReader& view, const std::string& ledger, const Dimensions& at);

}  // namespace mainstay::record
