#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "runtime/base/limits.hpp"
#include "runtime/integration/hub/letters/letters.hpp"
#include "tests/unit/integration/hub/lane_lab.hpp"

namespace mainstay::integration {
namespace {

using testing::ElementsAre;
using testing::UnorderedElementsAre;

TEST_F(LaneTest, EachChangeIsCarriedOutOnceWithAReceipt) {
  order("A");
  order("B");
  run();
  run();
  EXPECT_THAT(counterpart.effects, UnorderedElementsAre("ship/A/1", "ship/B/1"));
  EXPECT_EQ(effect("ship/A/1", "/state"), "acknowledged");
  EXPECT_EQ(effect("ship/A/1", "/receipt"), "receipt of ship/A/1");
  EXPECT_EQ(effect("ship/A/1", "/open"), "");
  order("A", "closed");
  run();
  EXPECT_THAT(counterpart.effects, UnorderedElementsAre("ship/A/1", "ship/B/1", "ship/A/2"));
}

TEST_F(LaneTest, AChangeAfterAPauseWaitsEvenIfTheWorkersStillRun) {
  const auto set_paused = [this](bool paused) {
    json::Value row = *cluster.value(hub::adapters, "erp");
    row.set("paused", json::Value::boolean(paused));
    cluster.put(hub::adapters, "erp", json::to_text(row));
  };
  definition.effects.lanes = 1;
  LabAdapter adapter{counterpart, executioner};
  Lane lane{definition, epoch, 0, adapter, cluster, random};
  EXPECT_TRUE(lane.step());
  order("A");
  export_all();
  set_paused(true);
  order("B");
  export_all();
  EXPECT_EQ(cluster.count(hub::effects), 1u) << "B is not mapped yet";
  for (int i = 0; i < 10; ++i) EXPECT_TRUE(lane.step());
  EXPECT_THAT(counterpart.effects, testing::IsEmpty());
  set_paused(false);
  export_all();
  for (int i = 0; i < 10; ++i) EXPECT_TRUE(lane.step());
  EXPECT_THAT(counterpart.effects, UnorderedElementsAre("ship/A/1", "ship/B/1"));
}

TEST_F(LaneTest, AChangeThatDoesNotConcernTheCounterpartIsNotSent) {
  order("A");
  run();
  cluster.put("orders", "A", R"({"id":"A","state":"confirmed","note":"nobody's business"})");
  run();
  EXPECT_THAT(counterpart.effects, ElementsAre("ship/A/1"));
  order("A", "closed");
  order("A", "confirmed");
  run();
  EXPECT_THAT(counterpart.effects, ElementsAre("ship/A/1", "ship/A/2", "ship/A/3"))
      << "what is as it was before is news all the same";
}

TEST_F(LaneTest, WhatWasDiscardedIsSentWhenTheRecordIsWrittenAgain) {
  order("A");
  run();
  counterpart.answer = [](const Effect&) { return EffectResult::failed(Verdict::refused, "no"); };
  order("A", "closed");
  run();
  order("A", "closed");
  // Discard the dead letter as the API does, which also marks its outbound operation as `refused`.
  const std::string letter = letter_key("erp", "out", "ship/A/2");
  auto parked = letter_row(*cluster.value(hub::letters, letter)).value();
  parked.state = LetterState::discarded;
  cluster.put(hub::letters, letter, json::to_text(to_value(parked)));
  const std::string key = effect_key("erp", "ship/A/2");
  auto refused = effect_row(*cluster.value(hub::effects, key)).value();
  refused.state = EffectState::refused;
  cluster.put(hub::effects, key, json::to_text(to_value(refused)));
  counterpart.answer = nullptr;
  cluster.put(hub::positions, "erp/feed", R"({"adapter":"erp","position":"0"})");
  run();
  EXPECT_THAT(counterpart.effects, ElementsAre("ship/A/1")) << "nobody wrote it since";
  order("A", "closed");
  run();
  EXPECT_THAT(counterpart.effects, ElementsAre("ship/A/1", "ship/A/3"));
  order("A", "closed");
  run();
  EXPECT_THAT(counterpart.effects, ElementsAre("ship/A/1", "ship/A/3"));
}

TEST_F(LaneTest, RevisionsBeginAboveEffectsThatWereNumberedInAnotherWay) {
  definition.exports[0].mapping = lab_mapping(R"({"mapping":"order-out","version":2,
    "effects":[{"type":"ship","subject":"/id","key":{"$key":[{"$const":"ship"},"/id"]},
                "revisions":true,"document":{"state":"/state","no":{"$context":"revision"}}}]})");
  // The second ID is so long that the row keys of its outbound operations end with a hash.
  for (const std::string& id : {std::string{"A"}, std::string(110, 'x')}) {
    counterpart.effects.clear();
    const std::string key = "ship/" + id + "/";
    for (const char* number : {"2", "7", "10"}) {
      EffectRow row;
      row.adapter = "erp", row.type = "ship", row.subject = id, row.key = key + number;
      row.state = EffectState::acknowledged;
      row.document =
          json::parse(R"({"state":"confirmed","no":)" + std::string{number} + "}").value();
      cluster.put(hub::effects, effect_key("erp", row.key), json::to_text(to_value(row)));
    }
    order(id);
    run();
    EXPECT_TRUE(counterpart.effects.empty()) << "the counterpart has it";
    order(id, "closed");
    order(id, "reopened");
    run();
    order(id, "closed");
    run();
    EXPECT_THAT(counterpart.effects, ElementsAre(key + "11", key + "12", key + "13"));
  }
}

TEST_F(LaneTest, LargeEffectsAreMadeWithSeveralCommits) {
  for (int i = 0; i < 20; ++i) order("A-" + std::to_string(i), std::string(150'000, 'x'));
  export_all();
  EXPECT_EQ(cluster.count(hub::effects), 20u);
  EXPECT_EQ(cluster.count(hub::letters), 0u);
  run();
  EXPECT_EQ(counterpart.effects.size(), 20u);
}

TEST_F(LaneTest, LargeReceiptsAreCommittedInPieces) {
  for (int i = 0; i < 60; ++i) order("A-" + std::to_string(i));
  order("B");
  counterpart.answer = [&](const Effect& effect) {
    counterpart.effects.push_back(effect.key);
    const std::size_t bytes = effect.subject == "B" ? 9 * limits::mib : 59 * limits::kib;
    return EffectResult::done(json::Value::string(std::string(bytes, 'x')));
  };
  run();
  EXPECT_EQ(counterpart.effects.size(), 61u);
  EXPECT_EQ(effect("ship/A-7/1", "/receipt").size(), 59 * limits::kib);
  EXPECT_EQ(effect("ship/B/1", "/state"), "acknowledged");
  EXPECT_EQ(effect("ship/B/1", "/receipt/bytes"), std::to_string(9 * limits::mib + 2));
}

TEST_F(LaneTest, AnEffectThatNoLetterCouldHoldParksItsChange) {
  order("A", std::string(600'000, 'x'));
  order("B");
  run();
  EXPECT_THAT(counterpart.effects, ElementsAre("ship/B/1"));
  const std::string letter = letter_key("erp", "export", "orders/A@1/order-out");
  EXPECT_THAT(cluster.text(hub::letters, letter, "/reason"),
              testing::HasSubstr("the outbound operation 'ship/A/1' is too large (600"));
  order("A");
  run();
  EXPECT_THAT(counterpart.effects, ElementsAre("ship/B/1", "ship/A/1"));
}

TEST_F(LaneTest, ACommitThatComesThroughLateIsNotOverwritten) {
  order("A");
  run();
  order("A", "closed");
  order("B");
  // Simulate a delayed commit of an earlier worker. It takes effect just before the current worker
  // commits the same outbound operation.
  const std::string key = effect_key("erp", "ship/A/2");
  cluster.on_commit = [&](const record::Command& command) {
    const bool makes = std::any_of(command.actions.begin(), command.actions.end(),
                                   [&](const record::Action& one) { return one.key == key; });
    if (!makes) return;
    cluster.on_commit = nullptr;
    EXPECT_FALSE(cluster.run(command).refused);
    auto row = effect_row(*cluster.value(hub::effects, key)).value();
    row.state = EffectState::acknowledged;
    cluster.put(hub::effects, key, json::to_text(to_value(row)));
  };
  export_all();
  EXPECT_EQ(effect("ship/A/2", "/state"), "acknowledged");
  run();
  EXPECT_THAT(counterpart.effects, UnorderedElementsAre("ship/A/1", "ship/B/1"));
  order("A", "reopened");
  run();
  EXPECT_THAT(counterpart.effects, UnorderedElementsAre("ship/A/1", "ship/B/1", "ship/A/3"));
}

TEST_F(LaneTest, ChangesThatAreReadAgainAreNotSentAgain) {
  for (int i = 0; i < 7; ++i) order("A", "s" + std::to_string(i));
  run();
  cluster.put(hub::positions, "erp/feed", R"({"adapter":"erp","position":"0"})");
  run();
  EXPECT_EQ(counterpart.effects.size(), 7u);
}

TEST_F(LaneTest, EffectsOfASubjectAreCarriedOutInOrder) {
  for (int i = 0; i < 12; ++i) order("A", "s" + std::to_string(i));
  run();
  ASSERT_EQ(counterpart.effects.size(), 12u);
  for (std::size_t i = 0; i < 12; ++i)
    EXPECT_EQ(counterpart.effects[i], "ship/A/" + std::to_string(i + 1));
}

TEST_F(LaneTest, AnUnknownOutcomeIsLookedAtBeforeItIsRepeated) {
  int calls = 0;
  counterpart.answer = [&](const Effect& effect) {
    // The first call takes effect, but its response is lost. The second call has no effect.
    if (++calls == 1) counterpart.effects.push_back(effect.key);
    return calls <= 2 ? EffectResult::failed(Verdict::unknown, "time-out") : EffectResult::done();
  };
  order("A");
  run(Millis{20'000});
  EXPECT_THAT(counterpart.effects, ElementsAre("ship/A/1"));
  EXPECT_EQ(effect("ship/A/1", "/receipt"), "found ship/A/1");
  EXPECT_EQ(calls, 1);
}

TEST_F(LaneTest, WhatDidNotHappenIsRepeated) {
  int calls = 0;
  counterpart.answer = [&](const Effect& effect) {
    if (++calls <= 2) return EffectResult::failed(Verdict::unknown, "time-out");
    counterpart.effects.push_back(effect.key);
    return EffectResult::done();
  };
  order("A");
  run(Millis{30'000});
  EXPECT_THAT(counterpart.effects, ElementsAre("ship/A/1"));
  EXPECT_EQ(calls, 3);
}

TEST_F(LaneTest, NothingIsRepeatedBeforeTheFirstCallCanComeTrueNoMore) {
  const Millis timeout = definition.effects.call_timeout;
  const Millis settle = definition.effects.settle.value();
  EXPECT_GE(until_another_repeats("A"), timeout + settle);
  counterpart.several_calls = true;
  EXPECT_GE(until_another_repeats("B"), 2 * timeout + settle);
}

TEST_F(LaneTest, ACallThatWasWrittenDownLongAgoDoesNotBegin) {
  definition.effects.lanes = 1;
  order("A");
  export_all();
  LabAdapter adapter{counterpart, executioner};
  Lane lane{definition, epoch, 0, adapter, cluster, random};
  // Simulate a node that is cut off or frozen. Each commit returns so late that another node may
  // have taken over the adapter.
  cluster.on_commit = [this](const record::Command&) {
    cluster.advance(definition.effects.call_timeout + 2 * definition.effects.settle.value());
  };
  for (int i = 0; i < 10; ++i) EXPECT_TRUE(lane.step());
  EXPECT_TRUE(counterpart.effects.empty());
  EXPECT_EQ(effect("ship/A/1", "/state"), "intent");
  cluster.on_commit = nullptr;
  for (int i = 0; i < 10; ++i) EXPECT_TRUE(lane.step());
  EXPECT_THAT(counterpart.effects, ElementsAre("ship/A/1"));
}

TEST_F(LaneTest, WhoeverTakesOverWaitsForTheLastCallThatCouldBegin) {
  order("A");
  export_all();
  leave_sent("ship/A/1");
  const MonotonicTime written = cluster.monotonic();
  MonotonicTime called{};
  counterpart.answer = [&](const Effect&) {
    called = cluster.monotonic();
    return EffectResult::done();
  };
  run(Millis{30'000});
  EXPECT_GE(called - written, call_begins_within + definition.effects.call_timeout +
                                  definition.effects.settle.value());
}

TEST_F(LaneTest, ACallThatWasNotLookedAtYetIsNotForgotten) {
  definition.effects.lanes = 1;
  definition.effects.breaker_failures = 1;
  for (const char* id : {"A", "B"}) order(id);
  export_all();
  for (const char* key : {"ship/A/1", "ship/B/1"}) leave_sent(key);
  cluster.advance(Millis{60'000});
  LabAdapter adapter{counterpart, executioner};
  Lane lane{definition, epoch, 0, adapter, cluster, random};
  // The first lookup fails and opens the circuit breaker, so the second lookup is not made.
  counterpart.down = true;
  while (lane.step().value() == Step::worked && lane.counts().lookups == 0) continue;
  EXPECT_EQ(lane.counts().lookups, 1u);
  for (const char* key : {"ship/A/1", "ship/B/1"}) EXPECT_EQ(effect(key, "/state"), "sent");
}

TEST_F(LaneTest, SlowCommitsOfLargeEffectsHoldUpNoCalls) {
  for (int i = 0; i < 20; ++i) order("A-" + std::to_string(i), std::string(400'000, 'x'));
  export_all();
  cluster.on_commit = [this](const record::Command&) { cluster.advance(Millis{500}); };
  run();
  EXPECT_EQ(counterpart.effects.size(), 20u);
}

TEST_F(LaneTest, ForASlowCounterpartFewCallsAreWrittenDownAtOnce) {
  for (int i = 0; i < 20; ++i) order("A-" + std::to_string(i));
  export_all();
  std::size_t most = 0;
  cluster.on_commit = [&](const record::Command& command) {
    std::size_t sent = 0;
    for (const record::Action& action : command.actions)
      sent += action.value.view().find(R"("state":"sent")") != std::string_view::npos ? 1 : 0;
    most = std::max(most, sent);
  };
  counterpart.answer = [&](const Effect& effect) {
    cluster.advance(Millis{600});
    counterpart.effects.push_back(effect.key);
    return EffectResult::done();
  };
  run();
  EXPECT_EQ(counterpart.effects.size(), 20u);
  EXPECT_GE(most, 1U);
  EXPECT_LE(most, 2U);
}

TEST_F(LaneTest, RefusalsParkTheSubjectAndOthersGoOn) {
  counterpart.answer = [&](const Effect& effect) {
    if (effect.subject == "A" && effect.document.find("state")->text() == "confirmed")
      return EffectResult::failed(Verdict::refused, "unknown customer");
    counterpart.effects.push_back(effect.key);
    return EffectResult::done();
  };
  order("A");
  order("A", "closed");
  order("B");
  run();
  EXPECT_THAT(counterpart.effects, ElementsAre("ship/B/1"));
  EXPECT_EQ(effect("ship/A/1", "/state"), "parked");
  EXPECT_EQ(effect("ship/A/2", "/state"), "intent");
  const std::string letter = letter_key("erp", "out", "ship/A/1");
  EXPECT_EQ(cluster.text(hub::letters, letter, "/reason"), "unknown customer");
  EXPECT_EQ(cluster.text(hub::letters, letter, "/mapping"), "order-out@1");
  // A restarted worker also keeps the later operation for A blocked.
  run(Millis{10'000});
  EXPECT_THAT(counterpart.effects, ElementsAre("ship/B/1"));
  // After the dead letter is edited and replayed, the worker looks the operation up and delivers
  // it. The blocked operation follows.
  auto row = letter_row(*cluster.value(hub::letters, letter)).value();
  row.body = R"({"id":"A","state":"mended"})";
  row.state = LetterState::replay;
  cluster.put(hub::letters, letter, json::to_text(to_value(row)));
  run(Millis{20'000});
  EXPECT_THAT(counterpart.effects, ElementsAre("ship/B/1", "ship/A/1", "ship/A/2"));
  EXPECT_EQ(cluster.text(hub::letters, letter, "/state"), "resolved");
}

TEST_F(LaneTest, ALetterStaysUntilTheReceiptOfItsEffect) {
  auto verdict = Verdict::refused;
  counterpart.answer = [&](const Effect& effect) {
    if (verdict != Verdict::done) return EffectResult::failed(verdict, "no");
    counterpart.effects.push_back(effect.key);
    return EffectResult::done();
  };
  order("A");
  run();
  const std::string key = letter_key("erp", "out", "ship/A/1");
  const auto letter = [&] { return letter_row(*cluster.value(hub::letters, key)).value(); };
  const auto release = [&] {
    LetterRow row = letter();
    row.body = R"({"id":"A","state":"mended"})";
    row.edited = true;
    row.revision = 2;
    row.state = LetterState::replay;
    cluster.put(hub::letters, key, json::to_text(to_value(row)));
  };
  const std::string first = letter().first;
  verdict = Verdict::unknown;
  release();
  run(Millis{60'000});
  EXPECT_EQ(letter().state, LetterState::released);
  EXPECT_TRUE(is_open(letter().state)) << "people still see it";
  EXPECT_TRUE(is_open(effect_state_of(effect("ship/A/1", "/state")).value()));
  verdict = Verdict::refused;
  run(Millis{60'000});
  EXPECT_EQ(letter().state, LetterState::parked);
  EXPECT_EQ(letter().first, first);
  EXPECT_EQ(letter().body, R"({"id":"A","state":"mended"})") << "as it was edited";
  EXPECT_GT(letter().attempts, 1u);
  EXPECT_EQ(cluster.count(hub::letters), 1u);
  verdict = Verdict::done;
  release();
  run(Millis{60'000});
  EXPECT_EQ(letter().state, LetterState::resolved);
  EXPECT_FALSE(is_open(letter().state));
  EXPECT_EQ(cluster.text(hub::letters, key, "/open"), "");
  EXPECT_EQ(effect("ship/A/1", "/state"), "acknowledged");
  EXPECT_EQ(counterpart.times("ship/A/1"), 1u);
}

TEST_F(LaneTest, TheLargestEffectCanBeRefusedAfterItsReceipt) {
  bool refuse = false;
  counterpart.answer = [&refuse](const Effect&) {
    if (refuse) return EffectResult::failed(Verdict::refused, std::string(10'000, '\x1f'));
    return EffectResult::done(json::Value::string(std::string(60'000, 'x')));
  };
  order("A", std::string((effect_bytes_max - limits::kib) / 2, 'x'));
  run();
  ASSERT_EQ(effect("ship/A/1", "/state"), "acknowledged");
  const std::string key = effect_key("erp", "ship/A/1");
  auto row = effect_row(*cluster.value(hub::effects, key)).value();
  row.state = EffectState::intent;  // A repair resets the state in the same way.
  cluster.put(hub::effects, key, json::to_text(to_value(row)));
  refuse = true;
  run();
  EXPECT_EQ(effect("ship/A/1", "/state"), "parked");
}

TEST_F(LaneTest, TransientFailuresAreRepeatedWithPausesAndParkAtLast) {
  definition.effects.attempts_max = 3;
  definition.effects.breaker_failures = 1'000;
  int calls = 0;
  counterpart.answer = [&](const Effect&) {
    ++calls;
    return EffectResult::failed(Verdict::transient, "503");
  };
  order("A");
  run(Millis{120'000});
  EXPECT_EQ(calls, 4);
  EXPECT_EQ(effect("ship/A/1", "/state"), "parked");
  EXPECT_EQ(cluster.text(hub::letters, letter_key("erp", "out", "ship/A/1"), "/class"),
            "transient");
}

TEST_F(LaneTest, WhatSurelyDidNotHappenWaitsForAsLongAsItTakes) {
  const MonotonicTime back = cluster.monotonic() + std::chrono::hours{1};
  counterpart.answer = [&](const Effect& effect) {
    if (cluster.monotonic() < back)
      return EffectResult::failed(Verdict::transient, "connection refused");
    counterpart.effects.push_back(effect.key);
    return EffectResult::done();
  };
  order("A");
  order("B");
  run(std::chrono::hours{1});
  EXPECT_EQ(cluster.count(hub::letters), 0u);
  EXPECT_EQ(effect("ship/A/1", "/detail"), "connection refused");
  run(Millis{60'000});
  EXPECT_THAT(counterpart.effects, UnorderedElementsAre("ship/A/1", "ship/B/1"));
}

TEST_F(LaneTest, ACounterpartThatAsksToWaitIsLeftAloneForSoLong) {
  definition.effects.lanes = 1;
  std::vector<MonotonicTime> calls;
  counterpart.answer = [&](const Effect&) {
    calls.push_back(cluster.monotonic());
    if (calls.size() > 1) return EffectResult::done();
    return asked_to_wait(EffectResult::failed(Verdict::transient, "429"), Millis{90'000});
  };
  order("A");
  order("B");
  export_all();
  LabAdapter adapter{counterpart, executioner};
  Lane lane{definition, epoch, 0, adapter, cluster, random};
  while (calls.size() < 3) {
    ASSERT_TRUE(lane.step());
    cluster.advance(std::max(Millis{1}, lane.pause()));
  }
  EXPECT_GE(calls[1] - calls[0], Millis{90'000});
  EXPECT_LE(calls[2] - calls[0], Millis{100'000});
}

// This happens when a proxy in front of the external system responds with 503.
TEST_F(LaneTest, ACounterpartThatAnswersQuestionsAndCarriesNothingOutIsCalledMoreAndMoreRarely) {
  int calls = 0;
  counterpart.answer = [&](const Effect&) {
    ++calls;
    return EffectResult::failed(Verdict::unknown, "503");
  };
  for (int i = 0; i < 20; ++i) order("A-" + std::to_string(i));
  run(Millis{600'000});
  EXPECT_LE(calls, 400);
  EXPECT_EQ(cluster.count(hub::letters), 0u);
}

TEST_F(LaneTest, ABrokenCounterpartIsLeftAloneForAWhile) {
  definition.effects.lanes = 1;
  definition.effects.attempts_max = 1'000;
  definition.effects.breaker_failures = 3;
  definition.effects.breaker_pause = Millis{10'000};
  std::vector<MonotonicTime> calls;
  counterpart.answer = [&](const Effect&) {
    calls.push_back(cluster.monotonic());
    return EffectResult::failed(Verdict::transient, "refused");
  };
  for (int i = 0; i < 50; ++i) order("A-" + std::to_string(i));
  export_all();
  LabAdapter adapter{counterpart, executioner};
  Lane lane{definition, epoch, 0, adapter, cluster, random};
  const MonotonicTime begin = cluster.monotonic();
  while (cluster.monotonic() - begin < Millis{60'000}) {
    const auto step = lane.step();
    ASSERT_TRUE(step);
    if (*step == Step::idle) cluster.advance(std::max(Millis{1}, lane.pause()));
  }
  // The circuit breaker opens after three calls, and then allows one call every ten seconds.
  EXPECT_LE(calls.size(), 10u);
  EXPECT_NE(lane.breaker(), Breaker::State::closed);
}

TEST_F(LaneTest, CallsKeepToTheRate) {
  definition.effects.lanes = 1;
  definition.effects.rate_per_second = 10;
  for (int i = 0; i < 40; ++i) order("A-" + std::to_string(i));
  export_all();
  LabAdapter adapter{counterpart, executioner};
  Lane lane{definition, epoch, 0, adapter, cluster, random};
  const MonotonicTime begin = cluster.monotonic();
  while (cluster.monotonic() - begin < Millis{2'000}) {
    const auto step = lane.step();
    ASSERT_TRUE(step);
    if (*step == Step::idle) cluster.advance(std::max(Millis{1}, lane.pause()));
  }
  EXPECT_GE(counterpart.effects.size(), 15u);
  EXPECT_LE(counterpart.effects.size(), 22u);
}

TEST_F(LaneTest, AnotherEpochEndsTheWorkerBeforeItCalls) {
  order("A");
  export_all();
  LabAdapter adapter{counterpart, executioner};
  definition.effects.lanes = 1;
  Lane lane{definition, epoch, 0, adapter, cluster, random};
  cluster.begin("erp");
  EXPECT_EQ(lane.step().value(), Step::ended);
  EXPECT_TRUE(counterpart.effects.empty());
}

TEST_F(LaneTest, AFeedThatIsGoneIsReplacedByTheRecords) {
  order("A");
  run();
  cluster.window_ms = 1'000;
  order("B");
  cluster.advance(Millis{10'000});
  for (int i = 0; i < 5; ++i) cluster.put("orders", "other", R"({"id":"other"})");
  ASSERT_GT(cluster.state.counters().floor, 0u);
  run();
  EXPECT_EQ(counterpart.times("ship/A/1"), 1u);
  EXPECT_EQ(counterpart.times("ship/B/1"), 1u);
}

TEST_F(LaneTest, AChangeThatTheMappingRefusesParksAndOthersGoOn) {
  definition.exports[0].mapping = lab_mapping(R"({"mapping":"strict","version":1,
    "effects":[{"type":"t","key":{"$path":"/id","required":true},"document":{"s":"/state"}}]})");
  cluster.put("orders", "bad", R"({"state":"x"})");
  order("A");
  run();
  EXPECT_THAT(counterpart.effects, ElementsAre("A"));
  EXPECT_EQ(cluster.count(hub::letters), 1u);
}

TEST_F(LaneTest, AReleasedExportMapsTheRecordAsItIsNow) {
  // Both exports reject the record. This creates two dead letters, but blocks neither export.
  for (const char* name : {"strict", "also"})
    definition.exports.push_back({"orders", lab_mapping(R"({"mapping":")" + std::string{name} +
                                                        R"(","version":1,
      "effects":[{"type":"t","key":{"$key":["/id",{"$path":"/price","required":true}]},
                  "document":{"s":"/state"}}]})")});
  definition.exports.erase(definition.exports.begin());
  cluster.put("orders", "A", R"({"id":"A"})");
  run();
  EXPECT_EQ(cluster.count(hub::letters), 2u);
  const std::string key = letter_key("erp", "export", "orders/A@1/strict");
  const auto release = [&] {
    auto letter = letter_row(*cluster.value(hub::letters, key)).value();
    letter.state = LetterState::replay;
    cluster.put(hub::letters, key, json::to_text(to_value(letter)));
  };
  release();
  run();
  EXPECT_EQ(cluster.text(hub::letters, key, "/state"), "parked") << "it is refused again";
  cluster.put("orders", "A", R"({"id":"A","price":"5"})");
  release();
  run();
  EXPECT_EQ(cluster.text(hub::letters, key, "/state"), "resolved");
  EXPECT_THAT(counterpart.effects, ElementsAre("A/5"));
}

// An error message can be invalid UTF-8 because it was truncated in the middle of a character.
TEST_F(LaneTest, ARefusalWhoseTextIsNotUtf8ParksToo) {
  int calls = 0;
  counterpart.answer = [&calls](const Effect&) {
    ++calls;
    return EffectResult::failed(Verdict::refused, "unbekannte St\xc3");
  };
  order("A");
  run();
  EXPECT_EQ(calls, 1);
  EXPECT_EQ(effect("ship/A/1", "/state"), "parked");
  EXPECT_EQ(cluster.text(hub::letters, letter_key("erp", "out", "ship/A/1"), "/reason"),
            "unbekannte St\xef\xbf\xbd");
}

}  // namespace
}  // namespace mainstay::integration
