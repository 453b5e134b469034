#include "actors/adapters/http/reply_fields.hpp"

#include "runtime/base/ascii.hpp"
#include "runtime/base/json_items.hpp"

namespace mainstay::adapters {

namespace {

// Returns the scalar at that location, or null if there is none.
json::Value reply_value(const http::Reply& reply, const std::string& pointer_or_header) {
  if (pointer_or_header.empty()) return {};
  if (!pointer_or_header.starts_with('/')) {
    const auto field = reply.headers.find(pointer_or_header);
    return field ? json::Value::string(std::string{*field}) : json::Value{};
  }
  if (reply.body.empty()) return {};
  const auto found = json::part(reply.body, pointer_or_header).value_or(std::nullopt);
  if (!found || found->front() == '{' || found->front() == '[') return {};
  return json::parse(*found).value_or(json::Value{});
}

}  // namespace

std::string reply_text(const http::Reply& reply, const std::string& pointer_or_header) {
  const json::Value value = reply_value(reply, pointer_or_header);
  return value.is(json::Type::string) || value.is(json::Type::number) ? value.text() : "";
}

// OData 4.01 may omit the prefix "odata.", and OData 3 has no "@".
std::string reply_link(const http::Reply& reply, const std::string& pointer_or_header) {
  std::string link = reply_text(reply, pointer_or_header);
  if (pointer_or_header != "/@odata.nextLink") return link;
  for (const char* other : {"/@nextLink", "/odata.nextLink"})
    if (link.empty()) link = reply_text(reply, other);
  return link;
}

bool reply_says(const http::Reply& reply, const std::string& pointer_or_header, bool wanted) {
  const json::Value value = reply_value(reply, pointer_or_header);
  if (value.is(json::Type::boolean)) return value.as_boolean() == wanted;
  if (value.is(json::Type::null)) return false;
  const std::string word = lower(value.text());
  return wanted ? word == "true" || word == "1" || word == "yes" || word == "y"
                : word == "false" || word == "0" || word == "no" || word == "n";
}

}  // namespace mainstay::adapters
