#include "runtime/base/limits.hpp"
#include "tests/unit/tool/doctor/cases.hpp"

namespace mainstay::tool::doctor {

std::vector<Case> cluster_cases() {
  return {
      {"nothing answers",
       [](Evidence& e) {
         for (std::uint64_t id = 1; id <= 3; ++id) lose(e, id);
       },
       {"nobody-answers"},
       "10.0.0.2:7400 cannot be reached"},
      {"nodes that do not take the token",
       [](Evidence& e) {
         for (std::uint64_t id = 1; id <= 3; ++id) {
           lose(e, id);
           e.nodes[id - 1].problem = "10.0.0.1:7400: this token is not known here";
           e.nodes[id - 1].barred = Barred::by_token;
         }
       },
       {"token-refused", "token-refused", "token-refused"},
       "this token is not known here"},
      {"a node that wants a token, and none was given",
       [](Evidence& e) {
         e.has_token = false;
         e.nodes[2].view.reset();
         e.nodes[2].barred = Barred::by_token;
         e.nodes[2].problem = "a token is required";
       },
       {"token-missing"},
       "a token is required"},
      {"a node whose certificate is for another name",
       [](Evidence& e) {
         e.nodes[2].view.reset();
         e.nodes[2].barred = Barred::by_certificate;
         e.nodes[2].problem = "its certificate is for plant-a";
       },
       {"node-not-trusted"},
       "for plant-a"},
      {"a list that did not come",
       [](Evidence& e) {
         e.unseen = {{"/v1/adapters", "too late", false}};
       },
       {"not-seen"},
       "too late"},
      {"a list that is not for this token",
       [](Evidence& e) {
         e.unseen = {{"/v1/adapters", "not granted", true}};
       },
       {"not-for-this-token"},
       "not granted"},
      {"a directory that is not for whoever looks",
       [](Evidence& e) { host(e).directory->denied = "cannot read 'data': Permission denied"; },
       {"permission-denied"},
       "Permission denied"},
      {"a key that is not for whoever looks",
       [](Evidence& e) {
         host(e).missing = {{"tls.key", "k", "Permission denied", true}};
       },
       {"permission-denied"},
       "tls.key: Permission denied"},
      {"two of three are down",
       [](Evidence& e) {
         lose(e, 2);
         lose(e, 3);
         each_view(e, [](ClusterView& view) { view.leader = {}; });
       },
       {"no-quorum", "unreachable-node", "unreachable-node"},
       "1 of 3 voters are up, but a quorum needs 2 (down: node 2 (10.0.0.2:7400), node 3"},
      {"one of three is down",
       [](Evidence& e) { lose(e, 3); },
       {"one-failure-from-no-quorum", "unreachable-node"},
       "2 of 3 voters are up, and a quorum needs 2 (down: node 3"},
      {"not reached from here, but by the leader",
       [](Evidence& e) {
         e.nodes[2].view.reset();
         e.nodes[2].before.reset();
         e.nodes[2].metrics.clear();
         e.nodes[2].problem = "10.0.0.3:7400 cannot be reached";
       },
       {"unreachable-node"},
       "the leader can reach this node"},
      {"one of three hangs: its link stands, and nothing goes through",
       [](Evidence& e) {
         e.nodes[2].view.reset();
         e.nodes[2].problem = "10.0.0.3:7400 did not answer in time";
         e.nodes[0].view->commit += 2;
         for (MemberView& member : e.nodes[0].view->members)
           member.match += member.id.value == 3 ? 0 : 2;
       },
       {"one-failure-from-no-quorum", "unreachable-node"},
       "2 of 3 voters are up"},
      {"nobody leads",
       [](Evidence& e) {
         each_view(e, [](ClusterView& view) {
           view.leader = {};
           view.role = "follower";
         });
       },
       {"no-leader"},
       "3 of 3 voters are up"},
      {"the leader changed while doctor looked",
       [](Evidence& e) { e.nodes[1].metrics["mainstay_leader_changes_total"] += 6; },
       {"leader-flapping"},
       "8 leader changes in 24.0 h, including 6 during this check"},
      {"the leader changed often",
       [](Evidence& e) {
         for (auto* metrics : {&e.nodes[1].metrics, &e.nodes[1].metrics_before})
           (*metrics)["mainstay_leader_changes_total"] = 1000;
       },
       {"leader-flapping"},
       "1000 leader changes"},
      {"a node waits for its peers",
       [](Evidence& e) {
         e.nodes.push_back(healthy_node(4));
         e.nodes[3].view->formed = false;
         e.nodes[3].view->disk_free_bytes = e.nodes[3].view->disk_total_bytes = 0;
       },
       {"not-formed"},
       "is waiting for the cluster to form"},
      {"a restored node waits for its peers",
       [](Evidence& e) {
         e.nodes.push_back(healthy_node(4));
         e.nodes[3].checks = {{"formed", false, "waiting for node 5 to form the restored cluster"}};
       },
       {"not-formed"},
       "is waiting for node 5 to form the restored cluster"},
      {"a node of another cluster",
       [](Evidence& e) {
         e.nodes.push_back(healthy_node(4));
         e.nodes[3].view->cluster = theirs;
         e.nodes[3].view->term = 1;
       },
       {"wrong-cluster"},
       "cluster 00000000000000000000000000000002, but the other nodes belong to 0000"},
      {"a node of another cluster knocks",
       [](Evidence& e) {
         e.nodes[0].metrics["mainstay_links_refused_total{reason=\"wrong_cluster\"}"] = 3;
       },
       {"wrong-cluster"},
       "from another cluster (count: 3)"},
      {"a node that was removed",
       [](Evidence& e) {
         e.nodes.push_back(healthy_node(4));
         e.nodes[3].view->leader = {};
       },
       {"not-a-member"},
       "is not a member of the cluster. Its incarnation (the ID of its data directory) is 4"},
      {"a former life of a node",
       [](Evidence& e) { e.nodes[1].view->incarnation = Incarnation{9}; },
       {"one-failure-from-no-quorum", "not-a-member"},
       "node 2 (10.0.0.2:7400, runs with another data directory)"},
      {"two of three came back with empty disks",
       [](Evidence& e) {
         e.adapters.clear();
         each_view(e, [](ClusterView& view) {
           view.leader = {};
           if (view.self == NodeId{3}) return;
           view.incarnation = Incarnation{9};
           view.term = 0;
           view.members.clear();
         });
       },
       {"majority-lost"},
       "1 of 3 voters are up with their data"},
      {"a voter that has not caught up",
       [](Evidence& e) {
         each_view(e, [](ClusterView& view) {
           view.voters = 3;
           view.members[2].takes_part = false;
         });
       },
       {"one-failure-from-no-quorum"},
       "node 3 (10.0.0.3:7400, runs but has not caught up)"},
      {"a cluster version that nobody raised",
       [](Evidence& e) {
         each_view(e, [](ClusterView& view) {
           for (MemberView& member : view.members) member.cluster_version_max = 2;
         });
       },
       {"version-not-finalized"},
       "uses cluster version 1, although all nodes support version 2"},
      {"no link between two that answer",
       [](Evidence& e) { e.nodes[0].view->members[2].connected = false; },
       {"stuck-peer"},
       "but the leader (node 1) has no connection to 10.0.0.3:7401"},
      {"a voter that takes nothing",
       [](Evidence& e) {
         for (const auto view : {&e.nodes[0].view, &e.nodes[0].before})
           (*view)->members[2].match = 400;
       },
       {"stuck-peer"},
       "600 entries behind the leader and made no progress"},
      {"a learner that is not there",
       [](Evidence& e) {
         each_view(e, [](ClusterView& view) {
           MemberView learner;
           learner.id = NodeId{4};
           learner.voter = false;
           learner.connected = false;
           learner.peer_address = "10.0.0.4:7401";
           view.members.push_back(learner);
         });
       },
       {"learner-stuck"},
       "the leader has no connection to 10.0.0.4:7401"},
      {"a learner that never catches up",
       [](Evidence& e) {
         each_view(e, [](ClusterView& view) {
           MemberView learner;
           learner.id = NodeId{4};
           learner.voter = false;
           learner.match = 10;
           view.members.push_back(learner);
         });
       },
       {"learner-stuck"},
       "the node is a new member (learner) that is 990 log entries behind"},
      {"one learner receives a snapshot, and another has no space for it",
       [](Evidence& e) {
         e.nodes.push_back(healthy_node(4));
         e.nodes.push_back(healthy_node(5));
         e.nodes[3].metrics["mainstay_snapshot_received_bytes_total"] = 4096;
         e.nodes[4].checks = {{"applied", false, "the snapshot does not fit"}};
         each_view(e, [](ClusterView& view) {
           for (std::uint64_t id = 4; id <= 5; ++id) {
             MemberView& learner = view.members.emplace_back();
             learner.id = NodeId{id};
             learner.voter = false;
             learner.peer_address = "10.0.0." + std::to_string(id) + ":7401";
           }
         });
       },
       {"learner-stuck"},
       "It reports: the snapshot does not fit"},
      {"four voters",
       [](Evidence& e) {
         e.nodes.push_back(healthy_node(4));
         each_view(e, [](ClusterView& view) {
           MemberView fourth = view.members[2];
           fourth.id = NodeId{4};
           fourth.incarnation = Incarnation{4};
           fourth.peer_address = "10.0.0.4:7401";
           view.members.push_back(fourth);
         });
       },
       {"even-voters"},
       "a cluster of 4 voters survives only as many failures as a cluster of 3"},
      {"one voter",
       [](Evidence& e) {
         e.nodes.resize(1);
         each_view(e, [](ClusterView& view) { view.members.resize(1); });
       },
       {"single-voter"},
       "one voter"},
      {"two voters on one host",
       [](Evidence& e) {
         each_view(e, [](ClusterView& view) { view.members[2].peer_address = "10.0.0.2:7501"; });
       },
       {"shared-host"},
       "nodes 2 and 3 both run on the host 10.0.0.2"},
      {"two releases",
       [](Evidence& e) { e.nodes[2].view->release = "0.6.0"; },
       {"version-mix"},
       "release 0.5.0 runs on nodes 1, 2; release 0.6.0 runs on node 3"},
      {"an upgrade that holds",
       [](Evidence& e) { e.upgrade.emplace().paused = true; },
       {"upgrade-waits"},
       "an operator paused the upgrade"},
      {"a node that holds lost writes",
       [](Evidence& e) {
         e.nodes[2].view->quarantined = true;
         e.nodes[2].view->lost_writes = "the cluster has lost acknowledged writes";
       },
       {"lost-writes"},
       "has lost acknowledged writes"},
      {"logs that contradict each other",
       [](Evidence& e) { e.nodes[2].view->log_conflict = true; },
       {"log-conflict"},
       "rolled back to an older copy"},
      {"a quarantined node",
       [](Evidence& e) { e.nodes[2].view->quarantined = true; },
       {"replica-differs"},
       "the node stopped serving"},
      {"hashes that differ",
       [](Evidence& e) { e.nodes[0].view->hashes_agree = false; },
       {"replica-differs"},
       "their state hashes differ"},
      {"no majority of hashes",
       [](Evidence& e) { e.nodes[0].metrics["mainstay_state_hash_no_majority"] = 1; },
       {"no-hash-majority"},
       "no majority of the replicas has the same data"},
      {"a damaged backup",
       [](Evidence& e) {
         e.backups[0].problem = "a file has the wrong checksum";
         e.backups[0].cause = cluster::backups::Cause::files_lost;
         e.backups[0].restorable_until.reset();
       },
       {"backup-damaged"},
       "a file has the wrong checksum"},
      {"backups that have vanished",
       [](Evidence& e) {
         e.backups[0].losses = {{{"Monday", "Tuesday", 1, 8}, 1}};
       },
       {"backup-points-lost"},
       "missing or damaged: Monday to Tuesday"},
      {"a repository that allows no deletion",
       [](Evidence& e) { e.backups[0].prune_problem = "access denied"; },
       {"backup-prune-failed"},
       "cannot delete old backups: access denied"},
  };
}

}  // namespace mainstay::tool::doctor
