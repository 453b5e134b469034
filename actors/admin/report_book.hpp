// Keeps the last few status reports of each node. Besides the latest report, it provides one that
// is a few seconds older, so that callers can see what has changed recently. The class does no I/O
// and is not thread-safe.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "runtime/cluster/node_report.hpp"

namespace mainstay::admin {

class ReportBook {
 public:
  // Records that the link to a node is up. `boot` identifies the node's current process. If it has
  // changed, the node has restarted, and its earlier reports are discarded.
  void link_up(NodeId node, BootId boot, const std::string& release);
  void link_down(NodeId node);
  void add(NodeId node, cluster::NodeReport report, MonotonicTime now);

  const cluster::NodeReports& reports() const { return reports_; }

 private:
  struct Entry {
    MonotonicTime received;
    std::shared_ptr<const cluster::NodeReport> report;
  };

  cluster::NodeReports reports_;
  std::map<NodeId, std::deque<Entry>> recent_;  // Each node's reports, oldest first.
};

}  // namespace mainstay::admin
