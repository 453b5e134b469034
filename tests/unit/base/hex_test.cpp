#include "runtime/base/hex.hpp"

#include <gtest/gtest.h>

namespace mainstay {
namespace {

TEST(Hex, WritesLowerCaseAndReadsEitherCase) {
  const std::string bytes{"\x00\x7f\x80\xff", 4};
  EXPECT_EQ(hex(bytes), "007f80ff");
  EXPECT_EQ(bytes_of_hex("007F80ff"), bytes);
  EXPECT_EQ(bytes_of_hex(""), "");
}

TEST(Hex, RejectsOtherText) {
  for (const char* text : {"0", "0g", "0x00", " 00 "}) EXPECT_FALSE(bytes_of_hex(text)) << text;
}

}  // namespace
}  // namespace mainstay
