// Tests that the newest state of a record wins, regardless of the order in which the states arrive.
#include "runtime/integration/canonical/origin.hpp"

#include <gtest/gtest.h>

#include "tests/unit/integration/hub/source_lab.hpp"

namespace mainstay::integration {
namespace {

TEST_F(SourceTest, AnOlderVersionDoesNotOverwriteANewerOne) {
  give(order_message("A", "10", "closed"));
  give(order_message("A", "9", "confirmed"));
  run();
  EXPECT_EQ(state_of("A"), "closed");
  EXPECT_EQ(counts.stale, 1u);
}

TEST_F(SourceTest, AnOlderVersionDoesNotOverwriteANewerOneThatChangedNothing) {
  cluster.put("orders", "B", R"({"id":"B","state":"open"})");
  for (const char* id : {"A", "B"}) {
    give(order_message(id, "1", "open"));
    give(order_message(id, "3", "open"));
    give(order_message(id, "2", "closed"));
  }
  run();
  EXPECT_EQ(state_of("A"), "open");
  EXPECT_EQ(state_of("B"), "open");
  EXPECT_EQ(counts.stale, 2u);
}

TEST_F(SourceTest, AnOlderRemovalLeavesANewerRecord) {
  map_states(definition, "gone", R"({"mapping":"gone","version":1,"records":[
      {"collection":"orders","operation":"remove","key":"/id","sequence":"/seq"}]})");
  const auto remove = [this](const std::string& version) {
    give(order_message("A", version));
    counterpart.messages.back().type = "gone";
    run();
  };
  give(order_message("A", "3"));
  remove("2");
  EXPECT_EQ(state_of("A"), "confirmed");
  remove("4");
  EXPECT_EQ(cluster.count("orders"), 0u);
}

TEST_F(SourceTest, OnlyAHigherSequenceTakesAStatusBack) {
  cluster.declare("shipments");
  map_states(definition, "order", R"({"mapping":"shipment","version":1,"records":[
      {"collection":"shipments","key":"/id","sequence":"/seq","value":{"status":"/state"}}]})");
  give(order_message("S", "4", "shipped"));
  RawMessage tie = order_message("S", "4", "picked");
  tie.version = "4b";
  give(tie);
  run();
  EXPECT_EQ(cluster.text("shipments", "S", "/status"), "shipped");
  give(order_message("S", "5", "packed"));
  run();
  EXPECT_EQ(cluster.text("shipments", "S", "/status"), "packed");
}

TEST_F(SourceTest, TimesAreASequenceWithAndWithoutFractions) {
  give(order_message("A", "2026-11-28T09:00:00Z", "draft"));
  give(order_message("A", "2026-11-28T09:00:00.5Z", "confirmed"));
  give(order_message("A", "2026-11-28T09:00:00.25Z", "late"));
  run();
  EXPECT_EQ(state_of("A"), "confirmed");
}

TEST_F(SourceTest, SeveralVersionsInOnePageAreAppliedInOrder) {
  give(order_message("A", "1", "draft"));
  give(order_message("A", "2", "confirmed"));
  give(order_message("A", "3", "closed"));
  run();
  EXPECT_EQ(state_of("A"), "closed");
  EXPECT_EQ(cluster.state.find_record("orders", "A")->version, 3u);
}

TEST_F(SourceTest, WhatIsAsItWasBeforeThePageIsAppliedToo) {
  give(order_message("A", "1", "open"));
  run();
  give(order_message("A", "2", "closed"));
  give(order_message("A", "3", "open"));
  run();
  EXPECT_EQ(state_of("A"), "open");
}

}  // namespace
}  // namespace mainstay::integration
