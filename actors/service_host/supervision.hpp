// The additional interface that the host offers to built-in services, beyond service::Self. Use it
// only on the service's own thread.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "actors/kit/service.hpp"
#include "actors/service_host/definition.hpp"
#include "runtime/base/metrics/registry.hpp"
#include "runtime/cluster/watches.hpp"

namespace mainstay::service_host {

// A child process of a service, as the supervision tree shows it.
struct WorkerProcess {
  int pid = 0;  // 0 while no process is running.
  std::uint64_t restarts = 0;
  std::string last_end = {};
};

class Supervision {
 public:
  virtual ~Supervision() = default;

  virtual const Definition& definition() const = 0;
  virtual cluster::Watches& watches() = 0;
  virtual metrics::Registry& registry() = 0;
  virtual void show_worker(WorkerProcess worker) = 0;
  // Reports progress on work other than processing changes. `lag` is the age of the oldest waiting
  // item. A non-empty `stuck` marks the service as stuck, until a later call passes an empty
  // string. `deferred` becomes placement::Progress::deferred.
  virtual void show_progress(Millis lag, std::string stuck,
                             std::map<std::string, std::string> deferred) = 0;
  // Declares whether a debugger holds the service's thread, whose silence is then no hang. Returns
  // false if the service must stop waiting, because it or the node is being stopped.
  virtual bool hold(bool is_held) = 0;
};

inline Supervision& supervision_of(service::Self& self) {
  return dynamic_cast<Supervision&>(self);
}

}  // namespace mainstay::service_host
