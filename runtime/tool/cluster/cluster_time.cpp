// Implements `mainstay time status` and `time reset`, which show the cluster time and recover from
// wrong clocks. The "stored time" is the timestamp of the last write, and normally never decreases.
// If the nodes' clocks were ahead, it therefore stays in the future after they are corrected. `time
// reset` sets it back.
#include "runtime/tool/cluster/cluster_time.hpp"

#include <cstdlib>

#include <fmt/format.h>

#include "runtime/base/time_text.hpp"
#include "runtime/operations/backup/restore/log_time.hpp"
#include "runtime/tool/commands.hpp"
#include "runtime/tool/print.hpp"

namespace mainstay::tool {

namespace {

constexpr const char* cluster_time_target = "/v1/cluster/time";
// Polling for a corrected cluster time lasts 12 seconds, because the cluster time moves back only
// after the nodes have reported their corrected clocks twice.
constexpr int time_polls_max = 24;
constexpr Millis time_poll_interval{500};
// A reset is stored in the replicated records, where every node notices it within a second.
constexpr Millis reset_spreads_within{1'500};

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

Result<int> show_time_status(Run& run) {
  TRY_ASSIGN(const json::Value status, run.get(cluster_time_target));
  return print(run, status, time_status_text(status));
}

// Waits until the cluster time agrees with this machine's clock, and returns the time status. The
// nodes need a few seconds to notice that their clocks were corrected. --force skips the
// comparison.
Result<json::Value> await_right_clocks(Run& run, bool force) {
  for (int polls = 1;; ++polls) {
    TRY_ASSIGN(json::Value status, run.get(cluster_time_target));
    const auto time = mainstay::time_of(text_of(status, "time"));
    const WallTime here = run.world.clock.wall();
    if (force || (time && std::chrono::abs(*time - here) <= host_clock_error_max)) return status;
    if (polls == time_polls_max)
      return fail(Errc::conflict,
                  fmt::format("the cluster time is {}, but this machine's clock shows {}. Correct "
                              "the nodes' clocks first. If this machine's clock is the wrong one, "
                              "repeat the command with --force",
                              time_cell(status, "time", "unknown"), time_text(here)));
    run.world.pause(time_poll_interval);
  }
}

Result<int> reset_time(Run& run, bool force) {
  TRY_ASSIGN(const json::Value before, await_right_clocks(run, force));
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
  TRY_ASSIGN(const json::Value status, run.get(cluster_time_target));
  return cluster::service_levels::clocks_of(status);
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
  const auto force = std::make_shared<bool>(false);
  CLI::App* reset = group->add_subcommand(
      "reset",
      "Set the time stored in the cluster back to match the nodes' clocks. If those clocks were "
      "ahead, correct them first. After the reset, new writes get correct timestamps again.");
  reset->add_flag("--raise-version")
      ->description("Do nothing extra. Every supported cluster version allows the reset.");
  reset->add_flag("--force", *force,
                  "Reset the time even if the cluster time differs from this machine's clock.");
  add_plan(run, reset);
  on(run, reset, [&run, force] { return reset_time(run, *force); });
}

}  // namespace mainstay::tool
