// Decides when a cluster has recovered from a fault. Readiness does not show that, because a node
// that has fallen behind stays ready for seconds, until it learns that it needs a snapshot.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "runtime/base/json.hpp"

namespace mainstay::torture {

// Tracks the recovery of one cluster. Create a new object after each fault has ended.
class Recovery {
 public:
  // `views` has each node's current response to GET /v1/cluster, or null for a node that did not
  // respond. The first call that finds a leader replicating to all nodes takes that leader's commit
  // index as the target. Returns true when all nodes have applied the log up to that index.
  bool is_complete(const std::vector<json::Value>& views);

 private:
  std::optional<std::uint64_t> target_index_;
};

}  // namespace mainstay::torture
