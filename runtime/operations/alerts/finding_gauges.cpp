#include "runtime/operations/alerts/finding_gauges.hpp"

#include <utility>

#include "runtime/base/metrics/families.hpp"
#include "runtime/operations/alerts/causes.hpp"

namespace mainstay::alerts {

namespace {

// Returns the finding's subject without the name of a token or collection. Those names must stay
// secret, and the metrics may be readable without authentication.
std::string public_subject(const doctor::Problem& problem) {
  if (problem.subject.starts_with("token ")) return "token " + text_of(problem.params, "id");
  return problem.subject.starts_with("collection ") ? "collection" : problem.subject;
}

}  // namespace

void FindingGauges::show(const Reading& reading, metrics::Registry& registry) {
  auto ended = std::exchange(shown_, {});
  for (const doctor::Problem& problem : reading.diagnosis.problems)
    // A node that is catching up omits the findings that depend on up-to-date records.
    if (reading.is_current || !needs_current_records(problem.code))
      shown_.insert(
          {problem.code, std::string{to_string(problem.severity)}, public_subject(problem)});
  for (const auto& labels : shown_)
    if (ended.erase(labels) == 0)
      metrics::finding(registry, labels[0], labels[1], labels[2]).set(1);
  for (const auto& [code, severity, subject] : ended)
    metrics::finding.remove(registry, code, severity, subject);
}

}  // namespace mainstay::alerts
