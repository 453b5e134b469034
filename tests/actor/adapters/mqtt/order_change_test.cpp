// Tests which order gets the pieces of a machine whose counters fall or whose order changes.
#include <sstream>

#include "tests/actor/adapters/mqtt/counters_fixture.hpp"

namespace mainstay::adapters::mqtt {
namespace {

using testing::HasSubstr;
using testing::IsEmpty;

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

TEST_F(OrderChangeTest, OneClearedCounterDoesNotDoubleTheOther) {
  declare(CounterFalls::reset);
  play("g900,s40");
  reconnect({metric_from("g1000"), metric_from("s3"), metric_from("oA"), metric_from("mrun")});
  EXPECT_EQ(total(), 1000);
  EXPECT_EQ(credited(), "A1043");
}

TEST_F(OrderChangeTest, AReturnToAForgottenOrderIsNoDuplicate) {
  play("g1 g50 oB,g0 oC oD oE oF oA g1");
  EXPECT_NE(messages.back().id + messages.back().version, messages.at(1).id + messages[1].version);
}

}  // namespace
}  // namespace mainstay::adapters::mqtt
