#include "runtime/integration/hub/regions.hpp"

#include <gmock/gmock.h>

#include "runtime/integration/hub/commands.hpp"
#include "runtime/integration/hub/inbound/source.hpp"
#include "runtime/integration/hub/outbound/numbers.hpp"
#include "runtime/integration/hub/reconcile/comparison.hpp"
#include "runtime/integration/hub/status/adapter_health.hpp"
#include "tests/unit/integration/hub/pair_lab.hpp"

namespace mainstay::integration {
namespace {

struct HubRegionsTest : PairTest {
  std::string sent() const {
    std::string keys;
    for (const std::string& key : counterpart.effects) keys += (keys.empty() ? "" : " ") + key;
    return keys;
  }
  static std::string state_in(const LabHub& region, const std::string& effect) {
    return region.text(hub::effects, effect_key("erp", effect), "/document/state");
  }
  static std::uint64_t number(LabHub& region, const std::string& name) {
    return HubNumbers{region.begin("erp"), region}.number_of("s", name).value().value_or(0);
  }
  // Advances the adapter's verification after a take-over. The definition has no source and no
  // exports, so the verification does not wait for these.
  void tend(LabHub& region) {
    AdapterDefinition plain;
    plain.name = "erp";
    for (int i = 0; i < 2; ++i)
      write(region, update_verification(region.state, plain, region.wall()));
  }
};

TEST_F(HubRegionsTest, AClusterWithoutAPeerStoresNothingAboutRegions) {
  order(north, "A", "new");
  work(north);
  EXPECT_EQ(
      north.value(hub::effects, effect_key("erp", "ship/A/1"))->find("source")->members().size(),
      4u);
  EXPECT_EQ(north.value(hub::positions, "erp/feed")->members().size(), 6u);
}

TEST_F(HubRegionsTest, EveryVersionIsSentOnceThroughAHandOverAndBack) {
  order(north, "A", "1");
  work(north);
  pair();
  order(north, "A", "2");
  work(north);
  order(north, "A", "3");
  hand_over(north);
  order(south, "A", "4");
  work(south);
  hand_over(south);
  order(north, "A", "5");
  work(north);
  EXPECT_EQ(sent(), "ship/A/1 ship/A/2 ship/A/3 ship/A/4 ship/A/5");
  EXPECT_EQ(state_in(north, "ship/A/5"), "5");
}

TEST_F(HubRegionsTest, AChangeThatTheOldPrimaryHadNotReceivedIsExported) {
  pair();
  order(south, "B", "new");
  pass(Millis{1'000});
  order(north, "A", "new");
  work(north);
  hand_over(north);
  work(south);
  EXPECT_EQ(sent(), "ship/A/1 ship/B/1");
}

TEST_F(HubRegionsTest, ChangesThatAreReadAgainAreNotSentAgain) {
  pair();
  order(south, "B", "new");
  for (const char* state : {"1", "2", "1"}) order(north, "A", state);
  send(north, south);
  work(north);
  hand_over(north);
  work(south);
  EXPECT_EQ(sent(), "ship/A/1 ship/A/2 ship/A/3 ship/B/1");
}

TEST_F(HubRegionsTest, WaitingEffectsOfBothRegionsKeepTheirOrder) {
  order(north, "A", "1");
  export_in(north);
  pair();
  hand_over(north);
  order(south, "A", "2");
  export_in(south);
  hand_over(south);
  order(north, "A", "3");
  export_in(north);
  must(north, record::remove_region());
  order(north, "A", "4");
  work(north);
  EXPECT_EQ(sent(), "ship/A/1 ship/A/2 ship/A/3 ship/A/4");
}

TEST_F(HubRegionsTest, ADiscardedLetterIsNotParkedAgainByTheOtherRegion) {
  definition.exports = {{"orders", lab_mapping(R"({"mapping": "m", "version": 1, "effects": [
      {"type": "ship", "key": "/id", "document": {"$path": "/missing", "required": true}}]})")}};
  pair();
  order(south, "A", "0");
  order(south, "A", "1");
  pass(Millis{1'000});
  order(north, "A", "2");
  send(north, south);
  work(north);
  std::string key;
  scan_rows(north.state, hub::letters, "", [&key](std::string_view found, const json::Value&) {
    key = found;
    return false;
  });
  write(north, {patch_action(hub::letters, key, letter_patch(LetterState::discarded, "now"))});
  hand_over(north);
  work(south);
  EXPECT_EQ(south.count(hub::letters), 3u);
  EXPECT_EQ(south.text(hub::letters, key, "/state"), "discarded");
}

TEST_F(HubRegionsTest, ACallOfTheOldPrimaryIsAwaitedWhateverItsClockSays) {
  south.advance(Millis{600'000});
  pair();
  order(north, "A", "new");
  export_in(north);
  write(north, {patch_action(
                   hub::effects, effect_key("erp", "ship/A/1"),
                   json::Value::object({{"state", json::Value::string("sent")},
                                        {"attempt", json::Value::number(std::uint64_t{1})},
                                        {"sent", json::Value::string(time_text(north.wall()))}}))});
  hand_over(north);
  work(south, 10);
  EXPECT_EQ(sent(), "");
  work(south, 15);
  EXPECT_EQ(sent(), "ship/A/1");
}

TEST_F(HubRegionsTest, ALaneThatSleptThroughTwoHandOversForgetsWhatItKnew) {
  pair();
  order(north, "A", "new");
  export_in(north);
  Lane lane{definition, start(north), 0, adapter, north, random};
  counterpart.answer = [](const Effect&) { return EffectResult{Verdict::transient, {}, "down"}; };
  drain(lane);
  hand_over(north);
  counterpart.answer = [this](const Effect& effect) {
    counterpart.effects.push_back(effect.key);
    return EffectResult{Verdict::unknown, {}, "no answer"};
  };
  work(south);
  hand_over(south);
  counterpart.answer = nullptr;
  for (int second = 0; second < 20; ++second) {
    pass(Millis{1'000});
    drain(lane);
  }
  EXPECT_EQ(sent(), "ship/A/1");
  EXPECT_EQ(lane.waiting(), 0u);
}

TEST_F(HubRegionsTest, AfterATakeOverTheLanesWaitAndThenAskBeforeTheySend) {
  pair();
  order(north, "A", "new");
  export_in(north);
  order(north, "B", "new");
  exchange();
  work(north);
  lose_north();
  order(south, "C", "new");
  must(south, end_verification(south.state, "erp", "test").value());
  work(south, 10);
  EXPECT_EQ(sent(), "ship/A/1 ship/B/1");
  work(south, 5);
  EXPECT_EQ(sent(), "ship/A/1 ship/B/1 ship/C/1");
}

TEST_F(HubRegionsTest, ANewVersionIsSentAlthoughTheLostRegionUsedItsNumber) {
  pair();
  order(north, "A", "north");
  work(north);
  lose_north();
  order(south, "A", "south");
  work(south, 20);
  EXPECT_EQ(sent(), "ship/A/1 ship/A/2");
  EXPECT_EQ(state_in(south, "ship/A/2"), "south");
}

TEST_F(HubRegionsTest, AnOrderThatReturnsBeforeItsReceiptIsNotSentAgain) {
  pair();
  order(north, "A", "new");
  work(north);
  lose_north();
  work(south, 15);
  tend(south);
  pass(Millis{1'000});
  while (!south.value("orders", "A")) send(north, south, 1);
  work(south, 2);
  return_north();
  work(south, 2);
  EXPECT_EQ(sent(), "ship/A/1");
}

TEST_F(HubRegionsTest, TheCurrentVersionIsSentAgainIfTheLostRegionSentOneThatLoses) {
  pair();
  order(north, "A", "kept");
  work(north);
  exchange();
  order(north, "A", "lost");
  work(north);
  lose_north();
  order(south, "A", "kept");
  work(south, 15);
  return_north();
  work(south, 2);
  EXPECT_EQ(sent(), "ship/A/1 ship/A/2 ship/A/3");
  EXPECT_EQ(state_in(south, "ship/A/3"), "kept");
}

TEST_F(HubRegionsTest, VerificationLastsFromTheTakeOverUntilThePeerHasReturned) {
  pair();
  hand_over(north);
  EXPECT_FALSE(verification_of(south.state, "erp"));
  hand_over(south);
  lose_north();
  EXPECT_TRUE(verification_of(south.state, "erp"));
  tend(south);
  EXPECT_THAT(verification_of(south.state, "erp").value().detail,
              testing::HasSubstr("other region"));
  return_north();
  tend(south);
  EXPECT_FALSE(verification_of(south.state, "erp"));
  write(south, old_commands(south.state, "erp", south.wall() + 2 * commands_kept));
  EXPECT_TRUE(south.value(hub::commands, "erp/restore/doubt"));
  EXPECT_FALSE(verification_of(south.state, "added-later"));
}

TEST_F(HubRegionsTest, ThePeersReturnEndsTheVerificationOfAnExportWithoutAReconciliation) {
  definition.source.reset();
  ASSERT_TRUE(definition.reconciles.empty() && !definition.exports.empty());
  const auto is_verifying = [this] {
    for (int i = 0; i < 3; ++i)
      write(south, update_verification(south.state, definition, south.wall()));
    return verification_of(south.state, "erp").has_value();
  };
  pair();
  lose_north();
  start(south);
  EXPECT_TRUE(is_verifying());
  return_north();
  EXPECT_FALSE(is_verifying());
}

TEST_F(HubRegionsTest, AReconciliationOfTheLostRegionEndsNoVerification) {
  definition.source.reset();
  definition.reconciles.emplace_back().name = "all";
  const auto pass_in = [](LabHub& region) {
    ReconciliationRow row;
    row.cut = row.verified_through = time_text(region.wall());
    row.advanced = true;
    write(region,
          {put_action(hub::reconciliations, reconciliation_key("erp", "all"), to_value(row))});
  };
  const auto is_verifying = [this] {
    for (int i = 0; i < 3; ++i)
      write(south, update_verification(south.state, definition, south.wall()));
    return verification_of(south.state, "erp").has_value();
  };
  north.advance(Millis{600'000});
  pair();
  pass_in(north);
  lose_north();
  start(south);
  return_north();
  EXPECT_TRUE(is_verifying());
  pass(Millis{1'000});
  pass_in(south);
  EXPECT_FALSE(is_verifying());
}

TEST_F(HubRegionsTest, AnEndedVerificationOpensAgainOnceWhenThePeerReturns) {
  pair();
  lose_north();
  start(south);
  EXPECT_EQ(south.text(hub::commands, "erp/restore/sweep", "/state"), "asked");
  must(south, end_verification(south.state, "erp", "test").value());
  EXPECT_FALSE(verification_of(south.state, "erp"));
  return_north();
  EXPECT_TRUE(verification_of(south.state, "erp"));
  must(south, end_verification(south.state, "erp", "test").value());
  hand_over(south);
  EXPECT_FALSE(verification_of(south.state, "erp"));
  EXPECT_FALSE(verification_of(north.state, "erp"));
}

TEST_F(HubRegionsTest, AnEarlierTakeOverDoesNotEndTheVerificationOfARestore) {
  pair();
  lose_north();
  return_north();
  must(south, record::unpair_copy());
  ASSERT_FALSE(verification_of(south.state, "added-later"));
  write(south, begin_verification(south.state, {"added-later"}));
  EXPECT_TRUE(verification_of(south.state, "added-later"));
}

TEST_F(HubRegionsTest, RemovingThePrimaryMakesTheAdaptersVerify) {
  pair();
  order(north, "A", "new");
  export_in(north);
  exchange();
  work(north);
  must(south, record::remove_region());
  EXPECT_TRUE(verification_of(south.state, "erp"));
  order(south, "B", "new");
  work(south, 15);
  EXPECT_EQ(sent(), "ship/A/1 ship/B/1");
}

TEST_F(HubRegionsTest, NumbersContinueAfterAHandOverAndJumpOnceAfterATakeOver) {
  EXPECT_EQ(number(north, "a"), 1u);
  pair();
  hand_over(north);
  EXPECT_EQ(number(south, "b"), 2u);
  hand_over(south);
  EXPECT_EQ(number(north, "lost"), 3u);
  lose_north();
  EXPECT_EQ(number(south, "c"), 100'001u + 4 * 31);
  return_north();
  hand_over(south);
  EXPECT_EQ(number(north, "d"), 100'002u + 4 * 31);
}

TEST_F(HubRegionsTest, AnExpiredLeaseParksNoMessage) {
  pair();
  counterpart.messages = {order_message("A", "1")};
  Source source{definition, start(north), adapter, north, random};
  north.advance(Millis{20'000});
  int commits = 0;
  north.on_commit = [&](const record::Command&) {
    if (++commits == 2) must(north, record::resume_lease());
  };
  const auto step = source.step();
  ASSERT_FALSE(step);
  EXPECT_EQ(step.error().code, Errc::wrong_region);
  EXPECT_EQ(north.count(hub::letters), 0u);
}

TEST_F(HubRegionsTest, AnAdapterThatHasMovedAwayIsNotOverdue) {
  pair();
  work(north);
  north.put(hub::nodes, "1", R"({"node":1,"boot":"b","adapters":{"erp":{"kind":"lab"}}})");
  hand_over(north);
  for (int second = 0; second < 120; ++second) pass(Millis{1'000});
  EXPECT_EQ(adapter_health(north.state, north.wall(), {}).at("erp").state, AdapterState::standby);
  exchange();
  hand_over(south);
  start(north);
  EXPECT_EQ(adapter_health(north.state, north.wall(), {}).at("erp").state, AdapterState::starting);
}

}  // namespace
}  // namespace mainstay::integration
