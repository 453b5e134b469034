// Runs another program to its end, for what it says.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::sys {

struct Ran {
  int exit_code = 0;   // a signal's number with a minus
  std::string output;  // standard output and error, at most 64 KiB
};

// `words`: the program's path and its arguments. It gets this process' environment, no input, and
// no file but its output. Errors: io_error; deadline_exceeded: it was killed after `most`, or
// when `go_on`, which is asked ten times a second, said no.
Result<Ran> run_program(std::vector<std::string> words, Millis most,
                        const std::function<bool()>& go_on = {});

// This process is killed when the thread that started it is gone.
void end_with_parent();

// Becomes the program: returns only when that fails, with the reason. The process keeps its number;
// its files are closed but the three standard ones.
Error become_program(std::vector<std::string> words);

// Ends this process after so long, and what it becomes, too; 0: it may go on.
void end_after(Millis time);

}  // namespace mainstay::sys
