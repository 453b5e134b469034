// Corrects the shipped quantities of an order by its stock moves. The shipments alone do not show
// goods that were refused, a departure that was reversed, or one whose shipment is missing. This
// code does no I/O.
#pragma once

#include <vector>

#include "runtime/answers/move_roles.hpp"
#include "runtime/integration/canonical/from_facts.hpp"

namespace mainstay::answers {

// Returns true if the move takes goods to a customer, or back from one.
bool concerns_delivery(const StockMove& move);

// Changes the field `shipped` of the order's lines. `shipments` are those that the field counts,
// and `moves` name the order or one of these shipments.
//
// A return counts if it names its shipment, or if the order shipped again afterwards. Any other
// return is taken as credited, and the customer expects no replacement.
void apply_moves(json::Value& order, const integration::Facts& shipments,
                 const std::vector<StockMove>& moves, integration::ItemUnits& units);

}  // namespace mainstay::answers
