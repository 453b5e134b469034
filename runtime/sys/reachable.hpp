// Tests whether a TCP server can be reached, without giving it a connection.
#pragma once

#include <string>

#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::sys {

// Succeeds if any address of `host` answers on `port`. The handshake is not completed, because some
// servers, such as MySQL, block a host whose connections end before the login. `timeout` applies to
// each address, but not to the name lookup. Errors: unavailable.
Result<void> check_reachable(const std::string& host, const std::string& port, Millis timeout);

}  // namespace mainstay::sys
