// A 2xx status does not always mean that an operation was applied, so a success is confirmed with a
// lookup. To save requests, the adapter remembers the "wording" of confirmed responses, which is
// their text without IDs and times. A later response with the same wording needs no lookup. If the
// lookup does not find the operation, it is "unconfirmed". The hub then shows a notice, and
// confirm_late() repeats the lookup.
//
// A receipt is the JSON summary of a response, which the hub stores with the operation. The file
// uses these helpers:
//
//   HttpOut         holds the settings for one type of operation
//   LookupEvidence  remembers the results of earlier calls and lookups of that type
//   judge()         turns a response into a verdict, such as done, refused or unknown
//   ask_lookup()    sends a lookup, and checks that a 404 does not come from a gateway
//   was_applied()   decides whether a lookup's response contains the operation
#include "actors/adapters/http/operations.hpp"

#include <algorithm>
#include <array>

#include "actors/adapters/http/gateways.hpp"
#include "actors/adapters/http/proof.hpp"
#include "actors/adapters/http/templates.hpp"
#include "runtime/base/ascii.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/http/target.hpp"
#include "runtime/integration/hub/adapter_warnings.hpp"

namespace mainstay::adapters {

namespace {

using integration::Effect;
using integration::EffectResult;
using integration::Verdict;
using json::Type;
using json::Value;

// The maximum number of unconfirmed operations that are kept for further lookups. An operation is
// unconfirmed if its call succeeded but no lookup has found it yet. Beyond this number, the oldest
// one is dropped, and the operator's notice about it remains.
constexpr std::size_t unconfirmed_max = 1'000;
constexpr std::size_t successes_max = 100;
constexpr std::size_t wording_bytes_max = 1'024;
// The time that one call of confirm_late() may spend on lookups.
constexpr Millis confirming_time{500};
// If a lookup finds an operation within this time after it was sent, the text of the send's
// response is remembered as meaning success. After a longer time, a person may have entered the
// data manually.
constexpr Millis lookup_lag_max{60'000};

// Builds a receipt with the status, the ETag, the Location and the body. The body is stored as
// "body" (JSON) or "text". If it is too large or not UTF-8, only its size is stored.
Value receipt_of(const http::Reply& reply) {
  Value receipt = Value::object();
  receipt.set("status", Value::number(reply.status));
  for (const char* name : {"ETag", "Location"})
    if (const auto value = reply.headers.find(name))
      receipt.set(name[0] == 'E' ? "etag" : "location", Value::string(std::string{*value}));
  constexpr std::size_t kept_bytes_max = 56 * limits::kib;
  if (reply.body.empty()) return receipt;
  if (reply.body.size() <= kept_bytes_max) {
    const auto body = json::parse(reply.body);
    Value kept = body.value_or(Value::string(reply.body));
    if (well_formed(reply.body) == reply.body && json::to_text(kept).size() <= kept_bytes_max) {
      receipt.set(body ? "body" : "text", std::move(kept));
      return receipt;
    }
  }
  receipt.set("body_bytes", Value::number(reply.body.size()));
  return receipt;
}

// The current state of the object that an operation affects.
struct Current {
  Value object;
  std::string etag;
};

std::string etag_in(const Value& object) {
  for (const char* pointer : {"/@odata.etag", "/__metadata/etag", "/d/__metadata/etag"})
    if (std::string etag = text_at(object, pointer); !etag.empty()) return etag;
  return {};
}

// Fetches the object that the operation will change, as configured in [settings.out.read]. The
// errors invalid_argument and not_found need an operator. After any other error, a retry may
// succeed.
Result<Current> read_current(HttpCalls& calls, const HttpRead& read, const Effect& effect) {
  TRY_ASSIGN(const http::Call call, query_call(read.path, read.body, fillings_of(effect)));
  const std::string name = name_of(call);
  const auto reply = calls.call(call);
  if (!reply) return fail(Errc::unavailable, reply.error().message);
  if (may_be_no_route(*reply)) return fail(Errc::conflict, name + ": " + status_text(*reply));
  TRY(check_answer(*reply, calls.endpoint().answers, name));
  const Value body = json::parse(reply->body).value_or(Value{});
  if (!read.items) {
    const auto header = reply->headers.find("ETag");
    return Current{body, header ? std::string{*header} : etag_in(body)};
  }
  const Value* list = json::find(body, *read.items);
  if (list == nullptr || !list->is(Type::array))
    return fail(Errc::invalid_argument,
                name + ": the response has no array at '" + *read.items + "'");
  if (list->items().size() != 1)
    return fail(Errc::invalid_argument, name + ": the operation needs exactly one object, but " +
                                            std::to_string(list->items().size()) + " were found");
  return Current{list->items().front(), etag_in(list->items().front())};
}

Value cloud_event(const HttpOut& out, const Effect& effect, Value data) {
  Value event = Value::object();
  event.set("specversion", Value::string("1.0"));
  event.set("id", Value::string(effect.key));
  event.set("source", Value::string(out.event_source));
  event.set("type", Value::string(out.event_type));
  if (!effect.subject.empty()) event.set("subject", Value::string(effect.subject));
  event.set("datacontenttype", Value::string("application/json"));
  event.set("data", std::move(data));
  return event;
}

// Adds the headers for binary mode. Values that are not printable ASCII are percent-encoded
// (CloudEvents HTTP binding, 3.1.3.2).
void add_event_headers(http::Call& call, const HttpOut& out, const Effect& effect) {
  const auto header = [&call](const char* name, const std::string& value) {
    const bool plain = std::all_of(value.begin(), value.end(), [](char c) {
      return c > 0x20 && c < 0x7F && c != '"' && c != '%';
    });
    add_header(call, name, plain ? value : http::percent_encode(value));
  };
  header("ce-specversion", "1.0");
  header("ce-id", effect.key);
  header("ce-source", out.event_source);
  header("ce-type", out.event_type);
  if (!effect.subject.empty()) header("ce-subject", effect.subject);
}

// Builds the operation's request, after fetching the current object if that is configured. The
// errors invalid_argument and not_found are permanent, and all others may be temporary.
Result<http::Call> operation_call(HttpCalls& calls, const HttpOut& out, const Effect& effect) {
  Current current;
  if (out.read) {
    TRY_ASSIGN(current, read_current(calls, *out.read, effect));
  }
  const Substitutions fillings = fillings_of(effect, &current.object);
  http::Call call;
  call.method = out.method;
  TRY_ASSIGN(call.target, fill_path(out.path, fillings));
  TRY(add_headers(call, out.headers, fillings));
  add_header(call, "Idempotency-Key", "\"" + http::percent_encode(effect.key) + "\"");
  if (out.if_match && current.etag.empty())
    return fail(Errc::invalid_argument,
                "'if_match' is set, but the server returned no ETag for " + out.read->path);
  if (out.if_match) add_header(call, "If-Match", current.etag);
  if (out.form == HttpOut::Form::empty) return call;
  Value body = effect.document;
  if (!out.body.is(Type::null)) {
    TRY_ASSIGN(body, fill_body(out.body, fillings));
  }
  const bool structured = out.form == HttpOut::Form::structured;
  add_header(call, "Content-Type",
             structured ? "application/cloudevents+json" : "application/json");
  if (structured) body = cloud_event(out, effect, std::move(body));
  call.body = Bytes{json::to_text(body)};
  if (out.form == HttpOut::Form::binary) add_event_headers(call, out, effect);
  return call;
}

// Returns true if a response has a field with which many APIs report a failure. This is only a
// hint, because the field may be ordinary data. A field that just echoes the sent document is
// ignored.
bool hints_at_failure(const Value& body, const Value& sent) {
  if (body.is(Type::array))
    return std::ranges::any_of(body.items(),
                               [&sent](const Value& item) { return hints_at_failure(item, sent); });
  return body.is(Type::object) &&
         std::ranges::any_of(body.members(), [&sent](const json::Member& field) {
           const std::string name = lower(field.first);
           const Value& value = field.second;
           const Value* own = sent.find(field.first);
           if (own != nullptr && json::to_text(*own) == json::to_text(value)) return false;
           if (value.is(Type::boolean)) return name == "success" && !value.as_boolean();
           if (!value.is(Type::string) && !value.is(Type::number))
             return (name == "result" || name == "results") && hints_at_failure(value, sent);
           const std::string text = lower(value.text());
           if (name == "error") return !text.empty() && text != "0";
           // An error code is negative, or resembles an HTTP status of 4xx or 5xx.
           const bool is_error_code =
               json::is_number(text) &&
               (text[0] == '-' || (text.size() >= 3 && (text[0] == '4' || text[0] == '5')));
           return (name == "status" || name == "code" || name == "result") &&
                  (is_error_code || text == "error" || text.starts_with("fail"));
         });
}

// Builds and sends the operation's request. Call it within HttpCalls::together(), which sets the
// deadline. If the operation fails with a response, `*failure` receives that response.
EffectResult send_in_time(HttpCalls& calls, const HttpOut& out, const Effect& effect,
                          std::optional<http::Reply>* failure = nullptr) {
  auto call = operation_call(calls, out, effect);
  if (!call) {
    const Errc code = call.error().code;
    if (code == Errc::conflict)
      return EffectResult::failed(Verdict::conflict, call.error().message);
    const bool is_permanent = code == Errc::invalid_argument || code == Errc::not_found;
    return EffectResult::failed(is_permanent ? Verdict::refused : Verdict::transient,
                                call.error().message);
  }
  bool sent = false;
  const auto reply = calls.call(*std::move(call), &sent);
  EffectResult result = judge(reply, sent, out.answers, calls.clock().wall());
  // An operation type without a lookup requires an idempotent external system. The response
  // "already exists" then means that an earlier attempt succeeded.
  const bool exists = result.verdict == Verdict::conflict && out.lookup.empty() &&
                      classify_body(reply->body, out.answers) == BodyMeaning::exists;
  if (result.verdict == Verdict::done || exists) return EffectResult::done(receipt_of(*reply));
  if (failure != nullptr && reply) *failure = *reply;
  return result;
}

bool looks_up_key(const HttpOut& out) {
  return (out.lookup + json::to_text(out.lookup_body)).find("{key}") != std::string::npos;
}

// Returns true if the lookup finds the operation. Unlike with look_up_operation(), false proves
// nothing, because the lookup may lag.
bool is_visible(HttpCalls& calls, const HttpOut& out, const Effect& effect) {
  const auto call = lookup_call(out, effect);
  if (!call) return false;
  const auto reply = calls.call(*call);
  return reply && check_answer(*reply, calls.endpoint().answers, "") &&
         !has_error_field(reply->body, calls.endpoint().answers) &&
         was_applied(out, effect, reply->body).value_or(false);
}

bool names_result(std::string_view word) {
  const std::string name = lower(word);
  return std::ranges::any_of(std::array{"code", "status", "result", "err", "ret"},
                             [&name](const char* part) { return name.find(part) != name.npos; });
}

// Normalizes a response by removing its IDs and times. Numbers that may be result codes are kept.
std::string wording_of(const Value& receipt) {
  const Value* body = receipt.find("body");
  const std::string text = body != nullptr ? json::to_text(*body) : text_at(receipt, "/text");
  if (text.empty() || text.size() > wording_bytes_max) return {};
  std::string wording = text_at(receipt, "/status");
  bool follows_result = false;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t end = std::min(text.find_first_of(" \r\n\",<>=", at), text.size());
    const std::string_view word = std::string_view{text}.substr(at, end - at);
    // A word with more than three digits counts as an ID. After a name such as "code", up to six
    // digits are kept.
    const bool is_id = std::ranges::count_if(word, is_digit) > (follows_result ? 6 : 3);
    wording += is_id ? std::string_view{"#"} : word;
    if (!word.empty() && word != ":") follows_result = names_result(word);
    at = end + 1;
  }
  return wording;
}

// Records that a response with this wording (its text without IDs and times) means success, after a
// lookup has found the operation. Nothing is recorded if the lookup does not use the operation's
// key, because it may have found another operation. Nothing is recorded after a retry either,
// because the lookup may have found the result of an earlier attempt.
void learn_success(const HttpOut& out, const Effect& effect, const std::string& wording,
                   LookupEvidence& evidence) {
  if (wording.empty() || !looks_up_key(out) || effect.attempt > 1) return;
  if (evidence.successes.size() == successes_max) evidence.successes.clear();
  evidence.successes.insert(wording);
}

// Confirms a successful status with a lookup, because many APIs report failures in the body of a
// 200 response. This is skipped if a configured rule covers the body. The lookup may lag, so an
// operation that it does not find still counts as done, but is marked as unconfirmed.
void confirm(HttpCalls& calls, const HttpOut& out, const Effect& effect, Value& receipt,
             LookupEvidence& evidence) {
  const std::string status = text_at(receipt, "/status");
  const bool is_json = receipt.find("body") != nullptr;
  const bool is_empty =
      !is_json && receipt.find("text") == nullptr && receipt.find("body_bytes") == nullptr;
  if (is_empty || status == "201" || status == "202" || !out.answers.success.empty() ||
      (is_json && !out.answers.refused.empty()))
    return;
  std::string wording = wording_of(receipt);
  if (evidence.successes.contains(wording)) return;
  const bool is_found = is_visible(calls, out, effect);
  receipt.set(integration::unconfirmed_operation, Value::boolean(!is_found));
  if (is_found) return learn_success(out, effect, wording, evidence);
  if (evidence.unconfirmed.size() == unconfirmed_max) evidence.unconfirmed.pop_front();
  const MonotonicTime now = calls.clock().monotonic();
  evidence.unconfirmed.push_back({effect, std::move(wording), now, now});
}

}  // namespace

std::vector<std::string> confirm_late(HttpCalls& calls, const HttpOut& out,
                                      LookupEvidence& evidence) {
  std::vector<std::string> keys;
  const MonotonicTime now = calls.clock().monotonic();
  for (auto at = evidence.unconfirmed.begin();
       at != evidence.unconfirmed.end() && calls.clock().monotonic() < now + confirming_time;) {
    const bool is_due = at->due <= now;
    // The interval between lookups doubles each time.
    if (is_due) at->due = now + (now - at->sent);
    if (!is_due || !is_visible(calls, out, at->effect)) {
      ++at;
      continue;
    }
    // If the lookup finds the operation only long after the call, the call may have failed and a
    // person may have entered the data manually. The response's wording is then not recorded as a
    // success.
    if (now - at->sent < lookup_lag_max) learn_success(out, at->effect, at->wording, evidence);
    keys.push_back(at->effect.key);
    at = evidence.unconfirmed.erase(at);
  }
  return keys;
}

Result<http::Call> lookup_call(const HttpOut& out, const Effect& effect) {
  if (out.lookup.empty())
    return fail(Errc::unsupported,
                "the [[settings.out]] table of type '" + effect.type + "' has no 'lookup' setting");
  return query_call(out.lookup, out.lookup_body, as_text(fillings_of(effect)));
}

EffectResult send_operation(HttpCalls& calls, const HttpOut& out, const Effect& effect) {
  return calls.together([&] { return send_in_time(calls, out, effect); });
}

// Sends an operation whose type has a lookup (a request that checks whether it was applied):
//
//   1. learn_absence() may look the operation up before it is sent, to record the external
//      system's normal "not found" response in `evidence.absent_form`.
//   2. The operation is sent, and learn_outcome() records whether the system rejected it.
//   3. After status 303 or an apparent success, a lookup may check the outcome.
//   4. If the operation was rejected, the response from step 1 is discarded.
EffectResult send_operation(HttpCalls& calls, const HttpOut& out, const Effect& effect,
                            LookupEvidence& evidence) {
  const bool had_form = !evidence.absent_form.empty();
  std::optional<http::Reply> failure;
  EffectResult result = calls.together([&] {
    learn_absence(calls, out, effect, evidence);
    EffectResult sent = send_in_time(calls, out, effect, &failure);
    learn_outcome(calls, out, effect, sent, failure ? &*failure : nullptr, evidence);
    return sent;
  });
  // 303 See Other may lead to the new object or to a login page, so the lookup decides.
  if (result.verdict == Verdict::unparsable && failure && failure->status == 303 &&
      looks_up_key(out) && is_visible(calls, out, effect)) {
    evidence.applied = effect;
    return EffectResult::done(receipt_of(*failure));
  }
  if (result.verdict == Verdict::done) {
    // The status reports success, but the body may look like a failure. If the lookup does not find
    // the operation either, the receipt gets a warning, which creates a dead letter for an
    // operator. The operation is not retried, because the external system may still be processing
    // it.
    const Value* body = result.receipt.find("body");
    const bool looks_failed =
        body != nullptr && out.answers.success.empty() && hints_at_failure(*body, effect.document);
    if (!looks_failed) confirm(calls, out, effect, result.receipt, evidence);
    if (looks_failed && !look_up_operation(calls, out, effect, evidence).value_or(std::nullopt))
      result.receipt.set(
          std::string{integration::receipt_warning},
          Value::string(
              "the response looks like a failure, and the lookup did not find the operation. Check "
              "the external system, enter any missing data there, and discard this dead letter. "
              "Add a 'success' rule to decide such cases. The response was: " +
              json::to_text(*body)));
    else
      evidence.applied = effect;
  }
  // The lookup before this operation may have just set `absent_form`, the external system's normal
  // "not found" response. If the operation was then rejected, both responses may have come from a
  // gateway without a route. `absent_form` is therefore discarded.
  if (!had_form && (result.verdict == Verdict::conflict || result.verdict == Verdict::refused)) {
    evidence.absent_form.clear();
    evidence.has_asked = false;
  }
  return result;
}

Result<std::optional<Value>> look_up_operation(HttpCalls& calls, const HttpOut& out,
                                               const Effect& effect,
                                               const LookupEvidence& evidence) {
  const Answers& answers = calls.endpoint().answers;
  TRY_ASSIGN(const http::Call call, lookup_call(out, effect));
  const std::string name = name_of(call);
  TRY_ASSIGN(const auto found, ask_lookup(calls, out, effect, evidence));
  if (!found) return std::optional<Value>{};
  const http::Reply& reply = *found;
  if (auto checked = check_answer(reply, answers, name); !checked) {
    if (checked.error().code == Errc::not_found) return std::optional<Value>{};
    if (checked.error().code == Errc::invalid_argument) checked.error().code = Errc::unavailable;
    return Failure{checked.error()};
  }
  if (has_error_field(reply.body, answers))
    return fail(Errc::unavailable, name + ": " + quoted(reply.body, answers));
  const auto applied = was_applied(out, effect, reply.body);
  if (!applied) return fail(applied.error().code, name + ": " + applied.error().message);
  return *applied ? std::optional{receipt_of(reply)} : std::nullopt;
}

}  // namespace mainstay::adapters
