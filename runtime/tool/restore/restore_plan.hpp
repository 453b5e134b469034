// Connects the plan file of a restore with the options and the files of this host.
#pragma once

#include <string>

#include "runtime/backup/restore/plan_file.hpp"
#include "runtime/config/config.hpp"
#include "runtime/tool/restore/restore_source.hpp"
#include "runtime/tool/restore/restore_take_over.hpp"

namespace mainstay::tool {

using backup::RestorePlan;

RestorePlan plan_restore(const Run& run, const config::Config& config, const RestoreSource& options,
                         const OpenedSource& source, std::string loss);

// Errors: not_found; invalid_argument: the file is not a plan, or the plan is for other nodes.
Result<RestorePlan> read_restore_plan(const std::string& file, const config::Config& config);
// `options` with the backup and the restore point of the plan.
RestoreSource as_planned(RestoreSource options, const RestorePlan& plan);
// The writes that `source` lacks although the plan had them, or "".
std::string missing_since_plan(const RestorePlan& plan, const OpenedSource& source);
// The writes that the user asked for but that reached the repository after the plan, or "".
// `options` is the result of as_planned().
Result<std::string> added_since_plan(const Run& run, const RestorePlan& plan,
                                     RestoreSource options);

// Only the node with the lowest ID can found the cluster. Its restore leaves a marker next to the
// plan file and one in the repository, because either place may be read-only.
// Errors: conflict: that node has already been restored with this plan.
Result<void> check_founder_is_new(backup::Place& repository, const std::string& file,
                                  const RestorePlan& plan, std::uint64_t node);
void mark_founder_restored(const Run& run, backup::Place& repository, const std::string& file,
                           const RestorePlan& plan, std::uint64_t node);

}  // namespace mainstay::tool
