// Presents each adapter of the integration hub as a service. The service host (actors/service_host)
// assigns it to a node and runs this supervision tree:
//
//   adapter_host ─ adapter "erp" (supervisor) ─ source · reconcile · export · lane × n
//
// The workers of an adapter have these tasks:
//
//   source     reads messages from the external system
//   reconcile  compares the records with the external system's data
//   export     turns record changes into outbound operations
//   lane       sends those operations (the manual calls it a delivery worker)
//
// Each assignment of an adapter has a number, its epoch. Every commit of a worker checks the epoch,
// and every call to an external system is preceded by a commit. A node that has lost the adapter
// therefore stops calling that system.
#pragma once

#include "actors/service_host/service_host_api.hpp"
#include "runtime/base/metrics/registry.hpp"
#include "runtime/base/random.hpp"
#include "runtime/cluster/cluster.hpp"
#include "runtime/integration/hub/definition.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::adapter_host {

// The dependencies that all adapters share. The objects must outlive the adapters.
struct AdapterParts {
  cluster::Cluster* cluster = nullptr;
  const sys::Clock* clock = nullptr;
  Random* random = nullptr;  // It must be thread-safe.
  metrics::Registry* registry = nullptr;
  bool threads = true;  // Gives each worker its own thread. Tests turn this off.
};

// Returns a function that provides one service for each current adapter definition.
service_host::ServicesProvider services_of(integration::DefinitionsProvider definitions,
                                           AdapterParts parts);

// Returns the name and declaration of each collection that the hub needs. These are its internal
// collections and those of the canonical records (orders, items and so on in the hub's own format).
std::vector<std::pair<std::string, std::string>> collections();

// An item (a product) has unit conversion factors, such as 12 pieces per box. When a factor is
// replaced, the old value remains only in the item's record history, which expires.
//
// Returns commands that copy such old factors to a permanent row, for the next few items after
// `cursor`. Advances `cursor`. This also works in a cluster without adapters.
std::vector<record::Command> save_factors(const record::StateReader& view, std::string& cursor);

}  // namespace mainstay::adapter_host
