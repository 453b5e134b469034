// The state that all parts of one region simulation share: the true time, the random number
// generator, the transcript and the event counts.
#pragma once

#include <cstdint>
#include <map>
#include <ostream>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "runtime/base/random.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::sim::regions {

// Counts events by name. Each name must be a string literal.
using Tally = std::map<std::string_view, std::uint64_t>;

struct Stage {
  Stage(std::uint64_t seed, std::ostream* out) : random{seed}, transcript{out} {}

  bool chance(std::uint64_t percent) { return random.between(0, 99) < percent; }
  std::uint64_t below(std::uint64_t bound) { return random.between(0, bound - 1); }
  void count(std::string_view event) { ++tally[event]; }

  template <class... Args>
  void note(std::string_view who, fmt::format_string<Args...> format, Args&&... args) const {
    if (transcript == nullptr) return;
    *transcript << fmt::format("{:>7} {:<7} ", now.count(), who)
                << fmt::format(format, std::forward<Args>(args)...) << std::endl;
  }

  SeededRandom random;
  std::ostream* transcript;  // May be null.
  Millis now{};  // The time since the start of the run. No simulated clock shows it directly.
  bool is_stormy = true;  // True until the faults and the client requests stop.
  // Each of these flags weakens the guarantees that are checked for the rest of the run.
  bool has_take_over = false;    // The old primary may have unreplicated commits.
  bool has_lost_region = false;  // Commits were destroyed with a region.
  // The operator ended the verification after a take-over before the peer had returned.
  bool has_ended_verification = false;
  bool has_two_primaries = false;  // A careless operator may create two primaries.
  bool has_freezes = false;        // A response can be delayed for longer than the lease.
  bool has_clock_steps = false;
  bool has_old_versions = false;  // Each region switches between the served versions.
  bool has_short_window = false;  // Retention is so short that tombstones expire.
  Tally tally;
};

}  // namespace mainstay::sim::regions
