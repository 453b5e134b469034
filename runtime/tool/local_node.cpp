#include "runtime/tool/local_node.hpp"

#include <algorithm>

#include "runtime/base/config/values.hpp"
#include "runtime/net/tls/certificates.hpp"
#include "runtime/tool/configuration.hpp"
#include "runtime/tool/doctor/processes.hpp"

namespace mainstay::tool {

namespace {

constexpr const char* packaged_configuration = "/etc/mainstay/mainstayd.toml";

bool is_wildcard_host(const std::string& host) {
  return host == "0.0.0.0" || host == "::";
}

// Returns the address at which to reach this node's API. A local address is preferred, which is the
// listening address, or loopback if the node listens on all interfaces. With TLS, the certificate
// must name that address. Otherwise, the node's advertised address is used.
Result<config::Endpoint> own_api_endpoint(const config::Config& config) {
  TRY_ASSIGN(const config::Endpoint listen, config::parse_endpoint(config.api_listen));
  TRY_ASSIGN(const config::Endpoint advertised, config::parse_endpoint(config.api_address()));
  std::vector<config::Endpoint> choices{listen};
  if (is_wildcard_host(listen.host))
    choices = {{"127.0.0.1", listen.port}, {"localhost", listen.port}};
  if (config.api_tls_certificate.empty()) return choices.front();
  if (const auto certificate = tls::read_any_certificate(config.api_tls_certificate))
    for (const config::Endpoint& choice : choices)
      if (std::ranges::count(certificate->hosts, choice.host) != 0) return choice;
  return is_wildcard_host(advertised.host) ? choices.front() : advertised;
}

Result<LocalApi> local_api_of(const std::string& file, const config::Settings& environment,
                              bool with_peers) {
  TRY_ASSIGN(const config::Config config, read_configuration(file, environment));
  TRY_ASSIGN(const config::Endpoint own, own_api_endpoint(config));
  const bool tls = !config.api_tls_certificate.empty();
  const std::string scheme = tls ? "https://" : "http://";
  LocalApi api{scheme + to_string(own), tls ? config.tls_ca : ""};
  if (with_peers && !doctor::takes_connections(own))
    for (const config::Peer& peer : config.cluster_peers)
      if (peer.id.value != config.node_id && !peer.api_address.empty())
        api.endpoints += "," + scheme + peer.api_address;
  return api;
}

}  // namespace

LocalApi find_local_api(const std::vector<std::string>& files,
                        const config::Settings& environment) {
  for (const std::string& file : files)
    if (auto api = local_api_of(file, environment, true)) return *std::move(api);
  if (!files.empty()) return {};
  const std::string file = configures_node(environment) ? "" : packaged_configuration;
  return local_api_of(file, environment, false).value_or(LocalApi{});
}

}  // namespace mainstay::tool
