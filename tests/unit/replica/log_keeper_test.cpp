#include "runtime/replica/log_keeper.hpp"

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

// A snapshot after a hundred entries; ten stay behind it.
LogKeeper keeper(Membership membership = members(3)) {
  return LogKeeper{CompactionPolicy{100, 1000, 10}, {std::move(membership), {}}};
}

TEST(LogKeeperTest, ForgetsWhatTheSnapshotCoversAndNobodyNeeds) {
  LogKeeper log = keeper();
  EXPECT_FALSE(log.wants_snapshot(100, 0, false));
  EXPECT_TRUE(log.wants_snapshot(101, 0, false));
  EXPECT_EQ(log.forget(101, 0, 0), 0u) << "there is no snapshot yet";
  log.copy_begins();
  EXPECT_FALSE(log.wants_snapshot(300, 0, true)) << "one at a time";
  log.copy_made(snapshot_at(110));
  EXPECT_EQ(log.forget(105, 0, 0), 95u) << "no more than is synced";
  EXPECT_EQ(log.forget(105, 0, 0), 0u) << "told once";
  EXPECT_EQ(log.forget(200, 98, 0), 97u) << "somebody needs the rest";
  EXPECT_EQ(log.forget(200, 98, 5ULL << 30), 100u) << "up to a bound";
  EXPECT_EQ(log.first(), 101u);
}

TEST(LogKeeperTest, ASnapshotHasTheMembershipOfItsEntry) {
  LogKeeper log = keeper();
  log.applied({change_at(50, 4)});
  log.copy_begins();
  log.applied({change_at(120, 5), change_at(130, 6)});
  EXPECT_EQ(log.copy_made(snapshot_at(125)).membership, members(5));
  log.copy_begins();
  EXPECT_EQ(log.copy_made(snapshot_at(140)).membership, members(6));
}

TEST(LogKeeperTest, WithoutAMembershipThereIsNoSnapshot) {
  LogKeeper log = keeper({});
  EXPECT_FALSE(log.wants_snapshot(500, 0, true));
  log.applied({change_at(501, 3)});
  EXPECT_TRUE(log.wants_snapshot(501, 0, true));
}

TEST(LogKeeperTest, BehindAnothersSnapshotOneIsMadeForWhoeverNeedsIt) {
  LogKeeper log = keeper();
  log.copy_begins();
  log.installed(snapshot_at(400));
  EXPECT_FALSE(log.copy_under_way());
  EXPECT_FALSE(log.wants_snapshot(500, 0, true)) << "the installed one had no membership";
  SnapshotMeta installed = snapshot_at(400);
  installed.membership = members(3);
  log.installed(installed);
  EXPECT_FALSE(log.wants_snapshot(410, 0, false));
  EXPECT_TRUE(log.wants_snapshot(410, 0, true));
  log.copy_begins();
  log.copy_made(snapshot_at(410));
  EXPECT_FALSE(log.wants_snapshot(410, 0, true)) << "it is offered";
  log.withdraw_snapshot();
  EXPECT_TRUE(log.wants_snapshot(410, 0, true));
}

TEST(LogKeeperTest, ForOlderReleasesTheLogLeavesUpToTheChangeOfTheVersion) {
  LogKeeper log = keeper();
  Entry change;
  change.index = 20;
  change.kind = consensus::EntryKind::version;
  log.applied({change});
  log.serve_older_releases(false, 30);
  EXPECT_FALSE(log.wants_snapshot(50, 0, false));
  log.serve_older_releases(true, 30);
  EXPECT_FALSE(log.wants_snapshot(29, 0, false)) << "not durable yet";
  EXPECT_TRUE(log.wants_snapshot(30, 0, false));
  log.copy_begins();
  log.copy_made(snapshot_at(31));
  log.serve_older_releases(true, 32);
  EXPECT_FALSE(log.wants_snapshot(40, 0, false)) << "one is enough";
  EXPECT_EQ(log.forget(40, 15, 0), 14u) << "who needs the log has it still";
  EXPECT_EQ(log.forget(40, 0, 0), 31u);
  log.serve_older_releases(true, 40);
  EXPECT_FALSE(log.wants_snapshot(50, 0, false)) << "the change is gone";
}

TEST(LogKeeperTest, AnotherChangeOfTheVersionNeedsAnotherSnapshot) {
  LogKeeper log = keeper();
  Entry change;
  change.kind = consensus::EntryKind::version;
  for (const consensus::Index index : {20U, 40U}) {
    change.index = index;
    log.applied({change});
    log.serve_older_releases(true, index);
    ASSERT_TRUE(log.wants_snapshot(index, 0, false)) << index;
    log.copy_begins();
    log.copy_made(snapshot_at(index));
  }
  EXPECT_EQ(log.forget(40, 0, 0), 40U);
}

TEST(LogKeeperTest, WhatAFailedCopyCoveredCountsOn) {
  LogKeeper log = keeper();
  Entry large;
  large.payload = Bytes{std::string(1000, 'x')};
  log.applied({large});
  EXPECT_TRUE(log.wants_snapshot(10, 0, false));
  log.copy_begins();
  log.copy_failed();
  EXPECT_TRUE(log.wants_snapshot(10, 0, false));
}

}  // namespace
}  // namespace mainstay::replica
