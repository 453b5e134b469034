// The steps that `mainstay deploy --join` and `--restore` share: a site gets its data from a
// backup.
//
// A repeated command finds its place from the hosts. The ID of the new cluster is saved before its
// data is sent, and a node is started only after the data has arrived. If a host holds that ID, the
// command continues with the start. Otherwise, no node has served, and it begins again.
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
  RestoreSource source;  // the key, the restore point and --accept-loss
};

struct SiteRebuild {
  const Run& run;
  const DeploySettings& settings;
  const RebuildOptions& options;
  DeployedSite site;
  std::optional<Deployment> draft = {};
  HostSurveys hosts = {};
  std::vector<std::pair<std::string, std::function<Result<void>()>>> steps = {};
  std::string tool_options = {};  // that reach the cluster, once it has started

  // The checks change nothing. look() comes first. The hosts must be able to connect to `others`.
  Result<void> look(const std::vector<std::string>& others);
  // Whether the hosts may get new data.
  Result<void> check_hosts(const HostSurveys& others) const;
  // Where and how to read the backups of a cluster.
  Result<RestoreSource> source_of(const SiteBackup& backup, const std::string& cluster) const;
  // The same for the repository of `folder` that reaches furthest. Errors: precondition_failed if
  // another one may have later writes.
  Result<RestoreSource> furthest_source(const std::filesystem::path& folder,
                                        const std::string& cluster) const;

  // `request` names the command's options for a later run.
  void add_installation(const std::string& request);
  // Describes stop_nodes().
  std::string stop_text() const;
  Result<void> stop_nodes() const;
  Result<void> note_restored(const std::string& cluster);
  void add_start();

  // Runs the steps, or prints them for a dry run.
  Result<int> carry_out(const std::string& result, bool leaves_paused = false);
};

// Whether any node in this deployment directory responds.
bool is_site_running(const Run& run, const std::filesystem::path& folder);

Result<int> join_site(SiteRebuild& rebuild);
Result<int> restore_site(SiteRebuild& rebuild);

}  // namespace mainstay::tool
