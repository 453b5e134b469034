#include "runtime/integration/mapping/dates.hpp"

#include <gtest/gtest.h>

#include "runtime/base/time_zone.hpp"

namespace mainstay::integration {
namespace {

struct Wanted {
  std::string pattern = {};
  std::string zone = {};  // The time zone for input that has no offset.
  std::string as = {};
  std::string as_zone = {};
};

std::string date(std::string_view text, const Wanted& wanted = {}) {
  const auto pattern = [](const std::string& from) {
    return from.empty() ? std::nullopt : std::optional{DatePattern::parse(from).value()};
  };
  const auto zone = [](const std::string& name) {
    return name.empty() ? nullptr : find_zone(name).value();
  };
  const DateForm form{pattern(wanted.pattern), zone(wanted.zone), pattern(wanted.as),
                      zone(wanted.as_zone)};
  if (const auto good = check_form(form); !good) return "form: " + good.error().message;
  const auto made = date_text(text, form);
  return made ? *made : "refused: " + made.error().message;
}

// Parses the text and returns only the date, without the time.
std::string day(std::string_view text, const std::string& pattern = "") {
  return date(text, {pattern, "", "%Y-%m-%d"});
}

TEST(Dates, AnOffsetThatFitsOData2AndDotNetNeedsAZone) {
  for (const char* offset : {"+0300", "-0300", "+0330", "+0600", "-0600", "+0630"})
    EXPECT_NE(date("/Date(0" + std::string{offset} + ")/").find("ambiguous"), std::string::npos);
  const char* both = "/Date(1740988800000+0300)/";
  EXPECT_EQ(date(both, {"", "+03:00"}), "2025-03-03T08:00:00.000Z");
  EXPECT_EQ(date(both, {"", "+05:00"}), "2025-03-03T03:00:00.000Z");
  EXPECT_TRUE(date(both, {"", "+01:00"}).starts_with("refused"));
  EXPECT_EQ(date("/Date(1740988800000-0330)/"), "2025-03-03T08:00:00.000Z");
  EXPECT_EQ(day("/Date(1740956400000+0100)/"), "2025-03-03") << "the sender's midnight";
}

TEST(Dates, EveryValueOfOData2) {
  EXPECT_EQ(date("/Date(1740988800250+0000)/"), "2025-03-03T08:00:00.250Z");
  EXPECT_EQ(date("\\/Date(0)\\/"), "1970-01-01T00:00:00.000Z");
  EXPECT_EQ(date("/Date(-1)/"), "1969-12-31T23:59:59.999Z");
  EXPECT_EQ(date("/Date(1740988800000+0060)/"), "2025-03-03T07:00:00.000Z") << "minutes";
  EXPECT_EQ(date("/Date(1740988800000+0100)/"), "2025-03-03T08:00:00.000Z") << "as .NET writes it";
  EXPECT_EQ(date("/Date(1740988800000)/", {"", "+08:00"}), "2025-03-03T00:00:00.000Z");
  for (const char* pattern : {"", "/Date(%Q)/"}) {
    EXPECT_EQ(day("/Date(253402214400000)/", pattern), "9999-12-31");
    EXPECT_EQ(day("/Date(-62135596800000)/", pattern), "0001-01-01");
    EXPECT_EQ(day("/Date(86400000+0000)/", pattern), "1970-01-02");
  }
  EXPECT_EQ(date("1969-12-31T23:59:59.5Z", {"", "", "/Date(%Q)/"}), "/Date(-500)/");
  for (const char* wrong : {"/Date()/", "/Date(1", "/Date(1+)/", "/Date(99999999999999999)/"})
    EXPECT_TRUE(date(wrong).starts_with("refused")) << wrong;
}

TEST(Dates, TheStandardForm) {
  EXPECT_EQ(date("2026-11-22T22:47:05Z"), "2026-11-22T22:47:05Z");
  EXPECT_EQ(date("2026-11-22 22:47:05.120+02:00"), "2026-11-22T20:47:05.120Z");
  EXPECT_EQ(date("2026-12-31T23:30:00-01:00"), "2027-01-01T00:30:00Z");
  EXPECT_EQ(date("2026-11-22T22:47:05", {"", "+01:00"}), "2026-11-22T21:47:05Z");
  EXPECT_EQ(
      date("2026-11-22T22:47:05"),
      "refused: '2026-11-22T22:47:05' has no UTC offset. Set \"zone\" or \"offset\" in the rule");
  EXPECT_EQ(day("2026-11-22"), "2026-11-22");
  EXPECT_EQ(day("2026-11-22T23:59:59-05:00"), "2026-11-22") << "the date as it is written";
}

TEST(Dates, Patterns) {
  EXPECT_EQ(day("20261122", "%Y%m%d"), "2026-11-22");
  EXPECT_EQ(day("261122", "%y%m%d"), "2026-11-22");
  EXPECT_EQ(day("690101", "%y%m%d"), "1969-01-01");
  EXPECT_EQ(date("1.2.2026 9:05", {"%d.%m.%Y %H:%M", "+02:00"}), "2026-02-01T07:05:00Z");
  EXPECT_EQ(day("22-Nov-2026", "%d-%b-%Y"), "2026-11-22");
  EXPECT_EQ(date("2026-11-22T10:00:00.5+0530", {"%Y-%m-%dT%H:%M:%S.%f%z"}),
            "2026-11-22T04:30:00.5Z");
  EXPECT_EQ(date("0", {"%s"}), "1970-01-01T00:00:00Z");
  EXPECT_EQ(date("1795388825", {"%s"}), "2026-11-22T23:07:05Z");
  EXPECT_EQ(date("1795388825007", {"%Q"}), "2026-11-22T23:07:05.007Z");
  EXPECT_EQ(day("%2026-11-22", "%%%Y-%m-%d"), "2026-11-22");
}

TEST(Dates, WhatIsNoDateIsRefused) {
  for (const char* text :
       {"", "2026-02-30T00:00:00Z", "2026-13-01T00:00:00Z", "2026-11-22T24:00:00Z",
        "2026-11-22T00:60:00Z", "2026-11-22T00:00:60Z", "2026-11-22T00:00:00.Z",
        "2026-11-22T00:00:00Zx", "2026-11-22T00:00:00+99:00", "22.11.2026",
        "2026-11-22T00:00:00.1234567890Z"})
    EXPECT_EQ(date(text).substr(0, 8), "refused:") << text;
  EXPECT_EQ(date("2026-11-22x", {"%Y-%m-%d", "Z"}).substr(0, 8), "refused:");
  EXPECT_EQ(date("2026-11", {"%Y-%m-%d", "Z"}).substr(0, 8), "refused:");
}

TEST(Dates, DigitsThatAreMissingAreNotGuessed) {
  EXPECT_EQ(date("2026122011505", {"%Y%m%d%H%M%S", "Z"}),
            "refused: '2026122011505' does not match the pattern '%Y%m%d%H%M%S'. The value is one "
            "digit too short. If it has lost a leading zero, pad it with the rule {\"$text\": …, "
            "\"width\": 14}");
  EXPECT_EQ(day("61122", "%y%m%d").substr(0, 8), "refused:") << "not 2 December 2061";
  EXPECT_EQ(day("2026112", "%Y%m%d").substr(0, 8), "refused:");
  EXPECT_EQ(date("20261220 115", {"%Y%m%d %H%M", "Z"}).substr(0, 8), "refused:") << "not 11:05";
  EXPECT_EQ(date("1.2.2026 9:05", {"%d.%m.%Y %H:%M", "Z"}), "2026-02-01T09:05:00Z")
      << "where something stands between them, one digit is clear";
}

TEST(Dates, NumbersThatCountFromElsewhereAreNotGuessed) {
  EXPECT_EQ(date("1795388825", {"%Q"}),
            "refused: '1795388825' does not match the pattern '%Q'. The value looks like Unix time "
            "in seconds. To read such values, use the pattern %s");
  EXPECT_EQ(day("46348", "%d.%m.%Y"),
            "refused: '46348' does not match the pattern '%d.%m.%Y'. The value looks like a "
            "spreadsheet date number. To read such values, use the pattern %E");
  EXPECT_EQ(day("46348", "%E"), "2026-11-22");
  EXPECT_EQ(date("46348.4375", {"%E", "Europe/Berlin"}), "2026-11-22T09:30:00Z");
  EXPECT_EQ(day("60", "%E").substr(0, 8), "refused:") << "29 February 1900 never was";
}

TEST(Dates, AsPeopleAndSpreadsheetsWriteThem) {
  EXPECT_EQ(day("22-NOV-26", "%d-%b-%y"), "2026-11-22");
  EXPECT_EQ(day(" 22.11.2026 ", "%d.%m.%Y"), "2026-11-22");
  EXPECT_EQ(date("11/22/2026, 2:05\u202fPM", {"%m/%d/%Y, %I:%M %p", "Z"}), "2026-11-22T14:05:00Z");
  EXPECT_EQ(date("11/22/2026 12:05 am", {"%m/%d/%Y %I:%M %p", "Z"}), "2026-11-22T00:05:00Z");
  EXPECT_EQ(date("11/22/2026 14:05 PM", {"%m/%d/%Y %I:%M %p", "Z"}).substr(0, 8), "refused:");
  EXPECT_EQ(day("２０２６年１１月２２日", "%Y年%m月%d日"), "2026-11-22");
  EXPECT_EQ(date("202611222400", {"%Y%m%d%H%M", "Z"}), "2026-11-23T00:00:00Z") << "the day's end";
  EXPECT_EQ(date("202611222401", {"%Y%m%d%H%M", "Z"}).substr(0, 8), "refused:");
  EXPECT_EQ(day("29.02.2026", "%d.%m.%Y").substr(0, 8), "refused:");
}

TEST(Dates, InTheTimeOfAPlace) {
  const Wanted berlin{"%Y%m%d%H%M%S", "Europe/Berlin"};
  EXPECT_EQ(date("20260701100000", berlin), "2026-07-01T08:00:00Z");
  EXPECT_EQ(date("20260115100000", berlin), "2026-01-15T09:00:00Z");
  EXPECT_EQ(date("20500701100000", berlin), "2050-07-01T08:00:00Z") << "the rule goes on";
  EXPECT_EQ(date("20261025023000", berlin), "2026-10-25T00:30:00Z")
      << "of the hour that comes twice the first";
  EXPECT_EQ(date("20260329023000", berlin), "2026-03-29T01:30:00Z")
      << "in the hour that is skipped the clocks go on from before";
  EXPECT_EQ(date("2026-07-01T10:00:00-05:00", {"", "Europe/Berlin"}), "2026-07-01T15:00:00Z")
      << "a text's own offset holds";
}

TEST(Dates, AsACounterpartWantsThem) {
  const auto in_berlin = [](const std::string& as) { return Wanted{"", "", as, "Europe/Berlin"}; };
  EXPECT_EQ(date("2026-07-01T22:30:00Z", in_berlin("%Y%m%d")), "20260702");
  EXPECT_EQ(date("2026-07-01T22:30:05.25Z", in_berlin("%d.%m.%y %H:%M:%S.%f %z")),
            "02.07.26 00:30:05.25 +02:00");
  EXPECT_EQ(date("2026-01-01T12:07:00Z", in_berlin("%d-%b-%Y %I:%M %p %%")),
            "01-Jan-2026 01:07 PM %");
  EXPECT_EQ(date("2026-07-01T22:30:00Z", in_berlin("%s %Q")), "1782945000 1782945000000");
  EXPECT_EQ(date("2026-07-01", in_berlin("%Y%m%d")), "20260701") << "a day is the same everywhere";
  EXPECT_EQ(date("2026-07-01T00:30:00+02:00", {"", "", "%Y%m%d%H%M"}), "202607010030")
      << "without a place as it is written";
  EXPECT_EQ(date("01.07.2026", {"%d.%m.%Y", "", "%Y%m%d"}), "20260701");
}

TEST(Dates, APatternThatCannotDoIsRefused) {
  EXPECT_FALSE(DatePattern::parse("%q"));
  EXPECT_FALSE(DatePattern::parse("%Y-%m-%d %"));
  EXPECT_FALSE(DatePattern::parse("%Y-%m-%d %I:%M"));
  EXPECT_EQ(date("x", {"%Y-%m", "Z"}).substr(0, 5), "form:");
  EXPECT_EQ(date("x", {"", "", "%E"}).substr(0, 5), "form:");
  EXPECT_EQ(date("x", {"%Y-%m-%d"}),
            "form: the pattern has no UTC offset (%z). Set \"zone\" to a time zone such as "
            "\"Europe/Berlin\", or set \"offset\"");
  EXPECT_FALSE(offset_of("2"));
  EXPECT_EQ(offset_of("-05:30").value(), std::chrono::minutes{-330});
}

}  // namespace
}  // namespace mainstay::integration
