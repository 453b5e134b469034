// Implements `mainstay certs`, which creates a cluster's certificate authority (CA) and the
// certificates of its nodes and its API. The commands need no running cluster. A running node
// reloads replaced files automatically.
#include <algorithm>
#include <filesystem>

#include "runtime/base/url.hpp"
#include "runtime/net/tls/certificates.hpp"
#include "runtime/tool/commands.hpp"
#include "runtime/tool/print.hpp"

namespace mainstay::tool {

namespace {

namespace fs = std::filesystem;

struct CertsOptions {
  std::string directory = "certs", cluster = "mainstay", file, name;
  std::uint64_t node = 0;
  std::vector<std::string> hosts;
  int days = tls::node_days;
  bool renew = false;
};
using CertsOptionsPtr = std::shared_ptr<CertsOptions>;

// Extracts the host from an endpoint or a URL. Any other text, such as an IPv6 address without
// brackets, is returned unchanged.
std::string host_in(const std::string& text) {
  const auto url = split_url(text.contains("://") ? text : "https://" + text);
  if (!url || url->has_credentials) return text;
  return url->host.starts_with('[') ? url->host.substr(1, url->host.size() - 2) : url->host;
}

std::vector<std::string> hosts_in(const CertsOptions& options) {
  std::vector<std::string> hosts;
  hosts.reserve(options.hosts.size());
  for (const std::string& text : options.hosts) hosts.push_back(host_in(text));
  return hosts;
}

int print_files(const Run& run, const std::vector<fs::path>& files) {
  json::Array names;
  std::string lines;
  for (const fs::path& file : files) {
    names.push_back(text(file.string()));
    lines += (lines.empty() ? "" : "\n") + ("wrote " + file.string());
  }
  return print(run, json::Value::object({{"files", json::Value::array(std::move(names))}}), lines);
}

// Warns if the CA expires before the new certificate, which then stops working too. A difference of
// less than a day is ignored, so that a certificate can be given the same lifetime as a new CA.
void warn_if_ca_expires_first(const Run& run, const CertsOptions& options) {
  const fs::path file = tls::authority_file(options.directory);
  const auto ca = tls::read_any_certificate(file);
  const WallTime now = run.world.clock.wall();
  if (!ca || ca->not_after > now + std::chrono::days{options.days - 1}) return;
  print_notice(run, "warning: the certificate authority (CA) in " + file.string() +
                        (ca->not_after <= now ? " expired at " : " expires at ") +
                        time_text(ca->not_after) +
                        ", and the new certificate does not work after that time. Create a new CA "
                        "with `mainstay certs init-ca`. See 'Replace the certificate authority' in "
                        "the manual");
}

Result<int> init_authority(const Run& run, const CertsOptions& options) {
  TRY(tls::make_authority(options.directory, options.cluster, run.world.clock.wall()));
  const auto certificate = tls::authority_file(options.directory);
  auto key = certificate;
  return print_files(run, {certificate, key.replace_extension(".key")});
}

Result<int> make_node(const Run& run, const CertsOptions& options) {
  const tls::Identity identity{options.cluster, NodeId{options.node}};
  TRY(tls::make_node_certificate(options.directory, identity, hosts_in(options),
                                 run.world.clock.wall(), options.days));
  warn_if_ca_expires_first(run, options);
  return print_files(run, {tls::node_certificate_file(options.directory, identity.node),
                           tls::node_key_file(options.directory, identity.node)});
}

// Replaces a node's certificate. It keeps the old identity, and the old hosts unless others are
// given.
Result<int> rotate(const Run& run, const CertsOptions& options) {
  const fs::path file = tls::node_certificate_file(options.directory, NodeId{options.node});
  TRY_ASSIGN(const tls::CertificateInfo old, tls::read_certificate(file));
  if (run.plan)
    return print_plan(run, "replace " + file.string() + ", valid until " +
                               time_text(old.not_after) +
                               ", and its key. The new certificate would be valid for " +
                               std::to_string(options.days) + " days");
  TRY(tls::make_node_certificate(options.directory, old.identity,
                                 options.hosts.empty() ? old.hosts : hosts_in(options),
                                 run.world.clock.wall(), options.days, tls::Existing::replace));
  warn_if_ca_expires_first(run, options);
  return print_files(run, {file, tls::node_key_file(options.directory, old.identity.node)});
}

Result<int> make_api(const Run& run, const CertsOptions& options) {
  const fs::path file = fs::path{options.directory} / (options.name + ".pem");
  std::vector<std::string> hosts = hosts_in(options);
  if (options.renew) {
    TRY_ASSIGN(const tls::CertificateInfo old, tls::read_any_certificate(file));
    if (hosts.empty()) hosts = old.hosts;
    if (!tls::is_issued_by(file, tls::authority_file(options.directory)))
      print_notice(run, "warning: another CA issued " + file.string() +
                            ". Clients that trust only that CA will reject the new certificate");
    if (run.plan)
      return print_plan(run, "replace " + file.string() + ", valid until " +
                                 time_text(old.not_after) +
                                 ", and its key with a new certificate and key");
  }
  if (run.plan) return print_plan(run, "create " + file.string() + " and its key");
  TRY(tls::make_api_certificate(options.directory, options.name, hosts, run.world.clock.wall(),
                                options.days,
                                options.renew ? tls::Existing::replace : tls::Existing::refuse));
  warn_if_ca_expires_first(run, options);
  auto key = file;
  return print_files(run, {file, key.replace_extension(".key")});
}

Result<int> show(const Run& run, const CertsOptions& options) {
  TRY_ASSIGN(const tls::CertificateInfo info, tls::read_any_certificate(options.file));
  json::Array hosts;
  std::string host_list;
  for (const std::string& host : info.hosts) {
    hosts.push_back(text(host));
    host_list += (host_list.empty() ? ", hosts " : " ") + host;
  }
  const bool node = bool{info.identity.node};
  // A node's certificate names a cluster and a node, and the CA's certificate names only a cluster.
  // Any other certificate, such as that of the API, names neither.
  const std::string whose =
      node ? "cluster " + info.identity.cluster + ", node " + to_string(info.identity.node)
      : !info.identity.cluster.empty() ? "cluster " + info.identity.cluster + ", authority"
                                       : "no node";
  return print(run,
               json::Value::object({{"cluster", text(info.identity.cluster)},
                                    {"node", number(info.identity.node.value)},
                                    {"hosts", json::Value::array(std::move(hosts))},
                                    {"not_before", text(time_text(info.not_before))},
                                    {"not_after", text(time_text(info.not_after))}}),
               whose + ", valid " + time_text(info.not_before) + " to " +
                   time_text(info.not_after) + host_list);
}

void add_ca_directory(CLI::App* command, const CertsOptionsPtr& options) {
  command
      ->add_option(
          "--directory", options->directory,
          "Directory that holds the certificate authority (CA), the certificates and their keys.")
      ->capture_default_str();
}

void add_cluster(CLI::App* command, const CertsOptionsPtr& options) {
  command
      ->add_option(
          "--cluster", options->cluster,
          "Set the cluster name. It must match `cluster.name` in the nodes' configuration.")
      ->capture_default_str();
}

void add_node(CLI::App* command, const CertsOptionsPtr& options) {
  command->add_option("node", options->node, "ID of the node.")
      ->required()
      ->check(CLI::Range(std::uint64_t{1}, std::uint64_t{65535}));
}

void add_validity(CLI::App* command, const CertsOptionsPtr& options, const char* hosts) {
  command->add_option("--host", options->hosts, hosts)->allow_extra_args(false);
  command->add_option("--days", options->days, "Number of days for which the certificate is valid.")
      ->check(CLI::Range(1, tls::authority_days))
      ->capture_default_str();
}

}  // namespace

void add_certs_commands(CLI::App& app, Run& run) {
  const auto options = std::make_shared<CertsOptions>();
  CLI::App* certs = add_group(app, "certs", "Create, renew and inspect TLS certificates.");

  CLI::App* init =
      certs->add_subcommand("init-ca",
                            "Create the cluster's certificate authority (CA). Copy `ca.pem` to "
                            "every node. Keep `ca.key` in a safe place away from the nodes.");
  add_ca_directory(init, options);
  add_cluster(init, options);
  on(run, init, [&run, options] { return init_authority(run, *options); });

  CLI::App* node = certs->add_subcommand("node", "Create the certificate and key of a node.");
  add_node(node, options);
  add_ca_directory(node, options);
  add_cluster(node, options);
  add_validity(node, options,
               "Host name or IP address to include in the certificate. Repeat the option to "
               "include several.");
  on(run, node, [&run, options] { return make_node(run, *options); });

  CLI::App* rotate_command =
      certs->add_subcommand("rotate",
                            "Replace the certificate and key of a node. Copy the new files to the "
                            "node's host. A running node loads them without a restart.");
  add_node(rotate_command, options);
  add_ca_directory(rotate_command, options);
  add_validity(rotate_command, options,
               "Host name or IP address to include in the certificate. Repeat the option to "
               "include several. Default: the hosts of the old certificate.");
  add_plan(run, rotate_command);
  on(run, rotate_command, [&run, options] { return rotate(run, *options); });

  CLI::App* api = certs->add_subcommand("api",
                                        "Create a certificate and key for the HTTP API. The "
                                        "command writes `NAME.pem` and `NAME.key`.");
  api->add_option("name", options->name,
                  "Name for the certificate file (`NAME.pem`) and the key file (`NAME.key`).")
      ->required();
  add_ca_directory(api, options);
  add_validity(api, options,
               "Host name or IP address that clients use to reach the API. Repeat the option to "
               "include several in the certificate.");
  api->add_flag("--renew", options->renew,
                "Replace the existing certificate and key. Running nodes reload replaced files "
                "automatically.");
  add_plan(run, api);
  on(run, api, [&run, options] { return make_api(run, *options); });

  CLI::App* show_command =
      certs->add_subcommand("show", "Show the owner, validity period and hosts of a certificate.");
  show_command->add_option("file", options->file, "Certificate file in PEM format.")->required();
  on(run, show_command, [&run, options] { return show(run, *options); });
}

}  // namespace mainstay::tool
