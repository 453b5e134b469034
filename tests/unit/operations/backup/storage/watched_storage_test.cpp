#include "runtime/operations/backup/storage/watched_storage.hpp"

#include "tests/actor/backup/memory_storage.hpp"
#include "tests/unit/operations/backup/backup_fixture.hpp"

namespace mainstay::backup {
namespace {

TEST(CallWatchTest, OnlyTheTimeWithinOneCallCounts) {
  services::Repository repository;
  CallWatch watch;
  const auto storage = watch.wrapper()(std::make_unique<services::MemoryStorage>(repository));
  MonotonicTime now{};
  for (int call = 0; call < 2; ++call) {
    Millis waited{};
    repository.during_call = [&] {
      EXPECT_EQ(watch.waiting(now), Millis{});
      waited = watch.waiting(now += Millis{700});
    };
    ASSERT_TRUE(storage->list(""));
    EXPECT_EQ(waited, Millis{700});
  }
  EXPECT_EQ(watch.waiting(now + Millis{9'000}), Millis{});
}

}  // namespace
}  // namespace mainstay::backup
