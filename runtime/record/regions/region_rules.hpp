// What each region command makes of the pairing and the homes. Pure, and private to this folder.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "runtime/record/needs_space.hpp"
#include "runtime/record/regions/region_state.hpp"

namespace mainstay::record {

// The key of a region command's first action, whose value holds the parameters.
namespace region_verb {
inline constexpr const char* pair = "pair";
inline constexpr const char* join = "join";
inline constexpr const char* remove = "remove";
inline constexpr const char* unpair_copy = "unpair-copy";
inline constexpr const char* merge = merge_verb;
inline constexpr const char* merge_nothing = "merge-nothing";  // a page without commits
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

// The commit that will store the new state.
struct RegionMoment {
  std::uint64_t millis =
      0;  // the time of the log entry, which goes on while timestamps stand still
  bool is_confirmed = true;  // by a majority of the clocks
  HlcStamp stamp;
  Revision revision = 0;
  ClusterVersion version = region_times_version;
};

// The state after any command that carries no page. Errors are rejections of the command.
Result<RegionState> after_command(const StateReader& view, RegionState state,
                                  const Command& command, const RegionMoment& now);

// How much of a page was merged.
struct Merged {
  Revision position = 0;
  HlcStamp newest_stamp;  // of its versions, except those that are dated after the peer's clock
  bool has_default_home = false;  // that record was among the winners
};
// `state` has the merged homes already.
RegionState after_page(const StateReader& view, RegionState state, const Page& page,
                       const Merged& merged, const RegionMoment& now);

// Whether this region may act on the home of `collection`. `deed` completes "cannot …".
// Errors: wrong_region.
Result<void> check_holder(const RegionState& state, std::string_view collection,
                          const RegionMoment& now, std::string_view deed);

}  // namespace mainstay::record
