// Handles the hierarchical levels of shipment notices: a shipment contains orders, an order
// contains packages, and a package contains items. The segments HL (X12) and CPS (EDIFACT) express
// this as a flat list with ID and parent numbers. These pure functions resolve the numbers, so that
// a mapping (the user's rules for converting a document) does not have to.
//
// An incoming document keeps its flat list. Each X12 level gets the field `above`, which holds its
// ancestors below the shipment, keyed by level code. For an item in a package (P) of an order (O),
// `above` is:
//
//   {"O": {"order": …}, "P": {"marks": …}}
//
// An outgoing document may nest its levels, which are then flattened and numbered. Siblings that
// differ only in their children are merged, so a mapping can wrap each line in its own copy of the
// order and the package.
#pragma once

#include "runtime/base/json.hpp"
#include "runtime/integration/edi/guide.hpp"

namespace mainstay::edi {

// Adds the field `above` to the levels of an incoming X12 document.
void add_parent_levels(const Guide& guide, json::Value& document);

// Flattens and numbers the levels of an outgoing document. Errors: invalid_argument, if a level is
// not an object or is nested too deeply.
Result<void> number_levels(const Guide& guide, json::Value& document);

}  // namespace mainstay::edi
