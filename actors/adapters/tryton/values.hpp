// Converts between Tryton's JSON-RPC values and plain JSON. This code does no I/O.
//
// For example, {"__class__": "Decimal", "decimal": "690.00"} becomes the number 690.00, with all of
// its digits kept. A time becomes RFC 3339 text in UTC with six fractional digits, so that times
// sort correctly as strings.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/adapters/common/conversions.hpp"
#include "runtime/base/decimal.hpp"
#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::adapters::tryton {

using Id = std::int64_t;
using Ids = std::vector<Id>;

// --- to the ERP ---

json::Value text(std::string_view value);
json::Value integer(std::int64_t value);
json::Value ids(const Ids& values);
json::Value texts(const std::vector<std::string>& values);
json::Value list(std::initializer_list<json::Value> items);
json::Value object(std::initializer_list<json::Member> members);
// Builds one condition of a Tryton search filter: ["field", "operator", value].
json::Value clause(std::string_view field, std::string_view comparison, json::Value value);
// Encodes Tryton's exact Decimal type, which it uses for prices.
json::Value money(const Decimal& value);
// Encodes a plain number, because the ERP holds quantities as binary floating-point values.
json::Value quantity(const Decimal& value);
json::Value date(std::string_view day);  // REQUIRES: is_date(day).
// Encodes a Tryton datetime. REQUIRES: `time` has the format that decode() produces, or is a date,
// which means midnight.
json::Value moment(std::string_view time);
bool is_date(std::string_view day);  // Tests for the form 2026-11-28.
// Returns `time` minus `by`, in the same text format.
std::string earlier(std::string_view time, Millis by);

// --- from the ERP ---

// Converts any Tryton response to plain JSON. Tryton returns a related record under a name with a
// trailing dot, as in "party.": {"code": …}. The result has this object under the name "party".
json::Value decode(const json::Value& value);

Id id_of(const json::Value& row);  // Returns 0 if the row has no ID.
Ids ids_of(const json::Array& rows);
// Returns the ID in the reference field `name`, or 0 if the field is missing or holds no ID.
Id id_at(const json::Value& row, std::string_view name);
// Returns the IDs in the list field `name`.
Ids ids_at(const json::Value& row, std::string_view name);
bool is_true(const json::Value& value);

// Applies rounded() to each quantity in the row and its child rows, provided that the unit's
// decimal places were read too.
Result<void> round_quantities(json::Value& row);

}  // namespace mainstay::adapters::tryton
