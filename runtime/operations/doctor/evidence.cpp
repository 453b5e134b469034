#include "runtime/operations/doctor/evidence.hpp"

#include <algorithm>
#include <utility>

#include "runtime/base/config/loopback.hpp"

namespace mainstay::doctor {

const ClusterView* newest_view(const Evidence& evidence) {
  const ClusterView* newest = nullptr;
  const auto rank = [](const ClusterView& view) {
    return std::pair{view.formed && view.leader, view.term};
  };
  for (const NodeSeen& node : evidence.nodes)
    if (node.view && (newest == nullptr || rank(*node.view) > rank(*newest))) newest = &*node.view;
  return newest;
}

const ClusterView* leader_view(const Evidence& evidence) {
  const ClusterView* newest = newest_view(evidence);
  if (newest == nullptr || !newest->leader) return nullptr;
  const NodeSeen* leader = find_node(evidence, newest->leader);
  return leader != nullptr && leader->view && leader->view->role == "leader" ? &*leader->view
                                                                             : nullptr;
}

const NodeSeen* find_node(const Evidence& evidence, NodeId id) {
  const auto at = std::find_if(evidence.nodes.begin(), evidence.nodes.end(),
                               [id](const NodeSeen& node) { return id && node.id == id; });
  return at == evidence.nodes.end() ? nullptr : &*at;
}

bool is_barred(const Evidence& evidence) {
  return newest_view(evidence) == nullptr &&
         std::any_of(evidence.nodes.begin(), evidence.nodes.end(),
                     [](const NodeSeen& node) { return node.barred != Barred::no; });
}

const MemberView* member_of(const ClusterView& view, NodeId id) {
  const auto at = std::find_if(view.members.begin(), view.members.end(),
                               [id](const MemberView& member) { return member.id == id; });
  return at == view.members.end() ? nullptr : &*at;
}

std::uint64_t behind(const ClusterView& view, const MemberView& member) {
  return view.commit - std::min(view.commit, member.match);
}

bool stands_still(const Evidence& evidence, const ClusterView& leader, const MemberView& member) {
  const NodeSeen* seen = find_node(evidence, leader.self);
  if (seen == nullptr || !seen->before || seen->before->role != "leader" ||
      seen->before->term != leader.term)
    return false;
  // A member receives no entries while it downloads a snapshot.
  if (const NodeSeen* node = find_node(evidence, member.id);
      node != nullptr && growth(*node, "mainstay_snapshot_received_bytes_total") +
                                 growth(*node, "mainstay_snapshots_installed_total") >
                             0)
    return false;
  // `match` is the last log entry that the member has acknowledged to the leader.
  const MemberView* before = member_of(*seen->before, member.id);
  if (before == nullptr || before->match != member.match || behind(leader, member) == 0)
    return false;
  // The member lacks entries and has acknowledged none between the samples. That is a stall if it
  // already lacked entries at the first sample. If it was up to date then, at least two entries
  // must have been committed since, because a single entry may still be in flight at the second
  // sample.
  return behind(*seen->before, *before) > 0 || leader.commit >= seen->before->commit + 2;
}

bool is_up(const Evidence& evidence, const MemberView& member) {
  const NodeSeen* node = find_node(evidence, member.id);
  if (node != nullptr && node->view)
    return !member.incarnation || node->view->incarnation == member.incarnation;
  const ClusterView* leader = leader_view(evidence);
  const MemberView* linked = leader == nullptr ? nullptr : member_of(*leader, member.id);
  return linked != nullptr && linked->connected && !stands_still(evidence, *leader, *linked);
}

bool votes_while_draining(const ClusterView& own, const std::vector<Check>& checks) {
  // These two checks concern clients and hosted work. All others concern the node's replica.
  const auto leaves_replica_fit = [](const Check& check) {
    return check.ok || check.name == "serving" || check.name == "announced";
  };
  return own.draining && !checks.empty() && std::ranges::all_of(checks, leaves_replica_fit);
}

std::size_t voters_of(const ClusterView& view) {
  return static_cast<std::size_t>(
      std::count_if(view.members.begin(), view.members.end(),
                    [](const MemberView& member) { return member.voter; }));
}

std::size_t voters_up(const Evidence& evidence, const ClusterView& view) {
  return static_cast<std::size_t>(std::count_if(
      view.members.begin(), view.members.end(),
      [&](const MemberView& member) { return member.voter && is_up(evidence, member); }));
}

double sample(const Metrics& metrics, std::string_view name) {
  const auto at = metrics.find(name);
  return at == metrics.end() ? 0 : at->second;
}

double growth(const NodeSeen& node, std::string_view name) {
  if (node.metrics.empty() || node.metrics_before.empty()) return 0;
  return std::max(0.0, sample(node.metrics, name) - sample(node.metrics_before, name));
}

bool is_loopback(std::string_view host) {
  return config::is_loopback_host(host);
}

}  // namespace mainstay::doctor
