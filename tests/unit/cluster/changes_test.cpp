#include "runtime/cluster/changes.hpp"

#include <gtest/gtest.h>

#include "runtime/record/rows.hpp"
#include "tests/unit/api/fake_backend.hpp"

namespace mainstay::cluster {
namespace {

struct ClusterChangesTest : testing::Test {
  ClusterChangesTest() {
    node.declare("orders");
    node.declare("notes");
    begin.revision = node.revision();
  }
  void run(record::Action action) {
    record::Command command = record::single(std::move(action));
    command.operation = node.make_operation_id();
    ASSERT_FALSE(node.apply(std::move(command)).refused);
  }
  void put(const std::string& collection, const std::string& key, int value) {
    run(record::put_action(collection, key, json::Value::number(value)));
  }

  api::ManualClock clock;
  api::FakeBackend node{clock};
  FeedPosition begin;
};

TEST_F(ClusterChangesTest, EachComesInOrderWithTheValueThatItHadThen) {
  put("orders", "A", 1);
  put("notes", "N", 1);
  put("orders", "A", 2);
  run({record::ActionKind::remove, "orders", "A", {}});
  const auto seen = changes_after(*node.state, begin, {"orders"});
  ASSERT_TRUE(seen);
  EXPECT_FALSE(seen->from_start);
  EXPECT_EQ(seen->up_to.revision, node.revision());
  ASSERT_EQ(seen->changes.size(), 3u);
  EXPECT_EQ(json::to_text(seen->changes[0].value), "1");
  EXPECT_EQ(json::to_text(seen->changes[1].value), "2");
  EXPECT_EQ(seen->changes[1].version, 2u);
  EXPECT_TRUE(seen->changes[2].removed);
  EXPECT_TRUE(changes_after(*node.state, seen->up_to, {"orders"})->changes.empty());
}

TEST_F(ClusterChangesTest, EachHasItsPreviousValueRevisionAndTime) {
  put("orders", "A", 1);
  clock.passed += Millis{5};
  put("orders", "A", 2);
  run(record::remove_action("orders", "A"));
  put("orders", "A", 3);
  const auto changes = changes_after(*node.state, begin, {"orders"}).value().changes;
  ASSERT_EQ(changes.size(), 4U);
  EXPECT_FALSE(changes[0].previous);
  EXPECT_TRUE(changes[1].previous == json::Value::number(1));
  EXPECT_TRUE(changes[2].previous == json::Value::number(2));
  EXPECT_FALSE(changes[3].previous) << "the record was deleted before";
  EXPECT_EQ(changes[1].revision, begin.revision + 2);
  EXPECT_EQ(changes[1].time, clock.wall());
}

TEST_F(ClusterChangesTest, ManyComeInPiecesWithoutAGap) {
  // Each commit has more changes than fit into one piece.
  for (int from = 0; from < 240; from += 120) {
    record::Command command;
    for (int i = from; i < from + 120; ++i)
      command.actions.push_back(
          record::put_action("orders", std::to_string(i), json::Value::number(i)));
    command.operation = node.make_operation_id();
    ASSERT_FALSE(node.apply(std::move(command)).refused);
  }
  std::size_t count = 0, pieces = 0;
  for (FeedPosition at = begin; at.revision < node.revision(); ++pieces) {
    const auto seen = changes_after(*node.state, at, {"orders"});
    ASSERT_TRUE(seen);
    for (const Change& change : seen->changes) EXPECT_EQ(change.key, std::to_string(count++));
    at = seen->up_to;
  }
  EXPECT_EQ(count, 240u);
  EXPECT_EQ(pieces, 3u);
}

TEST_F(ClusterChangesTest, WhatTheTimelineHasForgottenIsSaid) {
  put("orders", "A", 1);
  record::Counters counters = node.state->counters();
  counters.floor = counters.revision;
  node.state->set_counters(counters);
  const auto seen = changes_after(*node.state, begin, {"orders"});
  ASSERT_TRUE(seen);
  EXPECT_TRUE(seen->from_start);
  EXPECT_EQ(seen->up_to.revision, node.revision());
}

}  // namespace
}  // namespace mainstay::cluster
