// The steps that `mainstay deploy --join` and `--restore` share. Both commands give a site its data
// from a backup.
//
// An interrupted command can be repeated, and derives its progress from the hosts. The ID of the
// new cluster is saved before its data is sent, and a node is started only after the data has
// arrived. If a host holds that ID, the command continues by starting the nodes. Otherwise no node
// has served clients, and the command starts from the beginning.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "runtime/tool/deploy/deploy_backup.hpp"
#include "runtime/tool/deploy/deployment.hpp"

namespace mainstay::tool {

struct RebuildOptions {
  std::string join, arbiter;
  bool restore = false, replace = false, resume = false;
  RestoreSource source;  // The recovery key, the restore point and --accept-loss.
};

struct SiteRebuild {
  const Run& run;
  const DeploySettings& settings;
  const RebuildOptions& options;
  DeployedSite site;
  std::optional<Deployment> draft = {};
  HostSurveys hosts = {};
  std::vector<std::pair<std::string, std::function<Result<void>()>>> steps = {};
  // The tool's options for connecting to the cluster, which are set once it has started.
  std::string tool_options = {};

  // Inspects the hosts, which must be able to connect to the addresses `others`. Call it before the
  // other checks. None of the checks changes a host.
  Result<void> inspect(const std::vector<std::string>& others);
  // Checks that the hosts may receive new data.
  Result<void> check_hosts(const HostSurveys& others) const;
  // Returns the repository and the key for reading the backups of a cluster.
  Result<RestoreSource> source_of(const SiteBackup& backup, const std::string& cluster) const;
  // Works like source_of(), for the repository of `folder` that has the latest data. Fails with
  // `precondition_failed` if another repository may have later writes.
  Result<RestoreSource> furthest_source(const std::filesystem::path& folder,
                                        const std::string& cluster) const;

  // Adds the step that installs the packages and files. `request` holds the command's options,
  // which are saved so that a later run can recognize an interrupted one.
  void add_installation(const std::string& request);
  // Returns the description of the step stop_nodes().
  std::string stop_text() const;
  Result<void> stop_nodes() const;
  Result<void> note_restored(const std::string& cluster);
  void add_start();

  // Runs the steps, or prints them for a dry run.
  Result<int> carry_out(const std::string& result, bool leaves_paused = false);
};

// Returns true if any node of this deployment directory responds.
bool is_site_running(const Run& run, const std::filesystem::path& folder);

Result<int> join_site(SiteRebuild& rebuild);
Result<int> restore_site(SiteRebuild& rebuild);

}  // namespace mainstay::tool
