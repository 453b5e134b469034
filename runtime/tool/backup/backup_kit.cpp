// Implements `mainstay backup kit`, which collects everything that a restore after the loss of a
// site needs, and prints it as one page.
//
// kit_of() gathers the facts in a `Kit`: the cluster's nodes, the files that this node needs, and
// one KitRepository for each backup service. It finds the services and most of the files in the
// "definitions", which are the configuration files of the services and adapters. page_of() formats
// the Kit as text, and document_of() as JSON.
#include <algorithm>
#include <filesystem>
#include <set>

#include "actors/backup/settings.hpp"
#include "runtime/api/oidc/settings.hpp"
#include "runtime/base/config/toml.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/cluster/backups.hpp"
#include "runtime/cluster/placement/shards.hpp"
#include "runtime/operations/alerts/definition.hpp"
#include "runtime/sys/file.hpp"
#include "runtime/tool/backup/backup_log.hpp"
#include "runtime/tool/backup/backup_sets.hpp"
#include "runtime/tool/backup/kit_page.hpp"
#include "runtime/tool/configuration.hpp"
#include "runtime/tool/doctor/data_directory.hpp"

namespace mainstay::tool {

namespace {

namespace fs = std::filesystem;

constexpr std::size_t definition_bytes_max = 1 << 20;

struct KitOptions {
  std::string configuration, file;
};

// --- the files that a node needs ---

// Adds every existing file that a string in the service or adapter definition names, regardless of
// the field's name. Relative paths start at `folder`.
void add_named(const json::Value& value, const fs::path& folder, std::set<fs::path>& files) {
  std::error_code error;
  if (value.is(json::Type::string) && !value.text().empty() &&
      fs::is_regular_file(folder / value.text(), error))
    files.insert((folder / value.text()).lexically_normal());
  if (value.is(json::Type::array))
    for (const json::Value& item : value.items()) add_named(item, folder, files);
  if (value.is(json::Type::object))
    for (const auto& [name, member] : value.members()) add_named(member, folder, files);
}

struct NamedDefinition {
  std::string name;
  json::Value content;
};

// Returns the definitions in a folder, and adds all files that they need to `files`. Fails with
// `io_error` or `invalid_argument`.
Result<std::vector<NamedDefinition>> definitions_in(const std::string& folder,
                                                    std::set<fs::path>& files) {
  std::vector<NamedDefinition> found;
  std::error_code error;
  if (folder.empty()) return found;
  for (fs::directory_iterator at{folder, error}, end; !error && at != end; at.increment(error)) {
    const fs::path& file = at->path();
    if (file.extension() != ".toml" && file.filename() != alerts::definition_file &&
        file.filename() != oidc::settings_file)
      continue;
    TRY_ASSIGN(const std::string text, sys::read_file(file, definition_bytes_max));
    TRY_ASSIGN(json::Value content, config::read_table(file.string(), text));
    files.insert(file.lexically_normal());
    add_named(content, file.parent_path(), files);
    found.push_back({file.stem().string(), std::move(content)});
  }
  if (error) return Failure{sys::system_error("list", folder, error.value())};
  std::sort(found.begin(), found.end(),
            [](const NamedDefinition& a, const NamedDefinition& b) { return a.name < b.name; });
  return found;
}

// --- the backups ---

// Fills in the repository's newest backup and its latest restorable time. If `cluster` is empty, it
// is set to that backup's cluster.
Result<void> inspect_repository(KitRepository& one, std::string& cluster) {
  TRY_ASSIGN(const auto storage, backup::open_storage(one.storage));
  std::vector<ClusterId> closed;
  TRY_ASSIGN(std::vector<backup::SetName> sets, backup::list_sets(*storage, &closed));
  std::erase_if(sets, [&cluster](const backup::SetName& set) {
    return !cluster.empty() && to_string(set.cluster) != cluster;
  });
  if (sets.empty())
    return fail(Errc::not_found, "the repository contains no complete backup of this cluster");
  sets.resize(1);
  TRY_ASSIGN(const auto reached, reach_of(*storage, sets));
  one.newest_set = sets.front().text();
  one.any_moment_until = time_text(reached.front().at);
  cluster = to_string(sets.front().cluster);
  return {};
}

// Returns the public keys for which this node has the private key, each with its key file. A node
// has such keys only for drill services, which test the backups by restoring them.
std::vector<KitKey> keys_of_drills(const std::vector<NamedDefinition>& services) {
  std::vector<KitKey> known;
  for (const NamedDefinition& service : services) {
    const json::Value* settings = service.content.find("settings");
    if (text_of(service.content, "kind") != cluster::backups::drill_kind || settings == nullptr)
      continue;
    const std::string file = text_of(*settings, "identity");
    if (const auto keys = backup::read_key_file(file))
      for (const backup::SecretKey& key : *keys) known.push_back({key.recipient().text(), file});
  }
  return known;
}

// Describes the repository of a backup service. `known` is the result of keys_of_drills().
KitRepository repository_of(const NamedDefinition& service, const std::vector<KitKey>& known,
                            std::string& cluster) {
  KitRepository one;
  one.service = service.name;
  const json::Value* settings = service.content.find("settings");
  const auto parsed =
      services::BackupSettings::parse(settings == nullptr ? json::Value::object() : *settings);
  if (!parsed) {
    one.problem = parsed.error().message;
    return one;
  }
  one.storage = parsed->storage;
  for (const backup::Recipient& recipient : parsed->recipients) {
    const std::string text = recipient.text();
    const auto at = std::find_if(known.begin(), known.end(),
                                 [&text](const KitKey& key) { return key.recipient == text; });
    one.keys.push_back({text, at == known.end() ? "" : at->file});
  }
  if (const auto seen = inspect_repository(one, cluster); !seen) one.problem = seen.error().message;
  return one;
}

// --- assembling the kit ---

std::vector<config::Peer> nodes_of(const config::Config& config) {
  if (!config.cluster_peers.empty()) return config.cluster_peers;
  return {{NodeId{config.node_id}, config.peer_address(), config.api_address()}};
}

// Collects the kit's facts from the node's configuration `file`, its definitions and the
// repositories.
Result<Kit> kit_of(const Run& run, const std::string& file) {
  TRY_ASSIGN(const config::Config config, read_configuration(file, run.world.environment));
  Kit kit;
  kit.made_at = time_text(run.world.clock.wall());
  kit.release = run.version;
  kit.cluster_name = config.cluster_name;
  kit.cluster = doctor::inspect_directory(config.data_directory).cluster;
  kit.node = config.node_id;
  kit.nodes = nodes_of(config);
  const std::string given = configuration_file(file, run.world.environment);
  if (!given.empty()) kit.configuration = fs::absolute(given).string();
  kit.data_directory = config.data_directory;
  std::set<fs::path> files;
  if (!given.empty()) files.insert(kit.configuration);
  for (const std::string* named : {&config.tls_ca, &config.tls_certificate, &config.tls_key,
                                   &config.api_tls_certificate, &config.api_tls_key})
    if (!named->empty()) files.insert(*named);
  TRY_ASSIGN(const auto services, definitions_in(config.services_directory, files));
  const fs::path actors = fs::path{config.services_directory} / placement::actors_subdirectory;
  if (std::error_code absent;
      !config.services_directory.empty() && fs::is_directory(actors, absent))
    // The definitions of actors and adapters are read only to add their files to `files`.
    TRY(definitions_in(actors.string(), files));
  TRY(definitions_in(config.adapters_directory, files));
  const std::vector<KitKey> known = keys_of_drills(services);
  for (const NamedDefinition& service : services)
    if (text_of(service.content, "kind") == cluster::backups::kind)
      kit.repositories.push_back(repository_of(service, known, kit.cluster));
  for (const fs::path& one : files) kit.files.push_back(one.string());
  return kit;
}

json::Value texts(const std::vector<std::string>& all) {
  json::Array items;
  for (const std::string& one : all) items.push_back(text(one));
  return json::Value::array(std::move(items));
}

json::Value document_of(const Kit& kit) {
  json::Array nodes, repositories;
  for (const config::Peer& node : kit.nodes)
    nodes.push_back(json::Value::object({{"node", number(node.id.value)},
                                         {"peer_address", text(node.peer_address)},
                                         {"api_address", text(node.api_address)}}));
  for (const KitRepository& one : kit.repositories) {
    std::vector<std::string> recipients;
    recipients.reserve(one.keys.size());
    for (const KitKey& key : one.keys) recipients.push_back(key.recipient);
    json::Value& repository =
        repositories.emplace_back(json::Value::object({{"service", text(one.service)},
                                                       {"repository", text(one.storage.url)},
                                                       {"recipients", texts(recipients)}}));
    if (!one.newest_set.empty()) {
      repository.set("newest_set", text(one.newest_set));
      repository.set("any_moment_until", text(one.any_moment_until));
    }
    if (!one.problem.empty()) repository.set("problem", text(one.problem));
  }
  return json::Value::object({{"cluster", text(kit.cluster)},
                              {"cluster_name", text(kit.cluster_name)},
                              {"nodes", json::Value::array(std::move(nodes))},
                              {"repositories", json::Value::array(std::move(repositories))},
                              {"files", texts(kit.files)}});
}

Result<int> make_kit(const Run& run, const KitOptions& options) {
  TRY_ASSIGN(const Kit kit, kit_of(run, options.configuration));
  for (const KitRepository& one : kit.repositories)
    if (!one.problem.empty()) print_notice(run, "service " + one.service + ": " + one.problem);
  std::string page = page_of(kit);
  if (!options.file.empty()) {
    TRY(sys::write_file_durably(options.file, page));
    page = "wrote " + options.file;
  } else {
    // print() adds the final newline again.
    page.pop_back();
  }
  return print(run, document_of(kit), page);
}

}  // namespace

void add_kit_command(CLI::App& backup, Run& run) {
  const auto options = std::make_shared<KitOptions>();
  CLI::App* kit = backup.add_subcommand(
      "kit",
      "Print a recovery kit for use after the loss of a site. The kit is one page that lists the "
      "repositories, keys, files and commands that a restore needs. It contains no secrets.");
  kit->add_option("--config", options->configuration,
                  "Configuration file of the node to create the kit for. Run the command on that "
                  "node's host. In a container, omit this option to use the node's `MAINSTAY_*` "
                  "environment variables.");
  kit->add_option("--out", options->file,
                  "File to write the recovery kit to. Default: standard output.");
  on(run, kit, [&run, options] { return make_kit(run, *options); });
}

}  // namespace mainstay::tool
