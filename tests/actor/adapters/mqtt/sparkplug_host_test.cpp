#include "actors/adapters/mqtt/sparkplug_host.hpp"

#include <gtest/gtest.h>

namespace mainstay::adapters::mqtt {
namespace {

using Kind = SparkplugEvent::Kind;
using Events = std::vector<SparkplugEvent>;

// Simulates the Sparkplug edge node "p/e" with its device "d", and passes their messages to a
// SparkplugHost.
struct Plant {
  SparkplugHost host{{}, Millis{1000}};
  std::uint64_t bd_seq = 0;
  std::uint64_t seq = 0;
  std::uint64_t time = 1000;

  static Metric number(std::string name, std::uint64_t value,
                       std::optional<std::uint64_t> alias = std::nullopt) {
    Metric metric;
    metric.name = std::move(name);
    metric.alias = alias;
    metric.type = DataType::int64;
    metric.raw = value;
    return metric;
  }
  Payload payload(std::vector<Metric> metrics) { return {time++, seq++ % 256, std::move(metrics)}; }
  Events publish(const char* kind, bool device, const Payload& payload) {
    const std::string topic = std::string{"spBv1.0/p/"} + kind + "/e" + (device ? "/d" : "");
    return host.on_message(*parse_topic(topic), payload);
  }
  Events nbirth() {
    seq = 0;
    return publish("NBIRTH", false, payload({number("bdSeq", bd_seq)}));
  }
  Events dbirth(std::uint64_t good) {
    return publish("DBIRTH", true, payload({number("Good", good, 1)}));
  }
  Events ddata(std::uint64_t good) {
    return publish("DDATA", true, payload({number("", good, 1)}));
  }
  Events ndeath(std::uint64_t of) {
    return publish("NDEATH", false, {time++, std::nullopt, {number("bdSeq", of)}});
  }
  std::vector<std::string> due(int ms = 0) { return host.rebirths_due(MonotonicTime{Millis{ms}}); }
};

TEST(SparkplugHost, KnowsDevicesByTheirBirthsAndAliases) {
  Plant plant;
  EXPECT_EQ(plant.nbirth().at(0).path, "p/e");
  EXPECT_EQ(plant.dbirth(5).at(0).path, "p/e/d");
  const auto events = plant.ddata(6);
  ASSERT_EQ(events.size(), 1u);
  EXPECT_EQ(events[0].kind, Kind::data);
  EXPECT_EQ(events[0].changed, std::set<std::string>{"Good"});
  EXPECT_EQ(json::to_text(events[0].metrics.at("Good")), "6");
  EXPECT_EQ(to_string(events[0].session), "0@1000");
  EXPECT_TRUE(plant.ddata(6).at(0).changed.empty()) << "the same value again is no change";
  EXPECT_TRUE(plant.due().empty());
}

TEST(SparkplugHost, AGapAsksForARebirthAndTrustsNothingUntilThen) {
  Plant plant;
  plant.nbirth();
  plant.dbirth(0);
  ++plant.seq;  // Skipping a sequence number simulates a lost message.
  EXPECT_TRUE(plant.ddata(7).empty());
  EXPECT_TRUE(plant.ddata(8).empty());
  EXPECT_EQ(plant.host.gaps(), 1u);
  EXPECT_EQ(plant.due(0), std::vector<std::string>{"p/e"});
  EXPECT_TRUE(plant.due(999).empty()) << "not more often than allowed";
  EXPECT_EQ(plant.due(1000).size(), 1u);
  plant.nbirth();
  EXPECT_TRUE(plant.due(5000).empty());
  const auto events = plant.dbirth(8);
  EXPECT_EQ(json::to_text(events.at(0).metrics.at("Good")), "8");
  EXPECT_EQ(to_string(events[0].session), "0@1000") << "a rebirth is no new session";
}

TEST(SparkplugHost, TheSequenceWrapsAt255) {
  Plant plant;
  plant.nbirth();
  plant.dbirth(0);
  for (std::uint64_t good = 1; good <= 600; ++good) ASSERT_EQ(plant.ddata(good).size(), 1u) << good;
  EXPECT_EQ(plant.host.gaps(), 0u);
}

TEST(SparkplugHost, AMessageThatComesTwiceIsNoGap) {
  Plant plant;
  plant.nbirth();
  plant.dbirth(0);
  const Payload data = plant.payload({Plant::number("", 1, 1)});
  EXPECT_EQ(plant.publish("DDATA", true, data).size(), 1u);
  EXPECT_TRUE(plant.publish("DDATA", true, data).empty());
  EXPECT_EQ(plant.host.duplicates(), 1u);
  EXPECT_EQ(plant.ddata(2).size(), 1u);
}

TEST(SparkplugHost, DeathEndsTheSessionOfItsOwnBirthOnly) {
  Plant plant;
  plant.bd_seq = 4;
  plant.nbirth();
  plant.dbirth(0);
  EXPECT_TRUE(plant.ndeath(3).empty()) << "the will of an earlier connection, late";
  const auto deaths = plant.ndeath(4);
  ASSERT_EQ(deaths.size(), 2u);
  EXPECT_EQ(deaths[1].path, "p/e/d");
  EXPECT_EQ(deaths[1].kind, Kind::death);
  EXPECT_TRUE(plant.due().empty()) << "the dead are not asked";
  EXPECT_TRUE(plant.ddata(1).empty());
  // Some edge nodes never increment bdSeq. After a death message, the same number must therefore
  // start another session.
  plant.nbirth();
  EXPECT_NE(to_string(plant.dbirth(0).at(0).session), to_string(deaths[1].session));
}

TEST(SparkplugHost, AnotherBdSeqIsAnotherSessionEvenWithoutADeath) {
  Plant plant;
  plant.nbirth();
  plant.bd_seq = 1;
  plant.nbirth();
  EXPECT_EQ(plant.host.sessions().at("p/e").bd_seq, 1u);
  EXPECT_GT(plant.host.sessions().at("p/e").birth, 1000u);
}

TEST(SparkplugHost, KnowsTheSessionsOfItsEarlierLife) {
  Plant plant;
  plant.host = SparkplugHost{{{"p/e", {0, 77, false}}}, Millis{1000}};
  EXPECT_EQ(plant.due(), std::vector<std::string>{"p/e"}) << "asked at the start";
  EXPECT_EQ(to_string(plant.nbirth().at(0).session), "0@77");
}

TEST(SparkplugHost, ADeadNodeThatSpeaksWasBornUnheard) {
  Plant plant;
  plant.host = SparkplugHost{{{"p/e", {0, 77, true}}}, Millis{1000}};
  EXPECT_TRUE(plant.due(0).empty());
  EXPECT_TRUE(plant.ddata(1).empty());
  EXPECT_EQ(plant.due(1000), std::vector<std::string>{"p/e"});
  plant.ndeath(1);
  EXPECT_TRUE(plant.due(2000).empty()) << "dead again, whatever the number of its session";
  plant.ddata(2);
  EXPECT_EQ(plant.due(3000), std::vector<std::string>{"p/e"});
  EXPECT_NE(to_string(plant.nbirth().at(0).session), "0@77");
  EXPECT_EQ(plant.dbirth(2).size(), 1u);
}

TEST(SparkplugHost, AsksWhomItNeverHeardOfAndWhomItDoesNotUnderstand) {
  Plant plant;
  EXPECT_TRUE(plant.ddata(1).empty());
  EXPECT_EQ(plant.due(), std::vector<std::string>{"p/e"});
  plant.nbirth();
  plant.dbirth(0);
  EXPECT_TRUE(plant.publish("DDATA", true, plant.payload({Plant::number("", 1, 99)})).empty());
  EXPECT_EQ(plant.due(5000), std::vector<std::string>{"p/e"}) << "an alias nobody announced";
}

TEST(SparkplugHost, ANewConnectionMissedWhateverWasSaid) {
  Plant plant;
  plant.nbirth();
  plant.dbirth(0);
  plant.host.connected();
  EXPECT_EQ(plant.due(), std::vector<std::string>{"p/e"});
  EXPECT_TRUE(plant.ddata(1).empty());
}

Metric at(std::string name, std::uint64_t value, std::uint64_t time, bool historical = false) {
  Metric metric = Plant::number(std::move(name), value);
  metric.time = time;
  metric.historical = historical;
  return metric;
}

std::vector<std::string> metric_values(const Events& events, const std::string& name) {
  std::vector<std::string> values;
  for (const auto& event : events) {
    const auto metric = event.metrics.find(name);
    values.push_back(metric == event.metrics.end() ? "?" : json::to_text(metric->second));
  }
  return values;
}

using Values = std::vector<std::string>;

TEST(SparkplugHost, HistoryIsToldAndDoesNotReplaceThePresent) {
  Plant plant;
  plant.nbirth();
  plant.dbirth(9);
  const auto events = plant.publish(
      "DDATA", true, plant.payload({at("Good", 4, 1300, true), at("Good", 3, 1200, true)}));
  EXPECT_EQ(metric_values(events, "Good"), (Values{"3", "4"})) << "in the order of their times";
  EXPECT_EQ(events.at(0).time, 1200u);
  EXPECT_EQ(metric_values(plant.ddata(9), "Good"), Values{"9"});
}

TEST(SparkplugHost, EveryValueOfAMessageIsAState) {
  Plant plant;
  plant.nbirth();
  plant.publish("DBIRTH", true, plant.payload({at("Good", 7, 1001), at("Order", 1, 1001)}));
  // The counter restarts at zero with the next order.
  const auto events = plant.publish("DDATA", true,
                                    plant.payload({at("Good", 8, 2000), at("Good", 9, 2100),
                                                   at("Order", 2, 2200), at("Good", 0, 2200)}));
  EXPECT_EQ(metric_values(events, "Good"), (Values{"8", "9", "0"}));
  EXPECT_EQ(metric_values(events, "Order"), (Values{"1", "1", "2"}));
  EXPECT_EQ(events.at(1).time, 2100u);
}

TEST(SparkplugHost, WhatWasStoredWhileCutOffBelongsToTheSessionBefore) {
  Plant plant;
  plant.nbirth();
  plant.publish("DBIRTH", true, plant.payload({at("Good", 7, 1001), at("Order", 1, 1001)}));
  plant.ndeath(0);
  plant.time = 5000;
  plant.bd_seq = 1;
  plant.nbirth();
  plant.publish("DBIRTH", true, plant.payload({at("Good", 0, 5001), at("Order", 2, 5001)}));
  const auto events = plant.publish("DDATA", true, plant.payload({at("Good", 12, 3000, true)}));
  ASSERT_EQ(events.size(), 1u);
  EXPECT_EQ(to_string(events[0].session), "0@1000");
  EXPECT_EQ(metric_values(events, "Order"), Values{"1"}) << "as it was then";
  EXPECT_EQ(
      metric_values(plant.publish("DDATA", true, plant.payload({at("Good", 1, 5100)})), "Order"),
      Values{"2"});
}

TEST(SparkplugHost, WhatNobodyKnowsOfThePastIsNotGuessed) {
  Plant plant;
  plant.nbirth();
  plant.publish("DBIRTH", true, plant.payload({at("Good", 7, 1001), at("Order", 1, 1001)}));
  const auto events = plant.publish("DDATA", true, plant.payload({at("Good", 5, 500, true)}));
  ASSERT_EQ(events.size(), 1u);
  EXPECT_FALSE(events[0].session_known);
  EXPECT_EQ(events[0].unknown, std::set<std::string>{"Order"});
}

TEST(SparkplugHost, ADeathIsNeverOlderThanTheNodesLastMessage) {
  Plant plant;
  plant.nbirth();
  const std::uint64_t born = plant.dbirth(0).at(0).time;
  // The death message is an MQTT last will, so its timestamp is from before the node connected.
  plant.time = 900;
  EXPECT_EQ(plant.ndeath(0).at(1).time, born);
}

TEST(SparkplugHost, ANodeThatIgnoresRequestsIsNamedAndAskedLessOften) {
  Plant plant;
  plant.ddata(1);
  std::size_t requests = 0;
  for (int second = 0; second < 100; ++second) requests += plant.due(second * 1000).size();
  EXPECT_EQ(requests, 12u);
  EXPECT_NE(plant.host.take_warnings().at(0).find("p/e is not counted"), std::string::npos);
}

}  // namespace
}  // namespace mainstay::adapters::mqtt
