// Implements `mainstay metrics`, which prints the Prometheus alert rules and the Grafana dashboard
// for a cluster.
#include <ostream>

#include "runtime/tool/cluster/monitoring.hpp"
#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

void add_metrics_commands(CLI::App& app, Run& run) {
  CLI::App* metrics =
      add_group(app, "metrics", "Print Prometheus alert rules and a Grafana dashboard.");
  CLI::App* alerts = metrics->add_subcommand("alerts", "Print the alert rules for Prometheus.");
  on(run, alerts, [&run]() -> Result<int> {
    run.world.out << (run.json ? alerts_json() : alerts_yaml());
    return 0;
  });
  CLI::App* dashboard =
      metrics->add_subcommand("dashboard", "Print a dashboard that you can import into Grafana.");
  on(run, dashboard, [&run]() -> Result<int> {
    run.world.out << dashboard_json();
    return 0;
  });
}

}  // namespace mainstay::tool
