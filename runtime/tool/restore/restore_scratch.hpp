// A look at the records of a backup: all of them are rebuilt in a directory that goes afterwards,
// also when a signal ends the process.
#pragma once

#include <functional>
#include <string>

#include "runtime/record/state.hpp"
#include "runtime/store/node_store.hpp"
#include "runtime/tool/restore/restore_source.hpp"

namespace mainstay::tool {

// `directory`: where there is room for all records; "": the system's for temporary files.
Result<void> look_at_backup(const Run& run, const RestoreSource& source,
                            const std::string& directory,
                            const std::function<void(const record::StateReader&)>& look);
// The same for who takes longer, or has several threads: the store of a node with those records.
// `look` ends soon after a signal is held (held_signals.hpp).
Result<void> open_backup(const Run& run, const RestoreSource& source, const std::string& directory,
                         const std::function<Result<void>(store::NodeStore&)>& look);

}  // namespace mainstay::tool
