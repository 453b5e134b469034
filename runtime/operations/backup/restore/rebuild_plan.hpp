// Chooses the repository files that lead to a restore point: one backup (called a set in the code)
// and the log segments after it. The functions do no I/O. They use only the file names, so they
// need no decryption key.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "runtime/operations/backup/format/segment.hpp"
#include "runtime/operations/backup/repository.hpp"

namespace mainstay::backup {

// The backups and log segments that a repository holds for one cluster.
struct Archive {
  std::vector<SetName> sets;
  std::vector<SegmentName> segments;  // In any order.
  // Files that once existed but cannot be used. They still show how far the log went.
  std::vector<SegmentName> lost = {};
  std::vector<SetName> lost_sets = {};
  // The last entry that two clusters with this ID have in common, if the catalogue records a fork.
  std::optional<consensus::Index> fork = {};
};
void sort(std::vector<SegmentName>& segments);  // Sorts the segments by their first entries.

// The requested restore point. At most one of `at`, `entry` and `before` is given. If none is
// given, the restore goes to the end of the archive.
struct Moment {
  std::optional<WallTime> at;  // A cluster time. Writes made at exactly this time are included.
  std::optional<consensus::Index> entry;  // The last log entry to include.
  // The idempotency key of an operation. The restore stops just before that operation. make_plan()
  // ignores this field, because file names do not show operations.
  std::string before;

  // Used with `at`: the first entry that is known to be later than `at`. A backup's name does not
  // show the time of its last write. The caller sets this field after it has opened a backup and
  // found it too late, so that the next plan uses an earlier backup.
  std::optional<consensus::Index> later = {};
  // Selects one history of a forked archive by the last term of that history.
  std::optional<consensus::Term> history = {};
  // Used with `at`: the current time. An entry with a later timestamp has an unreliable time.
  std::optional<WallTime> now = {};
};

// A gap in the archived log.
struct Hole {
  LogPoint until;             // The log is complete up to this point.
  consensus::Index next = 0;  // The first entry after the gap that is archived or in a backup.
  // Returns a message that describes the gap and gives the last time that can be restored.
  std::string text() const;

  bool operator==(const Hole&) const = default;
};

// A backup, and the log segments to replay after it.
struct Plan {
  SetName set;
  std::vector<SegmentName> segments;  // In log order, without gaps. They may overlap.
  // The end of the files according to their names. The restore point is at this point, or before it
  // within the last segment.
  LogPoint end;
  // The gap at which the plan ends. Set only if no restore point was given.
  std::optional<Hole> hole;
};

// Two clusters with the same ID, such as a host and its copy, have archived different logs.
struct Fork {
  consensus::Index common = 0;      // The last entry that both logs share.
  std::vector<LogPoint> histories;  // The end of each history that the archive holds.
  std::string text() const;
};
// Returns the fork in the archive, if there is one. Within one history, terms never decrease. The
// log has therefore forked if an entry of an earlier term has an index at or beyond that of an
// entry of a later term. `points` are additional entries that the files are known to hold.
std::optional<Fork> find_fork(const Archive& archive, const std::vector<LogPoint>& points = {});

// Chooses the files for a restore to `moment`. If the restore point is a time, the chosen backup
// may turn out to be later than that time. The caller then sets Moment::later and calls again.
// Fails with `conflict` if the restore point is after a fork and Moment::history is empty. Fails
// with `not_found` if no files lead to the restore point. The message then says which points are
// available.
Result<Plan> make_plan(const Archive& archive, const Moment& moment);

// Returns, in log order, the fewest segments that cover all available entries after the index
// `behind` and up to `to`. `segments` must be sorted by first entry.
std::vector<SegmentName> fewest(const std::vector<SegmentName>& segments, consensus::Index behind,
                                consensus::Index to);

// A contiguous range of the archived log.
struct Stretch {
  consensus::Index first = 0;
  LogPoint end;

  bool operator==(const Stretch&) const = default;
};
// Merges overlapping and adjacent segments into ranges, in log order. `segments` must be sorted by
// first entry.
std::vector<Stretch> stretches_of(const std::vector<SegmentName>& segments);

// Returns, for each backup in the archive, the point up to which the log continues without a gap.
// Any restore point between the backup and that point can be rebuilt.
std::vector<LogPoint> reach_of_sets(const Archive& archive);

}  // namespace mainstay::backup
