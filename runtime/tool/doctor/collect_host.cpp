#include "runtime/tool/doctor/collect_host.hpp"

#include <sstream>

#include <sys/stat.h>

#include "runtime/base/config/toml.hpp"
#include "runtime/cluster/backups.hpp"
#include "runtime/net/tls/certificates.hpp"
#include "runtime/net/tls/stream.hpp"
#include "runtime/sys/clock.hpp"
#include "runtime/sys/file.hpp"
#include "runtime/sys/service_unit.hpp"
#include "runtime/tool/configuration.hpp"
#include "runtime/tool/doctor/data_directory.hpp"
#include "runtime/tool/doctor/processes.hpp"

namespace mainstay::tool::doctor {

namespace {

constexpr std::size_t host_file_bytes_max = 1 << 20;

std::vector<std::string> lines_of(const std::string& text) {
  std::vector<std::string> lines;
  std::istringstream stream{text};
  for (std::string line; std::getline(stream, line);)
    if (!line.empty()) lines.push_back(line);
  return lines;
}

// Checks that a file named in the configuration can be read. If `certificate` is true, also records
// its expiry time.
void read_named(HostSeen& host, const std::string& option, const std::string& path,
                bool certificate) {
  if (path.empty()) return;
  auto content = sys::read_file(path, host_file_bytes_max);
  if (!content) {
    // The last field is true if the cause is a lack of permission.
    host.missing.push_back({option, path, content.error().message, !denial_of(path).empty()});
    return;
  }
  if (!certificate) return;
  const auto info = tls::read_any_certificate(path);
  if (info)
    host.certificates.push_back({option, path,
                                 std::int64_t{std::chrono::duration_cast<std::chrono::seconds>(
                                                  info->not_after.time_since_epoch())
                                                  .count()}});
  else
    host.missing.push_back({option, path, info.error().message});
}

// Checks that the CA, the certificate, the key and the node id belong together, in the same way as
// the node does.
void check_identity(HostSeen& host, const config::Config& config) {
  if (config.tls_certificate.empty() || !host.missing.empty()) return;
  const tls::Identity expected{config.cluster_name, NodeId{config.node_id}};
  const auto loaded =
      tls::Context::load({config.tls_ca, config.tls_certificate, config.tls_key}, expected);
  if (!loaded) host.identity_problem = loaded.error().message;
}

// Returns the files that a node reads, each with the setting that refers to it.
std::vector<std::pair<std::string, std::string>> files_of_node(const config::Config& config) {
  std::vector<std::pair<std::string, std::string>> files{
      {"tls.ca", config.tls_ca},
      {"tls.certificate", config.tls_certificate},
      {"tls.key", config.tls_key},
      {"api.tls_certificate", config.api_tls_certificate},
      {"api.tls_key", config.api_tls_key}};
  for (const auto& [option, directory] :
       {std::pair{"services.directory", config.services_directory},
        std::pair{"adapters.directory", config.adapters_directory}}) {
    files.emplace_back(option, directory);
    std::error_code error;
    for (std::filesystem::directory_iterator at{directory, error}, end; !error && at != end;
         at.increment(error))
      if (at->path().extension() == ".toml") files.emplace_back(option, at->path());
  }
  return files;
}

// Checks file access as the node's user and under its systemd unit, because the doctor may run as
// root, which can access everything.
void check_node_access(HostSeen& host, const std::string& file, const config::Config& config) {
  const auto unit = sys::service_unit_of(file);
  if (unit) host.problems = lines_of(sys::data_directory_obstacle(*unit, config.data_directory));
  auto files = files_of_node(config);
  if (unit) files.emplace_back("--config", file);
  const sys::NodeUser user{unit, config.data_directory};
  // While `user` exists, a root process accesses files as the node's user. An empty name means that
  // the user was not switched.
  if (user.name().empty()) return;
  for (const auto& [option, path] : files)
    if (!denial_of(path).empty())
      host.missing.push_back({option, path,
                              "the node's user " + user.name() +
                                  " cannot read it. Files need the mode 0640 and directories 0750, "
                                  "with the group " +
                                  user.name()});
}

// Records the backup repositories that are on `device`, the disk of the data directory.
void find_local_repositories(HostSeen& host, const config::Config& config, std::uint64_t device) {
  for (const auto& [option, file] : files_of_node(config)) {
    if (option != "services.directory") continue;
    const auto service =
        config::read_table(file, sys::read_file(file, host_file_bytes_max).value_or(""));
    if (!service || text_of(*service, "kind") != cluster::backups::kind) continue;
    const json::Value* settings = service->find("settings");
    const std::string path = settings == nullptr ? "" : text_of(*settings, "repository");
    struct stat status {};
    if (::stat(path.c_str(), &status) == 0 && status.st_dev == device)
      host.repositories_on_data_disk.push_back(path);
  }
}

void check_port(HostSeen& host, const std::string& option, const std::string& address) {
  const auto endpoint = config::parse_endpoint(address);
  if (!endpoint || endpoint->port == 0 || is_free(*endpoint)) return;
  host.taken.push_back({option, address, listener_of(endpoint->port)});
}

// Returns the ID of the node at the configuration's API address, or 0. If the doctor did not query
// that address or was rejected, any process that accepts connections there counts as the configured
// node.
std::uint64_t who_answers(const Evidence& evidence, const config::Config& config) {
  const std::string address = config.api_address();
  for (const NodeSeen& node : evidence.nodes)
    // `barred` says whether the node rejected the token or has an untrusted certificate.
    if (node.barred == Barred::no && (node.address == address || node.address == config.api_listen))
      return node.view ? node.view->self.value : 0;
  auto endpoint = config::parse_endpoint(config.api_listen);
  if (!endpoint) return 0;
  if (endpoint->host == "0.0.0.0" || endpoint->host == "::") endpoint->host = "127.0.0.1";
  return takes_connections(*endpoint) ? config.node_id : 0;
}

}  // namespace

HostSeen inspect_host(const std::string& file, const config::Settings& environment) {
  HostSeen host;
  host.file = file.empty() ? "the environment" : file;
  host.denied = denial_of(file);
  if (!host.denied.empty()) return host;
  auto loaded = read_configuration(file, environment);
  if (!loaded) {
    host.problems = lines_of(loaded.error().message);
    return host;
  }
  const config::Config& config = host.config.emplace(*std::move(loaded));
  read_named(host, "tls.ca", config.tls_ca, true);
  read_named(host, "tls.certificate", config.tls_certificate, true);
  read_named(host, "tls.key", config.tls_key, false);
  read_named(host, "api.tls_certificate", config.api_tls_certificate, true);
  read_named(host, "api.tls_key", config.api_tls_key, false);
  check_identity(host, config);
  check_node_access(host, file, config);
  host.directory = inspect_directory(config.data_directory);
  find_local_repositories(host, config, host.directory->device);
  // The open file limit can be read only from a running node.
  if (host.directory->holder != 0) host.files_max = open_files_max(host.directory->holder);
  // The ports are checked only if the lock shows that the node is not running. Otherwise the
  // listener could be the node itself.
  if (!host.directory->locked && host.directory->denied.empty()) {
    check_port(host, "peer.listen", config.peer_listen);
    check_port(host, "api.listen", config.api_listen);
  }
  return host;
}

std::vector<std::string> configurations_to_examine(const std::vector<std::string>& given,
                                                   const config::Settings& environment) {
  if (!given.empty() || !configures_node(environment)) return given;
  return {configuration_file("", environment)};
}

void note_who_answers(Evidence& evidence) {
  for (HostSeen& host : evidence.hosts)
    if (host.config && host.directory &&
        (host.directory->locked || !host.directory->denied.empty()))
      host.answers = who_answers(evidence, *host.config);
}

HostSeen inspect_data(const std::string& data_directory) {
  HostSeen host;
  host.file = data_directory;
  host.directory = inspect_directory(data_directory);
  if (!host.directory->exists && host.directory->denied.empty())
    host.problems.push_back("there is no data directory at " + data_directory);
  return host;
}

}  // namespace mainstay::tool::doctor
