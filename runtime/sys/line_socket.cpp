#include "runtime/sys/line_socket.hpp"

#include <array>
#include <cerrno>
#include <fstream>

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

namespace mainstay::sys {

namespace {

constexpr int goes_on_every_ms = 250;
constexpr int waiting_connections_max = 64;

// Calls `attach`, which is connect() or bind(), with a new socket. An address holds only 107 bytes,
// so it reaches the path's directory through a descriptor.
template <class Attach>
Result<LineSocket> socket_at(const Path& path, const char* action, Attach attach) {
  const int directory = ::open(path.parent_path().c_str(), O_PATH | O_CLOEXEC);
  if (directory < 0) return Failure{system_error(action, path, errno)};
  ::sockaddr_un address{AF_UNIX, {}};
  fmt::format("/proc/self/fd/{}/{}", directory, path.filename().string())
      .copy(address.sun_path, sizeof address.sun_path - 1);
  LineSocket made{::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0)};
  const int result =
      attach(made.descriptor(), reinterpret_cast<const ::sockaddr*>(&address), sizeof address);
  const int error = errno;
  ::close(directory);
  if (result != 0) return Failure{system_error(action, path, error)};
  return made;
}

// Is called after send() or recv() has transferred nothing. Waits until a retry makes sense.
Result<void> wait_to_retry(::ssize_t result, ::pollfd socket, const LineSocket::GoesOn& goes_on) {
  if (result == 0 || (errno != EAGAIN && errno != EINTR))
    return fail(Errc::unavailable, "the other process has closed its connection");
  if (goes_on && (::poll(&socket, 1, goes_on_every_ms) > 0 || goes_on())) return {};
  return fail(Errc::deadline_exceeded, "the other process did not respond");
}

}  // namespace

Result<LineSocket> LineSocket::connect(const Path& path) {
  return socket_at(path, "connect to", ::connect);
}

Result<std::pair<LineSocket, LineSocket>> LineSocket::pair() {
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0)
    return Failure{system_error("create", "a pair of sockets", errno)};
  return std::pair{LineSocket{ends[0]}, LineSocket{ends[1]}};
}

LineSocket::LineSocket(LineSocket&& other) noexcept
    : descriptor_{std::exchange(other.descriptor_, -1)}, received_{std::move(other.received_)} {}

LineSocket& LineSocket::operator=(LineSocket&& other) noexcept {
  std::swap(descriptor_, other.descriptor_);
  std::swap(received_, other.received_);
  return *this;
}

LineSocket::~LineSocket() {
  if (descriptor_ >= 0) ::close(descriptor_);
}

std::optional<std::uint32_t> LineSocket::peer_user() const {
  ::ucred peer{};
  ::socklen_t size = sizeof peer;
  if (::getsockopt(descriptor_, SOL_SOCKET, SO_PEERCRED, &peer, &size) != 0) return std::nullopt;
  return peer.uid;
}

Result<void> LineSocket::send(std::string line, const GoesOn& goes_on) {
  line += '\n';
  for (std::string_view rest = line; !rest.empty();) {
    const auto size = ::send(descriptor_, rest.data(), rest.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
    if (size > 0)
      rest.remove_prefix(static_cast<std::size_t>(size));
    else
      TRY(wait_to_retry(size, {descriptor_, POLLOUT, 0}, goes_on));
  }
  return {};
}

Result<std::string> LineSocket::receive(std::size_t bytes_max, const GoesOn& goes_on) {
  std::array<char, 32'768> piece;
  while (received_.find('\n') == std::string::npos) {
    if (received_.size() > bytes_max) return fail(Errc::too_large, "the process sent too much");
    const auto size = ::recv(descriptor_, piece.data(), piece.size(), MSG_DONTWAIT);
    if (size > 0)
      received_.append(piece.data(), static_cast<std::size_t>(size));
    else
      TRY(wait_to_retry(size, {descriptor_, POLLIN, 0}, goes_on));
  }
  std::string line = received_.substr(0, received_.find('\n'));
  received_.erase(0, line.size() + 1);
  return line;
}

Result<LineListener> LineListener::open(const Path& path) {
  if (LineSocket::connect(path))
    return fail(Errc::already_exists, "another process listens at " + path.string());
  ::unlink(path.c_str());
  TRY_ASSIGN(LineSocket socket, socket_at(path, "create", ::bind));
  LineListener made{std::move(socket), path};
  // The directory may belong to another user, who could replace the socket with a symbolic link.
  if (::fchmodat(AT_FDCWD, path.c_str(), 0666, AT_SYMLINK_NOFOLLOW) != 0 ||
      ::listen(made.descriptor(), waiting_connections_max) != 0)
    return Failure{system_error("listen at", path, errno)};
  return made;
}

LineListener::~LineListener() {
  if (descriptor() >= 0) ::unlink(path_.c_str());
}

std::optional<LineSocket> LineListener::accept() {
  const int accepted = ::accept4(descriptor(), nullptr, nullptr, SOCK_CLOEXEC);
  if (accepted < 0) return std::nullopt;
  return LineSocket{accepted};
}

void wait_for_sockets(const std::vector<int>& descriptors, Millis longest) {
  std::vector<::pollfd> sockets;
  sockets.reserve(descriptors.size());
  for (const int descriptor : descriptors) sockets.push_back({descriptor, POLLIN, 0});
  ::poll(sockets.data(), sockets.size(), static_cast<int>(longest.count()));
}

bool has_listener_named(const std::string& name) {
  std::ifstream sockets{"/proc/net/unix"};
  for (std::string line; std::getline(sockets, line);)
    if (line.ends_with("/" + name)) return true;
  return false;
}

}  // namespace mainstay::sys
