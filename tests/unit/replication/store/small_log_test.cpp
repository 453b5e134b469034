#include "tests/unit/replication/store/store_fixture.hpp"

namespace mainstay::store {
namespace {

using SmallLogTest = StoreTest;

// Each round fills the log up to the limit that a follower allows, and then compacts it up to a
// random entry.
TEST_F(SmallLogTest, BurstsOfAllSizesLeaveHalfOfTheMapUnused) {
  constexpr std::uint64_t smallest_setting = 64 * limits::mib;
  options_.log_map_bytes = 8 * smallest_setting;  // The daemon uses the same ratio.
  options_.journal_bytes = limits::journal_bytes;
  formed();
  const auto append = [this](std::size_t bytes) {
    return write(appends({opaque(log().last_index() + 1, 1, std::string(bytes, 'x'))}));
  };
  for (int burst = 0; burst < 24; ++burst) {
    const std::size_t bytes_max = limits::batch_bytes_max >> (2 * random_.between(0, 4));
    while (log().usage().used_bytes < smallest_setting / 16 * 11)
      ASSERT_TRUE(append(random_.between(bytes_max / 2, bytes_max))) << "burst " << burst;
    for (int i = 0; i < 100; ++i) ASSERT_TRUE(append(300));
    const consensus::Index to = random_.between(log().first_index(), log().last_index());
    while (log().first_index() <= to) ASSERT_TRUE(log().compact(to));
  }
  EXPECT_LT(log().usage().file_bytes, options_.log_map_bytes / 2);
}

}  // namespace
}  // namespace mainstay::store
