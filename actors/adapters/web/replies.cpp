// Reads what any HTTP response says, whichever system has sent it (transport.hpp).
#include <algorithm>

#include "actors/adapters/web/transport.hpp"
#include "runtime/base/ascii.hpp"
#include "runtime/base/http_date.hpp"
#include "runtime/base/utf8.hpp"

namespace mainstay::adapters {

bool is_page(std::string_view body) {
  constexpr std::size_t beginning = 1'024;
  const std::size_t first = body.find_first_not_of(" \t\r\n");
  if (first == std::string_view::npos || body[first] != '<') return false;
  const std::string text = lower(body.substr(first, beginning));
  return text.find("<html") != std::string::npos ||
         text.find("<!doctype html") != std::string::npos;
}

bool is_redirect(const http::Reply& reply) {
  return reply.status >= 300 && reply.status < 400 && reply.status != 304;
}

std::string status_text(const http::Reply& reply) {
  constexpr std::size_t target_bytes_max = 300;
  std::string text = "status " + std::to_string(reply.status);
  if (const auto target = reply.headers.find("Location"); target && is_redirect(reply))
    text +=
        " (a redirect to " +
        well_formed(target->substr(0, std::min(target->find_first_of("?#"), target_bytes_max))) +
        ", which the adapter does not follow)";
  return text;
}

std::optional<WallTime> date_of(const http::Reply& reply) {
  return parse_http_date(reply.headers.find("Date").value_or(""));
}

}  // namespace mainstay::adapters
