// A supervisor is an actor that starts its children in order, restarts failed children (see
// restart_policy.hpp) and stops them in reverse order.
//
// A restarted child is a new actor with a new handle. A child that needs a sibling's handle gets it
// in its start function, from StartContext::find. List such a child after the sibling, and use the
// strategy rest_for_one.
//
// A child counts as started as soon as its start function returns. Work that later children rely on
// therefore belongs in the start function or the actor's constructor, not in its first message. A
// failed start function counts as a failure of the child, even at the first start.
//
// When the restart budget is exhausted, the supervisor stops its children in reverse order and
// exits with an error. When a critical child fails, the supervisor exits immediately and kills its
// children, so that none of them acts on untrusted state. If the root supervisor exits with an
// error, its owner stops the process.
//
// The owner of a supervisor is its parent supervisor or the daemon. To stop a supervisor, send it
// an exit message with the reason user_shutdown. It exits after all its children have exited.
#pragma once

#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include <caf/event_based_actor.hpp>

#include "actors/kit/restart_policy.hpp"
#include "actors/kit/supervisor_api.hpp"
#include "runtime/base/result.hpp"

namespace mainstay::kit {

class Supervisor;

// The argument of a child's start function. It is valid only during that call.
class StartContext {
 public:
  StartContext(Supervisor& supervisor, caf::event_based_actor& self)
      : supervisor_{supervisor}, self_{self} {}

  // Spawns an actor. context.spawn<Admin>(args...) runs it on the shared scheduler threads, and
  // context.spawn<LogWriter, caf::detached>(args...) gives it its own thread.
  template <class Actor, caf::spawn_options Options = caf::no_spawn_options, class... Args>
  auto spawn(Args&&... args) {
    return self_.spawn<Actor, Options>(std::forward<Args>(args)...);
  }

  caf::actor_system& system() { return self_.system(); }
  // Returns the handle of the sibling with this name. REQUIRES: the sibling is listed before the
  // child that is being started.
  caf::actor find(const std::string& name) const;

 private:
  Supervisor& supervisor_;
  caf::event_based_actor& self_;
};

struct ChildSpec {
  std::string name;  // The name must be unique among the supervisor's children.
  // Creates the child. An error or an exception counts as a failure of the child.
  std::function<Result<caf::actor>(StartContext&)> start;
  RestartKind restart = RestartKind::permanent;
  // The failure of a critical child makes the supervisor exit immediately.
  bool critical = false;
  // The time that the child gets to exit after user_shutdown. After that it is killed.
  Millis shutdown{5'000};
  // The timeout of the periodic liveness probe. Zero disables the probe. A child that misses the
  // timeout is reported as not_started or not_answering. It is not restarted, because it may be
  // waiting for something that will still arrive.
  Millis answers_within{0};
  // The other children can work without an optional child. It restarts alone and does not use the
  // shared restart budget. If it keeps failing, the supervisor waits up to a minute before each
  // start.
  bool optional = false;
};

struct SupervisorSpec {
  std::string name;  // The component name in the supervisor's log lines.
  RestartStrategy strategy = RestartStrategy::one_for_one;
  RestartBudget budget;
  std::vector<ChildSpec> children;
  std::function<void()> heartbeat = {};  // If set, the supervisor calls it once a second.
};

class Supervisor final : public caf::event_based_actor {
 public:
  Supervisor(caf::actor_config& config, SupervisorSpec spec);

  caf::behavior make_behavior() override;
  const char* name() const override { return "supervisor"; }
  void on_exit() override;

 private:
  friend class StartContext;
  enum class Mode { running, stopping, killed };
  struct Child {
    caf::actor handle;
    ChildState state = ChildState::stopped;
    // The child has been started before, so its next start counts as a restart.
    bool attempted = false;
    std::uint64_t restarts = 0;
    // The number of times that the child was asked to stop. A shutdown timer carries this number,
    // so that the timer of an earlier request is ignored.
    std::uint64_t round = 0;
    std::uint64_t life = 0;  // Counts the child's starts.
    bool answered = false;   // The child has responded to a liveness probe since its last start.
    bool late = false;       // The last liveness probe timed out.
    // The reason for the child's last exit.
    std::string last_end;
    MonotonicTime started;
    // The number of consecutive times that an optional child exited soon after its start.
    std::size_t short_lives = 0;
  };

  void on_down(const caf::down_msg& down);
  void on_exit_request(const caf::exit_msg& request);
  void on_shutdown_tick(const ShutdownTick& tick);
  void on_backoff_over(std::size_t index);
  void on_heartbeat();
  // Sends a liveness probe to a child. on_life() handles the response or the timeout.
  void ask_for_life(std::size_t index);
  void on_life(const LifeTick& asked, bool answers);
  // Returns the child's state for status reports, refined by the results of its liveness probes.
  ChildState shown_state(std::size_t index) const;
  ChildList on_list() const;
  ChildFound on_find(const FindChild& wanted) const;

  // Records a child's exit. Unless the supervisor asked for that exit, restart_after_end() then
  // decides which children to restart.
  void child_ended(std::size_t index, const caf::error& reason);
  void restart_after_end(std::size_t index, bool normal);
  // Queues the stops and starts of a restart plan. proceed() then performs them.
  void carry_out(const RestartPlan& plan, std::size_t failed);
  // Makes the supervisor itself fail because of the child at index `failed`.
  void escalate(Escalation why, std::size_t failed);
  // Queues all running children for stopping. The supervisor then exits with `reason`.
  void begin_stop(caf::error reason);
  // Works through `to_stop_`, one child at a time, and then through `to_start_`.
  void proceed();
  // Asks the next child to stop. Returns true while the supervisor must wait for a child's exit.
  bool stop_next();
  void start_child(std::size_t index);
  Result<caf::actor> call_start(std::size_t index);

  const SupervisorSpec spec_;
  RestartPolicy policy_;
  std::vector<Child> children_;
  Mode mode_ = Mode::running;
  std::vector<std::size_t> to_stop_;  // The children to stop. The first element is stopped next.
  std::set<std::size_t> to_start_;
  caf::error end_reason_;
};

// These spawn a root or nested supervisor. A detached supervisor has its own thread, so its start
// functions may block, for example to open files.
caf::actor spawn_supervisor(caf::actor_system& system, SupervisorSpec spec);
caf::actor spawn_detached_supervisor(caf::actor_system& system, SupervisorSpec spec);

}  // namespace mainstay::kit
