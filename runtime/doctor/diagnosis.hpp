// The result of doctor's checks, as GET /v1/doctor returns it and the tool reads it. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/doctor/findings.hpp"
#include "runtime/doctor/survey.hpp"

namespace mainstay::doctor {

// A finding with the texts of its condition. It may come from a release with other conditions.
struct Problem {
  std::string code;
  Severity severity = Severity::warning;
  std::string subject;
  json::Value params = json::Value::object();
  std::string meaning, evidence, risk, fix, runbook;
};
Problem problem_of(const Finding& finding);

// Something that could not be judged.
struct Unchecked {
  std::string what;
  std::string reason;  // An UnknownReason, "no_metrics", "forbidden" or "failed".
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
  std::vector<Problem> problems;  // The worst first.
  std::vector<Unchecked> unchecked;
  // The next two are for the notifier, and are not part of the document.
  std::vector<StoppedWork> stopped = {};
  std::vector<std::string> expired_tokens =
      {};  // Their subjects, also after the finding has ended.

  // It is `healthy` only if everything was checked, and nothing worse than a note was found.
  Verdict verdict() const;
};

// `evidence` is evidence_of(survey), plus the cluster's stored state.
Diagnosis diagnose(const Survey& survey, const Evidence& evidence);

json::Value to_json(const Diagnosis& diagnosis);
// Reads the findings of such a document. Errors: internal (it is not a diagnosis).
Result<std::vector<Problem>> problems_in(const json::Value& document);

// Combines a node's findings with those of a caller that has queried the nodes itself, but has not
// read the stored state. What the caller saw directly counts for the nodes that answered it. The
// node's findings count for the stored state and for all other nodes. The result is sorted by
// severity, and then as in `order`.
std::vector<Problem> merge_problems(std::vector<Problem> own, const Evidence& seen,
                                    const std::vector<Problem>& from_node,
                                    const std::vector<const Condition*>& order);

}  // namespace mainstay::doctor
