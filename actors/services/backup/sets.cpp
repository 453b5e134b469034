#include "actors/services/backup/sets.hpp"

#include <utility>

#include "actors/kit/service.hpp"
#include "actors/services/backup/hand.hpp"
#include "runtime/backup/archive/tracked_changes.hpp"
#include "runtime/store/copy_pace.hpp"
#include "runtime/sys/disk_priority.hpp"

namespace mainstay::services {

namespace {

backup::Manifest manifest_of(const store::LiveRows& rows, const store::Identity& node,
                             WallTime at) {
  backup::Manifest about;
  about.release = service::interface_release;
  about.data_format = rows.data_format();
  about.cluster = node.cluster;
  about.node = node.node;
  about.counters = rows.counters();
  about.membership = rows.membership();
  about.taken_at = at;
  return about;
}

// Returns whether all rows were read. `tracked` may be null.
Result<bool> add_rows(backup::SetWriter& set, store::LiveRows& rows, const TrackedBackup* tracked) {
  if (tracked != nullptr && set.manifest().full) {
    TRY_ASSIGN(const bool is_done,
               backup::add_tracked_changes(set, tracked->full, *tracked->changes, rows));
    if (is_done) return false;
  }
  TRY(rows.read([&set](const store::StoredRow& row) {
    return set.add({row.table, row.key, row.value});
  }));
  return true;
}

}  // namespace

Result<MadeSet> make_set(backup::Place& place, store::NodeStore& node, const SetOrder& order) {
  sys::let_others_to_the_disk_first();
  TRY_ASSIGN(const auto lock, lock_beside(order.digest));
  const auto go_on = [&order] { return !*order.stopping; };
  store::CopyPace pace;
  const auto go_on_paced = [&pace, &node, &go_on] {
    pace.rest_if_busy(node, node.records().applied());
    return go_on();
  };
  backup::SetWriter::Options options;
  options.digest = order.digest;
  if (order.increment) {
    TRY_ASSIGN(options.full, backup::SetWriter::find_full(place, order.digest));
  }
  if (!order.spool.empty())
    options.spool = backup::Spool{order.spool, go_on, [&node](std::uint64_t bytes) {
                                    return store::LiveRows::check_room(node, bytes);
                                  }};
  const bool is_tracked = options.full && order.tracked && order.tracked->changes->is_running() &&
                          options.full->head().full == backup::SetName::of(order.tracked->full);
  if (!is_tracked) store::LiveRows::prefetch(node, go_on);

  // The view must close before the writer finishes or cleans up, which waits for the repository.
  std::unique_ptr<backup::SetWriter> set;
  MadeSet made;
  {
    TRY_ASSIGN(const auto rows, store::LiveRows::open(node, go_on_paced));
    TRY_ASSIGN(set, backup::SetWriter::begin(place, manifest_of(*rows, node.identity(), order.at),
                                             order.recipients, std::move(options)));
    TRY_ASSIGN(made.has_scanned, add_rows(*set, *rows, is_tracked ? &*order.tracked : nullptr));
  }
  TRY_ASSIGN(made.manifest, set->finish());
  return made;
}

}  // namespace mainstay::services
