#include "runtime/tool/deploy/deploy_clients.hpp"

#include <fmt/format.h>

#include "runtime/tool/deploy/deploy_files.hpp"
#include "runtime/tool/deploy/site_client.hpp"
#include "runtime/tool/deploy/toml_edit.hpp"

namespace mainstay::tool {

namespace {

namespace fs = std::filesystem;

// Returns true if the context's `setting` is the path of a file directly in `folder`.
bool names_file_in(const Run& run, const json::Value& context, const char* setting,
                   const fs::path& folder) {
  std::string file = text_of(context, setting);
  if (file.starts_with("~/")) file.replace(0, 1, variable(run.world.environment, "HOME"));
  return !file.empty() && is_same_directory(fs::path{file}.parent_path(), folder);
}

// Writes the cluster's context to the context file, and returns the context's name.
Result<std::string> write_site_context(const Run& run, const fs::path& folder) {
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
  const json::Value ca = text(fs::absolute(flags.ca).string());
  json::Object options;
  // An existing context belongs to this cluster if its CA file or its token file is in `folder`.
  // Paths are compared rather than contents, because a copy of the directory has the same CA but
  // may describe a test cluster. Such a context gets the current endpoints, and also the current CA
  // unless the user has chosen a file other than ca.pem.
  if (const json::Value* known = contexts.find(name); known == nullptr) {
    options = {{"token_file", text(flags.token_file)}, {"ca", ca}};
  } else if (names_file_in(run, *known, "ca", folder)) {
    if (text_of(*known, "ca").ends_with("/ca.pem")) options.emplace_back("ca", ca);
  } else if (!names_file_in(run, *known, "token_file", folder)) {
    return fail(Errc::conflict, file.string() + " already has another context [" + name + "]");
  }
  json::Array endpoints;
  for (const std::string& endpoint : flags.endpoints) endpoints.push_back(text(endpoint));
  options.emplace_back("endpoints", json::Value::array(std::move(endpoints)));
  TRY(sys::make_directory(fs::absolute(file).parent_path()));
  TRY_ASSIGN(const bool is_changed, set_toml_options(file, name, options));
  if (is_changed)
    print_notice(run, "wrote " + file.string() + ". Try: mainstay --context " + name + " status");
  return name;
}

}  // namespace

std::string save_context(const Run& run, const fs::path& folder) {
  const auto name = write_site_context(run, folder);
  if (name) return "--context " + *name;
  print_notice(run, "the tool's context was not saved: " + name.error().message);
  const auto client = SiteClient::open(run, folder);
  if (!client) return "--endpoint HOST:PORT";
  const ContextFlags& flags = client->run().flags;
  return fmt::format("--endpoint {} --ca {} --token-file {}", flags.endpoints.front(), flags.ca,
                     flags.token_file);
}

Result<void> write_balancer_files(const DeployedSite& site) {
  const std::string_view example = balancer_example();
  std::string balancer = "# Written by mainstay deploy. Change only a copy of this file.\n";
  // The example HAProxy configuration is copied up to its first server line. The real servers
  // follow.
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
