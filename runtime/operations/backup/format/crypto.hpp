// The cryptographic primitives for the age format, implemented with OpenSSL. Byte
// sequences are passed as strings. All functions are thread-safe, and all except random_bytes() are
// deterministic. Private to runtime/operations/backup.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "runtime/base/result.hpp"

namespace mainstay::backup::crypto {

inline constexpr std::size_t key_bytes = 32;  // The key size of X25519, HMAC and ChaCha20-Poly1305.
inline constexpr std::size_t nonce_bytes = 12;  // The nonce size of ChaCha20-Poly1305.
// The size of the authentication tag that seal() appends.
inline constexpr std::size_t tag_bytes = 16;

// Fails if this host's OpenSSL lacks an algorithm that age needs, as it does in FIPS mode. The
// functions for X25519 and ChaCha20-Poly1305 require that this check has passed.
Result<void> check_algorithms();

// Returns bytes from the operating system's random generator. REQUIRES: `count` is a multiple of 8.
std::string random_bytes(std::size_t count);

// Returns the X25519 shared secret (RFC 7748). Returns nullopt for a low-order point, which would
// give the same result for every secret.
std::optional<std::string> x25519(std::string_view secret, std::string_view point);
// Returns the public key for the private key `secret`.
std::string x25519_point(std::string_view secret);

// Returns the first 32 bytes of the output of HKDF (RFC 5869).
std::string hkdf_sha256(std::string_view secret, std::string_view salt, std::string_view info);

// Encrypts `text` with ChaCha20-Poly1305 (RFC 8439), without additional data.
std::string seal(std::string_view key, std::string_view nonce, std::string_view text);
// Decrypts the result of seal(). Returns nullopt if the key or nonce is wrong, or if the bytes were
// modified.
std::optional<std::string> unseal(std::string_view key, std::string_view nonce,
                                  std::string_view sealed);

}  // namespace mainstay::backup::crypto
