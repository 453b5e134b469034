// Extracts an order line's quantity for each destination store from the X12 segment SDQ.
#pragma once

#include "runtime/base/json.hpp"

namespace mainstay::edi {

// Adds the array `destinations` to each line that has SDQ segments. Its items are {location,
// qualifier, quantity, unit}. The guides do not define SDQ, because released mappings expect these
// segments in `unexpected`.
void add_destinations(json::Value& document);

}  // namespace mainstay::edi
