#include "runtime/tool/deploy/deploy_sites.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/operations/doctor/zones.hpp"
#include "runtime/sys/file.hpp"
#include "runtime/sys/new_file.hpp"
#include "runtime/tool/deploy/toml_edit.hpp"

namespace mainstay::tool {

namespace {

constexpr std::size_t site_file_bytes_max = 1 << 20;
constexpr const char* default_services_directory = "/etc/mainstay/services";

// Writes the zone and priority of the host at `index` to its configuration file `name`. If a link
// to another region is requested, also sets a missing services directory. Returns whether the file
// was changed.
Result<bool> update_configuration(const SiteOptions& options, const std::filesystem::path& folder,
                                  const DeployHost& host, std::size_t index,
                                  const std::string& name) {
  TRY_ASSIGN(const config::Config known, configuration_in(folder, host.node));
  TRY_ASSIGN(const std::string before, sys::read_text_file(folder / name, site_file_bytes_max));
  std::string after = before;
  if (!options.priorities.empty() && options.priorities[index] != known.node_priority)
    after = with_toml_option(after, "node", "priority", std::to_string(options.priorities[index]));
  if (!options.zones.empty() && options.zones[index] != known.node_zone)
    after = with_toml_option(after, "node", "zone", "\"" + options.zones[index] + "\"");
  if (!options.region_endpoints.empty() && known.services_directory.empty())
    after = with_toml_option(after, "services", "directory",
                             fmt::format("\"{}\"", default_services_directory));
  if (after == before) return false;
  config::Sources sources;
  sources.file_text = after;
  if (const auto loaded = config::load(sources); !loaded)
    return fail(Errc::conflict,
                fmt::format("cannot update {} automatically. Set node.zone, node.priority and "
                            "services.directory in that file yourself. The update would cause this "
                            "error: {}",
                            name, loaded.error().message));
  TRY(sys::write_file_durably(folder / name, after));
  return true;
}

// Converts a value of --region-endpoints to HOST:PORT. A host without a port gets the default port
// of the API.
Result<std::string> region_endpoint_of(std::string given) {
  if (given.starts_with("https://")) given.erase(0, given.find("//") + 2);
  if (given.ends_with('/')) given.pop_back();
  auto endpoint = config::parse_endpoint(given);
  // An address has no port if it has no colon, or if it is an IPv6 address such as "[::1]".
  if (!endpoint && (given.find(':') == std::string::npos || given.ends_with(']')))
    endpoint = config::parse_endpoint(given + ":7400");
  if (!endpoint || given.find_first_of("\"\\/ ") != std::string::npos)
    return fail(Errc::invalid_argument, "--region-endpoints: '" + given +
                                            "' is not a valid address. Use HOST or HOST:PORT");
  return to_string(*endpoint);
}

// Returns the content of region.toml: the existing text `before` with the link's settings.
// `directory` is the services directory on the hosts.
Result<std::string> region_definition(const SiteOptions& options, const std::string& directory,
                                      const std::string& before) {
  std::vector<std::string> endpoints;
  for (const std::string& given : options.region_endpoints) {
    TRY_ASSIGN(const std::string endpoint, region_endpoint_of(given));
    endpoints.push_back("\"" + endpoint + "\"");
  }
  std::string toml = before.empty() ? "kind = \"region\"\n" : before;
  toml = with_toml_option(toml, "settings", "token_file", "\"" + directory + "/region.token\"");
  toml = with_toml_option(toml, "settings", "ca", "\"" + directory + "/region-ca.pem\"");
  return with_toml_option(toml, "settings", "endpoints",
                          fmt::format("[{}]", fmt::join(endpoints, ", ")));
}

// Writes the region service's definition, CA and token to services/, and adds the files whose
// content changes to `changed`.
Result<void> write_region_link(const SiteOptions& options, const std::filesystem::path& folder,
                               std::vector<std::string>& changed) {
  // Returns the current content of a file in `folder`, or "".
  const auto known = [&folder](const std::string& name) {
    const auto content = sys::read_text_file(folder / name, site_file_bytes_max);
    return content ? *content : std::string{};
  };
  TRY_ASSIGN(const config::Config first, first_configuration_in(folder));
  TRY_ASSIGN(const std::string ca, sys::read_text_file(options.region_ca, site_file_bytes_max));
  TRY_ASSIGN(const std::string token,
             sys::read_text_file(options.region_token_file, site_file_bytes_max));
  TRY_ASSIGN(const std::string definition,
             region_definition(options, first.services_directory, known("services/region.toml")));
  TRY(sys::make_directory(folder / "services"));
  const std::pair<std::string, std::string> files[] = {{"services/region-ca.pem", ca},
                                                       {"services/region.token", token},
                                                       {"services/region.toml", definition}};
  for (const auto& [name, content] : files) {
    if (known(name) == content) continue;
    std::error_code ignored;  // If the old file stays, creating the new one reports the error.
    if (name.ends_with(".token")) std::filesystem::remove(folder / name, ignored);
    TRY(name.ends_with(".token") ? sys::write_new_file(folder / name, content, 0600)
                                 : sys::write_file_durably(folder / name, content));
    changed.push_back(name);
  }
  return {};
}

Result<void> check_one_per_host(const char* flag, std::size_t given, std::size_t hosts) {
  if (given == 0 || given == hosts) return {};
  return fail(Errc::invalid_argument,
              fmt::format("{} has {} values, but --hosts has {}. Give one value for each host, in "
                          "the same order",
                          flag, given, hosts));
}

}  // namespace

void add_site_options(CLI::App* command, SiteOptions& options) {
  command
      ->add_option(
          "--zones", options.zones,
          "Comma-separated list with the zone (`node.zone`) of each host, in the order of --hosts.")
      ->delimiter(',');
  command
      ->add_option(
          "--priorities", options.priorities,
          "Comma-separated list with the priority (`node.priority`) of each host, in the order of "
          "--hosts. The cluster prefers the node with the highest priority as its leader.")
      ->delimiter(',')
      ->check(CLI::Range(0, 100));
  CLI::Option* endpoints =
      command
          ->add_option("--region-endpoints", options.region_endpoints,
                       "Comma-separated list of the API addresses of the other region's nodes. The "
                       "command configures this cluster to replicate from those nodes. Requires "
                       "--region-ca and --region-token-file.")
          ->delimiter(',');
  for (CLI::Option* file :
       {command->add_option("--region-ca", options.region_ca,
                            "File with the CA certificate of the other region."),
        command->add_option("--region-token-file", options.region_token_file,
                            "File with the API token for reading the other region's changes. The "
                            "token must have the role `region`.")}) {
    file->needs(endpoints);
    endpoints->needs(file);
  }
}

Result<void> check_site_options(const SiteOptions& options, std::size_t hosts) {
  TRY(check_one_per_host("--zones", options.zones.size(), hosts));
  TRY(check_one_per_host("--priorities", options.priorities.size(), hosts));
  for (const std::string& zone : options.zones) {
    config::Config trial = config::default_config(NodeId{1});
    trial.node_zone = zone;
    if (zone.empty() || !trial.validate())
      return fail(Errc::invalid_argument,
                  "--zones: '" + zone +
                      "' is not a valid zone. Use 1 to 63 characters from a-z A-Z 0-9 - . _");
  }
  if (options.region_endpoints.empty()) return {};
  for (const std::string& given : options.region_endpoints) TRY(region_endpoint_of(given));
  TRY_ASSIGN(const std::string ca, sys::read_text_file(options.region_ca, site_file_bytes_max));
  if (ca.find("BEGIN CERTIFICATE") == std::string::npos ||
      ca.find("PRIVATE KEY") != std::string::npos)
    return fail(Errc::invalid_argument,
                "--region-ca: " + options.region_ca +
                    " must contain only certificates. Use the file ca.pem of the other region");
  TRY_ASSIGN(const std::string token,
             sys::read_text_file(options.region_token_file, site_file_bytes_max));
  if (token.find("mst_") == std::string::npos)
    return fail(
        Errc::invalid_argument,
        "--region-token-file: " + options.region_token_file +
            " contains no token. Create one with `mainstay token create link --role region`");
  return {};
}

Result<std::vector<std::string>> apply_site_options(const SiteOptions& options,
                                                    const std::filesystem::path& folder,
                                                    const std::vector<DeployHost>& hosts) {
  std::vector<std::string> changed;
  for (std::size_t index = 0; index < hosts.size(); ++index) {
    const DeployHost& host = hosts[index];
    const std::string name = "node-" + to_string(host.node) + ".toml";
    TRY_ASSIGN(const bool is_changed, update_configuration(options, folder, host, index, name));
    if (is_changed) changed.push_back(name);
  }
  if (!options.region_endpoints.empty()) TRY(write_region_link(options, folder, changed));
  return changed;
}

std::vector<std::string> layout_warnings(const std::vector<config::Config>& nodes) {
  std::vector<cluster::MemberView> members;
  members.reserve(nodes.size());
  for (const config::Config& node : nodes) members.emplace_back().zone = node.node_zone;
  const cluster::ZoneLayout layout = cluster::zone_layout_of(members);
  std::vector<std::string> sentences;
  for (const cluster::Zone& zone : layout.zones)
    if (layout.zones.size() > 1 && !layout.survives_loss_of(zone))
      sentences.push_back("warning: " + mainstay::doctor::majority_text(layout, zone));
  return sentences;
}

}  // namespace mainstay::tool
