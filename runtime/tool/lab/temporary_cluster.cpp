#include "runtime/tool/lab/temporary_cluster.hpp"

#include <algorithm>
#include <chrono>
#include <system_error>

#include <fmt/format.h>

#include "runtime/net/tls/certificates.hpp"
#include "runtime/sys/clock.hpp"
#include "runtime/sys/file.hpp"
#include "runtime/sys/free_ports.hpp"

namespace mainstay::tool {

namespace fs = std::filesystem;

namespace {

constexpr const char* temporary_cluster_name = "torture";
// The nodes' setting `storage.free_min`.
constexpr std::uint64_t temporary_free_bytes_min = 16ULL << 20U;

}  // namespace

Result<std::vector<TemporaryAddress>> loopback_addresses(std::uint32_t nodes) {
  TRY_ASSIGN(const auto ports, sys::free_ports(2 * std::size_t{nodes}));
  std::vector<TemporaryAddress> addresses;
  addresses.reserve(nodes);
  for (std::size_t i = 0; i < nodes; ++i)
    addresses.push_back({"127.0.0.1", ports[i], ports[nodes + i]});
  return addresses;
}

Result<void> TemporaryCluster::make_nodes(std::vector<TemporaryAddress> addresses) {
  addresses_ = std::move(addresses);
  std::error_code error;
  for (std::uint32_t node = 1; node <= nodes(); ++node) {
    fs::create_directories(data(node), error);
    if (error) return fail(Errc::io_error, data(node).string() + ": " + error.message());
  }
  const fs::path certificates = directory_ / "certs";
  // The certificates are backdated, so that they stay valid when a clock is wrong by years.
  const WallTime now = sys::system_clock().wall() - std::chrono::days{4 * 365};
  TRY(tls::make_authority(certificates, temporary_cluster_name, now));
  for (std::uint32_t node = 1; node <= nodes(); ++node) {
    const NodeId id{static_cast<std::uint16_t>(node)};
    TRY(tls::make_node_certificate(certificates, {temporary_cluster_name, id},
                                   {addresses_.at(node - 1).host}, now, tls::authority_days));
  }
  return {};
}

Result<void> TemporaryCluster::configure(std::uint32_t node,
                                         const TemporarySettings& settings) const {
  const fs::path certificates = directory_ / "certs";
  const NodeId id{static_cast<std::uint16_t>(node)};
  const TemporaryAddress& own = addresses_.at(node - 1);
  std::string toml = fmt::format(
      "[node]\nid = {}\n{}[data]\ndirectory = \"{}\"\n[storage]\nfree_min = \"{}B\"\n"
      "scrub_every = \"20s\"\nsnapshot_entries = {}\n[auth]\nenabled = false\n"
      "[peer]\nlisten = \"{}:{}\"\n[api]\nlisten = \"{}\"\n"
      "[tls]\nca = \"{}\"\ncertificate = \"{}\"\nkey = \"{}\"\n",
      node, settings.site, data(node).string(), temporary_free_bytes_min, settings.log_entries,
      own.host, own.peer_port, to_string(endpoint(node)),
      tls::authority_file(certificates).string(),
      tls::node_certificate_file(certificates, id).string(),
      tls::node_key_file(certificates, id).string());
  if (!settings.adapters.empty())
    toml += fmt::format("[adapters]\ndirectory = \"{}\"\n", settings.adapters.string());
  toml += fmt::format("[cluster]\nname = \"{}\"\n", temporary_cluster_name);
  for (std::uint32_t peer = 1; peer <= nodes(); ++peer) {
    if (!settings.members.empty() && std::ranges::count(settings.members, peer) == 0) continue;
    const TemporaryAddress& other = addresses_.at(peer - 1);
    toml += fmt::format("[[cluster.peers]]\nid = {}\npeer = \"{}:{}\"\napi = \"{}\"\n", peer,
                        other.host, other.peer_port, to_string(endpoint(peer)));
  }
  return sys::write_file_durably(configuration(node), toml);
}

config::Endpoint TemporaryCluster::endpoint(std::uint32_t node) const {
  const TemporaryAddress& own = addresses_.at(node - 1);
  return {own.host, own.api_port};
}

std::vector<config::Endpoint> TemporaryCluster::endpoints(
    const std::vector<std::uint32_t>& chosen) const {
  std::vector<config::Endpoint> found;
  found.reserve(chosen.size());
  for (const std::uint32_t node : chosen) found.push_back(endpoint(node));
  return found;
}

fs::path TemporaryCluster::home(std::uint32_t node) const {
  return directory_ / fmt::format("node{}", node);
}

sys::Command TemporaryCluster::command_of(std::uint32_t node, const fs::path& daemon,
                                          const std::vector<std::string>& flags) const {
  sys::Command command{{daemon.string(), "--config", configuration(node).string()}};
  command.words.insert(command.words.end(), flags.begin(), flags.end());
  command.output = (home(node) / "mainstayd.log").string();
  // The nodes may have addresses in a private network namespace. The variable also suits an earlier
  // release, which would reject the setting in its file.
  command.variables["MAINSTAY_API_PLAIN_HTTP"] = "true";
  return command;
}

Result<void> TemporaryCluster::launch(std::uint32_t node, const sys::Command& command) {
  TRY_ASSIGN(sys::Process started, sys::Process::start(command));
  processes_.erase(node);
  processes_.emplace(node, std::move(started));
  return {};
}

sys::Process* TemporaryCluster::process(std::uint32_t node) {
  const auto at = processes_.find(node);
  return at == processes_.end() ? nullptr : &at->second;
}

std::optional<int> TemporaryCluster::take_end(std::uint32_t node) {
  const auto at = processes_.find(node);
  if (at == processes_.end()) return std::nullopt;
  const auto ended = at->second.ended();
  if (ended) processes_.erase(at);
  return ended;
}

}  // namespace mainstay::tool
