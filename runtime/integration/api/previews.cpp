#include "runtime/integration/api/previews.hpp"

#include <array>

#include "runtime/api/body.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/integration/api/flows.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/status/secrets.hpp"
#include "runtime/record/rows.hpp"
#include "runtime/record/state_machine.hpp"

namespace mainstay::api {

namespace {

using integration::ReplayPreview;
using json::Value;

Result<record::Action> previewed_action_of(const http::Request& request, std::string& wrong_at) {
  TRY(check_query(request, {}));
  const std::string &collection = request.captures.at(0), &key = request.captures.at(1);
  TRY(record::check_collection_name(collection));
  TRY(record::check_record_key(key));
  TRY(check_writable(collection));
  TRY_ASSIGN(const Value body, body_of(request));
  TRY_ASSIGN(Members members, Members::of(body, BodyLocation{wrong_at}));
  TRY_ASSIGN(const auto value, members.optional_text("body"));
  TRY_ASSIGN(const bool deletes, members.flag("delete"));
  TRY(members.finish());
  if (deletes == value.has_value())
    return members.location().wrong(R"(requires either the field "body" or "delete")");
  return record::Action{deletes ? record::ActionKind::remove : record::ActionKind::put, collection,
                        key, Bytes{value.value_or("")}};
}

// Removes the outbound operations and the warnings from the preview, for a caller that may not read
// the hub's collections.
void hide_exports(ReplayPreview& preview) {
  if (preview.sends.empty() && preview.warnings.empty()) return;
  preview.outcome = ReplayPreview::Outcome::unknown;
  preview.sends.clear();
  preview.warnings.clear();
  preview.warnings.push_back({"exports_hidden",
                              {},
                              "an adapter may send this change. To see what it sends, your token "
                              "needs access to the hub-* collections"});
}

// Shows what the adapters would send if the record were written or deleted as requested.
void preview_record_change(const CallPtr& call) {
  namespace hub = integration::hub;
  std::string wrong_at;
  const auto asked = previewed_action_of(call->request, wrong_at);
  if (!asked) return call->refuse(asked.error(), {}, wrong_at);
  read(call, {ReadLevel::linearizable, 0},
       [call, action = *asked](const record::StateReader& view) -> Result<http::Response> {
         const Context& context = *call->context;
         ReplayPreview preview = integration::preview_change(
             view, *adapter_definitions(context), action, context.clock.wall(),
             call->backend().cluster().cluster_version);
         for (const char* rows : {hub::adapters, hub::effects, hub::letters})
           if (!call->principal.may_see(rows)) hide_exports(preview);
         for (integration::EffectRow& sent : preview.sends)
           sent.document = integration::without_secrets(sent.document);
         return http::json_response(200, well_formed(json::to_text(replay_preview_value(preview))));
       });
}

}  // namespace

Value replay_preview_value(const ReplayPreview& preview) {
  // The names are in the order of ReplayPreview::Outcome.
  constexpr std::array outcomes{"accepted", "fails", "sends", "unknown"};
  json::Array writes, sends, warnings;
  for (const ReplayPreview::Write& write : preview.writes)
    writes.push_back(Value::object({{"collection", Value::string(write.collection)},
                                    {"key", Value::string(write.key)},
                                    {"action", Value::string(write.action)},
                                    {"before", cluster::string_or_null(write.before)},
                                    {"after", cluster::string_or_null(write.after)}}));
  for (const integration::EffectRow& effect : preview.sends)
    sends.push_back(Value::object({{"adapter", Value::string(effect.adapter)},
                                   {"type", Value::string(effect.type)},
                                   {"subject", Value::string(effect.subject)},
                                   {"body", Value::string(json::to_text(effect.document))}}));
  for (const cluster::CodedText& warning : preview.warnings) warnings.push_back(warning.to_value());
  Value value = Value::object(
      {{"outcome", Value::string(outcomes.at(static_cast<std::size_t>(preview.outcome)))},
       {"writes", Value::array(std::move(writes))},
       {"sends", Value::array(std::move(sends))},
       {"warnings", Value::array(std::move(warnings))}});
  record::set_if_any(value, "class", preview.kind);
  record::set_if_any(value, "reason", preview.reason);
  record::set_if_any(value, "pointer", preview.pointer);
  return value;
}

void add_preview_routes(Routes& routes) {
  routes.add(http::Method::post, "/v1/collections/{collection}/records/{key}/preview",
             preview_record_change);
}

}  // namespace mainstay::api
