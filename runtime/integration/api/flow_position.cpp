// The routes that show, set and reset the position up to which an adapter has read its source.
//
// The routes do not change the position directly. They store a command as a record in the hub's
// collection of commands, and the adapter carries it out. Until then, the command is "open" and its
// position is "pending". A reset is a command with an empty position.
#include "runtime/api/body.hpp"
#include "runtime/api/steering.hpp"
#include "runtime/api/times.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/integration/api/flows.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/commands.hpp"
#include "runtime/integration/hub/inbound/position.hpp"
#include "runtime/integration/mapping/names.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::api {

namespace {

using http::Method;
using json::Value;
namespace hub = integration::hub;

// The stored command holds both the requested and the previous position. This limit on one position
// keeps the command within the size limit of a record.
constexpr std::size_t set_position_bytes_max = 128 * limits::kib;

Value position_document(const record::StateReader& view, const std::string& adapter) {
  const integration::SavedPosition saved = integration::saved_position(view, adapter);
  Value value = Value::object(
      {{"adapter", Value::string(adapter)},
       {"position", Value::string(integration::split_position(saved.position).position)}});
  record::set_if_any(value, "at", saved.at);
  if (saved.set_by) value.set("set_by", Value::string(*saved.set_by));
  if (const auto pending = integration::pending_position(view, adapter))
    value.set("pending", Value::string(text_of(pending->arguments, "position")));
  return value;
}

Result<integration::CommandRow> position_request_of(const Call& call, std::string& wrong_at) {
  TRY(check_query(call.request, {}));
  TRY(need_collections(call.principal, {hub::commands}));
  integration::CommandRow row;
  TRY_ASSIGN(row.adapter, placed_name_of(call.request, placement::adapters));
  TRY_ASSIGN(const Value body, body_of(call.request));
  TRY_ASSIGN(Members members, Members::of(body, BodyLocation{wrong_at}));
  TRY_ASSIGN(const auto position, members.optional_text("position"));
  TRY_ASSIGN(const bool reset, members.flag("reset"));
  TRY(members.finish());
  if (reset == position.has_value())
    return members.location().wrong(R"(requires either "position" or "reset": true, but not both)");
  if (position && (position->empty() || position->size() > set_position_bytes_max))
    return members.at("position")
        .wrong("must have 1 to " + std::to_string(set_position_bytes_max) +
               R"( bytes. To read from the beginning, send "reset": true instead)");
  row.command = integration::position_command;
  row.arguments = Value::object({{"position", Value::string(position.value_or(""))}});
  row.asked_by = call.principal.name;
  row.at = time_text(sys::millis_of(call.context->clock.wall()));
  return row;
}

// Returns the write that queues the position command. It marks a pending position command as
// failed, so that at most one is open and the latest request wins.
Result<Write> position_write(const record::StateReader& view, integration::CommandRow row,
                             const std::string& operation) {
  TRY(check_placed(view, placement::adapters, row.adapter));
  row.id = integration::key_part(operation);
  Write write;
  const auto pending = integration::pending_position(view, row.adapter);
  // Mark an earlier pending command as failed. A pending command with this request's own ID is left
  // alone, because it comes from an earlier attempt of the same request. The last argument makes
  // the patch conditional on the command still being in the state "asked".
  if (pending && pending->id != row.id)
    record::add_patch(
        write.command, hub::commands, integration::command_key(*pending),
        Value::object({{"state", Value::string("failed")},
                       {"detail", Value::string("a later request has replaced this position")},
                       {"open", Value{}}}),
        "asked");
  record::add_put(write.command, hub::commands, integration::command_key(row),
                  integration::to_value(row));
  return write;
}

void request_position(const CallPtr& call) {
  std::string wrong_at;
  const auto row = position_request_of(*call, wrong_at);
  if (!row) return call->refuse(row.error(), {}, wrong_at);
  change_rows(
      call, "set position", row->adapter + " " + json::to_text(row->arguments),
      [row = *row](const record::StateReader& view, const std::string& operation) {
        return position_write(view, row, operation);
      },
      command_accepted(row->adapter));
}

}  // namespace

void add_position_routes(Routes& routes) {
  routes.add(Method::get, "/v1/adapters/{adapter}/position",
             [](const CallPtr& call) { read_adapter(call, position_document); });
  routes.add(Method::post, "/v1/adapters/{adapter}/position", request_position);
}

}  // namespace mainstay::api
