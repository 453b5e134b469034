// Checks a JSON text without building a json::Value, for callers that store or forward the text.
#pragma once

#include <string_view>

#include "runtime/base/result.hpp"

namespace mainstay::json {

// Accepts exactly the texts that parse() accepts, and fails with the same errors.
Result<void> validate(std::string_view text);

}  // namespace mainstay::json
