// Determines what a backup repository can restore, without a private key. It reads the file
// listings and the "catalogue", which consists of the unencrypted files that describe the backups
// and the archived log. The backup service and the commands verify, prune and restore all use it.
// All functions can fail with the errors of Storage, the backup storage.
//
// The decisions are left to the restore planner (rebuild_plan.hpp). Its make_plan() takes an
// Archive, which lists one cluster's backups and log files, and returns the Plan for a restore. A
// Hole is a gap in the archived log.
//
// A "set" is one backup. A "segment" is one file of the archived log, and its "receipt" is the
// catalogue file with its size and checksum. A "rescue" is a backup made from a stopped node's
// disk. A "fork" is the point after which two clusters with the same ID have archived different
// logs.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "runtime/operations/backup/format/catalogue.hpp"
#include "runtime/operations/backup/lineage.hpp"
#include "runtime/operations/backup/restore/rebuild_plan.hpp"

namespace mainstay::backup {

// --- One file ---

// Reads a whole file, and describes how it differs from the size and checksum that were recorded
// for it. Returns "" if it is intact. Additional error: not_found if there is no such file.
Result<std::string> read_back(Storage& storage, const std::string& path, const FileEntry& expected);
// Reads back a file that was just uploaded. Additional error: corrupt if it differs or is missing.
Result<void> confirm_upload(Storage& storage, const std::string& path, const FileEntry& expected);

// --- One backup ---

enum class Depth : std::uint8_t { sizes, checksums };

struct SetCheck {
  std::optional<SetContents> contents;  // It is unset if an older release made the backup.
  std::string damage;                   // The description of the damage, or "" if none was found.
  // True if all files, including those of its full backup, were found to match the catalogue.
  bool is_proven = false;
};
// Compares the files of the backup, and of its full backup if it is differential, with the
// catalogue. `depth` selects whether only their sizes or also their checksums are compared.
Result<SetCheck> check_set(Storage& storage, const SetName& set, Depth depth);

// Returns true if the log segment matches the size and checksum that the catalogue records for it
// (its "receipt"). Returns false if there is no receipt. This reads the whole file.
Result<bool> is_proven(Storage& storage, const SegmentName& segment);

// Like confirm_upload(), but also removes a segment that was stored wrongly.
Result<void> confirm_stored(Storage& storage, const SegmentName& segment, const FileEntry& file);

// --- One cluster ---

// Adds two facts from the backup catalogue to `archive`. One is the point at which two clusters
// began to archive different logs ("fork"), if any. The other is the last log segment whose size
// and checksum are recorded.
Result<void> add_catalogue(Storage& storage, ClusterId cluster, Archive& archive);
// Returns an Archive with the given backups, all log segments and the catalogue's information.
Result<Archive> read_archive(Storage& storage, ClusterId cluster, std::vector<SetName> sets);
// Like read_archive(), but it lists only the days that a restore of the latest state needs.
Result<Archive> read_recent_archive(Storage& storage, ClusterId cluster, std::vector<SetName> sets);
// Returns the gaps that interrupt the archived log after any of the backups, in order.
Result<std::vector<Hole>> find_gaps(Storage& storage, const Archive& archive);

// The backup that a restore would start from, according to the backup service.
struct Base {
  std::optional<SetName> set;  // The newest backup that a service made, if it is usable.
  std::string damage;  // The reason why that backup is unusable, if files are missing or damaged.
  // True if that backup is encrypted for other public keys than the requested ones.
  bool has_other_keys = false;
  std::optional<Hole> gap;  // The gap in the log after that backup, if any.
};
// Finds the newest of `sets` that a backup service made, and checks it. That backup is usable if it
// is complete and is encrypted for exactly the public keys in `recipients`.
Result<Base> find_base(Storage& storage, std::vector<SetName> sets,
                       const std::vector<std::string>& recipients);
// Lists the segments after the entry `after`, up to the entry `head` or the end of the log. The
// folders of earlier days are read only if a part of that range is missing. Without `after`, only
// the segment with `head` is needed. `sizes` receives the sizes of the listed files.
Result<std::vector<SegmentName>> list_log_since(Storage& storage, ClusterId cluster,
                                                std::optional<consensus::Index> after,
                                                consensus::Index head, SegmentSizes& sizes);

// Detects segments that were truncated or extended. It remembers the expected sizes between calls.
class SizeCheck {
 public:
  void note_written(const SegmentName& segment, std::uint64_t bytes) {
    known_[segment.text()] = bytes;
  }
  // Returns a description of a log segment after the entry `after` that has the wrong size, or ""
  // if there is none. The expected size comes from note_written(), or else from the catalogue, or
  // else from the first listing.
  Result<std::string> find_damage(Storage& storage, const std::vector<SegmentName>& segments,
                                  const SegmentSizes& listed, consensus::Index after);

 private:
  SegmentSizes known_;
};

// Returns the time of the newest state that the archive can restore. Errors: as make_plan().
Result<WallTime> restorable_until(const Archive& archive);
// Like restorable_until(), except for a backup that was made from a stopped node's disk (a
// "rescue"). It counts only up to its last write, because the node may have stopped long before the
// rescue was made. `keys` is needed only in that case.
Result<WallTime> current_until(Storage& storage, const Archive& archive,
                               const std::vector<SecretKey>& keys);
// Returns true if the plan restores a backup that was made from a stopped node's disk (a "rescue"),
// without any log after it.
bool ends_with_rescue(Storage& storage, const Plan& plan);

}  // namespace mainstay::backup
