// Counts the voters from which this node has recently received messages, so that well-connected
// nodes are preferred as the leader. Every node sends each peer a clock report once a second.
// Missing reports therefore reveal a broken link several seconds before the connection times out.
// Does no I/O.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>

#include "runtime/base/limits.hpp"
#include "runtime/replication/consensus/types.hpp"

namespace mainstay::replica {

class Reach {
 public:
  static constexpr std::uint32_t silence_ticks_max = 2'000 / limits::tick_ms;

  // Records a clock report from `peer`.
  void heard(NodeId peer) { counts_until_[peer] = now_ + silence_ticks_max; }
  void lost(NodeId peer) { counts_until_.erase(peer); }
  void tick(std::uint32_t periods) { now_ += periods; }

  // Returns the number of voters that this node hears. The result includes `self` if it is a voter.
  std::uint8_t voters(const consensus::Membership& membership, NodeId self) const {
    return static_cast<std::uint8_t>(
        std::ranges::count_if(membership.members, [this, self](const consensus::Member& member) {
          return member.role == consensus::MemberRole::voter &&
                 (member.id == self || hears(member.id));
        }));
  }

 private:
  bool hears(NodeId peer) const {
    const auto at = counts_until_.find(peer);
    return at != counts_until_.end() && now_ <= at->second;
  }

  std::uint64_t now_ = 0;  // In ticks.
  // For each peer, the tick until which it counts as heard.
  std::map<NodeId, std::uint64_t> counts_until_;
};

}  // namespace mainstay::replica
