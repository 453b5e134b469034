#include "runtime/replication/store/data_directory.hpp"

#include <fmt/format.h>

#include "runtime/base/log.hpp"
#include "runtime/replication/store/checkpoint.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::store {

using consensus::Index;
using std::filesystem::path;

namespace {

bool present(const path& wanted) {
  std::error_code error;
  return std::filesystem::exists(wanted, error);
}

Failure missing(const path& part) {
  return fail(Errc::corrupt,
              fmt::format("'{}' is missing from the data directory. {}", part.string(), way_out));
}

Ownership owner_of(const Identity& identity) {
  return {identity.cluster, first_group, identity.node, identity.incarnation};
}

}  // namespace

LogStoreOptions log_options_of(const StoreOptions& options, const Identity& identity) {
  LogStoreOptions wanted;
  wanted.directory = options.directory / log_name;
  wanted.map_bytes = options.log_map_bytes;
  wanted.journal_bytes = options.journal_bytes;
  wanted.scrub_piece_bytes = options.scrub_piece_bytes;
  wanted.background = options.background;
  wanted.owner = owner_of(identity);
  wanted.fatal = options.fatal;
  return wanted;
}

RecordStoreOptions record_options_of(const StoreOptions& options, const Identity& identity) {
  RecordStoreOptions wanted;
  wanted.data_directory = options.directory;
  wanted.map_bytes = options.record_map_bytes;
  wanted.free_bytes_min = options.free_bytes_min;
  wanted.background = options.background;
  wanted.owner = owner_of(identity);
  wanted.fatal = options.fatal;
  wanted.free_bytes = options.free_bytes ? options.free_bytes : sys::free_bytes;
  wanted.view_wait_ms = options.view_wait_ms;
  wanted.scrub_piece_bytes = options.scrub_piece_bytes;
  wanted.apply = options.apply;
  wanted.memory_table_bytes = options.memory_table_bytes;
  wanted.log_map_bytes = options.log_map_bytes;
  return wanted;
}

Result<void> check_fresh(const path& directory) {
  if (present(directory / restoring_name))
    return fail(
        Errc::corrupt,
        fmt::format(
            "'{}' contains an incomplete restore. Run the restore again, or empty the directory",
            directory.string()));
  for (const char* name : {log_name, records_name, next_records_name, old_records_name})
    if (present(directory / name))
      return fail(
          Errc::corrupt,
          fmt::format(
              "the data directory '{}' is incomplete: it contains '{}' but no identity.json. {}",
              directory.string(), name, way_out));
  return {};
}

void clear_backups(const path& directory) {
  std::error_code none;
  std::vector<path> leftovers;
  for (const auto& one : std::filesystem::directory_iterator{directory / "backups", none})
    if (one.path().extension() != ".digest") leftovers.push_back(one.path());
  for (const path& one : leftovers)
    if (const auto removed = sys::remove_durably(one); !removed)
      log_warn("store", "cannot remove the temporary files that a backup service left behind: {}",
               removed.error().message);
}

Result<void> clear_parts(const path& directory) {
  for (const char* name :
       {log_name, records_name, next_records_name, old_records_name, anew_records_name})
    TRY(sys::remove_durably(directory / name));
  return {};
}

Result<void> move_to_evidence(const path& directory, Incarnation incarnation,
                              const std::string& reason) {
  const path evidence = directory / evidence_name;
  const path kept = evidence / fmt::format("{:016x}", incarnation.value);
  TRY(sys::make_directory(evidence));
  std::vector<path> older;
  for (const auto& entry : std::filesystem::directory_iterator{evidence})
    if (entry.path() != kept) older.push_back(entry.path());
  for (const path& one : older) TRY(sys::remove_durably(one));
  TRY(sys::make_directory(kept));
  TRY(sys::write_file_durably(kept / "reason.txt", reason + "\n"));
  for (const char* name : {log_name, records_name, next_records_name, old_records_name})
    if (present(directory / name)) TRY(sys::rename_durably(directory / name, kept / name));
  TRY(sys::remove_durably(directory / anew_records_name));
  return sys::remove_durably(directory / snapshots_name);
}

// A snapshot installation has three steps. The snapshot is staged in records.next/, the log is
// reset to start at it, and switch_records() renames records/ away and records.next/ into its
// place. This function finds out from the directories at which step a crash occurred.
Result<void> settle_records(const RecordStoreOptions& options, Index log_start) {
  const path& directory = options.data_directory;
  const bool staged = present(directory / next_records_name);
  if (!present(directory / records_name)) {
    // The crash came between the two renames of switch_records(), after the log had already been
    // reset to the snapshot.
    if (!staged) return missing(directory / records_name);
    return switch_records(directory);
  }
  // Without its checkpoint file, the environment would be opened as it is, and could mix pages from
  // before and after a power failure.
  if (!present(directory / records_name / checkpoint_name))
    return missing(directory / records_name / checkpoint_name);
  TRY_ASSIGN(const Index applied, applied_of(options, records_name));
  // The records reach the log's start, so no installation is needed, and any remains are removed.
  if (applied >= log_start) {
    TRY(sys::remove_durably(directory / next_records_name));
    return sys::remove_durably(directory / old_records_name);
  }
  if (staged) {
    TRY_ASSIGN(const Index staged_applied, applied_of(options, next_records_name));
    if (staged_applied == log_start) {
      log_info("store", "finishing the installation of the snapshot at index {}", log_start);
      return switch_records(directory);
    }
  }
  return fail(Errc::corrupt, fmt::format("log entries are missing in '{}': the records end at "
                                         "entry {}, but the log starts after entry {}. {}",
                                         directory.string(), applied, log_start, way_out));
}

}  // namespace mainstay::store
