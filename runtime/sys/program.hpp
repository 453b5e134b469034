// Runs another program and captures its output, or replaces this process with another program.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <vector>

#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::sys {

struct Ran {
  int exit_code = 0;   // The exit code, or the negated signal number.
  std::string output;  // Standard output and standard error together.
};

// Runs a program and waits for it to end. `words` holds the program's path and its arguments. The
// program inherits this process's environment. It gets no input, and no open files except its
// output. Output beyond `output_bytes_max` is dropped. `go_on` is polled ten times per second.
//
// If the timeout `most` expires or `go_on` returns false, the program is killed and the call fails
// with `deadline_exceeded`. The call may also fail with `io_error`.
Result<Ran> run_program(std::vector<std::string> words, Millis most,
                        const std::function<bool()>& go_on = {},
                        std::size_t output_bytes_max = 64 * 1024);

// Makes the kernel kill this process when the parent thread that started it ends.
void end_with_parent();

// Replaces this process with the program (exec). A name without '/' is searched in PATH. All files
// except the three standard streams are closed. The function returns only on failure, with the
// reason.
Error become_program(std::vector<std::string> words);

// Ends this process after `time`, even if it executes another program meanwhile. A time of 0
// cancels the limit.
void end_after(Millis time);

}  // namespace mainstay::sys
