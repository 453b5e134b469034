#include "runtime/replication/replica/membership_change.hpp"

#include <algorithm>

#include "runtime/base/limits.hpp"

namespace mainstay::replica {

namespace {

using consensus::Member;
using consensus::MemberRole;
using consensus::Membership;
using Change = Result<std::optional<Membership>>;

// Returns the membership with `member` added, or replacing the member that has the same ID.
Membership with(Membership membership, Member member) {
  auto& members = membership.members;
  const auto at = std::lower_bound(members.begin(), members.end(), member.id,
                                   [](const Member& left, NodeId id) { return left.id < id; });
  if (at != members.end() && at->id == member.id)
    *at = std::move(member);
  else
    members.insert(at, std::move(member));
  return membership;
}

Membership without(Membership membership, NodeId id) {
  std::erase_if(membership.members, [id](const Member& member) { return member.id == id; });
  return membership;
}

Member as_learner(Member member) {
  member.role = MemberRole::learner;
  member.auto_promote = true;
  return member;
}

Change plan_add(const Membership& current, const Member& wanted) {
  if (!wanted.id || wanted.peer_address.empty())
    return fail(Errc::invalid_argument, "a new member needs a node ID and a peer address");
  const Member* known = current.find(wanted.id);
  if (known != nullptr && (!wanted.incarnation || known->incarnation == wanted.incarnation)) {
    Member moved = *known;
    moved.peer_address = wanted.peer_address;
    moved.api_address = wanted.api_address;
    if (moved == *known) return std::nullopt;
    return with(current, std::move(moved));
  }
  if (!wanted.incarnation)
    return fail(Errc::invalid_argument,
                "the request must include the new member's 'incarnation' (the ID of its data "
                "directory). To find it, send GET /v1/cluster to the new node");
  // The ID exists with another incarnation, so the node has a different data directory. It must
  // catch up as a learner before it can vote.
  if (known != nullptr) {
    return with(current, as_learner(wanted));
  }
  if (current.members.size() >= limits::members_max)
    return fail(
        Errc::too_large,
        "cannot add the node because the cluster already has the maximum number of members (16)");
  return with(current, as_learner(wanted));
}

Change plan_remove(const Membership& current, NodeId id) {
  if (current.find(id) == nullptr) return std::nullopt;
  if (current.voters() == std::vector<NodeId>{id})
    return fail(Errc::conflict,
                "node " + to_string(id) + " is the only voter and cannot be removed");
  return without(current, id);
}

Change plan_promote(const Membership& current, NodeId id) {
  const Member* known = current.find(id);
  if (known == nullptr) return fail(Errc::not_found, "node " + to_string(id) + " is not a member");
  if (known->role == MemberRole::voter) return std::nullopt;
  Member voter = *known;
  voter.role = MemberRole::voter;
  voter.auto_promote = false;
  return with(current, std::move(voter));
}

Change plan_request(const Membership& current, const wire::AdminRequest& request) {
  switch (request.kind) {
    case wire::AdminRequest::Kind::add_member:
      return plan_add(current, request.member);
    case wire::AdminRequest::Kind::remove_member:
      return plan_remove(current, request.member.id);
    case wire::AdminRequest::Kind::promote_member:
      return plan_promote(current, request.member.id);
    case wire::AdminRequest::Kind::transfer:
    case wire::AdminRequest::Kind::drain:
    case wire::AdminRequest::Kind::end_drain:
    case wire::AdminRequest::Kind::set_version:
      break;
  }
  return fail(Errc::invalid_argument, "expected a request to add, remove or promote a member");
}

// Checks that a majority of the voters in `next` are responding. A membership takes effect as soon
// as it is appended to the log. Without a responding quorum of its voters, it could be neither
// committed nor undone.
Result<void> check_majority(const Membership& next, const std::vector<NodeId>& active) {
  std::string silent;
  const std::vector<NodeId> voters = next.voters();
  std::size_t answering = 0;
  for (const NodeId voter : voters) {
    if (std::find(active.begin(), active.end(), voter) != active.end())
      ++answering;
    else
      silent += (silent.empty() ? "" : ", ") + to_string(voter);
  }
  if (2 * answering > voters.size()) return {};
  return fail(Errc::conflict,
              "the change would leave the cluster without a quorum of reachable voters (not "
              "responding: node " +
                  silent + "). Restart or remove the unreachable nodes first");
}

}  // namespace

Result<std::optional<Membership>> plan_change(const Membership& current,
                                              const wire::AdminRequest& request,
                                              const std::vector<NodeId>& active) {
  TRY_ASSIGN(auto next, plan_request(current, request));
  if (next) TRY(check_majority(*next, active));
  return next;
}

Result<std::optional<Membership>> plan_join(const Membership& current, const Member& joiner,
                                            bool active) {
  const Member* known = current.find(joiner.id);
  if (known == nullptr)
    return fail(Errc::not_found, "node " + to_string(joiner.id) +
                                     " is not a member. Add it with `mainstay member add`");
  if (known->incarnation == joiner.incarnation) {
    if (known->auto_promote) return std::nullopt;
    // The node is a member but lacks the initial membership, which is not in any log entry. An
    // entry that repeats the membership delivers it. Setting `auto_promote` makes the entry differ,
    // and has no effect on a voter.
    Member promoting = *known;
    promoting.auto_promote = true;
    return with(current, std::move(promoting));
  }
  if (known->role == MemberRole::voter && active)
    return fail(Errc::conflict,
                "another running node already uses this node ID. Check that each host has a unique "
                "node ID (the setting node.id)");
  return with(current, as_learner(joiner));
}

}  // namespace mainstay::replica
