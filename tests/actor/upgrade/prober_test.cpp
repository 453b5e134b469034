#include "actors/upgrade/prober.hpp"

#include <gtest/gtest.h>

#include "tests/unit/api/fake_backend.hpp"

namespace mainstay::upgrader {
namespace {

constexpr Millis length{1'000};

class ProberTest : public ::testing::Test {
 protected:
  // Runs the prober until its first complete measurement window ends, and returns that window.
  std::optional<upgrade::Window> measure() {
    for (int call = 0; call < 2; ++call) {
      EXPECT_FALSE(prober.probe(length, "0.5.1"));
      clock.passed += length;
    }
    return prober.probe(length, "0.5.1");
  }

  api::ManualClock clock;
  api::FakeBackend backend{clock};
  Prober prober{backend, clock, NodeId{1}};
};

TEST_F(ProberTest, TellsHowLongReadsAndWritesTake) {
  backend.on_barrier = [this] { clock.passed += Millis{4}; };
  backend.on_submit = [this] { clock.passed += Millis{7}; };
  const auto window = measure();
  ASSERT_TRUE(window);
  EXPECT_EQ(window->number, 1'700'000'001U);
  EXPECT_EQ(window->release, "0.5.1");
  EXPECT_EQ(window->read_us, 4'000U);
  EXPECT_EQ(window->write_us, 7'000U);
  EXPECT_GT(window->memory_kib, 0U);
}

TEST_F(ProberTest, WhatFailsCountsAsASecond) {
  backend.refusal = Error{Errc::busy, "planted"};
  const auto window = measure();
  ASSERT_TRUE(window);
  EXPECT_EQ(window->read_us, 1'000'000U);
  EXPECT_EQ(window->write_us, 1'000'000U);
}

TEST_F(ProberTest, WhatIsNotAnsweredYetCountsAsASecond) {
  backend.hold_barriers = true;
  const auto window = measure();
  ASSERT_TRUE(window);
  EXPECT_EQ(window->read_us, 1'000'000U);
  EXPECT_LT(window->write_us, 1'000U);
  backend.end_barriers();
}

}  // namespace
}  // namespace mainstay::upgrader
