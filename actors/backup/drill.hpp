// The drill service proves that the backups can be restored. On a schedule, by default every night,
// it runs a drill, which is a trial restore into a scratch directory. It restores the newest state
// and then a random point in time. It stores the result in the record hub-drills/<service>, and in
// the repository as <cluster>/evidence/<time>.json.
#pragma once

#include <deque>
#include <set>
#include <string>
#include <utility>

#include "actors/backup/background_thread.hpp"
#include "actors/backup/report.hpp"
#include "actors/backup/settings.hpp"
#include "actors/kit/service.hpp"
#include "runtime/base/backoff.hpp"
#include "runtime/operations/backup/restore/rehearsal.hpp"
#include "runtime/operations/backup/storage/watched_storage.hpp"

namespace mainstay::services {

// A timer message that checks whether a drill is due.
struct DrillTick {};
// The result of one restore, sent by the background thread.
struct Drilled {
  Result<backup::Rehearsed> done;
  std::string drawn_set;  // The backup that was chosen for a random point in time, or "".
};

class Drill {
 public:
  explicit Drill(service::Self& self) : Drill{self, Outside{}} {}
  Drill(service::Self& self, Outside outside);

  // Errors: invalid_argument.
  static Result<void> check(const json::Value& settings);
  caf::behavior make_behavior();

 private:
  // The two restores of a drill, in order. `moment` restores a random point in time, and `none`
  // means that no drill is running.
  enum class Part : std::uint8_t { none, newest, moment };

  void on_tick();
  void on_drilled(const Drilled& drilled);
  bool is_due(WallTime now);
  // Returns true if the repository has changed so that the last result no longer applies.
  bool is_last_superseded(const json::Value& last);
  // begin() starts one restore on the background thread. end() records the result of the whole
  // drill.
  void begin(Part part);
  void end();
  // Fails the drill if a call to the repository hangs.
  void watch_thread();
  // Appends the cluster's current revision to `revisions_`, and drops outdated entries.
  void note_revision();
  // Publishes the times of the last passed and the last failed drill as metrics.
  void publish_result_times();
  // Stores the signed result of the drill in the repository.
  void keep_evidence();
  // Returns the problem with a restore that completed, such as corruption or missing writes.
  // Returns "" if there is none.
  std::string problem_with(const backup::Rehearsed& done) const;
  struct Staleness {
    std::string reason;         // Why the repository's newest state is too old, or "" if it is not.
    bool may_catch_up = false;  // True if the backup service reports no problem.
  };
  Staleness staleness(const backup::Rehearsed& newest) const;

  service::Self& self_;
  const DrillSettings settings_;
  const Outside outside_;

  Due due_;
  Backoff waits_;
  // The time of the retry after a failed drill, or zero if no retry is pending.
  MonotonicTime again_{};

  Part part_ = Part::none;
  const MonotonicTime started_;  // When this instance of the service started.
  MonotonicTime not_before_{};   // The earliest time for a drill that was postponed.
  // The start of the current restore, on both clocks.
  MonotonicTime began_{};
  WallTime began_wall_{};
  // The revision that the backup service had reported as archived when the drill began.
  record::Revision promised_ = 0;
  // The listing's newest backup and its damaged backups when the last drill began.
  std::string newest_set_;
  std::set<std::string> damaged_sets_;
  // The result of the current drill, which each restore adds to.
  json::Value result_;
  // The cluster's revision at each tick. The list goes back to 15 minutes before the drill, or to
  // this instance's start. A restore that reaches the first entry's revision is recent enough.
  std::deque<std::pair<MonotonicTime, record::Revision>> revisions_;

  backup::CallWatch watch_;
  // True while a restore hangs. Its drill has already been reported as failed.
  bool hangs_ = false;

  Report report_;
  BackgroundThread
      thread_;  // Declared last, because its work uses the other members until it is destroyed.
};

}  // namespace mainstay::services

MAINSTAY_OWN_MESSAGE(mainstay::services::DrillTick)
MAINSTAY_OWN_MESSAGE(mainstay::services::Drilled)
