#include "actors/service_host/access_check.hpp"

#include <thread>

#include <gmock/gmock.h>

#include "tests/unit/api/fake_backend.hpp"

namespace mainstay::service_host {
namespace {

using namespace std::chrono_literals;

class AccessCheckTest : public testing::Test {
 protected:
  // Calls the check once a second, as the host does, and returns its last result.
  placement::Access run(std::chrono::seconds time) {
    const auto test = [this] {
      ++tests;
      return result;
    };
    for (; time > 0s; time -= 1s) {
      clock.passed += 1s;
      if (check.is_due()) check.start(test, nullptr);
      check.result();
    }
    return check.result();
  }

  api::ManualClock clock;
  AccessCheck check{clock, nullptr};
  Result<void> result;
  int tests = 0;
};

TEST_F(AccessCheckTest, TheResultChangesOnlyWithTheOutcome) {
  const placement::Access first = run(1s);
  EXPECT_TRUE(first.has_passed());
  EXPECT_EQ(run(59s), first);
  EXPECT_EQ(tests, 4);
  result = fail(Errc::unavailable, "refused after 3 ms");
  const placement::Access failed = run(15s);
  EXPECT_EQ(failed.problem, "refused after 3 ms");
  result = fail(Errc::unavailable, "refused after 4 ms");
  EXPECT_EQ(run(60s), failed);
  result = {};
  EXPECT_TRUE(run(15s).has_passed());
}

TEST_F(AccessCheckTest, WorkWithoutATestHasNoResult) {
  result = fail(Errc::unsupported, "");
  EXPECT_EQ(run(60s), placement::Access{});
  EXPECT_EQ(tests, 1);
}

TEST_F(AccessCheckTest, AHangingTestFailsAndKeepsOneThread) {
  const auto threads = std::make_shared<std::atomic<std::size_t>>(0);
  AccessCheck threaded{clock, threads};
  std::promise<Result<void>> mount;
  threaded.start([answer = mount.get_future().share()] { return answer.get(); }, nullptr);
  EXPECT_EQ(threaded.result(), placement::Access{});
  clock.passed += 15s;
  EXPECT_THAT(threaded.result().problem, testing::HasSubstr("has not responded"));
  EXPECT_FALSE(threaded.is_due());
  EXPECT_EQ(*threads, 1U);
  mount.set_value({});
  while (*threads != 0) std::this_thread::yield();
  EXPECT_TRUE(threaded.result().has_passed());
}

}  // namespace
}  // namespace mainstay::service_host
