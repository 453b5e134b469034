// Turns an HTTP request into a Call before any handler sees it. The file also registers all routes.
// A request passes these steps:
//
//   1. admit() reads the deadline and authenticates the token, which gives a Principal.
//   2. If this node does not know the token, recheck_token() catches up and looks again.
//   3. hand_over() checks the principal against the route's Access (its required role and
//      collection), and calls the handler.
//
// deny() rejects a request that fails these checks. The context's `strangers` limits the load that
// clients without a valid token can cause, and its `rejections` limits the log lines about them.
#include "runtime/api/admission.hpp"

#include <algorithm>

#include "runtime/api/audit.hpp"
#include "runtime/api/context.hpp"
#include "runtime/api/monitoring.hpp"
#include "runtime/api/origin.hpp"
#include "runtime/api/render.hpp"
#include "runtime/api/request_parts.hpp"
#include "runtime/api/sign_in.hpp"
#include "runtime/base/log.hpp"

namespace mainstay::api {

namespace {

using http::Request;
using http::Responder;

constexpr std::size_t target_bytes_max = 256;

// The data needed to admit requests for one route.
struct Admission {
  ContextPtr context;
  const Access& access;
  // The required role. It is lower than `access.role` only if /metrics is configured to be open.
  Role role;
  Handler handler;
};

void answer_refused(const Request& request, const Responder& responder, const Error& error) {
  http::Response response = failure_response(error, {}, std::string{request.path()});
  if (error.code == Errc::unauthorized)
    response.headers.emplace_back("WWW-Authenticate", "Bearer realm=\"mainstay\"");
  responder.answer(std::move(response));
}

// Writes a denied administrative call to the audit log. The rate is limited, because clients
// without a token could otherwise fill the audit log.
void audit_denial(const ContextPtr& context, const Request& request, const Responder& responder,
                  Principal principal, const Error& error) {
  const MonotonicTime now = context->clock.monotonic();
  const auto skipped_denials = context->strangers->admit_denial(now);
  if (!skipped_denials) return;
  AuditEntry entry;
  entry.what = "denied";
  entry.target = std::string{http::to_string(request.method)} + " " +
                 std::string{request.path().substr(0, target_bytes_max)};
  entry.outcome = to_string(error.code);
  if (*skipped_denials != 0)
    entry.outcome += "; " + std::to_string(*skipped_denials) + " more before it";
  const auto call =
      std::make_shared<const Call>(Call{context, request, responder, std::move(principal),
                                        Role::open, now + context->options.deadline_default});
  write_audit(call, entry, [] {});
}

// Logs a rejected request of an unauthenticated client. The token's ID is included, because it is
// not secret and is the only way to identify a revoked token.
void log_rejection(const Context& context, const Request& request, const Responder& responder,
                   const Error& error) {
  const auto skipped_rejections = context.rejections->admit_denial(context.clock.monotonic());
  if (!skipped_rejections) return;
  const std::string token = bearer_of(request).value_or("");
  const auto id = token_id_of(token);
  std::string line = fmt::format("rejected {} {} from {}{}{}: {}", http::to_string(request.method),
                                 request.path().substr(0, target_bytes_max), request.from,
                                 id ? " with token " : "", id.value_or(""), error.message);
  if (*skipped_rejections != 0)
    line += fmt::format(" ({} earlier rejections were not logged)", *skipped_rejections);
  // Writing to the log may block, so it is posted to an HTTP thread.
  responder.post([line = std::move(line)] { log_info("api", "{}", line); });
}

void refuse_other_origin(const Context& context, const Request& request,
                         const Responder& responder) {
  const Error error{Errc::forbidden,
                    "a web page of another origin may not make changes without a token. Serve the "
                    "page from the same origin as the API, or send a token"};
  log_rejection(context, request, responder, error);
  answer_refused(request, responder, error);
}

void deny(const Admission& admission, const Request& request, const Responder& responder,
          Principal principal, const Error& error) {
  if (error.code == Errc::unauthorized)
    log_rejection(*admission.context, request, responder, error);
  answer_refused(request, responder, error);
  if (admission.role >= Role::operating &&
      (error.code == Errc::unauthorized || error.code == Errc::forbidden))
    audit_denial(admission.context, request, responder, std::move(principal), error);
}

// Returns true if a client with the role writer is declaring a collection, which normally requires
// the role operator. Applications declare their collections at each start, so the request is let
// through. The handler rejects a writer's declaration if it differs from the stored one.
bool may_repeat_declaration(const Principal& principal, const Access& access) {
  return principal.role == Role::writer && access.pattern == "/v1/collections/{collection}" &&
         access.method != http::Method::remove;
}

// Returns true for GET /v1/cluster on a node that has not joined a cluster yet. Such a node has no
// tokens, so it accepts any. It can only report its own state, which `mainstay member add` needs.
bool asks_a_new_node(const Admission& admission) {
  return admission.access.pattern == "/v1/cluster" && !admission.context->backend.cluster().formed;
}

// Moves a record's key or a dead letter's name from the query into the request's path captures, if
// the path has "-" in place of {key} or {letter}. Clients use this form because browsers and
// proxies alter paths that contain "..", "." or "%2F".
void take_name_from_query(std::string_view pattern, Request& request) {
  if (request.captures.empty() || request.captures.back() != "-") return;
  const std::string_view last = pattern.substr(pattern.rfind('{'));
  const auto given =
      std::find_if(request.query.begin(), request.query.end(), [last](const auto& one) {
        return (one.first == "key" && last.starts_with("{key}")) ||
               (one.first == "letter" && last.starts_with("{letter}"));
      });
  if (given == request.query.end()) return;
  request.captures.back() = std::move(given->second);
  request.query.erase(given);
}

// Checks the principal's permissions for the route, and then calls the route's handler.
void hand_over(const Admission& admission, Request request, const Responder& responder,
               Principal principal, MonotonicTime deadline) {
  auto allowed = principal.enter(admission.access);
  if (!allowed && may_repeat_declaration(principal, admission.access)) allowed = {};
  if (allowed) allowed = principal.need_scope(admission.access);
  if (allowed && admission.access.collection)
    allowed = principal.need_collection(request.captures.at(0));
  // A token's permission to call actor methods overrides the checks above.
  if (!allowed && !request.captures.empty() &&
      principal.enters_by_calls(admission.access, request.captures.front()))
    allowed = {};
  if (!allowed) {
    // Writing to the log may block, so it is posted to an HTTP thread.
    responder.post([admission, request = std::move(request), responder,
                    principal = std::move(principal), error = allowed.error()] {
      log_info("api", "rejected {} {} from {}: {}", http::to_string(request.method), request.path(),
               request.from, error.message);
      deny(admission, request, responder, principal, error);
    });
    return;
  }
  take_name_from_query(admission.access.pattern, request);
  admission.handler(
      std::make_shared<const Call>(Call{admission.context, std::move(request), responder,
                                        std::move(principal), admission.role, deadline}));
}

AuthOptions auth_options(const Context& context) {
  return {context.options.bootstrap_token_hash, sys::millis_of(context.clock.wall()),
          context.provider};
}

// Whether the token lookup may block. With `none`, it fails with busy instead.
enum class Patience : std::uint8_t { none, usual };

// Authenticates the token against this node's local data. This runs for every request, so it must
// not wait for a commit.
Result<Principal> principal_of(const Context& context, const std::string& token,
                               Patience patience) {
  const auto look_up = [&](const std::string& id) -> Result<std::optional<record::Record>> {
    const std::string tokens = record::system_collection::tokens;
    TRY_ASSIGN(record::Lookup found, patience == Patience::none
                                         ? context.backend.glance(tokens, id)
                                         : context.backend.look_up(tokens, id));
    return std::move(found.record);
  };
  return authenticate(look_up, token, auth_options(context));
}

// Retries the lookup of an unknown token after a linearizable read barrier, because the token may
// have just been created through another node. The number of concurrent retries and their duration
// are limited. Otherwise, unauthenticated clients could flood the leader with read requests.
void recheck_token(const Admission& admission, Request request, const Responder& responder,
                   std::string token, MonotonicTime deadline) {
  const ContextPtr& context = admission.context;
  if (!context->strangers->begin_recheck())
    return answer_refused(request, responder,
                          Error{Errc::busy,
                                "the node cannot verify your token now because it is checking too "
                                "many unknown tokens. Retry later"});
  struct Asked {
    Admission admission;
    Request request;
    Responder responder;
    std::string token;
    MonotonicTime deadline;
  };
  const auto asked = std::make_shared<Asked>(
      Asked{admission, std::move(request), responder, std::move(token), deadline});
  const auto finish = [asked](const Result<void>& ready) {
    auto found = ready ? principal_of(*asked->admission.context, asked->token, Patience::usual)
                       : Result<Principal>{Failure{ready.error()}};
    if (found)
      hand_over(asked->admission, std::move(asked->request), asked->responder, std::move(*found),
                asked->deadline);
    else
      deny(asked->admission, asked->request, asked->responder, nobody(),
           found.error().code == Errc::not_found ? Error{Errc::unauthorized, found.error().message}
                                                 : found.error());
  };
  const MonotonicTime patience = context->clock.monotonic() + Millis{limits::token_recheck_ms_max};
  context->backend.read_barrier({ReadLevel::linearizable, 0}, std::min(deadline, patience),
                                [asked, finish](const Result<void>& ready) {
                                  asked->admission.context->strangers->end_recheck();
                                  asked->responder.post([finish, ready] { finish(ready); });
                                });
}

// Authenticates the request, and passes it on to hand_over(). The first attempt must not block. If
// the token lookup would block, the attempt is repeated on an HTTP thread.
void admit(const Admission& admission, Request request, const Responder& responder,
           Patience patience) {
  const Context& context = *admission.context;
  if (admission.role == Role::open) {
    hand_over(admission, std::move(request), responder, anybody(),
              context.clock.monotonic() + context.options.deadline_default);
    return;
  }
  auto time = deadline_of(request, context.options.deadline_default);
  if (!time) return answer_refused(request, responder, time.error());
  const MonotonicTime deadline = context.clock.monotonic() + *time;
  if (!context.options.auth_enabled && is_cross_origin_change(request))
    return refuse_other_origin(context, request, responder);
  if (!context.options.auth_enabled)
    return hand_over(admission, std::move(request), responder, anybody(), deadline);
  auto token = bearer_of(request);
  if (!token) return deny(admission, request, responder, nobody(), token.error());
  auto principal = principal_of(context, *token, patience);
  if (!principal && principal.error().code == Errc::busy && patience == Patience::none)
    return responder.post([admission, request = std::move(request), responder]() mutable {
      admit(admission, std::move(request), responder, Patience::usual);
    });
  if (!principal && principal.error().code == Errc::not_ready && asks_a_new_node(admission))
    principal = Principal{"(unknown)", Role::reader, {}};
  if (principal)
    return hand_over(admission, std::move(request), responder, std::move(*principal), deadline);
  if (principal.error().code == Errc::not_found)
    return recheck_token(admission, std::move(request), responder, std::move(*token), deadline);
  deny(admission, request, responder, nobody(), principal.error());
}

}  // namespace

Principal nobody() {
  return {"(unknown)", Role::open, {}};
}

void deny(const CallPtr& call, const Error& error) {
  log_rejection(*call->context, call->request, call->responder, error);
  answer_refused(call->request, call->responder, error);
  if (error.code == Errc::unauthorized || error.code == Errc::forbidden)
    audit_denial(call->context, call->request, call->responder, call->principal, error);
}

void Call::refuse(const Error& error, const std::string& operation,
                  const std::string& pointer) const {
  answer(failure_response(error, operation, instance(), pointer));
}

// Checks the call's token again, against `view`. A long-running call thus ends when its token is
// revoked or expires.
Result<void> still_admitted(const Call& call, const record::StateReader& view) {
  const Context& context = *call.context;
  if (!context.options.auth_enabled || call.role == Role::open) return {};
  TRY_ASSIGN(const std::string token, bearer_of(call.request));
  const auto look_up = [&view](const std::string& id) -> Result<std::optional<record::Record>> {
    return view.find_record(record::system_collection::tokens, id);
  };
  const auto found = authenticate(look_up, token, auth_options(context));
  if (found) return found->need(call.role);
  return fail(Errc::unauthorized, found.error().message);
}

void Routes::add(http::Method method, std::string_view pattern, Handler handler) {
  const Access* access = find_access(context_->application(), method, pattern);
  ASSERT_MSG(access != nullptr, "every route stands in the table of access");
  const bool opened = context_->options.metrics_open && pattern == "/metrics";
  router_.add(method, pattern,
              [admission = Admission{context_, *access, opened ? Role::open : access->role,
                                     handler}](Request& request, const Responder& responder) {
                admit(admission, std::move(request), responder, Patience::none);
              });
}

void add_routes(http::Router& router, Backend& backend, const sys::Clock& clock,
                const ApiOptions& options) {
  add_routes(router, backend, clock, options, nullptr);
}

void add_routes(http::Router& router, Backend& backend, const sys::Clock& clock,
                const ApiOptions& options, oidc::Provider* provider) {
  const auto context = std::make_shared<const Context>(Context{backend, clock, options, provider});
  Routes routes{router, context};
  add_collection_routes(routes);
  add_record_routes(routes);
  add_history_routes(routes);
  add_entry_routes(routes);
  add_balance_routes(routes);
  add_transaction_routes(routes);
  add_batch_routes(routes);
  add_actor_routes(routes);
  add_change_routes(routes);
  add_operation_routes(routes);
  add_token_routes(routes);
  add_sign_in_routes(router, context, provider);
  add_identity_routes(routes);
  add_audit_list_routes(routes);
  add_sla_routes(routes);
  add_metric_history_routes(routes);
  add_event_routes(routes);
  add_alert_routes(routes);
  add_cluster_routes(routes);
  add_cluster_time_routes(routes);
  add_retention_routes(routes);
  add_region_routes(routes);
  add_region_page_routes(routes);
  add_unsent_routes(routes);
  add_conflict_routes(routes);
  add_actor_deletion_routes(routes);
  context->application().add_routes(routes);
  add_service_routes(routes);
  add_backup_routes(routes);
  add_upgrade_routes(routes);
  add_health_routes(routes);
}

}  // namespace mainstay::api
