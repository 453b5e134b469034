// A 2xx status does not always mean that an operation was applied, so a lookup confirms it. If the
// lookup does not find the operation, it is "unconfirmed", and the hub takes over
// (`unconfirmed_operation` in extended_adapter.hpp).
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

#include "actors/adapters/http/gateways.hpp"
#include "actors/adapters/http/proof.hpp"
#include "actors/adapters/http/templates.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/net/http/target.hpp"

namespace mainstay::adapters {

namespace {

using integration::Effect;
using integration::EffectResult;
using integration::Verdict;
using json::Type;
using json::Value;

// Returns the fields of a response that the setting `receipt` names. If the response is that of a
// lookup with a single result, they are taken from that result.
Value declared_fields(const HttpOut& out, std::string_view response) {
  const Value body = json::parse(response).value_or(Value{});
  const Value* items = out.lookup_items.empty() ? nullptr : json::find(body, out.lookup_items);
  const bool has_one = items != nullptr && items->is(Type::array) && items->items().size() == 1;
  Value kept = Value::object();
  for (const auto& [name, pointer] : *out.receipt) {
    const Value* field = json::find(body, pointer);
    if (field == nullptr && has_one) field = json::find(items->items().front(), pointer);
    if (field != nullptr) kept.set(name, *field);
  }
  return kept;
}

// Builds a receipt with the status, the ETag, the Location and the body. The body is stored as
// "body" (JSON) or "text". If it is too large, is not UTF-8 or has none of the declared fields,
// only its size is stored.
Value receipt_of(const HttpOut& out, const http::Reply& reply) {
  Value receipt = Value::object();
  receipt.set("status", Value::number(reply.status));
  for (const char* name : {"ETag", "Location"})
    if (const auto value = reply.headers.find(name))
      receipt.set(name[0] == 'E' ? "etag" : "location", Value::string(std::string{*value}));
  constexpr std::size_t kept_bytes_max = 56 * limits::kib;
  const bool needs_fields = out.receipt && !out.receipt->empty();
  if (reply.body.empty() && !needs_fields) return receipt;
  const std::string text =
      out.receipt ? json::to_text(declared_fields(out, reply.body)) : reply.body;
  if (text.size() <= kept_bytes_max && !(needs_fields && text == "{}")) {
    const auto body = json::parse(text);
    Value kept = body.value_or(Value::string(text));
    if (well_formed(text) == text && json::to_text(kept).size() <= kept_bytes_max) {
      receipt.set(body ? "body" : "text", std::move(kept));
      return receipt;
    }
  }
  receipt.set(integration::dropped_response_member, Value::number(reply.body.size()));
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

// Returns the CloudEvents attributes of an operation.
HttpHeaders event_attributes(const HttpOut& out, const Effect& effect) {
  HttpHeaders all{{"specversion", "1.0"},
                  {"id", effect.key},
                  {"source", out.event_source},
                  {"type", out.event_type}};
  if (!effect.subject.empty()) all.emplace_back("subject", effect.subject);
  return all;
}

Value cloud_event(const HttpOut& out, const Effect& effect, Value data) {
  Value event = Value::object();
  for (const auto& [name, value] : event_attributes(out, effect))
    event.set(name, Value::string(value));
  event.set("datacontenttype", Value::string("application/json"));
  event.set("data", std::move(data));
  return event;
}

// Adds the headers for binary mode. Values that are not printable ASCII are percent-encoded
// (CloudEvents HTTP binding, 3.1.3.2).
void add_event_headers(http::Call& call, const HttpOut& out, const Effect& effect) {
  for (const auto& [name, value] : event_attributes(out, effect)) {
    const bool plain = std::ranges::all_of(
        value, [](char c) { return c > 0x20 && c < 0x7F && c != '"' && c != '%'; });
    add_header(call, "ce-" + name, plain ? value : http::percent_encode(value));
  }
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

// Builds and sends the operation's request. Call it within HttpCalls::together(), which sets the
// deadline. If there is a response, `*response` receives it.
EffectResult send_in_time(HttpCalls& calls, const HttpOut& out, const Effect& effect,
                          std::optional<http::Reply>* response = nullptr) {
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
  if (response != nullptr && reply) *response = *reply;
  if (result.verdict == Verdict::done || exists) return EffectResult::done(receipt_of(out, *reply));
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

// Returns whether a response with a 2xx status proves that the operation was applied. Many APIs
// report a failure in the body of a 200 response, and 202 only promises to try.
bool proves_success(const HttpOut& out, const http::Reply& reply) {
  return !out.answers.success.empty() || reply.status == 201 ||
         (reply.body.empty() && reply.status != 202);
}

}  // namespace

Result<http::Call> lookup_call(const HttpOut& out, const Effect& effect) {
  if (out.lookup.empty())
    return fail(Errc::unsupported,
                "the [[settings.out]] table of type '" + effect.type + "' has no 'lookup' setting");
  return query_call(out.lookup, out.lookup_body, as_text(fillings_of(effect)));
}

// If the type has a lookup (a request that checks whether an operation was applied), the steps are:
//
//   1. learn_absence() may look the operation up before it is sent, to record the external
//      system's normal "not found" response in `evidence.absent_form`.
//   2. The operation is sent, and learn_outcome() records whether the system rejected it.
//   3. After status 303 or an apparent success, a lookup may check the outcome.
//   4. If the operation was rejected, the response from step 1 is discarded.
EffectResult send_operation(HttpCalls& calls, const HttpOut& out, const Effect& effect,
                            LookupEvidence& evidence) {
  if (out.lookup.empty()) return calls.together([&] { return send_in_time(calls, out, effect); });
  const bool had_form = !evidence.absent_form.empty();
  std::optional<http::Reply> response;
  EffectResult result = calls.together([&] {
    learn_absence(calls, out, effect, evidence);
    EffectResult sent = send_in_time(calls, out, effect, &response);
    learn_outcome(calls, out, effect, sent, response ? &*response : nullptr, evidence);
    return sent;
  });
  // 303 See Other may lead to the new object or to a login page, so the lookup decides.
  if (result.verdict == Verdict::unparsable && response && response->status == 303 &&
      looks_up_key(out) && is_visible(calls, out, effect)) {
    evidence.applied = effect;
    return EffectResult::done(receipt_of(out, *response));
  }
  if (result.verdict == Verdict::done && response) {
    const bool is_proven = proves_success(out, *response);
    const bool is_applied = is_proven || is_visible(calls, out, effect);
    if (!is_proven)
      result.receipt.set(integration::unconfirmed_operation, Value::boolean(!is_applied));
    if (is_applied)
      evidence.applied = effect;
    else
      result.detail = status_text(*response) + ": " + quoted(response->body, out.answers);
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
  return *applied ? std::optional{receipt_of(out, reply)} : std::nullopt;
}

}  // namespace mainstay::adapters
