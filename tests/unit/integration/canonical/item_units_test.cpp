#include "runtime/integration/canonical/item_units.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/integration/hub/hub_lab.hpp"

namespace mainstay::integration {
namespace {

struct ItemUnitsTest : HubLabTest {
  ItemUnitsTest() {
    cluster.declare("items");
    cluster.put("items", "erp/FLOUR", R"({"item":"FLOUR","unit":"KGM","conversions":[
        {"unit":"BG","quantity":"25"},{"unit":"XX","quantity":"0"}]})");
    cluster.put("items", "erp/PIPE", R"({"item":"PIPE","unit":"EA","conversions":[
        {"unit":"MTR","quantity":"0.5"}]})");
    cluster.put("items", "mes/PIPE", R"({"item":"PIPE","unit":"EA","conversions":[
        {"unit":"MTR","quantity":"2"}]})");
  }
  std::string reckon(const std::string& quantity, const std::string& from, const std::string& item,
                     const std::string& to, const std::string& system = "erp/1") {
    ItemUnits units{cluster.state, system};
    const auto sum = units.sum(item, {{from, Decimal::parse(quantity).value()}}, to);
    return sum ? sum->to_string() : sum.error().message;
  }
};

TEST_F(ItemUnitsTest, ReckonByTheTableAndByTheItem) {
  EXPECT_EQ(reckon("2.50", "KGM", "FLOUR", "KGM"), "2.50") << "as it was said";
  EXPECT_EQ(reckon("2.5", "KGM", "FLOUR", "GRM"), "2500");
  EXPECT_EQ(reckon("3", "BG", "FLOUR", "KGM"), "75");
  EXPECT_EQ(reckon("50000", "GRM", "FLOUR", "BG"), "2") << "by both";
  EXPECT_EQ(reckon("3", "EA", "PIPE", "CMT"), "600");
}

TEST_F(ItemUnitsTest, AnItemOfAnotherSystemCountsUnlessTwoDisagree) {
  EXPECT_EQ(reckon("3", "BG", "FLOUR", "KGM", "shop/1"), "75");
  EXPECT_THAT(reckon("3", "EA", "PIPE", "MTR", "shop/1"),
              testing::HasSubstr("3 EA of item 'PIPE' cannot be converted to the unit MTR"));
}

TEST_F(ItemUnitsTest, WhatNothingIsSaidOfIsAnError) {
  EXPECT_THAT(reckon("3", "XX", "FLOUR", "KGM"), testing::HasSubstr("cannot be converted"));
  EXPECT_THAT(reckon("3", "EA", "NONE", "KGM"),
              testing::HasSubstr("3 EA of item 'NONE' cannot be converted to the unit KGM: "));
}

}  // namespace
}  // namespace mainstay::integration
