// Tests the totals of a machine across reconnections, failovers and forms of payloads.
#include "actors/adapters/mqtt/counters.hpp"

#include "tests/actor/adapters/mqtt/counters_fixture.hpp"

namespace mainstay::adapters::mqtt {
namespace {

using testing::AllOf;
using testing::Contains;
using testing::HasSubstr;
using testing::IsEmpty;

TEST_F(CountersTest, ANodeThatDiesToAnswerARebirthRequestIsCountedOnce) {
  birth(0);
  produce(100);
  for (const std::uint32_t new_connections : {0U, 1U, 0U}) {
    restart();
    die();
    bd_seq += new_connections;
    birth(100);
  }
  produce(101);
  EXPECT_EQ(total(), 101);
  EXPECT_THAT(warnings, IsEmpty());
}

TEST_F(CountersTest, APositionOfAnEarlierReleaseContinuesItsSession) {
  position = R"({"life":"old","n":7,"nodes":{"p/e":[0,500,false]}})";
  restart();
  die();
  birth(100);
  EXPECT_EQ(messages.at(0).id, "p/e/d#0@500");
  EXPECT_EQ(messages[0].version, "100") << "as that release has stored it";
}

TEST_F(CountersTest, AResetAtAReconnectionBeginsTheSessionThatAnEarlierReleaseWouldUse) {
  declare(CounterFalls::reset);
  birth(100);
  die();
  ++bd_seq;
  birth(1);
  produce(100);
  EXPECT_EQ(total(), 200);
  EXPECT_EQ(messages.back().id, "p/e/d#" + to_string(host.sessions().at("p/e")));
  EXPECT_THAT(warnings, IsEmpty());
}

TEST_F(CountersTest, HigherCountsAfterAReconnectionContinueUnlessResetsAreDeclared) {
  birth(100);
  die();
  ++bd_seq;
  birth(120);
  EXPECT_EQ(total(), 120);
  rules[0].resets = CounterResets::on_connect;
  restart();
  ++bd_seq;
  birth(130);
  EXPECT_EQ(total(), 250);
}

TEST_F(CountersTest, AnOverflowDuringAFailoverIsCounted) {
  birth({count_metric("Count/Good", 65'530, DataType::uint16)});
  restart();
  birth({count_metric("Count/Good", 20, DataType::uint16)});
  EXPECT_EQ(total(), 65'556);
}

TEST_F(CountersTest, ValuesPassUnchangedIfResetsAreIgnored) {
  rules[0].resets = CounterResets::ignore;
  restart();
  birth(100);
  produce(3);
  EXPECT_EQ(messages.back().version, "3");
}

TEST_F(CountersTest, ARebirthRepeatsAMessageButAReturnToAnEarlierStateDoesNot) {
  rules[0].context = {{"state", "State"}};
  restart();
  const std::vector<Metric> running{count_metric("Count/Good", 7), text_metric("State", "run")};
  birth(running);
  birth(running);
  EXPECT_EQ(messages.at(1).id + messages[1].version, messages[0].id + messages[0].version);
  EXPECT_TRUE(integration::version_covers_content(messages[1]));
  publish("DDATA", {text_metric("State", "stop")});
  publish("DDATA", {text_metric("State", "run")});
  EXPECT_NE(messages.at(3).version, messages[0].version);
}

TEST_F(CountersTest, RulesOfOneTypeGiveDifferentMessages) {
  rules.push_back({"production", {{"good", "Right"}}, {}, ""});
  restart();
  birth({count_metric("Count/Good", 5), count_metric("Right", 5)});
  EXPECT_NE(messages.at(0).version, messages.at(1).version);
}

TEST_F(CountersTest, HistoryOfAContinuedSessionIsNotCountedAgain) {
  birth(100);
  die();
  ++bd_seq;
  birth(100);
  Metric stored = count_metric("Count/Good", 110);
  stored.historical = true;
  SparkplugEvent event =
      host.on_message(*parse_topic("spBv1.0/p/DDATA/e/d"), {++time, seq++, {stored}}).at(0);
  EXPECT_EQ(counters.on_event(event).messages.at(0).message.id, messages.at(0).id);
}

TEST_F(CountersTest, MembersOfTemplatesAreMetrics) {
  rules[0].counters = {{"good", "Press/Count/Good"}};
  restart();
  Metric good = count_metric("Good", 5);
  good.alias = 2;
  Metric press = instance_of("Press", {instance_of("Count", {good, count_metric("Scrap", 0)})});
  press.alias = 1;
  birth({press});
  EXPECT_EQ(total(), 5);
  press.name.clear();
  press.members = {instance_of("Count", {count_metric("Good", 6)})};
  publish("DDATA", {press});
  EXPECT_EQ(total(), 6) << "the instance by its alias, with only the member that changed";
  good.name.clear();
  good.raw = std::uint32_t{7};
  publish("DDATA", {good});
  EXPECT_EQ(total(), 7) << "the member by its own alias";
  publish("DDATA", {count_metric("Press/Count/Good", 8)});
  EXPECT_EQ(total(), 8) << "the member by its path";
  EXPECT_THAT(warnings, IsEmpty());
}

TEST_F(CountersTest, NumbersInStringsAreCounted) {
  birth({text_metric("Count/Good", " 007 ")});
  EXPECT_EQ(total(), 7);
}

TEST_F(CountersTest, ANodeWithoutBdSeqIsCounted) {
  publish("NBIRTH", {});
  publish("DBIRTH", {count_metric("Count/Good", 5)});
  EXPECT_EQ(total(), 5);
  EXPECT_THAT(host.rebirths_due(MonotonicTime{}), IsEmpty());
  EXPECT_THAT(warnings, Contains(HasSubstr("'bdSeq'")));
}

TEST_F(CountersTest, EveryMachineThatIsNotCountedIsNamedWithTheCause) {
  rules[0].context = {{"order", "Order"}};
  restart();
  Metric nameless = count_metric("", 5);
  nameless.alias = 1;
  const std::vector<std::pair<std::vector<Metric>, const char*>> births{
      {{text_metric("Count/Good", "n/a")}, "not a number"},
      {{instance_of("Count/Good", {})}, "is null"},
      {{count_metric("Heat", 5)}, "none of the metrics"},
      {{instance_of("Press", {count_metric("Count/Good", 5)})}, "'Press/Count/Good'"},
      {{count_metric("Count/Good", 5)}, "no value for the metric 'Order'"},
      {{count_metric("Count/Good", 5), text_metric("Order", "")},
       "no value for the metric 'Order'"},
      {{nameless}, "without a name"}};
  for (const auto& [metrics, cause] : births) {
    warnings.clear();
    birth(metrics);
    EXPECT_THAT(warnings, Contains(AllOf(HasSubstr("p/e/d"), HasSubstr(cause))));
  }
  publish("DDATA", {count_metric("New", 1)});
  EXPECT_THAT(warnings, Contains(HasSubstr("'New'")));
}

TEST_F(CountersTest, AGatewayThatStartsWithZeroIsCountedOnce) {
  declare(CounterFalls::correction);
  birth(100);
  reconnect({count_metric("Count/Good", 0)});
  reconnect({count_metric("Count/Good", 0)});
  restart();
  birth(0);
  produce(101);
  produce(102);
  EXPECT_EQ(total(), 102);
}

TEST_F(CountersTest, AFallAtAReconnectionIsHeldAndThenBeginsASession) {
  birth(100);
  reconnect({count_metric("Count/Good", 70)});
  produce(80);
  EXPECT_EQ(total(), 100);
  EXPECT_EQ(held(), 2U);
  declare(CounterFalls::reset);
  birth(90);
  EXPECT_EQ(total(), 190);
}

TEST_F(CountersTest, ASessionMetricTellsResetsFromCorrections) {
  rules[0].session = "Shift";
  restart();
  birth({count_metric("Count/Good", 40), text_metric("Shift", "1")});
  produce(10);
  EXPECT_THAT(messages.back().body, HasSubstr(R"("good":10)"));
  publish("DDATA", {count_metric("Count/Good", 9), text_metric("Shift", "2")});
  EXPECT_THAT(messages.back().body, AllOf(HasSubstr(R"("good":9)"), HasSubstr(R"(\"2\")")));
  EXPECT_EQ(held(), 0U);
}

TEST_F(CountersTest, AResetIsRememberedAcrossARollback) {
  declare(CounterFalls::reset);
  birth(110);
  produce(0);
  produce(20);
  roll_back_and_upgrade();
  EXPECT_EQ(host.sessions().size(), 1U);
  birth(40);
  EXPECT_EQ(total(), 150);
}

TEST_F(CountersTest, AResetIsForgottenIfTheEarlierReleaseBeganAnotherSession) {
  declare(CounterFalls::reset);
  birth(110);
  produce(0);
  produce(20);
  const std::string session = R"("p/e":[0,)";
  position.replace(position.find(session), session.size(), R"("p/e":[1,)");
  ++bd_seq;
  roll_back_and_upgrade();
  birth(40);
  EXPECT_EQ(messages.back().version, "40");
}

TEST_F(CountersTest, ANullCounterIsReportedUntilItHasAValue) {
  birth({instance_of("Count/Good", {})});
  EXPECT_THAT(board.all, testing::ElementsAre("uncounted production p/e/d"));
  restart();
  birth(5);
  EXPECT_THAT(board.all, IsEmpty());
}

TEST_F(CountersTest, AFallThatIsNoOverflowIsHeld) {
  birth({count_metric("Count/Good", 64'000, DataType::uint16)});
  publish("DDATA", {count_metric("Count/Good", 90, DataType::uint16)});
  EXPECT_EQ(held(), 1U);
}

}  // namespace
}  // namespace mainstay::adapters::mqtt
