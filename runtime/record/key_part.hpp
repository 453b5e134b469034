// Escapes arbitrary text for use as one slash-separated part of a record key.
#pragma once

#include <string>
#include <string_view>

namespace mainstay::record {

// Percent-encodes '/', '%', control characters and invalid UTF-8. A result that would be too long
// is truncated and ends with a hash of the text.
std::string escape_key_part(std::string_view text);

}  // namespace mainstay::record
