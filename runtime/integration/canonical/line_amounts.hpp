// Reads the quantities of a document's line. The functions have no side effects.
#pragma once

#include "runtime/base/decimal.hpp"
#include "runtime/base/json.hpp"

namespace mainstay::integration {

// Returns the quantity in the field `name`. Errors: not_found, or those of Decimal::parse().
Result<Decimal> stated_amount(const json::Value& object, const char* name);
// Returns the quantity at a JSON pointer, if there is one.
std::optional<Decimal> quantity_at(const json::Value& object, const char* pointer);
bool is_above_zero(const json::Value& object, const char* name);
// Returns the line's quantity (the field named by `gross`) minus its cancelled quantity, and never
// less than zero.
Decimal net_ordered(const json::Value& line, const char* gross = "quantity");

}  // namespace mainstay::integration
