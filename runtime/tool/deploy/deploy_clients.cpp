#include "runtime/tool/deploy/deploy_clients.hpp"

#include <fmt/format.h>

#include "runtime/tool/deploy/deploy_files.hpp"
#include "runtime/tool/deploy/site_client.hpp"
#include "runtime/tool/deploy/toml_edit.hpp"

namespace mainstay::tool {

namespace {

namespace fs = std::filesystem;

Result<void> write_site_context(const Run& run, const fs::path& folder) {
  TRY_ASSIGN(const config::Config node, first_configuration_in(folder));
  const std::string& name = node.cluster_name;
  const fs::path file = context_file(run.world.environment);
  if (file.empty()) return fail(Errc::not_found, "HOME is not set");
  if (name.find('.') != std::string::npos)
    return fail(Errc::invalid_argument, "the name of a context cannot contain a dot");
  TRY_ASSIGN(const SiteClient client,
             SiteClient::open(run, fs::absolute(folder).lexically_normal()));
  const ContextFlags& flags = client.run().flags;
  TRY_ASSIGN(const json::Value contexts, read_toml_file(file));
  json::Object options;
  if (const json::Value* known = contexts.find(name)) {
    std::string ca = text_of(*known, "ca");
    if (ca.starts_with("~/")) ca.replace(0, 1, variable(run.world.environment, "HOME"));
    TRY_ASSIGN(const std::string authority, read_optional_text(flags.ca));
    if (read_optional_text(ca).value_or("") != authority)
      return fail(Errc::conflict, file.string() + " already has another context [" + name + "]");
  } else {
    options = {{"token_file", text(flags.token_file)}, {"ca", text(flags.ca)}};
  }
  json::Array endpoints;
  for (const std::string& endpoint : flags.endpoints) endpoints.push_back(text(endpoint));
  options.emplace_back("endpoints", json::Value::array(std::move(endpoints)));
  TRY(sys::make_directory(fs::absolute(file).parent_path()));
  TRY_ASSIGN(const bool is_changed, set_toml_options(file, name, options));
  if (is_changed)
    tell_notice(run, "wrote " + file.string() + ". Try: mainstay --context " + name + " status");
  return {};
}

}  // namespace

void save_context(const Run& run, const fs::path& folder) {
  if (const auto written = write_site_context(run, folder); !written)
    tell_notice(run, "the tool's context was not saved: " + written.error().message);
}

Result<void> write_balancer_files(const DeployedSite& site) {
  const std::string_view example = balancer_example();
  std::string balancer = "# Written by mainstay deploy. Change only a copy of this file.\n";
  balancer += example.substr(0, example.find("\n    server ") + 1);
  std::string authorities;
  for (const fs::path& folder : {site.peer, site.directory}) {
    TRY_ASSIGN(const auto nodes, configurations_in(folder));
    for (const config::Config& node : nodes)
      balancer +=
          fmt::format("    server {}-{} {}\n", node.cluster_name, node.node_id, node.api_address());
    TRY_ASSIGN(const std::string authority, read_optional_text(folder / "ca.pem"));
    authorities += authority;
  }
  for (const fs::path& folder : {site.peer, site.directory}) {
    TRY(sys::write_file_durably(folder / "haproxy-regions.cfg", balancer));
    TRY(sys::write_file_durably(folder / "regions-ca.pem", authorities));
  }
  return {};
}

}  // namespace mainstay::tool
