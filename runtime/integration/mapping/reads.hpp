// Finds the values of a document that a mapping uses. Pure.
#pragma once

#include <functional>

#include "runtime/integration/mapping/mapping.hpp"

namespace mainstay::integration {

// Returns a test of whether a rule or a condition reads a value within `document` as a whole.
std::function<bool(const json::Value&)> values_read_by(const Mapping& mapping,
                                                       const json::Value& document);

}  // namespace mainstay::integration
