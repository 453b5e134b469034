// The check that keeps `backup rescue` from hiding writes from a later restore.
#pragma once

#include <string>

#include "runtime/backup/places/place.hpp"
#include "runtime/store/row_export.hpp"

namespace mainstay::tool {

// `rows` is the open export of the data directory `data`. Errors: conflict: the directory does not
// continue the history in the repository, or this cannot be proven; those of the repository.
Result<void> check_rescue(backup::Place& repository, const std::string& data,
                          const store::RowExport& rows);
// The same check for a dry run. Opening a data directory changes it, so this opens a temporary
// copy. Further errors: storage_full: there is no room for the copy; those of RowExport::open().
Result<void> check_rescue_on_copy(backup::Place& repository, const std::string& data);

}  // namespace mainstay::tool
