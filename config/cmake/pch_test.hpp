// The precompiled header for tests, which extends pch.hpp.
#pragma once

#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#ifdef __clang__
namespace mainstay::precompiled {

// Nothing calls this function. It makes clang instantiate the common gtest templates once, in the
// precompiled header.
inline void use_matchers(const std::string& text, const std::vector<std::string>& list) {
  EXPECT_EQ(text, list.front());
  EXPECT_EQ(list.size(), 1U);
  EXPECT_EQ(list, std::vector<std::string>{});
  EXPECT_THAT(text, testing::Not(testing::HasSubstr("")));
  EXPECT_THAT(text, testing::StartsWith(""));
  EXPECT_THAT(list, testing::IsEmpty());
  EXPECT_THAT(list, testing::ElementsAre("", ""));
}

}  // namespace mainstay::precompiled
#endif
