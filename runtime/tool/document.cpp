#include "runtime/tool/document.hpp"

#include "runtime/base/json_envelope.hpp"

namespace mainstay::tool {

Result<json::Value> object_of(const http::Reply& reply) {
  auto value = json::parse_envelope(reply.body);
  if (!value || !value->is(json::Type::object))
    return fail(Errc::internal,
                "the node's response is not a JSON object. Check that the endpoint is a Mainstay "
                "node (see --endpoint)");
  return std::move(*value);
}

std::string cell_of(const json::Value* value) {
  if (value == nullptr || value->is(json::Type::null)) return "-";
  return value->is(json::Type::string) ? value->text() : json::to_text(*value);
}

}  // namespace mainstay::tool
