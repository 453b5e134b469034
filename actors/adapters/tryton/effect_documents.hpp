// Words of effects and of the ERP's documents that several of them share. Pure.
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

inline constexpr std::size_t steps_max = 12;  // from one state to the next; more is a circle
inline constexpr std::string_view outgoing = "stock.shipment.out";
inline constexpr std::string_view incoming = "stock.shipment.in";
inline constexpr std::string_view internal = "stock.shipment.internal";
inline constexpr std::string_view inventory = "stock.inventory";
inline constexpr std::string_view move_model = "stock.move";
inline constexpr std::string_view sale = "sale.sale";
inline constexpr std::string_view note = "ir.note";

// The model of what effects of a type make; "" for those that make nothing that could carry a
// reference.
std::string_view made_by(std::string_view type);
// Is what an effect of this type made where it shall be?
bool is_over(std::string_view type, std::string_view state);

// Errors: invalid_argument: it is not there, or no amount.
Result<std::string> required(const json::Value& document, std::string_view pointer);
Result<Decimal> amount(const json::Value& document, std::string_view pointer);
bool flag(const json::Value& document, std::string_view name);
// {"lines": [...]}, or the one line that the document itself is.
json::Array lines_in(const json::Value& document);

// "stock.move,7"
json::Value reference_to(std::string_view model, Id id);
Id referred(const std::string& reference);
void set_lot(json::Value& values, Id lot);
// Every day that a date can mean, as YYYY-MM-DD. A timestamp gives the day in its own time zone.
std::set<std::string> readings_of(std::string written);

// Of stock.move.
const std::vector<std::string>& move_fields();
bool is_open(const json::Value& move);
Result<Decimal> quantity_of(const json::Value& row);  // REQUIRES: rounded

// A document of the ERP belongs to one party, so a truck for several orders becomes one operation
// for each. The first keeps the key. Any other operation is returned as it is.
std::vector<integration::Effect> split_by_order(const integration::Effect& effect);

}  // namespace mainstay::adapters::tryton
