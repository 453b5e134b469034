// Load generator sessions that use HTTP/1.1 with keep-alive connections.
#pragma once

#include <memory>
#include <string>

#include "bench/load/session.hpp"

namespace mainstay::bench {

// Creates the protocol for the HTTP dialect that `options.protocol` names. `options` must outlive
// the protocol.
std::unique_ptr<Protocol> make_http_protocol(const Options& options);

}  // namespace mainstay::bench
