// What a node remembers about its health from one process to the next. Pure; one thread.
//
//   text = {"running": bool, "crashes": [{"time_ms"}], "stopped": {subject: time_ms}, "sent": alerts}
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/doctor/alert_status.hpp"
#include "runtime/doctor/evidence.hpp"

namespace mainstay::alerts {

inline constexpr std::chrono::days past_faults_kept{1};

class Memory {
 public:
  // `text` is the previous process's last result of text(). Anything else gives an empty memory.
  Memory(std::string_view text, WallTime now);

  // Takes the result of a complete check.
  void observe(const std::vector<doctor::StoppedWork>& stopped, WallTime now);
  void add_to(doctor::AlertStatus& status, WallTime now) const;
  // Returns the previous process's Tracker::shared() once, and null afterwards.
  json::Value take_sent();

  std::string text(const json::Value& sent, bool is_running) const;

 private:
  // Unix times by subject. 0 stands for work that was removed before this node's first check.
  using Stops = std::map<std::string, std::uint64_t>;

  std::vector<std::uint64_t> crashes_ms_;
  std::optional<Stops> stops_;       // It is empty until the node's first check.
  std::optional<WallTime> checked_;  // The last check of this process.
  json::Value sent_;
};

}  // namespace mainstay::alerts
