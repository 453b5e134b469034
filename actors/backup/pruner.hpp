// Deletes the files that a backup service's retention period (the setting `keep`) does not need. It
// has its own thread, so it never delays log archiving. Without that setting, it does nothing.
//
// runtime/operations/backup/archive/retention.hpp decides which files may go, and verifies the
// files that replace them. A repository may be shared, so the service touches only its own cluster
// and the clusters from which that was restored.
#pragma once

#include <atomic>
#include <optional>

#include "actors/backup/background_thread.hpp"
#include "actors/backup/report.hpp"
#include "actors/backup/settings.hpp"
#include "runtime/operations/backup/archive/retention.hpp"

namespace mainstay::services {

// Deletes the files that are not needed to restore any time in the `keep` days before `now`.
// Errors: those of backup::plan_pruning(), and busy if `stopping` was set.
Result<backup::Pruning> prune_repository(backup::Storage& storage, ClusterId cluster, WallTime now,
                                         std::chrono::days keep, const std::atomic<bool>& stopping);

struct RepositoryPruned {
  Result<backup::Pruning> pruning;
};

class Pruner {
 public:
  // The arguments must outlive the Pruner. It writes the field "pruning" of `report`.
  Pruner(service::Self& self, const Outside& outside, const BackupSettings& settings,
         Report& report);

  bool is_running() const { return is_running_; }
  // Starts to prune after each new backup, and at least once a day. Call it only while the
  // repository is known to restore the cluster's current data from the backup `base`.
  void start_if_due(const backup::SetName& base);
  void on_pruned(const RepositoryPruned& pruned);

 private:
  service::Self& self_;
  const Outside& outside_;
  const BackupSettings& settings_;
  Report& report_;
  bool is_running_ = false;
  std::optional<backup::SetName> base_;  // The newest backup at the start of the last run.
  // The start of the last run, the earliest time for the next, and the latest time for it.
  MonotonicTime began_{}, not_before_{}, due_{};
  BackgroundThread thread_;
};

}  // namespace mainstay::services

MAINSTAY_OWN_MESSAGE(mainstay::services::RepositoryPruned)
