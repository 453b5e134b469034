#include "runtime/base/metrics/ledger.hpp"

#include <gtest/gtest.h>

#include "tests/harness/at.hpp"

namespace mainstay::metrics {
namespace {

TEST(LedgerTest, SharesOnlyServedRequestsWithinASecond) {
  Ledger ledger;
  EXPECT_EQ(ledger.share_in_time(), 1.0);
  ledger.answered(Millis{1000}, true);
  ledger.answered(Millis{1001}, true);
  ledger.answered(Millis{5}, false);
  ledger.answered(Millis{5}, true);
  EXPECT_EQ(ledger.share_in_time(), 0.5);
}

TEST(LedgerTest, AGapNeedsSomebodyWaiting) {
  Ledger ledger;
  ledger.acknowledged(at(100), at(90));
  EXPECT_EQ(ledger.longest_gap(), Millis{10});
  // No write was waiting during these ten seconds, so they do not count as a gap.
  ledger.acknowledged(at(10'105), at(10'100));
  EXPECT_EQ(ledger.longest_gap(), Millis{10});
  // A write waited from 10'110 ms until it was acknowledged at 10'400 ms.
  ledger.acknowledged(at(10'400), at(10'110));
  EXPECT_EQ(ledger.longest_gap(), Millis{290});
  // This write waited long too, but the gap only counts from the previous acknowledgement.
  ledger.acknowledged(at(10'420), at(10'110));
  EXPECT_EQ(ledger.last_gap(), Millis{20});
  EXPECT_EQ(ledger.longest_gap(), Millis{290});
}

}  // namespace
}  // namespace mainstay::metrics
