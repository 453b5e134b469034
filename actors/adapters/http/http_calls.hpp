// The HTTP client for one external system. It adds credentials, maintains the login session, and
// obeys requests to pause, such as Retry-After.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/adapters/http/answers.hpp"
#include "actors/adapters/http/templates.hpp"
#include "actors/adapters/web/transport.hpp"
#include "runtime/base/json.hpp"
#include "runtime/net/http/client.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::adapters {

inline constexpr std::size_t secret_bytes_max = 64U << 10;

using HttpHeaders = std::vector<std::pair<std::string, std::string>>;

// A signed JWT with which a client proves its identity (RFC 7523).
struct HttpAssertion {
  std::string key_file;
  std::string algorithm;
  std::string key_id;  // The key ID is optional.
  // An optional certificate, which the JWT identifies by its thumbprints.
  std::string certificate_file;
  json::Value claims;  // The fixed claims. Each login adds the times and the ID.
  std::string parameter = "client_assertion";
};

// The table [settings.login] or [settings.oauth]. It describes the request that obtains a token or
// session cookies for all other requests.
struct HttpLogin {
  std::optional<HttpUrl> server;  // If this is unset, `path` is relative to the adapter's URL.
  std::string path;
  HttpHeaders headers;
  // A template in which {password} is replaced by the content of `password_file`.
  json::Value body;
  bool is_form = false;   // Sends the body form-encoded, as OAuth 2 requires, instead of as JSON.
  bool in_query = false;  // The request is a GET with the body's fields as its query.
  std::string password_file;  // This is "" if the login needs no password file.
  std::string basic_user;     // If set, it is sent with the password as Basic authentication.
  std::string signed_text;    // The template of the text whose HMAC is {signature}.
  std::optional<HttpAssertion> assertion;
  Answers answers;
  // A JSON pointer to the token in the response. If it is "", only cookies are used.
  std::string token;
  std::string expires = "/expires_in";  // A JSON pointer to the token's lifetime in seconds.
  std::string header;                   // The header that carries the token in later requests.
  std::string prefix;                   // The text before the token, such as "Bearer ".
};

// The address, credentials and connection settings of an external system.
struct HttpEndpoint {
  std::string url;  // For example, "https://erp.example:8443/api".
  TransportOptions transport;
  HttpHeaders headers;
  HttpHeaders header_files;  // Each value is the path of a file that holds the header's value.
  // At most one of `token_file`, `user` and `login` may be set. Credential files are read on each
  // use, because they may change.
  std::string token_file;
  std::string token_header = "Authorization";
  std::string token_prefix = "Bearer ";
  std::string user;  // The user for Basic authentication, together with `password_file`.
  std::string password_file;
  std::optional<HttpLogin> login;
  std::string token_parameter;  // If set, the token goes into the query instead of a header.
  // The path from which a CSRF token is fetched before the first write. If it is empty, a token is
  // fetched only when the server demands one.
  std::string csrf_path;
  Answers answers;
  // The path of a harmless GET request that tests whether the external system is reachable. The hub
  // sends it periodically. If it is "", the periodic test does not contact the external system.
  std::string probe;
  Millis call_timeout{10'000};
};

// The class is not thread-safe.
class HttpCalls {
 public:
  // REQUIRES: the URL is valid. `clock` must outlive this object.
  HttpCalls(HttpEndpoint endpoint, const sys::Clock& clock);

  // Sends a request, whose target is relative to the configured URL. `*sent` is set to true if the
  // server may have processed it.
  //
  // Errors: those of HttpTransport, busy during a pause that the server requested, unauthorized
  // after a rejected login, and io_error if a credential file cannot be read. Nothing was sent in
  // these last three cases.
  Result<http::Reply> call(http::Call call, bool* sent = nullptr);

  // Reads the credential files and connects to the servers, but sends no request. A login could end
  // the session of the running adapter, and a request without one could count as a failed login.
  Result<void> test_access() const;

  // Runs `calls` so that all its requests together take at most one call timeout. A node that takes
  // over an unfinished operation waits only that long before it looks up the outcome. A request
  // that was sent later could apply the operation after that lookup, and cause a duplicate.
  template <class Calls>
  auto together(const Calls& calls) {
    until_ = clock_.monotonic() + endpoint_.call_timeout;
    auto result = calls();
    until_.reset();
    return result;
  }

  // Returns true if the latest response may have come from a gateway instead of the external
  // system.
  bool met_gateway() const { return met_gateway_; }

  const HttpEndpoint& endpoint() const { return endpoint_; }
  const sys::Clock& clock() const { return clock_; }

  // Resolves a link from the response to the request for `target`. Both `target` and the result are
  // relative to the configured URL. Errors: invalid_argument if the link points outside that URL.
  Result<std::string> path_of_link(std::string_view link, std::string_view target) const;

 private:
  // call() passes a request to attempt(), which adds the CSRF token. send_authorized() then adds
  // the credentials and the configured headers, and send() transmits the request.
  Result<http::Reply> send(const HttpUrl& server, http::Call call, bool* sent);
  Result<void> add_common_headers(http::Call& call) const;
  Result<void> add_credentials(http::Call& call) const;
  Result<http::Reply> send_authorized(http::Call call, bool* sent);
  Result<http::Reply> attempt(http::Call call, bool* sent);
  // Discards the current session and logs in. accept_login() takes the token and its lifetime from
  // the response.
  Result<void> log_in();
  Result<void> accept_login(const http::Reply& reply);
  void keep_cookies(const http::Headers& headers);
  // The first function recognizes a response that clearly reports an expired session, such as 401.
  // The second recognizes ambiguous responses, such as 403 or a redirect.
  bool has_lost_session(const http::Reply& reply) const;
  bool may_have_lost_session(const http::Reply& reply) const;

  const HttpEndpoint endpoint_;
  const HttpUrl url_;
  const sys::Clock& clock_;
  HttpTransport transport_;
  std::optional<MonotonicTime> until_;  // The shared deadline while together() is running.
  MonotonicTime paused_until_{};        // The end of the pause that the server requested.
  bool met_gateway_ = false;

  bool logged_in_ = false;
  // An ambiguous response, such as 403 or a redirect, may mean that the session has expired. If a
  // login did not change that response, such responses trigger no further login until this time.
  MonotonicTime trusted_until_{};
  std::string token_;
  // The time to log in again, shortly before the token expires.
  MonotonicTime renew_at_ = MonotonicTime::max();
  bool uses_csrf_ = false;
  std::string csrf_token_;
  std::map<std::string, std::string> cookies_;
  // A rejected login is not retried with the same secret until `refused_until_`, because repeated
  // failures lock accounts.
  std::string refused_;  // The secret that was rejected.
  MonotonicTime refused_until_{};
  // The error message of the rejected login.
  std::string refusal_;
};

// Adds the header unless the call has one of this name.
void add_header(http::Call& call, std::string_view name, std::string value);
// Calls add_header() for each header, after filling the template in its value. Errors:
// invalid_argument.
Result<void> add_headers(http::Call& call, const HttpHeaders& headers,
                         const Substitutions& fillings);
// Builds a read-only request. It is a GET, or a POST if `body` is not null. Errors: those of
// `fillings`.
Result<http::Call> query_call(std::string_view path, const json::Value& body,
                              const Substitutions& fillings, const HttpHeaders& headers = {});
std::string name_of(const http::Call& call);  // Returns a text such as "GET /orders".

// Returns the values for the placeholders in a template. The outbound operation `effect` supplies
// {key}, {type}, {subject} (its ordering key) and {/pointer} (a field of its document). `read` is
// the object that was fetched before the operation, and supplies {read/pointer}. Both arguments
// must outlive the result.
Substitutions fillings_of(const integration::Effect& effect, const json::Value* read = nullptr);

// A path template such as "/shipments/{key}" may use {key}, {type}, {subject} and {/pointer}.
Result<void> check_path_template(std::string_view text);

}  // namespace mainstay::adapters
