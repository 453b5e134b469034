// Implements `mainstay sla`. It computes the report itself from the stored time spans in which the
// cluster was available.
#include "runtime/cluster/sla_report.hpp"
#include "runtime/tool/cluster/cluster_time.hpp"
#include "runtime/tool/commands.hpp"
#include "runtime/tool/print.hpp"

namespace mainstay::tool {

namespace {

namespace levels = cluster::service_levels;

struct SlaOptions {
  std::string month;
  bool budget = false;
};

// Reads the stored time spans in which the cluster was available.
Result<levels::Measurements> read_measurements(Run& run) {
  levels::Measurements stored;
  const auto read = each_item(run, collection_target(levels::spans) + "/records?limit=1000",
                              "records", "", [&stored](const json::Value& record) {
                                if (const json::Value* row = record.find("value")) stored.add(*row);
                                return true;
                              });
  if (!read && read.error().code != Errc::not_found) return Failure{read.error()};
  return stored;
}

std::string sla_text(const json::Value& summary) {
  std::vector<Row> rows{{"availability", cell_of(summary.find("availability_percent")) + " %"},
                        {"measured", text_of(summary, "from") + " to " + text_of(summary, "until")},
                        {"down", cell_of(summary.find("down_seconds")) + " s"}};
  if (const json::Value* budget = summary.find("budget_seconds"))
    rows.push_back({"error budget", cell_of(summary.find("budget_remaining_seconds")) + " s of " +
                                        cell_of(budget) + " s left (target " +
                                        levels::target_percent + " %)"});
  if (json::flag_at(summary, "stale"))
    rows.push_back({"stale", "nothing was measured after " + text_of(summary, "until") +
                                 ". Check that the '" + levels::kind + "' service is running"});
  for (const json::Value& outage : json::items_at(summary, "outages"))
    rows.push_back(
        {"outage",
         text_of(outage, "from") + ", " + cell_of(outage.find("seconds")) + " s" +
             (json::flag_at(outage, "uncertain") ? " (uncertain: the clocks were wrong)" : "")});
  for (const json::Value& span : json::items_at(summary, "taken_over"))
    rows.push_back({"taken over", text_of(span, "from") + ", " + cell_of(span.find("seconds")) +
                                      " s (see the report of the other region)"});
  std::string text = table_text(rows);
  text.pop_back();
  return text;
}

Result<int> show_levels(Run& run, const SlaOptions& options) {
  const WallTime now = run.world.clock.wall();
  const auto month =
      options.month.empty() ? levels::month_at(now) : levels::month_of(options.month);
  if (!month)
    return fail(Errc::invalid_argument,
                "--month must be a month such as 2026-12, not '" + options.month + "'");
  TRY_ASSIGN(const ClusterTime time, read_cluster_time(run));
  TRY_ASSIGN(const levels::Measurements stored, read_measurements(run));
  TRY_ASSIGN(const levels::Report report,
             levels::report_of(*month, stored.served, time, now, stored.take_overs));
  json::Value summary = to_value(report, tool::time_text);
  if (options.budget) add_budget(summary, report);
  return print(run, summary, sla_text(summary));
}

}  // namespace

void add_sla_command(CLI::App& app, Run& run) {
  const auto options = std::make_shared<SlaOptions>();
  CLI::App* command =
      app.add_subcommand("sla", "Show the cluster's availability and outages for one month.");
  command->add_option("--month", options->month,
                      "Report on this month (UTC), such as 2026-12. Default: the current month.");
  command->add_flag("--budget", options->budget,
                    "Also show how much downtime the availability target still allows that month.");
  on(run, command, [&run, options] { return show_levels(run, *options); });
}

}  // namespace mainstay::tool
