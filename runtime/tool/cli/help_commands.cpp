// Implements `mainstay help` and `mainstay version`, which are equivalent to --help and --version.
#include <ostream>

#include "runtime/tool/cli/help.hpp"
#include "runtime/tool/cli/spelling.hpp"
#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

namespace {

Result<int> show_help(const Run& run, const CLI::App& app, const std::vector<std::string>& words,
                      bool all) {
  if (const std::string unknown = unknown_word(app, words); !unknown.empty())
    return fail(Errc::invalid_argument, unknown);
  run.world.out << (all && words.empty() ? complete_help_of(app)
                                         : help_of(command_named(app, words)));
  return 0;
}

}  // namespace

void add_help_commands(CLI::App& app, Run& run) {
  const auto words = std::make_shared<std::vector<std::string>>();
  CLI::App* help =
      app.add_subcommand("help", "Show the everyday commands, or the help of one command.");
  help->add_option("command", *words, "Name of the command, such as `backup run`.");
  const CLI::Option* all = help->add_flag("--all")->description("List all commands.");
  on(run, help,
     [&run, &app, words, all] { return show_help(run, app, *words, all->count() != 0); });

  on(run, app.add_subcommand("version", "Print the version of this tool."), [&run] {
    return print(run, json::Value::object({{"version", text(run.version)}}), run.version);
  });
}

}  // namespace mainstay::tool
