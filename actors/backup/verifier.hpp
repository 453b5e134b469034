// Rereads a backup service's repository, so that damage is found before a restore needs the files.
// It has its own thread, so it never delays log archiving.
//
// It works in rounds. A regular round reads the files that a restore of the latest state needs, and
// the one other backup that has waited longest. The pause after a round grows with its size, which
// limits the traffic. A backup is read out of turn if it is a suspect: an operator has asked for
// it, a drill has failed on it, or a restore would fall back on it.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "actors/backup/background_thread.hpp"
#include "actors/backup/settings.hpp"
#include "actors/kit/service.hpp"
#include "runtime/cluster/backup_listing.hpp"
#include "runtime/operations/backup/storage/watched_storage.hpp"
#include "runtime/operations/backup/verification.hpp"

namespace mainstay::services {

// The result of one round.
struct BackupsVerified {
  std::vector<std::pair<backup::SetName, Result<std::optional<backup::Verification>>>> sets;
  std::uint64_t bytes = 0;
};

class Verifier {
 public:
  // Continues from the results in the stored listing. The other arguments must outlive the object.
  Verifier(service::Self& self, const Outside& outside, const backup::StorageOptions& storage,
           const cluster::backups::Listing& stored);

  // Takes the backups that a scan has found.
  void note_sets(std::vector<backup::SetName> sets);
  // Records a new backup, which was read back while it was made.
  void note_made(const backup::SetName& set);
  // Makes the newest backup and the log after it a suspect.
  void suspect_newest();
  // Starts a round if one is due. `base` is the backup from which the latest state is restored.
  void start_if_due(const std::optional<backup::SetName>& base);
  // Returns true if the stored listing must be updated at once.
  bool on_verified(const BackupsVerified& verified);

  const backup::Verifications& results() const { return results_; }
  // Describes the known damage of the files that a restore from `base` needs, or returns "".
  std::string damage_from(const backup::SetName& base) const;
  // Returns true if a restore from `base` needs a log file that has no checksum.
  bool has_unchecked_log(const backup::SetName& base) const;
  // Returns the ID of the last request of an operator that results() reflects.
  const std::string& answered() const { return answered_; }
  WallTime next_round() const;
  // Returns why the base cannot be read, once the retries have failed for some minutes, or "".
  std::string lasting_error() const;
  backup::CallWatch& watch() { return watch_; }

 private:
  // Adds a backup, and its full backup if it is differential, to `names`.
  void add_with_full(const backup::SetName& set, std::set<std::string>& names) const;
  // These two add to `suspects_`.
  void take_request(const record::StateReader& view);
  void take_failed_drills(const record::StateReader& view);
  // Adds the backup that has waited longest, among those that `names` lacks.
  void add_longest_waiting(std::set<std::string>& names) const;
  void start(const std::set<std::string>& names);
  // Stores one result, and returns true if it changes what the listing says about the backup.
  bool adopt(const backup::SetName& set, const backup::Verification& found);

  service::Self& self_;
  const Outside& outside_;
  const backup::StorageOptions& storage_;
  std::vector<backup::SetName> sets_;  // The backup with the highest log entry comes first.
  backup::Verifications results_;
  // When this instance last tried each backup. Some backups have no result, such as very old ones.
  std::map<std::string, WallTime> tried_;
  std::set<std::string> suspects_;
  std::set<std::string> failed_drills_;  // Identifies the failures that have led to a suspect.
  std::string requested_, answered_;     // The IDs of the last request that was taken and finished.

  bool is_running_ = false;
  std::set<std::string> needed_;  // The base and its full backup, if the current round is regular.
  bool is_regular_ = false;
  MonotonicTime due_{};
  std::string error_;  // Why the last regular round could not read `needed_`, or "".
  MonotonicTime error_since_{};

  backup::CallWatch watch_;
  BackgroundThread thread_;
};

}  // namespace mainstay::services

MAINSTAY_OWN_MESSAGE(mainstay::services::BackupsVerified)
