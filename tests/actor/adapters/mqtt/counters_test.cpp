// Tests the entire path from the payloads of a Sparkplug edge node to the counter totals that the
// hub would store.
#include "actors/adapters/mqtt/counters.hpp"

#include <sstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "runtime/integration/position_extension.hpp"
#include "tests/actor/adapters/notice_board.hpp"

namespace mainstay::adapters::mqtt {
namespace {

using testing::AllOf;
using testing::Contains;
using testing::HasSubstr;
using testing::IsEmpty;

Metric count_metric(std::string name, std::uint32_t value, DataType type = DataType::int32) {
  Metric metric;
  metric.name = std::move(name);
  metric.type = type;
  metric.raw = value;
  return metric;
}

Metric text_metric(std::string name, std::string value) {
  Metric metric;
  metric.name = std::move(name);
  metric.type = DataType::string;
  metric.raw = std::move(value);
  return metric;
}

Metric instance_of(std::string name, std::vector<Metric> members) {
  Metric metric;
  metric.name = std::move(name);
  metric.members = std::move(members);
  return metric;
}

struct CountersTest : testing::Test {
  void declare(CounterFalls falls) {
    rules[0].falls = falls;
    restart();
  }
  // Returns the documents that the mapping gets under the current rules, without the held ones.
  std::vector<json::Value> documents() const {
    std::vector<json::Value> all;
    for (const auto& message : messages)
      if (!missing_meaning(rules, message))
        all.push_back(with_declared_meaning(rules, json::parse(message.body).value()));
    return all;
  }
  std::size_t held() const { return messages.size() - documents().size(); }

  // Restarts the adapter from its stored position, as after a failover. The adapter then requests a
  // Sparkplug rebirth from the edge node.
  void restart() {
    const ArrivalPosition saved = parse_arrival_position(position).value();
    host = SparkplugHost{saved.sessions, Millis{1000}};
    counters = Counters{rules, saved.series, mappings};
    host.rebirths_due(MonotonicTime{});
  }

  void publish(const std::string& kind, std::vector<Metric> metrics) {
    const auto topic = parse_topic("spBv1.0/p/" + kind + (kind[0] == 'D' ? "/e/d" : "/e"));
    const Payload sent{++time, kind == "NDEATH" ? 0 : seq++, std::move(metrics)};
    for (const auto& event :
         host.on_message(*topic, decode_payload(encode_payload(sent)).value())) {
      Counted counted = counters.on_event(event);
      for (auto& [message, change] : counted.messages) arrivals.add(message, {}, change);
      board.take(counted.notices);
      for (const auto& doubt : counted.doubts) letters.emplace(doubt.id, doubt.body);
      warnings.insert(warnings.end(), counted.warnings.begin(), counted.warnings.end());
    }
    for (std::string& warning : host.take_warnings()) warnings.push_back(std::move(warning));
    for (bool more = true; more;) {
      const auto page =
          arrivals.page_after(parse_arrival_position(position).value(), host.sessions(), 100);
      messages.insert(messages.end(), page.messages.begin(), page.messages.end());
      position = page.position;
      more = page.more;
    }
  }
  void birth(std::vector<Metric> metrics) {
    seq = 0;
    publish("NBIRTH", {count_metric("bdSeq", bd_seq)});
    publish("DBIRTH", std::move(metrics));
  }
  void birth(std::uint32_t good) { birth({count_metric("Count/Good", good)}); }
  void produce(std::uint32_t good) { publish("DDATA", {count_metric("Count/Good", good)}); }
  void die() { publish("NDEATH", {count_metric("bdSeq", bd_seq)}); }

  void reconnect(std::vector<Metric> metrics) {
    die();
    ++bd_seq;
    birth(std::move(metrics));
  }
  // Simulates a rollback to release 0.5 and another upgrade. Release 0.5 keeps the read position
  // but drops its extension.
  void roll_back_and_upgrade() {
    position = integration::split_position(position).position;
    restart();
  }

  // Returns the sum of the highest count of each session.
  int total() const {
    std::map<std::string, int> sessions;
    for (const json::Value& body : documents()) {
      int& most = sessions[text_of(body, "session")];
      most = std::max(most, std::stoi(body.find("good")->text()));
    }
    int sum = 0;
    for (const auto& [session, most] : sessions) sum += most;
    return sum;
  }

  std::vector<CounterRule> rules{{"production", {{"good", "Count/Good"}}, {}, ""}};
  integration::MappingsByType mappings;
  SparkplugHost host{{}, Millis{1000}};
  Counters counters{rules, {}};
  Arrivals arrivals{"life"};
  std::string position;
  std::vector<integration::RawMessage> messages;
  std::vector<std::string> warnings;
  NoticeBoard board;
  std::map<std::string, std::string> letters;
  std::uint32_t bd_seq = 0;
  std::uint64_t seq = 0;
  std::uint64_t time = 1000;
};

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

struct OrderChangeTest : CountersTest {
  OrderChangeTest() {
    rules[0].counters = {{"good", "g"}, {"scrap", "s"}};
    rules[0].context = {{"order", "o"}, {"state", "m"}};
    map_with(R"({"$sum":["/good","/scrap"]})");
  }
  void map_with(const std::string& sequence) {
    const std::string text = R"({"mapping":"m","version":1,
      "when":{"not":{"value":"/order","equals":""}},"records":[{"collection":"c",
      "key":{"$key":["/session","/order"]},
      "value":{"time":{"$date":{"$text":"/time_ms"},"pattern":"%Q"},
        "more":{"$if":{"value":"/corrected","exists":true},"then":"/corrected"}},"sequence":)" +
                             sequence + "}]}";
    mappings["production"] = integration::Mapping::parse(json::parse(text).value()).value();
  }
  static Metric metric_from(const std::string& word) {
    const std::string name = word.substr(0, 1), value = word.substr(1);
    if (name == "o" || name == "m") return text_metric(name, value);
    return count_metric(name, static_cast<std::uint32_t>(std::stoul(value)));
  }
  // Sends one message for each word of `script`. For example, "oB,g0" reports the order B with 0
  // good pieces.
  void play(const std::string& script, bool fails_over = false) {
    position.clear();
    messages.clear();
    board.all.clear();
    letters.clear();
    arrivals = Arrivals{"life"};
    std::map<char, std::string> state{{'g', "g0"}, {'s', "s0"}, {'o', "oA"}, {'m', "mrun"}};
    std::istringstream words{script};
    for (std::string word; words >> word;) {
      std::vector<Metric> all, changed;
      all.reserve(state.size());
      for (const auto& [name, value] : state) all.push_back(metric_from(value));
      if (fails_over || position.empty()) {
        restart();
        birth(all);
      }
      std::istringstream parts{word};
      for (std::string part; std::getline(parts, part, ',');)
        changed.push_back(metric_from(state[part[0]] = part));
      publish("DDATA", changed);
    }
  }
  // Returns, for each order, the sum of good and scrap pieces in the message that the hub keeps.
  std::string credited() const {
    std::map<std::string, std::pair<int, int>> orders;
    for (const json::Value& body : documents()) {
      const int sum = std::stoi(body.find("good")->text()) + std::stoi(body.find("scrap")->text());
      const json::Value* corrected = body.find("corrected");
      const int sequence = sum + (corrected == nullptr ? 0 : std::stoi(corrected->text()));
      auto& newest = orders[text_of(body, "order")];
      newest = std::max(newest, std::pair{sequence, sum});
    }
    std::string text;
    for (const auto& [order, newest] : orders)
      if (!order.empty()) text += order + std::to_string(newest.second);
    return text;
  }
};

TEST_F(OrderChangeTest, EveryPieceCountsOnceInAnyOrderOfEvents) {
  const std::pair<const char*, const char*> scripts[] = {
      {"g500 oB g0 g1 g3", "A500B3"},
      {"g500 oB,g500 g0 g3", "A500B3"},
      {"g500 oB,g0 g3", "A500B3"},
      {"g500 g0 oB g3", "A500B3"},
      {"g20 oB g0 g20", "A20B20"},
      {"g500 oB g501 g0 g3", "A500B4"},
      {"g500 oB,g501 g0 g3", "A500B4"},
      {"g500,s7 oB g0 s0 g3", "A507B3"},
      {"g500,s7 s0 oB g0 g3", "A507B3"},
      {"g500,s7 oB,g0 g1 s0 g3", "A507B3"},
      {"g500 oB oC g0 g3", "A500B0C3"},
      {"g500 oB oA g503", "A503B0"},
      {"g500 o oB g0 g3", "A500B3"},
      {"g500 o g505 m1 m2 m3 m4 m5 oA g506", "A506"},
      {"o g100 oB g101", "A0B101"},
      {"g500 oB mstop g0 mrun g3", "A500B3"},
      {"g500 mstop g501 mrun g503", "A503"},
      {"g500 oB g0 g9 mslow oA g0 g5", "A505B9"},
      {"g500 oB g0 g9 oA g500 g505", "A505B9"},
      {"g100 g0,o g60,oA", "A160"},
      {"g500 g0 oB,g3 g4", "A500B4"},
      {"g20 g0 oB g20", "A20B20"},
      {"g20 o,g0 oB g20", "A20B20"},
      {"o g40 g0 g3 oB g4", "A0B4"},
      {"oB,g30 g500 oC g0 g3", "A0B500C3"},
      {"g500 oB g503 oC,g600 oA g601", "A501B3C97"}};
  for (const auto& [script, expected] : scripts)
    for (const bool fails_over : {false, true}) {
      play(script, fails_over);
      EXPECT_EQ(credited(), expected) << script << (fails_over ? " with failovers" : "");
      EXPECT_EQ(held(), 0U) << script;
      EXPECT_THAT(letters, IsEmpty()) << script;
      EXPECT_THAT(board.all, IsEmpty()) << script;
    }
}

TEST_F(OrderChangeTest, AGatewayThatStartsWithoutItsOrderAndCountsIsCountedOnce) {
  rules[0].falls = CounterFalls::correction;
  play("g100,s3");
  reconnect({metric_from("g0"), metric_from("s0"), metric_from("o"), metric_from("mrun")});
  publish("DDATA", {metric_from("g101"), metric_from("s3"), metric_from("oA")});
  EXPECT_EQ(total(), 101);
  EXPECT_EQ(credited(), "A104");
}

TEST_F(OrderChangeTest, AnOrderThatRanDuringAnOutageKeepsItsCount) {
  play("g500,s2");
  restart();
  birth({metric_from("g510"), metric_from("s2"), metric_from("oB"), metric_from("mrun")});
  EXPECT_EQ(credited(), "A502B512");
}

TEST_F(OrderChangeTest, HistoricalValuesFollowTheSameRule) {
  play("g500");
  std::uint64_t then = time;
  time += 100;
  birth({metric_from("g3"), metric_from("s0"), metric_from("oB"), metric_from("mrun")});
  const std::size_t before = messages.size();
  for (const char* word : {"oB", "g0", "g2"}) {
    Metric stored = metric_from(word);
    stored.historical = true;
    stored.time = ++then;
    const Payload sent{++time, seq++, {stored}};
    for (const auto& event : host.on_message(*parse_topic("spBv1.0/p/DDATA/e/d"), sent))
      messages.push_back(counters.on_event(event).messages.at(0).message);
  }
  EXPECT_EQ(messages.size(), before + 3);
  EXPECT_EQ(credited(), "A500B3");
}

TEST_F(OrderChangeTest, AMappingThatKeepsTheLatestReadingGetsItUnchanged) {
  map_with(R"("/time_ms")");
  play("g500 oB g503");
  EXPECT_THAT(messages.back().body, HasSubstr(R"("good":503)"));
}

TEST_F(OrderChangeTest, AFallIsHeldUntilItsMeaningIsDeclared) {
  const std::tuple<const char*, const char*, const char*> scripts[] = {
      {"g20 g40 g25 g60", "A100", "A60"},
      {"g20 g40 g15 g60", "A100", "A60"},
      {"g100 g97 g98 g96", "A294", "A96"},
      {"g100 g0 g60", "A160", "A60"},
      {"g40 g0 g45", "A85", "A45"},
      {"g100,s2 g0,s0 s2 g101", "A205", "A103"},
      {"g100,s2 g0,s0,o g110,s2,oA", "A214", "A112"},
      {"g100,s2 g0,s0 g1 g100,s2", "A204", "A102"},
      {"g100,s2 g0,s0 s2 g1", "A105", "A3"},
      {"g90,s5 g93,s2", "A100", "A95"},
      {"g500 g0 g1 oB g2 g3", "A501B2", "A1B2"},
      {"g500 oB g499 g0 g3", "A500B502", "A500B2"}};
  for (const auto& [script, if_reset, if_corrected] : scripts)
    for (const bool fails_over : {false, true})
      for (const CounterFalls falls : {CounterFalls::reset, CounterFalls::correction}) {
        const char* expected = falls == CounterFalls::reset ? if_reset : if_corrected;
        rules[0].falls = falls;
        play(script, fails_over);
        EXPECT_EQ(credited(), expected) << script;
        rules[0].falls = CounterFalls::undeclared;
        play(script, fails_over);
        EXPECT_GT(held(), 0U) << script;
        rules[0].falls = falls;
        EXPECT_EQ(credited(), expected) << script << ", declared afterwards";
        EXPECT_THAT(board.all, IsEmpty()) << script;
      }
}

TEST_F(OrderChangeTest, CountingContinuesWithTheDeclaredMeaning) {
  for (const auto& [falls, expected] :
       {std::pair{CounterFalls::reset, "A100"}, {CounterFalls::correction, "A60"}}) {
    rules[0].falls = CounterFalls::undeclared;
    play("g40 g25");
    EXPECT_EQ(credited(), "A40");
    EXPECT_EQ(missing_meaning(rules, messages.back()).value().setting, "settings.counters.falls");
    declare(falls);
    birth({metric_from("g60"), metric_from("s0"), metric_from("oA"), metric_from("mrun")});
    EXPECT_EQ(credited(), expected);
    EXPECT_THAT(position + messages.back().body, testing::Not(HasSubstr(if_reset_field)));
  }
}

TEST_F(OrderChangeTest, ACorrectionBelowZeroIsADeadLetter) {
  rules[0].falls = CounterFalls::correction;
  play("g500 oB g2 g3");
  EXPECT_THAT(letters, testing::ElementsAre(testing::Pair(testing::_, HasSubstr("p/e/d B neg"))));
  rules[0].falls = CounterFalls::reset;
  play("g500 oB g2 g3");
  EXPECT_EQ(credited(), "A500B3");
  EXPECT_THAT(letters, IsEmpty());
}

TEST_F(OrderChangeTest, TheLastFinalCountOfAnOrderIsItsTotal) {
  const std::pair<const char*, const char*> scripts[] = {
      {"g100 o oA", "A100"},
      {"g500 oB,g500 oC,g510", "A500B500C510"},
      {"oB,g500,s2 oC,g510,s2 oD,g510 oE,g600", "A0B502C512D512E602"},
      {"g100 g0", "A100"},
      {"g100 g0 g110", "A110"},
      {"g100 g90", "A90"},
      {"g40 oB,g9 oA mstop", "A40B9"},
      {"g40 oB,g9 o oA,g60", "A60B9"},
      {"g40 oB,g9 oA,g30", "A30B9"}};
  rules[0].kind = CounterKind::final;
  for (const auto& [script, expected] : scripts)
    for (const bool fails_over : {false, true}) {
      play(script, fails_over);
      EXPECT_EQ(credited(), expected) << script;
      EXPECT_THAT(board.all, IsEmpty()) << script;
      EXPECT_THAT(letters, IsEmpty()) << script;
    }
}

TEST_F(OrderChangeTest, SkippedHistoryIsADeadLetterOnlyIfTheLiveTotalLacksIt) {
  for (const std::string order : {"oA", "oB"}) {
    play("g500");
    birth({metric_from("g600"), metric_from("s0"), metric_from(order), metric_from("mrun")});
    SparkplugEvent past;
    past.path = "p/e/d";
    past.historical = true;
    past.metrics = {{"g", json::Value::number(550)}};
    past.changed = {"g"};
    past.unknown = {"s", "o", "m"};
    const Counted counted = counters.on_event(past);
    EXPECT_THAT(counted.messages, IsEmpty());
    EXPECT_EQ(counted.doubts.size(), order == "oA" ? 0U : 1U);
  }
}

TEST_F(CountersTest, ANullCounterIsReportedUntilItHasAValue) {
  birth({instance_of("Count/Good", {})});
  EXPECT_THAT(board.all, testing::ElementsAre("uncounted production p/e/d"));
  restart();
  birth(5);
  EXPECT_THAT(board.all, IsEmpty());
}

TEST_F(OrderChangeTest, OneClearedCounterDoesNotDoubleTheOther) {
  declare(CounterFalls::reset);
  play("g900,s40");
  reconnect({metric_from("g1000"), metric_from("s3"), metric_from("oA"), metric_from("mrun")});
  EXPECT_EQ(total(), 1000);
  EXPECT_EQ(credited(), "A1043");
}

TEST_F(CountersTest, AFallThatIsNoOverflowIsHeld) {
  birth({count_metric("Count/Good", 64'000, DataType::uint16)});
  publish("DDATA", {count_metric("Count/Good", 90, DataType::uint16)});
  EXPECT_EQ(held(), 1U);
}

TEST_F(OrderChangeTest, AReturnToAForgottenOrderIsNoDuplicate) {
  play("g1 g50 oB,g0 oC oD oE oF oA g1");
  EXPECT_NE(messages.back().id + messages.back().version, messages.at(1).id + messages[1].version);
}

}  // namespace
}  // namespace mainstay::adapters::mqtt
