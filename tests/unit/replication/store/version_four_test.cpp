// Seeded tests of the storage rules that cluster version 4 adds, while the version is raised and
// lowered.
#include "runtime/record/refusal_note.hpp"
#include "runtime/record/retention.hpp"
#include "runtime/record/state_hash.hpp"
#include "tests/unit/replication/store/seeded_store.hpp"

namespace mainstay::store {
namespace {

class VersionFourTest : public SeededStoreTest {
 protected:
  // Checks that a retry returns the first outcome, and whether the error text is part of the state
  // hash. The text is hashed only if the rejection was recorded before version 4.
  void expect_replay(const record::Command& command, record::Outcome first, bool is_text_hashed) {
    first.replayed = true;
    EXPECT_EQ(submit({command}).outcomes.at(0).outcomes.at(0), first);
    const auto row = records().read().value()->state().find_operation(command.operation).value();
    record::Operation other = row;
    other.outcome.detail = "other words";
    EXPECT_EQ(record::hash_of("", other) != record::hash_of("", row), is_text_hashed);
    other.outcome.detail.clear();  // Release 0.6.0 reads the row without the unhashed text.
    other.outcome.replayed = false;
    EXPECT_EQ(record::hash_of("", other) != record::hash_of("", row), is_text_hashed);
    other.outcome.refused = Errc::too_large;
    EXPECT_NE(record::hash_of("", other), record::hash_of("", row));
  }
};

TEST_F(VersionFourTest, RefusalsKeepTheirTextAndTheirHashThroughChangesOfTheVersion) {
  for (std::uint64_t seed = 1; seed <= 8; ++seed) {
    SCOPED_TRACE(seed);
    start(seed);
    for (int step = 0; step < 25; ++step) {
      auto commands = random_commands(3);
      commands[0].actions[0].collection = "undeclared";
      const bool is_text_hashed = records().version() < record::refusal_note_version;
      const record::Outcome first = submit(commands).outcomes.at(0).outcomes.at(0);
      ASSERT_FALSE(first.detail.empty());
      EXPECT_FALSE(first.replayed);
      change_version(
          static_cast<record::ClusterVersion>(random_.between(3, record::newest_version())));
      if (random_.next() % 10 == 0) reopen();
      expect_replay(commands[0], first, is_text_hashed);
    }
    EXPECT_GT(counters().floor, 0U);
    EXPECT_TRUE(records().scrub());
  }
}

TEST_F(VersionFourTest, AWriteExpiresASmallStepAndAnEntryWithoutWritesALargeOne) {
  start(1);
  for (int i = 0; i < 10; ++i) submit(random_commands(100));
  millis_ += options_.apply.window_ms;
  const auto commits_expired_by = [this](std::size_t writes) {
    const record::Revision floor = counters().floor;
    submit(random_commands(writes));
    return counters().floor - floor;
  };
  EXPECT_LE(commits_expired_by(1), 16U);
  EXPECT_GE(commits_expired_by(0), 80U);
  change_version(3);
  EXPECT_GE(commits_expired_by(1), 80U);
}

TEST_F(VersionFourTest, ExpiryKeepsUpWithAnyWriteRateWithoutHelpFromTheLeader) {
  for (std::uint64_t seed = 1; seed <= 6; ++seed) {
    SCOPED_TRACE(seed);
    start(seed);
    const std::size_t writes = std::size_t{2} << seed;
    for (int second = 0; second < 50; ++second) submit(random_commands(writes));
    EXPECT_LE(counters().operations, 21 * writes);
    EXPECT_LE(counters().history, 21 * writes);
    EXPECT_TRUE(records().scrub());
  }
}

TEST_F(VersionFourTest, ADowngradeThatWouldDropTheRetentionWindowHasNoEffect) {
  start(1);
  record::Command set = record::set_retention(records().read().value()->state(), 100);
  set.operation = "retention";
  submit({set});
  change_version(2);
  EXPECT_EQ(records().version(), record::newest_version());
  change_version(3);
  EXPECT_EQ(records().version(), 3U);
}

}  // namespace
}  // namespace mainstay::store
