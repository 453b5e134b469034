#include "runtime/operations/backup/archive/sets.hpp"

#include <utility>

#include "runtime/operations/backup/archive/tracked_changes.hpp"
#include "runtime/replication/store/copy_pace.hpp"
#include "runtime/sys/disk_priority.hpp"

namespace mainstay::backup {

namespace {

Manifest manifest_of(const store::LiveRows& rows, const store::Identity& node,
                     const SetOrder& order) {
  Manifest about;
  about.release = order.release;
  about.data_format = rows.data_format();
  about.cluster = node.cluster;
  about.node = node.node;
  about.counters = rows.counters();
  about.membership = rows.membership();
  about.taken_at = order.at;
  return about;
}

// Adds the rows to the backup, and returns true if all rows had to be read. `tracked` may be null.
Result<bool> add_rows(SetWriter& set, store::LiveRows& rows, const TrackedBackup* tracked) {
  if (tracked != nullptr && set.manifest().full) {
    TRY_ASSIGN(const bool is_done,
               add_tracked_changes(set, tracked->full, *tracked->changes, rows));
    if (is_done) return false;
  }
  TRY(rows.read([&set](const store::StoredRow& row) {
    return set.add({row.table, row.key, row.value});
  }));
  return true;
}

}  // namespace

Result<MadeSet> make_set(Storage& storage, store::NodeStore& node, const SetOrder& order) {
  // The rows come from store::LiveRows, which reads the node's records while writes continue.
  // SetWriter compresses, encrypts and uploads them. `go_on` returns false to abort the backup.
  sys::let_others_to_the_disk_first();
  const auto go_on = [&order] { return !*order.stopping; };
  store::CopyPace pace;
  // The backup pauses now and then while the node is busy applying writes.
  const auto go_on_paced = [&pace, &node, &go_on] {
    pace.rest_if_busy(node.records().applied());
    return go_on();
  };
  SetWriter::Options options;
  options.digest = order.digest;
  if (order.increment) {
    TRY_ASSIGN(options.full, SetWriter::find_full(storage, order.digest));
  }
  if (order.uploads_in_background) options.spool = Spool{go_on};
  // The tracked changes can be used only if they start from the same full backup as the digest.
  const bool is_tracked = options.full && order.tracked && order.tracked->changes->is_running() &&
                          options.full->head().full == SetName::of(order.tracked->full);
  if (!is_tracked) store::LiveRows::prefetch(node, go_on);

  // The rows are read from one consistent state while writes continue. For that, the thread that
  // applies the log records its changes for as long as `rows` is open. The block therefore closes
  // `rows` before finish() waits for the last uploads.
  std::unique_ptr<SetWriter> set;
  MadeSet made;
  {
    TRY_ASSIGN(const auto rows, store::LiveRows::open(node, go_on_paced));
    TRY_ASSIGN(set, SetWriter::begin(storage, manifest_of(*rows, node.identity(), order),
                                     order.recipients, std::move(options)));
    TRY_ASSIGN(made.has_scanned, add_rows(*set, *rows, is_tracked ? &*order.tracked : nullptr));
  }
  TRY_ASSIGN(made.manifest, set->finish());
  return made;
}

}  // namespace mainstay::backup
