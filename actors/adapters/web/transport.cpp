#include "actors/adapters/web/transport.hpp"

#include <algorithm>
#include <cstdlib>

#include "runtime/base/ascii.hpp"
#include "runtime/base/base64.hpp"
#include "runtime/base/config/values.hpp"
#include "runtime/base/hex.hpp"
#include "runtime/base/percent.hpp"
#include "runtime/net/http/gzip.hpp"
#include "runtime/net/remote/curl_handle.hpp"

namespace mainstay::adapters {

namespace {

constexpr std::size_t response_bytes_max = 64U << 20;
constexpr std::size_t header_fields_max = 1'000;
constexpr long idle_seconds_max = 4;  // Many servers close an idle connection after five seconds.
constexpr int proxy_login_required = 407;

// The state that libcurl's callbacks share during one request.
struct Progress {
  bool repeatable = false;
  bool sent = false;
  http::Headers headers = {};
};

// Runs when the connection, any proxy tunnel and TLS are ready, just before the request is written.
// libcurl calls it again if it decides to resend the request, and this callback aborts that resend
// unless the request is repeatable.
int before_request(void* data, char*, char*, int, int) {
  auto& progress = *static_cast<Progress*>(data);
  if (progress.sent && !progress.repeatable) return CURL_PREREQFUNC_ABORT;
  progress.sent = true;
  return CURL_PREREQFUNC_OK;
}

std::size_t on_header(char* text, std::size_t size, std::size_t count, void* data) {
  http::Headers& headers = static_cast<Progress*>(data)->headers;
  const std::string_view line{text, size * count};
  const std::size_t colon = line.find(':');
  if (line.starts_with("HTTP/"))
    // A status line starts another response. The headers so far came from a proxy or an interim
    // response.
    headers = {};
  else if (colon != std::string_view::npos)
    headers.add(line.substr(0, colon), trimmed(line.substr(colon + 1), " \t\r\n"));
  // Returning 0 makes libcurl abort the transfer.
  return headers.size() > header_fields_max ? 0 : line.size();
}

std::string advice_for(CURLcode code, const TransportOptions& options) {
  if (code == CURLE_PEER_FAILED_VERIFICATION || code == CURLE_SSL_CACERT_BADFILE)
    return ". The server is not trusted. Check the host name, and set '" +
           options.authority_setting + "' to a PEM file with the server's CA certificate";
  if (code == CURLE_SSL_CERTPROBLEM)
    return ". Check that 'client_certificate' and 'client_key' name matching PEM files, and that "
           "the key has no passphrase";
  return {};
}

std::string proxy_login_text(const TransportOptions& options) {
  return "the proxy " + options.proxy +
         " requires a valid login. Check 'proxy_user' and 'proxy_password_file'";
}

Failure too_large(const std::string& server) {
  return fail(Errc::io_error, "the response from " + server + " is larger than " +
                                  std::to_string(response_bytes_max >> 20) + " MiB");
}

Failure transfer_failure(const remote::CurlHandle::Done& done, bool sent, const std::string& server,
                         const TransportOptions& options) {
  if (!sent)
    return fail(Errc::unavailable,
                server + " cannot be reached" +
                    (options.proxy.empty() ? "" : " through the proxy " + options.proxy) + ": " +
                    done.why + advice_for(done.code, options));
  // libcurl reports a write error when the response exceeds the limit set with receive().
  if (done.code == CURLE_WRITE_ERROR) return too_large(server);
  if (done.code == CURLE_OPERATION_TIMEDOUT)
    return fail(Errc::deadline_exceeded, server + " did not respond in time");
  return fail(Errc::io_error, "the connection to " + server + " was lost: " + done.why);
}

// Decompresses the body if necessary. Some servers compress a response although the request did not
// ask for compression.
Result<http::Reply> unpacked(http::Reply reply, const std::string& server) {
  if (reply.body.empty() || !http::is_packed(reply.headers)) return reply;
  auto body = http::unpack(reply.body, response_bytes_max);
  if (!body && body.error().code == Errc::too_large) return too_large(server);
  if (!body) return fail(Errc::io_error, server + ": " + body.error().message);
  reply.body = *std::move(body);
  return reply;
}

}  // namespace

bool has_control_character(std::string_view value) {
  return std::ranges::any_of(value,
                             [](unsigned char c) { return (c < 0x20 && c != '\t') || c == 0x7F; });
}

std::string authorization(std::string_view scheme, std::string_view credentials) {
  return std::string{scheme} + " " + base64(credentials);
}

std::string valid_target(std::string_view target) {
  std::string valid;
  for (std::size_t at = 0; at < target.size(); ++at) {
    const bool is_escape = target[at] == '%' && at + 2 < target.size() &&
                           bytes_of_hex(target.substr(at + 1, 2)).has_value();
    valid += is_escape ? "%" : percent_encode(target.substr(at, 1), "!$&'()*+,;=:@/?");
  }
  return valid;
}

HttpTransport::HttpTransport(TransportOptions options)
    : options_{std::move(options)}, curl_{std::make_unique<remote::CurlHandle>()} {}

HttpTransport::~HttpTransport() = default;

void HttpTransport::set_tls() const {
  curl_->set(CURLOPT_SSLVERSION, static_cast<long>(CURL_SSLVERSION_TLSv1_2));
  if (!options_.authority_file.empty()) {
    curl_->set(CURLOPT_CAINFO, options_.authority_file.c_str());
    curl_->set(CURLOPT_CAPATH, static_cast<const char*>(nullptr));
  } else {
    // OpenSSL locates the system's CAs through these variables, but libcurl does not read them.
    if (const char* file = std::getenv("SSL_CERT_FILE")) curl_->set(CURLOPT_CAINFO, file);
    if (const char* folder = std::getenv("SSL_CERT_DIR")) curl_->set(CURLOPT_CAPATH, folder);
  }
  if (options_.client_certificate.empty()) return;
  curl_->set(CURLOPT_SSLCERT, options_.client_certificate.c_str());
  if (!options_.client_key.empty()) curl_->set(CURLOPT_SSLKEY, options_.client_key.c_str());
  curl_->set(CURLOPT_KEYPASSWD, "");  // Otherwise OpenSSL would prompt on the terminal.
}

// Configures the proxy and its login. The proxy is first set to "", which keeps libcurl from taking
// a proxy from environment variables. The configured proxy, if any, then replaces it.
Result<void> HttpTransport::set_proxy() const {
  std::string password;
  if (!options_.proxy_user.empty()) {
    auto secret = read_secret(options_.proxy_password_file);
    if (!secret) return fail(Errc::unavailable, secret.error().message);
    password = *std::move(secret);
  }
  curl_->set(CURLOPT_PROXY, "");
  curl_->use_proxy(options_.proxy, options_.proxy_user, password);
  return {};
}

Result<void> HttpTransport::set_request(const http::Call& call) {
  bool has_type = false;
  for (const auto& [name, value] : call.headers) {
    if (has_control_character(value))
      return fail(Errc::unavailable, "the request was not sent, because the value of the header " +
                                         name +
                                         " contains a line break or another control character");
    has_type = has_type || lower(name) == "content-type";
    // libcurl's syntax for a header with an empty value is "Name;".
    curl_->add(std::string{name}.append(value.empty() ? ";" : ": ").append(value));
  }
  // A name without a value removes a header that libcurl would add.
  if (!has_type) curl_->add("Content-Type:");
  curl_->add("Expect:");
  curl_->set(CURLOPT_HTTPHEADER, curl_->lines());
  curl_->set(CURLOPT_USERAGENT, "Mainstay");
  if (call.method == http::Method::get) return {};
  curl_->set(CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(call.body.size()));
  curl_->set(CURLOPT_POSTFIELDS, call.body.empty() ? "" : call.body.view().data());
  curl_->set(CURLOPT_CUSTOMREQUEST, std::string{to_string(call.method)}.c_str());
  return {};
}

Result<http::Reply> HttpTransport::send(bool tls, const config::Endpoint& server,
                                        const http::Call& call, Millis timeout) {
  const std::string name = to_string(server);
  // Without a slash after the port, a target such as "@host/" would choose another server.
  const std::string url = (tls ? "https://" : "http://") + name +
                          (call.target.starts_with('/') ? "" : "/") + valid_target(call.target);
  Progress progress{.repeatable = call.repeatable || call.method == http::Method::get};
  curl_->reset();
  curl_->set(CURLOPT_URL, url.c_str());
  curl_->set(CURLOPT_PATH_AS_IS, 1L);
  curl_->set(CURLOPT_HTTP_VERSION, static_cast<long>(CURL_HTTP_VERSION_1_1));
  // libcurl resends a request when a reused connection closes before the first byte of a response.
  // A request that must not be repeated therefore gets a fresh connection.
  curl_->set(CURLOPT_FRESH_CONNECT, progress.repeatable ? 0L : 1L);
  curl_->set(CURLOPT_MAXCONNECTS, 2L);
  curl_->set(CURLOPT_MAXAGE_CONN, idle_seconds_max);
  curl_->set(CURLOPT_PREREQFUNCTION, &before_request);
  curl_->set(CURLOPT_PREREQDATA, static_cast<void*>(&progress));
  curl_->set(CURLOPT_HEADERFUNCTION, &on_header);
  curl_->set(CURLOPT_HEADERDATA, static_cast<void*>(&progress));
  curl_->limit(std::max(timeout, Millis{1}), Millis{0}, 0);
  curl_->receive(response_bytes_max);
  set_tls();
  TRY(set_proxy());
  TRY(set_request(call));
  const remote::CurlHandle::Done done = curl_->perform();
  const int status = curl_->status();
  const int tunnel_status = curl_->tunnel_status();
  curl_->reset();  // The handle must not keep pointers to this call.
  // With TLS, the proxy answers the CONNECT request for the tunnel. Without TLS, it answers the
  // request itself.
  if (!options_.proxy.empty() && (tls ? tunnel_status : status) == proxy_login_required)
    return fail(Errc::unavailable, proxy_login_text(options_));
  if (done.code != CURLE_OK) return transfer_failure(done, progress.sent, name, options_);
  return unpacked({status, std::move(progress.headers), curl_->take_received()}, name);
}

Result<void> HttpTransport::test_connection(bool tls, const config::Endpoint& server,
                                            Millis timeout) const {
  const std::string name = to_string(server);
  const std::string url = (tls ? "https://" : "http://") + name;
  curl_->reset();
  curl_->set(CURLOPT_URL, url.c_str());
  curl_->set(CURLOPT_CONNECT_ONLY, 1L);
  curl_->set(CURLOPT_SSL_ENABLE_ALPN, 0L);  // The server may speak another protocol than HTTP.
  curl_->limit(timeout, Millis{0}, 0);
  set_tls();
  const bool has_proxy_login = !options_.proxy_user.empty();
  if (has_proxy_login) TRY(read_secret(options_.proxy_password_file));
  curl_->set(CURLOPT_PROXY, "");
  curl_->use_proxy(options_.proxy);
  const remote::CurlHandle::Done done = curl_->perform();
  if (curl_->tunnel_status() == proxy_login_required)
    return has_proxy_login ? Result<void>{} : fail(Errc::unavailable, proxy_login_text(options_));
  if (done.code != CURLE_OK) return transfer_failure(done, false, name, options_);
  return {};
}

}  // namespace mainstay::adapters
