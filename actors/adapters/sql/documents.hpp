// Conversions between JSON documents and table rows that both SQL adapters use. This code does no
// I/O.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/adapters/sql/column_fit.hpp"
#include "runtime/integration/adapter.hpp"

namespace mainstay::adapters {
class Settings;
}  // namespace mainstay::adapters

namespace mainstay::adapters::sql {

// Reads the setting `zone`. Returns null if it is not set.
ZonePtr take_zone(Settings& from);

// Returns the text to store in a column for the field at `pointer`. Returns nothing, which means
// SQL NULL, if the field is missing or null.
std::optional<std::string> value_at(const json::Value& document, std::string_view pointer);

// Works like exact_text() in column_fit.hpp, but the error also names `target` (such as "column a
// of table b") and the field. `declared` is the database's own name for the type, if that differs
// from `type`. An empty `type` selects untyped_text().
Result<std::string> exact_value(std::string_view target, std::string_view type,
                                std::string_view field, std::string_view value, const Zone* zone,
                                std::string_view declared = {});

// Returns the result of an operation whose values cannot be written. It is held if it only lacks
// the setting `zone`, and refused otherwise.
integration::EffectResult unwritable(const Error& why);

// Parses the body of a message that was built from a row. The body is always one JSON document.
Result<std::vector<json::Value>> decode_row(const integration::RawMessage& message);

// Returns the receipt, which confirms an outbound operation to the hub, for an inserted row.
// `reference` is the external system's ID of the row. `repeated` means that an earlier call had
// already written the row.
json::Value receipt_of(const std::string& reference, bool repeated);

// Returns the conflict result for an outbound operation whose key belongs to an existing row with
// different content.
integration::EffectResult key_taken(const std::string& table, const std::string& row,
                                    const std::string& key);

}  // namespace mainstay::adapters::sql
