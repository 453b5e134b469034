// The records are rebuilt in two steps, so that a crash at any point is harmless. prepare_records()
// builds a complete store in a separate directory (`anew`). take_prepared() then renames that store
// into the place of the current records.
#include "runtime/replication/store/recompute.hpp"

#include "runtime/replication/store/data_directory.hpp"
#include "runtime/replication/store/record_store_impl.hpp"
#include "runtime/sys/directory_lock.hpp"
#include "runtime/sys/file.hpp"
#include "runtime/sys/map_fault.hpp"

namespace mainstay::store {

namespace {

using consensus::SnapshotMeta;
using std::filesystem::path;

Result<void> check_version(const RecordStoreOptions& options) {
  CopiedRecords copied;
  TRY(copied.open(options.data_directory / records_name, options.map_bytes));
  TRY(get_version(*copied.txn, copied.tables.meta, record::newest_version(options.apply.forms)));
  return {};
}

// Builds a record store in the directory `anew` from the node's own snapshot. The store is empty if
// there is no snapshot. Its checkpoint file is written last, so that file proves that the store is
// complete.
Result<void> prepare_records(const RecordStoreOptions& options, const SnapshotMeta& snapshot,
                             const path& anew) {
  TRY(sys::remove_durably(anew));
  TRY(sys::make_directory(anew));
  RecordStoreOptions there = options;
  there.data_directory = anew;
  if (snapshot.index == 0) {
    TRY(create_record_store(there));
    return {};
  }
  TRY(sys::make_directory(anew / records_name));
  const path made = options.data_directory / snapshots_name / (snapshot.id + ".snap");
  std::error_code error;
  std::filesystem::create_hard_link(made, anew / records_name / "data.mdb", error);
  if (error) return Failure{sys::system_error("link", made, error.value())};
  if (auto known = check_version(there); !known) {
    TRY(sys::remove_durably(anew));
    return known;
  }
  return take_as_records(there);
}

// Replaces the records with the prepared store. The snapshot's file becomes the records' data file,
// so the snapshot is no longer offered to peers.
Result<void> take_prepared(const path& directory, LogStore& log) {
  TRY(log.set_snapshot({}));
  TRY(sys::remove_durably(directory / snapshots_name));
  TRY(switch_records(directory, path{anew_records_name} / records_name));
  return sys::remove_durably(directory / anew_records_name);
}

}  // namespace

Result<bool> recompute_records(const StoreOptions& options, consensus::Index newest) {
  std::optional<sys::LockFile> lock;
  if (options.locked) {
    TRY_ASSIGN(lock, sys::lock_directory(options.directory));
  }
  TRY(sys::check_noted_fault(options.directory / damage_note_name));
  TRY_ASSIGN(const auto file, read_identity(options.directory, options.node));
  // A directory that has never belonged to a cluster, or is being reset, has nothing to recompute.
  if (!file || file->phase != Phase::ready || !file->identity.cluster) return true;
  const RecordStoreOptions records = record_options_of(options, file->identity);
  ClusterId formed;
  TRY_ASSIGN(const auto log, open_log_store(log_options_of(options, file->identity), &formed));
  const path anew = options.directory / anew_records_name;
  std::error_code unknown;
  // If an interrupted call has left a complete store in `anew`, only the switch remains to be done.
  if (!std::filesystem::exists(anew / records_name / checkpoint_name, unknown)) {
    TRY(settle_records(records, log->first_index() - 1));
    TRY_ASSIGN(const consensus::Index applied, applied_of(records, records_name));
    if (applied <= newest) return true;
    const SnapshotMeta snapshot = log->snapshot();
    if (snapshot.index > newest || log->first_index() > snapshot.index + 1) return false;
    TRY(prepare_records(records, snapshot, anew));
  }
  TRY(take_prepared(options.directory, *log));
  return true;
}

}  // namespace mainstay::store
