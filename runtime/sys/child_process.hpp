// A long-running child process that exchanges lines with this process on its file descriptor 3. The
// child leads a process group, which the destructor kills. The child is also killed when the thread
// that started it ends. Use the object only from that thread.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::sys {

class ChildProcess {
 public:
  struct Options {
    // The program and its arguments. A name without '/' is searched in PATH. The child inherits
    // only the environment variables PATH and TZ.
    std::vector<std::string> words;
    std::string directory;
    // The limit of the child's data segment (RLIMIT_DATA).
    std::uint64_t memory_bytes = 0;
    // Receives each line of the child's standard output and standard error.
    std::function<void(std::string_view)> on_output;
  };

  // Starts the child. Fails with `io_error` or `not_found`.
  static Result<std::unique_ptr<ChildProcess>> start(Options options);

  ChildProcess() = default;
  ~ChildProcess();
  ChildProcess(const ChildProcess&) = delete;
  ChildProcess& operator=(const ChildProcess&) = delete;

  int id() const { return id_; }
  // Sends a line. Both send() and receive() fail with `deadline_exceeded`, or with `unavailable` if
  // the child has closed its end.
  Result<void> send(std::string line, MonotonicTime deadline);
  // Returns the next line. A line that has already arrived is returned even after the deadline.
  // Fails with `too_large` if more than `bytes_max` bytes arrive without a line end.
  Result<std::string> receive(std::size_t bytes_max, MonotonicTime deadline);
  // Waits up to `grace` for the child to exit, and then kills its process group. Returns a
  // description of how the child ended, such as "exited with code 1".
  std::string stop(Millis grace = Millis{0});
  // Returns the last line that the child has written to its standard output or standard error.
  const std::string& last_output() const { return last_output_; }

 private:
  // Waits until the socket has one of the poll() `events`, and reads the child's output meanwhile.
  Result<void> wait(short events, MonotonicTime deadline);
  // Reads one piece of the child's output, and passes complete lines to `on_output_`. Returns false
  // if nothing was available.
  bool read_output();

  int id_ = 0;
  int socket_ = -1;
  int output_ = -1;
  std::function<void(std::string_view)> on_output_;
  // The socket's bytes that receive() has not returned yet, the incomplete line of the child's
  // output, and its last complete line.
  std::string received_, partial_output_, last_output_;
};

}  // namespace mainstay::sys
