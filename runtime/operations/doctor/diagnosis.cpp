// diagnose() combines two inputs. The Survey holds the latest report of each node, and gives the
// fault tolerance and the nodes that could not be checked. The Evidence is the input of the checks.
// find_problems() runs every check of catalogue() on it, and each Finding becomes a Problem.
#include "runtime/operations/doctor/diagnosis.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>

#include "runtime/base/json_fields.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/operations/doctor/runbooks.hpp"
#include "runtime/operations/doctor/wording.hpp"

namespace mainstay::doctor {

namespace {

std::size_t count_of(const Diagnosis& diagnosis, Severity severity) {
  return static_cast<std::size_t>(
      std::ranges::count(diagnosis.problems, severity, &Problem::severity));
}

bool is_pause(const Problem& problem) {
  return problem.code == "adapter-paused" || problem.code == "service-paused";
}

std::string summary_of(const Diagnosis& diagnosis) {
  const auto counted = [&diagnosis](Severity severity, const char* noun) {
    const std::size_t count = count_of(diagnosis, severity);
    return fmt::format("{} {}{}", count, noun, count == 1 ? "" : "s");
  };
  switch (diagnosis.verdict()) {
    case Verdict::critical:
      return "The cluster has " + counted(Severity::critical, "critical problem") + ".";
    case Verdict::warning:
      return fmt::format("The cluster {}needs attention: {}.",
                         diagnosis.is_serving() ? "is serving, but " : "",
                         counted(Severity::warning, "warning"));
    case Verdict::paused:
      return "Some of the cluster's work is paused.";
    case Verdict::unknown:
      return "No problem was found, but some checks could not be made.";
    case Verdict::healthy:
      break;
  }
  return "The cluster is healthy.";
}

// Counts the voters and the ready voters. A voter is ready if the leader reports that it responds
// and has caught up (`takes_part`), and if the voter's own last report agrees. The leader's report
// alone can be a second old, so it may still list a node that has just failed.
FaultTolerance fault_tolerance_of(const Survey& survey) {
  const ClusterView* leader = survey.leader();
  FaultTolerance tolerance;
  std::uint64_t ready = 0;
  for (const SurveyedNode& node : survey.nodes) {
    if (!node.is_member || !node.member.voter) continue;
    ++tolerance.voters;
    const MemberView* member = leader == nullptr ? nullptr : member_of(*leader, node.member.id);
    const bool seems_well = node.state() == cluster::NodeState::ready;
    if (member != nullptr && member->takes_part && seems_well) ++ready;
  }
  if (leader != nullptr) tolerance.voters_ready = ready;
  tolerance.voters_draining = survey.voters_draining();
  return tolerance;
}

// Returns why the node could not be fully checked, or nullopt if it could. A full check needs two
// reports with metrics, so that counters can be compared.
std::optional<Unchecked> unchecked_of(const Survey& survey, const SurveyedNode& node) {
  const NodeId id = node.member.id;
  if (node.unknown)
    return Unchecked{node_name(id), std::string{to_string(*node.unknown)}, id,
                     survey.why_unknown(node)};
  if (node.earlier && !node.earlier->samples.empty() && !node.report->samples.empty())
    return std::nullopt;
  return Unchecked{node_name(id), "no_metrics", id,
                   "some checks need two reports with metrics from " + node_name(id) +
                       ". They arrive within a few seconds after a node has started or connected"};
}

json::Value tolerance_json(const FaultTolerance& tolerance) {
  const std::uint64_t quorum = cluster::quorum_of(tolerance.voters);
  json::Value ready, spare;
  if (const auto count = tolerance.voters_ready) {
    ready = json::Value::number(*count);
    const std::uint64_t voting = *count + tolerance.voters_draining;
    spare = json::Value::number(voting - std::min(voting, quorum));
  }
  return to_json(Params{{"voters", tolerance.voters},
                        {"quorum", quorum},
                        {"voters_ready", ready},
                        {"voters_draining", tolerance.voters_draining},
                        {"failures_tolerated", spare}});
}

// An unknown severity from a later release keeps the default, `warning`, so that it is not mistaken
// for a note.
void problem_fields(json::Fields& f, Problem& problem) {
  f("code", problem.code);
  f("severity", problem.severity, json::Named{severity_names});
  f("subject", problem.subject);
  f("params", problem.params);
  f("meaning", problem.meaning);
  f("evidence", problem.evidence);
  f("risk", problem.risk);
  f("fix", problem.fix);
  f("runbook", problem.runbook);
}

// Returns true if only a node can run the check with this name, and the command-line tool cannot.
// The tool runs the groups of checks listed below. The exception is index-not-ready, which needs
// the stored collections. A check that this release does not know is left to the node.
bool is_judged_by_node(std::string_view code) {
  if (code == "index-not-ready") return true;
  for (const auto part : {rollback_conditions(), cluster_conditions(), setup_conditions(),
                          zone_conditions(), node_conditions(), time_conditions()})
    if (std::ranges::count(part, code, &Condition::name) != 0) return false;
  return true;
}

}  // namespace

Problem problem_of(const Finding& finding) {
  const Condition& condition = *finding.condition;
  return {std::string{condition.name},
          condition.severity,
          finding.subject,
          to_json(finding.params),
          std::string{condition.means},
          finding.evidence,
          std::string{condition.risk},
          finding.mend,
          runbook_of(condition.name, to_json(finding.params))};
}

Unchecked unchecked_of(const Unseen& unseen) {
  return {unseen.what, unseen.forbidden ? "forbidden" : "failed", {}, unseen.why};
}

std::string_view to_string(Verdict verdict) {
  constexpr std::array<std::string_view, 5> names{"healthy", "unknown", "paused", "warning",
                                                  "critical"};
  return names.at(static_cast<std::size_t>(verdict));
}

Verdict verdict_of(const std::vector<Problem>& problems) {
  if (std::ranges::contains(problems, Severity::critical, &Problem::severity))
    return Verdict::critical;
  if (std::ranges::contains(problems, Severity::warning, &Problem::severity))
    return Verdict::warning;
  return std::ranges::any_of(problems, is_pause) ? Verdict::paused : Verdict::healthy;
}

bool Diagnosis::is_serving() const {
  const std::uint64_t ready = fault_tolerance.voters_ready.value_or(0);
  return ready != 0 &&
         ready + fault_tolerance.voters_draining >= cluster::quorum_of(fault_tolerance.voters);
}

Verdict Diagnosis::verdict() const {
  const Verdict found = verdict_of(problems);
  return found == Verdict::healthy && !unchecked.empty() ? Verdict::unknown : found;
}

Diagnosis diagnose(const Survey& survey, const Evidence& evidence) {
  Diagnosis diagnosis{survey.observer, evidence.now, fault_tolerance_of(survey), {}, {},
                      evidence.stopped};
  for (const TokenSeen& token : evidence.tokens)
    if (token.expires <= evidence.now) diagnosis.expired_tokens.push_back("token " + token.label());
  for (const Finding& finding : find_problems(evidence, catalogue()))
    diagnosis.problems.push_back(problem_of(finding));
  for (const SurveyedNode& node : survey.nodes)
    if (auto gap = unchecked_of(survey, node)) diagnosis.unchecked.push_back(*std::move(gap));
  for (const Unseen& unseen : evidence.unseen) diagnosis.unchecked.push_back(unchecked_of(unseen));
  // With `strict`, a backup that has been interrupted only briefly is listed as unchecked. It is
  // not a finding yet, but the cluster is not known to be healthy while the interruption lasts.
  for (const BackupSeen& backup : evidence.backups)
    if (const auto exposure = exposure_of(backup, evidence.now);
        evidence.strict && !exposure.needs_attention &&
        exposure.cause != cluster::backups::Cause::none)
      diagnosis.unchecked.push_back(
          {backup.name,
           "backup_pending",
           {},
           "the service has not confirmed that it is backing up new writes"});
  return diagnosis;
}

json::Value to_json(const Diagnosis& diagnosis) {
  json::Array unchecked;
  for (const Unchecked& gap : diagnosis.unchecked)
    unchecked.push_back(to_json(Params{
        {"what", gap.what}, {"reason", gap.reason}, {"node", gap.node}, {"detail", gap.detail}}));
  const Params counts{{"critical", count_of(diagnosis, Severity::critical)},
                      {"warning", count_of(diagnosis, Severity::warning)},
                      {"note", count_of(diagnosis, Severity::note)}};
  return to_json(Params{{"node", diagnosis.observer},
                        {"time", mainstay::time_text(diagnosis.time)},
                        {"verdict", to_string(diagnosis.verdict())},
                        {"summary", summary_of(diagnosis)},
                        {"serving", diagnosis.is_serving()},
                        {"counts", to_json(counts)},
                        {"fault_tolerance", tolerance_json(diagnosis.fault_tolerance)},
                        {"findings", json::write(diagnosis.problems, problem_fields)},
                        {"unchecked", json::Value::array(std::move(unchecked))}});
}

Result<std::vector<Problem>> problems_in(const json::Value& document) {
  const json::Value* findings = find(document, "findings", json::Type::array);
  if (findings == nullptr)
    return fail(Errc::internal, "the node's response contains no list of findings");
  return json::read<std::vector<Problem>>(*findings, problem_fields);
}

std::vector<Problem> merge_problems(std::vector<Problem> own, const Evidence& seen,
                                    const std::vector<Problem>& from_node,
                                    const std::vector<const Condition*>& order) {
  std::vector<Problem> added;
  for (const Problem& problem : from_node) {
    const NodeSeen* node = find_node(seen, NodeId{number_at(problem.params, "node")});
    const bool is_new = std::ranges::none_of(own, [&problem](const Problem& other) {
      return other.code == problem.code && other.subject == problem.subject;
    });
    if (is_new && (is_judged_by_node(problem.code) || (node != nullptr && !node->view)))
      added.push_back(problem);
  }
  own.insert(own.end(), added.begin(), added.end());
  std::ranges::stable_sort(own, {}, [&order](const Problem& problem) {
    const auto at = std::ranges::find(order, std::string_view{problem.code}, &Condition::name);
    return std::pair{problem.severity, at - order.begin()};
  });
  return own;
}

}  // namespace mainstay::doctor
