#include "runtime/integration/hub/inbound/late_messages.hpp"

#include <gtest/gtest.h>

#include "runtime/integration/hub/trace/trace.hpp"
#include "tests/unit/integration/hub/source_lab.hpp"

namespace mainstay::integration {
namespace {

struct LateMessageTest : SourceTest {
  // Imports a message for order A after `pause`. The message sets the order's state to its own
  // sequence number, so the state shows which message was applied.
  void take_after(Millis pause, const std::string& sequence) {
    cluster.advance(pause);
    give(order_message("A", sequence, sequence));
    run();
  }
  std::string letter(const std::string& version, const std::string& pointer) const {
    return cluster.text(hub::letters, "erp/in/A@" + version, pointer);
  }
  void replay(const std::string& version) {
    const std::string key = "erp/in/A@" + version;
    LetterRow row = letter_row(cluster.value(hub::letters, key).value()).value();
    row.state = LetterState::replay;
    cluster.put(hub::letters, key, json::to_text(to_value(row)));
    run();
  }

  static constexpr Millis minute{60'000};
};

TEST_F(LateMessageTest, ASkippedUpdateShowsInTheTrace) {
  for (const char* sequence : {"10", "1", "2", "3", "4"}) take_after(Millis{10}, sequence);
  EXPECT_EQ(state_of("A"), "10");
  EXPECT_EQ(cluster.count(hub::letters), 0u) << "a burst of late messages is no restart";
  const std::string trace = json::to_text(trace_of(
      cluster.state, [](std::string_view) { return true; }, "A"));
  EXPECT_NE(trace.find("the sequence '4' for the record 'A' in 'orders' is lower"), trace.npos)
      << trace;
}

TEST_F(LateMessageTest, ALaterButLowerTotalOfAMachineIsADeadLetter) {
  cluster.declare("production_reports");
  map_states(definition, "count", R"({"mapping":"count","version":1,"records":[{
    "collection":"production_reports","key":"/report","sequence":"/good",
    "value":{"report":"/report","order":"/order","good":"/good","time":"/time",
             "unit":{"$const":"C62"},"cumulative":true,"origin":{"id":{"$context":"id"}}}}]})");
  const auto count = [this](const std::string& good, const std::string& hour) {
    give({"A", good, "count", "", "application/json",
          R"({"report":"K","order":"J","good":")" + good + R"(","time":"2024-01-01T)" + hour +
              R"(:00:00Z"})"});
    run();
  };
  count("100", "08");
  count("3", "07");
  EXPECT_EQ(cluster.count(hub::letters), 0u) << "a late message";
  count("98", "09");
  EXPECT_NE(letter("98", "/reason").find("fell from 100 to 98"), std::string::npos);
  EXPECT_EQ(cluster.text("production_reports", "K", "/good"), "100");
}

TEST_F(LateMessageTest, ARestartedSequenceBecomesADeadLetterWhoseReplayContinuesTheRecord) {
  for (const char* sequence : {"900", "1", "2", "3", "4"}) take_after(minute, sequence);
  EXPECT_EQ(state_of("A"), "900");
  EXPECT_EQ(letter("3", "/class") + letter("4", "/class"), "sequencesequence");
  replay("4");
  replay("3");
  EXPECT_EQ(state_of("A"), "4") << "the older letter does not override the newer one";
  take_after(minute, "5");
  EXPECT_EQ(state_of("A"), "5");
}

TEST_F(LateMessageTest, AnOldRowThatEveryExportRepeatsIsNoRestart) {
  take_after(minute, "900");
  for (const char* file : {"monday", "tuesday", "wednesday", "thursday"}) {
    RawMessage row = order_message("A", "1", "1");
    row.id = file;
    cluster.advance(minute);
    give(row);
    run();
  }
  EXPECT_EQ(state_of("A"), "900");
  EXPECT_EQ(cluster.count(hub::inbox), 5u);
  EXPECT_EQ(cluster.count(hub::letters), 0u);
}

TEST_F(LateMessageTest, ADeletedKeyCanBeUsedAgainWithALowerSequence) {
  take_after(minute, "900");
  record::Action removal;
  removal.kind = record::ActionKind::remove;
  removal.collection = "orders", removal.key = "A";
  ASSERT_FALSE(cluster.run(record::single(removal)).refused);
  for (const char* sequence : {"1", "2", "3"}) take_after(minute, sequence);
  replay("3");
  EXPECT_EQ(state_of("A"), "3");
}

TEST_F(LateMessageTest, ATimeInTheFutureDoesNotBlockTheRecord) {
  take_after(minute, "9999-12-31T00:00:00Z");
  const std::string earlier = time_text(cluster.wall() - 60 * minute);
  take_after(minute, earlier);
  EXPECT_EQ(letter(earlier, "/class"), "sequence") << "it may be older or newer";
  const std::string now = time_text(cluster.wall());
  take_after(minute, now);
  EXPECT_EQ(state_of("A"), now);
}

TEST_F(LateMessageTest, AnOlderVersionLeavesTheDeadLetterOfANewerOne) {
  RawMessage broken = order_message("A", "5");
  broken.body = "?";
  give(broken);
  take_after(minute, "4");
  EXPECT_EQ(letter("5", "/state"), "parked");
  take_after(minute, "6");
  EXPECT_EQ(letter("5", "/state"), "resolved");
}

}  // namespace
}  // namespace mainstay::integration
