#include "runtime/replication/replica/log_keeper.hpp"

#include <gtest/gtest.h>

namespace mainstay::replica {
namespace {

using consensus::Entry;
using consensus::Index;
using consensus::Membership;
using consensus::SnapshotMeta;

Membership members(std::uint64_t count) {
  Membership membership;
  for (std::uint64_t id = 1; id <= count; ++id) {
    consensus::Member member;
    member.id = NodeId{id};
    membership.members.push_back(member);
  }
  return membership;
}

SnapshotMeta snapshot_at(Index index) {
  SnapshotMeta snapshot;
  snapshot.index = index;
  return snapshot;
}

Entry change_at(Index index, std::uint64_t count) {
  Entry entry;
  entry.index = index;
  entry.kind = consensus::EntryKind::membership;
  entry.membership = std::make_shared<const Membership>(members(count));
  return entry;
}

// Returns a keeper that retains at most ten entries. Its size limit is between 64,000 and 640,000
// bytes, depending on the size of the store.
LogKeeper keeper(Membership membership = members(3)) {
  return LogKeeper{RetentionPolicy{10, 64'000, 640'000}, {std::move(membership), {}}};
}

Entry version_change_at(Index index) {
  Entry change;
  change.index = index;
  change.kind = consensus::EntryKind::version;
  return change;
}

TEST(LogKeeperTest, ForgetsWhatIsDurableAndNobodyNeeds) {
  LogKeeper log = keeper();
  EXPECT_EQ(log.forget({.durable = 10}), 0u);
  EXPECT_EQ(log.forget({.durable = 105}), 95u);
  EXPECT_EQ(log.forget({.durable = 105}), 0u) << "told once";
  EXPECT_EQ(log.forget({.durable = 200, .held_from = 98}), 97u);
  LogNeeds large{.durable = 200, .held_from = 98, .log_bytes = 5ULL << 30};
  large.record_bytes = 6ULL << 30;
  EXPECT_EQ(log.forget(large), 0u) << "a large store takes longer to transfer";
  large.record_bytes = 0;
  EXPECT_EQ(log.forget(large), 190u) << "holds are bounded";
  EXPECT_EQ(log.first(), 191u);
}

TEST(LogKeeperTest, TheRetainedBytesGrowWithTheStoreAndNeverPassTheCheckpoint) {
  LogKeeper log = keeper();
  Entry large;
  large.payload = Bytes{std::string(32'000, 'x')};
  for (large.index = 1; large.index <= 8; ++large.index) log.applied({large});
  EXPECT_EQ(log.forget({.durable = 8, .record_bytes = 16 * 128'000}), 4u);
  EXPECT_EQ(log.forget({.durable = 5}), 5u);
  EXPECT_EQ(log.forget({.durable = 8}), 6u);
}

TEST(LogKeeperTest, ASmallLogMapLeavesRoomAboveEveryLimit) {
  const RetentionPolicy policy = retention_for(200'000, 64 << 20);
  EXPECT_LE(policy.bytes_min, policy.bytes_max);
  EXPECT_LT(policy.bytes_max, policy.held_bytes_min);
  EXPECT_LE(policy.held_bytes_max, 32u << 20);
}

TEST(LogKeeperTest, TheLogContinuesACopyAndASnapshotThatIsNeeded) {
  LogKeeper log = keeper();
  EXPECT_EQ(log.forget({.durable = 50, .replayable = true}), 0u) << "the whole log will do";
  log.copy_begins(100);
  EXPECT_FALSE(log.lacks_snapshot()) << "one at a time";
  EXPECT_EQ(log.forget({.durable = 200}), 100u);
  EXPECT_EQ(log.replayable_from(), 0u);
  log.copy_made(snapshot_at(110));
  EXPECT_EQ(log.forget({.durable = 200, .replayable = true}), 110u);
  EXPECT_EQ(log.replayable_from(), 111u);
  EXPECT_EQ(log.forget({.durable = 200}), 190u);
  EXPECT_TRUE(log.snapshot_is_obsolete());
  EXPECT_EQ(log.replayable_from(), 0u);
}

TEST(LogKeeperTest, ASnapshotHasTheMembershipOfItsEntry) {
  LogKeeper log = keeper();
  log.applied({change_at(50, 4)});
  log.copy_begins(50);
  log.applied({change_at(120, 5), change_at(130, 6)});
  EXPECT_EQ(log.copy_made(snapshot_at(125)).membership, members(5));
  log.copy_begins(130);
  EXPECT_EQ(log.copy_made(snapshot_at(140)).membership, members(6));
}

TEST(LogKeeperTest, WithoutAMembershipThereIsNoSnapshot) {
  LogKeeper log = keeper({});
  EXPECT_FALSE(log.lacks_snapshot());
  log.applied({change_at(501, 3)});
  EXPECT_TRUE(log.lacks_snapshot());
}

TEST(LogKeeperTest, AnInstalledSnapshotEndsACopyAndStartsTheLog) {
  LogKeeper log = keeper();
  log.copy_begins(10);
  SnapshotMeta installed = snapshot_at(400);
  installed.membership = members(3);
  log.installed(installed);
  EXPECT_TRUE(log.lacks_snapshot());
  EXPECT_EQ(log.forget({.durable = 405}), 0u);
  EXPECT_EQ(log.first(), 401u);
}

TEST(LogKeeperTest, ForOlderReleasesTheLogIsCutAfterEachChangeOfTheVersion) {
  LogKeeper log{RetentionPolicy{}, {members(3), snapshot_at(15)}};
  log.applied({version_change_at(20)});
  log.serve_older_releases(false, 30);
  EXPECT_EQ(log.forget({.durable = 30}), 0u);
  log.serve_older_releases(true, 30);
  EXPECT_TRUE(log.snapshot_is_obsolete());
  EXPECT_EQ(log.forget({.durable = 29}), 0u) << "not durable yet";
  EXPECT_EQ(log.forget({.durable = 40, .held_from = 15}), 14u) << "holds still count";
  EXPECT_EQ(log.forget({.durable = 40, .replayable = true}), 30u);
  log.serve_older_releases(true, 40);
  EXPECT_EQ(log.forget({.durable = 50}), 0u) << "the change is gone";
  log.applied({version_change_at(60)});
  log.serve_older_releases(true, 60);
  EXPECT_EQ(log.forget({.durable = 60}), 60u);
}

}  // namespace
}  // namespace mainstay::replica
