#include "runtime/operations/backup/format/crypto.hpp"

#include <gtest/gtest.h>

#include "tests/unit/operations/backup/hex.hpp"

namespace mainstay::backup::crypto {
namespace {

// The test vectors are from RFC 7748, section 6.1.
TEST(Crypto, SharesASecret) {
  const std::string alice =
      of_hex("77076d0a7318a57d3c16c17251b26645df4c2f87ebc0992ab177fba51db92c2a");
  const std::string bob =
      of_hex("5dab087e624a8a4b79e17f8b83800ee66f3bb1292618b6fd1c2f8b27ff88e0eb");
  const std::string shared =
      of_hex("4a5d9d5ba4ce2de1728e3bf480350f25e07e21c947d19e3376f09b3c1e161742");
  EXPECT_EQ(x25519_point(alice),
            of_hex("8520f0098930a754748b7ddcb43ef75a0dbf3a0d26381af4eba4a98eaa9b4e6a"));
  EXPECT_EQ(x25519(alice, x25519_point(bob)), shared);
  EXPECT_EQ(x25519(bob, x25519_point(alice)), shared);
  EXPECT_EQ(x25519(alice, std::string(key_bytes, '\0')), std::nullopt);
}

// The test vector is from RFC 5869, appendix A.1.
TEST(Crypto, DerivesKeys) {
  EXPECT_EQ(hkdf_sha256(std::string(22, '\x0b'), of_hex("000102030405060708090a0b0c"),
                        of_hex("f0f1f2f3f4f5f6f7f8f9")),
            of_hex("3cb25f25faacd57a90434f64d0362f2a2d2d0a90cf1a5a4c5db02d56ecc4c5bf"));
}

TEST(Crypto, OpensOnlyWhatWasSealed) {
  const std::string key = random_bytes(key_bytes);
  const std::string nonce(nonce_bytes, '\x07');
  for (const std::string text : {"", "a", "several words"}) {
    const std::string sealed = seal(key, nonce, text);
    ASSERT_EQ(sealed.size(), text.size() + tag_bytes);
    EXPECT_EQ(unseal(key, nonce, sealed), text);
    EXPECT_EQ(unseal(random_bytes(key_bytes), nonce, sealed), std::nullopt);
    EXPECT_EQ(unseal(key, std::string(nonce_bytes, '\x08'), sealed), std::nullopt);
    EXPECT_EQ(unseal(key, nonce, sealed + "x"), std::nullopt);
    for (std::size_t i = 0; i < sealed.size(); ++i) {
      std::string changed = sealed;
      changed[i] ^= 1;
      EXPECT_EQ(unseal(key, nonce, changed), std::nullopt);
      EXPECT_EQ(unseal(key, nonce, sealed.substr(0, i)), std::nullopt);
    }
  }
}

}  // namespace
}  // namespace mainstay::backup::crypto
