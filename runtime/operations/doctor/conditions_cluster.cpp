// The checks ("conditions") of `mainstay doctor` for the cluster as a whole. They cover the quorum,
// the leader, the membership and the agreement between replicas.
//
// Each check is a function that reads the Evidence, which is the data that the doctor has
// collected. For each problem, the function calls found.add(subject, observation, advice,
// parameters). The table at the end lists each check with its name, severity, meaning and risk.
//
// Evidence::nodes has one NodeSeen for each node that the doctor has queried. Its `view` is the
// state of the cluster as that node reports it, and is unset if the node did not respond. A view
// lists the members, each as a MemberView. The doctor takes two samples of each node. `view` is the
// second sample and `before` is the first. The checks use these helpers:
//
//   newest_view()       the view with the highest Raft term, preferring views with a leader
//   leader_view()       the leader's own view, or null
//   is_up()             the member responds with its expected data directory, or it does not
//                       respond but is connected to the leader and is not stuck
//   behind()            the number of committed log entries that a member lacks
//   stands_still()      the member lacks entries, and received none between the samples
//   sample(), growth()  the value of a metric, and its increase between the samples
//
// A function named unless_...() or if_...() adapts a piece of advice to the cluster's situation.
#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "runtime/cluster/safe_stop.hpp"
#include "runtime/operations/doctor/findings.hpp"
#include "runtime/operations/doctor/wording.hpp"

namespace mainstay::doctor {

namespace {

// Thresholds for frequent leader changes. One election counts as two or three changes, because the
// leader changes to none, perhaps to a candidate that fails, and then to the new leader.
constexpr double flapping_growth_min = 6;
constexpr double flapping_changes_min = 12;
constexpr double flapping_per_hour = 24;

// Returns the detail of the node's readiness check `name` if that check fails, and otherwise "".
std::string failure_of_check(const NodeSeen* node, std::string_view name) {
  if (node == nullptr) return {};
  for (const Check& check : node->checks)
    if (!check.ok && check.name == name) return check.detail;
  return {};
}

// Returns ". It reports: " followed by the node's own explanation for its lag, or "" if it has
// none.
std::string own_reason_for_lag(const Evidence& evidence, NodeId id) {
  const std::string reason = failure_of_check(find_node(evidence, id), "applied");
  return reason.empty() ? reason : ". It reports: " + reason;
}

// Returns `advice`, or advice to free disk space if the node has no room for the leader's snapshot.
std::string unless_snapshot_lacks_space(const Evidence& evidence, NodeId id,
                                        const std::string& advice) {
  if (failure_of_check(find_node(evidence, id), "snapshot").empty()) return advice;
  return "free space on the disk of " + node_name(id) +
         ", or enlarge it. The node then fetches the snapshot again by itself";
}

// Returns true if a node responds with the member's ID, but does not have the member's data
// directory.
bool has_other_data(const Evidence& evidence, const MemberView& member) {
  const NodeSeen* node = find_node(evidence, member.id);
  return node != nullptr && node->view && !is_up(evidence, member);
}

// Returns true if too few voters still have their data to form a quorum, even if every stopped node
// were started.
bool has_lost_majority(const Evidence& evidence) {
  const ClusterView* view = newest_view(evidence);
  if (view == nullptr || view->leader || voters_of(*view) == 0) return false;
  const auto intact = std::ranges::count_if(view->members, [&evidence](const MemberView& member) {
    return member.voter && !has_other_data(evidence, member);
  });
  return static_cast<std::uint64_t>(intact) < cluster::quorum_of(voters_of(*view));
}

// Returns true if the voter is running, but the leader did not count it as a working voter
// (`takes_part`) in either of the doctor's two samples. A working voter responds, has caught up and
// is not draining. Returns false if the drain is the only reason, because that voter still votes.
bool is_lagging(const Evidence& evidence, const MemberView& member) {
  const ClusterView* leader = leader_view(evidence);
  if (leader == nullptr || !member.voter || !is_up(evidence, member)) return false;
  const NodeSeen* node = find_node(evidence, member.id);
  if (node != nullptr && node->view && votes_while_draining(*node->view, node->checks))
    return false;
  const auto leaves_out = [&member](const ClusterView& view) {
    return view.role == "leader" &&
           std::ranges::none_of(view.members, [&member](const MemberView& other) {
             return other.id == member.id && other.takes_part;
           });
  };
  const auto& before = find_node(evidence, leader->self)->before;
  return leaves_out(*leader) && before && leaves_out(*before);
}

// Lists the voters that are down or lagging, for use in a message.
std::string down_list(const Evidence& evidence, const ClusterView& view) {
  std::string list;
  for (const MemberView& member : view.members) {
    const bool lagging = is_lagging(evidence, member);
    if (!member.voter || (is_up(evidence, member) && !lagging)) continue;
    list += fmt::format("{}{} ({}{})", list.empty() ? "" : ", ", node_name(member.id),
                        member.api_address,
                        lagging                            ? ", runs but has not caught up"
                        : has_other_data(evidence, member) ? ", runs with another data directory"
                                                           : "");
  }
  return list;
}

Params quorum_params(const Evidence& evidence, const ClusterView& view) {
  std::vector<std::uint64_t> down;
  for (const MemberView& member : view.members)
    if (member.voter && (!is_up(evidence, member) || is_lagging(evidence, member)))
      down.push_back(member.id.value);
  return {{"up", voters_of(view) - down.size()},
          {"voters", voters_of(view)},
          {"quorum", cluster::quorum_of(voters_of(view))},
          {"down", down}};
}

// During an upgrade or a rollback, tells the operator to wait first. These procedures restart the
// nodes themselves, and a manual restart would disturb them.
std::string unless_upgrade_restarts(const Evidence& evidence, const std::string& advice) {
  using upgrade::State;
  const State state = evidence.upgrade ? evidence.upgrade->state : State::ended;
  if (state != State::returning && (state != State::moving || evidence.upgrade->paused))
    return advice;
  return fmt::format(
      "{} is restarting the nodes one at a time. Follow it with `mainstay upgrade status`. If the "
      "node stays down: {}",
      state == State::returning ? "a rollback" : "an upgrade", advice);
}

// Returns true if several nodes run on the loopback address. The systemd unit runs only one node
// per host, so advice to use systemctl would not apply to them.
bool looks_like_demo(const ClusterView& view) {
  return view.members.size() > 1 && std::ranges::all_of(view.members, [](const MemberView& member) {
           return host_of(member.peer_address) == "127.0.0.1";
         });
}

// Returns `command`, or the equivalent command for a demo cluster.
std::string unless_demo_restarts(const ClusterView& view, const std::string& command) {
  if (!looks_like_demo(view)) return command;
  return "mainstay demo restart   # outside the demo, start the node's mainstayd process again";
}

// Returns advice for a node at `address` that seems to be down. The advice is to start the node,
// not to restart it. The node may in fact be running as part of a quorum that the doctor cannot
// reach, and a start command would not disturb it.
std::string start_advice(const Evidence& evidence, const ClusterView& view,
                         const std::string& address) {
  std::string advice =
      unless_demo_restarts(view, fmt::format("ssh {} systemctl start mainstayd", host_of(address)));
  if (!looks_like_demo(view) && voters_up(evidence, view) < cluster::quorum_of(voters_of(view)))
    advice = fmt::format(
        "{} may be the one that is cut off, so check its network and its certificate, and stop no "
        "other node. If a node is really down, start it: {}",
        node_name(view.self), advice);
  return unless_upgrade_restarts(evidence, advice);
}

// Returns advice to start the first voter that is down, or advice to wait if there is none.
std::string start_command(const Evidence& evidence, const ClusterView& view) {
  for (const MemberView& member : view.members)
    if (member.voter && !is_up(evidence, member) && !has_other_data(evidence, member))
      return start_advice(evidence, view, member.peer_address);
  return "stop no other node until `mainstay status` shows that all nodes are ready";
}

void nobody_answers(const Evidence& evidence, Found& found) {
  // is_barred() means that a node is reachable, but the token or its certificate was rejected.
  // Other checks report that case.
  if (evidence.nodes.empty() || newest_view(evidence) != nullptr || is_barred(evidence)) return;
  std::string why;
  for (const NodeSeen& node : evidence.nodes) why += (why.empty() ? "" : "; ") + node.problem;
  const bool may_be_demo = std::ranges::all_of(
      evidence.nodes, [](const NodeSeen& node) { return is_loopback(host_of(node.address)); });
  found.add("cluster", why,
            std::string{"check this machine's network. On each host, run `mainstay doctor --config "
                        "/etc/mainstay/mainstayd.toml`, then "
                        "`systemctl start mainstayd`"} +
                (may_be_demo ? ". For the demo, run `mainstay demo restart` instead" : ""));
}

bool has_quorum(const Evidence& evidence, const ClusterView& view) {
  return voters_up(evidence, view) >= voters_of(view) / 2 + 1;
}

void majority_lost(const Evidence& evidence, Found& found) {
  if (!has_lost_majority(evidence)) return;
  const ClusterView& view = *newest_view(evidence);
  found.add(
      "cluster",
      fmt::format("{} of {} voters are up with their data, but a quorum needs {} (missing: {})",
                  voters_up(evidence, view), voters_of(view), cluster::quorum_of(voters_of(view)),
                  down_list(evidence, view)),
      fmt::format(
          "keep the data directory of {0}. If the original disks of the missing nodes still exist, "
          "mount them and restart their nodes. Otherwise, stop all nodes, run `mainstay "
          "backup rescue` on {0}, and then `mainstay restore cluster`. See "
          "docs/disaster-recovery.md",
          node_name(view.self)),
      quorum_params(evidence, view));
}

void no_quorum(const Evidence& evidence, Found& found) {
  if (has_lost_majority(evidence)) return;
  const ClusterView* view = newest_view(evidence);
  if (view == nullptr || voters_of(*view) == 0 || has_quorum(evidence, *view)) return;
  found.add("cluster",
            fmt::format("{} of {} voters are up, but a quorum needs {} (down: {})",
                        voters_up(evidence, *view), voters_of(*view), voters_of(*view) / 2 + 1,
                        down_list(evidence, *view)),
            start_command(evidence, *view), quorum_params(evidence, *view));
}

// Reports that a quorum of voters is up, but that no voter can be spared. A lagging voter does not
// count as a spare.
void one_failure_away(const Evidence& evidence, Found& found) {
  const ClusterView* view = newest_view(evidence);
  if (view == nullptr || voters_of(*view) < 2) return;
  const auto lagging = std::ranges::count_if(view->members, [&evidence](const MemberView& member) {
    return is_lagging(evidence, member);
  });
  const std::size_t up = voters_up(evidence, *view) - static_cast<std::size_t>(lagging);
  const std::size_t quorum = cluster::quorum_of(voters_of(*view));
  if (up > quorum || !has_quorum(evidence, *view)) return;
  const std::string down = down_list(evidence, *view);
  found.add("cluster",
            fmt::format("{} of {} voters are up, and a quorum needs {}{}", up, voters_of(*view),
                        quorum, down.empty() ? "" : " (down: " + down + ")"),
            down.empty()
                ? unless_learner_joins(*view, "mainstay member add ID PEER-ADDRESS API-ADDRESS")
                : start_command(evidence, *view),
            quorum_params(evidence, *view));
}

void no_leader(const Evidence& evidence, Found& found) {
  const ClusterView* view = newest_view(evidence);
  if (view == nullptr || !view->formed || view->leader || !has_quorum(evidence, *view)) return;
  found.add(
      "cluster",
      fmt::format(
          "the cluster has elected no leader (Raft term {}), although {} of {} voters are up",
          view->term, voters_up(evidence, *view), voters_of(*view)),
      "run `mainstay status --watch`. If no leader appears, check that the nodes can reach each "
      "other at the peer addresses in `mainstay member list`",
      {{"term", view->term}, {"up", voters_up(evidence, *view)}, {"voters", voters_of(*view)}});
}

// Reports many leader changes between the two samples, or a high rate since the node started.
void leader_flapping(const Evidence& evidence, Found& found) {
  constexpr const char* changes = "mainstay_leader_changes_total";
  for (const NodeSeen& node : evidence.nodes) {
    const double all = sample(node.metrics, changes);
    const double hours = sample(node.metrics, "mainstay_uptime_seconds") / 3600;
    const bool is_rate_high =
        all >= flapping_changes_min && hours > 0 && all / hours > flapping_per_hour;
    if (growth(node, changes) < flapping_growth_min && !is_rate_high) continue;
    found.add("cluster",
              fmt::format("{} saw {} leader changes in {:.1f} h, including {} during this check",
                          node_name(node.id), all, hours, growth(node, changes)),
              "one election counts as two or three changes, and so does each `mainstay transfer`, "
              "drain or restart of the leader. If those do not explain the count, look for a slow "
              "node: compare the metrics mainstay_log_write_seconds and "
              "mainstay_tick_lateness_seconds across the nodes. If the network is slow, increase "
              "raft.election_min and raft.election_max",
              {{"node", node.id}, {"changes", all}, {"hours", hours}});
    return;  // One finding is enough, because all nodes see the same changes.
  }
}

// Returns true for a node that was restored from a backup and waits for its cluster to form.
// `view->formed` means that the node has a cluster ID, and the readiness check "formed" fails while
// the node waits. Only a restored node already has a cluster ID while it waits.
bool awaits_restored_cluster(const NodeSeen& node) {
  return node.view && node.view->formed && !failure_of_check(&node, "formed").empty();
}

void not_formed(const Evidence& evidence, Found& found) {
  if (has_lost_majority(evidence)) return;
  const bool is_restore = std::ranges::any_of(evidence.nodes, awaits_restored_cluster);
  const char* advice =
      is_restore ? "restore every node with `mainstay restore cluster` and the same --plan-file, "
                   "then start it. If a node was started empty or with another plan, first stop it "
                   "and empty its data directory"
                 : "start every node that the setting cluster.peers lists, and check that they can "
                   "reach each other. A new cluster forms when all of them are up. Keep any "
                   "existing data directory";
  for (const NodeSeen& node : evidence.nodes)
    if (node.view && (!node.view->formed || awaits_restored_cluster(node)))
      found.add(node_name(node.view->self),
                awaits_restored_cluster(node) ? "the node is " + failure_of_check(&node, "formed")
                                              : "the node is waiting for the cluster to form",
                advice, {{"node", node.id}, {"restored", awaits_restored_cluster(node)}});
}

// Reports endpoints whose node belongs to another cluster, and nodes that rejected a peer from
// another cluster between the two samples.
void wrong_cluster(const Evidence& evidence, Found& found) {
  const ClusterView* newest = newest_view(evidence);
  if (newest == nullptr || !newest->formed) return;
  for (const NodeSeen& node : evidence.nodes) {
    if (node.view && node.view->formed && node.view->cluster != newest->cluster)
      found.add(
          node_name(node.view->self) + " at " + node.address,
          "this node belongs to cluster " + to_string(node.view->cluster) +
              ", but the other nodes belong to " + to_string(newest->cluster),
          awaits_restored_cluster(node)
              ? std::string{"the nodes were restored with different plans. Stop the nodes that "
                            "have the wrong plan, empty their data directories, and restore them "
                            "with the right --plan-file"}
              : "remove " + node.address +
                    " from --endpoint, MAINSTAY_ENDPOINTS or the tool's context file. If that node "
                    "should join your cluster instead, first remove it from its own cluster. Then "
                    "start it with an empty data directory and with your cluster's nodes in "
                    "cluster.peers",
          {{"node", node.id},
           {"cluster", to_string(node.view->cluster)},
           {"expected", to_string(newest->cluster)}});
    const double refused = growth(node, "mainstay_links_refused_total{reason=\"wrong_cluster\"}");
    if (refused > 0)
      found.add(
          node_name(node.id),
          fmt::format(
              "during this check, the node rejected connections from another cluster (count: {})",
              refused),
          "journalctl -u mainstayd | grep 'rejected a peer'   # shows the address",
          {{"node", node.id}, {"count", refused}});
  }
}

// Reports nodes that have this cluster's ID, but that the member list lacks or lists with another
// incarnation (the ID of a data directory).
void not_a_member(const Evidence& evidence, Found& found) {
  if (has_lost_majority(evidence) || std::ranges::any_of(evidence.nodes, awaits_restored_cluster))
    return;
  const ClusterView* newest = newest_view(evidence);
  if (newest == nullptr || !newest->formed) return;
  for (const NodeSeen& node : evidence.nodes) {
    if (!node.view || !node.view->formed || node.view->cluster != newest->cluster) continue;
    const bool member =
        std::any_of(newest->members.begin(), newest->members.end(), [&](const MemberView& other) {
          return other.id == node.view->self &&
                 (!other.incarnation || other.incarnation == node.view->incarnation);
        });
    if (!member)
      found.add(
          node_name(node.view->self),
          "the node at " + node.address +
              " is not a member of the cluster. Its incarnation (the ID of its data directory) "
              "is " +
              to_string(node.view->incarnation),
          fmt::format(
              "stop the node, or add it with `mainstay member add {} PEER-ADDRESS {} --incarnation "
              "{}`. Replace PEER-ADDRESS with the host:port of this node's `peer` entry in "
              "cluster.peers",
              node.view->self.value, node.address, node.view->incarnation.value),
          {{"node", node.id}, {"address", node.address}});
  }
}

// Reports nodes that did not respond. It skips nodes that are known to be running: a `barred` node
// failed only because of the token or its certificate.
void unreachable_node(const Evidence& evidence, Found& found) {
  const ClusterView* newest = newest_view(evidence);
  if (newest == nullptr) return;  // The condition nobody-answers reports this case.
  for (const NodeSeen& node : evidence.nodes) {
    if (node.view || node.barred != Barred::no) continue;
    const auto member =
        std::find_if(newest->members.begin(), newest->members.end(),
                     [&](const MemberView& other) { return node.id && other.id == node.id; });
    const bool known = member != newest->members.end();
    const bool linked = known && is_up(evidence, *member);
    found.add(
        known ? node_name(node.id) : node.address,
        node.problem + (linked                    ? " (the leader can reach this node)"
                        : known && newest->leader ? " (the leader cannot reach this node either)"
                                                  : ""),
        linked ? "the node is running, so check the network and the firewall on the way to " +
                     node.address
               : start_advice(evidence, *newest, node.address),
        {{"node", node.id}, {"address", node.address}, {"leader_reaches", linked}});
  }
}

// Returns advice for a node that responds to the doctor but has no link to the leader. If the node
// responds at another address than the member list has, it may have moved.
std::string reconnect_advice(const NodeSeen& leader, const NodeSeen& node,
                             const MemberView& member) {
  const std::string& peer = member.peer_address;
  std::string check = fmt::format(
      "ssh {} nc -vz {} {}   # then check the firewall, the address, the certificates and the "
      "node's clock",
      host_of(leader.address), host_of(peer), peer.substr(peer.rfind(':') + 1));
  if (node.address == member.api_address) return check;
  return fmt::format(
      "the node responds at {0}, but the member list has {1}. If the node has moved, run `mainstay "
      "member add {2} PEER-ADDRESS {0}` with its new peer address. Otherwise: {3}",
      node.address, member.api_address, member.id.value, check);
}

// Reports voters that respond to the doctor, but that have no connection to the leader or make no
// progress in replication.
void stuck_peer(const Evidence& evidence, Found& found) {
  const ClusterView* leader = leader_view(evidence);
  if (leader == nullptr) return;
  for (const MemberView& member : leader->members) {
    if (!member.voter || member.id == leader->self) continue;
    const NodeSeen* node = find_node(evidence, member.id);
    const bool answers = node != nullptr && node->view;
    // Skip a node that holds writes that the cluster has lost, or whose log contradicts the
    // leader's. The checks lost-writes and log-conflict report such nodes.
    if (answers && (!node->view->lost_writes.empty() || node->view->log_conflict)) continue;
    if (!member.connected && answers)
      found.add(node_name(member.id),
                fmt::format("the node responds to {}, but the leader ({}) has no connection to {}",
                            evidence.observer ? node_name(evidence.observer) : "`mainstay doctor`",
                            node_name(leader->self), member.peer_address),
                reconnect_advice(*find_node(evidence, leader->self), *node, member),
                {{"node", member.id},
                 {"leader", leader->self},
                 {"connected", false},
                 {"behind", behind(*leader, member)}});
    else if (member.connected && answers && stands_still(evidence, *leader, member))
      found.add(
          node_name(member.id),
          fmt::format(
              "the node is {} entries behind the leader and made no progress during this check{}",
              behind(*leader, member), own_reason_for_lag(evidence, member.id)),
          unless_snapshot_lacks_space(
              evidence, member.id,
              if_node_can_stop(member.id, fmt::format("run: ssh {} systemctl restart mainstayd",
                                                      host_of(member.peer_address)))),
          {{"node", member.id},
           {"leader", leader->self},
           {"connected", true},
           {"behind", behind(*leader, member)}});
  }
}

void learner_stuck(const Evidence& evidence, Found& found) {
  const ClusterView* leader = leader_view(evidence);
  if (leader == nullptr) return;
  for (const MemberView& member : leader->members) {
    if (member.voter) continue;
    if (!member.connected)
      found.add(node_name(member.id),
                "the node is a new member (learner) that cannot catch up, because the leader has "
                "no connection to " +
                    member.peer_address,
                fmt::format("start {}, or remove it: mainstay member remove {}",
                            node_name(member.id), member.id.value),
                {{"node", member.id}, {"connected", false}, {"behind", behind(*leader, member)}});
    else if (stands_still(evidence, *leader, member))
      found.add(node_name(member.id),
                fmt::format("the node is a new member (learner) that is {} log entries behind the "
                            "leader. It made no progress during this check{}",
                            behind(*leader, member), own_reason_for_lag(evidence, member.id)),
                unless_snapshot_lacks_space(
                    evidence, member.id,
                    fmt::format(
                        "check the disk and the log of {}, or remove it: mainstay member remove {}",
                        node_name(member.id), member.id.value)),
                {{"node", member.id}, {"connected", true}, {"behind", behind(*leader, member)}});
  }
}

void replica_differs(const Evidence& evidence, Found& found) {
  for (const NodeSeen& node : evidence.nodes) {
    if (!node.view || !node.view->formed || !node.view->lost_writes.empty()) continue;
    if (node.view->quarantined)
      found.add(node_name(node.id),
                "the node stopped serving because its data has diverged from the majority",
                "keep the node's evidence/ directory and check its disk and memory, then run: "
                "systemctl restart mainstayd",
                {{"node", node.id}, {"quarantined", true}});
    else if (!node.view->hashes_agree)
      found.add(
          node_name(node.id),
          "the node reports that the replicas hold different data (their state hashes differ)",
          "watch `mainstay status`. The diverged node stops serving and rejoins as a new "
          "member automatically",
          {{"node", node.id}, {"quarantined", false}});
  }
}

void no_hash_majority(const Evidence& evidence, Found& found) {
  for (const NodeSeen& node : evidence.nodes)
    if (sample(node.metrics, "mainstay_state_hash_no_majority") != 0)
      found.add(node_name(node.id),
                "the replicas hold different data (their state hashes differ), and no majority of "
                "the replicas has the same data",
                "stop all writes, keep all data directories, and run `mainstay debug bundle` for "
                "every node",
                {{"node", node.id}});
}

void forgotten_drain(const Evidence& evidence, Found& found) {
  for (const NodeSeen& node : evidence.nodes)
    if (node.view && node.view->draining)
      found.add(
          node_name(node.id),
          "the node is draining, so it sends clients to other nodes and does not become leader",
          fmt::format("mainstay drain {} --end", node.id.value), {{"node", node.id}});
}

// Reports that drains have left no node for clients, adapters and services.
void no_ready_node(const Evidence& evidence, Found& found) {
  const ClusterView* view = newest_view(evidence);
  if (view == nullptr) return;
  NodeId drained;
  for (const MemberView& member : view->members) {
    if (!is_up(evidence, member)) continue;
    const NodeSeen* node = find_node(evidence, member.id);
    // A member that is up, but has not responded to the doctor, may be ready.
    if (node == nullptr || !node->view || node->ready) return;
    if (node->view->draining && !drained) drained = member.id;
  }
  if (!drained) return;
  found.add("cluster", "every running node is draining or not ready",
            fmt::format("mainstay drain {} --end", drained.value), {{"drained", drained}});
}

constexpr std::array cluster_table{
    Condition{"nobody-answers", Severity::critical, "none of the nodes responds",
              "the cluster is down, or this host cannot reach it", nobody_answers},
    Condition{
        "majority-lost", Severity::critical,
        "so many voters have lost their data directories that no quorum can form",
        "the cluster cannot recover by itself, and the remaining nodes may hold the only copy "
        "of recent writes",
        majority_lost},
    Condition{"no-quorum", Severity::critical, "too few voters are up to form a quorum",
              "writes and linearizable reads fail until a quorum is up again", no_quorum},
    Condition{"no-leader", Severity::critical, "a quorum of voters is up, but there is no leader",
              "writes and linearizable reads fail until a leader is elected", no_leader},
    Condition{"no-ready-node", Severity::critical, "drains have left no node that is ready",
              "load balancers have no node to send requests to, change feeds fail, and no node "
              "takes over adapters and services",
              no_ready_node},
    Condition{"wrong-cluster", Severity::critical,
              "an endpoint or a peer address belongs to a node of a different cluster",
              "clients may read from and write to the wrong cluster", wrong_cluster},
    Condition{"replica-differs", Severity::critical,
              "the data of a replica has diverged from the majority",
              "the node serves no requests until it rejoins as a new member. Its disk, memory or "
              "software may be faulty",
              replica_differs},
    Condition{"no-hash-majority", Severity::critical,
              "the replicas have diverged, and no majority has the same data",
              "the cluster cannot determine which data is correct", no_hash_majority},
    Condition{"not-formed", Severity::critical,
              "a node of a new cluster is waiting for the other nodes to start",
              "the node serves no requests", not_formed},
    Condition{"one-failure-from-no-quorum", Severity::warning,
              "the cluster has just enough running voters for a quorum",
              "the cluster stops serving if one more voter fails", one_failure_away},
    Condition{"unreachable-node", Severity::warning, "a cluster member does not respond",
              "the cluster has less redundancy, and clients of this node must retry their requests "
              "on another node",
              unreachable_node},
    Condition{"stuck-peer", Severity::warning,
              "a voter has no connection to the leader, or does not replicate new log entries",
              "this voter stores no new writes, so the cluster has less redundancy", stuck_peer},
    Condition{"learner-stuck", Severity::warning,
              "a new member (learner) is not catching up with the leader",
              "the learner never becomes a voter and blocks the next membership change",
              learner_stuck},
    Condition{"leader-flapping", Severity::warning, "the leader changes frequently",
              "each leader change delays requests", leader_flapping},
    Condition{"not-a-member", Severity::warning, "a running node is not a member of the cluster",
              "this node cannot serve requests and holds no usable copy of the data", not_a_member},
    Condition{"forgotten-drain", Severity::warning,
              "a node is draining (it was taken out of service, for example for maintenance)",
              "the node does not serve clients and cannot become leader", forgotten_drain},
};

}  // namespace

std::span<const Condition> cluster_conditions() {
  return cluster_table;
}

}  // namespace mainstay::doctor
