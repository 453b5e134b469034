// The commands `mainstay restore cluster` and `restore plan` create a new cluster from a backup. A
// RestorePlan is the file with which several nodes restore the same state. In contrast, `run.plan`
// means a dry run, and `rebuild.plan()` lists the backup files to read.
//
// The restore point is the last moment whose writes are restored. A loss is a text that describes
// writes that the new cluster would lack. It is empty if there are none, and the user can accept it
// with --accept-loss. The undone log is the archived log after the restore point.
#include <algorithm>
#include <filesystem>
#include <iterator>
#include <optional>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/base/time_text.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/operations/restore_steps.hpp"
#include "runtime/operations/backup/lineage.hpp"
#include "runtime/operations/backup/restore/undone_log.hpp"
#include "runtime/record/internal_collections.hpp"
#include "runtime/record/regions/region_commands.hpp"
#include "runtime/record/rows.hpp"
#include "runtime/replication/consensus/restored_formation.hpp"
#include "runtime/replication/store/row_import.hpp"
#include "runtime/sys/file.hpp"
#include "runtime/tool/backup/backup_context.hpp"
#include "runtime/tool/configuration.hpp"
#include "runtime/tool/restore/restore_cluster.hpp"
#include "runtime/tool/restore/restore_directory.hpp"
#include "runtime/tool/restore/restore_plan.hpp"
#include "runtime/tool/restore/restore_take_over.hpp"
#include "runtime/tool/restore/restore_tokens.hpp"

namespace mainstay::tool {

namespace {

namespace fs = std::filesystem;

struct RestoreOptions {
  RestoreSource source;
  std::string configuration;
  std::string plan_file;  // The plan to read, or for `restore plan`, the file to write.
  // The node IDs that `restore plan` uses instead of a configuration.
  std::vector<std::uint64_t> nodes;
};

Result<config::Config> configuration_of(const Run& run, const std::string& file) {
  TRY_ASSIGN(config::Config config, read_configuration(file, run.world.environment));
  if (!config.cluster_peers.empty()) return config;
  print_notice(run,
               "the setting 'cluster.peers' is empty, so the new cluster has only this node. To "
               "restore a cluster of several nodes, list them all in that setting");
  config.cluster_peers.push_back(
      {NodeId{config.node_id}, config.peer_address(), config.api_address()});
  return config;
}

consensus::Member self_of(const config::Config& config, Incarnation incarnation) {
  consensus::Member self;
  self.id = NodeId{config.node_id};
  self.incarnation = incarnation;
  self.peer_address = config.peer_address();
  self.api_address = config.api_address();
  return self;
}

std::vector<consensus::Member> listed_in(const config::Config& config) {
  std::vector<consensus::Member> listed;
  for (const config::Peer& peer : config.cluster_peers) {
    consensus::Member& member = listed.emplace_back();
    member.id = peer.id;
    member.peer_address = peer.peer_address;
    member.api_address = peer.api_address;
  }
  return listed;
}

std::uint64_t user_records_in(const record::StateReader& view) {
  std::uint64_t count = 0;
  view.scan_collections([&count](std::string_view name, const record::Collection& collection) {
    if (!record::is_internal(name)) count += collection.live;
    return true;
  });
  return count;
}

// Names the other nodes, as in "node 2" or "nodes 2, 3". Returns "" if there are none.
std::string other_nodes_text(const config::Config& config) {
  std::string ids;
  for (const config::Peer& peer : config.cluster_peers)
    if (peer.id.value != config.node_id) ids += (ids.empty() ? "" : ", ") + to_string(peer.id);
  if (ids.empty()) return {};
  return (config.cluster_peers.size() > 2 ? "nodes " : "node ") + ids;
}

Result<backup::Rebuilt> read_records(const Run& run, const config::Config& config,
                                     backup::Rebuild& rebuild) {
  store::StoreOptions options;
  options.directory = config.data_directory;
  options.node = NodeId{config.node_id};
  options.log_map_bytes = config.storage_log_map_max;
  options.record_map_bytes = config.storage_record_map_max;
  return rebuild.run([&] { return store::RowImport::begin(options, run.world.random); });
}

// The declaration of hub::effects in release 0.9.0, which may restore other nodes with the same
// plan of format 2. The hub adds the newer indexes when it starts.
constexpr const char* effects_of_format_2 =
    R"({"description":"What shall happen outside, and its receipt","indexes":[)"
    R"({"name":"open","pointer":"/open"},{"name":"subject","pointer":"/subject"},)"
    R"({"name":"trace","pointer":"/trace"},{"name":"state","pointer":"/state"}]})";

// Returns the writes that pause the adapters and services. `plan` is the plan file with which
// several nodes restore the same state, or null. All these nodes must make the same writes, so the
// plan's list of definitions is used instead of the files on this host.
std::vector<record::Action> pause_actions(const config::Config& config,
                                          const record::StateReader& view,
                                          const RestorePlan* plan) {
  const backup::RestoreSteps& steps = integration::restore_steps();
  if (plan == nullptr) return backup::rest_everything(view, defined_on_host(config), steps);
  if (plan->format == 1) return backup::rest_known_kinds(view, plan->defined, steps);
  std::vector<record::Action> actions = backup::rest_everything(view, plan->defined, steps);
  if (plan->format == 2)
    for (record::Action& action : actions)
      if (action.kind == record::ActionKind::declare && action.key == integration::hub::effects)
        action.value = Bytes{std::string{effects_of_format_2}};
  return actions;
}

// Returns the later clusters whose logs the restore reads. The repository's list can grow between
// the restores of several nodes, which would then write different rows, so they use the plan's
// list.
Result<backup::Clusters> successors_to_read(const OpenedSource& source,
                                            const RestoreSource& options, const RestorePlan* plan) {
  const bool is_shared = plan != nullptr && plan->nodes.size() > 1;
  if (is_shared && plan->spare_token) return plan->successors;
  TRY_ASSIGN(backup::Clusters later, successors_of(source, options));
  if (!is_shared || later.empty()) return later;
  return fail(Errc::precondition_failed,
              "cluster " + to_string(later.back().cluster) +
                  " was restored from these backups, but the plan does not list it. Its revoked "
                  "tokens would work again, and its outbound operations could be repeated. Nothing "
                  "was restored. Create a new plan with `mainstay restore plan`, and restore all "
                  "nodes with that plan");
}

// Fails if this host defines an adapter or service that the plan would not pause.
Result<void> check_plan_pauses_all(const config::Config& config, const record::StateReader& view,
                                   const RestorePlan& plan) {
  const auto names = backup::left_running(view, plan.defined, defined_on_host(config));
  if (names.empty()) return {};
  return fail(Errc::precondition_failed,
              fmt::format("neither the backup nor the plan knows these adapters or services, so "
                          "they would not be paused: {}. "
                          "Nothing was restored. Move their definition files away until `mainstay "
                          "restore resume`, and run the command again",
                          fmt::join(names, ", ")));
}

bool has_tokens(const record::StateReader& view) {
  bool is_found = false;
  record::scan_rows(view, record::system_collection::tokens, "",
                    [&is_found](std::string_view, const json::Value&) {
                      is_found = true;
                      return false;
                    });
  return is_found;
}

// Reads the archived log after the restore point, up to entry `last`.
//
// The other region may have made writes before the restore point that an outage delayed until after
// it. A description of them is added to `loss`. They need no --accept-loss, because the state at
// the restore point is intact and the backups still contain them.
Result<backup::UndoneLog> review_undone_log(const Run& run, const OpenedSource& source,
                                            const RestoreSource& options,
                                            const record::StateReader& restored,
                                            consensus::Index last, const RestorePlan* plan,
                                            std::string& loss) {
  TRY_ASSIGN(const auto keys, backup::read_key_file(options.selection.identity));
  const ClusterId origin = source.rebuild.plan().set.cluster;
  TRY_ASSIGN(const backup::Clusters later, successors_to_read(source, options, plan));
  backup::UndoneLog log =
      backup::read_undone_log(*source.repository, keys, origin, restored, source.moment, last,
                              later, integration::restore_steps());
  // All nodes that share a plan file must read the same log, so a temporary error fails the
  // restore.
  if (log.error && log.error->code == Errc::unavailable) return Failure{*log.error};
  if (log.error) {
    const std::string gap =
        "the log after the restore point was not read in full: " + log.error->message;
    if (log.error->code != Errc::too_large && has_tokens(restored) && !options.accept_loss)
      return fail(
          Errc::precondition_failed,
          gap +
              ". Tokens that were revoked since then could work again. Nothing was restored. To "
              "restore anyway, add --accept-loss, or create a plan with that option");
    print_notice(
        run, gap + ". Check which tokens were revoked since then, and what the adapters have sent");
  }
  if (!log.peer_loss.empty()) loss += (loss.empty() ? "" : ". Also, ") + log.peer_loss;
  if (!log.peer_notice.empty()) print_notice(run, log.peer_notice);
  if (log.has_erasure)
    print_notice(run,
                 "personal data was erased after the restore point, and the restored records may "
                 "contain it. When the cluster has started, repeat those erasures");
  return log;
}

// Returns the rows that list the outbound operations that were sent after the restore point.
// Release 0.9.0 leaves them out for a backup from before cluster version 5. They are therefore left
// out here too if that release can restore other nodes with the same plan.
std::vector<record::Action> undone_operations(const Run& run, const OpenedSource& source,
                                              const RestorePlan* plan, backup::UndoneLog log) {
  std::vector<record::Action> rows;
  constexpr std::uint32_t data_format_of_version_5 = 6;
  if (plan == nullptr || plan->format >= 3 ||
      source.rebuild.manifest().data_format >= data_format_of_version_5)
    for (auto& [key, row] : log.operations) rows.push_back(std::move(row));
  else if (!log.operations.empty())
    print_notice(
        run,
        "the adapters have sent operations after the restore point. The backup is from before "
        "cluster version 5, so compare the external systems with the records yourself");
  return rows;
}

// Fills the data directory in four steps:
//
//   1. It imports the backup and replays the archived log up to the restore point.
//   2. It checks that any loss was accepted, either in `options` or in the `plan`.
//   3. It scans the log after the restore point, for sent outbound operations and revocations. This
//      is skipped for a drill, and for a cluster that joins as a second region.
//   4. It makes the final writes, which pause the adapters, and stores the first membership.
//
// `plan` is null unless the restore follows a plan file.
Result<RestoredCluster> write_directory(const Run& run, const config::Config& config,
                                        OpenedSource& source, const RestoreSource* options,
                                        const RestorePlan* plan) {
  const ClusterId origin = source.rebuild.plan().set.cluster;
  // The end of the archived log. A plan fixes it, so that all nodes use the same position.
  const backup::Position offered =
      plan != nullptr ? plan->offered : backup::archived_position(*source.repository, origin);
  TRY_ASSIGN(const backup::Rebuilt rebuilt, read_records(run, config, source.rebuild));
  // `source.rival` is the warning that the backup may come from a clone of the cluster. A drill,
  // which is a trial restore with null `options`, replaces no data and has no --accept-loss. It
  // therefore ignores that warning.
  if (options == nullptr) source.rival.clear();
  // `loss` describes the writes that the new cluster lacks. It is determined again after the
  // import, because a corrupted file is detected only when it is read.
  std::string loss = cluster_loss(source, rebuilt.hole);
  if (plan != nullptr) TRY(check_loss_is_planned(*plan, missing_since_plan(*plan, source)));
  if (plan != nullptr) TRY(check_loss_is_planned(*plan, loss));
  if (options != nullptr) TRY(check_loss(*options, loss));
  if (plan != nullptr && loss.empty()) loss = plan->loss;
  consensus::Formed formed = consensus::form_restored(
      self_of(config, rebuilt.import->incarnation()), listed_in(config), run.world.random);
  if (plan != nullptr) formed.cluster = plan->new_cluster;
  TRY_ASSIGN(const record::StateReader* saved, rebuilt.import->view());
  record::Pairing pairing = record::read_pairing(*saved);
  if (!pairing.is_paired()) pairing = {};
  // With --as-region, the new cluster joins the backup's cluster as its second region.
  const bool joins = options != nullptr && !options->as_region.empty();
  if (plan != nullptr && !joins) TRY(check_plan_pauses_all(config, *saved, *plan));
  // The rows that list the outbound operations that were sent after the restore point, and the
  // writes that correct the tokens.
  std::vector<record::Action> undone, tokens;
  if (options != nullptr && !joins) {
    TRY_ASSIGN(backup::UndoneLog log,
               review_undone_log(run, source, *options, *saved, offered.entry, plan, loss));
    TRY_ASSIGN(tokens, correct_tokens(run, config, *saved, log, plan));
    undone = undone_operations(run, source, plan, std::move(log));
  }
  if (joins) TRY(rebuilt.import->join_as(options->as_region, origin));
  std::uint64_t user_records = 0;
  // Returns the final writes to the restored records, which are made before the node starts.
  const auto final_writes = [&](const record::StateReader& view) {
    user_records = user_records_in(view);
    if (joins) return backup::forget_peer_state(view);
    std::vector<record::Action> actions = pause_actions(config, view, plan);
    // A plan file of format 1 gets only the writes that pause the adapters and services.
    if (plan != nullptr && plan->format == 1) return actions;
    // The rows in `undone` are added only if their collection exists, or if one of `actions`
    // declares it.
    if (!undone.empty() &&
        (view.find_collection(undone[0].collection) ||
         std::ranges::count(actions, undone[0].collection, &record::Action::key) != 0))
      std::ranges::move(undone, std::back_inserter(actions));
    std::ranges::move(backup::note_restore_point(view, origin, rebuilt.counters, offered),
                      std::back_inserter(actions));
    std::ranges::move(tokens, std::back_inserter(actions));
    return actions;
  };
  const auto first_membership = [&config, plan, &formed](const record::Counters& last) {
    // If a plan restores several nodes, they do not know each other's incarnations yet. Their first
    // membership therefore has placeholders, which are replaced when all nodes are running.
    if (plan == nullptr || plan->nodes.size() == 1) return formed.initial;
    return consensus::restored_placeholders(listed_in(config), last.applied_index, last.hash);
  };
  TRY_ASSIGN(const record::Counters restored,
             rebuilt.import->finish(formed.cluster, final_writes, first_membership));
  for (const std::string& notice : {loss, end_text(source)})
    if (!notice.empty()) print_notice(run, notice);
  return RestoredCluster{formed.cluster, rebuilt.counters,  restored.revision, std::move(loss),
                         user_records,   pairing.self_name, pairing.peer_name, joins};
}

// Adds to a JSON result whether the restore reaches the requested point.
json::Value with_reach(json::Value result, const OpenedSource& source, const std::string& loss) {
  result.set("complete", json::Value::boolean(loss.empty()));
  if (!loss.empty()) result.set("loss", text(loss));
  if (!end_text(source).empty())
    result.set("archived_until", text(mainstay::time_text(source.rebuild.plan().end.at)));
  return result;
}

// Returns the text that follows "node 1 is ready to start" in the final message.
std::string start_text(const config::Config& config, ClusterId cluster, bool is_planned) {
  const std::string others = other_nodes_text(config);
  if (is_planned && !others.empty())
    return "as a member of the new cluster " + to_string(cluster) + ", which forms when " + others +
           " have been restored and started, too";
  return "as the first of the new cluster " + to_string(cluster) +
         (others.empty() ? "" : "; " + others + " can join with empty directories");
}

void preview_restore(const Run& run, const config::Config& config, const OpenedSource& source,
                     const std::string& loss, const std::string& region, bool is_planned) {
  const std::string others = other_nodes_text(config);
  std::string plan = "write " + work_text(source) + ", of cluster " +
                     to_string(source.rebuild.plan().set.cluster) + ", into '" +
                     config.data_directory + "' as node " + std::to_string(config.node_id) +
                     (region.empty() ? " of a new cluster" : " of the new region " + region);
  if (!others.empty()) plan += is_planned ? " with " + others : ", which " + others + " can join";
  if (!loss.empty()) plan += ". Data would be lost: " + loss;
  if (const std::string end = end_text(source); !end.empty() && loss.empty()) plan += "; " + end;
  print(run, with_reach(json::Value::object({{"plan", text(plan)}}), source, loss),
        "would " + plan);
}

void print_next_steps(const Run& run, const RestoredCluster& restored) {
  if (restored.has_joined)
    return print_notice(run,
                        "this cluster is region " + restored.source_peer +
                            ". Replication starts when the nodes of both regions have a "
                            "service of the kind `region` that names the other region. Check it "
                            "with `mainstay region status`");
  if (!restored.source_region.empty())
    print_notice(run, "the backup is of region " + restored.source_region +
                          ", but the new cluster is not paired with region " +
                          restored.source_peer +
                          ". If that region still runs, do not resume this cluster. Instead, pair "
                          "that region again and restore its backup with --as-region. To take both "
                          "regions back in time, stop that region, and let it join this cluster");
  print_notice(run,
               "adapters and services are paused. Make sure that the old site is shut down, then "
               "run `mainstay restore resume`");
}

json::Value with_region(json::Value result, const RestoredCluster& restored) {
  if (!restored.source_region.empty()) result.set("source_region", text(restored.source_region));
  if (restored.has_joined) result.set("region", text(restored.source_peer));
  return result;
}

Result<int> report_restored(const Run& run, const config::Config& config,
                            const OpenedSource& source, const RestoredCluster& restored,
                            bool is_planned) {
  const std::string old_cluster = to_string(source.rebuild.plan().set.cluster);
  print_notice(run, "your own collections contain " + count_text(restored.user_records, "record") +
                        ". The other records belong to Mainstay itself");
  print_next_steps(run, restored);
  const record::Counters& moment = restored.moment;
  const std::string last_write = mainstay::time_text(backup::last_write_of(moment));
  const json::Value result = json::Value::object({{"cluster", text(to_string(restored.cluster))},
                                                  {"node", number(config.node_id)},
                                                  {"directory", text(config.data_directory)},
                                                  {"set", text(source.rebuild.plan().set.text())},
                                                  {"entry", number(moment.applied_index)},
                                                  {"last_write", text(last_write)},
                                                  {"records", number(moment.live_records)},
                                                  {"state_hash", text(hex_of(moment.hash))},
                                                  {"revision", number(restored.revision)},
                                                  {"user_records", number(restored.user_records)}});
  return print(run, with_reach(with_region(result, restored), source, restored.loss),
               "restored " + std::to_string(moment.live_records) + " records of cluster " +
                   old_cluster + " as they were after log entry " +
                   std::to_string(moment.applied_index) + "; the last write was at " + last_write +
                   "\nnode " + std::to_string(config.node_id) + " is ready to start " +
                   start_text(config, restored.cluster, is_planned));
}

// Describes the data that the plan would lose, given the current contents of the repository.
Result<std::string> planned_loss(const Run& run, const RestorePlan& plan,
                                 const RestoreSource& options, const OpenedSource& source) {
  TRY_ASSIGN(const std::string added, added_since_plan(run, plan, options));
  for (const std::string& loss :
       {added, missing_since_plan(plan, source), cluster_loss(source, source.rebuild.plan().hole)})
    if (!loss.empty()) return loss;
  return plan.loss;
}

// Runs `restore cluster`. It checks the plan file, the data directory and the expected data loss
// before it writes anything. A dry run prints its preview before the loss is checked, so that the
// user sees the preview even if the restore would be refused. The "founder" in the calls below is
// the plan's node with the lowest ID, which creates the cluster.
Result<int> run_restore(const Run& run, RestoreOptions options) {
  TRY_ASSIGN(const config::Config config, configuration_of(run, options.configuration));
  std::optional<RestorePlan> plan;
  if (!options.plan_file.empty()) {
    TRY_ASSIGN(plan, read_restore_plan(options.plan_file, config));
    options.source = as_planned(options.source, *plan);
  }
  TRY_ASSIGN(OpenedSource source, open_source(run, options.source));
  if (plan) TRY(check_plan_is_unused(*source.repository, *plan));
  std::string loss = cluster_loss(source, source.rebuild.plan().hole);
  if (plan) {
    TRY_ASSIGN(loss, planned_loss(run, *plan, options.source, source));
  }
  TRY(check_target(config, source.rebuild.manifest()));
  warn_of_little_room(run, config, source.rebuild.manifest());
  if (plan) TRY(check_founder_is_new(*source.repository, options.plan_file, *plan, config.node_id));
  if (run.plan)
    preview_restore(run, config, source, loss, options.source.as_region, plan.has_value());
  if (plan) TRY(check_loss_is_planned(*plan, loss));
  TRY(check_loss(options.source, loss));
  if (run.plan) return 0;
  TRY(make_data_directory(run, config.data_directory, options.configuration));
  TRY_ASSIGN(const RestoredCluster restored,
             restore_cluster(run, config, source, &options.source, plan ? &*plan : nullptr));
  if (plan)
    mark_founder_restored(run, *source.repository, options.plan_file, *plan, config.node_id);
  return report_restored(run, config, source, restored, plan.has_value());
}

// Returns the configuration for `restore plan`. A plan needs only the node IDs. With --nodes, the
// configuration is built from these IDs, so the command can run on a machine that is not a node.
Result<config::Config> configuration_for_plan(const Run& run, const RestoreOptions& options) {
  if (options.nodes.empty()) return configuration_of(run, options.configuration);
  config::Config config;
  config.adapters_directory.clear();
  config.services_directory.clear();
  for (const std::uint64_t node : options.nodes)
    config.cluster_peers.emplace_back().id.value = node;
  return config;
}

Result<int> write_restore_plan(const Run& run, const RestoreOptions& options) {
  TRY_ASSIGN(const config::Config config, configuration_for_plan(run, options));
  TRY_ASSIGN(const OpenedSource source, open_source(run, options.source));
  const std::string loss = cluster_loss(source, source.rebuild.plan().hole);
  TRY(check_loss(options.source, loss));
  for (const std::string& notice : {loss, end_text(source)})
    if (!notice.empty()) print_notice(run, notice);
  TRY_ASSIGN(const RestorePlan plan, plan_restore(run, config, options.source, source, loss));
  const json::Value document = to_json(plan);
  const std::string content = json::to_text(document);
  if (options.plan_file == "-") return print(run, document, content);
  TRY(sys::write_file_durably(fs::absolute(options.plan_file), content + "\n"));
  return print(run, with_reach(document, source, loss),
               "wrote " + options.plan_file + ": each node of the new cluster " +
                   to_string(plan.new_cluster) + " will restore " + work_text(source));
}

// Adds the options that `restore cluster` and `restore plan` share.
void add_restore_options(CLI::App* command, RestoreOptions& options, const char* config_help) {
  add_repository(command, "--from", options.source.selection);
  add_identity(command, options.source.selection);
  command->add_option("--config", options.configuration, config_help);
  add_moment(command, options.source);
  add_set(command, options.source.selection,
          "Name of the backup to restore, as shown by `backup list`. To also restore later writes, "
          "add --at, --entry or --before. By default, the command uses the latest backup before "
          "the restore point.");
  add_cluster(command, options.source);
  add_accept_loss(command, options.source);
  command
      ->add_option("--as-region", options.source.as_region,
                   "Create the second region of a pair instead of an independent cluster. Give the "
                   "new region's name, as in `region add`. The restored data must be from after "
                   "you ran `region add`. The restore pauses no adapters or services, and later "
                   "writes are replicated from the first region.")
      ->check([](const std::string& name) {
        const auto valid = record::check_region_name(name);
        return valid ? std::string{} : valid.error().message;
      });
}

void add_restore_plan_command(CLI::App& restore, Run& run) {
  const auto options = std::make_shared<RestoreOptions>();
  CLI::App* command = restore.add_subcommand(
      "plan",
      "Write a plan file for restoring all nodes at the same time. The file specifies the backup, "
      "the restore point and the ID of the new cluster. Give the file to `restore cluster "
      "--plan-file` on every node.");
  add_restore_options(command, *options,
                      "Configuration file of any node of the new cluster. In a container, omit "
                      "this option to use the node's `MAINSTAY_*` environment variables.");
  command
      ->add_option("--nodes", options->nodes,
                   "IDs of all nodes of the new cluster, as in `1,2,3`. Use this option instead of "
                   "--config on a machine that is not a node.")
      ->delimiter(',')
      ->check(CLI::Range(std::uint64_t{1}, std::uint64_t{65535}))
      ->excludes("--config");
  command->add_option("--out", options->plan_file, "File to write, or `-` for standard output.")
      ->required();
  on_backups(run, command, "--from", options->source.selection,
             [&run, options] { return write_restore_plan(run, *options); });
}

}  // namespace

std::string cluster_loss(const OpenedSource& source, const std::optional<backup::Hole>& hole) {
  std::string loss = loss_text(source, hole);
  if (loss.empty()) loss = source.successor;
  return loss + (loss.empty() || source.rival.empty() ? "" : ". Also, ") + source.rival;
}

Result<RestoredCluster> restore_cluster(const Run& run, const config::Config& config,
                                        OpenedSource& source, const RestoreSource* options,
                                        const RestorePlan* plan) {
  TRY(check_target(config, source.rebuild.manifest()));
  print_notice(run, "restoring " + work_text(source));
  auto restored = write_directory(run, config, source, options, plan);
  // Even a failed restore leaves a lock file, which the node must be able to open.
  const auto given = give_to_owner(config.data_directory);
  if (restored) TRY(given);
  // This notice is only for a restore to an earlier point, as opposed to the latest data.
  if (restored && options != nullptr && !restored->has_joined &&
      (plan != nullptr ? !plan->is_latest : !moment_text(source.moment).empty()))
    print_notice(run,
                 "when they resume, adapters read everything again that arrived after the restore "
                 "point. If a bad file or row caused the restore, first move the file out of the "
                 "adapter's archive directory, or correct the row");
  return restored;
}

void add_restore_commands(CLI::App& app, Run& run) {
  const auto options = std::make_shared<RestoreOptions>();
  CLI::App* restore = app.add_subcommand("restore", "Restore a cluster, a collection or a record.");
  restore->require_subcommand(1);
  restore->fallthrough();
  CLI::App* cluster = restore->add_subcommand(
      "cluster",
      "Restore a backup as a new cluster. The command creates the data directory of the first "
      "node. The other nodes then join with empty data directories. For a faster restore, run the "
      "command on every node with --plan-file. By default, the command restores the most recent "
      "data in the repository.");
  add_restore_options(cluster, *options,
                      "Configuration file of the node to restore. In a container, omit this option "
                      "to use the node's `MAINSTAY_*` environment variables.");
  CLI::Option* plan_file =
      cluster
          ->add_option("--plan-file", options->plan_file,
                       "File written by `restore plan`. The new cluster forms only after you have "
                       "restored every node with this file and started all of them.")
          ->check([](const std::string& value) {
            return std::string{value.empty() ? "the value must not be empty" : ""};
          });
  for (const char* planned : {"--at", "--entry", "--before", "--set", "--cluster", "--history",
                              "--accept-loss", "--as-region"})
    plan_file->excludes(planned);
  add_plan(run, cluster);
  on_backups(run, cluster, "--from", options->source.selection,
             [&run, options] { return run_restore(run, *options); });
  add_restore_plan_command(*restore, run);
  add_restore_record_commands(*restore, run);
  add_restore_open_command(*restore, run);
  add_take_over_command(*restore, run);
}

}  // namespace mainstay::tool
