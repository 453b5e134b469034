// Finds a time in the archived log, whose times go back where the cluster recovered from wrong
// clocks. A time that cannot be placed reliably is refused. Pure.
#pragma once

#include "runtime/backup/restore/rebuild_plan.hpp"
#include "runtime/record/time_state.hpp"

namespace mainstay::backup {

// The last entry that the names of the segments show to be no later than `at`, or 0. All entries
// before it are earlier too, whatever their timestamps say.
consensus::Index last_entry_by(const Archive& archive, WallTime at);

// The position of the first entry of the segment that is later than `*moment.at`, or the number of
// entries if none is. The search starts at position `from`, before which the time was `before`.
// Errors: conflict (that entry's timestamp is not reliable), corrupt, wrong_version.
Result<std::size_t> first_entry_after(const Archive& archive, const Segment& segment,
                                      std::size_t from, WallTime before, const Moment& moment);

// Errors: conflict (`at` lies in a period whose timestamps are not reliable).
Result<void> check_time_is_certain(const record::TimeState& state, WallTime at);

// The error for a time that cannot be placed.
Failure time_is_uncertain(WallTime at);

}  // namespace mainstay::backup
