// Creates the jobs that an adapter's workers run: reading, reconciliation, export and delivery.
// Each job has its own Adapter object and its own connection to the cluster.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "actors/adapter_host/worker.hpp"
#include "runtime/base/metrics/registry.hpp"
#include "runtime/base/random.hpp"
#include "runtime/cluster/node_port.hpp"
#include "runtime/integration/adapter.hpp"
#include "runtime/integration/hub/definition.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::adapter_host {

// The dependencies that all jobs of an adapter share during one epoch, which is one assignment of
// the adapter to a node. The objects behind the pointers must outlive the jobs.
struct JobParts {
  std::shared_ptr<const integration::AdapterDefinition> definition;
  std::shared_ptr<const integration::AdapterKinds> kinds;
  integration::AdapterEpoch epoch;
  cluster::Cluster* cluster = nullptr;
  const sys::Clock* clock = nullptr;
  Random* random = nullptr;  // It must be thread-safe.
  metrics::Registry* registry = nullptr;
  std::shared_ptr<const std::atomic<bool>> stopping;
};

struct NamedJob {
  std::string name;  // For example, "erp/source" or "erp/lane-0".
  Worker::MakeJob make;
};

// Returns the jobs that the adapter's definition requires.
std::vector<NamedJob> jobs_of(const JobParts& parts);

}  // namespace mainstay::adapter_host
