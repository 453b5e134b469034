// Detects the events of a pair of regions by comparing successive states of the pair.
#pragma once

#include <optional>

#include "runtime/operations/events/event_log.hpp"
#include "runtime/operations/region/status.hpp"

namespace mainstay::events {

// Only one thread may use this class.
class RegionWatch {
 public:
  // New conflicts are reported together, at most once per this interval.
  static constexpr Millis conflicts_reported_every{30'000};

  // Returns the events since the last call. The first call returns none. `taken` is the last
  // take-over by either region. In a take-over, one region assumes the other's rights to write to
  // collections, which are called "homes".
  Events observe(region::Status status, const record::TakeOver& taken, WallTime now);

 private:
  void watch_link(const region::Status& status);
  void watch_conflicts(const region::Status& status);
  Event& add(const char* code, Severity severity, const std::string& peer, std::string message);

  // The status and the last take-over at the previous call.
  std::optional<region::Status> known_;
  record::TakeOver taken_;
  std::uint64_t conflicts_unreported_ = 0;
  WallTime conflicts_reported_;
  WallTime now_;
  Events found_;
};

}  // namespace mainstay::events
