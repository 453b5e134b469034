#include "runtime/operations/backup/storage/s3_signature.hpp"

#include <gtest/gtest.h>

#include "runtime/base/percent.hpp"

namespace mainstay::backup {
namespace {

// The expected signature was computed with Python's hmac and hashlib, following the public
// specification. tests/system/s3 checks signatures against servers.
TEST(S3Signature, ProvesWhoAsksAndWhat) {
  S3Request request;
  request.method = "GET";
  request.path = "/" + percent_encode("a bucket");
  request.query = {{"prefix", "plant +/"}, {"delimiter", "/"}, {"list-type", "2"}};
  request.headers["host"] = "store.example:9000";
  const WallTime now{std::chrono::milliseconds{1'797'812'700'250}};
  sign(request, {"id", "secret", "token"}, "here-1", now);
  EXPECT_EQ(request.headers["authorization"],
            "AWS4-HMAC-SHA256 Credential=id/20261221/here-1/s3/aws4_request, "
            "SignedHeaders=host;x-amz-content-sha256;x-amz-date;x-amz-security-token, "
            "Signature=e722e16961b83b96827f784b28fb5582238fee1e3353b9bbb8dd751c7f6fc027");
}

TEST(S3Signature, EncodesWhatIsNoPartOfAName) {
  EXPECT_EQ(percent_encode("a/b c+ä~", "/"), "a/b%20c%2B%C3%A4~");
  EXPECT_EQ(percent_encode("a/b"), "a%2Fb");
}

}  // namespace
}  // namespace mainstay::backup
