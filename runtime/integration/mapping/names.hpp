// The naming rule for the keys of the integration hub's records.
#pragma once

#include <string>
#include <string_view>

namespace mainstay::integration {

// Escapes one part of a record key, so that parts can be joined with '/'. The characters '/' and
// '%' and control characters become %XX. A part that would make the key too long is truncated and
// ends in a hash.
std::string key_part(std::string_view text);

}  // namespace mainstay::integration
