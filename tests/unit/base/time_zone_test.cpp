#include "runtime/base/time_zone.hpp"

#include <gtest/gtest.h>

namespace mainstay {
namespace {

using namespace std::chrono_literals;
using std::chrono::local_days;
using std::chrono::sys_days;

TEST(Zones, KnowWhatClocksShow) {
  const ZonePtr berlin = find_zone("Europe/Berlin").value();
  constexpr auto summer = std::chrono::year{2026} / 7 / 1, winter = std::chrono::year{2026} / 1 / 1;
  EXPECT_EQ(berlin->offset_at(sys_days{summer}), 2h);
  EXPECT_EQ(berlin->offset_at(sys_days{winter}), 1h);
  EXPECT_EQ(berlin->moment_of(local_days{summer} + 12h), sys_days{summer} + 10h);
  EXPECT_EQ(berlin->moment_of(local_days{winter} + 12h), sys_days{winter} + 11h);
}

TEST(Zones, OrAnOffsetForGood) {
  constexpr auto day = std::chrono::year{2026} / 7 / 1;
  EXPECT_EQ(find_zone("-05:30").value()->offset_at(sys_days{day}), -(5h + 30min));
  EXPECT_EQ(find_zone("UTC").value()->offset_at(sys_days{day}), 0h);
}

TEST(Zones, AnOffsetHasTwoDigitsInEachPart) {
  for (const char* text : {"+02", "+0200", "+02:00"}) EXPECT_EQ(offset_of(text).value(), 2h);
  for (const char* text : {"+2", "+02:", "+020", "+19:00", "+02:60", "+02:00 "})
    EXPECT_FALSE(offset_of(text)) << text;
}

TEST(Zones, WhatIsNoneIsRefused) {
  EXPECT_EQ(find_zone("Europe/Berln").error().message,
            "there is no time zone 'Europe/Berln' on this machine. Use a name such as "
            "\"Europe/Berlin\", and check that the package tzdata is installed. On Debian 13, old "
            "names such as \"PRC\" also need the package tzdata-legacy");
  // Rejected names include zoneinfo files that depend on the machine or that count leap seconds.
  for (const char* name :
       {"", "localtime", "right/Europe/Berlin", "posixrules", "../../../etc/localtime",
        "/etc/localtime", "Europe", "Europe/../localtime", "W. Europe Standard Time"})
    EXPECT_FALSE(find_zone(name)) << name;
}

}  // namespace
}  // namespace mainstay
