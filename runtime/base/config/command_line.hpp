// Parses the command line of mainstayd. It accepts --config FILE, a flag for every option,
// --check-config, --rehearse, --example-config, --help and --version.
#pragma once

#include <string>
#include <vector>

#include "runtime/base/config/config.hpp"

namespace mainstay::config {

// The result of parsing. The program either runs with a configuration, or prints `output` and
// exits.
struct Invocation {
  bool run = false;
  bool check = false;  // Only check whether the node could run (--check-config).
  // If true, the program only tests this release on the copy of the data that an upgrade has
  // prepared.
  bool rehearse = false;
  Loaded loaded;  // Valid only if `run` is true.
  // The text to print if `run` is false. It goes to standard error if `exit_code` is not 0.
  std::string output;
  int exit_code = 0;
  // The node's data directory. It is set even if the configuration is rejected, because another
  // release may accept that configuration. It is empty if the command line does not start a node,
  // or if the configuration file cannot be read.
  std::string data_directory;
  std::string file;  // The configuration file, or "" if there is none.
};

// Parses the arguments, and reads the file named by --config or MAINSTAY_CONFIG. `arguments`
// excludes the program's name. `environment` holds pairs of name and value.
Invocation parse_command_line(const std::vector<std::string>& arguments,
                              const Settings& environment, const std::string& version);

// Returns the environment variables of this process.
Settings process_environment();

}  // namespace mainstay::config
