// Proves by restoring that the cluster can be restored: every night its newest state and a moment
// drawn at random. What came of it stands in hub-drills/<service> and in the repository, as
// <cluster>/evidence/<time>.json.
#pragma once

#include <deque>
#include <utility>

#include "actors/kit/service.hpp"
#include "actors/services/backup/hand.hpp"
#include "actors/services/backup/report.hpp"
#include "actors/services/backup/settings.hpp"
#include "runtime/backup/places/watched_place.hpp"
#include "runtime/backup/restore/rehearsal.hpp"
#include "runtime/integration/hub/pacing.hpp"

namespace mainstay::services {

// Timer: see whether it is time.
struct DrillTick {};
// From the hand.
struct Drilled {
  Result<backup::Rehearsed> done;
};

class Drill {
 public:
  explicit Drill(service::Self& self) : Drill{self, Outside{}} {}
  Drill(service::Self& self, Outside outside);

  // Errors: invalid_argument.
  static Result<void> check(const json::Value& settings);
  caf::behavior make_behavior();

 private:
  // One after the other; nothing is under way in between.
  enum class Part : std::uint8_t { none, newest, moment };

  void on_tick();
  void on_drilled(const Drilled& drilled);
  bool is_due(WallTime now);
  void begin(Part part);
  void end();
  void watch_hand();
  void note_revision();
  void show_ends();
  void keep_evidence();
  // What is wrong with it, though it could be restored; "": nothing.
  std::string doubt(const backup::Rehearsed& done) const;
  struct Staleness {
    std::string reason;         // why the newest state in the repository is too old; "": it is not
    bool may_catch_up = false;  // the backup service knows of no obstacle
  };
  Staleness staleness(const backup::Rehearsed& newest) const;

  service::Self& self_;
  const DrillSettings settings_;
  const Outside outside_;

  Due due_;
  integration::Backoff waits_;
  MonotonicTime again_{};  // after a failure; zero: the last one passed

  Part part_ = Part::none;
  const MonotonicTime started_;  // this instance
  MonotonicTime not_before_{};   // of a drill that was put off
  MonotonicTime began_{};
  WallTime began_wall_{};
  record::Revision promised_ = 0;  // that this or an older commit is saved, by a backup service
  json::Value result_;
  // The revision at each tick, from 15 minutes before the drill or from this instance's start.
  std::deque<std::pair<MonotonicTime, record::Revision>> revisions_;

  backup::CallWatch watch_;
  bool hangs_ = false;  // and the drill has been reported as failed

  Report report_;
  Hand hand_;  // the last: it uses the rest until it is gone
};

}  // namespace mainstay::services

MAINSTAY_OWN_MESSAGE(mainstay::services::DrillTick)
MAINSTAY_OWN_MESSAGE(mainstay::services::Drilled)
