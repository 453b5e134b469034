// The health history that a node keeps across restarts: its recent crashes, the times at which
// background work stopped, and the alerts that were sent. The class does no I/O and is not
// thread-safe. It is saved as this JSON text:
//
//   {"running": bool, "crashes": [{"time_ms"}], "stopped": {subject: time_ms}, "sent": alerts}
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/operations/doctor/alert_status.hpp"
#include "runtime/operations/doctor/evidence.hpp"

namespace mainstay::alerts {

inline constexpr std::chrono::days past_faults_kept{1};

class Memory {
 public:
  // `text` is the last result of text() in the previous process. Any other text gives an empty
  // history. If the text still has "running" set, the previous process counts as crashed.
  Memory(std::string_view text, WallTime now);

  // Records the adapters and services that the doctor (the node's health check) has found stopped.
  // Call it only after a complete run of the checks.
  void observe(const std::vector<doctor::StoppedWork>& stopped, WallTime now);
  // Adds the number of recent crashes and the stop times to `status`.
  void add_to(doctor::AlertStatus& status, WallTime now) const;
  // Returns the sent alerts that the previous process saved (its Tracker::shared()). Later calls
  // return null.
  json::Value take_sent();

  // Returns the JSON text to save. `sent` is the current record of sent alerts. Until take_sent()
  // has been called, the previous process's record is saved instead.
  std::string text(const json::Value& sent, bool is_running) const;

 private:
  // Maps the subject of stopped work to the Unix time in milliseconds at which it stopped. The time
  // is 0 if the work's definition was removed before this node's first check.
  using Stops = std::map<std::string, std::uint64_t>;

  std::vector<std::uint64_t> crashes_ms_;
  std::optional<Stops> stops_;       // It has no value until the node's first check.
  std::optional<WallTime> checked_;  // The time of the last check in this process.
  json::Value sent_;
};

}  // namespace mainstay::alerts
