// Signs a text with a node's certificate. Anyone can verify the signature with OpenSSL's tool:
//
//   openssl cms -verify -binary -purpose any -CAfile ca.pem -inform DER -in SIGNATURE -content TEXT
#pragma once

#include <filesystem>
#include <string>
#include <string_view>

#include "runtime/base/result.hpp"

namespace mainstay::tls {

// Returns a detached CMS signature (RFC 5652) in DER. It includes the certificate and the signing
// time, but not the text. Both files are PEM. Fails with `not_found`, `io_error` or
// `invalid_argument`.
Result<std::string> sign_text(const std::filesystem::path& certificate,
                              const std::filesystem::path& key, std::string_view text);

}  // namespace mainstay::tls
