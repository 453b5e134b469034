// The entry point of mainstayd, which runs one node of a cluster. `mainstayd --help` lists the
// options.
#include <cstdio>

#include "runtime/base/config/command_line.hpp"
#include "runtime/base/journal.hpp"
#include "runtime/base/log.hpp"
#include "runtime/daemon/check_files.hpp"
#include "runtime/daemon/console_files.hpp"
#include "runtime/daemon/daemon.hpp"
#include "runtime/daemon/signals.hpp"
#include "runtime/net/tls/digest.hpp"

namespace {

mainstay::LogLevel level_of(const std::string& name) {
  if (name == "debug") return mainstay::LogLevel::debug;
  if (name == "warn") return mainstay::LogLevel::warn;
  if (name == "error") return mainstay::LogLevel::error;
  return mainstay::LogLevel::info;
}

// Implements --check-config. Like `nginx -t`, it reads every file that a start would read, but does
// not start the node.
int check(const mainstay::config::Loaded& loaded, const std::string& file) {
  for (const std::string& warning : loaded.warnings)
    std::fprintf(stdout, "warning: %s\n", warning.c_str());
  std::vector<std::string> notes;
  const auto problems = mainstay::daemon::check_as_node(loaded.config, file, &notes);
  for (const std::string& problem : problems) std::fprintf(stderr, "%s\n", problem.c_str());
  if (!problems.empty()) return exit_code_of(mainstay::Errc::invalid_argument);
  for (const std::string& note : notes) std::fprintf(stdout, "note: %s\n", note.c_str());
  std::fputs("the configuration is valid\n", stdout);
  return 0;
}

}  // namespace

int main(int argc, char** argv) {
  const std::vector<std::string> arguments(argv + 1, argv + argc);
  const auto invocation = mainstay::config::parse_command_line(
      arguments, mainstay::config::process_environment(), MAINSTAY_VERSION);
  if (!invocation.run) {
    if (invocation.exit_code == 0)
      std::fputs(invocation.output.c_str(), stdout);
    else
      mainstay::print_to_stderr(mainstay::LogLevel::error, invocation.output);
    return invocation.exit_code;
  }
  if (const auto digests = mainstay::tls::check_digests(); !digests) {
    mainstay::print_to_stderr(mainstay::LogLevel::error, digests.error().message + "\n");
    return exit_code_of(digests.error().code);
  }
  if (invocation.check) return check(invocation.loaded, invocation.file);
  const mainstay::config::Config& config = invocation.loaded.config;
  mainstay::daemon::Surroundings around;
  around.release = MAINSTAY_VERSION;
  around.console = mainstay::daemon::console_files();
  around.configuration_file = invocation.file;
  if (invocation.rehearse) return mainstay::daemon::rehearse(config, around);
  mainstay::daemon::take_signals();
  mainstay::start_logging({level_of(config.log_level), config.log_format == "json"});
  for (const std::string& warning : invocation.loaded.warnings)
    mainstay::log_warn("config", "{}", warning);
  return mainstay::daemon::run(config, around);
}
