#include "runtime/operations/backup/storage/s3_errors.hpp"

#include <gmock/gmock.h>

namespace mainstay::backup {
namespace {

S3Response error_response(int status, const std::string& code, const std::string& more = "") {
  return {status, "<?xml version=\"1.0\"?>\n<Error><Code>" + code + "</Code>" + more + "</Error>"};
}

TEST(S3Errors, AnErrorDocumentIsNoSuccessWhateverTheStatus) {
  EXPECT_TRUE(is_s3_success({200, ""}));
  EXPECT_TRUE(is_s3_success({204, ""}));
  EXPECT_TRUE(is_s3_success({200, "<ListBucketResult><Key>Error</Key></ListBucketResult>"}));
  EXPECT_FALSE(is_s3_success({206, "a part"}));
  EXPECT_FALSE(is_s3_success(error_response(200, "InternalError")));
  EXPECT_FALSE(is_s3_success(error_response(200, "InternalError", std::string(10'000, ' '))));
}

TEST(S3Errors, TemporaryFailuresAreUnavailable) {
  for (const S3Response& response :
       {error_response(503, "SlowDown"), error_response(200, "InternalError"),
        error_response(400, "RequestTimeout"), error_response(400, "BadDigest"),
        error_response(409, "ConditionalRequestConflict"), S3Response{429, ""}, S3Response{502, ""},
        S3Response{404, "404 page not found"}})
    EXPECT_EQ(s3_error("", response).code, Errc::unavailable) << response.body;
}

TEST(S3Errors, LastingFailuresHaveTheirOwnKind) {
  EXPECT_EQ(s3_error("", error_response(404, "NoSuchKey")).code, Errc::not_found);
  EXPECT_TRUE(is_missing_object(error_response(404, "NoSuchKey")));
  EXPECT_FALSE(is_missing_object(error_response(404, "NoSuchBucket")));
  EXPECT_EQ(s3_error("", error_response(403, "AccessDenied")).code, Errc::unauthorized);
  EXPECT_EQ(s3_error("", error_response(400, "NotImplemented")).code, Errc::unsupported);
  EXPECT_EQ(s3_error("", error_response(403, "QuotaExceeded")).code, Errc::storage_full);
}

TEST(S3Errors, MessagesSayWhatToDo) {
  using ::testing::HasSubstr;
  const auto text = [](const S3Response& response) { return s3_error("no", response).message; };
  EXPECT_THAT(text(error_response(400, "ExpiredToken")), HasSubstr("Write new ones"));
  EXPECT_THAT(text(error_response(403, "InvalidObjectState")), HasSubstr("restore-object"));
  for (const char* code :
       {"PathStyleDomainForbidden", "VirtualHostDomainRequired", "PublicEndpointForbidden"})
    EXPECT_THAT(text(error_response(403, code)), HasSubstr("s3_addressing")) << code;
  EXPECT_THAT(text(error_response(301, "PermanentRedirect", "<Endpoint>b.example</Endpoint>")),
              HasSubstr("at b.example. Correct 's3_region'"));
  EXPECT_THAT(text(error_response(400, "AuthorizationHeaderMalformed", "<Region>far-1</Region>")),
              HasSubstr("in the region far-1"));
}

}  // namespace
}  // namespace mainstay::backup
