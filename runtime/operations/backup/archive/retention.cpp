// Pruning is built around the "base", which is the newest backup from before the retention window.
// The base and the log after it can restore every point in the window, so older backups and
// segments can go. Segments are also dispensable if a larger, merged segment holds the same
// entries.
//
// plan_pruning() verifies checksums before it relies on a file. A candidate for the base that fails
// this check is "doubtful", and an older backup takes its place. A "receipt" is the unencrypted
// file with a segment's checksum.
#include "runtime/operations/backup/archive/retention.hpp"

#include <algorithm>
#include <charconv>
#include <set>
#include <tuple>

#include "runtime/base/mutant.hpp"
#include "runtime/operations/backup/survey.hpp"

namespace mainstay::backup {

namespace {

constexpr std::chrono::days window_max{36'500};
// The maximum difference between the cluster's clock and the clock that dated a backup.
constexpr std::chrono::hours clocks_differ_max{1};
// An upload that began this long ago is no longer in progress.
constexpr std::chrono::days settling_time{1};

bool is_older(const SetName& a, const SetName& b) {
  return std::tie(a.taken_at, a.entry) < std::tie(b.taken_at, b.entry);
}

// Returns true if the archived log continues the same history as the backup, as far as the Raft
// terms show. A backup of a stopped node may end with uncommitted entries, which a later leader has
// replaced. The log then has a later term than the backup at the same entry.
bool is_continued_by_log(const SetName& set, const std::vector<SegmentName>& segments) {
  bool is_doubtful = false;
  for (const SegmentName& one : segments) {
    if (one.end.entry <= set.entry && one.end.term > set.term) return false;
    // A segment's name has only the term of its last entry. If the segment contains the backup's
    // entry but ends in another term, the term at that entry is unknown.
    if (one.first > set.entry || one.end.entry < set.entry) continue;
    if (one.end.term == set.term) return true;
    is_doubtful = true;
  }
  return !is_doubtful;
}

// Returns true if a wrong clock may have given the backup too early a time. That is assumed if a
// backup with an earlier log entry is dated within the retention window, from `begin` to `now`.
bool is_backdated(const SetName& set, const Archive& archive, WallTime begin, WallTime now) {
  return std::any_of(archive.sets.begin(), archive.sets.end(), [&](const SetName& other) {
    return other.entry < set.entry && other.taken_at > begin && other.taken_at <= now;
  });
}

// Returns the base, which is the latest backup from which every point in the window can be
// restored. Returns null if there is none.
const SetName* base_of(const Archive& archive, WallTime now, std::chrono::days window,
                       const std::vector<SetName>& doubtful) {
  const WallTime begin = now - window - clocks_differ_max;
  const SetName* base = nullptr;
  for (const SetName& set : archive.sets)
    if (set.taken_at <= begin && (base == nullptr || set.entry > base->entry) &&
        std::find(doubtful.begin(), doubtful.end(), set) == doubtful.end() &&
        is_continued_by_log(set, archive.segments) && !is_backdated(set, archive, begin, now))
      base = &set;
  return base;
}

// Returns true if any file can be deleted once `base` is the oldest backup that must stay
// restorable.
bool frees_files(const Archive& archive, const SetName& base) {
  return std::any_of(archive.sets.begin(), archive.sets.end(),
                     [&base](const SetName& one) {
                       return one.entry < base.entry && !one.is_full_of(base);
                     }) ||
         std::any_of(archive.segments.begin(), archive.segments.end(),
                     [&base](const SegmentName& one) { return one.end.entry <= base.entry; });
}

// Returns the backups that cannot serve as the "base", which is the backup from which the start of
// the retention window is restored. The newest candidate is checked first. Each rejected candidate
// joins `doubtful`, so that base_of() returns the next older one. The outcome for a candidate is
// one of these:
//
//   damaged       Doubtful. The damage is added to `pruning`.
//   a "rescue"    Doubtful. It was made from a stopped node's disk.
//   verified      It is the base, and the search ends.
//   unverifiable  An older release made it, so its checksums need a private key. It is doubtful,
//                 and so are the other candidates with the same full backup (`unproven_full`).
//                 The search ends at the next older full backup, which serves as a reserve.
Result<std::vector<SetName>> doubtful_sets(Storage& storage, const Archive& archive, WallTime now,
                                           std::chrono::days window, Pruning& pruning) {
  std::vector<SetName> doubtful;
  std::optional<consensus::Index> unproven_full;
  while (const SetName* base = base_of(archive, now, window, doubtful)) {
    if (!frees_files(archive, *base) || MUTANT(prune_trusts_base)) break;
    TRY_ASSIGN(const SetCheck check, check_set(storage, *base, Depth::checksums));
    // `full` is the log entry of the candidate's full backup, or its own entry if it is a full one.
    const consensus::Index full = base->full_entry.value_or(base->entry);
    if (!check.damage.empty()) {
      pruning.damage.push_back("the backup " + base->text() + " is damaged: " + check.damage);
    } else if (!check.contents || !check.contents->is_rescue) {
      if (check.is_proven || unproven_full.value_or(full) != full) break;
      unproven_full = full;
    }
    doubtful.push_back(*base);
  }
  return doubtful;
}

// Takes segments off the deletion list `segments` if their replacement is not verified.
// `base_entry` is the base's log entry. A segment that ends after it is on the list because larger
// segments hold its entries, so these must have matching checksums. For example, the segment 11-20
// is deleted only if the merged segment 1-100 matches its receipt.
Result<void> keep_unreplaced(Storage& storage, const Archive& archive, consensus::Index base_entry,
                             std::vector<SegmentName>& segments) {
  if (MUTANT(prune_trusts_large_file)) return {};
  std::vector<SegmentName> deletable;
  // fewest() returns the smallest list of segments that covers the log after `base_entry`.
  const std::vector<SegmentName> kept = fewest(archive.segments, base_entry, UINT64_MAX);
  // Caches, for each segment in `kept`, whether it matches its receipt. The check reads the whole
  // file.
  std::vector<std::optional<bool>> proven(kept.size());
  std::size_t from = 0;  // Both lists are sorted by first entry.
  for (const SegmentName& one : segments) {
    while (from < kept.size() && kept[from].end.entry < one.first) ++from;
    bool may_go = true;
    for (std::size_t i = from;
         one.end.entry > base_entry && i < kept.size() && kept[i].first <= one.end.entry; ++i) {
      if (!proven[i]) {
        TRY_ASSIGN(proven[i], is_proven(storage, kept[i]));
      }
      may_go = may_go && proven[i].value_or(false);
    }
    if (may_go) deletable.push_back(one);
  }
  segments = std::move(deletable);
  return {};
}

// Adds the receipts that are older than a day to `files`, except the newest receipt and those of
// the segments that stay. `files` already has the segments that will be deleted.
Result<void> add_old_receipts(Storage& storage, ClusterId cluster, WallTime now,
                              const std::vector<SegmentName>& segments,
                              std::vector<std::string>& files) {
  std::set<std::string> staying;
  for (const SegmentName& one : segments) staying.insert(one.path());
  for (const std::string& file : files) staying.erase(file);
  TRY_ASSIGN(std::vector<SegmentName> receipts, list_receipts(storage, cluster));
  if (!receipts.empty()) receipts.pop_back();
  for (const SegmentName& one : receipts)
    if (one.end.at < now - settling_time && !staying.contains(one.path()))
      files.push_back(receipt_path(one));
  return {};
}

// Returns the backups from the base onwards, plus the last full backup.
std::vector<SetName> sets_to_keep(const std::vector<SetName>& sets, const SetName* base) {
  std::vector<SetName> kept;
  const SetName* last_full = nullptr;
  for (const SetName& set : sets) {
    if (base == nullptr || set.entry >= base->entry) kept.push_back(set);
    if (!set.full_entry && (last_full == nullptr || is_older(*last_full, set))) last_full = &set;
  }
  if (last_full != nullptr) kept.push_back(*last_full);
  return kept;
}

// Returns true for the temporary file of an unfinished upload.
bool is_part(const StorageEntry& file) {
  return !file.is_folder && file.name.ends_with(".part");
}

// Adds the backup's files to the deletion list, and returns false if it has none. The manifest
// comes first, because a backup without a manifest is ignored. A backup has no subfolders, so any
// that exist belong to the storage, such as the search index of a NAS, and stay.
Result<bool> add_files(Storage& storage, const SetName& set, std::vector<std::string>& files) {
  TRY_ASSIGN(std::vector<StorageEntry> found, storage.list(set.folder()));
  std::erase_if(found, [](const StorageEntry& one) { return one.is_folder; });
  std::stable_partition(found.begin(), found.end(),
                        [](const StorageEntry& one) { return one.name == manifest_file; });
  for (const StorageEntry& one : found) files.push_back(set.folder() + "/" + one.name);
  return !found.empty();
}

Result<void> add_tree(Storage& storage, const std::string& folder,
                      std::vector<std::string>& files) {
  TRY_ASSIGN(const std::vector<StorageEntry> found, storage.list(folder));
  for (const StorageEntry& one : found)
    if (one.is_folder) TRY(add_tree(storage, folder + "/" + one.name, files));
  for (const StorageEntry& one : found)
    if (!one.is_folder) files.push_back(folder + "/" + one.name);
  return {};
}

// Returns true if anything but the subfolder `ignored` stays in `folder` once `files` are deleted.
// The storage removes a folder only together with its last file.
Result<bool> has_remains(Storage& storage, const std::string& folder,
                         const std::set<std::string>& files, std::string_view ignored = {}) {
  TRY_ASSIGN(const std::vector<StorageEntry> found, storage.list(folder));
  for (const StorageEntry& one : found) {
    const std::string path = folder + "/" + one.name;
    if (one.name == ignored || files.contains(path)) continue;
    const auto inside = files.lower_bound(path + "/");
    if (inside == files.end() || !inside->starts_with(path + "/")) return true;
    TRY_ASSIGN(const bool stays, has_remains(storage, path, files));
    if (stays) return true;
  }
  return false;
}

// Takes the retirement off the deletion list if more than drill reports stay in the cluster's
// folder `root`. Without the retirement, that folder would look as if its backups had been lost.
Result<void> keep_retirement(Storage& storage, const std::string& root,
                             std::vector<std::string>& files) {
  TRY_ASSIGN(const bool stays,
             has_remains(storage, root, {files.begin(), files.end()}, "evidence"));
  const std::string prefix = root + "/catalogue/retired-";
  if (stays) std::erase_if(files, [&](const std::string& one) { return one.starts_with(prefix); });
  return {};
}

// Returns true if a current cluster has replaced `former` and has an intact backup from before
// `begin`. Unless `former` is retired, that cluster must have been restored with all of its writes.
// Timestamps that merely suggest a replacement do not justify deleting `former`.
Result<bool> has_heir_since(Storage& storage, const Clusters& all, const ClusterSeen& former,
                            WallTime begin) {
  for (const ClusterSeen& heir : all) {
    const auto point = heir.ancestry.inherited.find(former.cluster);
    const bool inherits = heir.replaces(former) && point != heir.ancestry.inherited.end() &&
                          former.ends_by(point->second);
    if (!is_current(all, heir) || (!former.is_retired && !inherits)) continue;
    TRY_ASSIGN(const SetListing listing, list_sets_of(storage, heir.cluster));
    for (const SetName& set : listing.sets) {
      if (set.taken_at > begin) continue;
      TRY_ASSIGN(const SetCheck check, check_set(storage, set, Depth::checksums));
      if (check.is_proven) return true;
    }
  }
  return false;
}

}  // namespace

Result<std::chrono::days> parse_retention(std::string_view text) {
  int days = 0;
  const char* const end = text.data() + text.size();
  const auto [unit, error] = std::from_chars(text.data(), end, days);
  const std::string wrong = "'" + std::string{text} + "' is not valid";
  if (error != std::errc{} || std::string_view{unit, end} != "d")
    return fail(Errc::invalid_argument, wrong + ". Give a number of days, such as 35d");
  if (const auto checked = dispensable({}, {}, std::chrono::days{days}); !checked)
    return fail(Errc::invalid_argument, wrong + ", because " + checked.error().message);
  return std::chrono::days{days};
}

Result<Dispensable> dispensable(const Archive& archive, WallTime now, std::chrono::days window,
                                const std::vector<SetName>& doubtful) {
  if (window < std::chrono::days{1} || window > window_max)
    return fail(Errc::invalid_argument, "the retention window must be 1 to 36500 days");
  Dispensable found;
  const SetName* base = base_of(archive, now, window, doubtful);
  const std::vector<SetName> kept = sets_to_keep(archive.sets, base);
  for (const SetName& set : archive.sets) {
    const bool needed = std::any_of(kept.begin(), kept.end(), [&set](const SetName& one) {
      return one == set || set.is_full_of(one);
    });
    if (!needed) found.sets.push_back(set);
  }
  std::sort(found.sets.begin(), found.sets.end(),
            [](const SetName& a, const SetName& b) { return is_older(b, a); });

  std::vector<SegmentName> segments = archive.segments;
  sort(segments);
  const consensus::Index base_entry = base == nullptr ? 0 : base->entry;
  // `enough` is the smallest list of segments that covers the log after the base backup. Any other
  // segment can be deleted if it ends before that backup, or is more than a day old.
  const std::vector<SegmentName> enough = fewest(segments, base_entry, UINT64_MAX);
  // Both lists are sorted, so one pass compares them.
  auto next = enough.begin();
  for (const SegmentName& one : segments) {
    if (next != enough.end() && *next == one)
      ++next;
    else if (one.end.entry <= base_entry || one.end.at < now - settling_time)
      found.segments.push_back(one);
  }
  return found;
}

Result<Pruning> plan_pruning(Storage& storage, ClusterId cluster, const std::vector<SetName>& sets,
                             WallTime now, std::chrono::days window) {
  TRY(dispensable({}, now, window));  // This only validates `window`.
  TRY_ASSIGN(const Archive archive, read_archive(storage, cluster, sets));
  if (find_fork(archive))
    return fail(Errc::conflict,
                "two clusters with this ID have written to the repository. Run `mainstay backup "
                "verify` for details");
  Pruning pruning;
  TRY_ASSIGN(const auto doubtful, doubtful_sets(storage, archive, now, window, pruning));
  TRY_ASSIGN(Dispensable found, dispensable(archive, now, window, doubtful));
  const SetName* base = base_of(archive, now, window, doubtful);
  TRY(keep_unreplaced(storage, archive, base == nullptr ? 0 : base->entry, found.segments));
  if (base != nullptr && frees_files(archive, *base)) pruning.kept_from[cluster] = base->entry;
  pruning.sets = found.sets.size();
  pruning.segments = found.segments.size();
  for (const SetName& set : found.sets) TRY(add_files(storage, set, pruning.files));
  for (const SegmentName& one : found.segments) pruning.files.push_back(one.path());
  TRY(add_old_receipts(storage, cluster, now, archive.segments, pruning.files));
  TRY_ASSIGN(const auto claims, list_old_claims(storage, cluster));
  pruning.files.insert(pruning.files.end(), claims.begin(), claims.end());

  // The rest of this function collects the leftovers of uploads that a crash interrupted.
  const WallTime begun_before = now - settling_time;
  TRY_ASSIGN(const std::vector<StorageEntry> folders, storage.list(to_string(cluster)));
  for (const StorageEntry& folder : folders) {
    const auto set = SetName::parse(cluster, folder.name);
    const bool is_finished = set && std::find(sets.begin(), sets.end(), *set) != sets.end();
    if (!set || is_finished || set->taken_at >= begun_before) continue;
    TRY_ASSIGN(const bool has_files, add_files(storage, *set, pruning.files));
    if (has_files) ++pruning.unfinished;
  }
  TRY_ASSIGN(const std::vector<std::string> days, list_log_days(storage, cluster));
  for (const std::string& day : days) {
    if (day >= log_day_of(begun_before)) continue;
    const std::string folder = log_folder(cluster) + "/" + day;
    TRY_ASSIGN(const std::vector<StorageEntry> files, storage.list(folder));
    for (const StorageEntry& file : files) {
      if (!is_part(file)) continue;
      pruning.files.push_back(folder + "/" + file.name);
      ++pruning.unfinished;
    }
  }
  return pruning;
}

Result<void> delete_planned(Storage& storage, const Pruning& pruning,
                            const std::function<bool()>& go_on) {
  const auto announce = [&storage, &pruning]() -> Result<void> {
    for (const auto& [cluster, entry] : pruning.kept_from)
      TRY(write_pruned(storage, cluster, entry));
    return {};
  };
  // The record comes first, so that the backup service never sees files missing without it. A full
  // repository accepts it only after the deletion.
  const bool is_announced = announce().has_value();
  for (const std::string& file : pruning.files) {
    if (!go_on()) return fail(Errc::busy, "the deletion was interrupted");
    TRY(storage.remove(file));
  }
  return is_announced ? Result<void>{} : announce();
}

Result<std::optional<Pruning>> plan_expiry(Storage& storage, const Clusters& all,
                                           const ClusterSeen& former, WallTime now,
                                           std::chrono::days window) {
  const WallTime begin = now - window - clocks_differ_max;
  if (former.last_activity > begin) return std::optional<Pruning>{};
  TRY_ASSIGN(const auto fork, read_fork(storage, former.cluster));
  // If two clusters with this ID have archived different logs, only a retirement allows deletion.
  if (fork && !former.is_retired) return std::optional<Pruning>{};
  Pruning pruning;
  const std::string root = to_string(former.cluster);
  TRY_ASSIGN(const std::vector<StorageEntry> folders, storage.list(root));
  // In reverse order of names, the differential backups are deleted before the full backups.
  for (auto folder = folders.rbegin(); folder != folders.rend(); ++folder)
    if (const auto set = SetName::parse(former.cluster, folder->name)) {
      TRY_ASSIGN(const bool has_files, add_files(storage, *set, pruning.files));
      if (has_files) ++pruning.sets;
    }
  const std::size_t of_sets = pruning.files.size();
  TRY(add_tree(storage, log_folder(former.cluster), pruning.files));
  pruning.segments = pruning.files.size() - of_sets;
  // The catalogue is deleted last, so that an interrupted run can be repeated.
  TRY(add_tree(storage, root + "/catalogue", pruning.files));
  if (former.is_retired) TRY(keep_retirement(storage, root, pruning.files));
  if (pruning.files.empty()) return std::optional<Pruning>{};
  TRY_ASSIGN(const bool has_heir, has_heir_since(storage, all, former, begin));
  return has_heir ? std::optional{std::move(pruning)} : std::nullopt;
}

}  // namespace mainstay::backup
