// One session of the backup service with its repository. It archives the log only while the Guard
// confirms that the repository is the right one, and it finds the backup that a restore would start
// from. After an error, the service continues with a fresh session and the same Guard. The class
// starts no threads, and is not thread-safe.
//
// The service first calls `inspect()`, then waits for a read point, and then calls save(), whose
// result names the next step. The session combines these parts:
//
//   Guard      Owns the "claim", the file with which an instance of the service marks the
//              repository as its own. It detects clones of the cluster, which have the same ID.
//   Archiver   Writes the log entries to "segments", the files of the archived log.
//   SizeCheck  Detects segments whose size has changed.
//
// A "read point" is the log position that a linearizable read waits for. A segment's "receipt" is
// an unencrypted file that confirms it. It may hold a "mark", which is a fingerprint of the last
// commit. The "head" is the last segment that has a receipt.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "runtime/operations/backup/archive/archiver.hpp"
#include "runtime/operations/backup/archive/guard.hpp"
#include "runtime/operations/backup/archive/scan.hpp"

namespace mainstay::backup {

class RepositorySession {
 public:
  RepositorySession(ArchiverParts parts, std::shared_ptr<Guard> guard);

  struct Seen {
    std::vector<SetName> sets;  // The backups of this cluster.
    // The backup that a restore would start from, or the reason why there is none.
    Base base;
    // The last claims of this cluster's other backup services that encrypt with different keys.
    ClaimsByService other_keys;
    // Other clusters in the repository that may hold the current data instead of this one. It is
    // unset if they could not be determined.
    std::optional<std::vector<ClusterId>> rivals;
    bool lost_head = false;     // True if the archived log ends before its last recorded entry.
    bool needs_claim = false;   // True if State::remembered must be committed before save().
    bool is_log_listed = true;  // If it is false, the caller must order a scan soon.
  };
  // Scans and inspects the repository. Call it first, and whenever save() asks for it. Errors:
  // those of `Guard::inspect()`.
  //
  // `was_intact` says that the archive had no known fault. A session that has not begun to archive
  // then continues after the head without listing the log, because that can take minutes.
  Result<Seen> inspect(bool was_intact = false);
  // These two do the same in steps, so that save() can be called while the repository is scanned.
  // Pass the order to scan_repository(), and its result to `inspect()`. A result is void after any
  // other call of order_scan() or `inspect()`.
  ScanOrder order_scan();
  Result<Seen> inspect(Scan scan);

  // The caller's next step after save().
  enum class Next : std::uint8_t {
    promise,     // Report success. All entries up to the read point are in the repository.
    save,        // Call save() again. It needs no further read point.
    inspect,     // Call `inspect()`, because the repository has changed.
    wait_a_bit,  // Wait and then call `inspect()`, because a claim was written.
  };
  struct Step {
    Next next = Next::promise;
    Archiver::Saved saved = {};
  };
  // Archives the next part of the log. REQUIRES: after `inspect()` returned, the caller has
  // completed a linearizable read barrier. Errors: conflict, if the repository holds the log of
  // another cluster, and the errors of Storage.
  Result<Step> save();

  struct State {
    Remembered remembered;
    SavedLog log;
    // A restore must start from a backup at or after this log entry.
    consensus::Index sets_from = 0;
  };
  State state() const { return {guard_->remembered(), archiver_.log(), guard_->sets_from()}; }

 private:
  // Returns `parts` with a callback for downgrades. It records that a restore must start from a
  // backup after the downgrade.
  static ArchiverParts guarded(ArchiverParts parts, const std::shared_ptr<Guard>& guard);
  // Makes the scan the basis of the following calls of save().
  Result<Seen> adopt(Scan scan);
  // Checks that the listed segments belong to this cluster, and returns the last applied entry.
  Result<consensus::Index> check_history();
  // Fills `marks_` from the receipts of the last segments that other writers have added.
  Result<void> read_marks(const std::optional<SegmentName>& head);
  // Checks that the collected marks and the base backup belong to this cluster's history.
  Result<void> check_content(const record::StateReader& view);
  // Records in the repository which clusters were restored from this one while it still runs.
  Result<void> note_copies();
  // Returns true if this instance's claim and the last receipt still exist, and no later claim
  // does.
  Result<bool> is_undisturbed();
  // Writes receipts for the segments just archived. `is_complete` is true if the archiver has
  // finished its round.
  Result<void> write_receipts(bool is_complete);

  const std::shared_ptr<Guard> guard_;
  const std::shared_ptr<Storage> storage_;
  store::NodeStore& node_;
  const ClusterId cluster_;
  const std::vector<std::string> recipients_;
  Archiver archiver_;

  bool has_begun_ = false;     // True once save() has held the claim.
  bool is_log_listed_ = true;  // See Scan::is_log_listed.
  // Listed segments that were not yet compared with the node's log.
  std::vector<SegmentName> unchecked_;
  // The newest segment, if it has no receipt yet.
  std::optional<Archiver::Written> without_receipt_;
  SizeCheck size_check_;
  // The segments that were written since the last scan began, and the last of them with a receipt.
  std::vector<Archiver::Written> unscanned_;
  std::optional<SegmentName> unscanned_head_;
  // The path of the newest receipt, or "".
  std::string last_receipt_;

  // The data that `inspect()` has collected for check_content(): the commit fingerprints of the
  // last segments from other writers, and the backup that a restore would start from.
  std::vector<std::pair<SegmentName, Mark>> marks_;
  std::optional<SetName> base_;
  // The last entry before the segments that another writer has added. If these segments prove
  // foreign, the fork is recorded after this entry.
  consensus::Index common_ = 0;
  // `compared_to_` is the end of the archived log when check_history() last compared it with the
  // node's log. `written_` names the segments that this session has written since then.
  consensus::Index compared_to_;
  std::set<std::string> written_;

  // The clusters that note_copies() has handled.
  std::optional<std::vector<ClusterId>> known_clusters_;
};

}  // namespace mainstay::backup
