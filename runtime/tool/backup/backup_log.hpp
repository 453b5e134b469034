// What the archived logs in a repository are good for: moments between the backups.
#pragma once

#include <vector>

#include "runtime/backup/restore/rebuild_plan.hpp"
#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

// For each of the sets until when any moment from there on can be restored.
Result<std::vector<backup::LogPoint>> reach_of(backup::Place& repository,
                                               const std::vector<backup::SetName>& sets);

// Opens every segment, and asks the planner for gaps and forks. Returns the exit code, 0 when all
// is well; tells of each problem. `max_age` may be empty.
Result<int> verify_logs(const Run& run, backup::Place& repository,
                        const std::vector<backup::SetName>& sets,
                        const std::vector<backup::SecretKey>& keys, const std::string& max_age);

void add_retire_command(CLI::App& backup, Run& run);
void add_prune_command(CLI::App& backup, Run& run);

}  // namespace mainstay::tool
