// Implements `mainstay time status` and `time reset`, which show the cluster time and recover from
// wrong clocks. The "stored time" is the timestamp of the last write, and normally never decreases.
// If the nodes' clocks were ahead, it therefore stays in the future after they are corrected. `time
// reset` sets it back.
#include "runtime/tool/cluster/cluster_time.hpp"

#include <cstdlib>

#include <fmt/format.h>

#include "runtime/backup/restore/log_time.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/record/versions/version.hpp"
#include "runtime/tool/commands.hpp"
#include "runtime/tool/print.hpp"
#include "runtime/upgrade/plan.hpp"

namespace mainstay::tool {

namespace {

constexpr const char* cluster_time_target = "/v1/cluster/time";
// Polling for a corrected cluster time lasts 12 seconds, because corrected clocks can take ten
// seconds to change that time. Nodes of release 0.5 report their clocks every five seconds, and the
// cluster time moves back only after two reports.
constexpr int time_polls_max = 24;
constexpr Millis time_poll_interval{500};
// A reset is stored in the replicated records, where every node notices it within a second.
constexpr Millis reset_spreads_within{1'500};

struct TimeResetOptions {
  bool raise_version = false;
  bool force = false;
};

std::string time_cell(const json::Value& object, std::string_view name, const char* otherwise) {
  const std::string time = text_of(object, name);
  return time.empty() ? otherwise : time;
}

// Reads a field that holds a signed number of milliseconds. A missing field gives 0.
Millis span_at(const json::Value& status, std::string_view name) {
  const json::Value* number = json::find(status, name, json::Type::number);
  return Millis{number == nullptr ? 0 : std::strtoll(number->text().c_str(), nullptr, 10)};
}

std::string time_status_text(const json::Value& status) {
  std::vector<Row> rows{{"cluster time", time_cell(status, "time", "unknown")},
                        {"confirmed", json::flag_at(status, "confirmed") ? "yes" : "no"},
                        {"last write", time_cell(status, "stored_time", "none")}};
  if (const Millis ahead = span_at(status, "stored_ahead_ms"); ahead != Millis{0})
    rows.push_back({"stored time ahead", clock_span_text(ahead)});
  if (const Millis jump = span_at(status, "jump_ms"); jump != Millis{0})
    rows.push_back(
        {"clocks jumped", clock_span_text(jump) + (jump > Millis{0} ? " forward" : " back")});
  if (const Millis delay = span_at(status, "retention_delay_ms"); delay != Millis{0})
    rows.push_back({"expiry delayed", clock_span_text(delay)});
  for (const json::Value& span : items_at(status, "uncertain"))
    rows.push_back({"uncertain", text_of(span, "from") + " to " + time_cell(span, "until", "now")});
  std::string text = table_text(rows);
  text.pop_back();
  return text;
}

Result<json::Value> get_time_status(Run& run) {
  auto status = run.get(cluster_time_target);
  if (!status && status.error().code == Errc::not_found)
    return fail(Errc::not_found,
                "the node does not report the cluster time. `mainstay time` needs release 0.6.0 or "
                "later on the nodes");
  return status;
}

Result<int> show_time_status(Run& run) {
  TRY_ASSIGN(const json::Value status, get_time_status(run));
  return print(run, status, time_status_text(status));
}

// Waits until the cluster time agrees with this machine's clock, and returns the time status. The
// nodes need a few seconds to notice that their clocks were corrected. --force skips the
// comparison.
Result<json::Value> await_right_clocks(Run& run, const TimeResetOptions& options) {
  for (int polls = 1;; ++polls) {
    TRY_ASSIGN(json::Value status, get_time_status(run));
    const auto time = mainstay::time_of(text_of(status, "time"));
    const WallTime here = run.world.clock.wall();
    if (options.force || (time && std::chrono::abs(*time - here) <= host_clock_error_max))
      return status;
    if (polls == time_polls_max)
      return fail(Errc::conflict,
                  fmt::format("the cluster time is {}, but this machine's clock shows {}. Correct "
                              "the nodes' clocks first. If this machine's clock is the wrong one, "
                              "repeat the command with --force",
                              time_cell(status, "time", "unknown"), time_text(here)));
    run.world.pause(time_poll_interval);
  }
}

bool upgrade_is_open(Run& run) {
  const auto answer = run.get("/v1/upgrade");
  const json::Value* row = answer ? json::find(*answer, "upgrade", json::Type::object) : nullptr;
  if (row == nullptr) return false;
  const auto plan = upgrade::plan_of(*row);
  return plan && plan->is_open();
}

// Raises the cluster version, which selects the data formats, to the lowest version that supports a
// reset. Then waits for the change to take effect.
Result<void> raise_version_for_reset(Run& run) {
  const auto is_raised = [&run]() -> Result<bool> {
    TRY_ASSIGN(const json::Value cluster, run.get("/v1/cluster"));
    return number_at(cluster, "cluster_version") >= record::majority_time_version;
  };
  TRY_ASSIGN(bool raised, is_raised());
  if (raised) return {};
  if (upgrade_is_open(run))
    return fail(Errc::conflict,
                "cannot raise the cluster version during an upgrade. Run `mainstay upgrade "
                "finalize` first, and then `mainstay time reset`");
  if (run.plan) return {};
  http::Call call{http::Method::post, "/v1/cluster/version"};
  call.headers.emplace_back("Content-Type", "application/json");
  call.body = Bytes{fmt::format(R"({{"to":{}}})", record::majority_time_version)};
  TRY(run.ask(call));
  for (int polls = 0; polls < time_polls_max && !raised; ++polls) {
    run.world.pause(time_poll_interval);
    TRY_ASSIGN(raised, is_raised());
  }
  return {};
}

Result<int> reset_time(Run& run, const TimeResetOptions& options) {
  if (options.raise_version) TRY(raise_version_for_reset(run));
  TRY_ASSIGN(const json::Value before, await_right_clocks(run, options));
  const Millis ahead = span_at(before, "stored_ahead_ms");
  if (run.plan)
    return print_plan(
        run, ahead == Millis{0}
                 ? "leave the stored time as it is, because it is not ahead of the nodes' clocks"
                 : "set the stored time back by " + clock_span_text(ahead));
  TRY(send_write(run, {.method = http::Method::post, .target = "/v1/cluster/time/reset"}));
  run.world.pause(reset_spreads_within);
  TRY_ASSIGN(const json::Value after, run.get(cluster_time_target));
  if (span_at(after, "stored_ahead_ms") != Millis{0})
    return fail(Errc::conflict,
                "the stored time is still ahead of the nodes' clocks, because the leader could not "
                "confirm the time "
                "with a majority of the clocks. Run `mainstay doctor`, and try again");
  const std::string done = ahead == Millis{0}
                               ? "the stored time was not ahead"
                               : "set the stored time back by " + clock_span_text(ahead);
  return print(run, after, done + ". The cluster time is " + text_of(after, "time"));
}

}  // namespace

Result<ClusterTime> read_cluster_time(Run& run) {
  const auto status = run.get(cluster_time_target);
  if (!status && status.error().code == Errc::not_found) return ClusterTime{};
  if (!status) return Failure{status.error()};
  return cluster::service_levels::clocks_of(*status);
}

Result<void> check_time_is_certain(Run& run, WallTime at) {
  TRY_ASSIGN(const ClusterTime time, read_cluster_time(run));
  for (const cluster::service_levels::Span& period : time.uncertain)
    if (period.from <= at && at < period.until) return backup::time_is_uncertain(at);
  return {};
}

void add_time_commands(CLI::App& app, Run& run) {
  CLI::App* group = add_group(app, "time", "Show the cluster time, or recover from wrong clocks.");
  on(run,
     group->add_subcommand("status",
                           "Show the cluster time and any problems that wrong clocks have caused."),
     [&run] { return show_time_status(run); });
  const auto options = std::make_shared<TimeResetOptions>();
  CLI::App* reset = group->add_subcommand(
      "reset",
      "Set the time stored in the cluster back to match the nodes' clocks. If those clocks were "
      "ahead, correct them first. After the reset, new writes get correct timestamps again.");
  reset->add_flag("--raise-version", options->raise_version,
                  "Raise the cluster version (the version of its data formats) if the reset "
                  "requires it. This can end the way back to an older release, as the upgrade "
                  "notes explain.");
  reset->add_flag("--force", options->force,
                  "Reset the time even if the cluster time differs from this machine's clock.");
  add_plan(run, reset);
  on(run, reset, [&run, options] { return reset_time(run, *options); });
}

}  // namespace mainstay::tool
