// Uses the history of this node's peer connections (links) to decide where shards of durable actors
// should run. A closed link usually means that the peer's process has ended, and shows this long
// before a timeout would. Moving a shard by mistake costs only the start of a worker process.
// Adapters and services have side effects outside the cluster, so they move only after the timeout.
// Does no I/O.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "runtime/placement/plan.hpp"

namespace mainstay::placement {

class LinkHistory {
 public:
  // A node ID and the boot ID of its process.
  using Process = std::pair<std::uint64_t, std::string>;

  LinkHistory(std::uint64_t self, Millis failback_delay);

  void on_opened(const Process& process, MonotonicTime now);
  void on_closed(const Process& process, MonotonicTime now);

  // Marks nodes in `input` as declining a shard, provided that another node can take it. A node
  // whose link is closed declines all shards. A node whose link has never opened, or has reopened
  // recently, keeps its shards but declines additional shards. Returns the shards that must
  // therefore leave their node.
  std::set<std::string> steer(PlanInput& input, MonotonicTime now) const;

 private:
  struct Link {
    bool is_open = true;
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
