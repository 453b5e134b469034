// The command `mainstay events`.
#include "runtime/base/limits.hpp"
#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

namespace {

Result<int> show_events(Run& run, std::size_t limit) {
  TRY_ASSIGN(const json::Value page, run.get("/v1/events?limit=" + std::to_string(limit)));
  if (!run.json)
    print_notice(run, "these are the events that node " + cell_of(page.find("node")) +
                          " has observed. Events before " + text_of(page, "recorded_since") +
                          " may be missing");
  return print_rows(run, items_at(page, "events"),
                    {{"WHEN", "time"}, {"SEVERITY", "severity"}, {"EVENT", "message"}});
}

}  // namespace

void add_events_command(CLI::App& app, Run& run) {
  constexpr std::size_t limit_default = 50;
  const auto limit = std::make_shared<std::size_t>(limit_default);
  CLI::App* command = app.add_subcommand(
      "events",
      "Show recent events, such as leader changes and backups, newest first. The command also "
      "works without a quorum.");
  command->add_option("--limit", *limit, "Show at most this many results.")
      ->check(CLI::Range(std::size_t{1}, std::size_t{limits::list_records_max}))
      ->capture_default_str();
  on(run, command, [&run, limit] { return show_events(run, *limit); });
}

}  // namespace mainstay::tool
