// Converts the bodies of HTTP requests and responses to UTF-8.
#pragma once

#include <string>

#include "runtime/net/http/message.hpp"

namespace mainstay::adapters {

// Returns valid UTF-8 unchanged, because JSON is UTF-8 (RFC 8259) regardless of the declared
// charset. Otherwise, it converts the body according to its byte-order mark, or to the charset in
// Content-Type, which older APIs use. A body that cannot be converted is returned unchanged.
std::string utf8_body(std::string body, const http::Headers& headers);

}  // namespace mainstay::adapters
