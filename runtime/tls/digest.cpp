#include "runtime/tls/digest.hpp"

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>

#include "runtime/base/assert.hpp"

namespace mainstay::tls {

namespace {

std::string hex(const unsigned char* bytes, std::size_t size) {
  constexpr std::string_view digits = "0123456789abcdef";
  std::string text(2 * size, '0');
  for (std::size_t i = 0; i < size; ++i) {
    text[2 * i] = digits[bytes[i] >> 4];
    text[2 * i + 1] = digits[bytes[i] & 15];
  }
  return text;
}

}  // namespace

Result<void> check_digests() {
  unsigned char digest[EVP_MAX_MD_SIZE];
  const unsigned char key[32] = {};
  if (HMAC(EVP_sha256(), key, sizeof key, key, sizeof key, digest, nullptr) != nullptr) return {};
  return fail(Errc::invalid_argument,
              "this host's OpenSSL does not provide SHA-256. Install the providers that "
              "openssl.cnf names, or activate the provider 'default' there");
}

std::string sha256_hex(std::string_view text) {
  unsigned char digest[EVP_MAX_MD_SIZE];
  unsigned int size = 0;
  // With EVP_sha256(), OpenSSL would search its providers in each call.
  static const EVP_MD* const sha256 = EVP_MD_fetch(nullptr, "SHA256", nullptr);
  const int done = EVP_Digest(text.data(), text.size(), digest, &size, sha256, nullptr);
  ASSERT_MSG(done == 1 && size == 32, "SHA-256 is always there");
  return hex(digest, size);
}

std::string hmac_sha256_hex(std::string_view key, std::string_view text) {
  unsigned char digest[EVP_MAX_MD_SIZE];
  unsigned int size = 0;
  const unsigned char* done =
      HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()),
           reinterpret_cast<const unsigned char*>(text.data()), text.size(), digest, &size);
  ASSERT_MSG(done != nullptr && size == 32, "HMAC-SHA256 is always there");
  return hex(digest, size);
}

bool same_secret(std::string_view a, std::string_view b) {
  return a.size() == b.size() && CRYPTO_memcmp(a.data(), b.data(), a.size()) == 0;
}

}  // namespace mainstay::tls
