// Detects diverged replicas (P6 in docs/guarantees.md). It collects the state hashes that the
// replicas report for a log index, and identifies the nodes that differ from the majority. The
// majority decides, not the leader, because the leader's state may be corrupted too. Does no I/O.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "runtime/record/types.hpp"

namespace mainstay::record {

struct Verdict {
  std::uint64_t index = 0;
  std::vector<NodeId> agreeing;
  std::vector<NodeId> differing;  // Empty if all reports so far agree.
  bool no_majority = false;       // True if all voters have reported and no hash has a majority.

  bool operator==(const Verdict&) const = default;
};

class Agreement {
 public:
  // Keeps the reports of the newest `kept_max` log indexes.
  explicit Agreement(std::size_t kept_max = 64) : kept_max_{kept_max} {}

  // Records one node's hash. Returns a verdict as soon as a majority of the voters has reported the
  // same hash for this index, and again whenever a later report changes the verdict. Only `voters`
  // count towards the majority, but all nodes are compared with it.
  std::optional<Verdict> report(std::uint64_t index, NodeId node, const Hash128& hash,
                                const std::vector<NodeId>& voters);

 private:
  std::size_t kept_max_;
  std::map<std::uint64_t, std::map<NodeId, Hash128>> reports_;
};

}  // namespace mainstay::record
