// Decides whether a document is finished, and what remains of an order that was closed before all
// of its goods were delivered. The functions only read the view.
//
// The ERP states a line's delivered quantity in `extension.shipped`, or in `received` for a
// purchase order. A line without that field states nothing, because its goods may be on their way.
#pragma once

#include <vector>

#include "runtime/base/decimal.hpp"
#include "runtime/integration/hub/authors.hpp"

namespace mainstay::integration {

// Returns the undelivered quantity of each line that a closed order states as short. The result is
// empty for any other record.
std::vector<Decimal> stated_rests(std::string_view collection, const json::Value& order);

// Returns the record with the rest of each such line marked as cancelled. The delivered quantity is
// the larger of the ERP's figure and the total of the shipments or receipts.
json::Value with_rest_cancelled(const record::StateReader& view, std::string_view collection,
                                std::string_view key, json::Value order);

// Returns whether two instructions for an order have the same quantity in each line.
bool asks_for_same(const json::Value& earlier, const json::Value& later);

// Returns whether no work is left on the document. That is so for an order that is closed,
// cancelled or completely delivered, and for a production order with a final report. A shipment or
// receipt is finished once it has arrived or its order is closed.
bool is_finished_document(const record::StateReader& view, const RecordVersion& version);

// Returns whether the version deletes a record that the external systems no longer work on. That is
// an order that was carried out, or a shipment or receipt whose order is closed or gone.
bool is_cleanup(const record::StateReader& view, const RecordVersion& version);

}  // namespace mainstay::integration
