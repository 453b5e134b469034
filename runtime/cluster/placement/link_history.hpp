// Uses the history of the leader's peer connections (links) to decide where shards should run. A
// shard is a part of the durable actors of one kind, and runs in a worker process on one node.
//
// A closed link usually means that the peer's process has ended, and shows this long before a
// timeout would. Shards move as soon as the link closes, because moving a shard by mistake costs
// only the start of a worker process. Adapters and services have side effects outside the cluster,
// so they move only after the timeout. Does no I/O.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "runtime/cluster/placement/plan.hpp"

namespace mainstay::placement {

class LinkHistory {
 public:
  // A node ID and the boot ID of its process.
  using Process = std::pair<std::uint64_t, std::string>;

  // A node whose link has reopened is trusted again only after a probation time. `failback_delay`
  // is the initial probation time, which is clamped to between 10 seconds and 10 minutes.
  LinkHistory(std::uint64_t self, Millis failback_delay);

  void on_opened(const Process& process, MonotonicTime now);
  void on_closed(const Process& process, MonotonicTime now);

  // Prepares the `input` of plan() (plan.hpp), which assigns shards to nodes and avoids a node that
  // declines a shard. This function marks nodes as declining a shard, provided that another node
  // can take it. A node whose link is closed declines all shards. A node whose link has never
  // opened, or is still on probation, keeps its shards but declines additional shards. Returns the
  // shards that must therefore leave their node.
  std::set<std::string> steer(PlanInput& input, MonotonicTime now) const;

 private:
  struct Link {
    bool is_open = true;
    // The time at which the link last opened or closed.
    MonotonicTime since;
    Millis probation{0};  // How long the link must stay open before the node is trusted.
  };

  bool is_closed(const Node& node) const;
  bool is_trusted(const Node& node, MonotonicTime now) const;

  const std::uint64_t self_;
  const Millis probation_min_;
  std::map<Process, Link> links_;
};

}  // namespace mainstay::placement
