// Inspects and changes the data directories of the hosts by running config/deploy/data.sh over SSH.
// The errors are those of set_up() in deploy_host.hpp.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "runtime/tool/deploy/deploy_folder.hpp"
#include "runtime/tool/restore/restore_source.hpp"

namespace mainstay::tool {

// The state of one host, as survey_host() found it. `node` is the configuration that the deployment
// directory has for the host.
struct HostSurvey {
  DeployHost host;
  config::Config node;
  bool has_data = false, is_running = false;
  std::string cluster = {};  // The cluster ID in the data directory.
  std::string release = {};  // Empty if Mainstay is not installed.
  // The current data directory. It differs from the setting in `node` while a deployment changes
  // that setting.
  std::string directory = {};
  // The lower and upper bound of how far the host's clock is ahead of this machine's.
  Millis ahead_min{}, ahead_max{};
  // Maps each tested address to "open", "closed" or "blocked".
  std::map<std::string, std::string> ports = {};
};
using HostSurveys = std::vector<HostSurvey>;

// Inspects a host without changing it. The host tries to connect to each of `addresses`.
Result<HostSurvey> survey_host(const Run& run, const DeployHost& host, const config::Config& node,
                               const std::vector<std::string>& addresses);
bool holds_cluster(const HostSurveys& hosts, const std::string& cluster);
// Fails with `conflict` and lists each wrong clock, occupied port and blocked connection.
Result<void> check_clocks_and_ports(const HostSurveys& hosts);

// Stops and disables the node, and moves its data to a subdirectory of the data directory.
Result<void> set_data_aside(const Run& run, const HostSurvey& host);

// Restores a node's data directory on this machine, so that the private key never leaves this
// machine. Calls `before_sending` with the new cluster's ID, and then streams the directory to the
// host. `definitions` contains the directories services/ and adapters/.
Result<void> restore_to_host(const Run& run, const RestoreSource& source, const HostSurvey& host,
                             const std::filesystem::path& definitions,
                             const std::function<Result<void>(const std::string&)>& before_sending);

}  // namespace mainstay::tool
