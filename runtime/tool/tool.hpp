// The entry point of the command-line tool `mainstay`. The tool inspects and diagnoses a cluster,
// reads and writes records and ledgers, and manages members, tokens and certificates.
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

// Runs the tool. `arguments` excludes the program's name. Returns 0 on success, and otherwise the
// exit code of the error's Errc (docs/errors.md).
int run(const std::vector<std::string>& arguments, const World& world, const std::string& version);

// Parses `arguments` without running anything, and returns the command that they name, such as
// "backup run". Fails with `invalid_argument`.
Result<std::string> parse_command(const std::vector<std::string>& arguments, const World& world);

}  // namespace mainstay::tool
