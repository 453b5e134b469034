// A request passes through four layers:
//
//   call()             obeys pauses, logs in, and repeats the request if the session expired
//   attempt()          adds the CSRF token
//   send_authorized()  adds the credentials and the configured headers
//   send()             applies the timeout, and records cookies and Retry-After
//
// Each layer keeps `*sent` up to date, which is true if the server may have processed the request.
#include "actors/adapters/http/http_calls.hpp"

#include <algorithm>

#include "actors/adapters/http/body_text.hpp"
#include "actors/adapters/http/gateways.hpp"
#include "actors/adapters/http/links.hpp"
#include "actors/adapters/http/login.hpp"
#include "runtime/base/base64.hpp"
#include "runtime/net/http/target.hpp"

namespace mainstay::adapters {

namespace {

using json::Value;

// The wait before a login that failed or did not help is tried again.
constexpr Millis login_pause{300'000};

constexpr std::string_view csrf_header = "X-CSRF-Token";

// SAP services send this response instead of processing a write that lacks a valid CSRF token.
bool demands_csrf_token(const http::Reply& reply) {
  return reply.status == 403 && same_name(reply.headers.find(csrf_header).value_or(""), "Required");
}

// Returns true if a login failed because of an outage instead of wrong credentials, so a retry
// cannot lock the account. An HTML page with status 200 counts as an outage only for OAuth. With
// other logins, it may be the login form that reports a wrong password.
bool is_login_outage(const HttpLogin& login, const http::Reply& reply, const Error& error) {
  const bool is_oauth = login.body.find("grant_type") != nullptr;
  if (reply.status == 423) return false;  // The account is locked.
  if (may_be_no_route(reply)) return true;
  if (error.code == Errc::unavailable)
    return is_oauth || reply.status >= 300 || !is_page(reply.body);
  const std::string oauth_error = text_at(json::parse(reply.body).value_or(Value{}), "/error");
  return is_oauth && ((reply.status == 404 && oauth_error.empty()) ||
                      oauth_error == "temporarily_unavailable" || oauth_error == "server_error");
}

// Removes a query parameter from a link. A server may repeat the token in its links, and the token
// must not be saved in the read position.
std::string without_parameter(std::string target, const std::string& name) {
  if (name.empty()) return target;
  for (const char* before : {"?", "&"}) {
    const std::size_t at = target.find(before + http::percent_encode(name) + "=");
    if (at == std::string::npos) continue;
    const std::size_t next = target.find('&', at + 1);
    if (next == std::string::npos) return target.substr(0, at);
    return target.erase(at + 1, next - at);
  }
  return target;
}

// Compares host and port. The http and https URLs of a host count as equal if both use their
// default port.
bool same_host(const HttpUrl& a, const HttpUrl& b) {
  const auto own_port = [](const HttpUrl& url) {
    return url.endpoint.port == (url.tls ? 443 : 80);
  };
  return a.endpoint.host == b.endpoint.host &&
         ((a.tls == b.tls && a.endpoint.port == b.endpoint.port) || (own_port(a) && own_port(b)));
}

}  // namespace

HttpCalls::HttpCalls(HttpEndpoint endpoint, const sys::Clock& clock)
    : endpoint_{std::move(endpoint)},
      url_{parse_url(endpoint_.url).value()},
      clock_{clock},
      transport_{endpoint_.transport},
      uses_csrf_{!endpoint_.csrf_path.empty()} {}

Result<http::Reply> HttpCalls::send(const HttpUrl& server, http::Call call, bool* sent) {
  const Millis timeout =
      until_ ? std::chrono::floor<Millis>(*until_ - clock_.monotonic()) : endpoint_.call_timeout;
  if (timeout <= Millis{0})
    return fail(Errc::unavailable,
                "the operation was not sent, because the requests that prepare it did not finish "
                "within 'call_timeout'");
  call.target = server.path + call.target;
  auto reply = transport_.send(server.tls, server.endpoint, call, timeout);
  // The transport returns `unavailable` only if the request was not sent.
  if (sent != nullptr) *sent = reply || reply.error().code != Errc::unavailable;
  if (!reply) return reply;
  // In a 2xx response, Retry-After only suggests when to poll for a result, so it causes no pause.
  if (const auto pause = retry_after(reply->headers, clock_.wall()); pause && reply->status >= 300)
    paused_until_ = clock_.monotonic() + *pause;
  const bool is_own = server.endpoint == url_.endpoint;
  if (is_own && (endpoint_.login || uses_csrf_)) keep_cookies(reply->headers);
  reply->body = utf8_body(std::move(reply->body), reply->headers);
  met_gateway_ = may_be_no_route(*reply) || is_redirect(*reply);
  return reply;
}

Result<void> HttpCalls::test_access() const {
  const HttpLogin login = endpoint_.login.value_or(HttpLogin{});
  std::vector<std::string> files{endpoint_.token_file, endpoint_.password_file,
                                 login.password_file};
  if (login.assertion) files.push_back(login.assertion->key_file);
  for (const auto& [name, file] : endpoint_.header_files) files.push_back(file);
  for (const std::string& file : files)
    if (!file.empty()) TRY(read_secret(file));
  const auto connect = [this](const HttpUrl& url) {
    return HttpTransport{endpoint_.transport}.test_connection(url.tls, url.endpoint,
                                                              endpoint_.call_timeout);
  };
  if (login.server) TRY(connect(*login.server));
  return connect(url_);
}

Result<void> HttpCalls::add_common_headers(http::Call& call) const {
  for (const auto& [name, value] : endpoint_.headers) add_header(call, name, value);
  for (const auto& [name, file] : endpoint_.header_files) {
    TRY_ASSIGN(std::string value, read_secret(file));
    add_header(call, name, std::move(value));
  }
  add_header(call, "Accept", "application/json");
  return {};
}

Result<void> HttpCalls::add_credentials(http::Call& call) const {
  std::string token = token_;
  if (!endpoint_.token_file.empty()) {
    TRY_ASSIGN(token, read_secret(endpoint_.token_file));
  }
  if (!endpoint_.user.empty()) {
    TRY_ASSIGN(const std::string password, read_secret(endpoint_.password_file));
    add_header(call, endpoint_.token_header, "Basic " + base64(endpoint_.user + ":" + password));
  } else if (!token.empty() && !endpoint_.token_parameter.empty()) {
    call.target += (call.target.find('?') == std::string::npos ? "?" : "&") +
                   http::percent_encode(endpoint_.token_parameter) + "=" +
                   http::percent_encode(token);
  } else if (!token.empty() && endpoint_.login) {
    add_header(call, endpoint_.login->header, endpoint_.login->prefix + token);
  } else if (!token.empty()) {
    add_header(call, endpoint_.token_header, endpoint_.token_prefix + token);
  }
  std::string cookies;
  for (const auto& [name, value] : cookies_)
    cookies.append(cookies.empty() ? "" : "; ").append(name).append("=").append(value);
  if (!cookies.empty()) call.headers.emplace_back("Cookie", std::move(cookies));
  return {};
}

Result<http::Reply> HttpCalls::send_authorized(http::Call call, bool* sent) {
  TRY(add_credentials(call));
  TRY(add_common_headers(call));
  auto reply = send(url_, std::move(call), sent);
  if (reply && reply->status == 401 && !endpoint_.login) {
    cookies_.clear();
    csrf_token_.clear();
  }
  return reply;
}

// Sends the call, with a CSRF token where the server needs one. A stale token is renewed once.
Result<http::Reply> HttpCalls::attempt(http::Call call, bool* sent) {
  if (call.method == http::Method::get) return send_authorized(std::move(call), sent);
  const std::string& path = !endpoint_.csrf_path.empty() ? endpoint_.csrf_path : endpoint_.probe;
  const http::Call fetch{.target = path.empty() ? "/" : path,
                         .headers = {{std::string{csrf_header}, "Fetch"}}};
  for (int round = 0; round < 2; ++round) {
    if (uses_csrf_ && csrf_token_.empty()) {
      TRY_ASSIGN(http::Reply fetched, send_authorized(fetch, nullptr));
      if (fetched.status == 401) return fetched;
      csrf_token_ = fetched.headers.find(csrf_header).value_or("");
      if (csrf_token_.empty())
        return fail(Errc::unavailable,
                    name_of(fetch) + " returned status " + std::to_string(fetched.status) +
                        " and no CSRF token. Set 'csrf_path' to the path of an OData service");
    }
    http::Call with_token = call;
    if (uses_csrf_) add_header(with_token, csrf_header, csrf_token_);
    auto reply = send_authorized(std::move(with_token), sent);
    if (!reply || !demands_csrf_token(*reply)) return reply;
    if (sent != nullptr) *sent = false;
    uses_csrf_ = true;
    csrf_token_.clear();
  }
  return fail(Errc::unavailable,
              "the server rejected the CSRF token that it had just issued. Check that 'url' uses "
              "https and that no proxy removes the session cookies");
}

// Sends a request, and logs in when necessary. If a login is configured, the response to the first
// attempt leads to one of three cases:
//
//   1. It shows no sign of an expired session, and is returned.
//   2. It is an HTML page or a redirect, and the request is not safe to repeat. The call fails,
//      and the next call logs in again.
//   3. Otherwise, the session has expired (`lost`) or may have expired (`doubtful`). The
//      request is repeated once after another login.
Result<http::Reply> HttpCalls::call(http::Call call, bool* sent) {
  if (sent != nullptr) *sent = false;
  if (const MonotonicTime now = clock_.monotonic(); now < paused_until_)
    return fail(
        Errc::busy,
        to_string(url_.endpoint) +
            " asked the adapter to wait before it sends more requests. The next call is allowed "
            "in " +
            std::to_string(std::chrono::ceil<std::chrono::seconds>(paused_until_ - now).count()) +
            " s");
  if (!endpoint_.login) return attempt(std::move(call), sent);
  if (!logged_in_ || clock_.monotonic() >= renew_at_) TRY(log_in());
  auto reply = attempt(call, sent);
  if (!reply) return reply;
  const bool lost = has_lost_session(*reply);
  const bool doubtful =
      !lost && clock_.monotonic() >= trusted_until_ && may_have_lost_session(*reply);
  if (!lost && !doubtful) return reply;
  // An HTML page or a redirect may also follow a request that was processed, so only a read-only
  // request is repeated.
  const bool may_be_done = doubtful && reply->status < 400;
  if (may_be_done && !call.repeatable && call.method != http::Method::get) {
    logged_in_ = false;
    trusted_until_ = clock_.monotonic() + login_pause;
    return fail(Errc::io_error,
                "received status " + std::to_string(reply->status) +
                    " instead of the expected response. The login session may have expired");
  }
  // The request failed only because the session expired, so it is repeated after another login.
  if (sent != nullptr) *sent = false;
  TRY(log_in());
  reply = attempt(std::move(call), sent);
  logged_in_ = !reply || !has_lost_session(*reply);
  if (reply && may_have_lost_session(*reply)) trusted_until_ = clock_.monotonic() + login_pause;
  return reply;
}

bool HttpCalls::has_lost_session(const http::Reply& reply) const {
  return reply.status == 401 ||
         (!endpoint_.answers.session_lost.empty() &&
          classify_body(reply.body, endpoint_.answers) == BodyMeaning::session_lost);
}

// Recognizes ambiguous signs of an expired session. These are status 403, the non-standard statuses
// 419 and 440, and a page or redirect that may lead to a login form.
bool HttpCalls::may_have_lost_session(const http::Reply& reply) const {
  const int status = reply.status;
  const bool is_forbidden = status == 403 && !retry_after(reply.headers, clock_.wall());
  return is_forbidden || status == 419 || status == 440 || is_redirect(reply) ||
         (status < 300 && is_page(reply.body));
}

void HttpCalls::keep_cookies(const http::Headers& headers) {
  for (std::size_t i = 0; i < headers.size(); ++i) {
    const auto [name, value] = headers.at(i);
    if (!same_name(name, "Set-Cookie")) continue;
    const std::string_view pair = value.substr(0, value.find(';'));
    const std::size_t equals = pair.find('=');
    if (equals != std::string_view::npos)
      cookies_[std::string{pair.substr(0, equals)}] = std::string{pair.substr(equals + 1)};
  }
}

Result<void> HttpCalls::accept_login(const http::Reply& reply) {
  const HttpLogin& login = *endpoint_.login;
  const std::string server = login.server ? to_string(login.server->endpoint) : "";
  TRY(check_answer(reply, login.answers, "the login at " + server + login.path));
  const Value answer = json::parse(reply.body).value_or(Value{});
  token_ = text_at(answer, login.token);
  if (!login.token.empty() && token_.empty())
    return fail(Errc::invalid_argument,
                "expected a token in the login response at the JSON pointer " + login.token);
  constexpr std::uint64_t lifetime_seconds_max = 365 * 86'400;
  const std::uint64_t seconds = config::parse_integer(text_at(answer, login.expires)).value_or(0);
  const Millis lifetime{1'000 * std::min(seconds, lifetime_seconds_max)};
  // The token is renewed a tenth of its lifetime before it expires, but at most a minute before.
  renew_at_ = seconds == 0
                  ? MonotonicTime::max()
                  : clock_.monotonic() + lifetime - std::min(lifetime / 10, Millis{60'000});
  logged_in_ = true;
  return {};
}

Result<void> HttpCalls::log_in() {
  const HttpLogin& login = *endpoint_.login;
  logged_in_ = false;
  token_.clear();
  csrf_token_.clear();
  cookies_.clear();
  const auto secret = secret_of(login);
  auto call = secret ? login_call(login, *secret, clock_.wall()) : Failure{secret.error()};
  // A missing secret file or a bad key is not the fault of the current item or operation. The error
  // is therefore reported as `unauthorized`, which does not turn that item or operation into a dead
  // letter.
  if (!call) return fail(Errc::unauthorized, "cannot log in: " + call.error().message);
  if (*secret == refused_ && clock_.monotonic() < refused_until_)
    return fail(Errc::unauthorized, refusal_);
  const HttpUrl& server = login.server ? *login.server : url_;
  // The adapter's headers may contain secrets, so they are not sent to a separate login server.
  if (server.endpoint == url_.endpoint) TRY(add_common_headers(*call));
  TRY_ASSIGN(const http::Reply reply, send(server, *std::move(call), nullptr));
  auto accepted = accept_login(reply);
  if (accepted) return accepted;
  if (is_login_outage(login, reply, accepted.error()))
    return fail(Errc::unavailable, accepted.error().message);
  refused_ = *secret;
  refused_until_ = clock_.monotonic() + login_pause;
  refusal_ =
      accepted.error().message +
      " (the adapter retries the login after five minutes, or when the password file changes)";
  return fail(Errc::unauthorized, refusal_);
}

Result<std::string> HttpCalls::path_of_link(std::string_view given, std::string_view target) const {
  const std::string link = without_parameter(std::string{given}, endpoint_.token_parameter);
  std::string path = resolved(link, url_.path + std::string{target});
  if (path.starts_with("//")) path.insert(0, url_.tls ? "https:" : "http:");
  if (!path.starts_with('/')) {
    const auto other = parse_url(path);
    if (!other || !same_host(*other, url_))
      return fail(Errc::invalid_argument,
                  "the link to the next page points to a different host: " + link);
    path = std::string{target_in(path)};
    if (path.empty()) path = "/";
  }
  if (path.starts_with(url_.path + "/") || path.starts_with(url_.path + "?"))
    return path.substr(url_.path.size());
  return fail(Errc::invalid_argument,
              "the link to the next page points outside the configured URL: " + link);
}

void add_header(http::Call& call, std::string_view name, std::string value) {
  const auto has_name = [name](const auto& header) { return same_name(header.first, name); };
  if (std::none_of(call.headers.begin(), call.headers.end(), has_name))
    call.headers.emplace_back(name, std::move(value));
}

Result<void> add_headers(http::Call& call, const HttpHeaders& headers,
                         const Substitutions& fillings) {
  for (const auto& [name, pattern] : headers) {
    TRY_ASSIGN(std::string value, fill_text(pattern, fillings));
    if (has_control_character(value))
      return fail(Errc::invalid_argument,
                  "the value of the header " + name +
                      " must not contain a line break or another control character");
    add_header(call, name, std::move(value));
  }
  return {};
}

Result<http::Call> query_call(std::string_view path, const Value& body,
                              const Substitutions& fillings, const HttpHeaders& headers) {
  http::Call call;
  call.repeatable = true;
  TRY_ASSIGN(call.target, fill_path(path, fillings));
  TRY(add_headers(call, headers, fillings));
  if (body.is(json::Type::null)) return call;
  TRY_ASSIGN(const Value filled, fill_body(body, fillings));
  call.method = http::Method::post;
  add_header(call, "Content-Type", "application/json");
  call.body = Bytes{json::to_text(filled)};
  return call;
}

std::string name_of(const http::Call& call) {
  return std::string{to_string(call.method)} + " " + call.target;
}

Substitutions fillings_of(const integration::Effect& effect, const Value* read) {
  return [&effect, read](std::string_view name) -> Result<std::optional<Substitution>> {
    if (name == "key") return Substitution{effect.key};
    if (name == "type") return Substitution{effect.type};
    if (name == "subject") return Substitution{effect.subject};
    if (name.starts_with('/')) return field_filling(effect.document, name);
    if (read != nullptr && name.starts_with("read/"))
      if (auto filling = field_filling(*read, name.substr(4))) return filling;
    return fail(Errc::invalid_argument, "there is no value for {" + std::string{name} + "}");
  };
}

Result<void> check_path_template(std::string_view text) {
  if (!text.starts_with('/'))
    return fail(Errc::invalid_argument, "expected a path that starts with '/'");
  if (std::count(text.begin(), text.end(), '{') != std::count(text.begin(), text.end(), '}'))
    return fail(Errc::invalid_argument, "every '{' must have a closing '}'");
  const auto known = [](std::string_view name) -> Result<std::optional<Substitution>> {
    if (name == "key" || name == "type" || name == "subject") return Substitution{"x"};
    if (name.starts_with("read/")) name.remove_prefix(4);
    if (name.starts_with('/') && json::check_pointer(name)) return Substitution{"x"};
    return fail(Errc::invalid_argument,
                "{" + std::string{name} + "}: expected {key}, {type}, {subject} or {/pointer}");
  };
  TRY(fill_path(text, known));
  return {};
}

}  // namespace mainstay::adapters
