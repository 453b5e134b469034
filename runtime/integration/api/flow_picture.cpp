// The routes that give an overview of all adapters' message flows, and list the outbound operations
// that one adapter has queued. In the code, an outbound operation is an "effect", its ordering key
// is its `subject`, and `parked` counts dead letters.
#include "runtime/integration/hub/status/flow_picture.hpp"

#include "runtime/api/render.hpp"
#include "runtime/api/steering.hpp"
#include "runtime/cluster/placement/quarantine.hpp"
#include "runtime/integration/api/flows.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/rows.hpp"

namespace mainstay::api {

namespace {

using cluster::string_or_null;
using json::Value;
namespace hub = integration::hub;

// Returns the counters of an adapter's inbound or outbound direction, or null if it lacks that
// direction. The rate per minute is computed from the messages that `passed` during `window`.
Value flow_direction_value(const std::optional<integration::FlowDirection>& direction,
                           Millis window) {
  if (!direction) return {};
  const auto millis = static_cast<std::uint64_t>(window.count());
  Value value = Value::object(
      {{"types", cluster::string_array(direction->types)},
       {"collections", cluster::string_array(direction->collections)},
       {"per_minute", millis == 0 ? Value{} : Value::number(direction->passed * 60'000 / millis)},
       {"pending", Value::number(direction->pending)},
       {"unknown", Value::number(direction->unknown)},
       {"parked", Value::number(direction->parked)},
       {"complete", Value::boolean(direction->is_complete)}});
  record::set_if_any(value, "oldest_pending", direction->oldest_pending);
  add_backlog(value, direction->backlog);
  return value;
}

Value adapter_flow_value(const integration::AdapterFlow& flow, Millis window) {
  const integration::AdapterHealth& health = flow.health;
  return Value::object(
      {{"adapter", Value::string(flow.name)},
       {"kind", Value::string(health.kind)},
       {"node", health.node == 0 ? Value{} : Value::number(health.node)},
       {"state", Value::string(std::string{to_string(health.state)})},
       {"detail", Value::string(health.detail)},
       {"delay_ms", health.delay ? Value::number(health.delay->count()) : Value{}},
       {"discrepancies", flow.discrepancies ? Value::number(*flow.discrepancies) : Value{}},
       {"verified_through", string_or_null(flow.verified_through)},
       {"defined_here", Value::boolean(flow.is_defined_here)},
       {"in", flow_direction_value(flow.in, window)},
       {"out", flow_direction_value(flow.out, window)}});
}

void show_flow_picture(const CallPtr& call) {
  const auto need = level_of_row_read(*call, {hub::adapters});
  if (!need) return call->refuse(need.error());
  read(call, *need, [context = call->context](const record::StateReader& view) {
    const auto definitions = adapter_definitions(*context);
    const integration::FlowPicture picture =
        integration::flow_picture(hub_snapshot(*context, view, *definitions));
    json::Array adapters;
    for (const integration::AdapterFlow& flow : picture.adapters)
      adapters.push_back(adapter_flow_value(flow, picture.window));
    return http::json_response(
        200,
        json::to_text(Value::object({{"verified_through", string_or_null(picture.verified_through)},
                                     {"window_ms", Value::number(picture.window.count())},
                                     {"adapters", Value::array(std::move(adapters))}})));
  });
}

struct OutboundListRequest {
  std::string adapter;
  ListRequest page;
  ReadNeed need;
};

Result<OutboundListRequest> outbound_list_request_of(const Call& call) {
  TRY_ASSIGN(const ListRequest page, plain_list_of(call.request));
  TRY(need_collections(call.principal, {hub::effects}));
  TRY_ASSIGN(const std::string adapter, placed_name_of(call.request, placement::adapters));
  return OutboundListRequest{adapter, page, page.need};
}

Value outbound_operation_value(const integration::EffectRow& effect) {
  // An operation in the state `intent` is queued for delivery, which the API calls "waiting".
  const bool is_waiting = effect.state == integration::EffectState::intent;
  Value value = Value::object(
      {{"key", Value::string(effect.key)},
       {"type", Value::string(effect.type)},
       {"subject", Value::string(effect.subject)},
       {"state", Value::string(is_waiting ? "waiting" : std::string{to_string(effect.state)})},
       {"created", Value::string(effect.created)},
       {"attempt", Value::number(effect.attempt)}});
  record::set_if_any(value, "trace", effect.trace);
  record::set_if_any(value, "sent", effect.sent);
  record::set_if_any(value, "detail", effect.detail);
  return value;
}

Result<http::Response> outbound_operations_page(const record::StateReader& view,
                                                const OutboundListRequest& asked) {
  TRY(check_placed(view, placement::adapters, asked.adapter));
  const std::string prefix = asked.adapter + "/";
  Page page{"operations", asked.page.limit};
  std::string last;
  integration::scan_open(
      view, hub::effects, asked.adapter,
      [&](std::string_view key, const Value& value, const record::Record&) {
        if (!page.take_row()) return false;
        last = key.substr(prefix.size());
        if (const auto effect = integration::effect_row(value))
          json::append_text(page.begin_item(), outbound_operation_value(*effect));
        return true;
      },
      asked.page.after.empty() ? "" : prefix + asked.page.after);
  http::Response response = std::move(page).finish(json_string(last));
  if (placement::find_placement(view, placement::adapters, asked.adapter).paused)
    // This inserts the field "paused" after the opening brace of the page.
    response.body = Bytes{std::string{R"({"paused":true,)"}.append(response.body.view().substr(1))};
  return response;
}

}  // namespace

void add_flow_picture_routes(Routes& routes) {
  routes.add(http::Method::get, "/v1/flows", show_flow_picture);
  routes.add(http::Method::get, "/v1/adapters/{adapter}/operations", [](const CallPtr& call) {
    read_asked(call, outbound_list_request_of(*call), outbound_operations_page);
  });
}

}  // namespace mainstay::api
