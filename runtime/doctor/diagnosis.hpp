// The result of the doctor's checks, as GET /v1/doctor returns it and the command-line tool reads
// it. The functions do no I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/doctor/findings.hpp"
#include "runtime/doctor/survey.hpp"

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
  // The name of an UnknownReason, or "no_metrics", "forbidden", "failed" or "backup_pending".
  std::string reason;
  NodeId node;
  std::string detail;
};
Unchecked unchecked_of(const Unseen& unseen);

struct FaultTolerance {
  std::uint64_t voters = 0;
  std::optional<std::uint64_t> voters_ready;  // Empty unless a leader has reported it.
};

enum class Verdict : std::uint8_t { healthy, unknown, warning, critical };
std::string_view to_string(Verdict verdict);

struct Diagnosis {
  NodeId observer;
  WallTime time;
  FaultTolerance fault_tolerance;
  std::vector<Problem> problems;  // Sorted with the most severe problem first.
  std::vector<Unchecked> unchecked;
  // The next two fields are for the alert notifier, and are not part of the JSON document.
  std::vector<StoppedWork> stopped = {};
  std::vector<std::string> expired_tokens =
      // The finding subjects of all expired tokens, including those that are no longer reported.
      {};

  // Returns `healthy` only if everything was checked and nothing worse than a note was found.
  Verdict verdict() const;
};

// Runs all checks. `evidence` is evidence_of(survey) with the cluster's stored state added.
Diagnosis diagnose(const Survey& survey, const Evidence& evidence);

json::Value to_json(const Diagnosis& diagnosis);
// Reads the findings from a document that to_json() wrote. Fails with `internal` if the document is
// not a diagnosis.
Result<std::vector<Problem>> problems_in(const json::Value& document);

// Merges a node's findings (`from_node`) into a caller's findings (`own`). The caller has queried
// the nodes directly, but has not read the stored state. Its own findings are used for the nodes
// that responded to it. The node's findings are used for the stored state and for all other nodes.
// The result is sorted by severity, and then by the position in `order`.
std::vector<Problem> merge_problems(std::vector<Problem> own, const Evidence& seen,
                                    const std::vector<Problem>& from_node,
                                    const std::vector<const Condition*>& order);

}  // namespace mainstay::doctor
