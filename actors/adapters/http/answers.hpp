// Interprets the HTTP responses of an external system. It uses both the status (RFC 9110) and the
// body, because many APIs report failures in a response with status 200. The functions have no side
// effects.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/adapters/common/conversions.hpp"
#include "actors/adapters/web/transport.hpp"
#include "runtime/base/json.hpp"
#include "runtime/integration/adapter.hpp"
#include "runtime/net/http/client.hpp"

namespace mainstay::adapters {

// A rule that matches a JSON body if each pointer has one of its listed values, as in {"/code" =
// [0, 200]}. The string "true" matches true, and "0" matches 0. In a string, `*` matches any
// characters. A lone `*` matches any value that is present.
using BodyPattern = std::vector<std::pair<std::string, std::vector<json::Value>>>;
// Returns true if the body matches the rule.
bool fits(std::string_view body,
          const BodyPattern& pattern);  // REQUIRES: json::check(body) succeeds.

// The rules in [settings.answers]. A category applies if any one of its rules matches.
struct Answers {
  // The rules for a successful response. If there are none, a body that matches no other category
  // is a success.
  std::vector<BodyPattern> success;
  std::vector<BodyPattern> refused;
  std::vector<BodyPattern> exists;   // The object to be created already exists.
  std::vector<BodyPattern> missing;  // The requested object does not exist.
  std::vector<BodyPattern> busy;     // The request had no effect, but a retry may succeed.
  // The login session has expired.
  std::vector<BodyPattern> session_lost;
  std::vector<std::string> message;  // JSON pointers to the human-readable message in a body.
};

// The category of a response body. Most values match the rules in Answers. `unclear` is a body that
// is not JSON although there are rules for success. `page` is an HTML page, such as a login or
// maintenance page, which gives no information about the outcome of a request that expected JSON.
enum class BodyMeaning : std::uint8_t {
  success,
  refused,
  exists,
  missing,
  busy,
  session_lost,
  unclear,
  page,
};
BodyMeaning classify_body(std::string_view body, const Answers& answers);
// Returns true if the body has a value in `error`, `errors` or `errcode`, and there are no rules
// for `success` or `refused`. If the body also holds the requested data, such a field may be only a
// warning. Otherwise, it means failure.
bool has_error_field(std::string_view body, const Answers& answers);
// Returns a text for error messages. It is the body's message field, or else the start of the body.
std::string quoted(std::string_view body, const Answers& answers);

// Converts the result of an HTTP call into the result of an outbound operation. `sent` is true if
// the request may have reached the server. If the verdict is `done`, the caller must fill in the
// receipt (the stored proof of success). A retryable result includes any pause that the external
// system requested.
integration::EffectResult judge(const Result<http::Reply>& reply, bool sent, const Answers& answers,
                                WallTime now);

// Checks that the response to a poll, lookup or reconciliation read is usable. `what` names the
// request in the error message. Errors: not_found (the body reports that nothing exists),
// unauthorized, unavailable, invalid_argument.
Result<void> check_answer(const http::Reply& reply, const Answers& answers,
                          const std::string& what);

// Returns the pause that the external system requests, up to one day. It comes from Retry-After or
// from an exhausted rate limit (X-RateLimit-Remaining: 0). The value may be a number of seconds, a
// timestamp, or a date in any form of RFC 9110, 5.6.7. A point in time is compared with the
// response's own date, if it has one.
std::optional<Millis> retry_after(const http::Headers& headers, WallTime now);

}  // namespace mainstay::adapters
