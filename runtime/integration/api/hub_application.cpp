// Lists the hub's routes with their access rules, and makes its contributions to the routes of the
// runtime.
#include "runtime/integration/api/hub_application.hpp"

#include <algorithm>
#include <span>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/integration/api/flows.hpp"
#include "runtime/integration/api/questions.hpp"
#include "runtime/integration/api/sample_file.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/way_down.hpp"
#include "runtime/integration/mapping/declared_collections.hpp"
#include "runtime/operations/upgrade/releases.hpp"

namespace mainstay::api {

namespace {

using http::Method;
using json::Value;
namespace hub = integration::hub;

// The handlers check the access to the collections that the path does not name.
constexpr Access hub_access[] = {
    {Method::post, "/v1/collections/{collection}/records/{key}/preview", Role::writer, true},
    {Method::get, "/v1/stock", Role::reader},
    {Method::get, "/v1/orders", Role::reader},
    {Method::get, "/v1/recall", Role::reader},
    {Method::get, "/v1/search", Role::reader},
    {Method::get, "/v1/adapters", Role::reader},
    {Method::get, "/v1/adapters/{adapter}", Role::reader},
    {Method::get, "/v1/adapters/{adapter}/definition", Role::operating},
    {Method::post, "/v1/adapters/{adapter}/test", Role::operating},
    {Method::post, "/v1/adapters/{adapter}/pause", Role::operating},
    {Method::post, "/v1/adapters/{adapter}/resume", Role::operating},
    {Method::post, "/v1/adapters/{adapter}/forget", Role::operating},
    {Method::post, "/v1/adapters/{adapter}/trust", Role::operating},
    {Method::post, "/v1/adapters/{adapter}/move", Role::operating},
    {Method::post, "/v1/adapters/{adapter}/backfill", Role::operating},
    {Method::post, "/v1/adapters/{adapter}/sweep", Role::operating},
    {Method::post, "/v1/adapters/{adapter}/remap", Role::operating},
    {Method::post, "/v1/adapters/{adapter}/reconcile", Role::operating},
    {Method::post, "/v1/adapters/{adapter}/replay", Role::operating},
    {Method::get, "/v1/adapters/{adapter}/position", Role::reader},
    {Method::post, "/v1/adapters/{adapter}/position", Role::operating},
    {Method::get, "/v1/adapters/{adapter}/shrink", Role::reader},
    {Method::post, "/v1/adapters/{adapter}/shrink", Role::operating},
    {Method::post, "/v1/collections/{collection}/purge", Role::operating, true},
    {Method::get, "/v1/items/{item}/factors", Role::reader},
    {Method::remove, "/v1/items/{item}/factors/{factor}", Role::operating},
    {Method::post, "/v1/erase", Role::admin, false, true},
    {Method::get, "/v1/adapters/{adapter}/letters", Role::reader},
    {Method::get, "/v1/adapters/{adapter}/letters/{letter}", Role::reader},
    {Method::put, "/v1/adapters/{adapter}/letters/{letter}", Role::operating},
    {Method::post, "/v1/adapters/{adapter}/letters/{letter}/replay", Role::operating},
    {Method::post, "/v1/adapters/{adapter}/letters/{letter}/discard", Role::operating},
    {Method::post, "/v1/adapters/{adapter}/letters/{letter}/preview", Role::operating},
    {Method::get, "/v1/letter-groups", Role::reader},
    {Method::post, "/v1/adapters/{adapter}/letter-groups/{group}/replay", Role::operating},
    {Method::post, "/v1/adapters/{adapter}/letter-groups/{group}/discard", Role::operating},
    {Method::get, "/v1/flows", Role::reader},
    {Method::get, "/v1/adapters/{adapter}/operations", Role::reader},
    {Method::get, "/v1/trace/{key}/summary", Role::reader},
    {Method::get, "/v1/adapters/{adapter}/reconciliations", Role::reader},
    {Method::get, "/v1/adapters/{adapter}/discrepancies", Role::reader},
    {Method::post, "/v1/adapters/{adapter}/discrepancies/explain", Role::operating},
    {Method::post, "/v1/adapters/{adapter}/discrepancies/reopen", Role::operating},
    {Method::get, "/v1/adapters/{adapter}/notices", Role::reader},
    {Method::post, "/v1/adapters/{adapter}/notices/dismiss", Role::operating},
    {Method::get, "/v1/trace/{key}", Role::reader},
};

std::span<const GrantRule> hub_grant_rules() {
  static const std::vector<GrantRule> rules{
      {"/v1/adapters/{adapter}/letters/{letter}/preview", {hub::letters, hub::effects}},
      {"/v1/adapters/{adapter}/letter", {hub::letters}},
      {"/v1/adapters/{adapter}/notices", {hub::adapters, hub::letters}},
      {"/v1/adapters/{adapter}/operations", {hub::effects}},
      {"/v1/adapters/{adapter}/reconciliations", {hub::reconciliations}},
      {"/v1/adapters/{adapter}/discrepancies", {hub::discrepancies}},
      {"/v1/adapters/{adapter}/pause", {hub::adapters}},
      {"/v1/adapters/{adapter}/resume", {hub::adapters}},
      {"/v1/adapters/{adapter}/forget", {hub::adapters}},
      {"/v1/adapters/{adapter}/move", {hub::adapters}},
      {"/v1/adapters/{adapter}/test", {hub::adapters}},
      {"/v1/adapters/{adapter}/remap", {hub::commands, hub::states}},
      {"POST /v1/adapters", {hub::commands}},
      {"/v1/adapters", {hub::adapters}},
      {"/v1/stock", {"stock_moves"}},
      {"/v1/orders", {"orders"}},
      {"/v1/items", {"items"}},
      {"/v1/flows", {hub::adapters}},
      {"/v1/letter-groups", {hub::letters}},
      {"/v1/trace/{key}/summary", {hub::inbox, hub::effects, hub::letters, hub::adapters}},
      {"/v1/trace", {hub::inbox, hub::effects, hub::letters}},
  };
  return rules;
}

class HubApplication final : public Application {
 public:
  explicit HubApplication(HubOptions options) { state_.options = std::move(options); }

  HubState& state() const { return state_; }

  void add_routes(Routes& routes) const override {
    add_answer_routes(routes);
    add_adapter_routes(routes);
    add_letter_routes(routes);
    add_reconciliation_routes(routes);
    add_trace_routes(routes);
  }
  std::span<const Access> access_table() const override { return hub_access; }
  std::span<const GrantRule> grant_rules() const override { return hub_grant_rules(); }

  // "Canonical" collections are the hub's standard collections, such as the orders.
  std::string how_to_declare(const std::string& collection) const override {
    if (std::ranges::count(integration::canonical_collections(), collection,
                           &integration::DeclaredCollection::name) == 0)
      return Application::how_to_declare(collection);
    return fmt::format(
        "For the hub's canonical records, run `mainstay collection declare {0} --standard`. "
        "Otherwise, declare it with PUT /v1/collections/{0}",
        collection);
  }

  void answer_csv(const CallPtr& call, const PagedList& list) const override {
    answer_list_as_csv(call, list);
  }

  // Warns about the adapters that export the collection.
  void warn_about_restore(const Call& call, const std::string& collection,
                          PlannedChange& plan) const override {
    if (!call.principal.may_see(placement::adapters.placed)) return;
    const auto definitions = adapter_definitions(*call.context);
    for (const auto* exporter : integration::exporters_of(*definitions, collection))
      plan.warnings.push_back({"exported",
                               {{"adapter", Value::string(exporter->name)}},
                               "adapter " + exporter->name +
                                   " exports this collection, so it may send the restored value"});
  }

  // Warns if adapter definitions use settings that `release` does not know.
  void warn_about_release(const std::string& release, PlannedChange& plan) const override {
    if (!state_.options.adapters || !upgrade::is_older(release, "0.10.0")) return;
    const auto definitions = state_.options.adapters();
    std::string adapters;
    for (const auto& definition : definitions->usable) {
      const auto names = integration::settings_of_version_six(*definition);
      if (!names.empty())
        adapters += fmt::format("{}{} ({})", adapters.empty() ? "" : ", ", definition->name,
                                fmt::join(names, ", "));
    }
    if (adapters.empty()) return;
    plan.warnings.push_back(
        {"rejects_definitions",
         {{"release", Value::string(release)}, {"adapters", Value::string(adapters)}},
         fmt::format("release {} rejects settings of these adapters: {}. Remove them first. If a "
                     "mapping needs them, go back to the definitions and mappings for that release",
                     release, adapters)});
  }

 private:
  mutable HubState state_;
};

}  // namespace

HubState& hub_state(const Context& context) {
  return dynamic_cast<const HubApplication&>(context.application()).state();
}

std::shared_ptr<const Application> hub_application(HubOptions options) {
  return std::make_shared<const HubApplication>(std::move(options));
}

}  // namespace mainstay::api
