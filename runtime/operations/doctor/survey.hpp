// Combines one node's own state with the reports of its peers into a survey of all nodes. The node
// that does this is called the observer. The functions do no I/O.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/cluster/node_report.hpp"
#include "runtime/cluster/safe_stop.hpp"
#include "runtime/operations/doctor/evidence.hpp"

namespace mainstay::doctor {

// Why the current state of a node is unknown.
enum class UnknownReason : std::uint8_t {
  no_link,
  silent,  // The link is up, but no recent report has arrived.
};
std::string_view to_string(UnknownReason reason);

struct SurveyedNode {
  MemberView member;  // The node's entry in the observer's member list.
  bool is_member = true;
  std::optional<UnknownReason> unknown;
  // The last report, which is out of date if `unknown` is set. Null if there is none.
  std::shared_ptr<const cluster::NodeReport> report;
  Millis age{};  // The age of `report`.
  // A slightly older report, with which the counters of `report` are compared. Null if there is
  // none.
  std::shared_ptr<const cluster::NodeReport> earlier;

  // Returns the node's view, or null if it has no recent report.
  const ClusterView* view() const { return unknown ? nullptr : &report->view; }
  cluster::NodeState state() const;
};

struct Survey {
  NodeId observer;
  std::vector<SurveyedNode> nodes;  // All members, and the observer even if it is not a member.

  // Returns the observer's own view of the cluster.
  const ClusterView& own() const;
  // Returns the view of the leader of the highest term that any node reports, or null.
  const ClusterView* leader() const;
  // Returns how many committed entries the node has not applied, or nullopt if that is unknown.
  std::optional<std::uint64_t> lag_of(const SurveyedNode& node) const;
  // Counts the voters that are not ready only because they drain. They count toward the quorum.
  std::uint64_t voters_draining() const;
  // Decides whether the node can be stopped without harm to the quorum.
  cluster::StopSafety can_stop(const SurveyedNode& node) const;
  // Returns a sentence that explains why the state of the node is unknown.
  // REQUIRES: node.unknown is set.
  std::string why_unknown(const SurveyedNode& node) const;
};

// Builds the survey. `own` and `checks` are the observer's current view and readiness checks.
Survey survey_of(ClusterView own, std::vector<Check> checks, const cluster::NodeReports& reports,
                 MonotonicTime now);

// Converts the survey to evidence about the nodes. Outdated reports are left out.
Evidence evidence_of(const Survey& survey, WallTime now);

}  // namespace mainstay::doctor
