// Finds the position of a wall-clock time in the archived log. Timestamps in the log go backwards
// where the cluster recovered from wrong clocks. A time that cannot be located reliably is
// rejected. The functions do no I/O.
#pragma once

#include "runtime/operations/backup/restore/rebuild_plan.hpp"
#include "runtime/record/time_state.hpp"

namespace mainstay::backup {

// Returns the index of the last entry that is no later than `at`, judging by the end times in the
// segment file names. Returns 0 if there is none. All entries before that entry also count as no
// later than `at`, even if a wrong clock gave them later timestamps.
consensus::Index last_entry_by(const Archive& archive, WallTime at);

// Returns the position of the first entry in `segment` that is later than `*moment.at`, or the
// number of entries if there is none. The search starts at position `from`. `before` is the cluster
// time just before that position. Errors: conflict (the timestamp of the found entry is not
// reliable), corrupt, wrong_version.
Result<std::size_t> first_entry_after(const Archive& archive, const Segment& segment,
                                      std::size_t from, WallTime before, const Moment& moment);

// Fails with `conflict` if `at` lies in a period whose timestamps are not reliable.
Result<void> check_time_is_certain(const record::TimeState& state, WallTime at);

// Returns the error for a time that cannot be located in the log.
Failure time_is_uncertain(WallTime at);

}  // namespace mainstay::backup
