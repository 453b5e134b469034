// What a host runs, and what it understands. Services and adapters of the integration hub are both
// run so; each makes its own Service.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "actors/kit/supervisor.hpp"
#include "actors/kit/type_ids.hpp"
#include "runtime/placement/rows.hpp"
#include "runtime/record/state.hpp"
#include "runtime/record/types.hpp"
#include "runtime/sys/crash_blame.hpp"

namespace mainstay::service_host {

class Instances;

// The time for which a service is this node's.
struct Tenure {
  std::uint64_t epoch = 0;                            // 0: of one that runs everywhere
  std::shared_ptr<const std::atomic<bool>> stopping;  // the node stops: waits end early
  sys::SuspectPtr suspect = nullptr;                  // Its threads run as this suspect.
  record::Version term = 0;  // The region's term as the primary, or 0 if the service needs none.
  std::shared_ptr<Instances> instances = nullptr;  // It is null if no host watches them.
};

// Something that this node could run, as its definition says now. Constant; a changed definition is
// another object.
class Service {
 public:
  Service(std::string name, std::string kind, std::string hash, bool everywhere = false,
          std::string zone = {})
      : name{std::move(name)},
        kind{std::move(kind)},
        hash{std::move(hash)},
        everywhere{everywhere},
        zone{std::move(zone)} {}
  virtual ~Service() = default;
  Service(const Service&) = delete;
  Service& operator=(const Service&) = delete;

  const std::string name, kind;
  const std::string hash;  // of the definition, for people: do the nodes agree?
  const bool everywhere;   // on each node that has it; else on one of them
  const std::string zone;  // The zone in which it prefers to run, or "".

  // Its actors, under a supervisor of their own.
  virtual kit::SupervisorSpec supervise(const Tenure& tenure) const = 0;

  // What is written under its tenure: before it starts, and while it runs here. `rarely`: once a
  // minute, for what has only grown old.
  virtual std::vector<record::Action> prepare(const record::StateReader& /*view*/) const {
    return {};
  }
  virtual std::vector<record::Action> tend(const record::StateReader& /*view*/,
                                           bool /*rarely*/) const {
    return {};
  }
  // It is this node's no more.
  virtual void leave() const {}
  // How it is getting on with its work on this node.
  virtual placement::Progress progress() const { return {}; }
  // At every node that could run it, once a second: into the metrics.
  virtual void show(const record::StateReader& /*view*/) const {}
  // There and then, too: the first entry of the log that it needs should it come here; 0: none.
  virtual std::uint64_t needs_log_from(const record::StateReader& /*view*/) const { return 0; }
  // Why another node should run it if one can, or "".
  virtual std::string declines(const record::StateReader& /*view*/) const { return {}; }
  // Whether the `answers_within` of its actors really limits their handlers.
  virtual bool has_answer_limit() const { return true; }
  virtual placement::Content content() const { return {}; }
};
using ServicePtr = std::shared_ptr<const Service>;

// What a node could run, as the files of its directory say it.
struct Services {
  std::vector<ServicePtr> usable;  // by name
  std::map<std::string, std::string> mistakes;

  bool empty() const { return usable.empty() && mistakes.empty(); }
};
using ServicesPtr = std::shared_ptr<const Services>;
// Gives them as they are now: the same pointers for what has not changed. Never null. Of one
// thread.
using LookAtServices = std::function<ServicesPtr()>;

// The services that `make(definition, definitions)` makes of the definitions as `look` gives them,
// each anew only when its definition is another.
template <class DefinitionsPtr, class Make>
LookAtServices services_from(std::function<DefinitionsPtr()> look, Make make) {
  using Definition = typename std::decay_t<decltype(look()->usable)>::value_type;
  struct Known {
    DefinitionsPtr definitions;
    std::map<Definition, ServicePtr> made;
    ServicesPtr services;
  };
  return [look = std::move(look), make = std::move(make), known = std::make_shared<Known>()] {
    DefinitionsPtr now = look();
    if (now == known->definitions) return known->services;
    auto next = std::make_shared<Services>();
    std::map<Definition, ServicePtr> made;
    for (const Definition& definition : now->usable) {
      const auto before = known->made.find(definition);
      next->usable.push_back(before != known->made.end() ? before->second : make(definition, *now));
      made.emplace(definition, next->usable.back());
    }
    next->mistakes = now->mistakes;
    *known = Known{std::move(now), std::move(made), std::move(next)};
    return known->services;
  };
}

// Timer of the host: look at who is to run what.
struct HostTick {};
// To the host: the leader, the active members, a drain or one of its tables has changed.
struct LookSoon {};
// To the host, by itself: it has waited long enough for its services to end.
struct StopDeadline {};

}  // namespace mainstay::service_host

MAINSTAY_BEGIN_MESSAGES(services)
MAINSTAY_MESSAGE(services, mainstay::service_host::HostTick)
MAINSTAY_MESSAGE(services, mainstay::service_host::StopDeadline)
MAINSTAY_END_MESSAGES(services)
MAINSTAY_OWN_MESSAGE(mainstay::service_host::LookSoon)
