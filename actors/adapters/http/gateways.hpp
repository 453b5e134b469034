// Recognizes HTTP responses that come from a proxy or an API gateway instead of the external
// system.
#pragma once

#include "runtime/net/http/call.hpp"

namespace mainstay::adapters {

// Returns true if a 404 or 410 response may only mean that a gateway temporarily has no route.
bool may_be_no_route(const http::Reply& reply);

// Returns true if the response has the text with which common gateways report a missing route.
bool names_gateway(const http::Reply& reply);

}  // namespace mainstay::adapters
