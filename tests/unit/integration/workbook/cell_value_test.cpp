#include "runtime/integration/workbook/cell_value.hpp"

#include <gmock/gmock.h>

namespace mainstay::workbook {
namespace {

using testing::HasSubstr;

std::string shown(std::string_view stored, std::string_view code = "General", bool is_1904 = false,
                  const CellForm& form = {}) {
  const text::SheetCell cell = number_cell(stored, NumberFormat::of_code(code), is_1904, form);
  return cell.fault.empty() ? cell.text : "fault: " + cell.fault;
}

TEST(CellValue, NumbersHaveNoExponentAndNoBinaryNoise) {
  EXPECT_EQ(shown("0.30000000000000004"), "0.3");
  EXPECT_EQ(shown("1234.5599999999999"), "1234.56");
  EXPECT_EQ(shown("4.012345678901E+12"), "4012345678901");
  EXPECT_EQ(shown("-1.5E-7"), "-0.00000015");
  EXPECT_EQ(shown("12.0"), "12");
  EXPECT_EQ(shown("1E3"), "1000");
  EXPECT_EQ(shown("-0"), "0");
  EXPECT_THAT(shown("NaN"), HasSubstr("not a valid number"));
}

TEST(CellValue, AFormatDoesNotRoundOrDecorateANumber) {
  for (const char* code : {"0", "#,##0.00 \"days\"", "[Red]0.0%", "0.0 m", "[$USD-409] #,##0",
                           "General\\ \\h", "0.00E+00", "@", "_-* #,##0_-"})
    EXPECT_EQ(shown("1234.567", code), "1234.567") << code;
}

TEST(CellValue, LeadingZerosComeFromTheFormat) {
  EXPECT_EQ(shown("123", "00000"), "00123");
  EXPECT_EQ(shown("1234567", "00000"), "1234567");
  EXPECT_EQ(shown("12345", "000\\-0000"), "001-2345");
  EXPECT_EQ(shown("7", "\"A0-\"0000"), "A0-0007");
  EXPECT_EQ(shown("1.5", "00000"), "1.5");
}

TEST(CellValue, APointInAFormatDoesNotScaleAnAmount) {
  for (const char* code : {"0\\.0000", "0\".\"0000\"万\"", "#\\.0000"})
    EXPECT_EQ(shown("120000", code), "120000") << code;
  EXPECT_EQ(shown("1234", "00\\.000"), "01.234");
  EXPECT_EQ(shown("1234", "0\\.00\\.00"), "0.12.34");
  EXPECT_EQ(shown("12", "\"No.\"0000"), "No.0012");
}

TEST(CellValue, ALongNumberIsKeptOnlyIfItWasStoredInFull) {
  EXPECT_EQ(shown("999999999999999"), "999999999999999");
  EXPECT_EQ(shown("1234567890123456"), "1234567890123456");
  EXPECT_EQ(shown("340123456789012345"), "340123456789012345");
  for (const char* stored : {"3.40123456789012E+17", "1234567890123450", "12345678901234568"})
    EXPECT_THAT(shown(stored), HasSubstr("keep only 15 digits")) << stored;
}

TEST(CellValue, BothDateSystemsGiveTheSameDate) {
  EXPECT_EQ(shown("45719", "dd.mm.yyyy"), "2025-03-03");
  EXPECT_EQ(shown("44257", "dd.mm.yyyy", true), "2025-03-03");
  EXPECT_EQ(shown("45719", "yyyy\"年\"m\"月\"d\"日\";@"), "2025-03-03");
  EXPECT_EQ(shown("59", "d-mmm"), "1900-02-28");
  EXPECT_EQ(shown("61", "d-mmm"), "1900-03-01");
  EXPECT_EQ(shown("0", "d-mmm", true), "1904-01-01");
  for (const char* stored : {"0", "60", "-1", "20250303"})
    EXPECT_THAT(shown(stored, "m/d/yy"), HasSubstr("not a valid date")) << stored;
}

TEST(CellValue, TimesAndDurations) {
  EXPECT_EQ(shown("45719.604166666664", "yyyy-mm-dd h:mm"), "2025-03-03T14:30:00");
  EXPECT_EQ(shown("45719.99999999", "yyyy-mm-dd h:mm"), "2025-03-04T00:00:00");
  EXPECT_EQ(shown("0.604166666666667", "h:mm AM/PM"), "14:30:00");
  EXPECT_EQ(shown("0.5000028935185", "hh:mm:ss.000"), "12:00:00.250");
  EXPECT_EQ(shown("1.5", "[h]:mm"), "36:00:00");
  EXPECT_EQ(number_cell("45719", NumberFormat::built_in(31), false, {}).text, "2025-03-03");
  EXPECT_EQ(iso_date_cell("2025-03-03T00:00:00", NumberFormat::built_in(14), {}).text,
            "2025-03-03");
}

TEST(CellValue, TheFormChoosesTheDecimalMarkAndTheDatePattern) {
  const CellForm german{',', "%d.%m.%Y"};
  EXPECT_EQ(shown("1.234", "General", false, german), "1,234");
  EXPECT_EQ(shown("45719.5", "m/d/yy h:mm", false, german), "03.03.2025 12:00:00");
  EXPECT_FALSE(is_date_format("%d.%m.%Y %H"));
}

TEST(CellValue, TextThatLooksTheSameIsTheSame) {
  EXPECT_EQ(text_cell(" Gro\u0308ße\u00A0L\u00A0", {}).text, "Größe L");
  EXPECT_EQ(text_cell(" a\u00A0", {.keep_spaces = true}).text, " a\u00A0");
  EXPECT_EQ(text_cell("a_x000A_b_x005F_x000A__xD83D__xDE00__xyz", {}).text, "a\nb_x000A_😀_xyz");
}

}  // namespace
}  // namespace mainstay::workbook
