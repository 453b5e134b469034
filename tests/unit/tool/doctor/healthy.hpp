// The evidence that `mainstay doctor` would collect from a healthy three-node cluster. Tests change
// one detail of it to provoke a finding.
#pragma once

#include <utility>

#include "runtime/tool/doctor/evidence.hpp"

namespace mainstay::tool::doctor {

inline constexpr std::int64_t now_seconds = 1'800'000'000;
inline constexpr std::int64_t day = 24 * 3600;

inline constexpr ClusterId ours{{0, 1}}, theirs{{0, 2}};

inline ClusterView healthy_view(std::uint64_t id) {
  ClusterView view;
  view.cluster = ours;
  view.formed = true;
  view.self = NodeId{id};
  view.incarnation = Incarnation{id};
  view.role = id == 1 ? "leader" : "follower";
  view.leader = NodeId{1};
  view.term = 3;
  view.commit = view.applied = 1000;
  view.disk_free_bytes = 50ULL << 30;
  view.disk_total_bytes = 100ULL << 30;
  view.release = "0.5.0";
  view.fsync_ms = 2;
  view.peer_certificate_expires = now_seconds + 200 * day;
  for (std::uint64_t other = 1; other <= 3; ++other) {
    MemberView member;
    member.id = NodeId{other};
    member.incarnation = Incarnation{other};
    member.peer_address = "10.0.0." + std::to_string(other) + ":7401";
    member.api_address = "10.0.0." + std::to_string(other) + ":7400";
    member.match = id == 1 ? 1000 : 0;
    member.takes_part = id == 1;
    member.release = "0.5.0";
    view.members.push_back(member);
  }
  view.actors = {{"storage", "running", 0, ""}};
  return view;
}

inline NodeSeen healthy_node(std::uint64_t id) {
  NodeSeen node;
  node.id = NodeId{id};
  node.address = "10.0.0." + std::to_string(id) + ":7400";
  node.view = node.before = healthy_view(id);
  node.ready = true;
  node.checks = {{"leader", true, ""}};
  node.metrics_before = {{"mainstay_uptime_seconds", 86400},
                         {"mainstay_leader_changes_total", 2},
                         {"mainstay_log_write_seconds_count", 10000},
                         {"mainstay_log_write_seconds_sum", 20},
                         {"mainstay_tick_lateness_seconds_count", 10000},
                         {"mainstay_ticks_late_total", 5}};
  node.metrics = node.metrics_before;
  node.metrics["mainstay_log_write_seconds_count"] += 100;
  node.metrics["mainstay_log_write_seconds_sum"] += 0.2;
  node.metrics["mainstay_tick_lateness_seconds_count"] += 200;
  return node;
}

inline HostSeen healthy_host() {
  HostSeen host;
  host.file = "/etc/mainstay/mainstayd.toml";
  config::Config config = config::default_config(NodeId{2});
  config.api_listen = "10.0.0.2:7400";
  config.peer_listen = "10.0.0.2:7401";
  config.api_tls_certificate = "api.pem";
  config.api_tls_key = "api.key";
  config.tls_certificate = "node-2.pem";
  host.config = config;
  host.certificates = {{"tls.ca", "ca.pem", now_seconds + 3000 * day},
                       {"tls.certificate", "node-2.pem", now_seconds + 200 * day}};
  DirectorySeen directory;
  directory.path = "/var/lib/mainstay";
  directory.exists = true;
  directory.node = 2;
  directory.cluster = to_string(ours);
  directory.locked = true;
  directory.holder = 17;
  directory.holder_name = "mainstayd";
  directory.device = 5;
  host.directory = directory;
  host.files_max = 65536;
  host.answers = 2;
  return host;
}

inline Evidence healthy() {
  Evidence evidence;
  evidence.now = WallTime{std::chrono::seconds{now_seconds}};
  for (std::uint64_t id = 1; id <= 3; ++id) evidence.nodes.push_back(healthy_node(id));
  evidence.collections = {{"orders", {}}};
  AdapterSeen adapter;
  adapter.name = "wms";
  adapter.node = 1;
  adapter.hash_of = {{1, "h"}, {2, "h"}, {3, "h"}};
  adapter.reconciliations = {{"stock", true, 0, now_seconds - 30, 60'000, ""}};
  adapter.paths = {{"source", 3'000, 10'000, false, false, ""},
                   {"lane-0", 4'000, 10'000, false, false, ""}};
  evidence.adapters.push_back(adapter);
  BackupSeen backup;
  backup.name = "vault";
  backup.state = "running";
  backup.revision = 7;
  backup.restorable_until = evidence.now - std::chrono::seconds{2};
  backup.full.at = evidence.now - std::chrono::days{3};
  backup.next_full = evidence.now + std::chrono::days{4};
  evidence.backups.push_back(backup);
  evidence.drills = {{"night", "running", now_seconds - 3600, now_seconds - day, true, ""},
                     {"weekly", "running", now_seconds + day, now_seconds - 6 * day, true, ""},
                     {"defined just now", "waiting", 0, 0, false, ""}};
  evidence.hosts.push_back(healthy_host());
  return evidence;
}

// Changes the evidence so that node `id` is unreachable.
inline void lose(Evidence& evidence, std::uint64_t id) {
  NodeSeen& node = evidence.nodes.at(id - 1);
  node = NodeSeen{};
  node.id = NodeId{id};
  node.address = "10.0.0." + std::to_string(id) + ":7400";
  node.problem = node.address + " cannot be reached";
  for (NodeSeen& other : evidence.nodes)
    for (const auto view : {&other.view, &other.before})
      if (*view) (*view)->members.at(id - 1).connected = false;
}

}  // namespace mainstay::tool::doctor
