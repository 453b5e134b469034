#include "runtime/tool/lab/demo.hpp"

#include <system_error>

#include "runtime/sys/program.hpp"
#include "runtime/tool/programs.hpp"

namespace mainstay::tool {

namespace {

// Finds the script relative to the tool. This also works in a build directory, which has the same
// layout as an installation.
Result<std::filesystem::path> find_demo_script(const std::filesystem::path& tool) {
  std::filesystem::path script;
  for (const char* data : {"share", MAINSTAY_DATADIR}) {
    script = tool.parent_path().parent_path() / data / "mainstay/demo/start.py";
    std::error_code ignored;
    if (std::filesystem::exists(script, ignored)) return script;
  }
  return fail(Errc::not_found, "the demo is not installed: " + script.string() +
                                   " is missing. Install the package mainstay, or run ./quickstart "
                                   "in a clone of the repository");
}

// Prefers the Python interpreter that the release archive includes. Otherwise, python3 is taken
// from PATH.
std::string find_python(const std::filesystem::path& tool) {
  const auto included = tool.parent_path().parent_path() / "lib/mainstay/python/bin/python3";
  std::error_code ignored;
  return std::filesystem::exists(included, ignored) ? included.string() : "python3";
}

// Replaces this process, so that signals and the terminal reach the demo directly.
Result<int> become_demo(const Run& run, DemoOptions options) {
  options.json = run.json;
  if (!run.flags.endpoints.empty() || !run.flags.context.empty())
    return fail(Errc::invalid_argument,
                "the demo runs its own cluster, so --endpoint and --context do not apply. Use "
                "--port to choose a port or a running demo");
  TRY_ASSIGN(const std::filesystem::path tool, this_program());
  TRY_ASSIGN(std::vector<std::string> words, demo_command_line(options, tool));
  if (options.action == "start") {
    TRY_ASSIGN(const std::filesystem::path daemon, find_release(run.world.environment, "this"));
    words.push_back("--daemon=" + daemon.string());
  }
  const Error error = sys::become_program(std::move(words));
  return fail(Errc::not_found, error.message +
                                   ". The demo needs Python 3.11 or later. On Debian, install the "
                                   "package python3");
}

}  // namespace

Result<std::vector<std::string>> demo_command_line(const DemoOptions& options,
                                                   const std::filesystem::path& tool) {
  TRY_ASSIGN(const std::filesystem::path script, find_demo_script(tool));
  // -I ignores the user's Python settings and modules. -B writes nothing into the installation.
  std::vector<std::string> words{find_python(tool), "-I", "-B", script.string(), options.action};
  if (options.node) words.push_back(std::to_string(*options.node));
  words.push_back("--tool=" + tool.string());
  if (options.port) words.push_back("--port=" + std::to_string(*options.port));
  if (options.orders) words.push_back("--orders=" + std::to_string(*options.orders));
  if (!options.directory.empty()) words.push_back("--directory=" + options.directory);
  if (options.exit) words.emplace_back("--exit");
  if (options.regions) words.emplace_back("--regions");
  if (options.json) words.emplace_back("--json");
  return words;
}

void add_demo_command(CLI::App& app, Run& run) {
  const auto options = std::make_shared<DemoOptions>();
  CLI::App* command = app.add_subcommand(
      "demo",
      "Run a demo cluster with a sample plant on this machine. The demo starts three nodes without "
      "authentication, processes sample orders, takes backups and prints the address of the web "
      "console. To control a running demo, type an action at its prompt, or run `mainstay demo "
      "ACTION` in another terminal.");
  command
      ->add_option("action", options->action,
                   "`start` starts the demo. `status` shows its nodes and orders. `kill` kills a "
                   "node, and `restart` starts it again. `kill-worker` kills the worker process of "
                   "the order actors. `faulty-order` sends an order that "
                   "becomes a dead letter. `lose-disks` kills all nodes of the demo and deletes "
                   "their data, and `restore` restores them from the backup. `check` compares the "
                   "data of the ERP, the MES, the WMS and the cluster. `stop` ends the demo.")
      ->check(CLI::IsMember({"start", "status", "kill", "restart", "kill-worker", "faulty-order",
                             "lose-disks", "restore", "check", "stop"}))
      ->capture_default_str();
  command->add_option("node", options->node,
                      "ID of the node to kill or restart. By default, `kill` kills the leader, and "
                      "`restart` starts all nodes that are down.");
  command->add_flag("--exit", options->exit,
                    "Demonstrate failover, integration and disaster recovery without a prompt, and "
                    "then exit. The exit code is 0 only if all checks pass.");
  command->add_flag(
      "--regions", options->regions,
      "Demonstrate two regions without a prompt, and then exit. The demo cuts their link and "
      "causes a conflict. Then the primary region fails, the other region takes over, and the "
      "failed region returns. The exit code is 0 only if all checks pass.");
  command
      ->add_option("--orders", options->orders,
                   "Number of orders that the sample plant processes. By default, it processes 60 "
                   "orders with --exit or --regions, and otherwise has no limit.")
      ->check(CLI::Range(0, 1'000'000));
  command->add_option("--directory", options->directory,
                      "Store the data in this directory, and keep it at the end. By default, the "
                      "demo uses a temporary directory and deletes it. With an action, this option "
                      "selects one of several running demos.");
  command
      ->add_option("--port", options->port,
                   "Port of the first node, 7400 by default. If the port is in use, the demo takes "
                   "the next free one. Use 0 for any free port. With an action, this option "
                   "selects one of several running demos.")
      ->check(CLI::Range(0, 65'535));
  on(run, command, [&run, options] { return become_demo(run, *options); });
}

}  // namespace mainstay::tool
