// Tests updates that appear to be outdated. The hub applies such an update if it is known to be
// current, and reports it as a dead letter if it might be current.
#include <gtest/gtest.h>

#include "runtime/integration/hub/trace/trace.hpp"
#include "tests/unit/integration/hub/built_in_kinds.hpp"
#include "tests/unit/integration/hub/source_lab.hpp"

namespace mainstay::integration {
namespace {

struct SkippedUpdateTest : SourceTest {
  SkippedUpdateTest() {
    definition.source->order = SubjectOrder::strict;
    map_states(definition, "order", R"({"mapping":"order","version":1,"records":[
        {"collection":"orders","key":"/id","sequence":"/seq","value":{"status":"/state"}},
        {"collection":"orders","key":{"$const":"last"},"operation":"merge","value":{"state":"/state"}}]})");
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

TEST_F(SkippedUpdateTest, AReportedSkipHoldsUpNothing) {
  take("A", "cancelled", "9");
  EXPECT_EQ(take("A", "confirmed", "8"), "cancelled!");
  EXPECT_EQ(state_of("last"), "confirmed") << "the rest of the message is applied";
  const std::string trace = json::to_text(trace_of(
      cluster.state, [](std::string_view) { return true; }, "A"));
  EXPECT_NE(trace.find("may now differ"), trace.npos) << trace;
  EXPECT_EQ(take("A", "released", "10"), "released");
}

TEST_F(SkippedUpdateTest, AReplayAppliesTheUpdate) {
  take("f1", "cancelled", "2025-10-26T00:55:00Z");
  EXPECT_EQ(take("f2", "confirmed", "2025-10-26T00:05:00Z"), "cancelled!");
  LetterRow row = letter_row(cluster.value(hub::letters, "erp/in/f2").value()).value();
  row.state = LetterState::replay;
  cluster.put(hub::letters, "erp/in/f2", json::to_text(to_value(row)));
  EXPECT_EQ(outcome(), "confirmed");
}

TEST_F(SkippedUpdateTest, APolledStateMayGoBack) {
  take("A", "confirmed", "1");
  EXPECT_EQ(take("A", "draft", "1"), "draft");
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
  use_kind(definition, "http");
  take("A", "confirmed");
  give(counterpart.messages.back());
  EXPECT_EQ(run(1), Step::idle);
  EXPECT_EQ(counts.duplicates, 1U);
}

TEST_F(SkippedUpdateTest, ANewQuantityRevivesADeletedLine) {
  cluster.put("orders", "A", R"({"lines":[{"line":"A","status":"cancelled","quantity":"0"}]})");
  map_states(definition, "order", R"({"mapping":"change","version":1,"records":[
      {"collection":"orders","key":"/id","operation":"merge","lists":{"lines":"line"},
       "value":{"lines":[{"line":"/id","quantity":"/state"}]}}]})");
  take("f1", "5");
  EXPECT_EQ(json::find(cluster.value("orders", "A").value(), "/lines/0/status"), nullptr);
}

}  // namespace
}  // namespace mainstay::integration
