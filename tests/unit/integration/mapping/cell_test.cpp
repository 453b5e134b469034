// Tests the rules for cells, and the mapping rule $cell.
#include "runtime/integration/mapping/cell.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/integration/mapping/mapping_lab.hpp"

namespace mainstay::integration {
namespace {

using testing::HasSubstr;

// Returns the value of a text cell as JSON, "nothing", or the error message.
std::string cell_as(CellType type, const std::string& cell, const CellStyle& style = {}) {
  const auto value = CellReader::make(style).value().read(json::Value::string(cell), type);
  if (!value) return value.error().message;
  return *value ? json::to_text(**value) : "nothing";
}

TEST(CellRulesTest, ANumberWithOneMeaningNeedsNoSetting) {
  const std::pair<const char*, const char*> cases[] = {{"5", "5"},
                                                       {"007", "7"},
                                                       {"12.50", "12.50"},
                                                       {"350,5", "350.5"},
                                                       {".85", "0.85"},
                                                       {"0.500", "0.500"},
                                                       {"1234.500", "1234.500"},
                                                       {"1.234,50", "1234.50"},
                                                       {"1,234.5", "1234.5"},
                                                       {"1 200", "1200"},
                                                       {"1.200.000", "1200000"},
                                                       {"50.00-", "-50.00"},
                                                       {"１２", "12"},
                                                       {"1.5e+06", "1500000"},
                                                       {"\t3 ", "3"}};
  for (const auto& [cell, number] : cases)
    EXPECT_EQ(cell_as(CellType::decimal, cell), json::to_text(json::Value::string(number))) << cell;
  EXPECT_THAT(cell_as(CellType::decimal, "5 kg"), HasSubstr("is not a valid number"));
  EXPECT_THAT(cell_as(CellType::decimal, "1.23457E+11"), HasSubstr("digits are lost"));
  EXPECT_EQ(cell_as(CellType::integer, "30.00"), "30");
  EXPECT_THAT(cell_as(CellType::integer, "2.5"), HasSubstr("is not a whole number"));
}

TEST(CellRulesTest, ANumberWithTwoMeaningsNeedsTheDecimalMark) {
  EXPECT_THAT(cell_as(CellType::number, "1.200"), HasSubstr("may be 1.200 or 1200. Set 'decimal'"));
  EXPECT_THAT(cell_as(CellType::number, "1,200"), HasSubstr("may be 1200 or 1.200"));
  EXPECT_EQ(cell_as(CellType::number, "1.200", {.decimal = "point"}), "1.200");
  EXPECT_EQ(cell_as(CellType::number, "1.200", {.decimal = "comma"}), "1200");
  EXPECT_THAT(cell_as(CellType::number, "1.5", {.decimal = "comma"}), HasSubstr("decimal comma"));
  const CellReader comma = CellReader::make({.decimal = "comma"}).value();
  EXPECT_EQ(comma.read(json::Value::number("1.200"), CellType::decimal).value()->text(), "1.200");
}

TEST(CellRulesTest, ADateIsReadIfItHasOneMeaning) {
  for (const char* cell : {"2026-01-13", "2026/1/13", "2026.01.13", "20260113", "2026年1月13日",
                           "13.01.2026", "1/13/2026", "13-Jan-2026", "2026-01-13 00:00:00"})
    EXPECT_EQ(cell_as(CellType::date, cell), R"("2026-01-13")") << cell;
  EXPECT_THAT(cell_as(CellType::date, "01/02/2026"), HasSubstr("the day or with the month"));
  EXPECT_THAT(cell_as(CellType::date, "13/01/26"), HasSubstr("Set 'date_format'"));
  EXPECT_THAT(cell_as(CellType::date, "2026-02-30"), HasSubstr("is not a valid date"));
  const CellStyle american{.date_format = "%m/%d/%Y"};
  EXPECT_EQ(cell_as(CellType::date, "01/02/2026", american), R"("2026-01-02")");
  EXPECT_EQ(cell_as(CellType::date, "2026-02-01", american), R"("2026-02-01")");
  EXPECT_THAT(cell_as(CellType::date, "13/01/2026", american), HasSubstr("is not a valid date"));
}

TEST(CellRulesTest, ALocalTimeNeedsTheZone) {
  const CellStyle china{.time_zone = "Asia/Shanghai"};
  for (const char* cell : {"2026-01-13 07:05:00", "2026/1/13 7:05", "2026-01-13T07:05",
                           "1/13/2026 7:05 AM", "2026-01-12T23:05:00Z"})
    EXPECT_EQ(cell_as(CellType::time, cell, china), R"("2026-01-12T23:05:00Z")") << cell;
  EXPECT_EQ(cell_as(CellType::time, "2026-01-13T07:05+08:00"), R"("2026-01-12T23:05:00Z")");
  EXPECT_EQ(cell_as(CellType::time, "2026-01-13T07:05:00.000Z"), R"("2026-01-13T07:05:00.000Z")");
  EXPECT_THAT(cell_as(CellType::time, "2026-01-13 07:05"), HasSubstr("Set 'time_zone'"));
  EXPECT_THAT(cell_as(CellType::time, "2026-01-13", china), HasSubstr("has no time of day"));
  EXPECT_THAT(cell_as(CellType::date, "2026-01-12T16:00:00Z"), HasSubstr("Set 'time_zone'"));
  EXPECT_EQ(cell_as(CellType::date, "2026-01-12T16:00:00Z", china), R"("2026-01-13")");
}

TEST(CellRulesTest, TextStaysTextAndAnEmptyCellHasNoValue) {
  EXPECT_EQ(cell_as(CellType::code, "\u3000007\t"), R"("007")");
  EXPECT_EQ(cell_as(CellType::text, " a "), R"(" a ")");
  EXPECT_THAT(cell_as(CellType::code, "6.90123E+12"), HasSubstr("a spreadsheet has shortened"));
  EXPECT_EQ(cell_as(CellType::any, ""), "nothing");
  EXPECT_EQ(cell_as(CellType::decimal, " "), "nothing");
  EXPECT_EQ(cell_as(CellType::boolean, "TRUE"), "true");
  EXPECT_EQ(cell_as(CellType::boolean, "0"), "false");
  EXPECT_THAT(cell_as(CellType::boolean, "是"), HasSubstr("'values'"));
  EXPECT_EQ(cell_as(CellType::json, R"({"a":[1]})"), R"({"a":[1]})");
  EXPECT_EQ(cell_as(CellType::json, "1,5"), "1.5");
}

TEST(CellRulesTest, TheRuleFindsAColumnByItsNameInAnyCase) {
  using mapping_lab::made;
  EXPECT_EQ(made(R"({"$cell":"Qty","type":"number"})", R"({"QTY":"2,5"})"), "2.5");
  EXPECT_EQ(made(R"({"$cell":"/data/good"})", R"({"data":{"good":3}})"), "3");
  EXPECT_THAT(made(R"({"$cell":"Qty"})", R"({"Qty.":"2"})"), HasSubstr("no such column"));
  EXPECT_THAT(made(R"({"$cell":"Qty"})", R"({"rows":[{"Qty":"2"}]})"), HasSubstr("split = "));
  EXPECT_EQ(made(R"({"$cell":"Qty","optional":true})", "{}"), "nothing");
  EXPECT_THAT(mapping_lab::bad_rule(R"({"$cell":"a","time_zone":"Mars"})"), HasSubstr("time_zone"));
}

}  // namespace
}  // namespace mainstay::integration
