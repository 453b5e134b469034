// The `mainstayd` launcher that packages install. It selects the release that the node must run,
// and replaces itself with that release's program. The releases are in `../lib/mainstay/releases`.
// A file in the node's data directory selects one (runtime/operations/upgrade/releases.hpp), and
// the default is the newest.
//
// That file names the settled release, which is the permanent one. During an upgrade, it also names
// a trial release. If the trial fails, the launcher takes it back and starts the settled release
// again.
#include <cstdlib>

#include "runtime/base/config/command_line.hpp"
#include "runtime/base/journal.hpp"
#include "runtime/operations/upgrade/installation.hpp"
#include "runtime/sys/directory_lock.hpp"
#include "runtime/sys/program.hpp"
#include "runtime/sys/service_manager.hpp"

namespace {

using namespace mainstay;

void report(LogLevel level, const std::string& text) {
  print_to_stderr(level, "mainstayd: " + text + "\n");
}

sys::Path releases_of(const sys::Path& starter) {
  const char* given = std::getenv(upgrade::releases_variable);
  if (given != nullptr) return given;
  return starter.parent_path().parent_path() / "lib/mainstay/releases";
}

bool is_in_use(const sys::Path& directory) {
  const auto lock = sys::lock_directory(directory);
  return !lock && lock.error().code == Errc::conflict;
}

// Returns the release for this start, and records the start in `file`. A trial release is first
// asked to check the configuration. If it were started and exited with a configuration error, the
// service manager would not restart the node, and the trial could not be rolled back.
std::string choose(const sys::Path& releases, const std::vector<std::string>& installed,
                   const sys::Path& file, const std::vector<std::string>& arguments) {
  const std::string boot = upgrade::boot_of_host();
  const upgrade::Choice before = upgrade::read_choice(file);
  upgrade::Choice choice = before;
  std::string release = upgrade::next_start(choice, installed, boot);
  if (release == choice.trial) {
    const auto good =
        upgrade::check_start(upgrade::program_of(releases, release),
                             upgrade::program_of(releases, choice.settled), arguments);
    // The previous (settled) release rejects the configuration too. The trial release is started to
    // report the error, and this does not count as one of its starts.
    if (good && !*good) return release;
    // An error means that only the trial release rejects the configuration, so it is rolled back.
    if (!good) {
      upgrade::take_back(choice, good.error().message);
      release = upgrade::next_start(choice, installed, boot);
    }
  }
  if (choice != before)
    if (const auto written = upgrade::write_choice(file, choice); !written)
      report(LogLevel::error, to_string(written.error()));
  if (!choice.failed.empty() && choice.failed != before.failed)
    report(LogLevel::warn,
           "rolling back from release " + choice.failed + " to " + release + ": " + choice.why);
  // A release on trial that has never become ready gets a time limit, after which the process is
  // ended.
  const bool must_be_ready = release == choice.trial && !choice.ready;
  sys::end_after(must_be_ready ? upgrade::trial_ready_max : Millis{0});
  return release;
}

}  // namespace

int main(int argc, char** argv) {
  sys::defer_reload_signal();
  const std::vector<std::string> arguments(argv + 1, argv + argc);
  std::error_code none;
  const sys::Path starter = std::filesystem::read_symlink("/proc/self/exe", none);
  const sys::Path releases = releases_of(starter);
  const auto installed = upgrade::installed(releases);
  if (installed.empty()) {
    report(LogLevel::error, "no release is installed in " + releases.string());
    return EXIT_FAILURE;
  }
  // If the command line cannot be parsed, the newest release runs and reports the error. It also
  // handles the help and version options.
  const auto asked =
      config::parse_command_line(arguments, config::process_environment(), installed.back());
  std::string release = installed.back();
  if (!asked.data_directory.empty()) {
    const sys::Path file = sys::Path{asked.data_directory} / upgrade::choice_file;
    upgrade::Choice kept = upgrade::read_choice(file);
    // A configuration check, an upgrade rehearsal, or a second process during a trial must not
    // count as a start. The release is then selected without saving the choice.
    const bool starts_no_node =
        asked.check || asked.rehearse || (!kept.trial.empty() && is_in_use(asked.data_directory));
    release = starts_no_node ? upgrade::next_start(kept, installed, "")
                             : choose(releases, installed, file, arguments);
  }
  ::setenv(upgrade::starter_variable, starter.c_str(), 1);
  ::setenv(upgrade::releases_variable, releases.c_str(), 1);
  std::vector<std::string> words{upgrade::program_of(releases, release).string()};
  words.insert(words.end(), arguments.begin(), arguments.end());
  const Error error = sys::become_program(std::move(words));
  report(LogLevel::error, to_string(error));
  return EXIT_FAILURE;
}
