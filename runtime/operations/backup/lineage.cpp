#include "runtime/operations/backup/lineage.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "runtime/base/mutant.hpp"
#include "runtime/operations/backup/repository.hpp"

namespace mainstay::backup {

namespace {

// Sets `seen.end`, `seen.mark` and `seen.last_activity` from the archived log. That log consists of
// files called "segments". A "receipt" is a small file that confirms a segment, and the "head" is
// the last segment with a receipt.
Result<void> add_end_of_log(Storage& storage, ClusterSeen& seen) {
  TRY_ASSIGN(auto head, read_head(storage, seen.cluster));
  if (head) {
    TRY_ASSIGN(seen.mark, read_mark(storage, *head));
  }
  if (!seen.mark) {
    // Older releases do not always write a receipt for the last log segment, so the segments
    // themselves are listed too.
    TRY_ASSIGN(const auto newest, newest_segment(storage, seen.cluster));
    if (newest && (!head || newest->end.entry > head->end.entry)) head = newest;
  }
  if (head) {
    seen.end = head->end.entry;
    seen.last_activity = head->end.at;
  }
  return {};
}

// Returns true if the timestamps suggest that `later` started after `earlier` had stopped. Release
// 0.6.0 does not record the log position of a restore. For a cluster that it restored, only this
// rule can decide whether that cluster is its ancestor's successor.
bool began_after(const ClusterSeen& later, const ClusterSeen& earlier) {
  if (!later.has_backup) return later.last_activity > earlier.last_activity;
  // The times in backup names are rounded down to whole seconds.
  return std::chrono::floor<std::chrono::seconds>(earlier.last_activity) <= later.first_backup;
}

// Returns true if `earlier` has archived user writes after the restore that `ancestry` describes.
// Returns false if that restore recorded no position.
//
// For example, the archive of `earlier` ended at entry 100 (`offered`), and the operator restored
// up to entry 80 (`inherited`). The writes in entries 81 to 100 were left out on purpose and do not
// count. A user write in entry 101 does.
bool wrote_since_restore(const ClusterSeen& earlier, const Ancestry& ancestry) {
  const auto ends_within = [&earlier](const Positions& positions) {
    const auto found = positions.find(earlier.cluster);
    return found != positions.end() && earlier.ends_by(found->second);
  };
  return ancestry.inherited.contains(earlier.cluster) && !ends_within(ancestry.inherited) &&
         !ends_within(ancestry.offered) && !MUTANT(restore_point_ignored);
}

}  // namespace

bool ClusterSeen::ends_by(const Position& position) const {
  return end <= position.entry || (mark && mark->last_write <= position.revision);
}

bool ClusterSeen::descends_from(ClusterId other) const {
  return std::ranges::count(ancestry.clusters, other) != 0;
}

bool ClusterSeen::succeeds(const ClusterSeen& other) const {
  // If `other` has recorded this cluster or one of its ancestors as a copy, this cluster is a copy
  // and not a successor.
  const auto is_origin = [this](ClusterId copy) { return copy == cluster || descends_from(copy); };
  if (is_retired || end == 0 || !descends_from(other.cluster)) return false;
  if (other.is_retired) return true;
  if (std::ranges::any_of(other.copies, is_origin)) return false;
  // This cluster is no successor if `other` has taken user writes since the restore, and was still
  // active more than two hours after this cluster's last activity. Even an idle cluster archives
  // every hour, so this cluster must have stopped while `other` kept running.
  if (wrote_since_restore(other, ancestry) &&
      other.last_activity > last_activity + std::chrono::hours{2})
    return false;
  return (ancestry.inherited.contains(other.cluster) && !MUTANT(succession_by_time)) ||
         began_after(*this, other);
}

bool ClusterSeen::replaces(const ClusterSeen& other) const {
  return has_backup && succeeds(other) && !wrote_since_restore(other, ancestry);
}

Result<ClusterSeen> survey_cluster(Storage& storage, ClusterId cluster) {
  ClusterSeen seen;
  seen.cluster = cluster;
  TRY_ASSIGN(const SetListing listing, list_sets_of(storage, cluster));
  TRY(add_end_of_log(storage, seen));
  seen.has_backup = !listing.sets.empty();
  for (const SetName& set : listing.sets) {
    seen.first_backup = set.taken_at;  // The list ends with the oldest backup.
    seen.last_activity = std::max(seen.last_activity, set.taken_at);
    // `seen.mark` holds the revisions at the end of the archived log. It does not apply if a backup
    // goes further than that log.
    if (set.entry > seen.end) seen.mark.reset();
    seen.end = std::max(seen.end, set.entry);
  }
  TRY_ASSIGN(seen.ancestry, read_ancestors(storage, cluster));
  TRY_ASSIGN(seen.copies, read_copies(storage, cluster));
  TRY_ASSIGN(const auto retirement, read_retirement(storage, cluster));
  // An operator may have retired the cluster, which gives up its data. That no longer counts if the
  // cluster has archived user writes since.
  seen.is_retired = retirement && seen.ends_by(*retirement);
  return seen;
}

Position archived_position(Storage& storage, ClusterId cluster) {
  const ClusterSeen seen = survey_cluster(storage, cluster).value_or(ClusterSeen{});
  return {seen.end, seen.mark ? seen.mark->revision : 0};
}

Result<Clusters> survey_clusters(Storage& storage) {
  TRY_ASSIGN(const auto ids, list_clusters(storage));
  Clusters all;
  for (const ClusterId id : ids) {
    auto seen = survey_cluster(storage, id);
    if (!seen && seen.error().code != Errc::unauthorized) return Failure{seen.error()};
    if (seen) all.push_back(*std::move(seen));
  }
  return all;
}

bool is_current(const Clusters& all, const ClusterSeen& one) {
  return !one.is_retired && std::ranges::none_of(all, [&one](const ClusterSeen& other) {
    return other.replaces(one);
  });
}

const ClusterSeen* find_default(const Clusters& all) {
  std::vector<const ClusterSeen*> found;
  for (const ClusterSeen& one : all)
    if (one.has_backup) found.push_back(&one);
  if (found.size() > 1)
    std::erase_if(found, [&all](const ClusterSeen* one) { return !is_current(all, *one); });
  return found.size() == 1 ? found.front() : nullptr;
}

const ClusterSeen* find_successor_without_backup(const Clusters& all, const ClusterSeen& own) {
  for (const ClusterSeen& one : all)
    if (!one.has_backup && one.succeeds(own) && is_current(all, one)) return &one;
  return nullptr;
}

Result<std::vector<ClusterId>> find_rivals(Storage& storage, ClusterId own) {
  TRY_ASSIGN(const auto ids, list_clusters(storage));
  std::vector<ClusterId> rivals;
  if (ids.size() < 2) return rivals;
  TRY_ASSIGN(const Ancestry own_ancestry, read_ancestors(storage, own));
  // The `family` consists of `own`, its ancestors, and all clusters that were restored from any of
  // these.
  const auto is_in_line = [own, &own_ancestry](ClusterId id) {
    return id == own || own_ancestry.inherited.contains(id);
  };
  Clusters family;
  for (const ClusterId id : ids) {
    const auto ancestry = read_ancestors(storage, id);
    if (!ancestry && ancestry.error().code == Errc::unauthorized) continue;
    if (!ancestry) return Failure{ancestry.error()};
    if (!is_in_line(id) &&
        std::ranges::none_of(ancestry->inherited, is_in_line, &Positions::value_type::first))
      continue;
    TRY_ASSIGN(ClusterSeen seen, survey_cluster(storage, id));
    // A restored cluster replaces its ancestor only once it has made its first backup. Until then,
    // no rivals are reported.
    if (id == own && !seen.has_backup) return rivals;
    family.push_back(std::move(seen));
  }
  for (const ClusterSeen& one : family)
    if (one.cluster != own && one.has_backup && is_current(family, one))
      rivals.push_back(one.cluster);
  return rivals;
}

}  // namespace mainstay::backup
