// A retired cluster replaces no other, so its source becomes current again. That is right after a
// test, but not after a restore that went back to before that source existed. Pure.
#pragma once

#include <vector>

#include "runtime/backup/lineage.hpp"

namespace mainstay::backup {

struct RetirementPlan {
  // Retired with the cluster. It has replaced them and has all their writes, and a later restore
  // has branched off before them.
  Clusters abandoned;
  std::vector<ClusterId> current_again;
};

RetirementPlan plan_retirement(const Clusters& all, const ClusterSeen& own);

}  // namespace mainstay::backup
