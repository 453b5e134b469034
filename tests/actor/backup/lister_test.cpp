#include "actors/backup/lister.hpp"

#include <gmock/gmock.h>

#include "tests/actor/backup/plant_fixture.hpp"

namespace mainstay::services {
namespace {

class ListerTest : public PlantTest {
 protected:
  using Listing = cluster::backups::Listing;

  // Creates two full backups, each followed by archived log entries.
  ListerTest() {
    lists_repository = true;
    start();
    write_for(6);
    request("full");
    write_for(6);
  }
  void write_for(int seconds) {
    for (int i = 0; i < seconds; ++i) {
      write();
      wait(1);
    }
  }
  Listing stored() {
    return cluster::backups::listing_of(
        record::find_value(*cluster.view().value(), cluster::backups::listings, "vault")
            .value_or(json::Value::object()));
  }
  Listing listed() {
    MemoryStorage storage{repository, false};
    return list_repository(storage, cluster.id(), clock.wall(), {}, std::atomic<bool>{false})
        .value()
        .listing;
  }
  // Removes the archived log files that contain this entry.
  void erase_entry(std::uint64_t entry) {
    MemoryStorage storage{repository, false};
    const auto segments = backup::list_segments(storage, cluster.id()).value();
    for (const backup::SegmentName& segment : segments)
      if (segment.first <= entry && entry <= segment.end.entry)
        repository.files.erase(segment.path());
  }
};

TEST_F(ListerTest, EachBackupIsListedInTheClusterAndAnIdleClusterStaysIdle) {
  const Listing listing = stored();
  ASSERT_EQ(listing.sets.size(), 2U);
  EXPECT_GT(listing.sets[0].entry, listing.sets[1].entry);
  EXPECT_NE(listing.sets[0].bytes, 0U);
  ASSERT_EQ(listing.windows.size(), 1U);
  EXPECT_EQ(listing.windows[0].from, listing.sets[1].at);
  EXPECT_TRUE(listing.holes.empty());
  wait(5);
  const std::size_t entries = cluster.past.size();
  wait(90);
  EXPECT_EQ(cluster.past.size(), entries);
  EXPECT_TRUE(is_healthy());
}

TEST_F(ListerTest, ALostLogFileIsAHoleBetweenTwoWindows) {
  const Listing whole = listed();
  erase_entry((whole.sets.at(0).entry + whole.sets.at(1).entry) / 2);
  const Listing listing = listed();
  ASSERT_EQ(listing.windows.size(), 2U);
  ASSERT_EQ(listing.holes.size(), 1U);
  EXPECT_TRUE(listing.holes[0].is_lost);
  EXPECT_EQ(listing.holes[0].from, listing.windows[0].until);
  EXPECT_EQ(listing.holes[0].until, listing.sets[0].at);
}

TEST_F(ListerTest, ADamagedBackupOpensNoWindow) {
  erase_files(listed().sets.at(1).name + "/rows-");
  const Listing listing = listed();
  EXPECT_THAT(listing.sets.at(1).damage, ::testing::HasSubstr("is missing"));
  ASSERT_EQ(listing.windows.size(), 1U);
  EXPECT_EQ(listing.windows[0].from, listing.sets[0].at);
}

}  // namespace
}  // namespace mainstay::services
