// Validates a peer's Hello, the first frame of a connection, in which the peer identifies itself.
// The result decides whether the link may open. Also validates the sender and the receiver of every
// later frame. This code does no I/O.
#pragma once

#include <optional>
#include <string>

#include "actors/peer_link/peer_link_api.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/replication/wire/frame.hpp"

namespace mainstay::peer_link {

// The identity of one end of a link, as stated in its frames.
struct Party {
  NodeId node;
  // The random IDs of the node's data directory (`incarnation`) and of its current run (`boot`).
  Incarnation incarnation;
  BootId boot;
  ClusterId cluster;  // Zero if the node does not belong to a cluster yet.
};

struct Refused {
  Refusal reason = Refusal::handshake;
  std::string text;
};

// Returns the highest protocol version that both nodes support, or 0 if there is none.
std::uint32_t common_version(const wire::Hello& theirs);

// Returns true if the IDs are equal, or if either node has no cluster yet.
bool may_share_cluster(ClusterId a, ClusterId b);

// Returns the reason to reject a Hello, or nothing if it is valid. `certified` is the node named in
// the connection's certificate.
std::optional<Refused> check_hello(const Party& self, NodeId certified, const wire::Frame& frame,
                                   const wire::Hello& hello);

// Returns the reason to drop a frame that follows the Hello, or nothing if the frame is from `peer`
// and addressed to `self`.
std::optional<std::string> check_frame(const Party& self, const Party& peer,
                                       const wire::Frame& frame);

}  // namespace mainstay::peer_link
