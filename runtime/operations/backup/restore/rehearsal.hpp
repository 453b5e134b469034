// Tests a backup by restoring the cluster from its repository into a scratch directory, as an
// operator would after a disaster. The restored copy is then deleted, and only the result is kept.
// Only one thread may use a Rehearsal.
#pragma once

#include <chrono>
#include <set>
#include <string>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/base/random.hpp"
#include "runtime/operations/backup/format/keys.hpp"
#include "runtime/operations/backup/restore/rebuild.hpp"
#include "runtime/operations/backup/storage/storage.hpp"
#include "runtime/record/types.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::backup {

struct Rehearsed {
  std::string set;            // The backup that the restore started from.
  record::Counters counters;  // The counters at the restore point.
  std::string damage;         // Describes a missing or damaged file. Empty if there was none.
};

// Returns the result as JSON, for display and for drill reports.
json::Value figures_of(const Rehearsed& done, std::chrono::duration<double> took);

class Rehearsal {
 public:
  struct Parts {
    Storage* storage = nullptr;
    std::vector<SecretKey> keys;
    ClusterId cluster;
    sys::Path scratch;                  // The working directory. It is deleted after each restore.
    std::uint64_t left_free_bytes = 0;  // Disk space that must stay free for the node itself.
    Random* random = nullptr;
    Watcher watcher;  // Its progress() callback may cancel the restore by throwing.
    // The backups that any() does not start from, because they or their logs are known to be
    // damaged.
    std::set<std::string> damaged;
  };
  // Lists the backups. Fails with `not_found` if there is no completed backup, or with an error of
  // the backup storage.
  static Result<Rehearsal> prepare(Parts parts);

  // Restores the newest state. Every row and log entry is read and applied, and the result is
  // compared with the state hashes that the nodes recorded.
  // Errors: not_found, corrupt or unauthorized (the state cannot be restored), storage_full (the
  // scratch directory has too little space), and the errors of the backup storage.
  Result<Rehearsed> newest() { return rebuild(sets_, {}); }
  // Restores a randomly chosen restore point.
  Result<Rehearsed> any();
  // Returns the name of the backup that any() has chosen, or "" if it has chosen none.
  const std::string& drawn() const { return drawn_; }
  // Restores from the backup of `plan` up to the end of its last segment. This may go past the
  // plan's restore point, because a state hash for comparison is stored only at the end of a
  // segment.
  Result<Rehearsed> along(const Plan& plan);

 private:
  explicit Rehearsal(Parts parts) : parts_{std::move(parts)} {}
  Result<Rehearsed> rebuild(std::vector<SetName> sets, Moment moment);
  // Returns the backups that the current keys and release can restore.
  Result<std::vector<SetName>> current_sets() const;
  // Returns the log entry of a random restore point.
  Result<consensus::Index> draw(const std::vector<SetName>& sets);
  // Fails with `storage_full` if the scratch directory is too small for the backup.
  Result<void> check_room(const Manifest& manifest) const;

  Parts parts_;
  std::vector<SetName> sets_;  // Sorted with the newest backup first.
  std::string drawn_;
};

}  // namespace mainstay::backup
