// Turns the production counters of machines into messages with running totals, according to the
// [[settings.counters]] rules. Its input is the events that SparkplugHost derives from the messages
// of edge nodes (the gateways of machines). It infers restarts of a machine from the counter
// values, and reports each machine that it cannot count.
//
// A series (CounterSeries) holds the state of one rule for one machine, and is saved in the
// adapter's read position. A context is a hash of the metrics that describe the machine's current
// job. An order identifies the record that receives the counts, and may span several contexts. The
// class does no I/O and is not thread-safe.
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
  // Messages about ambiguous counters, which become dead letters.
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
  // Applies one rule to the event, and appends the resulting messages to `counted`.
  void count(const SparkplugEvent& event, std::size_t rule_number, Counted& counted);
  // Updates the series `name` with the event, and sets `step.jumps` to the irregular changes.
  // Returns true if a series was created or the machine has restarted, so that its totals start
  // anew.
  bool follow(const std::string& name, const SparkplugEvent& event, const CounterRule& rule,
              CounterStep& step, Counted& counted);
  // Replaces the event's readings with totals, and returns the series' state for the read position.
  SeriesChange add_up(const std::string& name, SparkplugEvent& event, const CounterRule& rule,
                      Counted& counted);
  // Reports why a machine is not counted. An empty `why` withdraws the notice.
  void report_uncounted(const std::string& machine, std::string why, Counted& counted);
  // Adjusts the readings of a historical event, which a node measured while it was disconnected. It
  // is called instead of add_up(), and leaves the saved series unchanged.
  void follow_history(const std::string& name, SparkplugEvent& event, const CounterRule& rule);
  // Returns the identifier of the event's order, `no_order` if the counts go to no record, or "" if
  // the order is unknown.
  std::string order_of(const std::string& name, const SparkplugEvent& event,
                       const CounterRule& rule);
  // Returns a suffix such as "#2" that distinguishes rules with the same message type.
  std::string rule_suffix(std::size_t rule_number) const;

  std::vector<CounterRule> rules_;
  std::map<std::string, CounterSeries> series_;  // The series by message type and device.
  // Separate series for historical values, which an edge node measured while it was disconnected
  // and sends later. They are not saved.
  std::map<std::string, CounterSeries> history_;
  integration::MappingsByType mappings_;
  // The message types whose mappings read the field "corrected", and can therefore lower a total.
  std::set<std::string> correcting_;
  // For each series, the object that warns the operator if a total depends on a guess, such as
  // whether a counter was reset.
  std::map<std::string, CounterDoubts> doubts_;
  // For each machine, the last reported reason why its production is not counted, or "" if it is
  // counted. It prevents repeated notices.
  std::map<std::string, std::string> uncounted_;
  // A cache of each series' last context and the order that it maps to.
  std::map<std::string, std::pair<std::string, std::string>> orders_;
};

}  // namespace mainstay::adapters::mqtt
