// One connection of the backup service to its repository. It archives the log only while the guard
// confirms that the repository is the right one, and it finds the backup that a restore would start
// from. After an error, a new session continues with the same guard. Passive; one thread.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "runtime/backup/archive/archiver.hpp"
#include "runtime/backup/archive/guard.hpp"
#include "runtime/backup/survey.hpp"

namespace mainstay::backup {

class RepositorySession {
 public:
  RepositorySession(ArchiverParts parts, std::shared_ptr<Guard> guard);

  struct Seen {
    std::vector<SetName> sets;  // of this cluster
    Base base;
    ClaimsByService other_keys;                    // as Guard::find_other_keys()
    std::optional<std::vector<ClusterId>> rivals;  // as find_rivals(); empty if that failed
    bool lost_head = false;    // the log ends before the entry that the cluster remembers
    bool needs_claim = false;  // State::remembered must be committed before save()
  };
  // The first call, which is repeated from time to time. Errors: those of Guard::look().
  Result<Seen> look();

  enum class Next : std::uint8_t {
    promise,     // everything up to the read point is in the repository
    save,        // there is more to save; no new read point is needed
    look,        // the repository has changed
    wait_a_bit,  // a claim was written; look() after the wait
  };
  struct Step {
    Next next = Next::promise;
    Archiver::Saved saved = {};
  };
  // REQUIRES: a read point was asked for when look() had returned, and is reached. Errors:
  // conflict: the repository holds the log of another cluster; those of the place.
  Result<Step> save();

  struct State {
    Remembered remembered;
    SavedLog log;
    consensus::Index sets_from = 0;  // as in Claim
  };
  State state() const { return {guard_->remembered(), archiver_.log(), guard_->sets_from()}; }

 private:
  static ArchiverParts guarded(ArchiverParts parts, const std::shared_ptr<Guard>& guard);
  // Returns the last applied entry.
  Result<consensus::Index> check_history();
  Result<void> read_marks(const std::optional<SegmentName>& head);
  Result<void> check_content(const record::StateReader& view);
  Result<void> note_copies();
  Result<bool> is_undisturbed();
  Result<void> write_receipts(bool is_complete);

  const std::shared_ptr<Guard> guard_;
  const std::shared_ptr<Place> place_;
  store::NodeStore& node_;
  const ClusterId cluster_;
  const std::vector<std::string> recipients_;
  Archiver archiver_;

  std::vector<SegmentName> unchecked_;  // listed by look(), and not compared with the log yet
  std::optional<Archiver::Written> without_receipt_;  // the newest segment
  SizeCheck size_check_;
  std::string last_receipt_;

  // What look() has found for check_content().
  std::vector<std::pair<SegmentName, Mark>> marks_;
  std::optional<SetName> base_;
  consensus::Index common_ = 0;  // the entry before the first segment that another writer has added
  // The end of the log at the last comparison, and the segments that this session has written
  // since.
  consensus::Index compared_to_;
  std::set<std::string> written_;

  std::optional<std::vector<ClusterId>> known_clusters_;  // that note_copies() has dealt with
};

}  // namespace mainstay::backup
