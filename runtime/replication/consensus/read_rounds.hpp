// The leader's side of ReadIndex (Ongaro's thesis, section 6.4). All reads that are queued at one
// time share one round of heartbeats. A reply to round n also confirms all earlier rounds, because
// it was sent after they began. The protocol uses no clocks or leases.
#pragma once

#include <deque>
#include <set>
#include <vector>

#include "runtime/replication/consensus/quorum.hpp"

namespace mainstay::consensus {

struct ReadRequest {
  NodeId from;  // The node that requested the read.
  Incarnation from_incarnation;
  std::uint64_t context = 0;
};

struct ReadRound {
  std::uint64_t number = 0;
  // The commit index when the round began. It is at least the commit index at the arrival of any
  // read in the round.
  Index index = 0;
  std::vector<ReadRequest> requests;
  std::set<NodeId> confirmed;
};

class ReadRounds {
 public:
  explicit ReadRounds(std::size_t requests_max) : requests_max_{requests_max} {}

  // Returns false if too many reads are already waiting.
  bool queue(const ReadRequest& request);
  bool has_queued() const { return !queued_.empty(); }
  bool under_way() const { return !rounds_.empty(); }
  // Returns true if reads are queued and not too many rounds are in progress.
  bool may_begin() const;
  // Moves all queued reads into a new round, and returns its number.
  std::uint64_t begin(Index commit, NodeId self);
  // Returns the number of the newest round. The number keeps growing across terms until the process
  // ends.
  std::uint64_t newest() const { return newest_; }
  // Records that `voter` has replied to round `number`, which also confirms the earlier rounds.
  void confirm(NodeId voter, std::uint64_t number);
  // Removes and returns the rounds that a quorum has confirmed, oldest first.
  std::vector<ReadRound> take_confirmed(const VoterSets& voters);
  // Removes and returns all queued and running requests, so that the caller can reject them.
  std::vector<ReadRequest> take_all();

  // Returns the quorum that confirmed the last round. The next round needs to contact only these
  // nodes.
  const std::set<NodeId>& quickest() const { return quickest_; }
  void forget_quickest() { quickest_.clear(); }

 private:
  const std::size_t requests_max_;
  std::size_t requests_ = 0;
  std::vector<ReadRequest> queued_;
  std::deque<ReadRound> rounds_;
  std::uint64_t newest_ = 0;
  std::set<NodeId> quickest_;
};

}  // namespace mainstay::consensus
