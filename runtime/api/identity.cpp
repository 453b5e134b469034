// The route GET /v1/identity, which shows the caller's identity and the routes that it may use.
#include <fmt/format.h>

#include "runtime/api/monitoring.hpp"
#include "runtime/api/request_parts.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/cluster/backups.hpp"
#include "runtime/cluster/dead_letters.hpp"
#include "runtime/cluster/placement/rows.hpp"
#include "runtime/cluster/service_levels.hpp"
#include "runtime/operations/upgrade/plan.hpp"

namespace mainstay::api {

namespace {

using json::Value;

std::span<const GrantRule> runtime_grant_rules() {
  namespace backups = cluster::backups;
  static const std::vector<GrantRule> rules{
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
std::vector<std::string> collections_needed(const Application& application, const Access& access,
                                            const std::string& asked) {
  if (access.collection && !asked.empty()) return {asked};
  for (const auto rules : {runtime_grant_rules(), application.grant_rules()})
    for (const GrantRule& rule : rules)
      if (access.pattern.starts_with(rule.route) || route_name(access).starts_with(rule.route))
        return {rule.collections.begin(), rule.collections.end()};
  return {};
}

// Predicts whether the principal may use the route, and gives the reason if not. It runs the checks
// of a real request. The principal is a copy, because enter() modifies it.
Value permission_value(const Application& application, Principal principal, const Access& access,
                       const std::string& asked) {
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
  for (const std::string& collection : collections_needed(application, access, asked))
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
  const Application& application = call->context->application();
  for (const Access& access : access_table(application))
    permissions.emplace_back(route_name(access),
                             permission_value(application, principal, access, asked));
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
