#include "actors/services/service_levels.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/actor/backup/service_fixture.hpp"

namespace mainstay::services {
namespace {

namespace levels = cluster::service_levels;
using std::chrono::seconds;

// Adds the constructor that the fixture expects. The fixture passes an Outside to every service,
// but only the backup services need it.
class Noting : public ServiceLevels {
 public:
  Noting(service::Self& self, const Outside& /*outside*/) : ServiceLevels{self} {}
};

class ServiceLevelsTest : public ServiceTest {
 protected:
  ServiceLevelsTest() { start(); }

  void start() { actor = run_service<Noting>(levels::kind, "levels", {}); }
  std::vector<levels::Span> noted() {
    std::vector<levels::Span> spans;
    record::scan_rows(*cluster.view().value(), levels::spans, "",
                      [&spans](std::string_view, const json::Value& row) {
                        spans.push_back(levels::span_of(row).value());
                        return true;
                      });
    return spans;
  }
  // Checks that exactly two spans were recorded, and that the gap between them is within these
  // bounds.
  void expect_gap(seconds least, seconds most) {
    const auto spans = noted();
    ASSERT_EQ(spans.size(), 2U);
    EXPECT_GE(spans[1].from - spans[0].until, least);
    EXPECT_LE(spans[1].from - spans[0].until, most);
  }

  caf::actor actor;
};

TEST_F(ServiceLevelsTest, OneRecordGrowsWhileAnswersCome) {
  pass(seconds{50});
  const auto before = cluster.revision();
  pass(seconds{180});
  ASSERT_EQ(noted().size(), 1U);
  EXPECT_GE(clock.wall() - noted()[0].until, seconds{0});
  EXPECT_LE(clock.wall() - noted()[0].until, levels::settled_after);
  EXPECT_LE(cluster.revision(), before + 6);
}

TEST_F(ServiceLevelsTest, ReadsThatAreNotAnsweredAreAGap) {
  pass(seconds{90});
  cluster.is_slow = true;
  pass(seconds{10});
  cluster.is_slow = false;
  cluster.answer();
  pass(seconds{5});
  expect_gap(seconds{9}, seconds{12});
}

TEST_F(ServiceLevelsTest, WritesThatAreRefusedAreAGapThoughReadsAreAnswered) {
  pass(seconds{5});
  cluster.is_full = true;
  pass(seconds{120});
  cluster.is_full = false;
  pass(seconds{5});
  expect_gap(seconds{90}, seconds{121});
}

TEST_F(ServiceLevelsTest, WhatWasServedBeforeANodeWasKilledIsKnownToTheSecond) {
  pass(seconds{95});
  stop(actor);
  clock.passed += seconds{20};
  start();
  pass(seconds{5});
  expect_gap(seconds{20}, seconds{22});
}

TEST_F(ServiceLevelsTest, AClockThatIsSetBackBeginsAnotherSpan) {
  pass(seconds{95});
  clock.passed -= seconds{30};
  pass(seconds{5});
  ASSERT_EQ(noted().size(), 2U);
  for (const levels::Span& span : noted()) EXPECT_GE(span.length(), seconds{0});
}

TEST(ServiceLevelsSettingsTest, ThereAreNone) {
  EXPECT_TRUE(ServiceLevels::check(json::Value::object()));
  EXPECT_THAT(ServiceLevels::check(json::parse(R"({"every":"1s"})").value()).error().message,
              ::testing::HasSubstr("every"));
}

}  // namespace
}  // namespace mainstay::services
