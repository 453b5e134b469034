// Decides how a supervisor reacts when a child exits. The logic uses no actors, so each rule can be
// tested in isolation. The terms and rules come from Erlang/OTP ("Supervisor Behaviour" in the OTP
// design principles). Differences are noted where they occur.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <vector>

#include "runtime/base/time.hpp"

namespace mainstay::kit {

enum class RestartStrategy : std::uint8_t {
  one_for_one,  // Restarts only the child that exited.
  // The later children depend on the child that exited. They are stopped in reverse order. Then
  // that child and the later children are started in order.
  rest_for_one,
};

enum class RestartKind : std::uint8_t {
  permanent,  // The child is always restarted, even after a normal exit.
  transient,  // The child is restarted only after a failure.
  temporary,  // The child is never restarted.
};

// Allows at most `restarts_max` restarts in any period of length `within`. Beyond that, restarting
// evidently does not help, so the supervisor fails too (it escalates).
struct RestartBudget {
  std::size_t restarts_max = 5;
  Millis within{10'000};
};

struct ChildRule {
  RestartKind restart = RestartKind::permanent;
  // A critical child is never restarted after a failure. The failure escalates immediately,
  // regardless of the budget. For example, the node's storage actors and its Raft replica are
  // critical (guarantee P7 in docs/guarantees.md).
  bool critical = false;
};

// The reason why a supervisor must fail instead of restarting a child.
enum class Escalation : std::uint8_t { none, critical_child, budget_spent };

// The supervisor's next steps, as indexes into its list of children. `stop` is in descending order,
// and `start` is in ascending order. Apart from the child that exited, the supervisor skips any
// child in `start` that was not running when the plan was made.
struct RestartPlan {
  Escalation escalation = Escalation::none;
  std::vector<std::size_t> stop;
  std::vector<std::size_t> start;
};

// Applies the restart rules and tracks the restart budget. One supervisor owns the object, which is
// not thread-safe.
class RestartPolicy {
 public:
  RestartPolicy(RestartStrategy strategy, RestartBudget budget, std::vector<ChildRule> children);

  // Returns the plan for a child that exited without being asked to stop. `normal` means that it
  // exited without an error. REQUIRES: `now` does not decrease between calls.
  RestartPlan on_exit(std::size_t child, bool normal, MonotonicTime now);

  std::uint64_t restarts_total() const { return restarts_total_; }

 private:
  // Charges one restart to the budget. Returns false if the budget is exhausted.
  bool spend(MonotonicTime now);

  const RestartStrategy strategy_;
  const RestartBudget budget_;
  const std::vector<ChildRule> children_;
  // The times of the restarts that still count against the budget, oldest first.
  std::deque<MonotonicTime> recent_;
  std::uint64_t restarts_total_ = 0;
};

}  // namespace mainstay::kit
