// Proves that the disk of a stopped node continues the history in a repository. A restore prefers a
// rescue to older backups and to the archived log. If the node was started from an old disk image,
// its rescue would therefore hide the writes that the image lacked.
//
// A rescue has no private key, so the proof rests on names. The name of a log file has the number
// and the term of its last entry, and the millisecond of its last write. A disk that has a write
// with that time has that write. All functions can fail with the errors of Place.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "runtime/backup/restore/rebuild_plan.hpp"
#include "runtime/store/row_export.hpp"
#include "runtime/store/stopped_log.hpp"

namespace mainstay::backup {

struct RescuedDisk {
  record::Counters counters;  // as of the last entry of its log
  // The last entry that its own backup services have archived in this repository, or 0.
  consensus::Index archived = 0;
  std::function<Result<std::optional<store::LoggedEntry>>(consensus::Index)> find_entry;
  std::function<bool(WallTime)> has_commit_at;
};

struct Continuity {
  enum class Kind : std::uint8_t {
    proven,    // A restore loses nothing through this rescue.
    diverged,  // The disk has other entries than the repository.
    unproven,  // The disk no longer has anything that could be compared.
  };
  Kind kind = Kind::proven;
  LogPoint compared = {};  // the place in the repository's history that the disk was compared with
  LogPoint end = {};       // the end of that history
};

// What a repository holds of one cluster, without earlier rescues, whose ends may be uncommitted.
Result<Archive> read_committed_history(Place& place, ClusterId cluster);

// Errors: those of RescuedDisk::find_entry.
Result<Continuity> check_continuity(const Archive& history, const RescuedDisk& disk);
// The same for the data directory `data` of a stopped node, whose export is `rows`.
Result<Continuity> compare_with_repository(Place& repository, const std::string& data,
                                           const store::RowExport& rows);

}  // namespace mainstay::backup
