#include "runtime/operations/upgrade/installation.hpp"

#include <cstdlib>

#include <gtest/gtest.h>

#include "tests/unit/operations/upgrade/installed_releases.hpp"

namespace mainstay::upgrade {
namespace {

class InstallationTest : public ::testing::Test, protected InstalledReleases {};

TEST_F(InstallationTest, OneWithoutAStarterHasNone) {
  ::unsetenv(starter_variable);
  EXPECT_EQ(Installation::of_process("0.9.1", scratch.path()), nullptr);
}

TEST_F(InstallationTest, AReleaseSaysWhetherItWouldStart) {
  install("0.9.2", "for last; do :; done; test \"$last\" = --check-config");
  install("0.9.3", "echo 'line 3: no such option' >&2; exit 2");
  EXPECT_EQ(installation->installed(), (std::vector<std::string>{"0.9.2", "0.9.3"}));
  EXPECT_TRUE(installation->check("0.9.2"));
  EXPECT_EQ(installation->check("0.9.3").error().message, "line 3: no such option (exit code 2)");
  EXPECT_EQ(installation->check("0.6.0").error().code, Errc::not_found);
}

TEST_F(InstallationTest, ATrialIsKeptUntilItIsSettled) {
  ASSERT_TRUE(installation->choose_for_trial("0.9.2", 7));
  EXPECT_EQ(installation->choice().trial, "0.9.2");
  EXPECT_EQ(installation->choice().settled, "0.9.1");
  ASSERT_TRUE(installation->record_ready());
  // The report came from 0.9.1, not from the trial release.
  EXPECT_FALSE(installation->choice().ready);
  ASSERT_TRUE(installation->choose("0.9.2"));
  EXPECT_EQ(installation->choice(), Choice{.settled = "0.9.2"});
}

TEST_F(InstallationTest, WhatATrialAppliedIsComputedAnewOnTheWayBack) {
  const Choice tried{.settled = "0.9.0", .trial = "0.9.1", .starts = 1, .applied = 7};
  ASSERT_TRUE(write_choice(scratch.path() / choice_file, tried));
  ASSERT_TRUE(installation->choose("0.9.0"));
  EXPECT_EQ(installation->choice(), (Choice{.settled = "0.9.0", .recompute = 7}));
  ASSERT_TRUE(installation->record_recomputed());
  EXPECT_EQ(installation->choice(), Choice{.settled = "0.9.0"});
  ASSERT_TRUE(write_choice(scratch.path() / choice_file, tried));
  ASSERT_TRUE(installation->choose("0.9.1"));
  EXPECT_EQ(installation->choice(), Choice{.settled = "0.9.1"}) << "it stays with it";
}

TEST_F(InstallationTest, TheReleaseThatRunsIsTheOneThatStarts) {
  ASSERT_TRUE(installation->record_ready());
  EXPECT_EQ(installation->choice().settled, "0.9.1");
}

TEST_F(InstallationTest, AStartThatWasEndedOnPurposeDoesNotCount) {
  ASSERT_TRUE(write_choice(scratch.path() / choice_file,
                           {.settled = "0.9.0", .trial = "0.9.1", .starts = 2}));
  ASSERT_TRUE(installation->record_ready());
  ASSERT_TRUE(installation->record_clean_end());
  EXPECT_EQ(installation->choice().starts, 1U);
  EXPECT_TRUE(installation->choice().ready);
  EXPECT_EQ(installation->choice().settled, "0.9.0");
}

TEST_F(InstallationTest, ALaterReleaseTakesOverWhatThisOneCannotRead) {
  EXPECT_EQ(installation->leave_to_later().error().code, Errc::not_found);
  for (const char* release : {"0.9.0", "0.9.1", "0.9.2", "0.6.0"}) install(release, "");
  ASSERT_TRUE(installation->leave_to_later());
  EXPECT_EQ(installation->choice(), Choice{.settled = "0.9.2"});
  ASSERT_TRUE(write_choice(scratch.path() / choice_file,
                           {.settled = "0.9.2", .trial = "0.9.1", .starts = 1}));
  ASSERT_TRUE(installation->leave_to_later());
  EXPECT_EQ(installation->choice().settled, "0.9.2");
  EXPECT_EQ(installation->choice().failed, "0.9.1");
}

TEST_F(InstallationTest, WhatTheRunningReleaseRefusesTooIsNoDifference) {
  install("0.9.1", "exit 2");
  install("0.9.2", "exit 2");
  EXPECT_TRUE(installation->check("0.9.2"));
}

TEST_F(InstallationTest, ARefusalIsOneLineWithoutTheLog) {
  install("0.9.3",
          "echo '2026-01-01T00:00:00.000Z error a.toml: bad'; echo 'a.toml: bad'; "
          "echo 'b.toml: bad'; exit 2");
  EXPECT_EQ(installation->check("0.9.3").error().message, "a.toml: bad; b.toml: bad (exit code 2)");
}

}  // namespace
}  // namespace mainstay::upgrade
