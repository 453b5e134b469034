#include "runtime/tool/lab/torture.hpp"

#include <filesystem>
#include <system_error>

#include "runtime/sys/program.hpp"
#include "runtime/tool/lab/torture_arguments.hpp"
#include "runtime/tool/programs.hpp"

namespace mainstay::tool {

namespace {

// Only the program beside the tool counts, because one in PATH could belong to another release.
Result<std::filesystem::path> find_torture_program() {
  TRY_ASSIGN(std::filesystem::path program, this_program());
  program.replace_filename("mainstay-torture");
  std::error_code ignored;
  if (std::filesystem::exists(program, ignored)) return program;
  return fail(Errc::not_found,
              "this command needs the program " + program.string() +
                  ", which is missing. Install the package mainstay-torture. If you used "
                  "./quickstart, run `cmake --build build/check --target mainstay-torture`");
}

// Replaces this process, so that signals, the terminal and the exit code are those of the test.
// The program receives `words`, followed by the options that `command` was given.
Result<int> become_torture(const Run& run, const CLI::App& command,
                           std::vector<std::string> words) {
  TRY_ASSIGN(const std::filesystem::path program, find_torture_program());
  words.insert(words.begin(), program.string());
  for (const CLI::Option* option : command.get_options()) {
    const std::string name = "--" + option->get_single_name();
    for (const std::string& value : option->results()) {
      // After "=", an empty value would count as a missing one.
      if (value.empty())
        words.insert(words.end(), {name, value});
      else
        words.emplace_back(name).append("=").append(value);
    }
  }
  if (run.json) words.emplace_back("--json");
  return Failure{sys::become_program(std::move(words))};
}

}  // namespace

void add_torture_command(CLI::App& app, Run& run) {
  const auto given = std::make_shared<TortureArguments>();
  CLI::App* command =
      app.add_subcommand("torture",
                         "Test a temporary cluster under load and injected faults. The command "
                         "starts its own cluster on this machine and checks Mainstay's guarantees. "
                         "The exit code is 0 only if all of them hold. It needs the package "
                         "`mainstay-torture`.");
  add_torture_options(command, run, *given);
  // The action keeps `given` alive, because the parser writes to it.
  on(run, command, [&run, command, given] { return become_torture(run, *command, {}); });
}

void add_exercise_command(CLI::App& upgrade, Run& run) {
  const auto given = std::make_shared<ExerciseArguments>();
  CLI::App* command = upgrade.add_subcommand(
      "exercise",
      "Test an upgrade between two releases on a temporary cluster. The command starts its own "
      "cluster on this machine. While test clients send requests, it upgrades the cluster, rolls "
      "back, upgrades again, finalizes and downgrades. It then injects faults while the nodes run "
      "a mix of both releases. The exit code is 0 only if no client saw a lost or duplicated "
      "write, a wrong result or a rejected request. It needs the package `mainstay-torture`.");
  add_exercise_options(command, run, *given);
  on(run, command, [&run, command, given] { return become_torture(run, *command, {"exercise"}); });
}

}  // namespace mainstay::tool
