#include "runtime/cluster/placement/epoch.hpp"

#include <gtest/gtest.h>

namespace mainstay::placement {
namespace {

TEST(EpochTest, ItIsOverWhenItsOwnCheckFailsAndNoOther) {
  record::Command command;
  command.checks.push_back({"orders", "A", {}});
  command.checks.push_back(check_of(services, "low-stock", 7));
  EXPECT_EQ(command.checks[1].collection, "hub-services");
  EXPECT_EQ(command.checks[1].key, "low-stock");
  record::Outcome outcome;
  EXPECT_FALSE(is_over(services, outcome, command));
  outcome.refused = Errc::precondition_failed;
  outcome.part = record::Part::check;
  EXPECT_FALSE(is_over(services, outcome, command)) << "another condition of the command";
  outcome.position = 1;
  EXPECT_TRUE(is_over(services, outcome, command));
  EXPECT_FALSE(is_over(adapters, outcome, command));
}

}  // namespace
}  // namespace mainstay::placement
