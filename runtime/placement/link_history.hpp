// What this node's links say about where shards of actors should run. A closed link usually means
// that a process has ended, long before its silence shows that. Moving a shard in error costs only
// the start of a worker. Adapters and services act outside the cluster, so they wait for the
// silence. Pure.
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
  using Process = std::pair<std::uint64_t, std::string>;  // A node and its boot.

  LinkHistory(std::uint64_t self, Millis failback_delay);

  void on_opened(const Process& process, MonotonicTime now);
  void on_closed(const Process& process, MonotonicTime now);

  // Makes nodes decline shards, provided that another node is willing. A node whose link has closed
  // declines all of them. One whose link has never opened, or has reopened recently, declines only
  // further ones. Returns the shards that must therefore leave their node.
  std::set<std::string> steer(PlanInput& input, MonotonicTime now) const;

 private:
  struct Link {
    bool is_open = true;
    MonotonicTime since;
    Millis probation{0};  // How long it must stay open to be trusted.
  };

  bool is_closed(const Node& node) const;
  bool is_trusted(const Node& node, MonotonicTime now) const;

  const std::uint64_t self_;
  const Millis probation_min_;
  std::map<Process, Link> links_;
};

}  // namespace mainstay::placement
