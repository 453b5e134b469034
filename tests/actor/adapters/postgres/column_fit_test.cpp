#include "actors/adapters/sql/column_fit.hpp"

#include <gtest/gtest.h>

namespace mainstay::adapters::postgres {
namespace {

// Returns the text that is sent to a column of this type, or the reason why the value is rejected.
std::string sent(std::string_view type, std::string_view value, const char* zone = "") {
  const auto text = sql::exact_text(type, value, find_zone(zone).value_or(nullptr).get());
  return text ? *text : text.error().message;
}

TEST(ColumnFit, ANumericColumnTakesItsDigitsAndNoMore) {
  EXPECT_EQ(sent("numeric(10,2)", "12.34"), "12.34");
  EXPECT_EQ(sent("numeric(10,2)", "12.3400"), "12.3400") << "zeros are no digits that are lost";
  EXPECT_EQ(sent("numeric(10,2)", "1234e-2"), "1234e-2");
  EXPECT_EQ(sent("numeric(10,2)", "12.345"), "would round the value");
  EXPECT_EQ(sent("numeric(10,2)", "-0.001"), "would round the value");
  EXPECT_EQ(sent("numeric(10,2)", "12345e-3"), "would round the value");
  EXPECT_EQ(sent("numeric(5,-2)", "12300"), "12300");
  EXPECT_EQ(sent("numeric(5,-2)", "12345"), "would round the value");
  EXPECT_EQ(sent("numeric", "0.00000000000000000001"), "0.00000000000000000001");
  EXPECT_EQ(sent("numeric(10,2)", "NaN"), "NaN") << "the server says what it is";
  EXPECT_EQ(sent("money", "0.125"), "would round the value");
}

TEST(ColumnFit, AWholeNumberGoesWithoutItsPoint) {
  EXPECT_EQ(sent("integer", "12.000"), "12");
  EXPECT_EQ(sent("bigint", "-1.2e3"), "-1200");
  EXPECT_EQ(sent("smallint", "0.0"), "0");
  EXPECT_EQ(sent("integer", "12.5"), "accepts only whole numbers");
  EXPECT_EQ(sent("bigint", "1e400"), "1e400") << "out of range: the server says so";
}

TEST(ColumnFit, ABinaryNumberMustTellTheSameDigitsAgain) {
  EXPECT_EQ(sent("real", "0.1"), "0.1");
  EXPECT_EQ(sent("real", "16777217"), "would round the value");
  EXPECT_EQ(sent("double precision", "16777217.25"), "16777217.25");
  EXPECT_EQ(sent("double precision", "12345678901234567.1"), "would round the value");
}

TEST(ColumnFit, AColumnWithoutAZoneGetsTheLocalTimeOfTheDeclaredZone) {
  const std::string plain = "timestamp without time zone";
  for (const char* time :
       {"2026-02-28T23:05:00Z", "2026-02-28 23:05+00", "2026-02-28T18:05:00-05:00"}) {
    EXPECT_EQ(sent(plain, time, "Asia/Shanghai"), "2026-03-01T07:05:00");
    EXPECT_EQ(sql::exact_text(plain, time).error().code, sql::lacks_zone);
  }
  EXPECT_EQ(sent(plain, "2026-07-01T10:00:00.25Z", "Europe/Berlin"), "2026-07-01T12:00:00.25");
  EXPECT_EQ(sent(plain, "9999-12-31T00:00:00Z", "UTC"), "9999-12-31T00:00:00");
  EXPECT_EQ(sent(plain, "2026-07-01T10:00:00", "Europe/Berlin"), "2026-07-01T10:00:00");
  EXPECT_EQ(sent(plain, "2026-07-01 10:00:00 UTC", "UTC"), "cannot store the offset from UTC");
  EXPECT_EQ(sent("time without time zone", "09:00Z", "UTC"), "cannot store the offset from UTC");
}

TEST(ColumnFit, AnUntypedTimeIsRightWithAndWithoutItsOffset) {
  const auto untyped = [](const char* zone) {
    return sql::untyped_text("2026-02-28T23:05:00Z", find_zone(zone).value().get());
  };
  EXPECT_EQ(untyped("Asia/Shanghai").value(), "2026-03-01T07:05:00+08:00");
  EXPECT_EQ(untyped("America/St_Johns").value(), "2026-02-28T19:35:00-03:30");
  EXPECT_EQ(untyped("UTC").value(), "2026-02-28T23:05:00Z");
  EXPECT_EQ(sql::untyped_text("2026-02-28T23:05:00Z", nullptr).error().code, sql::lacks_zone);
  EXPECT_EQ(sql::untyped_text("2026-02-28", nullptr).value(), "2026-02-28");
}

TEST(ColumnFit, AMomentLosesOnlyTheDigitsOfASecondThatItsColumnLacks) {
  const std::string plain = "timestamp without time zone";
  EXPECT_EQ(sent(plain, "2026-11-28T09:00:00.1234567"), "2026-11-28T09:00:00.123456");
  EXPECT_EQ(sent("timestamp(0) without time zone", "2026-11-28T23:59:59.999Z", "UTC"),
            "2026-11-28T23:59:59");
  EXPECT_EQ(sent("timestamp(2) with time zone", "2026-11-28T09:00:00.129+02:00"),
            "2026-11-28T09:00:00.12+02:00");
  EXPECT_EQ(sent(plain, "20261128T090000.5"), "20261128T090000.5");
  EXPECT_EQ(sent("date", "2026-11-28"), "2026-11-28");
  EXPECT_EQ(sent("date", "2026-11-28+02:00"), "2026-11-28+02:00");
  EXPECT_EQ(sent("date", "2026-11-28T00:00:00Z"), "2026-11-28T00:00:00Z");
  EXPECT_EQ(sent("date", "2026-11-28T23:30:00Z"), "cannot store the time of day");
  EXPECT_EQ(sent("time without time zone", "09:00"), "09:00");
  EXPECT_EQ(sent("time without time zone", "2026-11-28T09:00:00"), "cannot store the date");
}

TEST(ColumnFit, TheServerNeverGuessesADate) {
  for (const char* type : {"date", "timestamp(3) without time zone", "timestamp with time zone"}) {
    for (const char* value : {"01.02.2026", "1/2/2026 00:00", "26-01-02", "260102", "10-Nov-12"})
      EXPECT_TRUE(sent(type, value).starts_with("would guess the order")) << type << " " << value;
    for (const char* value : {"2026-01-02", "2026/1/2", "20260102", "2 Jan 2026", "infinity"})
      EXPECT_EQ(sent(type, value), value) << type;
  }
}

TEST(ColumnFit, ATextIsCountedInCharacters) {
  EXPECT_EQ(sent("character varying(3)", "äöü"), "äöü");
  EXPECT_EQ(sent("character varying(3)", "abc "), "accepts at most 3 characters");
  EXPECT_EQ(sent("character(3)", "abc "), "abc ");
  EXPECT_EQ(sent("text", "12.345"), "12.345");
  EXPECT_EQ(sent("numeric(5,2)[]", "{1.234}"), "{1.234}");
}

}  // namespace
}  // namespace mainstay::adapters::postgres
