// The part of SimNode that does the work of the applier actor. It applies entries to the record
// store, takes snapshots and compacts the log. It also compares the results with the reference
// model.
#include <algorithm>

#include "runtime/record/state_hash.hpp"
#include "runtime/replication/wire/codec.hpp"
#include "tests/harness/audit.hpp"
#include "tests/harness/collections.hpp"
#include "tests/harness/outcomes.hpp"
#include "tests/harness/sim_node.hpp"

namespace mainstay::harness {

using consensus::Entry;
using consensus::EntryKind;
using consensus::Index;
using consensus::SnapshotMeta;

namespace {

bool is_plain_put(const record::Command& command) {
  return command.kind == record::CommandKind::transaction && command.actions.size() == 1 &&
         command.actions.front().kind == record::ActionKind::put &&
         command.actions.front().collection == names::stock;
}

// Returns whether an older release could read all rows, by the rule of the daemon's applier.
bool has_older_rows(const store::RecordStore& records, record::ClusterVersion newest) {
  const record::ClusterVersion rows = records.newest_row_version();
  return (rows == 1 || rows < newest) && rows <= records.version();
}

}  // namespace

void SimNode::apply(std::vector<Entry> entries) {
  world_.invariants.on_committed(key(), core(), entries);
  std::move(entries.begin(), entries.end(), std::back_inserter(to_apply_));
  apply_soon();
}

// Any queued entries are covered by the snapshot, so they are dropped. Later entries arrive only
// after this call.
void SimNode::install(const SnapshotMeta& snapshot) {
  to_apply_.clear();
  to_install_ = snapshot;
  apply_soon();
}

void SimNode::apply_soon() {
  if (std::exchange(apply_busy_, true)) return;
  after(world_.random.between(settings_.apply_min, settings_.apply_max), [this] {
    apply_busy_ = false;
    if (to_install_) install_some();
    if (!to_apply_.empty() && !disk_.cut_happened()) apply_some();
    if (!disk_.cut_happened()) run();
  });
}

void SimNode::install_some() {
  const SnapshotMeta snapshot = *std::exchange(to_install_, std::nullopt);
  row_server_->close_all();
  demand(store_->records().install(snapshot), "snapshot install");
  if (disk_.cut_happened()) return;
  log_keeper_ ? log_keeper_->installed(snapshot) : released_keeper_->installed(snapshot);
  applied_term_ = snapshot.term;
  mended_at_ = std::min(mended_at_, snapshot.index);
  world_.trace.mark("install", id_.value, snapshot.index);
  world_.trace.print(id_.value, "installs the snapshot up to {}", snapshot.index);
  store::ApplyResult result;
  result.applied = applied_ = snapshot.index;
  audit_records(1);
  publish_applied(result, true);
}

bool SimNode::flush_records() {
  demand(store_->records().flush(), "record flush");
  return !disk_.cut_happened();
}

void SimNode::audit_records(std::uint32_t one_in) {
  if (disk_.cut_happened() || world_.invariants.suspended()) return;
  const auto view = store_->records().read();
  if (!view) return;
  // The altered write may have left no trace. It may have been rejected, skipped as a duplicate,
  // undone by a power cut, or expired.
  if (is_altered(applied_) && world_.invariants.is_known_state((*view)->state().counters()))
    mended_at_ = applied_;
  if (is_altered(applied_)) return;
  world_.invariants.on_applied(key(), (*view)->state().counters());
  // Always audit while a history is only partly expired. Only in this short period can the audit
  // check which versions expire first.
  if (world_.model.forgot_in_part(applied_)) one_in = 1;
  if (world_.random.between(1, one_in) == 1) audit((*view)->state(), world_.model, id_);
}

void SimNode::apply_some() {
  std::vector<Entry> entries = std::exchange(to_apply_, {});
  const bool has_model = !world_.invariants.suspended();
  for (const Entry& entry : entries)
    if (has_model && entry.index == world_.model.index() + 1) world_.model.apply(entry);
  if (alter_next_) alter(entries);
  const Index before = store_->records().applied();
  const bool gathers = world_.random.between(0, 2) == 0;
  std::unique_ptr<store::ReadView> earlier;
  if (has_model && gathers && before % 16 == 0) earlier = local_view();
  const bool flushes = !gathers && before % 4 == 0;
  Result<store::ApplyResult> result =
      store_->records().apply(entries, flushes ? store::Flush::at_once : store::Flush::later);
  if (!result) throw NodeStopped{result.error()};
  if (disk_.cut_happened()) return;
  if (earlier && record::full_hash(earlier->state()) != earlier->state().counters().hash)
    throw Violation{"a view keeps its moment", "at " + std::to_string(before)};
  earlier.reset();
  log_keeper_ ? log_keeper_->applied(entries) : released_keeper_->applied(entries);
  applied_ = result->applied;
  world_.trace.mark("apply", id_.value, applied_);
  if (has_model) compare(before, *result);
  if (!gathers) audit_records(settings_.audit_one_in);
  applied_term_ = entries.back().term;
  publish_applied(*result, false);
  maintain();
}

// Reports the applied entries, first to the request handling and then to the replica.
void SimNode::publish_applied(const store::ApplyResult& result, bool jumped) {
  std::vector<record::BatchOutcome> own;
  for (const record::BatchOutcome& batch : result.outcomes)
    if (batch.origin == id_ && batch.origin_boot == boot_) own.push_back(batch);
  operations_->applied(result.applied, applied_term_, own, jumped, now());
  reads_->applied(result.applied, now());
  if (has_floor()) {
    if (driver_->version() < record::version_floor && !is_below_floor())
      world_.trace.print(id_.value, "reaches the floor at revision {}", world_.model.revision());
    driver_->set_version(version());
  }
  driver_->applied(result.applied, result.checks, result.work_left);
  ask_soon();
}

// Changes one written value, as if a memory error had occurred while the entry was applied.
void SimNode::alter(std::vector<Entry>& entries) {
  for (Entry& entry : entries) {
    if (entry.kind != EntryKind::batch || entry.index <= applied_) continue;
    Result<record::LogBatch> batch = wire::decode_log_batch(entry.payload);
    for (record::Batch& part : batch->batches) {
      const auto put = std::find_if(part.commands.begin(), part.commands.end(), is_plain_put);
      if (put == part.commands.end()) continue;
      put->actions.front().value = Bytes{std::string{"\"altered\""}};
      std::vector<Bytes> encoded;
      for (const record::Batch& each : batch->batches) encoded.emplace_back(wire::encode(each));
      entry.payload = Bytes{wire::encode_log_batch(batch->wall_millis, encoded)};
      alter_next_ = false;
      altered_at_ = entry.index;
      mended_at_ = Index{0} - 1;
      world_.trace.print(id_.value, "applies {} with another value", entry.index);
      return;
    }
  }
}

// Compares the outcome of each applied command with the model's outcome.
void SimNode::compare(Index before, const store::ApplyResult& result) const {
  std::size_t batch = 0;
  for (Index index = before + 1; index <= result.applied; ++index)
    for (const auto& wanted : world_.model.outcomes(index)) {
      const bool there =
          batch < result.outcomes.size() && result.outcomes[batch].outcomes.size() == wanted.size();
      if (!there) throw Violation{"every command is answered", "at " + std::to_string(index)};
      const record::BatchOutcome& found = result.outcomes[batch++];
      for (std::size_t i = 0; i < wanted.size(); ++i)
        if (!same_answer(wanted[i], found.outcomes[i]))
          throw Violation{"answers are as the log says",
                          found.operations[i] + " at " + std::to_string(index) + " on n" +
                              to_string(id_) + ": " + describe(found.outcomes[i]) + " instead of " +
                              describe(wanted[i])};
    }
}

std::unique_ptr<store::ReadView> SimNode::local_view() {
  if (state_ == State::down || !store_ || is_altered(applied_) || !may_serve()) return nullptr;
  Result<std::unique_ptr<store::ReadView>> view = store_->records().read();
  return view ? std::move(*view) : nullptr;
}

void SimNode::start_log_keeper(const replica::KeptLog& log) {
  if (settings_.periodic_snapshots) {
    CompactionPolicy policy;
    if (settings_.compact_every != 0) policy.entries_max = settings_.compact_every;
    policy.keep_entries = settings_.keep_entries;
    released_keeper_.emplace(policy, log);
    return;
  }
  replica::RetentionPolicy policy;
  if (settings_.compact_every != 0) {
    policy.entries_max =
        settings_.keep_entries + (settings_.loses_snapshots ? 0 : settings_.compact_every);
    policy.bytes_min = policy.bytes_max = std::uint64_t{300} * settings_.compact_every;
  }
  log_keeper_.emplace(policy, log);
}

void SimNode::make_snapshot(auto& keeper) {
  store::RecordStore& records = store_->records();
  Result<SnapshotMeta> copy = records.make_snapshot({});
  if (!copy) throw NodeStopped{copy.error()};
  if (disk_.cut_happened()) return;
  const Index before = keeper.snapshot().index;
  const SnapshotMeta& made = keeper.copy_made(std::move(*copy));
  demand(store_->log().set_snapshot(made), "publish snapshot");
  demand(records.prune_snapshots({made.index, before}), "prune snapshots");
  world_.trace.mark("snapshot", id_.value, made.index);
  world_.trace.print(id_.value, "makes a snapshot at {}", made.index);
}

// Compacts the log as the daemon's applier does. Entries are discarded only up to the checkpoint of
// the records, and a snapshot file exists only while a member needs it.
void SimNode::maintain() {
  const bool wanted = applied_ > 0 && core().role() == consensus::CoreRole::leader &&
                      core().status().snapshot_wanted;
  if (released_keeper_) return maintain_periodically(wanted);
  log_keeper_->serve_older_releases(has_older_rows(store_->records(), version_max()), applied_);
  if (wanted) snapshot_used_until_ = now() + Millis{1'500};
  const bool is_used = now() < snapshot_used_until_;
  if (log_keeper_->snapshot().index != 0 && (!is_used || log_keeper_->snapshot_is_obsolete())) {
    log_keeper_->withdraw_snapshot();
    demand(store_->log().set_snapshot({}), "withdraw snapshot");
    demand(store_->records().prune_snapshots({}), "prune snapshots");
  }
  replica::LogNeeds needs;
  needs.durable = store_->records().durable_applied();
  needs.held_from = settings_.honour_pins ? core().needed_from() : 0;
  needs.replayable = is_used;
  if (!disk_.cut_happened()) forget_log(log_keeper_->forget(needs));
  if (!wanted || differs() || !log_keeper_->lacks_snapshot() || disk_.cut_happened()) return;
  log_keeper_->copy_begins(applied_);
  make_snapshot(*log_keeper_);
}

// Compacts the log as the applier of release 0.5 does. It takes a snapshot when the log has grown
// long or a member needs discarded entries. It then discards the entries before the snapshot.
void SimNode::maintain_periodically(bool wanted) {
  ReleasedLogKeeper& keeper = *released_keeper_;
  const store::RecordStore& records = store_->records();
  keeper.serve_older_releases(has_older_rows(records, version_max()), applied_);
  const bool due = !differs() &&  // Other nodes must not install a snapshot of diverged records.
                   keeper.wants_snapshot(records.durable_applied(), 0, wanted);
  if (due) {
    keeper.copy_begins();
    make_snapshot(keeper);
  }
  const Index needed = settings_.honour_pins ? core().needed_from() : 0;
  if (!disk_.cut_happened()) forget_log(keeper.forget(records.durable_applied(), needed, 0));
  if (!due || wanted || !settings_.loses_snapshots || disk_.cut_happened()) return;
  keeper.withdraw_snapshot();
  demand(store_->log().set_snapshot({}), "withdraw snapshot");
}

void SimNode::forget_log(Index to) {
  if (to == 0) return;
  world_.trace.mark("compact", id_.value, to);
  world_.trace.print(id_.value, "forgets the log up to {}", to);
  // A received snapshot moves the start of the log before the record store installs it. That is not
  // a compaction, so it must not be checked as one.
  const Index before = store_->log().first_index();
  if (before > store_->records().durable_applied() + 1)
    world_.trace.print(id_.value,
                       "compacts between the receipt of a snapshot and its installation");
  Result<Index> first = store_->log().compact(to);
  if (!first) throw NodeStopped{first.error()};
  if (!disk_.cut_happened() && *first != before)
    world_.invariants.on_compacted(key(), *first, store_->records().durable_applied());
}

}  // namespace mainstay::harness
