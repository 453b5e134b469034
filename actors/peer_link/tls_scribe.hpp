// A scribe is CAF's object for the I/O on one connection. This scribe carries BASP (CAF's network
// protocol) over an authenticated TLS connection. Unlike CAF's own streams, it limits both the
// unsent output and the size of an incoming message.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>

#include <caf/actor_system.hpp>
#include <caf/io/scribe.hpp>

#include "actors/peer_link/connector.hpp"

namespace mainstay::peer_link {

struct ScribeLimits {
  // If the peer announces a larger message, the connection is closed before memory is allocated for
  // it.
  std::size_t frame_bytes_max = 0;
  // The connection is closed if more output than this is waiting.
  std::size_t output_bytes_max = 0;
};

// Moves the socket and the stream out of `connection` into a scribe. `closed` is called exactly
// once, on the network thread, when the broker has released the connection for any reason. The
// broker discards its state for the connection before it handles any message sent after that call.
caf::io::scribe_ptr make_tls_scribe(caf::actor_system& system, Connection& connection,
                                    const ScribeLimits& limits, std::function<void()> closed);

// Returns CAF's BASP broker actor. It must live as long as the process, because nothing restarts
// it.
caf::actor basp_broker_of(caf::actor_system& system);

}  // namespace mainstay::peer_link
