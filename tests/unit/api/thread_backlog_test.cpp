#include "runtime/api/thread_backlog.hpp"

#include <gtest/gtest.h>

namespace mainstay::api {
namespace {

TEST(ThreadBacklogTest, RejectsOnlyWhileRequestsKeepWaiting) {
  ThreadBacklog backlog;
  const auto is_excess = [&backlog](int queued, int now) {
    return backlog.is_excess(MonotonicTime{Millis{queued}}, MonotonicTime{Millis{now}});
  };
  EXPECT_FALSE(is_excess(1000, 4000)) << "a stall";
  EXPECT_FALSE(is_excess(1000, 6000)) << "the rest of the same burst";
  for (int at = 10'000; at < 13'000; at += 200) EXPECT_EQ(is_excess(at, at + 200), at > 11'200);
  EXPECT_FALSE(is_excess(13'000, 13'050));
  EXPECT_FALSE(is_excess(15'000, 15'200));
}

}  // namespace
}  // namespace mainstay::api
