#include "runtime/lab/torture/lab.hpp"

#include <cerrno>
#include <cstdlib>
#include <system_error>

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "runtime/base/assert.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::torture {

namespace fs = std::filesystem;

namespace {

constexpr std::uint16_t api_port = 7400, peer_port = 7401;  // The same on every simulated host.
// The size of the small disk. It is a tmpfs, which uses memory only as it fills.
constexpr std::uint64_t small_disk_bytes = 2ULL << 30U;
// The free space that the small disk still has when the test makes it "full".
constexpr std::uint64_t small_disk_rest = 64ULL << 10U;

// The last byte of the IP address of this process, in which the clients run.
constexpr std::uint32_t clients_host = 100;

Address address_of_host(std::uint32_t node) {
  return address_of(10, 77, 0, static_cast<std::uint8_t>(node));
}

// Creates a file for a Control structure, and maps it as shared memory. The node's hook maps the
// same file, and reads from it which faults to inject.
Result<Control*> map_page(const fs::path& path) {
  const int fd = ::open(path.c_str(), O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
  if (fd < 0) return Failure{sys::system_error("make", path, errno)};
  const bool sized = ::ftruncate(fd, sizeof(Control)) == 0;
  void* page = sized ? ::mmap(nullptr, sizeof(Control), PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0)
                     : MAP_FAILED;
  const int error = errno;
  ::close(fd);
  if (page == MAP_FAILED) return Failure{sys::system_error("map", path, error)};
  return static_cast<Control*>(page);
}

}  // namespace

Result<std::unique_ptr<Lab>> Lab::make(const LabOptions& options) {
  std::unique_ptr<Lab> lab{new Lab{options}};
  // Without simulated hosts, the lab still works on loopback, but cannot inject network faults.
  const auto hosts =
      options.loopback ? fail(Errc::unavailable, "--loopback was specified") : lab->make_hosts();
  if (!hosts) lab->abilities_.no_network = hosts.error().message;
  TRY_ASSIGN(auto addresses, lab->choose_addresses());
  TRY(lab->make_nodes(std::move(addresses)));
  TRY(lab->make_hook_pages());
  if (options.layout == Layout::one_site) lab->make_small_disk();
  for (std::uint32_t node = 1; node <= options.nodes; ++node)
    TRY(lab->configure(node, {lab->sites().cluster_of(node), lab->site_settings(node),
                              options.adapters, options.log_entries}));
  return lab;
}

Lab::~Lab() {
  // The nodes must end before their hosts and their disk disappear.
  for (std::uint32_t node = 1; node <= nodes(); ++node) kill(node);
  for (Control* control : controls_) ::munmap(control, sizeof(Control));
  if (small_disk_ != 0) unmount_memory(data(small_disk_).string());
}

Result<void> Lab::make_hosts() {
  TRY(enter_own_namespaces());
  std::vector<PacketSwitch::Port> ports;
  for (std::uint32_t node = 1; node <= options_.nodes; ++node) {
    TRY_ASSIGN(Host host, Host::make(address_of_host(node)));
    hosts_.push_back(std::move(host));
  }
  TRY_ASSIGN(Host clients, Host::here(address_of_host(clients_host)));
  hosts_.push_back(std::move(clients));
  ports.reserve(hosts_.size());
  for (const Host& host : hosts_) ports.push_back({host.address(), host.device()});
  switch_ = std::make_unique<PacketSwitch>(std::move(ports), options_.seed);
  for (std::uint32_t from = 1; from <= options_.nodes; ++from)
    for (std::uint32_t to = 1; to <= options_.nodes; ++to)
      switch_->set_distance(from - 1, to - 1, sites().delay_between(from, to));
  return {};
}

Result<std::vector<tool::TemporaryAddress>> Lab::choose_addresses() {
  if (!switch_) {
    hosts_.clear();  // A failed make_hosts() may have left some.
    return tool::loopback_addresses(options_.nodes);
  }
  std::vector<tool::TemporaryAddress> addresses;
  addresses.reserve(options_.nodes);
  for (std::uint32_t node = 1; node <= options_.nodes; ++node)
    addresses.push_back({to_text(address_of_host(node)), api_port, peer_port});
  return addresses;
}

Result<void> Lab::make_hook_pages() {
  if (options_.hook.empty() || !fs::exists(options_.hook)) {
    abilities_.no_hook = options_.hook.empty() ? "this build has no fault injection library"
                                               : options_.hook.string() + " is missing";
    return {};
  }
  for (std::uint32_t node = 1; node <= options_.nodes; ++node) {
    TRY_ASSIGN(Control * control, map_page(home(node) / "control"));
    controls_.push_back(control);
  }
  return {};
}

void Lab::make_small_disk() {
  if (!switch_) {
    abilities_.no_mount = abilities_.no_network;  // Mounting needs the same namespaces.
    return;
  }
  const std::uint32_t node = options_.nodes;
  if (const auto mounted = mount_memory(data(node).string(), small_disk_bytes); mounted)
    small_disk_ = node;
  else
    abilities_.no_mount = mounted.error().message;
}

std::string Lab::clients_address() const {
  return switch_ ? to_text(address_of_host(clients_host)) : "127.0.0.1";
}

fs::path Lab::services(std::uint32_t region) const {
  return options_.directory / "regions" / region_name(region);
}

// Returns the zone or region settings. The text is inserted at the end of the section [node].
std::string Lab::site_settings(std::uint32_t node) const {
  const std::uint32_t site = sites().site_of(node);
  if (options_.layout == Layout::zones)
    return fmt::format("zone = \"{}\"\npriority = {}\n", sites().name_of(site),
                       sites().priority_of(node));
  if (options_.layout == Layout::regions)
    return fmt::format("[services]\ndirectory = \"{}\"\n", services(site).string());
  return {};
}

Result<void> Lab::start(std::uint32_t node, const fs::path& recording) {
  const bool other = next_others_.contains(node);
  const fs::path& daemon = other ? options_.other_daemon : options_.daemon;
  sys::Command command = command_of(node, daemon, options_.flags);
  if (switch_) command.network_namespace = hosts_.at(node - 1).network_namespace();
  if (!controls_.empty()) {
    // LD_PRELOAD cannot hold a path with spaces, but LD_LIBRARY_PATH can.
    std::string directories = options_.hook.parent_path().string();
    if (const char* own = std::getenv("LD_LIBRARY_PATH"); own != nullptr && *own != '\0')
      directories.append(":").append(own);
    command.variables["LD_PRELOAD"] = options_.hook.filename().string();
    command.variables["LD_LIBRARY_PATH"] = directories;
    command.variables[control_variable] = (home(node) / "control").string();
    command.variables[data_variable] = data(node).string();
    if (!recording.empty()) command.variables[record_variable] = recording.string();
    controls_.at(node - 1)->recorded = 0;
  }
  TRY(launch(node, command));
  others_.erase(node);
  if (other) others_.insert(node);
  return {};
}

void Lab::choose_other(std::uint32_t node, bool other) {
  ASSERT(!other || !options_.other_daemon.empty());
  next_others_.erase(node);
  if (other) next_others_.insert(node);
}

Control* Lab::control(std::uint32_t node) {
  return controls_.empty() ? nullptr : controls_.at(node - 1);
}

Result<void> Lab::fill_disk() {
  ASSERT(small_disk_ != 0);
  struct statvfs status {};
  if (::statvfs(data(small_disk_).c_str(), &status) != 0)
    return Failure{sys::system_error("get the status of", data(small_disk_), errno)};
  const std::uint64_t used = (status.f_blocks - status.f_bfree) * status.f_frsize;
  // The disk is "filled" by shrinking the tmpfs to little more than its contents.
  return resize_memory(data(small_disk_).string(), used + small_disk_rest);
}

Result<void> Lab::free_disk() {
  ASSERT(small_disk_ != 0);
  return resize_memory(data(small_disk_).string(), small_disk_bytes);
}

Result<void> Lab::keep_small_disk() {
  if (small_disk_ == 0) return {};
  kill(small_disk_);
  std::error_code error;
  fs::copy(data(small_disk_), home(small_disk_) / "data.kept", fs::copy_options::recursive, error);
  if (error)
    return fail(Errc::io_error,
                "cannot copy the node's data from the small disk that the test uses to simulate a "
                "full disk: " +
                    error.message());
  return {};
}

}  // namespace mainstay::torture
