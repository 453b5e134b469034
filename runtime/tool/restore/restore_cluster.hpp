// Restores a backup into the data directory of a node of a new cluster.
#pragma once

#include "runtime/base/config/config.hpp"
#include "runtime/tool/restore/restore_source.hpp"

namespace mainstay::backup {
struct RestorePlan;
}

namespace mainstay::tool {

struct RestoredCluster {
  ClusterId cluster;        // The ID of the new cluster.
  record::Counters moment;  // The old cluster's counters at the restore point.
  // The revision of the new cluster after the restore.
  record::Revision revision = 0;
  // A description of the writes that could not be restored. It is empty if none were lost.
  std::string loss;
  std::uint64_t user_records = 0;  // This excludes Mainstay's internal collections.
  // If the backup is of a paired cluster, the names of its region and of that region's peer.
  std::string source_region = {}, source_peer = {};
  // True if the new cluster has joined the pair as region `source_peer`. Otherwise, it is not
  // paired.
  bool has_joined = false;
};

// Describes the writes that a cluster restored from this source would lack, or returns "" if there
// are none. `hole` is the gap in the archived log, if it has one.
std::string cluster_loss(const OpenedSource& source, const std::optional<backup::Hole>& hole);

// Restores the backup into the data directory that `config` names, and prints notices for the user.
// The node can then be started, and the other nodes in `cluster.peers` can join it. With a `plan`,
// the node instead forms the cluster together with the other nodes of that plan. `options` is null
// for a drill, which is a trial restore that accepts and measures any loss.
//
// Fails with `conflict` or `storage_full` before anything is written. It can also fail with the
// errors of backup::Rebuild, or with `precondition_failed` for a loss that was not accepted.
Result<RestoredCluster> restore_cluster(const Run& run, const config::Config& config,
                                        OpenedSource& source, const RestoreSource* options,
                                        const backup::RestorePlan* plan = nullptr);

}  // namespace mainstay::tool
