// Single sign-on uses the OpenID Connect authorization code flow in two requests. POST
// /v1/sign-in/start returns the identity provider's URL and a secret "verifier". After the person
// has signed in there, the client sends the provider's code and the verifier to POST /v1/sign-in.
// The node then creates a "session", which is a stored token with an expiry time and the person's
// ID at the provider (`subject`). The node keeps no state between the two requests.
//
// The second request runs through these steps:
//
//   1. finish_sign_in() has oidc::Provider, the client for the identity provider, exchange the
//      code for an oidc::Person. Its `rights` are an error if the person has no access.
//   2. open_session() generates the token with draw_token(), and submits the write to store it.
//   3. answer_session() writes the audit entry, and returns the token to the client.
//
// deny() rejects a call like Call::refuse(), but also logs and audits the rejection.
#include "runtime/api/sign_in.hpp"

#include <memory>
#include <utility>

#include <fmt/format.h>

#include "runtime/api/admission.hpp"
#include "runtime/api/audit.hpp"
#include "runtime/api/author.hpp"
#include "runtime/api/body.hpp"
#include "runtime/api/origin.hpp"
#include "runtime/api/render.hpp"
#include "runtime/api/request_parts.hpp"
#include "runtime/api/times.hpp"
#include "runtime/api/tokens.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/net/tls/digest.hpp"
#include "runtime/record/state_machine.hpp"

namespace mainstay::api {

namespace {

constexpr std::size_t sign_in_bytes_max = 16 * limits::kib;
constexpr std::size_t ended_sessions_max = 16;
constexpr std::size_t stand_in_name_bytes_max = 64;

CallPtr sign_in_call(const ContextPtr& context, http::Request request,
                     const http::Responder& responder, Principal principal) {
  return std::make_shared<const Call>(
      Call{context, std::move(request), responder, std::move(principal), Role::open,
           context->clock.monotonic() + context->options.deadline_default});
}

void answer_uncached(const Call& call, std::string body) {
  http::Response response = http::json_response(200, std::move(body));
  response.headers.emplace_back("Cache-Control", "no-store");
  call.answer(std::move(response));
}

Result<json::Value> sign_in_body(const Call& call, const oidc::Provider* provider) {
  if (provider == nullptr)
    return fail(Errc::not_found, "single sign-on is not set up on this node. See docs/security.md");
  if (call.request.body.size() > sign_in_bytes_max)
    return fail(Errc::too_large, fmt::format("the body exceeds {} bytes", sign_in_bytes_max));
  return body_of(call.request);
}

record::Action session_removal(std::string_view id) {
  return {record::ActionKind::remove, record::system_collection::tokens, std::string{id}, {}};
}

// Deletes a few expired session tokens. If another node deletes the same rows concurrently, the
// command fails, and the next sign-in continues the work.
void remove_ended_sessions(const Call& call) {
  const auto view = call.backend().view();
  if (!view) return;
  const std::string now = time_text(sys::millis_of(call.context->clock.wall()));
  record::Command command;
  const auto add = [&](std::string_view id, const record::Record& row) {
    if (row.tombstone) return true;
    const auto token = parse_token_record(row.value.view());
    if (token && !token->subject.empty() && token->expires < now)
      command.actions.push_back(session_removal(id));
    return command.actions.size() < ended_sessions_max;
  };
  (*view)->scan_records(record::system_collection::tokens, "", "", add);
  if (command.actions.empty()) return;
  command.operation = call.backend().make_operation_id();
  call.backend().submit(std::move(command), call.deadline, [](const Result<record::Outcome>&) {});
}

// Returns the person's name, or a stand-in from their ID if the name is missing or reserved.
std::string name_of_person(const oidc::Person& person) {
  if (!person.name.empty() && !is_reserved_name(person.name)) return person.name;
  return beginning_of("user " + person.subject, stand_in_name_bytes_max);
}

NewToken session_token(const oidc::Person& person, std::uint64_t now) {
  TokenRecord token;
  token.grants = person.rights->grants;
  token.name = name_of_person(person);
  token.subject = person.subject;
  token.role = role_of(person.rights->role).value_or(Role::open);
  token.collections = person.rights->collections;
  token.read = person.rights->read;
  token.write = person.rights->write;
  token.operate = person.rights->operate;
  token.audit = person.rights->audit;
  token.created = time_text(now);
  token.expires = time_text(now + static_cast<std::uint64_t>(person.session.count()));
  return draw_token(std::move(token));
}

// Responds with the token `made`, once the write that stores it has its `outcome`.
void answer_session(const CallPtr& call, const NewToken& made,
                    const Result<record::Outcome>& outcome) {
  const std::string target =
      fmt::format("{} ({}, subject {})", made.id, to_string(made.record.role), made.record.subject);
  if (!outcome) {
    // The write's outcome is unknown, so the token may have been stored although the client never
    // gets its secret. The failure is therefore audited. The audit entry uses a copy of the call
    // with a fresh deadline.
    write_audit(sign_in_call(call->context, call->request, call->responder, call->principal),
                {"sign in", target, outcome_text(outcome), ""}, [] {});
    return call->refuse({Errc::unavailable, "the cluster cannot store the sign-in: " +
                                                outcome.error().message + ". Sign in again"});
  }
  if (outcome->refused == Errc::operation_reused)
    return deny(call, {Errc::unauthorized, "this sign-in was already used. Sign in again"});
  if (outcome->refused) return call->refuse({*outcome->refused, outcome->detail});
  write_audit(call, {"sign in", target, "done", ""}, [call, made] {
    answer_uncached(*call, fmt::format(R"({{"id":"{}","token":"{}",{}}})", made.id, made.text,
                                       token_members(made.record)));
    remove_ended_sessions(*call);
  });
}

// Creates the session token. Its write gets a fresh deadline, because the exchange with the
// identity provider may have used up the deadline of `asked`.
void open_session(const Call& asked, const oidc::Attempt& attempt, const oidc::Person& person) {
  // Returns a call whose principal is the person, so that the audit log names them. `token` is the
  // ID of their session token, or "".
  const auto call_with = [&](const std::string& token) {
    Principal caller{name_of_person(person), Role::open, {}, {}, token};
    return sign_in_call(asked.context, asked.request, asked.responder, std::move(caller));
  };
  if (!person.rights) return deny(call_with(""), person.rights.error());
  const NewToken made = session_token(person, sys::millis_of(asked.context->clock.wall()));
  const CallPtr call = call_with(made.id);
  // The idempotency key is derived from the attempt, so that the attempt gets only one token, even
  // if the provider accepts its code twice.
  record::Command command = made.write.command;
  command.operation = "sign-in-" + tls::hmac_sha256_hex(attempt.verifier, "operation");
  command.request_hash = request_hash({"sign-in", made.record.hash});
  // list_person() stores the person's name, and then runs the callback.
  list_person(call, [call, made, command] {
    call->backend().submit(
        command, call->deadline, [call, made](const Result<record::Outcome>& outcome) {
          call->responder.post([call, made, outcome] { answer_session(call, made, outcome); });
        });
  });
}

// The handler of one sign-in route. It sends the response itself, unless it returns an error.
// `provider` is null if single sign-on is not configured.
using SignInStep = Result<void> (*)(const CallPtr& call, oidc::Provider* provider,
                                    const BodyLocation& location);

Result<void> show_sign_in(const CallPtr& call, oidc::Provider* provider, const BodyLocation&) {
  answer_uncached(*call, fmt::format(R"({{"enabled":{}}})", provider != nullptr));
  return {};
}

// Handles POST /v1/sign-in/start, and responds with the identity provider's URL and a fresh
// verifier. The client's redirect URI needs no check here, because the provider accepts only
// registered URIs.
Result<void> start_sign_in(const CallPtr& call, oidc::Provider* provider,
                           const BodyLocation& location) {
  TRY_ASSIGN(const json::Value body, sign_in_body(*call, provider));
  TRY_ASSIGN(Members members, Members::of(body, location));
  TRY_ASSIGN(const std::string redirect_uri, members.text("redirect_uri"));
  TRY(members.finish());
  const std::string verifier = make_secret();
  provider->start({verifier, redirect_uri}, [call, verifier](const Result<std::string>& url) {
    if (!url) return deny(call, url.error());
    answer_uncached(*call,
                    fmt::format(R"({{"url":{},"verifier":"{}"}})", json_string(*url), verifier));
  });
  return {};
}

Result<void> finish_sign_in(const CallPtr& call, oidc::Provider* provider,
                            const BodyLocation& location) {
  TRY_ASSIGN(const json::Value body, sign_in_body(*call, provider));
  TRY_ASSIGN(Members members, Members::of(body, location));
  oidc::Attempt attempt;
  TRY_ASSIGN(attempt.redirect_uri, members.text("redirect_uri"));
  TRY_ASSIGN(attempt.verifier, members.text("verifier"));
  if (attempt.verifier.size() != token_secret_size)
    return members.at("verifier").wrong("must come from POST /v1/sign-in/start");
  oidc::Callback callback;
  TRY_ASSIGN(callback.code, members.text("code"));
  TRY_ASSIGN(callback.state, members.text("state"));
  TRY_ASSIGN(callback.issuer, members.optional_text("iss"));
  TRY(members.finish());
  provider->finish(attempt, callback, [call, attempt](const Result<oidc::Person>& person) {
    call->responder.post([call, attempt, person] {
      if (!person) return deny(call, person.error());
      open_session(*call, attempt, *person);
    });
  });
  return {};
}

// Revokes the caller's session token. An API token is not revoked, because an application may use
// it too.
void sign_out(const CallPtr& call) {
  auto checked = check_query(call->request, {});
  if (checked) checked = check_no_body(call->request);
  if (!checked) return call->refuse(checked.error());
  if (!call->principal.is_person) return answer_uncached(*call, R"({"revoked":false})");
  Write write;
  write.command = record::single(session_removal(call->principal.id));
  write.command.operation = call->backend().make_operation_id();
  const auto render = [](const record::Outcome&, const std::string&) {
    return http::json_response(200, R"({"revoked":true})");
  };
  submit(call, std::move(write), render, audited(call, "sign out", call->principal.id));
}

}  // namespace

// The sign-in routes bypass Routes::add(), because it runs routes that need no token as a principal
// with the role admin. Here, the caller is nobody(), who has no permissions.
void add_sign_in_routes(http::Router& router, const ContextPtr& context, oidc::Provider* provider) {
  const auto add = [&](http::Method method, std::string_view pattern, SignInStep step) {
    router.add(
        method, pattern,
        [context, provider, step](http::Request& request, const http::Responder& responder) {
          const CallPtr call = sign_in_call(context, std::move(request), responder, nobody());
          if (is_cross_origin_change(call->request))
            return call->refuse({Errc::forbidden, "a web page of another origin may not sign in"});
          const bool is_enabled = provider != nullptr && provider->is_configured();
          std::string wrong_at;
          auto begun = check_query(call->request, {});
          if (begun) begun = step(call, is_enabled ? provider : nullptr, BodyLocation{wrong_at});
          if (!begun) call->refuse(begun.error(), {}, wrong_at);
        });
  };
  add(http::Method::get, "/v1/sign-in", show_sign_in);
  add(http::Method::post, "/v1/sign-in/start", start_sign_in);
  add(http::Method::post, "/v1/sign-in", finish_sign_in);
  Routes{router, context}.add(http::Method::post, "/v1/sign-out", sign_out);
}

}  // namespace mainstay::api
