// The route that starts a remap, which applies an adapter's corrected mappings to existing data. It
// only stores a command. The adapter's workers run it (integration/hub/remap/remap_run.hpp).
#include "runtime/api/body.hpp"
#include "runtime/api/steering.hpp"
#include "runtime/api/times.hpp"
#include "runtime/cluster/placement/quarantine.hpp"
#include "runtime/integration/api/flows.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/commands.hpp"
#include "runtime/integration/hub/remap/remap_run.hpp"
#include "runtime/integration/mapping/names.hpp"

namespace mainstay::api {

namespace {

using json::Value;
namespace hub = integration::hub;

Result<integration::CommandRow> remap_request_of(const Call& call, std::string& wrong_at) {
  TRY(check_query(call.request, {}));
  // The findings are in `hub-states`, and show the values of records.
  TRY(need_collections(call.principal, {hub::commands, hub::states}));
  integration::CommandRow row;
  TRY_ASSIGN(row.adapter, placed_name_of(call.request, placement::adapters));
  row.command = integration::remap_command;
  row.arguments = Value::object();
  row.asked_by = call.principal.name;
  row.at = integration::time_text(call.context->clock.wall());
  if (call.request.body.empty()) return row;
  TRY_ASSIGN(const Value body, body_of(call.request));
  TRY_ASSIGN(Members members, Members::of(body, BodyLocation{wrong_at}));
  TRY_ASSIGN(const auto type, members.optional_text("type"));
  TRY_ASSIGN(const auto collection, members.optional_text("collection"));
  TRY_ASSIGN(const bool is_dry, members.flag("dry_run"));
  TRY(members.finish());
  if (type && collection) return members.at("collection").wrong("cannot be combined with 'type'");
  if (type == "" || collection == "")
    return members.at(type ? "type" : "collection").wrong("must not be empty");
  if (type) row.arguments.set("type", Value::string(*type));
  if (collection) row.arguments.set("collection", Value::string(*collection));
  if (collection) row.command = integration::remap_exports_command;
  if (is_dry) row.arguments.set("dry_run", Value::boolean(true));
  return row;
}

// Fails if the remap would not run now, or would run with the mapping from before the correction.
Result<void> check_remap(const record::StateReader& view, const std::string& adapter,
                         const integration::Definitions& definitions) {
  TRY(check_placed(view, placement::adapters, adapter));
  if (const auto mistake = definitions.mistakes.find(adapter);
      mistake != definitions.mistakes.end())
    return fail(Errc::conflict,
                "adapter '" + adapter +
                    "' has not loaded its files. Correct them first: " + mistake->second);
  if (placement::find_placement(view, placement::adapters, adapter).paused)
    return fail(Errc::conflict, "adapter '" + adapter + "' is paused. Resume it first");
  return integration::check_open_commands(view, adapter);
}

void ask_for_remap(const CallPtr& call) {
  std::string wrong_at;
  const auto asked = remap_request_of(*call, wrong_at);
  if (!asked) return call->refuse(asked.error(), {}, wrong_at);
  change_rows(
      call, "remap", asked->adapter + " " + json::to_text(asked->arguments),
      [asked = *asked, definitions = adapter_definitions(*call->context)](
          const record::StateReader& view, const std::string& operation) -> Result<Write> {
        TRY(check_remap(view, asked.adapter, *definitions));
        integration::CommandRow row = asked;
        row.id = integration::key_part(operation);
        Write write;
        record::add_put(write.command, hub::commands, integration::command_key(row), to_value(row));
        return write;
      },
      command_accepted(asked->adapter));
}

}  // namespace

void add_remap_routes(Routes& routes) {
  routes.add(http::Method::post, "/v1/adapters/{adapter}/remap", ask_for_remap);
}

}  // namespace mainstay::api
