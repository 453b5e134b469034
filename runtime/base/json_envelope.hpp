// Parses JSON that carries record values, such as a batch of writes, a page of a list or a line of
// an export. A value may use all `depth_max` levels, so the text around it needs further levels.
#pragma once

#include "runtime/base/json.hpp"

namespace mainstay::json {

inline constexpr std::size_t envelope_depth_max = depth_max + 8;

// Works like parse(), but accepts `envelope_depth_max` levels. A value from the result can be too
// deep for a record, so it must be checked before it is stored.
Result<Value> parse_envelope(std::string_view text);

}  // namespace mainstay::json
