// Explains why a schema rejects a value, and quotes the offending value. The state machine's own
// error message cannot be extended in this way, because all releases must produce the same text.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "runtime/record/schema/schema.hpp"

namespace mainstay::integration {

// Returns nothing if the value is valid. `under` is the pointer to the value within its record.
std::optional<std::string> explain_violation(const record::Schema& schema, const json::Value& value,
                                             std::string_view under = {});

}  // namespace mainstay::integration
