// The access test of an adapter, with which every node finds out whether it could run the adapter.
#pragma once

#include "runtime/base/result.hpp"
#include "runtime/cluster/cluster.hpp"
#include "runtime/integration/hub/definition.hpp"

namespace mainstay::adapter_host {

// Creates an adapter, and calls its test (integration::TestsAccess). The call may block. It only
// reads from `cluster`. Errors: unsupported if the adapter has no test, and those of the test.
Result<void> test_access(const integration::AdapterDefinition& definition,
                         const integration::AdapterKinds& kinds, cluster::Cluster& cluster);

}  // namespace mainstay::adapter_host
