// Checks that the disk of a stopped node continues the history in a repository. The check precedes
// a rescue, which is a backup taken from such a disk. A restore prefers a rescue to older backups
// and to the archived log. If the node was started from an old disk image, a restore of its rescue
// would silently lose the archived writes that the image lacked.
//
// A rescue runs without the private key, so the check uses only file names. The name of a log file
// has the index and the term of its last entry, and the time of its last write in milliseconds. If
// the disk has a write with that time, it is taken to be the same write. All functions can fail
// with the errors of the backup storage (`Storage`).
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "runtime/operations/backup/restore/rebuild_plan.hpp"
#include "runtime/replication/store/row_export.hpp"
#include "runtime/replication/store/stopped_log.hpp"

namespace mainstay::backup {

struct RescuedDisk {
  record::Counters counters;  // The counters as of the last entry in the disk's log.
  // The last entry that the disk records as archived in this repository by its backup services, or
  // 0.
  consensus::Index archived = 0;
  // Looks up an entry in the disk's log. Returns nullopt if the log does not hold it.
  std::function<Result<std::optional<store::LoggedEntry>>(consensus::Index)> find_entry;
  // Returns true if the disk's records retain a commit with exactly this time.
  std::function<bool(WallTime)> has_commit_at;
};

struct Continuity {
  enum class Kind : std::uint8_t {
    proven,    // A restore loses no data because this backup of the disk exists.
    diverged,  // The disk's entries differ from the repository's.
    unproven,  // The disk no longer has anything that could be compared.
  };
  Kind kind = Kind::proven;
  LogPoint compared = {};  // The point in the repository's history that the disk was compared with.
  LogPoint end = {};       // The end of the repository's history.
};

// Lists the backups and log segments of a cluster. Earlier rescues are left out, because they may
// end with uncommitted entries.
Result<Archive> read_committed_history(Storage& storage, ClusterId cluster);

// Compares the disk with the history. The errors are those of RescuedDisk::find_entry.
Result<Continuity> check_continuity(const Archive& history, const RescuedDisk& disk);
// Runs check_continuity() for the data directory `data` of a stopped node. `rows` is the export of
// that directory.
Result<Continuity> compare_with_repository(Storage& repository, const std::string& data,
                                           const store::RowExport& rows);

}  // namespace mainstay::backup
