// The entry point of the command-line tool `mainstay`. The tool inspects and diagnoses a cluster,
// reads and writes records and ledgers, and manages members, tokens and certificates.
#pragma once

#include <string>
#include <vector>

#include "runtime/tool/world.hpp"

namespace mainstay::tool {

// Runs the tool. `arguments` excludes the program's name. Returns 0 on success, and otherwise the
// exit code of the error's Errc (docs/errors.md).
int run(const std::vector<std::string>& arguments, const World& world, const std::string& version);

// Parses `arguments` without running anything, and returns the command that they name, such as
// "backup run". Fails with `invalid_argument`.
Result<std::string> parse_command(const std::vector<std::string>& arguments, const World& world);

}  // namespace mainstay::tool
