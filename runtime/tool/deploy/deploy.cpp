// Implements `mainstay deploy`, which installs a cluster on fresh hosts over SSH, or updates the
// outdated parts of an existing installation.
//
// A "site" is one cluster with its deployment directory, the local directory that holds its
// certificates and configuration files. If the site is one of two paired regions, the other region
// is its "peer". "Definitions" are the files that configure services and adapters. A "share" is a
// backup repository in a directory that all hosts and this machine have mounted.
//
// The code works with these types:
//
//   DeployedSite  what earlier deployments recorded about the site, in deployment.json
//   Deployment    asks each host which steps it needs (inspect_hosts), and applies them (carry_out)
//   HostSurvey    whether one host has data, of which cluster, and the state of its clock and ports
//   SiteClient    a connection to the API of a site's cluster
//
// deploy_site() selects the kind of deployment: a rebuild from backups (--restore or --join), an
// Ansible playbook (--output), or a direct installation or update with update_site(). `run.plan` is
// true for a dry run.
#include "runtime/tool/deploy/deploy.hpp"

#include <algorithm>

#include "runtime/operations/backup/archive/retention.hpp"
#include "runtime/tool/deploy/deploy_clients.hpp"
#include "runtime/tool/deploy/deploy_rebuild.hpp"
#include "runtime/tool/deploy/site_client.hpp"
#include "runtime/tool/region/region_status.hpp"

namespace mainstay::tool {

namespace {

struct DeployOptions {
  std::vector<std::string> logins;
  std::string directory, output;
  bool cluster_given = false;
  DeploySettings settings;
  RebuildOptions rebuild;
};

// Checks that starting this region cannot create a second primary. That could happen if the other
// region has taken over without informing the arbiter, the node at a third site that decides
// take-overs. The other region may be lost, so failing to reach it is not an error.
Result<void> check_peer_allows_start(const Run& run, const DeployedSite& site) {
  const auto peer = SiteClient::open(run, site.peer);
  if (!peer) return {};
  const json::Value status =
      get_region(peer->run(), "?level=local").value_or(json::Value::object());
  for (const json::Value& problem : items_at(status, "problems"))
    if (text_of(problem, "code") == "region-arbiter-unmarked")
      return fail(Errc::conflict,
                  "no node was started, because the arbiter does not know that the other region "
                  "has taken over. This region could become a second primary. Restore the other "
                  "region's connection to the arbiter first");
  return {};
}

// An ID that is empty or all zeros means that the host belongs to no cluster.
bool belongs_to_a_cluster(const HostSurvey& host) {
  return host.cluster.find_first_not_of('0') != std::string::npos;
}

// Warns if the hosts hold another cluster than the recorded one. It is only a warning, because a
// restore or a deliberate wipe also changes the cluster ID, and only a person can judge whether
// data is missing.
void warn_of_other_cluster(const Run& run, const HostSurveys& hosts, const DeployedSite& site) {
  if (site.cluster.empty() || !site.unfinished.empty() || holds_cluster(hosts, site.cluster))
    return;
  const auto other = std::ranges::find_if(hosts, belongs_to_a_cluster);
  if (other == hosts.end()) return;
  print_notice(run, "warning: the hosts have the cluster " + other->cluster + ", but " +
                        site.directory.string() + " was deployed to the cluster " + site.cluster +
                        ". If the hosts have started without their data volumes, stop all nodes "
                        "and mount the volumes. If the disks are lost, stop all nodes and deploy "
                        "with --restore --replace. "
                        "If you have restored the cluster, deploy with --backup to record the new "
                        "ID. If you have deleted the data on purpose, "
                        "first run: mainstay backup retire REPOSITORY --cluster " +
                        site.cluster);
}

// Checks the state of the hosts before an ordinary deployment changes them. It rejects these cases:
//
//   1. An interrupted --restore or --join has left hosts without data.
//   2. A node would be started (a "repair"), and this region could become a second primary.
//   3. The site has had a cluster, but no host has data any more. The nodes would form a new,
//      empty cluster, whose adapters would import everything again.
//   4. The site is new, and its hosts have wrong clocks, or occupied or blocked ports.
//
// A new site without backups is not checked at all.
Result<void> check_hosts_may_start(const Run& run, const Deployment& own,
                                   const DeployedSite& site) {
  // `site.cluster` is the recorded cluster ID, and `site.unfinished` holds the options of an
  // interrupted --restore or --join. A site with neither, and with no peer, appears to be new.
  const bool is_new = site.cluster.empty() && site.unfinished.empty() && site.peer.empty();
  if (is_new && !site.has_backups) return {};
  // Passing this empty list, unlike nullptr, makes survey() also test the cluster's own ports.
  const std::vector<std::string> no_others;
  TRY_ASSIGN(const HostSurveys hosts, own.survey(is_new ? &no_others : nullptr));
  if (!site.unfinished.empty() && !holds_cluster(hosts, site.restored) &&
      !std::ranges::all_of(hosts, &HostSurvey::has_data))
    return fail(Errc::conflict, "a deployment with " + site.unfinished +
                                    " was interrupted. Run that command again");
  if (!site.peer.empty() && own.is_repair()) TRY(check_peer_allows_start(run, site));
  warn_of_other_cluster(run, hosts, site);
  if (std::ranges::any_of(hosts, belongs_to_a_cluster)) return {};
  // Nodes that have started, but have formed no cluster, are new or lack their volumes.
  const bool has_started = std::ranges::any_of(hosts, &HostSurvey::has_data);
  if (has_started && site.cluster.empty()) return {};
  if (is_new) {
    // The directory may be an old copy that records no cluster. A backup that the site's keys
    // decrypt proves that the site is not new.
    TRY_ASSIGN(const bool has_served, has_own_backup(site, own.folder()));
    if (!has_served) return check_clocks_and_ports(hosts);
  }
  return fail(
      Errc::conflict,
      "no host has the data of " + own.name() +
          " any more. If the data volumes are missing, stop all nodes and mount them. To rebuild "
          "it, add " +
          (site.peer.empty() ? "--restore" : "--join " + site.peer.string()) +
          (has_started || !site.peer.empty() ? " --replace" : "") +
          ". To create an empty cluster, use another --directory");
}

// Prepares a deployment of the other region, which gets the same definitions. It does not start
// that region's stopped nodes, because they may have to stay stopped.
Result<std::optional<Deployment>> inspect_other_region(const Run& run, const DeployedSite& site) {
  if (site.peer.empty()) return std::optional<Deployment>{};
  TRY_ASSIGN(const DeployedSite other, DeployedSite::read(site.peer));
  if (other.hosts.empty())
    return fail(Errc::not_found, "the other region's directory " + site.peer.string() +
                                     " is missing. Restore it. If the pairing has ended, delete " +
                                     (site.directory / "services/region.toml").string());
  TRY_ASSIGN(Deployment peer, Deployment::prepare(run, other, {}, run.plan));
  peer.leave_out_lost_hosts();
  TRY(peer.inspect_hosts(NodeStart::running));
  return std::optional{std::move(peer)};
}

// Saves the tool's connection settings for the cluster, and confirms that the cluster can back up
// to `storage` and that this machine can read the backup.
Result<void> confirm_protection(const Run& run, DeployedSite& site,
                                const backup::StorageOptions& storage) {
  save_context(run, site.directory);
  const bool is_first = site.cluster.empty();
  print_notice(run, "waiting for a backup");
  TRY(confirm_backup(run, site, storage));
  print_notice(run, "the cluster is backed up");
  if (is_first)
    print_notice(run,
                 "keep a copy of the directory " + site.directory.string() +
                     " at another site. Without a recovery key, nobody can decrypt the backups");
  return {};
}

// Installs or updates the hosts of this site (`own`) and of its peer, in this order:
//
//   1. It collects the steps of all hosts in both regions, without changing any host.
//   2. It applies the steps, first in this region, and prints the report.
//   3. It waits until this region's nodes are ready.
//   4. It confirms a backup in `storage`, the repository of --backup, and in each share that no
//      deployment has checked yet. With --drill, it also confirms a drill.
//
// A dry run only collects and prints the steps.
Result<int> update_site(const Run& run, Deployment& own, DeployedSite& site,
                        const DeploySettings& settings) {
  const backup::StorageOptions& storage = settings.backup;
  const bool has_backup = !storage.url.empty();
  TRY_ASSIGN(const auto shares, new_shares_of(site, own.folder()));
  // With `true`, an unreachable minority of the hosts may be skipped. check_none_left_out() reports
  // those hosts after the others have been updated.
  TRY(own.inspect_hosts(NodeStart::all, true));
  TRY(check_hosts_may_start(run, own, site));
  const bool is_installation = site.cluster.empty() && own.is_repair();
  auto other = inspect_other_region(run, site);
  // If the other region cannot be inspected, the deployment normally fails here. If it starts
  // stopped nodes of this region (a repair), it continues, and returns the error at the end.
  if (!other && !own.is_repair()) return Failure{other.error()};
  // `peer` is null if the site has no other region, or if that region could not be inspected.
  Deployment* peer = other && *other ? &**other : nullptr;
  if (!run.plan) {
    // If deployment.json cannot be saved, the deployment continues, so that it also works from a
    // read-only directory. Only a later --join needs the hosts' logins from that file.
    if (const auto saved = site.save(); !saved) print_notice(run, saved.error().message);
    TRY(own.carry_out());
    if (peer) TRY(peer->carry_out());
  }
  json::Value document = own.document();
  if (peer) document.set("peer", peer->document());
  print(run, document, own.report() + (peer ? "\n" + peer->report() : ""));
  TRY(own.check_none_left_out());
  if (!run.plan) TRY(own.wait_until_ready());
  if (!run.plan && has_backup) TRY(confirm_protection(run, site, storage));
  for (const SiteBackup& one : shares)
    if (!run.plan && !site.shares.contains(one.storage.url))
      TRY(confirm_protection(run, site, one.storage));
  if (!run.plan && settings.care.drill) TRY(confirm_drill(run, site, storage));
  if (!run.plan && (has_backup || is_installation)) print_missing_care(run, site);
  if (!other) return fail(other.error().code, "in the other region: " + other.error().message);
  if (peer) TRY(peer->check_none_left_out());
  return 0;
}

Result<int> deploy_site(const Run& run, const DeployOptions& options) {
  const DeploySettings& settings = options.settings;
  TRY_ASSIGN(DeployedSite site, DeployedSite::read(options.directory));
  TRY_ASSIGN(site.hosts, hosts_of(options.logins));
  adopt_node_ids(site.directory, site.hosts);
  if (!std::filesystem::exists(site.directory / "services/region.toml")) site.peer.clear();
  const bool has_backup = !settings.backup.url.empty();
  if (has_backup) {
    TRY(check_repository(settings.backup));
    TRY(check_repository_is_kept(run, site.directory, settings.backup, settings.is_rebuilt));
    site.has_backups = true;
  }
  if (settings.is_rebuilt) {
    SiteRebuild rebuild{run, settings, options.rebuild, std::move(site)};
    return options.rebuild.restore ? restore_site(rebuild) : join_site(rebuild);
  }
  TRY_ASSIGN(Deployment own, Deployment::prepare(run, site, settings, run.plan));
  own.print_warnings();
  if (options.cluster_given && own.name() != settings.cluster)
    print_notice(run, "--cluster " + settings.cluster + " is ignored, because " +
                          options.directory + " already holds the files of the cluster '" +
                          own.name() + "'");
  if (options.output.empty()) return update_site(run, own, site, settings);
  // With --output, an Ansible playbook sets up the hosts. A new share (a backup directory that all
  // hosts have mounted) is normally confirmed by taking a backup, but the playbook takes none. The
  // hosts check the shares themselves, so the shares are recorded as checked here.
  TRY_ASSIGN(const auto shares, new_shares_of(site, own.folder()));
  for (const SiteBackup& one : shares) site.shares.insert(one.storage.url);
  TRY(site.save());
  return own.write_playbook();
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
  if (options.directory.empty()) options.directory = options.settings.cluster;
  const RebuildOptions& rebuild = options.rebuild;
  options.settings.backup = rebuild.source.selection.repository;
  options.settings.is_rebuilt = rebuild.restore || !rebuild.join.empty();
  if (!options.settings.is_rebuilt &&
      (rebuild.replace || rebuild.source.accept_loss || !rebuild.source.selection.identity.empty()))
    return fail(Errc::invalid_argument,
                "--replace, --accept-loss and --identity require --join or --restore");
  if (const std::string& keep = options.settings.care.keep; !keep.empty())
    if (const auto days = backup::parse_retention(keep); !days)
      return fail(Errc::invalid_argument, "--keep " + days.error().message);
  auto done = deploy_site(run, options);
  // An error about a rejected token gets a hint. Every other result is returned unchanged.
  if (done || done.error().code != Errc::unauthorized ||
      done.error().message.find("token") == std::string::npos)
    return done;
  return fail(Errc::unauthorized, done.error().message +
                                      "\nIf you have disabled the bootstrap token, save an admin "
                                      "token as the file `token` in each deployment directory");
}

// Rejects an empty value, so that an unset variable in a script cannot select another kind of
// deployment.
std::string require_deploy_value(const std::string& value) {
  return value.empty() ? "the value must not be empty" : "";
}

void add_backup_options(CLI::App* command, BackupSelection& selection) {
  add_repository(command, "--backup", selection);
  // These options select old versions of S3 objects for reading, which does not apply here.
  for (const char* reading : {"--s3-as-of", "--s3-original-versions"})
    command->remove_option(command->get_option(reading));
  CLI::Option* repository = command->get_option("--backup");
  repository->required(false)
      ->check(require_deploy_value)
      ->description(
          "Back up the cluster to this repository: a share that all hosts and this machine have "
          "mounted, `sftp://USER@HOST/DIR` or `s3://BUCKET/PREFIX`. The command creates the "
          "recovery "
          "keys and a context for the tool, and waits for the first backup.");
  for (CLI::Option* option : command->get_options())
    if (option->get_name().starts_with("--s3-") || option->get_name().starts_with("--sftp-"))
      option->needs(repository);
}

void add_backup_care_options(CLI::App* command, BackupCare& care) {
  command
      ->add_option("--keep", care.keep,
                   "Let the backup service delete the backups that are older than this retention "
                   "period, such as 35d. The hosts then need the right to delete files in the "
                   "repository. Requires --backup.")
      ->check(require_deploy_value)
      ->needs("--backup");
  command
      ->add_flag("--drill", care.drill,
                 "Test the backups every night with a restore. The hosts get a separate key that "
                 "can decrypt the backups. Requires --backup.")
      ->needs("--backup");
}

void add_rebuild_options(CLI::App* command, RebuildOptions& options) {
  CLI::Option* join =
      command->add_option("--join", options.join,
                          "Deployment directory of a running cluster. The hosts become its second "
                          "region, with its data and its definitions.");
  join->check(require_deploy_value)->excludes("--output", "--region-endpoints");
  command
      ->add_option("--arbiter", options.arbiter,
                   "Host at a third site on which to install an arbiter, which makes take-overs "
                   "automatic. Requires --join.")
      ->check(require_deploy_value)
      ->needs(join);
  CLI::Option* restore = command->add_flag("--restore", options.restore,
                                           "Rebuild the cluster from its deployment directory and "
                                           "its backups. The hosts may have new addresses.");
  restore->excludes("--output", "--join");
  command->add_flag("--replace", options.replace,
                    "Let --join or --restore stop the nodes and move their data aside, and let "
                    "--join end the pairing with a lost region.");
  command->add_flag("--resume", options.resume,
                    "After --restore, resume the adapters and services. Make sure first that the "
                    "old site is shut down.");
  command->add_option("--identity", options.source.selection.identity,
                      "File with the recovery key for --join or --restore. No host gets it. "
                      "Default: the key in the deployment directories.");
  command
      ->add_option("--from-cluster", options.source.selection.cluster,
                   "ID of the cluster whose backups --restore uses. Default: the cluster that was "
                   "last deployed from the directory.")
      ->check(require_deploy_value);
  add_moment(command, options.source);
  add_accept_loss(command, options.source);
  for (const char* name : {"--resume", "--from-cluster", "--at", "--entry", "--before"})
    command->get_option(name)->needs(restore);
}

}  // namespace

void add_deploy_command(CLI::App& app, Run& run) {
  const auto options = std::make_shared<DeployOptions>();
  CLI::App* command = app.add_subcommand(
      "deploy",
      "Install a cluster on Linux hosts over SSH. You can safely run the command again: it "
      "updates only outdated parts of the installation, and replaces stored records only with "
      "--replace. The "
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
  command->add_option("--cluster", options->settings.cluster, "Set the name of the cluster.")
      ->capture_default_str();
  command->add_option(
      "--directory", options->directory,
      "Local directory in which to store the cluster's certificates, first admin token and "
      "configuration files. The command copies the subdirectories `services` and `adapters` to the "
      "hosts. Default: a directory named after the cluster.");
  command->add_option(
      "--packages", options->settings.packages,
      "Directory that contains the Debian packages to install. You can build them with "
      "`release/make`. By default, each host installs `mainstay` from its own APT repositories, "
      "unless it has been installed from an archive.");
  CLI::Option* output =
      command->add_option("--output", options->output,
                          "Directory to write an Ansible playbook and the cluster's files to. With "
                          "this option, the command does not change any host.");
  add_site_options(command, options->settings.sites);
  add_backup_options(command, options->rebuild.source.selection);
  add_backup_care_options(command, options->settings.care);
  add_rebuild_options(command, options->rebuild);
  add_plan(run, command);
  output->excludes("--dry-run");
  on(run, command, [&run, options, command] {
    options->cluster_given = command->count("--cluster") != 0;
    return deploy(run, *options);
  });
}

}  // namespace mainstay::tool
