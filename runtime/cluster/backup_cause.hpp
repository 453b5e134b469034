// Why a backup service does not protect the cluster. Decisions use this code, and never the text of
// the problem. Pure.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

#include "runtime/base/json.hpp"
#include "runtime/base/time_text.hpp"

namespace mainstay::cluster::backups {

enum class Cause : std::uint8_t {
  none,
  // The service reports these.
  repository_error,     // A call has failed or hangs. It may succeed when it is repeated.
  repository_wrong,     // It was emptied or replaced, or another service writes to it.
  repository_diverged,  // It holds writes that are not part of this cluster's history.
  files_lost,           // The service is saving the data again.
  definitions_differ,
  // exposure_of() finds these.
  not_running,
  not_confirmed,
  late,
  stale,
};
inline constexpr std::array<std::string_view, 10> cause_names{"none",
                                                              "repository_error",
                                                              "repository_wrong",
                                                              "repository_diverged",
                                                              "files_lost",
                                                              "definitions_differ",
                                                              "not_running",
                                                              "not_confirmed",
                                                              "late",
                                                              "stale"};

// The field "problem_cause" of the service's row. An older release keeps fields that it does not
// know, so the code counts only while `since` equals the row's "problem_since".
inline json::Value stored_cause(Cause cause, WallTime since) {
  const std::string_view name = cause_names.at(static_cast<std::size_t>(cause));
  return json::Value::object({{"code", json::Value::string(std::string{name})},
                              {"since", json::Value::string(time_text(since))}});
}

}  // namespace mainstay::cluster::backups
