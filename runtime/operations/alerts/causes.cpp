#include "runtime/operations/alerts/causes.hpp"

#include <algorithm>
#include <bit>
#include <span>
#include <string_view>

#include "runtime/base/json_members.hpp"
#include "runtime/cluster/placement/shards.hpp"

namespace mainstay::alerts {

namespace {

using doctor::Problem;

// A row of a table of related findings. `first` and `second` are space-separated lists of finding
// codes. The row applies to a finding from each list if both have the same subject, or if the
// finding from `first` is about the entire cluster.
struct Relation {
  std::string_view first, second;
};

constexpr Relation causes_and_effects[] = {
    {"no-quorum majority-lost", "unreachable-node not-ready writes-unknown zone-down"},
    {"no-leader", "not-ready writes-unknown"},
    {"disk-low stuck-peer learner-stuck not-a-member apply-lag lost-writes log-conflict",
     "not-ready"},
    {"disk-full-soon", "disk-filling"},
    {"lasting-overload", "queue-saturated"},
    {"adapter-without-node heartbeat-overdue counterpart-left-alone",
     "heartbeat-overdue counterpart-left-alone lane-stuck reconciliation-old"},
    {"work-stopped", "lane-stuck reconciliation-old service-lagging"},
    {"declaration-missing", "lane-stuck"},
    {"program-cannot-start", "service-stuck service-lagging"},
    {"region-taken-over", "region-link-down region-lag region-unacknowledged"},
    {"backup-stands-still backup-diverged", "backup-overdue"},
    {"region-link-down region-link-stopped", "region-lag region-unacknowledged"},
};

// The codes of the findings that can be observed only while their adapter or service is running.
constexpr std::string_view needs_running_work =
    "adapter-without-node lane-stuck heartbeat-overdue counterpart-left-alone files-unread "
    "files-uncollected reconciliation-old service-stuck service-lagging verification-waits "
    "work-stopped node-cannot-run";

// A finding in the first list can replace a finding in the second list, although the earlier
// problem has not been solved.
constexpr Relation successors_and_predecessors[] = {
    {"adapter-quarantined service-quarantined", needs_running_work},
    {"service-stuck", "service-lagging work-stopped"},
    {"heartbeat-overdue counterpart-left-alone", "node-cannot-run"},
    {"backup-gone", "backup-missing backup-stands-still backup-overdue backup-diverged"},
    {"region-link-paused", "region-link-down region-link-stopped region-unacknowledged"},
};

// Returns whether `code` is one of the space-separated words in `codes`. The first search only
// avoids building strings in the common case.
bool lists(std::string_view codes, const std::string& code) {
  return codes.find(code) != std::string_view::npos &&
         (" " + std::string{codes} + " ").find(" " + code + " ") != std::string::npos;
}

// Returns the finding's subject without a shard number, so that all shards of an actor kind count
// as one subject. Likewise, a missing setting counts as its adapter.
std::string whole_subject(const Problem& problem) {
  if (problem.code == "declaration-missing") return "adapter " + text_of(problem.params, "adapter");
  return problem.subject.starts_with("service ") ? placement::definition_name(problem.subject)
                                                 : problem.subject;
}

bool are_related(std::span<const Relation> relations, const Problem& first, const Problem& second) {
  return (first.subject == "cluster" || whole_subject(first) == whole_subject(second)) &&
         std::ranges::any_of(relations, [&](const Relation& one) {
           return lists(one.first, first.code) && lists(one.second, second.code);
         });
}

// Returns whether two findings are duplicates. Every node reports a problem with a file that all
// nodes have, and every shard reports a problem of its actor kind.
bool is_same_finding(const Problem& one, const Problem& other) {
  if (one.code != other.code) return false;
  // Two shards' findings are duplicates only if they have no count, because each shard's count can
  // grow separately.
  if (one.subject.starts_with("service "))
    return extent_of(other) == 0 && whole_subject(one) == whole_subject(other);
  if (lists("actor-restarting alerts-invalid", one.code))
    return !one.evidence.empty() && one.evidence == other.evidence;
  // The remaining case is the expiry of the same CA or API certificate.
  const std::string kind = text_of(one.params, "certificate");
  return (kind == "ca" || kind == "api") && kind == text_of(other.params, "certificate") &&
         text_of(one.params, "expires") == text_of(other.params, "expires");
}

// Returns whether `part` reports that an internal component of the failing service keeps
// restarting. The parameter `actor` names that component as SERVICE/COMPONENT.
bool is_failing_part(const Problem& service, const Problem& part) {
  if (part.code != "actor-restarting" ||
      !lists("program-cannot-start service-stuck service-quarantined", service.code))
    return false;
  const std::string actor = text_of(part.params, "actor");
  return whole_subject(service) ==
         "service " + placement::definition_name(actor.substr(0, actor.find('/')));
}

// Returns whether the current finding `next` may be hiding the earlier finding `problem`.
bool takes_place_of(const Problem& next, const Problem& problem) {
  // If a different node is down, the cluster still cannot tolerate another failure.
  if (problem.code == "one-failure-from-no-quorum" && next.code == problem.code) return true;
  if (next.code == "drill-gone" && problem.subject == "drill " + text_of(next.params, "service"))
    return true;
  // A critical finding replaces a finding with the same code prefix, as disk-low replaces
  // disk-filling.
  if (next.severity == doctor::Severity::critical && next.subject == problem.subject &&
      next.code.starts_with(problem.code.substr(0, problem.code.find('-'))))
    return true;
  return explains(next, problem) || are_related(successors_and_predecessors, next, problem);
}

}  // namespace

bool explains(const Problem& cause, const Problem& effect) {
  // If the previous program is still running, the failed update does not explain any other problem.
  if (cause.code == "program-cannot-start" && !flag_at(cause.params, "stopped")) return false;
  return are_related(causes_and_effects, cause, effect) || is_same_finding(cause, effect) ||
         is_failing_part(cause, effect);
}

bool conceals(const doctor::Diagnosis& diagnosis, const Problem& problem) {
  if (lists(needs_running_work, problem.code) &&
      std::ranges::count(diagnosis.stopped, whole_subject(problem),
                         &doctor::StoppedWork::subject) != 0)
    return true;
  return std::ranges::count(diagnosis.expired_tokens, problem.subject) != 0 ||
         std::ranges::any_of(diagnosis.problems, [&problem](const Problem& next) {
           return takes_place_of(next, problem);
         });
}

std::uint64_t extent_of(const Problem& problem) {
  // These findings count events since the previous check, so their counts do not measure growth.
  if (lists("writes-unknown strangers-at-the-door wrong-cluster", problem.code)) return 0;
  // Every ordinary document adds a file while the external system collects none.
  if (problem.code == "files-uncollected") return 0;
  // A later repair has a later time, and so counts as a worsening.
  if (problem.code == "node-repaired") return number_at(problem.params, "time_ms");
  // A backlog grows with every ordinary document, so it counts as worse only when it doubles.
  if (problem.params.find("pending") != nullptr)
    return static_cast<std::uint64_t>(std::bit_width(number_at(problem.params, "pending")));
  // A finding has only some of these parameters, and the missing ones add 0.
  return number_at(problem.params, "count") + items_at(problem.params, "down").size() +
         (flag_at(problem.params, "stopped") ? 1 : 0);
}

bool needs_current_records(const std::string& code) {
  for (const auto part :
       {doctor::flow_conditions(), doctor::service_conditions(), doctor::work_conditions(),
        doctor::backup_conditions(), doctor::region_conditions(), doctor::token_conditions(),
        doctor::setup_conditions()})
    if (std::ranges::count(part, code, &doctor::Condition::name) != 0) return true;
  return code == "not-a-member";
}

}  // namespace mainstay::alerts
