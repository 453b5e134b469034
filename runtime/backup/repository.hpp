// A repository of backups: <cluster>/<set>/, with rows-0001.age … and manifest.age in each set. The
// manifest is written last: a set without one is unfinished and counts as absent, and so does an
// increment whose full set is not there. docs/formats/backup.md.
#pragma once

#include <string_view>
#include <vector>

#include "runtime/backup/format/set_name.hpp"
#include "runtime/backup/places/place.hpp"

namespace mainstay::backup {

inline constexpr std::string_view manifest_file = "manifest.age";

// Errors: as Place::list().
Result<bool> is_finished(Place& place, const SetName& name);

struct SetListing {
  // Newest first. A backup whose folder this user may not read is included, and fails when opened.
  std::vector<SetName> sets;
  std::vector<SetName> orphans;  // differential backups whose full backup is missing
};
// The backups of one cluster. Errors: as Place::list().
Result<SetListing> list_sets_of(Place& place, ClusterId cluster);

// The clusters that have a folder in the repository. Errors: as Place::list().
Result<std::vector<ClusterId>> list_clusters(Place& place);

// The sets of all clusters, newest first. What else lies there is passed over. If `closed` is
// given, it receives the clusters whose folder this user may not read. Errors: as Place::list().
Result<std::vector<SetName>> list_sets(Place& place, std::vector<ClusterId>* closed = nullptr);

}  // namespace mainstay::backup
