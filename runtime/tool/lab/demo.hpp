// `mainstay demo`, which runs a local cluster with the sample plant. The demo itself is the Python
// program in clients/demo. The tool parses the command line and then becomes that program.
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
  std::string directory;  // "": a temporary directory
  std::optional<std::uint32_t> node, port, orders;
  bool exit = false;
  bool json = false;
  bool regions = false;
};

// The command that runs the demo which is installed with `tool`. Errors: not_found.
Result<std::vector<std::string>> demo_command_line(const DemoOptions& options,
                                                   const std::filesystem::path& tool);

void add_demo_command(CLI::App& app, Run& run);

}  // namespace mainstay::tool
