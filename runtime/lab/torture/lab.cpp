#include "runtime/lab/torture/lab.hpp"

#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <system_error>

#include <fcntl.h>
#include <fmt/format.h>
#include <netinet/in.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "runtime/base/assert.hpp"
#include "runtime/net/tls/certificates.hpp"
#include "runtime/sys/clock.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::torture {

namespace fs = std::filesystem;

namespace {

constexpr const char* cluster_name = "torture";
constexpr std::uint16_t api_port = 7400, peer_port = 7401;  // The same on every simulated host.
// The size of the small disk. It is a tmpfs, which uses memory only as it fills.
constexpr std::uint64_t small_disk_bytes = 2ULL << 30U;
// The free space that the small disk still has when the test makes it "full".
constexpr std::uint64_t small_disk_rest = 64ULL << 10U;
// The nodes' setting `storage.free_min`.
constexpr std::uint64_t free_bytes_min = 16ULL << 20U;

// The last byte of the IP address of this process, in which the clients run.
constexpr std::uint32_t clients_host = 100;

Address address_of_host(std::uint32_t node) {
  return address_of(10, 77, 0, static_cast<std::uint8_t>(node));
}

// Returns loopback ports that are free at the moment.
Result<std::vector<std::uint16_t>> free_ports(std::size_t count) {
  std::vector<std::uint16_t> ports;
  // All sockets stay open until the end, so that the kernel cannot return a port twice.
  std::vector<int> held;
  for (std::size_t i = 0; i < count; ++i) {
    const int fd = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof address;
    held.push_back(fd);
    if (::bind(fd, reinterpret_cast<sockaddr*>(&address), size) != 0 ||
        ::getsockname(fd, reinterpret_cast<sockaddr*>(&address), &size) != 0)
      break;
    ports.push_back(ntohs(address.sin_port));
  }
  for (const int fd : held) ::close(fd);
  if (ports.size() < count)
    return fail(Errc::unavailable, "there are no free ports on the loopback interface");
  return ports;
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
  std::error_code error;
  for (std::uint32_t node = 1; node <= options.nodes; ++node) {
    fs::create_directories(lab->data(node), error);
    if (error) return fail(Errc::io_error, lab->data(node).string() + ": " + error.message());
  }
  // Without simulated hosts, the lab still works on loopback, but cannot inject network faults.
  const auto hosts =
      options.loopback ? fail(Errc::unavailable, "--loopback was specified") : lab->make_hosts();
  if (!hosts) lab->abilities_.no_network = hosts.error().message;
  TRY(lab->choose_ports());
  TRY(lab->make_certificates());
  TRY(lab->make_hook_pages());
  if (options.layout == Layout::one_site) lab->make_small_disk();
  for (std::uint32_t node = 1; node <= options.nodes; ++node) TRY(lab->write_configuration(node));
  return lab;
}

Lab::~Lab() {
  processes_.clear();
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

Result<void> Lab::choose_ports() {
  if (switch_) {
    api_ports_.assign(options_.nodes, api_port);
    peer_ports_.assign(options_.nodes, peer_port);
    return {};
  }
  // Discard any hosts that a failed make_hosts() has left.
  hosts_.clear();
  TRY_ASSIGN(const auto ports, free_ports(2 * std::size_t{options_.nodes}));
  api_ports_.assign(ports.begin(), ports.begin() + options_.nodes);
  peer_ports_.assign(ports.begin() + options_.nodes, ports.end());
  return {};
}

Result<void> Lab::make_certificates() {
  const fs::path directory = options_.directory / "certs";
  // The certificates are backdated, so that they stay valid when a clock is wrong by years.
  const WallTime now = sys::system_clock().wall() - std::chrono::days{4 * 365};
  TRY(tls::make_authority(directory, cluster_name, now));
  for (std::uint32_t node = 1; node <= options_.nodes; ++node)
    TRY(tls::make_node_certificate(directory,
                                   {cluster_name, NodeId{static_cast<std::uint16_t>(node)}},
                                   {address(node)}, now, tls::authority_days));
  return {};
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
  return address(clients_host);
}

std::string Lab::address(std::uint32_t node) const {
  return switch_ ? to_text(address_of_host(node)) : "127.0.0.1";
}

config::Endpoint Lab::endpoint(std::uint32_t node) const {
  return {address(node), api_ports_.at(node - 1)};
}

std::vector<config::Endpoint> Lab::endpoints(const std::vector<std::uint32_t>& nodes) const {
  std::vector<config::Endpoint> found;
  found.reserve(nodes.size());
  for (const std::uint32_t node : nodes) found.push_back(endpoint(node));
  return found;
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

fs::path Lab::home(std::uint32_t node) const {
  return options_.directory / fmt::format("node{}", node);
}

Result<void> Lab::write_configuration(std::uint32_t node) const {
  const fs::path certificates = options_.directory / "certs";
  const NodeId id{static_cast<std::uint16_t>(node)};
  std::string text = fmt::format(
      "[node]\nid = {}\n{}[data]\ndirectory = \"{}\"\n[storage]\nfree_min = \"{}B\"\n"
      "scrub_every = \"20s\"\nsnapshot_entries = {}\n[auth]\nenabled = false\n"
      "[peer]\nlisten = \"{}:{}\"\n[api]\nlisten = \"{}\"\n"
      "[tls]\nca = \"{}\"\ncertificate = \"{}\"\nkey = \"{}\"\n",
      node, site_settings(node), data(node).string(), free_bytes_min, options_.log_entries,
      address(node), peer_ports_.at(node - 1), to_string(endpoint(node)),
      tls::authority_file(certificates).string(),
      tls::node_certificate_file(certificates, id).string(),
      tls::node_key_file(certificates, id).string());
  if (!options_.adapters.empty())
    text += fmt::format("[adapters]\ndirectory = \"{}\"\n", options_.adapters.string());
  text += fmt::format("[cluster]\nname = \"{}\"\n", cluster_name);
  for (const std::uint32_t peer : sites().cluster_of(node))
    text += fmt::format("[[cluster.peers]]\nid = {}\npeer = \"{}:{}\"\napi = \"{}\"\n", peer,
                        address(peer), peer_ports_.at(peer - 1), to_string(endpoint(peer)));
  return sys::write_file_durably(configuration(node), text);
}

Result<void> Lab::start(std::uint32_t node, const fs::path& recording) {
  const bool other = next_others_.contains(node);
  const fs::path& daemon = other ? options_.other_daemon : options_.daemon;
  Command command{{daemon.string(), "--config", configuration(node).string()}};
  command.words.insert(command.words.end(), options_.flags.begin(), options_.flags.end());
  command.output = (home(node) / "mainstayd.log").string();
  if (switch_) command.network_namespace = hosts_.at(node - 1).network_namespace();
  if (!controls_.empty()) {
    // LD_PRELOAD cannot hold a path with spaces, but LD_LIBRARY_PATH can.
    std::string directories = options_.hook.parent_path().string();
    if (const char* own = std::getenv("LD_LIBRARY_PATH"); own != nullptr && *own != '\0')
      directories.append(":").append(own);
    command.variables = {{"LD_PRELOAD", options_.hook.filename().string()},
                         {"LD_LIBRARY_PATH", directories},
                         {control_variable, (home(node) / "control").string()},
                         {data_variable, data(node).string()}};
    if (!recording.empty()) command.variables[record_variable] = recording.string();
    controls_.at(node - 1)->recorded = 0;
  }
  // The nodes may have addresses in a private network namespace. The variable also suits an earlier
  // release, which would reject the setting in its file.
  command.variables["MAINSTAY_API_PLAIN_HTTP"] = "true";
  TRY_ASSIGN(Process process, Process::start(command));
  processes_.erase(node);
  processes_.emplace(node, std::move(process));
  others_.erase(node);
  if (other) others_.insert(node);
  return {};
}

void Lab::choose_other(std::uint32_t node, bool other) {
  ASSERT(!other || !options_.other_daemon.empty());
  next_others_.erase(node);
  if (other) next_others_.insert(node);
}

Process* Lab::process(std::uint32_t node) {
  const auto at = processes_.find(node);
  return at == processes_.end() ? nullptr : &at->second;
}

void Lab::kill(std::uint32_t node) {
  processes_.erase(node);
}

std::optional<int> Lab::take_end(std::uint32_t node) {
  const auto at = processes_.find(node);
  if (at == processes_.end()) return std::nullopt;
  const auto ended = at->second.ended();
  if (ended) processes_.erase(at);
  return ended;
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
