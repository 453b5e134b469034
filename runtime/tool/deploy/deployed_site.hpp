// The state that `mainstay deploy` keeps about a cluster, in the file deployment.json of its
// deployment directory.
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
  // The deployment directory whose definitions this site shares.
  std::filesystem::path definitions = {};
  bool has_backups = false;           // True once --backup has been given, even if that run failed.
  std::set<std::string> shares = {};  // The backup directories that have been checked.

  // The next three members are set only while a join or a restore is unfinished.
  std::string unfinished = {};  // The options of the unfinished command.
  std::string restored = {};    // The ID of the new cluster.
  // The options of `region add` that keep the old pair's hold, lease and silence times.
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
