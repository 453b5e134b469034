// Digests, HMAC and the comparison of secrets. The functions are thread-safe.
#pragma once

#include <string>
#include <string_view>

#include "runtime/base/result.hpp"

namespace mainstay::tls {

// Fails if this host's OpenSSL has no provider for SHA-256. Programs check this at start.
Result<void> check_digests();

// These return the digest's bytes. md5() and hmac_sha1() return "" if this host's OpenSSL does not
// permit the algorithm.
std::string sha256(std::string_view text);
std::string md5(std::string_view text);
std::string hmac_sha256(std::string_view key, std::string_view text);
std::string hmac_sha1(std::string_view key, std::string_view text);

// Returns the SHA-256 digest as 64 lowercase hexadecimal digits.
std::string sha256_hex(std::string_view text);

// Returns the HMAC-SHA256 (RFC 2104) as 64 lowercase hexadecimal digits.
std::string hmac_sha256_hex(std::string_view key, std::string_view text);

// Compares two secrets in a time that depends only on their length, to prevent timing attacks.
bool same_secret(std::string_view a, std::string_view b);

}  // namespace mainstay::tls
