#include "runtime/tool/tool.hpp"

#include <algorithm>
#include <ostream>

#include "runtime/record/author.hpp"
#include "runtime/tool/actor/actor_commands.hpp"
#include "runtime/tool/cli/command_text.hpp"
#include "runtime/tool/cli/help.hpp"
#include "runtime/tool/cli/usage_error.hpp"
#include "runtime/tool/cluster/alerts.hpp"
#include "runtime/tool/commands.hpp"
#include "runtime/tool/deploy/deploy.hpp"
#include "runtime/tool/flow/adapter_check.hpp"
#include "runtime/tool/lab/demo.hpp"
#include "runtime/tool/lab/torture.hpp"
#include "runtime/tool/records/answers.hpp"
#include "runtime/tool/records/purge.hpp"

namespace mainstay::tool {

namespace {

void add_context_options(CLI::App& app, Run& run) {
  app.add_option("--endpoint", run.flags.endpoints,
                 "Address of the node to connect to, as `host:port` or "
                 "`https://host[:port][/prefix]`. To send a token without TLS to another host, "
                 "write `http://` before the address. Repeat "
                 "the option to try several nodes in turn. By default, the tool looks in "
                 "`MAINSTAY_ENDPOINTS`, then in the context file, then in the configuration of a "
                 "node on this host. If it finds no address, it uses `127.0.0.1:7400`.")
      ->allow_extra_args(false);
  app.add_option("--context", run.flags.context,
                 "Name of the section in `~/.config/mainstay/context.toml` that holds the "
                 "connection settings. Default: the environment variable `MAINSTAY_CONTEXT`.");
  app.add_option("--token-file", run.flags.token_file,
                 "File that contains the API token. By default, the tool uses the environment "
                 "variable `MAINSTAY_TOKEN` or `MAINSTAY_TOKEN_FILE`, or the context file.");
  app.add_option(
      "--ca", run.flags.ca,
      "CA certificate file (PEM) for verifying the nodes' certificates. With this option, an "
      "endpoint given as `host:port` uses HTTPS. Default: `MAINSTAY_CA`, or the context file.");
  app.add_option("--deadline", run.deadline_text,
                 "Maximum time to spend on a request, including retries.")
      ->each([&run](const std::string&) { run.has_deadline = true; })
      ->capture_default_str();
  app.add_option("--note", run.note,
                 "Store this text with the author of each change, such as the reason for it.")
      ->check([](const std::string& given) -> std::string {
        // The note is validated early, because an import would otherwise report this error for each
        // row.
        const auto valid = record::check_note(given);
        return valid ? "" : valid.error().message;
      });
  app.add_flag("--json", run.json, "Print results and errors as JSON.");
}

void add_commands(CLI::App& app, Run& run) {
  for (const auto add : {add_status_command,       add_doctor_command,   add_collection_commands,
                         add_record_commands,      add_list_commands,    add_watch_command,
                         add_transaction_commands, add_ledger_commands,  add_operation_commands,
                         add_import_command,       add_export_command,   add_cluster_commands,
                         add_token_commands,       add_certs_commands,   add_deploy_command,
                         add_backup_commands,      add_restore_commands, add_drill_commands,
                         add_bench_command,        add_torture_command,  add_debug_commands,
                         add_flow_commands,        add_map_commands,     add_service_commands,
                         add_metrics_commands,     add_sla_command,      add_events_command,
                         add_upgrade_commands,     add_help_commands,    add_time_commands,
                         add_retention_commands,   add_demo_command,     add_region_commands,
                         add_conflict_commands,    add_alert_commands,   add_actor_commands,
                         add_answer_commands,      add_purge_commands,   add_adapter_commands,
                         add_completion_commands})
    add(app, run);
}

void define_tool(CLI::App& app, Run& run) {
  app.name("mainstay");
  app.description("Operate a Mainstay cluster and work with its data.");
  app.formatter_fn([](const CLI::App* command, const std::string&, CLI::AppFormatMode) {
    return help_of(*command);
  });
  app.set_help_flag("-h,--help", "Show the help of a command.");
  app.set_version_flag("--version", run.version, "Print the version of this tool.");
  app.require_subcommand(1);
  app.fallthrough();
  add_context_options(app, run);
  add_commands(app, run);
}

Result<int> run_parsed(CLI::App& app, Run& run, const std::vector<std::string>& arguments) {
  // CLI11 expects the arguments in reverse order.
  std::vector<std::string> reversed{arguments.rbegin(), arguments.rend()};
  try {
    app.parse(reversed);
  } catch (const CLI::ParseError& error) {
    // The parser may have stopped before it reached --json.
    run.json = std::find(arguments.begin(), arguments.end(), "--json") != arguments.end();
    if (error.get_exit_code() == 0) return app.exit(error, run.world.out, run.world.err);
    return fail(Errc::invalid_argument, usage_error(app, arguments, error.what()));
  }
  return run.action();
}

}  // namespace

int run(const std::vector<std::string>& arguments, const World& world, const std::string& version) {
  CLI::App app;
  Run run{world, version};
  define_tool(app, run);
  return run_and_report(run, [&] { return run_parsed(app, run, arguments); });
}

Result<std::string> parse_command(const std::vector<std::string>& arguments, const World& world) {
  CLI::App app;
  Run run{world, ""};
  define_tool(app, run);
  try {
    app.parse(std::vector<std::string>{arguments.rbegin(), arguments.rend()});
  } catch (const CLI::ParseError& error) {
    return fail(Errc::invalid_argument, usage_error(app, arguments, error.what()));
  }
  return path_of(chosen_in(app));
}

}  // namespace mainstay::tool
