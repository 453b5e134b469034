// Detects the crashes of services, their child actors, adapters and the worker processes of durable
// actors. A node calls observe() repeatedly with the status reports of all nodes, and each node's
// supervision tree is compared with its previous one. The class needs no quorum and does no I/O.
#pragma once

#include <map>
#include <string>

#include "runtime/cluster/node_report.hpp"
#include "runtime/operations/events/event_log.hpp"

namespace mainstay::events {

// Only one thread may use this class.
class CrashWatch {
 public:
  // Returns the events since the last call. The first report of a node yields none, because the
  // times of its earlier crashes are unknown.
  Events observe(const cluster::NodeReports& reports, WallTime now);

 private:
  // The entries of each node's tree in its previous report, by name.
  std::map<NodeId, std::map<std::string, cluster::Branch>> trees_;
};

}  // namespace mainstay::events
