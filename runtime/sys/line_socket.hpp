// Unix sockets over which two processes on one host exchange lines of text. Only one thread may use
// each object.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::sys {

class LineSocket {
 public:
  // A call that must wait asks this function four times a second whether to continue. Without a
  // function, the call does not wait at all.
  using GoesOn = std::function<bool()>;

  // Does not block. Errors: not_found, or io_error, for example if no process listens.
  static Result<LineSocket> connect(const Path& path);
  // Returns two connected sockets. Errors: io_error.
  static Result<std::pair<LineSocket, LineSocket>> pair();

  explicit LineSocket(int descriptor) : descriptor_{descriptor} {}
  LineSocket(LineSocket&& other) noexcept;
  LineSocket& operator=(LineSocket&& other) noexcept;
  ~LineSocket();

  int descriptor() const { return descriptor_; }
  // Returns the effective user of the process at the other end.
  std::optional<std::uint32_t> peer_user() const;
  // Both functions fail with `deadline_exceeded` when they stop waiting, and with `unavailable` if
  // the other end is closed. A failed send() may have sent a part of the line.
  Result<void> send(std::string line, const GoesOn& goes_on);
  // Also fails with `too_large` if more than `bytes_max` bytes arrive without a line end.
  Result<std::string> receive(std::size_t bytes_max, const GoesOn& goes_on);

 private:
  int descriptor_;
  std::string received_;  // The bytes that receive() has not returned yet.
};

// Listens at a path, which the destructor removes. Every user who can reach the path may connect.
class LineListener {
 public:
  // Replaces a socket that a killed process has left. Fails with `already_exists` if another
  // process listens there, or with `io_error`.
  static Result<LineListener> open(const Path& path);

  LineListener(LineListener&& other) noexcept = default;
  ~LineListener();

  int descriptor() const { return socket_.descriptor(); }
  // Returns a waiting connection, if there is one.
  std::optional<LineSocket> accept();

 private:
  LineListener(LineSocket socket, Path path) : socket_{std::move(socket)}, path_{std::move(path)} {}

  LineSocket socket_;
  Path path_;
};

// Waits at most `longest` until one of the sockets has input, a connection or a closed other end.
void wait_for_sockets(const std::vector<int>& descriptors, Millis longest);

// Returns whether a LineListener on this host has a path with this file name.
bool has_listener_named(const std::string& name);

}  // namespace mainstay::sys
