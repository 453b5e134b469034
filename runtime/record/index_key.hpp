// Encodes index values as byte strings that sort in the same order as the values. The order is
// null, false, true, numbers by value, and strings by code point. docs/formats/records.md defines
// the encoding. All functions are pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "runtime/base/json.hpp"

namespace mainstay::record {

// Longer encoded values are truncated, so a query must compare the record's actual value again.
inline constexpr std::size_t index_value_bytes_max = 80;

// Returns nullopt for an array or an object, because these cannot be indexed.
std::optional<std::string> index_key(const json::Value& value);

// Returns the smallest encoded value that sorts after `key`.
std::string after_index_key(std::string_view key);

// Compares two complete values in index order. It is used to recheck values whose keys were
// truncated. REQUIRES: both values are scalars.
std::strong_ordering compare_scalars(const json::Value& a, const json::Value& b);

}  // namespace mainstay::record
