// Tests that a backup counts only while it can be read back, and that lost restore points are
// remembered.
#include <gmock/gmock.h>

#include "actors/backup/drill.hpp"
#include "tests/actor/backup/plant_fixture.hpp"

namespace mainstay::services {
namespace {

using ::testing::Each;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

class VerifierTest : public PlantTest {
 protected:
  using Listing = cluster::backups::Listing;

  VerifierTest() {
    lists_repository = true;
    start();
    write_for(6);
  }
  void write_for(int seconds) {
    for (int i = 0; i < seconds; ++i) {
      write();
      wait(1);
    }
  }
  void back_up(const std::string& what = "full") {
    request(what);
    write_for(6);
  }
  // Changes one bit of a file, so that only its checksum shows the damage.
  void flip(const std::string& file) { repository.files.at(file).back() ^= 1; }
  void flip_all(const std::string& part) {
    for (const std::string& file : repository.names(part)) flip(file);
  }
  Listing stored() {
    return cluster::backups::listing_in(*cluster.view().value(), "vault", to_string(cluster.id()),
                                        "/memory");
  }
  std::string verify_all() {
    const std::string operation = cluster.make_operation_id();
    put(cluster::backups::requests, cluster::backups::verify_key("vault"),
        json::Value::object({{"operation", json::Value::string(operation)}}));
    wait(4);
    return operation;
  }
  void acknowledge() {
    put(cluster::backups::requests, cluster::backups::acknowledge_key("vault"),
        json::Value::object({{"number", json::Value::number(stored().losses.at(0).number)}}));
  }
  void start_drill() {
    const std::string key_file = (cluster.directory.path() / "drill.key").string();
    ASSERT_TRUE(backup::write_key_file(key_file, key(0)));
    run_service<Drill>("drill", "night", {{"identity", json::Value::string(key_file)}});
  }
  json::Value last_drill() {
    return json::parse(reported_in(cluster::backups::drills, "night", "last")).value();
  }
};

TEST_F(VerifierTest, AHealthyClusterStaysProtectedWhileBackupsAreReadBack) {
  for (int second = 0; second < 100; ++second) {
    if (second % 20 == 0) request(second % 40 == 0 ? "full" : "increment");
    write_for(1);
    ASSERT_EQ(reported("problem"), "") << second;
    ASSERT_NE(reported("revision"), "") << second;
    ASSERT_THAT(stored().losses, IsEmpty()) << second;
  }
  const Listing listing = stored();
  ASSERT_GE(listing.sets.size(), 6U);
  for (const Listing::Set& set : listing.sets) {
    EXPECT_NE(set.verified_at, "") << set.name;
    EXPECT_EQ(set.unchecked_log, 0U) << set.name;
  }
}

TEST_F(VerifierTest, ABackupThatIsStoredWronglyNeverCounts) {
  for (const char* file : {"/rows-", "/manifest"}) {
    const auto before = repository.names("/full-");
    repository.garbled = file;
    back_up();
    EXPECT_THAT(reported("request"), HasSubstr("has the wrong checksum")) << file;
    EXPECT_EQ(repository.names("/full-"), before) << file;
  }
}

TEST_F(VerifierTest, ALogFileThatIsStoredWronglyIsNeverPromised) {
  wait(2);
  const WallTime before = clock.wall();
  repository.garbled = "/log/";
  write_for(2);
  EXPECT_THAT(reported("problem"), HasSubstr("has the wrong checksum"));
  EXPECT_LE(time_of(reported("restorable_until")).value(), before);
  repository.garbled.clear();
  write_for(15);
  EXPECT_TRUE(restores_everything(key(0)));
}

TEST_F(VerifierTest, ADamagedBackupIsFoundAndReplacedEvenAfterARestart) {
  flip_all("/rows-");
  repository.refused = "/full-";
  wait(35);
  EXPECT_THAT(reported("problem"), Not(IsEmpty()));
  EXPECT_EQ(reported("restorable_until"), "");
  EXPECT_THAT(stored().sets.at(0).damage, HasSubstr("rows-0001.age' has the wrong checksum"));
  EXPECT_THAT(stored().windows, IsEmpty());
  restart();
  for (int second = 0; second < 10; ++second) {
    wait(1);
    ASSERT_EQ(reported("restorable_until"), "") << second;
  }
  repository.refused.clear();
  wait(130);
  ASSERT_TRUE(is_healthy()) << reported("problem");
  EXPECT_TRUE(restores_everything(key(0)));
  EXPECT_EQ(stored().losses.size(), 1U);
}

TEST_F(VerifierTest, ADifferentialBackupIsOnlyAsGoodAsItsFullBackup) {
  back_up("increment");
  flip(repository.names("/rows-").front());
  wait(40);
  const Listing listing = stored();
  ASSERT_EQ(listing.sets.size(), 3U);
  EXPECT_TRUE(listing.sets[0].is_full && listing.sets[0].is_intact());
  EXPECT_THAT(listing.sets[1].damage, HasSubstr("/full-"));
  EXPECT_TRUE(restores_everything(key(0)));
}

TEST_F(VerifierTest, ADamagedLogFileIsAGapThatANewBackupCloses) {
  write_for(4);
  const auto log = repository.names("/log/");
  const std::string& damaged = log[log.size() - 3];
  flip(damaged);
  wait(40);
  ASSERT_TRUE(is_healthy()) << reported("problem");
  EXPECT_TRUE(restores_everything(key(0)));
  const Listing listing = stored();
  EXPECT_EQ(listing.sets.at(1).damaged_log, std::vector{damaged});
  EXPECT_EQ(listing.windows.size(), 2U);
  EXPECT_EQ(listing.losses.size(), 1U);
}

TEST_F(VerifierTest, ALogFileWithoutAChecksumIsCountedAndTheLatestStateStopsNeedingIt) {
  write_for(4);
  const auto receipts = repository.names("/receipts/");
  repository.files.erase(receipts[receipts.size() - 3]);
  for (int second = 0; second < 100; ++second) {
    wait(1);
    ASSERT_EQ(reported("problem"), "") << second;
  }
  const Listing listing = stored();
  ASSERT_EQ(listing.sets.size(), 2U);
  EXPECT_FALSE(listing.sets[0].is_full);
  EXPECT_EQ(listing.sets[0].unchecked_log, 0U);
  EXPECT_EQ(listing.sets[1].unchecked_log, 1U);
  EXPECT_EQ(listing.windows.size(), 1U);
  EXPECT_THAT(listing.losses, IsEmpty());
}

TEST_F(VerifierTest, TheNewestLogFileMayStillAwaitItsChecksum) {
  write_for(4);
  wait(2);
  repository.files.erase(repository.names("/receipts/").back());
  MemoryStorage storage{repository};
  const std::atomic<bool> stopping{false};
  const backup::SetName set =
      backup::SetName::parse(cluster.id(), stored().sets.at(0).name).value();
  const auto found = backup::Rereader{storage, stopping}.verify(set, std::nullopt, clock.wall());
  EXPECT_EQ(found.value().value().unchecked_log, 0U);
}

TEST_F(VerifierTest, OlderBackupsAreRereadInTurnAndRecoverWithTheirFiles) {
  for (int i = 0; i < 3; ++i) back_up();
  const std::string oldest = repository.names("/rows-").front();
  flip(oldest);
  wait(130);
  EXPECT_NE(stored().sets.back().damage, "");
  EXPECT_EQ(stored().losses.size(), 1U);
  EXPECT_EQ(stored().sets.size(), 4U) << "the latest state was never at risk";
  flip(oldest);
  const std::string operation = verify_all();
  EXPECT_EQ(stored().verified_for, operation);
  EXPECT_EQ(stored().sets.back().damage, "");
  EXPECT_THAT(stored().losses, IsEmpty());
}

TEST_F(VerifierTest, AVerificationThatCannotReadDoesNotPass) {
  repository.unreadable = "/rows-";
  const std::string operation = verify_all();
  EXPECT_EQ(stored().verified_for, operation);
  EXPECT_EQ(stored().sets.at(0).verified_at, "");
  EXPECT_EQ(stored().sets.at(0).damage, "");
  wait(700);
  EXPECT_THAT(reported("problem"), HasSubstr("cannot read back the backup"));
  repository.unreadable.clear();
  wait(70);
  EXPECT_TRUE(is_healthy()) << reported("problem");
  EXPECT_NE(stored().sets.at(0).verified_at, "");
}

TEST_F(VerifierTest, RereadingKeepsItsPace) {
  // Random digits do not compress to less than half, so the backup has more than 4 MiB.
  for (int i = 0; i < 64; ++i) {
    std::string digits;
    while (digits.size() < 128 * limits::kib) digits += hex_of({random.next(), random.next()});
    put("orders", "L-" + std::to_string(i), json::Value::string(digits));
  }
  back_up();
  wait(40);
  const std::uint64_t before = repository.bytes_read;
  constexpr std::uint64_t seconds = 1'200;
  wait(seconds);
  const std::uint64_t read = repository.bytes_read - before;
  EXPECT_GT(read, seconds * 32 * limits::kib);
  EXPECT_LT(read, seconds * 64 * limits::kib + 10 * limits::mib) << "the pace and one more round";
}

TEST_F(VerifierTest, VanishedBackupsStayALossUntilItIsAcknowledged) {
  const std::string first = stored().windows.at(0).from;
  wait(5);
  const std::string promised = time_text(clock.wall() - Millis{2'000});
  erase_files("/full-");
  wait(40);
  ASSERT_TRUE(is_healthy()) << reported("problem");
  restart();
  back_up();
  ASSERT_EQ(stored().losses.size(), 1U);
  EXPECT_EQ(stored().losses[0].span.from, first);
  EXPECT_GE(stored().losses[0].span.until, promised) << "although nobody was writing";
  acknowledge();
  back_up();
  EXPECT_THAT(stored().losses, IsEmpty());
  erase_files("/full-");
  wait(40);
  EXPECT_THAT(stored().losses, Not(IsEmpty())) << "a later loss is a new finding";
}

TEST_F(VerifierTest, PruningIsNoLoss) {
  for (int day = 0; day < 4; ++day) {
    clock.passed += std::chrono::days{1};
    back_up();
  }
  const std::size_t before = stored().sets.size();
  MemoryStorage storage{repository};
  const std::atomic<bool> stopping{false};
  ASSERT_TRUE(
      prune_repository(storage, cluster.id(), clock.wall(), std::chrono::days{1}, stopping));
  wait(40);
  EXPECT_LT(stored().sets.size(), before);
  EXPECT_THAT(stored().losses, IsEmpty());
  for (const backup::SegmentName& segment : backup::list_segments(storage, cluster.id()).value())
    EXPECT_TRUE(backup::is_proven(storage, segment).value()) << "its checksum stays too";
}

TEST_F(VerifierTest, AShareThatReturnsHasLostNothing) {
  repository.trouble = Error{Errc::not_found, "no such directory"};
  wait(700);
  EXPECT_THAT(reported("problem_cause"), HasSubstr("repository_missing"));
  repository.trouble.reset();
  auto share = std::exchange(repository.files, {});
  wait(700);
  EXPECT_THAT(reported("problem_cause"), HasSubstr("repository_wrong"));
  repository.files = std::move(share);
  wait(100);
  ASSERT_TRUE(is_healthy()) << reported("problem");
  EXPECT_EQ(stored().sets.size(), 1U);
  EXPECT_THAT(stored().losses, IsEmpty());
}

TEST_F(VerifierTest, ANewRepositoryGetsItsOwnDrillAndReportsNoLoss) {
  start_drill();
  wait(10);
  repository.files.clear();
  write_for(3);
  request("full", true);
  wait(20);
  const Listing listing = stored();
  ASSERT_EQ(listing.sets.size(), 1U);
  EXPECT_THAT(listing.losses, IsEmpty());
  const json::Value drill = last_drill();
  ASSERT_TRUE(json::flag_at(drill, "passed")) << json::to_text(drill);
  EXPECT_EQ(text_of(*drill.find("newest"), "set"), listing.sets[0].name);
}

TEST_F(VerifierTest, AFailedDrillGetsTheBackupsMarkedAndReplacedAndThenPasses) {
  for (int i = 0; i < 2; ++i) back_up();
  flip_all("/rows-");
  start_drill();
  wait(1);
  EXPECT_FALSE(json::flag_at(last_drill(), "passed"));
  wait(20);
  Listing listing = stored();
  ASSERT_EQ(listing.sets.size(), 4U);
  listing.sets.erase(listing.sets.begin());
  EXPECT_THAT(listing.sets, Each(::testing::Field(&Listing::Set::damage, Not(IsEmpty()))));
  for (int night = 0; night < 5; ++night) {
    ASSERT_TRUE(json::flag_at(last_drill(), "passed")) << json::to_text(last_drill());
    clock.passed += std::chrono::days{1};
    write_for(15);
  }
}

}  // namespace
}  // namespace mainstay::services
