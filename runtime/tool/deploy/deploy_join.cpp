// Implements `mainstay deploy --join`, which makes a site the second region of a running cluster.
// The code calls that cluster the peer. The command pairs the two regions, backs up the peer, and
// restores that backup as the new region's data.
//
// The terms are:
//
//   link     the connection over which the regions replicate
//   home     a region's exclusive right to write to certain collections
//   lease    the expiring permission that a region needs in order to use its homes
//   silence  how long a region must be unreachable before the other one may take over
//   hold     how long a region keeps the writes that the other one has not acknowledged
//   arbiter  an optional node at a third site that makes take-overs automatic
//
// The collaborators are:
//
//   SiteRebuild   holds the list of steps and runs it, and supplies the steps shared with --restore
//   DeployedSite  a site's deployment directory, with the state that is recorded there
//   Deployment    installs a directory's packages and files on that site's hosts
//   SiteClient    runs commands of the tool against a site's cluster
//
// As an example, let "south" join the running cluster "north". `site_` and `name_` are then south,
// and `peer_`, `peer_name_` and `client_` are north. `pair_` is the status that north reports, so
// it has north's point of view. `pair_.name` is north, and `pair_.peer` and `pair_.peer_cluster`
// are the region that north is paired with. That region is south, or a lost site that south
// replaces.
#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/cluster/placement/pause.hpp"
#include "runtime/record/regions/region_commands.hpp"
#include "runtime/tool/deploy/deploy_arbiter.hpp"
#include "runtime/tool/deploy/deploy_clients.hpp"
#include "runtime/tool/deploy/deploy_unsent.hpp"
#include "runtime/tool/deploy/toml_edit.hpp"
#include "runtime/tool/region/region_compare.hpp"

namespace mainstay::tool {

namespace {

constexpr Millis pair_ready_max{120'000};
constexpr const char* link_token_file = "services/region.token";

Result<void> print_overwriting_collections(const SiteClient& peer) {
  std::vector<std::string> names;
  TRY(each_item(peer.run(), "/v1/collections?limit=1000", "collections", "",
                [&names](const json::Value& collection) {
                  const std::string name = text_of(collection, "name");
                  const json::Value* declared = collection.find("declaration");
                  // The collections of the system ("_") and of the integration hub ("hub-") are not
                  // listed, and neither are ledgers.
                  if (declared != nullptr && !name.starts_with('_') && !name.starts_with("hub-") &&
                      text_of(*declared, "conflict") == "last_writer_wins" &&
                      declared->find("ledger") == nullptr)
                    names.push_back(name);
                  return true;
                }));
  if (!names.empty())
    print_notice(
        peer.run(),
        fmt::format("these collections have the conflict rule last_writer_wins, so a later write "
                    "in one region overwrites even a conditional write in the other: {}. To "
                    "review each losing write, run: mainstay collection patch NAME "
                    "'{{\"conflict\": \"keep_both\"}}'",
                    fmt::join(names, ", ")));
  return {};
}

Result<void> check_region_ready(const SiteClient& region, bool needs_arbiter) {
  TRY_ASSIGN(const json::Value document, get_region(region.run()));
  const RegionStatus status = region_status_of(document);
  const json::Value* arbiter = json::find(document, "arbiter", json::Type::object);
  const bool is_arbitrated = arbiter != nullptr && text_of(*arbiter, "state") == "ready";
  const bool lacks_definitions =
      std::ranges::any_of(items_at(document, "problems"), [](const json::Value& problem) {
        return text_of(problem, "code") == "region-definitions-missing";
      });
  if (status.link == "up" && status.has_lease && !lacks_definitions &&
      (is_arbitrated || !needs_arbiter))
    return {};
  return fail(Errc::not_ready, "the pair is not ready:\n" + region_screen(document));
}

// Returns true if the lease and silence times in a region's status are the defaults. A pair with an
// arbiter has other defaults than a pair without one.
bool has_default_times(const json::Value& status) {
  record::PairingTimes times;
  if (json::find(status, "arbiter", json::Type::object) != nullptr)
    times = {times.hold_ms, record::arbiter_lease_ms, record::arbiter_silence_ms};
  const json::Value* lease = status.find("lease");
  return lease != nullptr && number_at(*lease, "duration_ms") == times.lease_ms &&
         number_at(*lease, "silence_ms") == times.silence_ms;
}

// run() first inspects all hosts without changing them, then adds the needed steps to `rebuild_`,
// and finally runs them. A first join has these steps:
//
//   1. Install the arbiter, if --arbiter is given.
//   2. Save the writes of a replaced region that never reached the peer.
//   3. Install the files on this site's hosts, stop its nodes, and move their data aside.
//   4. End the peer's old pairing, if there is one, and pair the peer with this site.
//   5. Back up the peer, and restore that backup to this site's first host.
//   6. Start the nodes, and wait for a backup and for the link.
//   7. Compare the data of the two regions.
//
// If the hosts have already joined, an update of the link's files replaces steps 2 to 5. Step 7
// then runs only if an earlier run was interrupted.
class SiteJoin {
 public:
  SiteJoin(SiteRebuild& rebuild, DeployedSite peer, SiteClient client)
      : rebuild_{rebuild},
        run_{rebuild.run},
        site_{rebuild.site},
        peer_{std::move(peer)},
        client_{std::move(client)} {}

  Result<int> run() {
    TRY(relate_sites());
    TRY(inspect());
    const bool is_new = !has_joined();
    if (is_new) TRY(check_join());
    if (arbiter_)
      add("install the arbiter on " + rebuild_.options.arbiter, &SiteJoin::set_up_arbiter);
    if (is_new)
      add_join();
    else
      add("update the link and the definitions in " + peer_name_, &SiteJoin::define_link);
    rebuild_.add_start();
    add("wait for the link and for a backup of " + name_, &SiteJoin::wait_for_pair);
    if (is_new || !site_.unfinished.empty()) add("compare the regions", &SiteJoin::compare);
    return rebuild_.carry_out(
        fmt::format("{} and {} are paired. To send applications to the primary, use {}", peer_name_,
                    name_, (site_.directory / "haproxy-regions.cfg").string()));
  }

 private:
  void add(std::string name, Result<void> (SiteJoin::*step)()) {
    rebuild_.steps.emplace_back(std::move(name), [this, step] { return (this->*step)(); });
  }

  DeploySettings arbiter_settings() const { return {"arbiter", rebuild_.settings.packages}; }

  // Records in memory the directories that each site refers to: the other region, the arbiter and
  // the owner of the shared definitions. Also checks that no host is used twice.
  Result<void> relate_sites() {
    was_region_ = !site_.peer.empty();
    site_.peer = peer_.directory;
    peer_.peer = site_.directory;
    site_.definitions = peer_.definitions.empty() ? peer_.directory : peer_.definitions;
    if (is_same_directory(site_.definitions, site_.directory)) site_.definitions.clear();
    site_.arbiter = peer_.arbiter;
    std::vector<DeployHost> all = site_.hosts;
    all.insert(all.end(), peer_.hosts.begin(), peer_.hosts.end());
    if (!rebuild_.options.arbiter.empty()) {
      TRY_ASSIGN(const DeployHost host, host_of(rebuild_.options.arbiter, NodeId{1}));
      const sys::Path& home = site_.definitions.empty() ? site_.directory : site_.definitions;
      arbiter_ = DeployedSite{home / ("arbiter-" + host.address), {host}};
      site_.arbiter = peer_.arbiter = arbiter_->directory;
      all.push_back(host);
    }
    for (const DeployHost& host : all)
      if (std::ranges::count(all, host.address, &DeployHost::address) > 1)
        return fail(
            Errc::invalid_argument,
            host.address + " is used twice. Each region and the arbiter need their own hosts");
    return {};
  }

  // Reads the status of the running region (the peer), and inspects the hosts of the arbiter, the
  // peer and this site, including the connections between them. The argument `true` makes prepare()
  // work on a temporary copy of a deployment directory.
  Result<void> inspect() {
    TRY_ASSIGN(backup_, backup_in(peer_.directory));
    // Without --backup, this site must already define a backup service. Only the error is used.
    if (rebuild_.settings.backup.url.empty()) TRY(backup_in(site_.directory));
    TRY_ASSIGN(status_, get_region(client_.run()));
    pair_ = region_status_of(status_);
    // `addresses` collects the API addresses of the arbiter and the peer, which this site's hosts
    // must reach. `targets` are the addresses of this site and the arbiter, which the peer's hosts
    // must reach.
    std::vector<std::string> addresses;
    if (arbiter_) {
      TRY_ASSIGN(Deployment arbiter,
                 Deployment::prepare(run_, *arbiter_, arbiter_settings(), true));
      TRY(arbiter.inspect_hosts(NodeStart::all));
      TRY_ASSIGN(others_, arbiter.survey(&addresses));
      addresses.push_back(others_.front().node.api_address());
    }
    TRY_ASSIGN(const Deployment own, Deployment::prepare(run_, site_, rebuild_.settings, true));
    TRY_ASSIGN(auto targets, api_addresses_in(own.folder()));
    targets.insert(targets.end(), addresses.begin(), addresses.end());
    TRY_ASSIGN(Deployment peer, Deployment::prepare(run_, peer_, {}, true));
    name_ = own.name();
    peer_name_ = pair_.paired ? pair_.name : peer.name();
    print_notice(run_, "checking " + peer_name_);
    for (HostSurvey& each : peer.leave_out_lost_hosts(targets)) {
      addresses.push_back(each.node.api_address());
      others_.push_back(std::move(each));
    }
    TRY(peer.inspect_hosts(NodeStart::running));
    return rebuild_.inspect(addresses);
  }

  // Returns true if this site's hosts already hold the data of the region that the peer is paired
  // with. The data is then not copied again. --replace forces a new copy only if that region is not
  // replicating, so that the same command can be repeated safely.
  bool has_joined() const {
    if (!pair_.paired) return false;
    const bool replaces = rebuild_.options.replace;
    // An interrupted --join may have sent the data (`site_.restored` is its cluster ID) before the
    // peer learned that ID.
    if (site_.unfinished.starts_with("--join") && holds_cluster(rebuild_.hosts, site_.restored) &&
        (pair_.peer_cluster.empty() || pair_.peer_cluster == site_.restored))
      return !replaces || pair_.link != "stopped";
    return holds_cluster(rebuild_.hosts, pair_.peer_cluster) && (!replaces || pair_.link == "up");
  }

  // Checks that the running region's (the peer's) existing pairing may be ended. Ending it gives
  // the peer all homes, which are the exclusive rights to write to collections. That is safe only
  // if the formerly paired region is down and holds no home, because otherwise both regions could
  // write to the same collections.
  Result<void> check_old_pairing() const {
    // The peer is paired under this site's name, but no cluster has joined under that name yet.
    // Such a pairing is always safe to end.
    if (pair_.peer_cluster.empty() && pair_.peer == name_) return {};
    if (!rebuild_.options.replace)
      return fail(Errc::conflict,
                  fmt::format("{} is already paired with region {}, whose data is not on these "
                              "hosts. If that region is lost, add --replace",
                              peer_name_, pair_.peer));
    if (pair_.link == "up" || pair_.link == "paused")
      return fail(Errc::conflict,
                  fmt::format("region {} may be running, because its link to {} is {}. If that "
                              "region is lost, wait until the link is down",
                              pair_.peer, peer_name_, pair_.link));
    if (pair_.is_primary && !pair_.has_lease)
      return fail(Errc::conflict,
                  fmt::format("the lease of {0} has expired, so region {1} may have taken over. "
                              "First run: mainstay --context {0} region status",
                              peer_name_, pair_.peer));
    if (std::ranges::count(pair_.homes, pair_.peer, &RegionStatus::Home::holder) == 0) return {};
    return fail(
        Errc::conflict,
        fmt::format("region {0} still holds a home. Make sure that its nodes are stopped, "
                    "and first run: mainstay --context {1} region take-over --peer-is-stopped",
                    pair_.peer, peer_name_));
  }

  Result<void> check_peer_is_resumed() const {
    TRY_ASSIGN(const json::Value services, client_.run().get("/v1/services"));
    for (const json::Value& service : items_at(services, "services"))
      if (text_of(service, "paused_by") == placement::by_restore)
        return fail(Errc::conflict, fmt::format("{0} is still paused after a restore. First run: "
                                                "mainstay --context {0} restore resume",
                                                peer_name_));
    return {};
  }

  // Checks the preconditions of a first join, and selects the peer's backups as `source_`.
  Result<void> check_join() {
    TRY(record::check_region_name(name_));
    if (name_ == peer_name_)
      return fail(Errc::invalid_argument,
                  "both regions are named " + name_ + ". Choose another name with --cluster");
    if (pair_.paired)
      TRY(check_old_pairing());
    else
      TRY(client_.command({"region", "add", name_, "--this", peer_name_, "--dry-run"}));
    TRY(check_peer_is_resumed());
    TRY(rebuild_.check_hosts(others_));
    TRY_ASSIGN(const cluster::ClusterView view, cluster_view(client_.run()));
    TRY_ASSIGN(source_, rebuild_.source_of(backup_, to_string(view.cluster)));
    source_.as_region = name_;
    // The backups are opened only to check, before any change, that they can be read.
    TRY(open_source(run_, source_));
    return print_overwriting_collections(client_);
  }

  // Returns the ID of the region's cluster that this join replaces, or "" if there is none. If the
  // peer does not know that ID, the deployment directory does: the peer has lost its pairing in a
  // restore, or an unfinished join has started a cluster that never reached the peer. The
  // unsent writes of such a cluster are not saved, so it counts only if the hosts have its data,
  // which the join moves aside. Otherwise, its backups may be the only copy of those writes.
  std::string replaced_cluster() const {
    if (pair_.paired && !pair_.peer_cluster.empty()) return pair_.peer_cluster;
    std::string recorded;
    if (!pair_.paired && was_region_) recorded = site_.cluster;
    if (pair_.paired && site_.unfinished.starts_with("--join")) recorded = site_.restored;
    return holds_cluster(rebuild_.hosts, recorded) ? recorded : "";
  }

  // Adds the steps that replace this site's data with a copy of the peer's data.
  void add_join() {
    if (pair_.paired && !pair_.peer_cluster.empty())
      add(fmt::format("save the writes of {} that did not reach {}", pair_.peer, peer_name_),
          &SiteJoin::save_unsent);
    rebuild_.add_installation("--join " + rebuild_.options.join);
    if (holds_cluster(rebuild_.hosts, pair_.peer_cluster) &&
        std::ranges::any_of(rebuild_.hosts, &HostSurvey::is_running))
      add("save those writes again, because " + name_ + " is still running",
          &SiteJoin::save_unsent);
    rebuild_.steps.emplace_back(rebuild_.stop_text(), [this] { return rebuild_.stop_nodes(); });
    replaced_ = replaced_cluster();
    // With --accept-loss, the old backups may be the only copy of writes that were not saved.
    if (!replaced_.empty() && !rebuild_.options.source.accept_loss)
      add("retire the old cluster of " + (pair_.paired ? pair_.peer : name_) + " in its backups",
          &SiteJoin::retire);
    if (pair_.paired) add("end the old pairing in " + peer_name_, &SiteJoin::unpair);
    add(fmt::format("pair {} with {}", peer_name_, name_), &SiteJoin::pair);
    add("back up " + peer_name_ +
            ", restore the backup on this machine, and send the data to node " +
            to_string(site_.hosts.front().node),
        &SiteJoin::copy_data);
  }

  Result<void> set_up_arbiter() { return install_arbiter(run_, *arbiter_, arbiter_settings()); }
  Result<void> save_unsent() { return save_unsent_writes(rebuild_, client_, pair_); }
  Result<void> retire() {
    retire_replaced_cluster(run_, site_, replaced_);
    return {};
  }

  // Ends the peer's old pairing. The hold, lease and silence times of that pairing are first saved
  // in `site_.times`, as options such as "--lease=7000ms". pair() passes them to `region add`, so
  // that the new pairing keeps them.
  Result<void> unpair() {
    if (!pair_.peer_cluster.empty()) {
      site_.times.clear();
      for (const auto& [option, field] : {std::pair{"--hold", "/hold/duration_ms"},
                                          {"--lease", "/lease/duration_ms"},
                                          {"--silence", "/lease/silence_ms"}})
        site_.times.push_back(fmt::format("{}={}ms", option, cell_of(json::find(status_, field))));
      // If the lease and silence times are the defaults, only the first option (--hold) is kept,
      // because those defaults change when an arbiter is added or removed.
      if (has_default_times(status_)) site_.times.resize(1);
      TRY(site_.save());
    }
    for (const RegionStatus::Home& home : pair_.homes)
      if (home.home == pair_.peer)
        print_notice(
            run_,
            fmt::format("to give a home back afterwards, run: mainstay --context {} "
                        "region home {} {}",
                        peer_name_, home.collection.empty() ? "_default" : home.collection, name_));
    TRY(client_.command({"region", "remove"}));
    return {};
  }

  // Pairs the peer with this site. Each pairing gets a new link token and revokes the old one,
  // because the hosts of a lost site still have the old token.
  Result<void> pair() {
    const sys::Path file = peer_.directory / link_token_file;
    TRY_ASSIGN(const std::string old, read_optional_text(file));
    constexpr std::string_view prefix = "mst_";
    // A token has the form "mst_ID_SECRET", and is revoked by its ID.
    if (old.starts_with(prefix))
      TRY(client_.revoke_token(old.substr(0, old.find('_', prefix.size())).substr(prefix.size())));
    TRY(sys::remove_durably(site_.directory / link_token_file));
    TRY(client_.create_token({"link", "--role", "region"}, file));
    TRY(define_link());
    std::vector<std::string> words = site_.times;
    words.insert(words.begin(), {"region", "add", name_, "--this", peer_name_});
    TRY(client_.command(std::move(words)));
    return {};
  }

  // Writes the definition of the region service, which connects `site` to the other region, into
  // the deployment directory of `site`.
  Result<void> write_link(const DeployedSite& site) const {
    SiteOptions link;
    TRY_ASSIGN(link.region_endpoints, api_addresses_in(site.peer));
    TRY_ASSIGN(const SiteClient other, SiteClient::open(run_, site.peer));
    link.region_ca = other.run().flags.ca;
    const bool has_token = std::filesystem::exists(site.directory / link_token_file);
    link.region_token_file = (has_token ? site.directory : site.peer) / link_token_file;
    TRY(apply_site_options(link, site.directory, site.hosts));
    if (!site.arbiter.empty()) TRY(name_arbiter(site.arbiter, site.directory));
    return site.save();
  }

  // Writes the link's files into both deployment directories, and installs them on the peer's
  // hosts.
  Result<void> define_link() {
    // If the regions were paired manually, the link's token exists only on the hosts, so a new one
    // is created.
    if (const sys::Path file = peer_.directory / link_token_file; !std::filesystem::exists(file))
      TRY(client_.create_token({"link", "--role", "region"}, file));
    TRY(write_link(site_));
    TRY(write_link(peer_));
    TRY(write_balancer_files(site_));
    save_context(run_, peer_.directory);
    TRY_ASSIGN(Deployment peer, Deployment::prepare(run_, peer_, {}, false));
    peer.leave_out_lost_hosts();
    peer_is_complete_ = peer.check_none_left_out();
    return peer.roll_out(NodeStart::running);
  }

  Result<void> copy_data() {
    TRY(client_.command({"backup", "run", backup_.service, "--wait"}));
    return restore_to_host(
        run_, source_, rebuild_.hosts.front(), rebuild_.draft->definitions(),
        [this](const std::string& cluster) { return rebuild_.note_restored(cluster); });
  }

  Result<void> wait_for_pair() {
    TRY_ASSIGN(const SiteClient own, SiteClient::open(run_, site_.directory));
    TRY(confirm_backup(run_, site_));
    TRY(peer_is_complete_);
    TRY(retry_for(run_, pair_ready_max, [&]() -> Result<void> {
      TRY(check_region_ready(own, !site_.arbiter.empty()));
      return check_region_ready(client_, !site_.arbiter.empty());
    }));
    TRY_ASSIGN(const json::Value status, get_region(own.run()));
    print_notice(run_, region_summary(status));
    if (!site_.arbiter.empty() && !has_default_times(status))
      print_notice(run_,
                   "the pair keeps its lease and silence. For a take-over within 20 seconds, run "
                   "this in the primary: mainstay region set --lease 7s --silence 14s");
    if (rebuild_.settings.care.drill) TRY(confirm_drill(run_, site_, rebuild_.settings.backup));
    print_missing_care(run_, site_);
    return {};
  }

  Result<void> compare() {
    TRY_ASSIGN(const SiteClient own, SiteClient::open(run_, site_.directory));
    const ContextFlags& peer = client_.run().flags;
    TRY_ASSIGN(const RegionPair both,
               RegionPair::open(own.run(), {peer.endpoints, "", peer.ca, peer.token_file}));
    TRY_ASSIGN(const RegionComparison found, compare_regions(both, {}));
    if (!found.differences.empty())
      return fail(Errc::conflict,
                  fmt::format("the regions hold different data. For details, run: "
                              "mainstay --context {} region compare --peer-context {}",
                              name_, peer_name_));
    print_notice(run_, "found no difference in " + count_text(found.items, "item"));
    if (!found.changing.empty())
      print_notice(run_, count_text(found.changing.size() + found.unchecked, "item") +
                             " changed too often to be compared");
    return {};
  }

  SiteRebuild& rebuild_;
  const Run& run_;
  DeployedSite& site_;
  DeployedSite peer_;
  std::optional<DeployedSite> arbiter_;  // Set only if the command installs an arbiter.
  std::string name_, peer_name_;
  HostSurveys others_;  // The hosts of the peer and of the arbiter.
  // The members below describe the peer.
  const SiteClient client_;
  json::Value status_;  // The peer's region status before the first step.
  RegionStatus pair_;   // The parsed form of `status_`.
  SiteBackup backup_;
  RestoreSource source_;
  bool was_region_ = false;  // True if the site had another region before this command.
  std::string replaced_;     // The result of replaced_cluster(), from before the first step.
  // Holds an error unless all of the peer's hosts received the link's files.
  Result<void> peer_is_complete_;
};

}  // namespace

Result<int> join_site(SiteRebuild& rebuild) {
  const std::string& directory = rebuild.options.join;
  TRY_ASSIGN(DeployedSite peer, DeployedSite::read(directory));
  if (peer.hosts.empty())
    return fail(
        Errc::not_found,
        "--join: " + directory +
            " has no deployment.json. Give the deployment directory of the other region. If "
            "an earlier release wrote it, first deploy that region again, with --backup");
  if (is_same_directory(directory, rebuild.site.directory))
    return fail(Errc::invalid_argument, "--join must name the directory of the other region");
  TRY_ASSIGN(SiteClient client, SiteClient::open(rebuild.run, directory));
  return SiteJoin{rebuild, std::move(peer), std::move(client)}.run();
}

}  // namespace mainstay::tool
