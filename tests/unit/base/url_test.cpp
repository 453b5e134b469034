#include "runtime/base/url.hpp"

#include <gtest/gtest.h>

namespace mainstay {
namespace {

TEST(SplitUrl, KeepsThePathAndTheQueryAsWritten) {
  const UrlParts url =
      split_url("HTTPS://Erp.example:8443/a/../b%2fc d/é?$f=x eq 'é'&y=%2f").value();
  EXPECT_TRUE(url.is_https());
  EXPECT_EQ(url.authority(), "Erp.example:8443");
  EXPECT_EQ(url.path, "/a/../b%2fc d/é");
  EXPECT_EQ(url.query, "$f=x eq 'é'&y=%2f");
  EXPECT_FALSE(url.has_credentials || url.has_fragment);
}

TEST(SplitUrl, KnowsTheDefaultPorts) {
  EXPECT_EQ(split_url("http://[::1]").value().address(), "[::1]:80");
  EXPECT_EQ(split_url("sftp://host").value().address(), "host:22");
  EXPECT_EQ(split_url("https://host:443").value().authority(), "host");
  EXPECT_EQ(split_url("s3://bucket").value().path, "/");
}

TEST(SplitUrl, ReportsCredentialsAndFragments) {
  for (const char* text : {"http://user@host", "http://:secret@host", "http://@host"})
    EXPECT_TRUE(split_url(text).value().has_credentials) << text;
  EXPECT_FALSE(split_url("http://host/a@b").value().has_credentials);
  EXPECT_TRUE(split_url("http://host/#").value().has_fragment);
}

TEST(SplitUrl, RejectsInvalidUrls) {
  for (const char* text : {"", "host:80", "//host", "http:/host", "http:///path", "http://",
                           "http://host:65536", "http://host:x", "http://a b", "http://host/\n"})
    EXPECT_FALSE(split_url(text)) << text;
  EXPECT_FALSE(split_url(std::string_view{"http://a\0b", 10}));
}

}  // namespace
}  // namespace mainstay
