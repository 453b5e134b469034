#include "runtime/net/tls/jws.hpp"

#include <openssl/ec.h>
#include <openssl/rsa.h>

#include "runtime/net/tls/files.hpp"

namespace mainstay::tls {

namespace {

unsigned char* writable_bytes(std::string& text) {
  return reinterpret_cast<unsigned char*>(text.data());
}

// Converts an ECDSA signature from OpenSSL's DER encoding to the JWS form, which is its two numbers
// with `width` bytes each.
std::string ecdsa_numbers(std::string der, int width) {
  const unsigned char* from = writable_bytes(der);
  const std::unique_ptr<ECDSA_SIG, Freer<ECDSA_SIG_free>> parsed{
      d2i_ECDSA_SIG(nullptr, &from, static_cast<long>(der.size()))};
  ASSERT(parsed != nullptr);
  std::string numbers(2 * static_cast<std::size_t>(width), '\0');
  BN_bn2binpad(ECDSA_SIG_get0_r(parsed.get()), writable_bytes(numbers), width);
  BN_bn2binpad(ECDSA_SIG_get0_s(parsed.get()), writable_bytes(numbers) + width, width);
  return numbers;
}

bool suits_algorithm(const EVP_PKEY& key, std::string_view algorithm) {
  if (!algorithm.starts_with("ES"))
    return EVP_PKEY_is_a(&key, "RSA") == 1 ||
           (algorithm.starts_with("PS") && EVP_PKEY_is_a(&key, "RSA-PSS") == 1);
  // ES512 uses the curve P-521.
  const int bits = algorithm == "ES256" ? 256 : algorithm == "ES384" ? 384 : 521;
  return EVP_PKEY_is_a(&key, "EC") == 1 && EVP_PKEY_get_bits(&key) == bits;
}

std::string certificate_digest(const X509& certificate, const EVP_MD* kind) {
  std::string digest(EVP_MAX_MD_SIZE, '\0');
  unsigned size = 0;
  X509_digest(&certificate, kind, writable_bytes(digest), &size);
  digest.resize(size);
  return digest;
}

}  // namespace

Result<std::string> sign_jws(const std::filesystem::path& key, std::string_view algorithm,
                             std::string_view text) {
  TRY_ASSIGN(const KeyPtr secret, load_key(key));
  if (!suits_algorithm(*secret, algorithm))
    return fail(Errc::invalid_argument,
                "the key in '" + key.string() + "' cannot sign with " + std::string{algorithm} +
                    ". Use RS256 or PS256 with an RSA key, and ES256 with a P-256 key");
  const EVP_MD* digest = algorithm.ends_with("256")   ? EVP_sha256()
                         : algorithm.ends_with("384") ? EVP_sha384()
                                                      : EVP_sha512();
  const std::unique_ptr<EVP_MD_CTX, Freer<EVP_MD_CTX_free>> context{EVP_MD_CTX_new()};
  EVP_PKEY_CTX* options = nullptr;
  bool good = EVP_DigestSignInit(context.get(), &options, digest, nullptr, secret.get()) == 1;
  if (good && algorithm.starts_with("PS"))
    good = EVP_PKEY_CTX_set_rsa_padding(options, RSA_PKCS1_PSS_PADDING) > 0 &&
           EVP_PKEY_CTX_set_rsa_pss_saltlen(options, RSA_PSS_SALTLEN_DIGEST) > 0;
  auto size = static_cast<std::size_t>(EVP_PKEY_get_size(secret.get()));
  std::string signature(size, '\0');
  if (!good ||
      EVP_DigestSign(context.get(), writable_bytes(signature), &size,
                     reinterpret_cast<const unsigned char*>(text.data()), text.size()) != 1)
    return bad_file(key, "cannot be used for signing");
  signature.resize(size);
  if (!algorithm.starts_with("ES")) return signature;
  return ecdsa_numbers(std::move(signature), (EVP_PKEY_get_bits(secret.get()) + 7) / 8);
}

Result<Thumbprints> thumbprints_of(const std::filesystem::path& certificate) {
  TRY_ASSIGN(const CertificatePtr loaded, load_certificate(certificate));
  return Thumbprints{certificate_digest(*loaded, EVP_sha1()),
                     certificate_digest(*loaded, EVP_sha256())};
}

}  // namespace mainstay::tls
