#include "runtime/backup/places/watched_place.hpp"

#include "tests/actor/backup/memory_place.hpp"
#include "tests/unit/backup/backup_fixture.hpp"

namespace mainstay::backup {
namespace {

TEST(CallWatchTest, OnlyTheTimeWithinOneCallCounts) {
  services::Repository repository;
  CallWatch watch;
  const auto place = watch.wrapper()(std::make_unique<services::MemoryPlace>(repository));
  MonotonicTime now{};
  for (int call = 0; call < 2; ++call) {
    Millis waited{};
    repository.during_call = [&] {
      EXPECT_EQ(watch.waiting(now), Millis{});
      waited = watch.waiting(now += Millis{700});
    };
    ASSERT_TRUE(place->list(""));
    EXPECT_EQ(waited, Millis{700});
  }
  EXPECT_EQ(watch.waiting(now + Millis{9'000}), Millis{});
}

}  // namespace
}  // namespace mainstay::backup
