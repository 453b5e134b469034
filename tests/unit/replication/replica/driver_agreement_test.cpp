// Tests how a driver reacts when the replicas compare their state hashes.
#include <set>

#include <gtest/gtest.h>

#include "runtime/replication/replica/driver.hpp"
#include "tests/unit/replication/replica/driver_fixture.hpp"

namespace mainstay::replica {
namespace {

TEST(DriverTest, ANodeThatDiffersFromTheMajorityTakesItselfOut) {
  TestNode node{1, members_of(3)};
  node.driver->applied(0, {{10, Hash128{1, 1}}});
  node.driver->state_hash(NodeId{2}, 10, Hash128{2, 2});
  EXPECT_TRUE(node.evidence.empty());
  node.driver->state_hash(NodeId{3}, 10, Hash128{2, 2});
  EXPECT_EQ(node.evidence.size(), 1u);
  const View view = node.driver->view();
  EXPECT_TRUE(view.quarantined);
  EXPECT_FALSE(view.hashes_agree);
}

// Returns whether node 1 quarantines itself when its state hash differs from that of nodes 2 and 3.
// Node 1 runs release 0.5.1, and the others run `their_release`.
bool leaves(const std::string& their_release, bool upgrading, bool damaged = false) {
  DriverOptions options;
  options.release = "0.5.1";
  options.upgrading = [upgrading] { return upgrading; };
  TestNode node{1, members_of(3), options};
  if (damaged) node.driver->scrubbed(false);
  for (const std::uint64_t id : {2, 3}) node.driver->peer_up(NodeId{id}, 1, their_release);
  node.driver->applied(0, {{10, Hash128{1, 1}}});
  for (const std::uint64_t id : {2, 3}) node.driver->state_hash(NodeId{id}, 10, Hash128{2, 2});
  EXPECT_FALSE(node.driver->view().hashes_agree);
  return node.driver->view().quarantined;
}

TEST(DriverTest, WhatANodeReportedBeforeItWentToAnotherReleaseCountsNoMore) {
  DriverOptions options;
  options.release = "0.5.1";
  options.upgrading = [] { return true; };
  TestNode node{1, members_of(3), options};
  for (const std::uint64_t id : {2, 3}) node.driver->peer_up(NodeId{id}, 1, "0.5.2");
  node.driver->applied(0, {{10, Hash128{1, 1}}});
  for (const std::uint64_t id : {2, 3}) node.driver->state_hash(NodeId{id}, 10, Hash128{2, 2});
  node.driver->peer_up(NodeId{3}, 1, "0.5.1");
  // This report triggers another comparison for the same entry.
  node.driver->state_hash(NodeId{4}, 10, Hash128{3, 3});
  EXPECT_FALSE(node.driver->view().quarantined);
}

TEST(DriverTest, InAnUpgradeTheNodesOfOneReleaseDoNotPutOutThoseOfTheOther) {
  EXPECT_FALSE(leaves("0.5.2", true));
  EXPECT_TRUE(leaves("0.5.2", false));
  EXPECT_TRUE(leaves("0.5.1", true));
  EXPECT_TRUE(leaves("0.5.2", true, true)) << "it knows of its own damage";
}

DriverOptions met_damage() {
  DriverOptions options;
  options.suspect = true;
  return options;
}

// A suspect node is one whose last process stopped because of corrupted data. It applies no
// entries, so it has no hash of its own to compare.
TEST(DriverTest, ASuspectNodeTakesItselfOutWhenAMajorityAgreesWithoutIt) {
  for (const bool suspect : {false, true}) {
    TestNode node{1, members_of(3), suspect ? met_damage() : DriverOptions{}};
    node.driver->state_hash(NodeId{2}, 10, Hash128{2, 2});
    EXPECT_TRUE(node.evidence.empty());
    node.driver->state_hash(NodeId{3}, 10, Hash128{2, 2});
    EXPECT_EQ(node.evidence.size(), suspect ? 1u : 0u);
    EXPECT_EQ(node.driver->view().quarantined, suspect);
  }
}

TEST(DriverTest, ASuspectNodeStaysWhereNoMajorityAgreesWithoutIt) {
  TestNode pair{1, members_of(2), met_damage()};
  pair.driver->state_hash(NodeId{2}, 10, Hash128{2, 2});
  EXPECT_TRUE(pair.evidence.empty());
}

// Applying entries could hit the corruption that stopped the last process, so the node waits for a
// verdict. The wait is limited, because no verdict may come, such as when the other nodes are down.
TEST(DriverTest, ASuspectNodeAppliesNothingForTenSecondsWithoutAVerdict) {
  TestNode node{1, members_of(1), met_damage()};
  node.run_ticks(999);
  EXPECT_TRUE(node.driver->suspect());
  EXPECT_GT(node.driver->core().status().commit, 0u);
  EXPECT_TRUE(node.applied.empty());
  node.run_ticks(1);
  EXPECT_FALSE(node.driver->suspect());
  EXPECT_EQ(node.applied.size(), node.driver->core().status().commit);
}

TEST(DriverTest, ASuspectNodeGoesOnWhenEverythingIsFoundWhole) {
  TestNode node{1, members_of(1), met_damage()};
  node.elect();
  node.driver->scrubbed(true);
  node.run_ticks(1);
  EXPECT_FALSE(node.driver->suspect());
  EXPECT_FALSE(node.applied.empty());
}

// Otherwise two corrupted nodes could form a majority of three and force out the healthy node.
TEST(DriverTest, DamagedNodesAgreeWithNobody) {
  std::set<Hash128> hashes;
  for (const std::uint64_t id : {1, 2, 3}) {
    TestNode node{id, members_of(3)};
    if (id != 1) node.driver->scrubbed(false);
    node.driver->applied(0, {{10, Hash128{1, 1}}});
    hashes.insert(std::get<wire::StateHashReport>(node.sent.at(0).second).hash);
  }
  EXPECT_EQ(hashes.size(), 3u);
}

TEST(DriverTest, AnotherNodeThatDiffersIsSeenButChangesNothingHere) {
  TestNode node{1, members_of(3)};
  node.driver->applied(0, {{10, Hash128{1, 1}}});
  node.driver->state_hash(NodeId{2}, 10, Hash128{1, 1});
  node.driver->state_hash(NodeId{3}, 10, Hash128{2, 2});
  EXPECT_TRUE(node.evidence.empty());
  EXPECT_FALSE(node.driver->view().hashes_agree);
  EXPECT_EQ(node.driver->view().checked_index, 10u);
}

TEST(DriverTest, AHashIsReportedToAllOtherMembers) {
  TestNode node{1, members_of(3)};
  node.driver->applied(0, {{10, Hash128{1, 1}}});
  ASSERT_EQ(node.sent.size(), 2u);
  EXPECT_EQ(node.sent[0].first, NodeId{2});
  EXPECT_EQ(node.sent[1].first, NodeId{3});
}

}  // namespace
}  // namespace mainstay::replica
