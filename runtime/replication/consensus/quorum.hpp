// Computes quorums over one or more sets of voters. A decision needs a majority in every set. The
// core uses a single set, while joint consensus would use two. The functions have no state.
#pragma once

#include <functional>
#include <map>
#include <vector>

#include "runtime/replication/consensus/types.hpp"

namespace mainstay::consensus {

using VoterSets = std::vector<std::vector<NodeId>>;

enum class VoteResult : std::uint8_t { pending, won, lost };

// Returns the size of a majority among `voters` members. The result is 1 for an empty set, so that
// an empty set cannot decide anything.
constexpr std::size_t majority(std::size_t voters) {
  return voters / 2 + 1;
}

// Returns the highest index that a majority of every set has reached. Within one set, this is the
// median of the match indexes. Returns 0 if a set is empty.
Index committed_index(const VoterSets& sets, const std::function<Index(NodeId)>& match_of);

// Returns the outcome of an election, given the replies so far. Replies from nodes outside the sets
// are ignored. An empty set never wins.
VoteResult tally(const VoterSets& sets, const std::map<NodeId, bool>& granted);

// Returns true if the nodes for which `holds` is true are a majority of every set.
bool has_quorum(const VoterSets& sets, const std::function<bool(NodeId)>& holds);

}  // namespace mainstay::consensus
