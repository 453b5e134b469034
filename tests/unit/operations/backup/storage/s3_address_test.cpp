#include "runtime/operations/backup/storage/s3_address.hpp"

#include <gmock/gmock.h>

namespace mainstay::backup {
namespace {

StorageOptions bucket_at(const std::string& endpoint, const std::string& addressing = "") {
  StorageOptions options{"s3://plant/a b/"};
  options.endpoint = endpoint;
  options.region = "eu-central-1";
  options.addressing = addressing;
  options.credentials_file = "file";
  return options;
}

std::string url_of(const S3Address& address) {
  return address.scheme + address.host + address.path_of("f");
}

// Returns the URL of the file "f", or the error message.
std::string url_of(const StorageOptions& options) {
  const auto address = S3Address::of(options);
  return address ? url_of(*address) : address.error().message;
}

TEST(S3Address, TheBucketIsInThePathByDefault) {
  EXPECT_EQ(url_of(bucket_at("")), "https://s3.eu-central-1.amazonaws.com/plant/a%20b/f");
  EXPECT_EQ(url_of(bucket_at("https://s3.example:443/")), "https://s3.example/plant/a%20b/f");
  StorageOptions china = bucket_at("");
  china.region = "cn-north-1";
  EXPECT_EQ(url_of(china), "https://s3.cn-north-1.amazonaws.com.cn/plant/a%20b/f");
}

TEST(S3Address, TheBucketIsInTheHostNameOnRequestOrWhereRequired) {
  EXPECT_EQ(url_of(bucket_at("http://s3.example:9000", "virtual")),
            "http://plant.s3.example:9000/a%20b/f");
  for (const std::string host : {"oss-cn-hangzhou.aliyuncs.com", "cos.ap-guangzhou.myqcloud.com",
                                 "obs.cn-north-4.myhuaweicloud.com"}) {
    const std::string expected = "https://plant." + host + "/a%20b/f";
    EXPECT_EQ(url_of(bucket_at("https://" + host)), expected);
    EXPECT_EQ(url_of(bucket_at("https://plant." + host)), expected);
    EXPECT_EQ(S3Address::of(bucket_at("https://" + host, "path"))->bucket_path, "/plant");
  }
  EXPECT_EQ(S3Address::of(bucket_at("", "virtual"))->path_of(""), "/");
}

TEST(S3Address, TheBucketsOwnDomainNeedsNoBucketName) {
  EXPECT_EQ(url_of(bucket_at("https://backups.example", "domain")),
            "https://backups.example/a%20b/f");
}

TEST(S3Address, MistakesNameTheSettingAndNoPassword) {
  using ::testing::HasSubstr;
  EXPECT_THAT(url_of(bucket_at("", "dns")), HasSubstr("s3_addressing"));
  EXPECT_THAT(url_of(bucket_at("http://127.0.0.1:9000", "virtual")), HasSubstr("IP address"));
  StorageOptions proxied = bucket_at("");
  proxied.proxy = "http://user:secret@proxy";
  EXPECT_THAT(url_of(proxied), AllOf(HasSubstr("s3_proxy"), Not(HasSubstr("secret"))));
  EXPECT_THAT(url_of(bucket_at("https://user:secret@host")),
              AllOf(HasSubstr("s3_endpoint"), Not(HasSubstr("secret"))));
}

TEST(S3Address, ARedirectMustLeadToTheSameObjectAndKeepTls) {
  const S3Address address = S3Address::of(bucket_at("https://s3.example")).value();
  for (const std::string to : {"https://other/plant/a%20b/f", "https://plant.other/a%20b/f"})
    EXPECT_EQ(url_of(address.redirected(to + "?x=y", "f").value()), to);
  for (const char* to : {"", "http://other/plant/a%20b/f", "https://login/", "https://x/a%20b/f"})
    EXPECT_FALSE(address.redirected(to, "f")) << to;
  EXPECT_FALSE(address.redirected("https://login/", ""));
}

}  // namespace
}  // namespace mainstay::backup
