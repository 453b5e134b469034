// A cluster of real mainstayd processes on this machine, which keeps all its files in one
// directory. `mainstay drill site` restores a backup into one, and torture builds its Lab on one.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "runtime/base/config/values.hpp"
#include "runtime/base/result.hpp"
#include "runtime/sys/process.hpp"

namespace mainstay::tool {

// Where a node listens.
struct TemporaryAddress {
  std::string host;
  std::uint16_t api_port = 0, peer_port = 0;
};

// Returns an address with free loopback ports for each node. Fails with `unavailable`.
Result<std::vector<TemporaryAddress>> loopback_addresses(std::uint32_t nodes);

// The parts of a node's configuration that the cluster's user chooses.
struct TemporarySettings {
  std::vector<std::uint32_t> members = {};  // The nodes of its cluster. If empty, these are all.
  std::string site = {};                    // TOML text that follows the settings of [node].
  std::filesystem::path adapters = {};      // The directory of adapter definitions, or empty.
  std::uint32_t log_entries = 20'000;       // The setting storage.snapshot_entries.
};

// The nodes are numbered from 1 to nodes(), and the destructor kills them. Any thread may call the
// const functions. Only one thread may call the others, and it must outlive the cluster (see
// sys/process.hpp).
class TemporaryCluster {
 public:
  explicit TemporaryCluster(std::filesystem::path directory) : directory_{std::move(directory)} {}

  // Gives the cluster one node for each address, and creates their data directories and
  // certificates. Call it once, before anything else. Fails with `io_error`.
  Result<void> make_nodes(std::vector<TemporaryAddress> addresses);
  // Writes the node's configuration file. Fails with `io_error`.
  Result<void> configure(std::uint32_t node, const TemporarySettings& settings = {}) const;

  std::uint32_t nodes() const { return static_cast<std::uint32_t>(addresses_.size()); }
  config::Endpoint endpoint(std::uint32_t node) const;
  std::vector<config::Endpoint> endpoints(const std::vector<std::uint32_t>& chosen) const;
  // Returns the directory with the node's configuration, log file and data directory.
  std::filesystem::path home(std::uint32_t node) const;
  std::filesystem::path data(std::uint32_t node) const { return home(node) / "data"; }
  std::filesystem::path configuration(std::uint32_t node) const {
    return home(node) / "mainstayd.toml";
  }

  // Returns the command that runs the node with this daemon. The flags override its configuration.
  sys::Command command_of(std::uint32_t node, const std::filesystem::path& daemon,
                          const std::vector<std::string>& flags) const;
  // Starts the node's process, which replaces any that it had.
  Result<void> launch(std::uint32_t node, const sys::Command& command);
  sys::Process* process(std::uint32_t node);  // Returns null if the node is not running.
  void kill(std::uint32_t node) { processes_.erase(node); }
  // If the node has exited by itself, returns its exit code. Each exit is reported only once.
  std::optional<int> take_end(std::uint32_t node);

 private:
  std::filesystem::path directory_;
  std::vector<TemporaryAddress> addresses_;
  std::map<std::uint32_t, sys::Process> processes_;
};

}  // namespace mainstay::tool
