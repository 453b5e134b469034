// Checks whether a history of reads and conditional writes of one record is linearizable. It is if
// some order explains all results, with each call taking effect at one moment between its start and
// its response. A call without a response may have taken effect once, at any time after its start,
// or never.
//
// The search follows Wing and Gong ("Testing and verifying concurrent objects", 1993), with the
// cache of visited configurations from Lowe (2017).
#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <vector>

namespace mainstay::linearizability {

inline constexpr std::uint64_t never = std::numeric_limits<std::uint64_t>::max();

// One call on one record. Values are small numbers that the workload makes unique. The value 0
// means that the record is absent.
struct Call {
  enum class Kind : std::uint8_t { read, put, remove };
  // The condition of a write.
  enum class Demand : std::uint8_t { none, version_is, must_exist, must_be_absent };
  enum class Answer : std::uint8_t {
    none,  // The call timed out, so its outcome is unknown.
    // For a read, `version` and `value` are the result. For a write, `version` is the new version.
    done,
    refused,  // The condition (`demand`) did not hold. `version` is the version that was found.
  };

  Kind kind = Kind::read;
  Demand demand = Demand::none;
  std::uint64_t demanded_version = 0;
  std::uint64_t value = 0;  // The value that a put wrote, or that a read returned.
  // The times at which the call started and its response arrived.
  std::uint64_t called = 0;
  std::uint64_t answered = never;
  Answer answer = Answer::none;
  std::uint64_t version = 0;
  std::string label;  // A description for error reports.
};

struct Judgement {
  enum class Verdict : std::uint8_t { linearizable, violated, undecided };
  Verdict verdict = Verdict::linearizable;
  std::string
      explanation;  // For a violation, the longest valid order and the calls that cannot follow it.
};

// Checks the history. If the search needs more than `steps_max` steps, the verdict is `undecided`.
Judgement judge(std::vector<Call> calls, std::uint64_t steps_max = 2'000'000);

std::string to_string(const Call& call);

}  // namespace mainstay::linearizability
