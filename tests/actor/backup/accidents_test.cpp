// Tests how the backup service reacts when its keys, its repository or its cluster change
// unexpectedly.
#include <gmock/gmock.h>

#include "tests/actor/backup/plant_fixture.hpp"

namespace mainstay::services {
namespace {

using ::testing::HasSubstr;
using ::testing::IsEmpty;

class AccidentTest : public PlantTest {
 protected:
  AccidentTest() {
    start();
    save(5);
    EXPECT_TRUE(is_healthy()) << reported("problem");
  }
  void save(int writes) {
    for (int i = 0; i < writes; ++i) {
      write();
      wait(1);
    }
    wait(1);
  }
};

TEST_F(AccidentTest, NewKeysGetAFullBackupBeforeAnythingIsPromised) {
  keys = {key(1)};
  repository.refused = "/full-";
  restart();
  save(5);
  EXPECT_FALSE(is_healthy());
  EXPECT_EQ(reported("restorable_until"), "");
  repository.refused.clear();
  wait(130);
  ASSERT_TRUE(is_healthy()) << reported("problem");
  EXPECT_TRUE(restores_everything(key(1)));
  const auto with_old_key = restore(key(0));
  ASSERT_TRUE(with_old_key) << to_string(with_old_key.error());
  EXPECT_TRUE(with_old_key->has_loss);
}

TEST_F(AccidentTest, ReturningToTheOldKeysDoesNotMakeTheLogInBetweenReadable) {
  keys = {key(1)};
  repository.refused = "/full-";
  restart();
  save(5);
  keys = {key(0)};
  repository.refused.clear();
  restart();
  save(6);
  ASSERT_TRUE(is_healthy()) << reported("problem");
  EXPECT_TRUE(restores_everything(key(0)));
}

TEST_F(AccidentTest, AServiceThatMovesToANodeWithOtherKeysKeepsTheKeysAndSaysSo) {
  keys = {key(1)};
  publish_definitions();
  restart();
  save(6);
  ASSERT_TRUE(is_healthy()) << reported("problem");
  move_service();
  save(6);
  restart();
  save(6);
  EXPECT_THAT(reported("problem"), HasSubstr("Copy the correct vault.toml to every node"));
  EXPECT_THAT(registry.text(), HasSubstr(R"(backup_problem{service="vault"} 1)"));
  EXPECT_TRUE(restores_everything(key(1)));
  // The operator chooses the second node's keys, and gives them to both nodes.
  standby_keys = keys;
  publish_definitions();
  save(8);
  ASSERT_TRUE(is_healthy()) << reported("problem");
  EXPECT_TRUE(restores_everything(key(0)));
}

TEST_F(AccidentTest, TheKeysCanBeChangedWhileTheFormerNodeIsDown) {
  standby_keys = {key(1)};
  publish_definitions();
  move_service();
  save(6);
  EXPECT_FALSE(is_healthy());
  keys = {key(2)};
  publish_definitions();
  restart();
  save(8);
  ASSERT_TRUE(is_healthy()) << reported("problem");
  EXPECT_TRUE(restores_everything(key(2)));
}

TEST_F(AccidentTest, AnUploadThatTheRepositoryHasNotKeptIsNeverPromised) {
  using Uploads = Repository::Uploads;
  for (const auto& [uploads, is_write_once] :
       {std::pair{Uploads::dropped, false}, {Uploads::cut, false}, {Uploads::cut, true}}) {
    const WallTime before = clock.wall();
    repository.log_uploads = uploads;
    repository.is_write_once = is_write_once;
    write();
    wait(1);
    EXPECT_THAT(reported("problem"), HasSubstr("accepted the file"));
    EXPECT_LE(time_of(reported("restorable_until")).value(), before);
    repository.log_uploads = Uploads::kept;
    save(10);
    ASSERT_TRUE(is_healthy()) << reported("problem");
    EXPECT_TRUE(restores_everything(key(0)));
  }
}

TEST_F(AccidentTest, ASecondServiceWithOtherKeysWaitsUntilTheFirstIsForgotten) {
  run_service<Backup>(
      "backup", "second",
      {{"recipients", json::Value::array({json::Value::string(key(1).recipient().text())})}});
  save(6);
  EXPECT_THAT(reported_in(cluster::backups::states, "second", "problem"),
              HasSubstr("service vault writes to the same repository"));
  EXPECT_THAT(repository.names("claim-second"), IsEmpty());
  EXPECT_EQ(reported("problem"), "");
  EXPECT_FALSE(restore(key(0)).value().has_loss);
  stop(service);
  ASSERT_FALSE(
      cluster
          .run(record::single({record::ActionKind::remove, cluster::backups::states, "vault", {}}))
          .refused);
  wait(70);
  EXPECT_EQ(reported_in(cluster::backups::states, "second", "problem"), "");
  EXPECT_TRUE(restores_everything(key(1)));
}

TEST_F(AccidentTest, TheLogThatAnOlderReleaseArchivedIsNotTrusted) {
  stop(service);
  auto row = record::find_value(*cluster.view().value(), cluster::backups::states, "vault").value();
  row.set("at", json::Value::string(time_text(clock.wall() + Millis{1})));
  put(cluster::backups::states, "vault", row);
  const consensus::Index upgraded = cluster.past.size();
  // The first instance of the service stops before it has reached the repository.
  repository.trouble = Error{Errc::unavailable, "nobody there"};
  start();
  wait(2);
  repository.trouble.reset();
  restart();
  save(15);
  ASSERT_TRUE(is_healthy()) << reported("problem");
  EXPECT_GE(restore(key(0)).value().from_set, upgraded);
}

TEST_F(AccidentTest, NothingIsWrittenBelowAMountPoint) {
  auto share = std::exchange(repository.files, {});
  save(3);
  EXPECT_THAT(reported("problem"), HasSubstr("unmounted, emptied or replaced"));
  restart();
  save(3);
  EXPECT_THAT(reported("problem"), HasSubstr("--new-repository"));
  EXPECT_THAT(repository.files, IsEmpty());
  EXPECT_THAT(registry.text(), HasSubstr(R"(backup_problem{service="vault"} 1)"));
  repository.files = std::move(share);
  wait(30);
  ASSERT_TRUE(is_healthy()) << reported("problem");
  EXPECT_TRUE(restores_everything(key(0)));
  EXPECT_EQ(repository.names("manifest").size(), 1U);
}

TEST_F(AccidentTest, AnEmptiedRepositoryIsUsedWhenTheOperatorSaysSo) {
  repository.files.clear();
  save(3);
  request("full", true);
  save(5);
  EXPECT_THAT(reported("request"), HasSubstr(R"("state":"done")"));
  ASSERT_TRUE(is_healthy()) << reported("problem");
  EXPECT_TRUE(restores_everything(key(0)));
}

TEST_F(AccidentTest, LostFilesAreNoticedWithinAMinuteAndReplaced) {
  for (const std::string part : {"/rows-", "/log/"}) {
    save(4);
    const auto files = repository.names(part);
    repository.files.erase(part == "/log/" ? files[files.size() - 3] : files.back());
    repository.refused = "/full-";
    wait(40);
    EXPECT_FALSE(is_healthy()) << part;
    EXPECT_NE(reported("problem"), "") << part;
    repository.refused.clear();
    wait(130);
    ASSERT_TRUE(is_healthy()) << reported("problem");
    EXPECT_TRUE(restores_everything(key(0))) << part;
  }
  EXPECT_THAT(reported("last_gap"), HasSubstr("\"first\":"));
}

TEST_F(AccidentTest, ATruncatedSegmentIsNoticedEvenByTheNextInstance) {
  for (const bool restarts : {false, true}) {
    save(3);
    repository.files[repository.names("/log/").back()].pop_back();
    if (restarts) restart();
    wait(40);
    ASSERT_TRUE(is_healthy()) << reported("problem");
    EXPECT_TRUE(restores_everything(key(0))) << restarts;
  }
}

TEST_F(AccidentTest, ARestoreKnowsWhenTheLastFileIsMissing) {
  stop(service);
  repository.files.erase(repository.names("/log/").back());
  EXPECT_TRUE(restore(key(0)).value().has_loss);
}

TEST_F(AccidentTest, EveryPromiseHasAReceiptUnderContinuousWrites) {
  MemoryStorage storage{repository};
  for (int round = 0; round < 60; ++round) {
    write();
    wait(1);
    ASSERT_GE(backup::read_head(storage, cluster.id()).value().value().end.entry,
              std::stoull(reported("archived_entry")));
  }
}

// After the snapshot, the host archived a log entry that it no longer has. That entry came from the
// same service instance, with the same claim on the repository and the same term.
TEST_F(AccidentTest, AHostThatResumesFromAMemorySnapshotNoticesItsLostLog) {
  MemoryStorage storage{repository};
  const consensus::Index next = cluster.past.size() + 1;
  const backup::SegmentName lost{
      cluster.id(), next, {next, cluster.term, clock.wall() + Millis{7}}};
  ASSERT_TRUE(storage.put(lost.path(), std::string(300, 'x')));
  ASSERT_TRUE(
      backup::write_receipt(storage, lost, {}, backup::Mark{cluster.revision() + 1, "lost", 0}));
  save(35);
  EXPECT_THAT(reported("problem_cause"), HasSubstr("repository_diverged"));
  EXPECT_LT(backup::read_fork(storage, cluster.id()).value().value(), next);
}

TEST_F(AccidentTest, ARunningOriginalShutsItsCopyOut) {
  EXPECT_THAT(run_copy(8), HasSubstr("a copy of this cluster"));
  save(3);
  ASSERT_TRUE(is_healthy()) << reported("problem");
  EXPECT_TRUE(restores_everything(key(0)));
}

TEST_F(AccidentTest, ACopyThatTookOverDuringAnOutageIsAFork) {
  repository.trouble = Error{Errc::unavailable, "nobody there"};
  EXPECT_EQ(run_copy(8), "");
  repository.trouble.reset();
  save(30);
  EXPECT_THAT(reported("problem"), HasSubstr("a copy of this cluster"));
  const auto refused = restore(key(0));
  ASSERT_FALSE(refused);
  EXPECT_THAT(refused.error().message, HasSubstr("--history 2"));
  erase_files(to_string(store::test_cluster));
  wait(70);
  ASSERT_TRUE(is_healthy()) << reported("problem");
  EXPECT_TRUE(restores_everything(key(0)));
}

TEST_F(AccidentTest, TheLogOfACopyIsNoticedWithoutItsClaim) {
  stop(service);
  EXPECT_EQ(run_copy(8), "");
  erase_files("/claim-");
  erase_files("/receipts/");  // Only the names of the segments remain as evidence.
  // The original cluster also holds an election in the same term, and then writes more entries than
  // the copy did.
  cluster.append(store::noop(cluster.past.size() + 1, ++cluster.term));
  start();
  save(70);
  EXPECT_THAT(reported("problem"), HasSubstr("the repository has log entry"));
}

TEST_F(AccidentTest, ADowngradeEndsWithABackupThatTheOlderReleaseCanRestore) {
  repository.refused = "/full-";
  const consensus::Index lowered = upgrade_and_downgrade();
  wait(5);
  EXPECT_FALSE(is_healthy());
  EXPECT_LE(holds.first(0), lowered) << "the downgrade waits";
  repository.refused.clear();
  wait(130);
  ASSERT_TRUE(is_healthy()) << reported("problem");
  EXPECT_GE(restore(key(0)).value().from_set, lowered);
  EXPECT_GT(holds.first(0), lowered) << "although nobody has written";
  EXPECT_GE(std::stoull(reported("entry")), lowered) << "the other nodes keep their log from there";
}

TEST_F(AccidentTest, ARepositoryOfAnOlderReleaseIsAdoptedUnlessItIsUnmounted) {
  stop(service);
  for (const char* part : {"repository-", "/catalogue/", "contents.json"}) erase_files(part);
  auto row = record::find_value(*cluster.view().value(), cluster::backups::states, "vault").value();
  for (const char* member : {"catalogue", "archived_entry"}) row.erase(member);
  put(cluster::backups::states, "vault", row);
  const auto share = std::exchange(repository.files, {});
  start();
  wait(3);
  EXPECT_THAT(reported("problem"), HasSubstr("unmounted"));
  repository.files = share;
  save(15);
  ASSERT_TRUE(is_healthy()) << reported("problem");
  EXPECT_TRUE(restores_everything(key(0)));
  for (const auto& [name, content] : share) EXPECT_EQ(repository.files[name], content) << name;
}

TEST_F(AccidentTest, ARepositoryThatAnOlderReleaseHasMovedToIsAdopted) {
  stop(service);
  for (const char* part : {"repository-", "/catalogue/", "contents.json"}) erase_files(part);
  auto row = record::find_value(*cluster.view().value(), cluster::backups::states, "vault").value();
  json::Value catalogue = *row.find("catalogue");
  catalogue.set("location", json::Value::string("/former"));
  row.set("catalogue", catalogue);
  put(cluster::backups::states, "vault", row);
  start();
  save(15);
  ASSERT_TRUE(is_healthy()) << reported("problem");
  EXPECT_TRUE(restores_everything(key(0)));
}

TEST_F(AccidentTest, TheClaimOfACopyIsAnsweredInTheRoundThatFindsIt) {
  const std::size_t claims = repository.names("/claim-").size();
  MemoryStorage storage{repository};
  ASSERT_TRUE(
      backup::write_claim(storage, store::test_cluster, "vault", {claims + 1, "copy", {}, 0}));
  wait(1);
  EXPECT_EQ(repository.names("/claim-").size(), claims + 2);
}

TEST_F(AccidentTest, ABackupThatIsListedLateIsAProblemOnlyUntilThen) {
  const auto before = repository.files;
  repository.is_unlisted = [&before](const std::string& name) {
    return name.ends_with(backup::manifest_file) && !before.contains(name);
  };
  request("full");
  wait(3);
  EXPECT_THAT(reported("problem"), HasSubstr("does not list it"));
  EXPECT_THAT(reported("request"), HasSubstr(R"("state":"failed")"));
  repository.is_unlisted = nullptr;
  wait(40);
  EXPECT_TRUE(is_healthy()) << reported("problem");
}

TEST_F(AccidentTest, TheMetricIsThereBeforeTheRepositoryAnswers) {
  stop(service);
  repository.trouble = Error{Errc::unavailable, "nobody there"};
  run_service<Backup>(
      "backup", "other",
      {{"recipients", json::Value::array({json::Value::string(key(0).recipient().text())})}});
  wait(1);
  EXPECT_THAT(registry.text(),
              HasSubstr("restorable_until_timestamp_seconds{service=\"other\"} 0\n"));
}

// The hook runs the test's scheduler, so the service keeps running while its worker is inside a
// repository call.
TEST_F(AccidentTest, ACallThatHangsBecomesAProblem) {
  std::string meanwhile;
  repository.during_call = [this, &meanwhile] {
    wait(50);
    meanwhile = reported("problem");
  };
  wait(3);
  EXPECT_THAT(meanwhile, HasSubstr("has not answered a request"));
  EXPECT_TRUE(is_healthy()) << reported("problem");
}

}  // namespace
}  // namespace mainstay::services
