#include "runtime/record/schema/pattern.hpp"

#include <gtest/gtest.h>

#include "runtime/record/schema/schema_cost.hpp"

namespace mainstay::record {
namespace {

std::size_t steps(const char* pattern, std::size_t bytes) {
  const auto compiled = Pattern::compile(pattern);
  EXPECT_TRUE(compiled) << pattern;
  return compiled ? compiled->steps(bytes) : 0;
}

// One step stands for about 10 ns. The estimate must not be lower than the measured run time, which
// is given next to each case.
TEST(Pattern, StepsAreABoundOfTheTimeThatRe2Takes) {
  EXPECT_GE(steps("[a-z]{1,500}[0-9]", 1'000'000), 1'000'000'000u);   // 11.7 s
  EXPECT_GE(steps("a.{900}0", 1'000'000), 980'000'000u);              // 9.8 s
  EXPECT_GE(steps("(a|b)*a(a|b){12}c", 1'000'000), 25'000'000u);      // 0.25 s
  EXPECT_GE(steps(R"([\p{L}]{1,5} [0-9])", 1'000'000), 59'000'000u);  // 0.2 to 1.2 s
}

TEST(Pattern, CommonPatternsMayMeetTheLargestValue) {
  for (const char* pattern :
       {"^[A-Z]{2}[0-9]{6}$", R"(^\S+@\S+\.\S+$)", "^[A-Za-z0-9+/]*={0,2}$", "^.{1,255}$",
        R"(^[\s\S]{0,1000}$)", R"(^[\p{L}\p{N} ]*$)", "(a|aa)*b{2}", "^(a+)+$"})
    EXPECT_LE(steps(pattern, limits::record_value_bytes_max), schema_steps_max) << pattern;
}

TEST(Pattern, TheDeepestGroupsThatFitInASchemaDoNotOverflowTheStack) {
  const std::size_t depth = limits::schema_bytes_max / 2;
  const auto compiled =
      Pattern::compile(std::string(depth, '(') + "[aA]" + std::string(depth, ')'));
  ASSERT_TRUE(compiled);
  EXPECT_TRUE(compiled->matches("A"));
}

TEST(Pattern, WhatRe2DoesNotTakeIsRefusedInItsWords) {
  const auto refused = Pattern::compile("a(?=b)");
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, Errc::invalid_argument);
  EXPECT_NE(refused.error().message.find("(?="), std::string::npos);
}

}  // namespace
}  // namespace mainstay::record
