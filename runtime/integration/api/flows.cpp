#include "runtime/integration/api/flows.hpp"

#include "runtime/api/audit.hpp"
#include "runtime/api/render.hpp"
#include "runtime/api/services.hpp"
#include "runtime/api/steering.hpp"
#include "runtime/api/times.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/mapping/names.hpp"
#include "runtime/record/dry_run.hpp"
#include "runtime/record/fences.hpp"
#include "runtime/record/state_machine.hpp"

namespace mainstay::api {

using json::Type;
using json::Value;

namespace {

// Checks the write against the view without committing it. Returns the rejection that it would get,
// or else the description of the change.
http::Response dry_run_response(const Call& call, const record::StateReader& view,
                                const Write& write, const DescribeChange& describe) {
  const record::Outcome outcome =
      record::dry_run(view, write.command, call.backend().cluster().cluster_version);
  if (outcome.refused) return refusal_response(outcome, {}, call.instance(), {});
  const auto plan = describe(view);
  return plan ? plan->response() : failure_response(plan.error(), {}, call.instance());
}

}  // namespace

Result<void> need_flows(const Principal& principal, std::initializer_list<const char*> rows) {
  for (const char* collection : rows) TRY(principal.need_collection(collection));
  return {};
}

Result<void> unify_times(Value& arguments) {
  for (const char* name : {"since", "until"}) {
    const std::string given = text_of(arguments, name);
    if (given.empty()) continue;
    const auto millis = millis_of_time(given);
    if (!millis)
      return fail(Errc::invalid_argument, std::string{name} + ": " + millis.error().message);
    arguments.set(name, Value::string(time_text(*millis)));
  }
  return {};
}

http::Response row_page(const record::StateReader& view, std::string_view name,
                        const char* collection, const std::string& prefix, const ListRequest& page,
                        const std::function<Value(std::string_view key, Value row)>& show) {
  Page rows{name, page.limit};
  std::string last;
  view.scan_records(collection, prefix, page.after.empty() ? "" : prefix + page.after,
                    [&](std::string_view key, const record::Record& record) {
                      if (!rows.take_row()) return false;
                      last = key.substr(prefix.size());
                      if (record.tombstone) return true;
                      auto value = json::parse(record.value.view());
                      if (!value || !value->is(Type::object)) return true;
                      const Value shown = show(last, *std::move(value));
                      if (!shown.is(Type::null)) json::append_text(rows.begin_item(), shown);
                      return true;
                    });
  http::Response response = std::move(rows).finish(json_string(last));
  response.headers.emplace_back(revision_header, std::to_string(view.counters().revision));
  return response;
}

void change_rows(const CallPtr& call, std::string what, std::string target, PlanChange plan,
                 Render render, DescribeChange describe) {
  const auto is_plan = asks_for_plan(call->request);
  if (!is_plan) return call->refuse(is_plan.error());
  if (*is_plan && !describe)
    return call->refuse({Errc::invalid_argument, "this request does not support 'dry_run'"});
  // For a record, If-Match names a version, which the route itself checks.
  const auto shown = call->request.path().starts_with("/v1/collections/")
                         ? std::nullopt
                         : call->request.headers.find("If-Match");
  if (shown && !shown->starts_with('"'))
    return call->refuse({Errc::invalid_argument,
                         "If-Match must be the field 'etag' of a response, with its quotes"});
  auto operation = operation_for(*call);
  if (!operation) return call->refuse(operation.error());
  const auto go_on = [call, what = std::move(what), target = std::move(target),
                      plan = std::move(plan), render = std::move(render),
                      describe = std::move(describe), operation = *operation, is_dry_run = *is_plan,
                      is_shown = shown.has_value()]() {
    const auto view = call->backend().view();
    if (!view) return call->refuse(view.error());
    auto write = plan(**view, operation);
    if (!write) return call->refuse(write.error(), operation);
    if (is_dry_run) return call->answer(dry_run_response(*call, **view, *write, describe));
    // A retry gets the first outcome, although the first attempt has changed the plan.
    if (describe && is_shown && !record::find_outcome(**view, operation)) {
      const auto current = describe(**view);
      if (!current) return call->refuse(current.error(), operation);
      const auto unchanged = check_as_shown(call->request, current->etag());
      if (!unchanged) return call->refuse(unchanged.error(), operation);
    }
    write->command.operation = operation;
    // The hash covers only the request, so that a retry matches even if the rows have changed.
    write->command.request_hash =
        request_hash({"flow", what, call->request.target, call->request.body.view()});
    submit(call, std::move(*write), render ? render : written_response,
           audited(call, what, target));
  };
  call->backend().read_barrier({ReadLevel::linearizable, 0}, call->deadline,
                               [call, go_on](const Result<void>& ready) {
                                 if (!ready) return call->refuse(ready.error());
                                 call->responder.post(go_on);
                               });
}

Result<ReadNeed> level_of_flow_read(const Call& call, std::initializer_list<const char*> rows) {
  TRY(check_query(call.request, {"level"}));
  TRY(need_flows(call.principal, rows));
  return need_of(call.request);
}

void read_adapter(const CallPtr& call, ShowAdapter show) {
  const auto need = level_of_flow_read(*call, {integration::hub::adapters});
  if (!need) return call->refuse(need.error());
  const auto adapter = placed_name_of(call->request, placement::adapters);
  if (!adapter) return call->refuse(adapter.error());
  read(call, *need,
       [adapter = *adapter,
        show = std::move(show)](const record::StateReader& view) -> Result<http::Response> {
         TRY(check_placed(view, placement::adapters, adapter));
         return http::json_response(200, json::to_text(show(view, adapter)));
       });
}

Render command_accepted(std::string adapter) {
  return
      [adapter = std::move(adapter)](const record::Outcome& outcome, const std::string& operation) {
        const Value accepted =
            Value::object({{"adapter", Value::string(adapter)},
                           {"command", Value::string(integration::key_part(operation))},
                           {"operation", Value::string(operation)},
                           {"revision", Value::number(outcome.revision)}});
        return http::json_response(201, json::to_text(accepted));
      };
}

integration::DefinitionsPtr adapter_definitions(const Context& context) {
  if (context.options.adapters) return context.options.adapters();
  return std::make_shared<const integration::Definitions>();
}

std::map<std::string, integration::AdapterHealth> adapter_health_in(
    const Context& context, const record::StateReader& view) {
  return integration::adapter_health(view, context.clock.wall(), freshness_of(context));
}

integration::HubSnapshot hub_snapshot(const Context& context, const record::StateReader& view,
                                      const integration::Definitions& definitions) {
  return {view, definitions, *context.letter_index, context.clock.wall(),
          adapter_health_in(context, view)};
}

}  // namespace mainstay::api
