#include <algorithm>

#include <gtest/gtest.h>

#include "tests/unit/replication/replica/driver_fixture.hpp"

namespace mainstay::replica {
namespace {

DriverOptions options_up_to_version_3() {
  DriverOptions options;
  options.version_max = 3;
  return options;
}

void ask_for_version(TestNode& node, record::ClusterVersion version) {
  wire::AdminRequest request;
  request.kind = wire::AdminRequest::Kind::set_version;
  request.version = version;
  node.driver->administer(NodeId{}, request);
}

TEST(DriverVersionTest, ALeaderChangesTheVersionThatIsInForce) {
  TestNode node{1, members_of(1), options_up_to_version_3()};
  node.elect();
  node.driver->set_version(2);
  for (const record::ClusterVersion version : {2, 4, 0, 3}) ask_for_version(node, version);
  ASSERT_EQ(node.admin.size(), 3u) << "the last one is not committed yet";
  EXPECT_TRUE(node.admin[0].done) << "it is in force";
  EXPECT_EQ(node.admin[1].refused, Errc::conflict);
  EXPECT_EQ(node.admin[2].refused, Errc::invalid_argument);
  node.driver->run(1000);
  node.catch_up();
  EXPECT_TRUE(node.admin.back().done);
  EXPECT_EQ(node.applied.back().kind, consensus::EntryKind::version);
  EXPECT_EQ(wire::decode_version_change(node.applied.back().payload.view()).value(),
            (record::VersionChange{2, 3}));
}

TEST(DriverVersionTest, ARequestIsBusyUntilThePreviousChangeIsApplied) {
  TestNode node{1, members_of(1), options_up_to_version_3()};
  node.elect();
  node.applies = false;
  ask_for_version(node, 3);
  node.run_ticks(1);
  ASSERT_TRUE(node.admin.empty()) << "the change is committed, but not applied";

  for (const record::ClusterVersion version : {1, 2}) {
    ask_for_version(node, version);
    EXPECT_FALSE(node.admin.back().done);
    EXPECT_EQ(node.admin.back().refused, Errc::busy);
  }

  node.applies = true;
  node.catch_up();
  EXPECT_TRUE(node.admin.back().done);
  ask_for_version(node, 1);
  node.run_ticks(1);
  EXPECT_TRUE(node.admin.back().done);
  const auto change = std::find_if(node.applied.rbegin(), node.applied.rend(), [](const auto& e) {
    return e.kind == consensus::EntryKind::version;
  });
  ASSERT_NE(change, node.applied.rend());
  EXPECT_EQ(wire::decode_version_change(change->payload.view()).value(),
            (record::VersionChange{3, 1}));
}

// The previous leader's entries may contain a version change that is not applied yet.
TEST(DriverVersionTest, ANewLeaderIsBusyUntilItHasAppliedItsLog) {
  TestNode node{1, members_of(1), options_up_to_version_3()};
  node.applies = false;
  node.elect();
  ask_for_version(node, 1);
  ASSERT_EQ(node.admin.size(), 1u);
  EXPECT_FALSE(node.admin[0].done);
  EXPECT_EQ(node.admin[0].refused, Errc::busy);

  node.applies = true;
  node.catch_up();
  ask_for_version(node, 1);
  EXPECT_TRUE(node.admin.back().done);
}

TEST(DriverVersionTest, AChangeThatTheStateMachineIgnoresIsAConflict) {
  TestNode node{1, members_of(1), options_up_to_version_3()};
  node.elect();
  node.follows_versions = false;
  ask_for_version(node, 2);
  node.run_ticks(1);
  ASSERT_EQ(node.admin.size(), 1u);
  EXPECT_EQ(node.admin[0].refused, Errc::conflict);
}

// --- the floor ---

using Changes = std::vector<record::VersionChange>;
constexpr record::ClusterVersion lowest_served = record::version_floor;

// The options of a node with old data. A node that has just formed its cluster `is_founder`.
DriverOptions with_floor(bool is_founder = false) {
  DriverOptions options;
  options.version_floor = lowest_served;
  options.version_max = lowest_served + 1;
  if (is_founder) options.first_version = options.version_max;
  return options;
}

Changes version_changes_of(const TestNode& node) {
  Changes changes;
  for (const consensus::Entry& entry : node.applied)
    if (entry.kind == consensus::EntryKind::version)
      changes.push_back(wire::decode_version_change(entry.payload.view()).value());
  return changes;
}

void link_all(Room& room, record::ClusterVersion version_max) {
  for (const auto& node : room.nodes)
    for (const std::uint64_t peer : {1, 2, 3}) node->driver->peer_up(NodeId{peer}, version_max);
}

TEST(DriverFloorTest, AQuorumRaisesEveryOlderVersionToTheFloorAndNoFurther) {
  for (record::ClusterVersion from = 1; from <= lowest_served; ++from) {
    Room room{3, with_floor()};
    for (const auto& node : room.nodes) node->driver->set_version(from);
    room.gone = NodeId{3};
    const TestNode& leader = room.elect();
    for (int tick = 0; tick < 10; ++tick) room.tick();
    const Changes wanted = from < lowest_served ? Changes{{from, lowest_served}} : Changes{};
    EXPECT_EQ(version_changes_of(leader), wanted) << from;
  }
}

TEST(DriverFloorTest, ALeaderAppliesItsLogBeforeItRaisesAndRaisesBeforeItWrites) {
  TestNode node{1, members_of(1), with_floor()};
  node.applies = false;
  node.elect();
  node.propose(7);
  node.run_ticks(5);
  EXPECT_TRUE(version_changes_of(node).empty());
  EXPECT_TRUE(node.answers.empty());

  node.driver->set_version(3);  // An earlier leader's entry has changed the version.
  node.applies = true;
  node.run_ticks(5);
  EXPECT_EQ(version_changes_of(node), (Changes{{3, lowest_served}}));
  ASSERT_EQ(node.answers.size(), 1u);
  EXPECT_TRUE(node.answers[0].accepted);
  EXPECT_LT(std::ranges::find(node.applied, consensus::EntryKind::version, &consensus::Entry::kind),
            std::ranges::find(node.applied, consensus::EntryKind::batch, &consensus::Entry::kind));
}

TEST(DriverFloorTest, ANewClusterGoesStraightToTheNewestVersion) {
  Room room{3, with_floor(true)};
  link_all(room, lowest_served + 1);
  const TestNode& leader = room.elect();
  room.tick();
  EXPECT_EQ(version_changes_of(leader), (Changes{{1, lowest_served + 1}}));
}

TEST(DriverFloorTest, ANewClusterServesAtTheFloorUntilAllMembersAreConnected) {
  Room room{3, with_floor(true)};
  const TestNode& leader = room.elect();
  room.tick();
  EXPECT_EQ(version_changes_of(leader), (Changes{{1, lowest_served}}));
  link_all(room, lowest_served + 1);
  room.tick();
  EXPECT_EQ(version_changes_of(leader),
            (Changes{{1, lowest_served}, {lowest_served, lowest_served + 1}}));
}

TEST(DriverFloorTest, ANewClusterWithThePreviousReleaseStaysAtTheFloor) {
  Room room{3, with_floor(true)};
  link_all(room, lowest_served);
  const TestNode& leader = room.elect();
  link_all(room, lowest_served + 1);  // Only `upgrade finalize` may raise the version now.
  room.tick();
  EXPECT_EQ(version_changes_of(leader), (Changes{{1, lowest_served}}));
}

TEST(DriverFloorTest, ADowngradeEndsAtTheFloorAndIsNotUndone) {
  TestNode node{1, members_of(1), with_floor(true)};
  node.elect();
  node.run_ticks(2);
  ask_for_version(node, lowest_served - 1);
  ASSERT_EQ(node.admin.size(), 1u);
  EXPECT_EQ(node.admin[0].refused, Errc::conflict);
  EXPECT_EQ(node.admin[0].message,
            "cannot change the cluster version to 4: this release needs version 5 or later. To go "
            "further back, downgrade to release 0.9.0 first");
  ask_for_version(node, lowest_served);
  node.run_ticks(5);
  EXPECT_EQ(version_changes_of(node),
            (Changes{{1, lowest_served + 1}, {lowest_served + 1, lowest_served}}));
}

}  // namespace
}  // namespace mainstay::replica
