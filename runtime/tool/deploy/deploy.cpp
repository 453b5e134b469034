// deploy: a cluster on hosts that are Debian and nothing else yet, or what differs from one that is
// there.
#include "runtime/tool/deploy/deploy.hpp"

#include <algorithm>
#include <ostream>

#include "runtime/sys/file.hpp"
#include "runtime/tool/cluster/look.hpp"
#include "runtime/tool/cluster/sparing.hpp"
#include "runtime/tool/deploy/deploy_files.hpp"
#include "runtime/tool/deploy/deploy_host.hpp"
#include "runtime/tool/deploy/deploy_sites.hpp"
#include "runtime/tool/scratch.hpp"

namespace mainstay::tool {

namespace {

namespace fs = std::filesystem;

constexpr int ready_seconds = 60;

struct DeployOptions {
  std::vector<std::string> logins;
  std::string cluster = "mainstay", directory, packages, output;
  bool cluster_given = false;
  SiteOptions sites;
};

// Of one host: what it lacks.
struct HostSteps {
  DeployHost host;
  config::Config configuration;
  std::vector<std::string> steps;
};

// Ansible unquotes the value, expands it as a template, and then splits it as a shell does. A brace
// occurs only inside single quotes, where '' keeps it from starting a template tag such as {%.
std::string inventory_value_of(const std::string& shell_words) {
  std::string value = "\"";
  for (const char c : shell_words) {
    if (c == '"' || c == '\\') value += '\\';
    value += c;
    if (c == '{') value += "''";
  }
  return value + "\"";
}

// The tool and the daemon; not what is for developers.
Result<std::vector<fs::path>> packages_in(const std::string& folder) {
  std::vector<fs::path> found;
  std::error_code error;
  if (folder.empty()) return found;
  for (fs::directory_iterator at{folder, error}, end; !error && at != end; at.increment(error)) {
    const std::string name = at->path().filename();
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

// A plan works on a copy.
Result<void> copy_files(const fs::path& from, const fs::path& to) {
  std::error_code error;
  if (!fs::exists(from)) return {};
  fs::copy(from, to, error);  // its files, not its folders
  if (error) return Failure{sys::system_error("copy", from, error.value())};
  for (const char* name : {"services", "adapters"})
    if (fs::is_directory(from / name, error)) TRY(copy_definitions(from / name, to / name));
  return {};
}

class Deployment {
 public:
  Deployment(Run& run, const DeployOptions& options, fs::path scratch)
      : run_{run}, options_{options}, scratch_{std::move(scratch)}, folder_{options.directory} {}

  Result<void> prepare() {
    TRY_ASSIGN(const std::vector<DeployHost> hosts, hosts_of(options_.logins));
    TRY(check_site_options(options_.sites, hosts.size()));
    TRY_ASSIGN(packages_, packages_in(options_.packages));
    if (run_.plan) {
      TRY(sys::make_directory(scratch_ / "folder"));
      TRY(copy_files(folder_, scratch_ / "folder"));
      folder_ = scratch_ / "folder";
    }
    TRY_ASSIGN(made_, complete_folder(run_, folder_, options_.cluster, hosts));
    TRY_ASSIGN(const auto changed, apply_site_options(options_.sites, folder_, hosts));
    for (const std::string& file : changed)
      if (std::ranges::count(made_, file) == 0) made_.push_back(file);
    std::vector<config::Config> configurations;
    for (const DeployHost& host : hosts) {
      TRY_ASSIGN(const config::Config configuration, configuration_in(folder_, host.node));
      for (const std::string& notice : definitions_left_out(options_.directory, configuration))
        tell_notice(run_, notice);
      hosts_.push_back({host, configuration, {}});
      configurations.push_back(configuration);
    }
    for (const std::string& warning : layout_warnings(configurations)) tell_notice(run_, warning);
    const std::string& name = hosts_.front().configuration.cluster_name;
    if (options_.cluster_given && name != options_.cluster)
      tell_notice(run_, "--cluster " + options_.cluster + " is ignored, because " +
                            options_.directory + " already holds the files of the cluster '" +
                            name + "'");
    return {};
  }

  // Asks every host before any is changed. Errors: a line for each host that refuses.
  Result<void> look_at_hosts() {
    std::string problems;
    Errc code{};
    for (HostSteps& each : hosts_) {
      auto steps = run_on(each, DeployMode::plan);
      if (steps) {
        each.steps = *std::move(steps);
        continue;
      }
      problems += (problems.empty() ? "" : "\n") + steps.error().message;
      code = steps.error().code;
    }
    if (!problems.empty()) return fail(code, problems + "\nno host was changed");
    return {};
  }

  // Repairs the nodes that are down first, because the cluster cannot spare another until then.
  Result<void> carry_out() {
    std::vector<HostSteps*> order;
    for (HostSteps& each : hosts_)
      if (!each.steps.empty()) order.push_back(&each);
    std::stable_partition(order.begin(), order.end(),
                          [](const HostSteps* each) { return repairs_node(each->steps); });
    for (HostSteps* each : order) {
      tell_notice(run_, "setting up " + each->host.login);
      if (restarts_ready_node(each->steps)) TRY(wait_until_spared_by_old_leader(each->host.node));
      TRY_ASSIGN(each->steps, run_on(*each, DeployMode::apply));
    }
    return {};
  }

  // For whoever uses other means than ssh.
  Result<int> write_playbook() {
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
    return print(run_, document(),
                 "wrote " + folder_.string() +
                     ". In that directory, run: ansible-playbook -i hosts playbook.yaml");
  }

  int tell() const {
    std::string text;
    for (const std::string& file : made_)
      text += (run_.plan ? "would write " : "wrote ") +
              (options_.directory / fs::path{file}).string() + "\n";
    for (const HostSteps& each : hosts_) {
      text += run_.plan ? "would do on " : "done on ";
      text += each.host.login + ", node " + to_string(each.host.node);
      text += each.steps.empty() ? ": nothing\n" : ":\n";
      for (const std::string& step : each.steps) text += "  " + step + "\n";
    }
    text.pop_back();
    return print(run_, document(), text);
  }

  // Whoever may not look from here is told how to.
  Result<void> wait_until_ready() {
    const std::string command = use_cluster();
    TRY_ASSIGN(client::Session * session, run_.session());
    for (int second = 0; second < ready_seconds; ++second) {
      const Look seen = look(*session, look_wait_max);
      if (seen.whole() || seen.refused()) {
        tell_notice(run_, (seen.whole() ? "all nodes are ready: "
                                        : "cannot check the nodes from here, because the token or "
                                          "a certificate was rejected. Check them with: ") +
                              command);
        return {};
      }
      run_.world.pause(Millis{1000});
    }
    return fail(Errc::not_ready, "not all nodes are ready yet. Check them with: " + command);
  }

 private:
  Result<void> make_parcel(const HostSteps& each, bool named_only, const fs::path& parcel) {
    TRY(pack(folder_, each.host, packages_, named_only, parcel));
    return pack_definitions(folder_, each.configuration, parcel);
  }

  // The host asks its own node. A leader of release 0.5 cannot give that answer, and the host then
  // sees only /readyz, which ignores lag in that release. With the token, the tool can see the lag.
  Result<void> wait_until_spared_by_old_leader(NodeId node) {
    use_cluster();
    const auto seen = look_at_cluster(run_);
    const cluster::ClusterView* view = seen ? seen->newest() : nullptr;
    if (view == nullptr || !view->leader || view->voters != 0) return {};
    return wait_until_spare(run_, node, std::chrono::seconds{ready_seconds}, false);
  }

  // Points the tool's session at this cluster. Returns the command that shows its status.
  std::string use_cluster() {
    ContextFlags flags;
    std::string command = "mainstay status";
    for (const HostSteps& each : hosts_) {
      const std::string address = each.configuration.api_address();
      const bool tls = !each.configuration.api_tls_certificate.empty();
      flags.endpoints.push_back((tls ? "https://" : "http://") + address);
      command += " --endpoint " + (tls ? address : flags.endpoints.back());
    }
    flags.ca = folder_ / "ca.pem";
    flags.token_file = folder_ / "token";
    run_.flags = flags;
    return command + " --ca " + flags.ca + " --token-file " + flags.token_file;
  }

  Result<std::vector<std::string>> run_on(const HostSteps& each, DeployMode mode) {
    const std::string what = mode == DeployMode::plan ? "plan-" : "apply-";
    const fs::path place = scratch_ / (what + to_string(each.host.node));
    TRY(make_parcel(each, mode == DeployMode::plan, place / "parcel"));
    return set_up(each.host, mode, arguments_of(each.host, each.configuration), place / "parcel",
                  place);
  }

  json::Value document() const {
    json::Array files, hosts;
    for (const std::string& file : made_) files.push_back(text(file));
    for (const HostSteps& each : hosts_) {
      json::Array steps;
      for (const std::string& step : each.steps) steps.push_back(text(step));
      hosts.push_back(json::Value::object({{"host", text(each.host.login)},
                                           {"node", number(each.host.node.value)},
                                           {"steps", json::Value::array(std::move(steps))}}));
    }
    return json::Value::object({{"plan", json::Value::boolean(run_.plan)},
                                {"files", json::Value::array(std::move(files))},
                                {"hosts", json::Value::array(std::move(hosts))}});
  }

  Run& run_;
  const DeployOptions& options_;
  const fs::path scratch_;
  fs::path folder_;
  std::vector<fs::path> packages_;
  std::vector<std::string> made_;
  std::vector<HostSteps> hosts_;
};

bool is_same_directory(const fs::path& one, const fs::path& other) {
  std::error_code error;
  return fs::equivalent(one, other, error) ||
         fs::absolute(one / "", error).lexically_normal() ==
             fs::absolute(other / "", error).lexically_normal();
}

Result<int> deploy(Run& run, DeployOptions options) {
  if (!options.output.empty() && !options.directory.empty() &&
      !is_same_directory(options.directory, options.output))
    return fail(
        Errc::invalid_argument,
        "--directory and --output name different directories, but the playbook must be "
        "next to the cluster's certificates and token. To write a playbook for the cluster in " +
            options.directory + ", use only --output " + options.directory);
  if (!options.output.empty()) options.directory = options.output;
  if (options.directory.empty()) options.directory = options.cluster;
  TRY_ASSIGN(const fs::path scratch, make_own_directory(""));
  const Scratch kept{scratch};
  Deployment deployment{run, options, scratch};
  TRY(deployment.prepare());
  if (!options.output.empty()) return deployment.write_playbook();
  TRY(deployment.look_at_hosts());
  if (run.plan) return deployment.tell();
  TRY(deployment.carry_out());
  deployment.tell();
  TRY(deployment.wait_until_ready());
  return 0;
}

}  // namespace

void add_deploy_command(CLI::App& app, Run& run) {
  const auto options = std::make_shared<DeployOptions>();
  CLI::App* command = app.add_subcommand(
      "deploy",
      "Install a cluster on Debian hosts over SSH. You can safely run the command again: it "
      "updates only outdated parts of the installation and never changes stored records. The "
      "command checks each node's new configuration on the node's host. It restarts a node only "
      "when that does not interrupt the cluster. If the node does not become ready, the command "
      "restores the previous files.");
  command
      ->add_option("--hosts", options->logins,
                   "Comma-separated list of the hosts to install Mainstay on. The first host "
                   "becomes node 1, the second node 2, and so on. Write `user@host` to choose the "
                   "SSH user. That user must be able to run sudo.")
      ->delimiter(',')
      ->required();
  command->add_option("--cluster", options->cluster, "Set the name of the cluster.")
      ->capture_default_str();
  command->add_option(
      "--directory", options->directory,
      "Local directory in which to store the cluster's certificates, first admin token and "
      "configuration files. The command copies the subdirectories `services` and `adapters` to the "
      "hosts. Default: a directory named after the cluster.");
  command->add_option(
      "--packages", options->packages,
      "Directory that contains the Debian packages to install. You can build them with "
      "`release/make`. By default, each host installs `mainstay` from its own APT repositories.");
  CLI::Option* output =
      command->add_option("--output", options->output,
                          "Directory to write an Ansible playbook and the cluster's files to. With "
                          "this option, the command does not change any host.");
  add_site_options(command, options->sites);
  add_plan(run, command);
  output->excludes("--dry-run");
  on(run, command, [&run, options, command] {
    options->cluster_given = command->count("--cluster") != 0;
    return deploy(run, *options);
  });
}

}  // namespace mainstay::tool
