#include "actors/peer_link/introduction.hpp"

#include <algorithm>

#include "runtime/operations/upgrade/releases.hpp"

namespace mainstay::peer_link {

namespace {

// A leader raises the cluster version to record::version_floor without asking the members, so
// every release from this one on must support that version.
constexpr const char* oldest_peer_release = "0.9.0";

}  // namespace

std::string_view to_string(LinkState state) {
  switch (state) {
    case LinkState::waiting:
      return "waiting";
    case LinkState::connecting:
      return "connecting";
    case LinkState::joining:
      return "joining";
    case LinkState::up:
      return "up";
  }
  return "unknown";
}

std::string_view to_string(Refusal reason) {
  switch (reason) {
    case Refusal::handshake:
      return "handshake";
    case Refusal::stranger:
      return "stranger";
    case Refusal::wrong_cluster:
      return "wrong_cluster";
    case Refusal::wrong_node:
      return "wrong_node";
    case Refusal::wrong_version:
      return "wrong_version";
    case Refusal::overload:
      return "overload";
  }
  return "unknown";
}

std::uint32_t common_version(const wire::Hello& theirs) {
  const std::uint32_t highest = std::min(wire::protocol_version_max, theirs.version_max);
  const std::uint32_t lowest = std::max(wire::protocol_version_min, theirs.version_min);
  return highest >= lowest ? highest : 0;
}

bool may_share_cluster(ClusterId a, ClusterId b) {
  return !a || !b || a == b;
}

std::optional<Refused> check_hello(const Party& self, NodeId certified, const wire::Frame& frame,
                                   const wire::Hello& hello) {
  if (frame.from != certified)
    return Refused{Refusal::wrong_node, "the peer claims to be node " + to_string(frame.from) +
                                            ", but its certificate belongs to node " +
                                            to_string(certified)};
  // An empty `to` or `to_incarnation` matches any receiver.
  if (frame.to && frame.to != self.node)
    return Refused{
        Refusal::wrong_node,
        "the peer connected to the wrong node: it expected to reach node " + to_string(frame.to)};
  if (frame.to_incarnation && frame.to_incarnation != self.incarnation)
    return Refused{Refusal::wrong_node,
                   "this node has a new identity (incarnation) because its data directory was "
                   "replaced, but the peer still expects the old identity"};
  if (!frame.from_incarnation || !frame.from_boot)
    return Refused{Refusal::wrong_node,
                   "the peer did not identify itself completely. It must send both the ID of its "
                   "data directory and the ID of its current run"};
  if (!may_share_cluster(self.cluster, frame.cluster))
    return Refused{Refusal::wrong_cluster,
                   "the peer belongs to cluster " + to_string(frame.cluster) +
                       ", but this node belongs to cluster " + to_string(self.cluster)};
  if (common_version(hello) == 0)
    return Refused{Refusal::wrong_version,
                   "the peer supports protocol versions " + std::to_string(hello.version_min) +
                       " to " + std::to_string(hello.version_max) + ", but this node supports " +
                       std::to_string(wire::protocol_version_min) + " to " +
                       std::to_string(wire::protocol_version_max)};
  if (upgrade::is_older(hello.release, oldest_peer_release))
    return Refused{Refusal::wrong_version,
                   "the peer runs release " + hello.release +
                       ", but this release works only beside " + oldest_peer_release +
                       " or later. Upgrade the cluster to " + oldest_peer_release +
                       " first, or stop all nodes and start them with this release"};
  return std::nullopt;
}

std::optional<std::string> check_frame(const Party& self, const Party& peer,
                                       const wire::Frame& frame) {
  if (frame.from != peer.node || frame.from_incarnation != peer.incarnation ||
      frame.from_boot != peer.boot)
    return "the sender is not the node that opened this link";
  if (frame.to != self.node || (frame.to_incarnation && frame.to_incarnation != self.incarnation))
    return "the message is addressed to another node, or to an old identity of this node";
  if (!may_share_cluster(self.cluster, frame.cluster))
    return "the message comes from another cluster";
  return std::nullopt;
}

}  // namespace mainstay::peer_link
