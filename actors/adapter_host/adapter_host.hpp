// The adapters of the integration hub as services of their host (actors/service_host), which places
// and supervises them:
//
//   adapter_host ─ adapter "erp" (supervisor) ─ source · reconcile · export · lane × n
//
// Every commit of a worker checks its epoch, and every call to a counterpart begins with a commit.
#pragma once

#include "actors/service_host/service_host_api.hpp"
#include "runtime/base/random.hpp"
#include "runtime/cluster/cluster.hpp"
#include "runtime/integration/hub/definition.hpp"
#include "runtime/metrics/registry.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::adapter_host {

// What all adapters share. Pointers outlive them.
struct AdapterParts {
  cluster::Cluster* cluster = nullptr;
  const sys::Clock* clock = nullptr;
  Random* random = nullptr;  // thread-safe
  metrics::Registry* registry = nullptr;
  bool threads = true;  // a thread for each worker; tests do without
};

// Each definition as a service.
service_host::LookAtServices services_of(integration::LookAtDefinitions definitions,
                                         AdapterParts parts);

// Name and declaration of every collection that the hub needs: its own, and the canonical records.
std::vector<std::pair<std::string, std::string>> collections();

// The commands that save the replaced factors of some items after `cursor`, also in a cluster
// without adapters.
std::vector<record::Command> save_factors(cluster::Cluster& cluster,
                                          const record::StateReader& view, std::string& cursor);

}  // namespace mainstay::adapter_host
