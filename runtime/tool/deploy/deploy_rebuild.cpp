// restore_site() and join_site() use a SiteRebuild in three phases. inspect() and the checks look
// at the hosts, the add_ functions append to `steps`, and carry_out() runs the steps.
//
// A Deployment installs packages and files on the hosts. Its `NodeStart` argument says which nodes
// it may start. A RestoreSource names a repository, a recovery key and a restore point, and
// open_source() finds the files for that restore without running it. `run.plan` is true for a dry
// run.
#include "runtime/tool/deploy/deploy_rebuild.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "runtime/operations/backup/format/catalogue.hpp"
#include "runtime/tool/cluster/cluster_status.hpp"
#include "runtime/tool/deploy/deploy_clients.hpp"
#include "runtime/tool/deploy/site_client.hpp"

namespace mainstay::tool {

namespace {

constexpr Millis become_voters_max{120'000};

ClusterStatus query_site(const Run& run, const sys::Path& folder) {
  const auto client = SiteClient::open(run, folder);
  if (!client) return {};
  const auto session = client->run().session();
  return session ? query_cluster(**session, status_wait_max) : ClusterStatus{};
}

std::string logins_with_data(const HostSurveys& hosts) {
  std::string logins;
  for (const HostSurvey& each : hosts)
    if (each.has_data || each.is_running) logins += (logins.empty() ? "" : ", ") + each.host.login;
  return logins;
}

// Fails if a host has another release than this tool. The releases must be equal, because the tool
// writes the data directory that the host's node opens.
Result<void> check_host_releases(const Run& run, const HostSurveys& hosts) {
  for (const HostSurvey& each : hosts)
    if (!each.release.empty() && each.release != run.version)
      return fail(Errc::conflict,
                  fmt::format("{} has release {}, but this tool has release {}. Install the tool's "
                              "release with --packages",
                              each.host.login, each.release, run.version));
  return {};
}

Result<void> check_all_vote(const Run& run, const DeployedSite& site) {
  const ClusterStatus seen = query_site(run, site.directory);
  if (seen.refused())
    return fail(Errc::unauthorized,
                "the token or the API certificate was rejected. If another CA has issued that "
                "certificate, add --ca");
  const auto voters = std::ranges::count(seen.nodes, "voter", &NodeStatus::role);
  if (seen.whole() && voters == std::ssize(site.hosts)) return {};
  return fail(Errc::not_ready, fmt::format("of {} nodes, {} are ready and {} are voters",
                                           site.hosts.size(), seen.ready(), voters));
}

// Returns the public keys with which the backup service last encrypted its backups, or an empty
// array if the repository does not record them.
json::Array last_recipients(const RestoreSource& source, const std::string& service) {
  json::Array recipients;
  const auto repository = backup::open_storage(source.selection.repository);
  if (!repository) return recipients;
  const auto sets = sets_of(**repository, source);
  if (!sets || sets->empty()) return recipients;
  const auto claim = backup::read_last_claim(**repository, sets->front().cluster, service);
  if (claim && *claim)
    for (const std::string& key : (*claim)->recipients) recipients.push_back(text(key));
  return recipients;
}

// Describes how far one repository can restore the cluster. `plan.end` is the last point that its
// files reach, and `plan.hole` is a gap in its archived log.
struct RepositoryReach {
  RestoreSource source;
  backup::Plan plan;
  // True if the user asked for a restore point, and this repository reaches it.
  bool has_restore_point = false;
  // A warning if the repository has later data of another cluster, and otherwise "".
  std::string successor;

  // Returns true if this repository's data ends earlier than that of `other`. Log entry numbers are
  // comparable only within one cluster, so times are compared otherwise.
  bool ends_before(const RepositoryReach& other) const {
    return plan.set.cluster == other.plan.set.cluster ? plan.end.entry < other.plan.end.entry
                                                      : plan.end.at < other.plan.end.at;
  }
};

Result<RepositoryReach> repository_reach(const SiteRebuild& rebuild, const SiteBackup& backup,
                                         const std::string& cluster) {
  TRY_ASSIGN(const RestoreSource source, rebuild.source_of(backup, cluster));
  TRY_ASSIGN(const OpenedSource opened, open_source(rebuild.run, source));
  // moment_text() is empty if the user gave no restore point. end_text() is empty unless the
  // requested time is after the last archived write.
  return RepositoryReach{source, opened.rebuild.plan(),
                         !moment_text(opened.moment).empty() && end_text(opened).empty(),
                         opened.successor};
}

}  // namespace

bool is_site_running(const Run& run, const sys::Path& folder) {
  return std::ranges::any_of(query_site(run, folder).nodes,
                             [](const NodeStatus& node) { return node.answer != Answer::none; });
}

Result<void> SiteRebuild::inspect(const std::vector<std::string>& others) {
  print_notice(run, "checking the hosts");
  had_token = std::filesystem::exists(site.directory / "token");
  TRY_ASSIGN(draft, Deployment::prepare(run, site, settings, true));
  draft->print_warnings();
  TRY_ASSIGN(hosts, draft->survey(&others));
  // The rebuild can stop only the nodes on the hosts of --hosts. A node of the old cluster that
  // responds elsewhere would keep running, so the user must stop it first.
  for (const NodeStatus& old : query_site(run, site.directory).nodes)
    if (old.answer != Answer::none && std::ranges::none_of(hosts, [&old](const HostSurvey& each) {
          return each.node.api_address() == old.address;
        }))
      return fail(Errc::conflict, "a node of this cluster still responds at " + old.address +
                                      ", which is not in --hosts. Stop that node first. To test a "
                                      "restore, use `mainstay drill site` instead");
  return draft->inspect_hosts(NodeStart::none);
}

Result<void> SiteRebuild::check_hosts(const HostSurveys& others) const {
  if (const std::string logins = logins_with_data(hosts); !logins.empty() && !options.replace)
    return fail(Errc::conflict,
                "there is data on " + logins +
                    ", which may have writes that no backup has. No host was changed. To stop the "
                    "nodes and move their data aside, add --replace");
  if (settings.packages.empty()) TRY(check_host_releases(run, hosts));
  HostSurveys all = hosts;
  all.insert(all.end(), others.begin(), others.end());
  return check_clocks_and_ports(all);
}

Result<RestoreSource> SiteRebuild::source_of(const SiteBackup& backup,
                                             const std::string& cluster) const {
  RestoreSource source = options.source;
  source.selection.repository = backup.storage;
  if (source.selection.cluster.empty()) source.selection.cluster = cluster;
  // The recipients (public keys) of the latest backups may differ from those in the service's
  // definition. `last` has the former, and `backup` the latter. The function looks for a private
  // key that matches `last`, and then for one that matches `backup`.
  const SiteBackup last{backup.service, backup.storage, last_recipients(source, backup.service)};
  if (options.restore && !last.recipients.empty() &&
      !std::ranges::is_permutation(last.recipients, backup.recipients)) {
    const std::string doubt = fmt::format(
        "the latest backups are encrypted for {}, but {}.toml has other recipients. If this "
        "directory is an older copy, it brings back retired keys and old definitions",
        json::to_text(json::Value::array(last.recipients)),
        (site.directory / "services" / backup.service).string());
    if (!source.accept_loss)
      return fail(
          Errc::conflict,
          doubt +
              ". Use the current directory. If it is lost, check the definitions, and add "
              "--accept-loss. That option also accepts missing writes, so first check the restore "
              "point with --dry-run");
    print_notice(run, doubt);
  }
  auto key = find_recovery_key(source.selection.identity, site, last);
  if (!key) key = find_recovery_key(source.selection.identity, site, backup);
  TRY_ASSIGN(source.selection.identity, std::move(key));
  return source;
}

Result<RestoreSource> SiteRebuild::furthest_source(const sys::Path& folder,
                                                   const std::string& cluster) const {
  TRY_ASSIGN(const auto all, backups_in(folder, settings.backup));
  if (all.size() == 1) return source_of(all.front(), cluster);
  std::vector<RepositoryReach> found;
  // One line for each repository that may have later writes than the chosen one, because it is
  // unreadable, has log entries after a gap, or has the data of a later cluster.
  std::string possible_later_writes;
  for (const SiteBackup& one : all) {
    if (auto reach = repository_reach(*this, one, cluster))
      found.push_back(*std::move(reach));
    else
      possible_later_writes += "\n  " + one.storage.url + ": " + reach.error().message;
  }
  if (found.empty())
    return fail(Errc::not_found, "no repository can be used:" + possible_later_writes);
  const RepositoryReach& best = *std::ranges::max_element(found, &RepositoryReach::ends_before);
  for (const RepositoryReach& one : found) {
    const bool has_later_log = one.plan.hole && one.plan.hole->next > best.plan.end.entry;
    const std::string later = has_later_log ? one.plan.hole->text() : one.successor;
    if (&one != &best && !later.empty())
      possible_later_writes += "\n  " + one.source.selection.repository.url + ": " + later;
  }
  const std::string& url = best.source.selection.repository.url;
  // Later writes do not matter if the chosen repository reaches the requested restore point.
  if (!possible_later_writes.empty() && !best.has_restore_point && !options.source.accept_loss)
    return fail(Errc::precondition_failed, "another repository may have later writes than " + url +
                                               ". To continue without them, add --accept-loss" +
                                               possible_later_writes);
  print_notice(run, "using the backups in " + url);
  return best.source;
}

void SiteRebuild::add_installation(const std::string& request) {
  steps.emplace_back("install the packages and files of " + draft->name(),
                     [this, request]() -> Result<void> {
                       site.unfinished = request;
                       site.restored.clear();
                       TRY(site.save());
                       TRY_ASSIGN(Deployment own, Deployment::prepare(run, site, settings, false));
                       TRY(own.roll_out(NodeStart::none));
                       TRY_ASSIGN(const HostSurveys installed, own.survey());
                       return check_host_releases(run, installed);
                     });
}

std::string SiteRebuild::stop_text() const {
  const std::string logins = logins_with_data(hosts);
  return logins.empty() ? "check that the nodes of " + draft->name() + " are stopped"
                        : "stop the nodes and move their data aside on " + logins;
}

Result<void> SiteRebuild::stop_nodes() const {
  for (const HostSurvey& each : hosts) TRY(set_data_aside(run, each));
  return {};
}

// A bootstrap token is disabled in the configuration, which no backup contains. Nothing proves
// that this directory's token was still valid, so the rebuilt cluster never accepts it. The hosts
// have recorded it in add_installation(), so no other copy of the directory brings it back.
Result<void> SiteRebuild::note_restored(const std::string& cluster) {
  if (had_token) TRY(retire_bootstrap_token(run, site.directory, site.hosts));
  site.restored = cluster;
  return site.save();
}

void SiteRebuild::add_start() {
  steps.emplace_back("start or update the nodes of " + draft->name(), [this]() -> Result<void> {
    TRY_ASSIGN(Deployment own, Deployment::prepare(run, site, settings, false));
    TRY(own.roll_out(NodeStart::all));
    tool_options = save_context(run, site.directory);
    return retry_for(run, become_voters_max, [this] { return check_all_vote(run, site); });
  });
}

Result<int> SiteRebuild::carry_out(const std::string& result, bool leaves_paused) {
  json::Array names;
  std::string plan = draft->report() + "\nwould take these steps:";
  for (const auto& [name, step] : steps) {
    names.push_back(text(name));
    plan += fmt::format("\n  {}. {}", names.size(), name);
    if (run.plan) continue;
    print_notice(run, fmt::format("[{}/{}] {}", names.size(), steps.size(), name));
    if (const auto done = step(); !done)
      return fail(done.error().code,
                  fmt::format("{}\nstep {} failed. To continue, remove the cause and run the same "
                              "command again",
                              done.error().message, names.size()));
  }
  json::Value document = draft->document();
  document.set("steps", json::Value::array(std::move(names)));
  if (run.plan) return print(run, document, plan);
  site.unfinished.clear();
  site.restored.clear();
  site.times.clear();
  TRY(site.save());
  if (!leaves_paused) return print(run, document, result);
  return print(run, document,
               result +
                   "\nA restore pauses the adapters and services. When the old site is shut down, "
                   "run: mainstay " +
                   tool_options + " restore resume");
}

}  // namespace mainstay::tool
