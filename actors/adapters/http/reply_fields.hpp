// Reads the values of a response whose location a setting gives, as a JSON pointer into the body or
// as a header name. The body must be valid JSON or empty.
#pragma once

#include <string>

#include "runtime/base/json.hpp"
#include "runtime/net/http/client.hpp"

namespace mainstay::adapters {

// Returns the string or number at that location, or "".
std::string reply_text(const http::Reply& reply, const std::string& pointer_or_header);
// Works like reply_text(), but also tries the other OData spellings of "/@odata.nextLink".
std::string reply_link(const http::Reply& reply, const std::string& pointer_or_header);
// Returns whether the flag at that location has the value `wanted`. A missing flag has neither.
bool reply_says(const http::Reply& reply, const std::string& pointer_or_header, bool wanted);

}  // namespace mainstay::adapters
