// The routes that return the trace of a business object, such as an order, through the integration
// hub. The object can be identified by any of its business numbers.
#include "runtime/integration/hub/trace/trace.hpp"

#include "runtime/api/render.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/integration/api/flows.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/trace/trace_summary.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::api {

namespace {

using http::Response;
using integration::TraceStep;
using json::Value;
namespace hub = integration::hub;

Result<ReadNeed> trace_need_of(const Call& call) {
  TRY_ASSIGN(const ReadNeed need,
             level_of_row_read(call, {hub::inbox, hub::effects, hub::letters}));
  if (!call.request.captures.at(0).empty()) return need;
  return fail(Errc::invalid_argument,
              "the request does not say what to trace. Specify a key, such as an order number");
}

void trace(const CallPtr& call) {
  const auto need = trace_need_of(*call);
  if (!need) return call->refuse(need.error());
  read(call, *need, [call](const record::StateReader& view) -> Result<Response> {
    const std::string& key = call->request.captures.at(0);
    const json::Value document = integration::trace_of(
        view, [&](std::string_view collection) { return call->principal.may_see(collection); },
        key);
    if (document.find("events")->items().empty())
      return fail(Errc::not_found, "no trace was found for '" + key + "'");
    return http::json_response(200, json::to_text(document));
  });
}

Value trace_item_value(const TraceStep::Item& item) {
  json::Array records;
  for (const auto& [collection, key] : item.records)
    records.push_back(
        Value::object({{"collection", Value::string(collection)}, {"key", Value::string(key)}}));
  Value value = Value::object({{"time", Value::string(item.time)},
                               {"name", Value::string(item.name)},
                               {"records", Value::array(std::move(records))}});
  record::set_if_any(value, "subject", item.subject);
  if (item.took) value.set("took_ms", Value::number(item.took->count()));
  if (item.attempts != 0) value.set("attempts", Value::number(item.attempts));
  return value;
}

// Returns one step of the trace as JSON. A step combines similar events, its "items". The result
// counts all of them, but lists only the first few.
Value trace_step_value(const TraceStep& step) {
  constexpr std::size_t items_max = 50;
  json::Array items;
  for (std::size_t i = 0; i < std::min(step.items.size(), items_max); ++i)
    items.push_back(trace_item_value(step.items[i]));
  Value value = Value::object({{"time", Value::string(step.items.front().time)},
                               {"until", Value::string(step.items.back().time)},
                               {"kind", Value::string(std::string{to_string(step.kind)})},
                               {"state", Value::string(std::string{to_string(step.state)})},
                               {"type", Value::string(step.type)},
                               {"count", Value::number(step.items.size())},
                               {"text", Value::string(integration::sentence_of(step))},
                               {"items", Value::array(std::move(items))}});
  record::set_if_any(value, "adapter", step.adapter);
  record::set_if_any(value, "why", step.why);
  record::set_if_any(value, "detail", step.detail);
  record::set_if_any(value, "actor_kind", step.actor_kind);
  record::set_if_any(value, "actor", step.actor);
  record::set_if_any(value, "place", step.place);
  if (step.kind != TraceStep::Kind::dead_letter) return value;
  value.set("direction", Value::string(step.direction));
  value.set("letter", Value::string(step.items.front().name));
  value.set("group", Value::string(step.group));
  value.set("class", Value::string(step.letter_class));
  value.set("mentions", Value::boolean(step.is_mention));
  value.set("not_sent_to", cluster::string_array(step.not_sent_to));
  return value;
}

Result<Response> trace_summary_response(const Call& call, const record::StateReader& view) {
  TRY(need_collections(call.principal, {hub::adapters}));
  const std::string& key = call.request.captures.at(0);
  const auto definitions = adapter_definitions(*call.context);
  const integration::TraceSummary summary = integration::summarize_trace(
      hub_snapshot(*call.context, view, *definitions),
      [&call](std::string_view collection) { return call.principal.may_see(collection); }, key);
  if (summary.steps.empty() && summary.complete)
    return fail(Errc::not_found, "no trace was found for '" + key + "'");
  json::Array steps;
  for (const TraceStep& step : summary.steps) steps.push_back(trace_step_value(step));
  return http::json_response(
      200, json::to_text(Value::object({{"key", Value::string(well_formed(key))},
                                        {"complete", Value::boolean(summary.complete)},
                                        {"status", Value::string(summary.verdict.status)},
                                        {"verdict", summary.verdict.reason.to_value()},
                                        {"steps", Value::array(std::move(steps))}})));
}

void summarize_trace(const CallPtr& call) {
  const auto need = trace_need_of(*call);
  if (!need) return call->refuse(need.error());
  read(call, *need,
       [call](const record::StateReader& view) { return trace_summary_response(*call, view); });
}

}  // namespace

void add_trace_routes(Routes& routes) {
  routes.add(http::Method::get, "/v1/trace/{key}", trace);
  routes.add(http::Method::get, "/v1/trace/{key}/summary", summarize_trace);
}

}  // namespace mainstay::api
