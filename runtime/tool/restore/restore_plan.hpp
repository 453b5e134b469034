// Creates, reads and checks the plan file of `mainstay restore plan`, with which all nodes of a new
// cluster restore the same state.
#pragma once

#include <string>

#include "runtime/base/config/config.hpp"
#include "runtime/operations/backup/restore/plan_file.hpp"
#include "runtime/tool/restore/restore_source.hpp"
#include "runtime/tool/restore/restore_take_over.hpp"

namespace mainstay::tool {

using backup::RestorePlan;

// Returns the clusters that earlier restores created from the cluster of `source`, oldest first.
// If the repository cannot be surveyed, only --accept-loss turns the failure into an empty list.
Result<backup::Clusters> successors_of(const OpenedSource& source, const RestoreSource& options);

// Returns a plan for the backup and the restore point of `source`, with a random ID for the new
// cluster. `loss` describes the data loss that the user has accepted, or is empty.
Result<RestorePlan> plan_restore(const Run& run, const config::Config& config,
                                 const RestoreSource& options, const OpenedSource& source,
                                 std::string loss);

// Fails with `not_found`, or with `invalid_argument` if the file is not a plan or is for other
// nodes.
Result<RestorePlan> read_restore_plan(const std::string& file, const config::Config& config);
// Returns `options` with the backup and the restore point of the plan.
RestoreSource as_planned(RestoreSource options, const RestorePlan& plan);
// Describes the writes that the repository had when the plan was made but that `source` lacks.
// Returns "" if there are none.
std::string missing_since_plan(const RestorePlan& plan, const OpenedSource& source);
// Describes the writes that belong to the requested restore point but reached the repository after
// the plan was made. Returns "" if there are none. `options` must already select the plan's backup
// and restore point, as as_planned() arranges.
Result<std::string> added_since_plan(const Run& run, const RestorePlan& plan,
                                     RestoreSource options);

// These two functions keep a plan from creating the same cluster twice. Only the node with the
// lowest ID, the founder, can create the cluster. Its restore leaves a marker next to the plan file
// and another in the repository, because either location may be read-only. The check fails with
// `conflict` if it finds a marker.
Result<void> check_founder_is_new(backup::Storage& repository, const std::string& file,
                                  const RestorePlan& plan, std::uint64_t node);
void mark_founder_restored(const Run& run, backup::Storage& repository, const std::string& file,
                           const RestorePlan& plan, std::uint64_t node);

}  // namespace mainstay::tool
