#include "runtime/operations/backup/archive/scan.hpp"

#include <algorithm>
#include <utility>

#include "runtime/operations/backup/lineage.hpp"
#include "runtime/operations/backup/repository.hpp"

namespace mainstay::backup {

namespace {

// If a fresh, empty cluster has taken the place of another one in the repository, it reports this
// problem for this long after its first backup. By then, users would have noticed that their data
// is missing.
constexpr std::chrono::days displaced_notice_max{7};

// Returns the clusters that this cluster may have displaced by accident. If all nodes start without
// their data volumes, they form an empty cluster. The original is recognized because it used the
// same keys, and its archive ends before this cluster's first backup.
Result<std::vector<ClusterId>> find_displaced(Storage& storage, ClusterId cluster,
                                              const std::vector<std::string>& recipients) {
  std::vector<ClusterId> displaced;
  TRY_ASSIGN(const auto ids, list_clusters(storage));
  if (ids.size() < 2) return displaced;
  TRY_ASSIGN(const ClusterSeen own, survey_cluster(storage, cluster));
  if (!own.has_backup || !own.ancestry.clusters.empty() ||
      own.last_activity - own.first_backup > displaced_notice_max)
    return displaced;
  TRY_ASSIGN(const Clusters all, survey_clusters(storage));
  for (const ClusterSeen& one : all) {
    // The times in backup names are rounded down to whole seconds.
    if (one.cluster == cluster || !one.has_backup || !is_current(all, one) ||
        std::chrono::floor<std::chrono::seconds>(one.last_activity) > own.first_backup)
      continue;
    TRY_ASSIGN(const ClaimsByService claims, read_other_claims(storage, one.cluster, ""));
    if (std::ranges::any_of(claims, [&recipients](const auto& claim) {
          return claim.second.recipients == recipients;
        }))
      displaced.push_back(one.cluster);
  }
  return displaced;
}

// An error in another cluster's folder is ignored, so that it cannot stop this cluster's backups.
std::optional<std::vector<ClusterId>> rivals_of(Storage& storage, const ScanOrder& order) {
  auto rivals = find_rivals(storage, order.cluster);
  if (!rivals) return std::nullopt;
  if (!rivals->empty() || order.is_paired) return *std::move(rivals);
  return find_displaced(storage, order.cluster, order.recipients)
      .value_or(std::vector<ClusterId>{});
}

bool has_recorded_size(Storage& storage, const SegmentName& segment) {
  const auto receipt = read_receipt(storage, segment).value_or(std::nullopt);
  return receipt && storage.has_size(segment.path(), receipt->bytes).value_or(false);
}

}  // namespace

Result<Scan> scan_repository(Storage& storage, ScanOrder order) {
  Scan scan;
  scan.size_check = std::move(order.size_check);
  TRY_ASSIGN(SetListing listing, list_sets_of(storage, order.cluster));
  scan.sets = std::move(listing.sets);
  TRY_ASSIGN(scan.base, find_base(storage, scan.sets, order.recipients));
  TRY_ASSIGN(scan.head, read_head(storage, order.cluster));
  const bool has_end = order.unlisted_from && scan.base.set && scan.head &&
                       scan.head->end.entry >= *order.unlisted_from;
  if (has_end && has_recorded_size(storage, *scan.head)) {
    scan.segments = {*scan.head};
    scan.is_log_listed = false;
    return scan;
  }
  const consensus::Index known = std::max(order.archived, scan.head ? scan.head->end.entry : 0);
  const auto after = scan.base.set ? std::optional{scan.base.set->entry} : std::nullopt;
  SegmentSizes sizes;
  TRY_ASSIGN(scan.segments, list_log_since(storage, order.cluster, after, known, sizes));
  if (after) {
    TRY_ASSIGN(scan.base.damage,
               scan.size_check.find_damage(storage, scan.segments, sizes, *after));
    if (!scan.base.damage.empty()) scan.base.set.reset();
  }
  scan.rivals = rivals_of(storage, order);
  return scan;
}

}  // namespace mainstay::backup
