// Implements `mainstay completion`, and the hidden command `reference`, from whose output
// docs/tool.md is generated.
#include <ostream>

#include "runtime/tool/cli/command_tree.hpp"
#include "runtime/tool/cli/help.hpp"
#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

void add_completion_commands(CLI::App& app, Run& run) {
  const auto shell = std::make_shared<std::string>();
  CLI::App* completion =
      app.add_subcommand("completion", "Print a completion script for bash or zsh.");
  completion->add_option("shell", *shell, "Shell to generate the script for.")
      ->required()
      ->check(CLI::IsMember({"bash", "zsh"}));
  on(run, completion, [&run, &app, shell]() -> Result<int> {
    run.world.out << (*shell == "bash" ? bash_completion(app) : zsh_completion(app));
    return 0;
  });
  CLI::App* reference =
      app.add_subcommand("reference", "Print the reference of all commands as Markdown.");
  reference->group("");
  on(run, reference, [&run, &app]() -> Result<int> {
    run.world.out << reference_of(app);
    return 0;
  });
}

}  // namespace mainstay::tool
