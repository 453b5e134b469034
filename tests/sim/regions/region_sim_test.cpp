// Runs a small number of region simulator seeds, as a check for every change. Use
// mainstay-region-sim to run more.
#include <sstream>

#include <gtest/gtest.h>

#include "runtime/base/log.hpp"
#include "tests/harness/effort.hpp"
#include "tests/sim/regions/run.hpp"

namespace mainstay::sim::regions {
namespace {

TEST(Regions, KeepPromises) {
  start_logging({LogLevel::error, false});
  const std::uint64_t seeds = harness::effort(1'000);
  Tally total;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    const RunResult result = run_seed(seed);
    ASSERT_FALSE(result.failure) << "replay: mainstay-region-sim --replay " << seed << "\nseed "
                                 << seed << ": " << result.failure.value_or("");
    for (const auto& [event, count] : result.tally) total[event] += count;
  }
  // A simulation in which nothing happens proves nothing.
  for (const char* event : {"conflicts", "declarations", "effects", "hand-overs", "joins",
                            "retries", "reversals", "stops", "writes to homes"})
    EXPECT_GT(total[event], seeds / 2) << event;
  // The rarest of these happen about 8 times in 1,000 seeds, so a shorter run may miss them.
  for (const char* event :
       {"broken bounds", "clock steps", "contested homes", "doubts ended", "effects found",
        "plain restores", "removals after an unseen take-over", "resumed leases",
        "returns with unsent writes", "runs with an automatic take-over", "settled conflicts",
        "take-overs", "ties", "quick take-overs", "calls delayed to their limit"})
    EXPECT_GE(total[event], 3 * seeds / 1'000) << event;
}

// Each seed reaches a rare case. In seeds 5882 and 8327, the peer hands over while it is unaware of
// a take-over. In seed 19793, a clock steps back between a lease renewal at the arbiter and the
// first page of changes. In seed 3447, two primaries use the same operation key. In seed 1301, the
// returning region's operation replaces a queued one.
TEST(Regions, KeepPromisesInRareCases) {
  start_logging({LogLevel::error, false});
  for (const std::uint64_t seed : {1'301U, 3'447U, 5'882U, 8'327U, 8'862U, 12'519U, 19'793U})
    EXPECT_EQ(run_seed(seed).failure.value_or(""), "") << "seed " << seed;
}

TEST(Regions, SameSeedSameTranscript) {
  start_logging({LogLevel::error, false});
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    std::ostringstream first;
    std::ostringstream second;
    run_seed(seed, {.transcript = &first});
    run_seed(seed, {.transcript = &second});
    EXPECT_GT(first.str().size(), 10'000U);
    EXPECT_TRUE(first.str() == second.str()) << "seed " << seed;
  }
}

}  // namespace
}  // namespace mainstay::sim::regions
