#include "runtime/operations/backup/restore/plan_file.hpp"

#include <algorithm>

#include "runtime/operations/backup/format/json_forms.hpp"
#include "runtime/operations/backup/repository.hpp"

namespace mainstay::backup {

namespace {

void spare_token_fields(json::Fields& f, RestorePlan::SpareToken& token) {
  f("id", token.id);
  f("row", token.row);
}

void successor_fields(json::Fields& f, ClusterSeen& successor) {
  f("cluster", successor.cluster.words, as_hex_words);
  f("end", successor.end);
}

void restore_plan_fields(json::Fields& f, RestorePlan& plan) {
  f("format", plan.format);
  f("new_cluster", plan.new_cluster.words, as_hex_words);
  f("nodes", plan.nodes, [](json::Fields& node, std::uint64_t& id) { node("id", id); });
  f("cluster", plan.cluster);
  f("set", plan.set);
  f.optional("entry", plan.entry);
  f.optional("at", plan.at);
  f.optional("before", plan.before);
  f.optional("history", plan.history);
  f("archive_end", plan.archive_end);
  f("offered_entry", plan.offered.entry);
  f("offered_revision", plan.offered.revision);
  f("latest", plan.is_latest);
  f.optional("loss", plan.loss);
  f.optional("region", plan.region);
  f.optional("token", plan.spare_token, spare_token_fields);
  f.when(plan.spare_token.has_value(), "accept_loss", plan.accepts_loss);
  f.when(plan.spare_token.has_value(), "successors", plan.successors, successor_fields);
  f("adapters", plan.defined.adapters);
  f("services", plan.defined.services);
}

}  // namespace

std::optional<RestorePlan> restore_plan_in(const json::Value& document) {
  RestorePlan plan;
  plan.format = 0;
  json::read_into(document, plan, restore_plan_fields);
  if (plan.format != 3) plan.spare_token.reset();
  const bool is_known = plan.format == 1 || plan.format == 2 || plan.spare_token;
  const bool has_point = plan.entry != 0 || !plan.at.empty() || !plan.before.empty();
  if (!is_known || !plan.new_cluster || plan.cluster.empty() || plan.set.empty() || !has_point ||
      plan.archive_end == 0 ||
      std::ranges::contains(plan.successors, ClusterId{}, &ClusterSeen::cluster))
    return std::nullopt;
  return plan;
}

json::Value to_json(const RestorePlan& plan) {
  return json::write(plan, restore_plan_fields);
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
