// Thin wrappers around the TCP socket calls that the peer links use. All sockets are non-blocking
// and close-on-exec.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include <netinet/in.h>
#include <sys/socket.h>

#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::peer_link {

// Owns a file descriptor.
class UniqueFd {
 public:
  UniqueFd() = default;
  explicit UniqueFd(int fd) : fd_{fd} {}
  UniqueFd(UniqueFd&& other) noexcept : fd_{std::exchange(other.fd_, -1)} {}
  UniqueFd& operator=(UniqueFd&& other) noexcept {
    std::swap(fd_, other.fd_);
    return *this;
  }
  ~UniqueFd();

  int get() const { return fd_; }
  int release() { return std::exchange(fd_, -1); }
  explicit operator bool() const { return fd_ >= 0; }

 private:
  int fd_ = -1;
};

struct SocketAddress {
  ::sockaddr_storage storage{};
  ::socklen_t size = 0;
};

// The parts of an address such as "10.0.0.1:7401", "node-1.plant:7401" or "[::1]:7401".
// split_address() fails with invalid_argument if the text has another form.
struct HostPort {
  std::string host;
  std::uint16_t port = 0;
};
Result<HostPort> split_address(const std::string& address);

// Parses a numeric IP address without a DNS lookup. Returns an empty list if `host` is a name.
std::vector<SocketAddress> numeric_addresses(const HostPort& where);
// Resolves a host name, which may block for many seconds. Errors: unavailable.
Result<std::vector<SocketAddress>> resolve(const HostPort& where);

// Errors: invalid_argument, or io_error (for example, if the address is in use).
Result<UniqueFd> listen_on(const std::string& address);
std::uint16_t port_of(int socket);
std::string remote_address_of(int socket);
// Returns the time since data last arrived, or Millis::max() if the connection has ended.
Millis silence_of(int socket);

// Starts a non-blocking connect. It has succeeded when the socket is writable and connect_error()
// returns 0. Errors: unavailable.
Result<UniqueFd> begin_connect(const SocketAddress& to);
int connect_error(int socket);

// Accepts the next pending connection. Returns an empty UniqueFd if there is none or accepting
// fails.
UniqueFd accept_one(int listener);
// Enables TCP_NODELAY so that small messages are sent at once, and keepalive so that the kernel
// detects a dead host.
void tune(int socket);
UniqueFd duplicate(int fd);
// Shuts down both directions of the connection without closing the descriptor.
void cut(int socket);

}  // namespace mainstay::peer_link
