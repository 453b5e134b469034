// An upgrade goes from release `plan.from` to release `plan.to`. plan.is_open() is true until it
// has ended, and `plan.why` says why it is waiting, is rolling back or has failed. question_of()
// returns the text of a problem that needs an operator, or "". steer() returns the plan as it would
// be after an operator's command.
#include "runtime/operations/upgrade/progress.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace mainstay::upgrade {

namespace {

using cluster::CodedText;
using json::Value;

// Returns true during a rollback, and after an upgrade has ended without success.
bool is_rolling_back(const Plan& plan) {
  return plan.state == State::returning || (plan.state == State::ended && !plan.why.empty());
}

// Returns the step of a node during or after a rollback. A node counts as "failed" if the new
// release failed on it, or if it is stuck on the new release.
std::string_view rollback_step(const Plan& plan, const Host& host) {
  if (host.release != plan.to) return host.failed == plan.to ? "failed" : "returned";
  return plan.is_open() && host.problem.empty() ? "returning" : "failed";
}

std::uint64_t median_figure(const std::vector<Window>& windows, std::uint64_t Window::*figure) {
  std::vector<std::uint64_t> values;
  for (const Window& window : windows)
    if (window.*figure != 0) values.push_back(window.*figure);
  std::sort(values.begin(), values.end());
  return values.empty() ? 0 : values[values.size() / 2];
}

// Returns a message with the machine-readable `code`, and with `reason` as its parameter.
CodedText with_reason(const char* code, const std::string& reason, std::string text) {
  return {code, {{"reason", Value::string(reason)}}, std::move(text)};
}

// Returns the decision that an operator must make about an upgrade in progress, if any. `question`
// is the result of question_of(). It equals `plan.why` if a paused upgrade has a problem.
std::optional<CodedText> question_of_open(const Plan& plan, const std::string& question) {
  if (plan.paused && question == plan.why)
    return with_reason("inconclusive", plan.why,
                       plan.why + ". Resume the upgrade, or roll it back");
  if (plan.paused)
    return CodedText{"paused", {}, "the upgrade is paused. Resume it, or roll it back"};
  if (plan.state == State::soaking)
    return CodedText{
        "finalize",
        {{"to", Value::string(plan.to)}},
        "all nodes run release " + plan.to + ". Finalize the upgrade, or roll it back"};
  if (question.empty()) return std::nullopt;
  return with_reason("attention", question, question);
}

}  // namespace

std::string_view step_of(const std::optional<Plan>& plan, const Host& host, bool is_connected) {
  if (!plan || plan->release_for(host.node).empty()) return "idle";
  if (is_rolling_back(*plan)) return rollback_step(*plan, host);
  if (!plan->is_open()) return host.release == plan->to ? "done" : "idle";
  // The nodes before index `moved` in `order` have been told to switch. The last of them is being
  // monitored, and the node at index `moved` is next.
  const auto position = static_cast<std::uint64_t>(
      std::find(plan->order.begin(), plan->order.end(), host.node) - plan->order.begin());
  if (position >= plan->moved)
    return plan->state == State::rehearsing && position == plan->moved ? "rehearsing" : "waiting";
  if (host.release != plan->to || host.ready_since == 0 || !is_connected) return "restarting";
  return plan->state == State::moving && position + 1 == plan->moved ? "watching" : "done";
}

std::optional<ReleaseFigures> figures_of(const Host& host, const std::string& release) {
  std::vector<Window> windows = host.windows;
  std::erase_if(windows, [&release](const Window& window) { return window.release != release; });
  if (windows.empty()) return std::nullopt;
  // A leader responds faster, so its measurements are used only if there are no others.
  const auto leads = [](const Window& window) { return window.leads; };
  if (!std::all_of(windows.begin(), windows.end(), leads)) std::erase_if(windows, leads);
  return ReleaseFigures{median_figure(windows, &Window::read_us),
                        median_figure(windows, &Window::write_us),
                        median_figure(windows, &Window::memory_kib), windows.size()};
}

// Returns one message for each node that cannot roll back. A rollback waits only a limited time for
// such a node. The node may therefore still run the new release after the plan has ended, so an
// ended plan is checked too.
std::vector<CodedText> blocked_rollbacks(const Plan& plan, const std::vector<Host>& hosts) {
  std::vector<CodedText> blocked;
  for (const Host& host : hosts)
    if (is_rolling_back(plan) && host.release == plan.to && !host.problem.empty())
      blocked.push_back(
          {"rollback_blocked",
           {{"node", Value::number(host.node)}, {"reason", Value::string(host.problem)}},
           fmt::format("node {0} cannot roll back, because release {1} would not start there: {2}. "
                       "Make sure that {1} is installed on that host, and remove the settings and "
                       "definition files that need release {3}. The node then rolls back by itself",
                       host.node, plan.from, host.problem, plan.to)});
  return blocked;
}

std::string_view to_string(Health::State state) {
  constexpr std::array<std::string_view, 6> names{"idle", "running",     "waiting",
                                                  "done", "rolled_back", "unknown"};
  return names.at(static_cast<std::size_t>(state));
}

Health health_of(const std::optional<Plan>& plan, const Facts& facts, std::uint64_t now,
                 bool is_current) {
  Health health;
  if (plan) health.report_age_ms = now - std::min(now, plan->since);
  if (!is_current) {
    health.state = Health::State::unknown;
    health.cause = "stale";
    return health;
  }
  health.version_to_finalize = unfinalized_version(plan, facts);
  if (const auto version = health.version_to_finalize)
    health.question = {"raise_version",
                       {{"version", Value::number(*version)}},
                       fmt::format("all nodes support cluster version {}, but the cluster uses an "
                                   "older one. To raise it, run `mainstay upgrade finalize`",
                                   *version)};
  if (plan) {
    health.problem = question_of(*plan, now);
    if (const auto blocked = blocked_rollbacks(*plan, facts.hosts); !blocked.empty())
      health.question = blocked.front();
    else if (plan->is_open())
      health.question = question_of_open(*plan, health.problem);
    else if (!health.problem.empty())
      health.question = with_reason("rolled_back", plan->why, health.problem);
    if (plan->is_open())
      health.state = health.question ? Health::State::waiting : Health::State::running;
    else
      health.state = is_rolling_back(*plan) ? Health::State::rolled_back : Health::State::done;
  }
  if (health.question) health.cause = health.question->code;
  return health;
}

std::optional<CodedText> obstacle_to(Ask ask, const std::optional<Plan>& plan) {
  if (!plan || !plan->is_open()) return CodedText{"no_upgrade", {}, "no upgrade is in progress"};
  if (plan->state == State::returning)
    return CodedText{"rolling_back", {}, "the upgrade is being rolled back"};
  // steer() only returns a changed copy of the plan, so it serves as a dry run of the command.
  if (const auto steered = steer(*plan, ask, "", 0); !steered)
    return CodedText{plan->state == State::finalizing ? "finalizing" : "not_finished",
                     {},
                     steered.error().message};
  if (ask == Ask::pause && plan->paused)
    return CodedText{"already_paused", {}, "the upgrade is already paused"};
  if (ask == Ask::resume && !plan->paused)
    return CodedText{"not_paused", {}, "the upgrade is not paused"};
  return std::nullopt;
}

std::vector<CodedText> describe_start(const Plan& plan, const std::optional<Lowering>& lowering) {
  std::vector<CodedText> steps;
  if (lowering)
    steps.push_back({"lower_version",
                     {{"version", Value::number(lowering->version)},
                      {"rows", Value::number(lowering->rows)},
                      {"lossy", Value::number(lowering->lossy)}},
                     fmt::format("lower the cluster version to {}, which rewrites up to {} records "
                                 "and old versions, of which {} lose data",
                                 lowering->version, lowering->rows, lowering->lossy)});
  if (plan.rehearse)
    steps.push_back(
        {"rehearse",
         {{"release", Value::string(plan.to)}, {"node", Value::number(plan.order[plan.moved])}},
         fmt::format("rehearse release {} on node {}", plan.to, plan.order[plan.moved])});
  json::Array order;
  for (const std::uint64_t node : plan.order) order.push_back(Value::number(node));
  steps.push_back({"upgrade_nodes",
                   {{"from", Value::string(plan.from)},
                    {"to", Value::string(plan.to)},
                    {"order", Value::array(std::move(order))}},
                   fmt::format("take all nodes from release {} to {}, in the order {}", plan.from,
                               plan.to, fmt::join(plan.order, " "))});
  return steps;
}

SteeringPlan describe_steering(const Plan& plan, Ask ask) {
  const auto planned = [&plan](const char* code, const char* text, const std::string& command) {
    return SteeringPlan{{code,
                         {{"from", Value::string(plan.from)},
                          {"to", Value::string(plan.to)},
                          {"nodes", Value::number(plan.moved)}},
                         text},
                        {},
                        "mainstay upgrade " + command};
  };
  SteeringPlan result;
  switch (ask) {
    case Ask::pause:
      result = planned("pause_upgrade", "pause the upgrade before the next node", "pause");
      break;
    case Ask::resume:
      result = planned("resume_upgrade", "resume the upgrade", "resume");
      break;
    case Ask::back:
      result =
          planned("roll_back_upgrade", "roll all nodes back to the previous release", "rollback");
      break;
    case Ask::finalize:
      result = planned("finalize_upgrade",
                       "finalize the upgrade, after which it cannot be rolled back", "finalize");
      result.warnings.push_back(
          {"no_rollback",
           {{"from", Value::string(plan.from)}},
           "afterwards, only `mainstay downgrade` can return to release " + plan.from});
      break;
  }
  if (auto obstacle = obstacle_to(ask, plan)) result.warnings.push_back(*std::move(obstacle));
  return result;
}

}  // namespace mainstay::upgrade
