// Decides which files a backup repository can delete, so that every point in time within the
// retention window stays restorable. A "set" is one backup, and a "segment" is one file of the
// archived log. An Archive lists the sets and segments of one cluster. The "catalogue" consists of
// the unencrypted files with their checksums.
//
// dispensable() judges by the file names alone. plan_pruning() also verifies the files that remain.
// plan_expiry() handles a whole cluster that a restored cluster has replaced (lineage.hpp). Only
// delete_planned() deletes anything.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/operations/backup/lineage.hpp"
#include "runtime/operations/backup/restore/rebuild_plan.hpp"

namespace mainstay::backup {

// Parses a retention period such as "35d". Errors: invalid_argument.
Result<std::chrono::days> parse_retention(std::string_view text);

struct Dispensable {
  std::vector<SetName> sets;  // A differential backup comes before its full backup.
  std::vector<SegmentName> segments;

  bool operator==(const Dispensable&) const = default;
};

// Returns the backups and segments of one cluster that are no longer needed. It does no I/O. The
// last full backup is always kept. A segment whose entries are also in a larger segment is
// dispensable after a day. The backups in `doubtful` are never relied on to cover the window.
// Errors: invalid_argument, if the window is out of range.
Result<Dispensable> dispensable(const Archive& archive, WallTime now, std::chrono::days window,
                                const std::vector<SetName>& doubtful = {});

// The files to delete, in order. If the deletion is interrupted, this order ensures that no partly
// deleted backup looks complete.
struct Pruning {
  std::vector<std::string> files;
  // How many backups, segments and unfinished uploads the `files` belong to.
  std::size_t sets = 0, segments = 0, unfinished = 0;
  std::vector<std::string> damage;  // Reasons why more is kept than the window needs.
  // For each cluster that loses restore points, the first log entry that stays restorable.
  std::map<ClusterId, consensus::Index> kept_from;
};
// Deletes the files, and records in the catalogue that their restore points are gone on purpose.
// `go_on` is called before each file. Errors: those of Storage, and busy if `go_on` returns false.
Result<void> delete_planned(Storage& storage, const Pruning& pruning,
                            const std::function<bool()>& go_on);

// Applies dispensable() to the repository, and adds the leftovers of uploads that began more than a
// day ago and never finished. `sets` lists the cluster's finished backups. A file is deleted only
// if the catalogue proves that the files that replace it are intact. Errors: those of dispensable()
// and of Storage, and conflict if the archive is forked.
Result<Pruning> plan_pruning(Storage& storage, ClusterId cluster, const std::vector<SetName>& sets,
                             WallTime now, std::chrono::days window);

// Returns all files of a cluster that was replaced or retired before the window, except its drill
// reports. Returns nullopt if the cluster must be kept. That is the case if it is current, if it
// has run within the window, or if no current cluster has an intact backup from before the window.
// A retirement is kept while anything else stays in the cluster's folder, such as a folder that the
// storage has added. Errors: those of Storage.
Result<std::optional<Pruning>> plan_expiry(Storage& storage, const Clusters& all,
                                           const ClusterSeen& former, WallTime now,
                                           std::chrono::days window);

}  // namespace mainstay::backup
