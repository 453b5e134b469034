#include "runtime/operations/events/cluster_watch.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

namespace mainstay::events {

using json::Value;

Events ClusterWatch::observe(const cluster::ClusterView& view,
                             const std::map<NodeId, bool>& draining, WallTime now) {
  now_ = now;
  if (!std::exchange(started_, true))
    report("node_started", Severity::info,
           {{"node", Value::number(view.self.value)}, {"release", Value::string(view.release)}},
           fmt::format("Node {} started with release {}", view.self.value, view.release));
  if (view.formed && !view.members.empty()) {
    watch_membership(view);
    for (const cluster::MemberView& member : view.members) {
      std::optional<bool> drains;
      if (const auto reported = draining.find(member.id); reported != draining.end())
        drains = reported->second;
      watch_member(member, member.id == view.self ? view.draining : drains);
    }
    watch_leader(view);
    watch_version(view);
  }
  return std::exchange(found_, {});
}

void ClusterWatch::watch_leader(const cluster::ClusterView& view) {
  if (!view.leader) {
    if (!leaderless_since_) leaderless_since_ = now_;
    if (now_ - *leaderless_since_ < leaderless_after || reported_leaderless_) return;
    reported_leaderless_ = true;
    report("leader_lost", Severity::error,
           {{"node", Value::number(view.self.value)}, {"previous", Value::number(leader_.value)}},
           fmt::format("Node {} has no contact with a leader", view.self.value));
    return;
  }
  const std::uint64_t leader = view.leader.value;
  if (leader_ && (view.leader != leader_ || view.term != term_))
    report("leader_changed", Severity::info,
           {{"node", Value::number(leader)},
            {"previous", Value::number(leader_.value)},
            {"term", Value::number(view.term)}},
           fmt::format("Node {} became the leader", leader));
  else if (!leader_ || reported_leaderless_)
    // This is the first leader that this node sees, or the same leader after a loss of contact. It
    // is not reported as a change, because that node may have been the leader for a long time.
    report("leader_found", Severity::info,
           {{"node", Value::number(leader)}, {"term", Value::number(view.term)}},
           fmt::format("Node {} is the leader", leader));
  leader_ = view.leader;
  term_ = view.term;
  leaderless_since_.reset();
  reported_leaderless_ = false;
}

void ClusterWatch::watch_membership(const cluster::ClusterView& view) {
  const bool is_first = members_.empty();
  for (const cluster::MemberView& member : view.members) {
    const auto [known, is_new] = members_.try_emplace(member.id, Member{now_, member.voter});
    if (is_new && !is_first)
      report_node("member_added", Severity::info, member.id, "joined the cluster");
    if (!std::exchange(known->second.voter, member.voter) && member.voter)
      report_node("member_promoted", Severity::info, member.id, "became a voter");
  }
  for (auto known = members_.begin(); known != members_.end();) {
    if (std::ranges::count(view.members, known->first, &cluster::MemberView::id) != 0) {
      ++known;
      continue;
    }
    report_node("member_removed", Severity::info, known->first, "was removed from the cluster");
    known = members_.erase(known);
  }
}

void ClusterWatch::watch_member(const cluster::MemberView& member, std::optional<bool> draining) {
  Member& known = members_.at(member.id);
  if (member.connected) {
    // `reachable` is unset until the member has connected or has been reported as unreachable. A
    // connection is reported only after such a report, so the first connection is normally no
    // event.
    if (std::exchange(known.reachable, true) == false)
      report_node("node_reachable", Severity::info, member.id, "is reachable again");
  } else if (known.reachable.has_value() || now_ - known.first_seen >= first_contact_within) {
    if (std::exchange(known.reachable, false) != false)
      report_node("node_unreachable", Severity::warning, member.id, "became unreachable");
  }
  if (draining && std::exchange(known.draining, *draining) != *draining)
    report_node(*draining ? "drain_started" : "drain_ended", Severity::info, member.id,
                *draining ? "started draining" : "is no longer draining");
  if (member.release.empty()) return;
  const std::string before = std::exchange(known.release, member.release);
  if (before.empty() || before == member.release) return;
  report("release_changed", Severity::info,
         {{"node", Value::number(member.id.value)},
          {"from", Value::string(before)},
          {"to", Value::string(member.release)}},
         fmt::format("Node {} changed from release {} to {}", member.id.value, before,
                     member.release));
}

// Reports a change of the cluster version. It reports nothing while this node is catching up,
// because the node then passes through versions that the cluster had long ago.
void ClusterWatch::watch_version(const cluster::ClusterView& view) {
  if (!view.leader || view.applied == 0 || view.behind_leader != 0) return;
  const std::uint32_t before = std::exchange(version_, view.cluster_version);
  if (before == 0 || before == version_) return;
  report("cluster_version_changed", Severity::info,
         {{"from", Value::number(before)}, {"to", Value::number(version_)}},
         fmt::format("The cluster version changed from {} to {}", before, version_));
}

void ClusterWatch::report(const char* code, Severity severity, json::Object parameters,
                          std::string message) {
  found_.push_back({now_, code, severity, std::move(parameters), std::move(message)});
}

void ClusterWatch::report_node(const char* code, Severity severity, NodeId node, const char* what) {
  report(code, severity, {{"node", Value::number(node.value)}},
         fmt::format("Node {} {}", node.value, what));
}

}  // namespace mainstay::events
