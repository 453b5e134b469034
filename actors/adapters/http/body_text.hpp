// Converts the bodies of HTTP requests and responses to UTF-8.
#pragma once

#include <string>

#include "runtime/net/http/message.hpp"

namespace mainstay::adapters {

// Converts the body according to its byte-order mark, or else to the charset in Content-Type, which
// older APIs use. A body that cannot be converted is returned unchanged.
//
// ISO-8859-1 does not apply to valid UTF-8. It was HTTP's default, and servers still add it unasked
// to JSON, which is UTF-8 by its own specification (RFC 8259).
std::string utf8_body(std::string body, const http::Headers& headers);

}  // namespace mainstay::adapters
