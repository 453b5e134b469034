// The plan file of a restore on all nodes at once. It fixes everything that the restored data
// depends on, so that the nodes reach the same state although the repository may be growing. It
// holds no secret and no incarnation (runtime/consensus/restored_formation.hpp).
#pragma once

#include <set>
#include <string>

#include "runtime/config/config.hpp"
#include "runtime/tool/restore/restore_source.hpp"
#include "runtime/tool/restore/restore_take_over.hpp"

namespace mainstay::tool {

struct RestorePlan {
  ClusterId new_cluster;
  std::set<std::uint64_t> nodes;
  std::string cluster;  // whose backups are restored
  std::string set;
  // The restore point: one of these three. `at` is in UTC.
  std::uint64_t entry = 0;
  std::string at, before;
  std::uint64_t history = 0;
  std::uint64_t archive_end = 0;  // the last entry of the files that lead to the restore point
  bool is_latest = false;         // The user asked for writes up to that entry or beyond it.
  std::string loss;               // that was accepted
  DefinedNames defined;
  std::string region;  // that the new cluster joins as; empty for an independent cluster
};

RestorePlan plan_restore(const Run& run, const config::Config& config, const RestoreSource& options,
                         const OpenedSource& source, std::string loss);
json::Value to_json(const RestorePlan& plan);

// Errors: not_found; invalid_argument: the file is not a plan, or the plan is for other nodes.
Result<RestorePlan> read_restore_plan(const std::string& file, const config::Config& config);
// `options` with the backup and the restore point of the plan.
RestoreSource as_planned(RestoreSource options, const RestorePlan& plan);
// Errors: precondition_failed: the restore has a loss, and it is not the one that the plan
// accepted.
Result<void> check_loss_is_planned(const RestorePlan& plan, const std::string& loss);
// The writes that `source` lacks although the plan had them, or "".
std::string missing_since_plan(const RestorePlan& plan, const OpenedSource& source);
// The writes that the user asked for but that reached the repository after the plan, or "".
// `options` is the result of as_planned().
Result<std::string> added_since_plan(const Run& run, const RestorePlan& plan,
                                     RestoreSource options);
// Errors: conflict: the planned cluster has already run and written backups.
Result<void> check_plan_is_unused(backup::Place& repository, const RestorePlan& plan);

// Only the node with the lowest ID can found the cluster. Its restore leaves a marker next to the
// plan file, because the new cluster writes nothing to the repository before `restore resume`.
// Errors: conflict: that node has already been restored with this plan.
Result<void> check_founder_is_new(const std::string& file, const RestorePlan& plan,
                                  std::uint64_t node);
void mark_founder_restored(const Run& run, const std::string& file, const RestorePlan& plan,
                           std::uint64_t node);

}  // namespace mainstay::tool
