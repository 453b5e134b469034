// The plan file of a restore on all nodes at once. It fixes everything that the restored data
// depends on, so that the nodes reach the same state although the repository may be growing. It
// holds no secret and no incarnation (runtime/consensus/restored_formation.hpp).
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "runtime/backup/places/place.hpp"
#include "runtime/backup/restore/last_actions.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/base/json.hpp"

namespace mainstay::backup {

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
  std::string region;        // that the new cluster joins as; empty for an independent cluster
  Position offered = {};     // where the archive ended when the plan was written
  std::uint64_t format = 2;  // Format 1 must give the same state as in release 0.6.0.
};

json::Value to_json(const RestorePlan& plan);
// Empty if a required field is missing.
std::optional<RestorePlan> restore_plan_in(const json::Value& document);

// Errors: precondition_failed: the restore has a loss, and it is not the one that the plan
// accepted.
Result<void> check_loss_is_planned(const RestorePlan& plan, const std::string& loss);
// Errors: conflict: the planned cluster has already run and written backups.
Result<void> check_plan_is_unused(Place& repository, const RestorePlan& plan);
// The file in the repository that records the restore of the node with the lowest ID.
std::string plan_marker(const RestorePlan& plan);

}  // namespace mainstay::backup
