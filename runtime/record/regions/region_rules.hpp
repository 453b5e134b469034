// Computes how each region command changes the state of a pair of regions. All functions are pure.
// This header is private to this directory.
//
// The state consists of the pairing and the homes. A home is a region's right to write to a
// collection, and the region with the default home is the primary. A region can use its homes only
// while it has a lease. A merge applies a page, which is a batch of commits from the other region
// (the peer).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "runtime/record/needs_space.hpp"
#include "runtime/record/regions/region_state.hpp"

namespace mainstay::record {

// The key of a region command's first action names the command. The action's value holds the
// parameters.
namespace region_verb {
inline constexpr const char* pair = "pair";
inline constexpr const char* join = "join";
inline constexpr const char* remove = "remove";
inline constexpr const char* unpair_copy = "unpair-copy";
inline constexpr const char* merge = merge_verb;
inline constexpr const char* merge_nothing = "merge-nothing";  // Merges a page without commits.
inline constexpr const char* heartbeat = "heartbeat";
inline constexpr const char* resume = "resume";
inline constexpr const char* move_home = "move-home";
inline constexpr const char* hand_over = "hand-over";
inline constexpr const char* take_over = "take-over";
inline constexpr const char* pause = "pause";
inline constexpr const char* set_times = "set-times";
}  // namespace region_verb

inline bool carries_page(const Command& command) {
  return command.kind == CommandKind::region && !command.actions.empty() &&
         (command.actions[0].key == region_verb::merge ||
          command.actions[0].key == region_verb::merge_nothing);
}

// The time and revision of the commit that will store the new state.
struct RegionMoment {
  // The log entry's time, which advances even if `stamp` stands still after the clocks went back.
  std::uint64_t millis = 0;
  bool is_confirmed = true;  // Whether a majority of the clocks has confirmed the time.
  HlcStamp stamp;
  Revision revision = 0;
  ClusterVersion version = region_times_version;
};

// Returns the state after any command other than a merge. An error rejects the command.
Result<RegionState> after_command(const StateReader& view, RegionState state,
                                  const Command& command, const RegionMoment& now);

// The result of merging a page, or a part of it.
struct Merged {
  // The peer's revision up to which its commits were merged.
  Revision position = 0;
  // The newest timestamp of the merged versions, excluding timestamps later than the peer's clock.
  HlcStamp newest_stamp;
  bool has_default_home = false;  // Whether the merge replaced the default home.
};
// Returns the state after a merge. `state` must already contain the merged homes.
RegionState after_page(const StateReader& view, RegionState state, const Page& page,
                       const Merged& merged, const RegionMoment& now);

// Checks that this region holds the home of `collection` and has a valid lease. `deed` describes
// the attempted action for the error message, as in "cannot hand over". Errors: wrong_region.
Result<void> check_holder(const RegionState& state, std::string_view collection,
                          const RegionMoment& now, std::string_view deed);

}  // namespace mainstay::record
