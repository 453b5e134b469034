// One TLS connection over a non-blocking socket. Channel holds the code that is common to
// connections between nodes (stream.hpp) and connections of the HTTP API (api_context.hpp).
#pragma once

#include <cstdint>
#include <memory>
#include <string>

struct ssl_st;
struct ssl_ctx_st;

namespace mainstay::tls {

// The dialler opens the connection and acts as the TLS client. The listener acts as the server.
enum class Role : std::uint8_t { dialler, listener };

enum class Progress : std::uint8_t { done, want_read, want_write, failed };

// Only one thread at a time may use a channel. It does not own the socket, and never raises
// SIGPIPE.
class Channel {
 public:
  // `owner` keeps `context` alive. REQUIRES: `socket` is connected and non-blocking, and outlives
  // the channel.
  Channel(std::shared_ptr<const void> owner, ssl_ctx_st* context, int socket, Role role);
  ~Channel();
  Channel(const Channel&) = delete;
  Channel& operator=(const Channel&) = delete;

  // Continues the handshake. After `want_read` or `want_write`, call it again when the socket is
  // readable or writable.
  Progress handshake();
  const std::string& failure_text() const { return failure_text_; }
  // Returns true if the handshake failed because the peer's certificate is not trusted.
  // failure_text() then gives the remedy.
  bool distrusted() const { return !distrust_.empty(); }
  // Returns OpenSSL's reason code, or 0 if the connection was closed.
  int failure_reason() const { return failure_reason_; }
  // Returns true if the peer sent plain HTTP instead of TLS. The caller may then write an HTTP
  // error directly to the socket.
  bool heard_plain_http() const;

  // The result of a read or write, which transferred `count` bytes. A read that is `done` with 0
  // bytes means that the peer has closed the connection.
  struct Transfer {
    Progress progress = Progress::failed;
    std::size_t count = 0;
  };
  Transfer read(char* buffer, std::size_t size);
  Transfer write(const char* data, std::size_t size);
  // Returns true if OpenSSL has buffered received bytes. Polling the socket does not report these
  // bytes.
  bool has_pending() const;
  // Sends TLS close_notify, if the socket accepts it without blocking.
  void send_close_notify();

  ssl_st* ssl() const { return ssl_; }  // Only runtime/net/tls may call this method.

 private:
  // Converts the result of SSL_read() or SSL_write() to a Transfer.
  Transfer moved(int result, std::size_t size);

  const std::shared_ptr<const void> owner_;
  ssl_st* const ssl_;
  std::string failure_text_;
  // The reason why the peer's certificate was rejected, or "".
  std::string distrust_;
  int failure_reason_ = 0;
};

}  // namespace mainstay::tls
