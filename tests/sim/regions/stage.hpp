// What all parts of one simulated run share: real time, the random numbers, the transcript, and
// counts of what has happened.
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

// How often each kind of event has happened, by a name that is a string literal.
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
  std::ostream* transcript;  // may be null
  Millis now{};              // since the start of the run; no simulated clock shows it directly
  bool is_stormy = true;     // false once faults and clients have stopped
  // Each of these weakens the promises for the rest of the run.
  bool has_take_over = false;      // commits may have been left behind
  bool has_lost_region = false;    // commits were destroyed
  bool has_ended_doubt = false;    // by the operator, before the peer had returned
  bool has_two_primaries = false;  // the operator is careless
  bool has_freezes = false;        // an answer can wait for longer than the lease
  bool has_clock_steps = false;
  bool has_old_versions = false;  // each region goes back and forth between two cluster versions
  bool has_short_window = false;  // so deleted records are forgotten
  Tally tally;
};

}  // namespace mainstay::sim::regions
