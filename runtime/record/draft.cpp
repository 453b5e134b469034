// Every row that is added to or removed from the tables is also added to or subtracted from the
// state hash, which replicas compare. MUTANT(name) is false except in tests that inject the named
// bug.
#include "runtime/record/draft.hpp"

#include <algorithm>

#include "runtime/base/assert.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/record/aging.hpp"
#include "runtime/record/author.hpp"
#include "runtime/record/history_period.hpp"
#include "runtime/record/indexing.hpp"
#include "runtime/record/ledger.hpp"
#include "runtime/record/regions/region_state.hpp"
#include "runtime/record/state_hash.hpp"
#include "runtime/record/version_ranges.hpp"

namespace mainstay::record {

std::string reversal_value(std::string_view reversed) {
  return hex_of(xxh3_128(reversed));
}

bool ApplyContext::is_paired() const {
  return regions != nullptr && regions->pairing.is_paired();
}

void Draft::clear() {
  bytes_read_ = 0;
  found_.clear();
  records_.clear();
  balances_.clear();
  reversals_.clear();
  collection_.reset();
}

Draft::Found& Draft::look_up(std::string_view collection, std::string_view key) {
  for (Found& each : found_)
    if (each.key == key && each.collection == collection) return each;
  Found& made = found_.emplace_back();
  made.collection = collection;
  made.key = key;
  made.record = context_.state.find_record(collection, key);
  if (made.record) charge(made.record->value.size());
  return made;
}

const std::optional<Record>& Draft::found(std::string_view collection, std::string_view key) {
  return look_up(collection, key).record;
}

const json::Value* Draft::found_value(std::string_view collection, std::string_view key) {
  Found& found = look_up(collection, key);
  if (!found.is_parsed && is_live(found.record)) {
    auto value = json::parse(found.record->value.view());
    if (value) found.value = *std::move(value);
  }
  found.is_parsed = true;
  return found.value ? &*found.value : nullptr;
}

Draft::StagedRecord& Draft::staged(OpenCollection& collection, const Action& action,
                                   const std::optional<Record>& before) {
  StagedRecord& staged = records_.emplace_back();
  staged.collection = &collection;
  staged.action = &action;
  staged.before = before;
  staged.after.version = version_after(context_, action.collection, before);
  return staged;
}

ActionResult Draft::stage(OpenCollection& collection, const Action& action,
                          const std::optional<Record>& before, Bytes value,
                          std::optional<json::Value> parsed) {
  StagedRecord& next = staged(collection, action, before);
  next.after.value = std::move(value);
  next.parsed = std::move(parsed);
  // The result has the version and the flags `created` and `changed`.
  return {next.after.version, !is_live(before), true};
}

void Draft::stage_removal(OpenCollection& collection, const Action& action, const Record& before) {
  staged(collection, action, before).after.tombstone = true;
}

Version Draft::stage_merged(OpenCollection& collection, const Action& action,
                            const std::optional<Record>& before, Original original) {
  StagedRecord& next = staged(collection, action, before);
  next.is_merged = true;
  next.after.value = action.value;
  next.after.tombstone = action.value.empty();
  next.after.stamp = original.stamp;
  next.after.origin_region = original.region;
  return next.after.version;
}

std::size_t Draft::staged_bytes() const {
  std::size_t bytes = 0;
  for (const StagedRecord& each : records_) bytes += each.after.value.size();
  return bytes;
}

std::int64_t Draft::staged_live(const OpenCollection& collection) const {
  std::int64_t more = 0;
  for (const StagedRecord& each : records_) {
    if (each.collection != &collection) continue;
    more += (each.after.tombstone ? 0 : 1) - (is_live(each.before) ? 1 : 0);
  }
  return more;
}

const Bytes* Draft::staged_value(const OpenCollection& collection, std::string_view key) const {
  for (const StagedRecord& each : records_)
    if (each.collection == &collection && each.action->key == key) return &each.after.value;
  return nullptr;
}

Draft::StagedBalance& Draft::balance(OpenCollection& collection, std::string position) {
  for (StagedBalance& each : balances_)
    if (each.collection == &collection && each.position == position) return each;
  StagedBalance& made = balances_.emplace_back();
  made.collection = &collection;
  made.before = context_.state.find_balance(collection.name, position);
  made.now =
      made.before ? made.before->quantity : Decimal{0, collection.declaration()->ledger->scale};
  made.position = std::move(position);
  return made;
}

void Draft::stage_reversal(OpenCollection& collection, std::string reversed, std::string_view id) {
  reversals_.push_back({&collection, std::move(reversed), id});
}

void Draft::stage_withdrawn_reversal(OpenCollection& collection, std::string reversed,
                                     std::string_view id) {
  reversals_.push_back({&collection, std::move(reversed), id, true});
}

// Returns whether a staged or stored ledger entry already reverses the entry `reversed`.
bool Draft::is_reversed(const OpenCollection& collection, std::string_view reversed) {
  for (const Reversal& each : reversals_)
    if (each.collection == &collection && each.reversed == reversed && !each.is_withdrawn)
      return true;
  const std::string value = reversal_value(reversed);
  bool found = false;
  context_.state.scan_index(
      collection.row.id, reversal_index, value, "", [&](std::string_view at, std::string_view key) {
        if (at != value) return false;
        // Two IDs may have the same hash, so check the entry itself.
        const auto record = context_.state.find_record(collection.name, key);
        if (!record) return true;
        charge(record->value.size());
        const auto entry =
            parse_entry(*collection.declaration()->ledger, key, record->value.view());
        found = entry && entry->reverses == reversed;
        return !found;
      });
  return found;
}

// --- Committing ---

Revision Draft::commit(const std::string& operation) {
  ASSERT(!is_empty());
  Counters& counters = context_.counters;
  counters.revision += 1;
  counters.stamp = next_stamp(counters.stamp, context_.wall_millis);
  Commit commit{counters.revision, counters.stamp, operation, {}};
  commit.changes.reserve(records_.size());
  for (StagedRecord& each : records_) {
    Change change = write_record(each);
    if (commit.changes.size() == 1 && MUTANT(timeline_skips_change)) continue;
    commit.changes.push_back(std::move(change));
  }
  for (const StagedBalance& each : balances_) write_balance(each);
  for (const Reversal& each : reversals_) {
    const std::string value = reversal_value(each.reversed);
    if (each.is_withdrawn)
      context_.state.erase_index_row(each.collection->row.id, reversal_index, value, each.id);
    else
      context_.state.put_index_row(each.collection->row.id, reversal_index, value, each.id);
  }
  if (collection_) write_collection();
  context_.state.append_commit(commit);
  context_.rows_added += commit.changes.size();
  context_.add_hash(hash_of(commit));
  return counters.revision;
}

Revision Draft::commit_system_rows(const std::vector<Action>& actions,
                                   const std::string& operation) {
  clear();
  for (const Action& action : actions) {
    OpenCollection& collection = context_.collections.find(action.collection);
    Record& after = staged(collection, action, found(action.collection, action.key)).after;
    after.value = action.value;
    after.tombstone = action.kind == ActionKind::remove;
  }
  const Revision revision = commit(operation);
  clear();
  return revision;
}

// Sets the timestamp and origin region of a staged version. When two regions write the same record,
// the greater timestamp wins. A replicated record therefore always gets a greater timestamp than
// the version that it replaces, even if the clocks are wrong.
void Draft::stamp(StagedRecord& staged) const {
  if (staged.is_merged) return;
  Record& after = staged.after;
  after.stamp = context_.counters.stamp;
  if (context_.regions == nullptr || !is_replicated(staged.action->collection, staged.action->key))
    return;
  const Pairing& pairing = context_.regions->pairing;
  after.stamp = version_stamp(pairing, after.revision, after.stamp);
  if (staged.before && !MUTANT(region_merge_keeps_time))
    after.stamp = std::max(after.stamp, next_stamp(staged.before->stamp, 0));
  if (pairing.is_paired()) after.origin_region = pairing.self;
}

// Stores the new version, moves the replaced version to the history, and updates the counts and
// indexes. Returns the entry for the commit's list of changes.
Change Draft::write_record(StagedRecord& staged) {
  const Action& action = *staged.action;
  Record& after = staged.after;
  const bool continues = is_live(staged.before);
  after.revision = context_.counters.revision;
  after.created_revision = continues ? staged.before->created_revision : after.revision;
  stamp(staged);
  // Converts the record to the format of the active cluster version. `forms` has one conversion for
  // each cluster version from 2 on, so version 4 applies the first three. take() changes `after` in
  // place.
  for (const RecordForm& form : context_.options.forms.first(context_.options.version - 1))
    form.take(after, context_.origin);
  after.author = context_.author;
  // Release 0.6.0 drops a version's author when it moves the version to the history. Until the
  // cluster version stores authors, some replicas may run that release. The author is therefore
  // dropped here too, so that all replicas stay equal.
  if (staged.before && context_.options.version < authors_version) staged.before->author = {};
  if (staged.before) keep_history(staged);
  context_.state.put_record(action.collection, action.key, after);
  context_.add_hash(hash_of(action.collection, action.key, after));
  count(staged);
  write_index_rows(staged);
  const ChangeKind kind = after.tombstone ? ChangeKind::remove : ChangeKind::put;
  return {kind, action.collection, action.key, after.version,
          staged.before ? staged.before->revision : 0};
}

// Updates the record's index rows. The values are parsed only if an index covers the record.
void Draft::write_index_rows(const StagedRecord& staged) {
  const Action& action = *staged.action;
  if (!has_index_rows(*staged.collection, action.key)) return;
  std::optional<json::Value> own;
  const json::Value* after = staged.parsed ? &*staged.parsed : nullptr;
  if (after == nullptr && !staged.after.tombstone) {
    auto value = json::parse(staged.after.value.view());
    if (value) after = &own.emplace(*std::move(value));
  }
  const json::Value* before = found_value(action.collection, action.key);
  update_index_rows(context_.state, *staged.collection, {action.key, before, after});
}

// Returns whether the history table stores the replaced version in commit order instead of under
// its record key.
//
// Commit order is cheaper, because rows are added to the table's last page and expire from its
// first page. However, such a version can be found only by stepping back from a later version.
// Every eighth version (`history_by_key_every`) is therefore stored by key, so a read of version 13
// can start at version 16.
//
// Versions that are kept longer than the retention window do not expire in commit order, so they
// are stored by key too.
bool Draft::is_kept_in_order(const StagedRecord& staged) const {
  const Declaration* declaration = staged.collection->declaration();
  return context_.options.version >= history_in_order_version &&
         staged.before->version % history_by_key_every != 0 &&
         (declaration == nullptr || declaration->history_ms <= context_.window_ms);
}

// Moves the replaced version to the history table. It has a different hash there than it had as the
// current version.
void Draft::keep_history(const StagedRecord& staged) {
  const Action& action = *staged.action;
  const Record& before = *staged.before;
  const MovedHashes hashes = moved_hashes(action.collection, action.key, before);
  if (!(staged.after.tombstone && MUTANT(state_hash_forgets_delete)))
    context_.subtract_hash(hashes.record);
  if (MUTANT(history_not_kept)) return;
  // The last argument is the revision under which the version is stored, or 0 to store it under its
  // record key.
  context_.state.put_history(action.collection, action.key, before,
                             is_kept_in_order(staged) ? staged.after.revision : 0);
  context_.add_hash(hashes.history);
  context_.counters.history += 1;
  context_.rows_added += rows_of(before);
}

// Updates the global and the per-collection counts of live records and tombstones.
void Draft::count(const StagedRecord& staged) {
  Counters& counters = context_.counters;
  OpenCollection& collection = *staged.collection;
  Collection& row = collection.row;
  if (is_live(staged.before)) {
    counters.live_records -= 1;
    row.live -= 1;
    row.bytes -= staged.before->value.size();
  } else if (staged.before) {
    counters.tombstones -= 1;
    // The replaced version is a tombstone. If the collection was deleted and declared again (at the
    // revision `in_force.created`), its row does not count tombstones from before that revision.
    if (staged.before->revision > collection.in_force.created) row.tombstones -= 1;
  }
  if (staged.after.tombstone) {
    counters.tombstones += 1;
    row.tombstones += 1;
  } else {
    counters.live_records += 1;
    row.live += 1;
    row.bytes += staged.after.value.size();
  }
  collection.changed = collection.has_row;
}

// Writes a staged ledger balance to the tables, and updates the state hash and the count of
// balances. A balance of zero is erased instead of stored.
void Draft::write_balance(const StagedBalance& staged) {
  const Decimal before = staged.before ? staged.before->quantity : Decimal{0, staged.now.scale()};
  if (before == staged.now) return;
  const std::string_view collection = staged.collection->name;
  Counters& counters = context_.counters;
  if (staged.before) {
    context_.subtract_hash(hash_of(collection, staged.position, *staged.before));
    counters.balances -= 1;
  }
  if (staged.now.is_zero()) {
    context_.state.erase_balance(collection, staged.position);
    return;
  }
  const Balance balance{staged.now, counters.revision};
  context_.state.put_balance(collection, staged.position, balance);
  context_.add_hash(hash_of(collection, staged.position, balance));
  counters.balances += 1;
}

// Puts a staged declaration into effect, or deletes the collection if no declaration is staged.
void Draft::write_collection() {
  StagedCollection& change = *collection_;
  OpenCollection& collection = *change.collection;
  collection.changed = true;
  collection.has_row = change.declaration != nullptr;
  collection.row = std::move(change.row);
  if (!collection.has_row) {
    collection.row = {};
    collection.in_force = {};
    context_.declarations.removed(collection.name);
    return;
  }
  const Revision revision = context_.counters.revision;
  collection.row.declared = revision;
  // If the history period was shortened, the old versions must be queued again with earlier expiry
  // times.
  if (!change.is_new && change.declaration->history_ms < collection.declaration()->history_ms)
    begin_history_review(context_, collection.name);
  // The fields are the revision of this declaration, the revision at which the collection was
  // created, and the declaration.
  collection.in_force = {revision, change.is_new ? revision : collection.in_force.created,
                         std::move(change.declaration)};
  if (change.is_new) {
    context_.counters.next_collection += 1;
    context_.declarations.added();
  }
  for (const IndexState& index : collection.row.indexes)
    if (!index.ready) context_.declarations.index_work().emplace(collection.name);
}

}  // namespace mainstay::record
