#include "actors/backup/backup.hpp"

#include <gmock/gmock.h>

#include "runtime/cluster/backups.hpp"
#include "tests/actor/backup/service_fixture.hpp"

namespace mainstay::services {
namespace {

namespace backups = cluster::backups;
using ::testing::HasSubstr;

const backup::SecretKey key = backup::SecretKey::generate();

class BackupTest : public ServiceTest {
 protected:
  void start() {
    actor = run_service<Backup>(
        "backup", "vault",
        {{"recipients", json::Value::array({json::Value::string(key.recipient().text())})}});
  }
  std::string reported(const std::string& member) {
    return reported_in(backups::states, "vault", member);
  }
  Millis behind() {
    return std::chrono::floor<Millis>(clock.wall() - time_of(reported("restorable_until")).value());
  }
  std::size_t fulls() { return count("/full-"); }
  std::size_t parts() { return count("/part-"); }
  std::size_t count(const std::string& kind) {
    std::size_t found = 0;
    for (const std::string& name : repository.names("manifest"))
      found += name.find(kind) != std::string::npos ? 1 : 0;
    return found;
  }
  void ask(const std::string& operation, const std::string& what) {
    put(backups::requests, "vault", to_value(backups::Request{operation, what, "anna", ""}));
  }

  caf::actor actor;
};

TEST_F(BackupTest, ANewRepositoryGetsEverythingAtOnceAndTheLogFromThenOn) {
  order("A");
  start();
  pass(Millis{3'000});
  EXPECT_EQ(fulls(), 1U);
  EXPECT_LE(behind(), Millis{3'000});
  Millis worst{};
  for (int i = 0; i < 50; ++i) {
    order("B");
    pass(Millis{100});
    if (i >= 10) worst = std::max(worst, behind());
  }
  EXPECT_LE(worst, Millis{1'200});
  EXPECT_THAT(registry.text(),
              HasSubstr("mainstay_service_backup_restorable_until_timestamp_seconds"));
  EXPECT_GT(holds.first(0), 1U);
}

TEST_F(BackupTest, AnIdleClusterStaysIdle) {
  start();
  pass(Millis{10'000});
  const auto entries = cluster.node->log().last_index();
  const auto files = repository.files.size();
  pass(Millis{600'000});
  EXPECT_EQ(cluster.node->log().last_index(), entries);
  EXPECT_EQ(repository.files.size(), files);
  const auto view = cluster.view().value();
  EXPECT_TRUE(backups::is_idle_since(*view, std::stoull(reported("revision"))));
}

// The time `restorable_until` may advance only after every write that was acknowledged before that
// time has reached the repository.
TEST_F(BackupTest, WhatHasNotArrivedIsNotPromised) {
  start();
  pass(Millis{5'000});
  repository.refused = "/log/";
  const WallTime from = clock.wall();
  order("A");
  pass(Millis{30'000});
  EXPECT_LE(time_of(reported("restorable_until")).value(), from);
  EXPECT_THAT(reported("problem"), HasSubstr("planted"));
  EXPECT_LE(time_of(reported("problem_since")).value(), from + Millis{1'100});
  const std::uint64_t needed = holds.first(0);
  order("B");
  pass(Millis{10'000});
  EXPECT_EQ(holds.first(0), needed) << "the node keeps what is not saved";
  repository.refused.clear();
  pass(Millis{61'000});
  EXPECT_EQ(reported("problem"), "");
  EXPECT_GT(time_of(reported("restorable_until")).value(), from + Millis{40'000});
}

TEST_F(BackupTest, WhatWasWrittenWhileTheReadPointWasAwaitedIsNotPromised) {
  start();
  pass(Millis{5'000});
  cluster.is_slow = true;
  pass(Millis{1'000});
  ASSERT_EQ(cluster.held.size(), 1U);
  const WallTime asked_before = clock.wall();
  pass(Millis{5'000});
  order("A");
  cluster.answer();
  pass(Millis{1'100});
  EXPECT_LE(time_of(reported("restorable_until")).value(), asked_before);
}

TEST_F(BackupTest, ARepositoryThatIsAwayIsAskedRarelyAndThenGoesOn) {
  repository.trouble = Error{Errc::unavailable, "nobody there"};
  start();
  pass(Millis{600'000});
  EXPECT_THAT(reported("problem"), HasSubstr("nobody there"));
  const std::string text = registry.text();
  const auto at = text.find("mainstay_service_backup_failures_total{");
  ASSERT_NE(at, std::string::npos);
  const double failures = std::stod(text.substr(text.find(' ', at)));
  EXPECT_GT(failures, 10);
  EXPECT_LT(failures, 30);
  repository.trouble.reset();
  pass(Millis{65'000});
  EXPECT_EQ(fulls(), 1U);
  EXPECT_EQ(reported("problem"), "");
}

TEST_F(BackupTest, AHoleIsClosedByAFullSetAtOnce) {
  start();
  pass(Millis{5'000});
  ASSERT_EQ(fulls(), 1U);
  stop(actor);
  for (int i = 0; i < 5; ++i) order("A");
  ASSERT_TRUE(cluster.node->records().sync());
  ASSERT_TRUE(cluster.node->log().compact(cluster.node->log().last_index() - 1));
  const std::string before = reported("restorable_until");
  repository.refused = "/full-";
  start();
  pass(Millis{5'000});
  EXPECT_THAT(reported("hole"), HasSubstr("\"last\":"));
  EXPECT_EQ(reported("restorable_until"), before);
  EXPECT_EQ(reported("revision"), "");
  repository.refused.clear();
  pass(Millis{125'000});
  EXPECT_EQ(fulls(), 2U);
  EXPECT_EQ(reported("hole"), "");
  EXPECT_LE(behind(), Millis{125'000});
  EXPECT_NE(reported("revision"), "");
}

// Every node that could take over the backup service must keep the log entries that are not
// archived yet.
TEST_F(BackupTest, EveryNodeLearnsWhatIsNotSavedYet) {
  const auto needed = [this] {
    service_host::Definition vault;
    vault.name = "vault";
    vault.kind = backups::kind;
    auto definitions = std::make_shared<service_host::Definitions>();
    definitions->usable.push_back(std::make_shared<const service_host::Definition>(vault));
    service_host::HostedParts parts;
    parts.store = cluster.node.get();
    const auto services =
        service_host::services_of([&definitions] { return definitions; }, parts)();
    return services->usable.at(0)->needs_log_from(*cluster.view().value());
  };
  EXPECT_EQ(needed(), 0U);
  start();
  pass(Millis{5'000});
  order("A");
  const auto last = cluster.node->log().last_index();
  pass(Millis{5'000});
  EXPECT_GT(needed(), last);
  repository.trouble = Error{Errc::unavailable, "nobody there"};
  order("A");
  const auto first_unsaved = cluster.node->log().last_index();
  pass(Millis{30'000});
  EXPECT_LE(needed(), first_unsaved);
}

TEST_F(BackupTest, SetsAreMadeOnScheduleAndOnRequest) {
  start();
  pass(Millis{5'000});
  ask("op-1", "increment");
  pass(Millis{3'000});
  EXPECT_THAT(reported("request"),
              HasSubstr(R"("operation":"op-1","what":"increment","state":"done")"));
  EXPECT_EQ(parts(), 1U);
  pass(Millis{5'000});
  EXPECT_EQ(parts(), 1U) << "once";
  // The clock starts on Tuesday, 2023-11-14, at 22:13. The next differential backup is due at
  // 02:00, and the next full backup on Monday.
  EXPECT_EQ(reported("next_increment"), "2023-11-15T02:00:00.000Z");
  EXPECT_EQ(reported("next_full"), "2023-11-20T02:00:00.000Z");
  clock.passed += std::chrono::hours{4};
  pass(Millis{2'000});
  EXPECT_EQ(parts(), 2U);
  clock.passed += std::chrono::hours{24 * 7};
  pass(Millis{2'000});
  EXPECT_EQ(fulls(), 2U);
  EXPECT_EQ(parts(), 2U) << "a full set is one, too";
}

TEST_F(BackupTest, AnIncrementIsMadeWhenARestoreWouldReplayMuch) {
  start();
  pass(Millis{5'000});
  for (int i = 0; i < 80; ++i) order("A");
  pass(Millis{5'000});
  EXPECT_EQ(parts(), 0U);
  for (int i = 0; i < 80; ++i) order("A");
  pass(Millis{5'000});
  EXPECT_EQ(parts(), 1U);
}

TEST_F(BackupTest, WritesBeforeAFailoverCountForTheNextIncrement) {
  start();
  pass(Millis{5'000});
  for (int i = 0; i < 60; ++i) order("A");
  pass(Millis{5'000});
  EXPECT_EQ(parts(), 0U);
  stop(actor);
  start();
  for (int i = 0; i < 60; ++i) order("A");
  pass(Millis{5'000});
  EXPECT_EQ(parts(), 1U);
}

TEST_F(BackupTest, AFullSetFromTheFutureLetsIncrementsHaveTheirTime) {
  start();
  pass(Millis{5'000});
  stop(actor);
  backup::SetName future;
  future.cluster = store::test_cluster;
  future.entry = cluster.node->log().last_index();
  future.term = 1;
  future.taken_at = time_of("2036-01-01T00:00:00.000Z").value();
  repository.files[future.folder() + "/manifest.age"] = "";
  order("A");
  start();
  pass(Millis{5'000});
  EXPECT_EQ(parts(), 0U);
  clock.passed += std::chrono::hours{6};
  pass(Millis{10'000});
  EXPECT_EQ(parts(), 1U);
}

TEST_F(BackupTest, ABackupFromTheFutureDoesNotSatisfyTheSchedule) {
  start();
  pass(Millis{5'000});
  stop(actor);
  backup::SetName future;
  future.cluster = store::test_cluster;
  future.entry = cluster.node->log().last_index();
  future.term = 1;
  future.taken_at = time_of("2036-01-01T00:00:00.000Z").value();
  repository.files[future.folder() + "/manifest.age"] = "";
  clock.passed += std::chrono::days{10};
  start();
  pass(Millis{10'000});
  EXPECT_EQ(fulls(), 3U);
}

TEST_F(BackupTest, ARequestThatFailsSaysWhy) {
  start();
  pass(Millis{5'000});
  repository.refused = "/full-";
  ask("op-1", "full");
  pass(Millis{2'000});
  EXPECT_THAT(reported("request"), HasSubstr(R"("state":"failed")"));
  EXPECT_THAT(reported("request"), HasSubstr("planted"));
  repository.refused.clear();
  pass(Millis{125'000});
  EXPECT_EQ(fulls(), 2U) << "the service repeats it";
  EXPECT_EQ(reported("problem"), "");
  repository.trouble = Error{Errc::unavailable, "nobody there"};
  order("A");
  pass(Millis{2'000});
  ask("op-2", "full");
  pass(Millis{2'000});
  EXPECT_THAT(reported("request"), HasSubstr("nobody there"));
}

TEST_F(BackupTest, ASetIsMadeWhenTheOneOfAFormerLifeHasEnded) {
  auto former =
      std::make_optional(lock_beside(cluster.directory.path() / "node/backups/vault.digest"));
  ASSERT_TRUE(*former);
  start();
  pass(Millis{5'000});
  EXPECT_EQ(fulls(), 0U);
  EXPECT_THAT(reported("problem"),
              HasSubstr("the previous instance of this service is still running"));
  former.reset();
  pass(Millis{61'000});
  EXPECT_EQ(fulls(), 1U);
  EXPECT_EQ(reported("problem"), "");
}

TEST_F(BackupTest, ARequestThatAnotherInstanceLeftHalfDoneIsCarriedOut) {
  const char* left = R"(","request":{"operation":"op-1","what":"full","state":"running"}})";
  const std::string row = R"({"cluster":")" + to_string(store::test_cluster) + left;
  put(backups::states, "vault", json::parse(row).value());
  ask("op-1", "full");
  start();
  pass(Millis{5'000});
  EXPECT_THAT(reported("request"), HasSubstr(R"("state":"done")"));
}

TEST_F(BackupTest, ASetOfAnotherInstanceCounts) {
  start();
  pass(Millis{5'000});
  stop(actor);
  start();
  pass(Millis{5'000});
  EXPECT_EQ(fulls(), 1U);
  EXPECT_THAT(reported("full"), HasSubstr("\"records\":"));
}

}  // namespace
}  // namespace mainstay::services
