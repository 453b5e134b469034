// Decides when a cluster has recovered from a fault. Readiness does not show that, because a node
// that has fallen behind stays ready for seconds, until it learns that it needs a snapshot.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "runtime/base/json.hpp"

namespace mainstay::torture {

// Make one for each cluster after the fault has ended.
class Recovery {
 public:
  // `views` has each node's current response to GET /v1/cluster, or null for a silent node. Returns
  // true if the leader replicates its log to all nodes, and all have applied the entries that were
  // committed when this was first seen.
  bool is_complete(const std::vector<json::Value>& views);

 private:
  std::optional<std::uint64_t> target_index_;
};

}  // namespace mainstay::torture
