// Detects cluster events, such as a leader change or an unreachable node. A node calls observe()
// repeatedly with its own view of the cluster, and each view is compared with the previous one. The
// class needs no quorum and does no I/O.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "runtime/cluster/cluster_view.hpp"
#include "runtime/operations/events/event_log.hpp"

namespace mainstay::events {

class ClusterWatch {
 public:
  // The cluster is reported as leaderless after this time. A shorter election is reported only as a
  // leader change.
  static constexpr Millis leaderless_after{2'000};
  // A member that was never connected is reported as unreachable only after this time.
  static constexpr Millis first_contact_within{5'000};

  // Returns the events since the last call. `draining` holds the drain state of each other node
  // that has reported it.
  Events observe(const cluster::ClusterView& view, const std::map<NodeId, bool>& draining,
                 WallTime now);

 private:
  // The state of a member in the previous view.
  struct Member {
    WallTime first_seen;
    bool voter = false;
    // Unset until the member has connected or has been reported as unreachable.
    std::optional<bool> reachable = {};
    bool draining = false;
    std::string release = {};
  };

  // Each watch function compares one part of the view with the stored state, reports the
  // differences and updates that state.
  void watch_leader(const cluster::ClusterView& view);
  void watch_membership(const cluster::ClusterView& view);
  void watch_member(const cluster::MemberView& member, std::optional<bool> draining);
  void watch_version(const cluster::ClusterView& view);
  // Both functions add an event to `found_`. report_node() uses the message "Node <id> <what>".
  void report(const char* code, Severity severity, json::Object parameters, std::string message);
  void report_node(const char* code, Severity severity, NodeId node, const char* what);

  // The time of the current call to observe(), and the events that it has found so far.
  WallTime now_;
  Events found_;
  bool started_ = false;
  NodeId leader_;  // The last known leader.
  std::uint64_t term_ = 0;
  std::optional<WallTime> leaderless_since_;
  bool reported_leaderless_ = false;
  // The last known cluster version, or 0 if none is known yet.
  std::uint32_t version_ = 0;
  std::map<NodeId, Member> members_;
};

}  // namespace mainstay::events
