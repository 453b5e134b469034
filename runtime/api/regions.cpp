// The routes that show the status of a pair of regions and run administrative actions on it. The
// other region is the "peer". docs/sites.md explains these terms in full:
//
//   home:      a region's right to write to a collection.
//   lease:     a short-lived permission that a region needs to use its homes.
//   hand-over: a planned move of the homes to the other region.
//   take-over: a forced move of the homes after the peer has failed.
//   silence:   how long the peer must be silent before a take-over is allowed.
//   hold:      how long a region keeps the changes that the peer has not acknowledged.
//
// Each route parses its request into a PlannedAction, whose arguments are a name, the audit log's
// target, the equivalent command line and a planning function. run_planned_action() calls that
// function on current data, and then either commits the plan or, in a dry run, describes it.
//
// The functions region::plan_…() hold the rules. Each returns a region::Plan with the command to
// commit (`change`), descriptions for the operator (`effects` and `warnings`), and a `refusal` if
// the action is not allowed. Members reads the fields of a JSON body, and its finish() rejects
// unknown fields. `wrong_at` receives the JSON pointer to an invalid field.
#include "runtime/api/regions.hpp"

#include <algorithm>

#include "runtime/api/audit.hpp"
#include "runtime/api/body.hpp"
#include "runtime/api/planned_change.hpp"
#include "runtime/api/reading.hpp"
#include "runtime/api/render.hpp"
#include "runtime/api/services.hpp"
#include "runtime/operations/region/status.hpp"
#include "runtime/record/fences.hpp"
#include "runtime/record/state_machine.hpp"
#include "runtime/record/stored_outcome.hpp"

namespace mainstay::api {

namespace {

constexpr std::uint64_t region_lease_ms_min = 1'500;
constexpr std::uint64_t region_lease_ms_max = 600'000;
constexpr std::uint64_t region_hold_ms_max = 366ULL * 24 * 3'600'000;
constexpr std::uint64_t link_pause_seconds_default = 600;
constexpr std::uint64_t link_pause_seconds_max = 86'400;

void show_region(const CallPtr& call) {
  if (auto query = check_query(call->request, {"level"}); !query)
    return call->refuse(query.error());
  const auto need = need_of(call->request);
  if (!need) return call->refuse(need.error());
  read(call, *need,
       [call, level = need->level](const record::StateReader& view) -> Result<http::Response> {
         const record::RegionFacts here = region_facts_of(*call);
         region::Status status = region::status_of(view, here.now_millis,
                                                   freshness_of(*call->context, level).is_current);
         std::erase_if(status.homes, [&call](const auto& home) {
           return home.first != record::default_home && !call->principal.may_see(home.first);
         });
         return http::json_response(200, json::to_text(to_json(status, here.cluster)));
       });
}

// --- Executing a plan ---

json::Value planned_effects(const region::Plan& plan) {
  json::Array all;
  for (const auto* list : {&plan.effects, &plan.warnings})
    for (const cluster::CodedText& one : *list)
      all.emplace_back(one.to_value()).set("warning", json::Value::boolean(list == &plan.warnings));
  return json::Value::array(std::move(all));
}

http::Response region_plan_response(const PlannedAction& action, const region::Plan& plan) {
  using json::Value;
  Value refusal;
  if (plan.refusal)
    refusal =
        Value::object({{"code", Value::string(std::string{to_string(plan.refusal->error.code)})},
                       {"detail", Value::string(plan.refusal->error.message)},
                       {"reason", Value::string(plan.refusal->reason)}});
  return PlannedChange{action.command,
                       plan.effects,
                       plan.warnings,
                       {{"action", Value::string(action.name)},
                        {"allowed", Value::boolean(!plan.refusal)},
                        {"refusal", std::move(refusal)}}}
      .response();
}

http::Response carried_out_response(const std::string& result, record::Revision revision,
                                    json::Value effects) {
  return http::json_response(
      200, json::to_text(json::Value::object({{"result", json::Value::string(result)},
                                              {"revision", json::Value::number(revision)},
                                              {"effects", std::move(effects)}})));
}

// Builds the response to a retry from the first attempt's stored outcome. Planning again would
// reject the request, because the first attempt has already changed the state.
http::Response retried_response(const Call& call, const record::Operation& first,
                                const record::Command& identity) {
  record::Outcome outcome = record::answered_form(first.outcome);
  // The key was first used for a different request, which is an error. If the client has cancelled
  // ("fenced") the key, that outcome is reported instead.
  if (first.request_hash != identity.request_hash && outcome.refused != Errc::operation_fenced) {
    outcome = {};
    outcome.refused = Errc::operation_reused;
  }
  http::Response response = outcome.refused
                                ? refusal_response(outcome, identity.operation, call.instance(), "")
                                : carried_out_response("this request has already been carried out",
                                                       outcome.revision, json::Value::array());
  response.headers.emplace_back(operation_header, identity.operation);
  response.headers.emplace_back(replayed_header, "true");
  return response;
}

void submit_plan(const CallPtr& call, const PlannedAction& action, region::Plan plan,
                 const record::Command& identity) {
  if (plan.refusal)
    return call->answer(failure_response(plan.refusal->error, {}, call->instance(), {},
                                         {{"reason", json_string(plan.refusal->reason)}}));
  Write write;
  write.command = std::move(plan.change);
  write.command.operation = identity.operation;
  write.command.request_hash = identity.request_hash;
  submit(
      call, std::move(write),
      [result = plan.result, effects = planned_effects(plan)](const record::Outcome& outcome,
                                                              const std::string&) {
        return carried_out_response(result, outcome.revision, effects);
      },
      audited(call, action.name, action.target));
}

// Plans the action, and then describes or submits it. A retry gets the stored outcome instead.
// `identity` is a command that carries only the request's idempotency key and hash.
void plan_and_act(const CallPtr& call, const PlannedAction& action, bool is_dry_run,
                  const record::Command& identity) {
  auto view = call->backend().view();
  if (!view) return call->refuse(view.error());
  if (const auto first = record::find_outcome(**view, identity.operation); first && !is_dry_run)
    return call->answer(retried_response(*call, *first, identity));
  auto plan = action.plan(**view, region_facts_of(*call));
  view->reset();
  if (!plan) return call->refuse(plan.error());
  if (is_dry_run) return call->answer(region_plan_response(action, *plan));
  const std::string etag = PlannedChange{action.command, plan->effects}.etag();
  if (auto shown = check_as_shown(call->request, etag); !shown && !plan->refusal)
    return call->refuse(shown.error());
  submit_plan(call, action, *std::move(plan), identity);
}

// --- Parsing the actions ---

// Reads a boolean field that defaults to false. Unlike Members::flag(), it accepts an explicit
// false.
Result<bool> optional_boolean(Members& members, std::string_view name) {
  const json::Value* value = members.take(name);
  if (value == nullptr) return false;
  if (!value->is(json::Type::boolean)) return members.at(name).wrong("must be true or false");
  return value->as_boolean();
}

Result<record::PairingTimes> pairing_times_of(Members& members) {
  record::PairingTimes times;
  TRY_ASSIGN(const auto hold, members.optional_number("hold_ms", 1000, region_hold_ms_max));
  TRY_ASSIGN(const auto lease,
             members.optional_number("lease_ms", region_lease_ms_min, region_lease_ms_max));
  times.hold_ms = hold.value_or(times.hold_ms);
  times.lease_ms = lease.value_or(times.lease_ms);
  TRY_ASSIGN(const auto silence,
             members.optional_number("silence_ms", 2 * times.lease_ms, region_hold_ms_max));
  times.silence_ms = silence.value_or(std::max(times.silence_ms, 2 * times.lease_ms));
  return times;
}

Result<PlannedAction> add_action_of(const Call& call, std::string& wrong_at) {
  TRY_ASSIGN(const json::Value body, body_of(call.request));
  TRY_ASSIGN(Members members, Members::of(body, BodyLocation{wrong_at}));
  region::NewPair pair;
  TRY_ASSIGN(pair.peer, members.text("peer"));
  TRY_ASSIGN(pair.self, members.text("this"));
  TRY_ASSIGN(pair.times, pairing_times_of(members));
  pair.are_default_times = body.find("lease_ms") == nullptr && body.find("silence_ms") == nullptr;
  TRY(members.finish());
  return PlannedAction{"add region", pair.peer,
                       tool_command({"region", "add", pair.peer, "--this", pair.self}),
                       [pair](const auto& view, const auto& here) {
                         return region::plan_add(view, here.now_millis, pair);
                       }};
}

Result<PlannedAction> times_action_of(const Call& call, std::string& wrong_at) {
  TRY_ASSIGN(const json::Value body, body_of(call.request));
  TRY_ASSIGN(Members members, Members::of(body, BodyLocation{wrong_at}));
  TRY_ASSIGN(const auto lease,
             members.optional_number("lease_ms", region_lease_ms_min, region_lease_ms_max));
  if (!lease) return members.at("lease_ms").wrong("is required");
  TRY_ASSIGN(const auto silence,
             members.optional_number("silence_ms", 2 * *lease, region_hold_ms_max));
  TRY(members.finish());
  const record::WantedTimes times{*lease, silence.value_or(2 * *lease)};
  const std::string options = "--lease " + std::to_string(times.lease_ms) + "ms --silence " +
                              std::to_string(times.silence_ms) + "ms";
  return PlannedAction{"set region times", options, "mainstay region set " + options,
                       [times](const auto& view, const auto& here) {
                         return region::plan_times(view, here.now_millis, times);
                       }};
}

Result<PlannedAction> remove_action_of(const Call& call, std::string& wrong_at) {
  TRY(check_no_members(call.request, wrong_at));
  return PlannedAction{"remove region", "peer", "mainstay region remove",
                       [](const auto& view, const auto& here) {
                         return region::plan_remove(view, here.now_millis);
                       }};
}

Result<PlannedAction> home_action_of(const Call& call, std::string& wrong_at) {
  TRY_ASSIGN(const json::Value body, body_of(call.request));
  TRY_ASSIGN(Members members, Members::of(body, BodyLocation{wrong_at}));
  TRY_ASSIGN(const std::string to, members.text("region"));
  TRY(members.finish());
  const std::string collection = call.request.captures.at(0);
  if (collection != record::default_home) TRY(record::check_collection_name(collection));
  return PlannedAction{"move home", collection + " to " + to,
                       tool_command({"region", "home", collection, to}),
                       [collection, to](const auto& view, const auto& here) {
                         return region::plan_home(view, here.now_millis, collection, to);
                       }};
}

Result<PlannedAction> hand_over_action_of(const Call& call, std::string& wrong_at) {
  TRY_ASSIGN(const json::Value body, optional_body_of(call.request));
  TRY_ASSIGN(Members members, Members::of(body, BodyLocation{wrong_at}));
  TRY_ASSIGN(const bool back, optional_boolean(members, "back"));
  TRY(members.finish());
  return PlannedAction{"hand over", back ? "the peer's homes" : "all homes",
                       back ? "mainstay region hand-over --back" : "mainstay region hand-over",
                       [back](const auto& view, const auto& here) {
                         return region::plan_hand_over(view, here.now_millis, back);
                       }};
}

Result<PlannedAction> take_over_action_of(const Call& call, std::string& wrong_at) {
  TRY_ASSIGN(const json::Value body, optional_body_of(call.request));
  TRY_ASSIGN(Members members, Members::of(body, BodyLocation{wrong_at}));
  TRY_ASSIGN(const bool is_stopped, optional_boolean(members, "peer_is_stopped"));
  TRY(members.finish());
  TRY_ASSIGN(const bool is_dry_run, asks_for_plan(call.request));
  return PlannedAction{
      "take over", "all homes", "mainstay region take-over --peer-is-stopped",
      // The operator must confirm that the peer is stopped. A dry run assumes that confirmation.
      [is_confirmed = is_stopped || is_dry_run](const auto& view, const auto& here) {
        return region::plan_take_over(view, here.now_millis, is_confirmed);
      }};
}

Result<PlannedAction> resume_action_of(const Call& call, std::string& wrong_at) {
  TRY(check_no_members(call.request, wrong_at));
  return PlannedAction{"resume region", "lease", "mainstay region resume",
                       [](const auto& view, const auto& here) {
                         return region::plan_resume(view, here.now_millis);
                       }};
}

Result<PlannedAction> link_pause_action_of(const Call& call, std::string& wrong_at) {
  TRY_ASSIGN(const json::Value body, optional_body_of(call.request));
  TRY_ASSIGN(Members members, Members::of(body, BodyLocation{wrong_at}));
  TRY_ASSIGN(const auto given, members.optional_number("seconds", 1, link_pause_seconds_max));
  TRY(members.finish());
  const std::uint64_t seconds = given.value_or(link_pause_seconds_default);
  return PlannedAction{"pause link", std::to_string(seconds) + " s",
                       "mainstay region link pause --seconds " + std::to_string(seconds),
                       [duration = Millis{seconds * 1000}](const auto& view, const auto& here) {
                         return region::plan_pause(view, here.now_millis, duration);
                       }};
}

Result<PlannedAction> link_resume_action_of(const Call& call, std::string& wrong_at) {
  TRY(check_no_members(call.request, wrong_at));
  return PlannedAction{"resume link", "peer", "mainstay region link resume",
                       [](const auto& view, const auto& here) {
                         return region::plan_pause(view, here.now_millis, Millis{0});
                       }};
}

template <ActionReader read_action>
void run_region_action(const CallPtr& call) {
  run_planned_action(call, read_action);
}

}  // namespace

record::RegionFacts region_facts_of(const Call& call) {
  const ClusterView cluster = call.backend().cluster();
  // `newest` becomes the highest cluster version that all nodes support.
  record::ClusterVersion newest = record::newest_version();
  for (const MemberView& member : cluster.members)
    if (member.id != cluster.self) newest = std::min(newest, member.cluster_version_max);
  return {to_string(cluster.cluster), cluster.cluster_version,
          std::max(newest, cluster.cluster_version), sys::millis_of(call.context->clock.wall())};
}

Result<json::Value> optional_body_of(const http::Request& request) {
  if (request.body.empty()) return json::Value::object();
  return body_of(request);
}

void run_planned_action(const CallPtr& call, ActionReader read_action) {
  const http::Request& request = call->request;
  if (auto query = check_query(request, {"dry_run"}); !query) return call->refuse(query.error());
  const auto is_dry_run = asks_for_plan(request);
  if (!is_dry_run) return call->refuse(is_dry_run.error());
  std::string wrong_at;
  auto action = read_action(*call, wrong_at);
  if (!action) return call->refuse(action.error(), {}, wrong_at);
  auto operation = operation_for(*call);
  if (!operation) return call->refuse(operation.error());
  record::Command identity;
  identity.kind = record::CommandKind::fence;
  identity.operation = *std::move(operation);
  // plan_and_act() looks up the idempotency key before the real command exists, so the key must be
  // validated here. A command of the kind `fence` consists only of a key, so validating it checks
  // just that.
  if (auto valid = record::validate(identity); !valid) return call->refuse(valid.error());
  identity.request_hash =
      request_hash({http::to_string(request.method), request.path(), request.body.view()});
  // when_shown() waits until this node has applied all committed writes, and then runs the
  // callback.
  when_shown(call, {ReadLevel::linearizable, 0},
             [call, action = *std::move(action), is_dry_run = *is_dry_run, identity] {
               plan_and_act(call, action, is_dry_run, identity);
             });
}

void add_region_routes(Routes& routes) {
  using http::Method;
  routes.add(Method::get, "/v1/region", show_region);
  routes.add(Method::post, "/v1/region/peer", run_region_action<add_action_of>);
  routes.add(Method::remove, "/v1/region/peer", run_region_action<remove_action_of>);
  routes.add(Method::put, "/v1/region/homes/{collection}", run_region_action<home_action_of>);
  routes.add(Method::post, "/v1/region/times", run_region_action<times_action_of>);
  routes.add(Method::post, "/v1/region/hand-over", run_region_action<hand_over_action_of>);
  routes.add(Method::post, "/v1/region/take-over", run_region_action<take_over_action_of>);
  routes.add(Method::post, "/v1/region/resume", run_region_action<resume_action_of>);
  routes.add(Method::post, "/v1/region/link/pause", run_region_action<link_pause_action_of>);
  routes.add(Method::post, "/v1/region/link/resume", run_region_action<link_resume_action_of>);
}

}  // namespace mainstay::api
