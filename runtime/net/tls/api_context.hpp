// TLS for the HTTP API. Only the server presents a certificate, and clients authenticate with
// tokens. The supported protocols are TLS 1.3, and TLS 1.2 with forward-secret AEAD ciphers. ALPN
// offers http/1.1.
#pragma once

#include <filesystem>
#include <memory>
#include <mutex>
#include <string>

#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"
#include "runtime/net/tls/channel.hpp"

namespace mainstay::tls {

struct ServerFiles {
  std::filesystem::path
      // A PEM file with the server's certificate, followed by its intermediate CA certificates.
      certificate;
  std::filesystem::path key;  // A PEM file without a passphrase.
};

// The server's TLS configuration. It is immutable and thread-safe, and its channels keep it alive.
class ServerContext : public std::enable_shared_from_this<ServerContext> {
 public:
  // Fails with `not_found`, or with `invalid_argument`, for example if a file is not PEM or the key
  // belongs to another certificate.
  static Result<std::shared_ptr<const ServerContext>> load(const ServerFiles& files);
  ~ServerContext();
  ServerContext(const ServerContext&) = delete;
  ServerContext& operator=(const ServerContext&) = delete;

  std::unique_ptr<Channel> accept(int socket) const;
  // Returns the earliest expiry time in the certificate chain.
  WallTime expires() const { return expires_; }

 private:
  ServerContext(ssl_ctx_st* context, WallTime expires) : context_{context}, expires_{expires} {}

  ssl_ctx_st* const context_;
  const WallTime expires_;
};

// Provides the current ServerContext, and reloads it when its files change. A reloaded context
// applies to later connections. If the files are missing or invalid, the previous context stays in
// use. Both outcomes are logged. The class is thread-safe.
class ServerContextSource {
 public:
  static Result<std::unique_ptr<ServerContextSource>> open(ServerFiles files);

  std::shared_ptr<const ServerContext> current() const;
  // Reloads the context if the files have changed.
  void refresh();
  // Rotates the key for session tickets, because an attacker who obtains that key can decrypt the
  // sessions that used it. Each client's next connection needs a full handshake. Returns false if
  // the files cannot be read.
  bool renew_tickets();
  // Reloads the files even if they are unchanged. Fails with the errors of ServerContext::load.
  Result<void> reload();

 private:
  explicit ServerContextSource(ServerFiles files) : files_{std::move(files)} {}
  // Returns a string that changes whenever the certificate file or the key file changes.
  std::string stamp() const;
  Result<void> load();  // REQUIRES: mutex_ is held

  const ServerFiles files_;
  mutable std::mutex mutex_;
  std::shared_ptr<const ServerContext> context_;  // guarded by mutex_
  std::string stamp_;                             // guarded by mutex_
};

// A client's TLS configuration, including the CAs that it trusts. It is immutable and thread-safe,
// and its channels keep it alive.
class ClientContext : public std::enable_shared_from_this<ClientContext> {
 public:
  // `authority` is a PEM file with the CA certificates to trust. An empty path selects the system's
  // CAs. Fails with `not_found` or `invalid_argument`.
  static Result<std::shared_ptr<const ClientContext>> load(const std::filesystem::path& authority);
  // `setting` is the option in which the user specifies that file, such as "--ca". The error for an
  // untrusted server advises the user to change it.
  static Result<std::shared_ptr<const ClientContext>> load(const std::filesystem::path& authority,
                                                           std::string setting);
  ~ClientContext();
  ClientContext(const ClientContext&) = delete;
  ClientContext& operator=(const ClientContext&) = delete;

  // Creates a client channel. The server's certificate must be valid for `host`, which is a DNS
  // name or an IP address.
  std::unique_ptr<Channel> dial(int socket, const std::string& host) const;

 private:
  ClientContext(ssl_ctx_st* context, std::string setting);

  ssl_ctx_st* const context_;
  std::string setting_;
};

}  // namespace mainstay::tls
