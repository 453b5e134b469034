#include "runtime/cluster/placement/rows.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace mainstay::placement {
namespace {

TEST(PlacementRowsTest, RowsOfAdaptersAreWhatTheyWereInRelease050) {
  const Placement placed{"erp", 2, "boot", 7, true, 3, "2026-01-02T03:04:05.678Z"};
  const json::Value row = to_value(adapters, placed);
  EXPECT_EQ(json::to_text(row),
            R"({"adapter":"erp","node":2,"boot":"boot","epoch":7,"paused":true,"prefer":3,)"
            R"("since":"2026-01-02T03:04:05.678Z"})");
  EXPECT_EQ(placement_of(adapters, row).value(), placed);
  const Node node{2, "boot", true, {{"erp", "file", "abc", false, "", ""}}, {{"shop", "line 1"}}};
  const json::Value shown = to_value(adapters, node);
  EXPECT_EQ(json::to_text(shown),
            R"({"node":2,"boot":"boot","draining":true,"adapters":{"erp":{"kind":"file",)"
            R"("hash":"abc"}},"mistakes":{"shop":"line 1"}})");
  EXPECT_EQ(node_of(adapters, shown).value(), node);
}

TEST(PlacementRowsTest, AServiceTellsHowItDoes) {
  const Node node{1, "b", false, {{"low-stock", "low-stock", "h", true, "failed", "why"}}, {}};
  EXPECT_EQ(node_of(services, to_value(services, node)).value(), node);
}

TEST(PlacementRowsTest, WhatIsMissingIsNamed) {
  EXPECT_THAT(placement_of(services, json::parse("{}").value()).error().message,
              testing::HasSubstr("'service'"));
  EXPECT_THAT(node_of(services, json::parse(R"({"boot":"b"})").value()).error().message,
              testing::HasSubstr("'services'"));
  EXPECT_FALSE(placement_of(adapters, json::Value::string("x")));
}

}  // namespace
}  // namespace mainstay::placement
