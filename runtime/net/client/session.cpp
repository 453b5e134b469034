// A request passes through these layers:
//
//   ask()            turns an error response into an Error
//   seek()           renews a rejected token, and decides whether the outcome is unknown
//   try_endpoints()  tries the leader (try_leader()), and then each endpoint in turn
//   attempt()        sends one HTTP request through http::Client
//
// LeaderRoute (`route_`) remembers which endpoint is the leader. http::retry_soon() is true for the
// error codes that mean "not carried out, try again": busy, not_ready, not_leader and unavailable.
//
// The flag `perhaps_done` is set when an attempt may have had an effect, for example after a
// timeout. It is never cleared, because a later failure does not undo that attempt.
#include "runtime/net/client/session.hpp"

#include <algorithm>
#include <filesystem>
#include <future>

#include "runtime/base/ascii.hpp"
#include "runtime/base/backoff.hpp"
#include "runtime/base/config/loopback.hpp"
#include "runtime/base/json.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/net/http/problem.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::client {

namespace {

// If there are several endpoints, one attempt gets half of the remaining time. This constant is the
// lower bound for that share, and Terms::attempt_max is the upper bound.
constexpr Millis attempt_min{250};
constexpr Millis pause_min{20};
// Larger writes are not routed to the leader, because they may take longer than
// Options::leader_attempt.
constexpr std::size_t routed_bytes_max = 64 * limits::kib;
constexpr std::size_t token_file_bytes_max = 64 * limits::kib;

// Converts an error reply to an Error whose message names the endpoint.
Result<void> judge(const config::Endpoint& endpoint, const http::Reply& reply) {
  if (reply.status < 400) return {};
  const Error problem = problem_of(reply);
  return fail(problem.code, to_string(endpoint) + ": " + problem.message);
}

// Returns the error code for a response that came from a proxy instead of a node. With status 503,
// the request did not reach a node. With 502 or 504, a node may have carried it out.
Errc code_of_proxy(int status) {
  if (status == 503) return Errc::unavailable;
  return status == 502 || status == 504 ? Errc::deadline_exceeded : Errc::internal;
}

// Returns true if the request should be retried because a load balancer sent it to the wrong
// region. After the primary role has moved to another region, the load balancer needs some seconds
// to notice the move.
bool awaits_balancer(const Result<http::Reply>& reply, const Terms& terms) {
  return reply && reply->status == 409 && terms.repeat == Repeat::always &&
         reply->headers.find("Mainstay-Balancer") && problem_of(*reply).code == Errc::wrong_region;
}

// Returns true if a rejection with this code does not show whether an earlier attempt at the same
// write was applied. A node finds earlier attempts by looking up the idempotency key, and these
// rejections can occur before that lookup. A rejection by a proxy has the code `internal`, and is
// thus among them.
bool ignores_earlier_attempts(const http::Call& call, Errc code) {
  const int status = http_status_of(code);
  return status == 401 || status == 403 || status >= 500 ||
         (code == Errc::wrong_region && call.target.starts_with("/v1/actors/"));
}

}  // namespace

Error problem_of(const http::Reply& reply) {
  const json::Value document = json::parse(reply.body).value_or(json::Value{});
  const std::string type = text_of(document, "type");
  const std::string detail = text_of(document, "detail");
  if (type.empty() || detail.empty())
    return Error{code_of_proxy(reply.status),
                 "the response did not come from a Mainstay node: HTTP status " +
                     std::to_string(reply.status)};
  const auto code = errc_of(std::string_view{type}.substr(type.rfind('/') + 1));
  const std::string pointer = text_of(document, "pointer");
  return Error{code.value_or(Errc::internal), pointer.empty() ? detail : pointer + ": " + detail};
}

Session::Session(Options options, const sys::Clock& clock, Pause pause)
    : options_{std::move(options)},
      clock_{clock},
      pause_{std::move(pause)},
      client_{http::ClientOptions{.tls = options_.tls, .distrusted = Errc::unauthorized}},
      first_{options_.home},
      route_{options_.endpoints.size()} {
  ASSERT(options_.home < options_.endpoints.size());
}

std::string Session::token() const {
  const std::lock_guard lock{token_mutex_};
  return token_;
}

bool Session::renew_token(const std::string& rejected) {
  std::error_code error;
  // Only a regular file is read again. A pipe has already been consumed by the first read of the
  // token.
  if (!std::filesystem::is_regular_file(options_.token_file, error)) return false;
  const std::string content =
      sys::read_text_file(options_.token_file, token_file_bytes_max).value_or("");
  const std::string_view found = trimmed(content, " \t\r\n");
  if (found.empty() || found == rejected) return false;
  const std::lock_guard lock{token_mutex_};
  token_ = found;
  return true;
}

http::Call Session::complete(const config::Endpoint& endpoint, http::Call call, Millis wait) const {
  if (const auto prefix = options_.prefixes.find(to_string(endpoint));
      prefix != options_.prefixes.end())
    call.target.insert(0, prefix->second);
  const auto millis =
      std::clamp<std::int64_t>(wait.count(), 1, std::int64_t{limits::request_ms_max});
  call.headers.emplace_back("Mainstay-Deadline-Ms", std::to_string(millis));
  if (const std::string bearer = token(); !bearer.empty())
    call.headers.emplace_back("Authorization", "Bearer " + bearer);
  return call;
}

Result<void> Session::check_endpoint(const config::Endpoint& endpoint) const {
  if (!options_.guards_token || options_.tls || token().empty() ||
      config::is_loopback_host(endpoint.host))
    return {};
  return fail(Errc::invalid_argument,
              "the token would reach " + to_string(endpoint) +
                  " unencrypted. To use TLS, give the CA with --ca, or write https:// before each "
                  "endpoint. To send it anyway, write http://");
}

void Session::send(const config::Endpoint& endpoint, http::Call call, Millis wait,
                   http::Client::Done done) {
  if (const auto allowed = check_endpoint(endpoint); !allowed)
    return done(Failure{allowed.error()});
  client_.send(endpoint, complete(endpoint, std::move(call), wait),
               clock_.monotonic() + wait + options_.answer_slack, std::move(done));
}

Result<http::Reply> Session::attempt(const config::Endpoint& endpoint, http::Call call,
                                     Millis wait) {
  TRY(check_endpoint(endpoint));
  return client_.call(endpoint, complete(endpoint, std::move(call), wait),
                      clock_.monotonic() + wait + options_.answer_slack);
}

bool Session::is_definite(const Error& error) const {
  if (options_.outlast_trouble) return http_status_of(error.code) < 500;
  return !http::retry_soon(error.code) && error.code != Errc::outcome_unknown &&
         error.code != Errc::deadline_exceeded && error.code != Errc::io_error;
}

bool Session::may_route(const http::Call& call, const Terms& terms) const {
  if (!options_.leader_writes || terms.repeat != Repeat::always) return false;
  const bool is_data = call.target.starts_with("/v1/collections/") ||
                       call.target == "/v1/transactions" || call.target == "/v1/batch";
  const auto is_key = [](const auto& header) { return header.first == "Idempotency-Key"; };
  return is_data && std::ranges::any_of(call.headers, is_key) &&
         call.body.size() <= routed_bytes_max && terms.deadline >= 3 * options_.leader_attempt;
}

// Sends the write to the endpoint that is believed to be the leader. Returns nullopt if the caller
// should try the endpoints as usual. The request carries the full deadline although the client
// waits only for `leader_attempt`, so that the node does not count a slow write as failed.
std::optional<Answer> Session::try_leader(const http::Call& call, const Terms& terms,
                                          bool& perhaps_done) {
  const MonotonicTime now = clock_.monotonic();
  const auto index = route_.pick(first_, now);
  if (!index) return std::nullopt;
  const config::Endpoint& endpoint = options_.endpoints[*index];
  auto reply = client_.call(endpoint, complete(endpoint, call, terms.deadline),
                            now + options_.leader_attempt);
  if (awaits_balancer(reply, terms)) return std::nullopt;
  const auto good = reply ? judge(endpoint, *reply) : Result<void>{Failure{reply.error()}};
  if (reply && (good || is_definite(good.error()))) {
    learn_leader(*index, *reply);
    stay_at(*index);  // Only this node is known to have applied the write, so later reads go to it.
    return Answer{*std::move(reply), *index};
  }
  route_.failed(*index, clock_.monotonic());
  // The write certainly did not happen only if it was refused as retryable, or if the endpoint's
  // certificate was not trusted (`unauthorized`).
  perhaps_done |= !http::retry_soon(good.error().code) && good.error().code != Errc::unauthorized;
  return std::nullopt;
}

void Session::learn_leader(std::size_t endpoint, const http::Reply& reply) {
  const auto node = reply.headers.find("Mainstay-Node");
  const auto leader = reply.headers.find("Mainstay-Leader");
  if (node && leader)
    route_.identified(endpoint, *node, *leader);
  else if (reply.status < 300)
    route_.anonymous(endpoint, clock_.monotonic());
}

void Session::stay_at(std::size_t endpoint) {
  if (endpoint != first_) away_since_ = clock_.monotonic();
  first_ = endpoint;
}

Result<Answer> Session::seek(const http::Call& call, const Terms& terms) {
  const std::string used = token();
  bool perhaps_done = false;
  auto answer = try_endpoints(call, terms, perhaps_done);
  if (answer && answer->reply.status == 401 && renew_token(used))
    answer = try_endpoints(call, terms, perhaps_done);
  // `perhaps_done` means that an earlier attempt at this write may have been applied. In that case,
  // the last result is reliable only if it is a success, or a rejection that the node made after it
  // looked up the idempotency key. Any other result becomes `outcome_unknown`.
  if (!perhaps_done || call.method == http::Method::get) return answer;
  if (!answer) return fail(Errc::outcome_unknown, answer.error().message);
  const auto good = judge(options_.endpoints[answer->endpoint], answer->reply);
  if (good || !ignores_earlier_attempts(call, good.error().code)) return answer;
  return fail(Errc::outcome_unknown,
              "an earlier attempt may have been applied, and the retry was rejected by " +
                  good.error().message);
}

// Goes round the endpoints, starting at `first_`, and pauses after each full round. An attempt ends
// in one of four ways:
//
//   1. The certificate is not trusted. The request fails if this holds for all endpoints.
//   2. A load balancer chose the wrong region. The next endpoint is tried.
//   3. The response is a success or a final rejection, and is returned.
//   4. The attempt failed otherwise. The next endpoint is tried, unless the request may have
//      been carried out and must not be repeated (Repeat::unless_sent).
//
// At the deadline, the function returns the last error.
Result<Answer> Session::try_endpoints(const http::Call& call, const Terms& terms,
                                      bool& perhaps_done) {
  const std::vector<config::Endpoint>& endpoints = options_.endpoints;
  const MonotonicTime begin = clock_.monotonic();
  const MonotonicTime end = begin + terms.deadline;
  if (begin - away_since_.load() > options_.away_max) first_ = options_.home;
  const std::size_t first = first_;
  Error last{Errc::deadline_exceeded, "the deadline passed before the request was sent"};
  const bool is_routed = may_route(call, terms);
  if (is_routed)
    if (auto answer = try_leader(call, terms, perhaps_done)) return *std::move(answer);
  std::size_t distrusted = 0;  // The endpoints in this round whose certificates are not trusted.
  // The last certificate error, which is appended to the final error message.
  std::string distrust;
  Millis pause{0};
  for (std::size_t attempts = 0;; ++attempts) {
    if (attempts != 0 && attempts % endpoints.size() == 0) {
      pause = next_backoff(pause, pause_min, options_.pause_max);
      pause_(pause);
      distrusted = 0;
    }
    const auto left = std::chrono::duration_cast<Millis>(end - clock_.monotonic());
    if (left <= Millis{0}) break;
    const Millis wait = endpoints.size() > 1
                            ? std::min({left, std::max(left / 2, attempt_min), terms.attempt_max})
                            : left;
    const std::size_t index = (first + attempts) % endpoints.size();
    auto reply = attempt(endpoints[index], call, wait);
    if (!reply && reply.error().code == Errc::unauthorized) {
      // Another endpoint may have a trusted certificate. If none has, retrying will not help.
      if (++distrusted == endpoints.size()) return Failure{reply.error()};
      distrust = "; " + reply.error().message;
      continue;
    }
    if (awaits_balancer(reply, terms)) {
      last = problem_of(*reply);
      continue;
    }
    const auto good =
        reply ? judge(endpoints[index], *reply) : Result<void>{Failure{reply.error()}};
    if (reply && (good || is_definite(good.error()))) {
      stay_at(index);
      if (is_routed) learn_leader(index, *reply);
      return Answer{*std::move(reply), index};
    }
    last = good.error();
    // The request was not sent, or was rejected before it had any effect, so it is safe to retry on
    // any node.
    if (http::retry_soon(last.code)) continue;
    perhaps_done = true;
    if (terms.repeat == Repeat::unless_sent) break;
  }
  return fail(last.code, last.message + distrust);
}

Result<http::Reply> Session::ask(const http::Call& call, const Terms& terms) {
  TRY_ASSIGN(Answer answer, seek(call, terms));
  TRY(judge(options_.endpoints[answer.endpoint], answer.reply));
  return std::move(answer.reply);
}

Result<http::Reply> Session::ask_node(const config::Endpoint& endpoint, const http::Call& call,
                                      Millis wait) {
  TRY_ASSIGN(http::Reply reply, attempt(endpoint, call, wait));
  TRY(judge(endpoint, reply));
  return reply;
}

std::vector<Result<http::Reply>> Session::ask_each(
    const std::vector<std::pair<config::Endpoint, std::string>>& targets, Millis wait) {
  std::vector<std::promise<Result<http::Reply>>> promises(targets.size());
  for (std::size_t i = 0; i < targets.size(); ++i)
    send(targets[i].first, {http::Method::get, targets[i].second}, wait,
         [&promise = promises[i]](Result<http::Reply> reply) {
           promise.set_value(std::move(reply));
         });
  std::vector<Result<http::Reply>> replies;
  replies.reserve(promises.size());
  for (auto& promise : promises) replies.push_back(promise.get_future().get());
  return replies;
}

}  // namespace mainstay::client
