// Decides whether a document is finished, and what remains of an order that was closed before all
// of its goods were delivered. The functions only read the view.
//
// The ERP states a line's delivered quantity in `extension.shipped`, or in `received` for a
// purchase order. A line without that field states nothing, because its goods may be on their way.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "runtime/base/decimal.hpp"
#include "runtime/integration/hub/authors.hpp"

namespace mainstay::integration {

inline bool is_trade_order(std::string_view collection) {
  return collection == "orders" || collection == "purchase_orders";
}

// A quantity for each line number of an order, in the line's unit.
using LineQuantities = std::map<std::string, Decimal>;

// Returns the quantity that the order's own system states as delivered.
std::optional<Decimal> stated_delivery(std::string_view collection, const json::Value& order,
                                       const json::Value& line);
// Returns the totals of the order's shipments or receipts.
LineQuantities moved_totals(const record::StateReader& view, std::string_view collection,
                            std::string_view key, const json::Value& order);

// Returns the quantity that each line of a closed order is left with, according to the order's own
// system. The result is empty unless that is less than was ordered in some line.
std::vector<Decimal> closing_quantities(std::string_view collection, const json::Value& order);

// Returns the record with the undelivered rest of each line marked as cancelled. The delivered
// quantity is the larger of the ERP's figure and the total of the shipments or receipts.
json::Value with_rest_cancelled(const record::StateReader& view, std::string_view collection,
                                std::string_view key, json::Value order);

// Returns whether the collection holds orders, or the reports of their goods and output.
bool holds_work_documents(std::string_view collection);

// Returns whether the record reports a movement or an output, which a receiver adds to its books. A
// cumulative report states a running total instead.
bool is_booking(const RecordVersion& version);
// A ledger entry is a booking too, but it never changes.
bool is_ledger(const record::StateReader& view, const std::string& collection);
bool holds_bookings(const record::StateReader& view, const std::string& collection);

// Returns whether no work is left on the document. That is so for an order that is closed,
// cancelled or completely delivered, and for a production order with a final report. A shipment or
// receipt is finished once it has arrived or its order is closed.
bool is_finished_document(const record::StateReader& view, const RecordVersion& version);

// Returns whether the version deletes a record that the external systems no longer work on. That is
// an order that was carried out, or a shipment, receipt or production report whose order is closed
// or gone.
bool is_cleanup(const record::StateReader& view, const RecordVersion& version);

}  // namespace mainstay::integration
