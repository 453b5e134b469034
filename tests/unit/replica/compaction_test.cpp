#include "runtime/replica/compaction.hpp"

#include <set>

#include <gtest/gtest.h>

namespace mainstay::replica {
namespace {

const CompactionPolicy policy{100, 1000, 10};

TEST(CompactionTest, IsDueByEntriesOrBytes) {
  EXPECT_FALSE(snapshot_due(policy, {1, 100, 0}));
  EXPECT_TRUE(snapshot_due(policy, {1, 101, 0}));
  EXPECT_FALSE(snapshot_due(policy, {1, 50, 999}));
  EXPECT_TRUE(snapshot_due(policy, {1, 50, 1000}));
  EXPECT_FALSE(snapshot_due(policy, {51, 50, 1000})) << "nothing to forget";
}

// While a store grows, the bytes copied for snapshots must stay proportional to the bytes written.
TEST(CompactionTest, ALargeStoreIsCopiedMoreRarely) {
  constexpr std::uint64_t gib = 1ULL << 30;
  for (std::uint64_t node = 1; node <= 3; ++node) {
    const CompactionPolicy own = staggered(policy_for(200'000, 16 * gib), NodeId{node});
    std::uint64_t copied = 0;
    LogUse use;
    for (std::uint64_t written = 0; written < 8 * gib; written += gib / 64) {
      use.applied += 1000;
      use.bytes += gib / 64;
      use.records = written;
      if (!snapshot_due(own, use)) continue;
      copied += use.records;
      use = {use.applied, use.applied, 0, 0};
    }
    EXPECT_GT(copied, 8 * gib);
    EXPECT_LT(copied, 40 * gib) << "after each half of a gibibyte it would be 64";
  }
}

TEST(CompactionTest, TheLogOfALargeStoreDoesNotOutgrowItsRoom) {
  const std::uint64_t map_bytes = 1ULL << 30;
  const CompactionPolicy own = staggered(policy_for(200'000, map_bytes), NodeId{7});
  EXPECT_TRUE(snapshot_due(own, {1, 300'000, map_bytes / 5, 1ULL << 40}));
}

TEST(CompactionTest, NeverBeyondWhatIsSyncedAndCovered) {
  EXPECT_EQ(compact_to(policy, 100, 80, 0), 70u);
  EXPECT_EQ(compact_to(policy, 60, 80, 0), 50u);
  EXPECT_EQ(compact_to(policy, 10, 80, 0), 0u);
}

TEST(CompactionTest, NodesMakeTheirSnapshotsAtDifferentTimes) {
  std::set<std::uint64_t> entries;
  std::set<std::uint64_t> bytes;
  for (std::uint64_t node = 1; node <= 7; ++node) {
    const CompactionPolicy own = staggered(policy_for(200'000, 16ULL << 30), NodeId{node});
    entries.insert(own.entries_max);
    bytes.insert(own.bytes_max);
    EXPECT_LT(own.entries_max, 300'000u);
  }
  EXPECT_EQ(entries.size(), 7u);
  EXPECT_EQ(bytes.size(), 7u);
}

// The entries since the last snapshot, plus the entries that are retained anyway, must fit in the
// log.
TEST(CompactionTest, ASmallLogIsForgottenEarlier) {
  const std::uint64_t map_bytes = 64ULL << 20;
  const CompactionPolicy small = staggered(policy_for(200'000, map_bytes), NodeId{7});
  EXPECT_LT(small.bytes_max, map_bytes / 10);
  EXPECT_EQ(policy_for(200'000, 16ULL << 30).bytes_max, CompactionPolicy{}.bytes_max);
}

TEST(CompactionTest, OfLargeEntriesFewerStay) {
  const CompactionPolicy small = fitted(policy, 100, 100);
  EXPECT_EQ(small.keep_entries, 10u);
  const CompactionPolicy large = fitted(policy, 20, 1000);  // These 20 entries add up to bytes_max.
  EXPECT_EQ(large.keep_entries, 2u);
  EXPECT_EQ(fitted(policy, 0, 0).keep_entries, 10u);
}

TEST(CompactionTest, AMemberBeingFedHoldsTheLog) {
  EXPECT_EQ(compact_to(policy, 100, 100, 95), 90u) << "it needs less than is kept anyway";
  EXPECT_EQ(compact_to(policy, 100, 100, 61), 60u);
  EXPECT_EQ(compact_to(policy, 100, 100, 1), 0u);
}

}  // namespace
}  // namespace mainstay::replica
