#include "runtime/integration/mapping/names.hpp"

#include <gtest/gtest.h>
#include <rapidcheck.h>

#include "runtime/base/limits.hpp"

namespace mainstay::integration {
namespace {

TEST(KeyPart, EscapesWhatKeysCannotHold) {
  EXPECT_EQ(key_part("SO-1"), "SO-1");
  EXPECT_EQ(key_part("a/b%c\n"), "a%2Fb%25c%0A");
  EXPECT_EQ(key_part("Größe 5 €"), "Größe 5 €");
  EXPECT_EQ(key_part("\xc2\x85"), "%C2%85") << "a control character of Latin 1";
  EXPECT_EQ(key_part("\xff\xc3"), "%FF%C3") << "no UTF-8";
  EXPECT_EQ(key_part("\xed\xa0\x80"), "%ED%A0%80") << "a surrogate";
  EXPECT_EQ(key_part(""), "");
}

TEST(KeyPart, LongOnesEndInAHash) {
  const std::string a(500, 'a');
  EXPECT_EQ(key_part(a).size(), limits::key_part_bytes_max);
  EXPECT_NE(key_part(a), key_part(a + "b"));
  EXPECT_EQ(key_part(a), key_part(a));
  std::string euros;
  for (int i = 0; i < 100; ++i) euros += "€";
  EXPECT_LE(key_part(euros).size(), limits::key_part_bytes_max);
  EXPECT_EQ(key_part(key_part(euros)).find("%E2"), std::string::npos) << "no character is cut";
  for (std::size_t shift = 0; shift < 3; ++shift) {
    const std::string part = key_part(std::string(shift, 'a') + std::string(100, '/'));
    const std::string kept = part.substr(0, part.find("%~"));
    EXPECT_EQ((kept.size() - shift) % 3, 0U) << "no escape is cut: " << part;
  }
}

TEST(KeyPart, DifferentTextsHaveDifferentParts) {
  EXPECT_TRUE(rc::check([](const std::string& a, const std::string& b) {
    RC_ASSERT((a == b) == (key_part(a) == key_part(b)));
    RC_ASSERT(key_part(a).find('/') == std::string::npos);
  }));
  // Text that resembles an escape sequence is itself escaped.
  EXPECT_NE(key_part("%2F"), key_part("/"));
}

}  // namespace
}  // namespace mainstay::integration
