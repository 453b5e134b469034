// The cryptography of JSON Web Signatures (RFC 7515 and RFC 7518). The functions are thread-safe.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>

#include "runtime/base/result.hpp"

namespace mainstay::tls {

// Returns the signature of `text` as raw bytes. `key` is a PEM file without a passphrase. Fails
// with `not_found` or `io_error` if the file cannot be read. Fails with `invalid_argument` if the
// file holds no usable key, or if the type of the key does not suit the algorithm.
// REQUIRES: the algorithm is RS, PS or ES, followed by 256, 384 or 512.
Result<std::string> sign_jws(const std::filesystem::path& key, std::string_view algorithm,
                             std::string_view text);

// The digests of a certificate as raw bytes, for the header fields x5t and x5t#S256.
struct Thumbprints {
  std::string sha1;
  std::string sha256;
};
Result<Thumbprints> thumbprints_of(const std::filesystem::path& certificate);

}  // namespace mainstay::tls
