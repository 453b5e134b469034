#include "runtime/net/client/leader_route.hpp"

#include <gtest/gtest.h>

namespace mainstay::client {
namespace {

class LeaderRouteTest : public testing::Test {
 protected:
  LeaderRoute route_{3};
  MonotonicTime now_{Millis{1}};
};

TEST_F(LeaderRouteTest, TriesUnidentifiedEndpointsUntilItFindsTheLeader) {
  EXPECT_FALSE(route_.pick(0, now_));
  route_.identified(0, "7", "9");
  EXPECT_EQ(route_.pick(0, now_), 1U);
  route_.identified(1, "8", "9");
  EXPECT_EQ(route_.pick(0, now_), 2U);
  EXPECT_FALSE(route_.pick(0, now_)) << "one write at a time tries it";
  route_.identified(2, "9", "9");
  EXPECT_EQ(route_.pick(0, now_), 2U);
  route_.identified(2, "9", "7");
  EXPECT_FALSE(route_.pick(0, now_)) << "the usual endpoint leads";
}

TEST_F(LeaderRouteTest, StaysAtTheUsualEndpointIfNoneIsTheLeader) {
  route_.identified(0, "1", "5");
  route_.identified(1, "2", "5");
  route_.anonymous(2, now_);
  EXPECT_FALSE(route_.pick(0, now_));
}

TEST_F(LeaderRouteTest, AvoidsAFailingLeaderLongerEachTime) {
  route_.identified(1, "2", "2");
  for (const Millis avoided : {Millis{1000}, Millis{2000}, Millis{4000}}) {
    route_.failed(1, now_);
    EXPECT_FALSE(route_.pick(0, now_ + avoided - Millis{1}));
    now_ += avoided;
    EXPECT_EQ(route_.pick(0, now_), 1U);
  }
}

}  // namespace
}  // namespace mainstay::client
