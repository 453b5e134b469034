// The one thing that travels between nodes: a frame. Its envelope says who speaks to whom, in which
// cluster and protocol version, and carries a checksum of the body. Schema: schemas/peer.capnp;
// formats: docs/formats/frame.md.
#pragma once

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "runtime/base/bytes.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/result.hpp"
#include "runtime/consensus/message.hpp"
#include "runtime/record/versions/version.hpp"
#include "runtime/wire/actor_frames.hpp"

namespace mainstay::wire {

// Protocol versions this program speaks. A connection uses the highest version both sides know.
inline constexpr std::uint32_t protocol_version_min = 1;
inline constexpr std::uint32_t protocol_version_max = 1;

// First frame in each direction on a new connection, and again when it changes.
struct Hello {
  std::uint32_t version_min = protocol_version_min;
  std::uint32_t version_max = protocol_version_max;
  std::string release;  // "0.5.0"
  // the node belongs to a formed cluster (ClusterId of the envelope is set)
  bool formed = false;
  std::string peer_address;  // as this node advertises itself
  std::string api_address;
  // as far as this node knows: the other one may have missed who came since
  consensus::Membership membership;
  record::ClusterVersion cluster_version_max = 1;  // the newest one that this node can apply
  // The node understands StatusReport and AdminRequest::Kind::end_drain.
  bool shares_status = false;
  std::string zone = {};  // Empty if the node has no zone label.
  std::uint8_t priority = limits::node_priority_default;
  bool routes_actors = false;  // The node understands ActorCall and ActorReply.
};

// Forming a cluster from empty nodes (runtime/consensus/formation.hpp): the coordinator's offer.
struct FormationOffer {
  ClusterId cluster;
  consensus::Membership initial;
};

// A node without a place asks the leader (through anyone) to be taken in as a learner.
struct JoinRequest {
  consensus::Member member;
};

struct ConsensusMessages {
  std::vector<consensus::Message> messages;
};

// A batch of commands for the leader; the body is an encoded record::Batch. Answered by
// ProposeReply with the same id.
struct ProposeRequest {
  std::uint64_t id = 0;
  Bytes batch;
};
struct ProposeReply {
  std::uint64_t id = 0;
  bool accepted = false;  // appended by the leader at (term, index): not yet committed
  Errc refused = Errc::not_leader;
  std::uint64_t term = 0;
  std::uint64_t index = 0;
};

// A piece of a snapshot file. Answered by SnapshotChunk; `data` empty and `refused` set when the
// source does not hold it any more.
struct SnapshotRequest {
  std::string id;
  std::uint64_t offset = 0;
  std::uint32_t bytes_max = 0;
};
struct SnapshotChunk {
  std::string id;
  std::uint64_t offset = 0;
  std::uint32_t crc32c = 0;
  Bytes data;
  bool refused = false;
};

// State hash at an applied check entry.
struct StateHashReport {
  std::uint64_t index = 0;
  Hash128 hash{};
};

// Administration that only the leader can do, or a node itself (drain), forwarded by the node that
// was asked.
struct AdminRequest {
  enum class Kind : std::uint8_t {
    add_member = 0,
    remove_member = 1,
    promote_member = 2,
    transfer = 3,
    drain = 4,
    set_version = 5,
    end_drain = 6
  };
  std::uint64_t id = 0;
  Kind kind = Kind::transfer;
  consensus::Member member;            // add: whole; else: id (transfer: 0 is any)
  record::ClusterVersion version = 0;  // set_version
};
struct AdminReply {
  std::uint64_t id = 0;
  bool done = false;
  Errc refused = Errc::not_leader;
  std::string message;
};

// The sender stops soon: connections and leadership go elsewhere.
struct GoAway {};

// The sender's wall clock when it sent this, so that clocks which differ are noticed.
struct ClockReport {
  std::uint64_t wall_millis = 0;
  // For the round-trip time (actors/peer_link/round_trip.hpp). Releases before 0.6.0 send 0.
  std::uint64_t sent_micros = 0;
  std::uint64_t echo_micros = 0;
};

// A zone drill: the receiver drops its links to the nodes of other zones for this time.
struct Isolate {
  std::uint32_t seconds = 0;
};

// The sender's view of itself and of the cluster, as JSON (runtime/cluster/node_report.hpp).
struct StatusReport {
  Bytes json;
};

using Body =
    std::variant<Hello, FormationOffer, JoinRequest, ConsensusMessages, ProposeRequest,
                 ProposeReply, SnapshotRequest, SnapshotChunk, StateHashReport, AdminRequest,
                 AdminReply, GoAway, ClockReport, StatusReport, Isolate, ActorCall, ActorReply>;

// False if the node that sent `peer` cannot decode this body, and would end the link.
bool is_understood(const Body& body, const Hello& peer);

struct Frame {
  std::uint32_t version = protocol_version_max;
  ClusterId cluster;  // zero before formation
  GroupId group = first_group;
  NodeId from;
  Incarnation from_incarnation;
  BootId from_boot;
  // none in the dialler's first Hello when it does not know the other's incarnation yet:
  // to_incarnation is then zero
  NodeId to;
  Incarnation to_incarnation;
  Body body;
};

std::string encode(const Frame& frame);

// Any bytes are safe to give. Errors: corrupt (checksum, structure), wrong_version (outside our
// window), too_large.
Result<Frame> decode_frame(Bytes bytes);

}  // namespace mainstay::wire
