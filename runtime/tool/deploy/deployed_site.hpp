// The state that `mainstay deploy` keeps about a "site", which is one cluster with its hosts. The
// state is the file deployment.json in the site's deployment directory, the local directory that
// holds its certificates and configuration files.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "runtime/tool/deploy/deploy_folder.hpp"

namespace mainstay::tool {

struct DeployedSite {
  std::filesystem::path directory;
  std::vector<DeployHost> hosts = {};
  // The ID of the cluster whose backups a deployment last confirmed, or empty. The Ansible playbook
  // also reads and writes it.
  std::string cluster = {};
  // The deployment directories of the other region and of the arbiter, or empty. The file stores
  // relative paths, so that the directories can be moved together.
  std::filesystem::path peer = {}, arbiter = {};
  // The deployment directory of the other region, if this site takes its service and adapter
  // definitions from there. Otherwise empty.
  std::filesystem::path definitions = {};
  bool has_backups = false;  // True once --backup has been given, even if that run failed.
  // The backup repositories on shared mounts that a deployment has checked.
  std::set<std::string> shares = {};

  // A `deploy --join` or `--restore` sets this member and the next two, and clears them when it
  // finishes.
  std::string unfinished = {};  // The options of the unfinished command.
  std::string restored = {};    // The ID of the cluster that the command has restored.
  // The options for `mainstay region add`, such as "--hold=…", that give a new pair of regions the
  // time settings of the pair that it replaces.
  std::vector<std::string> times = {};

  // Reads deployment.json. A missing file gives the default state.
  static Result<DeployedSite> read(const std::filesystem::path& directory);
  Result<void> save() const;
};

bool is_same_directory(const std::filesystem::path& one, const std::filesystem::path& other);

// Returns the configurations of all nodes in a deployment directory, in the order of
// `cluster.peers`.
Result<std::vector<config::Config>> configurations_in(const std::filesystem::path& folder);
Result<std::vector<std::string>> api_addresses_in(const std::filesystem::path& folder);

// Creates or replaces a file that only its owner can read. Returns whether it has changed.
Result<bool> write_private_file(const std::filesystem::path& file, const std::string& content);
Result<bool> copy_private_file(const std::filesystem::path& from, const std::filesystem::path& to);

}  // namespace mainstay::tool
