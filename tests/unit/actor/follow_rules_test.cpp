// Tests what follow rules deliver to actors, also when the rules change.
#include "runtime/cluster/mail_order.hpp"
#include "tests/unit/actor/sandbox_fixture.hpp"

namespace mainstay::actor {
namespace {

using testing::HasSubstr;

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
