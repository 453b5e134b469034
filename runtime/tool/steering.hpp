// Sends the requests that pause, resume or move an adapter or service.
#pragma once

#include <utility>

#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

// Like send_write(). The request is rejected with precondition_failed if the leader assigns the
// adapter or service to its first node at the same moment. It is then sent once more, with a new
// idempotency key. A key that the user chose is never replaced.
inline Result<http::Reply> send_steering(Run& run, Write write) {
  auto reply = send_write(run, write);
  if (!reply && reply.error().code == Errc::precondition_failed && write.operation.empty())
    return send_write(run, std::move(write));
  return reply;
}

}  // namespace mainstay::tool
