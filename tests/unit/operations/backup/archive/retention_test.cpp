#include "runtime/operations/backup/archive/retention.hpp"

#include "tests/unit/operations/backup/archive_model.hpp"
#include "tests/unit/operations/backup/backup_fixture.hpp"

namespace mainstay::backup {
namespace {

using std::chrono::days;

constexpr WallTime now{days{20'000}};

SetName taken(int day, consensus::Index entry, std::optional<consensus::Index> full = {}) {
  SetName name;
  name.entry = entry;
  name.full_entry = full;
  name.taken_at = now - days{day};
  return name;
}

SegmentName logged(int day, consensus::Index first, consensus::Index last) {
  return {{}, first, {last, 0, now - days{day}}};
}

TEST(RetentionTest, TheWindowBeginsAtASetAndItsLog) {
  const Archive archive{{taken(1, 60), taken(8, 50), taken(15, 40), taken(22, 30)},
                        {logged(22, 21, 30), logged(15, 31, 40), logged(8, 41, 50),
                         logged(1, 51, 60), logged(0, 61, 70)}};
  const Dispensable found = dispensable(archive, now, days{10}).value();
  EXPECT_EQ(found.sets, (std::vector{taken(22, 30)}));
  EXPECT_EQ(found.segments, (std::vector{logged(22, 21, 30), logged(15, 31, 40)}));
  EXPECT_EQ(dispensable(archive, now, days{100}).value(), Dispensable{});
}

TEST(RetentionTest, AFullStaysWithItsIncrementsAndTheLastOneForEver) {
  const Archive archive{{taken(22, 30), taken(21, 33, 30), taken(20, 36, 30), taken(9, 50, 30)},
                        {}};
  EXPECT_EQ(dispensable(archive, now, days{10})->sets, (std::vector{taken(21, 33, 30)}));
  const Archive old{{taken(300, 10), taken(200, 20)}, {logged(150, 21, 30)}};
  EXPECT_EQ(dispensable(old, now, days{1}).value(), (Dispensable{{taken(300, 10)}, {}}));
}

TEST(RetentionTest, ADiskWhoseEndWasWrittenOverIsNoBeginning) {
  SetName rescued = taken(15, 45);
  rescued.term = 1;
  SetName full = taken(20, 40);
  full.term = 1;
  SegmentName log = logged(14, 41, 50);
  log.end.term = 2;
  EXPECT_EQ(dispensable({{full, rescued}, {log}}, now, days{10}).value(), Dispensable{});
  log.end.term = 1;
  EXPECT_EQ(dispensable({{full, rescued}, {log}}, now, days{10})->sets, (std::vector{full}));
}

// A backup that was rescued from a node's disk has more entries than the archived log, but the
// archived log continued in a later term.
TEST(RetentionTest, ADiskThatIsAheadOfTheArchiveIsNoBeginningEither) {
  SetName rescued = taken(15, 60);
  rescued.term = 1;
  SetName full = taken(20, 40);
  full.term = 1;
  SegmentName log = logged(14, 41, 50);
  log.end.term = 2;
  EXPECT_EQ(dispensable({{full, rescued}, {log}}, now, days{10}).value(), Dispensable{});
}

TEST(RetentionTest, SmallSegmentsGoADayAfterALargerOneHoldsThem) {
  const Archive archive{{taken(5, 10)},
                        {logged(3, 11, 12), logged(3, 13, 14), logged(3, 11, 14), logged(0, 15, 16),
                         logged(0, 15, 20)}};
  EXPECT_EQ(dispensable(archive, now, days{10})->segments,
            (std::vector{logged(3, 11, 12), logged(3, 13, 14)}));
}

TEST(RetentionTest, AWindowThatMakesNoSenseIsRefused) {
  for (const int window : {-1, 0, 36'501, INT32_MAX})
    EXPECT_EQ(dispensable({}, now, days{window}).error().code, Errc::invalid_argument) << window;
}

TEST(RetentionTest, EveryMomentOfTheWindowStaysRestorable) {
  std::size_t dispensed = 0;
  for (std::uint64_t seed = 1; seed <= 2000; ++seed) {
    SCOPED_TRACE(seed);
    const ArchiveModel model{seed, std::chrono::hours{6}};
    const WallTime end = model.point(model.last()).at + std::chrono::hours{12};
    const days window{1 + static_cast<int>(seed % 12)};
    const Dispensable found = dispensable(model.archive, end, window).value();
    dispensed += found.sets.size() + found.segments.size();
    Archive left = model.archive;
    std::erase_if(left.sets, [&](const SetName& one) {
      return std::find(found.sets.begin(), found.sets.end(), one) != found.sets.end();
    });
    std::erase_if(left.segments, [&](const SegmentName& one) {
      return std::find(found.segments.begin(), found.segments.end(), one) != found.segments.end();
    });
    ASSERT_FALSE(left.sets.empty());
    ASSERT_EQ(follow(make_plan(left, {}).value()), follow(make_plan(model.archive, {}).value()));
    for (consensus::Index entry = 1; entry <= model.last(); ++entry) {
      if (model.point(entry).at < end - window) continue;
      if (make_plan(model.archive, {{}, entry, {}})) {
        ASSERT_TRUE(make_plan(left, {{}, entry, {}})) << entry;
      }
    }
  }
  EXPECT_GT(dispensed, 1000U);
}

class PruningTest : public BackupTest {};

TEST_F(PruningTest, FindsTheFilesAndWhatACrashLeft) {
  const ClusterId cluster{{7, 7}};
  const auto named = [&](SetName name) {
    name.cluster = cluster;
    return name;
  };
  // Without a catalogue, retention keeps one extra full backup.
  const SetName old = named(taken(30, 10)), last = named(taken(20, 20)),
                spare = named(taken(15, 25)), begun = named(taken(2, 30)),
                running = named(taken(0, 40));
  for (const SetName& one : {old, last, spare})
    for (const std::string file : {"rows-0001.age", "manifest.age"})
      ASSERT_TRUE(storage_.put(one.folder() + "/" + file, "x"));
  for (const SetName& one : {begun, running})
    ASSERT_TRUE(storage_.put(one.folder() + "/rows-0001.age", "x"));
  SegmentName segment{cluster, 11, {20, 0, now - days{20}}};
  ASSERT_TRUE(storage_.put(segment.path(), "x"));
  const std::string part = segment.path() + ".12.part";
  ASSERT_TRUE(storage_.put(part, "x"));
  const Pruning pruning =
      plan_pruning(storage_, cluster, {spare, last, old}, now, days{10}).value();
  EXPECT_EQ(pruning.files,
            (std::vector{old.folder() + "/manifest.age", old.folder() + "/rows-0001.age",
                         segment.path(), begun.folder() + "/rows-0001.age", part}));
  EXPECT_EQ(pruning.sets, 1U);
  EXPECT_EQ(pruning.segments, 1U);
  EXPECT_EQ(pruning.unfinished, 2U);
}

TEST_F(PruningTest, LeavesAFolderThatTheStorageAddedToABackup) {
  const ClusterId cluster{{7, 7}};
  std::vector sets{taken(15, 25), taken(20, 20), taken(30, 10)};
  for (SetName& one : sets) {
    one.cluster = cluster;
    for (const std::string file : {"rows-0001.age", "manifest.age", "@eaDir/index"})
      ASSERT_TRUE(storage_.put(one.folder() + "/" + file, "x"));
  }
  const std::string old = sets.back().folder();
  const Pruning first = plan_pruning(storage_, cluster, sets, now, days{10}).value();
  EXPECT_EQ(first.files, (std::vector{old + "/manifest.age", old + "/rows-0001.age"}));
  for (const std::string& file : first.files) ASSERT_TRUE(storage_.remove(file));

  sets.pop_back();
  const Pruning second = plan_pruning(storage_, cluster, sets, now, days{10}).value();
  EXPECT_TRUE(second.files.empty());
  EXPECT_EQ(second.unfinished, 0U);
}

// The repository holds one backup of a retired cluster, and one of the current cluster.
class ExpiryTest : public BackupTest {
 protected:
  ExpiryTest() {
    old_.cluster = ClusterId{{7, 7}};
    current_.cluster = ClusterId{{8, 8}};
    for (const SetName& one : {old_, current_}) {
      SetContents contents;
      contents.files = {{"manifest.age", FileEntry::of("x")}};
      EXPECT_TRUE(storage_.put(one.folder() + "/manifest.age", "x"));
      EXPECT_TRUE(write_contents(storage_, one, contents));
    }
    EXPECT_TRUE(write_retirement(storage_, old_.cluster, {old_.entry, 0}));
  }
  ClusterSeen seen() { return survey_cluster(storage_, old_.cluster).value(); }
  // Deletes the expired files. Returns the number of their backups, or nullopt if nothing expires.
  std::optional<std::size_t> expire() {
    const auto pruning =
        plan_expiry(storage_, survey_clusters(storage_).value(), seen(), now, days{10}).value();
    if (!pruning) return std::nullopt;
    for (const std::string& name : pruning->files) EXPECT_TRUE(storage_.remove(name));
    return pruning->sets;
  }
  std::string root() const { return to_string(old_.cluster); }

  SetName old_ = taken(30, 10), current_ = taken(20, 20);
};

TEST_F(ExpiryTest, LeavesOnlyTheDrillReports) {
  ASSERT_TRUE(storage_.put(root() + "/evidence/report.json", "x"));
  EXPECT_EQ(expire(), 1U);
  EXPECT_EQ(storage_.list(root()).value().size(), 1U);
}

TEST_F(ExpiryTest, KeepsTheRetirementWhileABackupHasAFolderOfTheStorage) {
  const std::string index = old_.folder() + "/@eaDir/index";
  ASSERT_TRUE(storage_.put(index, "x"));
  EXPECT_EQ(expire(), 1U);
  EXPECT_TRUE(std::filesystem::exists(file(index)));
  EXPECT_FALSE(seen().has_backup);
  EXPECT_TRUE(seen().is_retired);
  EXPECT_EQ(expire(), std::nullopt);

  ASSERT_TRUE(storage_.remove(index));
  EXPECT_EQ(expire(), 0U);
  EXPECT_FALSE(std::filesystem::exists(file(root())));
}

TEST_F(ExpiryTest, KeepsTheRetirementBesideAnEmptyFolder) {
  std::filesystem::create_directory(file(root() + "/catalogue/@eaDir"));
  EXPECT_EQ(expire(), 1U);
  EXPECT_TRUE(seen().is_retired);
}

TEST_F(ExpiryTest, DoesNotCountABackupFolderWithoutFiles) {
  SetName pruned = taken(40, 5);
  pruned.cluster = old_.cluster;
  ASSERT_TRUE(storage_.put(pruned.folder() + "/@eaDir/index", "x"));
  EXPECT_EQ(expire(), 1U);
  EXPECT_TRUE(seen().is_retired);
}

}  // namespace
}  // namespace mainstay::backup
