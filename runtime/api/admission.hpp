// Helpers for route handlers that make their own authorization decisions. Internal to runtime/api.
#pragma once

#include "runtime/api/context.hpp"

namespace mainstay::api {

// Returns the principal for a client that has not presented a valid token.
Principal nobody();

// Rejects the call. The rejection is written to the node's log and the audit log, at a limited
// rate.
void deny(const CallPtr& call, const Error& error);

}  // namespace mainstay::api
