// Each log entry calls expire(), which works in two phases:
//
// 1. age_timeline() removes the commits that are older than the retention window. For each commit,
// age_commit() removes its idempotency key, the versions that it replaced and its tombstones. A row
// that cannot be removed yet goes to the expiry queue.
// 2. age_queue() takes the due entries from the expiry queue. It removes each entry's row, or
// queues it again for a later time.
//
// For example, a write replaces a version at hour 0, and the window is 48 hours. Phase 1 removes
// the commit and the old version at hour 48. If the collection keeps history for 100 hours, phase 1
// queues the version instead, and phase 2 removes it at hour 100.
//
// The ApplyContext holds the tables (`state`), the global counters and the cluster version
// (`options.version`). The tables' take_ functions remove a row and return it.
//
// Terms used in this file:
// - `counters.floor` is the revision of the newest commit that has expired.
// - An `operation` is an idempotency key, or its row in the deduplication table.
// - A collection's history period (`history_ms`) is how long it keeps replaced versions.
// - long_window_ms() is the retention window, but at least its default of 48 hours.
// - The hold period is how long a region keeps commits that the other region has not acknowledged.
// - A fence cancels a pending write by blocking its idempotency key.
//
// All replicas must remove the same rows, so each rule applies only from the cluster version that
// introduced it. Every removal also updates the state hash. MUTANT(name) is false except in tests
// that inject the named bug.
#include "runtime/record/aging.hpp"

#include <algorithm>

#include "runtime/base/limits.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/record/erasure.hpp"
#include "runtime/record/expired_changes.hpp"
#include "runtime/record/expiry_pace.hpp"
#include "runtime/record/fences.hpp"
#include "runtime/record/history_period.hpp"
#include "runtime/record/refusal_note.hpp"
#include "runtime/record/regions/region_apply.hpp"
#include "runtime/record/retention.hpp"
#include "runtime/record/rows.hpp"
#include "runtime/record/state_hash.hpp"
#include "runtime/record/state_machine.hpp"
#include "runtime/record/time_state.hpp"
#include "runtime/record/version_ranges.hpp"

namespace mainstay::record {

namespace {

// Returns the stored list of outages and clock jumps. It is empty in older cluster versions.
const TimeState& time_state_of(const ApplyContext& context) {
  static const TimeState regular;
  if (context.options.version < majority_time_version) return regular;
  return context.declarations.time(context.state);
}

// Returns the current time for the purpose of expiry. It is the cluster time minus recent outages
// and clock jumps, so that these do not make rows expire early.
std::uint64_t aging_time(const ApplyContext& context, std::uint64_t window_ms) {
  const std::uint64_t now = context.counters.stamp.millis;
  return now - time_state_of(context).retention_delay(now, window_ms);
}

// Returns the number of expired rows that a log entry may remove even if it adds few rows or none.
// In newer cluster versions, this number is at most `expire_rows_with_writes` if the entry has
// added any rows.
std::size_t step_rows(const ApplyContext& context) {
  const ApplyOptions& options = context.options;
  if (options.version < retention_setting_version) return options.expire_rows_min;
  const bool is_spread = options.version >= spread_expiry_version && context.rows_added != 0;
  return std::min(options.expire_rows_min, is_spread ? expire_rows_with_writes : expire_step_rows);
}

// Returns whether tombstones and fences are kept longer for the sake of the other region.
bool keeps_for_peer(const ApplyContext& context) {
  return context.options.version >= distinct_histories_version && context.is_paired();
}

void forget_operation(ApplyContext& context, const std::string& operation, const Operation& row) {
  context.state.erase_operation(operation);
  context.subtract_hash(hash_of(operation, row));
  context.counters.operations -= 1;
}

// The number of rows that this log entry may still remove.
class ExpiryBudget {
 public:
  explicit ExpiryBudget(const ApplyContext& context)
      : left_{MUTANT(expiry_without_bound) ? SIZE_MAX
                                           : std::max(step_rows(context), 2 * context.rows_added)} {
  }
  explicit ExpiryBudget(std::size_t rows) : left_{rows} {}
  bool is_spent() const { return left_ == 0; }
  void take(std::size_t rows) { left_ -= std::min(left_, rows); }

 private:
  std::size_t left_;
};

// Returns the next version to remove, which is the oldest. The mutant (a bug injected for tests)
// returns the newest instead, which leaves a gap in the record's history.
OldVersion next_version(const ApplyContext& context, std::string_view collection,
                        std::string_view key, OldVersion until) {
  if (!MUTANT(history_forgotten_newest_first))
    return context.state.oldest_version(collection, key, until.superseded_by);
  OldVersion newest;
  context.state.scan_history(collection, key, until.revision, [&](const Record& version) {
    newest.revision = version.revision;
    return false;
  });
  return newest;
}

// Removes the superseded version `until` and all older versions of the record, which can remain
// from a longer history period. An OldVersion is {its revision, the revision that replaced it or
// 0}. The oldest version is removed first, so that the history never has a gap. A read at a
// revision inside a gap would wrongly return the version before the gap. Returns false if the
// budget ran out first.
bool forget_history(ApplyContext& context, ExpiryBudget& budget, std::string_view collection,
                    std::string_view key, OldVersion until) {
  while (true) {
    const OldVersion next = next_version(context, collection, key, until);
    if (next.revision == 0 || next.revision > until.revision) return true;
    if (budget.is_spent()) return false;
    const auto version = context.state.take_history(collection, key, next);
    ASSERT(version.has_value());
    context.subtract_hash(hash_of_history(collection, key, *version));
    context.counters.history -= 1;
    budget.take(rows_of(*version));
    if (next.revision == until.revision && !MUTANT(history_forgotten_newest_first)) return true;
  }
}

// Removes the tombstone that was written at `revision`. Does nothing if the record has been written
// again since.
void forget_tombstone(ApplyContext& context, std::string_view collection, std::string_view key,
                      Revision revision) {
  const auto record = context.state.find_record(collection, key);
  if (!record || !record->tombstone || record->revision != revision) return;
  // If the record is written again, that version must get a greater timestamp than the deletion,
  // which the other region may still hold. The tombstone therefore stays until the cluster time has
  // passed its timestamp.
  if (context.is_paired() && record->stamp.millis >= context.counters.stamp.millis) {
    context.state.put_expiry({record->stamp.millis + 1, Expiry::Kind::tombstone,
                              std::string{collection}, std::string{key}, revision});
    return;
  }
  // The other region has not acknowledged this deletion, and its commit is expiring. The tombstone
  // is then the only trace of the deletion. It is kept for another retention window, so that the
  // command `region unsent` can still list the deletion.
  if (keeps_for_peer(context) && record->origin_region == context.regions->pairing.self &&
      revision > context.regions->pairing.acknowledged) {
    context.state.put_expiry({context.counters.stamp.millis + context.long_window_ms(),
                              Expiry::Kind::tombstone, std::string{collection}, std::string{key},
                              revision});
    return;
  }
  context.state.erase_record(collection, key);
  context.subtract_hash(hash_of(collection, key, *record));
  context.counters.tombstones -= 1;
  OpenCollection& open = context.collections.find(collection);
  // If the collection was deleted and declared again (at the revision `in_force.created`), its
  // count does not include the tombstones from before that revision.
  if (!open.has_row || revision <= open.in_force.created) return;
  open.row.tombstones -= 1;
  open.changed = true;
}

// Expires one change of a commit by removing the version that it replaced and, for a deletion, its
// tombstone. Both go to the expiry queue instead if the collection keeps history for longer than
// the retention window, or if the budget runs out. The queue orders the version before the
// tombstone. If the tombstone were removed first, a read of the past could return the deleted
// version.
void age_change(ApplyContext& context, ExpiryBudget& budget, const Commit& commit,
                const Change& change) {
  const OpenCollection& collection = context.collections.find(change.collection);
  std::uint64_t history_ms =
      collection.declaration() == nullptr ? 0 : collection.declaration()->history_ms;
  // A fence, which cancels a pending write, can be limited to some collections. It stores that list
  // in special tombstones, called fence marks. Like the fence itself, these are kept for the
  // retention window, but at least for 48 hours (long_window_ms()).
  if (context.options.version >= fence_marks_version &&
      is_fence_mark(change.collection, change.key))
    history_ms = context.long_window_ms();
  const std::uint64_t due = time_state_of(context).time_of(commit) + history_ms;
  const auto later = [&](Expiry::Kind kind, Revision revision) {
    context.state.put_expiry({due, kind, change.collection, change.key, revision});
  };
  bool is_deferred = history_ms > context.window_ms;
  if (change.previous != 0) {
    is_deferred = is_deferred || !forget_history(context, budget, change.collection, change.key,
                                                 {change.previous, commit.revision});
    if (is_deferred) later(Expiry::Kind::history, change.previous);
  }
  if (change.kind != ChangeKind::remove) return;
  if (is_deferred)
    later(Expiry::Kind::tombstone, commit.revision);
  else
    forget_tombstone(context, change.collection, change.key, commit.revision);
}

// Carries out an erasure request. `change` wrote a row of the erasures collection, and that row
// names a record. This removes the versions of the record that had been replaced by the time of
// `commit`. Versions beyond the budget stay until the next erasure of that record.
void forget_erased_history(ApplyContext& context, const Commit& commit, const Change& change) {
  const auto row = find_value(context.state, change.collection, change.key).value_or(json::Value{});
  const std::string collection = text_of(row, "collection"), key = text_of(row, "key");
  if (!check_collection_name(collection) || !check_record_key(key)) return;
  const auto kept = record_at(context.state, collection, key, commit.revision);
  ExpiryBudget budget{10'000};  // Only a new cluster version may change this number.
  // `kept` is the version that was current at `commit`, so only older versions are removed.
  if (kept && *kept) forget_history(context, budget, collection, key, {(*kept)->revision - 1});
}

// Removes the rows that expire with a commit which has just left the timeline.
void age_commit(ApplyContext& context, ExpiryBudget& budget, const Commit& commit) {
  context.subtract_hash(hash_of(commit));
  const auto row = context.state.find_operation(commit.operation);
  if (row && row->outcome.revision == commit.revision)
    forget_operation(context, commit.operation, *row);
  for (const Change& change : commit.changes) age_change(context, budget, commit, change);
  for (const Change& change : commit.changes)
    if (change.collection == erasures_collection && context.options.version >= erasure_version)
      forget_erased_history(context, commit, change);
  context.counters.floor = commit.revision;
}

// Removes and returns the oldest commit if its time is at or before `until_millis`.
//
// The commit's stored timestamp normally decides. If the cluster time was set back after the
// commit, however, that timestamp can lie in the future. The time state lists such periods as
// `uncertain` spans. If a span may cover the oldest commit, the commit's corrected time from
// time_of() is checked too.
std::optional<Commit> take_due_commit(ApplyContext& context, std::uint64_t until_millis) {
  if (auto commit = context.state.take_commit(until_millis)) return commit;
  const TimeState& state = time_state_of(context);
  const bool may_be_due = std::ranges::any_of(state.uncertain, [&](const auto& span) {
    return span.revision > context.counters.floor && span.until <= until_millis;
  });
  if (!may_be_due || MUTANT(time_future_commits_stay)) return std::nullopt;
  bool is_due = false;
  context.state.scan_commits(context.counters.floor, [&](const Commit& oldest) {
    is_due = state.time_of(oldest) <= until_millis;
    return false;
  });
  return is_due ? context.state.take_commit(UINT64_MAX) : std::nullopt;
}

// Removes the tombstones of the commits up to `until_millis`, although the other region has not
// acknowledged them. This is wrong on purpose, and only a mutant (a bug injected for tests) calls
// it.
void forget_held_tombstones(ApplyContext& context, std::uint64_t until_millis) {
  std::vector<Commit> due;
  context.state.scan_commits(context.counters.floor, [&](const Commit& commit) {
    if (commit.stamp.millis <= until_millis) due.push_back(commit);
    return commit.stamp.millis <= until_millis;
  });
  for (const Commit& commit : due)
    for (const Change& change : commit.changes)
      forget_tombstone(context, change.collection, change.key, commit.revision);
}

// Returns the time up to which the oldest commit may be removed, which is at most `until_millis`. A
// commit that the other region has not acknowledged is kept for the hold period. Its tombstones are
// kept with it, so that an older version from the other region cannot bring a deleted record back.
std::uint64_t held_until(ApplyContext& context, std::uint64_t until_millis) {
  if (!context.is_paired() || MUTANT(region_timeline_not_held)) return until_millis;
  const Pairing& pairing = context.regions->pairing;
  // The oldest remaining commit has been acknowledged, so it need not be held.
  if (context.counters.floor < pairing.acknowledged) return until_millis;
  if (MUTANT(region_tombstone_dropped_by_time)) forget_held_tombstones(context, until_millis);
  const std::uint64_t now = aging_time(context, pairing.times.hold_ms);
  return std::min(until_millis, now - std::min(now, pairing.times.hold_ms));
}

// Removes expired commits. Returns false if the budget ran out, so that more may be due.
bool age_timeline(ApplyContext& context, ExpiredChanges& expired) {
  const std::uint64_t now = aging_time(context, context.window_ms);
  const std::uint64_t window = MUTANT(timeline_trimmed_early) ? 0 : context.window_ms;
  if (now < window) return true;
  for (ExpiryBudget budget{context}; !budget.is_spent();) {
    const auto commit = take_due_commit(context, held_until(context, now - window));
    if (!commit) return true;
    budget.take(1 + commit->changes.size());
    age_commit(context, budget, *commit);
    if (context.options.version >= expired_changes_version)
      expired.add(*commit, time_state_of(context).time_of(*commit));
  }
  return false;
}

// Returns the time at which the stored outcome of an idempotency key expires. A fence (a row that
// blocks the key to cancel a write) is kept longer, by the time for which a region keeps
// unacknowledged commits (`hold_ms`). The write that the fence must stop can arrive from the other
// region until then.
std::uint64_t operation_due(const ApplyContext& context, const Operation& row) {
  const bool is_held = keeps_for_peer(context) && row.outcome.refused == Errc::operation_fenced;
  return row.recorded_millis + context.long_window_ms() +
         (is_held ? context.regions->pairing.times.hold_ms : 0);
}

void queue_operation(ApplyContext& context, const std::string& operation, const Operation& row) {
  context.state.put_expiry(
      {operation_due(context, row), Expiry::Kind::operation, "", operation, 0});
}

// Removes a queued deduplication row. If the row is not due yet, the retention window was
// lengthened after it was queued, so it is queued again.
void expire_operation(ApplyContext& context, const std::string& operation) {
  const auto row = context.state.find_operation(operation);
  // A row with a revision belongs to a commit, and expires with that commit.
  if (!row || row->outcome.revision != 0) return;
  if (operation_due(context, *row) <= aging_time(context, context.long_window_ms()))
    forget_operation(context, operation, *row);
  else if (context.options.version >= retention_setting_version)
    queue_operation(context, operation, *row);
}

// Expires a queued version or tombstone by the collection's current history period, which may have
// changed since the row was queued. kept_until() returns the row's expiry time under that period.
// After such a change, a record's tombstone can come due before its older versions, so removing a
// tombstone also removes those versions.
void expire_by_current_period(ApplyContext& context, ExpiryBudget& budget, Expiry expiry) {
  // This kind of entry continues a scan that queues a collection's old versions again after its
  // history period was shortened.
  if (expiry.kind == history_review) return budget.take(continue_history_review(context, expiry));
  const KeptUntil kept = kept_until(context, expiry);
  const bool is_tombstone = expiry.kind == Expiry::Kind::tombstone;
  // A row that is not due yet is queued again. A due row is removed, or is queued again if the
  // budget runs out. A tombstone with a `kept.millis` of 0 is skipped, because it no longer exists:
  // the record was written again or has already been removed.
  if (kept.millis > aging_time(context, context.long_window_ms())) {
    expiry.due_millis = kept.millis;
    context.state.put_expiry(expiry);
  } else if (!is_tombstone || kept.millis != 0) {
    if (!forget_history(context, budget, expiry.collection, expiry.key, {expiry.revision}))
      context.state.put_expiry(expiry);
    else if (is_tombstone)
      forget_tombstone(context, expiry.collection, expiry.key, expiry.revision);
  }
  budget.take(kept.rows);
}

void expire_one(ApplyContext& context, ExpiryBudget& budget, const Expiry& expiry) {
  if (context.options.version >= history_period_version && expiry.kind != Expiry::Kind::operation)
    return expire_by_current_period(context, budget, expiry);
  switch (expiry.kind) {
    case Expiry::Kind::operation:
      return expire_operation(context, expiry.key);
    case Expiry::Kind::history:
      if (!forget_history(context, budget, expiry.collection, expiry.key, {expiry.revision}))
        context.state.put_expiry(expiry);  // The budget ran out, so a later log entry continues.
      return;
    case Expiry::Kind::tombstone:
      return forget_tombstone(context, expiry.collection, expiry.key, expiry.revision);
  }
}

// Processes the due entries of the expiry queue. Returns false if the budget ran out, so that more
// may be due.
bool age_queue(ApplyContext& context) {
  const std::uint64_t now = aging_time(context, context.long_window_ms());
  for (ExpiryBudget budget{context}; !budget.is_spent();) {
    const auto expiry = context.state.take_expiry(now);
    if (!expiry) return true;
    expire_one(context, budget, *expiry);
    // The queue entry's own cost is subtracted only now, so that expire_one() always starts with
    // some budget left.
    budget.take(1);
  }
  return false;
}

}  // namespace

void expire(ApplyContext& context) {
  ExpiredChanges expired{context.counters.floor};
  const bool is_timeline_done = age_timeline(context, expired);
  expired.write(context.state);
  const bool is_queue_done = age_queue(context);
  // While expiry is behind, the leader appends extra log entries to remove the remaining rows.
  context.declarations.set_expiry_behind(context.options.version >= retention_setting_version &&
                                         !(is_timeline_done && is_queue_done));
}

void remember_operation(ApplyContext& context, const Command& command, const Outcome& outcome) {
  Counters& counters = context.counters;
  Operation row{command.request_hash, stored_form(outcome), counters.stamp.millis};
  // Marks the text of a rejection as informational, which excludes it from the state hash.
  if (context.options.version >= refusal_note_version) make_detail_a_note(row);
  context.state.put_operation(command.operation, row);
  context.add_hash(hash_of(command.operation, row));
  counters.operations += 1;
  context.rows_added += 1;
  if (outcome.revision == 0) queue_operation(context, command.operation, row);
}

}  // namespace mainstay::record
