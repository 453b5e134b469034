// Two kinds of plan occur here. A RestorePlan is the plan file that all nodes share. A
// backup::Plan, from `rebuild.plan()`, lists the backup (`set`) and the log files that one restore
// reads. Its `end` is the last archived log entry that the restore reads, and its `hole` is a gap
// in the archived log.
//
// A RestoreSource holds the options that select the repository and the restore point. open_source()
// turns it into an OpenedSource, which is a backup that is ready to be restored.
#include "runtime/tool/restore/restore_plan.hpp"

#include <algorithm>
#include <filesystem>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/base/time_text.hpp"
#include "runtime/operations/backup/lineage.hpp"
#include "runtime/sys/file.hpp"
#include "runtime/tool/restore/restore_tokens.hpp"

namespace mainstay::tool {

namespace {

constexpr std::size_t restore_plan_bytes_max = limits::mib;

std::set<std::uint64_t> peer_ids_of(const config::Config& config) {
  std::set<std::uint64_t> ids;
  for (const config::Peer& peer : config.cluster_peers) ids.insert(peer.id.value);
  return ids;
}

// Returns true if the restore point is a time, and the archived log ends at or before that time.
// Writes from before that time may then still reach the archive later, and they belong in the
// restore.
bool ends_before_time(const OpenedSource& source) {
  return source.moment.at && source.rebuild.plan().end.at <= *source.moment.at;
}

}  // namespace

Result<backup::Clusters> successors_of(const OpenedSource& source, const RestoreSource& options) {
  backup::Clusters later;
  const auto all = backup::survey_clusters(*source.repository);
  if (!all && options.accept_loss) return later;
  if (!all)
    return fail(Errc::precondition_failed,
                "cannot check whether this cluster was restored before: " + all.error().message +
                    ". Tokens that were revoked since then could work again. Nothing was restored. "
                    "To restore anyway, add --accept-loss");
  const auto own =
      std::ranges::find(*all, source.rebuild.plan().set.cluster, &backup::ClusterSeen::cluster);
  for (const backup::ClusterSeen& seen : *all)
    if (own != all->end() && seen.succeeds(*own)) later.push_back(seen);
  std::ranges::sort(later, {}, &backup::ClusterSeen::last_activity);
  return later;
}

Result<RestorePlan> plan_restore(const Run& run, const config::Config& config,
                                 const RestoreSource& options, const OpenedSource& source,
                                 std::string loss) {
  const backup::Plan& files = source.rebuild.plan();
  RestorePlan plan;
  while (!plan.new_cluster)
    plan.new_cluster.words = {run.world.random.next(), run.world.random.next()};
  plan.nodes = peer_ids_of(config);
  plan.cluster = to_string(files.set.cluster);
  plan.set = files.set.text();
  // A restore point that is a time or an idempotency key is stored as it is. Its log entry is found
  // only during the restore.
  if (source.moment.at) plan.at = mainstay::time_text(*source.moment.at);
  plan.before = source.moment.before;
  if (plan.at.empty() && plan.before.empty())
    plan.entry = source.moment.entry.value_or(files.end.entry);
  plan.history = options.history;
  plan.archive_end = files.end.entry;
  plan.offered = backup::archived_position(*source.repository, files.set.cluster);
  plan.region = options.as_region;
  // `is_latest` means that the user asked for the latest data, so a restore must check whether the
  // repository has received more since. A new region needs no such check, because its peer
  // replicates the later writes.
  plan.is_latest = plan.region.empty() && options.selection.set.empty() &&
                   (moment_text(source.moment).empty() || ends_before_time(source));
  plan.loss = std::move(loss);
  plan.defined = defined_on_host(config);
  if (!plan.region.empty()) return plan;
  TRY_ASSIGN(plan.successors, successors_of(source, options));
  if (!plan.is_latest || !plan.loss.empty() || !plan.successors.empty()) {
    const record::Action token = issue_spare_token(run);
    plan.format = 3;
    plan.spare_token = {token.key, std::string{token.value.view()}};
    plan.accepts_loss = options.accept_loss;
  }
  return plan;
}

Result<RestorePlan> read_restore_plan(const std::string& file, const config::Config& config) {
  TRY_ASSIGN(const std::string content, sys::read_text_file(file, restore_plan_bytes_max));
  const auto plan = backup::restore_plan_in(json::parse(content).value_or(json::Value::object()));
  if (!plan)
    return fail(Errc::invalid_argument,
                "'" + file +
                    "' is not a complete restore plan of this release. Create it with `mainstay "
                    "restore plan`, and copy it to each node unchanged");
  if (plan->nodes == peer_ids_of(config)) return *plan;
  return fail(
      Errc::invalid_argument,
      fmt::format("the plan '{}' is for the nodes {}, but this node's setting "
                  "'cluster.peers' lists the nodes {}. Use the same list on all nodes",
                  file, fmt::join(plan->nodes, ", "), fmt::join(peer_ids_of(config), ", ")));
}

RestoreSource as_planned(RestoreSource options, const RestorePlan& plan) {
  options.selection.cluster = plan.cluster;
  options.selection.set = plan.set;
  options.entry = plan.entry;
  options.at = plan.at;
  options.before = plan.before;
  options.history = plan.history;
  options.as_region = plan.region;
  options.accept_loss = plan.accepts_loss || !plan.loss.empty();
  return options;
}

std::string missing_since_plan(const RestorePlan& plan, const OpenedSource& source) {
  const std::uint64_t end = source.rebuild.plan().end.entry;
  if (!ends_before_time(source) || end >= plan.archive_end) return {};
  return fmt::format("the archived log ends with entry {}, but the plan needs it up to entry {}",
                     end, plan.archive_end);
}

Result<std::string> added_since_plan(const Run& run, const RestorePlan& plan,
                                     RestoreSource options) {
  if (!plan.is_latest) return std::string{};
  // Without the plan's backup and entry, open_source() finds the latest data in the repository.
  options.selection.set.clear();
  options.entry = 0;
  TRY_ASSIGN(const OpenedSource latest, open_source(run, options));
  const backup::Plan& files = latest.rebuild.plan();
  if (files.end.entry > plan.archive_end)
    return fmt::format("the plan ends with entry {}, but the repository now has entries up to {}",
                       plan.archive_end, files.end.entry);
  // The archived log has not grown since the plan was made. The restore may still miss writes that
  // follow a gap in the log, or that were made in a cluster restored from this one. These two cases
  // are checked only if the plan does not already accept a loss.
  if (!plan.loss.empty()) return std::string{};
  return files.hole ? loss_text(latest, files.hole) : latest.successor;
}

Result<void> check_founder_is_new(backup::Storage& repository, const std::string& file,
                                  const RestorePlan& plan, std::uint64_t node) {
  // `plan.nodes` is sorted, so its first element is the founder.
  if (node != *plan.nodes.begin()) return {};
  const auto marker = sys::read_file(file + ".used", restore_plan_bytes_max);
  if (!marker && marker.error().code != Errc::not_found) return Failure{marker.error()};
  TRY_ASSIGN(const auto root, repository.list(""));
  const bool is_in_repository =
      std::ranges::count(root, plan_marker(plan), &backup::StorageEntry::name) != 0;
  // A marker file next to the plan shows that the plan was used only if the file contains the ID of
  // this plan's new cluster.
  if (!is_in_repository && (!marker || !marker->starts_with(to_string(plan.new_cluster))))
    return {};
  return fail(
      Errc::conflict,
      fmt::format("this plan has already been used to restore node {}, as '{}' records. Using "
                  "it again could found a second cluster with the same ID and revisions. If the "
                  "cluster is running, start this node with an empty data directory. Otherwise, "
                  "create a new plan with `mainstay restore plan` and restore all nodes with it",
                  node,
                  is_in_repository ? repository.text() + "/" + plan_marker(plan) : file + ".used"));
}

void mark_founder_restored(const Run& run, backup::Storage& repository, const std::string& file,
                           const RestorePlan& plan, std::uint64_t node) {
  if (node != *plan.nodes.begin()) return;
  const auto shared = repository.put(plan_marker(plan), to_string(plan.new_cluster) + "\n");
  std::error_code error;
  const std::filesystem::path marker = std::filesystem::absolute(file + ".used", error);
  // A plan from standard input has no directory for a marker.
  if (marker.parent_path() != "/dev" &&
      sys::write_file_durably(marker, to_string(plan.new_cluster) + "\n"))
    return;
  if (shared) return;
  print_notice(run, "cannot write to the repository or to '" + marker.string() +
                        "' to mark the plan as used. Do not restore this node with it again: for "
                        "another attempt, create a new plan with `mainstay restore plan`");
}

}  // namespace mainstay::tool
