// All changes on a host are made by the script config/deploy/host.sh. run_on() builds the host's
// parcel, and set_up() sends it over SSH and runs the script. With DeployMode::plan, the script
// only prints the steps that it would take. With DeployMode::apply, it takes them.
//
// The code recognizes steps by their text. repairs_node() matches the start of a node that is
// stopped or not ready, and restarts_ready_node() the restart of a node that serves clients.
//
// "Definitions" are the files that configure services and adapters. A "share" is a backup
// repository in a directory that all hosts have mounted.
#include "runtime/tool/deploy/deployment.hpp"

#include <algorithm>
#include <map>

#include <fmt/format.h>
#include <unistd.h>

#include "runtime/sys/links.hpp"
#include "runtime/tool/cluster/cluster_status.hpp"
#include "runtime/tool/deploy/deploy_backup.hpp"
#include "runtime/tool/deploy/deploy_definitions.hpp"
#include "runtime/tool/deploy/deploy_files.hpp"
#include "runtime/tool/deploy/site_client.hpp"
#include "runtime/tool/deploy/toml_edit.hpp"

namespace mainstay::tool {

namespace {

namespace fs = std::filesystem;

constexpr int ready_seconds = 60;

// Quotes shell words as a value in an Ansible inventory. Ansible unquotes the value, expands it as
// a template, and then splits it as a shell does. A brace occurs only inside single quotes, where
// an added '' keeps it from starting a template tag such as {%.
std::string inventory_value_of(const std::string& shell_words) {
  std::string value = "\"";
  for (const char c : shell_words) {
    if (c == '"' || c == '\\') value += '\\';
    value += c;
    if (c == '{') value += "''";
  }
  return value + "\"";
}

// Returns the Debian packages of the tool and the daemon in `folder`, without the development
// packages.
Result<std::vector<fs::path>> packages_in(const std::string& folder) {
  std::vector<fs::path> found;
  std::error_code error;
  if (folder.empty()) return found;
  for (fs::directory_iterator at{folder, error}, end; !error && at != end; at.increment(error)) {
    const std::string name = at->path().filename();
    // The wanted names are "mainstay_…" and "mainstay-" directly followed by a version number.
    // Index 9 is the first character after "mainstay-".
    const bool wanted = name.starts_with("mainstay_") ||
                        (name.starts_with("mainstay-") && name.find_first_of("0123456789") == 9);
    if (wanted && name.ends_with(".deb")) found.push_back(at->path());
  }
  if (error) return Failure{sys::system_error("list", folder, error.value())};
  if (found.empty())
    return fail(Errc::not_found, folder +
                                     " contains no mainstay_*.deb package. Run `release/make` in "
                                     "the source tree to build the packages");
  std::sort(found.begin(), found.end());
  return found;
}

// Copies a deployment directory, so that a dry run can work on the copy.
Result<void> copy_files(const fs::path& from, const fs::path& to) {
  std::error_code error;
  if (!fs::exists(from)) return {};
  for (fs::directory_iterator at{from, error}, end; !error && at != end; at.increment(error)) {
    TRY_ASSIGN(const sys::HeldPath file, sys::HeldPath::of(at->path()));
    if (fs::is_regular_file(file.path(), error))
      fs::copy_file(file.path(), to / at->path().filename(), error);
    if (error) break;
  }
  if (error) return Failure{sys::system_error("copy", from, error.value())};
  return gather_definitions(from, {}, to);
}

// Sets the services and adapters directories in each node's configuration that lacks them, and
// returns the changed files. `shared` is the other region's deployment directory if this site uses
// its definitions. Those definitions contain absolute paths, so this site's nodes must then use the
// same directories as that region's nodes.
Result<std::vector<std::string>> enable_definitions(const fs::path& folder,
                                                    const fs::path& shared) {
  TRY_ASSIGN(const config::Config model, first_configuration_in(shared.empty() ? folder : shared));
  TRY_ASSIGN(const auto nodes, configurations_in(folder));
  std::vector<std::string> changed;
  for (const auto& [name, setting] : {std::pair{"services", &config::Config::services_directory},
                                      std::pair{"adapters", &config::Config::adapters_directory}}) {
    TRY(sys::make_directory(folder / name));
    const std::string directory =
        (model.*setting).empty() ? std::string{"/etc/mainstay/"} + name : model.*setting;
    for (const config::Config& node : nodes) {
      if (!(node.*setting).empty()) continue;
      changed.push_back("node-" + std::to_string(node.node_id) + ".toml");
      TRY(set_toml_options(folder / changed.back(), name, {{"directory", text(directory)}}));
    }
  }
  return changed;
}

bool starts_or_restarts(const std::vector<std::string>& steps) {
  return repairs_node(steps) || restarts_ready_node(steps);
}

// Returns true for a step such as "write /etc/mainstay/node-1.pem".
bool writes_certificate(const std::string& step) {
  return fs::path{step}.parent_path() == "write /etc/mainstay" && step.ends_with(".pem");
}

// Returns true for the warnings with which edits.sh declines a retired bootstrap token, or a whole
// directory that has a retired token or recovery key.
bool declines_credentials(const std::string& step) {
  return step.starts_with("warning: the bootstrap token in ") ||
         step.starts_with("warning: only certificates are deployed");
}

// Returns the content of the user's CA file, or "" if it is the cluster's own CA or contains a
// private key.
std::string client_ca_of(const Run& run, const fs::path& folder) {
  const std::string given = read_optional_text(given_ca(run)).value_or("");
  const bool is_own = given == read_optional_text(folder / "ca.pem").value_or("");
  return is_own || given.find("PRIVATE KEY") != std::string::npos ? "" : given;
}

}  // namespace

Deployment::Deployment(const Run& run, DeployedSite site, const fs::path& scratch)
    : run_{&run},
      site_{std::move(site)},
      scratch_{std::make_unique<Scratch>(scratch)},
      folder_{site_.directory} {}

Result<Deployment> Deployment::prepare(const Run& run, const DeployedSite& site,
                                       const DeploySettings& settings, bool is_draft) {
  TRY(check_site_options(settings.sites, site.hosts.size()));
  TRY_ASSIGN(const fs::path scratch, make_own_directory(""));
  Deployment made{run, site, scratch};
  TRY_ASSIGN(made.packages_, packages_in(settings.packages));
  if (is_draft) {
    made.folder_ = scratch / "folder";
    TRY(sys::make_directory(made.folder_));
    TRY(copy_files(site.directory, made.folder_));
  }
  TRY(made.write_files(settings));
  TRY(gather_definitions(made.folder_, site.definitions, made.definitions()));
  for (const DeployHost& host : site.hosts) {
    TRY_ASSIGN(const config::Config configuration, configuration_in(made.folder_, host.node));
    made.name_ = configuration.cluster_name;
    made.hosts_.push_back({host, configuration, {}});
    if (configuration.auth_bootstrap_token_hash !=
        made.hosts_.front().configuration.auth_bootstrap_token_hash)
      return fail(Errc::invalid_argument,
                  "auth.bootstrap_token_hash differs between the files node-N.toml, so a node "
                  "could accept a disabled admin token. Use the same value in all files, or none");
  }
  return made;
}

Result<void> Deployment::write_files(const DeploySettings& settings) {
  const bool defines_backup = !settings.backup.url.empty();
  if (settings.is_rebuilt) TRY(note_written(move_folder_to(folder_, site_.hosts)));
  TRY(note_written(complete_folder(*run_, folder_, settings.cluster, site_.hosts)));
  TRY(note_written(apply_site_options(settings.sites, folder_, site_.hosts)));
  // The rest of the function sets up the directories for service and adapter definitions, and the
  // backups. It is skipped for a cluster that never used --backup, --restore or --join, because
  // changing those settings would restart its nodes.
  if (!defines_backup && !settings.is_rebuilt && !site_.has_backups && site_.cluster.empty())
    return {};
  TRY(note_written(enable_definitions(folder_, site_.definitions)));
  if (defines_backup) {
    TRY(note_written(define_backup(settings.backup, folder_, site_.peer, site_.directory)));
    TRY(note_written(define_backup_care(settings.care, settings.backup, folder_)));
  }
  for (const SiteBackup& one : backups_in(folder_).value_or(std::vector<SiteBackup>{})) {
    // A repository with an absolute path instead of a URL is a directory on a shared mount.
    if (!one.storage.url.starts_with('/')) continue;
    if (one.storage.url == settings.backup.url) asked_share_ = one.storage.url;
    shares_ += (shares_.empty() ? "" : "\n") + one.storage.url;
    if (const std::string mark = share_mark_of(one); !mark.empty()) share_marks_ += mark + "\n";
  }
  return {};
}

Result<void> Deployment::note_written(const Result<std::vector<std::string>>& files) {
  if (!files) return Failure{files.error()};
  for (const std::string& file : *files)
    if (std::ranges::count(made_, file) == 0) made_.push_back(file);
  return {};
}

void Deployment::print_warnings() const {
  std::vector<config::Config> configurations;
  for (const HostSteps& each : hosts_) {
    for (const std::string& notice : definitions_left_out(site_.directory, each.configuration))
      print_notice(*run_, notice);
    configurations.push_back(each.configuration);
  }
  for (const std::string& warning : layout_warnings(configurations)) print_notice(*run_, warning);
  const HostSteps& first = hosts_.front();
  // The files for one host are packed into a temporary directory, to find the paths that a
  // definition names but that a new host would not get.
  const fs::path parcel = scratch_->path() / "carried";
  if (!pack(folder_, first.host, {}, true, parcel) ||
      !pack_definitions(definitions(), first.configuration, parcel))
    return;
  std::error_code error;
  for (const std::string& path : paths_named_in(definitions()))
    if (!fs::exists(parcel / "etc" / fs::path{path}.lexically_relative("/etc/mainstay"), error))
      print_notice(
          *run_, "warning: a definition names " + path +
                     ", which a new host would not get. Keep that file next to the definition in " +
                     site_.directory.string() + ", and adjust the path");
}

Result<HostSurveys> Deployment::survey(const std::vector<std::string>* others) const {
  std::vector<std::string> addresses;
  if (others != nullptr) {
    addresses = *others;
    for (const HostSteps& each : hosts_) addresses.push_back(each.configuration.peer_address());
  }
  HostSurveys all;
  for (const HostSteps& each : hosts_) {
    std::vector<std::string> tried = addresses;
    if (others != nullptr) tried.push_back(each.configuration.api_address());
    TRY_ASSIGN(HostSurvey one, survey_host(*run_, each.host, each.configuration, tried));
    all.push_back(std::move(one));
  }
  return all;
}

HostSurveys Deployment::leave_out_lost_hosts(const std::vector<std::string>& addresses) {
  HostSurveys kept;
  std::erase_if(hosts_, [&](const HostSteps& each) {
    const auto found = survey_host(*run_, each.host, each.configuration, addresses);
    const bool is_lost = !found || !found->has_data;
    if (is_lost)
      left_out_ += (found ? each.host.login + " has no data" : found.error().message) + "\n";
    else
      kept.push_back(*found);
    return is_lost;
  });
  return kept;
}

Result<void> Deployment::check_none_left_out() const {
  if (left_out_.empty()) return {};
  return fail(Errc::unavailable,
              left_out_ + "these hosts of " + name_ +
                  (run_->plan ? " would not get the current files"
                              : " did not get the current files, but all other hosts did") +
                  ". Deploy again when they are back");
}

// Returns the cluster ID that a majority of all hosts hold, or "". Only `trusted`, the hosts that
// have accepted the directory's CA, are counted. An ID of all zeros means no cluster. A minority is
// not enough, because an old copy of the deployment directory could then bring back a replaced CA.
std::string Deployment::cluster_of_majority(const std::vector<HostSteps>& trusted) const {
  std::map<std::string, std::size_t> holders;
  for (const HostSteps& each : trusted) {
    const auto found = survey_host(*run_, each.host, each.configuration, {});
    if (found && found->cluster.find_first_not_of('0') != std::string::npos &&
        2 * ++holders[found->cluster] > site_.hosts.size())
      return found->cluster;
  }
  return {};
}

// Each host declines the credentials that it has retired itself, but a new host knows of none. A
// rebuild changes the directory, after which the hosts no longer recognize an older copy.
Result<void> Deployment::check_credentials(const std::vector<HostSteps>& planned) const {
  const auto declines = [](const HostSteps& each) {
    return std::ranges::any_of(each.steps, declines_credentials);
  };
  const auto witness = std::ranges::find_if(planned, declines);
  if (witness == planned.end()) return {};
  if (start_ != NodeStart::none && std::ranges::all_of(planned, declines)) return {};
  return fail(Errc::conflict,
              fmt::format("{} has a bootstrap token or recovery key that was retired on {}. Use "
                          "the current deployment directory. If this is the only one, replace "
                          "the retired token or key. To get a new token and its hash for the files "
                          "node-N.toml, run `mainstay token bootstrap`\nno host was changed",
                          site_.directory.string(), witness->host.login));
}

// Collects the planned steps from every host, and then handles the hosts that returned an error:
//
//   1. If a host has another CA, the function may start over once, as described below.
//   2. The failed hosts are dropped if `may_leave_out` is set, all of them are merely unavailable,
//      a majority has responded, and no node must start or restart.
//   3. Otherwise the function fails with the errors of all hosts.
Result<void> Deployment::inspect_hosts(NodeStart start, bool may_leave_out) {
  start_ = start;
  std::string problems;
  Errc code{};
  // `needs_all` becomes true if no host may be dropped. The code `wrong_cluster` means that a host
  // has another CA.
  bool needs_all = !may_leave_out, has_other_ca = false;
  std::vector<HostSteps> reached;
  for (HostSteps& each : hosts_) {
    auto steps = run_on(each, DeployMode::plan, start);
    if (steps) {
      each.steps = *std::move(steps);
      reached.push_back(each);
      if (starts_or_restarts(each.steps)) needs_all = true;
      continue;
    }
    problems += (problems.empty() ? "" : "\n") + steps.error().message;
    code = steps.error().code;
    if (code != Errc::unavailable) needs_all = true;
    if (code != Errc::wrong_cluster) continue;
    has_other_ca = true;
    code = Errc::conflict;
  }
  // A host may have another CA because it was down while the CA was replaced. The plan is then
  // repeated with the majority's cluster ID in the parcel. A host that holds this ID accepts the
  // new CA.
  if (has_other_ca && cluster_.empty()) {
    cluster_ = cluster_of_majority(reached);
    if (!cluster_.empty()) return inspect_hosts(start, may_leave_out);
  }
  TRY(check_credentials(reached));
  if (problems.empty()) return {};
  if (needs_all || 2 * reached.size() <= hosts_.size())
    return fail(code, problems + "\nno host was changed");
  left_out_ += problems + "\n";
  hosts_ = std::move(reached);
  return {};
}

// Applies the collected steps to the hosts, in this order:
//
//   1. New certificates go to the running nodes that will be restarted later.
//   2. Hosts that need no start or restart are updated.
//   3. Nodes that are stopped or not ready are started.
//   4. Ready nodes are restarted.
//
// Certificates come early, because a starting node may need the others to have them in order to
// join. Ready nodes come last, because none of them is safe to stop until the other nodes are back.
Result<void> Deployment::carry_out() {
  std::vector<HostSteps*> order;
  for (HostSteps& each : hosts_)
    if (!each.steps.empty()) order.push_back(&each);
  std::ranges::stable_sort(order, {}, [](const HostSteps* each) {
    return std::pair{restarts_ready_node(each->steps), repairs_node(each->steps)};
  });
  // First, send new certificates to the running nodes that will be restarted. A stopped node, whose
  // step is "start the node", is skipped. `renewed` keeps the reported steps, which are added to
  // each host's report below.
  std::map<NodeId, std::vector<std::string>> renewed;
  for (const HostSteps* each : order) {
    if (!starts_or_restarts(each->steps) ||
        std::ranges::count(each->steps, "start the node") != 0 ||
        std::ranges::none_of(each->steps, writes_certificate))
      continue;
    TRY_ASSIGN(renewed[each->host.node], run_on(*each, DeployMode::apply, NodeStart::certificates));
  }
  // Then update each host, in the sorted order.
  for (HostSteps* each : order) {
    print_notice(*run_, "setting up " + each->host.login);
    auto done = run_on(*each, DeployMode::apply, start_);
    if (!done && each != order.front())
      done.error().message +=
          "\nthe hosts before this one have the new files. Deploy corrected files, or the previous "
          "ones";
    TRY_ASSIGN(each->steps, std::move(done));
    const std::vector<std::string>& first = renewed[each->host.node];
    each->steps.insert(each->steps.begin(), first.begin(), first.end());
  }
  return {};
}

bool Deployment::is_repair() const {
  return std::ranges::any_of(hosts_, repairs_node, &HostSteps::steps);
}

Result<void> Deployment::roll_out(NodeStart start) {
  TRY(inspect_hosts(start));
  TRY(carry_out());
  // The hosts' warnings are printed here, because --join and --restore print no report of these
  // steps.
  for (const HostSteps& each : hosts_)
    for (const std::string& step : each.steps)
      if (step.starts_with("warning: ")) print_notice(*run_, each.host.login + ": " + step);
  return {};
}

// Writes an Ansible playbook, for administrators who do not let the tool use SSH directly.
Result<int> Deployment::write_playbook() {
  // The host script examines the backup directory in `asked_share_` (from --backup) on every run,
  // and fails if it is missing. The playbook must also work in later runs, when that network share
  // may be down, so `asked_share_` is cleared.
  asked_share_.clear();
  std::string inventory = "[mainstay]\n";
  for (const HostSteps& each : hosts_) {
    const std::string node = to_string(each.host.node);
    TRY(make_parcel(each, false, folder_ / ("node-" + node)));
    inventory += each.host.address + " node=" + node +
                 " arguments=" + inventory_value_of(arguments_of(each.host, each.configuration));
    if (each.host.login != each.host.address)
      inventory += " ansible_user=" + each.host.login.substr(0, each.host.login.find('@'));
    inventory += "\n";
  }
  TRY(sys::write_file_durably(folder_ / "hosts", inventory));
  TRY(sys::write_file_durably(folder_ / "playbook.yaml", playbook()));
  return print(*run_, document(),
               "wrote " + folder_.string() +
                   ". In that directory, run: ansible-playbook -i hosts playbook.yaml");
}

std::string Deployment::report() const {
  std::string text;
  for (const std::string& file : made_)
    text += (run_->plan ? "would write " : "wrote ") + (site_.directory / file).string() + "\n";
  for (const HostSteps& each : hosts_) {
    text += run_->plan ? "would do on " : "done on ";
    text += each.host.login + ", node " + to_string(each.host.node);
    text += each.steps.empty() ? ": nothing\n" : ":\n";
    for (const std::string& step : each.steps) text += "  " + step + "\n";
  }
  if (!text.empty()) text.pop_back();
  return text;
}

// If the nodes reject this machine's token or certificate, the function prints the command for a
// manual check, and succeeds.
Result<void> Deployment::wait_until_ready() const {
  TRY_ASSIGN(const SiteClient site, SiteClient::open(*run_, folder_));
  const ContextFlags& flags = site.run().flags;
  std::string command = "mainstay status";
  for (const std::string& at : flags.endpoints)
    command += " --endpoint " + (at.starts_with("https:") ? at.substr(at.find("//") + 2) : at);
  command += " --ca " + flags.ca + " --token-file " + flags.token_file;
  TRY_ASSIGN(client::Session * session, site.run().session());
  for (int second = 0; second < ready_seconds; ++second) {
    const ClusterStatus seen = query_cluster(*session, status_wait_max);
    if (seen.whole() || seen.refused()) {
      print_notice(*run_, (seen.whole() ? "all nodes are ready: "
                                        : "cannot check the nodes from here, because the token or "
                                          "a certificate was rejected. Check them with: ") +
                              command);
      return {};
    }
    run_->world.pause(Millis{1000});
  }
  return fail(Errc::not_ready, "not all nodes are ready yet. Check them with: " + command);
}

Result<void> Deployment::make_parcel(const HostSteps& each, bool named_only,
                                     const fs::path& parcel) {
  TRY(pack(folder_, each.host, packages_, named_only, parcel));
  const bool shares_unit = !site_.definitions.empty() && !fs::exists(folder_ / "unit.conf");
  TRY_ASSIGN(const std::string unit,
             read_optional_text((shares_unit ? site_.definitions : folder_) / "unit.conf"));
  // host.sh reads these small files from the directory that is sent to the host, and its opening
  // comment describes them. `group` is the administrator's group ID, which lets that user read the
  // backups on a shared mount.
  const std::string group = shares_.empty() || ::geteuid() == 0 ? "" : std::to_string(::getegid());
  for (const auto& [name, content] :
       {std::pair{"unit.conf", unit}, std::pair{"share", shares_},
        std::pair{"share-asked", asked_share_}, std::pair{"share-marks", share_marks_},
        std::pair{"share-group", group}, std::pair{"cluster", cluster_},
        std::pair{"client-ca.pem", client_ca_of(*run_, folder_)},
        std::pair{"services", each.configuration.services_directory}})
    TRY(content.empty() ? sys::remove_durably(parcel / name)
                        : sys::write_file_durably(parcel / name, content));
  return pack_definitions(definitions(), each.configuration, parcel);
}

Result<std::vector<std::string>> Deployment::run_on(const HostSteps& each, DeployMode mode,
                                                    NodeStart start) {
  const std::string what = mode == DeployMode::plan ? "plan-" : "apply-";
  const fs::path directory = scratch_->path() / (what + to_string(each.host.node));
  TRY(make_parcel(each, mode == DeployMode::plan || start == NodeStart::certificates,
                  directory / "parcel"));
  std::string arguments = arguments_of(each.host, each.configuration);
  // The last argument of host.sh, indexed by NodeStart.
  constexpr const char* start_words[] = {"", " running", " none", " certificates"};
  arguments += start_words[static_cast<std::size_t>(start)];
  return set_up(each.host, mode, arguments, directory / "parcel", directory);
}

json::Value Deployment::document() const {
  json::Array files, hosts;
  for (const std::string& file : made_) files.push_back(text(file));
  for (const HostSteps& each : hosts_) {
    json::Array steps;
    for (const std::string& step : each.steps) steps.push_back(text(step));
    hosts.push_back(json::Value::object({{"host", text(each.host.login)},
                                         {"node", number(each.host.node.value)},
                                         {"steps", json::Value::array(std::move(steps))}}));
  }
  return json::Value::object({{"plan", json::Value::boolean(run_->plan)},
                              {"files", json::Value::array(std::move(files))},
                              {"hosts", json::Value::array(std::move(hosts))}});
}

}  // namespace mainstay::tool
