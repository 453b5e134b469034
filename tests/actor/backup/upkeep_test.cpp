// Tests that the backups look after themselves: an idle cluster writes few files, listing delays
// nothing, and a retention period deletes only what is not needed.
#include <gmock/gmock.h>

#include "runtime/cluster/recovery.hpp"
#include "runtime/integration/operations/restore_steps.hpp"
#include "runtime/operations/backup/predecessor.hpp"
#include "runtime/operations/backup/restore/undone_log.hpp"
#include "tests/actor/backup/plant_fixture.hpp"

namespace mainstay::services {
namespace {

using ::testing::HasSubstr;

class UpkeepTest : public PlantTest {
 protected:
  UpkeepTest() {
    replayed_max = Outside{}.replayed_max;
    declare("hub-paths", "{}");
    declare("hub-positions", "{}");
    start();
    wait(5);
  }

  // Writes what a resting adapter writes, once a second.
  void rest(int seconds) {
    for (int i = 0; i < seconds; ++i) {
      put("hub-paths", "shop/source", json::Value::number(cluster.past.size()));
      put("hub-positions", "shop/feed", json::Value::number(cluster.past.size()));
      wait(1);
    }
  }
  void restart_with_retention() {
    stop(service);
    service = run_service<Backup>(
        "backup", "vault", {{"recipients", names_of(keys)}, {"keep", json::Value::string("2d")}});
    wait(10);
  }
  // Makes a write and a full backup on each day.
  void run_days(int days) {
    for (int i = 0; i < days; ++i) {
      clock.passed += std::chrono::days{1};
      write();
      wait(5);
      request("full");
      wait(10);
    }
  }
  std::size_t fulls() {
    return static_cast<std::size_t>(std::ranges::count_if(
        repository.names("/full-"),
        [](const std::string& name) { return name.ends_with(backup::manifest_file); }));
  }
  std::size_t segments() { return repository.names("/log/").size(); }
};

TEST_F(UpkeepTest, HeartbeatsAloneTakeLessThanAFileAMinute) {
  const std::size_t before = repository.files.size();
  rest(600);
  EXPECT_LE(repository.files.size() - before, 10U);
  EXPECT_GE(repository.files.size() - before, 6U) << "the repository is still written to";
  cluster::backups::SavedState saved = cluster::backups::saved_state_of(
      record::find_value(*cluster.view().value(), cluster::backups::states, "vault").value());
  measure_loss(*cluster.view().value(), 1, saved);
  EXPECT_EQ(saved.unsaved_commits, 0U);
  EXPECT_GE(restore(key(0)).value().counters.revision, saved.revision);
}

TEST_F(UpkeepTest, AWriteAmongHeartbeatsIsArchivedAtOnce) {
  for (const int idle_seconds : {1, 7, 40, 200}) {
    rest(idle_seconds);
    write();
    const record::Revision written = cluster.revision();
    rest(1);
    EXPECT_GE(restore(key(0)).value().counters.revision, written) << idle_seconds;
  }
}

TEST_F(UpkeepTest, AnIdleClusterNoticesAFullRepository) {
  repository.refused = "/log/";
  rest(185);
  EXPECT_THAT(reported("problem"), HasSubstr("planted"));
  rest(120);
  EXPECT_THAT(reported("problem"), HasSubstr("planted"));
}

TEST_F(UpkeepTest, WaitingHeartbeatsStayInTheLogOfEveryNode) {
  write();
  rest(30);
  const consensus::Index archived = restore(key(0)).value().counters.applied_index;
  EXPECT_LT(archived, cluster.node->log().last_index());
  EXPECT_LE(holds.first(0), archived + 1);
  EXPECT_LE(cluster::backups::unsaved_from(*cluster.view().value(), "vault", cluster.id()),
            archived + 1);
}

TEST_F(UpkeepTest, DiscardedHeartbeatsLeadToABackupBeforeTheNextWrite) {
  write();
  rest(10);
  ASSERT_TRUE(cluster.node->records().sync());
  ASSERT_TRUE(cluster.node->log().compact(cluster.past.size() - 1));
  rest(10);
  EXPECT_NE(reported("last_gap"), "");
  EXPECT_EQ(fulls(), 2U);
}

TEST_F(UpkeepTest, AServiceArchivesBeforeItListsTheLog) {
  write();
  wait(2);
  stop(service);
  write();
  const std::size_t before = segments();
  std::optional<std::size_t> at_first_listing;
  repository.after_listing = [this, &at_first_listing](const std::string& folder) {
    if (folder.find("/log/") == std::string::npos) return;
    repository.after_listing = nullptr;
    at_first_listing = segments();
  };
  start();
  wait(8);
  EXPECT_GT(at_first_listing.value(), before);
  EXPECT_EQ(fulls(), 1U);
  EXPECT_TRUE(restores_everything(key(0)));
}

TEST_F(UpkeepTest, ALogThatCannotBeListedStaysAProblem) {
  write();
  wait(2);
  repository.unlistable = "/log/";
  wait(60);
  for (int second = 0; second < 30; ++second) {
    wait(1);
    ASSERT_THAT(reported("problem"), HasSubstr("planted")) << second;
  }
  repository.unlistable.clear();
  wait(130);
  EXPECT_TRUE(is_healthy()) << reported("problem");
}

// The hook runs the test's scheduler, so the service keeps running during the listing.
TEST_F(UpkeepTest, WritesAreArchivedDuringASlowListing) {
  write();
  wait(2);
  bool has_listed = false;
  repository.after_listing = [this, &has_listed](const std::string& folder) {
    if (folder.find("/log/") == std::string::npos) return;
    repository.after_listing = nullptr;
    has_listed = true;
    for (int second = 0; second < 100; ++second) {
      const std::size_t before = segments();
      write();
      wait(1);
      ASSERT_GT(segments(), before) << second;
    }
  };
  wait(35);
  EXPECT_TRUE(has_listed);
  EXPECT_TRUE(is_healthy()) << reported("problem");
  EXPECT_EQ(reported("last_gap"), "") << "the listing lacks the files that were written meanwhile";
  EXPECT_EQ(fulls(), 1U);
  EXPECT_TRUE(restores_everything(key(0)));
}

TEST_F(UpkeepTest, ARestoreListsOnlyTheDaysThatItNeeds) {
  run_days(4);
  const auto restored = cluster.view().value();
  write();
  wait(2);
  stop(service);
  std::set<std::string> days;
  repository.after_listing = [&days](const std::string& folder) {
    if (folder.find("/log/") != std::string::npos) days.insert(folder);
  };
  MemoryStorage storage{repository};
  const auto sets = backup::list_sets_of(storage, cluster.id()).value().sets;
  const backup::Archive archive = backup::read_recent_archive(storage, cluster.id(), sets).value();
  const consensus::Index last = backup::make_plan(archive, {}).value().end.entry;
  EXPECT_GT(last, restored->counters().applied_index);
  EXPECT_FALSE(backup::read_undone_log(storage, keys, cluster.id(), *restored, {}, last, {},
                                       integration::restore_steps())
                   .error);
  EXPECT_EQ(days.size(), 1U);
}

TEST_F(UpkeepTest, WithoutARetentionPeriodNothingIsDeleted) {
  repository.is_write_once = true;
  run_days(6);
  EXPECT_GE(fulls(), 7U);
  EXPECT_EQ(reported("pruning"), "");
  EXPECT_TRUE(is_healthy()) << reported("problem");
}

TEST_F(UpkeepTest, ARetentionPeriodKeepsEveryTimeWithinItRestorable) {
  const std::string foreign = std::string(32, 'a') + "/log/20200101/other.age";
  repository.files[foreign] = "of another cluster";
  const std::string first = repository.names("/manifest").front();
  restart_with_retention();
  run_days(7);
  EXPECT_FALSE(repository.files.contains(first));
  EXPECT_TRUE(repository.files.contains(foreign));
  EXPECT_THAT(reported("pruning"), ::testing::Not(HasSubstr("problem")));
  const consensus::Index archived = restore(key(0)).value().counters.applied_index;
  for (consensus::Index entry = 1; entry <= archived; ++entry) {
    if (cluster.past[entry - 1].at < clock.wall() - std::chrono::days{2}) continue;
    backup::Moment moment;
    moment.entry = entry;
    EXPECT_EQ(restore(key(0), moment).value().counters, cluster.past[entry - 1].counters);
  }
  wait(40);
  EXPECT_TRUE(is_healthy()) << reported("problem");
}

TEST_F(UpkeepTest, ABackupIsKeptIfItsReplacementsAreDamaged) {
  const std::string first = repository.names("/manifest").front();
  run_days(5);
  // The size stays the same, so only a checksum shows the damage.
  for (const std::string& name : repository.names("/rows-"))
    if (!name.starts_with(first.substr(0, first.rfind('/')))) repository.files[name].back() ^= 1;
  restart_with_retention();
  EXPECT_THAT(reported("pruning"), HasSubstr("is damaged"));
  EXPECT_TRUE(repository.files.contains(first));
}

TEST_F(UpkeepTest, NothingIsDeletedWhileTheBackupsFail) {
  run_days(5);
  const auto before = repository.names("");
  repository.refused = "/";
  write();
  restart_with_retention();
  EXPECT_NE(reported("problem"), "");
  EXPECT_EQ(repository.names(""), before);
}

TEST_F(UpkeepTest, ARepositoryThatAllowsNoDeletionIsReportedAndStillWritten) {
  run_days(5);
  repository.is_write_once = true;
  restart_with_retention();
  EXPECT_THAT(reported("pruning"), HasSubstr("write-once"));
  write();
  wait(2);
  EXPECT_TRUE(is_healthy()) << reported("problem");
  repository.is_write_once = false;
  wait(610);
  EXPECT_THAT(reported("pruning"), ::testing::Not(HasSubstr("problem")));
}

TEST_F(UpkeepTest, OnlyAMemberWithTheSameKeysFindsItsPredecessor) {
  MemoryStorage storage{repository};
  const consensus::Member member = store::members({1, 2}).members.front();
  const auto find = [&storage](NodeId node, const std::string& address, std::size_t key_number) {
    return backup::find_predecessor(storage, backup::member_fingerprint(node, address, 2, ""),
                                    backup::recipient_names({key(key_number).recipient()}))
        .value();
  };
  EXPECT_EQ(find(member.id, member.peer_address, 0), cluster.id());
  EXPECT_EQ(find(member.id, member.peer_address, 1), std::nullopt);
  EXPECT_EQ(find(member.id, "elsewhere:7401", 0), std::nullopt);
  ASSERT_TRUE(write_retirement(storage, cluster.id(), archived_position(storage, cluster.id())));
  EXPECT_EQ(find(member.id, member.peer_address, 0), std::nullopt);
}

}  // namespace
}  // namespace mainstay::services
