// Computes the availability of a cluster in one month, for GET /v1/sla and `mainstay sla`. The
// functions do no I/O.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "runtime/base/result.hpp"
#include "runtime/cluster/service_levels.hpp"

namespace mainstay::cluster::service_levels {

// The error budget is the downtime that the target allows, which is the length of the month divided
// by `budget_divisor`.
inline constexpr const char* target_percent = "99.99";
inline constexpr int budget_divisor = 10'000;

// A calendar month in UTC.
struct Month {
  std::string name;  // For example "2026-12".
  Span span;
};
std::optional<Month> month_of(const std::string& name);
std::optional<Month> month_at(WallTime time);

struct Clocks {
  std::optional<WallTime> now;  // The cluster time, if it is known.
  std::vector<Span>
      // Periods with unreliable timestamps. A period that has not ended has WallTime::max() as its
      // end.
      uncertain;
};
// Reads the result of GET /v1/cluster/time.
Clocks clocks_of(const json::Value& status);

struct Outage {
  Span span;
  bool uncertain = false;  // The clocks were wrong at that time.
};

struct Report {
  Month month;
  // The part of the month for which there are measurements.
  Span measured;
  WallTime::duration down{};
  std::vector<Outage> outages;
  // The measurements end well before the current time, or before the end of a past month.
  bool stale = false;
  // The parts of `measured` in which the other region had taken over from this one while this one
  // was down. They count neither as available nor as down.
  std::vector<Span> taken_over = {};
};

// Builds the report for one month. `served` holds the periods in which the cluster was recorded as
// available, and each gap between them is an outage. An outage ends at a time in `take_overs`.
// `now` is the time on the caller's own clock. Fails with `not_found` if nothing was measured in
// that month, and with `conflict` if the cluster's clocks are wrong.
Result<Report> report_of(const Month& month, std::vector<Span> served, const Clocks& clocks,
                         WallTime now, const std::vector<WallTime>& take_overs = {});

json::Value to_value(const Report& report, std::string (*format_time)(WallTime));
// Adds the error budget of the whole month, the remaining budget, and the `stale` flag to `object`.
void add_budget(json::Value& object, const Report& report);

}  // namespace mainstay::cluster::service_levels
