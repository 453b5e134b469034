// Sends an adapter's HTTP requests with libcurl, directly or through a forward proxy. An
// HttpTransport is not thread-safe.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "actors/adapters/common/settings.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"
#include "runtime/net/http/call.hpp"

namespace mainstay::remote {
class CurlHandle;
}

namespace mainstay::adapters {

// Returns whether a header's value has a character that RFC 9110, 5.5, forbids there.
bool has_control_character(std::string_view value);

struct HttpUrl {
  bool tls = false;
  config::Endpoint endpoint;
  std::string path;  // The base path, such as "" or "/api".
};
// Errors: invalid_argument.
Result<HttpUrl> parse_url(std::string_view text);
// Returns the part of an absolute URL after its host and port. That part may have any characters,
// because valid_target() encodes them later.
std::string_view target_in(std::string_view url);

// The files are read when they are needed, so they may be replaced while the adapter runs.
struct TransportOptions {
  // The only CAs to trust. If empty, the system's CAs are trusted.
  std::string authority_file = {};
  // The name of the setting for `authority_file`, for error messages.
  std::string authority_setting = {};
  std::string client_certificate = {};
  std::string client_key = {};
  // The URL of the proxy. If empty, no proxy is used, even if an environment variable names one.
  std::string proxy = {};
  std::string proxy_user = {};
  std::string proxy_password_file = {};
};

// Reads the settings for the CAs, the client certificate and the proxy. Relative paths are resolved
// against `directory`.
TransportOptions take_transport(Settings& settings, const std::string& directory,
                                std::string_view authority_setting);

// Returns the path in the setting `name`, resolved against `directory`. Returns "" if the setting
// is absent.
std::string take_file(Settings& settings, const std::string& directory, std::string_view name);

// Returns the password or token in a file, without a byte order mark or final line break.
Result<std::string> read_secret(const std::string& file);

// Returns the value of an Authorization header whose credentials are sent in Base64, such as
// authorization("Basic", "user:password").
std::string authorization(std::string_view scheme, std::string_view credentials);

// Percent-encodes the characters that are not allowed in a request target, such as spaces, double
// quotes, brackets and non-ASCII text. Existing percent-encoding is kept.
std::string valid_target(std::string_view target);

// Returns whether a body is an HTML page, such as a proxy's error page or a login form.
bool is_page(std::string_view body);

bool is_redirect(const http::Reply& reply);

// Returns a text such as "status 404". For a redirect, it adds the target but omits the query,
// which may contain a token.
std::string status_text(const http::Reply& reply);

// Returns the time in the response's Date header, which comes from the server's clock.
std::optional<WallTime> date_of(const http::Reply& reply);

class HttpTransport {
 public:
  explicit HttpTransport(TransportOptions options);
  ~HttpTransport();
  HttpTransport(const HttpTransport&) = delete;
  HttpTransport& operator=(const HttpTransport&) = delete;

  // Sends one request. Only a GET or a `repeatable` call can reach the server twice. Redirects are
  // not followed.
  //
  // The error unavailable means that the request was not sent. After deadline_exceeded or io_error,
  // the server may have processed it. Error messages omit the request target, because its query may
  // hold a token.
  Result<http::Reply> send(bool tls, const config::Endpoint& server, const http::Call& call,
                           Millis timeout);
  // Connects, with TLS if `tls` is set, and sends nothing to the server. The test ends at a proxy
  // that asks for a login. Errors: unavailable, and those of reading the proxy's password.
  Result<void> test_connection(bool tls, const config::Endpoint& server, Millis timeout) const;

 private:
  void set_tls() const;
  Result<void> set_proxy() const;
  Result<void> set_request(const http::Call& call);

  const TransportOptions options_;
  std::unique_ptr<remote::CurlHandle> curl_;
};

}  // namespace mainstay::adapters
