// Compares and formats the outcomes of commands, for the simulator.
#pragma once

#include <string>

#include "runtime/record/types.hpp"

namespace mainstay::harness {

// Returns whether two outcomes are equal. It ignores the error messages, and whether an outcome is
// the stored result of an earlier attempt.
inline bool same_answer(const record::Outcome& a, const record::Outcome& b) {
  return a.refused == b.refused && a.results == b.results && a.revision == b.revision &&
         a.part == b.part && a.position == b.position && a.found_version == b.found_version;
}

inline std::string describe(const record::Outcome& outcome) {
  if (outcome.refused)
    return std::string{to_string(*outcome.refused)} + " (part " +
           std::to_string(static_cast<int>(outcome.part)) + " " + std::to_string(outcome.position) +
           ", found " + std::to_string(outcome.found_version) + ") " + outcome.detail;
  std::string text = "revision " + std::to_string(outcome.revision);
  for (const record::ActionResult& result : outcome.results)
    text += " version " + std::to_string(result.version) + (result.created ? " created" : "") +
            (result.changed ? "" : " unchanged");
  return text;
}

}  // namespace mainstay::harness
