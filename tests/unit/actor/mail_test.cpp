// Tests the messages of durable actors: replies, caller identities, fences, and the order of
// waiting and failed messages. The handlers use the worker protocol directly.
#include <fmt/format.h>
#include <gmock/gmock.h>

#include "runtime/actor/in_memory.hpp"
#include "runtime/actor/shard.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/record/author.hpp"
#include "runtime/record/fences.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::actor {
namespace {

// A fake actor program that ends each method with the protocol message that the test has set for
// it.
struct ScriptedEnds final : Program {
  bool is_ready() const override { return true; }
  const std::set<std::string>& methods() const override { return names; }
  std::string code_hash() const override { return code; }
  Result<json::Value> run(const json::Value& turn, const Reader& read) override {
    json::Value end = json::parse(ends.at(text_of(turn, "method"))).value();
    if (end.find("read") != nullptr) read(end);
    if (text_of(end, "end") == "done") done.push_back(turn);
    return end;
  }

  std::set<std::string> names;
  std::map<std::string, std::string> ends;
  std::string code = "first";
  json::Array done;
};

class ActorMailTest : public testing::Test {
 protected:
  using Texts = std::vector<std::string>;
  static constexpr const char* crash = R"({"end":"failed","reason":"bug"})";
  static constexpr const char* later = R"({"end":"later","reason":"early"})";

  ActorMailTest() {
    on("checked");
    on_effect(
        "ask",
        R"({"do":"request","kind":"sale","key":"B/1","method":"check","value":"1","reply_to":"checked"})");
  }

  void on(const std::string& method, const std::string& end = R"({"end":"done"})") {
    program.names.insert(method);
    program.ends[method] = end;
  }
  void on_effect(const std::string& method, const std::string& effect) {
    on(method, R"({"end":"done","effects":[)" + effect + "]}");
  }
  void settle(int rounds = 12) {
    for (int round = 0; round < rounds; ++round, clock.millis += 25) {
      shard.scan(records.state(), clock.millis);
      while (shard.has_work())
        if (const auto made = shard.next())
          shard.finish(made->ticket, records.apply(made->command, clock.millis));
    }
  }
  void begin(const std::string& method, const std::string& id, bool is_async = false) {
    wire::ActorCall frame{"sale", "A/1", method, id, "null", is_async, 10'000};
    frame.caller = record::encode_author({record::AuthorKind::token, token, "", "why"}).view();
    shard.call(frame, [this, id](const wire::ActorReply& reply) { replies[id] = reply; });
  }
  wire::ActorReply call(const std::string& method, const std::string& id, bool is_async = false) {
    replies.erase(id);
    begin(method, id, is_async);
    settle();
    return replies.at(id);
  }
  std::vector<mail::Row> rows(mail::Lane lane) const {
    std::vector<mail::Row> found;
    mail::scan(records.state(), "sale", queue_prefix(lane), [&](auto, std::string_view name) {
      found.push_back(mail::find(records.state(), "sale", std::string{name}).value());
      return true;
    });
    return found;
  }
  void commit(record::Command command) {
    ASSERT_FALSE(records.apply(std::move(command), clock.millis).value().refused);
    settle();
  }
  void retry_all() {
    for (const mail::Row& letter : rows(mail::Lane::dead))
      commit(mail::retry(records.state(), "sale", letter));
  }
  Texts seen(const char* field) const {
    Texts texts;
    for (const json::Value& turn : program.done) texts.push_back(text_of(turn, field));
    return texts;
  }

  SteppedClock clock;
  MemoryRecords records;
  ScriptedEnds program;
  Shard shard{{"sale"}, records, program, clock};
  std::map<std::string, wire::ActorReply> replies;
  std::string token = "shop";
};

TEST_F(ActorMailTest, TheLargestReplyAndARefusalComeBackAsAnswers) {
  const std::string text(mail::body_bytes_max - 2, 'x');
  on("check", R"({"end":"done","reply":"\")" + text + R"(\""})");
  call("ask", "1");
  EXPECT_EQ(seen("body").back(), R"({"reply":")" + text + R"("})");
  EXPECT_EQ(seen("sender"), (Texts{"", "sale/A/1", "sale/B/1"}));
  EXPECT_EQ(seen("key").back(), "A/1");
  on("check", R"({"end":"refused","reason":"no credit"})");
  call("ask", "2");
  EXPECT_EQ(seen("body").back(), R"({"error":{"code":"conflict","message":"no credit"},)"
                                 R"("request":{"method":"check","body":1}})");
  EXPECT_EQ(seen("method"), (Texts{"ask", "check", "checked", "ask", "checked"}));
  EXPECT_TRUE(rows(mail::Lane::message).empty());
  EXPECT_TRUE(rows(mail::Lane::dead).empty());
}

TEST_F(ActorMailTest, ACrashedRequestIsAnsweredWhenItIsSettled) {
  on("check", crash);
  call("ask", "1");
  call("ask", "2");
  EXPECT_EQ(seen("method"), (Texts{"ask", "ask"}));
  commit(mail::discard(records.state(), "sale", rows(mail::Lane::dead).at(0)));
  EXPECT_THAT(seen("body").back(), testing::ContainsRegex("error.*bug"));
  on("check");
  retry_all();
  EXPECT_EQ(seen("body").back(), R"({"reply":null})");
}

TEST_F(ActorMailTest, ATurnKnowsItsCallerAndARetryMayUseAnotherToken) {
  on("check");
  call("ask", "1", true);
  token = "rotated";
  EXPECT_FALSE(call("ask", "1", true).error);
  Texts callers;
  for (const json::Value& turn : program.done) callers.push_back(to_text(*turn.find("caller")));
  const std::string actor = R"({"kind":"actor","name":"sale"})";
  EXPECT_EQ(callers, (Texts{R"({"kind":"token","name":"shop","note":"why"})", actor, actor}));
  EXPECT_EQ(record::decode_author(rows(mail::Lane::receipt).at(0).caller).value().name, "shop");
}

TEST_F(ActorMailTest, DeadLettersKeepTheirOrderEvenIfOneFailsAgain) {
  on("step", R"({"end":"refused","reason":"no"})");
  Texts ids;
  for (int at = 0; at < 12; ++at) begin("step", ids.emplace_back(std::to_string(at)), true);
  settle();
  commit(mail::retry(records.state(), "sale", rows(mail::Lane::dead).at(3)));
  on("step");
  retry_all();
  EXPECT_EQ(seen("id"), ids);
}

TEST_F(ActorMailTest, AnUnknownMethodWaitsUntilItIsDeployedOrDiscarded) {
  call("ask", "1");
  call("ask", "2");
  EXPECT_THAT(shard.stuck(), testing::HasSubstr("no method 'check'"));
  const std::string id{mail::address_of(rows(mail::Lane::message).at(0).name).id};
  commit(mail::discard(records.state(), "sale",
                       mail::find_waiting(records.state(), "sale", id).value()));
  EXPECT_THAT(seen("body").back(), testing::HasSubstr("discarded"));
  on("check");
  settle(250);
  EXPECT_EQ(seen("method"), (Texts{"ask", "ask", "checked", "check", "checked"}));
}

TEST_F(ActorMailTest, CallsAndOlderDeadLettersPassHeldMailButLaterMessagesDoNot) {
  on("place", crash);
  on("pay", later);
  call("place", "old", true);
  call("pay", "held", true);
  call("checked", "after", true);
  on("place");
  retry_all();
  settle(400);
  on("pay");
  begin("place", "call");
  settle(2);
  EXPECT_EQ(seen("id"), (Texts{"old", "call", "held", "after"}));
}

TEST_F(ActorMailTest, ACallIsPostponedOnlyOnCurrentData) {
  struct Lagging final : MemoryRecords {
    Result<void> catch_up() override {
      TRY(apply(record::declare_rows("rules", "{}"), 1));
      return {};
    }
  } lagging;
  Shard behind{{"sale"}, lagging, program, clock};
  on_effect("set", R"({"do":"put","collection":"rules","key":"R","value":"1"})");
  behind.call({"sale", "A", "set", "1", "null", false, 1'000},
              [this](const wire::ActorReply& reply) { replies["1"] = reply; });
  for (int round = 0; round < 5; ++round) {
    behind.scan(lagging.state(), clock.millis);
    if (const auto made = behind.next())
      behind.finish(made->ticket, lagging.apply(made->command, clock.millis));
  }
  EXPECT_FALSE(replies.at("1").error);
}

TEST_F(ActorMailTest, ACancelledTimerLeavesItsFailureButDoesNotRunAgain) {
  on("charge", crash);
  on_effect("lend", R"({"do":"set_timer","name":"charge","due":1,"value":"1"})");
  on_effect("waive", R"({"do":"cancel_timer","name":"charge"})");
  call("lend", "1");
  EXPECT_THAT(text_of(letter_value("sale", rows(mail::Lane::dead).at(0)), "error"),
              testing::ContainsRegex("does not repeat.*the timer 'charge' of sale/A/1"));
  call("waive", "2");
  on("charge");
  retry_all();
  EXPECT_EQ(seen("method"), (Texts{"lend", "waive"}));
  EXPECT_THAT(rows(mail::Lane::dead).at(0).error.value().message, testing::HasSubstr("bug"));
}

TEST_F(ActorMailTest, ACrashedCallRunsAgainWithNewCodeUnlessItIsFenced) {
  on("place", crash);
  for (const char* id : {"1", "2"}) ASSERT_TRUE(call("place", id).has_failed);
  on("place");
  EXPECT_TRUE(call("place", "1").has_failed);
  program.code = "fixed";
  EXPECT_FALSE(call("place", "1").error);
  program.code = "newer";
  EXPECT_TRUE(call("place", "1").is_replayed);
  records.apply(record::fence_command("2"), clock.millis).value();
  EXPECT_EQ(call("place", "2").error, Errc::operation_fenced);
}

TEST_F(ActorMailTest, AFenceStopsOnlyItsOwnCallOfABatch) {
  for (const char* id : {"1", "3", "5"})
    records.apply(record::fence_command(id), clock.millis).value();
  for (int at = 1; at <= 6; ++at) begin("checked", std::to_string(at), at > 4);
  settle();
  for (const char* id : {"1", "3", "5"}) EXPECT_EQ(replies.at(id).error, Errc::operation_fenced);
  for (const char* id : {"2", "4", "6"}) EXPECT_FALSE(replies.at(id).error);
  EXPECT_EQ(rows(mail::Lane::receipt).size(), 3U);
}

TEST_F(ActorMailTest, AReplacedTimerLeavesItsFailureButDoesNotRunAgain) {
  on("report", crash);
  on_effect("plan", R"({"do":"set_timer","name":"report","due":1,"value":"1"})");
  call("plan", "1");
  on("report");
  call("plan", "2");
  retry_all();
  EXPECT_EQ(seen("method"), (Texts{"plan", "plan", "report"}));
  EXPECT_THAT(rows(mail::Lane::dead).at(0).error.value().message, testing::HasSubstr("bug"));
}

TEST_F(ActorMailTest, TheFailuresOfAReplacedTimerShareOneDeadLetter) {
  on("report", crash);
  on_effect("plan", R"({"do":"set_timer","name":"report","due":1,"value":"1"})");
  for (const char* id : {"1", "2", "3"}) call("plan", id);
  on("report");
  call("plan", "4");
  ASSERT_EQ(rows(mail::Lane::dead).size(), 1U);
  EXPECT_EQ(rows(mail::Lane::dead)[0].attempts, 9U);
}

TEST_F(ActorMailTest, AReportThatAnOlderReleaseHasRetriedDoesNotBlockItsActor) {
  settle();
  const mail::Row report{.name = mail::message_name("A/1", "report"),
                         .queue = mail::message_queue("A/1", {}),
                         .body = "null"};
  commit(record::single(record::Action{record::ActionKind::put, mail::collection_of("sale"),
                                       report.name, Bytes{to_text(report)}}));
  EXPECT_EQ(shard.stuck(), "");
  EXPECT_EQ(rows(mail::Lane::dead).size(), 1U);
}

TEST_F(ActorMailTest, ANumberIsNoPrefix) {
  on("cards", R"({"end":"done","read":"list","collection":"sale","prefix":4711,"limit":9})");
  EXPECT_THAT(call("cards", "1").text, testing::EndsWith("the argument 'prefix' must be a string"));
}

TEST_F(ActorMailTest, OnlyTheLettersBeforeAHandledRequestAreOvertaken) {
  on("hold", crash);
  for (const char* id : {"1", "2"}) call("hold", id, true);
  call("checked", "3");
  call("hold", "4", true);
  for (int round = 0; round < 2; ++round, retry_all()) {
    const auto retries = mail::judge_retries(records.state(), "sale");
    for (const std::string id : {"1", "2", "4"})
      EXPECT_EQ(retries.at(mail::call_name("A/1", id)),
                id == "4" ? mail::Retry::in_order : mail::Retry::overtaken);
  }
}

TEST_F(ActorMailTest, ATimerThatRepeatsOneDueTimeIsCountedAndLetsCallsPass) {
  on_effect("cut", R"({"do":"set_timer","name":"cut","due":1,"value":"1"})");
  call("cut", "1");
  settle(120);
  EXPECT_FALSE(call("checked", "2").error);
  EXPECT_TRUE(rows(mail::Lane::dead).empty());
  const Shard::Report report = shard.take_report();
  EXPECT_GT(report.repeated_timers, 50U);
  EXPECT_EQ(report.overdue_timers, report.repeated_timers + 1);
}

TEST_F(ActorMailTest, ACallCancelsATimerThatLosesEveryRace) {
  settle();
  on("plan", R"({"end":"done","read":"get","collection":"sale","key":"bin"})");
  on_effect("start", R"({"do":"set_timer","name":"plan","due":1,"value":"1"})");
  on_effect("stop", R"({"do":"cancel_timer","name":"plan"})");
  begin("start", "1");
  for (int round = 0; round < 40; ++round, clock.millis += 100) {
    if (round == 3) begin("stop", "2");
    shard.scan(records.state(), clock.millis);
    const auto made = shard.next();
    records.apply(record::single(record::put_action("sale", "bin", Json(round))), clock.millis)
        .value();
    if (made) shard.finish(made->ticket, records.apply(made->command, clock.millis));
  }
  EXPECT_FALSE(replies.at("2").error);
  EXPECT_TRUE(rows(mail::Lane::timer).empty());
}

TEST_F(ActorMailTest, AnyTurnOvertakesALetterAlsoIfItCancelsTheLastOne) {
  on("warn", crash);
  on_effect("plan", R"({"do":"set_timer","name":"warn/1","due":1,"value":"1"},
                       {"do":"set_timer","name":"warn/2","due":2,"value":"1"})");
  on_effect("stop", R"({"do":"cancel_timer","name":"warn/2"})");
  const std::string first = mail::timer_name("A/1", "warn/1");
  call("plan", "1");
  EXPECT_EQ(mail::judge_retries(records.state(), "sale").at(first), mail::Retry::in_order);
  call("stop", "2");
  EXPECT_EQ(mail::judge_retries(records.state(), "sale").at(first), mail::Retry::overtaken);
}

TEST_F(ActorMailTest, AMessagePrecedesALaterTimerAlthoughTheStampsAreAhead) {
  records.apply(record::declare_rows("notes", "{}"), clock.millis + 3'600'000).value();
  on_effect("open", R"({"do":"set_timer","name":"checked","value":"1","due":)" +
                        std::to_string(clock.millis + 5'000) + "}");
  on_effect("ack", R"({"do":"cancel_timer","name":"checked"})");
  call("open", "1");
  begin("ack", "2", true);
  settle(1);
  clock.millis += 9'000;
  settle();
  EXPECT_EQ(seen("method"), (Texts{"open", "ack"}));
}

TEST_F(ActorMailTest, LettersThatAreRetriedTogetherPrecedeTheirTimer) {
  for (const std::string way : {"together", "singly"}) {
    for (const char* method : {"open", "ack"}) {
      on(method, crash);
      call(method, way + method, true);
    }
    on_effect("open", R"({"do":"set_timer","name":"checked","value":"1","due":)" +
                          std::to_string(clock.millis++) + "}");
    on_effect("ack", R"({"do":"cancel_timer","name":"checked"})");
    if (way == "together")
      commit(mail::retry_together(records.state(), "sale", rows(mail::Lane::dead)));
    for (int count = 0; way == "singly" && count < 2; ++count)
      commit(mail::retry(records.state(), "sale", rows(mail::Lane::dead).at(0)));
    EXPECT_TRUE(rows(mail::Lane::dead).empty());
  }
  EXPECT_EQ(seen("method"), (Texts{"open", "ack", "open", "checked", "ack"}));
}

TEST_F(ActorMailTest, AnExceededLimitIsNoAnswer) {
  on("check", R"({"end":"done","state":")" + std::string(300'000, '1') + R"("})");
  call("ask", "1");
  EXPECT_EQ(rows(mail::Lane::dead).size(), 1U);
  EXPECT_EQ(seen("method"), (Texts{"ask", "check", "check", "check"}));
}

// These are the effects of a program of any release.
TEST_F(ActorMailTest, AWrongEffectIsNoAnswerButADeadLetterThatCorrectedCodeHandles) {
  for (const auto& [name, declaration] :
       {std::pair{"stock", R"({"kind":"ledger","ledger":{"dimensions":["at"]}})"},
        {"small", R"({"limits":{"value_bytes":1}})"}})
    commit(record::declare_rows(name, declaration));
  int calls = 0;
  for (const char* effect :
       {R"({"do":"set_timer","name":"misspelt","due":1,"value":"1"})",
        R"({"do":"post","collection":"stock","value":"{\"quantity\":1,\"bin\":\"A\"}"})",
        R"({"do":"patch","collection":"small","key":"absent","value":"1"})",
        R"({"do":"put","collection":"small","key":"large","value":"123"})",
        R"({"do":"send","kind":"sale","key":"","method":"ask","value":"1"})"}) {
    on_effect("check", effect);
    call("ask", std::to_string(++calls));
    settle();
    ASSERT_EQ(rows(mail::Lane::dead).size(), 1U) << effect;
    EXPECT_EQ(rows(mail::Lane::dead)[0].attempts, 3U) << effect;
    on("check");
    retry_all();
    EXPECT_EQ(seen("body").back(), R"({"reply":null})");
  }
  EXPECT_EQ(std::ranges::count(seen("method"), "checked"), calls);
}

TEST_F(ActorMailTest, AWrongLedgerEntryNamesItsRule) {
  commit(record::declare_rows("stock", R"({"kind":"ledger","ledger":{"dimensions":["at"]}})"));
  on_effect("move", R"({"do":"post","collection":"stock","value":"{\"quantity\":0}"})");
  EXPECT_THAT(call("move", "1").text, testing::EndsWith("quantity: must be greater than 0"));
}

TEST_F(ActorMailTest, AFullCollectionFailsATurnButASchemaRejectsIt) {
  commit(record::declare_rows("docks", R"({"limits":{"records":1},"schema":{"type":"number"}})"));
  on_effect("wrong", R"({"do":"put","collection":"docks","key":"A","value":"true"})");
  on_effect("first", R"({"do":"put","collection":"docks","key":"A","value":"1"})");
  on_effect("second", R"({"do":"put","collection":"docks","key":"B","value":"1"})");
  EXPECT_EQ(call("wrong", "1").error, Errc::invalid_argument);
  EXPECT_FALSE(replies.at("1").has_failed);
  EXPECT_FALSE(call("first", "2").error);
  EXPECT_TRUE(call("second", "3").has_failed);
}

TEST_F(ActorMailTest, TheReportCountsEachMethodOfTheProgram) {
  on("bug", crash);
  on("no", R"({"end":"refused","reason":"no"})");
  for (const char* method : {"checked", "bug", "no", "unknown"}) call(method, method);
  std::string counts;
  for (const auto& [name, one] : shard.take_report().methods)
    counts += fmt::format("{} {} {} {} {};", name, one.turns, one.rejections, one.failures,
                          one.durations.size());
  EXPECT_EQ(counts, "bug 1 0 3 3;checked 1 0 0 1;no 1 1 0 1;");
}

TEST_F(ActorMailTest, AChainOfFollowedWritesAndAMissingKeyAreOnlyCounted) {
  for (const char* name : {"notes", follow_positions}) commit(record::declare_rows(name, "{}"));
  Shard follower{{"sale", 0, 1, {{"notes", "/to", "mark", ""}}}, records, program, clock};
  on_effect("mark", R"({"do":"put","collection":"notes","key":"B","value":"{}"})");
  commit(record::single(record::put_action("notes", "A", Json{{"to", "X"}})));
  for (int round = 0; round < 12; ++round) {
    follower.scan(records.state(), clock.millis);
    if (const auto made = follower.next())
      follower.finish(made->ticket, records.apply(made->command, clock.millis));
  }
  const Shard::Report report = follower.take_report();
  EXPECT_EQ(std::tuple(report.looped, report.skipped, report.warnings.size()), std::tuple(1, 1, 0));
  EXPECT_TRUE(rows(mail::Lane::dead).empty());
}

TEST_F(ActorMailTest, RetryLaterIsAWaitAndNotAProblem) {
  on("pay", later);
  call("pay", "1", true);
  settle(40);
  EXPECT_EQ(shard.stuck(), "");
  EXPECT_EQ(shard.deferred().actors, 1U);
  EXPECT_GT(shard.deferred().longest, Millis{1'000});
  EXPECT_THAT(shard.deferred().reasons, testing::ElementsAre(testing::Pair(
                                            testing::_, testing::HasSubstr("cannot run now"))));
  on_effect("pay", R"({"do":"put","collection":"absent","key":"A","value":"1"})");
  settle(250);
  EXPECT_THAT(shard.stuck(), testing::HasSubstr("'absent' does not exist"));
  EXPECT_EQ(shard.deferred().actors, 0U);
}

TEST_F(ActorMailTest, ATimerWhoseMethodIsRemovedIsReportedBeforeItIsDue) {
  on("remind");
  on_effect("plan", R"({"do":"set_timer","name":"remind/1","value":"1","due":)" +
                        std::to_string(clock.millis + 3'600'000) + "}");
  on_effect("stop", R"({"do":"cancel_timer","name":"remind/1"})");
  call("plan", "1");
  EXPECT_EQ(shard.stuck(), "");
  program.names.erase("remind");
  settle();
  EXPECT_THAT(shard.stuck(), testing::HasSubstr("the timer 'remind/1' of sale/A/1 will become"));
  call("stop", "2");
  EXPECT_EQ(shard.stuck(), "");
}

}  // namespace
}  // namespace mainstay::actor
