// The routes for the integration hub's adapters. They show an adapter's status, and run the
// operator commands such as pause, resume, move, backfill and reconcile.
//
// The routes do not contact the adapter. They read and write the hub's replicated collections.
// integration::AdapterHealth summarizes an adapter's state from these. change_rows() computes a
// write from current data, commits it and records it in the audit log. need_collections() checks
// the token's access to the hub's collections, and a PlannedChange is the response to a dry run.
#include <fmt/format.h>

#include "runtime/api/body.hpp"
#include "runtime/api/render.hpp"
#include "runtime/api/services.hpp"
#include "runtime/api/steering.hpp"
#include "runtime/api/times.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/integration/api/flows.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/commands.hpp"
#include "runtime/integration/hub/heartbeat.hpp"
#include "runtime/integration/hub/reconcile/repair_plan.hpp"
#include "runtime/integration/hub/rows.hpp"
#include "runtime/integration/hub/status/notices.hpp"
#include "runtime/integration/hub/status/traffic.hpp"
#include "runtime/integration/hub/verification.hpp"
#include "runtime/integration/mapping/names.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::api {

namespace {

using http::Method;
using integration::scan_rows;
using json::Value;
namespace hub = integration::hub;

Value text(std::string_view value) {
  return Value::string(std::string{value});
}
Value number(std::uint64_t value) {
  return Value::number(value);
}

// --- Adapter status ---

// Returns the message counts for one direction. `counted` adds the counts of finished messages,
// which are expensive to compute. "parked" is the number of dead letters.
Value traffic_value(const integration::Traffic& traffic, bool counted) {
  Value value = Value::object();
  if (counted) {
    value.set("total",
              number(traffic.acknowledged + traffic.refused + traffic.parked + traffic.pending));
    value.set("acknowledged", number(traffic.acknowledged));
    value.set("refused", number(traffic.refused));
  }
  value.set("parked", number(traffic.parked));
  value.set("pending", number(traffic.pending));
  record::set_if_any(value, "oldest_pending", traffic.oldest_pending);
  record::set_if_any(value, "last_success", traffic.last_success);
  return value;
}

// Returns the status of each of the adapter's paths (data flows), taken from the path's latest
// heartbeat.
Value paths_value(const integration::AdapterHealth& health) {
  json::Array paths;
  for (const auto& [row, age, overdue] : health.paths) {
    Value path = Value::object({{"path", text(row.path)},
                                {"every_ms", number(row.every_ms)},
                                {"age_ms", Value::number(age.count())},
                                {"overdue", Value::boolean(overdue)}});
    if (!row.sent.empty()) {
      path.set("sent", text(row.sent));
      path.set("arrived", text(row.arrived));
      path.set("delay_ms", Value::number(heartbeat_delay(row).count()));
    }
    record::set_if_any(path, "reached", row.reached);
    record::set_if_any(path, "breaker", row.breaker);
    record::set_if_any(path, "trouble", row.trouble);
    if (row.files.count != 0) path.set("files", to_value(row.files));
    paths.push_back(std::move(path));
  }
  return Value::array(std::move(paths));
}

// Adds the number of the adapter's notices, which are reports for a person to check, and up to ten
// examples.
void add_notices(Value& value, const record::StateReader& view, const std::string& adapter) {
  constexpr std::size_t counted_max = 1'000, shown_max = 10;
  const auto notices = integration::notices_of(view, adapter, counted_max);
  if (notices.empty()) return;
  json::Array first;
  // The list first gets one notice of each kind, and only then further notices. IDs have the form
  // "kind/…", and '0' is the character after '/', so the cursor "kind0" skips the rest of a kind.
  for (std::string after = "/"; !after.empty() && first.size() < shown_max;)
    integration::scan_notices(view, adapter, std::exchange(after, ""),
                              [&](std::string_view id, const integration::Notice& notice) {
                                first.push_back(to_value(notice));
                                after = std::string{id.substr(0, id.find('/'))} + "0";
                                return false;
                              });
  // `notices` is sorted by kind, so this skips the first notice of each kind, which is already
  // listed.
  for (std::size_t i = 1; i < notices.size() && first.size() < shown_max; ++i)
    if (notices[i].kind == notices[i - 1].kind) first.push_back(to_value(notices[i]));
  value.set("notices", Value::object({{"count", number(notices.size())},
                                      {"complete", Value::boolean(notices.size() < counted_max)},
                                      {"first", Value::array(std::move(first))}}));
}

// Returns an adapter's status. With `counted`, it also counts the finished messages and operations.
Value adapter_value(const record::StateReader& view, const std::string& adapter,
                    const integration::AdapterHealth& health, bool counted, const Context& context,
                    bool with_notices) {
  Value value = Value::object({{"adapter", text(adapter)}, {"kind", text(health.kind)}});
  value.set("state", text(to_string(health.state)));
  record::set_if_any(value, "detail", health.detail);
  value.set("cause", text(health.cause));
  if (health.report_age) value.set("report_age_ms", Value::number(health.report_age->count()));
  add_placement(value, health.hosting);
  if (const auto verification = integration::verification_of(view, adapter)) {
    Value shown = Value::object();
    record::set_if_any(shown, "since", verification->at);
    record::set_if_any(shown, "waits_for", verification->detail);
    if (integration::incomplete_recovery(view, adapter))
      shown.set("needs_operator", Value::boolean(true));
    // "doubt" is the API's name for the verification after a restore or a take-over.
    value.set("doubt", std::move(shown));
  }
  Value positions = Value::object();
  scan_rows(view, hub::positions, adapter + "/", [&](std::string_view key, const Value& position) {
    positions.set(std::string{key.substr(adapter.size() + 1)},
                  Value::object({{"position", text(text_of(position, "position"))},
                                 {"at", text(text_of(position, "at"))}}));
    return true;
  });
  value.set("positions", std::move(positions));
  value.set("paths", paths_value(health));
  integration::AdapterTraffic traffic = open_traffic(view, adapter, hub_state(context).letters);
  const bool complete = !counted || count_finished(view, adapter, traffic);
  value.set("in", traffic_value(traffic.in, counted));
  value.set("out", traffic_value(traffic.out, counted));
  json::Array missing;
  for (const auto& [setting, waiting] : traffic.missing)
    missing.push_back(Value::object({{"setting", text(setting)}, {"waiting", number(waiting)}}));
  if (!missing.empty()) value.set("missing", Value::array(std::move(missing)));
  add_backlog(*value.find("in"), inbound_backlog(health));
  add_backlog(*value.find("out"),
              outbound_backlog(view, adapter, health,
                               definition_named(*adapter_definitions(context), adapter)));
  if (with_notices) add_notices(value, view, adapter);
  if (counted) value.set("complete", Value::boolean(complete));
  return value;
}

// Returns true if the caller may see an adapter's notices. Notices require the same permission as
// dead letters, because both can name records of any collection.
bool sees_notices(const Call& call) {
  return need_collections(call.principal, {hub::letters}).has_value();
}

void list_adapters(const CallPtr& call) {
  read_asked(
      call, placed_list_of(*call, placement::adapters),
      [context = call->context, with_notices = sees_notices(*call)](const record::StateReader& view,
                                                                    const ListRequest& list) {
        Page page{"adapters", list.limit};
        std::string last;
        const auto all = adapter_health_in(*context, view);
        for (auto at = all.upper_bound(list.after); at != all.end() && page.take_row(); ++at) {
          last = at->first;
          json::append_text(page.begin_item(),
                            adapter_value(view, last, at->second, false, *context, with_notices));
        }
        return std::move(page).finish(json_string(last));
      });
}

void show_adapter(const CallPtr& call) {
  read_adapter(call, [context = call->context, with_notices = sees_notices(*call)](
                         const record::StateReader& view, const std::string& adapter) {
    return adapter_value(view, adapter, adapter_health_in(*context, view)[adapter], true, *context,
                         with_notices);
  });
}

// --- Commands ---

// Warns if the adapter has outbound operations ("effects") that still wait to be sent. Counting
// stops at a limit.
void warn_about_queue(const record::StateReader& view, const std::string& adapter,
                      PlannedChange& plan) {
  constexpr std::uint64_t limit = integration::counted_operations_max;
  std::uint64_t count = 0;
  integration::scan_open(view, integration::hub::effects, adapter,
                         [&count](std::string_view, const json::Value&, const record::Record&) {
                           return ++count <= limit;
                         });
  if (count == 0) return;
  if (count > limit) {
    plan.warnings.push_back(
        {"many_pending_operations",
         {{"count", json::Value::number(limit)}},
         fmt::format("more than {} outbound operations are waiting to be sent", limit)});
    return;
  }
  plan.warnings.push_back({"pending_operations",
                           {{"count", json::Value::number(count)}},
                           fmt::format("{} outbound {} waiting to be sent", count,
                                       count == 1 ? "operation is" : "operations are")});
}

// A parsed command for an adapter. `command` is its stored name, and `what` is its description in
// the audit log. The parsers below first leave `adapter` empty, as in {"", "sweep", "sweep"}, and
// then fill it from the request's path.
struct Asked {
  std::string adapter, command, what;
  Value arguments = Value::object();
};

Result<void> take_text(Members& members, const char* name, Value& arguments) {
  TRY_ASSIGN(const auto given, members.optional_text(name));
  if (given) arguments.set(name, text(*given));
  return {};
}

// Completes `asked` from a request whose body may have the optional string fields in `names`. Here
// and below, a failure sets `wrong_at` to the JSON pointer of the invalid field.
Result<Asked> with_texts(Asked asked, std::initializer_list<const char*> names, const Call& call,
                         std::string& wrong_at) {
  TRY_ASSIGN(asked.adapter, placed_name_of(call.request, placement::adapters));
  if (call.request.body.empty()) return asked;
  TRY_ASSIGN(const Value body, body_of(call.request));
  TRY_ASSIGN(Members members, Members::of(body, BodyLocation{wrong_at}));
  for (const char* name : names) TRY(take_text(members, name, asked.arguments));
  TRY(members.finish());
  return asked;
}

Result<Asked> backfill_of(const Call& call, std::string& wrong_at) {
  TRY(body_of(call.request));  // A backfill needs a body. A full resync uses the route /sweep.
  return with_texts({"", "backfill", "backfill"}, {"type", "from", "to"}, call, wrong_at);
}

Result<Asked> sweep_of(const Call& call, std::string& wrong_at) {
  return with_texts({"", "sweep", "sweep"}, {"type"}, call, wrong_at);
}

Result<Asked> replay_of(const Call& call, std::string& wrong_at) {
  TRY_ASSIGN(Asked asked,
             with_texts({"", "replay", "replay letters"},
                        {"direction", "class", "type", "subject", "trace", "since", "until"}, call,
                        wrong_at));
  TRY(unify_times(asked.arguments));
  return asked;
}

Result<Asked> reconcile_of(const Call& call, std::string& wrong_at) {
  Asked asked{"", "reconcile", "reconcile"};
  TRY_ASSIGN(asked.adapter, placed_name_of(call.request, placement::adapters));
  if (call.request.body.empty()) return asked;
  TRY_ASSIGN(const Value body, body_of(call.request));
  TRY_ASSIGN(Members members, Members::of(body, BodyLocation{wrong_at}));
  TRY(take_text(members, "name", asked.arguments));
  TRY_ASSIGN(const bool repair, members.flag("repair"));
  if (repair) asked.command = asked.what = "repair";
  if (members.has("key") && !repair)
    return members.at("key").wrong(
        "is only allowed in a repair request. Remove this field, or add \"repair\": true");
  TRY(take_text(members, "key", asked.arguments));
  TRY(members.finish());
  return asked;
}

// Describes, for a dry run, the repair of the adapter's open discrepancies. The arguments "name"
// and "key" can narrow it to one reconciliation and one key.
PlannedChange plan_repair(const record::StateReader& view, const Asked& asked) {
  const std::string name = text_of(asked.arguments, "name");
  integration::RepairPlan repairs{asked.adapter, text_of(asked.arguments, "key")};
  integration::scan_open(view, hub::discrepancies, asked.adapter,
                         [&](std::string_view, const Value& value, const record::Record&) {
                           const auto row = integration::discrepancy_row(value);
                           if (row && (name.empty() || row->name == name)) repairs.add(*row);
                           return true;
                         });
  json::Array items;
  for (const cluster::CodedText& item : repairs.items()) items.push_back(item.to_value());
  return {tool_command({"flow", "reconcile", asked.adapter, "--repair"}),
          {repairs.summary()},
          {},
          {{"items", Value::array(std::move(items))}},
          repairs.text()};
}

PlannedChange plan_comparison(const Asked& asked) {
  const std::string name = text_of(asked.arguments, "name");
  return {tool_command({"flow", "reconcile", asked.adapter}),
          {{"reconcile",
            {{"adapter", text(asked.adapter)}, {"name", text(name)}},
            "run " + (name.empty() ? "all reconciliations" : "reconciliation " + name) +
                " of adapter " + asked.adapter}}};
}

PlannedChange plan_reconciliation(const record::StateReader& view, const Asked& asked) {
  PlannedChange plan =
      asked.command == "repair" ? plan_repair(view, asked) : plan_comparison(asked);
  for (const char* option : {"name", "key"})
    if (const std::string value = text_of(asked.arguments, option); !value.empty())
      plan.command += std::string{" --"} + option + "=" + shell_argument(value);
  warn_if_paused(view, placement::adapters, asked.adapter, plan);
  return plan;
}

using AskedOf = Result<Asked> (*)(const Call& call, std::string& wrong_at);

// Stores a command, which the node that runs the adapter executes later. `asked_of` parses the
// request. `has_plan` allows ?dry_run=true, which describes the command without storing it.
template <AskedOf asked_of, bool has_plan = false>
void ask_command(const CallPtr& call) {
  std::string wrong_at;
  const auto asked = [&]() -> Result<Asked> {
    TRY(has_plan ? check_query(call->request, {"dry_run"}) : check_query(call->request, {}));
    TRY(need_collections(call->principal, {hub::commands}));
    // A dry run of a repair lists discrepancies, so the caller must be allowed to read them.
    TRY_ASSIGN(const bool is_plan, asks_for_plan(call->request));
    if (is_plan) TRY(need_collections(call->principal, {hub::discrepancies}));
    return asked_of(*call, wrong_at);
  }();
  if (!asked) return call->refuse(asked.error(), {}, wrong_at);
  const std::uint64_t now = sys::millis_of(call->context->clock.wall());
  change_rows(
      call, asked->what, asked->adapter + " " + json::to_text(asked->arguments),
      [asked = *asked, now, who = call->principal.name](
          const record::StateReader& view, const std::string& operation) -> Result<Write> {
        TRY(check_placed(view, placement::adapters, asked.adapter));
        TRY(integration::check_open_commands(view, asked.adapter));
        integration::CommandRow row;
        row.adapter = asked.adapter;
        row.id = integration::key_part(operation);
        row.command = asked.command;
        row.arguments = asked.arguments;
        row.asked_by = who;
        row.at = time_text(now);
        Write write;
        record::add_put(write.command, hub::commands, asked.adapter + "/" + row.id,
                        integration::to_value(row));
        return write;
      },
      command_accepted(asked->adapter),
      has_plan ? DescribeChange{[asked = *asked](const record::StateReader& view) {
        return plan_reconciliation(view, asked);
      }}
               : nullptr);
}

// Ends an adapter's verification after a restore. With this call, an operator confirms that the
// external system did not receive any of the still pending operations during the period that the
// restore lost.
void trust_adapter(const CallPtr& call) {
  std::string wrong_at;
  const auto name = [&]() -> Result<std::string> {
    TRY(check_query(call->request, {"dry_run"}));
    TRY(check_no_members(call->request, wrong_at));
    TRY(need_collections(call->principal, {hub::commands}));
    return placed_name_of(call->request, placement::adapters);
  }();
  if (!name) return call->refuse(name.error(), {}, wrong_at);
  change_rows(
      call, "trust adapter", *name,
      [name = *name, who = call->principal.name](const record::StateReader& view,
                                                 const std::string&) -> Result<Write> {
        TRY(check_placed(view, placement::adapters, name));
        Write write;
        TRY_ASSIGN(write.command, integration::end_verification(view, name, who));
        return write;
      },
      {},
      [name = *name](const record::StateReader&) {
        return PlannedChange{tool_command({"flow", "end-verification", name}),
                             {{"end_verification",
                               {{"adapter", text(name)}},
                               "end the verification of adapter " + name +
                                   ". The adapter would then send new operations without first "
                                   "checking the external system"}}};
      });
}

}  // namespace

void add_adapter_routes(Routes& routes) {
  routes.add(Method::get, "/v1/adapters", list_adapters);
  routes.add(Method::get, "/v1/adapters/{adapter}", show_adapter);
  routes.add(Method::post, "/v1/adapters/{adapter}/pause", [](const CallPtr& call) {
    set_paused(call, placement::adapters, true, warn_about_queue);
  });
  routes.add(Method::post, "/v1/adapters/{adapter}/resume", [](const CallPtr& call) {
    set_paused(call, placement::adapters, false, warn_about_queue);
  });
  routes.add(Method::post, "/v1/adapters/{adapter}/move",
             [](const CallPtr& call) { move_placed(call, placement::adapters); });
  routes.add(Method::post, "/v1/adapters/{adapter}/forget",
             [](const CallPtr& call) { forget_placed(call, placement::adapters); });
  routes.add(Method::post, "/v1/adapters/{adapter}/trust", trust_adapter);
  routes.add(Method::post, "/v1/adapters/{adapter}/backfill", ask_command<backfill_of>);
  routes.add(Method::post, "/v1/adapters/{adapter}/sweep", ask_command<sweep_of>);
  routes.add(Method::post, "/v1/adapters/{adapter}/reconcile", ask_command<reconcile_of, true>);
  routes.add(Method::post, "/v1/adapters/{adapter}/replay", ask_command<replay_of>);
  add_position_routes(routes);
  add_remap_routes(routes);
  add_notice_routes(routes);
  add_purge_routes(routes);
  add_item_factor_routes(routes);
  add_flow_picture_routes(routes);
}

}  // namespace mainstay::api
