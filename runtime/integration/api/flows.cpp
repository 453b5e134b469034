#include "runtime/integration/api/flows.hpp"

#include "runtime/api/render.hpp"
#include "runtime/api/services.hpp"
#include "runtime/api/steering.hpp"
#include "runtime/api/times.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/mapping/names.hpp"

namespace mainstay::api {

using json::Type;
using json::Value;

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

void read_adapter(const CallPtr& call, ShowAdapter show) {
  const auto need = level_of_row_read(*call, {integration::hub::adapters});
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
  if (const auto& adapters = hub_state(context).options.adapters) return adapters();
  return std::make_shared<const integration::Definitions>();
}

std::map<std::string, integration::AdapterHealth> adapter_health_in(
    const Context& context, const record::StateReader& view) {
  return integration::adapter_health(view, context.clock.wall(), freshness_of(context));
}

integration::HubSnapshot hub_snapshot(const Context& context, const record::StateReader& view,
                                      const integration::Definitions& definitions) {
  return {view, definitions, hub_state(context).letter_index, context.clock.wall(),
          adapter_health_in(context, view)};
}

}  // namespace mainstay::api
