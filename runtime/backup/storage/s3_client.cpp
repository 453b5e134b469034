#include "runtime/backup/storage/s3_client.hpp"

#include <utility>

#include "runtime/backup/storage/s3_storage.hpp"
#include "runtime/base/ascii.hpp"
#include "runtime/base/limits.hpp"

namespace mainstay::backup {

namespace {

constexpr std::size_t s3_error_bytes_max = 64 * limits::kib;
constexpr int s3_redirects_max = 3;

}  // namespace

S3Client::S3Client(const StorageOptions& options, S3Address address, const sys::Clock& clock)
    : address_{std::move(address)},
      credentials_file_{options.credentials_file},
      profile_{options.profile},
      clock_{clock},
      web_{{options.ca_file, options.call_timeout, options.more_for_a_mib, options.proxy}},
      retries_{options.retry_for} {}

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
  auto credentials = read_s3_credentials(credentials_file_, profile_);
  // A missing credentials file must not be mistaken for a missing repository file, so a request for
  // a file reports it as `unauthorized`.
  if (!credentials)
    return fail(name.empty() ? credentials.error().code : Errc::unauthorized,
                credentials.error().message);
  request.path = address.path_of(name);
  request.headers["host"] = address.host;
  sign(request, *credentials, address.region, clock_.wall());
  remote::WebCall call;
  call.method = request.method;
  call.url = address.scheme + address.host + request.path;
  if (!request.query.empty()) call.url += "?" + request.query_text();
  for (const auto& [header, value] : request.headers)
    call.headers.emplace_back(header).append(": ").append(value);
  call.body = request.body;
  call.answer_bytes_max = body_bytes_max + s3_error_bytes_max;
  call.proxy_user = credentials->proxy_user;
  call.proxy_password = credentials->proxy_password;
  TRY_ASSIGN(remote::WebAnswer answer, web_.call(call));
  if (answer.status == 429 || answer.status >= 500) retries_.server_answered();
  const std::string seconds = web_.header("retry-after");
  if (is_whole_number(seconds) && seconds.size() < 6)
    retries_.pause_at_least(std::chrono::seconds{digits_at(seconds, 0, seconds.size())});
  return S3Response{answer.status, std::move(answer.body), web_.header("etag"),
                    web_.header("location"), web_.header("x-amz-bucket-region")};
}

}  // namespace mainstay::backup
