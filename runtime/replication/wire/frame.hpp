// Defines the frames that nodes exchange. All traffic between nodes consists of frames. A frame's
// envelope has the sender, the receiver, the cluster, the protocol version and a checksum of the
// body. The schema is schemas/peer.capnp, and docs/formats/frame.md describes the format.
#pragma once

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "runtime/base/bytes.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/result.hpp"
#include "runtime/record/versions/version.hpp"
#include "runtime/replication/consensus/message.hpp"
#include "runtime/replication/wire/actor_frames.hpp"

namespace mainstay::wire {

// The protocol versions that this program supports. A connection uses the highest version that both
// sides support.
inline constexpr std::uint32_t protocol_version_min = 1;
inline constexpr std::uint32_t protocol_version_max = 1;

// The first frame in each direction on a new connection. It is sent again when its contents change.
struct Hello {
  std::uint32_t version_min = protocol_version_min;
  std::uint32_t version_max = protocol_version_max;
  std::string release;  // For example, "0.5.0".
  // True if the node belongs to a formed cluster. The envelope's cluster ID is then set.
  bool formed = false;
  std::string peer_address;  // The address that this node advertises.
  std::string api_address;
  // The membership that this node knows. The receiver may have missed recent changes.
  consensus::Membership membership;
  // The highest cluster version that this node supports.
  record::ClusterVersion cluster_version_max = 1;
  // Release 0.9.0 sends StatusReport and AdminRequest::Kind::end_drain only to a node that sets
  // this.
  bool shares_status = false;
  std::string zone = {};  // Empty if the node has no zone label.
  std::uint8_t priority = limits::node_priority_default;
  // Release 0.9.0 sends ActorCall and ActorReply only to a node that sets this.
  bool routes_actors = false;
};

// The coordinator's offer to form a cluster from empty nodes (see
// runtime/replication/consensus/formation.hpp).
struct FormationOffer {
  ClusterId cluster;
  consensus::Membership initial;
};

// Sent by a node that is not a member, to ask the leader to add it as a learner. It may be sent to
// any node.
struct JoinRequest {
  consensus::Member member;
};

struct ConsensusMessages {
  std::vector<consensus::Message> messages;
};

// Sends a batch of commands to the leader. `batch` is an encoded record::Batch. The response is a
// ProposeReply with the same `id`.
struct ProposeRequest {
  std::uint64_t id = 0;
  Bytes batch;
};
struct ProposeReply {
  std::uint64_t id = 0;
  // True if the leader has appended the batch at `term` and `index`. It is not committed yet.
  bool accepted = false;
  // Why the batch was rejected. It is valid only if `accepted` is false.
  Errc refused = Errc::not_leader;
  std::uint64_t term = 0;
  std::uint64_t index = 0;
};

// Requests a part of a snapshot file. The response is a SnapshotChunk. If the source no longer has
// the snapshot, the chunk has `refused` set and no data.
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

// The hash of all the sender's records, taken after it applied the log entry at `index`. That entry
// is a "check" entry, at which all nodes compare their hashes to detect diverged replicas.
struct StateHashReport {
  std::uint64_t index = 0;
  Hash128 hash{};
};

// An administrative request, forwarded by the node that received it. A drain request goes to the
// affected node, and all others go to the leader.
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
  // `add_member` uses all fields, and the other kinds use only the ID. For `transfer`, the ID 0
  // means any node.
  consensus::Member member;
  record::ClusterVersion version = 0;  // Only for `set_version`.
};
struct AdminReply {
  std::uint64_t id = 0;
  bool done = false;
  // Why the request failed. It is valid only if `done` is false.
  Errc refused = Errc::not_leader;
  std::string message;
};

// Announces that the sender will stop soon, so that connections and leadership move to other nodes.
struct GoAway {};

// Carries the sender's wall-clock time, so that clock differences between nodes are detected.
struct ClockReport {
  std::uint64_t wall_millis = 0;
  // These two fields measure the round-trip time (actors/peer_link/round_trip.hpp). Releases before
  // 0.6.0 send 0.
  std::uint64_t sent_micros = 0;
  std::uint64_t echo_micros = 0;
};

// Starts a zone drill, which simulates the loss of a zone. The receiver drops its links to the
// nodes of other zones for this many seconds.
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

struct Frame {
  std::uint32_t version = protocol_version_max;
  ClusterId cluster;  // Zero until the cluster has formed.
  GroupId group = first_group;
  NodeId from;
  // The random ID of the sender's data directory, and the ID of its current process start.
  Incarnation from_incarnation;
  BootId from_boot;
  // The receiver. In the first Hello of the connecting node, `to_incarnation` is zero if that node
  // does not know it yet.
  NodeId to;
  Incarnation to_incarnation;
  Body body;
};

std::string encode(const Frame& frame);

// Decodes a frame from untrusted bytes. Fails with `corrupt` for a wrong checksum or structure,
// with `wrong_version` for an unsupported protocol version, or with `too_large`.
Result<Frame> decode_frame(Bytes bytes);

}  // namespace mainstay::wire
