#include <algorithm>

#include <gtest/gtest.h>

#include "tests/unit/replica/driver_fixture.hpp"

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

}  // namespace
}  // namespace mainstay::replica
