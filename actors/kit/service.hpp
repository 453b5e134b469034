// What the author of a service writes: an actor that the cluster runs, on one node or on each,
// starts again when it fails and moves when its node dies. docs/writing-an-actor.md is the guide.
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
// A service has a thread of its own, on which everything of it happens, its construction too: it
// may wait. It may be killed at any instruction: what it must remember belongs into records.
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
#include <caf/behavior.hpp>
#include <caf/event_based_actor.hpp>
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

// To a service that follows collections: what changed there, in order. The next come when these are
// finished. With `from_start` there are none, and the service looks at the records as they are: so
// it is the first time, and after a rest that was longer than the change feed reaches back.
using cluster::Change;
using cluster::Changes;

// Answers to Self::submit and Self::reach, under the number that was given there.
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
  std::uint64_t serial = 0;  // Internal. It tells a timer from one that it has replaced.
};

// The value, or an exception with the error's text: the service ends, and starts again from what is
// committed.
template <class T>
T must(Result<T> result) {
  if (!result) throw std::runtime_error{to_string(result.error())};
  if constexpr (!std::is_void_v<T>) return *std::move(result);
}

// As must(), but also throws if the cluster has rejected the write. Only a failed condition is
// returned as an outcome, because it means that the service should look at the records again.
record::Outcome must_accept(Result<record::Outcome> result);

// The service as an actor of CAF, and all that it may use. Made by its host; for the service's own
// thread, but for cluster().
class Self : public caf::event_based_actor {
 public:
  using caf::event_based_actor::event_based_actor;

  // --- its definition ---
  virtual const std::string& service() const = 0;  // its name
  virtual const json::Value& settings() const = 0;

  // --- the cluster, waiting for the answer ---
  // Runs the command at most once, if the service is this node's still: else it ends. An empty
  // operation id is filled in. A refusal is an Outcome. Errors: busy, outcome_unknown (it may
  // happen yet): best is must_accept(), to go on from what is committed.
  virtual Result<record::Outcome> commit(record::Command command) = 0;
  // The records as this node has applied them, with all that was committed here. To be dropped
  // before the next call of this kind. Errors: busy, not_ready.
  virtual Result<std::shared_ptr<const record::StateReader>> view() = 0;

  // --- the cluster, with the answer as a message: Submitted, Reached ---
  // One answer each, soon after `within` at the latest. For commands as in commit().
  virtual void submit(std::uint64_t ticket, record::Command command, Millis within) = 0;
  // When view() shows everything that was acknowledged anywhere before.
  virtual void reach(std::uint64_t ticket, Millis within) = 0;

  // --- changes of records ---
  // From now on Changes come, from where the service had finished last, in whatever life and on
  // whatever node.
  virtual void follow(std::vector<std::string> collections) = 0;
  // Commits that these changes are done, together with `command`: both, once, or none. Refused, for
  // a condition of the command: they come again, with what is new. As commit() else.
  virtual Result<record::Outcome> finish(const Changes& changes, record::Command command = {}) = 0;

  // --- timers ---
  // Sends one Timer message after the delay or at the time. It replaces a running timer of the same
  // name. Timers do not survive a restart of the service.
  void set_timer(std::string name, Millis delay);
  void set_timer(std::string name, WallTime time);
  void cancel_timer(const std::string& name);

  // --- children ---
  // As in CAF, but the new actor is killed when this instance of the service ends. The children of
  // all services share a few threads, so a child that may block needs the option caf::detached.
  template <class Actor, caf::spawn_options Options = caf::no_spawn_options, class... Args>
  auto spawn(Args&&... args) {
    return adopted(caf::event_based_actor::spawn<Actor, Options>(std::forward<Args>(args)...));
  }
  template <caf::spawn_options Options = caf::no_spawn_options, class Function, class... Args>
  auto spawn(Function function, Args&&... args) {
    return adopted(
        caf::event_based_actor::spawn<Options>(std::move(function), std::forward<Args>(args)...));
  }

  // --- to the outside ---
  // A line of the node's log.
  virtual void log(LogLevel level, std::string_view text) = 0;
  template <class... Args>
  void info(fmt::format_string<Args...> format, Args&&... args) {
    log(LogLevel::info, fmt::format(format, std::forward<Args>(args)...));
  }
  // Instruments mainstay_service_<kind>_<name> in /metrics, with the service as a label. Names of
  // counters end in _total.
  virtual void count(const std::string& name, const std::string& help, double more) = 0;
  virtual void show(const std::string& name, const std::string& help, double value) = 0;

  // --- the world ---
  virtual WallTime wall() const = 0;
  virtual Random& random() = 0;
  // The same cluster for actors that the service spawns: thread-safe, never waits. Its writes are
  // fenced like commit(). When this instance of the service has ended, calls fail with not_ready.
  virtual cluster::Cluster& cluster() = 0;
  // Keeps the log of this node from this entry on, up to a bound; 0: no more. The cluster's status
  // shows it.
  virtual void hold_log(std::uint64_t from) = 0;
  // This node's log and records as they lie on its disk, for services that save them
  // (runtime/store/row_export.hpp, LogStore::read). Reading only.
  virtual store::NodeStore& store() = 0;
  // The signature of a text by this node's certificate, as runtime/tls/signature.hpp makes it; "":
  // the node has none. Any thread.
  virtual Result<std::string> sign(std::string_view text) const = 0;

  // Called by CAF.
  using caf::event_based_actor::consume;
  caf::invoke_message_result consume(caf::mailbox_element& element) override;

 protected:
  virtual void on_spawned(const caf::actor& /*child*/) {}
  // Called before a timer is delivered. A result above zero postpones the timer by that time.
  virtual Millis on_timer_due(const std::string& /*name*/) { return Millis{0}; }

 private:
  using Deadline = std::pair<MonotonicTime, std::uint64_t>;  // With the timer's serial number.

  template <class Handle>
  Handle adopted(Handle child) {
    on_spawned(caf::actor_cast<caf::actor>(child));
    return child;
  }
  void arm_earliest_timer();
  void send_due_timers();

  std::map<std::string, Deadline> timers_;     // Until they are delivered.
  std::map<Deadline, std::string> deadlines_;  // Until they are in the mailbox.
  MonotonicTime armed_ = MonotonicTime::max();
  std::uint64_t timers_set_ = 0;
};

// One life of a service; internal, made by Kinds::add.
class Life {
 public:
  virtual ~Life() = default;
  virtual caf::behavior make_behavior() = 0;
};

struct Kind {
  std::function<std::unique_ptr<Life>(Self&)> make;
  // Errors: invalid_argument, naming the setting and what is expected.
  std::function<Result<void>(const json::Value& settings)> check;
};

// The kinds of services that a process can make. Filled at the start, constant afterwards.
class Kinds {
 public:
  // `Actor` is constructed with a Self&, which outlives it, and has make_behavior(). If it has a
  // static check(settings) -> Result<void>, --check-config calls it.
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

  // Errors: not_found, naming the kinds there are.
  Result<Kind> find(const std::string& kind) const {
    if (const auto at = kinds_.find(kind); at != kinds_.end()) return at->second;
    std::string known;
    for (const auto& [name, made] : kinds_) known += (known.empty() ? "" : ", ") + name;
    return fail(Errc::not_found, "unknown service kind '" + kind + "'. Available kinds: " + known);
  }

 private:
  std::map<std::string, Kind> kinds_;
};

// All of the above is C++ and CAF, whose layouts change from release to release: a library is made
// for one of them, and refused by every other. This is not `inline`, because the dynamic linker
// would then give all libraries the value of the first one that was loaded.
constexpr char interface_release[] = "0.8.0";
using AddServices = void (*)(Kinds& kinds);

}  // namespace mainstay::service

// A shared library with services defines, with this, one C function that adds its kinds.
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
