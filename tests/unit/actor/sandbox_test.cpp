#include "runtime/actor/sandbox.hpp"

#include <gmock/gmock.h>

#include "runtime/base/config/toml.hpp"
#include "runtime/base/definition_text.hpp"
#include "runtime/cluster/mail_order.hpp"
#include "tests/unit/actor/sandbox_fixture.hpp"

namespace mainstay::actor {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;

TEST_F(ActorSandboxTest, ATurnReadsItsOwnWrites) {
  for (const char* key : {"a", "b", "c", "d"}) sandbox.put("things", key, {{"old", 1}});
  start([this](Turn& turn) {
    turn.remove("things", "a");
    turn.remove("things", "missing");
    turn.put("things", "bb", {{"x", 1}});
    turn.patch("things", "bb", {{"y", 0.5}});
    turn.post("stock", {15, 1}, here, there);
    Json seen{{"balance", turn.balance("stock", there)}};
    for (const auto& [key, value] : turn.list("things", "", "", 3)) seen.set(key, value);
    turn.reply(seen);
  });
  EXPECT_EQ(call(), R"({"balance":1.5,"b":{"old":1},"bb":{"x":1,"y":0.5},"c":{"old":1}})");
  EXPECT_TRUE(sandbox.get("things", "a").is_null());
  EXPECT_TRUE(sandbox.get("probe", "A").is_null());
}

TEST_F(ActorSandboxTest, ABadTurnIsNamedAndChangesNothing) {
  const std::vector<std::pair<const char*, Kind::Handler>> cases{
      {"conflict: no", [](Turn& turn) { turn.refuse("no"); }},
      {"to probe/A failed: bug", [](Turn&) { throw std::logic_error{"bug"}; }},
      {"the field 'n' must be a whole number", [](Turn& turn) { turn.body.integer("n"); }},
      {"reserved", [](Turn& turn) { turn.put("hub-services", "probe", 1); }},
      {"reserved", [](Turn& turn) { turn.get("_tokens", "a"); }},
      {"'absent' does not exist", [](Turn& turn) { turn.put("absent", "a", 1); }},
      {"is a ledger", [](Turn& turn) { turn.put("stock", "a", 1); }},
      {"to patch", [](Turn& turn) { turn.patch("things", "a", 1); }},
      {"the key is empty", [](Turn& turn) { turn.send("probe", "", "do"); }},
      {"cannot send to 'other'", [](Turn& turn) { turn.send("other", "a", "do"); }},
      {"no method 'ring'", [](Turn& turn) { turn.set_timer("ring/1", 1s); }},
      {"2200", [](Turn& turn) { turn.set_timer("do", 24h * 365 * 900); }},
      {"failed: the reply", [](Turn& turn) { turn.reply(std::string(70'000, 'x')); }},
      {"failed: the state", [](Turn& turn) { turn.state = std::string(300'000, 'x'); }},
      {"200 effects",
       [](Turn& turn) {
         for (int at = 0; at < 200; ++at) turn.count("n");
       }},
      {"200 records", [](Turn& turn) {
         for (int at = 0; at < 201; ++at) turn.get("things", std::to_string(at));
       }}};
  for (const auto& one : cases) {
    start([&one](Turn& turn) {
      turn.put("things", "written", true);
      one.second(turn);
    });
    EXPECT_THAT(call({{"n", 1.5}}), HasSubstr(one.first));
    EXPECT_TRUE(sandbox.get("things", "written").is_null());
  }
}

TEST_F(ActorSandboxTest, TheDeepestBodyPassesThroughMailAndState) {
  const Json deep =
      Json::parse(std::string(json::depth_max, '[') + std::string(json::depth_max, ']'));
  const std::string key(200, '/');
  start([](Turn& turn) { turn.state = turn.body; });
  sandbox.send("probe", key, "do", deep, std::string(128, '/'));
  EXPECT_EQ(sandbox.get("probe", key).dump(), deep.dump());
}

TEST_F(ActorSandboxTest, AReceiptLastsForTheRetentionWindowAndItsKeyThenPostsAgain) {
  start([this](Turn& turn) { turn.post("stock", {1, 0}, here, there); });
  call(1, "same");
  EXPECT_THAT(call(2, "same"), HasSubstr("operation_reused"));
  // The store's time advances only with a write, so the call's receipt has not expired yet.
  sandbox.run(100h);
  call(1, "same");
  EXPECT_EQ(sandbox.balance("stock", there), Decimal(1, 0));
  sandbox.put("things", "a", 1);
  sandbox.run();
  call(1, "same");
  EXPECT_EQ(sandbox.balance("stock", there), Decimal(2, 0));
}

TEST_F(ActorSandboxTest, ATimerSetsItselfAgainAndCanBeRetriedAsADeadLetter) {
  start(
      [](Turn& turn) {
        turn.state.set("count", turn.state.integer("count", 0) + 1);
        turn.set_timer("do/again", 1min);
        if (turn.state.integer("count") == turn.settings.integer("bad", 0))
          throw std::logic_error{"bug"};
      },
      R"({"values":{"bad":4}})");
  call();
  sandbox.run(1h);
  EXPECT_EQ(count("A"), 3);
  ASSERT_EQ(sandbox.dead_letters("probe").size(), 1U);
  EXPECT_EQ(sandbox.dead_letters("probe")[0].integer("attempts"), 3);
  sandbox.start(kind);
  sandbox.retry_dead_letters("probe");
  sandbox.run(1min);
  EXPECT_EQ(count("A"), 5);
}

TEST_F(ActorSandboxTest, AnObstacleHoldsUpOnlyItsKey) {
  start([](Turn& turn) { turn.put("later", "a", 1); });
  sandbox.send("probe", "A", "do");
  for (const char* key : {"A", "B"}) sandbox.send("probe", key, "count");
  sandbox.run(1min);
  EXPECT_THAT(sandbox.problem(), HasSubstr("'later' does not exist"));
  EXPECT_EQ(std::pair(count("A"), count("B")), std::pair(0L, 1L));
  sandbox.declare("later");
  sandbox.run(1min);
  EXPECT_EQ(count("A"), 1);
  EXPECT_EQ(sandbox.problem(), "");
}

TEST_F(ActorSandboxTest, FailingKeysWaitAtTheLimitOfDeadLetters) {
  start([](Turn& turn) {
    if (turn.key == "B") turn.refuse("planted");
    for (int at = 0; at < 200; ++at) turn.send("probe", "B", "do");
  });
  for (int at = 0; at < 6; ++at) call();
  EXPECT_EQ(cluster::mail::count_dead(sandbox.view(), "probe"), 1'000U);
  EXPECT_THAT(sandbox.problem(), HasSubstr("limit of 1000 dead letters"));
}

TEST_F(ActorSandboxTest, FollowingDeliversExistingRecordsOnceAndThenChanges) {
  const char* follow =
      R"({"follow":[{"collection":"things","key":"/to","method":"count","deleted":"do"}]})";
  for (int at = 0; at < 700; ++at) sandbox.put("things", std::to_string(at), {{"to", 7}});
  sandbox.put("things", "without a key", 1);
  for (int starts = 0; starts < 2; ++starts)
    start([](Turn& turn) { turn.state = nullptr; }, follow);
  EXPECT_EQ(count("7"), 700);
  EXPECT_TRUE(sandbox.get("probe", "7").flag("initial"));
  for (int at = 0; at < 20; ++at)
    sandbox.put("things", "a", {{"to", 7}, {"text", std::string(60'000, 'x')}});
  sandbox.put("things", "large", {{"to", 7}, {"text", std::string(70'000, 'x')}});
  sandbox.run();
  EXPECT_EQ(sandbox.get("probe", "7").dump(),
            R"({"count":721,"initial":false,"sender":"things/large","has_body":false})");
  sandbox.remove("things", "1");
  sandbox.run();
  EXPECT_EQ(count("7"), 0);
}

TEST_F(ActorSandboxTest, TheUsersDeclarationIsKeptOrRefused) {
  sandbox.declare("probe");
  start([](Turn& turn) { turn.state = turn.body; });
  EXPECT_THAT(call(1), HasSubstr("home_region"));
  sandbox.declare("probe", {{"conflict", "home_region"}, {"schema", {{"type", "string"}}}});
  sandbox.run();
  EXPECT_THAT(call(1), HasSubstr("invalid_argument"));
  EXPECT_EQ(call("text"), "null");
}

TEST_F(ActorSandboxTest, ACaughtRefusalStillDiscardsTheEffects) {
  start([](Turn& turn) {
    turn.state.set("count", 1);
    try {
      if (turn.body.flag("waits")) turn.retry_later("not yet");
      turn.refuse("never");
    } catch (const std::exception&) {
      if (turn.body.flag("wraps", false)) throw std::logic_error{"wrapped"};
    }
  });
  EXPECT_THAT(call({{"waits", true}}), HasSubstr("not yet"));
  EXPECT_THAT(call({{"waits", false}}), HasSubstr("never"));
  EXPECT_THAT(call({{"waits", false}, {"wraps", true}}), HasSubstr("never"));
  EXPECT_EQ(count("A"), 0);
  EXPECT_EQ(call(), "null") << "a handler may recover from a missing field";
  EXPECT_EQ(count("A"), 1);
}

TEST_F(ActorSandboxTest, CallsAndFollowedWritesHaveTheChosenCaller) {
  start([](Turn& turn) { turn.state = turn.caller; },
        R"({"follow":[{"collection":"things","method":"do"}]})");
  sandbox.act_as("wei", "ticket 7", "person");
  sandbox.put("things", "B", 1);
  call();
  for (const char* key : {"A", "B"})
    EXPECT_EQ(sandbox.get("probe", key).dump(),
              R"({"kind":"person","name":"wei","note":"ticket 7"})");
}

TEST_F(ActorSandboxTest, WrongSettingsAreRefused) {
  for (const char* settings :
       {R"({"memory":"1KiB"})", R"({"turn_within":2})", R"({"folow":[]})", R"({"values":1})",
        R"({"follow":[{"collection":"_tokens","method":"do"}]})",
        R"({"follow":[{"collection":"a","method":"do"},{"collection":"a","method":"do"}]})",
        R"({"follow":[{"collection":"things","method":"do","key":"to"}]})"})
    EXPECT_THROW(start({}, settings), Sandbox::Refused) << settings;
}

// Stored messages and timers contain these names, so their format must not change.
TEST(ActorMail, SlotsAndNamesNeverChange) {
  EXPECT_EQ(cluster::mail::timer_queue("A-1", 5), "t/04/0000000000005");
  EXPECT_EQ(cluster::mail::timer_name("A/1", "ring/2"), "t/3/A/1/ring/2");
  EXPECT_EQ(cluster::mail::call_name("A/1", "op"), "c/2/op/A/1");
}

TEST_F(ActorSandboxTest, AFractionInTheSettingsKeepsItsDigits) {
  const auto table = config::read_table("f", "values.a = [0.1, 1.1, -2.7, 3.0, inf]").value();
  start([](Turn& turn) { turn.reply(turn.settings); }, json::to_text(table).c_str());
  EXPECT_EQ(call(), R"({"a":[0.1,1.1,-2.7,3.0,"inf"]})");
}

TEST(DefinitionHash, AFractionCountsAsInEarlierReleases) {
  const auto table = config::read_table("f", "a.b = [0.1, 2.5, 3.0, 9007199254740993]").value();
  EXPECT_EQ(hashed_definition_text(table),
            R"({"a":{"b":[0.10000000000000001,2.5,3,9007199254740993]}})");
}

TEST_F(ActorSandboxTest, PastDeadlinesKeepTheirDueTimesAndTheirOrder) {
  kind.on("ring", [](Turn& turn) {
    const auto hours = std::chrono::floor<std::chrono::hours>(turn.now - turn.sent_at).count();
    turn.state.set("rung", turn.state.text("rung", "") + std::to_string(hours));
    if (turn.id == "ring/z") turn.set_timer("ring/y", turn.sent_at + 1h);
  });
  start([](Turn& turn) {
    turn.set_timer("ring/a", 0s);
    turn.set_timer("ring/b", -1h);
    turn.set_timer("ring/z", -3h);
  });
  call();
  EXPECT_EQ(sandbox.get("probe", "A").text("rung"), "3210");
}

TEST_F(ActorSandboxTest, AListWithoutALimitIsCompleteOrFailsTheTurn) {
  start([](Turn& turn) {
    try {
      turn.reply(turn.list("things", "a/").size());
    } catch (const std::exception&) {
      turn.reply("caught");
    }
  });
  sandbox.put("things", "b", 1);
  for (int key = 0; key < 200; ++key) sandbox.put("things", "a/" + std::to_string(key), 1);
  EXPECT_EQ(call(), "200");
  sandbox.put("things", "a/more", 1);
  EXPECT_THAT(call(), HasSubstr("failed: more than 200 records of 'things' match"));
  start([](Turn& turn) { turn.reply(turn.list("things", "a/", "", 200).more); });
  EXPECT_EQ(call(), "true");
}

TEST_F(ActorSandboxTest, ASumCoversMoreBalancesThanAListOfThem) {
  for (int at = 0; at < 1'100; ++at)
    sandbox.post("stock", std::to_string(at),
                 {{"quantity", 1}, {"from", {{"at", "A"}}}, {"to", {{"at", std::to_string(at)}}}});
  start([](Turn& turn) {
    turn.reply(turn.balance("stock", {}).is_zero());
    if (!turn.body.is_null()) turn.balances("stock", {});
  });
  EXPECT_EQ(call(), "true");
  EXPECT_THAT(call(1), HasSubstr("more than 1,000 balances"));
}

TEST_F(ActorSandboxTest, ARepeatedDeclarationKeepsWhatItOmits) {
  sandbox.declare("things", Json::parse(R"({"schema":{"type":"object"}})"));
  sandbox.declare("things");
  EXPECT_THROW(sandbox.put("things", "a", 1), Sandbox::Refused);
}

TEST_F(ActorSandboxTest, ABalanceAcrossUnitsFailsTheTurn) {
  sandbox.declare(
      "goods", Json::parse(R"({"kind":"ledger","ledger":{"dimensions":["at","unit"],"scale":0}})"));
  const auto move = [this](const char* id, const char* unit, const char* from, const char* to) {
    sandbox.post("goods", id,
                 {{"quantity", 10},
                  {"from", {{"at", from}, {"unit", unit}}},
                  {"to", {{"at", to}, {"unit", unit}}}});
  };
  start([this](Turn& turn) { turn.reply(turn.balance("goods", there)); });
  move("1", "EA", "A", "B");
  move("2", "BX", "A", "B");
  EXPECT_THAT(call(), HasSubstr("failed: the balance would add quantities in the units 'BX' and"));
  move("3", "BX", "B", "A");
  EXPECT_EQ(call(), "10");
}

}  // namespace
}  // namespace mainstay::actor
