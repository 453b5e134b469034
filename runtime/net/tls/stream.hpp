// Mutual TLS 1.3 between nodes. A Context holds a node's own certificate and the certificate
// authority (CA) that it trusts. A Stream is one connection over a non-blocking socket.
//
// Each side verifies that the peer's certificate chains to the cluster's CA, is within its validity
// period, and allows both server and client use. Its identity (identity.hpp) must name a node of
// the same cluster. The caller must check whether it is the expected node.
#pragma once

#include <array>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"
#include "runtime/net/tls/channel.hpp"
#include "runtime/net/tls/identity.hpp"

namespace mainstay::tls {

struct Files {
  std::filesystem::path authority;
  std::filesystem::path certificate;
  std::filesystem::path key;
};

// A Context is immutable and thread-safe. The streams that are created from it share it.
class Context {
 public:
  // Reads the files, and checks that they belong together and have the identity `expected`. Fails
  // with `wrong_cluster` for another identity. Fails with `invalid_argument` if, for example, a
  // file is not PEM or the key belongs to another certificate. May also fail with `not_found` or
  // `io_error`.
  static Result<std::shared_ptr<const Context>> load(const Files& files, const Identity& expected);

  ~Context();
  Context(const Context&) = delete;
  Context& operator=(const Context&) = delete;

  const Identity& identity() const { return identity_; }
  // Returns the earliest expiry time in the certificate chain, which may be a CA's.
  WallTime expires() const { return expires_; }
  // Returns the earliest expiry time of the CAs alone, or nullopt if the files do not contain the
  // issuer.
  std::optional<WallTime> ca_expires() const { return ca_expires_; }

 private:
  friend class Stream;
  Context(ssl_ctx_st* context, Identity identity, WallTime expires,
          std::optional<WallTime> ca_expires)
      : context_{context},
        identity_{std::move(identity)},
        expires_{expires},
        ca_expires_{ca_expires} {}

  ssl_ctx_st* const context_;
  const Identity identity_;
  const WallTime expires_;
  const std::optional<WallTime> ca_expires_;
};

// Provides the current Context. Changed files are reloaded for the next connection, so a renewed
// certificate needs no restart. If the files are missing or invalid, the previous context stays in
// use, and the error is logged and kept in last_error(). The class is thread-safe.
class ContextSource {
 public:
  static Result<std::unique_ptr<ContextSource>> open(Files files, Identity expected);

  std::shared_ptr<const Context> current();
  std::string last_error() const;

 private:
  ContextSource(Files files, Identity expected)
      : files_{std::move(files)}, expected_{std::move(expected)} {}
  // Returns a string that changes whenever one of the files changes.
  std::string stamp() const;

  const Files files_;
  const Identity expected_;
  mutable std::mutex mutex_;
  std::shared_ptr<const Context> context_;  // guarded by mutex_
  std::string stamp_;                       // guarded by mutex_
  std::string last_error_;                  // guarded by mutex_
};

enum class HandshakeFailure : std::uint8_t {
  none,
  protocol,  // The peer does not use TLS 1.3 or sent an alert, or the connection broke.
  // The certificate is missing, has expired, is from another CA, or has no node identity.
  stranger,
  wrong_cluster,  // The certificate is valid and from this CA, but names another cluster.
};

// Only one thread at a time may use a stream. It does not own the socket, and never raises SIGPIPE.
class Stream {
 public:
  // REQUIRES: `socket` is connected and non-blocking, and outlives the stream.
  Stream(std::shared_ptr<const Context> context, int socket, Role role);

  // Continues the handshake. After `want_read` or `want_write`, call it again when the socket is
  // readable or writable. The connecting side finishes before the listener has verified its
  // certificate. Only the first bytes that it receives prove that the listener accepted it.
  Progress handshake();
  HandshakeFailure failure() const { return failure_; }
  const std::string& failure_text() const { return failure_text_; }

  // Returns the peer's identity. It is valid after a successful handshake.
  const Identity& peer() const { return peer_; }
  // Returns a channel binding value (RFC 5705 exporter), which is equal on both sides of this
  // connection and secret from everyone else. A message sent by another route can include it to
  // prove that it comes from this connection's peer.
  std::array<std::uint64_t, 2> binding() const;

  // These methods work like those of Channel.
  using Transfer = Channel::Transfer;
  Transfer read(char* buffer, std::size_t size) { return channel_.read(buffer, size); }
  Transfer write(const char* data, std::size_t size) { return channel_.write(data, size); }
  bool has_pending() const { return channel_.has_pending(); }

 private:
  // Classifies a failed handshake as a certificate problem or a protocol error.
  Progress judge();
  // After a successful handshake, checks that the peer is a node of this cluster.
  Progress check_peer();
  Progress fail_handshake(HandshakeFailure failure, std::string text);

  const std::shared_ptr<const Context> context_;
  Channel channel_;
  HandshakeFailure failure_ = HandshakeFailure::none;
  std::string failure_text_;
  Identity peer_;
};

}  // namespace mainstay::tls
