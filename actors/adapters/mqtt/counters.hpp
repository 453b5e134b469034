// Turns the production counters of machines into messages with running totals, according to the
// [[settings.counters]] rules. Its input is the events that SparkplugHost derives from the messages
// of edge nodes (the gateways of machines). It reports each machine that it cannot count.
//
// A series (CounterSeries) holds the state of one rule for one machine, and is saved in the
// adapter's read position. A context is a hash of the metrics that describe the machine's current
// job. An order identifies the record that receives the counts, and may span several contexts. The
// class does no I/O and is not thread-safe.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "actors/adapters/mqtt/arrivals.hpp"
#include "actors/adapters/mqtt/counter_doubts.hpp"
#include "actors/adapters/mqtt/counter_series.hpp"
#include "actors/adapters/mqtt/mqtt_settings.hpp"
#include "actors/adapters/mqtt/sparkplug_host.hpp"
#include "runtime/integration/adapter.hpp"
#include "runtime/integration/extended_adapter.hpp"

namespace mainstay::adapters::mqtt {

// A message, with the state of its series that must be committed together with it.
struct CountedMessage {
  integration::RawMessage message;
  SeriesChange change;
};

// The output for one event.
struct Counted {
  std::vector<CountedMessage> messages;
  std::vector<std::string> warnings;  // Log messages for the operator.
  std::vector<integration::Notice> notices;
  // Messages about totals that may be wrong, which become dead letters.
  std::vector<integration::RawMessage> doubts;
};

class Counters {
 public:
  // `known` holds the series from the read position. A position from release 0.5 has none.
  // `mappings` convert each message type to records, and are used to find the order of a context.
  Counters(std::vector<CounterRule> rules, const SeriesStates& known,
           integration::MappingsByType mappings = {});

  Counted on_event(const SparkplugEvent& event);

 private:
  // The state of one rule for one machine.
  struct Machine {
    CounterSeries series;
    // A separate series for historical values, which an edge node measured while it was
    // disconnected and sends later. It starts from the state before the last birth, and is not
    // saved.
    std::optional<CounterSeries> history = std::nullopt;
  };
  // One event for one rule.
  struct Step;
  // The result of a step for one Machine.
  struct Totals;

  // Applies one rule to the event, and appends the resulting messages to `counted`.
  void count(const SparkplugEvent& event, std::size_t rule_number, Counted& counted);
  // Applies the step to the machine `name`, and to its counterpart in `if_reset_`.
  CountedMessage add_up(const std::string& name, const Step& step, Counted& counted);
  // Applies the step to one machine, under one meaning of falls.
  Totals totals_of(Machine& machine, const Step& step, bool falls_are_resets) const;
  // Updates a series of running counters with a live event. It may replace a 0 in `readings`.
  static void follow(CounterSeries& series, const Step& step, bool falls_are_resets,
                     CounterReadings& readings, Totals& totals);
  // Reports why a machine is not counted. An empty `why` withdraws the notice.
  void report_uncounted(const std::string& machine, std::string why, Counted& counted);
  // Returns true if the live totals of the machine `name` may lack the pieces of a historical
  // event.
  bool may_lack(const std::string& name, const CounterReadings& past) const;
  // Returns the identifier of the event's order, `no_order` if the counts go to no record, or "" if
  // the order is unknown.
  std::string order_of(const std::string& name, const SparkplugEvent& event,
                       const CounterRule& rule);

  std::vector<CounterRule> rules_;
  std::map<std::string, Machine> machines_;  // The machines by rule and device.
  // For each machine with a fall of undeclared meaning, its state if falls are resets. Its state in
  // `machines_` takes them for corrections.
  std::map<std::string, Machine> if_reset_;
  integration::MappingsByType mappings_;
  // The message types whose mappings read the field "corrected", and can therefore lower a total.
  std::set<std::string> correcting_;
  // For each machine, the last reported reason why its production is not counted, or "" if it is
  // counted. It prevents repeated notices.
  std::map<std::string, std::string> uncounted_;
  // A cache of each series' last context and the order that it maps to.
  std::map<std::string, std::pair<std::string, std::string>> orders_;
};

}  // namespace mainstay::adapters::mqtt
