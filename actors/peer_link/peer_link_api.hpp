// The messages of the Links actor, which keeps one link to every other node. These messages stay
// inside the process. Only kit::WireFrame travels between nodes, and only Links handles it.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include <caf/actor.hpp>

#include "actors/kit/type_ids.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/base/time.hpp"
#include "runtime/replication/wire/frame.hpp"

namespace mainstay::peer_link {

// --- to Links ---

// Sends `body` to a node. Links adds the envelope (cluster, identities, version and checksum).
//
// The frame is dropped and counted if the link is down or congested (see PeerCongested). As on any
// network, the sender is responsible for retries.
struct SendFrame {
  NodeId to;
  Incarnation to_incarnation;  // 0 accepts any incarnation of the node.
  GroupId group = first_group;
  wire::Body body;
};

// The type of a frame's body, as its index in the variant wire::Body. kind_of<T>() returns it.
using BodyKind = std::uint32_t;
// The number of body types.
constexpr BodyKind bodies = static_cast<BodyKind>(std::variant_size_v<wire::Body>);
template <class T, std::size_t Index = 0>
constexpr BodyKind kind_of() {
  static_assert(Index < bodies, "not a body");
  if constexpr (std::is_same_v<std::variant_alternative_t<Index, wire::Body>, T>)
    return static_cast<BodyKind>(Index);
  else
    return kind_of<T, Index + 1>();
}

// Subscribes the actor `who` to PeerUp, PeerDown and PeerCongested, and to FrameReceived for each
// of `kinds`. Each kind has only one receiver, the latest subscriber. The subscriber immediately
// gets a PeerUp for every link that is up. The subscription ends when the subscriber exits, and it
// must be repeated after Links has restarted.
struct Subscribe {
  caf::actor who;
  std::vector<BodyKind> kinds;
};

// A node to keep a link to.
struct Peer {
  NodeId id;
  std::string address;  // host:port
  // These are tried in turn, in case the peer has moved.
  std::vector<std::string> other_addresses = {};
};
// Replaces the list of peers. An entry for this node itself is ignored. A changed address takes
// effect at the next dial. If `membership` has changed, each connected peer receives another Hello.
struct SetPeers {
  std::vector<Peer> peers;
  consensus::Membership membership;  // The latest membership that this node has.
};

// Announces that this node belongs to `cluster`. Each connected peer receives another Hello, and
// links to nodes of a different cluster are closed.
struct SetCluster {
  ClusterId cluster;
};

// Notifies every peer that this node is about to stop (wire::GoAway). The response is GoAwaySent.
struct SendGoAway {};
struct GoAwaySent {};

// Makes each connected node in `zone`, including this node, drop its links to other zones for
// `seconds`. There is no response.
struct IsolateZone {
  std::string zone;
  std::uint32_t seconds = 0;
};

// Requests a LinkStatus.
struct GetLinkStatus {};

// --- from Links ---

// Reports that a link is up, which means that both ends have verified the certificate, the cluster
// and the Hello. It is sent again with the same `boot` when the peer's Hello changes, for example
// after a membership change.
struct PeerUp {
  NodeId node;
  Incarnation incarnation;
  BootId boot;
  ClusterId cluster;  // Zero if the peer does not belong to a cluster yet.
  wire::Hello hello;
};

// Reports that a link has gone down. This happens immediately if the peer's process ends, and after
// the heartbeat timeout if the peer stops responding.
struct PeerDown {
  NodeId node;
  Incarnation incarnation;
  BootId boot;
  std::string reason;
};

// Reports that a peer receives frames more slowly than they are sent, or that it has recovered.
// While `congested` is true, a SendFrame to that peer may be dropped.
struct PeerCongested {
  NodeId node;
  bool congested = false;
};

// A validated incoming frame. Its checksum is correct, its sender matches the link's certificate
// and Hello, and it is addressed to this incarnation of this node.
struct FrameReceived {
  wire::Frame frame;
};

// --- status ---

enum class LinkState : std::uint8_t {
  waiting,     // Waiting for the next attempt, or for a peer with a smaller ID to dial.
  connecting,  // The TCP connect or the TLS handshake is in progress.
  joining,     // The connection is authenticated, and the Hello exchange is in progress.
  up,
};
std::string_view to_string(LinkState state);

struct LinkReport {
  NodeId node;
  std::string address;
  LinkState state = LinkState::waiting;
  bool dials = false;  // True if this node dials the peer.
  Incarnation incarnation;
  BootId boot;
  std::string last_error;      // Empty after a successful Hello.
  std::string release;         // The release in the peer's last Hello.
  std::uint32_t protocol = 0;  // The link's protocol version, or 0 if the link is not up.
  // The peer's wall time minus this node's, or 0 before the first report.
  std::int64_t clock_offset_ms = 0;
  std::uint64_t connects = 0;
  std::uint64_t disconnects = 0;
  std::uint64_t frames_sent = 0;
  std::uint64_t bytes_sent = 0;
  std::uint64_t frames_received = 0;
  std::uint64_t bytes_received = 0;
  std::uint64_t dropped_down = 0;  // Frames not sent because the link was down.
  // Frames not sent because too many bytes were unacknowledged.
  std::uint64_t dropped_congested = 0;
  std::uint64_t dropped_oversize = 0;  // Frames not sent because they were too large.
  std::uint64_t dropped_received = 0;  // Received frames that were invalid or had no receiver.
  std::size_t bytes_in_flight = 0;     // Bytes sent but not yet acknowledged by the peer.
  std::string zone = {};               // The zone and the priority come from the peer's last Hello.
  std::uint8_t priority = limits::node_priority_default;
  std::uint64_t rtt_us = 0;  // The round-trip time, or 0 if it is unknown or the link is down.
};

// The reasons for rejecting a connection. Each reason has its own counter.
enum class Refusal : std::uint8_t {
  handshake,      // The TLS handshake failed or timed out.
  stranger,       // The certificate is missing, expired or signed by another CA.
  wrong_cluster,  // The certificate or the Hello belongs to another cluster.
  wrong_node,     // The node is not a known peer, or is not the node that was expected.
  wrong_version,  // The nodes have no protocol version in common.
  overload,       // Too many handshakes are in progress.
};
constexpr std::size_t refusals = 6;
std::string_view to_string(Refusal reason);

struct LinkStatus {
  std::vector<LinkReport> links;
  std::array<std::uint64_t, refusals> refused{};
  std::uint16_t port = 0;  // The port on which this node listens.
  // The earliest expiry in the certificate chain, as Unix time in seconds.
  std::int64_t certificate_expires_unix = 0;
  std::int64_t ca_expires_unix = 0;  // The CA's expiry as Unix time in seconds, or 0 if unknown.
  Millis isolated_for{0};            // The remaining time of a zone drill on this node.
};

}  // namespace mainstay::peer_link

MAINSTAY_BEGIN_MESSAGES(peer_link)
MAINSTAY_MESSAGE(peer_link, mainstay::peer_link::FrameReceived)
MAINSTAY_MESSAGE(peer_link, mainstay::peer_link::GetLinkStatus)
MAINSTAY_MESSAGE(peer_link, mainstay::peer_link::GoAwaySent)
MAINSTAY_MESSAGE(peer_link, mainstay::peer_link::LinkStatus)
MAINSTAY_MESSAGE(peer_link, mainstay::peer_link::PeerCongested)
MAINSTAY_MESSAGE(peer_link, mainstay::peer_link::PeerDown)
MAINSTAY_MESSAGE(peer_link, mainstay::peer_link::PeerUp)
MAINSTAY_MESSAGE(peer_link, mainstay::peer_link::SendFrame)
MAINSTAY_MESSAGE(peer_link, mainstay::peer_link::SendGoAway)
MAINSTAY_MESSAGE(peer_link, mainstay::peer_link::SetCluster)
MAINSTAY_MESSAGE(peer_link, mainstay::peer_link::SetPeers)
MAINSTAY_MESSAGE(peer_link, mainstay::peer_link::Subscribe)
MAINSTAY_MESSAGE(peer_link, mainstay::peer_link::IsolateZone)
MAINSTAY_END_MESSAGES(peer_link)
