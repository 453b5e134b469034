#include "runtime/net/tls/digest.hpp"

#include <openssl/crypto.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>

#include "runtime/base/assert.hpp"
#include "runtime/base/hex.hpp"

namespace mainstay::tls {

namespace {

// Returns the output of an OpenSSL call, or "" if the call failed.
std::string digest_bytes(bool is_done, const unsigned char* digest, unsigned int size) {
  if (is_done) return {reinterpret_cast<const char*>(digest), size};
  ERR_clear_error();
  return {};
}

std::string digest_with(const EVP_MD* kind, std::string_view text) {
  unsigned char digest[EVP_MAX_MD_SIZE] = {};
  unsigned int size = 0;
  const bool is_done = EVP_Digest(text.data(), text.size(), digest, &size, kind, nullptr) == 1;
  return digest_bytes(is_done, digest, size);
}

std::string hmac_with(const EVP_MD* kind, std::string_view key, std::string_view text) {
  unsigned char digest[EVP_MAX_MD_SIZE] = {};
  unsigned int size = 0;
  const auto* bytes = reinterpret_cast<const unsigned char*>(text.data());
  const bool is_done = HMAC(kind, key.data(), static_cast<int>(key.size()), bytes, text.size(),
                            digest, &size) != nullptr;
  return digest_bytes(is_done, digest, size);
}

}  // namespace

Result<void> check_digests() {
  if (!hmac_with(EVP_sha256(), std::string(32, '\0'), "test").empty()) return {};
  return fail(Errc::invalid_argument,
              "this host's OpenSSL does not provide SHA-256. Install the providers that "
              "openssl.cnf names, or activate the provider 'default' there");
}

std::string sha256(std::string_view text) {
  // With EVP_sha256(), OpenSSL would search its providers in each call.
  static const EVP_MD* const kind = EVP_MD_fetch(nullptr, "SHA256", nullptr);
  std::string digest = digest_with(kind, text);
  ASSERT_MSG(!digest.empty(), "SHA-256 is always there");
  return digest;
}

std::string md5(std::string_view text) {
  return digest_with(EVP_md5(), text);
}

std::string hmac_sha256(std::string_view key, std::string_view text) {
  std::string digest = hmac_with(EVP_sha256(), key, text);
  ASSERT_MSG(!digest.empty(), "HMAC-SHA256 is always there");
  return digest;
}

std::string hmac_sha1(std::string_view key, std::string_view text) {
  return hmac_with(EVP_sha1(), key, text);
}

std::string sha256_hex(std::string_view text) {
  return hex(sha256(text));
}

std::string hmac_sha256_hex(std::string_view key, std::string_view text) {
  return hex(hmac_sha256(key, text));
}

bool same_secret(std::string_view a, std::string_view b) {
  return a.size() == b.size() && CRYPTO_memcmp(a.data(), b.data(), a.size()) == 0;
}

}  // namespace mainstay::tls
