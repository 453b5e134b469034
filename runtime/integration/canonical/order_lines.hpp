// Computes the ordered, shipped and open quantities of sales order lines. The API's list of orders
// and the purge of old records share these rules, so that they agree on which orders are open. All
// functions are pure.
#pragma once

#include <string>
#include <string_view>

#include "runtime/integration/canonical/from_facts.hpp"

namespace mainstay::integration {

// Returns the amount in the line's field `name`, or 0 if the field is missing.
Result<Decimal> amount_in(const json::Value& line, std::string_view name);
// Returns whether the line is blocked. The warehouse receives a blocked line as cancelled, but the
// customer is still waiting for the goods.
bool is_blocked_line(const json::Value& line);
// Updates the order's lines from the warehouse's responses to the order's current revision. A
// response states the ordered and cancelled quantities that apply after the warehouse accepted or
// rejected that revision.
void apply_responses(json::Value& order, const Facts& responses);

// Returns the status that applies to a line of the stored order. This is the line's own status if
// it is "cancelled" or "closed", and otherwise the order's status. If the hub has computed the line
// statuses from shipments (the order's flag `derived`), a line's "closed" is ignored.
std::string deciding_status(const json::Value& order, const json::Value& line);

struct LineProgress {
  Decimal quantity, shipped, cancelled;
  Decimal unshipped;  // The quantity that is neither shipped nor cancelled.
  Decimal open;       // Equal to `unshipped`, or 0 if the line is closed.
};
// Returns the quantities of a line, whose deciding_status() is `status`. The ERP can report
// deliveries that the hub never received, so the larger of `shipped` and `extension.shipped` counts
// as shipped.
Result<LineProgress> line_progress(const json::Value& line, std::string_view status);

}  // namespace mainstay::integration
