// Operations on a node's data directory as a whole, which affect more than one of its parts (log,
// records, snapshots). This header is private to runtime/replication/store.
#pragma once

#include "runtime/replication/store/identity.hpp"
#include "runtime/replication/store/log_store_open.hpp"
#include "runtime/replication/store/record_store_open.hpp"
#include "runtime/sys/directory_lock.hpp"

namespace mainstay::store {

// The subdirectory in which a node keeps the data that it has discarded, for later inspection.
inline constexpr const char* evidence_name = "evidence";
// This file exists while a restore is writing (row_import.hpp). It marks the directory as
// incomplete.
inline constexpr const char* restoring_name = "restoring";

// Return the options with which the log store and the record store are created and opened.
LogStoreOptions log_options_of(const StoreOptions& options, const Identity& identity);
RecordStoreOptions record_options_of(const StoreOptions& options, const Identity& identity);

// Checks that a directory without identity.json contains no data. Errors: corrupt.
Result<void> check_fresh(const std::filesystem::path& directory);

// Removes the temporary files that backup services were writing when the last process ended. These
// can include a copy of all records. Files named *.digest are kept.
void clear_backups(const std::filesystem::path& directory);

// Removes the remains of an interrupted initialisation. REQUIRES: the phase in identity.json is
// `initialising`.
Result<void> clear_parts(const std::filesystem::path& directory);

// Moves the log and the records of this incarnation (this use of the directory) into evidence/, and
// deletes older evidence and all snapshots. It is safe to repeat after a crash. REQUIRES: the phase
// in identity.json is `starting_over`.
Result<void> move_to_evidence(const std::filesystem::path& directory, Incarnation incarnation,
                              const std::string& reason);

// Finishes or discards a snapshot installation that a crash interrupted. `log_start` is the index
// just before the log's first entry. The installation is finished if the log already starts at that
// snapshot. Neither the current nor the staged records may be open. Errors: corrupt if a part is
// missing, or if the records end before the log starts.
Result<void> settle_records(const RecordStoreOptions& options, consensus::Index log_start);

}  // namespace mainstay::store
