#include "runtime/base/base64.hpp"

#include <gtest/gtest.h>

namespace mainstay {
namespace {

// The test vectors are from RFC 4648, section 10.
TEST(Base64, GoesBothWays) {
  for (const auto& [bytes, text] : {std::pair{"", ""},
                                    {"f", "Zg=="},
                                    {"fo", "Zm8="},
                                    {"foo", "Zm9v"},
                                    {"foob", "Zm9vYg=="},
                                    {"foobar", "Zm9vYmFy"},
                                    {"\xff\xfe", "//4="}}) {
    EXPECT_EQ(base64(bytes), text);
    EXPECT_EQ(bytes_of_base64(text), bytes);
  }
}

TEST(Base64, UsesTheUrlAlphabetWithoutPadding) {
  EXPECT_EQ(base64_url("\xfb\xff"), "-_8");
  EXPECT_EQ(bytes_of_base64_url("-_8"), "\xfb\xff");
  EXPECT_EQ(bytes_of_base64_url("Zm9v.Zm9v"), "foo");
}

}  // namespace
}  // namespace mainstay
