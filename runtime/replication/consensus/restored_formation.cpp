#include "runtime/replication/consensus/restored_formation.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "runtime/base/assert.hpp"

namespace mainstay::consensus {

namespace {

// Returns true if the member has the marks of a placeholder, which stands for a restored node until
// the cluster forms. A placeholder is a voter with `auto_promote`, a flag that has a meaning only
// for learners. A real voter could have that flag too, so restored_fingerprint() also requires that
// all members share one incarnation.
bool is_placeholder(const Member& member) {
  return member.role == MemberRole::voter && member.auto_promote;
}

}  // namespace

Membership restored_placeholders(std::vector<Member> nodes, Index entry,
                                 const Hash128& state_hash) {
  ASSERT(nodes.size() >= 2);
  std::ranges::sort(nodes, {}, &Member::id);
  std::string facts = hex_of(state_hash) + " " + std::to_string(entry);
  for (const Member& node : nodes) facts += " " + to_string(node.id);
  for (Member& node : nodes) {
    // The lowest bit is set, because an incarnation of 0 means "none".
    node.incarnation.value = xxh3_128(facts)[0] | 1;
    node.role = MemberRole::voter;
    node.auto_promote = true;
  }
  return {std::move(nodes)};
}

std::uint64_t restored_fingerprint(const Membership& start) {
  if (start.members.size() < 2) return 0;
  const Incarnation shared = start.members.front().incarnation;
  const bool are_placeholders = std::ranges::all_of(start.members, [shared](const Member& member) {
    return is_placeholder(member) && member.incarnation == shared;
  });
  return are_placeholders ? shared.value : 0;
}

RestoredFormation::RestoredFormation(const Member& self, Membership placeholders)
    : self_{self.id}, placeholders_{std::move(placeholders)}, waiting_{{self.id, self}} {
  ASSERT(fingerprint() != 0);
}

bool RestoredFormation::on_waiting(const Member& node, std::uint64_t fingerprint) {
  if (node.id == self_) return true;
  waiting_.erase(node.id);
  if (fingerprint != this->fingerprint() || !node.incarnation) return false;
  waiting_.emplace(node.id, node);
  return true;
}

std::vector<NodeId> RestoredFormation::missing() const {
  std::vector<NodeId> nodes;
  for (const Member& member : placeholders_.members)
    if (!waiting_.contains(member.id)) nodes.push_back(member.id);
  return nodes;
}

std::optional<Membership> RestoredFormation::founders() const {
  if (placeholders_.members.front().id != self_ || !missing().empty()) return std::nullopt;
  Membership first;
  for (const Member& placeholder : placeholders_.members) {
    Member& founder = first.members.emplace_back(waiting_.at(placeholder.id));
    founder.role = MemberRole::voter;
    founder.auto_promote = false;
  }
  return first;
}

}  // namespace mainstay::consensus
