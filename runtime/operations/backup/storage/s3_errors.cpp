#include "runtime/operations/backup/storage/s3_errors.hpp"

#include <algorithm>
#include <array>
#include <string_view>

#include <pugixml.hpp>

#include "runtime/base/ascii.hpp"
#include "runtime/base/mutant.hpp"

namespace mainstay::backup {

namespace {

struct S3ErrorRule {
  std::string_view code;
  Errc kind;
  std::string_view advice = {};
};

constexpr std::string_view expired_advice =
    "The temporary credentials have expired. Write new ones to the credentials file "
    "('s3_credentials', --s3-credentials), which is read again for each request";
constexpr std::string_view virtual_host_advice =
    "Set s3_addressing = \"virtual\", or use --s3-addressing virtual";
constexpr std::string_view access_key_advice =
    "Check the access key in the credentials file ('s3_credentials', --s3-credentials), and the "
    "profile ('s3_profile', --s3-profile)";

// Rules for the S3 error codes whose meaning does not follow from the HTTP status.
constexpr std::array s3_error_rules = {
    S3ErrorRule{"SlowDown", Errc::unavailable},
    S3ErrorRule{"Throttling", Errc::unavailable},
    S3ErrorRule{"ThrottlingException", Errc::unavailable},
    S3ErrorRule{"RequestThrottled", Errc::unavailable},
    S3ErrorRule{"RequestLimitExceeded", Errc::unavailable},
    S3ErrorRule{"RequestTimeout", Errc::unavailable},
    S3ErrorRule{"IncompleteBody", Errc::unavailable},
    S3ErrorRule{"BadDigest", Errc::unavailable},
    S3ErrorRule{"XAmzContentSHA256Mismatch", Errc::unavailable},
    S3ErrorRule{"NotImplemented", Errc::unsupported},
    S3ErrorRule{"FileAlreadyExists", Errc::already_exists},
    S3ErrorRule{"FileImmutable", Errc::unauthorized},
    S3ErrorRule{"NoSuchBucket", Errc::not_found,
                "Create the bucket, or correct its name in the repository's s3:// address"},
    S3ErrorRule{"ExpiredToken", Errc::unauthorized, expired_advice},
    S3ErrorRule{"TokenRefreshRequired", Errc::unauthorized, expired_advice},
    S3ErrorRule{"SecurityTokenExpired", Errc::unauthorized, expired_advice},
    S3ErrorRule{"InvalidAccessKeyId", Errc::unauthorized, access_key_advice},
    S3ErrorRule{"SignatureDoesNotMatch", Errc::unauthorized, access_key_advice},
    S3ErrorRule{"PathStyleDomainForbidden", Errc::unauthorized, virtual_host_advice},
    S3ErrorRule{"SecondLevelDomainForbidden", Errc::unauthorized, virtual_host_advice},
    S3ErrorRule{"VirtualHostDomainRequired", Errc::unauthorized, virtual_host_advice},
    S3ErrorRule{
        "PublicEndpointForbidden", Errc::unauthorized,
        "Use an internal endpoint, or bind your own domain to the bucket. Set 's3_endpoint' to "
        "that domain and s3_addressing = \"domain\" (--s3-endpoint, --s3-addressing)"},
    S3ErrorRule{"RequestTimeTooSkewed", Errc::unauthorized,
                "Synchronize the clock of this machine"},
    S3ErrorRule{"InvalidObjectState", Errc::unauthorized,
                "The object is in an archive storage class. Restore the repository's objects from "
                "the archive (`aws s3api restore-object`), and then try again. Exclude the "
                "repository from lifecycle rules that archive objects"},
};

bool is_redirect(int status) {
  return status >= 300 && status < 400;
}

// Classifies a response whose S3 error `code` has no rule in s3_error_rules.
Errc kind_of_status(const S3Response& response, std::string_view code) {
  const int status = response.status;
  if (code.find("StorageFull") != code.npos || code.find("Quota") != code.npos || status == 507)
    return Errc::storage_full;
  // A load balancer without a backend returns status 404 with its own error page. That response
  // does not prove that the object is missing.
  if (status == 404)
    return code.empty() && !response.body.empty() ? Errc::unavailable : Errc::not_found;
  // Status 412 is the answer to a PUT with If-None-Match for an object that exists.
  if (status == 412) return Errc::already_exists;
  if (status == 416) return Errc::corrupt;  // The object ends before the requested range.
  if (status == 501) return Errc::unsupported;
  if (is_redirect(status)) return Errc::invalid_argument;
  // These responses are worth a retry: an error document with a success status, a timeout (408), a
  // concurrent write of the same object (409), throttling (429) and server errors.
  if (status < 300 || status == 408 || status == 409 || status == 429 || status >= 500)
    return Errc::unavailable;
  return Errc::unauthorized;
}

// Returns advice for a proxy that needs a login, or for a bucket that is in another region or at
// another endpoint. Returns "" for any other error.
std::string location_advice(const S3Response& response, const pugi::xml_node& error) {
  if (response.status == 407)
    return "The proxy requires a login. Set proxy_user and proxy_password in the credentials file "
           "('s3_credentials', --s3-credentials)";
  const bool is_moved = is_redirect(response.status);
  std::string region = error.child_value("Region");
  if (region.empty() && is_moved) region = response.bucket_region;
  std::string endpoint = error.child_value("Endpoint");
  if (endpoint.empty() && is_moved)
    endpoint = response.location.substr(0, response.location.find('?'));
  if (!is_moved && region.empty() && endpoint.empty()) return "";
  return "The bucket is " + (region.empty() ? "elsewhere" : "in the region " + region) +
         (endpoint.empty() ? "" : ", at " + endpoint) +
         ". Correct 's3_region' and 's3_endpoint' (--s3-region, --s3-endpoint)";
}

}  // namespace

bool is_s3_success(const S3Response& response) {
  if (response.status != 200 && response.status != 204) return false;
  if (MUTANT(s3_status_trusted_alone)) return true;
  if (!trimmed(response.body, " \t\r\n").starts_with('<')) return true;
  // Only the start of the body is parsed, because a listing is large. pugixml keeps the elements
  // that it read before the point of truncation.
  pugi::xml_document document;
  document.load_buffer(response.body.data(), std::min<std::size_t>(response.body.size(), 4096));
  return document.child("Error").empty();
}

bool is_missing_object(const S3Response& response) {
  pugi::xml_document document;
  document.load_buffer(response.body.data(), response.body.size());
  return std::string_view{document.child("Error").child_value("Code")} == "NoSuchKey";
}

Error s3_error(const std::string& what, const S3Response& response) {
  pugi::xml_document document;
  document.load_buffer(response.body.data(), response.body.size());
  const pugi::xml_node error = document.child("Error");
  const std::string code = error.child_value("Code");
  const auto* rule = std::find_if(s3_error_rules.begin(), s3_error_rules.end(),
                                  [&code](const S3ErrorRule& one) { return one.code == code; });
  const bool has_rule = rule != s3_error_rules.end();
  const std::string advice =
      has_rule ? std::string{rule->advice} : location_advice(response, error);
  const std::string words{trimmed(error.child_value("Message"), " .\r\n")};
  return {has_rule ? rule->kind : kind_of_status(response, code),
          what + ": status " + std::to_string(response.status) + (code.empty() ? "" : ", " + code) +
              (words.empty() ? "" : ": " + words) + (advice.empty() ? "" : ". " + advice)};
}

}  // namespace mainstay::backup
