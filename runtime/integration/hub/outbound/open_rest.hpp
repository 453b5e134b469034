// Reduces an order to its open rest, for a receiver that gets the order after a part of it has been
// delivered (begun_orders = "rest").
//
// The deliveries are counted once, when the order is first sent, and stored in the row
// hub-states/%delivered/<adapter>/<collection and key>. Every version of the order is then reduced
// by these same quantities, because the receiver itself makes all later deliveries. The functions
// only read the view.
#pragma once

#include <string>

#include "runtime/integration/hub/outbound/export_plan.hpp"

namespace mainstay::integration {

struct DeliveredPart {
  json::Value row;         // The delivered lines in their stored form, or null if there are none.
  bool is_certain = true;  // It is false if some shipment of the order cannot be counted.
};
// Counts what has been delivered until now. For each line, the larger of the ERP's figure and the
// total of the shipments or receipts applies.
DeliveredPart count_delivered_part(const record::StateReader& view, const RecordVersion& order);

std::string delivered_part_key(const std::string& adapter, const RecordVersion& order);
// Return the row that applies to the record, or null. The second function also finds a planned row.
json::Value delivered_part_of(const record::StateReader& view, const std::string& adapter,
                              const RecordVersion& version);
json::Value delivered_part_of(const ExportPlan& plan);

// Subtracts the row's quantities from the order, and removes the lines of which nothing is left.
// Returns why the result must not be sent, or "".
std::string deduct_delivered_part(const json::Value& row, std::string_view collection,
                                  json::Value& order);

}  // namespace mainstay::integration
