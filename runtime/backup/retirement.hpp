// Computes the consequences of retiring a cluster in a backup repository. A retired cluster
// replaces no other, so the cluster that it was restored from becomes current again. That is
// correct after a test restore, but wrong after a restore to a time before that source cluster
// existed. The repository looks the same in both cases, and a retirement lets backups expire, so
// the operator must decide. This code does no I/O.
#pragma once

#include <vector>

#include "runtime/backup/lineage.hpp"

namespace mainstay::backup {

// Returns the clusters with a backup that become current if `retired` is retired.
std::vector<ClusterId> current_again(const Clusters& all, ClusterId retired);

}  // namespace mainstay::backup
