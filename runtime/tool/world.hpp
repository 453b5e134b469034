// The surroundings in which the programs `mainstay` and `mainstay-torture` run their commands.
#pragma once

#include <functional>
#include <iosfwd>
#include <string>
#include <vector>

#include "runtime/base/config/config.hpp"
#include "runtime/base/random.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::tool {

// Sleeps for `time`. It is the default of World::pause, through which the commands wait.
void wait_for(Millis time);

// The tool's access to its environment. Tests substitute their own streams, clock and random
// numbers.
struct World {
  std::istream& in;
  std::ostream& out;  // The stream for results.
  std::ostream& err;  // The stream for errors, notices and progress.
  const config::Settings environment;
  const sys::Clock& clock;
  Random& random;             // Used for idempotency keys and tokens.
  bool terminal = false;      // True if `out` is a terminal, which `status --watch` then clears.
  bool err_terminal = false;  // True if `err` is a terminal, so that progress is shown as a bar.
  std::function<void(Millis)> pause = wait_for;
};

// A whole program. Its arguments exclude the program's name, and it returns the exit code.
using CommandLineProgram = int (*)(const std::vector<std::string>& arguments, const World& world,
                                   const std::string& version);

// Prepares this process, and runs `program` with its real streams and the arguments of main().
int run_as_main(int count, char** arguments, CommandLineProgram program);

}  // namespace mainstay::tool
