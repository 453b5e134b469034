// Tests updates that appear to be outdated. The hub applies such an update if it is known to be
// current, and reports it as a dead letter if it might be current.
#include <gtest/gtest.h>

#include "runtime/integration/hub/trace/trace.hpp"
#include "tests/unit/integration/hub/source_lab.hpp"

namespace mainstay::integration {
namespace {

struct SkippedUpdateTest : SourceTest {
  SkippedUpdateTest() {
    definition.source->order = SubjectOrder::strict;
    definition.source->types["order"] = lab_mapping(R"({"mapping":"order","version":1,"records":[
        {"collection":"orders","key":"/id","sequence":"/seq","value":{"status":"/state"}},
        {"collection":"orders","key":{"$const":"last"},"value":{"state":"/state"}}]})");
  }
  // Imports a message for order A and returns outcome(). The ID "A" stands for a polled snapshot of
  // the order. Any other ID stands for a file.
  std::string take(const std::string& id, const std::string& state,
                   const std::string& sequence = "") {
    RawMessage message = order_message("A", sequence, state);
    message.id = id;
    message.subject = "A";
    message.version = id == "A" ? state_version(message.body) : "";
    give(message);
    return outcome();
  }
  // Runs the source and returns the order's status, plus one "!" for each open dead letter.
  std::string outcome() {
    run();
    std::string text = cluster.text("orders", "A", "/status");
    scan_rows(cluster.state, hub::letters, "", [&text](std::string_view, const json::Value& row) {
      if (text_of(row, "state") == "parked") text += "!";
      return true;
    });
    return text;
  }
};

TEST_F(SkippedUpdateTest, AReopeningIsReportedAndHoldsUpNothing) {
  take("f1", "cancelled");
  EXPECT_EQ(take("f2", "confirmed"), "cancelled!");
  EXPECT_EQ(state_of("last"), "confirmed") << "the rest of the message is applied";
  const std::string trace = json::to_text(trace_of(
      cluster.state, [](std::string_view) { return true; }, "A"));
  EXPECT_NE(trace.find("may now differ"), trace.npos) << trace;
  EXPECT_EQ(take("f3", "released"), "cancelled!");
  EXPECT_EQ(take("f4", "cancelled"), "cancelled");
}

TEST_F(SkippedUpdateTest, AReplayAppliesTheUpdate) {
  take("f1", "cancelled");
  take("f2", "confirmed");
  LetterRow row = letter_row(cluster.value(hub::letters, "erp/in/f2").value()).value();
  row.state = LetterState::replay;
  cluster.put(hub::letters, "erp/in/f2", json::to_text(to_value(row)));
  EXPECT_EQ(outcome(), "confirmed");
}

TEST_F(SkippedUpdateTest, APolledStateGoesBackUnlessSomebodyElseSetTheStatus) {
  take("A", "confirmed");
  EXPECT_EQ(take("A", "draft"), "draft");
  json::Value order = cluster.value("orders", "A").value();
  order.set("status", json::Value::string("cancelled"));
  cluster.put("orders", "A", json::to_text(order));
  EXPECT_EQ(take("A", "confirmed"), "cancelled!");
}

TEST_F(SkippedUpdateTest, ALowerSequenceIsReportedOnlyIfItMayBeCurrent) {
  take("A", "confirmed", "2025-10-26T00:55:00Z");
  EXPECT_EQ(take("f1", "draft", "2025-10-25T12:00:00Z"), "confirmed");
  EXPECT_EQ(take("f2", "draft", "2025-10-26T00:05:00Z"), "confirmed!");
  EXPECT_EQ(take("A", "cancelled", "2025-10-26T00:10:00Z"), "cancelled");
  EXPECT_EQ(take("A", "draft", "2025-10-20T00:00:00Z"), "cancelled!");
}

TEST_F(SkippedUpdateTest, ASweepReportsACurrentStateWithALowerSequence) {
  take("A", "confirmed", "9");
  RawMessage& row = counterpart.messages.back();
  row.body = order_message("A", "8", "cancelled").body;
  row.version = state_version(row.body);
  CommandRow sweep;
  sweep.adapter = "erp", sweep.id = "1", sweep.command = "sweep";
  sweep.at = time_text(cluster.wall());
  cluster.put(hub::commands, "erp/1", json::to_text(to_value(sweep)));
  EXPECT_EQ(outcome(), "confirmed!");
}

TEST_F(SkippedUpdateTest, APollThatBringsOnlyDuplicatesWaitsForItsInterval) {
  definition.kind = "http";
  take("A", "confirmed");
  give(counterpart.messages.back());
  EXPECT_EQ(run(1), Step::idle);
  EXPECT_EQ(counts.duplicates, 1U);
}

TEST_F(SkippedUpdateTest, ANewQuantityRevivesADeletedLine) {
  cluster.put("orders", "A", R"({"lines":[{"line":"A","status":"cancelled","quantity":"0"}]})");
  definition.source->types["order"] = lab_mapping(R"({"mapping":"change","version":1,"records":[
      {"collection":"orders","key":"/id","operation":"merge","lists":{"lines":"line"},
       "value":{"lines":[{"line":"/id","quantity":"/state"}]}}]})");
  take("f1", "5");
  EXPECT_EQ(json::find(cluster.value("orders", "A").value(), "/lines/0/status"), nullptr);
}

TEST_F(SkippedUpdateTest, ADecidedResultKeepsItsDecisionAndItsLot) {
  cluster.declare("quality_results", "{}");
  definition.source->types["quality"] = lab_mapping(R"({"mapping":"q","version":1,"records":[
      {"collection":"quality_results","key":{"$context":"id"},"value":"."}]})");
  for (const char* id : {"P", "Q"})
    give({id, "scrap", "quality", id, "application/json", R"({"lot":"A","disposition":"scrap"})"});
  EXPECT_EQ(outcome().find('!'), std::string::npos);
  give({"P", "", "quality", "P", "application/json", R"({"lot":"A"})"});
  give(
      {"Q", "rework", "quality", "Q", "application/json", R"({"lot":"B","disposition":"rework"})"});
  EXPECT_TRUE(outcome().ends_with("!!"));
  for (const char* id : {"P", "Q"})
    EXPECT_EQ(cluster.text("quality_results", id, "/disposition"), "scrap");
}

}  // namespace
}  // namespace mainstay::integration
