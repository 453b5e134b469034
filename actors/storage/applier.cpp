// The applier has three jobs, each started by a message:
//
//   ApplyEntries     Applies committed entries to the RecordStore, and reports the results.
//   InstallSnapshot  Replaces the records with a snapshot from another node.
//   SyncTick         Syncs the records, and then calls maintain_log().
//
// The replica passes entries through deliver(), which may bypass the mailbox.
//
// Results go out through `listeners_` to the replica (the actor that runs Raft) and the gateway
// (the actor that answers this node's clients). `shared_` holds atomic values that other threads
// read and set. A "hold" is a request, for example by a service, to keep the log from a given index
// on.
//
// This node's own snapshot file has this life cycle. begin_copy() asks the copier for the file.
// offer() makes the finished file available to peers. withdraw() ends that offer once the file is
// not needed, and prune() has the file deleted.
//
// Two flags in `shared_` describe an upgrade. `upgrade_ahead` means that this node has yet to
// switch releases. `on_trial` means that it has switched and could still be rolled back.
#include "actors/storage/applier.hpp"

#include <algorithm>
#include <chrono>
#include <exception>
#include <iterator>
#include <utility>

#include <caf/send.hpp>
#include <caf/system_messages.hpp>

#include "actors/kit/deadline.hpp"
#include "actors/kit/errors.hpp"
#include "actors/kit/mailbox.hpp"
#include "actors/kit/network_loop.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/log.hpp"
#include "runtime/base/stagger.hpp"
#include "runtime/replication/consensus/row_offer.hpp"
#include "runtime/replication/replica/majority_clock.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::storage {

namespace {

// How long a snapshot installation waits for open read views to close. If a view stays open for
// longer, the process stops.
constexpr Millis install_patience{60'000};
// The pause after a failed snapshot copy.
constexpr Millis next_copy_after{30'000};
// A snapshot file is kept for this long after a member last needed it.
constexpr Millis snapshot_kept_for{30'000};

// The largest entry that the network thread applies. An entry with the writes of many clients is
// larger, and is better applied while that thread serves their next requests.
constexpr std::size_t small_entry_bytes_max = 2 * limits::kib;

// Entries of other kinds change the cluster or convert rows, and no lone write waits for them.
bool is_one_small_batch(const std::vector<consensus::Entry>& entries) {
  return entries.size() == 1 && entries.front().kind == consensus::EntryKind::batch &&
         entries.front().payload.size() <= small_entry_bytes_max;
}

double seconds_since(MonotonicTime start) {
  return std::chrono::duration<double>(sys::system_clock().monotonic() - start).count();
}

}  // namespace

Applier::Applier(caf::actor_config& config, ApplierOptions options, store::RecordStore& records,
                 metrics::NodeMetrics& metrics, std::shared_ptr<SharedState> shared,
                 std::shared_ptr<const Listeners> listeners, store::FatalHandler fatal)
    : caf::event_based_actor{config},
      options_{std::move(options)},
      records_{records},
      metrics_{metrics},
      shared_{std::move(shared)},
      listeners_{std::move(listeners)},
      fatal_{std::move(fatal)},
      log_{options_.retention,
           {options_.membership, options_.snapshot, options_.log_first, options_.log_entries,
            options_.log_bytes, options_.version_changed}} {}

caf::behavior Applier::make_behavior() {
  kit::route_errors(*this, "applier");
  shared_->applied = records_.applied();
  shared_->durable_applied = records_.durable_applied();
  shared_->version = records_.version();
  show_revision();
  keep_whole_log_until_ = kit::now_of(*this) + options_.holds_return;
  snapshot_used_until_ = kit::now_of(*this) + snapshot_kept_for;
  show_rollback_point();
  await_sync_tick();
  return {
      [this](ApplyEntries& request) { on_apply_entries(request); },
      [this](ApplyQueued) { on_apply_queued(); },
      [this](const InstallSnapshot& request) { on_install_snapshot(request); },
      [this](SnapshotCopied& event) { on_snapshot_copied(event); },
      [this](const SnapshotLost& event) { on_snapshot_lost(event); },
      [this](SyncTick) { on_sync_tick(); },
  };
}

// Syncs the records, so that no log entries have to be replayed after a clean stop.
void Applier::on_exit() {
  if (const auto synced = records_.sync(); !synced)
    log_warn("applier", "cannot flush the records to disk during shutdown: {}",
             to_string(synced.error()));
  options_.log_writer = nullptr;
  options_.copier = nullptr;
}

// CAF runs all handlers and on_exit() within this function.
caf::resumable::resume_result Applier::resume(caf::execution_unit* unit, std::size_t messages_max) {
  const std::lock_guard guard{owner_};
  return caf::event_based_actor::resume(unit, messages_max);
}

void Applier::deliver(const caf::actor& applier, ApplyEntries request) {
  auto& self = dynamic_cast<Applier&>(*caf::actor_cast<caf::abstract_actor*>(applier));
  if (!self.claim_for(request)) return caf::anon_send(applier, std::move(request));
  // The copy of `applier` keeps the actor alive.
  kit::NetworkLoop::of(self.system())
      .step_aside(
          [applier, &self, entries = std::move(request.entries)] { self.apply_claimed(entries); });
}

// The entries keep their order. CAF blocks the mailbox only while the running actor has handled all
// its messages, so nothing earlier is outstanding. Any later message waits for `owner_`.
bool Applier::claim_for(const ApplyEntries& request) {
  if (!is_one_small_batch(request.entries) || !system().has_middleman()) return false;
  if (!kit::NetworkLoop::of(system()).can_step_aside() || !owner_.try_lock()) return false;
  if (mailbox().blocked() && network_share_.is_open(sys::system_clock().monotonic())) return true;
  owner_.unlock();
  return false;
}

void Applier::apply_claimed(const std::vector<consensus::Entry>& entries) {
  const std::lock_guard guard{owner_, std::adopt_lock};
  const MonotonicTime began = sys::system_clock().monotonic();
  try {
    apply(entries);
  } catch (...) {
    // The exception ends the actor, as it would in a handler. Its supervisor then stops the node.
    std::exception_ptr thrown = std::current_exception();
    caf::anon_send<caf::message_priority::high>(
        caf::actor_cast<caf::actor>(this),
        caf::exit_msg{address(), exception_handler_(this, thrown)});
  }
  network_share_.spend(began, sys::system_clock().monotonic());
}

void Applier::on_apply_entries(ApplyEntries& request) {
  const bool is_first = queued_.empty();
  queued_.insert(queued_.end(), std::make_move_iterator(request.entries.begin()),
                 std::make_move_iterator(request.entries.end()));
  // If entries were already queued, an ApplyQueued message is already on its way.
  if (!is_first) return;
  if (kit::nothing_else_waits(*this)) return on_apply_queued();
  send(this, ApplyQueued{});
}

void Applier::on_apply_queued() {
  if (queued_.empty()) return;  // A snapshot installation has cleared the queue.
  apply(std::exchange(queued_, {}));
}

// This function also runs on the network thread, so it must not use the actor's own functions, such
// as send().
void Applier::apply(const std::vector<consensus::Entry>& entries) {
  const auto start = sys::system_clock().monotonic();
  auto result = records_.apply(entries, store::Flush::later);
  if (!result) return fatal_(result.error());
  log_.applied(entries);
  term_ = entries.back().term;
  publish_result(std::move(*result), false);
  if (options_.note_commit) options_.note_commit(entries.back().index, term_);
  metrics_.apply.observe(seconds_since(start));
  metrics_.applied_entries.add(static_cast<double>(entries.size()));
}

void Applier::publish_result(store::ApplyResult result, bool jumped) {
  // The version is stored first, because a reader that sees the index needs the matching version.
  shared_->version = records_.version();
  shared_->applied = result.applied;
  OwnOutcomes own{result.applied, term_, {}, jumped};
  for (record::BatchOutcome& outcome : result.outcomes) {
    for (const record::Outcome& one : outcome.outcomes)
      if (one.revision > shared_->revision) shared_->revision = one.revision;
    if (outcome.origin == options_.node && outcome.origin_boot == options_.boot)
      own.outcomes.push_back(std::move(outcome));
  }
  // The gateway is notified before the replica, because clients are waiting for it.
  listeners_->outcomes(std::move(own));
  listeners_->applied(AppliedUpTo{result.applied, std::move(result.checks), result.work_left});
  shared_->watches.notify([&result, jumped](const std::string& collection) {
    return jumped || result.changed.contains(collection);
  });
}

void Applier::on_install_snapshot(const InstallSnapshot& request) {
  log_info("applier", "installing snapshot {} at index {}", request.snapshot.id,
           request.snapshot.index);
  // The snapshot covers all queued entries. The replica sends later entries only after this
  // request.
  queued_.clear();
  if (const auto installed = install(request.snapshot); !installed) {
    // The log has already switched to the snapshot, so the next start completes the installation.
    if (shared_->stopping && installed.error().code == Errc::busy) return;
    return fatal_(installed.error());
  }
  log_.installed(request.snapshot);
  prune_due_ = true;
  term_ = request.snapshot.term;
  shared_->durable_applied = records_.durable_applied();
  show_revision();
  metrics_.snapshots_installed.add();
  // A snapshot arrives either as a file or as a stream of the sender's rows. A file needs a scrub
  // (a check of all stored data), because its sender may have undetected corruption. Streamed rows
  // were verified on arrival. They need a scrub only to clear the marker of corruption that this
  // node had found earlier (`suspect`).
  if (!consensus::is_row_stream(request.snapshot.id) || shared_->suspect)
    listeners_->check(CheckSnapshot{});
  store::ApplyResult result;
  result.applied = records_.applied();
  publish_result(std::move(result), true);
}

// Installs the snapshot, and retries while open read views block the installation.
Result<void> Applier::install(const consensus::SnapshotMeta& snapshot) {
  const MonotonicTime until = sys::system_clock().monotonic() + install_patience;
  for (;;) {
    auto installed = records_.install(snapshot);
    const bool again = !installed && installed.error().code == Errc::busy && !shared_->stopping &&
                       sys::system_clock().monotonic() < until;
    if (!again) return installed;
    log_warn("applier", "{}", to_string(installed.error()));
  }
}

// Publishes the revision and the stored time from the record store. This is needed at startup and
// after a snapshot installation, when there are no command outcomes to take the revision from.
void Applier::show_revision() {
  const auto view = records_.read();
  if (!view) return;
  shared_->revision = (*view)->state().counters().revision;
  const replica::StoredTime time = replica::stored_time_of((*view)->state());
  shared_->replicated_millis = time.millis;
  shared_->time_gap_from = time.gap_from;
  shared_->time_gap_until = time.gap_until;
  shared_->time_reset = time.reset;
}

// Each node syncs at its own offset within the period. Otherwise nodes that started together would
// always flush at the same time.
void Applier::await_sync_tick() {
  delayed_send(this, until_next_turn(options_.node, options_.sync_every, options_.wall_millis()),
               SyncTick{});
}

void Applier::on_sync_tick() {
  await_sync_tick();
  if (const auto synced = records_.sync_in_background(); !synced) return fatal_(synced.error());
  shared_->durable_applied = records_.durable_applied();
  show_revision();
  metrics_.records_used.set(static_cast<double>(records_.bytes_used()));
  metrics_.longest_view.set(std::chrono::duration<double>(records_.take_longest_view()).count());
  maintain_log();
}

void Applier::maintain_log() {
  // The cluster version selects the data format, and is lowered before a downgrade. An older
  // release cannot start while the log holds a version-change entry that it cannot read.
  // serve_older_releases() causes that part of the log to be discarded if the stored rows allow a
  // downgrade:
  //
  //   is_older      The rows are in a format older than this release's newest.
  //   is_converted  No row is newer than the current cluster version.
  const record::ClusterVersion rows = records_.newest_row_version();
  const bool is_older = rows < record::newest_version();
  const bool is_converted = rows <= records_.version();
  log_.serve_older_releases(is_older && is_converted && !shared_->on_trial, records_.applied());
  release_snapshot();
  compact();
  prune();
  // An upgrade needs a snapshot, from which the previous release rebuilds the records after a
  // rollback (runtime/replication/store/recompute.hpp). That release cannot read a snapshot whose
  // rows are only partly converted to its format.
  const bool for_upgrade = shared_->upgrade_ahead && !shared_->on_trial && !shared_->disk_low &&
                           is_converted && log_.replayable_from() == 0;
  if ((shared_->snapshot_wanted || for_upgrade) && log_.lacks_snapshot()) begin_copy();
}

bool Applier::keeps_rollback_point() const {
  return shared_->upgrading || shared_->on_trial;
}

void Applier::release_snapshot() {
  const consensus::Index index = log_.snapshot().index;
  if (index == 0) return;
  const MonotonicTime now = kit::now_of(*this);
  if (shared_->snapshot_wanted || shared_->served.holds(index))
    snapshot_used_until_ = now + snapshot_kept_for;
  const bool is_needed = now < snapshot_used_until_ || keeps_rollback_point();
  if (!is_needed || log_.snapshot_is_obsolete()) withdraw();
}

void Applier::begin_copy() {
  if (shared_->suspect) return;  // A snapshot could spread this node's corruption to other nodes.
  if (records_.applied() == 0 || kit::now_of(*this) < next_copy_) return;
  copy_began_ = sys::system_clock().monotonic();
  log_.copy_begins(records_.applied());
  send(options_.copier, CopySnapshot{});
}

void Applier::withdraw() {
  send(options_.log_writer, WithdrawSnapshot{log_.snapshot().id});
  log_.withdraw_snapshot();
  prune_due_ = true;
}

// Removes unused snapshot files. The copier does the work, because removing a large file can take a
// second.
void Applier::prune() {
  if (!prune_due_ || log_.copy_under_way()) return;
  // Keep the current snapshot and the snapshots that peers are fetching. If peers are fetching any,
  // prune again later.
  std::vector<consensus::Index> kept = shared_->served.with({log_.snapshot().index});
  prune_due_ = kept.size() > 1;
  send(options_.copier, PruneSnapshots{std::move(kept)});
}

// Stops offering a snapshot whose file is missing or corrupted. No replacement is made here,
// because the Raft core requests one when a member needs it.
void Applier::on_snapshot_lost(const SnapshotLost& event) {
  if (log_.snapshot().index == 0 || event.id != log_.snapshot().id) return;
  log_warn("applier",
           "discarding snapshot {} because it can no longer be sent to other nodes. This node will "
           "create a new snapshot when one is needed",
           event.id);
  withdraw();
}

void Applier::on_snapshot_copied(SnapshotCopied& event) {
  prune_due_ = true;
  if (!log_.copy_under_way()) return;  // Another snapshot was installed in the meantime.
  if (event.snapshot)
    offer(std::move(*event.snapshot));
  else
    try_copy_later(event.snapshot.error());
}

void Applier::offer(consensus::SnapshotMeta snapshot) {
  const consensus::SnapshotMeta& made = log_.copy_made(std::move(snapshot));
  metrics_.snapshots_made.add();
  log_info("applier", "created snapshot {} at index {} ({} MiB, {:.0f} ms)", made.id, made.index,
           made.bytes >> 20, seconds_since(copy_began_) * 1000);
  send(options_.log_writer, CompactLog{made, 0});
  snapshot_used_until_ = kit::now_of(*this) + snapshot_kept_for;
}

// Handles a failed snapshot copy. A full disk or a busy store only delays the snapshot, and the
// store monitors free space separately. Any other error means that the disk cannot be trusted, so
// the process stops.
void Applier::try_copy_later(const Error& why) {
  log_.copy_failed();
  if (why.code != Errc::storage_full && why.code != Errc::busy) return fatal_(why);
  if (shared_->stopping) return;
  lacks_space_ = why.code == Errc::storage_full;
  log_warn("applier", "cannot create a snapshot: {}", to_string(why));
  next_copy_ = kit::now_of(*this) + next_copy_after;
}

void Applier::compact() {
  const MonotonicTime now = kit::now_of(*this);
  // After startup the entire log is kept for a while (`all_held`), until the services have
  // registered their holds. A downgrade waits for the log to be compacted, so at a lowered cluster
  // version this period ends as soon as all holds are known.
  const bool is_lowered = records_.version() < record::newest_version();
  const bool all_held =
      now < keep_whole_log_until_ && !(is_lowered && shared_->holds.is_complete());
  replica::LogNeeds needs;
  needs.durable = records_.durable_applied();
  needs.log_bytes = shared_->log_used;
  needs.record_bytes = records_.bytes_used();
  needs.replayable = log_.snapshot().index != 0 && now < snapshot_used_until_;
  // When the disk is nearly full, no entries are kept for services (holds) or for the rollback of
  // an upgrade.
  if (!shared_->disk_low) {
    needs.held_from = all_held ? log_.first() : shared_->holds.first(shared_->needed_from);
    needs.replayable = needs.replayable || keeps_rollback_point();
  }
  const consensus::Index to = log_.forget(needs);
  // Publish whether a rollback is possible before the log is compacted, because a downgrade
  // continues as soon as it sees the compacted log, and must then see the current value.
  show_rollback_point();
  if (to != 0) send(options_.log_writer, CompactLog{log_.snapshot(), to});
}

void Applier::show_rollback_point() {
  if (kit::now_of(*this) >= next_copy_) lacks_space_ = false;
  if (log_.replayable_from() != 0)
    shared_->rollback_point = RollbackPoint::ready;
  else if (lacks_space_ || shared_->disk_low)
    shared_->rollback_point = RollbackPoint::no_space;
  else
    shared_->rollback_point = RollbackPoint::missing;
}

}  // namespace mainstay::storage
