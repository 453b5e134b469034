#include "runtime/backup/restore/plan_file.hpp"

#include <algorithm>

#include "runtime/backup/repository.hpp"
#include "runtime/base/checksum.hpp"
#include "runtime/base/json_members.hpp"

namespace mainstay::backup {

namespace {

json::Value array_of_names(const std::set<std::string>& names) {
  json::Array items;
  for (const std::string& name : names) items.push_back(json::Value::string(name));
  return json::Value::array(std::move(items));
}

std::set<std::string> names_at(const json::Value& object, std::string_view field) {
  std::set<std::string> names;
  for (const json::Value& item : json::items_at(object, field))
    if (item.is(json::Type::string)) names.insert(item.text());
  return names;
}

}  // namespace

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
  plan.offered = {json::number_at(document, "offered_entry"),
                  json::number_at(document, "offered_revision")};
  plan.format = json::number_at(document, "format");
  plan.accepts_loss = flag_at(document, "accept_loss");
  if (const json::Value* token = json::find(document, "token", json::Type::object);
      token != nullptr && plan.format == 3)
    plan.spare_token = {text_of(*token, "id"), text_of(*token, "row")};
  for (const json::Value& item : json::items_at(document, "successors")) {
    ClusterSeen& successor = plan.successors.emplace_back();
    successor.cluster.words = words_of_hex(text_of(item, "cluster")).value_or(Hash128{});
    successor.end = json::number_at(item, "end");
    if (!successor.cluster) return std::nullopt;
  }
  const bool is_known = plan.format == 1 || plan.format == 2 || plan.spare_token;
  const bool has_point = plan.entry != 0 || !plan.at.empty() || !plan.before.empty();
  if (!is_known || !plan.new_cluster || plan.cluster.empty() || plan.set.empty() || !has_point ||
      plan.archive_end == 0)
    return std::nullopt;
  return plan;
}

json::Value to_json(const RestorePlan& plan) {
  json::Array nodes;
  for (const std::uint64_t node : plan.nodes)
    nodes.push_back(json::Value::object({{"id", json::Value::number(node)}}));
  json::Value document =
      json::Value::object({{"format", json::Value::number(plan.format)},
                           {"new_cluster", json::Value::string(to_string(plan.new_cluster))},
                           {"nodes", json::Value::array(std::move(nodes))},
                           {"cluster", json::Value::string(plan.cluster)},
                           {"set", json::Value::string(plan.set)}});
  if (plan.entry != 0) document.set("entry", json::Value::number(plan.entry));
  if (!plan.at.empty()) document.set("at", json::Value::string(plan.at));
  if (!plan.before.empty()) document.set("before", json::Value::string(plan.before));
  if (plan.history != 0) document.set("history", json::Value::number(plan.history));
  document.set("archive_end", json::Value::number(plan.archive_end));
  document.set("offered_entry", json::Value::number(plan.offered.entry));
  document.set("offered_revision", json::Value::number(plan.offered.revision));
  document.set("latest", json::Value::boolean(plan.is_latest));
  if (!plan.loss.empty()) document.set("loss", json::Value::string(plan.loss));
  if (!plan.region.empty()) document.set("region", json::Value::string(plan.region));
  if (plan.spare_token) {
    document.set("token",
                 json::Value::object({{"id", json::Value::string(plan.spare_token->id)},
                                      {"row", json::Value::string(plan.spare_token->row)}}));
    document.set("accept_loss", json::Value::boolean(plan.accepts_loss));
    json::Array successors;
    for (const ClusterSeen& one : plan.successors)
      successors.push_back(
          json::Value::object({{"cluster", json::Value::string(to_string(one.cluster))},
                               {"end", json::Value::number(one.end)}}));
    document.set("successors", json::Value::array(std::move(successors)));
  }
  document.set("adapters", array_of_names(plan.defined.adapters));
  document.set("services", array_of_names(plan.defined.services));
  return document;
}

Result<void> check_loss_is_planned(const RestorePlan& plan, const std::string& loss) {
  if (loss.empty() || loss == plan.loss) return {};
  return fail(Errc::precondition_failed,
              "the restore would lose data in a way that the plan did not accept: " + loss +
                  ". Nothing was restored. The repository has changed since the plan was written. "
                  "Repair it, or create a new plan with `mainstay restore plan` and restore all "
                  "nodes with that plan");
}

Result<void> check_plan_is_unused(Storage& repository, const RestorePlan& plan) {
  TRY_ASSIGN(const auto clusters, list_clusters(repository));
  if (std::ranges::count(clusters, plan.new_cluster) == 0) return {};
  return fail(Errc::conflict,
              "this plan has already been used: cluster " + to_string(plan.new_cluster) +
                  " has written backups since then. To replace one node of that cluster, start the "
                  "node with an empty data directory. To restore the cluster again, create a new "
                  "plan with `mainstay restore plan`");
}

std::string plan_marker(const RestorePlan& plan) {
  return "plan-" + to_string(plan.new_cluster) + ".used";
}

}  // namespace mainstay::backup
