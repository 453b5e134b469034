#include "runtime/daemon/check_files.hpp"

#include <cerrno>
#include <cstdlib>

#include <unistd.h>

#include "runtime/api/oidc/settings.hpp"
#include "runtime/base/config/loopback.hpp"
#include "runtime/daemon/adapters.hpp"
#include "runtime/daemon/programs.hpp"
#include "runtime/daemon/services.hpp"
#include "runtime/integration/hub/way_down.hpp"
#include "runtime/net/tls/api_context.hpp"
#include "runtime/net/tls/stream.hpp"
#include "runtime/operations/alerts/definition.hpp"
#include "runtime/sys/clock.hpp"
#include "runtime/sys/service_unit.hpp"

namespace mainstay::daemon {

namespace {

// Reports message types that an adapter reads from files but has no mapping for. Only this check
// reports them. A node still runs such an adapter, because its other types and its outbound
// operations work.
void find_unmapped_types(const integration::AdapterDefinition& definition,
                         std::vector<std::string>& problems) {
  const auto& tables = definition.capabilities.message_tables;
  if (!tables || !definition.capabilities.exchanges_files) return;
  for (const std::string& type : tables->types)
    if (!definition.source || !definition.source->types.contains(type))
      problems.push_back(definition.name + ".toml: a [[settings." + tables->name +
                         "]] table reads messages of type '" + type +
                         "', but this type has no mapping. Add the type to the setting 'types' in "
                         "the [source] table");
}

void add_adapter_notes(const integration::AdapterDefinition& definition,
                       std::vector<std::string>& notes) {
  for (const integration::EventSetting& setting : integration::event_settings(definition))
    if (!setting.is_declared)
      notes.push_back(
          definition.name + ".toml: if " + setting.event + ", the hub waits for " + setting.path +
          ". Release 0.9 rejects that setting, so add it only after an upgrade is finalized");
  for (const std::string& note : definition.capabilities.notes)
    notes.push_back(definition.name + ".toml: " + note);
}

bool access_is_denied(const std::string& path, int access) {
  return ::eaccess(path.c_str(), access) != 0 && errno == EACCES;
}

// Returns true if mainstayd has launched this check. That is the case if the parent process has
// that name, or if the data directory's lock file holds the parent's process ID.
//
// Before mainstayd switches to another release, it lets that release check the files. In that case,
// check_files() does not test the actor programs. A broken program is equally broken in both
// releases, so it must not block an upgrade or a rollback.
bool is_asked_by_node(const config::Config& config) {
  const auto parent =
      sys::File::open("/proc/" + std::to_string(::getppid()) + "/comm", sys::File::Mode::read);
  if (parent && parent->read_at(0, limits::kib).value_or("").starts_with("mainstayd")) return true;
  const auto holder = sys::read_file(sys::Path{config.data_directory} / "lock", limits::kib);
  return holder && std::strtol(holder->c_str(), nullptr, 10) == ::getppid();
}

// Returns true if a marker file says that the program of this actor kind cannot run twice at once.
// A test run would fail while the node runs the program, so only the node can check it.
bool runs_alone(const config::Config& config, const std::string& kind) {
  return sys::read_file(sys::Path{config.data_directory} / "programs" / kind / "alone", 1)
      .has_value();
}

}  // namespace

std::vector<std::string> check_files(const config::Config& config,
                                     std::vector<std::string>* notes) {
  std::vector<std::string> problems;
  const auto note = [&problems](const auto& read) {
    if (!read) problems.push_back(read.error().message);
  };
  if (!config.tls_certificate.empty())
    note(tls::Context::load({config.tls_ca, config.tls_certificate, config.tls_key},
                            {config.cluster_name, NodeId{config.node_id}}));
  if (!config.api_tls_certificate.empty())
    note(tls::ServerContextSource::open({config.api_tls_certificate, config.api_tls_key}));
  // With `false`, the loader stores no copies of the libraries, so the check writes no files.
  const Libraries libraries{config.data_directory, service::interface_release, false};
  const auto adapters =
      AdapterFiles::open(config.adapters_directory, sys::system_clock(), nullptr, libraries);
  note(adapters);
  if (adapters) {
    const integration::DefinitionsPtr definitions = (*adapters)->poll();
    for (const auto& [name, mistake] : definitions->mistakes) problems.push_back(mistake);
    for (const auto& definition : definitions->usable) {
      find_unmapped_types(*definition, problems);
      if (notes != nullptr) add_adapter_notes(*definition, *notes);
    }
  }
  note(alerts::load_definition(config.services_directory));
  note(oidc::load_settings(config.services_directory));
  const auto services =
      ServiceFiles::open(config.services_directory, sys::system_clock(), nullptr, libraries);
  note(services);
  if (!services) return problems;
  const service_host::DefinitionsPtr definitions = (*services)->poll();
  for (const auto& [name, mistake] : definitions->mistakes) problems.push_back(mistake);
  for (const auto& definition : definitions->usable)
    if (definition->runs_actors() && !is_asked_by_node(config) &&
        !runs_alone(config, definition->name))
      note(check_program(*definition));
  return problems;
}

std::vector<std::string> missing_declarations(const config::Config& config) {
  const Libraries libraries{config.data_directory, service::interface_release, false};
  const auto adapters =
      AdapterFiles::open(config.adapters_directory, sys::system_clock(), nullptr, libraries);
  return adapters ? (*adapters)->incomplete() : std::vector<std::string>{};
}

Result<void> check_api_encryption(const config::Config& config) {
  if (!config.api_tls_certificate.empty() || config.api_plain_http) return {};
  TRY_ASSIGN(const config::Endpoint listen, config::parse_endpoint(config.api_listen));
  if (config::is_loopback_host(listen.host)) return {};
  return fail(Errc::invalid_argument,
              "api.tls_certificate: required, because tokens and records would reach " +
                  config.api_listen +
                  " unencrypted. Create a certificate with `mainstay certs api`. To serve plain "
                  "HTTP anyway, set api.plain_http = true. "
                  "Until an upgrade from release 0.9.0 is finalized, set the variable "
                  "MAINSTAY_API_PLAIN_HTTP=true instead, which that release ignores");
}

std::vector<std::string> check_as_node(const config::Config& config, const std::string& file,
                                       std::vector<std::string>* notes) {
  const auto unit = sys::service_unit_of(file);
  // While `user` exists, a process that runs as root accesses files as the node's user.
  const sys::NodeUser user{unit, config.data_directory};
  std::vector<std::string> problems = check_files(config, notes);
  if (const auto encrypted = check_api_encryption(config); !encrypted)
    problems.push_back(encrypted.error().message);
  const auto require = [&](const std::string& path, int access, const std::string& fix) {
    if (!user.name().empty() && access_is_denied(path, access))
      problems.push_back("the node's user " + user.name() + " cannot access '" + path +
                         "'. Check the permissions of its parent directories, and run: " + fix +
                         " " + path);
  };
  const std::string share = "chgrp -R " + user.name() + " ";
  for (const std::string* path : {&config.tls_ca, &config.tls_certificate, &config.tls_key,
                                  &config.api_tls_certificate, &config.api_tls_key})
    require(*path, R_OK, share + *path + " && chmod g+r");
  for (const std::string* path : {&config.services_directory, &config.adapters_directory})
    require(*path, R_OK | X_OK, share + *path + " && chmod -R u+X,g+rX");
  // The configuration file is checked only if a systemd unit refers to it. Otherwise it may be a
  // draft that the node will never read.
  if (unit) require(file, R_OK, share + file + " && chmod g+r");
  require(config.data_directory, R_OK | W_OK | X_OK, "chown -R " + user.name() + ":");
  if (std::string obstacle = unit ? sys::data_directory_obstacle(*unit, config.data_directory) : "";
      !obstacle.empty())
    problems.push_back(std::move(obstacle));
  return problems;
}

}  // namespace mainstay::daemon
