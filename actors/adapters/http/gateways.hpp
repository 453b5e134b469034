// Recognizes responses that a proxy or an API gateway gives in place of the external system. Pure.
#pragma once

#include <string>

#include "runtime/http/client.hpp"

namespace mainstay::adapters {

// Whether a response with status 404 or 410 may only mean that a gateway has no route at the
// moment.
bool may_be_no_route(const http::Reply& reply);

// Whether a response has the wording with which common gateways report a missing route.
bool names_gateway(const http::Reply& reply);

bool is_redirect(const http::Reply& reply);

// "status 404". For a redirect, it includes the target without its query, which may hold a token.
std::string status_text(const http::Reply& reply);

}  // namespace mainstay::adapters
