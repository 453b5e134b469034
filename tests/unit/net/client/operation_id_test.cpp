#include "runtime/net/client/operation_id.hpp"

#include <gmock/gmock.h>

namespace mainstay::client {
namespace {

TEST(OperationId, SortsByTimeAndDiffersWithinAMillisecond) {
  SeededRandom random{1};
  const auto at = [&random](int millis) {
    return new_operation_id("tool-", WallTime{Millis{millis}}, random);
  };
  EXPECT_THAT(at(255), testing::MatchesRegex("tool-0000000000ff[0-9a-f]{20}"));
  EXPECT_NE(at(1), at(1));
  for (int millis = 0; millis < 300; ++millis) EXPECT_LT(at(millis), at(millis + 1));
}

}  // namespace
}  // namespace mainstay::client
