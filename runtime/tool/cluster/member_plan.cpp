#include "runtime/tool/cluster/member_plan.hpp"

#include "runtime/tool/doctor/collect_nodes.hpp"

namespace mainstay::tool {

doctor::ActionPlan plan_cluster_action(const ClusterStatus& seen, wire::AdminRequest request) {
  ClusterStatus own = seen;
  std::erase_if(own.nodes, [](const NodeStatus& node) { return node.of_another_cluster; });
  doctor::Evidence evidence;
  evidence.nodes = doctor::nodes_seen(own, own);
  // The node to add may not be running yet, so its incarnation (the ID of its data directory) may
  // be unknown. The plan only compares it with the incarnation of an existing member with the same
  // node ID. A made-up value that differs from the member's is therefore enough: 1, or 2 if the
  // member has 1.
  const cluster::ClusterView* view = own.newest();
  if (request.kind == wire::AdminRequest::Kind::add_member && !request.member.incarnation &&
      view != nullptr) {
    const cluster::MemberView* known = doctor::member_of(*view, request.member.id);
    const bool has_first = known != nullptr && known->incarnation == Incarnation{1};
    request.member.incarnation = has_first ? Incarnation{2} : Incarnation{1};
  }
  return doctor::plan_action(evidence, request);
}

}  // namespace mainstay::tool
