#include "runtime/operations/backup/format/crypto.hpp"

#include <cstdint>
#include <memory>

#include <openssl/err.h>
#include <openssl/evp.h>

#include "runtime/base/assert.hpp"
#include "runtime/net/tls/digest.hpp"
#include "runtime/sys/random.hpp"

namespace mainstay::backup::crypto {

namespace {

struct OpenSslFreer {
  void operator()(EVP_PKEY* key) const { EVP_PKEY_free(key); }
  void operator()(EVP_PKEY_CTX* context) const { EVP_PKEY_CTX_free(context); }
  void operator()(EVP_CIPHER_CTX* context) const { EVP_CIPHER_CTX_free(context); }
};
using PrivateKeyPtr = std::unique_ptr<EVP_PKEY, OpenSslFreer>;
using DerivationPtr = std::unique_ptr<EVP_PKEY_CTX, OpenSslFreer>;
using CipherPtr = std::unique_ptr<EVP_CIPHER_CTX, OpenSslFreer>;

// in() and out() convert strings to the byte pointers that OpenSSL expects.
const unsigned char* in(std::string_view bytes) {
  return reinterpret_cast<const unsigned char*>(bytes.data());
}

unsigned char* out(std::string& bytes) {
  return reinterpret_cast<unsigned char*>(bytes.data());
}

PrivateKeyPtr private_key(std::string_view secret) {
  ASSERT(secret.size() == key_bytes);
  PrivateKeyPtr key{
      EVP_PKEY_new_raw_private_key(EVP_PKEY_X25519, nullptr, in(secret), secret.size())};
  ASSERT_MSG(key, "any 32 bytes are a key of X25519");
  return key;
}

// Returns a ChaCha20-Poly1305 context that encrypts if `sealing` is set, and otherwise decrypts.
CipherPtr cipher(std::string_view key, std::string_view nonce, bool sealing) {
  ASSERT(key.size() == key_bytes && nonce.size() == nonce_bytes);
  CipherPtr context{EVP_CIPHER_CTX_new()};
  const int ready = EVP_CipherInit_ex(context.get(), EVP_chacha20_poly1305(), nullptr, in(key),
                                      in(nonce), sealing ? 1 : 0);
  ASSERT_MSG(ready == 1, "ChaCha20-Poly1305 is always there");
  return context;
}

}  // namespace

Result<void> check_algorithms() {
  const DerivationPtr curve{EVP_PKEY_CTX_new_from_name(nullptr, "X25519", nullptr)};
  const CipherPtr context{EVP_CIPHER_CTX_new()};
  if (curve &&
      EVP_CipherInit_ex(context.get(), EVP_chacha20_poly1305(), nullptr, nullptr, nullptr, 1) == 1)
    return {};
  ERR_clear_error();
  return fail(Errc::invalid_argument,
              "encrypted backups need X25519 and ChaCha20-Poly1305, which this host's OpenSSL does "
              "not provide. Activate the provider 'default' in openssl.cnf");
}

std::string random_bytes(std::size_t count) {
  ASSERT(count % sizeof(std::uint64_t) == 0);
  std::string bytes;
  while (bytes.size() < count) {
    const std::uint64_t word = sys::system_random().next();
    bytes.append(reinterpret_cast<const char*>(&word), sizeof word);
  }
  return bytes;
}

std::string x25519_point(std::string_view secret) {
  std::string point(key_bytes, '\0');
  std::size_t size = point.size();
  const int done = EVP_PKEY_get_raw_public_key(private_key(secret).get(), out(point), &size);
  ASSERT(done == 1 && size == key_bytes);
  return point;
}

std::optional<std::string> x25519(std::string_view secret, std::string_view point) {
  ASSERT(point.size() == key_bytes);
  const PrivateKeyPtr own = private_key(secret);
  const PrivateKeyPtr other{
      EVP_PKEY_new_raw_public_key(EVP_PKEY_X25519, nullptr, in(point), point.size())};
  const DerivationPtr derivation{EVP_PKEY_CTX_new(own.get(), nullptr)};
  ASSERT(other && derivation && EVP_PKEY_derive_init(derivation.get()) == 1);
  std::string shared(key_bytes, '\0');
  std::size_t size = shared.size();
  // OpenSSL fails if the shared secret is all zeros.
  if (EVP_PKEY_derive_set_peer(derivation.get(), other.get()) == 1 &&
      EVP_PKEY_derive(derivation.get(), out(shared), &size) == 1)
    return shared;
  ERR_clear_error();
  return std::nullopt;
}

std::string hkdf_sha256(std::string_view secret, std::string_view salt, std::string_view info) {
  // This is HKDF-Extract, followed by the first round of HKDF-Expand.
  return tls::hmac_sha256(tls::hmac_sha256(salt, secret), std::string{info} + '\x01');
}

std::string seal(std::string_view key, std::string_view nonce, std::string_view text) {
  const CipherPtr context = cipher(key, nonce, true);
  std::string sealed(text.size() + tag_bytes, '\0');
  int size = 0;
  int rest = 0;
  const bool done = EVP_CipherUpdate(context.get(), out(sealed), &size, in(text),
                                     static_cast<int>(text.size())) == 1 &&
                    EVP_CipherFinal_ex(context.get(), out(sealed) + size, &rest) == 1 &&
                    EVP_CIPHER_CTX_ctrl(context.get(), EVP_CTRL_AEAD_GET_TAG, tag_bytes,
                                        out(sealed) + text.size()) == 1;
  ASSERT(done && static_cast<std::size_t>(size + rest) == text.size());
  return sealed;
}

std::optional<std::string> unseal(std::string_view key, std::string_view nonce,
                                  std::string_view sealed) {
  if (sealed.size() < tag_bytes) return std::nullopt;
  const std::size_t bytes = sealed.size() - tag_bytes;
  std::string tag{sealed.substr(bytes)};
  const CipherPtr context = cipher(key, nonce, false);
  std::string text(bytes, '\0');
  int size = 0;
  int rest = 0;
  const bool read =
      EVP_CIPHER_CTX_ctrl(context.get(), EVP_CTRL_AEAD_SET_TAG, tag_bytes, tag.data()) == 1 &&
      EVP_CipherUpdate(context.get(), out(text), &size, in(sealed), static_cast<int>(bytes)) == 1;
  ASSERT(read);
  if (EVP_CipherFinal_ex(context.get(), out(text) + size, &rest) == 1) return text;
  ERR_clear_error();
  return std::nullopt;
}

}  // namespace mainstay::backup::crypto
