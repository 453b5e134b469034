#include "actors/backup/drill.hpp"

#include <gmock/gmock.h>

#include "actors/backup/backup.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/cluster/backups.hpp"
#include "runtime/operations/backup/format/segment.hpp"
#include "tests/actor/backup/service_fixture.hpp"

namespace mainstay::services {
namespace {

namespace backups = cluster::backups;
using ::testing::HasSubstr;

// Runs a cluster with a backup service, and a restore drill that has its own private key.
class DrillTest : public ServiceTest {
 protected:
  DrillTest() : key_file{(cluster.directory.path() / "proof.key").string()} {
    EXPECT_TRUE(backup::write_key_file(key_file, proof));
    save();
    for (int i = 0; i < 30; ++i) {
      order("A-" + std::to_string(i));
      pass(Millis{1'000});
    }
  }
  void save() {
    vault = run_service<Backup>(
        "backup", "vault",
        {{"recipients", json::Value::array({json::Value::string(proof.recipient().text())})}});
  }
  void start() {
    drill = run_service<Drill>("drill", "night", {{"identity", json::Value::string(key_file)}});
  }
  json::Value last() {
    const std::string text = reported_in(backups::drills, "night", "last");
    return text.empty() ? json::Value::object() : json::parse(text).value();
  }
  // Corrupts every file whose name contains `part`, by removing its last byte.
  void corrupt_file(const std::string& part) {
    for (const std::string& name : repository.names(part)) repository.files[name].pop_back();
  }

  const backup::SecretKey proof = backup::SecretKey::generate();
  const std::string key_file;
  caf::actor vault, drill;
};

TEST_F(DrillTest, WhatIsSavedIsRestoredAsATestAtOnceAndEveryNight) {
  start();
  pass(Millis{5'000});
  const json::Value first = last();
  EXPECT_TRUE(json::flag_at(first, "passed")) << json::to_text(first);
  ASSERT_NE(first.find("newest"), nullptr);
  ASSERT_NE(first.find("moment"), nullptr);
  EXPECT_GE(json::number_at(*first.find("newest"), "records"), 30U);
  EXPECT_LT(json::number_at(*first.find("moment"), "entry"),
            json::number_at(*first.find("newest"), "entry"));
  EXPECT_EQ(reported_in(backups::drills, "night", "history"), "[" + json::to_text(first) + "]");
  const auto evidence = repository.names("/evidence/");
  ASSERT_EQ(evidence.size(), 2U);
  EXPECT_THAT(repository.files.at(evidence[0]), HasSubstr("\"passed\":true"));
  EXPECT_EQ(repository.files.at(evidence[0] + ".p7s"),
            "signed: " + repository.files.at(evidence[0]));
  EXPECT_FALSE(std::filesystem::exists(cluster.directory.path() / "node/backups/night.scratch"));
  pass(Millis{120'000});
  EXPECT_EQ(last(), first) << "until the next night";
  EXPECT_EQ(reported_in(backups::drills, "night", "next"), "2023-11-15T04:00:00.000Z");
  clock.passed += std::chrono::hours{6};
  pass(Millis{11'000});
  EXPECT_NE(last(), first);
  EXPECT_TRUE(json::flag_at(last(), "passed"));
}

TEST_F(DrillTest, ANewDrillWaitsBrieflyForItsKey) {
  const std::string other = key_file + ".new";
  ASSERT_TRUE(backup::write_key_file(other, backup::SecretKey::generate()));
  drill = run_service<Drill>("drill", "night", {{"identity", json::Value::string(other)}});
  pass(Millis{25'000});
  EXPECT_EQ(last(), json::Value::object());
  pass(Millis{15'000});
  EXPECT_THAT(text_of(last(), "problem"), HasSubstr("different key"));
}

TEST_F(DrillTest, EachDrillReadsTheKeyFile) {
  const std::string other = key_file + ".new";
  ASSERT_TRUE(backup::write_key_file(other, backup::SecretKey::generate()));
  drill = run_service<Drill>("drill", "night", {{"identity", json::Value::string(other)}});
  pass(Millis{5'000});
  std::filesystem::rename(key_file, other);
  pass(Millis{35'000});
  EXPECT_TRUE(json::flag_at(last(), "passed")) << json::to_text(last());
}

TEST_F(DrillTest, AResultDoesNotCountForAnotherRepository) {
  start();
  pass(Millis{5'000});
  stop(drill);
  drill = run_service<Drill>(
      "drill", "night",
      {{"identity", json::Value::string(key_file)}, {"repository", json::Value::string("/other")}});
  pass(Millis{5'000});
  EXPECT_FALSE(json::flag_at(last(), "passed"));
}

TEST_F(DrillTest, AnotherSpellingNamesTheSameRepository) {
  put(backups::states, "second",
      json::Value::object({{"cluster", json::Value::string(to_string(store::test_cluster))},
                           {"repository", json::Value::string("/memory/ at https://unused")},
                           {"revision", json::Value::number(std::uint64_t{1'000'000})}}));
  start();
  pass(Millis{5'000});
  EXPECT_THAT(text_of(last(), "problem"), HasSubstr("archived writes are missing"));
}

TEST_F(DrillTest, ADrillThatIsDatedInTheFutureIsRepeatedAtOnce) {
  start();
  pass(Millis{5'000});
  stop(drill);
  auto row = record::find_value(*cluster.view().value(), backups::drills, "night").value();
  json::Value misdated = last();
  misdated.set("at", json::Value::string("2036-01-01T00:00:00.000Z"));
  row.set("last", misdated);
  put(backups::drills, "night", row);
  start();
  pass(Millis{11'000});
  EXPECT_THAT(text_of(last(), "at"), HasSubstr("2023-11-14"));
}

TEST_F(DrillTest, ADamagedBackupIsAFailureThatIsTriedAgain) {
  const auto whole = repository.files;
  corrupt_file("/rows-");
  start();
  pass(Millis{5'000});
  EXPECT_FALSE(json::flag_at(last(), "passed"));
  EXPECT_THAT(text_of(last(), "problem"), HasSubstr("rows-0001.age"));
  for (const auto& [name, content] : whole) repository.files[name] = content;
  pass(Millis{121'000});
  EXPECT_TRUE(json::flag_at(last(), "passed")) << json::to_text(last());
}

TEST_F(DrillTest, OneThatFailsAtNightIsMadeAgainAfterAPauseOnly) {
  start();
  pass(Millis{5'000});
  ASSERT_TRUE(json::flag_at(last(), "passed")) << json::to_text(last());
  corrupt_file("/rows-");
  clock.passed += std::chrono::hours{6};
  pass(Millis{11'000});
  const json::Value failed = last();
  EXPECT_FALSE(json::flag_at(failed, "passed"));
  pass(Millis{15'000});
  EXPECT_EQ(last(), failed);
}

TEST_F(DrillTest, NothingIsWrongBeforeThereIsASet) {
  stop(vault);
  for (const std::string& name : repository.names(to_string(store::test_cluster)))
    repository.files.erase(name);
  repository.refused = "/full-";
  save();
  pass(Millis{5'000});
  start();
  pass(Millis{130'000});
  EXPECT_NE(reported_in(backups::drills, "night", "next"), "");
  EXPECT_EQ(json::to_text(last()), "{}");
  stop(vault);
  repository.refused.clear();
  save();
  pass(Millis{16'000});
  EXPECT_TRUE(json::flag_at(last(), "passed")) << json::to_text(last());
}

TEST_F(DrillTest, WhatTheClusterBeforeARestoreHadSavedIsNotExpected) {
  stop(vault);
  put(backups::states, "former",
      json::parse(R"({"cluster":"another","repository":"/memory","revision":1000000})").value());
  start();
  pass(Millis{5'000});
  EXPECT_TRUE(json::flag_at(last(), "passed")) << json::to_text(last());
}

TEST_F(DrillTest, TheLastThatPassedAndTheLastThatFailedAreShownAfterARestart) {
  const std::string row =
      R"({"cluster":")" + to_string(store::test_cluster) +
      R"(","passed_at":"2023-11-13T00:00:00.000Z",)"
      R"("last":{"at":"2023-11-14T22:00:00.000Z","passed":false,"problem":"cut off"}})";
  put(backups::drills, "night", json::parse(row).value());
  start();
  settle();
  EXPECT_THAT(registry.text(),
              HasSubstr(R"(drill_passed_timestamp_seconds{service="night"} 1699833600)"));
  EXPECT_THAT(registry.text(),
              HasSubstr(R"(drill_failed_timestamp_seconds{service="night"} 1699999200)"));
}

TEST_F(DrillTest, WhileAFormerLifeIsAtItNothingIsJudged) {
  auto former =
      std::make_optional(lock_beside(cluster.directory.path() / "node/backups/night.scratch"));
  ASSERT_TRUE(*former);
  start();
  pass(Millis{11'000});
  EXPECT_EQ(json::to_text(last()), "{}");
  former.reset();
  pass(Millis{6'000});
  EXPECT_TRUE(json::flag_at(last(), "passed")) << json::to_text(last());
}

// One large log file covers the same entries as the small ones, and a restore reads it instead of
// them. The state hash is then known only at the end of that file.
TEST_F(DrillTest, AMomentDrawnAtRandomIsHeldAgainstAStateHash) {
  stop(vault);
  MemoryStorage storage{repository};
  const auto names = backup::list_segments(storage, store::test_cluster).value();
  ASSERT_GT(names.size(), 20U);
  backup::Segment all = backup::read_segment(storage, names.front(), {proof}).value();
  for (std::size_t i = 1; i < names.size(); ++i) {
    const auto next = backup::read_segment(storage, names[i], {proof}).value();
    all.entries.insert(all.entries.end(), next.entries.begin(), next.entries.end());
  }
  all.name.end = names.back().end;
  all.state_hash = Hash128{1, 2};
  ASSERT_TRUE(backup::write_segment(storage, all, {proof.recipient()}));
  backup::Rehearsal::Parts parts;
  parts.storage = &storage;
  parts.keys = {proof};
  parts.cluster = store::test_cluster;
  parts.scratch = cluster.directory.path() / "scratch";
  parts.random = &random;
  backup::Rehearsal rehearsal = backup::Rehearsal::prepare(std::move(parts)).value();
  for (int i = 0; i < 3; ++i)
    EXPECT_THAT(rehearsal.any()->damage, HasSubstr("the original cluster had"));
}

TEST_F(DrillTest, ALogThatEndsBeforeWhatWasPromisedIsAFailure) {
  stop(vault);
  const auto log = repository.names("/log/");
  for (std::size_t i = log.size() - 3; i < log.size(); ++i) repository.files.erase(log[i]);
  for (const std::string& name : repository.names("/receipts/")) repository.files.erase(name);
  start();
  pass(Millis{5'000});
  EXPECT_THAT(text_of(last(), "problem"), HasSubstr("it had archived all writes up to revision"));
}

TEST_F(DrillTest, APausedBackupServiceIsAFailure) {
  stop(vault);
  const placement::Placement paused{"vault", 1, "b", 1, true, 0, ""};
  put(placement::services.placed, "vault", to_value(placement::services, paused));
  start();
  pass(Millis{5'000});
  EXPECT_THAT(text_of(last(), "problem"), HasSubstr("mainstay service resume vault"));
}

TEST_F(DrillTest, OldWritesThatAreNotArchivedAreAFailureUnlessTheServiceHasJustStarted) {
  stop(vault);
  order("late");
  clock.passed += std::chrono::hours{1};
  start();
  pass(Millis{100'000});
  EXPECT_EQ(json::to_text(last()), "{}");
  pass(Millis{30'000});
  EXPECT_THAT(text_of(last(), "problem"), HasSubstr("more than 15 minutes old"));
  save();
  pass(Millis{250'000});
  EXPECT_TRUE(json::flag_at(last(), "passed")) << json::to_text(last());
}

TEST_F(DrillTest, AWriteWithALaggingTimestampIsOldOnlyAfterFifteenMinutes) {
  start();
  pass(Millis{5'000});
  order("archived");
  pass(Millis{125'000});
  const json::Value first = last();
  stop(vault);
  clock.passed += std::chrono::hours{6};
  cluster.held_back = std::chrono::hours{6};
  order("new");
  pass(Millis{11'000});
  EXPECT_NE(last(), first);
  EXPECT_TRUE(json::flag_at(last(), "passed")) << json::to_text(last());
  pass(std::chrono::minutes{16});
  clock.passed += std::chrono::hours{24};
  pass(Millis{11'000});
  EXPECT_THAT(text_of(last(), "problem"), HasSubstr("more than 15 minutes old"));
}

TEST(DrillSettingsTest, TheKeyMustBeThere) {
  const auto settings = json::parse(R"({"repository":"/mnt","identity":"/nowhere/key"})").value();
  EXPECT_THAT(Drill::check(settings).error().message, HasSubstr("/nowhere/key"));
}

}  // namespace
}  // namespace mainstay::services
