#include "runtime/operations/backup/retirement.hpp"

namespace mainstay::backup {

std::vector<ClusterId> current_again(const Clusters& all, ClusterId retired) {
  Clusters after = all;
  for (ClusterSeen& one : after)
    if (one.cluster == retired) one.is_retired = true;
  std::vector<ClusterId> sources;
  for (const ClusterSeen& one : after)
    if (one.has_backup && is_current(after, one) && !is_current(all, one))
      sources.push_back(one.cluster);
  return sources;
}

}  // namespace mainstay::backup
