#include "runtime/tool/deploy/deploy_folder.hpp"

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <functional>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "runtime/net/tls/certificates.hpp"
#include "runtime/net/tls/digest.hpp"
#include "runtime/sys/file.hpp"
#include "runtime/sys/links.hpp"
#include "runtime/sys/new_file.hpp"
#include "runtime/tool/configuration.hpp"
#include "runtime/tool/deploy/deploy_files.hpp"
#include "runtime/tool/deploy/toml_edit.hpp"

namespace mainstay::tool {

namespace {

namespace fs = std::filesystem;

constexpr std::size_t hosts_min = 3;
constexpr std::uint16_t api_port = 7400, peer_port = 7401;
constexpr std::size_t token_bytes_max = 4096;

bool is_login(const std::string& login) {
  return !login.empty() && login.front() != '-' &&
         std::all_of(login.begin(), login.end(), [](unsigned char c) {
           return std::isalnum(c) != 0 ||
                  std::string_view{".-_:@"}.find(static_cast<char>(c)) != std::string_view::npos;
         });
}

std::string at_port(const DeployHost& host, std::uint16_t port) {
  return to_string(config::Endpoint{host.address, port});
}

std::string bootstrap_hash_of(const std::string& token) {
  return "sha256:" + tls::sha256_hex(token);
}

// Returns the default node-N.toml for `host`. With an empty `token`, it has no bootstrap token.
std::string configuration_text(const std::string& cluster, const std::vector<DeployHost>& hosts,
                               const DeployHost& host, const std::string& token) {
  std::string peers;
  for (const DeployHost& each : hosts)
    peers += fmt::format("  {{id = {}, peer = \"{}\", api = \"{}\"}},\n", to_string(each.node),
                         at_port(each, peer_port), at_port(each, api_port));
  const char* everywhere = host.address.find(':') == std::string::npos ? "0.0.0.0" : "[::]";
  return fmt::format(
      R"([node]
id = {0}

[cluster]
name = "{1}"
peers = [
{2}]

[peer]
listen = "{3}:{4}"

[api]
listen = "{3}:{5}"
tls_certificate = "/etc/mainstay/api.pem"
tls_key = "/etc/mainstay/api.key"

[auth]
{6}
[tls]
ca = "/etc/mainstay/ca.pem"
certificate = "/etc/mainstay/node-{0}.pem"
key = "/etc/mainstay/node-{0}.key"
)",
      to_string(host.node), cluster, peers, everywhere, peer_port, api_port,
      token.empty() ? "" : "bootstrap_token_hash = \"" + bootstrap_hash_of(token) + "\"\n");
}

std::string configuration_name(NodeId node) {
  return "node-" + to_string(node) + ".toml";
}

// Copies the settings on which the existing nodes agree to `file`, the configuration of an added
// node. `others` holds the parsed configurations of the existing nodes.
//
// The added node thus inherits the bootstrap token's hash, or has none if the others have none. The
// hash is not computed from the file `token`, because the administrator may have stored an ordinary
// admin token there. As a bootstrap token, that token could not be revoked through the API.
Result<void> inherit_settings(const fs::path& file, const std::vector<json::Value>& others) {
  if (others.empty()) return {};
  for (const json::Member& section : others.front().members()) {
    if (section.first == "node" || !section.second.is(json::Type::object)) continue;
    json::Object shared;
    for (const json::Member& option : section.second.members()) {
      const std::string at = fmt::format("/{}/{}", section.first, option.first);
      // Settings that are specific to a node are not copied. With only one existing node, it is
      // unknown whether all nodes share its listen address, so that address is not copied either.
      const bool is_own = at == "/tls/certificate" || at == "/tls/key" ||
                          at.ends_with("advertise") ||
                          (at.ends_with("listen") && others.size() == 1);
      const auto agrees = [&](const json::Value& other) {
        const json::Value* value = json::find(other, at);
        return value != nullptr && *value == option.second;
      };
      if (!is_own && std::ranges::all_of(others, agrees)) shared.push_back(option);
    }
    TRY(set_toml_options(file, section.first, shared));
  }
  return {};
}

// Returns true if the configuration lists exactly these nodes and hosts. Ports and other settings
// are ignored, because the administrator may have changed them.
bool is_for(const config::Config& configuration, const std::vector<DeployHost>& hosts) {
  return std::equal(configuration.cluster_peers.begin(), configuration.cluster_peers.end(),
                    hosts.begin(), hosts.end(),
                    [](const config::Peer& peer, const DeployHost& host) {
                      const auto at = config::parse_endpoint(peer.peer_address);
                      return peer.id == host.node && at && at->host == host.address;
                    });
}

Result<std::string> token_in(const fs::path& folder) {
  TRY_ASSIGN(std::string token, sys::read_text_file(folder / "token", token_bytes_max));
  token.erase(std::min(token.find_last_not_of(" \r\n") + 1, token.size()));
  return token;
}

Result<void> copy_file_to(const fs::path& from, const fs::path& to) {
  TRY_ASSIGN(const sys::HeldPath source, sys::HeldPath::of(from));
  TRY_ASSIGN(const sys::HeldPath target, sys::HeldPath::of_output(to, 0600));
  std::error_code error;
  fs::copy_file(source.path(), target.path(), fs::copy_options::overwrite_existing, error);
  if (error) return Failure{sys::system_error("copy to " + to.string(), from, error.value())};
  return {};
}

// Returns one line "ID API-ADDRESS" for each other node.
Result<std::string> peers_text(const fs::path& folder, NodeId own) {
  TRY_ASSIGN(const config::Config configuration, configuration_in(folder, own));
  std::string text;
  for (const config::Peer& peer : configuration.cluster_peers) {
    if (peer.id == own) continue;
    TRY_ASSIGN(const config::Config other, configuration_in(folder, peer.id));
    text += to_string(peer.id) + " " + other.api_address() + "\n";
  }
  return text;
}

// Replaces the host in each quoted "host:port" of `toml`. The host of the nth peer in `old` becomes
// the nth of `hosts`. All hosts are replaced in one pass, so that no address is replaced twice when
// two nodes swap their hosts.
std::string with_new_hosts(std::string toml, const config::Config& old,
                           const std::vector<DeployHost>& hosts) {
  const auto host_part = [](const std::string& at) { return at.substr(0, at.rfind(':') + 1); };
  for (std::size_t at = 0; (at = toml.find_first_of("\"'", at)) != std::string::npos; ++at)
    for (std::size_t node = 0; node < hosts.size(); ++node) {
      const std::string before = host_part(old.cluster_peers[node].peer_address);
      if (toml.compare(at + 1, before.size(), before) != 0) continue;
      toml.replace(at + 1, before.size(), host_part(at_port(hosts[node], peer_port)));
      break;
    }
  return toml;
}

struct DefinitionDirectory {
  std::string name;  // The name of both the subdirectory and the configuration's section.
  // The path relative to /etc/mainstay, or empty if the setting names no directory below it.
  fs::path target;
};

// Returns the directories of definitions that exist in the deployment directory.
std::vector<DefinitionDirectory> definition_directories(const fs::path& folder,
                                                        const config::Config& configuration) {
  std::vector<DefinitionDirectory> found;
  for (const auto& [name, setting] : {std::pair{"services", configuration.services_directory},
                                      std::pair{"adapters", configuration.adapters_directory}}) {
    std::error_code error;
    if (!fs::is_directory(folder / name, error)) continue;
    const fs::path target =
        fs::path{setting}.lexically_normal().lexically_relative("/etc/mainstay");
    // A directory outside /etc/mainstay gives a relative path that starts with "..".
    const bool inside = !target.empty() && !target.string().starts_with('.');
    found.push_back({name, inside ? target : fs::path{}});
  }
  return found;
}

}  // namespace

// Symbolic links are replaced by the files that they point to, because those files do not exist on
// the host.
Result<void> copy_definitions(const fs::path& from, const fs::path& to) {
  TRY(sys::make_directory(to));
  std::error_code error;
  for (fs::directory_iterator at{from, error}, end; !error && at != end; at.increment(error)) {
    const std::string name = at->path().filename();
    if (name.starts_with('.') || name.ends_with('~') || name == "__pycache__") continue;
    if (name.find('\n') != std::string::npos || name.ends_with(' '))
      return fail(Errc::invalid_argument, "cannot deploy '" + at->path().string() +
                                              "', because its name contains a line break or ends "
                                              "with a space. Rename the file");
    std::error_code unknown;
    TRY(at->is_directory(unknown) ? copy_definitions(at->path(), to / name)
                                  : copy_file_to(at->path(), to / name));
  }
  if (error) return Failure{sys::system_error("list", from, error.value())};
  return {};
}

Result<DeployHost> host_of(const std::string& login, NodeId node) {
  // Without an '@', find() returns npos, and npos + 1 is 0, so the whole login is the address.
  const std::string address = login.substr(login.find('@') + 1);
  if (!is_login(login) || address.empty())
    return fail(
        Errc::invalid_argument,
        "'" + login + "' is not a valid host. Give a host name, an IP address or user@host");
  return DeployHost{node, login, address};
}

Result<std::vector<DeployHost>> hosts_of(const std::vector<std::string>& logins) {
  std::vector<DeployHost> hosts;
  std::set<std::string> addresses;
  for (const std::string& login : logins) {
    TRY_ASSIGN(DeployHost host, host_of(login, NodeId{hosts.size() + 1}));
    if (!addresses.insert(host.address).second)
      return fail(Errc::invalid_argument,
                  host.address + " is listed twice. Each node needs its own host");
    hosts.push_back(std::move(host));
  }
  if (hosts.size() < hosts_min)
    return fail(Errc::invalid_argument,
                "a cluster needs at least three hosts to survive the failure of one node. Use "
                "--hosts a,b,c");
  return hosts;
}

// The function first reads the existing node-N.toml files. They must list the same hosts, and their
// cluster name overrides `cluster`. It then creates the missing files in this order: the CA, the
// node certificates, the API certificate, the token and the configurations. A configuration is
// written under a temporary name, and renamed when it is complete.
Result<std::vector<std::string>> complete_folder(const Run& run, const fs::path& folder,
                                                 const std::string& cluster,
                                                 const std::vector<DeployHost>& hosts) {
  std::string known_name = cluster;
  std::vector<json::Value> others;
  for (const DeployHost& host : hosts) {
    const std::string name = configuration_name(host.node);
    if (!fs::exists(folder / name)) continue;
    TRY_ASSIGN(const config::Config configuration, configuration_in(folder, host.node));
    if (!is_for(configuration, hosts))
      return fail(
          Errc::conflict,
          (folder / name).string() +
              " belongs to an existing cluster whose hosts do not match --hosts. To add or "
              "remove nodes of that cluster, use `mainstay member`. To move a node, follow 'Change "
              "the address of a node' in docs/operations.md. To rebuild the cluster on as many new "
              "hosts, use --restore or --join. To create a new cluster, choose another directory "
              "with --directory or --output");
    known_name = configuration.cluster_name;
    TRY_ASSIGN(json::Value settings, read_toml_file(folder / name));
    others.push_back(std::move(settings));
  }
  std::vector<std::string> made;
  // Calls `make` to create the file `name`, unless the file exists.
  const auto complete = [&](const std::string& name,
                            const std::function<Result<void>()>& make) -> Result<void> {
    if (fs::exists(folder / name)) return {};
    TRY(make());
    made.push_back(name);
    return {};
  };
  const WallTime now = run.world.clock.wall();
  TRY(complete("ca.pem", [&] { return tls::make_authority(folder, known_name, now); }));
  std::vector<std::string> api_hosts{"localhost", "127.0.0.1"};
  for (const DeployHost& host : hosts) {
    api_hosts.push_back(host.address);
    TRY(complete(tls::node_certificate_file(folder, host.node).filename(), [&] {
      return tls::make_node_certificate(folder, {known_name, host.node}, {host.address}, now);
    }));
  }
  TRY(complete("api.pem",
               [&] { return tls::make_api_certificate(folder, "api", api_hosts, now); }));
  TRY(complete("token",
               [&] { return sys::write_new_file(folder / "token", new_token(run) + "\n", 0600); }));
  TRY_ASSIGN(const std::string token, token_in(folder));
  for (const DeployHost& host : hosts) {
    const std::string name = configuration_name(host.node);
    const fs::path draft = folder / (name + ".new");
    TRY(complete(name, [&]() -> Result<void> {
      TRY(sys::remove_durably(draft));
      TRY(sys::write_new_file(
          draft, configuration_text(known_name, hosts, host, others.empty() ? token : ""), 0644));
      TRY(inherit_settings(draft, others));
      return sys::rename_durably(draft, folder / name);
    }));
  }
  return made;
}

Result<std::vector<std::string>> move_folder_to(const fs::path& folder,
                                                const std::vector<DeployHost>& hosts) {
  std::vector<std::string> changed;
  for (const DeployHost& host : hosts) {
    const std::string name = configuration_name(host.node);
    if (!fs::exists(folder / name)) continue;
    TRY_ASSIGN(const config::Config old, configuration_in(folder, host.node));
    if (is_for(old, hosts) || old.cluster_peers.size() != hosts.size()) continue;
    for (const fs::path& file :
         {folder / "api.key", folder / "api.pem", tls::node_key_file(folder, host.node),
          tls::node_certificate_file(folder, host.node)})
      if (fs::exists(file)) TRY(sys::rename_durably(file, file.string() + ".replaced"));
    TRY_ASSIGN(const std::string toml, read_optional_text(folder / name));
    TRY(sys::write_file_durably(folder / name, with_new_hosts(toml, old, hosts)));
    changed.push_back(name);
  }
  return changed;
}

// The new token waits in "token.new" until all configurations have its hash, so that a repeated
// command can finish an interrupted change.
Result<void> retire_bootstrap_token(const Run& run, const fs::path& folder,
                                    const std::vector<DeployHost>& hosts) {
  TRY_ASSIGN(const config::Config first, configuration_in(folder, hosts.front().node));
  if (first.auth_bootstrap_token_hash.empty()) return {};
  TRY_ASSIGN(const std::string own, token_in(folder));
  const fs::path file = folder / "token", draft = folder / "token.new";
  const bool is_replaced =
      fs::exists(draft) || first.auth_bootstrap_token_hash == bootstrap_hash_of(own);
  const std::string token = new_token(run);
  if (is_replaced) {
    TRY(sys::remove_durably(draft));
    TRY(sys::write_new_file(draft, token + "\n", 0600));
  }
  for (const DeployHost& host : hosts)
    TRY(set_toml_options(
        folder / configuration_name(host.node), "auth",
        {{"bootstrap_token_hash", text(is_replaced ? bootstrap_hash_of(token) : "")}}));
  if (is_replaced) TRY(sys::rename_durably(draft, file));
  print_notice(run, fmt::format("the previous bootstrap token no longer works. Use the {} in {}",
                                is_replaced ? "new one" : "admin token", file.string()));
  return {};
}

Result<config::Config> configuration_in(const fs::path& folder, NodeId node) {
  return read_configuration(folder / configuration_name(node), {});
}

Result<config::Config> first_configuration_in(const fs::path& folder) {
  std::set<std::uint64_t> ids;
  std::error_code error;
  for (fs::directory_iterator at{folder, error}, end; !error && at != end; at.increment(error)) {
    const std::string name = at->path().filename();
    const std::uint64_t id = std::strtoull(name.substr(name.find('-') + 1).c_str(), nullptr, 10);
    if (name == configuration_name(NodeId{id})) ids.insert(id);
  }
  for (const std::uint64_t id : ids) {
    // A node counts as removed if the configuration of one of its peers no longer lists it.
    auto own = configuration_in(folder, NodeId{id});
    const auto has_removed_it = [&](const config::Peer& peer) {
      const auto other = configuration_in(folder, peer.id);
      return other && std::ranges::count(other->cluster_peers, NodeId{id}, &config::Peer::id) == 0;
    };
    if (own && std::ranges::none_of(own->cluster_peers, has_removed_it)) return own;
  }
  return configuration_in(folder, NodeId{ids.empty() ? 1 : *ids.begin()});
}

void adopt_node_ids(const fs::path& folder, std::vector<DeployHost>& hosts) {
  const auto first = first_configuration_in(folder);
  if (!first || first->cluster_peers.size() != hosts.size()) return;
  for (std::size_t at = 0; at < hosts.size(); ++at) hosts[at].node = first->cluster_peers[at].id;
}

Result<void> pack(const fs::path& folder, const DeployHost& host,
                  const std::vector<fs::path>& packages, bool named_only, const fs::path& parcel) {
  const fs::path settings = parcel / "etc";
  // With --output, each host's directory of files (`parcel`) stays in the deployment directory for
  // Ansible, so it may still hold the files of an earlier run.
  for (const fs::path& earlier : {settings, parcel / "packages"}) TRY(sys::remove_durably(earlier));
  TRY(sys::make_directory(settings));
  TRY_ASSIGN(const std::string peers, peers_text(folder, host.node));
  TRY(sys::write_file_durably(parcel / "peers", peers));
  TRY(sys::write_file_durably(parcel / "host.sh", host_script()));
  TRY(sys::write_file_durably(parcel / "edits.sh", edits_script()));
  TRY(sys::write_file_durably(parcel / "data.sh", data_script()));
  for (const fs::path& file :
       {tls::authority_file(folder), folder / "api.key", folder / "api.pem",
        tls::node_key_file(folder, host.node), tls::node_certificate_file(folder, host.node)})
    TRY(copy_file_to(file, settings / file.filename()));
  TRY(copy_file_to(folder / configuration_name(host.node), settings / "mainstayd.toml"));
  if (!packages.empty()) TRY(sys::make_directory(parcel / "packages"));
  for (const fs::path& package : packages) {
    const fs::path file = parcel / "packages" / package.filename();
    TRY(named_only ? sys::write_file_durably(file, "") : copy_file_to(package, file));
  }
  return {};
}

Result<void> pack_definitions(const fs::path& folder, const config::Config& configuration,
                              const fs::path& parcel) {
  for (const DefinitionDirectory& directory : definition_directories(folder, configuration))
    if (!directory.target.empty())
      TRY(copy_definitions(folder / directory.name, parcel / "etc" / directory.target));
  return {};
}

std::vector<std::string> definitions_left_out(const fs::path& folder,
                                              const config::Config& configuration) {
  std::vector<std::string> sentences;
  for (const DefinitionDirectory& directory : definition_directories(folder, configuration))
    if (directory.target.empty())
      sentences.push_back(fmt::format(
          "{0} is not copied to node {1}. To copy it, set directory = \"/etc/mainstay/{2}\" in the "
          "[{2}] section of node-{1}.toml",
          (folder / directory.name).string(), configuration.node_id, directory.name));
  return sentences;
}

}  // namespace mainstay::tool
