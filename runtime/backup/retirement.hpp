// A retired cluster replaces no other, so its source becomes current again. That is right after a
// test, but not after a restore that went back to before that source existed. The repository looks
// the same in both cases, and a retirement lets backups expire, so the operator must decide. Pure.
#pragma once

#include <vector>

#include "runtime/backup/lineage.hpp"

namespace mainstay::backup {

// The clusters with a backup that become current when `retired` is retired.
std::vector<ClusterId> current_again(const Clusters& all, ClusterId retired);

}  // namespace mainstay::backup
