// Lets a command take its backup repository and its recovery key from the tool's context.
//
// The context can state them as `repository` and `identity`. If its CA file or token file lies in a
// deployment directory, that directory supplies what the context does not state. `mainstay deploy`
// therefore adds no settings to the context file, which the tools and Python clients of earlier
// releases would reject.
#pragma once

#include "runtime/tool/backup/backup_sets.hpp"

namespace mainstay::tool {

// Works like on(), but first completes `selection` from the context. `repository` is the name that
// was passed to add_repository(). If that option is optional, omitting it keeps its meaning, and
// the context only supplies the key for a given repository. `action` must keep `selection` alive.
//
// Commands that delete or retire backups use on(), so that the user always names the repository.
void on_backups(Run& run, CLI::App* command, const char* repository, BackupSelection& selection,
                std::function<Result<int>()> action);

}  // namespace mainstay::tool
