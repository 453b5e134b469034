// Builds the status reports of three healthy nodes, of which node 1 leads. A test then changes one
// detail to cause a problem.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "runtime/cluster/node_report.hpp"

namespace mainstay::doctor {

inline cluster::NodeReport healthy_report(std::uint64_t id) {
  cluster::NodeReport report;
  cluster::ClusterView& view = report.view;
  view.formed = view.takes_part = true;
  view.self = NodeId{id};
  view.incarnation = Incarnation{id};
  view.role = id == 1 ? "leader" : "follower";
  view.leader = NodeId{1};
  view.term = 3;
  view.commit = view.applied = 1000;
  view.voters = view.voters_taking_part = 3;
  view.release = "0.10.0";
  view.actors = {{"replica", "running", 0, ""}, {"low-stock", "running", 0, ""}};
  for (std::uint64_t other = 1; other <= 3; ++other) {
    cluster::MemberView& member = view.members.emplace_back();
    member.id = NodeId{other};
    member.incarnation = Incarnation{other};
    member.peer_address = "10.0.0." + std::to_string(other) + ":7401";
    member.api_address = "10.0.0." + std::to_string(other) + ":7400";
    member.match = member.applied = id == 1 ? 1000 : 0;
    member.takes_part = id == 1;
  }
  report.checks = {{"leader", true, "node 1"}};
  report.samples = {{"mainstay_uptime_seconds", 86400}};
  report.supervisors = {{"replica", "replication"}};
  return report;
}

inline cluster::NodeReports healthy_reports(MonotonicTime now) {
  cluster::NodeReports reports;
  for (std::uint64_t id = 1; id <= 3; ++id) {
    const auto report = std::make_shared<const cluster::NodeReport>(healthy_report(id));
    cluster::Heard& heard = reports[NodeId{id}];
    heard.linked = true;
    heard.release = report->view.release;
    heard.latest = heard.earlier = report;
    heard.received = now;
  }
  return reports;
}

inline void change_report(cluster::NodeReports& reports, std::uint64_t id,
                          const std::function<void(cluster::NodeReport&)>& change) {
  cluster::NodeReport report = *reports.at(NodeId{id}).latest;
  change(report);
  reports[NodeId{id}].latest = std::make_shared<const cluster::NodeReport>(std::move(report));
}

// Puts node 1 in the first of `zones`, node 2 in the second, and so on. All round trips take 5 ms.
inline void label_view(cluster::ClusterView& view, const std::vector<std::string>& zones) {
  view.election_min_ms = 200;
  view.zone = zones.at(view.self.value - 1);
  for (cluster::MemberView& member : view.members) {
    member.labels_known = true;
    member.zone = zones.at(member.id.value - 1);
    member.rtt_us = member.id == view.self ? 0 : 5'000;
  }
}

inline void label_reports(cluster::NodeReports& reports, const std::vector<std::string>& zones) {
  for (std::uint64_t id = 1; id <= 3; ++id)
    change_report(reports, id, [&zones](cluster::NodeReport& one) { label_view(one.view, zones); });
}

}  // namespace mainstay::doctor
