#include "runtime/actor/sandbox.hpp"

#include <gmock/gmock.h>

#include "runtime/base/definition_text.hpp"
#include "runtime/cluster/mail_order.hpp"
#include "runtime/config/toml.hpp"

namespace mainstay::actor {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;

class ActorSandboxTest : public testing::Test {
 protected:
  ActorSandboxTest() {
    sandbox.declare("things");
    sandbox.declare("stock",
                    Json::parse(R"({"kind":"ledger","ledger":{"dimensions":["at"],"scale":1}})"));
    kind.on("count", [](Turn& turn) {
      turn.state = {{"count", turn.state.integer("count", 0) + 1},
                    {"initial", turn.initial},
                    {"sender", turn.sender},
                    {"has_body", !turn.body.is_null()}};
    });
  }

  void start(Kind::Handler handler, const char* settings = "{}") {
    kind.on("do", std::move(handler));
    sandbox.start(kind, Json::parse(settings));
  }
  // Returns the reply or the error.
  std::string call(const Json& body = {}, const std::string& id = {}) {
    try {
      return sandbox.call("probe", "A", "do", body, id).dump();
    } catch (const Sandbox::Refused& refused) {
      return to_string(Error{refused.code, refused.what()});
    }
  }
  std::int64_t count(const std::string& key) {
    return sandbox.get("probe", key).integer("count", 0);
  }

  Sandbox sandbox;
  Kind kind{"probe"};
  const Position here{{"at", "A"}}, there{{"at", "B"}};
};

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

class ActorRulesTest : public ActorSandboxTest {
 protected:
  ActorRulesTest() {
    sandbox.declare("others");
    for (const std::string method : {"put", "renamed", "gone"})
      kind.on(method, [method](Turn& turn) {
        turn.state.set("got", turn.state.text("got", "") +
                                  (turn.initial && method != "gone" ? "initial" : method) + " " +
                                  turn.sender.substr(7) + ";");
      });
  }
  // Starts the actor kind with a rule that follows the collection `others`. If `method` is not
  // empty, a second rule follows `things`.
  void follow(const std::string& method, const std::string& key = "/to") {
    json::Array rules;
    rules.push_back(Json{{"collection", "others"}, {"key", "/to"}, {"method", "put"}});
    if (!method.empty())
      rules.push_back(
          Json{{"collection", "things"}, {"key", key}, {"method", method}, {"deleted", "gone"}});
    sandbox.start(kind, Json(json::Value::object({{"follow", json::Value::array(rules)}})));
  }
  std::string notices() {
    sandbox.run();
    std::string texts;
    for (const Json& letter : sandbox.dead_letters("probe")) texts += letter.text("error");
    return texts;
  }
  std::string got(const std::string& key = "A") {
    sandbox.run();
    return sandbox.get("probe", key).text("got", "");
  }
};

TEST_F(ActorRulesTest, AChangedRuleGivesNoActorARecordAgain) {
  sandbox.put("things", "1", {{"to", "A"}, {"for", "A"}});
  follow("put");
  sandbox.put("things", "2", {{"to", "A"}, {"for", "B"}});
  follow("renamed");
  follow("put", "/for");
  EXPECT_EQ(got("B"), "initial 2;");
  // Both the method and the key have changed, so this could be an unrelated rule. The runner
  // therefore only reports the change.
  EXPECT_THAT(notices(), HasSubstr("things/2 now names another actor"));
  follow("put");
  EXPECT_EQ(got("B"), "initial 2;gone 2;");
  follow("");
  sandbox.remove("things", "1");
  sandbox.put("things", "3", {{"to", "A"}});
  follow("put");
  EXPECT_EQ(got(), "initial 1;renamed 2;gone 1;initial 3;");
  EXPECT_THAT(notices(), HasSubstr("is back"));
}

TEST_F(ActorRulesTest, AnAddedRuleGetsHistoryAsExistingRecordsInTheOrderOfTheirWrites) {
  follow("");
  sandbox.put("things", "mistake", {{"to", "A"}});
  sandbox.remove("things", "mistake");
  std::string expected;
  for (int key = 450; key > 0; --key) {
    sandbox.put(key % 2 == 0 ? "things" : "others", std::to_string(key), {{"to", "A"}});
    expected += (key % 2 == 0 ? "initial " : "put ") + std::to_string(key) + ";";
  }
  follow("put");
  EXPECT_EQ(got(), expected);
}

TEST_F(ActorRulesTest, ARecordLeavesItsActorOnlyIfItsKeyChanges) {
  sandbox.declare("probe", {{"conflict", "home_region"}});
  sandbox.put("probe", "8.0", {{"got", "old;"}});
  follow("put");
  for (const std::string key : {"70", "70.0", "7e1", "8.0"})
    sandbox.put("things", "1", Json::parse("{\"to\":" + key + "}"));
  EXPECT_EQ(got("70"), "put 1;put 1;put 1;gone 1;");
  EXPECT_EQ(got("8.0"), "old;put 1;");
}

TEST_F(ActorRulesTest, InvalidKeysShareOneDeadLetterWhoseIdChangesWithItsList) {
  sandbox.declare("others", Json::parse(R"({"schema":{"properties":{"to":{}}}})"));
  sandbox.put("others", "0", {{"to", true}});
  follow("put");
  int key = 0;
  for (const char* value : {R"({"to":{}})", R"({"to":["A"]})", R"({"to":"A\r"})"}) {
    const std::string id = sandbox.dead_letters("probe").at(0).text("id");
    sandbox.put("others", std::to_string(++key), Json::parse(value));
    sandbox.run();
    EXPECT_NE(sandbox.dead_letters("probe").at(0).text("id"), id);
  }
  sandbox.put("others", "2", {{"to", "A"}});
  EXPECT_EQ(got(), "put 2;");
  ASSERT_EQ(sandbox.dead_letters("probe").size(), 1U);
  EXPECT_EQ(sandbox.dead_letters("probe")[0].text("body"), R"(["0","1","2","3"])");
}

TEST_F(ActorRulesTest, AMissingOrNullKeyMeansNoActor) {
  follow("put");
  for (const char* value : {"{}", R"({"to":"A"})", R"({"to":null})", R"({"to":""})"})
    for (const char* collection : {"things", "others"})
      sandbox.put(collection, "1", Json::parse(value));
  EXPECT_EQ(got(), "put 1;put 1;gone 1;");
  EXPECT_EQ(notices(), "");
}

TEST_F(ActorRulesTest, MarkingAFollowedRecordComesToRest) {
  kind.on("mark", [](Turn& turn) {
    turn.state.set("count", turn.state.integer("count", 0) + 1);
    turn.patch("things", "1", {{"seen", true}});
  });
  sandbox.put("things", "1", {{"to", "A"}});
  follow("mark");
  EXPECT_EQ(count("A"), 2);
}

TEST_F(ActorRulesTest, AMessageFollowsMoreOlderChangesThanAMailboxHolds) {
  kind.on("do", [](Turn& turn) { turn.state.set("closed_at", turn.state.integer("count", 0)); });
  follow("count");
  for (int key = 0; key < 600; ++key) sandbox.put("things", std::to_string(key), {{"to", "A"}});
  sandbox.send("probe", "A", "do");
  EXPECT_EQ(sandbox.get("probe", "A").integer("closed_at"), 600);
}

TEST_F(ActorRulesTest, TheWritesOfATurnArriveInTheirOrderAndBeforeItsMessages) {
  kind.on("close", [](Turn& turn) { turn.state.set("got", turn.state.text("got") + "close"); });
  kind.on("do", [](Turn& turn) {
    turn.put("things", "9", {{"to", "A"}});
    for (const char* key : {"2", "10"}) turn.put("others", key, {{"to", "A"}});
    turn.remove("things", "1");
    turn.send("probe", "A", "close");
  });
  sandbox.put("things", "1", {{"to", "A"}});
  follow("put");
  call();
  EXPECT_EQ(got(), "initial 1;put 9;put 2;put 10;gone 1;close");
}

TEST_F(ActorRulesTest, AHandledVersionSupersedesALetterEvenIfTheNewestHasFailed) {
  namespace mail = cluster::mail;
  kind.on("line", [](Turn& turn) { turn.state.set("count", turn.body.integer("n")); });
  follow("line");
  for (const Json& pieces : {Json("first"), Json(5), Json("third")})
    sandbox.put("things", "1", {{"to", "A"}, {"n", pieces}});
  sandbox.run();
  std::vector<std::string> superseded;
  for (const auto& [name, retry] : mail::judge_retries(sandbox.view(), "probe"))
    if (retry == mail::Retry::superseded)
      superseded.push_back(mail::find(sandbox.view(), "probe", name).value().body);
  EXPECT_THAT(superseded, testing::ElementsAre(HasSubstr("first")));
}

TEST_F(ActorRulesTest, AnEchoThroughAnAnswerAndAnotherRecordEndsButAHeartbeatArrives) {
  kind.on("ask", [](Turn& turn) { turn.send("probe", "B", "count", {}, "answered"); });
  kind.on("answered", [](Turn& turn) { turn.put("others", "1", 1); });
  kind.on("mark", [](Turn& turn) { turn.put("things", "1", "allocated"); });
  start(
      [](Turn& turn) { turn.put("things", "1", "allocated"); },
      R"({"follow":[{"collection":"things","method":"ask"},{"collection":"others","method":"mark"}]})");
  call();
  EXPECT_EQ(count("B"), 1);
  call();
  EXPECT_EQ(count("B"), 2);
}

TEST_F(ActorRulesTest, AChangedKeyInTheRuleMovesRecordsAndItsRollbackReturnsThem) {
  for (const char* key : {"1", "2"}) sandbox.put("things", key, {{"to", "A"}, {"for", "B"}});
  follow("put");
  sandbox.put("things", "2", {{"to", "C"}, {"for", "C"}});
  follow("put", "/for");
  follow("put");
  EXPECT_EQ(got(), "initial 1;initial 2;gone 1;gone 2;initial 1;");
  EXPECT_EQ(got("B") + got("C"), "initial 1;gone 1;initial 2;");
  EXPECT_EQ(notices(), "");
}

TEST_F(ActorRulesTest, AMovedRecordIsReportedIfNoMethodCanTellItsFormerActor) {
  follow("");
  for (const char* to : {"A", "B"}) sandbox.put("others", "1", {{"to", to}});
  EXPECT_THAT(notices(), HasSubstr("others/1 now names another actor"));
}

TEST_F(ActorRulesTest, ARuleAfterATimeWithoutRulesIsNew) {
  sandbox.put("things", "1", {{"to", "A"}});
  follow("put");
  sandbox.start(kind);
  follow("count");
  EXPECT_EQ(count("A"), 1);
}

TEST_F(ActorRulesTest, SwappedKeysDeleteBeforeTheyAdd) {
  sandbox.start(kind, Json::parse(R"({"follow":[
      {"collection":"things","key":"/a","method":"put","deleted":"gone"},
      {"collection":"things","key":"/b","method":"put","deleted":"gone"}]})"));
  std::string expected;
  for (int swaps = 0; swaps < 8; ++swaps) {
    sandbox.put("things", "1", {{"a", swaps % 2}, {"b", 1 - swaps % 2}});
    expected += swaps == 0 ? "put 1;" : "gone 1;put 1;";
  }
  EXPECT_EQ(got("0") + got("1"), expected + expected);
}

TEST_F(ActorRulesTest, AReplacedRuleThatReturnsBesideItsHeirGetsOnlyWhatItHasMissed) {
  sandbox.put("things", "1", {{"to", "A"}});
  follow("put");
  follow("renamed");
  sandbox.put("things", "2", {{"to", "A"}});
  sandbox.run();
  sandbox.start(kind, Json::parse(R"({"follow":[{"collection":"things","key":"/to","method":"put"},
      {"collection":"things","key":"/to","method":"renamed"}]})"));
  EXPECT_EQ(got(), "initial 1;renamed 2;initial 2;");
  EXPECT_THAT(notices(), HasSubstr("is back"));
}

TEST_F(ActorRulesTest, ADeadlineFromBeforeItsInputFollowsAllWaitingInputs) {
  kind.on("renew", [](Turn& turn) {
    turn.set_timer("count", turn.sent_at - Millis{turn.key == "on time" ? 0 : 9'000});
  });
  for (int key = 0; key < 604; ++key, sandbox.run(Millis{1}))
    sandbox.put("things", std::to_string(key), {{"to", key < 3 ? "on time" : "past"}});
  follow("renew");
  EXPECT_EQ(count("past"), 1);
  EXPECT_EQ(count("on time"), 3);
  EXPECT_EQ(notices(), "");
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

TEST_F(ActorRulesTest, ADeadLetterReachesTheRenamedMethodOfItsRule) {
  const Kind without = kind;
  kind.on("old", [](Turn& turn) { turn.refuse("planted"); });
  follow("old");
  sandbox.put("things", "1", {{"to", "A"}});
  sandbox.run();
  kind = without;
  follow("put");
  follow("renamed");
  sandbox.retry_dead_letters("probe");
  sandbox.put("things", "2", {{"to", "A"}});
  EXPECT_EQ(got(), "renamed 1;renamed 2;");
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

TEST_F(ActorRulesTest, AFullNoticeChangesItsIdAndDropsCorrectedRecords) {
  for (int key = 0; key < 100; ++key) sandbox.put("things", std::to_string(key), {{"to", true}});
  follow("put");
  const std::string id = sandbox.dead_letters("probe").at(0).text("id");
  sandbox.put("things", "more", {{"to", true}});
  sandbox.run();
  EXPECT_NE(sandbox.dead_letters("probe").at(0).text("id"), id);
  sandbox.put("things", "7", {{"to", "A"}});
  sandbox.put("things", "last", {{"to", true}});
  sandbox.run();
  EXPECT_THAT(sandbox.dead_letters("probe").at(0).text("body"), HasSubstr("last"));
}

TEST_F(ActorRulesTest, AnEndOfAnEntryHasTheSharedDimensions) {
  sandbox.declare("kegs",
                  Json::parse(R"({"kind":"ledger","ledger":{"dimensions":["at","item"]}})"));
  start(
      [](Turn& turn) {
        turn.post("kegs", {1, 0}, {{"at", "B"}, {"item", "1"}}, {{"at", "B"}, {"item", "2"}});
      },
      R"({"follow":[{"collection":"kegs","key":"/to/at","method":"count"}]})");
  call();
  EXPECT_EQ(count("B"), 1);
}

TEST_F(ActorRulesTest, AnExpiredTransactionArrivesInTheOrderOfItsKeys) {
  start([](Turn& turn) {
    for (const char* key : {"1", "2", "3", "4", "5"}) turn.put("things", key, {{"to", "A"}});
  });
  call();
  const record::Revision written = sandbox.view().counters().revision;
  for (int day = 0; day < 99; ++day, sandbox.run(Millis{86'400'000}))
    sandbox.put("others", "tick", day);
  ASSERT_GE(sandbox.view().counters().floor, written);
  follow("put");
  EXPECT_EQ(got(), "initial 1;initial 2;initial 3;initial 4;initial 5;");
}

TEST_F(ActorRulesTest, TwoPossibleHeirsOfARuleAreReported) {
  follow("put");
  sandbox.start(kind,
                Json::parse(R"({"follow":[{"collection":"things","key":"/to","method":"count"},
      {"collection":"things","key":"/to","method":"renamed"}]})"));
  EXPECT_THAT(notices(), HasSubstr("'count' stands first"));
}

}  // namespace
}  // namespace mainstay::actor
