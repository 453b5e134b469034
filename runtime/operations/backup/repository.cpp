#include "runtime/operations/backup/repository.hpp"

#include <algorithm>
#include <tuple>

namespace mainstay::backup {

namespace {

void sort_newest_first(std::vector<SetName>& sets) {
  std::sort(sets.begin(), sets.end(), [](const SetName& a, const SetName& b) {
    return std::tie(a.taken_at, a.entry) > std::tie(b.taken_at, b.entry);
  });
}

}  // namespace

Result<bool> is_finished(Storage& storage, const SetName& name) {
  TRY_ASSIGN(const auto files, storage.list(name.folder()));
  return std::any_of(files.begin(), files.end(),
                     [](const StorageEntry& file) { return file.name == manifest_file; });
}

Result<SetListing> list_sets_of(Storage& storage, ClusterId cluster) {
  std::vector<SetName> all;
  TRY_ASSIGN(const auto folders, storage.list(to_string(cluster)));
  for (const StorageEntry& folder : folders) {
    const auto name = SetName::parse(cluster, folder.name);
    if (!name) continue;
    const auto finished = is_finished(storage, *name);
    if (!finished && finished.error().code != Errc::unauthorized) return Failure{finished.error()};
    // A backup whose folder this user may not read counts as finished.
    if (finished.value_or(true)) all.push_back(*name);
  }
  sort_newest_first(all);
  SetListing listing;
  for (const SetName& one : all) {
    // Only a differential backup has a `full_entry`, which identifies its full backup.
    const bool is_orphan =
        one.full_entry && std::none_of(all.begin(), all.end(), [&one](const SetName& other) {
          return other.is_full_of(one);
        });
    (is_orphan ? listing.orphans : listing.sets).push_back(one);
  }
  return listing;
}

Result<std::vector<ClusterId>> list_clusters(Storage& storage) {
  TRY_ASSIGN(const auto folders, storage.list(""));
  std::vector<ClusterId> clusters;
  for (const StorageEntry& folder : folders)
    if (const auto words = words_of_hex(folder.name)) clusters.push_back(ClusterId{*words});
  return clusters;
}

Result<std::vector<SetName>> list_sets(Storage& storage, std::vector<ClusterId>* closed) {
  std::vector<SetName> sets;
  TRY_ASSIGN(const auto clusters, list_clusters(storage));
  for (const ClusterId cluster : clusters) {
    const auto listing = list_sets_of(storage, cluster);
    if (listing)
      sets.insert(sets.end(), listing->sets.begin(), listing->sets.end());
    else if (closed != nullptr && listing.error().code == Errc::unauthorized)
      closed->push_back(cluster);
    else
      return Failure{listing.error()};
  }
  sort_newest_first(sets);
  return sets;
}

}  // namespace mainstay::backup
