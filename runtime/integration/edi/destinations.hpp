// Extracts an order line's quantity for each destination store from the X12 segment SDQ.
#pragma once

#include "runtime/base/json.hpp"

namespace mainstay::edi {

// Adds the array `destinations` to each line that has SDQ segments. Its items are {location,
// qualifier, quantity, unit}.
//
// The SDQ segments are taken from the line's field `unexpected`, where the parser keeps segments
// that its guide (the description of the document type) does not define. SDQ must stay out of the
// guides, because existing mappings read it from `unexpected`.
void add_destinations(json::Value& document);

}  // namespace mainstay::edi
