#include "runtime/operations/backup/restore/rescue.hpp"

#include <set>

#include <gtest/gtest.h>

namespace mainstay::backup {
namespace {

// The archived log has two files of term 3. They end with entry 10 at time 1000 and with entry 20
// at time 2000. Unless a test changes it, the rescued disk's log continues to entry 30.
class RescueTest : public ::testing::Test {
 protected:
  using Kind = Continuity::Kind;

  RescueTest() {
    history.segments = {{{}, 1, {10, 3, at(1000)}}, {{}, 11, {20, 3, at(2000)}}};
    end_disk(30, 3, 9000);
    disk.find_entry = [this](consensus::Index) { return logged; };
    disk.has_commit_at = [this](WallTime time) { return commits.contains(time); };
  }

  static WallTime at(Millis::rep millis) { return WallTime{Millis{millis}}; }
  void end_disk(consensus::Index entry, consensus::Term term, std::uint64_t millis) {
    disk.counters.applied_index = entry;
    disk.counters.applied_term = term;
    disk.counters.stamp.millis = millis;
  }
  Kind verdict() const { return check_continuity(history, disk).value().kind; }

  Archive history;
  RescuedDisk disk;
  // The disk's log entry that is compared with the archive.
  std::optional<store::LoggedEntry> logged;
  std::set<WallTime> commits;
};

TEST_F(RescueTest, TheLastArchivedWriteIsComparedWithinOneTerm) {
  logged = {3, 3, 2000};
  EXPECT_EQ(verdict(), Kind::proven);
  logged = {3, 3, 8000};
  EXPECT_EQ(verdict(), Kind::diverged);
  logged = {3, 2, 1000};
  EXPECT_EQ(verdict(), Kind::unproven);
  end_disk(30, 3, 1000);
  EXPECT_EQ(verdict(), Kind::diverged) << "it has appended only entries without writes";
  end_disk(30, 4, 2000);
  logged = {4, 3, 2000};
  EXPECT_EQ(verdict(), Kind::diverged);
}

TEST_F(RescueTest, ACompactedLogIsComparedThroughTheRecords) {
  commits = {at(1000), at(9000)};
  EXPECT_EQ(verdict(), Kind::unproven);
  commits.insert(at(2000));
  EXPECT_EQ(verdict(), Kind::proven);
  history.segments.front().end.at = at(2000);
  EXPECT_EQ(verdict(), Kind::unproven) << "the cluster time stood still";
  disk.archived = 20;
  EXPECT_EQ(verdict(), Kind::proven);
}

TEST_F(RescueTest, ADiskThatEndsBeforeTheArchiveMustNotHaveLaterWrites) {
  logged = {3, 3, 1000};
  end_disk(15, 3, 1500);
  EXPECT_EQ(verdict(), Kind::proven);
  end_disk(15, 3, 9000);
  EXPECT_EQ(verdict(), Kind::diverged);
  end_disk(5, 4, 500);
  EXPECT_EQ(verdict(), Kind::diverged);
}

TEST_F(RescueTest, TheUncommittedEndOfAFormerLeaderDoesNoHarm) {
  logged = {2, 2, 1700};
  end_disk(30, 2, 1800);
  EXPECT_EQ(verdict(), Kind::proven);
}

TEST_F(RescueTest, ABackupAfterTheEndOfTheLogIsComparedToo) {
  history.sets.push_back(
      {.cluster = {}, .entry = 25, .term = 3, .taken_at = at(3000), .full_entry = {}});
  logged = {3, 3, 2900};
  EXPECT_EQ(verdict(), Kind::proven);
  logged = {3, 3, 8000};
  EXPECT_EQ(verdict(), Kind::unproven);
}

}  // namespace
}  // namespace mainstay::backup
