// Each input is handled in two steps. Its handler passes it to the driver, which is the Raft logic
// without any I/O. on_run_effects() then runs the driver once for all inputs so far, and the driver
// calls the Effects functions at the end of this file.
//
// An idle replica does not wake up for every tick. For example, if the driver needs no tick for 50
// ms, await_tick() sets the alarm five ticks ahead and `sleeps_` to 4. If a message arrives after
// 30 ms, ticked_driver() first delivers the three ticks that have passed.
//
// A standing is the leader, this node's role and drain state, and the members' availability.
// `majority_` derives the cluster time from the nodes' clocks. `storage_` holds atomic values that
// this actor exchanges with the storage actors.
#include "actors/replica/replica.hpp"

#include <algorithm>
#include <cstdlib>
#include <tuple>
#include <utility>

#include "actors/kit/deadline.hpp"
#include "actors/kit/errors.hpp"
#include "actors/kit/mailbox.hpp"
#include "runtime/base/log.hpp"
#include "runtime/base/metrics/families.hpp"

namespace mainstay::replica {

namespace {

constexpr Millis tick_period{limits::tick_ms};
constexpr std::uint32_t ticks_per_publish = 5;  // 50 ms
constexpr std::int64_t clock_warning_ms = 10'000;

// Writes the Raft core's recent inputs to the crash dump. This runs in a signal handler.
bool write_last_words(void* driver, int descriptor) {
  static_cast<const Driver*>(driver)->inputs().dump(
      [](void* to, std::string_view piece) {
        sys::write_when_dying(*static_cast<int*>(to), piece);
      },
      &descriptor);
  return true;
}

// Returns whether two views agree on the leader, this node's role and drain state, the cluster
// version, and the availability of the members.
bool has_same_standing(const View& one, const View& other) {
  const auto availability = [](const consensus::MemberStatus& member) {
    return std::tuple{member.id, member.recently_active, member.draining};
  };
  return one.status.leader == other.status.leader && one.status.role == other.status.role &&
         one.draining == other.draining && one.version == other.version &&
         std::ranges::equal(one.status.members, other.status.members, {}, availability,
                            availability);
}

}  // namespace

Replica::Replica(caf::actor_config& config, ReplicaOptions options, const consensus::LogReader& log,
                 Random& random, const sys::Clock& clock, metrics::NodeMetrics& metrics,
                 std::shared_ptr<Published<View>> view,
                 std::shared_ptr<storage::SharedState> storage, std::shared_ptr<const Ports> ports)
    : kit::NetworkActor{config},
      options_{std::move(options)},
      clock_{clock},
      metrics_{metrics},
      view_{std::move(view)},
      storage_{std::move(storage)},
      ports_{std::move(ports)},
      driver_{options_.driver, options_.initial, log, random, *this},
      majority_{options_.driver.core.id} {
  if (!options_.crash_dump.empty())
    crash_dump_.emplace(options_.crash_dump, write_last_words, &driver_);
}

caf::behavior Replica::make_behavior() {
  kit::route_errors(*this, "replica", [this] {
    if (crash_dump_) crash_dump_->dump();
  });
  take_version();
  compare_clocks();
  publish();
  if (options_.own_ticker) pace_.emplace(tick_period, kit::now_of(*this));
  await_tick();
  return {
      [this](peer_link::FrameReceived& received) {
        // Most handlers join two calls with a comma. They pass the input to the driver and then
        // schedule a run. An empty NodeId marks a request as coming from this node.
        on_frame(std::move(received.frame)), run_effects_soon();
      },
      [this](const AskReadPoint& ask) {
        ticked_driver().ask_read_point(ask.context), run_effects_soon();
      },
      [this](RunEffects) { on_run_effects(); },
      [this](const storage::PersistDone& event) {
        ticked_driver().stored(event.sequence), run_effects_soon();
      },
      [this](const storage::AppliedUpTo& event) {
        take_version();
        ticked_driver().applied(event.index, event.checks, event.work_left), run_effects_soon();
      },
      [this](ExpectOutcomes) { ticked_driver().expect_outcomes(), run_effects_soon(); },
      [this](const kit::Tick& tick) {
        on_tick(tick.periods, 0, std::chrono::duration_cast<Micros>(clock_.monotonic() - tick.due));
        run_effects_soon();
      },
      [this](const storage::SnapshotPulled& event) {
        if (event.lacks_writes)
          return ticked_driver().snapshot_lacks_writes(event.snapshot), run_effects_soon();
        ticked_driver().snapshot_received(event.snapshot, event.ok), run_effects_soon();
      },
      [this](const storage::Scrubbed& event) {
        ticked_driver().scrubbed(event.whole), run_effects_soon();
      },
      [this](ProposeBatch& batch) {
        ticked_driver().propose(NodeId{}, batch.id, std::move(batch.batch)), run_effects_soon();
      },
      [this](const Administer& ask) {
        take_version();
        ticked_driver().administer(NodeId{}, ask.request), run_effects_soon();
      },
      [this](const DumpInputs& ask) { ask.done(driver_.inputs().dump()); },
      [this](SetDraining set) { ticked_driver().set_draining(set.draining), publish_soon(); },
      [this](const peer_link::PeerUp& up) {
        ticked_driver().peer_up(up.node, up.hello.cluster_version_max, up.hello.release);
        publish_soon();
      },
      [this](const peer_link::PeerDown& down) {
        majority_.forget(down.node), ticked_driver().peer_down(down.node), publish_soon();
      },
      [](const peer_link::PeerCongested&) {},
  };
}

// Returns the driver after delivering the ticks that were skipped while the replica was idle. Every
// input goes through this function, because those ticks happened before the input.
Driver& Replica::ticked_driver() {
  if (sleeps_ > 0) take_ticks();
  return driver_;
}

void Replica::take_ticks() {
  const MonotonicTime now = kit::now_of(*this);
  if (!pace_ || now < pace_->next_due()) return;
  const kit::Tick tick = pace_->wake(now);
  const auto lateness = std::chrono::duration_cast<Micros>(now - alarm_due_);
  const std::uint32_t slept = std::min(std::exchange(sleeps_, 0), tick.periods - 1);
  on_tick(tick.periods, slept, std::max(lateness, Micros{0}));
}

// Sets the alarm for the next tick that the driver needs. An idle driver lets several ticks pass.
void Replica::await_tick() {
  if (!pace_) return;
  sleeps_ = driver_.ticks_to_sleep() - 1;
  const MonotonicTime due = pace_->next_due() + sleeps_ * tick_period;
  if (due != std::exchange(alarm_due_, due)) set_alarm(due, caf::make_message(RunEffects{}));
}

// Handles `periods` ticks. `slept` of them were skipped on purpose and do not count as late.
void Replica::on_tick(std::uint32_t periods, std::uint32_t slept, Micros lateness) {
  for (std::uint32_t i = 0; i <= slept; ++i) {
    const Micros late = i == slept ? lateness : Micros{0};
    metrics_.tick_lateness.observe(std::chrono::duration<double>(late).count());
    shortage_.tick(late);
  }
  if (periods > slept + 1) metrics_.tick_late.add(periods - slept - 1);
  storage_->processor_short = shortage_.is_short();
  const bool low = storage_->disk_low;
  if (low != std::exchange(disk_low_, low)) driver_.disk_low(low);
  take_version();
  compare_clocks();
  driver_.tick(periods, lateness);
  ticks_since_publish_ += periods;
}

// Gives the driver the cluster version that this node has applied. A change is published at the
// next run, because the node's adapters and services may be waiting for it.
void Replica::take_version() {
  const record::ClusterVersion version = storage_->version;
  if (version == driver_.version()) return;
  driver_.set_version(version);
  ticks_since_publish_ = ticks_per_publish;
}

void Replica::publish_soon() {
  ticks_since_publish_ = ticks_per_publish;
  run_effects_soon();
}

// Runs the driver once the mailbox has been drained. RunEffects goes to the end of the mailbox, so
// that one run handles all inputs that are already waiting.
void Replica::run_effects_soon() {
  if (kit::nothing_else_waits(*this)) return on_run_effects();
  if (!std::exchange(scheduled_, true)) caf::event_based_actor::send(this, RunEffects{});
}

void Replica::on_run_effects() {
  scheduled_ = false;
  take_ticks();
  const EntryTime time = majority_.entry_time(driver_.core().term(), clock_.monotonic());
  driver_.run(time.wall_millis, time.proof);
  if (ticks_since_publish_ >= ticks_per_publish) publish();
  await_tick();
}

void Replica::on_frame(wire::Frame frame) {
  participation_.observe(frame.body, clock_.monotonic());
  // An administrative request needs the current cluster version, which may have changed since the
  // last tick.
  if (std::holds_alternative<wire::AdminRequest>(frame.body)) take_version();
  const auto* report = std::get_if<wire::ClockReport>(&frame.body);
  if (report == nullptr) return ticked_driver().receive(frame.from, std::move(frame.body));
  ticked_driver().receive(frame.from, *report);
  majority_.report(frame.from, report->wall_millis, clock_.monotonic());
  compare_clocks();
}

void Replica::compare_clocks() {
  const StoredTime stored{.millis = storage_->replicated_millis,
                          .gap_from = storage_->time_gap_from,
                          .gap_until = storage_->time_gap_until,
                          .reset = storage_->time_reset};
  majority_.update(driver_.core().membership().voters(), stored, clock_.wall(), clock_.monotonic());
  if (options_.cluster_clock) options_.cluster_clock->set(majority_.offset());
}

void Replica::report_clock_status(const ClockStatus& clock) {
  const ClockStatus before = std::exchange(shown_clock_, clock);
  const auto is_far = [](std::int64_t millis) { return std::abs(millis) > clock_warning_ms; };
  // Warn only about an offset that is large and has also changed greatly since the last call, so
  // that the same warning is not repeated.
  if (is_far(clock.jump_ms) && is_far(clock.jump_ms - before.jump_ms))
    log_warn("replica",
             "the clocks of most nodes jumped by {} s. Check NTP, and run `mainstay doctor`",
             clock.jump_ms / 1000);
  else if (is_far(clock.difference_ms) && is_far(clock.difference_ms - before.difference_ms))
    log_warn("replica",
             "this node's clock differs from the cluster time by {} s, so the cluster does not use "
             "it. Check NTP on this host",
             clock.difference_ms / 1000);
  metrics_.cluster_time.set(static_cast<double>(clock.millis) / 1000);
  metrics_.clock_confirmed.set(clock.confirmed ? 1 : 0);
  metrics_.clock_difference.set(static_cast<double>(clock.difference_ms) / 1000);
  metrics_.clock_jump.set(static_cast<double>(clock.jump_ms) / 1000);
  metrics_.stored_time_ahead.set(static_cast<double>(clock.stored_ahead_ms) / 1000);
}

void Replica::publish() {
  ticks_since_publish_ = 0;
  View view = driver_.view();
  if (view.status.leader) leader_contact_ = clock_.monotonic();
  view.leader_contact = leader_contact_;
  view.published = clock_.monotonic();
  view.participation = participation_.update(view, storage_->applied, view.published);
  view.clock = majority_.status(view.published);
  report_clock_status(view.clock);
  storage_->suspect = driver_.suspect();
  // A follower whose records may differ from the leader's must not send them to other nodes.
  storage_->records_doubted =
      view.status.role != consensus::CoreRole::leader &&
      (driver_.damaged() || view.quarantined || view.status.conflict || !view.hashes_agree);
  storage_->needed_from = driver_.core().needed_from();
  storage_->snapshot_wanted =
      view.status.role == consensus::CoreRole::leader && view.status.snapshot_wanted;
  measure(view);
  const bool is_news = !has_same_standing(view, *view_->get());
  view_->set(std::make_shared<const View>(std::move(view)));
  if (is_news && ports_->standing_changed) ports_->standing_changed();
}

void Replica::measure(const View& view) {
  const consensus::Status& status = view.status;
  metrics_.role.set(static_cast<double>(status.role));
  metrics_.term.set(static_cast<double>(status.term));
  metrics_.leader.set(static_cast<double>(status.leader.value));
  metrics_.log_first_index.set(static_cast<double>(status.first));
  metrics_.log_last_index.set(static_cast<double>(status.last));
  metrics_.commit_index.set(static_cast<double>(status.commit));
  metrics_.applied_index.set(static_cast<double>(status.applied));
  metrics_.cluster_version.set(view.version);
  metrics_.checked_index.set(static_cast<double>(view.checked_index));
  metrics_.hashes_agree.set(view.hashes_agree ? 1 : 0);
  metrics_.hash_no_majority.set(view.no_majority ? 1 : 0);
  // `differs` means that a majority agrees on the state hash and some replica has another hash. The
  // counter increases once each time that this begins.
  const bool differs = !view.hashes_agree && !view.no_majority;
  if (!std::exchange(differs_, differs) && differs) metrics_.replicas_differed.add();
  metrics_.quarantined.set(view.quarantined && view.lost_writes.empty() ? 1 : 0);
  metrics_.lost_writes.set(view.lost_writes.empty() ? 0 : 1);
  metrics_.log_conflict.set(status.conflict && !view.quarantined ? 1 : 0);
  metrics_.draining.set(view.draining ? 1 : 0);
  metrics_.damaged.set(driver_.damaged() ? 1 : 0);
  const auto waiting = [this](const char* queue, std::size_t items) {
    metrics::queue_depth(metrics_.registry, queue).set(static_cast<double>(items));
  };
  waiting("proposals", driver_.proposals_waiting());
  waiting("persists", driver_.persists_in_flight());
  waiting("apply", status.commit - status.applied);
  measure_members(status);
  const std::uint64_t strangers = driver_.core().strangers_dropped();
  metrics_.strangers_dropped.add(
      static_cast<double>(strangers - std::exchange(strangers_, strangers)));
}

// Exports the last log index that each member has replicated. Only the current leader exports these
// metric series, and only for current members.
void Replica::measure_members(const consensus::Status& status) {
  for (const NodeId former : std::exchange(measured_members_, {}))
    if (std::ranges::count(status.members, former, &consensus::MemberStatus::id) == 0)
      metrics::member_match.remove(metrics_.registry, to_string(former));
  for (const consensus::MemberStatus& member : status.members) {
    metrics::member_match(metrics_.registry, to_string(member.id))
        .set(static_cast<double>(member.match));
    measured_members_.push_back(member.id);
  }
}

void Replica::persist(consensus::Persist persist) {
  ports_->log_writer(storage::WritePersist{std::move(persist)});
}

void Replica::apply(std::vector<consensus::Entry> entries) {
  ports_->applier(storage::ApplyEntries{std::move(entries)});
}

void Replica::install(const consensus::SnapshotMeta& snapshot) {
  ports_->installer(storage::InstallSnapshot{snapshot});
}

void Replica::pull(const consensus::SnapshotMeta& snapshot, NodeId source) {
  ports_->snapshots(storage::PullSnapshot{snapshot, source});
}

void Replica::send(NodeId to, Incarnation incarnation, wire::Body body) {
  participation_.add_report(body);
  ports_->send(to, incarnation, std::move(body));
}

void Replica::batch_answered(const wire::ProposeReply& reply) {
  (reply.accepted ? metrics_.proposals : metrics_.proposals_refused).add();
  ports_->batch_answered(BatchAnswered{reply});
}

void Replica::read_points(std::vector<consensus::ReadState> points) {
  ports_->read_points(ReadPoints{std::move(points)});
}

// The view is published first, so that a client that receives the reply also sees the change.
void Replica::administered(const wire::AdminReply& reply) {
  publish();
  ports_->administered(AdministerReply{reply});
}

void Replica::leader_changed(const LeaderChanged& change) {
  metrics_.leader_changes.add();
  publish();
  ports_->leader_changed(change);
}

void Replica::quarantined(const std::string& evidence) {
  log_error("replica", "{}. This node stops serving requests and voting", evidence);
  publish();
  ports_->quarantined(Quarantined{evidence, driver_.holds_lost_writes()});
}

void Replica::drain() {
  ports_->drain();
}

void Replica::end_drain() {
  ports_->end_drain();
}

}  // namespace mainstay::replica
