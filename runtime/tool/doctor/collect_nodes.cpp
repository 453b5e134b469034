#include "runtime/tool/doctor/collect_nodes.hpp"

#include <algorithm>

namespace mainstay::tool::doctor {

namespace {

const NodeStatus* same_node(const ClusterStatus& cluster_status, const NodeStatus& node) {
  const auto at = std::find_if(
      cluster_status.nodes.begin(), cluster_status.nodes.end(), [&](const NodeStatus& other) {
        return node.id ? other.id == node.id : other.address == node.address;
      });
  return at == cluster_status.nodes.end() ? nullptr : &*at;
}

Barred barred_of(Answer answer) {
  return answer == Answer::refused     ? Barred::by_token
         : answer == Answer::untrusted ? Barred::by_certificate
                                       : Barred::no;
}

}  // namespace

std::vector<NodeSeen> nodes_seen(const ClusterStatus& before, const ClusterStatus& after) {
  std::vector<NodeSeen> nodes;
  for (const NodeStatus& node : after.nodes) {
    NodeSeen seen{node.address,           node.id,    node.view,   node.problem,
                  barred_of(node.answer), node.ready, node.checks, parse_metrics(node.metrics)};
    if (const NodeStatus* earlier = same_node(before, node)) {
      seen.before = earlier->view;
      seen.metrics_before = parse_metrics(earlier->metrics);
    }
    nodes.push_back(std::move(seen));
  }
  return nodes;
}

}  // namespace mainstay::tool::doctor
