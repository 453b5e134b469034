// Starts child processes. Every part of the product that runs another program uses spawn(). Any
// thread may call these functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "runtime/base/result.hpp"

namespace mainstay::sys {

// The child sees SpawnOptions::channel under this number.
inline constexpr int child_channel_descriptor = 3;

// The child gets its own copies of all descriptors here. The caller keeps the originals.
struct SpawnOptions {
  // The program's path and its arguments.
  std::vector<std::string> words;
  // The child's variables, each as NAME=value. By default, it inherits those of this process.
  std::optional<std::vector<std::string>> environment = {};
  // The child's working directory. By default, it inherits that of this process.
  std::optional<std::string> directory = {};
  // The descriptor for standard output and standard error. The child then has no input, and
  // inherits no open file. With -1, the child shares this process's terminal and files.
  int output = -1;
  // A further descriptor for the child, or -1.
  int channel = -1;
  // The descriptor of a network namespace for the child, or -1.
  int network_namespace = -1;
  // The limit of the child's data segment.
  std::optional<std::uint64_t> memory_bytes = {};
  // Whether the child leads its own process group, and is killed when the calling thread ends.
  bool is_tied_to_thread = false;
  // Whether the program comes from a user. It is then found as a shell would find it, it ignores no
  // signal, and it keeps only this process's effective user and group.
  bool is_user_program = false;
};

// Returns the child's process ID, once the child runs the program. The caller must reap the child.
// Errors: not_found, io_error.
Result<int> spawn(SpawnOptions options);

// Waits until the child ends, and reaps it. Returns its exit code, or the negated number of the
// signal that ended it. Errors: io_error.
Result<int> wait_for_exit(int process_id);

// Converts a status of waitpid() to an exit code, or to the negated number of a signal.
int exit_code_in(int wait_status);

// Returns the null-terminated array that the exec functions take. It points into `texts`.
std::vector<char*> c_strings(std::vector<std::string>& texts);

}  // namespace mainstay::sys
