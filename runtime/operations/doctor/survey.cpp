#include "runtime/operations/doctor/survey.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>

namespace mainstay::doctor {

namespace {

// Builds the entry of another node. `reports` has one cluster::Heard per node, which holds the
// state of the link to that node, its latest report and an earlier one.
SurveyedNode surveyed_peer(const MemberView& member, const cluster::NodeReports& reports,
                           MonotonicTime now) {
  const auto at = reports.find(member.id);
  const cluster::Heard heard = at == reports.end() ? cluster::Heard{} : at->second;
  SurveyedNode node{member, true, {}, heard.latest, {}, heard.earlier};
  if (heard.latest)
    node.age = std::max(Millis{0}, std::chrono::floor<Millis>(now - heard.received));
  if (!heard.release.empty()) node.member.release = heard.release;
  if (!heard.linked)
    node.unknown = UnknownReason::no_link;
  else if (!heard.latest || node.age > cluster::report_age_max)
    node.unknown = UnknownReason::silent;
  return node;
}

// Builds the entry of the observer. Its view and readiness checks are current. Its metrics, alerts
// and supervision data come from the last report that it made for its peers, which `reports` holds
// under the observer's own ID.
SurveyedNode surveyed_self(ClusterView own, std::vector<Check> checks,
                           const cluster::NodeReports& reports, MonotonicTime now) {
  SurveyedNode node;
  const MemberView* member = member_of(own, own.self);
  node.is_member = member != nullptr;
  if (member != nullptr) node.member = *member;
  node.member.id = own.self;
  node.member.release = own.release;
  cluster::NodeReport report{std::move(own), std::move(checks), {}, {}, {}};
  if (const auto at = reports.find(node.member.id); at != reports.end() && at->second.latest) {
    report.supervisors = at->second.latest->supervisors;
    if (now - at->second.received <= cluster::report_age_max) {
      report.branches = at->second.latest->branches;
      report.samples = at->second.latest->samples;
      report.alerts = at->second.latest->alerts;
      node.earlier = at->second.earlier;
    }
  }
  node.report = std::make_shared<const cluster::NodeReport>(std::move(report));
  return node;
}

bool has_leader_contact(const cluster::NodeReport& report) {
  return std::ranges::any_of(report.checks,
                             [](const Check& check) { return check.name == "leader" && check.ok; });
}

}  // namespace

std::string_view to_string(UnknownReason reason) {
  constexpr std::array<std::string_view, 2> names{"no_link", "silent"};
  return names.at(static_cast<std::size_t>(reason));
}

cluster::NodeState SurveyedNode::state() const {
  if (unknown) return cluster::NodeState::unknown;
  return cluster::state_of(report->view, cluster::is_ready(report->checks));
}

const ClusterView& Survey::own() const {
  return std::ranges::find(nodes, observer, [](const SurveyedNode& node) { return node.member.id; })
      ->report->view;
}

const ClusterView* Survey::leader() const {
  std::uint64_t term = 0;
  for (const SurveyedNode& node : nodes)
    if (const ClusterView* view = node.view()) term = std::max(term, view->term);
  for (const SurveyedNode& node : nodes)
    if (const ClusterView* view = node.view(); view && view->role == "leader" && view->term == term)
      return view;
  return nullptr;
}

// Reports are made at different times, so indexes from two reports are never compared. The lag
// comes from the node's own report if it has contact with the leader. Otherwise the node cannot
// know its lag, and the leader's report is used.
std::optional<std::uint64_t> Survey::lag_of(const SurveyedNode& node) const {
  if (node.view() != nullptr && has_leader_contact(*node.report)) return node.view()->behind_leader;
  const ClusterView* view = leader();
  const MemberView* member = view == nullptr ? nullptr : member_of(*view, node.member.id);
  if (member == nullptr || member->applied == 0) return std::nullopt;
  return view->commit - std::min(view->commit, member->applied);
}

std::uint64_t Survey::voters_draining() const {
  const ClusterView* view = leader();
  if (view == nullptr) return 0;
  std::uint64_t count = 0;
  for (const SurveyedNode& node : nodes) {
    const MemberView* member = member_of(*view, node.member.id);
    if (member == nullptr || !member->connected || node.view() == nullptr) continue;
    if (votes_while_draining(*node.view(), node.report->checks)) ++count;
  }
  return count;
}

cluster::StopSafety Survey::can_stop(const SurveyedNode& node) const {
  const ClusterView* view = leader();
  if (view == nullptr) view = node.view();
  // Only the leader's view or the view of `node` itself can show that stopping `node` is safe. If
  // neither is available, the view of the node that made this survey (`observer`) is used. The
  // result is then negative, and explains why no leader has reported.
  if (view == nullptr && own().leader != observer) view = &own();
  return cluster::can_stop_safely(view == nullptr ? ClusterView{} : *view, node.member.id);
}

std::string Survey::why_unknown(const SurveyedNode& node) const {
  const std::uint64_t id = node.member.id.value;
  if (node.unknown == UnknownReason::no_link)
    return fmt::format("node {} has no connection to node {}", observer.value, id);
  if (!node.report) return fmt::format("node {} has not reported its state yet", id);
  return fmt::format("node {} has not reported its state for {} s", id, node.age.count() / 1000);
}

Survey survey_of(ClusterView own, std::vector<Check> checks, const cluster::NodeReports& reports,
                 MonotonicTime now) {
  Survey survey{own.self, {}};
  for (const MemberView& member : own.members)
    if (member.id != own.self) survey.nodes.push_back(surveyed_peer(member, reports, now));
  survey.nodes.push_back(surveyed_self(std::move(own), std::move(checks), reports, now));
  std::ranges::sort(survey.nodes, {},
                    [](const SurveyedNode& node) { return node.member.id.value; });
  return survey;
}

Evidence evidence_of(const Survey& survey, WallTime now) {
  Evidence evidence;
  evidence.now = now;
  evidence.observer = survey.observer;
  for (const SurveyedNode& node : survey.nodes) {
    NodeSeen& seen = evidence.nodes.emplace_back();
    seen.id = node.member.id;
    seen.address = node.member.api_address;
    if (node.unknown) {
      seen.problem = survey.why_unknown(node);
      if (node.unknown != UnknownReason::no_link) seen.release = node.member.release;
      continue;
    }
    seen.view = node.report->view;
    seen.checks = node.report->checks;
    seen.ready = cluster::is_ready(seen.checks);
    seen.metrics = node.report->samples;
    seen.alerts = node.report->alerts;
    if (!node.earlier) continue;
    seen.before = node.earlier->view;
    seen.metrics_before = node.earlier->samples;
  }
  return evidence;
}

}  // namespace mainstay::doctor
