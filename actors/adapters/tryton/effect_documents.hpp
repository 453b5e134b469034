// Model names and helper functions that the Tryton adapter's outbound operations share. An Effect
// is one outbound operation. This code does no I/O.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "actors/adapters/tryton/values.hpp"
#include "runtime/base/decimal.hpp"
#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"
#include "runtime/integration/adapter.hpp"

namespace mainstay::adapters::tryton {

// An operation that must wait for a setting names it in this field, instead of returning a receipt.
inline constexpr const char* held_for_member = "held_for";

// The maximum number of workflow transitions (such as draft to waiting) that one operation
// attempts. More would indicate a cycle.
inline constexpr std::size_t steps_max = 12;
// The names of Tryton models. The first three are shipments to a customer, from a supplier and
// within the company. `inventory` is a stock count.
inline constexpr std::string_view outgoing = "stock.shipment.out";
inline constexpr std::string_view incoming = "stock.shipment.in";
inline constexpr std::string_view internal = "stock.shipment.internal";
inline constexpr std::string_view inventory = "stock.inventory";
inline constexpr std::string_view move_model = "stock.move";
inline constexpr std::string_view sale = "sale.sale";
inline constexpr std::string_view note = "ir.note";

// Returns the Tryton model of the record that an operation of this type creates and labels with its
// idempotency key. Returns "" for the other types, such as notes and production reports.
std::string_view made_by(std::string_view type);
// Returns whether the record that an operation of this type created has reached its target state.
bool is_over(std::string_view type, std::string_view state);

// These two functions return the field at `pointer`. Errors: invalid_argument if the field is
// missing or, for amount(), is not a non-negative number.
Result<std::string> required(const json::Value& document, std::string_view pointer);
Result<Decimal> amount(const json::Value& document, std::string_view pointer);
// Returns the document's "lines" array. A document without that array counts as a single line.
json::Array lines_in(const json::Value& document);

// reference_to() builds a Tryton reference such as "stock.move,7". referred() returns the ID in
// such a reference, or 0.
json::Value reference_to(std::string_view model, Id id);
Id referred(const std::string& reference);
// Adds the field "lot" to `values`, unless `lot` is 0.
void set_lot(json::Value& values, Id lot);
// Returns every day that the date text could mean, as YYYY-MM-DD. For example, "01/02/2026" has two
// readings. A timestamp gives the day in its own time zone.
std::set<std::string> readings_of(std::string written);

// Returns the fields that the adapter reads from a stock.move record.
const std::vector<std::string>& move_fields();
// Returns true for a stock move that is neither done nor cancelled.
bool is_open(const json::Value& move);
// Returns the row's field "quantity". REQUIRES: round_quantities() has been applied to `row`, which
// removes floating-point noise.
Result<Decimal> quantity_of(const json::Value& row);

// Splits a goods receipt or shipment that covers several orders into one operation per order,
// because a Tryton document belongs to a single supplier or customer. The first part keeps the
// original idempotency key, and the others get " #<order>" appended. Any other operation is
// returned unchanged.
std::vector<integration::Effect> split_by_order(const integration::Effect& effect);

}  // namespace mainstay::adapters::tryton
