// Detects events of nodes and leaders by comparing successive cluster views of one node. It needs
// no quorum and does no I/O.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "runtime/cluster/cluster_view.hpp"
#include "runtime/events/event_log.hpp"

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
  struct Member {
    WallTime first_seen;
    bool voter = false;
    std::optional<bool> reachable = {};
    bool draining = false;
    std::string release = {};
  };

  void watch_leader(const cluster::ClusterView& view);
  void watch_membership(const cluster::ClusterView& view);
  void watch_member(const cluster::MemberView& member, std::optional<bool> draining);
  void watch_version(const cluster::ClusterView& view);
  void report(const char* code, Severity severity, json::Object parameters, std::string message);
  void report_node(const char* code, Severity severity, NodeId node, const char* what);

  WallTime now_;
  Events found_;
  bool started_ = false;
  NodeId leader_;  // The last known leader.
  std::uint64_t term_ = 0;
  std::optional<WallTime> leaderless_since_;
  bool reported_leaderless_ = false;
  std::uint32_t version_ = 0;
  std::map<NodeId, Member> members_;
};

}  // namespace mainstay::events
