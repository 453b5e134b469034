#include "runtime/operations/upgrade/releases.hpp"

#include <gtest/gtest.h>

namespace mainstay::upgrade {
namespace {

const std::vector<std::string> both{"0.5.1", "0.5.2"};
const std::string boot = "1";

Choice on_trial() {
  Choice choice{.settled = "0.5.1"};
  begin_trial(choice, "0.5.2", 7);
  return choice;
}

TEST(Releases, AreOrderedByTheirNumbers) {
  EXPECT_TRUE(is_older("0.5.9", "0.5.10"));
  EXPECT_TRUE(is_older("0.9.0", "1.0"));
  EXPECT_FALSE(is_older("0.5.1", "0.5.1"));
  EXPECT_FALSE(is_older("0.10.0", "0.9.9"));
  EXPECT_TRUE(is_older("0.5.2-rc1", "0.5.10"));
}

TEST(Releases, ThisOneKnowsWhichVersionsThoseBeforeItKnow) {
  EXPECT_EQ(version_known_by("0.5.0"), 1U);
  EXPECT_EQ(version_known_by("0.5.1"), 2U);
  EXPECT_EQ(version_known_by("0.7.0"), 4U);
  EXPECT_EQ(version_known_by("0.8.0"), 5U);
  EXPECT_EQ(version_known_by("0.9.0"), 5U);
  EXPECT_EQ(version_known_by("0.10.0"), 6U);
  EXPECT_EQ(version_known_by("99.0.0"), record::newest_version());
}

TEST(Releases, TheNewestStartsWhereNothingWasChosen) {
  Choice none;
  EXPECT_EQ(next_start(none, both, boot), "0.5.2");
  Choice gone{.settled = "0.4.0"};
  EXPECT_EQ(next_start(gone, both, boot), "0.5.2");
  Choice settled{.settled = "0.5.1"};
  EXPECT_EQ(next_start(settled, both, boot), "0.5.1");
}

TEST(Releases, ATrialMustBeReadyAtItsFirstStart) {
  Choice choice = on_trial();
  EXPECT_EQ(next_start(choice, both, boot), "0.5.2");
  EXPECT_EQ(next_start(choice, both, boot), "0.5.1");
  EXPECT_EQ(choice.failed, "0.5.2");
  EXPECT_EQ(choice.why, "the release stopped or did not become ready in time");
  EXPECT_EQ(choice.recompute, 7U) << "it may have applied something";
  EXPECT_EQ(next_start(choice, both, boot), "0.5.1");
}

TEST(Releases, ATrialThatEndsByItselfAgainAndAgainGoesBack) {
  Choice choice = on_trial();
  EXPECT_EQ(next_start(choice, both, boot), "0.5.2");
  choice.ready = true;
  for (std::uint64_t ends = 1; ends <= trial_ends_max; ++ends)
    EXPECT_EQ(next_start(choice, both, boot), "0.5.2");
  EXPECT_EQ(next_start(choice, both, boot), "0.5.1");
  EXPECT_EQ(choice.why, "the release stopped unexpectedly several times");
}

TEST(Releases, APowerCutIsNoFaultOfATrial) {
  Choice choice = on_trial();
  EXPECT_EQ(next_start(choice, both, boot), "0.5.2");
  EXPECT_EQ(next_start(choice, both, "2"), "0.5.2");
  EXPECT_EQ(choice.starts, 1U);
}

TEST(Releases, ATrialThatIsNotInstalledGoesBack) {
  Choice choice = on_trial();
  EXPECT_EQ(next_start(choice, {"0.5.1"}, boot), "0.5.1");
  EXPECT_EQ(choice.why, "the release is not installed on this host");
}

TEST(Releases, AChoiceIsReadAsItWasWritten) {
  Choice choice = on_trial();
  EXPECT_EQ(choice_of(to_value(choice)), choice);
  take_back(choice, "why");
  EXPECT_EQ(choice_of(to_value(choice)), choice);
  EXPECT_EQ(choice_of(json::Value{}), Choice{});
}

}  // namespace
}  // namespace mainstay::upgrade
