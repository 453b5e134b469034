// Tests the verification after a restore, when the external system (counterpart) has received
// operations that the restored records lack. Operations that were sent in the lost period must not
// be sent again, but later ones must be sent.
#include "runtime/integration/hub/verification.hpp"

#include <gmock/gmock.h>

#include "runtime/integration/hub/reconcile/comparison.hpp"
#include "runtime/record/restored.hpp"
#include "tests/unit/integration/hub/lane_lab.hpp"

namespace mainstay::integration {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

struct VerificationTest : LaneTest {
  // Puts the records into the state that `mainstay restore cluster` leaves.
  void restore() {
    record::Counters counters = cluster.state.counters();
    counters.revision = record::last_restore(counters.revision) + record::restored_revisions;
    cluster.state.set_counters(counters);
    write(begin_verification(cluster.state, {"erp"}));
    epoch = cluster.begin("erp");
    cluster.advance(Millis{20'000});  // No call of the lost cluster can take effect any more.
  }
  // Advances the verification, as the node that runs the adapter does once a minute.
  void tend() {
    cluster.advance(Millis{60'000});
    write(update_verification(cluster.state, definition, cluster.wall()));
  }
  void write(std::vector<record::Action> actions) {
    if (actions.empty()) return;
    record::Command command;
    command.actions = std::move(actions);
    EXPECT_FALSE(cluster.run(std::move(command)).refused);
  }
  // Writes an order and its inbox row, as the source worker does.
  void receive(const std::string& id, const std::string& state = "confirmed") {
    write({put_action("orders", id, json::parse(order_message(id, "1", state).body).value()),
           put_action(hub::inbox, inbox_key("erp", id, state), to_value(InboxRow{}))});
  }
  void end_sweep() {
    const std::string key = "erp/restore/sweep";
    auto row = command_row(*cluster.value(hub::commands, key)).value();
    row.state = "done";
    cluster.put(hub::commands, key, json::to_text(to_value(row)));
  }
  std::string waits_for() const {
    const auto verification = verification_of(cluster.state, "erp");
    return verification ? verification->detail : "nothing";
  }
};

TEST_F(VerificationTest, WhatWasSentInTheLostTimeIsNotSentAgain) {
  order("open");
  export_all();
  order("not exported yet");
  restore();
  receive("swept");
  order("new");
  counterpart.effects = {"ship/open/1", "ship/not exported yet/1", "ship/swept/1"};
  run();
  EXPECT_EQ(counterpart.effects.size(), 4U);
  for (const char* id : {"open", "not exported yet", "swept", "new"}) {
    const std::string key = "ship/" + std::string{id} + "/1";
    EXPECT_EQ(counterpart.times(key), 1U) << key;
    EXPECT_EQ(effect(key, "/state"), "acknowledged");
  }
  EXPECT_EQ(effect("ship/swept/1", "/receipt"), "found ship/swept/1");
  EXPECT_EQ(effect("ship/new/1", "/receipt"), "receipt of ship/new/1");
}

TEST_F(VerificationTest, ASourceWithoutAPositionIsSwept) {
  definition.source.emplace();
  restore();
  write(prepare_adapter(cluster.state, definition, cluster.wall()));
  ASSERT_TRUE(is_recovering(cluster.state, "erp")) << "it is newer than the backup";
  end_sweep();
  write(prepare_adapter(cluster.state, definition, cluster.wall()));
  EXPECT_FALSE(is_recovering(cluster.state, "erp"));
  restore();
  EXPECT_TRUE(is_recovering(cluster.state, "erp")) << "it had received nothing before the backup";
}

TEST_F(VerificationTest, WhatWaitedBeforeTheRestoreIsAskedAboutHoweverLate) {
  counterpart.answer = [](const Effect&) {
    return EffectResult::failed(Verdict::transient, "connection refused");
  };
  order("A");
  run(Millis{10'000});
  EXPECT_EQ(effect("ship/A/1", "/state"), "intent");
  restore();
  cluster.run(end_verification(cluster.state, "erp", "kim").value());
  counterpart.answer = nullptr;
  counterpart.effects = {"ship/A/1"};
  run(Millis{60'000});
  EXPECT_THAT(counterpart.effects, ElementsAre("ship/A/1"));
}

TEST_F(VerificationTest, ItLastsThroughNewPlacementsUntilPeopleEndIt) {
  restore();
  receive("A");
  export_all();
  epoch = cluster.begin("erp");
  counterpart.effects = {"ship/A/1"};
  run();
  order("B");
  run();
  EXPECT_EQ(effect("ship/B/1", "/attempt"), "1");
  EXPECT_EQ(waits_for(), "");
  tend();
  EXPECT_EQ(waits_for(),
            "an operator to end the verification, because the adapter has no [[reconcile]] table");
  record::Command ended = end_verification(cluster.state, "erp", "kim").value();
  EXPECT_FALSE(cluster.run(ended).refused);
  EXPECT_EQ(waits_for(), "nothing");
  EXPECT_EQ(cluster.run(ended).refused, Errc::precondition_failed);
  EXPECT_EQ(end_verification(cluster.state, "other", "kim").error().code, Errc::conflict);
  // Once the verification has ended, the hub no longer looks operations up before it sends them.
  receive("C");
  counterpart.effects = {"ship/C/1"};
  run();
  EXPECT_EQ(counterpart.times("ship/C/1"), 2U);
}

TEST_F(VerificationTest, ItEndsWhenAllSweepsAreDoneAndEverythingAgreesSince) {
  cluster.put(hub::positions, "erp/source", R"({"adapter":"erp","position":"1"})");
  definition.reconciles.emplace_back().name = "stock";
  const auto pass = [this] {
    ReconciliationRow row;
    row.adapter = "erp", row.name = "stock", row.verified_through = time_text(cluster.wall());
    cluster.put(hub::reconciliations, "erp/stock", json::to_text(to_value(row)));
  };
  restore();
  cluster.advance(Millis{1});
  pass();
  tend();
  EXPECT_EQ(waits_for(), "the full resync of adapter 'erp'");
  end_sweep();
  tend();
  EXPECT_EQ(waits_for(), "reconciliation 'stock' to pass") << "before the sweep was done";
  cluster.advance(Millis{1});
  pass();
  tend();
  EXPECT_EQ(waits_for(), "nothing");
}

TEST_F(VerificationTest, NobodyWaitsForTheResyncOfAForgottenAdapter) {
  definition.exports.clear();
  cluster.begin("old");
  cluster.put(hub::positions, "old/source", R"({"adapter":"old","position":"1"})");
  restore();
  write(begin_verification(cluster.state, {"erp", "old"}));
  tend();
  EXPECT_EQ(waits_for(), "the full resync of adapter 'old'");
  write({patch_action(hub::adapters, "old", json::parse(R"({"node":0})").value())});
  tend();
  EXPECT_EQ(waits_for(), "nothing");
}

TEST_F(VerificationTest, AnAdapterThatSendsNothingDoesNotVerifyForLong) {
  definition.exports.clear();
  restore();
  tend();
  EXPECT_EQ(waits_for(), "nothing");
}

// The order went through two states in the lost period, but reading it again yields only one
// message. A later change must not reuse a revision number that the external system already has.
TEST_F(VerificationTest, NewsDoNotGetANumberThatTheCounterpartKnows) {
  restore();
  receive("A", "closed");
  counterpart.effects = {"ship/A/1", "ship/A/2"};
  run();
  EXPECT_EQ(counterpart.effects.size(), 2U) << "it has this state under a later number";
  tend();
  cluster.advance(Millis{1});
  receive("A", "reopened");
  run();
  run();
  EXPECT_THAT(counterpart.effects, ElementsAre("ship/A/1", "ship/A/2", "ship/A/3"));
  EXPECT_EQ(effect("ship/A/3", "/document/state"), "reopened");
  order("A", "closed");
  run();
  EXPECT_EQ(counterpart.effects.size(), 4U);
  EXPECT_EQ(cluster.text(hub::letters, letter_key("erp", "export", "ship/A/2"), "/state"),
            "resolved");
}

TEST_F(VerificationTest, AClientsChangeIsNewsEvenBeforeTheSweepHasEnded) {
  restore();
  order("A");
  counterpart.effects = {"ship/A/1"};
  run();
  run();
  EXPECT_THAT(counterpart.effects, ElementsAre("ship/A/1", "ship/A/2"));
}

TEST_F(VerificationTest, AStateThatTheCounterpartKnowsOtherwiseGetsTheNextNumber) {
  std::map<std::string, std::string> there{{"ship/A/1", "confirmed"}, {"ship/A/2", "held"}};
  counterpart.answer = [&there](const Effect& effect) {
    const std::string state = json::text_of(effect.document, "state");
    const auto [at, is_new] = there.emplace(effect.key, state);
    return at->second == state ? EffectResult::done() : known_otherwise(EffectResult::done());
  };
  restore();
  cluster.run(end_verification(cluster.state, "erp", "kim").value());
  order("A", "closed");
  for (int i = 0; i < 3; ++i) run();
  EXPECT_EQ(there.size(), 3U);
  EXPECT_EQ(there["ship/A/3"], "closed");
  for (int i = 0; i < 3; ++i) run();
  EXPECT_EQ(there.size(), 3U);
}

TEST_F(VerificationTest, WhereNobodyCanAskPeopleDecide) {
  struct Mute final : ExtendedAdapter {
    explicit Mute(Errc why) : why{why} {}
    AdapterTraits traits() const override { return {.has_effects = true}; }
    Result<std::vector<json::Value>> decode(const RawMessage&) override { return fail(why, ""); }
    EffectResult apply(const Effect&) override { return ++calls, EffectResult::done(); }
    Result<std::optional<json::Value>> lookup(const Effect&) override { return fail(why, "no"); }
    const Errc why;
    int calls = 0;
  };
  definition.effects.lanes = 1;
  restore();
  order("A");
  export_all();
  const auto work = [this](ExtendedAdapter& adapter) {
    Lane lane{definition, epoch, 0, adapter, cluster, random};
    for (int i = 0; i < 20; ++i) {
      EXPECT_TRUE(lane.step());
      cluster.advance(std::max(Millis{1}, lane.pause()));
    }
    return lane.trouble();
  };
  Mute mute{Errc::unsupported};
  EXPECT_THAT(work(mute), HasSubstr("no"));
  EXPECT_EQ(mute.calls, 0);
  cluster.run(end_verification(cluster.state, "erp", "kim").value());
  EXPECT_EQ(work(mute), "");
  EXPECT_EQ(mute.calls, 1);
  restore();
  order("B");
  export_all();
  Mute confused{Errc::invalid_argument};
  work(confused);
  EXPECT_EQ(effect("ship/B/1", "/state"), "parked") << "and others go on";
}

TEST_F(VerificationTest, OtherContentUnderAnOldRecordsKeyIsAConflictAfterTheVerification) {
  definition.exports[0].mapping = lab_mapping(R"({"mapping":"m","version":1,"effects":[
      {"type":"t","key":"/id","document":{}}]})");
  counterpart.answer = [](const Effect&) { return known_otherwise(EffectResult::done()); };
  order("A");
  restore();
  cluster.run(end_verification(cluster.state, "erp", "kim").value());
  run();
  EXPECT_EQ(cluster.text(hub::letters, letter_key("erp", "out", "A"), "/class"), "conflict");
}

}  // namespace
}  // namespace mainstay::integration
