// A fixture that plays the payloads of a Sparkplug edge node, and collects the counter totals that
// the hub would store.
#pragma once

#include <gmock/gmock.h>

#include "actors/adapters/mqtt/counters.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "tests/actor/adapters/notice_board.hpp"

namespace mainstay::adapters::mqtt {

inline Metric count_metric(std::string name, std::uint32_t value, DataType type = DataType::int32) {
  Metric metric;
  metric.name = std::move(name);
  metric.type = type;
  metric.raw = value;
  return metric;
}

inline Metric text_metric(std::string name, std::string value) {
  Metric metric;
  metric.name = std::move(name);
  metric.type = DataType::string;
  metric.raw = std::move(value);
  return metric;
}

inline Metric instance_of(std::string name, std::vector<Metric> members) {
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
    const integration::PositionParts parts = integration::split_position(position);
    json::Value kept = json::parse(parts.position).value();
    // Releases before 0.10.0 saved the series in the name of a fake node, which 0.5 kept.
    kept.find("nodes")->set("#counters:" + parts.extension, json::parse("[0,0,true]").value());
    position = json::to_text(kept);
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

}  // namespace mainstay::adapters::mqtt
