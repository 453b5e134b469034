// Generates idempotency keys for clients.
#pragma once

#include <string>
#include <string_view>

#include "runtime/base/random.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::client {

// Returns a key that consists of `prefix`, the Unix time in milliseconds as 12 hex digits, and 80
// random bits. The nodes store keys in sorted order, so keys that begin with the time land on the
// same few database pages. With fully random keys, each write would modify a different page.
std::string new_operation_id(std::string_view prefix, WallTime now, Random& random);

}  // namespace mainstay::client
