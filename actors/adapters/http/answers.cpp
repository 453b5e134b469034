#include "actors/adapters/http/answers.hpp"

#include <algorithm>
#include <chrono>

#include "actors/adapters/folder/names.hpp"
#include "actors/adapters/http/gateways.hpp"
#include "actors/adapters/http/links.hpp"
#include "actors/adapters/http/since.hpp"
#include "runtime/base/http_date.hpp"
#include "runtime/base/json_items.hpp"
#include "runtime/base/utf8.hpp"

namespace mainstay::adapters {

namespace {

using integration::EffectResult;
using integration::Verdict;
using json::Type;
using json::Value;

// An error message quotes at most this many bytes of a response.
constexpr std::size_t quoted_bytes_max = 500;
constexpr std::size_t matched_bytes_max = 64U << 10;
constexpr Millis pause_max{24 * 3'600'000};

// Returns true if the JSON text is null, or an empty string, array or object.
bool is_nothing(std::string_view part) {
  const bool holds = part.front() == '[' || part.front() == '{';
  return part == "null" || part == "\"\"" ||
         (holds && part.find_first_not_of(" \t\r\n", 1) == part.size() - 1);
}

// Returns true if the JSON text `part` matches one value of a rule, as described at BodyPattern.
bool is_value(std::string_view part, const Value& expected) {
  if (is_nothing(part)) return false;
  const bool anything = expected.is(Type::string) && expected.text() == "*";
  if (anything) return true;
  if (part.front() == '{' || part.front() == '[' || part.size() > matched_bytes_max) return false;
  const auto found = json::parse(part);
  if (!found) return false;
  const std::string text = found->is(Type::boolean) ? json::to_text(*found) : found->text();
  if (expected.is(Type::boolean)) return lower(text) == json::to_text(expected);
  if (expected.is(Type::number))
    return json::is_number(text) && json::number_of(text) == json::number_of(expected.text());
  return expected.is(Type::string) && matches(expected.text(), text);
}

bool any_fits(std::string_view body, const std::vector<BodyPattern>& any) {
  return std::any_of(any.begin(), any.end(),
                     [body](const BodyPattern& pattern) { return fits(body, pattern); });
}

// Detects common failure flags such as "success": false, for APIs without configured rules.
bool signals_failure(std::string_view body) {
  static const Value no = Value::boolean(false);
  for (const char* pointer : {"/success", "/Success", "/ok", "/isSuccess", "/IsSuccess",
                              "/Result/ResponseStatus/IsSuccess"})
    if (fits(body, BodyPattern{{pointer, {no}}})) return true;
  return false;
}

// Returns true for a timeout, a lock or a rate limit. GitHub reports its rate limit as 403 with a
// retry time.
bool asks_for_retry(const http::Reply& reply) {
  const int status = reply.status;
  return status == 408 || status == 423 || status == 425 || status == 429 ||
         (status == 403 && retry_after(reply.headers, {}));
}

// Returns the verdict for a status other than 2xx:
//
//   transient   The operation did not happen, and a retry may succeed.
//   unknown     It may have happened.
//   conflict    The external system's state must be read before a retry.
//   refused     It was rejected, and an operator must decide.
//   unparsable  The response was not understood.
Verdict verdict_of_status(const http::Reply& reply) {
  const int status = reply.status;
  // The request was not processed. After 401, a retry succeeds once an operator has renewed the
  // credentials.
  if (status == 401 || asks_for_retry(reply)) return Verdict::transient;
  // A proxy can send 502 to 504 even if the server behind it has processed the request.
  if (status >= 500) return Verdict::unknown;
  // A 404 from a gateway without a route may be temporary. It counts as a conflict, because the hub
  // then looks the operation up and retries it a limited number of times.
  if (status == 409 || status == 412 || may_be_no_route(reply)) return Verdict::conflict;
  return status >= 400 ? Verdict::refused : Verdict::unparsable;
}

// Returns the verdict that the body implies, or nullopt if the status decides.
std::optional<Verdict> verdict_of_body(BodyMeaning meaning, int status) {
  switch (meaning) {
    case BodyMeaning::busy:
    case BodyMeaning::session_lost:
      return Verdict::transient;
    case BodyMeaning::exists:
      return Verdict::conflict;
    case BodyMeaning::refused:
    case BodyMeaning::missing:
      return status < 300 ? std::optional{Verdict::refused} : std::nullopt;
    case BodyMeaning::unclear:
      return status < 300 ? std::optional{Verdict::unparsable} : std::nullopt;
    case BodyMeaning::page:
      return status < 300 ? std::optional{Verdict::unknown} : std::nullopt;
    case BodyMeaning::success:
      return std::nullopt;
  }
  return std::nullopt;
}

// Parses a pause. The text is a number of seconds (possibly "2.0"), a Unix time if it has more than
// nine digits, or an HTTP date.
std::optional<Millis> pause_of(std::string_view text, WallTime now) {
  constexpr std::size_t seconds_digits_max = 9;
  const std::string whole{text.substr(0, text.find('.'))};
  const bool is_number =
      !whole.empty() && text.find_first_not_of("0123456789.") == std::string_view::npos;
  if (is_number && whole.size() <= seconds_digits_max)
    return std::min(pause_max, Millis{1'000 * std::stol(whole)});
  const Millis asked = std::chrono::floor<Millis>(now.time_since_epoch());
  if (is_number) {
    const auto until = millis_since_1970(whole);
    return until ? std::clamp(Millis{*until} - asked, Millis{0}, pause_max) : pause_max;
  }
  const auto until = parse_http_date(text);
  if (!until) return std::nullopt;
  return std::clamp(std::chrono::ceil<Millis>(*until - now), Millis{0}, pause_max);
}

}  // namespace

bool fits(std::string_view body, const BodyPattern& pattern) {
  return std::all_of(pattern.begin(), pattern.end(), [body](const auto& condition) {
    const auto found = json::part(body, condition.first);
    return found && *found &&
           std::any_of(condition.second.begin(), condition.second.end(),
                       [&found](const Value& value) { return is_value(**found, value); });
  });
}

BodyMeaning classify_body(std::string_view body, const Answers& answers) {
  if (is_page(body)) return BodyMeaning::page;
  if (!json::check(body))
    return answers.success.empty() ? BodyMeaning::success : BodyMeaning::unclear;
  if (any_fits(body, answers.session_lost)) return BodyMeaning::session_lost;
  if (any_fits(body, answers.exists)) return BodyMeaning::exists;
  if (any_fits(body, answers.missing)) return BodyMeaning::missing;
  if (any_fits(body, answers.busy)) return BodyMeaning::busy;
  if (any_fits(body, answers.refused)) return BodyMeaning::refused;
  if (!answers.success.empty())
    return any_fits(body, answers.success) ? BodyMeaning::success : BodyMeaning::refused;
  return answers.refused.empty() && signals_failure(body) ? BodyMeaning::refused
                                                          : BodyMeaning::success;
}

bool has_error_field(std::string_view body, const Answers& answers) {
  if (!answers.success.empty() || !answers.refused.empty() || !json::check(body)) return false;
  for (const char* pointer : {"/error", "/errors", "/errcode"}) {
    const auto found = json::part(body, pointer);
    if (found && *found && !is_nothing(**found) && !is_value(**found, Value::boolean(false)) &&
        !is_value(**found, Value::number(0)))
      return true;
  }
  return false;
}

std::string quoted(std::string_view body, const Answers& answers) {
  std::string message;
  if (json::check(body))
    for (const std::string& pointer : answers.message) {
      const auto found = json::part(body, pointer);
      if (!found || !*found || **found == "null" || !message.empty()) continue;
      const auto text = json::parse(**found);
      message = text && text->is(Type::string) ? text->text() : std::string{**found};
    }
  if (message.empty()) message = std::string{body.substr(0, quoted_bytes_max)};
  return well_formed(beginning_of(message, quoted_bytes_max));
}

EffectResult judge(const Result<http::Reply>& reply, bool sent, const Answers& answers,
                   WallTime now) {
  if (!reply)
    return EffectResult::failed(sent ? Verdict::unknown : Verdict::transient,
                                to_string(reply.error()));
  const int status = reply->status;
  const BodyMeaning meaning = classify_body(reply->body, answers);
  const bool fails = meaning == BodyMeaning::success && has_error_field(reply->body, answers);
  const auto body_verdict = verdict_of_body(fails ? BodyMeaning::refused : meaning, status);
  if (status >= 200 && status < 300 && !body_verdict) return EffectResult::done();
  const auto pause = retry_after(reply->headers, now);
  const Verdict verdict = body_verdict ? *body_verdict : verdict_of_status(*reply);
  std::string detail = status_text(*reply);
  if (pause) detail += ", retry after " + std::to_string(pause->count() / 1'000) + " s";
  if (!reply->body.empty()) detail += ": " + quoted(reply->body, answers);
  EffectResult result = EffectResult::failed(verdict, std::move(detail));
  const bool later = verdict == Verdict::transient || verdict == Verdict::unknown;
  return later && pause ? asked_to_wait(std::move(result), *pause) : result;
}

Result<void> check_answer(const http::Reply& reply, const Answers& answers,
                          const std::string& what) {
  const int status = reply.status;
  const auto wrong = [&](Errc code) {
    std::string message = what + ": " + status_text(reply);
    if (!reply.body.empty()) message += ": " + quoted(reply.body, answers);
    return fail(code, std::move(message));
  };
  const BodyMeaning meaning = classify_body(reply.body, answers);
  if (asks_for_retry(reply) || status >= 500 || meaning == BodyMeaning::busy ||
      (status < 300 && meaning == BodyMeaning::page))
    return wrong(Errc::unavailable);
  if (meaning == BodyMeaning::missing && status != 401) return wrong(Errc::not_found);
  if (status == 401 || status == 403 || meaning == BodyMeaning::session_lost)
    return wrong(Errc::unauthorized);
  // Status 203 is a response that a proxy has modified, and 206 is a part of a list.
  const bool is_answer = status == 200 || status == 203 || status == 206;
  if (!is_answer || meaning == BodyMeaning::refused || meaning == BodyMeaning::unclear)
    return wrong(Errc::invalid_argument);
  return {};
}

std::optional<Millis> retry_after(const http::Headers& headers, WallTime now) {
  const auto server_time = parse_http_date(headers.find("Date").value_or(""));
  if (const auto field = headers.find("Retry-After"))
    return pause_of(*field, server_time.value_or(now));
  for (const char* name : {"X-RateLimit-", "RateLimit-", "X-Rate-Limit-"})
    if (headers.find(name + std::string{"Remaining"}) == "0")
      if (const auto reset = headers.find(name + std::string{"Reset"}))
        return pause_of(*reset, server_time.value_or(now));
  return std::nullopt;
}

}  // namespace mainstay::adapters
