// The status report that each node sends to its peers about once a second, so that any node can
// show the state of all nodes. The structs are plain values.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/cluster/branch.hpp"
#include "runtime/cluster/cluster_view.hpp"

namespace mainstay::cluster {

inline constexpr Millis report_interval{1'000};
// A report older than this is too stale to describe the node's current state.
inline constexpr Millis report_age_max{3'000};
// Changes in a node's figures are measured between two reports that are at least this far apart.
inline constexpr Millis report_comparison_span{2'000};

struct NodeReport {
  ClusterView view;
  std::vector<Check> checks;  // The same checks as in /readyz.
  // Selected metrics, keyed by name and labels. Empty if the node could not read its metrics.
  std::map<std::string, double, std::less<>> samples;
  // The supervisor of each built-in actor, by the actor's name.
  std::map<std::string, std::string> supervisors;
  // The node's recent chart values, in the format of metrics::History.
  std::string history;
  // The supervision tree below the services and the adapter host. Each entry has its parent, state
  // and restarts.
  std::vector<Branch> branches = {};
  // An encoded doctor::AlertStatus, or empty.
  std::string alerts = {};
};

std::string encode(const NodeReport& report);
// Parses the report of any release, and ignores unknown fields. Errors: invalid_argument, internal.
Result<NodeReport> decode_node_report(std::string_view json);

// The reports that this node has received from one node.
struct Heard {
  bool linked = false;
  std::string release;
  // Null if no report has arrived since that node last started.
  std::shared_ptr<const NodeReport> latest;
  MonotonicTime received;  // When `latest` arrived, by this node's clock.
  // The newest report that is at least `report_comparison_span` older than `latest`, or null.
  std::shared_ptr<const NodeReport> earlier;
};
// The reports of all nodes, including this node.
using NodeReports = std::map<NodeId, Heard>;

// A one-word summary of a node's state. If several values apply, the first one listed is used.
enum class NodeState : std::uint8_t {
  unknown,
  lost_writes,
  quarantined,
  draining,
  not_ready,
  ready
};
std::string_view to_string(NodeState state);
NodeState state_of(const ClusterView& view, bool ready);
// True if there are checks and all of them pass.
bool is_ready(const std::vector<Check>& checks);

}  // namespace mainstay::cluster
