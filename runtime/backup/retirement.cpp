#include "runtime/backup/retirement.hpp"

#include <algorithm>

namespace mainstay::backup {

namespace {

bool is_abandoned_with(const Clusters& all, const ClusterSeen& own, const ClusterSeen& source) {
  const auto point = own.ancestry.inherited.find(source.cluster);
  if (source.is_retired || !own.replaces(source) || point == own.ancestry.inherited.end() ||
      !source.ends_by(point->second))
    return false;
  bool has_later_branch = false;
  for (const ClusterSeen& other : all) {
    if (other.cluster == own.cluster || !other.has_backup || !is_current(all, other)) continue;
    if (other.descends_from(source.cluster)) return false;
    const auto is_shared = [&other](ClusterId id) { return other.descends_from(id); };
    if (other.first_backup >= own.first_backup &&
        std::ranges::any_of(source.ancestry.clusters, is_shared))
      has_later_branch = true;
  }
  return has_later_branch;
}

}  // namespace

RetirementPlan plan_retirement(const Clusters& all, const ClusterSeen& own) {
  RetirementPlan plan;
  Clusters after = all;
  for (ClusterSeen& one : after) {
    const bool is_abandoned = is_abandoned_with(all, own, one);
    if (is_abandoned) plan.abandoned.push_back(one);
    if (is_abandoned || one.cluster == own.cluster) one.is_retired = true;
  }
  for (const ClusterSeen& one : after)
    if (one.has_backup && is_current(after, one) && !is_current(all, one))
      plan.current_again.push_back(one.cluster);
  return plan;
}

}  // namespace mainstay::backup
