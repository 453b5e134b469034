#include "runtime/base/config/config.hpp"

#include <algorithm>

#include "runtime/base/config/loopback.hpp"
#include "runtime/base/config/options.hpp"
#include "runtime/base/config/toml.hpp"
#include "runtime/base/limits.hpp"

namespace mainstay::config {

namespace {

// Collects all problems of one pass, so that the user can fix them together.
class Findings {
 public:
  void add(std::string_view finding) {
    if (!text_.empty()) text_ += '\n';
    text_ += finding;
  }
  Result<void> result() const {
    if (text_.empty()) return {};
    return fail(Errc::invalid_argument, text_);
  }

 private:
  std::string text_;
};

// Sets the option `name` from its text, or adds a finding. `where` names the source for the
// message.
void apply(Config& config, const std::string& where, std::string_view name, std::string_view text,
           Findings& findings) {
  const Option* option = find_option(name);
  if (option == nullptr) {
    const std::string_view nearest = nearest_option(name);
    findings.add(where + ": there is no option '" + std::string{name} + "'" +
                 (nearest.empty() ? "" : ". Did you mean '" + std::string{nearest} + "'?"));
    return;
  }
  auto set = option->set(config, text);
  if (!set) findings.add(where + ": " + std::string{option->name} + ": " + set.error().message);
}

void apply_environment(Config& config, const Settings& environment, Findings& findings,
                       std::vector<std::string>& warnings) {
  constexpr std::string_view prefix = "MAINSTAY_";
  // These variables belong to the command-line parser and the tool. They are not options of the
  // node.
  constexpr std::string_view non_option_variables[] = {
      "MAINSTAY_CONFIG",       "MAINSTAY_ENDPOINTS", "MAINSTAY_CONTEXT",
      "MAINSTAY_CONTEXT_FILE", "MAINSTAY_TOKEN",     "MAINSTAY_TOKEN_FILE",
      "MAINSTAY_CA",           "MAINSTAY_STARTER",   "MAINSTAY_RELEASES"};
  for (const auto& [variable, value] : environment) {
    if (variable.substr(0, prefix.size()) != prefix) continue;
    if (std::find(std::begin(non_option_variables), std::end(non_option_variables), variable) !=
        std::end(non_option_variables))
      continue;
    const auto all = options();
    auto at = std::find_if(all.begin(), all.end(), [&wanted = variable](const Option& option) {
      return environment_name(option.name) == wanted;
    });
    if (at == all.end()) {
      // Orchestrators set their own variables, such as MAINSTAY_PORT, so an unknown variable causes
      // only a warning.
      warnings.push_back("environment: ignoring the unknown variable " + variable);
      continue;
    }
    auto set = at->set(config, value);
    if (!set) findings.add("environment: " + variable + ": " + set.error().message);
  }
}

void check_peers(const Config& config, Findings& findings) {
  if (config.cluster_peers.empty()) return;
  if (config.cluster_peers.size() > limits::members_max)
    findings.add("cluster.peers: a cluster has at most " + std::to_string(limits::members_max) +
                 " members");
  std::vector<std::uint64_t> ids;
  for (const Peer& peer : config.cluster_peers) ids.push_back(peer.id.value);
  std::sort(ids.begin(), ids.end());
  if (std::adjacent_find(ids.begin(), ids.end()) != ids.end())
    findings.add("cluster.peers: a node id is listed twice. Give each node a different ID");
  if (!std::binary_search(ids.begin(), ids.end(), config.node_id))
    findings.add("cluster.peers: the list must include this node (node.id " +
                 std::to_string(config.node_id) + ")");
  if (ids.size() > 1 && config.tls_ca.empty())
    findings.add(
        "tls.ca, tls.certificate, tls.key: required when cluster.peers lists other nodes. Create "
        "the certificate files with `mainstay certs`");
}

// Returns true for a valid name of a cluster or zone. The allowed characters are limited, because
// the cluster's name appears unescaped in a URI in each node's certificate.
bool is_cluster_name(const std::string& name) {
  constexpr std::string_view allowed_characters =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-._";
  return !name.empty() && name.size() <= 63 &&
         name.find_first_not_of(allowed_characters) == std::string::npos;
}

void check_api(const Config& config, Findings& findings) {
  if (config.api_tls_certificate.empty() != config.api_tls_key.empty())
    findings.add("api.tls_certificate, api.tls_key: set both options or neither");
  constexpr std::string_view form = "sha256:";
  const std::string& hash = config.auth_bootstrap_token_hash;
  const bool is_hash = hash.size() == form.size() + 64 && hash.starts_with(form) &&
                       hash.find_first_not_of("0123456789abcdef", form.size()) == std::string::npos;
  if (!hash.empty() && !is_hash)
    findings.add(
        "auth.bootstrap_token_hash: must be sha256: followed by 64 hexadecimal digits (0-9 a-f). "
        "Use the hash that `mainstay token bootstrap` prints, not the token");
}

bool is_loopback(const std::string& address) {
  const auto endpoint = parse_endpoint(address);
  return endpoint && is_loopback_host(endpoint->host);
}

std::string advertised(const std::string& advertise, const std::string& listed,
                       const std::string& listen) {
  if (!advertise.empty()) return advertise;
  return listed.empty() ? listen : listed;
}

const Peer* own_entry(const Config& config) {
  for (const Peer& peer : config.cluster_peers)
    if (peer.id.value == config.node_id) return &peer;
  return nullptr;
}

}  // namespace

Result<void> Config::validate() const {
  Findings findings;
  if (node_id == 0)
    findings.add(
        "node.id: required. Set it in the configuration file, with MAINSTAY_NODE_ID or with "
        "--node-id");
  if (!is_cluster_name(cluster_name))
    findings.add("cluster.name: must be 1 to 63 characters from a-z A-Z 0-9 - . _");
  if (!node_zone.empty() && !is_cluster_name(node_zone))
    findings.add("node.zone: must be 1 to 63 characters from a-z A-Z 0-9 - . _");
  if (data_directory.empty()) findings.add("data.directory: must not be empty");
  if (peer_listen.empty()) findings.add("peer.listen: must not be empty");
  if (api_listen.empty()) findings.add("api.listen: must not be empty");
  if (4 * raft_heartbeat > raft_election_min)
    findings.add(
        "raft.heartbeat: must be at most a quarter of raft.election_min, so that one lost "
        "heartbeat does not start an election");
  if (raft_election_min >= raft_election_max)
    findings.add("raft.election_min: must be less than raft.election_max");
  const int tls_set = int{!tls_ca.empty()} + int{!tls_certificate.empty()} + int{!tls_key.empty()};
  if (tls_set != 0 && tls_set != 3)
    findings.add("tls.ca, tls.certificate, tls.key: set all three options or none");
  check_api(*this, findings);
  check_peers(*this, findings);
  return findings.result();
}

std::vector<std::string> Config::warnings() const {
  if (auth_enabled || is_loopback(api_listen)) return {};
  return {"auth.enabled: authentication is off, so anyone who can reach " + api_listen +
          " has full access"};
}

std::string Config::peer_address() const {
  const Peer* own = own_entry(*this);
  return advertised(peer_advertise, own == nullptr ? "" : own->peer_address, peer_listen);
}

std::string Config::api_address() const {
  const Peer* own = own_entry(*this);
  return advertised(api_advertise, own == nullptr ? "" : own->api_address, api_listen);
}

std::string Config::display_name() const {
  return node_name.empty() ? "node-" + std::to_string(node_id) : node_name;
}

Config default_config(NodeId node) {
  Config config;
  for (const Option& option : options())
    if (!option.default_text.empty()) {
      auto set = option.set(config, option.default_text);
      ASSERT_MSG(set.has_value(), std::string{option.name}.c_str());
    }
  config.node_id = node.value;
  return config;
}

Result<Loaded> load(const Sources& sources) {
  Loaded loaded;
  loaded.config = default_config(NodeId{});
  Findings findings;
  TRY_ASSIGN(const std::vector<FileSetting> settings,
             read_toml(sources.file_name, sources.file_text));
  for (const FileSetting& setting : settings) {
    if (!setting.problem.empty())
      findings.add(setting.where + ": " + setting.name + ": " + setting.problem);
    else
      apply(loaded.config, setting.where, setting.name, setting.text, findings);
  }
  apply_environment(loaded.config, sources.environment, findings, loaded.warnings);
  for (const auto& [name, value] : sources.flags)
    apply(loaded.config, "flag " + flag_name(name), name, value, findings);
  TRY(findings.result());
  TRY(loaded.config.validate());
  for (std::string& warning : loaded.config.warnings())
    loaded.warnings.push_back(std::move(warning));
  return loaded;
}

}  // namespace mainstay::config
