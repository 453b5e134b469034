// The result of the doctor's checks, as GET /v1/doctor returns it and the command-line tool reads
// it. The functions do no I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/operations/doctor/findings.hpp"
#include "runtime/operations/doctor/survey.hpp"

namespace mainstay::doctor {

// A finding together with the descriptions of its condition (the check that produced it). It holds
// copies of these texts, because it may come from another release with other conditions.
struct Problem {
  std::string code;
  Severity severity = Severity::warning;
  std::string subject;
  json::Value params = json::Value::object();
  std::string meaning, evidence, risk, fix, runbook;
};
Problem problem_of(const Finding& finding);

// A node or a piece of data that the doctor could not check.
struct Unchecked {
  std::string what;
  // Why it was not checked. For a node, this is "no_link", "silent" or "no_metrics".
  // For data, it is "forbidden", "failed" or "backup_pending".
  std::string reason;
  NodeId node;
  std::string detail;
};
Unchecked unchecked_of(const Unseen& unseen);

struct FaultTolerance {
  std::uint64_t voters = 0;
  std::optional<std::uint64_t> voters_ready;  // Empty unless a leader has reported it.
  std::uint64_t voters_draining = 0;          // They are not ready, but count toward the quorum.
};

enum class Verdict : std::uint8_t { healthy, unknown, paused, warning, critical };
std::string_view to_string(Verdict verdict);
// Judges the findings alone, so the result is never `unknown`. A pause is only a note, because
// somebody has asked for it and needs no alert. Work waits nevertheless, so it is not `healthy`.
Verdict verdict_of(const std::vector<Problem>& problems);

struct Diagnosis {
  NodeId observer;
  WallTime time;
  FaultTolerance fault_tolerance;
  std::vector<Problem> problems;  // Sorted with the most severe problem first.
  std::vector<Unchecked> unchecked;
  // The next two fields are for the alert notifier, and are not part of the JSON document.
  std::vector<StoppedWork> stopped = {};
  // The subjects ("token NAME") of all expired tokens, including tokens that expired too long ago
  // to be reported.
  std::vector<std::string> expired_tokens = {};

  // Returns true if a leader reports a quorum, and at least one of its voters is ready for clients.
  bool is_serving() const;
  // Returns `healthy` only if everything was checked, and verdict_of() agrees.
  Verdict verdict() const;
};

// Runs all checks. `survey` holds the latest report of each node, as the calling node has received
// them. `evidence` is evidence_of(survey) with the cluster's stored state added.
Diagnosis diagnose(const Survey& survey, const Evidence& evidence);

json::Value to_json(const Diagnosis& diagnosis);
// Reads the findings from a document that to_json() wrote. Fails with `internal` if the document is
// not a diagnosis.
Result<std::vector<Problem>> problems_in(const json::Value& document);

// Merges the findings of the command-line tool with those of a node.
//
// The tool queries the nodes directly. `seen` is the evidence that it has collected, and `own`
// holds its findings. The tool does not read the cluster's stored state, such as adapters and
// backups. `from_node` holds the findings of one node, which has read that state.
//
// All findings in `own` are kept. A finding in `from_node` is added if only a node can make that
// check, or if it concerns a node that did not respond to the tool. Duplicates are left out. The
// result is sorted by severity, and then by the position of the condition in `order`.
std::vector<Problem> merge_problems(std::vector<Problem> own, const Evidence& seen,
                                    const std::vector<Problem>& from_node,
                                    const std::vector<const Condition*>& order);

}  // namespace mainstay::doctor
