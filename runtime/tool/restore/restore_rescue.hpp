// `mainstay backup rescue` saves a node's data directory as a backup. If that directory is
// outdated, a later restore from it would lose writes that the repository already has. These checks
// prevent such a rescue.
#pragma once

#include <string>

#include "runtime/operations/backup/storage/storage.hpp"
#include "runtime/replication/store/row_export.hpp"

namespace mainstay::tool {

// Checks that the data directory `data` continues the history in the repository. `rows` must be
// open on that directory, and gives access to its records. Fails with `conflict` if the directory
// lacks archived writes, or if the check cannot rule that out. Errors of the repository are passed
// on.
Result<void> check_rescue(backup::Storage& repository, const std::string& data,
                          const store::RowExport& rows);
// Runs the same check for a dry run. Opening a data directory changes it, so this opens a temporary
// copy. It can also fail with `storage_full` if there is no room for the copy, and with the errors
// of RowExport::open().
Result<void> check_rescue_on_copy(backup::Storage& repository, const std::string& data);

}  // namespace mainstay::tool
