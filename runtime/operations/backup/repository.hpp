// Lists the backups in a repository. A "set" is one backup, and a Storage is the backup storage.
//
// Each backup is a folder <cluster>/<set>/ with the files rows-0001.age, rows-0002.age and so on,
// and manifest.age. The manifest is written last, so a backup without it is unfinished and is
// ignored. A differential backup whose full backup is missing is ignored too. See
// docs/formats/backup.md.
#pragma once

#include <string_view>
#include <vector>

#include "runtime/operations/backup/format/set_name.hpp"
#include "runtime/operations/backup/storage/storage.hpp"

namespace mainstay::backup {

inline constexpr std::string_view manifest_file = "manifest.age";

// Returns true if the backup has its manifest. Errors: as Storage::list().
Result<bool> is_finished(Storage& storage, const SetName& name);

struct SetListing {
  // The finished backups, newest first. A backup whose folder this user may not read is included,
  // and fails when it is opened.
  std::vector<SetName> sets;
  std::vector<SetName> orphans;  // Differential backups whose full backup is missing.
};
// Lists the backups of one cluster. Errors: as Storage::list().
Result<SetListing> list_sets_of(Storage& storage, ClusterId cluster);

// Returns the clusters that have a folder in the repository. Errors: as Storage::list().
Result<std::vector<ClusterId>> list_clusters(Storage& storage);

// Returns the backups of all clusters, newest first. Unrelated files are ignored. If `closed` is
// given, it receives the clusters whose folder this user may not read. Errors: as Storage::list().
Result<std::vector<SetName>> list_sets(Storage& storage, std::vector<ClusterId>* closed = nullptr);

}  // namespace mainstay::backup
