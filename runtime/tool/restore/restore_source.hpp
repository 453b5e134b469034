// Selects and opens the backup that a restore command reads, and shows the progress. In this file,
// a "moment" is a restore point, a "set" is one backup, and a backup::Storage is the storage of a
// repository. A backup::Rebuild reads one backup and replays the archived log up to the restore
// point.
//
// A command fills a RestoreSource from its options, and calls open_source(). It then passes
// loss_text() to check_loss(), and runs `rebuild`.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "runtime/operations/backup/restore/rebuild.hpp"
#include "runtime/tool/backup/backup_sets.hpp"
#include "runtime/tool/commands.hpp"
#include "runtime/tool/print.hpp"

namespace mainstay::tool {

// The command-line options that select a repository, a backup and a restore point.
struct RestoreSource {
  BackupSelection selection;
  // The values of --at (a time) and --before (an idempotency key). They are empty if not given.
  std::string at, before;
  std::uint64_t entry = 0;  // The value of --entry, or 0 if it was not given.
  // The value of --history, or 0 if it was not given. It selects one log if two copies of a cluster
  // have written different logs to the repository.
  std::uint64_t history = 0;
  // If this is not empty, the restore fails when the repository's latest data is older than this.
  std::string max_age;
  bool accept_loss = false;
  std::string as_region;  // For `restore cluster`, the region to join as. It may be empty.
  // If the user names no cluster, only the backups of these clusters are used, preferably the first
  // one's. An empty list allows any cluster.
  std::vector<ClusterId> related;
};
// Adds the options --at, --entry and --before, which select the restore point.
void add_moment(CLI::App* command, RestoreSource& source);
// Adds the options --cluster and --history.
void add_cluster(CLI::App* command, RestoreSource& source);
void add_accept_loss(CLI::App* command, RestoreSource& source);

// Parses the restore point. Fails with `invalid_argument` if the time is invalid or in the future.
Result<backup::Moment> moment_of(const Run& run, const RestoreSource& source);
// Describes a restore point, as in "2036-05-04T13:05:00.000Z", "entry 12" or "the moment before
// ID". Returns "" if the user gave none.
std::string moment_text(const backup::Moment& moment);

struct ChosenCluster {
  std::vector<backup::SetName> sets;  // The cluster's backups, newest first.
  std::string notice;  // A notice about the other clusters in the repository. It may be empty.
  // If another cluster was restored from this one and has later writes, the time of its first
  // backup.
  std::optional<WallTime> succeeded_at;
};
// Chooses the cluster whose backups are used. This is the named cluster, or else the only cluster
// in the repository, or else the only one that is neither retired nor replaced by a restored
// cluster. Fails with `not_found`, or with `invalid_argument` if the user must choose.
Result<ChosenCluster> choose_cluster(backup::Storage& repository, const RestoreSource& source);
// Returns the backups of the cluster that choose_cluster() selects.
Result<std::vector<backup::SetName>> sets_of(backup::Storage& repository,
                                             const RestoreSource& source);

// Returns a watcher that shows progress bars and reports corrupted files. `on_progress` is called
// at every progress update, and may throw to abort the work.
backup::Watcher watcher_of(const Run& run, const std::function<void()>& on_progress);

// A backup that is ready to be restored. Calling `rebuild.run()` reads its records.
struct OpenedSource {
  std::unique_ptr<backup::Storage> repository;
  backup::Moment moment;  // The requested restore point.
  backup::Rebuild rebuild;
  // The error of the first file that was skipped as unusable, or "" if none was.
  std::shared_ptr<const std::string> damage;
  // A warning that a newer cluster, which it names, has the latest data. It is empty otherwise.
  std::string successor = {};
  // If the data may come from a clone of the cluster, a warning about that.
  std::string rival = {};
};
// Opens the repository and finds the files that are needed for the restore point. Progress is shown
// by watcher_of(), also when the rebuild runs later. Fails with the errors of backup::Rebuild, or
// with `invalid_argument` if the user must choose among several clusters.
Result<OpenedSource> open_source(const Run& run, const RestoreSource& source,
                                 const std::function<void()>& on_progress = nullptr);

// Describes the work of the restore, as in "1000 records as of entry 12, saved at …, and the next
// 34 log entries (about 5 s)".
std::string work_text(const OpenedSource& source);
// Describes the writes before the restore point that are known to exist but cannot be restored.
// Returns "" if there are none. `hole` is the gap in the archived log, if it has one.
std::string loss_text(const OpenedSource& source, const std::optional<backup::Hole>& hole);
// Fails with `precondition_failed` if `loss` is not empty and --accept-loss was not given.
Result<void> check_loss(const RestoreSource& source, const std::string& loss);
// Returns a notice if the requested time is after the last archived write, and otherwise "".
std::string end_text(const OpenedSource& source);

// query_backup() serves a backup as a read-only API on a loopback port, until `query` returns.
// Requests must carry `token`. `query` gets the server's address and the time of the backup's last
// write.
using BackupQuery =
    std::function<Result<void>(const std::string& address, const std::string& last_write)>;
Result<void> query_backup(const Run& run, const RestoreSource& source, const std::string& token,
                          const BackupQuery& query);

void add_restore_open_command(CLI::App& restore, Run& run);
// Adds `restore record` and `restore collection`.
void add_restore_record_commands(CLI::App& restore, Run& run);
// Restores a record to its value before the write with the idempotency key `before`, as `restore
// record` does.
Result<void> bring_back(Run& run, const std::string& collection, const std::string& key,
                        const std::string& before);

}  // namespace mainstay::tool
