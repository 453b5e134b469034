// What age and S3 ask of cryptography, by OpenSSL. Private to runtime/backup. Bytes are strings;
// pure but for random_bytes(). Any thread.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "runtime/base/result.hpp"

namespace mainstay::backup::crypto {

inline constexpr std::size_t key_bytes = 32;    // of X25519, HMAC and ChaCha20-Poly1305 alike
inline constexpr std::size_t nonce_bytes = 12;  // of ChaCha20-Poly1305
inline constexpr std::size_t tag_bytes = 16;    // that seal() adds

// Fails if this host's OpenSSL lacks an algorithm of age, as it does in FIPS mode. The functions
// for X25519 and ChaCha20-Poly1305 require that this check has passed.
Result<void> check_algorithms();

// From the operating system's generator. REQUIRES: a multiple of 8.
std::string random_bytes(std::size_t count);

// RFC 7748. Nothing: the point is one of the few with which every secret gives the same.
std::optional<std::string> x25519(std::string_view secret, std::string_view point);
std::string x25519_point(std::string_view secret);

std::string sha256(std::string_view text);
// Against faults, for servers that want it. "": this host's rules forbid it (FIPS).
std::string md5(std::string_view text);
std::string hmac_sha256(std::string_view key, std::string_view text);
// RFC 5869, the first 32 bytes.
std::string hkdf_sha256(std::string_view secret, std::string_view salt, std::string_view info);

// ChaCha20-Poly1305 (RFC 8439) without additional data.
std::string seal(std::string_view key, std::string_view nonce, std::string_view text);
// Nothing: another key or nonce, or other bytes than seal() gave.
std::optional<std::string> unseal(std::string_view key, std::string_view nonce,
                                  std::string_view sealed);

}  // namespace mainstay::backup::crypto
