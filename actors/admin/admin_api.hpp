// The messages of the admin actor, which handles membership, leadership, drain and cluster version
// requests.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include <caf/actor.hpp>

#include "actors/kit/type_ids.hpp"
#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"
#include "runtime/replication/wire/frame.hpp"

namespace mainstay::admin {

// Asks the admin actor to carry out `request` before the deadline. `done` is called exactly once,
// with an error or a human-readable success message.
struct RunAdminRequest {
  wire::AdminRequest request;  // The actor assigns the request's ID.
  MonotonicTime deadline;
  std::function<void(Result<std::string>)> done;
};

// A timer message that triggers retries and timeouts while any request is pending.
struct AdminTick {};

}  // namespace mainstay::admin

MAINSTAY_BEGIN_MESSAGES(admin)
MAINSTAY_MESSAGE(admin, mainstay::admin::AdminTick)
MAINSTAY_MESSAGE(admin, mainstay::admin::RunAdminRequest)
MAINSTAY_END_MESSAGES(admin)
