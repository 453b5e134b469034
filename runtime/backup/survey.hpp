// Finds out what a repository can restore, without a key. It reads the file listings and the
// catalogue, and leaves the decisions to the planner (rebuild_plan.hpp). The backup service,
// verify, prune and restore all use it. All functions can fail with the errors of Place.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "runtime/backup/format/catalogue.hpp"
#include "runtime/backup/lineage.hpp"
#include "runtime/backup/restore/rebuild_plan.hpp"

namespace mainstay::backup {

// --- one backup ---

enum class Depth : std::uint8_t { sizes, checksums };

struct SetCheck {
  std::optional<SetContents> contents;  // empty if an older release made the backup
  std::string damage;                   // empty if no damage was found
  // Whether all files, including those of its full backup, were compared with the catalogue.
  bool is_proven = false;
};
Result<SetCheck> check_set(Place& place, const SetName& set, Depth depth);

// Whether the segment has a receipt and matches it. This reads the whole file.
Result<bool> is_proven(Place& place, const SegmentName& segment);

// Checks that the repository has kept a segment that it has just accepted. Errors: also corrupt.
Result<void> confirm_stored(Place& place, const SegmentName& segment, const FileEntry& file);

// --- one cluster ---

// Adds what the catalogue knows to an archive: a recorded fork and the head of the log.
Result<void> add_catalogue(Place& place, ClusterId cluster, Archive& archive);
// The given backups, with the whole log and the catalogue.
Result<Archive> read_archive(Place& place, ClusterId cluster, std::vector<SetName> sets);
// The gaps that interrupt the log after one of the backups, in order.
Result<std::vector<Hole>> find_gaps(Place& place, const Archive& archive);

// The backup from which a service promises a restore.
struct Base {
  std::optional<SetName> set;  // the newest backup that a service made, if it is usable
  std::string damage;          // why that backup is unusable, if files are missing
  bool has_other_keys = false;
  std::optional<Hole> gap;  // where the log after it is interrupted
};
// A usable backup is complete and is encrypted for exactly `recipients`.
Result<Base> find_base(Place& place, std::vector<SetName> sets,
                       const std::vector<std::string>& recipients);
// The segments from the base to `head`, or to the end if it is later. Older days are not listed.
Result<std::vector<SegmentName>> list_log_since(Place& place, ClusterId cluster,
                                                const std::optional<SetName>& base,
                                                consensus::Index head, SegmentSizes& sizes);

// Finds segments that were truncated or lengthened, over repeated listings.
class SizeCheck {
 public:
  void note_written(const SegmentName& segment, std::uint64_t bytes) {
    known_[segment.text()] = bytes;
  }
  // Describes a segment after the entry `after` that has the wrong size; "" if there is none. The
  // right size is the one that was written, or is in the receipt, or else was listed first.
  Result<std::string> find_damage(Place& place, const std::vector<SegmentName>& segments,
                                  const SegmentSizes& listed, consensus::Index after);

 private:
  SegmentSizes known_;
};

// The time of the newest state that the archive can restore. Errors: as make_plan().
Result<WallTime> restorable_until(const Archive& archive);
// The same, but a rescue counts as of its last write, because the disk may have stopped long before
// the rescue. Only that needs the keys.
Result<WallTime> current_until(Place& place, const Archive& archive,
                               const std::vector<SecretKey>& keys);
// Whether the plan ends with a rescue, without any log after it.
bool ends_with_rescue(Place& place, const Plan& plan);

}  // namespace mainstay::backup
