// The basic types of the replicated log: terms, entries, members and snapshots. They are plain
// values. runtime/replication/wire serializes them.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "runtime/base/bytes.hpp"
#include "runtime/base/checksum.hpp"
#include "runtime/base/ids.hpp"

namespace mainstay::consensus {

using Term = std::uint64_t;  // 0 before the first election.
// A position in the log. The first entry has index 1, and 0 means "none".
using Index = std::uint64_t;

// The current term and the vote in that term. They must be durable before the node acts on them
// (Raft paper, figure 2).
struct HardState {
  Term term = 0;
  NodeId vote;  // Unset if the node has not voted in this term.

  bool operator==(const HardState&) const = default;
};

enum class MemberRole : std::uint8_t {
  learner = 0,  // Receives the log, but is in no quorum and never campaigns.
  voter = 1,
};

// A member of the cluster. It is identified by `id` and `incarnation` together. Messages from
// another incarnation with the same ID are dropped.
struct Member {
  NodeId id;
  Incarnation incarnation;
  MemberRole role = MemberRole::voter;
  bool auto_promote = false;  // For a learner, promote it to a voter once it has caught up.
  std::string peer_address;   // The host:port for other nodes.
  std::string api_address;    // The host:port for clients.

  bool operator==(const Member&) const = default;
};

// The members of the group, sorted by ID without duplicates. Each membership change affects exactly
// one member (Ongaro's thesis, section 4.1).
struct Membership {
  std::vector<Member> members;

  const Member* find(NodeId id) const {
    auto at =
        std::lower_bound(members.begin(), members.end(), id,
                         [](const Member& member, NodeId wanted) { return member.id < wanted; });
    return at != members.end() && at->id == id ? &*at : nullptr;
  }
  bool is_voter(NodeId id) const {
    const Member* member = find(id);
    return member != nullptr && member->role == MemberRole::voter;
  }
  std::vector<NodeId> voters() const {
    std::vector<NodeId> ids;
    for (const Member& member : members)
      if (member.role == MemberRole::voter) ids.push_back(member.id);
    return ids;
  }
  bool operator==(const Membership&) const = default;
};

using MembershipPtr = std::shared_ptr<const Membership>;

enum class EntryKind : std::uint8_t {
  noop = 0,        // The first entry of a new leader.
  batch = 1,       // `payload` is a wire::LogBatch of record commands. The core does not decode it.
  membership = 2,  // `membership` holds the complete new membership.
  check = 3,    // Every replica computes its state hash at this entry, and the hashes are compared.
  version = 4,  // `payload` is an encoded record::VersionChange. The core does not decode it.
};

// One log entry. It is cheap to copy, because copies share the payload and the membership.
struct Entry {
  Index index = 0;
  Term term = 0;
  EntryKind kind = EntryKind::noop;
  Bytes payload;
  MembershipPtr membership;

  // Returns the size that counts against limits, which is the payload plus a fixed overhead.
  std::size_t bytes() const { return payload.size() + 64; }
};

// The metadata of a snapshot. The core never handles the snapshot's data. `id` names the file on
// the node that created it.
struct SnapshotMeta {
  Index index = 0;  // The last entry that the snapshot covers, or 0 for no snapshot.
  Term term = 0;
  Membership membership;  // The membership at `index`.
  std::string id;
  std::uint64_t bytes = 0;
  Hash128 checksum{};

  bool operator==(const SnapshotMeta&) const = default;
};

}  // namespace mainstay::consensus
