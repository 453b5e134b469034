// Functions that create, open or replace a record store, and the names of its directories. This
// header is private to runtime/replication/store.
#pragma once

#include "runtime/base/limits.hpp"
#include "runtime/replication/store/fatal.hpp"
#include "runtime/replication/store/record_store.hpp"
#include "runtime/replication/store/sealed_meta.hpp"

namespace mainstay::store {

// The names of the subdirectories of a data directory.
inline constexpr const char* log_name = "log";
inline constexpr const char* records_name = "records";
inline constexpr const char* next_records_name = "records.next";  // Holds a staged snapshot.
// Holds the previous records while switch_records() runs.
inline constexpr const char* old_records_name = "records.old";
// Holds the records while they are rebuilt from a snapshot (recompute.hpp).
inline constexpr const char* anew_records_name = "records.anew";
inline constexpr const char* snapshots_name = "snapshots";

// The advice at the end of an error message about corrupted data.
inline constexpr const char* way_out =
    "If the other nodes have the data, move the data directory away and start the node with an "
    "empty directory, so that it rejoins as a new member";

struct RecordStoreOptions {
  std::filesystem::path data_directory;
  std::uint64_t map_bytes = 0;
  // The disk space that must stay free when a snapshot is created or received.
  std::uint64_t free_bytes_min = 0;
  bool background = true;  // If true, a background thread does the flushing.
  Ownership owner;
  FatalHandler fatal;
  FreeBytes free_bytes;
  std::uint64_t view_wait_ms = 0;
  std::size_t scrub_piece_bytes = limits::scrub_piece_bytes;
  record::ApplyOptions apply;
  std::size_t memory_table_bytes = memory_table_bytes_default;
  // The size of the log's map. It also limits the memory tables, because the log must keep the
  // entries of all rows that are only in memory.
  std::uint64_t log_map_bytes = UINT64_MAX;
};

// Creates an empty record store. The store is durable when the function returns.
Result<std::unique_ptr<RecordStore>> create_record_store(const RecordStoreOptions& options);

// Opens an existing record store. Its applied index is durable. If the stored cluster id is zero
// because cluster formation was interrupted, it is set from `options.owner`. Fails with `corrupt`,
// `wrong_version`, `wrong_cluster` or `io_error`.
Result<std::unique_ptr<RecordStore>> open_record_store(const RecordStoreOptions& options);

// Turns one of this node's own snapshots into a record store. The caller must already have put the
// snapshot at the path of the records' data file.
Result<void> take_as_records(const RecordStoreOptions& options);

// Returns the applied index of the record store in the subdirectory `name`, which must not be open.
Result<consensus::Index> applied_of(const RecordStoreOptions& options, const char* name);

// Replaces the current records directory with the staged one. Neither may be open. The call can be
// repeated after a crash at any step.
Result<void> switch_records(const std::filesystem::path& data_directory,
                            const std::filesystem::path& staged = next_records_name);

}  // namespace mainstay::store
