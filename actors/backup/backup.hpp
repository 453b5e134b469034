// The backup service continuously copies the cluster's data to a backup repository. By default it
// archives the Raft log every second. It creates full and differential backups on a schedule and on
// request. Client writes never wait for it.
//
// Background threads do the slow work. One archives the log, and others scan the repository, create
// backups, reread them and delete old ones. The service's actor schedules this work and publishes
// its status.
//
// The code uses these terms:
//   set        A full or differential backup. An "increment" is a differential backup.
//   base       The backup from which a restore starts before it replays the archived log.
//   report     The service's status row in the cluster (report.hpp). It survives restarts.
//   promise    The reported time up to which the cluster can be restored.
//   claim      A file that marks the repository as used by this instance of the service. It
//              keeps a clone of the cluster from writing there too.
//   token      The random ID by which a claim names this instance.
//   barrier    A read barrier. It waits until this node has applied all acknowledged writes.
//
// A backup passes through three members. It is `order_` while it is being made, `new_set_` until a
// scan of the repository has listed it, and then `base_`.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/backup/background_thread.hpp"
#include "actors/backup/lister.hpp"
#include "actors/backup/pruner.hpp"
#include "actors/backup/report.hpp"
#include "actors/backup/settings.hpp"
#include "actors/backup/verifier.hpp"
#include "actors/kit/service.hpp"
#include "runtime/base/backoff.hpp"
#include "runtime/cluster/backup_cause.hpp"
#include "runtime/cluster/backups.hpp"
#include "runtime/operations/backup/archive/session.hpp"
#include "runtime/operations/backup/archive/sets.hpp"
#include "runtime/operations/backup/storage/watched_storage.hpp"

namespace mainstay::services {

// A timer message that archives the latest log entries and starts any backup that is due.
struct BackupTick {};
// A timer message that checks whether an operator has requested a backup.
struct BackupRequestTick {};

// The next four messages carry results from the background threads. This message is the listing
// that a scan has made while the log was being archived.
struct RepositoryScanned {
  std::uint64_t number = 0;  // See Backup::scans_.
  Result<backup::Scan> scan;
};
// The result of a repository scan, as the session has evaluated it.
struct RepositorySeen {
  Result<backup::RepositorySession::Seen> seen;
  backup::RepositorySession::State state;
  // The reason why the repository offers no protection although it works (it lies inside the node's
  // data directory), or "".
  std::string misplaced = {};
};
// The result of one step of log archiving.
struct LogSaved {
  Result<backup::RepositorySession::Step> step;
  backup::RepositorySession::State state;
};
// The result of creating a backup.
struct SetMade {
  Result<backup::MadeSet> made;
};

class Backup {
 public:
  explicit Backup(service::Self& self) : Backup{self, Outside{}} {}
  Backup(service::Self& self, Outside outside);
  ~Backup();
  Backup(const Backup&) = delete;
  Backup& operator=(const Backup&) = delete;

  // Errors: invalid_argument.
  static Result<void> check(const json::Value& settings);
  caf::behavior make_behavior();

 private:
  // A backup that is due or was requested.
  struct Order {
    bool increment = false;
    std::string operation = {};  // The ID of the request, or "" for a scheduled backup.
    WallTime began = {};
    MonotonicTime began_at = {};
    // Records the rows that change from the start of this backup. After a full backup it is kept,
    // so that a differential backup need not scan all rows.
    std::shared_ptr<store::ChangeTracker> tracker = {};
  };
  // A persistent error, with the time at which it began and the time of the next retry.
  struct RetriedError {
    RetriedError(Millis min, Millis max, Random& random) : waits{min, max, random} {}

    Backoff waits;
    std::string text;
    WallTime since{};
    cluster::backups::Cause cause{};
    MonotonicTime again{};
  };

  void on_tick();
  void on_request_tick();
  // These four receive the result of a repository scan, a read barrier, an archiving step and a
  // backup, in that order.
  void on_seen(const RepositorySeen& seen);
  void on_reached(const service::Reached& reached);
  void on_saved(const LogSaved& saved);
  void on_made(const SetMade& made);
  void on_scanned(const RepositoryScanned& scanned);
  void on_verified(const BackupsVerified& verified);
  // Handles the outcome of a write of the report or of the repository listing.
  void on_written(const service::Submitted& written);

  // --- the log ---
  // The Guard checks that the repository is the right one, and writes the claims.
  std::shared_ptr<backup::Guard> make_guard();
  // Chooses the public keys to encrypt with. Returns true if they have changed.
  bool update_keys();
  // Switches to this node's configured keys once all nodes have the same service definition.
  void follow_key_change();
  // Handles an operator's request to use an emptied or replaced repository.
  void accept_new_repository();
  // Opens the repository and creates `session_`.
  Result<void> connect();
  // These three functions are the steps of the archiving cycle. They scan the repository, wait for
  // a read barrier, and upload the log (save()).
  void inspect_repository();
  void start_read_barrier();
  void save();
  // inspect_repository() uses these two. The first lists the repository on `scan_thread_`. The
  // second has the session evaluate that listing, or make its own if there is none.
  void begin_scan();
  void inspect_on_log_thread(std::optional<backup::Scan> scan);
  void note_scan_start();
  // Rereads, prunes and lists the repository when that is due.
  void tend_repository();
  // Fails if another backup service writes to this repository with other keys.
  Result<void> check_other_services(const backup::ClaimsByService& claims);
  // Copies the session's state from the log thread into this object and the report.
  void adopt(const backup::RepositorySession::State& state);
  // Discards the session after an error, and schedules a retry.
  void end_session(const std::string& what, const Error& error);

  // Reports a problem if a scan shows that files have vanished from the repository, and lowers the
  // reported time up to which the cluster can be restored.
  void note_losses(const backup::RepositorySession::Seen& seen);
  // Reports missing or damaged files. Call it before the promise is lowered.
  void report_loss(const std::string& loss);
  void report_restorable(const backup::Archiver::Saved& saved);
  // Limits the reported restorable time to `until`. An empty `until` means that nothing can be
  // restored.
  void limit_promise(std::optional<WallTime> until);
  std::optional<WallTime> promised_until() const;
  // Reports that the log entries `first` to `last` are missing from the repository.
  void show_gap(consensus::Index first, consensus::Index last);

  // Returns whether there is a backup from which the archived log continues, or will continue once
  // it has caught up.
  bool has_base() const;
  // Returns whether a restore would have to replay so many commits that another backup is
  // worthwhile, and the rate limit allows one.
  bool is_much_to_replay() const;
  // Updates the report and the schedules from the backups that a scan has found.
  void note_sets(const std::vector<backup::SetName>& sets);
  // Checks that the scan lists `new_set_`, and responds to the request for that backup.
  void check_new_set(const backup::RepositorySession::Seen& seen);
  // Returns the operator's backup request. Returns nothing if there is none, or if the report
  // already shows a state for it.
  std::optional<cluster::backups::Request> request() const;
  // These two write the state of an operator's request into the report. answer_new_set() does so
  // for the request that led to `new_set_`.
  void answer(const std::string& operation, bool increment, const char* state,
              const std::string& detail);
  void answer_new_set(const char* state, const std::string& detail);
  // next_order() chooses the next backup, if any, and begin() starts it on `set_thread_`.
  std::optional<Order> next_order();
  void begin(Order order);
  void report_set(const backup::MadeSet& made, double seconds);
  void flush_trackers();

  // --- errors ---
  // Records and logs an error in `trouble`, and sets the time of the retry.
  void failed(RetriedError& trouble, const std::string& what, const Error& error,
              cluster::backups::Cause cause = cluster::backups::Cause::repository_error);
  void clear_error(RetriedError& trouble);
  // Reports a problem while a background thread hangs in a call to the repository.
  void watch_threads(MonotonicTime now);
  // Publishes the most important current problem in the report and the metrics.
  void show_trouble();
  void show_problem_gauge(bool any);

  service::Self& self_;
  const BackupSettings settings_;
  const Outside outside_;
  const ClusterId cluster_;
  std::vector<backup::Recipient> recipients_;  // The public keys in use (see key_choice.hpp).

  // The log thread uses both of these. The session is the open connection to the repository, and is
  // null after a failure.
  std::shared_ptr<backup::Guard> guard_;
  std::shared_ptr<backup::RepositorySession> session_;
  // The start of the last repository scan (`inspection_began_`), the time of the next scan
  // (`inspect_again_`), and the start of the last read barrier (`asked_`). After this instance has
  // claimed the repository (marked it as its own), archiving pauses until `save_again_`.
  MonotonicTime inspection_began_{}, inspect_again_{}, asked_{}, save_again_{};
  // The log thread is in use, or a read barrier is in progress.
  bool log_busy_ = false;
  // The number of the latest scan. The result of an earlier scan is outdated, and is ignored.
  std::uint64_t scans_ = 0;
  // True while the latest scan runs on `scan_thread_`, or its result waits in `scanned_`.
  bool is_scanning_ = false;
  std::optional<Result<backup::Scan>> scanned_;
  bool is_log_listed_ = false;  // True if the last finished scan has listed the archived log.
  // True once the log has been archived up to a read barrier, until an error or a change of the
  // repository interrupts archiving.
  bool is_log_current_ = false;
  // Before this instance marks the repository as its own with a claim file, its random ID (token)
  // must be stored in the cluster's status row. This is the ticket of that write (see
  // Report::insist()), or 0 if none is pending.
  std::uint64_t claim_ticket_ = 0;
  std::string accepted_by_;  // The ID of the request that last accepted a replaced repository.
  // The wall-clock time at which the last read barrier began. Writes acknowledged before it become
  // restorable.
  WallTime asked_at_{};
  // The part of the log that the repository holds.
  backup::SavedLog log_;
  // The current error of log archiving. Its text is empty if there is none.
  RetriedError log_trouble_;

  // The newest backup that is complete and encrypted with the current keys.
  std::optional<backup::SetName> base_;
  // A restore cannot start from a backup before this log index, because the earlier log is
  // encrypted with other keys or needs a newer release.
  consensus::Index sets_from_ = 0;
  // `new_set_` is a finished backup that no repository scan has confirmed yet. `checked_set_` is
  // its value when the current scan began.
  std::optional<backup::SetName> new_set_, checked_set_;
  // The order that produced `new_set_`. If an operator requested that backup, the request gets its
  // response after the next repository scan.
  Order new_set_order_;
  // The backup whose absence from the repository is the error in `set_trouble_`.
  std::optional<backup::SetName> unlisted_set_;
  Due full_due_, increment_due_;
  // The last revision in the archived log, and the revision of the last backup.
  record::Revision saved_ = 0, in_set_ = 0;
  // Backups that are neither scheduled nor requested wait until this time, so that they take at
  // most about a twentieth of the time.
  MonotonicTime set_again_{};
  std::optional<Order> order_;  // The backup in progress.
  // The last full backup that this instance made, with the rows that have changed since.
  std::optional<backup::TrackedBackup> tracked_;
  // The current error of backup creation. Its text is empty if there is none.
  RetriedError set_trouble_;

  // A problem that is not the error of a retried attempt, with the time at which it began.
  struct Notice {
    std::string text;
    WallTime since{};
    cluster::backups::Cause cause{};
  };
  // The problems are a hanging repository call, lost files, nodes that disagree about the keys, a
  // repository inside the data directory, and a base that cannot be read back.
  Notice hang_, loss_, other_keys_, misplaced_, unreadable_;
  // These measure how long each thread's current repository call has been running.
  backup::CallWatch log_watch_, set_watch_, scan_watch_;

  Report report_;
  Lister lister_;
  Verifier verifier_;
  Pruner pruner_;

  // Declared last, because their work uses the other members until they are destroyed.
  BackgroundThread log_thread_, set_thread_, scan_thread_;
};

}  // namespace mainstay::services

MAINSTAY_OWN_MESSAGE(mainstay::services::BackupTick)
MAINSTAY_OWN_MESSAGE(mainstay::services::BackupRequestTick)
MAINSTAY_OWN_MESSAGE(mainstay::services::RepositoryScanned)
MAINSTAY_OWN_MESSAGE(mainstay::services::RepositorySeen)
MAINSTAY_OWN_MESSAGE(mainstay::services::LogSaved)
MAINSTAY_OWN_MESSAGE(mainstay::services::SetMade)
