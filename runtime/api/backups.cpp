// The routes for backups. They show the status of the backup services and the results of restore
// drills, request a backup or its verification, and acknowledge lost restore points.
//
// The routes do not contact a service. Each service reports its status as a row in backups::states
// or backups::drills, and backups::SavedState is the parsed status of a backup service. A backup is
// requested by writing a row to backups::requests. services_in() returns each service's kind, its
// node, and its state (in the field `cause`).
#include "runtime/cluster/backups.hpp"

#include <algorithm>
#include <set>

#include "runtime/api/body.hpp"
#include "runtime/api/render.hpp"
#include "runtime/api/row_changes.hpp"
#include "runtime/api/services.hpp"
#include "runtime/api/steering.hpp"
#include "runtime/api/times.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/cluster/recovery.hpp"
#include "runtime/cluster/repository_name.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::api {

namespace {

using http::Method;
using json::Value;
using placement::services;
namespace backups = cluster::backups;

// Returns the status row that the service has reported. Returns an empty object if the row is from
// another cluster, as it is after a restore until the service runs again.
Value reported_row(const record::StateReader& view, const ClusterView& cluster,
                   const char* collection, const std::string& name) {
  Value row = record::find_value(view, collection, name).value_or(Value::object());
  const auto saved = words_of_hex(text_of(row, "cluster"));
  return saved && *saved != cluster.cluster.words ? Value::object() : row;
}

// Adds the fields that tell how much data a disaster would lose. `saved` is the backup service's
// status. `now` is the current time, or nullopt if that status may be out of date.
void add_exposure(Value& item, const backups::SavedState& saved, std::optional<WallTime> now) {
  item.set("behind", Value::boolean(saved.revision == 0 || saved.unsaved_commits != 0));
  if (saved.definitions_differ) item.set("definitions_differ", Value::boolean(true));
  if (!saved.losses.empty()) item.set("lost_restore_points", to_value(saved.losses));
  if (saved.unsaved_since)
    item.set("unsaved_since", Value::string(mainstay::time_text(*saved.unsaved_since)));
  if (const auto until = exposure_of(saved, now).restorable_until)
    item.set("restorable_until", Value::string(mainstay::time_text(*until)));
}

// Returns true if the backup that the drill last restored is no longer known to be there and
// intact.
bool is_drill_outdated(const record::StateReader& view, const ClusterView& cluster,
                       const Value& drill) {
  const Value* last = drill.find("last");
  if (last == nullptr) return false;
  for (const auto& [name, service] : services_in(view)) {
    if (service.kind != backups::kind) continue;
    const auto saved = backups::saved_state_of(reported_row(view, cluster, backups::states, name));
    if (!backups::is_same_repository(saved.repository, text_of(drill, "repository"))) continue;
    return exposure_of(saved, std::nullopt).is_damaged ||
           backups::is_outdated(*last,
                                backups::listing_in(view, name, saved.cluster, saved.repository));
  }
  return false;
}

// Lists the backup services, or the drill services, each with its reported status.
template <bool is_backup>
void list_reports(const CallPtr& call) {
  static constexpr const char* collection = is_backup ? backups::states : backups::drills;
  const WallTime now = call->context->clock.wall();
  const auto asked = [&call]() -> Result<ListRequest> {
    TRY(need_collections(call->principal, {collection}));
    return placed_list_of(*call, services);
  }();
  const cluster::ClusterView cluster = call->context->backend.cluster();
  read_asked(call, asked,
             [now, cluster, context = call->context](const record::StateReader& view,
                                                     const ListRequest& list) {
               // Only a linearizable read proves that the view has every write that was
               // acknowledged before `now`.
               const bool is_view_current = list.need.level == ReadLevel::linearizable;
               Page page{is_backup ? "backups" : "drills", list.limit};
               std::string last;
               for (const auto& [name, service] :
                    services_in(view, freshness_of(*context, list.need.level))) {
                 if (name <= list.after ||
                     service.kind != (is_backup ? backups::kind : backups::drill_kind))
                   continue;
                 if (!page.take_row()) break;
                 last = name;
                 Value item = Value::object(
                     {{"service", Value::string(name)}, {"state", Value::string(service.cause)}});
                 record::set_if_any(item, "detail", service.detail);
                 item.set("node",
                          service.placed.node == 0 ? Value{} : Value::number(service.placed.node));
                 if (is_backup)
                   add_exposure(item, backup_status(view, cluster, name, service, 1),
                                is_view_current ? std::optional{now} : std::nullopt);
                 const Value row = reported_row(view, cluster, collection, name);
                 if (!is_backup && is_drill_outdated(view, cluster, row))
                   item.set("outdated", Value::boolean(true));
                 for (const auto& [field, value] : row.members())
                   if (item.find(field) == nullptr) item.set(field, value);
                 json::append_text(page.begin_item(), item);
               }
               return std::move(page).finish(json_string(last));
             });
}

struct RunRequest {
  std::string service;
  std::string what = "full";
  bool new_repository = false;
};

Result<RunRequest> run_request_of(const Call& call, std::string& wrong_at) {
  TRY(check_query(call.request, {"dry_run"}));
  TRY(need_collections(call.principal, {backups::requests}));
  RunRequest run;
  TRY_ASSIGN(run.service, placed_name_of(call.request, services));
  if (call.request.body.empty()) return run;
  TRY_ASSIGN(const Value body, body_of(call.request));
  TRY_ASSIGN(Members members, Members::of(body, BodyLocation{wrong_at}));
  TRY_ASSIGN(const auto what, members.optional_text("what"));
  if (what && *what != "full" && *what != "increment")
    return members.at("what").wrong("is \"full\" or \"increment\"");
  run.what = what.value_or(run.what);
  TRY_ASSIGN(run.new_repository, members.flag("new_repository"));
  TRY(members.finish());
  return run;
}

// Checks that `name` is a backup service. Errors: not_found, conflict.
Result<void> check_makes_backups(const record::StateReader& view, const std::string& name) {
  TRY(check_placed(view, services, name));
  if (services_in(view)[name].kind == backups::kind) return {};
  return fail(Errc::conflict, "service '" + name +
                                  "' is not a backup service. Check that a node has its definition "
                                  "file and that the file sets kind = '" +
                                  std::string{backups::kind} + "'");
}

PlannedChange plan_backup_run(const record::StateReader& view, const RunRequest& run) {
  const bool is_full = run.what == "full";
  PlannedChange plan{
      tool_command({"backup", "run", run.service, is_full ? "--full" : "--differential"}) +
          (run.new_repository ? " --new-repository" : ""),
      {{"run_backup",
        {{"service", Value::string(run.service)},
         {"what", Value::string(run.what)},
         {"new_repository", Value::boolean(run.new_repository)}},
        "ask service " + run.service + " for a " + (is_full ? "full" : "differential") + " backup" +
            (run.new_repository ? " in a new repository" : "")}}};
  if (const std::string state = services_in(view)[run.service].cause; state != "running")
    plan.warnings.push_back(
        {"service_not_running",
         {{"state", Value::string(state)}},
         "the service's state is " + state + ", so the backup waits until it runs"});
  const backups::SavedState saved = backups::saved_state_of(
      record::find_value(view, backups::states, run.service).value_or(Value::object()));
  if (!saved.running.empty())
    plan.warnings.push_back({"backup_running",
                             {{"what", Value::string(saved.running)}},
                             "a backup is in progress. The new one starts when it has finished"});
  if (!saved.problem.empty())
    plan.warnings.push_back({"backup_problem",
                             {{"problem", Value::string(saved.problem)}},
                             "the service reports a problem: " + saved.problem});
  return plan;
}

Write write_of_request(const std::string& key, const Value& row) {
  Write write;
  write.command = record::single(record::put_action(backups::requests, key, row));
  return write;
}

void run_backup(const CallPtr& call) {
  std::string wrong_at;
  const auto run = run_request_of(*call, wrong_at);
  if (!run) return call->refuse(run.error(), {}, wrong_at);
  const std::uint64_t now = sys::millis_of(call->context->clock.wall());
  change_rows(
      call, "run backup",
      run->service + " " + run->what + (run->new_repository ? " in a new repository" : ""),
      [run = *run, now, who = call->principal.name](const record::StateReader& view,
                                                    const std::string& operation) -> Result<Write> {
        TRY(check_makes_backups(view, run.service));
        const backups::Request request{operation, run.what, who, time_text(now),
                                       run.new_repository};
        return write_of_request(run.service, to_value(request));
      },
      {}, [run = *run](const record::StateReader& view) { return plan_backup_run(view, run); });
}

// A request to verify backups, or to acknowledge lost restore points.
struct UpkeepRequest {
  std::string service;
  std::string set = {};                      // The backup to verify, or "" for all.
  std::optional<std::uint64_t> number = {};  // The last loss to acknowledge. The default is all.
};

Result<UpkeepRequest> upkeep_request_of(const Call& call, bool verifies, std::string& wrong_at) {
  TRY(check_query(call.request, {"dry_run"}));
  TRY(need_collections(call.principal, {backups::requests}));
  UpkeepRequest asked;
  TRY_ASSIGN(asked.service, placed_name_of(call.request, services));
  if (call.request.body.empty()) return asked;
  TRY_ASSIGN(const Value body, body_of(call.request));
  TRY_ASSIGN(Members members, Members::of(body, BodyLocation{wrong_at}));
  if (verifies) {
    TRY_ASSIGN(const auto set, members.optional_text("set"));
    asked.set = set.value_or("");
  } else {
    TRY_ASSIGN(asked.number, members.optional_number("number", 1, UINT32_MAX));
  }
  TRY(members.finish());
  return asked;
}

backups::Listing listing_of_service(const record::StateReader& view, const std::string& service) {
  const Value row = record::find_value(view, backups::states, service).value_or(Value::object());
  return backups::listing_in(view, service, text_of(row, "cluster"), text_of(row, "repository"));
}

Result<Write> write_to_verify(const record::StateReader& view, const UpkeepRequest& asked,
                              const std::string& operation) {
  TRY(check_makes_backups(view, asked.service));
  const auto sets = listing_of_service(view, asked.service).sets;
  if (!asked.set.empty() && !std::ranges::contains(sets, asked.set, &backups::Listing::Set::name))
    return fail(Errc::not_found, "service '" + asked.service + "' lists no backup named '" +
                                     asked.set + "'. GET /v1/recovery shows its backups");
  Value row = Value::object({{"operation", Value::string(operation)}});
  record::set_if_any(row, "set", asked.set);
  return write_of_request(backups::verify_key(asked.service), row);
}

void verify_backups(const CallPtr& call) {
  std::string wrong_at;
  const auto asked = upkeep_request_of(*call, true, wrong_at);
  if (!asked) return call->refuse(asked.error(), {}, wrong_at);
  const std::string what = asked->set.empty() ? "all backups" : asked->set;
  change_rows(
      call, "verify backups", asked->service + " " + what,
      [asked = *asked](const record::StateReader& view, const std::string& operation) {
        return write_to_verify(view, asked, operation);
      },
      {},
      [name = asked->service, set = asked->set, what](const record::StateReader&) {
        const std::string option = set.empty() ? "" : " --backup " + shell_argument(set);
        return PlannedChange{tool_command({"backup", "reread", name}) + option,
                             {{"verify_backups",
                               {{"service", Value::string(name)}},
                               "ask service " + name + " to read back " + what}}};
      });
}

// A loss that was found after the caller has looked has a higher number, and stays unacknowledged.
Result<Write> write_to_acknowledge(const record::StateReader& view, const UpkeepRequest& asked) {
  TRY(check_makes_backups(view, asked.service));
  std::uint64_t number = backups::acknowledged_in(view, asked.service);
  for (const backups::Listing::Loss& loss : listing_of_service(view, asked.service).losses)
    if (loss.number <= asked.number.value_or(UINT64_MAX)) number = std::max(number, loss.number);
  return write_of_request(backups::acknowledge_key(asked.service),
                          Value::object({{"number", Value::number(number)}}));
}

void acknowledge_losses(const CallPtr& call) {
  std::string wrong_at;
  const auto asked = upkeep_request_of(*call, false, wrong_at);
  if (!asked) return call->refuse(asked.error(), {}, wrong_at);
  change_rows(
      call, "acknowledge lost restore points", asked->service,
      [asked = *asked](const record::StateReader& view, const std::string& /*operation*/) {
        return write_to_acknowledge(view, asked);
      },
      {},
      [name = asked->service](const record::StateReader&) {
        return PlannedChange{tool_command({"backup", "acknowledge", name}),
                             {{"acknowledge_losses",
                               {{"service", Value::string(name)}},
                               "acknowledge the lost restore points of service " + name}}};
      });
}

// Returns the write that deletes the stored state of a backup or drill service that is no longer
// defined.
Result<Write> write_to_forget_service(const record::StateReader& view, const std::string& name) {
  const std::string kind = services_in(view)[name].kind;
  if (kind == backups::kind || kind == backups::drill_kind)
    return fail(Errc::conflict, "service '" + name +
                                    "' is still defined. First remove its definition file from "
                                    "every node");
  Write write;
  for (const char* collection :
       {backups::states, backups::requests, backups::listings, backups::drills})
    if (record::find_value(view, collection, name))
      write.command.actions.push_back({record::ActionKind::remove, collection, name, {}});
  for (const std::string& key : {backups::verify_key(name), backups::acknowledge_key(name)})
    if (record::find_value(view, backups::requests, key))
      write.command.actions.push_back({record::ActionKind::remove, backups::requests, key, {}});
  // forget_write() also removes the service's placement. It fails if another kind of service uses
  // the name, and then only the backup rows are deleted.
  if (!write.command.actions.empty()) return forget_write(view, services, name).value_or(write);
  return fail(Errc::not_found,
              "the cluster has no stored state for a backup or drill service named '" + name + "'");
}

void forget_service(const CallPtr& call) {
  const auto name = [&call]() -> Result<std::string> {
    TRY(check_query(call->request, {"dry_run"}));
    TRY(need_collections(call->principal, {backups::requests}));
    return placed_name_of(call->request, services);
  }();
  if (!name) return call->refuse(name.error());
  change_rows(
      call, "forget backup service", *name,
      [name = *name](const record::StateReader& view, const std::string& /*operation*/) {
        return write_to_forget_service(view, name);
      },
      {},
      [name = *name](const record::StateReader&) {
        return PlannedChange{tool_command({"backup", "forget", name}),
                             {{"forget_service",
                               {{"service", Value::string(name)}},
                               "forget the removed service " + name}}};
      });
}

}  // namespace

// Returns the status of a backup service, including the number of commits that it has not saved
// yet. That number is exact up to `commits_max`, and an upper bound beyond it.
backups::SavedState backup_status(const record::StateReader& view, const ClusterView& cluster,
                                  const std::string& name, const placement::Health& service,
                                  std::uint64_t commits_max) {
  auto saved = backups::saved_state_of(reported_row(view, cluster, backups::states, name));
  saved.name = name;
  saved.state = service.cause;
  // A removed node's row remains in the store, so only current members are compared.
  std::set<std::string> hashes;
  for (const MemberView& member : cluster.members)
    if (const auto host = service.hosts.find(member.id.value); host != service.hosts.end())
      hashes.insert(host->second.candidate.hash);
  saved.definitions_differ = hashes.size() > 1;
  saved.losses = backups::listing_in(view, name, saved.cluster, saved.repository).losses;
  measure_loss(view, commits_max, saved);
  return saved;
}

void add_backup_routes(Routes& routes) {
  routes.add(Method::get, "/v1/backups", list_reports<true>);
  routes.add(Method::get, "/v1/drills", list_reports<false>);
  routes.add(Method::get, "/v1/recovery", show_recovery);
  routes.add(Method::post, "/v1/backups/{service}/run", run_backup);
  routes.add(Method::post, "/v1/backups/{service}/verify", verify_backups);
  routes.add(Method::post, "/v1/backups/{service}/acknowledge", acknowledge_losses);
  routes.add(Method::post, "/v1/backups/{service}/forget", forget_service);
}

}  // namespace mainstay::api
