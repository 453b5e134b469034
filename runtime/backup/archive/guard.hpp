// Keeps a backup service from writing to the wrong repository, and from sharing its repository with
// a copy of its own cluster. One guard lives as long as one instance of the service. One thread.
//
// Every instance has a random token. It commits the token to the cluster (Remembered::writers) and
// then writes a claim with that token to the repository. A claim whose token the cluster does not
// know therefore comes from a copy. A new instance waits after its claim, so that a running
// original can answer with a newer claim and a new token, which shuts the copy out.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "runtime/backup/format/catalogue.hpp"
#include "runtime/base/json.hpp"

namespace mainstay::backup {

// What the cluster remembers about the repository of one service.
struct Remembered {
  std::string repository;            // its ID; empty before the first contact
  std::uint64_t claim = 0;           // the number of the last claim that this cluster wrote
  std::vector<std::string> writers;  // the tokens of the last instances
  std::string foreign_segment;       // the name of a segment that another history wrote
  consensus::Index head = 0;         // the last entry that was archived there
  // Somebody else may have archived a part of the log, with other keys. The next claim therefore
  // requires a new backup.
  bool needs_backup = false;

  // The head changes all the time, so it is stored separately.
  json::Value to_value() const;
  static Remembered of(const json::Value* value, consensus::Index head);
};

class Guard {
 public:
  struct Parts {
    ClusterId cluster;
    Ancestry ancestors;
    std::string service;
    std::string token;  // 32 hexadecimal digits; also the ID of a repository that has none yet
    std::vector<std::string> recipients;
    Remembered remembered;
  };
  explicit Guard(Parts parts) : parts_{std::move(parts)} {}

  const Remembered& remembered() const { return parts_.remembered; }
  // Accepts the next repository that look() finds, unless a copy of this cluster has claimed it.
  void forget();
  void note_foreign(const SegmentName& segment) {
    parts_.remembered.foreign_segment = segment.text();
  }
  // This instance has written a segment.
  void note_archived() { has_archived_ = true; }
  void distrust_log() { parts_.remembered.needs_backup = true; }
  void note_head(consensus::Index entry) { parts_.remembered.head = entry; }

  // Reads the repository's identity and its last claim. Errors: conflict: it is another repository,
  // or a copy of this cluster uses it; those of Place.
  Result<void> look(Place& place);
  // Whether the last claim is this instance's. If not, the caller commits remembered() and claims.
  bool has_claim() const { return mine_ && mine_ == last_ && !parts_.remembered.needs_backup; }
  // The last claims of this cluster's other services that encrypt for other keys.
  Result<ClaimsByService> find_other_keys(Place& place) const;
  // Whether a copy of the cluster has claimed the repository while this instance was writing to it.
  bool is_challenged() const { return is_challenged_; }
  // Whether another history was found in the repository since look() was last called.
  bool is_diverged() const { return is_diverged_; }
  // `applied`: the last entry that the node has applied. Returns true if the caller must wait and
  // look() again before it writes.
  Result<bool> claim(Place& place, consensus::Index applied);

  // Claim::sets_from. REQUIRES for the following: has_claim().
  consensus::Index sets_from() const { return mine_ ? mine_->sets_from : 0; }
  Result<void> require_sets_from(Place& place, consensus::Index entry);
  // Two quick checks. If one returns false, the caller must look() again.
  Result<bool> finds_own_claim(Place& place) const;
  Result<bool> finds_no_later_claim(Place& place) const;

  // The repository holds a log that is not this cluster's. If this instance was writing to it, the
  // fork is recorded, so that no restore takes the other log for ours. Returns the error to report.
  Failure refuse_foreign_log(Place& place, consensus::Index common, const std::string& evidence);

 private:
  Result<void> identify(Place& place);
  bool is_foreign(const Claim& claim) const;
  void remember_token();
  Result<void> put_claim(Place& place, std::uint64_t number, consensus::Index sets_from);
  Failure shared_with_copy(Place& place, const std::string& evidence);

  Parts parts_;
  std::optional<Claim> last_, mine_;
  bool is_incumbent_ = false;  // this instance's claim has outlasted the wait
  bool is_challenged_ = false;
  bool is_diverged_ = false;
  bool has_archived_ = false;
  bool accepts_any_ = false;  // since forget()
};

}  // namespace mainstay::backup
