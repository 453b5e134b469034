#include "runtime/integration/hub/outbound/results.hpp"

#include <gmock/gmock.h>

#include "runtime/integration/hub/letters/letter_changes.hpp"
#include "tests/unit/integration/hub/built_in_kinds.hpp"
#include "tests/unit/integration/hub/lane_lab.hpp"

namespace mainstay::integration {
namespace {

struct ResultsTest : LaneTest {
  ResultsTest() {
    cluster.declare("results");
    definition.exports[0].results = "results";
  }
  std::string result(const std::string& id, const std::string& pointer) const {
    return cluster.text("results", effect_key("erp", "ship/" + id + "/1"), pointer);
  }
  static LetterName letter(const char* direction, const std::string& id) {
    return {"erp", letter_key("erp", direction, id).substr(4)};
  }
};

TEST_F(ResultsTest, TheResultIsCommittedWithTheAcknowledgementWheneverTheWorkerDies) {
  for (std::uint64_t calls = 0; calls < 30; ++calls) {
    const std::string id = std::to_string(calls);
    order(id);
    export_all();
    try {
      executioner.kill_after(calls);
      run();
    } catch (const Killed&) {
    }
    executioner.kill_after(Executioner::spared);
    EXPECT_EQ(effect("ship/" + id + "/1", "/state") == "acknowledged",
              !result(id, "/state").empty());
    run(Millis{15'000});
    EXPECT_EQ(result(id, "/source_key"), id);
    const json::Value stored =
        cluster.value("results", effect_key("erp", "ship/" + id + "/1")).value();
    EXPECT_EQ(
        result(id, "/receipt"),
        (stored.find("looked_up") != nullptr ? "found ship/" : "receipt of ship/") + id + "/1");
  }
}

TEST_F(ResultsTest, AParkedOperationEndsAsAcknowledgedOrDiscarded) {
  counterpart.answer = [](const Effect&) {
    return EffectResult::failed(Verdict::refused, "no such street");
  };
  order("A"), order("B");
  run();
  EXPECT_EQ(result("A", "/state") + " " + result("A", "/reason"), "parked no such street");
  counterpart.answer = nullptr;
  cluster.run(replay_letter(cluster.state, letter("out", "ship/A/1")).value());
  cluster.run(discard_letter(cluster.state, letter("out", "ship/B/1"), "kim", "now").value());
  EXPECT_EQ(result("B", "/state") + " " + result("B", "/reason"), "discarded no such street");
  run(Millis{15'000});
  EXPECT_EQ(result("A", "/state"), "acknowledged");
}

// After a take-over, the other region's acknowledgement can replace the row of a parked operation.
TEST_F(ResultsTest, DiscardingTheDeadLetterOfAnAcknowledgedOperationOnlyClosesIt) {
  counterpart.answer = [](const Effect&) { return EffectResult::failed(Verdict::refused, "no"); };
  order("A"), order("A", "closed");
  run();
  counterpart.answer = nullptr;
  const std::string key = effect_key("erp", "ship/A/1");
  EffectRow row = find_effect(cluster.state, key).value();
  ASSERT_EQ(row.state, EffectState::parked);
  row.state = EffectState::acknowledged;
  cluster.put(hub::effects, key, json::to_text(to_value(row)));
  run(Millis{15'000});
  ASSERT_EQ(effect("ship/A/2", "/state"), "intent");

  const LetterName name = letter("out", "ship/A/1");
  const record::Command discard = discard_letter(cluster.state, name, "kim", "now").value();
  EXPECT_EQ(discard.actions.size(), 1U);
  ASSERT_FALSE(cluster.run(discard).refused);
  EXPECT_EQ(cluster.text(hub::letters, name.key(), "/state"), "discarded");
  run(Millis{15'000});
  EXPECT_EQ(effect("ship/A/1", "/state"), "acknowledged");
  EXPECT_THAT(counterpart.effects, testing::ElementsAre("ship/A/2"));
}

TEST_F(ResultsTest, ADiscardedRevisionIsSupersededIfItsCorrectionWaits) {
  counterpart.answer = [](const Effect&) { return EffectResult::failed(Verdict::refused, "no"); };
  order("A"), order("A", "closed");
  run();
  cluster.run(discard_letter(cluster.state, letter("out", "ship/A/1"), "kim", "now").value());
  EXPECT_EQ(result("A", "/state"), "superseded");
}

TEST_F(ResultsTest, ARejectedResultWaitsInADeadLetterAndBlocksNothing) {
  cluster.declare("results", R"({"schema":{"required":["other"]}})");
  order("A"), order("A", "closed");
  run();
  definition.exports[0].results = "undeclared";
  order("B");
  run();
  EXPECT_EQ(cluster.count(hub::letters), 3U);
  definition.exports[0].results = "results";
  const LetterName name = letter("export", "ship/A/1@result");
  for (const char* state : {"parked", "resolved"}) {
    cluster.run(replay_letter(cluster.state, name).value());
    run();
    EXPECT_EQ(cluster.text(hub::letters, name.key(), "/state"), state);
    cluster.declare("results");
  }
  EXPECT_EQ(result("A", "/receipt"), "receipt of ship/A/1");
  EXPECT_THAT(counterpart.effects, testing::ElementsAre("ship/A/1", "ship/A/2", "ship/B/1"));
}

TEST_F(ResultsTest, OnlyTheResultKeepsALongResponse) {
  use_kind(definition, "http");
  const std::string label(20'000, 'x');
  counterpart.answer = [&label](const Effect&) {
    return EffectResult::done(json::Value::object({{"body", json::Value::string(label)}}));
  };
  order("A");
  run();
  EXPECT_EQ(result("A", "/receipt/body"), label);
  EXPECT_EQ(effect("ship/A/1", "/receipt/body"), "");
}

TEST_F(ResultsTest, TheSettingNamesAnotherCollectionOfTheUser) {
  const auto parse = [](const std::string& name) {
    return parse_definition(
        "erp",
        json::parse(R"({"kind":"lab","export":[{"collection":"orders","results":")" + name +
                    "\"}]}")
            .value(),
        {}, {});
  };
  EXPECT_EQ(parse("results").value().exports[0].results, "results");
  for (const char* name : {"orders", "hub-effects", "_tokens", "a b", ""})
    EXPECT_FALSE(parse(name)) << name;
}

}  // namespace
}  // namespace mainstay::integration
