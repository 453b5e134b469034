// The hub posts a shop's order or a warehouse's shipment to the ERP, and then reads the ERP's copy
// back. Both records stay, but each pair counts once: as the ERP's order, and as the warehouse's
// shipment. Pure.
#pragma once

#include <optional>
#include <string_view>

#include "runtime/base/json.hpp"
#include "runtime/integration/canonical/from_facts.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::integration {

// Returns the live record of which this order, shipment or receipt is a copy. The evidence is
// `extension.copy_of`, or else the outbound operation that made the copy.
std::optional<Fact> original_of(const record::StateReader& view, std::string_view collection,
                                std::string_view key, const json::Value& value);

// Rules out most shipments by their stored text, which saves parsing them for original_of().
bool may_be_copy(std::string_view stored);

// Returns the ERP's copy of an order, if that has the order's number as `customer_reference`.
std::optional<Fact> copy_of_order(const record::StateReader& view, std::string_view key,
                                  const json::Value& order);

// Whether both have the same quantity of each item, and of each lot if both name lots. A copy of a
// shipment that has not left yet agrees, because the ERP is still posting it.
bool copy_agrees(std::string_view collection, const Fact& original, const Fact& copy,
                 ItemUnits& units);

}  // namespace mainstay::integration
