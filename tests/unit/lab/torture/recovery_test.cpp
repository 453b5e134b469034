#include "runtime/lab/torture/recovery.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "runtime/lab/torture/courier.hpp"

namespace mainstay::torture {
namespace {

json::Value leader_at(int index, std::string_view follower = R"({"takes_part":true})") {
  return object_in(fmt::format(
      R"({{"role":"leader","term":2,"commit":{0},"applied":{0},"members":[{{"takes_part":true}},{1}]}})",
      index, follower));
}

json::Value follower_at(int index, int term = 2) {
  return object_in(fmt::format(
      R"({{"role":"follower","term":{1},"commit":{0},"applied":{0},"members":[]}})", index, term));
}

TEST(Recovery, WaitsForANodeThatNobodyKnowsToBeBehind) {
  Recovery recovery;
  EXPECT_FALSE(recovery.is_complete({leader_at(900), follower_at(100)}));
  EXPECT_FALSE(recovery.is_complete({leader_at(950), follower_at(899)}));
  EXPECT_TRUE(recovery.is_complete({leader_at(960), follower_at(955)}));
}

TEST(Recovery, WaitsForTheEntriesAfterASnapshot) {
  Recovery recovery;
  EXPECT_FALSE(recovery.is_complete({leader_at(900), follower_at(100)}));
  EXPECT_FALSE(
      recovery.is_complete({leader_at(2000, R"({"takes_part":false})"), follower_at(1000)}));
  EXPECT_FALSE(recovery.is_complete({leader_at(2100), follower_at(2000)}));
  EXPECT_TRUE(recovery.is_complete({leader_at(2110), follower_at(2100)}));
}

TEST(Recovery, NeedsACurrentLeaderAndEveryResponse) {
  EXPECT_FALSE(Recovery{}.is_complete({follower_at(9), follower_at(9)}));
  EXPECT_FALSE(Recovery{}.is_complete({leader_at(9), follower_at(9, 3)}));
  EXPECT_FALSE(Recovery{}.is_complete({json::Value{}, leader_at(9)}));
}

}  // namespace
}  // namespace mainstay::torture
