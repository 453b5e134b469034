// Computes the consequences of retiring a cluster in a backup repository. An operator retires a
// cluster to give up its data, after which its backups can expire.
//
// Suppose that cluster B was restored from cluster A, and has replaced it as the current cluster.
// If B is retired, A becomes current again. That is correct if B was only a test restore. It is
// wrong if the operator has since restored a third cluster from a time before A existed, because A
// is then obsolete too. The repository looks the same in both cases, so the operator must decide.
// This code does no I/O.
#pragma once

#include <vector>

#include "runtime/operations/backup/lineage.hpp"

namespace mainstay::backup {

// Returns the clusters with a backup that become current if `retired` is retired.
std::vector<ClusterId> current_again(const Clusters& all, ClusterId retired);

}  // namespace mainstay::backup
