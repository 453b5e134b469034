#include "actors/adapters/http/gateways.hpp"

#include <algorithm>
#include <array>
#include <string_view>

#include "runtime/base/ascii.hpp"
#include "runtime/base/json_items.hpp"

namespace mainstay::adapters {

bool names_gateway(const http::Reply& reply) {
  constexpr std::size_t scanned_bytes_max = 1'024;
  // Kong, APISIX, Apigee and Azure API Management respond in JSON. They have no error code for a
  // missing route, so their text is matched.
  constexpr std::array phrases{"no route", "route not found", "applicationnotfound",
                               R"("statuscode": 404, "message": "resource not found")"};
  constexpr std::array page_phrases{"gateway", "default backend", "requested route",
                                    "<center>nginx", "<center>openresty"};
  const std::string text = lower(trimmed(reply.body, " \t\r\n").substr(0, scanned_bytes_max));
  // Envoy's own 404 has no body. Responses that Envoy only forwards have the header
  // X-Envoy-Upstream-Service-Time.
  if (text.empty())
    return reply.headers.find("Server").value_or("").ends_with("envoy") &&
           !reply.headers.find("X-Envoy-Upstream-Service-Time");
  const auto has = [&text](const char* phrase) { return text.find(phrase) != std::string::npos; };
  const bool is_data = json::check(reply.body) || text.starts_with("<?xml");
  return std::ranges::any_of(phrases, has) || (!is_data && std::ranges::any_of(page_phrases, has));
}

bool may_be_no_route(const http::Reply& reply) {
  if (reply.status != 404 && reply.status != 410) return false;
  const std::string_view text = trimmed(reply.body, " \t\r\n");
  // Besides a known gateway's text, any plain text or HTML may come from a gateway, unless it is
  // the bare phrase "Not Found".
  return names_gateway(reply) ||
         (!text.empty() && !json::check(text) && lower(text) != "not found");
}

}  // namespace mainstay::adapters
