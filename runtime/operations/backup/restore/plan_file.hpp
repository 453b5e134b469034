// The plan file for restoring all nodes of a cluster, each from the same repository. The plan fixes
// every input that the restored data depends on, so that the nodes reach the same state although
// the repository may be growing. It holds no secrets and no incarnations (the IDs of data
// directories).
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "runtime/base/ids.hpp"
#include "runtime/base/json.hpp"
#include "runtime/operations/backup/lineage.hpp"
#include "runtime/operations/backup/restore/last_actions.hpp"
#include "runtime/operations/backup/storage/storage.hpp"

namespace mainstay::backup {

struct RestorePlan {
  ClusterId new_cluster;
  std::set<std::uint64_t> nodes;
  std::string cluster;  // The cluster whose backups are restored.
  // The name of the backup that the restore starts from.
  std::string set;
  // Exactly one of `entry`, `at` and `before` gives the restore point. `at` is a time in UTC, and
  // `before` is an idempotency key.
  std::uint64_t entry = 0;
  std::string at, before;
  // If the archived log has forked, the last term of the history to restore (--history). Otherwise
  // 0.
  std::uint64_t history = 0;
  std::uint64_t archive_end = 0;  // The last log entry in the files that lead to the restore point.
  // Whether the user asked for the newest state rather than for an earlier point.
  bool is_latest = false;
  std::string loss;  // A description of the data loss that the user accepted.
  // The adapters and services that have definition files, which the restore pauses.
  DefinedNames defined;
  // The region name under which the new cluster joins its peer. Empty for an independent cluster.
  std::string region;
  Position offered = {};  // The end of the archive at the time when the plan was written.
  // Formats 1 and 2 must give the same state as in releases 0.6.0 and 0.9.0. Format 3 is for a
  // restore that may undo later writes. It repeats later revocations, and has the next three
  // fields.
  std::uint64_t format = 2;
  // The admin token that the restore adds if it loses another one. The row holds only its hash.
  struct SpareToken {
    std::string id, row;
  };
  std::optional<SpareToken> spare_token = {};
  bool accepts_loss = false;  // Whether the user gave --accept-loss.
  // The clusters that earlier restores created from `cluster`. Only their IDs and `end` are kept.
  Clusters successors = {};
};

json::Value to_json(const RestorePlan& plan);
// Parses a plan. Returns nullopt if a required field is missing or the format is unknown.
std::optional<RestorePlan> restore_plan_in(const json::Value& document);

// Fails with `precondition_failed` if the restore would lose data, and `loss` differs from the loss
// that the plan accepted.
Result<void> check_loss_is_planned(const RestorePlan& plan, const std::string& loss);
// Fails with `conflict` if the cluster that the plan creates has already run and written backups.
Result<void> check_plan_is_unused(Storage& repository, const RestorePlan& plan);
// Returns the name of the repository file which records that the node with the lowest ID was
// restored with this plan.
std::string plan_marker(const RestorePlan& plan);

}  // namespace mainstay::backup
