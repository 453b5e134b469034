// Periodically lists a backup service's repository and stores the result in the cluster, so that
// every node can show which times are restorable. A listing can take minutes, so it has its own
// thread and never delays log archiving.
#pragma once

#include <atomic>

#include "actors/backup/background_thread.hpp"
#include "actors/backup/settings.hpp"
#include "actors/kit/service.hpp"
#include "runtime/cluster/recovery.hpp"

namespace mainstay::services {

// Lists the cluster's backups and restorable time windows. No decryption key is needed. Errors: any
// error of the backup storage, conflict if the repository holds two diverging histories, and busy
// if `stopping` was set.
Result<cluster::backups::Listing> list_repository(backup::Storage& storage, ClusterId cluster,
                                                  WallTime now, const std::atomic<bool>& stopping);

struct RepositoryListed {
  Result<cluster::backups::Listing> listing;
};

class Lister {
 public:
  // The tag of the Lister's writes to the cluster, by which the service routes their outcomes to
  // on_written().
  static constexpr std::uint64_t ticket = 1;

  // The arguments must outlive the Lister.
  Lister(service::Self& self, const Outside& outside, const backup::StorageOptions& storage);

  // Takes a summary of the backup service's own quick scan of the repository. A changed summary
  // triggers another listing.
  void note_contents(std::string fingerprint);
  bool is_listing() const { return is_listing_; }
  void on_tick();
  void on_listed(const RepositoryListed& listed);
  void on_written(const service::Submitted& written);

 private:
  service::Self& self_;
  const Outside& outside_;
  const backup::StorageOptions& storage_;
  cluster::backups::Listing listing_;
  std::string fingerprint_;  // Empty before the first scan.
  // `is_outdated_` means that the repository has changed since the last listing. `is_listing_`
  // means that a listing is running. `is_unsaved_` means that `listing_` has yet to be stored in
  // the cluster.
  bool is_outdated_ = false, is_listing_ = false, is_unsaved_ = false;
  // The start of the last listing, the earliest time for the next, and the time of the next regular
  // one.
  MonotonicTime began_{}, not_before_{}, due_{};
  BackgroundThread thread_;
};

}  // namespace mainstay::services

MAINSTAY_OWN_MESSAGE(mainstay::services::RepositoryListed)
