#include "runtime/operations/backup/storage/s3_signature.hpp"

#include <fmt/format.h>

#include "runtime/base/percent.hpp"
#include "runtime/net/tls/digest.hpp"
#include "runtime/operations/backup/format/short_time.hpp"

namespace mainstay::backup {

namespace {

constexpr std::string_view algorithm = "AWS4-HMAC-SHA256";

std::string signing_key(const std::string& secret, const std::string& day,
                        const std::string& region) {
  std::string key = "AWS4" + secret;
  for (const std::string& part : {day, region, std::string{"s3"}, std::string{"aws4_request"}})
    key = tls::hmac_sha256(key, part);
  return key;
}

}  // namespace

std::string S3Request::query_text() const {
  std::string text;
  for (const auto& [name, value] : query)
    text += (text.empty() ? "" : "&") + percent_encode(name) + "=" + percent_encode(value);
  return text;
}

void sign(S3Request& request, const S3Credentials& credentials, const std::string& region,
          WallTime now) {
  const std::string time = short_time(now);
  const std::string day = time.substr(0, 8);
  const std::string content_hash = tls::sha256_hex(request.body);
  request.headers["x-amz-date"] = time;
  request.headers["x-amz-content-sha256"] = content_hash;
  if (!credentials.session_token.empty())
    request.headers["x-amz-security-token"] = credentials.session_token;
  std::string lines;
  std::string names;
  for (const auto& [name, value] : request.headers) {
    lines.append(name).append(":").append(value).append("\n");
    names += (names.empty() ? "" : ";") + name;
  }
  const std::string canonical = fmt::format("{}\n{}\n{}\n{}\n{}\n{}", request.method, request.path,
                                            request.query_text(), lines, names, content_hash);
  const std::string scope = day + "/" + region + "/s3/aws4_request";
  const std::string to_sign =
      fmt::format("{}\n{}\n{}\n{}", algorithm, time, scope, tls::sha256_hex(canonical));
  const std::string signature =
      tls::hmac_sha256_hex(signing_key(credentials.secret, day, region), to_sign);
  request.headers["authorization"] =
      fmt::format("{} Credential={}/{}, SignedHeaders={}, Signature={}", algorithm,
                  credentials.key_id, scope, names, signature);
}

}  // namespace mainstay::backup
