// The steps that `mainstay deploy --join` and `--restore` share. Both commands "rebuild" a site:
// they give its hosts their data from a backup. The restored data gets a new cluster ID.
//
// An interrupted command can be repeated. It saves the new ID in `site.restored` before it sends
// the data, and starts the nodes only after the data has arrived. If a repeated command finds that
// ID on a host, it continues by starting the nodes. Otherwise no node can have served clients yet,
// so it is safe to start from the beginning.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "runtime/tool/deploy/deploy_backup.hpp"
#include "runtime/tool/deploy/deployment.hpp"

namespace mainstay::tool {

struct RebuildOptions {
  // The values of the command-line options with these names.
  std::string join, arbiter;
  bool restore = false, replace = false, resume = false;
  RestoreSource source;  // The recovery key, the restore point and --accept-loss.
};

// The state of one rebuild. join_site() and restore_site() call its functions in this order:
//
//   1. inspect(), and then check_hosts() and the choice of a backup source. These change no host.
//   2. add_installation(), the command's own additions to `steps`, and add_start(). These only
//      plan steps. The command's own steps call stop_nodes() and note_restored().
//   3. carry_out(), which runs the steps.
struct SiteRebuild {
  const Run& run;
  const DeploySettings& settings;
  const RebuildOptions& options;
  DeployedSite site;
  // inspect() sets these two members. `draft` works on a temporary copy of the deployment
  // directory.
  std::optional<Deployment> draft = {};
  HostSurveys hosts = {};
  // True if the directory had a token before this command. inspect() sets it.
  bool had_token = false;
  // The planned steps in order, each with its description for the user.
  std::vector<std::pair<std::string, std::function<Result<void>()>>> steps = {};
  // The tool's options for connecting to the cluster, which are set once it has started.
  std::string tool_options = {};

  // Inspects the hosts, which must be able to connect to the addresses `others`. Call it before the
  // other checks. None of the checks changes a host.
  Result<void> inspect(const std::vector<std::string>& others);
  // Checks that the hosts may receive new data. The check of clocks and ports also covers `others`,
  // the hosts of the other region and of the arbiter.
  Result<void> check_hosts(const HostSurveys& others) const;
  // Returns the repository and the key for reading the backups of a cluster.
  Result<RestoreSource> source_of(const SiteBackup& backup, const std::string& cluster) const;
  // Works like source_of(), but chooses the repository with the latest data among those that the
  // deployment directory `folder` defines. Fails with `precondition_failed` if another repository
  // may have later writes.
  Result<RestoreSource> furthest_source(const std::filesystem::path& folder,
                                        const std::string& cluster) const;

  // Adds the step that installs the packages and files. `request` holds the command's options,
  // which are saved so that a later run can recognize an interrupted one.
  void add_installation(const std::string& request);
  // Returns the description of the step stop_nodes().
  std::string stop_text() const;
  // Stops and disables the node on each host, and moves any data to a subdirectory of its data
  // directory.
  Result<void> stop_nodes() const;
  // Retires the bootstrap token and saves the ID of the restored cluster. Call it after
  // stop_nodes(), and before the data is sent.
  Result<void> note_restored(const std::string& cluster);
  // Adds the step that starts the nodes and waits until all of them are voters.
  void add_start();

  // Runs the steps and prints `result`, or prints the steps for a dry run. With `leaves_paused`,
  // the output also tells the user how to resume the adapters and services.
  Result<int> carry_out(const std::string& result, bool leaves_paused = false);
};

// Returns true if any node of this deployment directory responds.
bool is_site_running(const Run& run, const std::filesystem::path& folder);

// Runs `mainstay deploy --join`, and returns the exit code.
Result<int> join_site(SiteRebuild& rebuild);
// Runs `mainstay deploy --restore`, and returns the exit code.
Result<int> restore_site(SiteRebuild& rebuild);

}  // namespace mainstay::tool
