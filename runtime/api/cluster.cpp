// The routes that show the cluster's state, change its members and its version, transfer the
// leadership, and drain a node.
#include <charconv>

#include "runtime/api/audit.hpp"
#include "runtime/api/body.hpp"
#include "runtime/api/nodes.hpp"
#include "runtime/api/render.hpp"
#include "runtime/api/request_parts.hpp"
#include "runtime/base/config/values.hpp"
#include "runtime/operations/upgrade/plan.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::api {

namespace {

using http::Request;

constexpr std::uint64_t node_id_max = 65535;
constexpr std::uint64_t cluster_version_max = 65535;

Result<NodeId> node_of_text(std::string_view text) {
  std::uint64_t id = 0;
  const char* end = text.data() + text.size();
  auto [rest, error] = std::from_chars(text.data(), end, id);
  if (error != std::errc{} || rest != end || id == 0 || id > node_id_max)
    return fail(Errc::invalid_argument,
                "'" + std::string{text} + "' is not a valid node ID. Use a number from 1 to 65535");
  return NodeId{id};
}

// Returns the node ID in the JSON field `name`, or 0 if the field is absent.
Result<NodeId> node_member(Members& members, std::string_view name) {
  TRY_ASSIGN(const auto id, members.optional_number(name, 1, node_id_max));
  return NodeId{id.value_or(0)};
}

Result<std::string> address_member(Members& members, std::string_view name) {
  TRY_ASSIGN(const std::string text, members.text(name));
  TRY_ASSIGN(const config::Endpoint endpoint, members.at(name).check(config::parse_endpoint(text)));
  return to_string(endpoint);
}

// The functions add_member_of(), transfer_of() and version_of() each parse the body of one route.
// On an error in the body, `wrong_at` receives its JSON pointer.
Result<AdminCommand> add_member_of(const Request& request, std::string& wrong_at) {
  AdminCommand command;
  command.kind = AdminCommand::Kind::add_member;
  TRY_ASSIGN(const json::Value body, body_of(request));
  TRY_ASSIGN(Members members, Members::of(body, BodyLocation{wrong_at}));
  TRY_ASSIGN(command.node, node_member(members, "id"));
  if (!command.node)
    return members.location().wrong("requires the field \"id\" (the ID of the new node)");
  TRY_ASSIGN(const auto incarnation, members.optional_text("incarnation"));
  if (incarnation) {
    TRY_ASSIGN(command.incarnation.value,
               members.at("incarnation").check(config::parse_integer(*incarnation)));
  }
  TRY_ASSIGN(command.peer_address, address_member(members, "peer_address"));
  TRY_ASSIGN(command.api_address, address_member(members, "api_address"));
  TRY(members.finish());
  return command;
}

Result<AdminCommand> transfer_of(const Request& request, std::string& wrong_at) {
  AdminCommand command;
  command.kind = AdminCommand::Kind::transfer;
  if (request.body.empty()) return command;
  TRY_ASSIGN(const json::Value body, body_of(request));
  TRY_ASSIGN(Members members, Members::of(body, BodyLocation{wrong_at}));
  TRY_ASSIGN(command.node, node_member(members, "to"));
  TRY(members.finish());
  return command;
}

Result<AdminCommand> version_of(const Request& request, std::string& wrong_at) {
  AdminCommand command;
  command.kind = AdminCommand::Kind::set_version;
  TRY_ASSIGN(const json::Value body, body_of(request));
  TRY_ASSIGN(Members members, Members::of(body, BodyLocation{wrong_at}));
  TRY_ASSIGN(const auto to, members.optional_number("to", 1, cluster_version_max));
  if (!to)
    return members.location().wrong("requires the field \"to\" (the target cluster version)");
  command.version = static_cast<std::uint32_t>(*to);
  TRY_ASSIGN(command.accept_loss, members.flag("accept_loss"));
  TRY(members.finish());
  return command;
}

// Parses a command that names its node in the path. The body must be absent or an empty object.
template <AdminCommand::Kind kind>
Result<AdminCommand> of_path(const Request& request, std::string& wrong_at) {
  AdminCommand command;
  command.kind = kind;
  TRY_ASSIGN(command.node, node_of_text(request.captures.at(0)));
  TRY(check_no_members(request, wrong_at));
  return command;
}

using Reader = Result<AdminCommand> (*)(const Request&, std::string&);

std::string_view name_of(AdminCommand::Kind kind) {
  switch (kind) {
    case AdminCommand::Kind::add_member:
      return "add member";
    case AdminCommand::Kind::remove_member:
      return "remove member";
    case AdminCommand::Kind::promote_member:
      return "promote member";
    case AdminCommand::Kind::transfer:
      return "transfer leadership";
    case AdminCommand::Kind::drain:
      return "drain node";
    case AdminCommand::Kind::end_drain:
      return "end drain of node";
    case AdminCommand::Kind::set_version:
      return "change the cluster's version";
  }
  UNREACHABLE();
}

std::string target_of(const AdminCommand& command) {
  if (command.version != 0) return "to " + std::to_string(command.version);
  if (!command.node) return "to the most caught-up voter";
  return "node " + std::to_string(command.node.value);
}

void answer_done(const CallPtr& call, const Result<std::string>& done) {
  if (!done) return call->refuse(done.error());
  call->answer(http::json_response(200, "{\"result\":" + json_string(*done) + "}"));
}

// Runs the command, records its outcome in the audit log, and then responds.
void run(const CallPtr& call, const AdminCommand& command) {
  call->backend().administer(
      command, call->deadline, [call, command](const Result<std::string>& done) {
        const std::string outcome =
            done ? "done" : "refused: " + std::string{to_string(done.error().code)};
        write_audit(call, {std::string{name_of(command.kind)}, target_of(command), outcome, {}},
                    [call, done] { answer_done(call, done); });
      });
}

// Rejects a manual change of the cluster version during an upgrade. The upgrade itself sets the
// version that its nodes can read.
Result<void> check_no_upgrade(Backend& backend) {
  TRY_ASSIGN(const auto view, backend.view());
  const auto row = record::find_value(*view, upgrade::rows, upgrade::plan_key);
  if (!row) return {};
  const auto plan = upgrade::plan_of(*row);
  if (!plan || !plan->is_open()) return {};
  return fail(Errc::conflict,
              "cannot change the cluster version during an upgrade. The cluster version changes "
              "automatically when you finalize the upgrade");
}

// Changes the cluster version unless an upgrade is in progress. check_no_upgrade() reads this
// node's copy of the upgrade plan, so a linearizable read barrier first brings that copy up to
// date.
void run_version_change(const CallPtr& call, const AdminCommand& command) {
  const auto check_and_run = [call, command] {
    if (const auto free = check_no_upgrade(call->backend()); !free)
      return call->refuse(free.error());
    run(call, command);
  };
  call->backend().read_barrier({ReadLevel::linearizable, 0}, call->deadline,
                               [call, check_and_run](const Result<void>& ready) {
                                 if (!ready) return call->refuse(ready.error());
                                 call->responder.post(check_and_run);
                               });
}

// The handler of all administrative routes. `reader` parses the request into a command. With
// ?dry_run=true, the response only describes what the command would do.
template <Reader reader>
void administer(const CallPtr& call) {
  std::string wrong_at;
  bool is_dry_run = false;
  const auto command = [&]() -> Result<AdminCommand> {
    // A change of the version has no `dry_run`, because GET /v1/cluster/version returns its plan.
    TRY(reader == version_of ? check_query(call->request, {})
                             : check_query(call->request, {"dry_run"}));
    TRY_ASSIGN(is_dry_run, switch_parameter(call->request, "dry_run"));
    return reader(call->request, wrong_at);
  }();
  if (!command) return call->refuse(command.error(), {}, wrong_at);
  if (is_dry_run) return answer_with_plan(*call, *command);
  if (command->kind == AdminCommand::Kind::set_version) return run_version_change(call, *command);
  run(call, *command);
}

void show_cluster(const CallPtr& call) {
  if (auto query = check_query(call->request, {}); !query) return call->refuse(query.error());
  call->answer(http::json_response(200, json::to_text(to_json(call->backend().cluster()))));
}

// Shows what a change to the cluster version ?to= would do. In the response, "rows" counts the
// records and old versions that the change would convert, and "lossy" counts those that would lose
// data.
void plan_version(const CallPtr& call) {
  const std::uint32_t now = call->backend().cluster().cluster_version;
  const auto to = [&]() -> Result<std::uint32_t> {
    TRY(check_query(call->request, {"to"}));
    TRY_ASSIGN(const auto wanted, number_parameter(call->request, "to", 1, cluster_version_max));
    return static_cast<std::uint32_t>(wanted.value_or(now));
  }();
  if (!to) return call->refuse(to.error());
  const auto plan = call->backend().plan_version(*to);
  if (!plan) return call->refuse(plan.error());
  json::Array obstacles;
  for (const std::string& one : plan->obstacles) obstacles.push_back(json::Value::string(one));
  call->answer(http::json_response(
      200, json::to_text(
               json::Value::object({{"version", json::Value::number(now)},
                                    {"to", json::Value::number(*to)},
                                    {"rows", json::Value::number(plan->rows)},
                                    {"lossy", json::Value::number(plan->lossy)},
                                    {"obstacles", json::Value::array(std::move(obstacles))}}))));
}

}  // namespace

void add_cluster_routes(Routes& routes) {
  using http::Method;
  using Kind = AdminCommand::Kind;
  routes.add(Method::get, "/v1/cluster", show_cluster);
  routes.add(Method::post, "/v1/cluster/members", administer<add_member_of>);
  routes.add(Method::remove, "/v1/cluster/members/{node}",
             administer<of_path<Kind::remove_member>>);
  routes.add(Method::post, "/v1/cluster/members/{node}/promote",
             administer<of_path<Kind::promote_member>>);
  routes.add(Method::post, "/v1/cluster/transfer", administer<transfer_of>);
  routes.add(Method::get, "/v1/cluster/version", plan_version);
  routes.add(Method::post, "/v1/cluster/version", administer<version_of>);
  routes.add(Method::post, "/v1/nodes/{node}/drain", administer<of_path<Kind::drain>>);
  routes.add(Method::remove, "/v1/nodes/{node}/drain", administer<of_path<Kind::end_drain>>);
  add_node_routes(routes);
  add_doctor_routes(routes);
}

}  // namespace mainstay::api
