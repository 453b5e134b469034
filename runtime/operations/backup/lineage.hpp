// Decides which of the clusters in a backup repository has the current data.
//
// Every restore creates a cluster with its own ID. The cluster whose backup was restored is its
// "ancestor", and the restored cluster records how much of each ancestor's history it inherited.
// Three relations build on each other. For a cluster B and an earlier cluster A:
//
//   descends_from  B was restored from A, directly or through other restores.
//   succeeds       B descends from A, and is not a "copy". A copy, such as a test restore,
//                  started while A still ran, and A has recorded that.
//   replaces       B succeeds A and has a backup, and A has archived no user writes since the
//                  restore.
//
// A cluster that is replaced is no longer current. If several clusters are current, an operator
// must choose. An operator can also "retire" a cluster, which gives up its data.
//
// No private key is needed. All functions that take a Storage (the backup storage) can fail with
// its errors.
#pragma once

#include <optional>
#include <vector>

#include "runtime/operations/backup/format/catalogue.hpp"

namespace mainstay::backup {

// The information that the repository has about one cluster.
struct ClusterSeen {
  ClusterId cluster;
  Ancestry ancestry;
  WallTime first_backup{}, last_activity{};
  bool has_backup = false;
  consensus::Index end = 0;  // The last entry in its archived log or in a backup.
  // The revisions of the last commit and of the last user write as of the entry `end`, if they are
  // known.
  std::optional<Mark> mark = {};
  std::vector<ClusterId> copies = {};  // Descendants that started while it was still archiving.
  bool is_retired = false;

  // Returns true if the repository is known to have no user write of this cluster after `position`.
  bool ends_by(const Position& position) const;
  bool descends_from(ClusterId other) const;
  // Returns true if this cluster was restored from `other`, and is not known to be a mere copy.
  bool succeeds(const ClusterSeen& other) const;
  // Returns true if this cluster succeeds `other` and has a backup, and `other` has archived no
  // user writes since the restore.
  bool replaces(const ClusterSeen& other) const;
};
using Clusters = std::vector<ClusterSeen>;

// Reads the repository's information about one cluster.
Result<ClusterSeen> survey_cluster(Storage& storage, ClusterId cluster);
// Returns the current end of the cluster's archive, or zero if it cannot be read.
Position archived_position(Storage& storage, ClusterId cluster);
// Surveys all clusters in the repository, except those whose folder this user may not read.
Result<Clusters> survey_clusters(Storage& storage);

// Returns true if the cluster is neither retired nor replaced.
bool is_current(const Clusters& all, const ClusterSeen& one);
// Returns the cluster to restore by default. That is the only cluster with a backup or, if there
// are several, the only current one among them. Returns null if the user must choose.
const ClusterSeen* find_default(const Clusters& all);
// Returns a successor of `own` that has archived writes but has no complete backup, or null.
const ClusterSeen* find_successor_without_backup(const Clusters& all, const ClusterSeen& own);
// Returns the other current clusters that share a part of their history with `own`.
Result<std::vector<ClusterId>> find_rivals(Storage& storage, ClusterId own);

}  // namespace mainstay::backup
