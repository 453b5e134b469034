// The backup commands that work on a repository's archived log, which allows restores to points in
// time between backups. A "set" is one full or differential backup, and a "segment" is one file of
// the archived log.
#pragma once

#include <vector>

#include "runtime/operations/backup/restore/rebuild_plan.hpp"
#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

// Returns, for each backup in `sets`, the latest point in the log up to which it can be restored.
Result<std::vector<backup::LogPoint>> reach_of(backup::Storage& repository,
                                               const std::vector<backup::SetName>& sets);

// Reads every segment of the archived logs, and checks for gaps and forks. A fork means that two
// copies of a cluster have written different histories to the repository. Prints each problem and
// returns the exit code, which is 0 if there is none. Unless `max_age` is empty, a cluster whose
// latest restorable time is older than that is a problem too.
Result<int> verify_logs(const Run& run, backup::Storage& repository,
                        const std::vector<backup::SetName>& sets,
                        const std::vector<backup::SecretKey>& keys, const std::string& max_age);

void add_retire_command(CLI::App& backup, Run& run);
void add_prune_command(CLI::App& backup, Run& run);

}  // namespace mainstay::tool
