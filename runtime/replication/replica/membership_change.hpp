// Computes the next Raft membership for a request of an operator or a joining node. All functions
// are pure.
#pragma once

#include <optional>
#include <vector>

#include "runtime/base/result.hpp"
#include "runtime/replication/consensus/types.hpp"
#include "runtime/replication/wire/frame.hpp"

namespace mainstay::replica {

// Returns the membership after the request, or nullopt if no change is needed. Adding an existing
// member updates its addresses. `active` lists the leader and the nodes that have responded to it
// recently. Errors: invalid_argument, not_found, too_large (too many members), conflict (the last
// voter would be removed, or the responding voters would not be a quorum).
Result<std::optional<consensus::Membership>> plan_change(const consensus::Membership& current,
                                                         const wire::AdminRequest& request,
                                                         const std::vector<NodeId>& active);

// Returns the membership after a node's request to join, or nullopt if no change is needed. The
// node's ID must already be in the membership.
// - A node with a different incarnation replaces that member. It becomes a learner that is promoted
//   automatically.
// - A voter with the same incarnation asks only if it has not received the membership, so the
//   membership is proposed again.
//
// `active` is true if the member with this ID has responded recently. Errors: not_found (an
// operator must add the node first), conflict (an active voter cannot be replaced).
Result<std::optional<consensus::Membership>> plan_join(const consensus::Membership& current,
                                                       const consensus::Member& joiner,
                                                       bool active);

}  // namespace mainstay::replica
