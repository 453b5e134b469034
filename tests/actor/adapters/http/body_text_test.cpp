#include "actors/adapters/http/body_text.hpp"

#include <gtest/gtest.h>

namespace mainstay::adapters {
namespace {

std::string read(const std::string& body, std::string_view type) {
  http::Headers headers;
  headers.add("Content-Type", type);
  return utf8_body(body, headers);
}

TEST(BodyText, OlderInterfacesNameTheirCharset) {
  EXPECT_EQ(read("{\"n\":\"\xb6\xa9\xb5\xa5\"}", "application/json; charset=GBK"),
            "{\"n\":\"\xe8\xae\xa2\xe5\x8d\x95\"}");
  EXPECT_EQ(read("\"M\xfcller\"", "text/json;charset=\"iso-8859-1\""), "\"M\xc3\xbcller\"");
  EXPECT_EQ(read("\xEF\xBB\xBF{}", "application/json"), "{}");
}

TEST(BodyText, TheCharsetAppliesToBytesThatAreValidUtf8) {
  EXPECT_EQ(read("\"\xd6\xbb\"", "application/json; charset=GBK"), "\"只\"");
}

TEST(BodyText, JsonIsUtf8DespiteTheOldDefaultOfHttp) {
  EXPECT_EQ(read("\"M\xc3\xbcller\"", "application/json;charset=ISO-8859-1"), "\"M\xc3\xbcller\"");
  EXPECT_EQ(read("\"M\xfcller\"", "application/json"), "\"M\xfcller\"") << "nobody knows";
  EXPECT_EQ(read("\"M\xfcller\"", "application/json; charset=klingon"), "\"M\xfcller\"");
}

}  // namespace
}  // namespace mainstay::adapters
