// The routes that list the services with their nodes and health, and that pause, resume, move and
// forget a service.
//
// The "placement" of a service is the row that assigns it to a node. placement::Health combines
// that row with the nodes' reports, and its `cause` names the service's state. The routes that
// change a placement are shared with the adapters (steering.hpp).
//
// Each kind of durable actor also runs as a service, and its "mail" collection holds its waiting
// messages and timers.
#include "runtime/api/services.hpp"

#include "runtime/api/render.hpp"
#include "runtime/api/row_changes.hpp"
#include "runtime/api/steering.hpp"
#include "runtime/cluster/dead_letters.hpp"
#include "runtime/cluster/mail.hpp"
#include "runtime/cluster/placement/quarantine.hpp"
#include "runtime/cluster/placement/region_role.hpp"
#include "runtime/operations/doctor/survey.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::api {

namespace {

using http::Method;
using json::Value;
using placement::services;

Value service_value(const std::string& name, const placement::Health& health,
                    std::size_t dead_letters) {
  Value value = Value::object({{"service", Value::string(name)},
                               {"kind", Value::string(health.kind)},
                               {"placement", Value::string(health.everywhere ? "each" : "one")},
                               {"state", Value::string(health.cause)}});
  record::set_if_any(value, "detail", health.detail);
  if (health.report_age) value.set("report_age_ms", Value::number(health.report_age->count()));
  add_placement(value, health);
  add_progress(value, health.progress);
  if (dead_letters != 0) value.set("dead_letters", Value::number(dead_letters));
  return value;
}

// If the service is an actor kind that is no longer defined, adds a warning about its waiting
// timers or messages. No node runs such a kind, so no node reports its backlog.
placement::Health with_orphaned_mail(const record::StateReader& view, const std::string& name,
                                     placement::Health health) {
  if (health.cause != "not defined") return health;
  for (const auto lane : {cluster::mail::Lane::timer, cluster::mail::Lane::message})
    cluster::mail::scan(view, name, cluster::mail::queue_prefix(lane), [&](auto, auto) {
      health.detail =
          std::string{lane == cluster::mail::Lane::timer ? "timers" : "messages"} +
          " wait for this kind of actor, but no node defines it. Deploy it again. If it "
          "is retired, see `mainstay actor delete " +
          name + " --dry-run`";
      health.progress.stuck = health.detail;
      return false;
    });
  return health;
}

// Adds the deleted actor kinds that have waiting timers or messages. Paired regions keep a deleted
// kind's mail collection, so other actors can still send to it.
void add_deleted_kinds(const record::StateReader& view,
                       std::map<std::string, placement::Health>& all) {
  if (placement::region_role(view).is_standby) return;
  placement::Health deleted;
  deleted.state = placement::Health::State::stopped;
  deleted.cause = "not defined";
  for (const std::string& kind : cluster::mail::stored_kinds(view))
    if (!all.contains(kind) && !with_orphaned_mail(view, kind, deleted).detail.empty())
      all[kind] = deleted;
}

void list_services(const CallPtr& call) {
  read_asked(call, placed_list_of(*call, services),
             [context = call->context](const record::StateReader& view, const ListRequest& list) {
               Page page{"services", list.limit};
               std::string last;
               auto all = services_in(view, freshness_of(*context, list.need.level));
               add_deleted_kinds(view, all);
               for (auto at = all.upper_bound(list.after); at != all.end() && page.take_row();
                    ++at) {
                 last = at->first;
                 json::append_text(page.begin_item(),
                                   service_value(last, with_orphaned_mail(view, last, at->second),
                                                 cluster::dead_letters::count(view, last)));
               }
               return std::move(page).finish(json_string(last));
             });
}

}  // namespace

placement::Freshness freshness_of(const Context& context, ReadLevel level) {
  Backend& backend = context.backend;
  const doctor::Survey survey =
      doctor::survey_of(backend.cluster(), {}, *backend.node_reports(), context.clock.monotonic());
  const doctor::Evidence evidence = doctor::evidence_of(survey, context.clock.wall());
  placement::Freshness freshness;
  freshness.is_current = level == ReadLevel::linearizable || backend.check_current();
  for (const doctor::SurveyedNode& node : survey.nodes) {
    if (node.report) freshness.report_ages[node.member.id.value] = node.age;
    // A connected node without a report is not counted as down, because it has only just connected.
    if ((node.report || !node.member.connected) && !doctor::is_up(evidence, node.member))
      freshness.silent.insert(node.member.id.value);
  }
  return freshness;
}

std::map<std::string, placement::Health> services_in(const record::StateReader& view,
                                                     const placement::Freshness& freshness) {
  return placement::health_of(view, services, freshness);
}

void add_placement(Value& object, const placement::Health& health) {
  const placement::Placement& placed = health.placed;
  object.set("node", health.everywhere || placed.node == 0 ? Value{} : Value::number(placed.node));
  object.set("epoch", Value::number(placed.epoch));
  object.set("paused", Value::boolean(placed.paused));
  record::set_if_any(object, "paused_by", placed.paused_by);
  record::set_if_any(object, "quarantine", quarantine_of(placed).value_or(""));
  if (placed.prefer != 0) object.set("prefer", Value::number(placed.prefer));
  record::set_if_any(object, "since", placed.since);
  // The "candidates" are the nodes that have the definition. The "mistakes" are configuration
  // errors in a node's definition file.
  json::Array nodes, mistakes;
  for (const auto& [node, host] : health.hosts) {
    nodes.push_back(Value::object({{"node", Value::number(node)},
                                   {"hash", Value::string(host.candidate.hash)},
                                   {"draining", Value::boolean(host.draining)}}));
    record::set_if_any(nodes.back(), "state", host.candidate.state);
    record::set_if_any(nodes.back(), "detail", host.candidate.detail);
    record::set_if_any(nodes.back(), "declines", host.candidate.declines);
    add_content(nodes.back(), host.candidate.content);
    add_progress(nodes.back(), host.candidate.progress);
  }
  object.set("candidates", Value::array(std::move(nodes)));
  for (const auto& [node, mistake] : health.mistakes)
    mistakes.push_back(
        Value::object({{"node", Value::number(node)}, {"mistake", Value::string(mistake)}}));
  if (!mistakes.empty()) object.set("mistakes", Value::array(std::move(mistakes)));
}

void add_service_routes(Routes& routes) {
  routes.add(Method::get, "/v1/services", list_services);
  routes.add(Method::post, "/v1/services/{service}/pause",
             [](const CallPtr& call) { set_paused(call, services, true); });
  routes.add(Method::post, "/v1/services/{service}/resume",
             [](const CallPtr& call) { set_paused(call, services, false); });
  routes.add(Method::post, "/v1/services/{service}/move",
             [](const CallPtr& call) { move_placed(call, services); });
  routes.add(Method::post, "/v1/services/{service}/forget",
             [](const CallPtr& call) { forget_placed(call, services); });
  add_service_letter_routes(routes);
}

}  // namespace mainstay::api
