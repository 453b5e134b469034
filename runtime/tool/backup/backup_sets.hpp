// The backup that a command means, and reading it.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "runtime/backup/format/set.hpp"
#include "runtime/store/row_export.hpp"
#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

// Where it is, and who can open it.
struct BackupPlace {
  backup::PlaceOptions repository;
  std::string identity;  // file with the key
  std::string set;       // "": not named
  std::string cluster;   // likewise
};
// `name`: the option or argument that says where it is; and what it needs on other hosts.
void add_repository(CLI::App* command, const char* name, BackupPlace& place);
void add_identity(CLI::App* command, BackupPlace& place);
void add_set(CLI::App* command, BackupPlace& place, const char* help);

void add_cluster(CLI::App* command, BackupPlace& place);
void add_max_age(CLI::App* command, std::string& max_age);

// The named one, or all that are finished, newest first; only those of the named cluster. If
// `closed` is given, it receives the clusters that this user may not read. Errors: not_found: there
// is none.
Result<std::vector<backup::SetName>> find_sets(backup::Place& repository, const BackupPlace& place,
                                               std::vector<ClusterId>* closed = nullptr);
// What to append to an error about missing files; may be empty.
std::string hint_of(backup::Place& repository);
Error closed_folder(const backup::Place& repository, ClusterId cluster);
// Errors: corrupt: `until` is longer ago than `max_age`, which may be empty; invalid_argument.
Result<void> check_age(const Run& run, ClusterId cluster, WallTime until,
                       const std::string& max_age);
// Errors: as SetReader::open(); wrong_version: its rows are of another release's form.
Result<backup::SetReader> open_set(backup::Place& repository, const backup::SetName& name,
                                   const std::vector<backup::SecretKey>& keys);
// Every row, while progress is shown. Errors: those of the set and of `take`.
Result<void> read_rows(const Run& run, backup::SetReader& set,
                       const std::function<Result<void>(const store::StoredRow&)>& take);

// Of the disk on which the path is, or will be.
Result<std::uint64_t> free_bytes_at(std::filesystem::path path);

}  // namespace mainstay::tool
