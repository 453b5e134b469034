// What a repository can do without when every moment of a window shall stay restorable.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "runtime/backup/lineage.hpp"
#include "runtime/backup/restore/rebuild_plan.hpp"

namespace mainstay::backup {

struct Dispensable {
  std::vector<SetName> sets;  // an increment before its full
  std::vector<SegmentName> segments;

  bool operator==(const Dispensable&) const = default;
};

// Pure. Of one cluster, whose last full set always stays. Segments that larger ones hold go after a
// day. The window never relies on a set in `doubtful`. Errors: invalid_argument: no such window.
Result<Dispensable> dispensable(const Archive& archive, WallTime now, std::chrono::days window,
                                const std::vector<SetName>& doubtful = {});

// Files to be removed, in this order: whenever somebody stops in between, no set lacks a part
// unnoticed.
struct Pruning {
  std::vector<std::string> files;
  std::size_t sets = 0, segments = 0, unfinished = 0;  // to which they belong
  std::vector<std::string> damage;                     // why more is kept than the window needs
};
// The same for what lies there, and for what was begun a day ago and never finished. `sets`: the
// finished ones of that cluster. A file goes only if the catalogue proves that the files that
// replace it are intact. Errors: also conflict: the archive is forked; those of Place.
Result<Pruning> plan_pruning(Place& place, ClusterId cluster, const std::vector<SetName>& sets,
                             WallTime now, std::chrono::days window);

// All files of a cluster that was replaced or retired before the window, except its drill reports.
// Empty if the cluster must stay: it is current, it has run within the window, or no current
// cluster has an intact backup from before the window. Errors: those of Place.
Result<std::optional<Pruning>> plan_expiry(Place& place, const Clusters& all,
                                           const ClusterSeen& former, WallTime now,
                                           std::chrono::days window);

}  // namespace mainstay::backup
