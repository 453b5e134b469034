// The command `mainstay demo` runs a local cluster with the sample plant. The demo itself is the
// Python program in clients/demo. The tool parses the command line, and then replaces its own
// process with that program.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

struct DemoOptions {
  std::string action = "start";
  std::string directory;  // If this is empty, the demo uses a temporary directory.
  std::optional<std::uint32_t> node, port, orders;
  bool exit = false;
  bool json = false;
  bool regions = false;
};

// Returns the command line that runs the demo. `tool` is the path of the `mainstay` executable, and
// the demo is searched in the same installation. Fails with `not_found` if the demo is not
// installed.
Result<std::vector<std::string>> demo_command_line(const DemoOptions& options,
                                                   const std::filesystem::path& tool);

void add_demo_command(CLI::App& app, Run& run);

}  // namespace mainstay::tool
