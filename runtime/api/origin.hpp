// Protects a node without authentication from other web pages in its user's browser. Pure, and
// internal to runtime/api.
#pragma once

#include "runtime/http/message.hpp"

namespace mainstay::api {

// Whether a browser sent this request for a page of another origin, and the request could change
// something. False for clients that are not browsers, and for requests with a token.
bool is_cross_origin_change(const http::Request& request);

}  // namespace mainstay::api
