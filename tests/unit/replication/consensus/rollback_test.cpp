// Tests nodes whose disks were replaced by older copies, and how the other nodes react to them.
#include <gtest/gtest.h>

#include "tests/unit/replication/consensus/cluster_fixture.hpp"

namespace mainstay::consensus::testing {
namespace {

using ConflictKind = Conflict::Kind;

struct DiskCopy {
  MemoryLog disk;
  Index applied = 0;
};

// Node 1 leads three nodes, which have all applied the write "shared".
class RollbackTest : public ::testing::Test {
 protected:
  RollbackTest() {
    cluster.elect(1);
    cluster.put(1, "shared");
    for (std::uint64_t id = 1; id <= 3; ++id)
      copies[id] = {cluster[id].disk, cluster[id].durably_applied};
  }

  void roll_back(std::uint64_t id) {
    cluster.stop(id);
    cluster[id].disk = copies[id].disk;
    cluster[id].durably_applied = copies[id].applied;
    cluster.start(id);
  }

  // Nodes 2 and 3 are rolled back, and node 2 leads them while node 1 is off.
  void go_on_without_node_1() {
    cluster.stop(1);
    roll_back(2);
    roll_back(3);
    cluster.elect(2);
  }

  // Node 1 is elected again, so that nodes 2 and 3 later reuse its term.
  void start_next_term() {
    cluster.restart(1);
    cluster.elect(1);
  }

  std::optional<ConflictKind> confirmed(std::uint64_t id) {
    const std::optional<Conflict> conflict = cluster[id].status().conflict;
    return conflict && conflict->confirmed ? std::optional{conflict->kind} : std::nullopt;
  }

  void expect_that_only_node_1_stops(ConflictKind kind) {
    const Index kept = cluster[1].durably_applied;
    cluster.start(1);
    cluster.run(600);
    EXPECT_EQ(confirmed(1), kind);
    EXPECT_EQ(cluster[1].status().commit, kept);
    EXPECT_FALSE(cluster[1].status().leader);
    const std::uint64_t leader = cluster.await_leader();
    ASSERT_GT(leader, 1U);
    cluster.put(leader, "afterwards");
    for (const std::uint64_t id : {2U, 3U}) {
      EXPECT_FALSE(cluster[id].status().conflict);
      EXPECT_EQ(cluster[id].values().back(), "afterwards");
    }
  }

  Cluster cluster{3};
  std::map<std::uint64_t, DiskCopy> copies;
};

TEST_F(RollbackTest, AFollowerLearnsThatItLostAcknowledgedEntries) {
  cluster.put(1, "later");
  roll_back(3);
  cluster.run(20);
  EXPECT_TRUE(cluster[3].status().conflict);
  EXPECT_FALSE(confirmed(3)) << "the leader has not shown yet that it can do without this node";
  cluster.run(100);
  EXPECT_EQ(confirmed(3), ConflictKind::rolled_back);
  EXPECT_EQ(cluster[1].status().role, CoreRole::leader);
}

TEST_F(RollbackTest, IfAllFollowersAreRolledBackTheyCatchUpWithTheOnlyWholeCopy) {
  cluster.put(1, "later");
  roll_back(2);
  roll_back(3);
  cluster.run(400);
  EXPECT_EQ(cluster[1].status().role, CoreRole::leader);
  for (const std::uint64_t id : {2U, 3U}) {
    EXPECT_FALSE(cluster[id].status().conflict);
    EXPECT_EQ(cluster[id].status().commit, cluster[1].status().commit);
  }
}

TEST_F(RollbackTest, ARolledBackNodeDoesNotElectANodeThatLacksWhatItLost) {
  cluster.isolate(2);
  cluster.put(1, "later");
  roll_back(3);
  cluster.run(10);
  cluster.stop(1);
  cluster.heal();
  EXPECT_EQ(cluster.await_leader(), 0U);
  cluster.start(1);
  EXPECT_EQ(cluster.await_leader(), 1U);
}

TEST_F(RollbackTest, ANodeKeepsWritesThatALaterLeaderLacks) {
  cluster.put(1, "lost");
  go_on_without_node_1();
  cluster.put(2, "other");
  expect_that_only_node_1_stops(ConflictKind::missing_writes);
}

TEST_F(RollbackTest, EntriesOfAReusedTermAreComparedByContent) {
  start_next_term();
  cluster.put(1, "lost");
  go_on_without_node_1();
  cluster.put(2, "other");
  ASSERT_EQ(cluster[2].disk.hard_state.term, cluster[1].disk.hard_state.term);
  expect_that_only_node_1_stops(ConflictKind::missing_writes);
}

TEST_F(RollbackTest, AProbeThatMatchesByTermIsComparedByItsLastWrite) {
  start_next_term();
  cluster.put(1, "lost");
  go_on_without_node_1();
  cluster.put(2, "other");
  cluster.restart(2);
  cluster.elect(3);
  expect_that_only_node_1_stops(ConflictKind::missing_writes);
}

TEST_F(RollbackTest, ALeaderWithAShorterLogOfTheSameTermIsNoticedWithoutEntries) {
  start_next_term();
  for (int write = 0; write < 5; ++write) cluster.put(1, "lost");
  cluster[1].disk.compact(cluster[1].durably_applied);
  go_on_without_node_1();
  expect_that_only_node_1_stops(ConflictKind::missing_writes);
}

TEST_F(RollbackTest, CompactedEntriesOfAReusedTermMayHoldLostWrites) {
  start_next_term();
  cluster.put(1, "lost");
  cluster[1].disk.compact(cluster[1].durably_applied);
  start_next_term();
  go_on_without_node_1();
  for (int write = 0; write < 5; ++write) cluster.put(2, "other");
  expect_that_only_node_1_stops(ConflictKind::missing_writes);
}

TEST_F(RollbackTest, TheMinorityStopsEvenIfItWinsAnElection) {
  for (int term = 0; term < 3; ++term) start_next_term();
  cluster.put(1, "lost");
  go_on_without_node_1();
  cluster.put(2, "other");
  cluster.stop(2);
  cluster.start(1);
  cluster.elect(1);
  cluster.run(200);
  EXPECT_TRUE(cluster[3].status().conflict);
  EXPECT_FALSE(confirmed(3)) << "neither history has a majority";
  cluster.start(2);
  cluster.stop(1);
  expect_that_only_node_1_stops(ConflictKind::missing_writes);
}

TEST_F(RollbackTest, LostEntriesWithoutWritesAreNotReportedAsLostWrites) {
  for (int check = 0; check < 3; ++check) ASSERT_TRUE(cluster[1].core->propose_check());
  cluster.settle();
  go_on_without_node_1();
  cluster.put(2, "other");
  cluster.restart(2);
  cluster.elect(3);
  expect_that_only_node_1_stops(ConflictKind::other_entries);
}

// Node 1 keeps running, and the rolled-back nodes elect a leader in the term that it is still in.
TEST_F(RollbackTest, ANodeThatKeepsRunningComparesItsEntriesWithANewLeaderOfItsTerm) {
  start_next_term();
  start_next_term();
  ASSERT_TRUE(cluster[1].core->propose_check());
  cluster.settle();
  cluster.isolate(1);
  cluster.tick(1, 100);
  ASSERT_NE(cluster[1].status().role, CoreRole::leader);
  // Node 3's first append then carries only one entry, which matches node 1's log.
  cluster[3].options.append_bytes_max = 1;
  roll_back(2);
  roll_back(3);
  cluster.elect(2);
  for (int write = 0; write < 4; ++write) cluster.put(2, "other");
  cluster.restart(2);
  cluster.elect(3);
  cluster.run(100);
  ASSERT_EQ(cluster[3].status().term, cluster[1].status().term);
  cluster.heal();
  cluster.run(600);
  EXPECT_EQ(confirmed(1), ConflictKind::other_entries);
}

TEST(RollbackSoloTest, AFollowerAcknowledgesOnlyTheEntriesThatItHasCompared) {
  Solo solo;
  solo.step(solo.append(2, 2, 0, 0, {1, 2, 2}, 3));
  ASSERT_EQ(solo.status().commit, 3U);
  EXPECT_EQ(solo.step(solo.append(2, 2, 0, 0, {1}, 3)).at(0).index, 1U);
}

TEST(RollbackSoloTest, AHeartbeatDoesNotCommitAStaleTail) {
  Solo solo;
  solo.step(solo.append(2, 1, 0, 0, {1, 1}, 1));
  Message heartbeat = solo.from(3, MessageType::heartbeat, 2);
  heartbeat.commit = 2;
  heartbeat.log_term = 2;
  EXPECT_TRUE(solo.step(heartbeat).empty());
  EXPECT_EQ(solo.status().commit, 1U);
  EXPECT_EQ(solo.status().conflict.value().kind, ConflictKind::rolled_back);
}

TEST(RollbackSoloTest, ASnapshotThatLacksWritesIsNotInstalled) {
  Solo solo;
  solo.cluster[1].pulls = false;
  solo.step(solo.append(2, 1, 0, 0, {1, 1}, 2));
  Message offer = solo.from(3, MessageType::snapshot, 2);
  offer.snapshot = {.index = 9, .term = 2, .membership = voters(3), .id = "nine"};
  solo.step(offer);
  solo.core().snapshot_lacks_writes(offer.snapshot);
  solo.step(offer);
  EXPECT_EQ(solo.cluster[1].offers.size(), 1U);
  EXPECT_EQ(solo.status().conflict.value().kind, ConflictKind::missing_writes);
}

TEST(RollbackSoloTest, AReadPointBeforeTheOwnCommitIndexIsRefused) {
  Solo solo;
  solo.step(solo.append(2, 1, 0, 0, {1, 1, 1}, 3));
  solo.step(solo.from(3, MessageType::heartbeat, 2));
  solo.core().read_index(7);
  Message reply = solo.from(3, MessageType::read_index_reply, 2);
  reply.context = 7;
  reply.index = 2;
  solo.step(reply);
  EXPECT_EQ(solo.cluster[1].reads.at(0).index, 0U);
}

TEST(RollbackSoloTest, ALeaderThatMeetsASecondLeaderOfItsTermStepsDown) {
  Solo solo;
  solo.become_leader();
  solo.step(solo.append(2, solo.core().term(), 0, 0, {}));
  EXPECT_EQ(solo.core().role(), CoreRole::follower);
}

TEST(RollbackSoloTest, AFollowerIgnoresASecondLeaderOfItsTerm) {
  Solo solo;
  solo.step(solo.append(2, 1, 0, 0, {1}));
  EXPECT_TRUE(solo.step(solo.append(3, 1, 1, 1, {1})).empty());
  EXPECT_EQ(solo.core().leader(), node(2));
  EXPECT_EQ(solo.status().last, 1U);
}

}  // namespace
}  // namespace mainstay::consensus::testing
