// Gives read access to the records of a backup. All records are restored into a temporary
// directory. That directory is removed afterwards, even if a signal ends the process.
#pragma once

#include <functional>
#include <string>

#include "runtime/record/state.hpp"
#include "runtime/replication/store/node_store.hpp"
#include "runtime/tool/restore/restore_source.hpp"

namespace mainstay::tool {

// Restores the backup and calls `inspect` with a view of its records. `directory` must have room
// for all records. If it is empty, the system's temporary directory is used.
Result<void> inspect_backup(const Run& run, const RestoreSource& source,
                            const std::string& directory,
                            const std::function<void(const record::StateReader&)>& inspect);
// Like inspect_backup(), but passes a complete node store to `inspect`, for callers that run for a
// long time or use several threads. `inspect` must return soon after a signal arrives (see
// held_signals.hpp).
Result<void> open_backup(const Run& run, const RestoreSource& source, const std::string& directory,
                         const std::function<Result<void>(store::NodeStore&)>& inspect);

}  // namespace mainstay::tool
