#include "runtime/cluster/placement/quarantine.hpp"

#include <gtest/gtest.h>

namespace mainstay::placement {
namespace {

Placement after_pausing(const Placement& row, bool paused) {
  json::Value value = to_value(services, row);
  json::merge(value, pause_patch(row, paused));
  return placement_of(services, value).value();
}

TEST(QuarantineTest, APauseKeepsItAndAResumeEndsIt) {
  Placement free;
  free.name = "a";
  const Placement held = quarantined(free, "it crashed");
  EXPECT_TRUE(held.paused) << "nodes of release 0.5 know only this field";
  EXPECT_EQ(quarantine_of(after_pausing(held, true)), "it crashed");
  EXPECT_FALSE(quarantine_of(after_pausing(free, true)));
  EXPECT_EQ(after_pausing(free, false), free);
  free.releases = 1;
  EXPECT_EQ(after_pausing(held, false), free);
}

TEST(QuarantineTest, ItSurvivesALeaderThatDropsTheReason) {
  EXPECT_EQ(quarantine_of(quarantined({}, "")), "its code crashed a node");
}

}  // namespace
}  // namespace mainstay::placement
