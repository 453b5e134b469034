// A child process that cannot be left behind. It is killed when its Process object is destroyed, or
// when its parent dies for any reason. It writes to a file, and inherits no MAINSTAY_* variable.
// For a user's program that exchanges lines with this process, see child_process.hpp.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::sys {

struct Command {
  std::vector<std::string> words;  // The program's path, followed by its arguments.
  std::map<std::string, std::string> variables = {};  // Added to this process's environment.
  std::string output = {};     // The file to which standard output and error are appended.
  int network_namespace = -1;  // A descriptor, or -1 for the namespace of this process.
};

// Not thread-safe. The thread that calls start() must outlive the child, because the kernel kills
// the child when that thread ends.
class Process {
 public:
  static Result<Process> start(const Command& command);
  Process(Process&& other) noexcept;
  Process& operator=(Process&& other) noexcept;
  ~Process();  // Calls kill().

  // If the process has ended, returns its exit code, or the negated number of the signal that
  // killed it.
  std::optional<int> ended();
  // Like ended(), but waits at most `wait` for the process to end.
  std::optional<int> wait(Millis wait);
  void signal(int number) const;  // Does nothing if the process has ended.
  // Sends SIGSTOP, and waits until all threads of the process have stopped. Returns false if that
  // takes more than a second.
  bool freeze();
  void kill();  // Sends SIGKILL, and waits for the process to end.
  int id() const { return id_; }

 private:
  explicit Process(int id) : id_{id} {}
  int id_ = -1;  // The process ID, or -1 in a moved-from object.
  std::optional<int> ended_;
};

}  // namespace mainstay::sys
