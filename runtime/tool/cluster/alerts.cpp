#include "runtime/tool/cluster/alerts.hpp"

#include <fmt/format.h>

#include "runtime/operations/alerts/delivery.hpp"

namespace mainstay::tool {

namespace {

Result<int> test_alerts(Run& run) {
  TRY_ASSIGN(client::Session * session, run.session());
  TRY(cluster_view(run));  // This finds a node that responds within the usual deadline.
  const Millis wait = run.deadline + alerts::test_mail_time_max;
  TRY_ASSIGN(const http::Reply reply,
             session->ask(http::Call{http::Method::post, "/v1/alerts/test"},
                          {wait, wait, client::Repeat::unless_sent}));
  TRY_ASSIGN(const json::Value result, object_of(reply));
  std::string lines = fmt::format("node {} tested these channels:", number_at(result, "node"));
  bool all_work = true;
  for (const json::Value& channel : items_at(result, "channels")) {
    const std::string problem = text_of(channel, "problem");
    all_work = all_work && problem.empty();
    lines += fmt::format("\n{}: {}", text_of(channel, "channel"),
                         problem.empty() ? "delivered" : "failed: " + problem);
  }
  print(run, result, lines);
  return all_work ? 0 : exit_code_of(Errc::unavailable);
}

}  // namespace

void add_alert_commands(CLI::App& app, Run& run) {
  CLI::App* group = add_group(app, "alerts", "Check the alerts that the nodes send.");
  CLI::App* test = group->add_subcommand(
      "test",
      "Send a test message to every channel in `alerts.conf`. One node sends it, which you can "
      "choose with `--endpoint`. The exit code is 5 if a channel fails.");
  on(run, test, [&run] { return test_alerts(run); });
}

}  // namespace mainstay::tool
