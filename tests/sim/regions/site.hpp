// One cluster of the region simulator. It runs the real state machine on a MemoryState, with
// timestamps from the real MajorityClock. It has a single node, because mainstay-sim covers
// consensus.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "runtime/cluster/port.hpp"
#include "runtime/record/memory_state.hpp"
#include "runtime/record/regions/page.hpp"
#include "runtime/record/state_machine.hpp"
#include "runtime/replication/replica/majority_clock.hpp"
#include "tests/sim/regions/stage.hpp"

namespace mainstay::sim::regions {

class Site final : public cluster::Port {
 public:
  // `clock_error` is how far its wall clock is ahead of real time.
  Site(Stage& stage, std::string name, Millis clock_error, std::uint64_t window_ms);

  // Loads the records of a backup, and raises the revisions as a restore does.
  void load(const record::MemoryState& backup);

  // Applies one log entry with this command. REQUIRES: the site is up.
  record::Outcome run(record::Command command);
  // Like run(), but the command must succeed.
  void must_run(record::Command command);

  void stop() { down_since_ = stage_.now; }
  void set_version(record::ClusterVersion version) { options_.version = version; }
  void start();
  bool is_up() const { return !down_since_; }
  Millis downtime() const { return down_since_ ? stage_.now - *down_since_ : Millis{0}; }
  void step_clock(Millis step) { clock_error_ += step; }
  Millis clock_error() const { return clock_error_; }

  const std::string& name() const { return name_; }
  const record::MemoryState& state() const { return state_; }
  std::uint64_t now_millis() const;
  record::RegionFacts facts() const;

  // While faults are injected, commit() sometimes reports an unknown outcome.
  Result<record::Outcome> commit(record::Command command) override;
  Result<std::shared_ptr<const record::StateReader>> view() override;
  Result<record::Revision> wait(record::Revision after, Millis most) override;
  WallTime wall() const override { return WallTime{Millis{now_millis()}}; }
  MonotonicTime monotonic() const override;

  std::function<void()> on_applied;  // Called after each log entry that creates a revision.

 private:
  replica::EntryTime entry_time();
  void transcribe(const record::Command& command, const record::Outcome& outcome,
                  record::Revision before) const;

  Stage& stage_;
  const std::string name_;
  const std::string cluster_id_;
  Millis clock_error_;
  record::ApplyOptions options_;
  record::MemoryState state_;
  record::Declarations declarations_;
  std::optional<replica::MajorityClock> clock_;
  std::optional<Millis> down_since_;
  std::uint64_t term_ = 0;
  replica::EntryTime time_;  // The entry time that was computed for the clock reading `timed_at_`.
  std::uint64_t timed_at_ = 0;
  const std::shared_ptr<int> view_owner_ = std::make_shared<int>(0);
};

}  // namespace mainstay::sim::regions
