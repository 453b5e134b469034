// The commands `mainstay retention show` and `mainstay retention set`. The retention window is how
// long the cluster keeps idempotency keys, the change feed and old record versions.
#include "runtime/record/retention.hpp"

#include <fmt/format.h>

#include "runtime/base/config/values.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

namespace {

constexpr const char* retention_target = "/v1/cluster/retention";

struct RetentionOptions {
  std::string window;
  std::string operation;
  bool accept_loss = false;
};

Result<int> show_retention(Run& run) {
  TRY_ASSIGN(const json::Value status, run.get(retention_target));
  const std::string oldest = json::text_of(status, "oldest_change");
  return print(
      run, status,
      fmt::format("window         {} hours\noldest change  {}",
                  json::number_at(status, "window_hours"), oldest.empty() ? "none" : oldest));
}

// Parses a window such as "12h" or "7d". parse_duration() has no unit for days, so "7d" is parsed
// as "7h" and multiplied by 24.
Result<std::uint64_t> retention_hours_of(const std::string& window) {
  const bool in_days = window.ends_with('d');
  const auto length =
      config::parse_duration(in_days ? window.substr(0, window.size() - 1) + "h" : window);
  const auto millis = static_cast<std::uint64_t>(length.value_or(Millis{0}).count());
  const std::uint64_t hours = millis / record::retention_hour_ms * (in_days ? 24 : 1);
  if (millis % record::retention_hour_ms == 0 && hours >= record::retention_hours_min &&
      hours <= record::retention_hours_max)
    return hours;
  return fail(Errc::invalid_argument,
              fmt::format("'{}' is not a valid retention window. Give a whole number of hours from "
                          "{}h to {}h, such as 12h or 7d",
                          window, record::retention_hours_min, record::retention_hours_max));
}

Result<int> change_retention(Run& run, const RetentionOptions& options) {
  TRY_ASSIGN(const std::uint64_t hours, retention_hours_of(options.window));
  TRY_ASSIGN(const json::Value status, run.get(retention_target));
  const std::uint64_t before = json::number_at(status, "window_hours");
  if (run.plan)
    return print_plan(
        run, fmt::format("change the retention window from {} to {} hours{}", before, hours,
                         hours < before ? " and delete older idempotency keys, feed "
                                          "changes and record versions"
                                        : ""));
  TRY(send_write(run, {.target = retention_target,
                       .body = fmt::format(R"({{"window_hours":{},"accept_loss":{}}})", hours,
                                           options.accept_loss),
                       .content_type = "application/json",
                       .operation = options.operation}));
  return print(run, json::Value::object({{"window_hours", json::Value::number(hours)}}),
               fmt::format("the retention window is {} hours", hours));
}

}  // namespace

void add_retention_commands(CLI::App& app, Run& run) {
  CLI::App* group = add_group(
      app, "retention",
      "Show or set how long the cluster keeps idempotency keys, feed changes and record versions.");
  on(run,
     group->add_subcommand(
         "show",
         "Show how long the cluster keeps its history, and the oldest change that it still has."),
     [&run] { return show_retention(run); });
  const auto options = std::make_shared<RetentionOptions>();
  CLI::App* set =
      group->add_subcommand("set",
                            "Set how long the cluster keeps its history (the retention window). "
                            "The history consists of idempotency keys, feed changes and record "
                            "versions. Disk use grows in proportion to the window.");
  set->add_option("window", options->window,
                  "The new window in whole hours, from 2h to 720h. A new cluster starts with a "
                  "window of 48h.")
      ->required();
  set->add_flag("--accept-loss", options->accept_loss,
                "Allow the window to be shortened. The nodes permanently delete the history that "
                "is older than the new window. A write that is retried after the window has passed "
                "is applied a second time.");
  add_operation(run, set, options->operation);
  on(run, set, [&run, options] { return change_retention(run, *options); });
}

}  // namespace mainstay::tool
