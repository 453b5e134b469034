// Implements `mainstay deploy --restore`, which rebuilds a site from its own backups. The backup is
// restored on this machine and sent to the first host, and then all nodes are started.
// restore_site() skips the restore if an interrupted run has already sent the data, or if the
// latest state is requested and the cluster still works.
//
// The functions here check the preconditions and append steps to a SiteRebuild, whose carry_out()
// runs the steps at the end. `rebuild.site` is the state that earlier deployments have recorded,
// and `rebuild.hosts` says for each host whether its node is running and which cluster's data it
// has.
#include <algorithm>

#include <fmt/format.h>

#include "runtime/tool/backup/kit_page.hpp"
#include "runtime/tool/cluster/cluster_status.hpp"
#include "runtime/tool/deploy/deploy_rebuild.hpp"
#include "runtime/tool/deploy/site_client.hpp"
#include "runtime/tool/restore/restore_cluster.hpp"

namespace mainstay::tool {

namespace {

constexpr std::string_view latest_restore_request = "--restore";
constexpr Millis serving_wait_max{15'000};

// Returns the "request": the options that select what to restore, as one string. It is saved in
// `site.unfinished`, so that a later run can recognize the same interrupted restore.
std::string restore_request_of(const RestoreSource& source) {
  std::string request{latest_restore_request};
  if (!source.at.empty()) request += " --at " + shell_word(source.at);
  if (!source.before.empty()) request += " --before " + shell_word(source.before);
  if (source.entry != 0) request += " --entry " + std::to_string(source.entry);
  if (!source.selection.cluster.empty()) request += " --from-cluster " + source.selection.cluster;
  return request;
}

// Fails if the running cluster needs a restore. That is the case if no node is ready although a
// majority of the nodes respond, or if the doctor reports diverged data. Nodes that do not respond
// are no evidence, because a healthy cluster may merely be unreachable from this machine.
Result<void> check_needs_no_restore(const SiteClient& client) {
  const auto session = client.run().session();
  const ClusterStatus seen = session ? query_cluster(**session, status_wait_max) : ClusterStatus{};
  const auto responding_but_not_ready = std::ranges::count_if(
      seen.nodes, [](const NodeStatus& node) { return node.view && !node.ready; });
  if (seen.ready() == 0 && 2 * responding_but_not_ready > std::ssize(seen.nodes))
    return fail(Errc::not_ready, "no node is ready");
  const json::Value diagnosis = client.run().get("/v1/doctor").value_or(json::Value::object());
  for (const json::Value& finding : items_at(diagnosis, "findings"))
    if (const std::string code = text_of(finding, "code");
        code == "backup-diverged" || code == "no-hash-majority")
      return fail(Errc::conflict, "the doctor reports " + code);
  return {};
}

// Returns true if the cluster still works. Restoring its latest backup could then only lose writes.
bool still_serves(const SiteRebuild& rebuild) {
  const auto serving = std::ranges::count_if(rebuild.hosts, [&rebuild](const HostSurvey& each) {
    return each.is_running && !each.cluster.empty() && each.cluster == rebuild.site.cluster;
  });
  if (2 * serving <= std::ssize(rebuild.hosts)) return false;
  const auto client = SiteClient::open(rebuild.run, rebuild.site.directory);
  const auto works = retry_for(rebuild.run, serving_wait_max, [&client] {
    return client ? check_needs_no_restore(*client) : Result<void>{};
  });
  print_notice(rebuild.run, works ? "skipping the restore, because the cluster is running. To "
                                    "restore it anyway, stop all nodes first"
                                  : "the cluster is running, but " + works.error().message);
  return works.has_value();
}

// Checks that the other region of a pair is stopped, because a restore would otherwise create a
// second primary. A region that this machine cannot reach may still be running. In that case the
// restore is allowed, but --resume is rejected, so that the adapters stay paused.
Result<void> check_other_region_is_stopped(const SiteRebuild& rebuild) {
  const DeployedSite& site = rebuild.site;
  TRY_ASSIGN(const DeployedSite peer, DeployedSite::read(site.peer));
  bool is_running = is_site_running(rebuild.run, site.peer), is_known = !peer.hosts.empty();
  for (const DeployHost& host : peer.hosts) {
    TRY_ASSIGN(const config::Config node, configuration_in(site.peer, host.node));
    const auto found = survey_host(rebuild.run, host, node, {});
    is_known = is_known && found;
    is_running = is_running || (found && found->is_running);
  }
  if (is_running)
    return fail(Errc::conflict,
                fmt::format("the other region is running, so a restore would create a second "
                            "primary. To rebuild this region from it, use --join {} --replace. To "
                            "take both regions back in time, stop its nodes first",
                            site.peer.string()));
  if (is_known) return {};
  const std::string doubt =
      "cannot confirm that the other region is stopped. If it runs, resuming the adapters creates "
      "a second primary";
  if (rebuild.options.resume) return fail(Errc::conflict, doubt + ". Omit --resume");
  print_notice(rebuild.run, doubt);
  return {};
}

// Checks that the backups can be restored, and returns a description of the planned restore.
Result<std::string> check_site_backups(const Run& run, const RestoreSource& source) {
  TRY_ASSIGN(const OpenedSource opened, open_source(run, source));
  TRY(check_loss(source, cluster_loss(opened, opened.rebuild.plan().hole)));
  return work_text(opened);
}

Result<void> add_site_restore(SiteRebuild& rebuild, const std::string& request) {
  const DeployedSite& site = rebuild.site;
  if (!site.peer.empty()) TRY(check_other_region_is_stopped(rebuild));
  TRY(rebuild.check_hosts({}));
  TRY_ASSIGN(const RestoreSource source,
             rebuild.furthest_source(rebuild.draft->folder(), site.cluster));
  const auto work = check_site_backups(rebuild.run, source);
  if (!work)
    return fail(work.error().code, work.error().message +
                                       "\nno host was changed. In this command, the option that "
                                       "selects another cluster's backups is --from-cluster");
  if (rebuild.run.plan) print_notice(rebuild.run, "would restore " + *work);
  if (request != latest_restore_request)
    print_notice(
        rebuild.run,
        "if a bad file or row caused the restore, remove it before the adapters resume, or "
        "they import it again");
  rebuild.add_installation(request);
  // restore_to_host() calls the inner callback after it has restored the backup on this machine,
  // and before it sends the data. The old nodes are stopped only in that callback, so they keep
  // running if the backup turns out to be damaged.
  rebuild.steps.emplace_back(
      fmt::format("restore the backup on this machine, {}, and send the data to node {}",
                  rebuild.stop_text(), site.hosts.front().node.value),
      [&rebuild, source]() -> Result<void> {
        // The restore keeps the token that it runs with, which the later steps need.
        TRY_ASSIGN(const SiteClient client, SiteClient::open(rebuild.run, rebuild.site.directory));
        return restore_to_host(client.run(), source, rebuild.hosts.front(),
                               rebuild.draft->definitions(),
                               [&rebuild](const std::string& cluster) -> Result<void> {
                                 TRY(rebuild.stop_nodes());
                                 return rebuild.note_restored(cluster);
                               });
      });
  return {};
}

// A restore pauses all services and adapters. This resumes the backup services, resumes the others
// only with --resume, and then confirms a new backup.
Result<void> resume_restored_site(SiteRebuild& rebuild) {
  TRY_ASSIGN(const SiteClient client, SiteClient::open(rebuild.run, rebuild.site.directory));
  TRY_ASSIGN(const auto all, backups_in(rebuild.site.directory));
  for (const SiteBackup& one : all) TRY(client.command({"service", "resume", one.service}));
  if (rebuild.options.resume) TRY(client.command({"restore", "resume"}));
  return confirm_backup(rebuild.run, rebuild.site, rebuild.settings.backup);
}

}  // namespace

Result<int> restore_site(SiteRebuild& rebuild) {
  const DeployedSite& site = rebuild.site;
  const std::string first = "node-" + to_string(site.hosts.front().node) + ".toml";
  if (!std::filesystem::exists(site.directory / first))
    return fail(Errc::not_found, "--restore needs the cluster's deployment directory, but " +
                                     site.directory.string() + " has no " + first +
                                     ". Check --cluster, --directory and --hosts");
  // Without --backup, the deployment directory must already define a backup service.
  if (rebuild.settings.backup.url.empty()) TRY(backup_in(site.directory));
  TRY(rebuild.inspect({}));
  const std::string request = restore_request_of(rebuild.options.source);
  const std::string& name = rebuild.draft->name();
  const bool resumes = rebuild.options.resume;
  bool is_restored = true;
  if (site.unfinished == request && holds_cluster(rebuild.hosts, site.restored))
    print_notice(rebuild.run, "continuing an interrupted restore");
  else if (request == latest_restore_request && still_serves(rebuild))
    is_restored = false;
  else
    TRY(add_site_restore(rebuild, request));
  rebuild.add_start();
  rebuild.steps.emplace_back(
      fmt::format("resume {}, and wait for a backup",
                  resumes ? "the adapters and services" : "the backup service"),
      [&] { return resume_restored_site(rebuild); });
  if (is_restored) return rebuild.carry_out("restored the cluster " + name, !resumes);
  return rebuild.carry_out("nothing was restored, because the cluster " + name + " is running");
}

}  // namespace mainstay::tool
