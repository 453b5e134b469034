#include "runtime/replication/consensus/invariants.hpp"

#include <map>

#include "runtime/replication/consensus/membership_history.hpp"

namespace mainstay::consensus {
namespace {

std::string at(const Status& status, const std::string& what) {
  return "node " + to_string(status.id) + " (" + std::string{to_string(status.role)} + ", term " +
         std::to_string(status.term) + "): " + what;
}

std::string leader_violation(const Status& status) {
  if (status.leader != status.id)
    return at(status, "the node acts as the leader but reports that another node is the leader");
  if (status.vote != status.id)
    return at(status, "the node is the leader, but it did not vote for itself in this term");
  for (const MemberStatus& member : status.members) {
    if (member.match > status.last)
      return at(status,
                "the leader has recorded that a member confirmed log entries that are not in the "
                "leader's own log");
    if (member.next <= member.match)
      return at(status,
                "the leader is about to resend entries that a member has already confirmed");
    if (member.id == status.id && member.match > status.stored)
      return at(status,
                "the leader counted itself toward the quorum for log entries that it had not yet "
                "written to disk");
  }
  return {};
}

}  // namespace

std::string violation(const Status& status) {
  if (status.applied > status.commit)
    return at(status, "the node applied entries that are not committed");
  if (status.applied > status.stored)
    return at(status, "the node applied entries that are not stored in its log");
  if (status.commit > status.last)
    return at(status, "the commit index is beyond the end of the log");
  if (status.stored > status.last)
    return at(
        status,
        "the node reports that it has written more log entries to disk than its log contains");
  const bool campaigns =
      status.role == CoreRole::pre_candidate || status.role == CoreRole::candidate;
  if (campaigns && status.stored != status.last)
    return at(status, "the node started an election before it wrote all its log entries to disk");
  if (campaigns && status.installing_snapshot)
    return at(status, "the node started an election while installing a snapshot");
  if (campaigns && status.leader)
    return at(status, "the node started an election although it already has a leader");
  if (status.role == CoreRole::candidate && status.vote != status.id)
    return at(status, "the node is a candidate but voted for another node");
  if (!status.membership.members.empty() && !validate(status.membership))
    return at(status, "the node has an invalid member list");
  return status.role == CoreRole::leader ? leader_violation(status) : std::string{};
}

std::string violation(const Status& before, const Status& after) {
  if (after.term < before.term) return at(after, "the node's term decreased");
  if (after.term == before.term && before.vote && after.vote != before.vote)
    return at(after, "the node changed its vote within a term");
  if (after.term == before.term && before.leader && after.leader && before.leader != after.leader)
    return at(after, "the node saw two leaders in one term");
  if (after.commit < before.commit) return at(after, "the node's commit index decreased");
  if (after.applied < before.applied) return at(after, "the node's applied index decreased");
  const bool stayed_leader = before.role == CoreRole::leader && after.role == CoreRole::leader &&
                             before.term == after.term;
  if (stayed_leader && after.last < before.last)
    return at(after, "the leader removed entries from its own log");
  return {};
}

std::string violation(const std::vector<Status>& group) {
  std::map<Term, NodeId> leaders;
  for (const Status& status : group) {
    if (status.role != CoreRole::leader) continue;
    const auto [known, first] = leaders.emplace(status.term, status.id);
    if (!first && known->second != status.id)
      return "nodes " + to_string(known->second) + " and " + to_string(status.id) +
             " are both leaders of term " + std::to_string(status.term);
  }
  return {};
}

}  // namespace mainstay::consensus
