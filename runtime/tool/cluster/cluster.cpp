// Implements `mainstay member`, `transfer` and `drain`, which change the cluster's members and its
// leader. A drain takes a node out of service for maintenance. A node's "incarnation" is the random
// ID of its data directory.
#include <algorithm>

#include "runtime/tool/cluster/member_plan.hpp"
#include "runtime/tool/cluster/restart.hpp"
#include "runtime/tool/cluster/safe_stop.hpp"
#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

namespace {

struct ClusterOptions {
  std::uint64_t node = 0;
  std::string peer_address, api_address, incarnation;
  bool end = false;  // True for `drain --end`.
};
using ClusterOptionsPtr = std::shared_ptr<ClusterOptions>;

using RequestKind = wire::AdminRequest::Kind;

std::string members_now(const cluster::ClusterView& view) {
  std::string text = "; members now:";
  for (const cluster::MemberView& member : view.members)
    text += " " + to_string(member.id) + " (" + member.role() + ")";
  return text + ", leader " + (view.leader ? to_string(view.leader) : "-");
}

// Queries the node that is being added for its incarnation, which identifies its data directory.
Result<Incarnation> incarnation_at(Run& run, const std::string& address, NodeId node, Millis wait) {
  TRY_ASSIGN(const config::Endpoint endpoint, config::parse_endpoint(address));
  TRY_ASSIGN(client::Session * session, run.session());
  const auto reply = session->ask_node(endpoint, {http::Method::get, "/v1/cluster"}, wait);
  if (!reply)
    return fail(reply.error().code,
                "cannot ask the new node for the ID of its data directory (" +
                    reply.error().message +
                    "). Start the node first, or give this ID with --incarnation");
  TRY_ASSIGN(const json::Value answer, object_of(*reply));
  TRY_ASSIGN(const cluster::ClusterView view, cluster::view_of(answer));
  if (view.self != node)
    return fail(Errc::conflict, "the API address " + address + " belongs to node " +
                                    to_string(view.self) + ", not to node " + to_string(node));
  return view.incarnation;
}

// Returns the new node's incarnation for the dry run of `member add`, or zero if it is unknown. The
// plan depends on the incarnation only if a member already has this node ID. Only in that case is
// the new node queried.
Result<Incarnation> incarnation_to_plan(Run& run, const cluster::ClusterView& view,
                                        const ClusterOptions& options) {
  if (!options.incarnation.empty()) {
    Incarnation given;
    TRY_ASSIGN(given.value, config::parse_integer(options.incarnation));
    return given;
  }
  const NodeId node{options.node};
  if (std::ranges::find(view.members, node, &cluster::MemberView::id) == view.members.end())
    return Incarnation{};
  return incarnation_at(run, options.api_address, node, run.status_wait());
}

// Implements --dry-run for all commands in this file. The tool itself predicts the outcome from the
// status of the nodes.
Result<int> show_plan(Run& run, RequestKind kind, const ClusterOptions& options) {
  // This gives the usual error if the cluster is unreachable or rejects the token.
  TRY_ASSIGN(const cluster::ClusterView view, cluster_view(run));
  TRY_ASSIGN(client::Session * session, run.session());
  wire::AdminRequest request;
  request.kind = kind;
  request.member.id = NodeId{options.node};
  request.member.peer_address = options.peer_address;
  request.member.api_address = options.api_address;
  if (kind == RequestKind::add_member) {
    TRY_ASSIGN(request.member.incarnation, incarnation_to_plan(run, view, options));
  }
  const auto plan = plan_cluster_action(query_cluster(*session, run.status_wait()), request);
  // plan_cluster_action() assumes that the cluster must forward the request to the node, and may
  // reject the request for that reason. `drain --end` contacts the node directly instead. Its dry
  // run therefore ignores every predicted rejection except "unknown node".
  if (plan.refusal && (kind != RequestKind::end_drain || plan.refusal->code == Errc::not_found))
    return Failure{*plan.refusal};
  if (kind == RequestKind::remove_member &&
      std::ranges::count(view.members, request.member.id, &cluster::MemberView::id) == 0)
    return print_plan(run, "change nothing, because node " + to_string(request.member.id) +
                               " is not a member" + members_now(view));
  for (const auto& effect : plan.effects)
    if (effect.is_warning) print_notice(run, "warning: " + effect.text);
  return print_plan(run,
                    plan.description + (kind == RequestKind::end_drain ? "" : members_now(view)));
}

// Moves the session to a ready node, because a removed or isolated node has an outdated member list
// and cannot report the outcome of a change. The session keeps using the endpoint that responds
// here. If no node is ready, the first endpoint is used.
Result<void> prefer_ready_node(Run& run) {
  TRY_ASSIGN(client::Session * session, run.session());
  if (session->endpoints().size() > 1)
    static_cast<void>(session->seek({http::Method::get, "/readyz"},
                                    {.deadline = std::min(run.deadline, status_wait_max)}));
  return {};
}

// Sends a change request and prints its result. The request has no idempotency key, so it is not
// repeated once it may have been carried out.
Result<int> command(Run& run, http::Method method, std::string target,
                    const json::Value& body = json::Value::object()) {
  http::Call call{method, std::move(target)};
  if (!body.members().empty()) {
    call.headers.emplace_back("Content-Type", "application/json");
    call.body = Bytes{json::to_text(body)};
  }
  TRY(prefer_ready_node(run));
  auto reply = run.ask(call, client::Repeat::unless_sent);
  if (!reply && reply.error().code == Errc::outcome_unknown)
    return fail(
        Errc::outcome_unknown,
        reply.error().message +
            ". The change may or may not have been applied. Run `mainstay status` to find out");
  if (!reply) return Failure{reply.error()};
  TRY_ASSIGN(const json::Value document, object_of(*reply));
  return print(run, document, text_of(document, "result"));
}

Result<int> list_members(Run& run) {
  TRY(prefer_ready_node(run));
  TRY_ASSIGN(const json::Value cluster, run.get("/v1/cluster"));
  const json::Value* members = cluster.find("members");
  if (members == nullptr || !members->is(json::Type::array))
    return fail(Errc::internal, "the node's response contains no member list");
  if (const auto view = mainstay::cluster::view_of(cluster); view && !view->leader)
    print_notice(run, "this list may be outdated, because node " + to_string(view->self) +
                          " knows no leader");
  if (run.json) return print(run, *members, "");
  return print_rows(run, members->items(),
                    {{"NODE", "id"},
                     {"ROLE", "role"},
                     {"PEER", "peer_address"},
                     {"API", "api_address"},
                     {"INCARNATION", "incarnation"}});
}

Result<int> add_member(Run& run, const ClusterOptions& options) {
  if (run.plan) return show_plan(run, RequestKind::add_member, options);
  json::Value body = json::Value::object({{"id", number(options.node)},
                                          {"peer_address", text(options.peer_address)},
                                          {"api_address", text(options.api_address)}});
  std::string incarnation = options.incarnation;
  if (incarnation.empty()) {
    TRY(run.session());  // Opening the session sets `run.deadline`.
    TRY_ASSIGN(const Incarnation own,
               incarnation_at(run, options.api_address, NodeId{options.node}, run.deadline));
    incarnation = to_string(own);
  }
  body.set("incarnation", text(incarnation));
  return command(run, http::Method::post, "/v1/cluster/members", body);
}

// Warns if the drain has left no ready node. Errors are ignored, because the drain has already
// succeeded.
void warn_if_none_is_ready(Run& run, NodeId drained) {
  const auto view = cluster_view(run);
  // `voters` is 0 if there is no leader.
  if (!view || view->voters == 0) return;
  const auto seen = fetch_cluster_status(run);
  if (!seen || std::ranges::any_of(seen->nodes, [drained](const NodeStatus& node) {
        return node.ready && node.id != drained;
      }))
    return;
  print_notice(run,
               "warning: no other node is ready, so load balancers have no node to send requests "
               "to. To undo the drain, run: mainstay drain " +
                   to_string(drained) + " --end");
}

// Ends a node's drain. The request is sent to the drained node first, because that also works
// without links between the nodes. If this host cannot reach it, another node forwards the request.
Result<int> end_drain(Run& run, const ClusterOptions& options) {
  if (run.plan) return show_plan(run, RequestKind::end_drain, options);
  TRY_ASSIGN(const cluster::ClusterView view, cluster_view(run));
  std::string address;
  for (const cluster::MemberView& member : view.members)
    if (member.id.value == options.node) address = member.api_address;
  const std::string name = "node " + std::to_string(options.node);
  if (address.empty()) return fail(Errc::not_found, name + " is not a member of the cluster");
  TRY_ASSIGN(const config::Endpoint endpoint, config::parse_endpoint(address));
  TRY_ASSIGN(client::Session * session, run.session());
  const http::Call call{http::Method::remove,
                        "/v1/nodes/" + std::to_string(options.node) + "/drain"};
  auto reply = session->ask_node(endpoint, call, run.deadline);
  if (!reply && reply.error().code != Errc::forbidden && view.self.value != options.node)
    if (auto forwarded = run.ask(call, client::Repeat::unless_sent)) reply = std::move(forwarded);
  if (!reply) return Failure{reply.error()};
  TRY_ASSIGN(const json::Value done, object_of(*reply));
  return print(run, done, text_of(done, "result"));
}

CLI::Option* add_node(CLI::App& app, const char* name, const ClusterOptionsPtr& options,
                      const char* text) {
  return app.add_option(name, options->node, text)
      ->check(CLI::Range(std::uint64_t{1}, std::uint64_t{65535}));
}

}  // namespace

void add_cluster_commands(CLI::App& app, Run& run) {
  const auto options = std::make_shared<ClusterOptions>();
  const auto member_target = [options] {
    return "/v1/cluster/members/" + std::to_string(options->node);
  };

  CLI::App* member = add_group(app, "member", "List, add, promote and remove cluster members.");
  on(run, member->add_subcommand("list", "List the members of the cluster."),
     [&run] { return list_members(run); });

  CLI::App* add = member->add_subcommand(
      "add",
      "Add a node to the cluster. The node joins as a learner (a non-voting member). It becomes a "
      "voter automatically when it has caught up with the leader.");
  add_node(*add, "node", options, "ID of the new node.")->required();
  add->add_option("peer_address", options->peer_address,
                  "Address (`host:port`) at which other nodes reach the new node.")
      ->required();
  add->add_option("api_address", options->api_address,
                  "Address (`host:port`) at which clients reach the new node.")
      ->required();
  add->add_option("--incarnation", options->incarnation,
                  "ID of the new node's data directory (also called its incarnation). By default, "
                  "the command asks the new node for this ID.");
  add_plan(run, add);
  on(run, add, [&run, options] { return add_member(run, *options); });

  CLI::App* promote = member->add_subcommand(
      "promote", "Promote a learner (a non-voting member) to a voting member.");
  add_node(*promote, "node", options, "ID of the node.")->required();
  add_plan(run, promote);
  on(run, promote, [&run, options, member_target] {
    if (run.plan) return show_plan(run, RequestKind::promote_member, *options);
    return command(run, http::Method::post, member_target() + "/promote");
  });

  CLI::App* remove = member->add_subcommand("remove", "Remove a node from the cluster.");
  add_node(*remove, "node", options, "ID of the node.")->required();
  add_plan(run, remove);
  on(run, remove, [&run, options, member_target] {
    if (run.plan) return show_plan(run, RequestKind::remove_member, *options);
    return command(run, http::Method::remove, member_target());
  });

  CLI::App* transfer = app.add_subcommand("transfer", "Transfer leadership to another node.");
  add_node(*transfer, "--to", options,
           "ID of the node that should become the leader. By default, the leader chooses an "
           "up-to-date voter, and prefers the highest `node.priority`.");
  add_plan(run, transfer);
  on(run, transfer, [&run, options] {
    if (run.plan) return show_plan(run, RequestKind::transfer, *options);
    json::Value body = json::Value::object();
    if (options->node != 0) body.set("to", number(options->node));
    return command(run, http::Method::post, "/v1/cluster/transfer", body);
  });

  CLI::App* drain = app.add_subcommand("drain",
                                       "Take a node out of service for maintenance. A drained node "
                                       "gives up leadership and reports that it is not ready.");
  add_node(*drain, "node", options, "ID of the node.")->required();
  drain->add_flag("--end", options->end,
                  "End the drain, so that the node can serve clients and become leader again.");
  add_plan(run, drain);
  on(run, drain, [&run, options] {
    if (options->end) return end_drain(run, *options);
    if (run.plan) return show_plan(run, RequestKind::drain, *options);
    Result<int> code =
        command(run, http::Method::post, "/v1/nodes/" + std::to_string(options->node) + "/drain");
    if (code) warn_if_none_is_ready(run, NodeId{options->node});
    return code;
  });

  add_can_stop_command(app, run);
  add_restart_command(app, run);
}

}  // namespace mainstay::tool
