#include "runtime/replication/replica/reach.hpp"

#include <gtest/gtest.h>

namespace mainstay::replica {
namespace {

TEST(ReachTest, CountsTheVotersThatWereHeardRecently) {
  consensus::Membership membership;
  for (std::uint64_t id = 1; id <= 4; ++id) membership.members.emplace_back().id = NodeId{id};
  membership.members.back().role = consensus::MemberRole::learner;
  Reach reach;
  EXPECT_EQ(reach.voters(membership, NodeId{1}), 1);
  for (std::uint64_t id = 2; id <= 5; ++id) reach.heard(NodeId{id});
  reach.tick(Reach::silence_ticks_max);
  EXPECT_EQ(reach.voters(membership, NodeId{1}), 3) << "neither the learner nor the stranger";
  reach.heard(NodeId{2});
  reach.tick(1);
  EXPECT_EQ(reach.voters(membership, NodeId{1}), 2);
  reach.lost(NodeId{2});
  EXPECT_EQ(reach.voters(membership, NodeId{1}), 1);
}

}  // namespace
}  // namespace mainstay::replica
