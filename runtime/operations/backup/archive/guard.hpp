// Keeps a backup service from writing to the wrong repository, and from sharing its repository with
// a "copy" of its own cluster. A copy, such as a set of cloned hosts, has the same cluster ID. A
// Guard lives as long as one instance of the service. It is not thread-safe.
//
// Every instance has a random token. It commits the token to the cluster (Remembered::writers), and
// then writes a numbered "claim" file with that token to the repository. A claim whose token is not
// stored in the cluster therefore comes from a copy.
//
// An instance goes through these steps:
//
//   1. `inspect()` identifies the repository and reads its last claim.
//   2. The caller commits remembered(), and then calls claim().
//   3. If the repository had an earlier claim, the caller waits and calls `inspect()` again.
//   4. If its claim is still the last, the instance is the "incumbent", and may write.
//
// The wait lets a running original defend its repository. For example, the original holds claim 7
// when a copy starts and writes claim 8. The original sees that foreign claim, and is "challenged".
// It responds with claim 9, which has a fresh token. After its wait, the copy finds claim 9 with a
// token that it does not know, and stops.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/operations/backup/format/catalogue.hpp"

namespace mainstay::backup {

// The state that the cluster stores about the repository of one backup service.
struct Remembered {
  std::string repository;            // The repository's ID, or "" before the first access.
  std::uint64_t claim = 0;           // The number of the last claim that this cluster wrote.
  std::vector<std::string> writers;  // The tokens of the most recent instances.
  std::string foreign_segment;       // The name of a segment that another cluster wrote, or "".
  consensus::Index head = 0;         // The last log entry that was archived to the repository.
  // True if another writer may have archived a part of the log with other keys. The next claim then
  // requires a fresh backup.
  bool needs_backup = false;

  // The JSON omits `head`, which changes constantly and is therefore stored separately.
  json::Value to_value() const;
  static Remembered of(const json::Value* value, consensus::Index head);
};

class Guard {
 public:
  struct Parts {
    ClusterId cluster;
    Ancestry ancestors;
    std::string service;
    // 32 hexadecimal digits. A repository without an ID also gets this as its ID.
    std::string token;
    std::vector<std::string> recipients;
    Remembered remembered;
    std::vector<std::string> members = {};  // See Claim::members.
  };
  explicit Guard(Parts parts) : parts_{std::move(parts)} {}

  const Remembered& remembered() const { return parts_.remembered; }
  // Makes the next `inspect()` accept any repository, unless a copy of this cluster has claimed it.
  void forget();
  // Records that another cluster wrote this segment, which is a file of the archived log.
  void note_foreign(const SegmentName& segment) {
    parts_.remembered.foreign_segment = segment.text();
  }
  // Records that this instance has written a log segment.
  void note_archived() { has_archived_ = true; }
  // Makes the next claim require a fresh backup, instead of continuing the archived log.
  void distrust_log() { parts_.remembered.needs_backup = true; }
  // Records the last log entry that was archived.
  void note_head(consensus::Index entry) { parts_.remembered.head = entry; }

  // Reads the repository's ID and its last claim. Errors: conflict, if it is the wrong repository
  // or a copy of this cluster uses it, and the errors of Storage.
  Result<void> inspect(Storage& storage);
  // Returns true if the last claim is this instance's. Otherwise, the caller must commit
  // remembered() to the cluster and then call claim().
  bool has_claim() const { return mine_ && mine_ == last_ && !parts_.remembered.needs_backup; }
  // Returns the last claims of this cluster's other backup services that encrypt with different
  // keys.
  Result<ClaimsByService> find_other_keys(Storage& storage) const;
  // Returns true if a copy of the cluster has claimed the repository while this instance was
  // writing to it.
  bool is_challenged() const { return is_challenged_; }
  // Returns true if the data of another cluster with this ID was found since the last `inspect()`
  // began.
  bool is_diverged() const { return is_diverged_; }
  // Writes a claim. `applied` is the last entry that the node has applied. Returns true if the
  // caller must wait and call `inspect()` again before it writes.
  Result<bool> claim(Storage& storage, consensus::Index applied);

  // sets_from() returns the log entry from which backups are usable under this instance's claim. A
  // restore must start from a backup at or after it. REQUIRES for this and the following functions:
  // has_claim().
  consensus::Index sets_from() const { return mine_ ? mine_->sets_from : 0; }
  // Raises sets_from() to `entry` by writing a further claim, if it is lower.
  Result<void> require_sets_from(Storage& storage, consensus::Index entry);
  // Two quick checks that the claim still holds. If either returns false, the caller must call
  // `inspect()` again.
  Result<bool> finds_own_claim(Storage& storage) const;
  Result<bool> finds_no_later_claim(Storage& storage) const;

  // Call it when the repository holds a log that is not this cluster's. If this instance has
  // archived to it, a fork after the entry `common` is recorded, so that no restore mistakes the
  // other log for this cluster's. Returns the error to report.
  Failure refuse_foreign_log(Storage& storage, consensus::Index common,
                             const std::string& evidence);

 private:
  // Checks that this is the remembered repository. On the first contact, it adopts the repository's
  // ID, or gives it one.
  Result<void> identify(Storage& storage);
  // Returns true if a copy of the cluster wrote the claim.
  bool is_foreign(const Claim& claim) const;
  // Adds this instance's token to Remembered::writers, and drops an old token if there are too
  // many.
  void remember_token();
  Result<void> put_claim(Storage& storage, std::uint64_t number, consensus::Index sets_from);
  // Returns the error that stops the backups because a copy may use the repository.
  Failure shared_with_copy(Storage& storage, const std::string& evidence);

  Parts parts_;
  // The last claim in the repository, and the last claim that this instance wrote.
  std::optional<Claim> last_, mine_;
  bool is_incumbent_ = false;  // True once this instance's claim has survived the waiting period.
  bool is_challenged_ = false;
  bool is_diverged_ = false;
  bool has_archived_ = false;
  bool accepts_any_ = false;  // It is set by forget().
};

}  // namespace mainstay::backup
