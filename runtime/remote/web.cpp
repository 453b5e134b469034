#include "runtime/remote/web.hpp"

#include <algorithm>
#include <utility>

#include "runtime/remote/curl_handle.hpp"

namespace mainstay::remote {

namespace {

Errc web_error(CURLcode code) {
  switch (code) {
    case CURLE_WRITE_ERROR:
      return Errc::too_large;
    case CURLE_OPERATION_TIMEDOUT:
      return Errc::deadline_exceeded;
    case CURLE_PEER_FAILED_VERIFICATION:
    case CURLE_SSL_CACERT_BADFILE:
      return Errc::unauthorized;
    case CURLE_URL_MALFORMAT:
    case CURLE_UNSUPPORTED_PROTOCOL:
      return Errc::invalid_argument;
    default:
      return Errc::unavailable;
  }
}

void use_proxy(const CurlHandle& handle, const std::string& proxy, const WebCall& call) {
  if (!proxy.empty()) {
    handle.set(CURLOPT_PROXY, proxy.c_str());
    handle.set(CURLOPT_NOPROXY, "");  // The setting takes precedence over the environment.
  }
  if (call.proxy_user.empty()) return;
  handle.set(CURLOPT_PROXYUSERNAME, call.proxy_user.c_str());
  handle.set(CURLOPT_PROXYPASSWORD, call.proxy_password.c_str());
}

}  // namespace

Web::Web(WebOptions options)
    : options_{std::move(options)}, handle_{std::make_unique<CurlHandle>()} {}

Web::~Web() = default;

Result<WebAnswer> Web::call(const WebCall& call) {
  CurlHandle& h = *handle_;
  h.reset();
  h.set(CURLOPT_URL, call.url.c_str());
  h.set(CURLOPT_PROTOCOLS_STR, "http,https");
  h.limit(options_.call_timeout, options_.more_for_a_mib,
          std::max(call.body.size(), call.answer_bytes_max));
  if (!options_.ca_file.empty()) h.set(CURLOPT_CAINFO, options_.ca_file.c_str());
  use_proxy(h, options_.proxy, call);
  if (call.method == "PUT") h.send(call.body);
  if (call.method == "HEAD") h.set(CURLOPT_NOBODY, 1L);
  h.set(CURLOPT_CUSTOMREQUEST, call.method.c_str());
  for (const std::string& header : call.headers) h.add(header);
  // Disables "Expect: 100-continue", which would cost a round trip for each file.
  h.add("Expect:");
  h.set(CURLOPT_HTTPHEADER, h.lines());
  h.receive(call.answer_bytes_max);
  const CurlHandle::Done done = h.perform();
  long status = 0;
  h.get(CURLINFO_HTTP_CONNECTCODE, &status);
  // A proxy's demand for a login is returned as status 407, both for a tunnel and for a plain
  // request.
  if (status == 407) return WebAnswer{407, ""};
  if (done.code != CURLE_OK)
    return fail(web_error(done.code),
                "cannot reach " + call.url.substr(0, call.url.find('?')) +
                    (options_.proxy.empty() ? "" : " through the proxy " + options_.proxy) + ": " +
                    done.why);
  h.get(CURLINFO_RESPONSE_CODE, &status);
  return WebAnswer{static_cast<int>(status), h.take_received()};
}

std::string Web::header(const char* name) const {
  return handle_->header(name);
}

}  // namespace mainstay::remote
