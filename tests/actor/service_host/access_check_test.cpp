#include "actors/service_host/access_check.hpp"

#include <filesystem>
#include <fstream>
#include <thread>

#include <gmock/gmock.h>
#include <unistd.h>

#include "tests/unit/api/fake_backend.hpp"

namespace mainstay::service_host {
namespace {

using namespace std::chrono_literals;

class AccessCheckTest : public testing::Test {
 protected:
  ~AccessCheckTest() override { std::filesystem::remove(password); }

  // Calls the check once a second, as the host does, and returns its last result.
  placement::Access run(std::chrono::seconds time) {
    const auto test = [this] {
      ++tests;
      return result;
    };
    const auto settings = json::Value::object({{"password_file", json::Value::string(password)}});
    for (; time > 0s; time -= 1s) {
      clock.passed += 1s;
      if (check.is_due()) check.start({test, settings}, nullptr);
      check.result();
    }
    return check.result();
  }

  const std::string password = testing::TempDir() + "access-" + std::to_string(::getpid());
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

TEST_F(AccessCheckTest, ARejectedLoginIsRepeatedAfterAnHourOrWithAnotherPassword) {
  result = fail(Errc::unauthorized, "wrong password");
  EXPECT_TRUE(run(59min).has_failed());
  EXPECT_EQ(tests, 1);
  run(2min);
  EXPECT_EQ(tests, 2);
  std::ofstream{password} << "right";
  result = {};
  EXPECT_TRUE(run(15s).has_passed());
}

TEST_F(AccessCheckTest, ARejectedLoginIsRepeatedOnceWhenAnotherNodeBeginsToPass) {
  result = fail(Errc::unauthorized, "the account is locked");
  check.note_latest_pass(WallTime{1h});
  run(1min);
  check.note_latest_pass(WallTime{1h});
  run(1min);
  EXPECT_EQ(tests, 1);
  check.note_latest_pass(WallTime{2h});
  run(1min);
  EXPECT_EQ(tests, 2);
  result = {};
  check.note_latest_pass(WallTime{3h});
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
  threaded.start({[answer = mount.get_future().share()] { return answer.get(); }}, nullptr);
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
