// The Service interface that a ServiceHost runs, and the host's messages. Services and the
// integration hub's adapters each have their own implementation of Service.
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
#include "actors/service_host/access_check.hpp"
#include "runtime/cluster/placement/rows.hpp"
#include "runtime/record/state.hpp"
#include "runtime/record/types.hpp"
#include "runtime/sys/crash_blame.hpp"

namespace mainstay::service_host {

class Instances;

// Describes one assignment of a service to this node. Each assignment has a higher epoch number
// than the previous one, so that the cluster can reject the writes of an earlier instance.
struct ServiceEpoch {
  std::uint64_t number = 0;  // 0 for a service that runs on every node.
  // Set when the node stops, so that waits end early.
  std::shared_ptr<const std::atomic<bool>> stopping;
  sys::SuspectPtr suspect = nullptr;  // Attributes a crash on the service's threads to the service.
  // The primary region's term, a number that changes whenever another region becomes the primary.
  // It is 0 if the service's writes do not check the term.
  record::Version term = 0;
  // Null if no host tracks the service's instances.
  std::shared_ptr<Instances> instances = nullptr;
};

// A service or adapter that this node can run. The object is immutable, and a changed definition
// produces another object.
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
  const std::string hash;  // A hash of the definition. It shows operators whether the nodes agree.
  const bool everywhere;   // True if it runs on every node that has it, instead of on one node.
  const std::string zone;  // The zone in which it prefers to run, or "".

  // Returns the specification of the supervisor that runs the service's actors.
  virtual kit::SupervisorSpec supervise(const ServiceEpoch& epoch) const = 0;

  // These two functions return writes that the host commits under the service's epoch. prepare() is
  // called before the service starts, and tend() repeatedly while it runs on this node. `rarely` is
  // true once a minute, for cleaning up expired data.
  virtual std::vector<record::Action> prepare(const record::StateReader& /*view*/) const {
    return {};
  }
  virtual std::vector<record::Action> tend(const record::StateReader& /*view*/,
                                           bool /*rarely*/) const {
    return {};
  }
  // Called when the service is no longer assigned to this node.
  virtual void leave() const {}
  // Returns the service's progress on this node.
  virtual placement::Progress progress() const { return {}; }
  // Updates the service's metrics. It is called once a second on every node that has the
  // definition.
  virtual void show(const record::StateReader& /*view*/) const {}
  // Returns the first log index that the service would need if it moved to this node, or 0 if it
  // needs none. It is called once a second on every node that has the definition.
  virtual std::uint64_t needs_log_from(const record::StateReader& /*view*/) const { return 0; }
  // Returns the reason why another node should run the service if possible, or "".
  virtual std::string declines(const record::StateReader& /*view*/) const { return {}; }
  // Returns whether `answers_within` is a real limit for the service's handlers, and not only the
  // default.
  virtual bool has_answer_limit() const { return true; }
  // Returns the hashes that identify the service's program on this node, and any problem with it.
  virtual placement::Content content() const { return {}; }
  // Returns the next test of the share or server that the service needs. It is called periodically
  // on every node that has the definition, and must not block.
  virtual AccessTest access_test(const record::StateReader& /*view*/) const { return {}; }
};
using ServicePtr = std::shared_ptr<const Service>;

// The services that a node can run, according to its definition files.
struct Services {
  std::vector<ServicePtr> usable;  // Sorted by name.
  // The configuration error of each invalid definition, by service name.
  std::map<std::string, std::string> mistakes;

  bool empty() const { return usable.empty() && mistakes.empty(); }
};
using ServicesPtr = std::shared_ptr<const Services>;
// Returns the current services and never returns null. Unchanged services keep their pointers. Only
// one thread may call it.
using ServicesProvider = std::function<ServicesPtr()>;

// Turns a source of definitions into a source of services. `make(definition, definitions)` is
// called only for a definition that was added or has changed.
template <class DefinitionsPtr, class Make>
ServicesProvider services_from(std::function<DefinitionsPtr()> provider, Make make) {
  using Definition = typename std::decay_t<decltype(provider()->usable)>::value_type;
  // Caches the last definitions and the services made from them.
  struct Known {
    DefinitionsPtr definitions;
    std::map<Definition, ServicePtr> made;
    ServicesPtr services;
  };
  return [provider = std::move(provider), make = std::move(make),
          known = std::make_shared<Known>()] {
    DefinitionsPtr now = provider();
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

// The host's timer message, which makes it check which services it must run.
struct HostTick {};
// Notifies the host that the leader, the active members, a drain or one of its tables has changed.
struct CheckSoon {};
// The host sends this to itself to limit how long it waits for its services to exit.
struct StopDeadline {};

}  // namespace mainstay::service_host

MAINSTAY_BEGIN_MESSAGES(services)
MAINSTAY_MESSAGE(services, mainstay::service_host::HostTick)
MAINSTAY_MESSAGE(services, mainstay::service_host::StopDeadline)
MAINSTAY_END_MESSAGES(services)
MAINSTAY_OWN_MESSAGE(mainstay::service_host::CheckSoon)
