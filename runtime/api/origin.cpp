#include "runtime/api/origin.hpp"

#include "runtime/api/access.hpp"
#include "runtime/base/ascii.hpp"

namespace mainstay::api {

namespace {

// Returns true if a browser would send a CORS preflight before sending this request to another
// origin. A node never approves a preflight. Such a request therefore comes from the node's own
// origin, or a proxy has allowed it.
bool needs_preflight(const http::Request& request) {
  return request.method != http::Method::post || request.headers.find("Idempotency-Key") ||
         request.headers.find("Mainstay-Console") ||
         lower(request.headers.find("Content-Type").value_or("")).starts_with("application/json");
}

}  // namespace

bool is_cross_origin_change(const http::Request& request) {
  if (request.method == http::Method::get || request.method == http::Method::head) return false;
  if (bearer_of(request)) return false;
  // A browser sends a "cors" request that needs a preflight only if it is same-origin or its
  // preflight was approved.
  if (request.headers.find("Sec-Fetch-Mode") == "cors" && needs_preflight(request)) return false;
  // The value "none" means that the user started the request, for example from a bookmark.
  if (const auto site = request.headers.find("Sec-Fetch-Site"))
    return *site != "same-origin" && *site != "none";
  // Browsers send Sec-Fetch-Site only over HTTPS and to loopback addresses. Comparing hosts is the
  // last resort, because a proxy may replace the Host header.
  const auto origin = request.headers.find("Origin");
  if (!origin || needs_preflight(request)) return false;
  const auto is_host = [&](const char* header) {
    const auto host = request.headers.find(header);
    return host && lower(*origin).ends_with("://" + lower(*host));
  };
  return !is_host("Host") && !is_host("X-Forwarded-Host");
}

}  // namespace mainstay::api
