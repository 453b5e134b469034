// Describes a rolling upgrade for operators. This covers each node's step, the measurements of both
// releases, any pending decision, and what each action would do. These functions do no I/O.
//
// The inputs come from plan.hpp. A Plan is the record of the upgrade, a Host is one node's status,
// and an Ask is an operator's command. A cluster::CodedText is a message with a machine-readable
// code and parameters.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "runtime/cluster/coded_text.hpp"
#include "runtime/operations/upgrade/plan.hpp"

namespace mainstay::upgrade {

// Returns the node's step: "idle", "waiting", "rehearsing", "restarting", "watching", "done",
// "returning", "returned" or "failed".
std::string_view step_of(const std::optional<Plan>& plan, const Host& host, bool is_connected);

// The medians of a node's measurements with one release. 0 means not measured.
struct ReleaseFigures {
  std::uint64_t read_us = 0, write_us = 0, memory_kib = 0;
  std::size_t windows = 0;
};
std::optional<ReleaseFigures> figures_of(const Host& host, const std::string& release);

// Returns one message for each node that cannot roll back to the previous release.
std::vector<cluster::CodedText> blocked_rollbacks(const Plan& plan, const std::vector<Host>& hosts);

struct Health {
  enum class State : std::uint8_t { idle, running, waiting, done, rolled_back, unknown };

  State state = State::idle;
  std::string cause = "none";                  // "none", "stale", or the code of `question`.
  std::optional<std::uint64_t> report_age_ms;  // The time since the plan's last step.
  std::optional<cluster::CodedText> question;  // The decision that an operator must make, if any.
  // Describes what needs an operator's attention, or is empty. A pending finalization appears in
  // `question` at once, but here only after a week.
  std::string problem;
  std::optional<record::ClusterVersion> version_to_finalize;
};
std::string_view to_string(Health::State state);

// Summarizes the state of the last upgrade. All status reports should use this function.
// `is_current` is false if `plan` may be out of date.
Health health_of(const std::optional<Plan>& plan, const Facts& facts, std::uint64_t now,
                 bool is_current = true);

// Returns the reason why the action is impossible or would change nothing, or nullopt if it can be
// taken.
std::optional<cluster::CodedText> obstacle_to(Ask ask, const std::optional<Plan>& plan);

// The effect of lowering the cluster version to `version`. It rewrites `rows` rows, of which
// `lossy` lose data.
struct Lowering {
  record::ClusterVersion version = 1;
  std::uint64_t rows = 0, lossy = 0;
};
// Describes the steps of a plan from make_plan().
std::vector<cluster::CodedText> describe_start(const Plan& plan,
                                               const std::optional<Lowering>& lowering);

// What an operator's command would do, with any warnings and the equivalent command line.
struct SteeringPlan {
  cluster::CodedText effect;
  std::vector<cluster::CodedText> warnings;
  std::string command;
};
SteeringPlan describe_steering(const Plan& plan, Ask ask);

}  // namespace mainstay::upgrade
