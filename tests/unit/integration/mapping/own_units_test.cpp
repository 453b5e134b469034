#include "runtime/integration/mapping/own_units.hpp"

#include <gtest/gtest.h>

namespace mainstay::integration {
namespace {

// Converts a quantity of flour, an item that is counted in kilograms and comes in bags of 25 kg.
std::string flour(std::string_view number, std::string_view from, std::string_view to,
                  const DecimalForm& form = {}) {
  static const std::vector<OwnUnit> own = own_units(json::parse(R"({"item":"F","unit":"KGM",
      "conversions":[{"unit":"BG","quantity":"25"},{"unit":"PF","quantity":1000.0},
                     {"unit":"XX","quantity":"0"},{"unit":"YY"}]})")
                                                        .value());
  const auto made = convert(number, from, to, own, form);
  return made ? *made : made.error().message;
}

TEST(OwnUnits, AreReckonedWithThoseOfTheTable) {
  EXPECT_EQ(flour("3", "BG", "KGM"), "75");
  EXPECT_EQ(flour("75", "KGM", "BG"), "3");
  EXPECT_EQ(flour("2", "PF", "BG"), "80");
  EXPECT_EQ(flour("50000", "GRM", "BG"), "2") << "by both";
  EXPECT_EQ(flour("2", "KGM", "GRM"), "2000") << "the table alone";
  EXPECT_EQ(flour("10", "KGM", "BG"), "0.4");
  EXPECT_EQ(flour("1", "PF", "LBR", {3, Rounding::half_up}), "2204.623");
}

TEST(OwnUnits, WhatNothingIsSaidOfIsRefused) {
  EXPECT_EQ(flour("1", "BX", "KGM"), "this item has no conversion factor for the unit 'BX'");
  EXPECT_EQ(flour("1", "KGM", "XX"), "this item has no conversion factor for the unit 'XX'");
  EXPECT_EQ(flour("1", "KGM", "EA"), "this item has no conversion factor for the unit 'EA'");
  const auto without = [](const char* from, const char* to) {
    return convert("1", from, to, {}, {}).error().message;
  };
  EXPECT_EQ(without("box", "EA"),
            "'box' is not a unit code (UN/ECE Recommendation 20) that can be converted exactly");
  EXPECT_EQ(without("KGM", "box"),
            "'box' is not a unit code (UN/ECE Recommendation 20) that can be converted exactly");
  EXPECT_EQ(without("KGM", "EA"), "KGM measures mass and EA count");
}

}  // namespace
}  // namespace mainstay::integration
