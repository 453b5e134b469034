#include "actors/backup/schedule.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "runtime/base/time_text.hpp"

namespace mainstay::services {
namespace {

using ::testing::HasSubstr;

Schedule schedule(const char* text, const char* zone = "Europe/Berlin") {
  return Schedule::parse(text, find_zone(zone).value()).value();
}
WallTime at(const char* text) {
  return time_of(text).value();
}
std::string next(const Schedule& schedule, const char* after) {
  return time_text(schedule.next(at(after)));
}

TEST(ScheduleTest, ByTheClocksOfAPlace) {
  EXPECT_EQ(next(schedule("02:00"), "2026-01-10T00:59:59.000Z"), "2026-01-10T01:00:00.000Z");
  EXPECT_EQ(next(schedule("02:00"), "2026-01-10T01:00:00.000Z"), "2026-01-11T01:00:00.000Z");
  EXPECT_EQ(next(schedule("02:00"), "2026-07-10T12:00:00.000Z"), "2026-07-11T00:00:00.000Z");
  EXPECT_EQ(next(schedule("Monday 02:00"), "2026-01-10T12:00:00.000Z"), "2026-01-12T01:00:00.000Z");
  EXPECT_EQ(next(schedule("Monday 02:00"), "2026-01-12T01:00:00.000Z"), "2026-01-19T01:00:00.000Z");
  EXPECT_EQ(next(schedule("00:30", "Pacific/Kiritimati"), "2026-01-10T10:00:00.000Z"),
            "2026-01-10T10:30:00.000Z")
      << "it is the 11th there";
  EXPECT_EQ(next(schedule("6h"), "2026-01-10T12:34:56.000Z"), "2026-01-10T18:34:56.000Z");
}

TEST(ScheduleTest, OnceADayWhenSummerTimeBeginsAndEnds) {
  // The local time 02:30 does not exist on March 29, and occurs twice on October 25.
  EXPECT_EQ(next(schedule("02:30"), "2026-03-28T12:00:00.000Z"), "2026-03-29T01:30:00.000Z");
  EXPECT_EQ(next(schedule("02:30"), "2026-03-29T01:30:00.000Z"), "2026-03-30T00:30:00.000Z");
  EXPECT_EQ(next(schedule("02:30"), "2026-10-24T12:00:00.000Z"), "2026-10-25T00:30:00.000Z");
  EXPECT_EQ(next(schedule("02:30"), "2026-10-25T00:30:00.000Z"), "2026-10-26T01:30:00.000Z");
}

TEST(ScheduleTest, WhatIsNoneIsRefused) {
  const auto zone = find_zone("Z").value();
  for (const char* text :
       {"", "monday 02:00", "Monday", "Monday 6h", "Monday  02:00", "24:00", "2:00", "02:60",
        "02:00:00", "02:00 Monday", "+2:00", "0s", "59s", "9000h", "6", "never "}) {
    const auto parsed = Schedule::parse(text, zone);
    ASSERT_FALSE(parsed) << text;
    EXPECT_THAT(parsed.error().message, HasSubstr("\"Monday 02:00\"")) << text;
  }
}

TEST(DueTest, WhatWasMissedIsMadeUpForOnce) {
  Due due{schedule("02:00", "Z"), at("2026-01-10T02:00:01.000Z")};
  EXPECT_FALSE(due.is_due(at("2026-01-11T01:59:59.000Z")));
  const WallTime late = at("2026-01-20T17:00:00.000Z");
  EXPECT_TRUE(due.is_due(late));
  EXPECT_TRUE(due.is_due(late)) << "until it is done";
  due.done(late);
  EXPECT_FALSE(due.is_due(late));
  EXPECT_EQ(due.next(late), at("2026-01-21T02:00:00.000Z"));
}

TEST(DueTest, AClockThatJumpsHoldsNothingUp) {
  Due due{schedule("02:00", "Z"), at("2026-01-10T02:00:01.000Z")};
  due.done(at("2036-01-01T00:00:00.000Z"));
  const WallTime now = at("2026-01-10T12:00:00.000Z");
  EXPECT_FALSE(due.is_due(now));
  EXPECT_EQ(due.next(now), at("2026-01-11T02:00:00.000Z"));
  // The clock is set back slightly just after the scheduled time. The backup must not become due
  // again.
  due.done(at("2026-01-11T02:00:00.100Z"));
  EXPECT_FALSE(due.is_due(at("2026-01-11T01:59:59.900Z")));
  EXPECT_FALSE(due.is_due(at("2026-01-11T02:00:01.000Z")));
}

TEST(DueTest, ASetFromTheFutureIsToldAgainAndAgain) {
  Due due{schedule("6h"), WallTime{}};
  WallTime now = at("2026-01-10T12:00:00.000Z");
  for (int hour = 0; hour < 6; ++hour, now += std::chrono::hours{1}) {
    due.done(at("2036-01-01T00:00:00.000Z"));
    EXPECT_FALSE(due.is_due(now));
  }
  EXPECT_TRUE(due.is_due(now));
}

TEST(DueTest, WithoutALastTimeItBeginsAtTheFirstCheck) {
  Due due{schedule("6h"), WallTime{}};
  EXPECT_FALSE(due.is_due(at("2026-01-10T12:00:00.000Z")));
  EXPECT_TRUE(due.is_due(at("2026-01-10T18:00:00.000Z")));
}

}  // namespace
}  // namespace mainstay::services
