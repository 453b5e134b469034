// A read view that can be revoked, for service code that may hang. An open read transaction keeps
// the store from reusing pages and from installing a snapshot, so the host must be able to end it.
// One thread may read, and any thread may revoke.
#pragma once

#include <memory>

#include "runtime/cluster/cluster.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::service_host {

class RevocableView : public record::StateReader {
 public:
  // Releases the read transaction. Each later read opens its own short transaction, and throws if
  // that fails. These reads are not consistent with each other, so the caller must first make sure
  // that the reader can no longer write.
  virtual void revoke() = 0;
};

// The cluster must outlive the result.
std::shared_ptr<RevocableView> make_revocable(std::shared_ptr<const record::StateReader> view,
                                              cluster::Cluster& cluster);

}  // namespace mainstay::service_host
