// Tests the mapping rules for numbers.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/integration/mapping/mapping_lab.hpp"

namespace mainstay::integration {
namespace {

using mapping_lab::made;
using testing::HasSubstr;

TEST(MappingRules, Numbers) {
  const char* document = R"({"f":0.30000000000000004,"g":"1.234,50-","q":"2.5","u":"LBR",
    "lines":[{"q":1.5,"p":"2.00"},{"q":2,"p":"0.10"}]})";
  EXPECT_EQ(made(R"({"$decimal":"f","scale":6,"round":"half_even"})", document), "\"0.300000\"");
  EXPECT_THAT(made(R"({"$decimal":"f","scale":6})", document),
              HasSubstr("at '/f': records[0].value.v: the number has more than 6 decimal places"));
  EXPECT_EQ(made(R"({"$decimal":"f","as":"number"})", document), "0.30000000000000004");
  EXPECT_EQ(made(R"({"$decimal":"g","point":",","group":"."})", document), "\"-1234.50\"");
  EXPECT_EQ(made(R"({"$decimal":"q","scale":2,"as":","})", document), "\"2,50\"");
  EXPECT_EQ(made(R"({"$decimal":"g","point":",","group":".","absolute":true})", document),
            "\"1234.50\"");
  EXPECT_EQ(made(R"({"$decimal":"q","negate":true})", document), "\"-2.5\"");
  EXPECT_EQ(made(R"({"$unit":"q","from":"u","to":{"$const":"KGM"},"scale":3,"round":"half_up"})",
                 document),
            "\"1.134\"");
  EXPECT_THAT(made(R"({"$unit":"q","from":{"$const":"kg"},"to":{"$const":"KGM"}})", document),
              HasSubstr("'kg' is not a unit code (UN/ECE"));
  EXPECT_EQ(
      made(R"({"$sum":{"$each":"lines","value":{"$product":["q","p"]}},"scale":2})", document),
      "\"3.20\"");
  EXPECT_EQ(made(R"({"$sum":["q",{"$decimal":"q","negate":true}]})", document), "\"0.0\"");
  EXPECT_EQ(made(R"({"$sum":["q","none"]})", document), "\"2.5\"");
  EXPECT_EQ(made(R"({"$product":["q","none"]})", document), "nothing")
      << "an amount without a price is not the quantity";
}

TEST(MappingRules, UnitsOfAnItemsOwn) {
  const char* document = R"({"q":"3","uom":"BX","pack":12,
      "item":{"unit":"KGM","conversions":[{"unit":"BG","quantity":"25"}]}})";
  const auto in_boxes = [&](const std::string& pack) {
    return made(R"({"$unit":"q","from":"uom","to":{"$const":"EA"},"item":{"unit":{"$const":"EA"},
                    "conversions":[{"unit":{"$const":"BX"},"quantity":")" +
                    pack + R"("}]}})",
                document);
  };
  EXPECT_EQ(in_boxes("pack"), "\"36\"");
  EXPECT_THAT(in_boxes("none"), HasSubstr("this item has no conversion factor for the unit 'BX'"));
  EXPECT_EQ(
      made(R"({"$unit":"q","from":{"$const":"BG"},"to":{"$const":"GRM"},"item":"item"})", document),
      "\"75000\"")
      << "as a record of items has it";
  EXPECT_EQ(
      made(R"({"$unit":"q","from":{"$const":"DZN"},"to":{"$const":"EA"},"item":"none"})", document),
      "\"36\"");
}

TEST(MappingRules, ANumberInAnotherStyleIsNotGuessed) {
  const char* document = R"({"q":"1.500","n":1.500,"x":"1.23457E+11"})";
  EXPECT_EQ(
      made(R"({"$decimal":"q","point":","})", document),
      "at '/q': records[0].value.v: \"1.500\" contains '.', but the decimal separator is ','. Use "
      "\"point\" to set the decimal separator and \"group\" to set the thousands separator");
  EXPECT_EQ(made(R"({"$decimal":"q","point":",","group":"."})", document), "\"1500\"");
  EXPECT_EQ(made(R"({"$decimal":"n","point":","})", document), "\"1.500\"")
      << "a number of JSON has one style";
  EXPECT_THAT(made(R"({"$decimal":"x"})", document), HasSubstr("its last digits are lost"));
}

}  // namespace
}  // namespace mainstay::integration
