#include "actors/upgrade/rehearser.hpp"

#include "runtime/replication/store/rehearsal.hpp"
#include "tests/unit/operations/upgrade/installed_releases.hpp"
#include "tests/unit/replication/store/store_fixture.hpp"

namespace mainstay::upgrader {
namespace {

class RehearserTest : public store::StoreTest, protected upgrade::InstalledReleases {
 protected:
  RehearserTest() {
    formed();
    run({store::batch_entry(1, 1, {store::put("op-1", "A", "1")}), store::check_entry(2, 1)});
  }

  // Installs a release whose daemon is `script`, runs the rehearsal, and returns its outcome.
  Result<std::uint64_t> outcome_of(const std::string& script) {
    install("0.9.2", script);
    const Rehearser rehearser{*node_, storage, *installation, "0.9.2"};
    while (!rehearser.outcome()) std::this_thread::yield();
    EXPECT_FALSE(std::filesystem::exists(copy));
    EXPECT_TRUE(storage.holds.all().empty());
    return *rehearser.outcome();
  }

  // Takes a snapshot and discards the log up to it. A node with a compacted log is in this state at
  // the start of an upgrade.
  void cut_log_at_a_snapshot() {
    ASSERT_TRUE(log().set_snapshot(records().make_snapshot(store::members({1, 2, 3})).value()));
    ASSERT_TRUE(records().sync());
    ASSERT_TRUE(log().compact(records().applied()));
  }
  void install_agreeing_release() {
    const std::string line = store::rehearsed_line((*records().read())->state().counters());
    install("0.9.2", "echo '" + line + "'");
  }
  static Result<std::uint64_t> await(const Rehearser& rehearser) {
    while (!rehearser.outcome()) std::this_thread::yield();
    return *rehearser.outcome();
  }

  const sys::Path copy = options_.directory / "rehearsal";
  storage::SharedState storage;
};

TEST_F(RehearserTest, TheReleaseFindsTheCopyAndSaysWhatTheNodeHas) {
  const std::string line = store::rehearsed_line((*records().read())->state().counters());
  EXPECT_EQ(outcome_of("test -f '" + (copy / "identity.json").string() + "' && echo '" + line + "'")
                .value(),
            2U);
}

TEST_F(RehearserTest, AWholeLogNeedsNoMoreWrites) {
  install_agreeing_release();
  const Rehearser rehearser{*node_, storage, *installation, "0.9.2", Millis{600'000}};
  EXPECT_EQ(rehearser.note(), "");
  EXPECT_EQ(await(rehearser).value(), 2U);
  EXPECT_EQ(rehearser.note(), "");
}

TEST_F(RehearserTest, WaitsForWritesAfterAFreshSnapshot) {
  cut_log_at_a_snapshot();
  install("0.9.2", "exit 0");
  const Rehearser rehearser{*node_, storage, *installation, "0.9.2", Millis{600'000}};
  std::this_thread::sleep_for(Millis{300});
  EXPECT_EQ(rehearser.note(),
            "the rehearsal is waiting for more writes to test the new release with");
  EXPECT_FALSE(rehearser.outcome());
}

TEST_F(RehearserTest, EnoughEntriesAfterTheSnapshotNeedNoWaitAndNoNote) {
  cut_log_at_a_snapshot();
  std::vector<consensus::Entry> entries;
  for (consensus::Index index = 3; index <= 10'002; ++index)
    entries.push_back(store::check_entry(index, 1));
  run(entries);
  install_agreeing_release();
  const Rehearser rehearser{*node_, storage, *installation, "0.9.2", Millis{600'000}};
  EXPECT_EQ(rehearser.note(), "");
  EXPECT_EQ(await(rehearser).value(), 10'000U);
  EXPECT_EQ(rehearser.note(), "");
}

TEST_F(RehearserTest, SaysSoWhenItsWaitEndsWithFewEntries) {
  cut_log_at_a_snapshot();
  run({store::check_entry(3, 1)});
  install_agreeing_release();
  const Rehearser rehearser{*node_, storage, *installation, "0.9.2", Millis{100}};
  EXPECT_EQ(await(rehearser).value(), 1U);
  EXPECT_TRUE(
      rehearser.note().starts_with("the rehearsal replayed only 1 of the 10000 log entries"));
}

TEST_F(RehearserTest, SilenceDoesNotPass) {
  EXPECT_EQ(outcome_of("exit 0").error().message,
            "release 0.9.2 failed the upgrade rehearsal: after applying log entries 1 to 2, the "
            "data that it produced differs from this node's data (the state hashes do not match)");
}

TEST_F(RehearserTest, WhatTheReleaseSaysOfItsEndIsTold) {
  EXPECT_EQ(outcome_of("echo no way back; exit 1").error().message,
            "release 0.9.2 failed the upgrade rehearsal: no way back (exit code 1)");
  EXPECT_EQ(outcome_of("printf '\\377'; exit 1").error().message,
            "release 0.9.2 failed the upgrade rehearsal: \uFFFD (exit code 1)");
  EXPECT_EQ(outcome_of("kill -9 $$").error().message,
            "release 0.9.2 failed the upgrade rehearsal: signal 9");
}

TEST_F(RehearserTest, EndsWhenTheDiskIsNearlyFull) {
  storage.disk_low = true;
  EXPECT_EQ(outcome_of("exec sleep 1000").error().message,
            "cannot run the upgrade rehearsal: the disk is nearly full. To upgrade without a "
            "rehearsal, use --skip-rehearsal");
}

TEST_F(RehearserTest, GivesUpAReleaseThatHangsWhenItIsDestroyed) {
  const sys::Path began = scratch.path() / "began";
  install("0.9.2", "touch '" + began.string() + "'; exec sleep 1000");
  {
    const Rehearser rehearser{*node_, storage, *installation, "0.9.2"};
    while (!std::filesystem::exists(began) && !rehearser.outcome()) std::this_thread::yield();
    EXPECT_FALSE(rehearser.outcome());
  }
  EXPECT_FALSE(std::filesystem::exists(copy));
}

}  // namespace
}  // namespace mainstay::upgrader
