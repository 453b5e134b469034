#include "runtime/operations/backup/format/codings.hpp"

#include <gtest/gtest.h>

#include "tests/unit/operations/backup/hex.hpp"

namespace mainstay::backup {
namespace {

// The test vectors are from RFC 4648, section 10.
TEST(Base64, IsTheUsualOneWithoutItsEnd) {
  const std::pair<const char*, const char*> examples[] = {
      {"", ""},           {"f", "Zg"},          {"fo", "Zm8"},         {"foo", "Zm9v"},
      {"foob", "Zm9vYg"}, {"fooba", "Zm9vYmE"}, {"foobar", "Zm9vYmFy"}};
  for (const auto& [bytes, text] : examples) {
    EXPECT_EQ(base64(bytes), text);
    EXPECT_EQ(bytes_of_base64(text), bytes);
  }
}

TEST(Base64, HasOneTextForGivenBytes) {
  for (const char* text :
       {"Z", "Zh", "Zg==", "Zm9", "Zm9vY", " Zm9v", "Zm9v ", "Zm9v\n", "Zm-v", "Zm\nv"})
    EXPECT_EQ(bytes_of_base64(text), std::nullopt) << text;
}

// The test vectors are the valid strings of BIP 173 that encode a whole number of bytes.
TEST(Bech32, IsThatOfTheProposal) {
  const std::string bytes = of_hex("00443214c74254b635cf84653a56d7c675be77df");
  EXPECT_EQ(bech32("a", ""), "a12uel5l");
  EXPECT_EQ(bech32("abcdef", bytes), "abcdef1qpzry9x8gf2tvdw0s3jn54khce6mua7lmqqqxw");
  EXPECT_EQ(bytes_of_bech32("abcdef", "abcdef1qpzry9x8gf2tvdw0s3jn54khce6mua7lmqqqxw"), bytes);
  EXPECT_EQ(bytes_of_bech32("abcdef", "ABCDEF1QPZRY9X8GF2TVDW0S3JN54KHCE6MUA7LMQQQXW"), bytes);
  EXPECT_EQ(bytes_of_bech32("a", "A12UEL5L"), "");
}

TEST(Bech32, FindsMistypedCharacters) {
  const std::string text = bech32("age", std::string(32, '\x2a'));
  for (std::size_t i = 0; i < text.size(); ++i)
    for (const char other : {'q', 'p', 'b', '1', 'Q', ' '}) {
      std::string mistyped = text;
      mistyped[i] = other;
      if (mistyped == text) continue;
      EXPECT_EQ(bytes_of_bech32("age", mistyped), std::nullopt) << mistyped;
      EXPECT_EQ(bytes_of_bech32("age", text.substr(0, i)), std::nullopt) << text.substr(0, i);
    }
  EXPECT_EQ(bytes_of_bech32("ag", text), std::nullopt);
  EXPECT_EQ(bytes_of_bech32("age", text + "q"), std::nullopt);
}

}  // namespace
}  // namespace mainstay::backup
