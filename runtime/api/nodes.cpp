// The route GET /v1/nodes, and the dry runs of administrative actions on nodes.
//
// The route asks no other node. It uses a "survey", which combines the list of members with the
// latest status report that this node has received from each of them. doctor::Params is a list of
// named values that converts to a JSON object.
#include "runtime/api/nodes.hpp"

#include <map>
#include <optional>

#include "runtime/api/admin_request.hpp"
#include "runtime/api/request_parts.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/cluster/placement/quarantine.hpp"
#include "runtime/operations/doctor/action_plan.hpp"
#include "runtime/operations/doctor/wording.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::api {

namespace {

using doctor::Params;
using json::Value;

// The names of the adapters or services that run on each node. It is nullopt if they cannot be
// read, or if the caller may not read them.
using Workloads = std::optional<std::map<std::uint64_t, std::vector<std::string>>>;

Workloads workloads_of(const Call& call, const placement::Tables& tables) {
  if (!call.principal.may_see(tables.placed)) return std::nullopt;
  const auto view = call.backend().view();
  if (!view) return std::nullopt;
  std::map<std::uint64_t, std::vector<std::string>> names;
  record::scan_rows(**view, tables.nodes, "", [&](std::string_view, const Value& row) {
    const auto node = placement::node_of(tables, row);
    if (!node) return true;
    // A candidate is an adapter or service that the node could run. It runs there if it is not
    // paused, and is either assigned to this node or runs on every node.
    for (const placement::Candidate& one : node->candidates) {
      const placement::Placement placed = placement::find_placement(**view, tables, one.name);
      if (!placed.paused && (one.everywhere || placed.node == node->node))
        names[node->node].push_back(one.name);
    }
    return true;
  });
  return names;
}

doctor::Param workloads_on(const char* name, const Workloads& all, NodeId node) {
  if (!all) return {name, Value{}};
  const auto at = all->find(node.value);
  return {name, at == all->end() ? std::vector<std::string>{} : at->second};
}

Value links_json(const ClusterView& view) {
  json::Array links;
  for (const MemberView& member : view.members)
    if (member.id != view.self)
      links.push_back(
          to_json(Params{{"node", member.id},
                         {"connected", member.connected},
                         rtt_param(member.connected ? member.rtt_us : 0),
                         {"clock_offset_ms",
                          member.connected ? Value::number(member.clock_offset_ms) : Value{}}}));
  return Value::array(std::move(links));
}

// Returns one entry of a node's supervision tree (a "branch"), such as an actor or a worker
// process, as JSON.
Value branch_json(const cluster::Branch& branch) {
  Value value = to_json(
      Params{{"name", branch.name},
             {"supervisor", branch.supervisor},
             {"state", branch.state},
             {"healthy", !doctor::is_trouble(branch.state) && branch.state != "quarantined"},
             {"restarts", branch.restarts},
             {"last_end", branch.last_end}});
  if (branch.pid != 0) value.set("pid", Value::number(branch.pid));
  return value;
}

// Lists the node's actors with their supervisors. Only built-in actors appear in
// `report.supervisors`, so any other actor is a service. `with_branches` adds the tree's entries
// for adapters and services, which not every caller may see.
Value actors_json(const cluster::NodeReport& report, bool with_branches) {
  json::Array actors;
  for (const ActorView& actor : report.view.actors) {
    const auto supervisor = report.supervisors.find(actor.name);
    const bool is_service = supervisor == report.supervisors.end();
    actors.push_back(branch_json({actor.name, is_service ? "service_host" : supervisor->second,
                                  actor.state, actor.restarts, actor.last_end}));
  }
  if (with_branches)
    for (const cluster::Branch& branch : report.branches) actors.push_back(branch_json(branch));
  return Value::array(std::move(actors));
}

Value report_json(const cluster::NodeReport& report, bool with_branches) {
  const ClusterView& view = report.view;
  const auto whole_sample = [&report](std::string_view name) {
    return static_cast<std::int64_t>(doctor::sample(report.samples, name));
  };
  json::Array checks;
  for (const Check& check : report.checks)
    checks.push_back(
        to_json(Params{{"name", check.name}, {"ok", check.ok}, {"detail", check.detail}}));
  const Params disk{{"free_bytes", view.disk_free_bytes},
                    {"total_bytes", view.disk_total_bytes},
                    {"low", view.disk_low},
                    {"log_bytes", view.log_bytes},
                    {"record_bytes", view.record_bytes}};
  const Params certificates{
      {"peer", doctor::time_value(view.peer_certificate_expires)},
      {"ca", doctor::time_value(whole_sample("mainstay_ca_certificate_expires_timestamp_seconds"))},
      {"api", doctor::time_value(view.api_certificate_expires)}};
  return to_json(Params{
      {"uptime_seconds",
       report.samples.empty() ? Value{} : Value::number(whole_sample("mainstay_uptime_seconds"))},
      {"term", view.term},
      {"commit", view.commit},
      {"applied", view.applied},
      {"revision", view.revision},
      {"cluster_version", view.cluster_version},
      {"checks", Value::array(std::move(checks))},
      {"disk", to_json(disk)},
      {"flush_ms", view.fsync_ms},
      {"queue_depth", view.queue_depth},
      {"certificates", to_json(certificates)},
      {"links", links_json(view)},
      {"actors", actors_json(report, with_branches)}});
}

Value text_or_null(std::string_view text) {
  return text.empty() ? Value{} : Value::string(std::string{text});
}

// Returns the URL of the node's API, or null if its address is unknown. A node that has never sent
// a status report is assumed to use TLS if this node does.
Value api_url_of(const doctor::SurveyedNode& node, const ClusterView& own) {
  if (node.member.api_address.empty()) return {};
  const bool uses_tls = (node.report ? node.report->view : own).api_certificate_expires != 0;
  return Value::string((uses_tls ? "https://" : "http://") + node.member.api_address);
}

Value node_json(const doctor::Survey& survey, const doctor::SurveyedNode& node,
                const ClusterView& own, const Params& runs, bool with_branches) {
  const MemberView& member = node.member;
  const auto lag = survey.lag_of(node);
  const cluster::StopSafety safety = survey.can_stop(node);
  const Params can_stop{
      {"ok", safety.ok()}, {"reason", to_string(safety.reason)}, {"detail", safety.detail}};
  return to_json(
      Params{{"id", member.id},
             {"self", member.id == survey.observer},
             {"membership", node.is_member ? member.role() : "none"},
             {"api_address", member.api_address},
             {"api_url", api_url_of(node, own)},
             {"peer_address", member.peer_address},
             {"release", text_or_null(member.release)},
             {"zone", text_or_null(member.zone)},
             {"priority", member.labels_known ? Value::number(member.priority) : Value{}},
             {"state", to_string(node.state())},
             {"unknown_reason", text_or_null(node.unknown ? to_string(*node.unknown) : "")},
             {"role", text_or_null(node.view() != nullptr ? node.view()->role : "")},
             {"age_ms", node.report ? Value::number(node.age.count()) : Value{}},
             {"lag_entries", lag ? Value::number(*lag) : Value{}},
             {"can_stop", to_json(can_stop)},
             {"runs", to_json(runs)},
             {"report", node.report ? report_json(*node.report, with_branches) : Value{}}});
}

void list_nodes(const CallPtr& call) {
  if (auto query = check_query(call->request, {}); !query) return call->refuse(query.error());
  const doctor::Survey survey = survey_nodes(*call->context);
  const ClusterView& own = survey.own();
  const Workloads adapters = workloads_of(*call, placement::adapters);
  const Workloads services = workloads_of(*call, placement::services);
  const bool with_branches = call->principal.may_see(placement::adapters.placed) &&
                             call->principal.may_see(placement::services.placed);
  json::Array nodes;
  for (const doctor::SurveyedNode& node : survey.nodes)
    nodes.push_back(node_json(survey, node, own,
                              {workloads_on("adapters", adapters, node.member.id),
                               workloads_on("services", services, node.member.id)},
                              with_branches));
  const Params answer{{"node", survey.observer},
                      {"cluster", to_string(own.cluster)},
                      {"leader", survey.leader() != nullptr ? survey.leader()->self : own.leader},
                      {"time", mainstay::time_text(call->context->clock.wall())},
                      {"nodes", Value::array(std::move(nodes))}};
  call->answer(http::json_response(200, json::to_text(to_json(answer))));
}

}  // namespace

doctor::Survey survey_nodes(const Context& context) {
  Backend& backend = context.backend;
  return doctor::survey_of(backend.cluster(), backend.readiness(), *backend.node_reports(),
                           context.clock.monotonic());
}

void answer_with_plan(const Call& call, const AdminCommand& command) {
  const Context& context = *call.context;
  const doctor::Evidence evidence =
      doctor::evidence_of(survey_nodes(context), context.clock.wall());
  const doctor::ActionPlan plan = doctor::plan_action(evidence, admin_request_of(command));
  call.answer(http::json_response(200, json::to_text(to_json(plan))));
}

Result<bool> switch_parameter(const http::Request& request, std::string_view name) {
  const std::string* value = request.parameter(name);
  if (value == nullptr || *value == "false") return false;
  if (*value == "true") return true;
  return fail(Errc::invalid_argument,
              "the parameter '" + std::string{name} + "' must be true or false");
}

void add_node_routes(Routes& routes) {
  routes.add(http::Method::get, "/v1/nodes", list_nodes);
  add_zone_routes(routes);
}

}  // namespace mainstay::api
