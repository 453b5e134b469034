// Periodically lists a backup service's repository and stores the result in the cluster, so that
// every node can show which times are restorable. A listing can take minutes, so it has its own
// thread and never delays log archiving.
//
// Each listing is compared with the one before it. Restore points that have vanished without being
// pruned are recorded as losses.
#pragma once

#include <atomic>

#include "actors/backup/background_thread.hpp"
#include "actors/backup/settings.hpp"
#include "actors/backup/verifier.hpp"
#include "actors/kit/service.hpp"
#include "runtime/cluster/backup_listing.hpp"
#include "runtime/replication/consensus/types.hpp"

namespace mainstay::services {

struct ListedRepository {
  cluster::backups::Listing listing;
  consensus::Index pruned = 0;  // Pruning has given up the restore points before this entry.
};
// Lists the cluster's backups and restorable time windows. Files that are damaged according to
// `verified` restore nothing. No decryption key is needed. Errors: any error of the backup storage,
// conflict if the repository holds two diverging histories, and busy if `stopping` was set.
Result<ListedRepository> list_repository(backup::Storage& storage, ClusterId cluster, WallTime now,
                                         const backup::Verifications& verified,
                                         const std::atomic<bool>& stopping);

struct RepositoryListed {
  Result<ListedRepository> found;
};

class Lister {
 public:
  // The tag of the Lister's writes to the cluster, by which the service routes their outcomes to
  // on_written().
  static constexpr std::uint64_t ticket = 1;

  // The arguments must outlive the Lister.
  Lister(service::Self& self, const Outside& outside, const backup::StorageOptions& storage);

  // Takes a summary of the backup service's own quick scan of the repository. A changed summary
  // triggers another listing. An empty one suspends listing, because the repository is not there.
  void note_contents(std::string fingerprint);
  // Makes the next listing start without the usual pause.
  void hurry() { is_urgent_ = true; }
  // Records that the cluster was restorable up to this point, which the last listing may predate.
  void note_promised(consensus::Index entry, WallTime until);
  // Forgets the former restore points, because an operator has given them up.
  void forget();
  const cluster::backups::Listing& listing() const { return listing_; }
  bool is_listing() const { return is_listing_; }
  void on_tick(const Verifier& verifier);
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
  bool is_urgent_ = false;  // See hurry().
  // The start of the last listing, the earliest time for the next, and the time of the next regular
  // one.
  MonotonicTime began_{}, not_before_{}, due_{};
  BackgroundThread thread_;
};

}  // namespace mainstay::services

MAINSTAY_OWN_MESSAGE(mainstay::services::RepositoryListed)
