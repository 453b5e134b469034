// The first node of a new cluster, made of a backup.
#pragma once

#include "runtime/config/config.hpp"
#include "runtime/tool/restore/restore_source.hpp"

namespace mainstay::backup {
struct RestorePlan;
}

namespace mainstay::tool {

struct RestoredCluster {
  ClusterId cluster;        // the new one
  record::Counters moment;  // of the old one, whose records these are
  record::Revision revision = 0;
  std::string loss;                // what is not there though it was written; "": nothing
  std::uint64_t user_records = 0;  // without those of Mainstay's own collections
  // If the backup is of a paired cluster, the names of its region and of that region's peer.
  std::string source_region = {}, source_peer = {};
  bool has_joined = false;  // as `source_peer`; otherwise the new cluster is not paired
};

// What a cluster from this source would lack, for check_loss(). Empty if it lacks nothing.
std::string cluster_loss(const OpenedSource& source, const std::optional<backup::Hole>& hole);

// Makes the data directory that `config` names, so that its node can be started; the others of
// cluster.peers can join it. Tells notices. Errors: conflict, storage_full: nothing is written;
// those of Rebuild and of check_loss(). `options` is null for a drill, which measures any loss.
// With a `plan`, the node instead forms the cluster with the other nodes of that plan.
Result<RestoredCluster> restore_cluster(const Run& run, const config::Config& config,
                                        OpenedSource& source, const RestoreSource* options,
                                        const backup::RestorePlan* plan = nullptr);

}  // namespace mainstay::tool
