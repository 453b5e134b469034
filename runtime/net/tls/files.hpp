// Loads certificate and key files for TLS contexts. This header is internal to runtime/net/tls.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "runtime/base/result.hpp"
#include "runtime/net/tls/openssl.hpp"

namespace mainstay::tls {

// Returns the content of a memory BIO.
std::string bytes_of(BIO& memory);

inline constexpr std::size_t pem_bytes_max = 64 * 1024;

// load_certificate() returns the first certificate of a PEM file. load_key() returns a PEM key that
// has no passphrase. Both fail with `not_found`, `io_error` or `invalid_argument`.
Result<CertificatePtr> load_certificate(const std::filesystem::path& path);
Result<KeyPtr> load_key(const std::filesystem::path& path);

// Returns an `invalid_argument` error with the message "'<path>' <what>: <OpenSSL's errors>".
Failure bad_file(const std::filesystem::path& path, const std::string& what);

// Checks that the file can be read. Fails with `not_found`, or with `io_error` and the system's
// reason, such as "Permission denied".
Result<void> require_file(const std::filesystem::path& path);

// Loads a certificate chain and its key into the context. Fails with `invalid_argument` if a file
// is not PEM, or if the key belongs to another certificate or has a passphrase.
Result<void> load_pair(SSL_CTX& context, const std::filesystem::path& certificate,
                       const std::filesystem::path& key);

// Returns the expiry time of the context's own certificate.
WallTime expiry_of(const SSL_CTX& context);

// Returns the earliest expiry time of the CA certificates above the context's own certificate. It
// searches the context's chain and its trusted CAs, and returns nullopt if the issuer is in
// neither.
std::optional<WallTime> issuer_expiry_of(SSL_CTX& context);

// Returns a string of the file's inode number, size and modification time, which changes when the
// file is replaced.
std::string stamp_of(const std::filesystem::path& path);

// Logs the result of reloading certificate files. An empty `error` means success.
void log_renewal(const std::string& what, WallTime expires, const std::string& error);

}  // namespace mainstay::tls
