#include "runtime/tool/restore/restore_plan.hpp"

#include <algorithm>
#include <filesystem>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/base/time_text.hpp"
#include "runtime/sys/file.hpp"
#include "runtime/tool/document.hpp"

namespace mainstay::tool {

namespace {

constexpr std::uint64_t restore_plan_format = 1;
constexpr std::size_t restore_plan_bytes_max = limits::mib;

std::set<std::uint64_t> peer_ids_of(const config::Config& config) {
  std::set<std::uint64_t> ids;
  for (const config::Peer& peer : config.cluster_peers) ids.insert(peer.id.value);
  return ids;
}

json::Value array_of_names(const std::set<std::string>& names) {
  json::Array items;
  for (const std::string& name : names) items.push_back(text(name));
  return json::Value::array(std::move(items));
}

std::set<std::string> names_at(const json::Value& object, std::string_view field) {
  std::set<std::string> names;
  for (const json::Value& item : json::items_at(object, field))
    if (item.is(json::Type::string)) names.insert(item.text());
  return names;
}

// Empty if a required field is missing.
std::optional<RestorePlan> restore_plan_in(const json::Value& document) {
  RestorePlan plan;
  plan.new_cluster.words = words_of_hex(text_of(document, "new_cluster")).value_or(Hash128{});
  for (const json::Value& node : json::items_at(document, "nodes"))
    plan.nodes.insert(json::number_at(node, "id"));
  plan.cluster = text_of(document, "cluster");
  plan.set = text_of(document, "set");
  plan.entry = json::number_at(document, "entry");
  plan.at = text_of(document, "at");
  plan.before = text_of(document, "before");
  plan.history = json::number_at(document, "history");
  plan.archive_end = json::number_at(document, "archive_end");
  plan.is_latest = flag_at(document, "latest");
  plan.loss = text_of(document, "loss");
  plan.region = text_of(document, "region");
  plan.defined = {names_at(document, "adapters"), names_at(document, "services")};
  const bool has_point = plan.entry != 0 || !plan.at.empty() || !plan.before.empty();
  if (json::number_at(document, "format") != restore_plan_format || !plan.new_cluster ||
      plan.cluster.empty() || plan.set.empty() || !has_point || plan.archive_end == 0)
    return std::nullopt;
  return plan;
}

// Whether the files end before a write that the requested time might include.
bool ends_before_time(const OpenedSource& source) {
  return source.moment.at && source.rebuild.plan().end.at <= *source.moment.at;
}

}  // namespace

RestorePlan plan_restore(const Run& run, const config::Config& config, const RestoreSource& options,
                         const OpenedSource& source, std::string loss) {
  const backup::Plan& files = source.rebuild.plan();
  RestorePlan plan;
  while (!plan.new_cluster)
    plan.new_cluster.words = {run.world.random.next(), run.world.random.next()};
  plan.nodes = peer_ids_of(config);
  plan.cluster = to_string(files.set.cluster);
  plan.set = files.set.text();
  // Only the restore itself finds the entry for a time or an operation.
  if (source.moment.at) plan.at = mainstay::time_text(*source.moment.at);
  plan.before = source.moment.before;
  if (plan.at.empty() && plan.before.empty())
    plan.entry = source.moment.entry.value_or(files.end.entry);
  plan.history = options.history;
  plan.archive_end = files.end.entry;
  plan.region = options.as_region;
  // The peer of a new region keeps writing, and sends the later writes over the link.
  plan.is_latest = plan.region.empty() && options.place.set.empty() &&
                   (moment_text(source.moment).empty() || ends_before_time(source));
  plan.loss = std::move(loss);
  plan.defined = defined_on_host(config);
  return plan;
}

json::Value to_json(const RestorePlan& plan) {
  json::Array nodes;
  for (const std::uint64_t node : plan.nodes)
    nodes.push_back(json::Value::object({{"id", number(node)}}));
  json::Value document = json::Value::object({{"format", number(restore_plan_format)},
                                              {"new_cluster", text(to_string(plan.new_cluster))},
                                              {"nodes", json::Value::array(std::move(nodes))},
                                              {"cluster", text(plan.cluster)},
                                              {"set", text(plan.set)}});
  if (plan.entry != 0) document.set("entry", number(plan.entry));
  if (!plan.at.empty()) document.set("at", text(plan.at));
  if (!plan.before.empty()) document.set("before", text(plan.before));
  if (plan.history != 0) document.set("history", number(plan.history));
  document.set("archive_end", number(plan.archive_end));
  document.set("latest", json::Value::boolean(plan.is_latest));
  if (!plan.loss.empty()) document.set("loss", text(plan.loss));
  if (!plan.region.empty()) document.set("region", text(plan.region));
  document.set("adapters", array_of_names(plan.defined.adapters));
  document.set("services", array_of_names(plan.defined.services));
  return document;
}

Result<RestorePlan> read_restore_plan(const std::string& file, const config::Config& config) {
  TRY_ASSIGN(std::string content, sys::read_file(file, restore_plan_bytes_max));
  constexpr std::string_view byte_order_mark = "\xef\xbb\xbf";
  if (content.starts_with(byte_order_mark)) content.erase(0, byte_order_mark.size());
  const auto plan = restore_plan_in(json::parse(content).value_or(json::Value::object()));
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
  options.place.cluster = plan.cluster;
  options.place.set = plan.set;
  options.entry = plan.entry;
  options.at = plan.at;
  options.before = plan.before;
  options.history = plan.history;
  options.as_region = plan.region;
  options.accept_loss = !plan.loss.empty();
  return options;
}

Result<void> check_loss_is_planned(const RestorePlan& plan, const std::string& loss) {
  if (loss.empty() || loss == plan.loss) return {};
  return fail(Errc::precondition_failed,
              "the restore would lose data in a way that the plan did not accept: " + loss +
                  ". Nothing was restored. The repository has changed since the plan was written. "
                  "Repair it, or create a new plan with `mainstay restore plan` and restore all "
                  "nodes with that plan");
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
  options.place.set.clear();
  options.entry = 0;
  TRY_ASSIGN(const OpenedSource latest, open_source(run, options));
  const backup::Plan& files = latest.rebuild.plan();
  if (files.end.entry > plan.archive_end)
    return fmt::format("the plan ends with entry {}, but the repository now has entries up to {}",
                       plan.archive_end, files.end.entry);
  if (!plan.loss.empty()) return std::string{};
  return files.hole ? loss_text(latest, files.hole) : latest.successor;
}

Result<void> check_plan_is_unused(backup::Place& repository, const RestorePlan& plan) {
  TRY_ASSIGN(const auto clusters, backup::list_clusters(repository));
  if (std::ranges::count(clusters, plan.new_cluster) == 0) return {};
  return fail(Errc::conflict,
              "this plan has already been used: cluster " + to_string(plan.new_cluster) +
                  " has written backups since then. To replace one node of that cluster, start the "
                  "node with an empty data directory. To restore the cluster again, create a new "
                  "plan with `mainstay restore plan`");
}

Result<void> check_founder_is_new(const std::string& file, const RestorePlan& plan,
                                  std::uint64_t node) {
  if (node != *plan.nodes.begin()) return {};
  const auto marker = sys::read_file(file + ".used", restore_plan_bytes_max);
  if (!marker && marker.error().code != Errc::not_found) return Failure{marker.error()};
  if (!marker || !marker->starts_with(to_string(plan.new_cluster))) return {};
  return fail(
      Errc::conflict,
      fmt::format("this plan has already been used to restore node {}, as '{}.used' records. Using "
                  "it again could found a second cluster with the same ID and revisions. If the "
                  "cluster is running, start this node with an empty data directory. Otherwise, "
                  "create a new plan with `mainstay restore plan` and restore all nodes with it",
                  node, file));
}

void mark_founder_restored(const Run& run, const std::string& file, const RestorePlan& plan,
                           std::uint64_t node) {
  if (node != *plan.nodes.begin()) return;
  std::error_code error;
  const std::filesystem::path marker = std::filesystem::absolute(file + ".used", error);
  // A plan from standard input has no directory for a marker.
  if (marker.parent_path() != "/dev" &&
      sys::write_file_durably(marker, to_string(plan.new_cluster) + "\n"))
    return;
  tell_notice(run, "cannot write '" + marker.string() +
                       "' to mark the plan as used. Do not restore this node with it again: for "
                       "another attempt, create a new plan with `mainstay restore plan`");
}

}  // namespace mainstay::tool
