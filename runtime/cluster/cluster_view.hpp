// The status of a node and its cluster, as GET /v1/cluster returns it. The structs are plain
// values. A single list of fields drives both the node's JSON output and the client's parsing.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "runtime/base/ids.hpp"
#include "runtime/base/json.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::cluster {

// One cluster member as this node sees it. In all of these structs, a field that is missing from a
// response keeps its default value. Responses of older nodes may lack fields.
struct MemberView {
  NodeId id;
  Incarnation incarnation;
  bool voter = true;
  std::string peer_address;
  std::string api_address;
  // Set only on the leader, if the member was heard from within the last two election timeouts. It
  // is not in the JSON.
  bool active = false;
  // Whether this node has a live link to the member. True for this node itself.
  bool connected = true;
  std::uint64_t match = 0;  // The Raft match index on the leader, and 0 on other nodes.
  std::uint64_t applied = 0;
  std::string release;  // For example "0.5.0". Empty until there has been a link to the member.
  // The protocol version of the link, or 0 if there is no link. For this node itself, the newest
  // version that it supports.
  std::uint32_t protocol = 0;
  // The member's wall clock minus this node's, from the best of the recent measurements. 0 for this
  // node itself.
  std::int64_t clock_offset_ms = 0;
  // The newest cluster version that the member's release can apply.
  std::uint32_t cluster_version_max = 1;
  // Set only on the leader, if the member is a voter that responds, has caught up and is not
  // draining.
  bool takes_part = false;
  // Set only on the leader, if stopping this member would leave too few voters with enough free
  // disk space to accept writes.
  bool space_needed = false;
  // Whether `zone` and `priority` are known. They are not in the log, so they are unknown until a
  // running node has heard from the member.
  bool labels_known = false;
  std::string zone = {};  // Empty if the member has no zone label.
  std::uint32_t priority = limits::node_priority_default;
  std::uint64_t rtt_us = 0;  // The round-trip time from this node, or 0 if it is unknown.

  std::string role() const { return voter ? "voter" : "learner"; }
};

// The state of one actor of this node, as recorded by its supervisor.
struct ActorView {
  std::string name;
  std::string state;           // "running", "stopped", "stopping" or "ended".
  std::uint64_t restarts = 0;  // Since the node started.
  std::string last_end;        // Why the actor last ended, or "" if it never did.
};

struct ClusterView {
  ClusterId cluster;
  bool formed = false;
  NodeId self;
  Incarnation incarnation;
  std::string role;  // "leader", "follower", "candidate", "learner" and so on.
  NodeId leader;     // Unset if the leader is unknown.
  std::uint64_t term = 0;
  std::uint64_t commit = 0;
  std::uint64_t applied = 0;
  std::uint64_t revision = 0;
  std::uint32_t cluster_version = 1;  // Determines which formats and features may be written.
  // The newest cluster version of which data remains on this node. Only releases that support this
  // version can start with that data.
  std::uint32_t cluster_version_stored = 1;
  // The newest log index at which the state hashes of a quorum were compared.
  std::uint64_t checked_index = 0;
  bool hashes_agree = true;
  bool quarantined = false;
  // If not empty, explains why this node holds writes that the cluster has lost.
  std::string lost_writes;
  // This node's log contradicts a leader's, and no quorum has resolved the conflict.
  bool log_conflict = false;
  bool draining = false;
  std::uint64_t disk_free_bytes = 0;
  // The size of the data directory's file system, or 0 if unknown.
  std::uint64_t disk_total_bytes = 0;
  bool disk_low = false;
  std::string release;             // The release of this node.
  double fsync_ms = 0;             // The slowest durable write to the log in the last second.
  std::uint64_t log_bytes = 0;     // The size of the log on disk.
  std::uint64_t record_bytes = 0;  // The size of the records on disk.
  std::uint64_t apply_lag = 0;     // Committed entries that this node has not applied yet.
  std::uint64_t queue_depth = 0;   // Requests that are waiting in this node.
  // The expiry times of the certificates in Unix seconds, or 0 if there is no certificate.
  std::int64_t peer_certificate_expires = 0;
  std::int64_t api_certificate_expires = 0;
  std::vector<MemberView> members;
  // The actors in the order in which they start, followed by the services.
  std::vector<ActorView> actors;
  // The components that keep this node's log from being discarded, each with the first entry that
  // it needs.
  std::vector<std::pair<std::string, std::uint64_t>> log_holds;
  BootId boot;                      // Changes at each start.
  std::uint64_t behind_leader = 0;  // Entries that the leader has committed and this node lacks.
  // The leader supplies the next four fields. `voters_taking_part` counts the voters that respond,
  // have caught up and are not draining. The two flags describe this node. `voters` is 0 if there
  // is no leader.
  std::uint64_t voters = 0;
  std::uint64_t voters_taking_part = 0;
  bool takes_part = false;
  bool space_needed = false;  // Like MemberView::space_needed, for this node.
  ClockStatus clock;          // Not in the JSON. GET /v1/cluster/time shows it.
  std::string zone = {};      // This field and the next three describe this node.
  std::uint32_t priority = limits::node_priority_default;
  std::uint64_t election_min_ms = 0;
  // How much longer a zone drill (a test of losing a zone) isolates this node.
  std::uint64_t isolated_ms = 0;
};

json::Value to_json(const ClusterView& view);
// Parses the response of a node of any release, and ignores unknown JSON fields. Fails with
// `internal` if the document is not a cluster status.
Result<ClusterView> view_of(const json::Value& answer);

// One check in the response of /readyz or /livez.
struct Check {
  std::string name;
  bool ok = false;
  std::string detail;
};

}  // namespace mainstay::cluster
