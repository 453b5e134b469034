#include "runtime/operations/backup/archive/archiver.hpp"

#include <gmock/gmock.h>

#include "runtime/operations/backup/restore/rebuild_plan.hpp"
#include "runtime/record/regions/pairing.hpp"
#include "tests/actor/backup/memory_storage.hpp"
#include "tests/unit/replication/store/store_fixture.hpp"

namespace mainstay::services {
namespace {

using backup::SegmentName;
using consensus::Index;
using store::batch_entry;
using ::testing::ElementsAre;
using ::testing::IsEmpty;

const backup::SecretKey log_key = backup::SecretKey::generate();

class ArchiverTest : public store::StoreTest {
 protected:
  ArchiverTest() {
    formed();
    run({store::noop(1, 1), entry(2)});
    archiver = make();
  }

  static consensus::Entry entry(Index index, std::uint64_t millis = 1'700'000'000'000) {
    return batch_entry(index, 1, {store::put("op" + std::to_string(index), "A", "1")}, millis);
  }
  std::unique_ptr<backup::Archiver> make() {
    backup::ArchiverParts parts;
    parts.storage = std::make_unique<MemoryStorage>(repository);
    parts.node = node_.get();
    parts.cluster = store::test_cluster;
    parts.recipients = {log_key.recipient()};
    parts.stopping = &stopping;
    parts.file_bytes = file_bytes;
    auto made = std::make_unique<backup::Archiver>(std::move(parts));
    MemoryStorage storage{repository};
    made->continue_after(backup::list_segments(storage, store::test_cluster).value(),
                         backup::list_sets(storage).value());
    return made;
  }
  Error save() {
    const auto saved = archiver->save();
    if (!saved) return saved.error();
    EXPECT_TRUE(saved->complete);
    return {Errc::internal, ""};
  }
  // Returns the range of log entries in each archived file, such as "3-5".
  std::vector<std::string> files() {
    MemoryStorage storage{repository};
    const auto names = backup::list_segments(storage, store::test_cluster).value();
    std::vector<std::string> all;
    all.reserve(names.size());
    for (const SegmentName& one : names)
      all.push_back(std::to_string(one.first) + "-" + std::to_string(one.end.entry));
    return all;
  }
  backup::Segment read(std::size_t which) {
    MemoryStorage storage{repository};
    const auto names = backup::list_segments(storage, store::test_cluster).value();
    return backup::read_segment(storage, names.at(which), {log_key}).value();
  }

  Repository repository;
  std::atomic<bool> stopping{false};
  std::size_t file_bytes = 4 << 20;
  std::unique_ptr<backup::Archiver> archiver;
};

TEST_F(ArchiverTest, WhatIsAppliedIsSavedOnceAndNothingElse) {
  EXPECT_EQ(save().message, "");
  EXPECT_THAT(files(), IsEmpty()) << "the log of a new repository begins here";
  run({entry(3), entry(4)});
  // This entry is in the node's log, but is not committed yet.
  ASSERT_TRUE(write(store::appends({entry(5)})));
  save();
  save();
  EXPECT_THAT(files(), ElementsAre("3-4"));
  const backup::Segment segment = read(0);
  ASSERT_EQ(segment.entries.size(), 2U);
  EXPECT_TRUE(store::same(segment.entries[1], entry(4)));
  EXPECT_EQ(segment.state_hash, records().read().value()->state().counters().hash);
  EXPECT_EQ(archiver->log().first, 3U);
  EXPECT_EQ(archiver->log().end.entry, 4U);
}

TEST_F(ArchiverTest, ChecksAloneAreNoReasonForAFile) {
  save();
  run({store::check_entry(3, 1)});
  EXPECT_EQ(save().message, "");
  EXPECT_THAT(files(), IsEmpty());
  run({entry(4)});
  save();
  EXPECT_THAT(files(), ElementsAre("3-4"));
}

TEST_F(ArchiverTest, BookkeepingWaitsOnlyAfterTheFirstFile) {
  save();
  for (const Index index : {3U, 4U}) {
    const record::Action heartbeat{record::ActionKind::put, record::system_collection::regions,
                                   "heartbeat", Bytes{std::to_string(index)}};
    run({batch_entry(index, 1, {store::command_of("op" + std::to_string(index), {heartbeat})})});
    save();
    EXPECT_THAT(files(), ElementsAre("3-3")) << index;
  }
}

TEST_F(ArchiverTest, WhatDidNotArriveIsStillNeeded) {
  save();
  run({entry(3)});
  save();
  run({entry(4)});
  repository.refused = "/log/";
  EXPECT_EQ(save().code, Errc::storage_full);
  EXPECT_EQ(archiver->log().end.entry, 3U);
  EXPECT_EQ(archiver->log().needed_from, 3U) << "else the node forgets it";
  repository.refused.clear();
  run({entry(5)});
  archiver = make();
  save();
  EXPECT_THAT(files(), ElementsAre("3-3", "4-5"));
}

TEST_F(ArchiverTest, TheLogOfSeveralDaysIsOne) {
  save();
  constexpr std::uint64_t day = 86'400'000;
  for (Index index = 3; index <= 6; ++index) {
    run({entry(index, 1'700'000'000'000 + index * day)});
    save();
  }
  archiver = make();
  EXPECT_EQ(archiver->log().first, 3U);
  EXPECT_EQ(archiver->log().end.entry, 6U);
}

TEST_F(ArchiverTest, WithoutALogItBeginsBehindTheNewestSet) {
  backup::SetName set;
  set.cluster = store::test_cluster;
  set.entry = 2;
  set.term = 1;
  set.taken_at = WallTime{} + Millis{1'700'000'000'000};
  repository.files[set.folder() + "/manifest.age"] = "";
  run({entry(3)});
  archiver = make();
  save();
  EXPECT_THAT(files(), ElementsAre("3-3"));
  EXPECT_TRUE(archiver->log().goes_on_from(set));
}

TEST_F(ArchiverTest, AnotherInstanceGoesOnWhereTheLastOneEnded) {
  save();
  run({entry(3)});
  save();
  run({entry(4)});
  archiver = make();
  EXPECT_EQ(archiver->log().end.entry, 3U);
  save();
  EXPECT_THAT(files(), ElementsAre("3-3", "4-4"));
  EXPECT_EQ(read(1).term_before, 1U);
}

TEST_F(ArchiverTest, MuchIsSavedInPieces) {
  file_bytes = 1;
  archiver = make();
  save();
  run({entry(3), entry(4), entry(5)});
  save();
  EXPECT_THAT(files(), ElementsAre("3-3", "4-4", "5-5"));
  EXPECT_FALSE(read(0).state_hash);
  EXPECT_TRUE(read(2).state_hash);
}

TEST_F(ArchiverTest, ManySmallFilesBecomeOne) {
  save();
  for (Index index = 3; index <= 12; ++index) {
    run({entry(index, 1'700'000'000'000 + index * 50'000)});
    save();
  }
  const auto all = files();
  EXPECT_EQ(all.size(), 11U);
  EXPECT_THAT(all, ::testing::Contains("3-12"));
  EXPECT_EQ(archiver->log().needed_from, 13U);
}

TEST_F(ArchiverTest, FilesThatAreLargeAlreadyAreNotJoined) {
  save();
  const std::string value = '"' + std::string(600'000, 'v') + '"';
  for (Index index = 3; index <= 12; ++index) {
    const std::string id = std::to_string(index);
    run({batch_entry(index, 1, {store::put("a" + id, "A", value), store::put("b" + id, "B", value)},
                     1'700'000'000'000 + index * 50'000)});
    save();
  }
  EXPECT_EQ(files().size(), 10U);
  EXPECT_EQ(archiver->log().needed_from, 13U);
}

TEST_F(ArchiverTest, AHoleIsNamedAndNoSetBeforeItCounts) {
  save();
  run({entry(3)});
  save();
  run({entry(4), entry(5), entry(6)});
  ASSERT_TRUE(records().sync());
  ASSERT_TRUE(log().compact(5));
  EXPECT_EQ(save().message, "");
  EXPECT_THAT(files(), ElementsAre("3-3", "6-6")) << "what is left is saved";
  const backup::SavedLog& saved = archiver->log();
  ASSERT_TRUE(saved.hole);
  EXPECT_EQ(saved.hole->first, 4U);
  EXPECT_EQ(saved.hole->last, 5U);
  backup::SetName set;
  set.entry = 4;
  EXPECT_FALSE(saved.goes_on_from(set));
  set.entry = 5;
  EXPECT_TRUE(saved.goes_on_from(set));
  archiver = make();
  EXPECT_EQ(archiver->log().first, 6U) << "whoever goes on sees it, too";
}

}  // namespace
}  // namespace mainstay::services
