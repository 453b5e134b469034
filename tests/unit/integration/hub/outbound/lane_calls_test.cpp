// Tests the rules of "What a lookup proves" in docs/integration/adapters/http.md, and responses
// that do not clearly confirm an outbound operation.
#include <set>
#include <string>

#include <gmock/gmock.h>

#include "runtime/integration/extended_adapter.hpp"
#include "tests/unit/integration/hub/built_in_kinds.hpp"
#include "tests/unit/integration/hub/lane_lab.hpp"
#include "tests/unit/integration/hub/outbound/delivery_lab.hpp"

namespace mainstay::integration {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

struct LaneCallsTest : DeliveryLab {
  LaneCallsTest() { look_up_with(R"("lookup":"/orders/{/id}")"); }

  void look_up_with(const std::string& settings) {
    use_kind(definition, "http", R"({"out":[{"type":"ship",)" + settings + "}]}");
  }
  // Changes the order, and simulates a call for this change whose response is lost. The worker's
  // later lookup finds a matching document in the external system.
  void lose_response(const std::string& state, const std::string& key) {
    order("A", state);
    export_all();
    leave_sent(key);
    counterpart.effects.push_back(key);
    run(Millis{60'000});
  }
  void answer_with(const std::string& field, const json::Value& value) {
    counterpart.answer = [this, field, value](const Effect& call) {
      received.push_back(call.key);
      return EffectResult{
          Verdict::done,
          json::Value::object({{field, value}, {"text", json::Value::string("queued")}}),
          "200: queued"};
    };
  }
  void lose_calls() {
    counterpart.answer = [this](const Effect& call) {
      received.push_back(call.key);
      return EffectResult::failed(Verdict::unknown, "timed out");
    };
  }
  std::string letter(const std::string& pointer) const {
    return cluster.text(hub::letters, "erp/" + open_letter(), pointer);
  }
};

TEST_F(LaneCallsTest, FindingTheObjectProvesOnlyItsFirstRevision) {
  lose_response("confirmed", "ship/A/1");
  EXPECT_EQ(effect("ship/A/1", "/state"), "acknowledged");
  lose_response("cancelled", "ship/A/2");
  EXPECT_THAT(letters(), ElementsAre("conflict"));
  EXPECT_THAT(received, IsEmpty());
  replay();
  EXPECT_THAT(received, ElementsAre("ship/A/2 cancelled"));
}

TEST_F(LaneCallsTest, ALookupByKeyOrWithARuleProvesALaterRevision) {
  lose_response("confirmed", "ship/A/1");
  look_up_with(R"("lookup":"/orders/{/id}","lookup_match":{"/Reference":"{key}"})");
  lose_response("picked", "ship/A/2");
  look_up_with(R"("lookup":"/orders/{/id}","lookup_done":{"/Status":"C"})");
  lose_response("packed", "ship/A/3");
  EXPECT_EQ(effect("ship/A/3", "/state"), "acknowledged");
  EXPECT_THAT(letters(), IsEmpty());
  EXPECT_THAT(received, IsEmpty());
}

TEST_F(LaneCallsTest, AnotherDocumentWithTheSameNumberIsNotTakenForTheOperation) {
  counterpart.effects = {"ship/A/1"};
  fail_calls(Verdict::conflict);
  order("A");
  settle();
  EXPECT_THAT(letters(), ElementsAre("conflict"));
  accept_calls();
  replay();
  EXPECT_THAT(received, ElementsAre("ship/A/1 confirmed"));
  EXPECT_THAT(letters(), IsEmpty());
}

TEST_F(LaneCallsTest, AConflictWithoutADocumentIsRetriedBeforeItBecomesADeadLetter) {
  definition.effects.attempts_max = 3;
  int calls = 0;
  counterpart.answer = [&calls](const Effect&) {
    ++calls;
    return EffectResult::failed(Verdict::conflict, "locked");
  };
  order("A");
  run(Millis{60'000});
  EXPECT_GE(calls, 3);
  EXPECT_THAT(letters(), ElementsAre("conflict"));
}

TEST_F(LaneCallsTest, ASuccessThatNoLookupConfirmsIsADeadLetterWithItsResponse) {
  answer_with(unconfirmed_operation, json::Value::boolean(true));
  order("A");
  run(Millis{60'000});
  EXPECT_THAT(received, ElementsAre("ship/A/1"));
  EXPECT_EQ(effect("ship/A/1", "/state"), "parked");
  EXPECT_THAT(letter("/reason"), testing::EndsWith("200: queued"));
  accept_calls();
  replay();
  EXPECT_THAT(received, ElementsAre("ship/A/1", "ship/A/1 confirmed"));
  EXPECT_THAT(letters(), IsEmpty());
}

TEST_F(LaneCallsTest, ALookupThatLagsConfirmsTheResponseEvenForAnotherWorker) {
  cluster.declare("results");
  definition.exports[0].results = "results";
  answer_with(unconfirmed_operation, json::Value::boolean(true));
  order("A");
  run(Millis{5'000});
  EXPECT_EQ(effect("ship/A/1", "/state"), "unknown");
  counterpart.effects = {"ship/A/1"};
  run(Millis{60'000});
  EXPECT_THAT(received, ElementsAre("ship/A/1"));
  EXPECT_EQ(effect("ship/A/1", "/state"), "acknowledged");
  EXPECT_EQ(cluster.text("results", effect_key("erp", "ship/A/1"), "/receipt/text"), "queued");
  EXPECT_THAT(letters(), IsEmpty());
}

TEST_F(LaneCallsTest, DeclaringSettleLooksAnUnconfirmedOperationUpButNeverRepeatsIt) {
  definition.effects.settle.reset();
  answer_with(unconfirmed_operation, json::Value::boolean(true));
  order("A"), order("B");
  settle();
  EXPECT_EQ(letter("/missing"), "effects.settle");
  counterpart.effects = {"ship/A/1"};
  definition.effects.settle = Millis{20'000};
  definition.hash = "declared";
  settle();
  EXPECT_EQ(effect("ship/A/1", "/state"), "acknowledged");
  EXPECT_EQ(letter("/id") + letter("/missing"), "ship/B/1");
  EXPECT_THAT(letter("/reason"), testing::EndsWith("200: queued"));
  EXPECT_EQ(received.size(), 2U);
}

TEST_F(LaneCallsTest, AnOperationThatWaitsForItsResponseIsNotRepeatedIfTheLookupMissesIt) {
  cluster.declare("results");
  definition.exports[0].results = "results";
  answer_with(dropped_response_member, json::Value::number(80'000));
  order("A");
  settle();
  definition.hash = "declared";
  settle();
  EXPECT_THAT(received, ElementsAre("ship/A/1"));
  EXPECT_EQ(letter("/state"), "parked");
}

TEST_F(LaneCallsTest, WithoutSettleAnUnknownOutcomeIsHeldUntilItIsDeclared) {
  definition.effects.settle.reset();
  lose_calls();
  order("A");
  settle();
  EXPECT_EQ(letter("/missing"), "effects.settle");
  definition.hash = "another change";
  settle();
  EXPECT_EQ(letter("/missing"), "effects.settle");
  EXPECT_THAT(received, ElementsAre("ship/A/1"));

  counterpart.effects = {"ship/A/1"};
  definition.effects.settle = Millis{20'000};
  definition.hash = "declared";
  settle();
  EXPECT_EQ(effect("ship/A/1", "/state"), "acknowledged");
  EXPECT_THAT(received, ElementsAre("ship/A/1"));
  EXPECT_THAT(letters(), IsEmpty());
}

TEST_F(LaneCallsTest, WithoutSettleAReplayAllowsOneMoreCall) {
  definition.effects.settle.reset();
  lose_calls();
  order("A");
  settle();
  replay();
  EXPECT_THAT(received, ElementsAre("ship/A/1", "ship/A/1"));
  EXPECT_EQ(letter("/state"), "parked");
}

TEST_F(LaneCallsTest, WithoutSettleOnlyTheCallOfADeadWorkerThatIsNotFoundIsHeld) {
  definition.effects.settle.reset();
  lose_response("confirmed", "ship/A/1");
  EXPECT_THAT(letters(), IsEmpty());
  order("B");
  export_all();
  leave_sent("ship/B/1");
  settle();
  EXPECT_THAT(received, IsEmpty());
  EXPECT_EQ(letter("/missing"), "effects.settle");
}

TEST_F(LaneCallsTest, AResultWaitsUntilTheFieldsOfALargeResponseAreDeclared) {
  cluster.declare("results");
  definition.exports[0].results = "results";
  answer_with(dropped_response_member, json::Value::number(80'000));
  order("A");
  settle();
  EXPECT_EQ(cluster.text("results", effect_key("erp", "ship/A/1"), "/state"), "parked");
  EXPECT_EQ(letter("/missing"), "settings.out.receipt");
  counterpart.effects = {"ship/A/1"};
  definition.hash = "declared";
  settle();
  EXPECT_EQ(cluster.text("results", effect_key("erp", "ship/A/1"), "/receipt"), "found ship/A/1");
  EXPECT_THAT(received, ElementsAre("ship/A/1"));
}

// A folder without a directory of collected files.
struct CollectedFiles final : ExtendedAdapter {
  AdapterTraits traits() const override { return {.has_effects = true, .idempotent = true}; }
  Result<std::vector<json::Value>> decode(const RawMessage&) override {
    return fail(Errc::unsupported, "");
  }
  EffectResult apply(const Effect& effect) override {
    if (waiting.insert(effect.key).second) written.push_back(effect.key);
    return EffectResult::done();
  }
  Result<std::optional<json::Value>> lookup(const Effect& effect) override {
    if (!waiting.contains(effect.key)) return std::optional<json::Value>{};
    return std::optional{json::Value::object()};
  }
  std::set<std::string> waiting;
  std::vector<std::string> written;
};

TEST_F(LaneCallsTest, AFileThatADeadWorkerMayHaveWrittenIsHeldUnlessItIsStillThere) {
  use_kind(definition, "file");
  definition.effects.lanes = 1;
  for (const char* id : {"A", "B", "C"}) order(id);
  export_all();
  for (const char* key : {"ship/A/1", "ship/B/1"}) leave_sent(key);
  CollectedFiles folder;
  folder.waiting = {"ship/B/1"};
  const auto write_files = [&] {
    Lane lane{definition, epoch, 0, folder, cluster, random};
    for (int i = 0; i < 10; ++i) ASSERT_TRUE(lane.step());
  };
  write_files();
  EXPECT_THAT(folder.written, ElementsAre("ship/C/1"));
  EXPECT_EQ(effect("ship/B/1", "/state"), "acknowledged");
  EXPECT_EQ(letter("/id"), "ship/A/1");
  cluster.run(replay_letter(cluster.state, {"erp", open_letter()}).value());
  write_files();
  EXPECT_THAT(folder.written, ElementsAre("ship/C/1", "ship/A/1"));
  EXPECT_THAT(letters(), IsEmpty());
}

TEST_F(LaneCallsTest, AWarningInAReceiptIsADeadLetterThatBlocksNothing) {
  answer_with(std::string{receipt_warning}, json::Value::string("no row was changed"));
  order("A");
  settle();
  EXPECT_EQ(cluster.text(hub::letters, "erp/" + open_letter(), "/reason"), "no row was changed");
  accept_calls();
  order("A", "picked");
  settle();
  EXPECT_THAT(received, ElementsAre("ship/A/1", "ship/A/2 picked"));
}

TEST_F(LaneTest, OrdersWhoseCallsAndLookupsFailDoNotStarveTheOthers) {
  counterpart.answer = [this](const Effect& effect) {
    if (counterpart.broken_lookups.contains(effect.subject))
      return EffectResult::failed(Verdict::unknown, "500");
    counterpart.effects.push_back(effect.key);
    return EffectResult::done();
  };
  for (int i = 0; i < 22; ++i) {
    const std::string number = "A-" + std::to_string(i);
    if (i < 12) counterpart.broken_lookups.insert(number);
    order(number);
  }
  run(Millis{40'000});
  EXPECT_EQ(counterpart.effects.size(), 10U);
  counterpart.broken_lookups.clear();
  run(Millis{60'000});
  EXPECT_EQ(counterpart.effects.size(), 22U);
}

}  // namespace
}  // namespace mainstay::integration
