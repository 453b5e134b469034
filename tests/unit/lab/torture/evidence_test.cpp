#include "runtime/lab/torture/evidence.hpp"

#include <gtest/gtest.h>

namespace mainstay::torture {
namespace {

TEST(TortureEvidenceTest, AFindingFailsItsCheckAlone) {
  Evidence evidence;
  evidence.expect("first", "rows");
  evidence.expect("second", "calls");
  evidence.count_examined("first", 3);
  evidence.wrong("second", "it was 5");
  const auto checks = evidence.checks();
  ASSERT_EQ(checks.size(), 2U);
  EXPECT_TRUE(checks[0].passed());
  EXPECT_EQ(checks[0].examined, 3U);
  EXPECT_FALSE(checks[1].passed());
  EXPECT_EQ(checks[1].findings, std::vector<std::string>{"it was 5"});
}

TEST(TortureEvidenceTest, FindingsAreCountedAndTheFirstOnesTold) {
  Evidence evidence;
  evidence.expect("one", "rows");
  for (int i = 0; i < 1000; ++i) evidence.wrong("one", std::to_string(i));
  EXPECT_EQ(evidence.checks()[0].wrong, 1000U);
  EXPECT_EQ(evidence.checks()[0].findings.size(), findings_kept_max);
}

TEST(TortureEvidenceTest, ACheckThatLookedAtNothingPassesOnlyWhenThereWasNothing) {
  Evidence evidence;
  evidence.expect("one", "images");
  EXPECT_EQ(evidence.checks()[0].verdict(), "NONE");
  EXPECT_FALSE(evidence.checks()[0].passed());
  evidence.waive("one");
  EXPECT_EQ(evidence.checks()[0].verdict(), "NONE");
  EXPECT_TRUE(evidence.checks()[0].passed());
  evidence.wrong("one", "it was 5");
  EXPECT_EQ(evidence.checks()[0].verdict(), "FAIL");
  EXPECT_FALSE(evidence.checks()[0].passed());
}

}  // namespace
}  // namespace mainstay::torture
