// Links an ERP's copy of a document to its original. For example, the hub sends a web shop's order
// or a warehouse's shipment to the ERP. It later reads the same document back from the ERP, as a
// second record. Both records are kept, but each pair must count only once in totals. For an order
// the ERP's copy counts, and for a shipment the warehouse's original.
//
// A record's key begins with the system that it came from, as in "erp/SO-1". A Fact is a record
// with its key. The functions do no I/O.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "runtime/base/json.hpp"
#include "runtime/integration/canonical/from_facts.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::integration {

// Returns the live record of which this order, shipment or receipt is a copy. It uses
// `extension.copy_of` if that is set, and otherwise the outbound operation that created the copy.
std::optional<Fact> original_of(const record::StateReader& view, std::string_view collection,
                                std::string_view key, const json::Value& value);

// A quick test on the stored text. It returns false for most shipments that are not copies, which
// saves parsing them for original_of().
bool may_be_copy(std::string_view stored);

// Returns the ERP's copy of an order. The copy is found only if its `customer_reference` is the
// order's number.
std::optional<Fact> copy_of_order(const record::StateReader& view, std::string_view key,
                                  const json::Value& order);

// Replaces an order's number in the shipment's header and lines. A warehouse may use the number of
// the original order, whereas its shipments count for the ERP's copy.
void rename_order(json::Value& shipment, const std::string& original, const std::string& copy);

// Returns true if the original and the copy have the same quantity of each item, and of each lot if
// both name lots. A copy of a shipment that is not marked as shipped yet also agrees, because the
// ERP is still posting it. With `may_be_part`, an order also agrees with the total of its copies.
bool copy_agrees(std::string_view collection, const Fact& original, const Fact& copy,
                 ItemUnits& units, bool may_be_part = false);

}  // namespace mainstay::integration
