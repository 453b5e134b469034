// The route GET /v1/identity, which shows the caller's identity and the routes that it may use.
#include <fmt/format.h>

#include "runtime/api/monitoring.hpp"
#include "runtime/api/request_parts.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/cluster/backups.hpp"
#include "runtime/cluster/dead_letters.hpp"
#include "runtime/cluster/service_levels.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/operations/upgrade/plan.hpp"

namespace mainstay::api {

namespace {

using json::Value;

// A GrantRule names the built-in collections to which a route's handler requires access. GET
// /v1/identity uses the rules to predict whether a request would be allowed. A route uses the first
// rule whose `route` is a prefix of its path pattern, with or without the method in front. A test
// compares the rules with the handlers.
struct GrantRule {
  std::string_view route;
  std::vector<const char*> collections;
};

const std::vector<GrantRule>& grant_rules() {
  namespace hub = integration::hub;
  namespace backups = cluster::backups;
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
      {"/v1/services/{service}/letters", {cluster::dead_letters::collection}},
      {"/v1/services", {placement::services.placed}},
      {"POST /v1/backups", {backups::requests}},
      {"/v1/backups", {backups::states, placement::services.placed}},
      {"/v1/recovery", {backups::states, placement::services.placed}},
      {"/v1/drills", {backups::drills, placement::services.placed}},
      {"/v1/sla", {cluster::service_levels::spans}},
      {"/v1/upgrade", {upgrade::rows}},
  };
  return rules;
}

std::string route_name(const Access& access) {
  return fmt::format("{} {}", http::to_string(access.method), access.pattern);
}

// Returns the collections that the route needs access to. `asked` is the value of ?collection=, or
// "". If the route has a collection's name in its path, `asked` is taken as that name.
std::vector<std::string> collections_needed(const Access& access, const std::string& asked) {
  if (access.collection && !asked.empty()) return {asked};
  for (const GrantRule& rule : grant_rules())
    if (access.pattern.starts_with(rule.route) || route_name(access).starts_with(rule.route))
      return {rule.collections.begin(), rule.collections.end()};
  return {};
}

// Predicts whether the principal may use the route, and gives the reason if not. It runs the checks
// of a real request. The principal is a copy, because enter() modifies it.
Value permission_value(Principal principal, const Access& access, const std::string& asked) {
  Value value = Value::object({{"role", Value::string(std::string{to_string(access.role)})},
                               {"allowed", Value::boolean(true)}});
  // A token's permission to call actor methods applies regardless of its role and collections.
  if (principal.enters_by_calls(access, asked)) return value;
  const auto deny = [&value](const char* reason, const Error& error) {
    value.set("allowed", Value::boolean(false));
    value.set("reason", Value::string(reason));
    value.set("detail", Value::string(error.message));
  };
  if (const auto allowed = principal.enter(access); !allowed) {
    deny("role", allowed.error());
    return value;
  }
  // Some routes affect all collections, and are denied to a token that is limited to a few.
  if (const auto allowed = principal.need_scope(access); !allowed) {
    deny("collection", allowed.error());
    value.set("collection", Value::string("*"));
    return value;
  }
  for (const std::string& collection : collections_needed(access, asked))
    if (const auto allowed = principal.need_collection(collection); !allowed) {
      deny("collection", allowed.error());
      value.set("collection", Value::string(collection));
      break;
    }
  return value;
}

Value grants_value(const std::vector<std::string>& grants) {
  json::Array names;
  for (const std::string& name : grants) names.push_back(Value::string(name));
  return Value::array(std::move(names));
}

void show_identity(const CallPtr& call) {
  if (auto query = check_query(call->request, {"collection"}); !query)
    return call->refuse(query.error());
  const std::string* given = call->request.parameter("collection");
  const std::string asked = given == nullptr ? "" : well_formed(*given);
  const Principal& principal = call->principal;
  json::Object permissions;
  for (const Access& access : access_table())
    permissions.emplace_back(route_name(access), permission_value(principal, access, asked));
  const ClusterView cluster = call->backend().cluster();
  http::Response response = http::json_response(
      200,
      json::to_text(Value::object(
          {{"name", Value::string(principal.name)},
           {"role", Value::string(std::string{to_string(principal.role)})},
           {"collections", principal.collections ? grants_value(*principal.collections) : Value{}},
           {"read", grants_value(principal.read)},
           {"write", grants_value(principal.write)},
           {"operate", grants_value(principal.operate)},
           {"calls", grants_value(principal.calls)},
           {"audit", Value::boolean(principal.audit)},
           {"single_sign_on", Value::boolean(principal.is_person)},
           {"expires", principal.expires ? Value::string(*principal.expires) : Value{}},
           {"auth_enabled", Value::boolean(call->context->options.auth_enabled)},
           {"node", Value::number(cluster.self.value)},
           {"release", Value::string(cluster.release)},
           {"permissions", Value::object(std::move(permissions))}})));
  response.headers.emplace_back("Cache-Control", "no-store");
  call->answer(std::move(response));
}

}  // namespace

void add_identity_routes(Routes& routes) {
  routes.add(http::Method::get, "/v1/identity", show_identity);
}

}  // namespace mainstay::api
