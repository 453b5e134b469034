#include "runtime/operations/backup/storage/s3_client.hpp"

#include <algorithm>
#include <utility>

#include "runtime/base/ascii.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/operations/backup/storage/s3_storage.hpp"

namespace mainstay::backup {

namespace {

constexpr std::size_t s3_error_bytes_max = 64 * limits::kib;
constexpr int s3_redirects_max = 3;
constexpr int proxy_login_required = 407;

}  // namespace

S3Client::S3Client(const StorageOptions& options, S3Address address, const sys::Clock& clock)
    : address_{std::move(address)}, options_{options}, clock_{clock}, retries_{options.retry_for} {}

Result<S3Response> S3Client::send(const S3Request& request, const std::string& name,
                                  std::size_t body_bytes_max, const std::string& what) {
  S3Address address = address_;
  for (int redirects = 0;; ++redirects) {
    TRY_ASSIGN(S3Response response, send_to(address, request, name, body_bytes_max));
    const bool is_wanted_range = response.status == 206 && request.headers.contains("range");
    if (is_wanted_range || is_s3_success(response)) return response;
    if (request.method == "DELETE" && is_missing_object(response)) return response;
    const int status = response.status;
    const bool can_follow = redirects < s3_redirects_max &&
                            (status == 301 || status == 302 || status == 307 || status == 308);
    auto moved = can_follow ? address.redirected(response.location, name) : std::nullopt;
    if (!moved) return Failure{s3_error(what, response)};
    address = *std::move(moved);
    if (!response.bucket_region.empty()) address.region = response.bucket_region;
  }
}

Result<S3Response> S3Client::send_to(const S3Address& address, S3Request request,
                                     const std::string& name, std::size_t body_bytes_max) {
  // The credentials are read for every request, because they may expire and be replaced.
  auto credentials = read_s3_credentials(options_.credentials_file, options_.profile);
  // Callers that request a file take `not_found` to mean that this file is missing from the
  // repository. For such requests, a missing credentials file is therefore reported as
  // `unauthorized`.
  if (!credentials)
    return fail(name.empty() ? credentials.error().code : Errc::unauthorized,
                credentials.error().message);
  request.path = address.path_of(name);
  request.headers["host"] = address.host;
  sign(request, *credentials, address.region, clock_.wall());
  std::string url = address.scheme + address.host + request.path;
  if (!request.query.empty()) url += "?" + request.query_text();
  TRY_ASSIGN(S3Response response,
             transfer(url, request, body_bytes_max + s3_error_bytes_max, *credentials));
  // Throttling or a server error proves that the address is right, so the full retry time applies.
  if (response.status == 429 || response.status >= 500) retries_.server_answered();
  const std::string seconds = curl_.header("retry-after");
  // Retry-After is honoured only as a number of seconds with at most five digits, not as a date.
  if (is_whole_number(seconds) && seconds.size() < 6)
    retries_.pause_at_least(std::chrono::seconds{digits_at(seconds, 0, seconds.size())});
  return response;
}

Result<S3Response> S3Client::transfer(const std::string& url, const S3Request& request,
                                      std::size_t response_bytes_max,
                                      const S3Credentials& credentials) {
  curl_.reset();
  curl_.set(CURLOPT_URL, url.c_str());
  curl_.set(CURLOPT_PROTOCOLS_STR, "http,https");
  curl_.limit(options_.call_timeout, options_.more_for_a_mib,
              std::max(request.body.size(), response_bytes_max));
  if (!options_.ca_file.empty()) curl_.set(CURLOPT_CAINFO, options_.ca_file.c_str());
  curl_.use_proxy(options_.proxy, credentials.proxy_user, credentials.proxy_password);
  if (request.method == "PUT") curl_.send(request.body);
  if (request.method == "HEAD") curl_.set(CURLOPT_NOBODY, 1L);
  curl_.set(CURLOPT_CUSTOMREQUEST, request.method.c_str());
  for (const auto& [name, value] : request.headers)
    curl_.add(std::string{name}.append(": ").append(value));
  // An empty value stops libcurl from sending "Expect: 100-continue", which would cost a round trip
  // for each file.
  curl_.add("Expect:");
  curl_.set(CURLOPT_HTTPHEADER, curl_.lines());
  curl_.receive(response_bytes_max);
  const remote::CurlHandle::Done done = curl_.perform();
  // A proxy that rejects a tunnel is reported in the same way as one that rejects a plain request.
  if (curl_.tunnel_status() == proxy_login_required)
    return S3Response{proxy_login_required, "", "", "", ""};
  if (done.code != CURLE_OK)
    return fail(done.errc(),
                "cannot reach " + url.substr(0, url.find('?')) +
                    (options_.proxy.empty() ? "" : " through the proxy " + options_.proxy) + ": " +
                    done.why);
  return S3Response{curl_.status(), curl_.take_received(), curl_.header("etag"),
                    curl_.header("location"), curl_.header("x-amz-bucket-region")};
}

}  // namespace mainstay::backup
