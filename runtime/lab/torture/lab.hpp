// A Lab is a temporary cluster of real mainstayd processes that is prepared for fault injection.
// Where permitted, each node runs on its own simulated host (see namespaces.hpp and
// packet_switch.hpp). Otherwise, all nodes use the loopback interface. A preloaded library, the
// hook, injects disk and clock faults. One node has a small disk that can be filled.
#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "runtime/base/result.hpp"
#include "runtime/lab/torture/hook/control.hpp"
#include "runtime/lab/torture/namespaces.hpp"
#include "runtime/lab/torture/packet_switch.hpp"
#include "runtime/lab/torture/sites.hpp"
#include "runtime/tool/lab/temporary_cluster.hpp"

namespace mainstay::torture {

// The reasons why certain faults cannot be injected on this machine. An empty string means that
// they can.
struct Abilities {
  std::string no_network;  // Why there are no simulated hosts for network faults.
  std::string no_hook;     // Why disk faults, clock faults and crash images are unavailable.
  std::string no_mount;    // Why a full disk cannot be simulated.
};

struct LabOptions {
  std::filesystem::path directory;
  std::filesystem::path daemon;        // The mainstayd executable.
  std::filesystem::path other_daemon;  // The mainstayd of another release. It may be empty.
  // The library to preload. If it is empty or missing, the nodes run without it.
  std::filesystem::path hook;
  std::uint32_t nodes = 3;
  std::uint64_t seed = 1;
  bool loopback = false;               // Use loopback even if simulated hosts are permitted.
  std::filesystem::path adapters;      // The directory of adapter definitions. It may be empty.
  std::vector<std::string> flags;      // Flags for mainstayd, which override its configuration.
  std::uint32_t log_entries = 20'000;  // The setting storage.snapshot_entries.
  Layout layout = Layout::one_site;
};

class Lab : public tool::TemporaryCluster {
 public:
  // Creates the hosts, certificates and configuration files, but starts no node. The calling
  // process must have only one thread. Fails with `io_error` or `unavailable`.
  static Result<std::unique_ptr<Lab>> make(const LabOptions& options);
  ~Lab();  // Kills all nodes.

  Sites sites() const { return {options_.layout, options_.nodes}; }
  const Abilities& abilities() const { return abilities_; }
  // Returns the IP address at which the nodes can reach this process.
  std::string clients_address() const;
  // The directory of a region's service definitions.
  std::filesystem::path services(std::uint32_t region) const;

  // Starts a node. If `recording` is given, the node's disk writes are recorded in that file.
  Result<void> start(std::uint32_t node, const std::filesystem::path& recording = {});
  // Chooses whether the node's next start uses `other_daemon`. If `other` is true, that option must
  // be set.
  void choose_other(std::uint32_t node, bool other);
  bool runs_other(std::uint32_t node) const { return others_.contains(node); }

  // Returns the shared memory page that controls a node's hook, or null if there is no hook.
  Control* control(std::uint32_t node);
  // Returns null if there are no simulated hosts. In the switch, host n-1 is node n, and host
  // nodes() is this process with its clients.
  PacketSwitch* network() { return switch_.get(); }
  // Returns the node whose disk can be filled, or 0 if there is none.
  std::uint32_t small_disk() const { return small_disk_; }
  // fill_disk() leaves almost no free space on the small disk, and free_disk() restores its space.
  Result<void> fill_disk();
  Result<void> free_disk();
  // Copies the small disk's contents to `data.kept` for later inspection, because that disk
  // disappears with this process. It first kills the node, which would otherwise write during the
  // copy.
  Result<void> keep_small_disk();

 private:
  explicit Lab(const LabOptions& options)
      : TemporaryCluster{options.directory}, options_{options} {}
  Result<void> make_hosts();
  Result<std::vector<tool::TemporaryAddress>> choose_addresses();
  // Creates each node's shared memory page, through which the test controls the node's hook.
  Result<void> make_hook_pages();
  void make_small_disk();
  // Returns the node's zone or region settings as TOML text.
  std::string site_settings(std::uint32_t node) const;

  LabOptions options_;
  Abilities abilities_;
  std::vector<Host> hosts_;
  std::unique_ptr<PacketSwitch> switch_;
  // The hook's shared page of each node, in node order. It is empty if there is no hook.
  std::vector<Control*> controls_;
  std::uint32_t small_disk_ = 0;
  // The nodes that run `other_daemon`, and the nodes that will run it from their next start.
  std::set<std::uint32_t> others_, next_others_;
};

}  // namespace mainstay::torture
