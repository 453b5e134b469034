// Implements `mainstay backup retire`, which records that a cluster in a repository is not the
// production cluster.
#include <algorithm>
#include <memory>
#include <string>

#include "runtime/operations/backup/retirement.hpp"
#include "runtime/tool/backup/backup_log.hpp"
#include "runtime/tool/backup/backup_sets.hpp"
#include "runtime/tool/print.hpp"

namespace mainstay::tool {

namespace {

Result<int> retire_cluster(const Run& run, const BackupSelection& selection) {
  using backup::ClusterSeen;
  TRY_ASSIGN(const auto repository, backup::open_storage(selection.repository));
  TRY_ASSIGN(const backup::Clusters all, backup::survey_clusters(*repository));
  TRY_ASSIGN(const auto named, cluster_named(*repository, selection.cluster));
  const ClusterId id = named.value_or(ClusterId{});
  const auto own = std::ranges::find(all, id, &ClusterSeen::cluster);
  if (own == all.end())
    return fail(Errc::not_found, "'" + repository->text() + "' contains no cluster " +
                                     selection.cluster +
                                     ". Run `mainstay backup list` to see the IDs");
  if (std::ranges::none_of(all, [id](const ClusterSeen& one) {
        return one.cluster != id && one.has_backup && !one.is_retired;
      }))
    return fail(Errc::precondition_failed,
                "cannot retire cluster " + to_string(id) +
                    ", because no other cluster would remain to be restored. Wait for the first "
                    "backup of the new cluster");
  std::string what =
      "cluster " + to_string(id) + ", which was last backed up at " + time_text(own->last_activity);
  json::Array sources;
  // A cluster that was restored from a backup replaces its source cluster. Retiring the restored
  // cluster can therefore make the source count as production again.
  for (const ClusterId source : backup::current_again(all, id)) {
    what += ". This makes cluster " + to_string(source) +
            " current again. If that is not production, retire it too";
    sources.push_back(text(to_string(source)));
  }
  if (run.plan) return print_plan(run, "retire " + what);
  // The retirement stores the cluster's last log entry and revision. If the cluster later backs up
  // newer writes, it no longer counts as retired.
  TRY(backup::write_retirement(*repository, id, {own->end, own->mark ? own->mark->revision : 0}));
  return print(run,
               json::Value::object({{"cluster", text(to_string(id))},
                                    {"entry", number(own->end)},
                                    {"current_again", json::Value::array(std::move(sources))}}),
               "retired " + what);
}

}  // namespace

void add_retire_command(CLI::App& backup, Run& run) {
  const auto selection = std::make_shared<BackupSelection>();
  CLI::App* command = backup.add_subcommand(
      "retire",
      "Record that a cluster was only a test, or is shut down for good. A restore then uses it "
      "only with --cluster, and `backup prune` deletes its last backup after the retention period. "
      "The retirement ends if the cluster backs up new writes.");
  add_repository(command, "repository", *selection);
  command->add_option("--cluster", selection->cluster, "ID of the cluster to retire.")->required();
  add_plan(run, command);
  on(run, command, [&run, selection] { return retire_cluster(run, *selection); });
}

}  // namespace mainstay::tool
