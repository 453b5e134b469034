// Tests leadership transfers: on request, while draining, and when the disk stalls or is nearly
// full.
#include <algorithm>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/replication/consensus/cluster_fixture.hpp"

namespace mainstay::consensus::testing {
namespace {

TEST(TransferTest, TheTargetLeadsAtOnceWithAHigherTerm) {
  Cluster cluster{3};
  cluster.elect(1);
  ASSERT_TRUE(cluster[1].core->transfer(node(2)));
  cluster.settle();
  EXPECT_EQ(cluster[2].core->role(), CoreRole::leader);
  EXPECT_EQ(cluster[2].core->term(), 2U);
  EXPECT_EQ(cluster.count(MessageType::timeout_now), 1U);
}

TEST(TransferTest, ATargetThatIsBehindIsBroughtUpFirst) {
  Cluster cluster{3};
  cluster.elect(1);
  cluster.cut(1, 2);
  for (int i = 0; i < 10; ++i) cluster.put(1, "x");
  cluster.heal();
  cluster.forget();
  ASSERT_TRUE(cluster[1].core->transfer(node(2)));
  EXPECT_TRUE(cluster.messages(MessageType::timeout_now).empty());
  cluster.run(6);
  EXPECT_EQ(cluster[2].core->role(), CoreRole::leader);
  EXPECT_EQ(cluster[2].values().size(), 10U);
}

TEST(TransferTest, ProposalsWaitMeanwhile) {
  Cluster cluster{3};
  cluster.elect(1);
  cluster.isolate(2);
  ASSERT_TRUE(cluster[1].core->transfer(node(2)));
  EXPECT_TRUE(cluster[1].status().transferring);
  const auto refused = cluster[1].core->propose(value());
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, Errc::busy);
  const auto second = cluster[1].core->transfer(node(3));
  ASSERT_FALSE(second);
  EXPECT_EQ(second.error().code, Errc::conflict);
  cluster.run(19);
  EXPECT_FALSE(cluster[1].core->propose(value()));
  cluster.run(1);
  EXPECT_EQ(cluster[1].core->role(), CoreRole::leader) << "gave up after one election timeout";
  EXPECT_TRUE(cluster[1].core->propose(value()));
}

TEST(TransferTest, WithoutATargetTheMostCaughtUpVoterIsTaken) {
  Cluster cluster{5};
  cluster.elect(1);
  for (std::uint64_t behind : {2, 3, 5}) cluster.isolate(behind);
  cluster.heal();
  cluster.cut(1, 2);
  cluster.cut(1, 3);
  cluster.put(1, "x");
  ASSERT_TRUE(cluster[1].core->transfer(NodeId{}));
  EXPECT_EQ(cluster[1].status().transfer_target, node(4));
}

TEST(TransferTest, OnlyVotersCanBeTargets) {
  Membership membership = voters(3);
  membership.members.push_back(member(4, MemberRole::learner));
  Solo solo{membership};
  solo.become_leader();
  for (std::uint64_t wrong : {1, 4, 9}) {
    const auto refused = solo.core().transfer(node(wrong));
    ASSERT_FALSE(refused);
    EXPECT_EQ(refused.error().code, Errc::invalid_argument);
  }
}

TEST(TransferTest, ALostTimeoutNowIsSentAgainAtTheNextAnswer) {
  Cluster cluster{3};
  cluster.elect(1);
  bool lost = false;
  cluster.lose = [&lost](const Message& one) {
    return one.type == MessageType::timeout_now && !std::exchange(lost, true);
  };
  ASSERT_TRUE(cluster[1].core->transfer(node(2)));
  cluster.run(6);
  EXPECT_TRUE(lost);
  EXPECT_EQ(cluster[2].core->role(), CoreRole::leader);
}

// A node votes only once per term, even if the second candidate is the target of a leadership
// transfer. This guards against bug S3 in tests/sim/mutants.def.
TEST(TransferTest, TheTargetGetsNoSecondVote) {
  Solo solo{5};
  Message first = solo.from(2, MessageType::vote, 4);
  EXPECT_FALSE(solo.step(first)[0].reject);
  Message target = solo.from(3, MessageType::vote, 4);
  target.forced = true;
  target.index = 50;
  target.log_term = 3;
  EXPECT_TRUE(solo.step(target)[0].reject);
}

TEST(TransferTest, ATransferTargetIsHeardThoughALeaderIsAlive) {
  Solo solo;
  solo.step(solo.append(2, 1, 0, 0, {}));
  Message request = solo.from(3, MessageType::vote, 2);
  request.forced = true;
  const auto sent = solo.step(request);
  ASSERT_EQ(sent.size(), 1U);
  EXPECT_FALSE(sent[0].reject);
}

TEST(TransferTest, TimeoutNowWaitsForTheTargetsDisk) {
  Solo solo;
  solo.cluster[1].disk_waits = true;
  solo.step(solo.append(2, 1, 0, 0, {1}));
  solo.step(solo.from(2, MessageType::timeout_now, 1));
  EXPECT_EQ(solo.core().role(), CoreRole::follower);
  ASSERT_TRUE(solo.cluster.store_next(1));
  solo.step(solo.from(2, MessageType::timeout_now, 1));
  EXPECT_EQ(solo.core().role(), CoreRole::candidate);
}

TEST(TransferTest, ADrainingLeaderHandsOver) {
  Cluster cluster{3};
  cluster.elect(1);
  cluster.run(40);
  cluster[1].core->set_draining(true);
  cluster.run(3);
  EXPECT_NE(cluster[1].core->role(), CoreRole::leader);
  EXPECT_NE(cluster.await_leader(3), 0U);
}

TEST(TransferTest, ADrainingLeaderThatNobodyCanReplaceServesBetweenItsAttempts) {
  Cluster cluster{3};
  cluster.elect(1);
  cluster.run(40);
  cluster.lose = [](const Message& one) { return one.type == MessageType::timeout_now; };
  cluster[1].core->set_draining(true);
  int accepted = 0;
  for (int i = 0; i < 200; ++i) {
    cluster.run(1);
    accepted += cluster[1].core->propose(value()) ? 1 : 0;
  }
  EXPECT_EQ(cluster[1].core->role(), CoreRole::leader);
  EXPECT_GT(accepted, 80);
}

TEST(TransferTest, ALeaderWhoseDiskStallsHandsOver) {
  Cluster cluster{3};
  cluster.elect(1);
  cluster[1].disk_waits = true;
  cluster.put(1, "x");
  EXPECT_EQ(cluster[1].status().commit, 2U) << "the others are a majority";
  cluster.run(39);
  EXPECT_EQ(cluster[1].core->role(), CoreRole::leader);
  cluster.run(3);
  EXPECT_NE(cluster[1].core->role(), CoreRole::leader);
  const auto leader = cluster.await_leader(5);
  EXPECT_TRUE(leader == 2 || leader == 3);
}

TEST(TransferTest, ALeaderWaitsLongerWhileAllDisksStall) {
  Cluster cluster{3};
  cluster.elect(1);
  for (const auto id : {1U, 2U, 3U}) cluster[id].disk_waits = true;
  cluster.put(1, "x");
  cluster.run(195);
  EXPECT_EQ(cluster[1].core->role(), CoreRole::leader);
  EXPECT_EQ(cluster[1].status().term, 1U);
  cluster.run(50);
  EXPECT_NE(cluster[1].core->role(), CoreRole::leader);
}

TEST(TransferTest, ALeaderThatWasBehindWhenAllDisksStalledWaitsLongerToo) {
  Cluster cluster{3};
  cluster.elect(1);
  cluster[1].disk_waits = true;
  cluster.put(1, "x");
  cluster.run(25);
  for (const auto id : {2U, 3U}) cluster[id].disk_waits = true;
  cluster.put(1, "y");
  cluster.run(100);
  EXPECT_EQ(cluster[1].core->role(), CoreRole::leader);
  EXPECT_EQ(cluster[1].status().term, 1U);
}

TEST(TransferTest, OrStepsDownWhenNobodyTakesIt) {
  Cluster cluster{3};
  cluster.elect(1);
  cluster[1].disk_waits = true;
  cluster.put(1, "x");
  cluster.lose = [](const Message& one) { return one.type == MessageType::timeout_now; };
  cluster.run(70);
  EXPECT_NE(cluster[1].core->role(), CoreRole::leader);
}

TEST(TransferTest, ALeaderShortOfDiskSpaceHandsOverToAVoterThatHasMore) {
  Cluster cluster{3};
  cluster.elect(1);
  cluster[2].core->set_disk_low(true);
  cluster.run(40);
  EXPECT_EQ(cluster[1].core->role(), CoreRole::leader) << "a follower's disk does not matter";
  cluster[1].core->set_disk_low(true);
  cluster.run(3);
  EXPECT_EQ(cluster[3].core->role(), CoreRole::leader);
}

TEST(TransferTest, LeadershipDoesNotCircleWhileNobodyHasDiskSpace) {
  Cluster cluster{3};
  cluster.elect(1);
  for (std::uint64_t id : {1, 2, 3}) cluster[id].core->set_disk_low(true);
  cluster.run(300);
  EXPECT_EQ(cluster[1].core->role(), CoreRole::leader);
  EXPECT_EQ(cluster[1].core->term(), 1U);
  cluster[2].core->set_disk_low(false);
  cluster.run(10);
  EXPECT_EQ(cluster[2].core->role(), CoreRole::leader) << "who has room again";
}

TEST(TransferTest, ADrainingLeaderHandsOverThoughNobodyHasDiskSpace) {
  Cluster cluster{3};
  cluster.elect(1);
  for (std::uint64_t id : {2, 3}) cluster[id].core->set_disk_low(true);
  cluster.run(40);
  cluster[1].core->set_draining(true);
  cluster.run(3);
  EXPECT_NE(cluster[1].core->role(), CoreRole::leader);
  const Term term = cluster[2].core->term();
  cluster.run(300);
  EXPECT_EQ(cluster[2].core->term(), term) << "and it stays there";
}

TEST(TransferTest, ADrainingLeaderLeavesOutWhoIsShortOfDiskSpace) {
  Cluster cluster{3};
  cluster.elect(1);
  cluster[2].core->set_disk_low(true);
  cluster.run(40);
  cluster[1].core->set_draining(true);
  cluster.run(300);
  EXPECT_EQ(cluster[3].core->role(), CoreRole::leader);
  EXPECT_EQ(cluster[3].core->term(), 2U) << "at once, and for good";
}

TEST(TransferTest, ATransferThatFailsIsTriedWithAnotherAndLessAndLessOften) {
  Cluster cluster{3};
  cluster.elect(1);
  std::vector<NodeId> asked;
  cluster.lose = [&asked](const Message& one) {
    if (one.type != MessageType::timeout_now) return false;
    if (asked.empty() || asked.back() != one.to) asked.push_back(one.to);
    return true;
  };
  cluster[1].core->set_disk_low(true);
  cluster.run(1000);
  EXPECT_THAT(asked, ::testing::ElementsAre(node(2), node(3), node(2), node(3), node(2)));
}

// A leader that is low on disk space must not transfer to a voter that has to catch up first. Each
// such attempt would block proposals.
TEST(TransferTest, AVoterThatIsFarBehindDoesNotTakeOverForItsDiskSpace) {
  Solo solo;
  solo.become_leader();
  solo.step(solo.ack(2, 1));
  Message full = solo.from(3, MessageType::heartbeat_reply, solo.status().term);
  full.disk_low = true;
  solo.step(full);
  for (std::uint32_t i = 0; i <= solo.cluster[1].options.promote_lag_entries; ++i)
    ASSERT_TRUE(solo.core().propose(value()));
  solo.core().set_disk_low(true);
  solo.tick(31);
  EXPECT_FALSE(solo.status().transferring);
}

TEST(TransferTest, TheLeaderKnowsWhetherAMajorityHasDiskSpace) {
  Cluster cluster{3};
  cluster.elect(1);
  const auto low = [&cluster](std::uint64_t id, bool is_low) {
    cluster[id].core->set_disk_low(is_low);
    cluster.run(6);
    return cluster[1].core->majority_disk_low();
  };
  EXPECT_FALSE(low(1, true)) << "the other two are a majority";
  EXPECT_TRUE(low(3, true));
  EXPECT_FALSE(cluster[2].core->majority_disk_low()) << "only a leader knows";
  EXPECT_FALSE(low(1, false));
  cluster.isolate(2);
  EXPECT_FALSE(low(3, true)) << "it may only restart";
  cluster.run(1100);
  EXPECT_TRUE(low(3, true)) << "without it the disk that is short must take everything";
}

TEST(TransferTest, ALeaderAloneKeepsLeadingOverASlowDisk) {
  Cluster cluster{1};
  cluster.await_leader();
  cluster[1].disk_waits = true;
  cluster.put(1, "x");
  cluster.run(300);
  EXPECT_EQ(cluster[1].core->role(), CoreRole::leader);
}

}  // namespace
}  // namespace mainstay::consensus::testing
