// The interface for writing a service. A service is an actor that the cluster runs on one node or
// on every node. The cluster restarts it when it fails, and moves it when its node dies. See
// docs/services.md.
//
//   class Counter {
//    public:
//     explicit Counter(service::Self& self) : self_{self} {}
//     caf::behavior make_behavior() {
//       self_.follow({"orders"});
//       return {[this](const service::Changes& changes) { self_.finish(changes); }};
//     }
//    private:
//     service::Self& self_;
//   };
//   MAINSTAY_SERVICES(kinds) { kinds.add<Counter>("counter"); }
//
// Each service has its own thread, so it may block. All of its code runs on that thread, including
// its constructor. A service may be killed at any moment, so it must keep durable state in records.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <stdexcept>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include <caf/actor_cast.hpp>
#include <caf/actor_system.hpp>
#include <caf/behavior.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/make_actor.hpp>
#include <fmt/format.h>

#include "actors/kit/type_ids.hpp"
#include "runtime/base/json.hpp"
#include "runtime/base/log.hpp"
#include "runtime/base/random.hpp"
#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"
#include "runtime/cluster/changes.hpp"
#include "runtime/cluster/cluster.hpp"
#include "runtime/record/state.hpp"
#include "runtime/record/types.hpp"

namespace mainstay::store {
class NodeStore;
}

namespace mainstay::service {

// A service that follows collections receives their changes, in order, as Changes messages. The
// next message arrives after the service has called finish() for the previous one.
//
// If `from_start` is set, the message has no changes, and the service must read the current records
// instead. This happens on the first start, and when the change feed no longer reaches back to the
// service's position.
using cluster::Change;
using cluster::Changes;

// Submitted and Reached are the responses to Self::submit (a write) and Self::reach (a read
// barrier). `ticket` is the number that the service passed to the call.
struct Submitted {
  std::uint64_t ticket = 0;
  Result<record::Outcome> outcome;
};
struct Reached {
  std::uint64_t ticket = 0;
  Result<void> reached;
};

// Arrives when a timer of Self::set_timer expires.
struct Timer {
  std::string name;
  // Internal. It distinguishes this timer from an earlier timer of the same name.
  std::uint64_t serial = 0;
};

// A message for the durable actor with this kind and key (docs/actors.md). The actor's handler sees
// the service as its `caller`.
struct ActorMessage {
  std::string kind;
  std::string key;
  std::string method;
  json::Value body = {};
};

// Returns the value, or throws std::runtime_error with the error's text. An uncaught exception ends
// the service, which then restarts from the committed state.
template <class T>
T must(Result<T> result) {
  if (!result) throw std::runtime_error{to_string(result.error())};
  if constexpr (!std::is_void_v<T>) return *std::move(result);
}

// Works like must(), but also throws if the cluster rejected the write. A write whose condition has
// failed does not throw. Its outcome is returned, so that the service can read the records again
// and retry.
record::Outcome must_accept(Result<record::Outcome> result);

// The service's CAF actor, and its interface to the cluster and the node. The service host creates
// and owns it. Call it only from the service's own thread, unless a function is described as
// thread-safe.
class Self : public caf::event_based_actor {
 public:
  using caf::event_based_actor::event_based_actor;

  // --- The service's definition ---
  virtual const std::string& service() const = 0;  // Returns the service's name.
  virtual const json::Value& settings() const = 0;

  // Runs the command at most once and waits for the outcome. If another instance has taken over the
  // service, the command is not applied and this instance stops. An empty `operation` (the
  // idempotency key) is filled in. A rejection is returned as an Outcome, not as an error.
  //
  // Errors: busy, outcome_unknown (the command may still be applied). The simplest handling is
  // must_accept(), which restarts the service from the committed state.
  virtual Result<record::Outcome> commit(record::Command command) = 0;
  // Returns a view of the records that this node has applied, including this service's commits.
  // Release the view before the next blocking call to the cluster. Errors: busy, not_ready.
  virtual Result<std::shared_ptr<const record::StateReader>> view() = 0;

  // Works like commit(), but returns immediately. The service receives exactly one Submitted
  // message, at the latest shortly after `within` has passed.
  virtual void submit(std::uint64_t ticket, record::Command command, Millis within) = 0;
  // Requests a linearizable read barrier. The service receives exactly one Reached message, at the
  // latest shortly after `within` has passed. On success, view() shows every write that any node
  // acknowledged before this call.
  virtual void reach(std::uint64_t ticket, Millis within) = 0;

  // Subscribes to Changes messages for these collections. Delivery resumes after the last changes
  // that the service finished, even if an earlier instance on another node finished them.
  virtual void follow(std::vector<std::string> collections) = 0;
  // Marks these changes as processed and runs `command`, atomically and at most once. If a
  // condition of the command fails, the changes are delivered again, together with any later
  // changes. In all other respects, it works like commit().
  virtual Result<record::Outcome> finish(const Changes& changes, record::Command command = {}) = 0;

  // Sends the service one Timer message after `delay` or at `time`. The timer replaces a running
  // timer of the same name. Timers do not survive a restart of the service.
  void set_timer(std::string name, Millis delay);
  void set_timer(std::string name, WallTime time);
  void cancel_timer(const std::string& name);

  // --- Durable actors ---
  // Returns the command that sends a message. Pass it to commit(), or add it to the command of
  // finish() with record::append(), so that the message is sent exactly once. The messages for one
  // actor keep their order. The commit is rejected with not_found until the kind is deployed.
  // Errors: invalid_argument, too_large, and those of view().
  virtual Result<record::Command> command_to_send(const ActorMessage& message) = 0;
  // Calls an actor, and waits up to `within` for its reply. Release any view first. The call takes
  // effect by itself, so a restart of the service can repeat it. A repeated call with the same
  // `operation` (the idempotency key) returns the first result instead of running again.
  //
  // Errors: conflict or invalid_argument (the actor has refused the call), internal (its handler
  // has failed), not_found (the method is unknown), not_ready, busy, outcome_unknown. If must()
  // throws for one of the last three, the service receives its unfinished changes again until the
  // call succeeds.
  virtual Result<json::Value> call(const ActorMessage& message, std::string operation = {},
                                   Millis within = Millis{5'000}) = 0;

  // --- Child actors ---
  // These work like CAF's spawn(). A child appears in the supervision tree, and ends with the
  // service. If it throws or quits with an error, the service is restarted. To handle that
  // yourself, monitor the child and set a down handler, or link it and set an exit handler.
  template <class Actor, caf::spawn_options Options = caf::no_spawn_options, class... Args>
  auto spawn(Args&&... args) {
    if constexpr (std::is_base_of_v<caf::abstract_actor, Actor>) {
      caf::actor_config config{context(), this};
      return start_child<Actor, Options>(config, caf::detail::spawn_fwd<Args>(args)...);
    } else {
      return spawn<caf::composable_behavior_based_actor<Actor>, Options>();
    }
  }
  template <caf::spawn_options Options = caf::no_spawn_options, class Function, class... Args>
  auto spawn(Function function, Args&&... args) {
    using Actor = caf::infer_impl_from_fun_t<Function>;
    static_assert(caf::detail::spawnable<Function, Actor, Args...>(),
                  "the function cannot be called with these arguments");
    caf::actor_config config{context(), this};
    config.init_fun = caf::detail::init_fun_factory<Actor, Function>{}(std::move(function),
                                                                       std::forward<Args>(args)...);
    return caf::infer_handle_from_fun_t<Function>{start_child<Actor, Options>(config)};
  }

  // Writes one line to the node's log.
  virtual void log(LogLevel level, std::string_view text) = 0;
  template <class... Args>
  void info(fmt::format_string<Args...> format, Args&&... args) {
    log(LogLevel::info, fmt::format(format, std::forward<Args>(args)...));
  }
  // These update the metric mainstay_service_<kind>_<name> in /metrics, which has the service's
  // name as a label. count() adds `more` to a counter, whose name should end in _total. show() sets
  // a gauge.
  virtual void count(const std::string& name, const std::string& help, double more) = 0;
  virtual void show(const std::string& name, const std::string& help, double value) = 0;

  // --- The node's facilities ---
  virtual WallTime wall() const = 0;
  virtual Random& random() = 0;
  // Returns an interface to the cluster for actors that the service spawns. The interface is
  // thread-safe and never blocks. As with commit(), its writes are rejected once another instance
  // has taken over. When this instance of the service has ended, calls fail with not_ready.
  virtual cluster::Cluster& cluster() = 0;
  // Keeps this node from discarding its Raft log entries from index `from` on, up to a limit. Pass
  // 0 to release the hold. The cluster status shows the hold.
  virtual void hold_log(std::uint64_t from) = 0;
  // Returns this node's on-disk log and records, for services that back them up (see
  // runtime/replication/store/row_export.hpp and LogStore::read). The service must not write to the
  // store.
  virtual store::NodeStore& store() = 0;
  // Signs `text` with the key of this node's certificate, as described in
  // runtime/net/tls/signature.hpp. Returns "" if the node has no certificate. This function is
  // thread-safe.
  virtual Result<std::string> sign(std::string_view text) const = 0;

  // CAF calls this for each message. Services do not call it.
  using caf::event_based_actor::consume;
  caf::invoke_message_result consume(caf::mailbox_element& element) override;

 protected:
  // Called for each child before the child starts.
  virtual void on_spawned(const caf::actor& /*child*/) {}
  // Called before a timer is delivered. Returns the time by which to postpone the timer, or zero to
  // deliver it at once.
  virtual Millis on_timer_due(const std::string& /*name*/) { return Millis{0}; }

 private:
  // A timer's due time and serial number.
  using Deadline = std::pair<MonotonicTime, std::uint64_t>;

  // Takes the steps of CAF's spawn(), which has no hook between creating an actor and starting it.
  // Supervision must begin there, because the child may fail in its first instruction.
  template <class Actor, caf::spawn_options Options, class... Args>
  auto start_child(caf::actor_config& config, Args&&... args) {
    if (caf::has_detach_flag(Options) || std::is_base_of_v<caf::blocking_actor, Actor>)
      config.add_flag(caf::abstract_actor::is_detached_flag);
    if (caf::has_hide_flag(Options)) config.add_flag(caf::abstract_actor::is_hidden_flag);
    if (config.host == nullptr) config.host = system().dummy_execution_unit();
    auto child = caf::make_actor<Actor>(system().next_actor_id(), node(), &system(), config,
                                        std::forward<Args>(args)...);
    on_spawned(caf::actor_cast<caf::actor>(child));
    static_cast<Actor*>(caf::actor_cast<caf::abstract_actor*>(child))
        ->launch(config.host, caf::has_lazy_init_flag(Options), caf::has_hide_flag(Options));
    return eval_opts(Options, std::move(child));
  }
  void arm_earliest_timer();
  void send_due_timers();

  std::map<std::string, Deadline> timers_;  // All timers that have not been delivered yet, by name.
  // The timers whose Timer message has not been sent yet, by due time.
  std::map<Deadline, std::string> deadlines_;
  // The time for which the CAF timeout is set, or max() if it is not set.
  MonotonicTime armed_ = MonotonicTime::max();
  std::uint64_t timers_set_ = 0;
};

// Internal. A Life is one type-erased instance of a service's class, created by Kinds::add.
class Life {
 public:
  virtual ~Life() = default;
  virtual caf::behavior make_behavior() = 0;
};

// A kind of service, with functions that create an instance and validate its settings.
struct Kind {
  std::function<std::unique_ptr<Life>(Self&)> make;
  // Errors: invalid_argument, with a message that names the setting and the expected value.
  std::function<Result<void>(const json::Value& settings)> check;
};

// The registry of the service kinds that this process can run. It is filled at startup and is
// constant afterwards.
class Kinds {
 public:
  // Registers the class `Actor` under the name `kind`. The class needs a constructor that takes a
  // Self&, and a function make_behavior(). The Self outlives the object. If the class has a static
  // function check(settings) -> Result<void>, then --check-config calls it.
  template <class Actor>
  void add(std::string kind) {
    class Made final : public Life {
     public:
      explicit Made(Self& self) : actor_{self} {}
      caf::behavior make_behavior() override { return actor_.make_behavior(); }

     private:
      Actor actor_;
    };
    Kind& made = kinds_[std::move(kind)];
    made.make = [](Self& self) -> std::unique_ptr<Life> { return std::make_unique<Made>(self); };
    made.check = [](const json::Value& settings) -> Result<void> {
      if constexpr (requires { Actor::check(settings); }) return Actor::check(settings);
      return {};
    };
  }

  // Errors: not_found, with a message that lists the available kinds.
  Result<Kind> find(const std::string& kind) const {
    if (const auto at = kinds_.find(kind); at != kinds_.end()) return at->second;
    std::string known;
    for (const auto& [name, made] : kinds_) known += (known.empty() ? "" : ", ") + name;
    return fail(Errc::not_found, "unknown service kind '" + kind + "'. Available kinds: " + known);
  }

 private:
  std::map<std::string, Kind> kinds_;
};

// The release that a service library is built for. Every other release refuses to load the library,
// because the memory layouts of this interface and of CAF change between releases.
//
// The constant is not `inline`, because the dynamic linker would then give all libraries the value
// from the first library that was loaded.
constexpr char interface_release[] = "0.10.0";
using AddServices = void (*)(Kinds& kinds);

}  // namespace mainstay::service

// A shared library of services uses this macro to define the C function that registers its kinds.
#define MAINSTAY_SERVICES(kinds)                                                                 \
  extern "C" __attribute__((visibility("default"))) const char* const mainstay_service_release = \
      ::mainstay::service::interface_release;                                                    \
  extern "C" __attribute__((visibility("default"))) void mainstay_add_services(                  \
      ::mainstay::service::Kinds& kinds)

MAINSTAY_BEGIN_MESSAGES(service)
MAINSTAY_MESSAGE(service, mainstay::service::Changes)
MAINSTAY_MESSAGE(service, mainstay::service::Reached)
MAINSTAY_MESSAGE(service, mainstay::service::Submitted)
MAINSTAY_MESSAGE(service, mainstay::service::Timer)
MAINSTAY_END_MESSAGES(service)
