// Implements `mainstay backup prune`, which deletes the backups and log files that no point in time
// within the retention period needs. The code calls that period the "window".
//
// A repository may hold the backups of several clusters, because a restore creates a cluster with a
// new ID. The backup library decides for each cluster what may go. plan_expiry() selects the files
// of a cluster that was replaced or retired, and plan_pruning() the old files of any other cluster.
// Both return a Pruning, which lists the files to delete and counts the backups (`sets`) and log
// files (`segments`) among them. prune() then deletes the files, unless --dry-run (`run.plan`) is
// given.
#include <algorithm>
#include <utility>

#include "runtime/operations/backup/archive/retention.hpp"
#include "runtime/tool/backup/backup_log.hpp"
#include "runtime/tool/backup/backup_sets.hpp"
#include "runtime/tool/print.hpp"

namespace mainstay::tool {

namespace {

struct PruneOptions {
  BackupSelection selection;
  std::string keep;
};

// Returns the time from which the retention period is counted back. That is the current time, but
// at most one hour after the repository's last write. Even an idle cluster writes to the repository
// every hour. Without this limit, a clock that is ahead would make needed backups look expired.
WallTime end_of_window(const Run& run, backup::Storage& repository,
                       const std::vector<ClusterId>& clusters) {
  const WallTime now = run.world.clock.wall();
  WallTime newest{};
  for (const ClusterId cluster : clusters)
    if (const auto seen = backup::survey_cluster(repository, cluster))
      newest = std::max(newest, seen->last_activity);
  if (newest == WallTime{}) return now;
  if (now - newest > std::chrono::days{1})
    print_notice(run, "warning: the repository was last written at " + time_text(newest) +
                          ", but this machine's clock shows " + time_text(now) +
                          ". The retention period is counted from the earlier time. Check the "
                          "clock and `mainstay backup status`");
  return std::min<WallTime>(now, newest + std::chrono::hours{1});
}

// Plans the pruning of one cluster. A cluster that was replaced or retired before the retention
// period may lose all its backups. Any other cluster keeps the files that the period needs.
Result<backup::Pruning> pruning_of(const Run& run, backup::Storage& repository, ClusterId cluster,
                                   const backup::Clusters& all, WallTime now,
                                   std::chrono::days window) {
  if (const auto seen = std::ranges::find(all, cluster, &backup::ClusterSeen::cluster);
      seen != all.end() && all.size() > 1) {
    TRY_ASSIGN(auto expired, backup::plan_expiry(repository, all, *seen, now, window));
    const std::string ended = "cluster " + to_string(cluster) + " was last backed up at " +
                              time_text(seen->last_activity);
    if (expired) {
      print_notice(run, ended + " and is replaced or retired, so all its backups have expired");
      return *std::move(expired);
    }
    if (seen->has_backup && !seen->is_retired && seen->last_activity < now - window)
      print_notice(
          run,
          ended + ", but its last backup is kept. To let it expire, run `mainstay backup retire`");
  }
  TRY_ASSIGN(const backup::SetListing listing, backup::list_sets_of(repository, cluster));
  return backup::plan_pruning(repository, cluster, listing.sets, now, window);
}

// Plans the pruning of all clusters. A problem with one cluster sets `exit_code`, but does not
// prevent the others from being pruned.
Result<backup::Pruning> pruning_of_all(const Run& run, backup::Storage& repository,
                                       std::chrono::days window, int& exit_code) {
  const auto problem = [&run, &exit_code](const Error& error) {
    print_problem(run, error);
    exit_code = exit_code_of(error.code);
  };
  TRY_ASSIGN(const auto clusters, backup::list_clusters(repository));
  if (clusters.empty())
    print_notice(run,
                 "warning: '" + repository.text() +
                     "' contains no backups. If it is a share or a disk, check that it is mounted");
  // `lineage` shows which clusters were replaced or retired. If that cannot be determined, it is
  // empty, and pruning then keeps some backups of every cluster. The loop below reports a folder
  // that cannot be read.
  const auto lineage = backup::survey_clusters(repository).value_or(backup::Clusters{});
  const WallTime now = end_of_window(run, repository, clusters);
  backup::Pruning all;
  for (const ClusterId cluster : clusters) {
    const auto one = pruning_of(run, repository, cluster, lineage, now, window);
    if (!one) {
      problem({one.error().code,
               "cannot prune cluster " + to_string(cluster) + ": " + one.error().message});
      continue;
    }
    for (const std::string& damage : one->damage)
      problem({Errc::corrupt, damage + ". Older backups are kept in its place, so that you can "
                                       "still restore. Run `mainstay backup "
                                       "verify` to check the repository"});
    all.files.insert(all.files.end(), one->files.begin(), one->files.end());
    all.kept_from.insert(one->kept_from.begin(), one->kept_from.end());
    all.sets += one->sets;
    all.segments += one->segments;
    all.unfinished += one->unfinished;
  }
  return all;
}

Result<int> prune(const Run& run, const PruneOptions& options) {
  const auto keep = backup::parse_retention(options.keep);
  if (!keep) return fail(Errc::invalid_argument, "--keep " + keep.error().message);
  const std::chrono::days window = *keep;
  TRY_ASSIGN(const auto repository, backup::open_storage(options.selection.repository));
  int exit_code = 0;
  TRY_ASSIGN(const backup::Pruning all, pruning_of_all(run, *repository, window, exit_code));
  const std::string what = std::to_string(all.sets) + " backups, " + std::to_string(all.segments) +
                           " files of the log and " + std::to_string(all.unfinished) +
                           " unfinished ones; every moment of the last " +
                           std::to_string(window.count()) + " days stays";
  if (run.plan) {
    print_plan(run, "delete " + what);
    return exit_code;
  }
  Progress progress{run.world.err, run.world.err_terminal, "files", all.files.size()};
  std::uint64_t count = 0;
  const auto show_progress = [&] {
    ++count;
    progress.show(count, count, run.world.clock.monotonic());
    return true;
  };
  TRY(backup::delete_planned(*repository, all, show_progress));
  progress.finish(count);
  print(run,
        json::Value::object({{"backups", number(all.sets)},
                             {"segments", number(all.segments)},
                             {"unfinished", number(all.unfinished)}}),
        "deleted " + what);
  return exit_code;
}

}  // namespace

void add_prune_command(CLI::App& backup, Run& run) {
  const auto options = std::make_shared<PruneOptions>();
  CLI::App* command = backup.add_subcommand(
      "prune",
      "Delete backups that are older than the retention period. Every point in time within the "
      "period stays restorable. The latest full backup is kept unless its cluster was replaced or "
      "retired before the period. Older backups are deleted "
      "only if the backup that replaces them passes an integrity check.");
  add_repository(command, "repository", options->selection);
  command->add_option("--keep", options->keep, "Set the retention period in days, such as 35d.")
      ->required();
  add_plan(run, command);
  on(run, command, [&run, options] { return prune(run, *options); });
}

}  // namespace mainstay::tool
