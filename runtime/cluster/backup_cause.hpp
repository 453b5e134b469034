// Lists the reasons why a backup service may fail to protect the cluster. Program logic must use
// these codes, never the text of the problem.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

#include "runtime/base/json.hpp"
#include "runtime/base/time_text.hpp"

namespace mainstay::cluster::backups {

enum class Cause : std::uint8_t {
  none,
  // The backup service itself reports the following causes.
  repository_error,     // A call to the repository failed or hangs. A retry may succeed.
  repository_missing,   // The repository's directory or bucket does not exist.
  repository_wrong,     // The repository was emptied or replaced, or another service writes to it.
  repository_diverged,  // The repository holds writes that are not part of this cluster's history.
  files_lost,           // Files are missing or damaged, and the service is saving the data again.
  // The nodes have different definition files for the service.
  definitions_differ,
  // exposure_of() derives the following causes from the service's state and its last report.
  not_running,
  // The service has not reported a restorable backup or revision yet.
  not_confirmed,
  // Some writes have been unsaved for more than a minute.
  late,
  // The information about the service may be out of date.
  stale,
  // The last restore drill of the repository failed.
  drill_failed,
};
inline constexpr std::array<std::string_view, 12> cause_names{"none",
                                                              "repository_error",
                                                              "repository_missing",
                                                              "repository_wrong",
                                                              "repository_diverged",
                                                              "files_lost",
                                                              "definitions_differ",
                                                              "not_running",
                                                              "not_confirmed",
                                                              "late",
                                                              "stale",
                                                              "drill_failed"};

// Returns the JSON that the backup service's status row stores as "problem_cause": the code of the
// cause, and the time `since` at which the problem began.
//
// The row also has the field "problem_since". An older release that reports another problem updates
// that field but leaves "problem_cause" unchanged. The code is therefore valid only while `since`
// equals "problem_since".
inline json::Value stored_cause(Cause cause, WallTime since) {
  const std::string_view name = cause_names.at(static_cast<std::size_t>(cause));
  return json::Value::object({{"code", json::Value::string(std::string{name})},
                              {"since", json::Value::string(time_text(since))}});
}

}  // namespace mainstay::cluster::backups
