// Decides which cluster in a repository has the current data. Every restore creates a cluster,
// which records how much of each ancestor it took over. It replaces an ancestor that has archived
// no writes of users since the restore, and has not seen it start as a copy. Otherwise, an operator
// must choose. No key is needed, and all functions that take a Place can
// fail with its errors.
#pragma once

#include <optional>
#include <vector>

#include "runtime/backup/format/catalogue.hpp"

namespace mainstay::backup {

struct ClusterSeen {
  ClusterId cluster;
  Ancestry ancestry;
  WallTime first_backup{}, last_activity{};
  bool has_backup = false;
  consensus::Index end = 0;            // the last entry in its log or in a backup
  std::optional<Mark> mark = {};       // at that entry, if it is known
  std::vector<ClusterId> copies = {};  // as in write_copy()
  bool is_retired = false;

  // Whether the repository is known to have no write of this cluster's users after `position`.
  bool ends_by(const Position& position) const;
  bool descends_from(ClusterId other) const;
  // Whether this cluster was restored from `other`, and is not known to be a mere copy.
  bool succeeds(const ClusterSeen& other) const;
  // Whether it also has a backup, and `other` has archived no writes since the restore.
  bool replaces(const ClusterSeen& other) const;
};
using Clusters = std::vector<ClusterSeen>;

Result<ClusterSeen> survey_cluster(Place& place, ClusterId cluster);
// Where the cluster's archive ends now. Zero if it cannot be read.
Position archived_position(Place& place, ClusterId cluster);
// Skips the folders that this user may not read.
Result<Clusters> survey_clusters(Place& place);

// Whether the cluster is neither retired nor replaced.
bool is_current(const Clusters& all, const ClusterSeen& one);
// The only cluster with a backup, or the only current one among those. Null if the user must
// choose.
const ClusterSeen* find_default(const Clusters& all);
// A successor that has archived writes, but has no complete backup. Null if there is none.
const ClusterSeen* find_successor_without_backup(const Clusters& all, const ClusterSeen& own);
// The other current clusters that share a part of their history with `own`.
Result<std::vector<ClusterId>> find_rivals(Place& place, ClusterId own);

}  // namespace mainstay::backup
