// Where the restore commands take records from: backups and a moment, and how the wait is told.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "runtime/backup/restore/rebuild.hpp"
#include "runtime/tool/backup/backup_sets.hpp"
#include "runtime/tool/commands.hpp"
#include "runtime/tool/print.hpp"

namespace mainstay::tool {

struct RestoreSource {
  BackupPlace place;
  std::string at, before;
  std::uint64_t entry = 0;    // 0: not given
  std::uint64_t history = 0;  // likewise
  std::string max_age;
  bool accept_loss = false;
  std::string as_region;  // of `restore cluster`: the region to join as, or empty
  // If no cluster is named, only the backups of these clusters are used; empty: of any. The first
  // one is preferred.
  std::vector<ClusterId> related;
};
void add_moment(CLI::App* command, RestoreSource& source);
// --cluster and --history
void add_cluster(CLI::App* command, RestoreSource& source);
void add_accept_loss(CLI::App* command, RestoreSource& source);

// Errors: invalid_argument: no time, or one that has not been yet.
Result<backup::Moment> moment_of(const Run& run, const RestoreSource& source);
// How it was understood: "2036-05-04T13:05:00.000Z", "entry 12", "the moment before ID"; "": none
// is wanted.
std::string moment_text(const backup::Moment& moment);

struct ChosenCluster {
  std::vector<backup::SetName> sets;  // newest first
  std::string notice;                 // about the other clusters in the repository; may be empty
  // If a cluster that was restored from it has later writes, the time of its first backup.
  std::optional<WallTime> succeeded_at;
};
// The named cluster, or the only one, or the only current one (runtime/backup/lineage.hpp). Errors:
// not_found; invalid_argument: the user must choose.
Result<ChosenCluster> choose_cluster(backup::Place& repository, const RestoreSource& source);
// Only its backups.
Result<std::vector<backup::SetName>> sets_of(backup::Place& repository,
                                             const RestoreSource& source);

// Tells whoever waits how far it is, and of files that are damaged. `look` is called all along, and
// may throw.
backup::Watcher watcher_of(const Run& run, const std::function<void()>& look);

struct OpenedSource {
  std::unique_ptr<backup::Place> repository;
  backup::Moment moment;  // that was asked for
  backup::Rebuild rebuild;
  std::shared_ptr<const std::string> damage;  // the first file that was gone around; "": none
  std::string successor = {};  // if a later cluster has the latest state, a text that names it
  std::string rival = {};      // if the state may be that of a clone, a text that says so
};
// Finds out what leads to the moment, watched as above, also when it runs. Errors: those of
// Rebuild; invalid_argument: of several clusters.
Result<OpenedSource> open_source(const Run& run, const RestoreSource& source,
                                 const std::function<void()>& look = nullptr);

// "1000 records as of entry 12, saved at …, and 34 entries of the log behind it (about 5 s)".
std::string work_text(const OpenedSource& source);
// The writes that are known to exist, that were asked for, and that the restore lacks; "": none.
std::string loss_text(const OpenedSource& source, const std::optional<backup::Hole>& hole);
// Errors: precondition_failed: there is a loss, and --accept-loss was not given.
Result<void> check_loss(const RestoreSource& source, const std::string& loss);
// If the requested time is after the last archived write, a text that says so; otherwise "".
std::string end_text(const OpenedSource& source);

// Serves a backup as `restore open --require-token` does, until `query` returns.
using BackupQuery =
    std::function<Result<void>(const std::string& address, const std::string& last_write)>;
Result<void> query_backup(const Run& run, const RestoreSource& source, const std::string& token,
                          const BackupQuery& query);

void add_restore_open_command(CLI::App& restore, Run& run);
void add_restore_record_commands(CLI::App& restore, Run& run);  // restore record, collection
// A record as it was before an operation, as `restore record` does it.
Result<void> bring_back(Run& run, const std::string& collection, const std::string& key,
                        const std::string& before);

}  // namespace mainstay::tool
