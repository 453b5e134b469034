#include "runtime/tool/restore/restore_time.hpp"

#include <cstdlib>
#include <ctime>

#include <gtest/gtest.h>

#include "runtime/base/time_text.hpp"

namespace mainstay::tool {
namespace {

// Sets the local time zone to that of Berlin.
class RestoreTimeTest : public ::testing::Test {
 protected:
  RestoreTimeTest() { set_zone("CET-1CEST,M3.5.0,M10.5.0/3"); }
  ~RestoreTimeTest() override {
    ::unsetenv("TZ");
    ::tzset();
  }

  static void set_zone(const char* zone) {
    ::setenv("TZ", zone, 1);
    ::tzset();
  }
  static std::string parse(std::string_view text) {
    const auto time = parse_time(text);
    return time ? time_text(*time) : to_string(time.error());
  }
};

TEST_F(RestoreTimeTest, WithoutAZoneItIsTheMachines) {
  EXPECT_EQ(parse("2026-12-21 14:05"), "2026-12-21T13:05:00.000Z");
  EXPECT_EQ(parse("2026-06-21 14:05:07"), "2026-06-21T12:05:07.000Z");
  EXPECT_EQ(parse("2026-06-21T00:05:07.5"), "2026-06-20T22:05:07.500Z");
}

TEST_F(RestoreTimeTest, AZoneIsTakenAsItIs) {
  EXPECT_EQ(parse("2026-12-21T14:05:00Z"), "2026-12-21T14:05:00.000Z");
  EXPECT_EQ(parse("2026-12-21 14:05z"), "2026-12-21T14:05:00.000Z");
  EXPECT_EQ(parse("2026-12-21T14:05:00.123456789+01:30"), "2026-12-21T12:35:00.123Z");
  EXPECT_EQ(parse("2026-12-21 14:05 -0800"), "2026-12-21T22:05:00.000Z");
}

TEST_F(RestoreTimeTest, AnHourThatWasTwiceOrNeverIsRefused) {
  EXPECT_NE(parse("2026-10-25 02:30").find("is ambiguous"), std::string::npos);
  EXPECT_EQ(parse("2026-10-25 02:30+02:00"), "2026-10-25T00:30:00.000Z");
  EXPECT_EQ(parse("2026-10-25 03:00"), "2026-10-25T02:00:00.000Z");
  EXPECT_NE(parse("2026-03-29 02:30").find("does not exist"), std::string::npos);
  EXPECT_EQ(parse("2026-03-29 03:00"), "2026-03-29T01:00:00.000Z");
}

TEST_F(RestoreTimeTest, AnythingElseIsRefusedWithWhatIsAccepted) {
  for (const char* text :
       {"", "14:05", "2026-12-21", "2026-12-21 14", "21.12.2026 14:05", "2026-13-21 14:05",
        "2026-02-30 14:05", "2026-12-21 24:05", "2026-12-21 14:60", "2026-12-21 14:05:60",
        "2026-12-21 14:05 CET", "2026-12-21 14:05+25:00", "2026-12-21 14:05:00.", "yesterday",
        "1969-12-21 14:05", "2026-12-21 14:05Z.", "2026-12-21 14:05.30", "2026-12-21 14:05,5"})
    EXPECT_NE(parse(text).find("2036-05-04T14:05:00+01:00"), std::string::npos) << text;
}

}  // namespace
}  // namespace mainstay::tool
