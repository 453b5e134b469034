// The backup service continuously copies the cluster's data to a backup repository. By default it
// archives the log every second. It creates full and differential backups on a schedule and on
// request. Client writes never wait for it.
//
// Two background threads do the slow work. One archives the log and scans the repository, and the
// other creates backups. The service's actor schedules this work and publishes its status
// (report.hpp). In the code, a "set" is a full or differential backup, and an "increment" is a
// differential backup.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/backup/background_thread.hpp"
#include "actors/backup/lister.hpp"
#include "actors/backup/report.hpp"
#include "actors/backup/settings.hpp"
#include "actors/kit/service.hpp"
#include "runtime/backup/archive/session.hpp"
#include "runtime/backup/archive/sets.hpp"
#include "runtime/backup/storage/watched_storage.hpp"
#include "runtime/cluster/backup_cause.hpp"
#include "runtime/cluster/backups.hpp"
#include "runtime/integration/hub/pacing.hpp"

namespace mainstay::services {

// A timer message that archives the latest log entries and starts any backup that is due.
struct BackupTick {};
// A timer message that checks whether an operator has requested a backup.
struct BackupRequestTick {};

// The next three messages carry results from the background threads. This message is the result of
// a repository scan.
struct RepositorySeen {
  Result<backup::RepositorySession::Seen> seen;
  backup::RepositorySession::State state;
  // The reason why the repository works but offers no protection, or "".
  std::string misplaced = {};
};
struct LogSaved {
  Result<backup::RepositorySession::Step> step;
  backup::RepositorySession::State state;
};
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
    // Tracks the changes made after this backup. It is kept only after a full backup.
    std::shared_ptr<store::ChangeTracker> tracker = {};
  };
  // A persistent error, with the time at which it began and the time of the next retry.
  struct RetriedError {
    RetriedError(Millis min, Millis max, Random& random) : waits{min, max, random} {}

    integration::Backoff waits;
    std::string text;
    WallTime since{};
    cluster::backups::Cause cause{};
    MonotonicTime again{};
  };

  void on_tick();
  void on_request_tick();
  void on_seen(const RepositorySeen& seen);
  void on_reached(const service::Reached& reached);
  void on_saved(const LogSaved& saved);
  void on_made(const SetMade& made);
  void on_written(const service::Submitted& written);

  // --- the log ---
  std::shared_ptr<backup::Guard> make_guard();
  // Returns whether the keys in use have changed.
  bool update_keys();
  void follow_key_change();
  void accept_new_repository();
  Result<void> connect();
  void inspect_repository();
  void start_read_barrier();
  void save();
  Result<void> check_other_services(const backup::ClaimsByService& claims);
  void adopt(const backup::RepositorySession::State& state);
  void end_session(const std::string& what, const Error& error);

  // --- what can be restored ---
  void note_losses(const backup::RepositorySession::Seen& seen);
  void report_restorable(const backup::Archiver::Saved& saved);
  // Limits the reported restorable time to `until`. An empty `until` means that nothing can be
  // restored.
  void limit_promise(std::optional<WallTime> until);
  std::optional<WallTime> promised_until() const;
  void show_gap(consensus::Index first, consensus::Index last);

  // Returns whether there is a backup from which the archived log continues, or will continue once
  // it has caught up.
  bool has_base() const;
  // Returns whether a restore would have to replay so many commits that another backup is
  // worthwhile, and the rate limit allows one.
  bool is_much_to_replay() const;
  void note_sets(const std::vector<backup::SetName>& sets);
  void check_new_set(const backup::RepositorySession::Seen& seen);
  std::optional<cluster::backups::Request> request() const;
  void answer(const std::string& operation, bool increment, const char* state,
              const std::string& detail);
  void answer_new_set(const char* state, const std::string& detail);
  std::optional<Order> next_order();
  void begin(Order order);
  void report_set(const backup::MadeSet& made, double seconds);
  void flush_trackers();

  // --- errors ---
  void failed(RetriedError& trouble, const std::string& what, const Error& error,
              cluster::backups::Cause cause = cluster::backups::Cause::repository_error);
  void clear_error(RetriedError& trouble);
  void watch_threads(MonotonicTime now);
  void show_trouble();
  void show_problem_gauge(bool any);

  service::Self& self_;
  const BackupSettings settings_;
  const Outside outside_;
  const ClusterId cluster_;
  std::vector<backup::Recipient> recipients_;  // The public keys in use (see key_choice.hpp).

  // The log thread uses both of these. The session is null after a failure.
  std::shared_ptr<backup::Guard> guard_;
  std::shared_ptr<backup::RepositorySession> session_;
  MonotonicTime inspection_began_{}, inspect_again_{}, asked_{}, save_again_{};
  bool log_busy_ = false;
  // True once the log has been archived up to a read barrier, until an error or a change of the
  // repository interrupts archiving.
  bool is_log_current_ = false;
  // The ticket of the report that must be stored before the service claims the repository, or 0.
  std::uint64_t claim_ticket_ = 0;
  std::string accepted_by_;  // The ID of the request that last accepted a replaced repository.
  WallTime asked_at_{};      // The time at which the last read barrier began.
  backup::SavedLog log_;
  RetriedError log_trouble_;

  // The newest backup that is complete and encrypted with the current keys.
  std::optional<backup::SetName> base_;
  // Backups before this log index cannot serve as the base (see backup::Claim).
  consensus::Index sets_from_ = 0;
  // `new_set_` is a finished backup that no repository scan has confirmed yet. `checked_set_` is
  // its value when the current scan began.
  std::optional<backup::SetName> new_set_, checked_set_;
  Order new_set_order_;  // The order for `new_set_`. Its request gets a response after the scan.
  // The backup whose absence from the repository is the error in `set_trouble_`.
  std::optional<backup::SetName> unlisted_set_;
  Due full_due_, increment_due_;
  // The last revision in the archived log, and the revision of the last backup.
  record::Revision saved_ = 0, in_set_ = 0;
  // No optional backup starts before this time, so that backups take at most about a twentieth of
  // the time.
  MonotonicTime set_again_{};
  std::optional<Order> order_;  // The backup in progress.
  std::optional<backup::TrackedBackup> tracked_;
  RetriedError set_trouble_;

  // A problem that is not the error of a retried attempt, with the time at which it began.
  struct Notice {
    std::string text;
    WallTime since{};
    cluster::backups::Cause cause{};
  };
  Notice hang_, loss_, other_keys_, misplaced_;
  backup::CallWatch log_watch_, set_watch_;

  Report report_;
  Lister lister_;

  // Declared last, because their work uses the other members until they are destroyed.
  BackgroundThread log_thread_, set_thread_;
};

}  // namespace mainstay::services

MAINSTAY_OWN_MESSAGE(mainstay::services::BackupTick)
MAINSTAY_OWN_MESSAGE(mainstay::services::BackupRequestTick)
MAINSTAY_OWN_MESSAGE(mainstay::services::RepositorySeen)
MAINSTAY_OWN_MESSAGE(mainstay::services::LogSaved)
MAINSTAY_OWN_MESSAGE(mainstay::services::SetMade)
