// Protects a node without authentication against cross-site requests from other web pages in a
// user's browser. This code does no I/O. Internal to runtime/api.
#pragma once

#include "runtime/net/http/message.hpp"

namespace mainstay::api {

// Returns true if the request could change data and a browser sent it for a page of another origin.
// Returns false for clients that are not browsers, and for requests with a token.
bool is_cross_origin_change(const http::Request& request);

}  // namespace mainstay::api
