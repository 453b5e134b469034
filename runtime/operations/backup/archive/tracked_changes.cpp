#include "runtime/operations/backup/archive/tracked_changes.hpp"

#include "runtime/base/log.hpp"
#include "runtime/base/mutant.hpp"

namespace mainstay::backup {

namespace {

// Returns the full backup's state hash, row counts and size with the changes applied. The state
// hash is the sum of the rows' hashes, so each change subtracts the former row and adds the current
// one. `old_bytes` is 0 for a row that did not exist in the full backup.
Result<Manifest> totals_after(Manifest totals, const std::vector<store::ChangedRow>& changes,
                              store::LiveRows& rows) {
  Hash128& hash = totals.counters.hash;
  for (const store::ChangedRow& change : changes) {
    const std::size_t bytes_without_value = bytes_of({change.table, change.key, ""});
    if (change.old_bytes != 0) {
      hash = subtract(hash, change.old_hash);
      --totals.rows[change.table];
      totals.row_bytes -= bytes_without_value + change.old_bytes;
    }
    TRY_ASSIGN(const auto value, rows.get(change.table, change.key));
    if (!value) continue;
    TRY_ASSIGN(const Hash128 part, store::hash_of({change.table, change.key, *value}));
    hash = add(hash, part);
    ++totals.rows[change.table];
    totals.row_bytes += bytes_without_value + value->size();
  }
  return totals;
}

Result<bool> totals_match(const Manifest& totals, const store::LiveRows& rows) {
  for (std::size_t table = 0; table < totals.rows.size(); ++table) {
    TRY_ASSIGN(const std::uint64_t count, rows.count(static_cast<std::uint8_t>(table)));
    if (count != totals.rows[table]) return false;
  }
  return totals.counters.hash == rows.counters().hash;
}

}  // namespace

Result<bool> add_tracked_changes(SetWriter& set, const Manifest& full,
                                 store::ChangeTracker& tracker, store::LiveRows& rows) {
  const auto changes = tracker.between(full.counters.applied_index, rows.counters().applied_index);
  if (!changes) return false;
  TRY_ASSIGN(const Manifest totals, totals_after(full, changes->rows, rows));
  TRY_ASSIGN(const bool is_complete, totals_match(totals, rows));
  if (!is_complete && !MUTANT(tracked_changes_trusted)) {
    log_warn("backup",
             "the tracked changes do not lead from the full backup to the current records, so the "
             "differential backup reads all records");
    return false;
  }
  set.expect_changes(totals.rows, totals.row_bytes);
  for (const store::ChangedRow& change : changes->rows) {
    TRY_ASSIGN(const auto value, rows.get(change.table, change.key));
    const bool is_removed = !value && change.old_bytes != 0 && !MUTANT(tracked_removal_left_out);
    if (value || is_removed) TRY(set.add_change({change.table, change.key, value}));
  }
  return true;
}

}  // namespace mainstay::backup
