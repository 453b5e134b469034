// Helpers that select and read the backups that a command refers to. In the code, a "set" is one
// full or differential backup.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "runtime/operations/backup/format/set.hpp"
#include "runtime/replication/store/row_export.hpp"
#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

// The options that locate a backup and the key that decrypts it.
struct BackupSelection {
  backup::StorageOptions repository;
  std::string identity;  // The file with the private key.
  std::string set;       // The name of one backup, or "" if none was given.
  std::string cluster;   // The id of one cluster, or "" if none was given.
};
// Adds the option or argument `name` for the repository's location, and the SFTP and S3 options for
// a remote repository.
void add_repository(CLI::App* command, const char* name, BackupSelection& selection);
// These functions add the options --identity, --backup, --cluster and --max-age.
void add_identity(CLI::App* command, BackupSelection& selection);
void add_set(CLI::App* command, BackupSelection& selection, const char* help);

void add_cluster(CLI::App* command, BackupSelection& selection);
void add_max_age(CLI::App* command, std::string& max_age);

// Returns the ID that the value of --cluster stands for, or nullopt if there is none. The value is
// a complete ID, or the start of one as `mainstay status` shows it. Fails with `invalid_argument`
// if several IDs in the repository start with it.
Result<std::optional<ClusterId>> cluster_named(backup::Storage& repository,
                                               const std::string& name);

// Returns the named backup, or else all complete backups, newest first. If a cluster is named, only
// its backups count. If `closed` is given, it receives the clusters that this user may not read.
// Fails with `not_found` if there is no such backup.
Result<std::vector<backup::SetName>> find_sets(backup::Storage& repository,
                                               const BackupSelection& selection,
                                               std::vector<ClusterId>* closed = nullptr);
// Returns a hint to append to an error about missing files. It may be empty.
std::string hint_of(backup::Storage& repository);
// Returns the error for a cluster's folder that this user may not read.
Error closed_folder(const backup::Storage& repository, ClusterId cluster);
// Fails with `precondition_failed` if `until` is longer ago than `max_age`. An empty `max_age`
// disables the check, and a malformed one causes `invalid_argument`.
Result<void> check_age(const Run& run, ClusterId cluster, WallTime until,
                       const std::string& max_age);
// Like check_age(), for an archive that ends at `until`. An idle cluster archives rarely, so an old
// archive passes if the cluster confirms that it has had no write since.
Result<void> check_archive_age(const Run& run, backup::Storage& repository, ClusterId cluster,
                               WallTime until, const std::string& max_age);
// Opens a backup. In addition to the errors of SetReader::open(), fails with `wrong_version` if
// this release does not support the format of its rows.
Result<backup::SetReader> open_set(backup::Storage& repository, const backup::SetName& name,
                                   const std::vector<backup::SecretKey>& keys);
// Passes every row of the backup to `take`, and shows the progress. Errors of the reader and of
// `take` are passed on.
Result<void> read_rows(const Run& run, backup::SetReader& set,
                       const std::function<Result<void>(const store::StoredRow&)>& take);

// Returns the free space of the disk that holds `path`, or that will hold it once it is created.
Result<std::uint64_t> free_bytes_at(std::filesystem::path path);

}  // namespace mainstay::tool
