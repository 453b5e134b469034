// Applies the counter rules to the events of edge nodes. It decides from the counters themselves
// when a machine has started again, and it explains every machine that it cannot count. Passive.
// One thread.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "actors/adapters/mqtt/arrivals.hpp"
#include "actors/adapters/mqtt/counter_doubts.hpp"
#include "actors/adapters/mqtt/counter_series.hpp"
#include "actors/adapters/mqtt/mqtt_settings.hpp"
#include "actors/adapters/mqtt/sparkplug_host.hpp"
#include "runtime/integration/adapter.hpp"
#include "runtime/integration/hub/inbound/running_totals.hpp"

namespace mainstay::adapters::mqtt {

struct CountedMessage {
  integration::RawMessage message;
  SeriesChange change;
};

struct Counted {
  std::vector<CountedMessage> messages;
  std::vector<std::string> warnings;  // sentences for an operator
  std::vector<integration::Notice> notices;
  std::vector<integration::RawMessage> doubts;  // These become dead letters.
};

class Counters {
 public:
  // `known` comes from the read position. A position of release 0.5 has none.
  Counters(std::vector<CounterRule> rules, const SeriesStates& known,
           integration::MappingsByType mappings = {});

  Counted on_event(const SparkplugEvent& event);

 private:
  void count(const SparkplugEvent& event, std::size_t rule_number, Counted& counted);
  // Brings the series up to the event. Returns whether a counting session began.
  bool follow(const std::string& name, const SparkplugEvent& event, const CounterRule& rule,
              CounterStep& step, Counted& counted);
  // Turns the event's readings into totals.
  SeriesChange add_up(const std::string& name, SparkplugEvent& event, const CounterRule& rule,
                      Counted& counted);
  // Reports why a machine is not counted, or withdraws that with "".
  void tell_uncounted(const std::string& machine, std::string why, Counted& counted);
  void follow_history(const std::string& name, SparkplugEvent& event, const CounterRule& rule);
  std::string order_of(const std::string& name, const SparkplugEvent& event,
                       const CounterRule& rule);
  std::string rule_suffix(std::size_t rule_number) const;

  std::vector<CounterRule> rules_;
  std::map<std::string, CounterSeries> series_;   // by message type and device
  std::map<std::string, CounterSeries> history_;  // The same for historical values. Not saved.
  integration::MappingsByType mappings_;
  std::set<std::string> correcting_;  // The types whose mappings read the field "corrected".
  std::map<std::string, CounterDoubts> doubts_;
  std::map<std::string, std::string> uncounted_;  // What tell_uncounted() has said last.
  // A cache of the last context of each series, with its order.
  std::map<std::string, std::pair<std::string, std::string>> orders_;
};

}  // namespace mainstay::adapters::mqtt
