#include "runtime/tool/document.hpp"

#include "runtime/base/json_envelope.hpp"
#include "runtime/base/time_parts.hpp"
#include "runtime/doctor/wording.hpp"

namespace mainstay::tool {

Result<json::Value> object_of(const http::Reply& reply) {
  auto value = json::parse_envelope(reply.body);
  if (!value || !value->is(json::Type::object))
    return fail(Errc::internal,
                "the node's response is not a JSON object. Check that the endpoint is a Mainstay "
                "node (see --endpoint)");
  return std::move(*value);
}

std::int64_t time_at(const json::Value& object, std::string_view name) {
  const auto time = time_parts_of(text_of(object, name));
  return time && time->ends_as_rfc3339 ? time->unix_time().count() / 1000 : 0;
}

std::string cell_of(const json::Value* value) {
  if (value == nullptr || value->is(json::Type::null)) return "-";
  return value->is(json::Type::string) ? value->text() : json::to_text(*value);
}

bool is_trouble(std::string_view actor_state) {
  return mainstay::doctor::is_trouble(actor_state);
}

}  // namespace mainstay::tool
