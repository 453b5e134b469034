// A view for code that may hang. An open read transaction keeps the store from reusing pages and
// from installing a snapshot, so the host must be able to take it away. One thread reads, and any
// thread may revoke.
#pragma once

#include <memory>

#include "runtime/cluster/cluster.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::service_host {

class RevocableView : public record::StateReader {
 public:
  // Releases the read transaction. Each later read uses a short one of its own, and throws if it
  // cannot get one. The reads are then no longer consistent, so the caller must fence the reader's
  // writes first.
  virtual void revoke() = 0;
};

// The cluster must outlive the result.
std::shared_ptr<RevocableView> make_revocable(std::shared_ptr<const record::StateReader> view,
                                              cluster::Cluster& cluster);

}  // namespace mainstay::service_host
