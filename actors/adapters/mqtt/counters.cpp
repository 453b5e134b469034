// For each rule, count() reduces an event to the rule's metrics, add_up() replaces the readings
// with totals, and counters_of() (production.hpp) builds the message. A CounterSeries remembers one
// machine's counters, and yields the offset for each total.
//
// The terms are:
//
//   birth          The message with a machine's full state, sent when it connects or on request
//                  (a rebirth).
//   session        One connection of the edge node, unless the rule names a session metric.
//   context        A hash of the metrics that describe the current job.
//   order          A hash of the key of the record that receives the counts.
//   bridged        The counter read 0, and its last value is used until the next reading.
//   event.resumes  The previous session, if the node ended it only to answer a rebirth request.
//
// A series has two sessions. `connection` is the edge node's latest session. session() is the
// session under which the totals are kept, which lasts until the machine restarts.
#include "actors/adapters/mqtt/counters.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "actors/adapters/mqtt/production.hpp"
#include "runtime/base/checksum.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/integration/mapping/reads.hpp"

namespace mainstay::adapters::mqtt {

namespace {

// A larger value is not a plausible count, and sums of such values might overflow a Decimal.
constexpr Decimal reading_max{Decimal::Units{1} << 64, 0};
constexpr std::size_t context_hash_digits = 10;
constexpr std::size_t order_hash_digits = 8;
constexpr const char* corrected_field = "corrected";

bool has_metric(const SparkplugEvent& event, const std::string& name) {
  return event.metrics.contains(name) || event.unknown.contains(name);
}

std::vector<std::string> metrics_of(const CounterRule& rule) {
  std::vector<std::string> names;
  for (const Names* part : {&rule.counters, &rule.context})
    for (const auto& [member, metric] : *part) names.push_back(metric);
  if (!rule.session.empty()) names.push_back(rule.session);
  return names;
}

bool has_changed(const SparkplugEvent& event, const Names& names) {
  return std::any_of(names.begin(), names.end(),
                     [&event](const auto& name) { return event.changed.contains(name.second); });
}

// Returns the name of a counter metric that the device lacks, or nullptr.
const std::string* missing_counter(const SparkplugEvent& event, const CounterRule& rule) {
  for (const auto& [member, metric] : rule.counters)
    if (!has_metric(event, metric)) return &metric;
  return nullptr;
}

// Converts a numeric string such as " 007" to a number, because some gateways send every value as a
// string. Other values are returned unchanged.
json::Value as_number(const json::Value& value) {
  if (!value.is(json::Type::string)) return value;
  const std::string& text = value.text();
  const std::size_t first = text.find_first_not_of(" \t+");
  if (first == std::string::npos) return value;
  std::string digits = text.substr(first, text.find_last_not_of(" \t\r\n") + 1 - first);
  while (digits.size() > 1 && digits[0] == '0' && digits[1] != '.') digits.erase(0, 1);
  return json::is_number(digits) ? json::Value::number(std::move(digits)) : value;
}

// Returns the event with only the metrics of the rule, and with counters as numbers.
SparkplugEvent narrowed(const SparkplugEvent& event, const CounterRule& rule) {
  SparkplugEvent part;
  part.kind = event.kind;
  part.path = event.path;
  part.session = {event.session.bd_seq, event.session.birth, false};
  part.time = event.time;
  part.session_known = event.session_known;
  part.historical = event.historical;
  part.resumes = event.resumes;
  for (const std::string& name : metrics_of(rule)) {
    if (const auto found = event.metrics.find(name); found != event.metrics.end())
      part.metrics.insert(*found);
    if (const auto found = event.types.find(name); found != event.types.end())
      part.types.insert(*found);
    if (event.changed.contains(name)) part.changed.insert(name);
    if (event.unknown.contains(name)) part.unknown.insert(name);
  }
  for (const auto& [member, metric] : rule.counters)
    if (const auto found = part.metrics.find(metric); found != part.metrics.end())
      found->second = as_number(found->second);
  return part;
}

// Returns the reason why a counter of the event has no usable value, or "".
std::string obstacle_of(const SparkplugEvent& event, const CounterRule& rule) {
  for (const auto& [member, metric] : rule.counters) {
    const json::Value& value = event.metrics.at(metric);
    if (!value.is(json::Type::number))
      return fmt::format(
          "{} is not counted while its metric '{}' is {}. Make the machine send a number",
          event.path, metric,
          value.is(json::Type::null) ? "null, of bad quality or of an unsupported data type"
                                     : "not a number");
  }
  return "";
}

// Returns a metric of the rule that is missing, or that is empty although the machine is counting.
std::string valueless_context(const SparkplugEvent& event, const CounterRule& rule) {
  const bool counts = std::any_of(rule.counters.begin(), rule.counters.end(), [&](const auto& one) {
    return event.changed.contains(one.second) &&
           !json::number_of(event.metrics.at(one.second).text()).is_zero();
  });
  for (const std::string& metric : metrics_of(rule)) {
    const auto found = event.metrics.find(metric);
    if (found == event.metrics.end()) return metric;
    const json::Value& value = found->second;
    if (counts && (value.is(json::Type::null) || value == json::Value::string(""))) return metric;
  }
  return "";
}

// Returns the counter values of the event. Implausible values are omitted, so they reach the
// mapping unchanged.
CounterReadings readings_of(const SparkplugEvent& event, const CounterRule& rule) {
  CounterReadings readings;
  for (const auto& [member, metric] : rule.counters) {
    const auto found = event.metrics.find(metric);
    if (found == event.metrics.end() || !found->second.is(json::Type::number)) continue;
    const auto value = Decimal::parse(found->second.text());
    if (!value || *value > reading_max || *value < reading_max.negated()) continue;
    const auto type = event.types.find(metric);
    readings[member] = {*value, type == event.types.end() ? DataType::unknown : type->second};
  }
  return readings;
}

std::string context_of(const SparkplugEvent& event, const CounterRule& rule) {
  std::string text;
  const auto add = [&](const std::string& metric) {
    const auto found = event.metrics.find(metric);
    text += (found == event.metrics.end() ? "" : json::canonical_text(found->second)) + ",";
  };
  for (const auto& [member, metric] : rule.context) add(metric);
  add(rule.session);
  return hex_of(xxh3_128(text)).substr(0, context_hash_digits);
}

// Returns an identifier of the order that the event counts for, `no_order` if the mapping produces
// no record, or "" if the order cannot be determined.
//
// Only the mapping knows whether a context field names an order or, for example, the machine's
// state. It is therefore run twice, with the counts 1 and 2. The order is the record that has the
// same key in both runs but a different sequence number. The hub keeps the version with the highest
// sequence number, so a count that was credited to that record cannot be lowered later.
std::string order_by(const integration::Mapping& mapping, SparkplugEvent event,
                     const CounterRule& rule) {
  event.session = {};
  event.time = 1'767'225'600'000;  // Any fixed time that date rules accept.
  const auto mapped_with = [&](std::uint64_t count) -> Result<integration::Mapped> {
    for (const auto& [member, metric] : rule.counters)
      event.metrics[metric] = json::Value::number(count);
    const integration::RawMessage message = counters_of(event, rule);
    TRY_ASSIGN(const json::Value document, json::parse(message.body));
    return mapping.apply(document, {"mqtt", message.id, message.version, "2026-01-01T00:00:00Z"});
  };
  const auto low = mapped_with(1), high = mapped_with(2);
  if (!low || !high) return {};
  if (low->records.empty()) return std::string{no_order};
  for (std::size_t i = 0; i < std::min(low->records.size(), high->records.size()); ++i) {
    const integration::MappedRecord& record = low->records[i];
    if (record.key == high->records[i].key && record.sequence != high->records[i].sequence)
      return hex_of(xxh3_128(record.key)).substr(0, order_hash_digits);
  }
  return {};
}

// Replaces each reading in the event with its total, which is the reading plus the series' offset.
// Returns false if a total would be negative, in which case it is 0.
bool add_offsets(const CounterSeries& series, const CounterRule& rule,
                 const CounterReadings& readings, SparkplugEvent& event) {
  bool is_possible = true;
  for (const auto& [member, metric] : rule.counters) {
    const auto reading = readings.find(member);
    if (reading == readings.end()) continue;
    const auto total = reading->second.value.plus(series.offset(member));
    if (!total) continue;
    is_possible = is_possible && !total->is_negative();
    event.metrics.at(metric) = json::Value::number(std::max(*total, Decimal{}).to_string());
  }
  return is_possible;
}

// Returns the machine and its order for a dead letter. Other context fields are omitted, because
// they may identify a person.
std::string label_of(const SparkplugEvent& event, const CounterRule& rule) {
  for (const auto& [member, metric] : rule.context)
    if (const auto order = event.metrics.find(metric);
        member == "order" && order != event.metrics.end())
      return event.path + " " +
             (order->second.is(json::Type::string) ? order->second.text()
                                                   : json::to_text(order->second));
  return event.path;
}

// Returns the message of an event that has all values of the rule. Rules of the same type give it
// different versions.
integration::RawMessage message_of(const SparkplugEvent& event, const CounterRule& rule,
                                   const std::string& rule_name) {
  integration::RawMessage message = counters_of(event, rule);
  message.version += rule_name.substr(rule.type.size());
  return message;
}

void add_corrected(integration::RawMessage& message, const Decimal& corrected) {
  json::Value document = json::parse(message.body).value_or(json::Value::object());
  if (document.find(corrected_field) != nullptr) return;
  document.set(corrected_field, json::Value::number(corrected.to_string()));
  message.body = json::to_text(document);
}

// Returns the reason why no rule counts a device that has announced itself. An edge node often has
// no counters of its own, so it is reported only if one of its metrics resembles a counter.
std::string mismatch_of(const SparkplugEvent& event, const std::vector<CounterRule>& rules) {
  for (const CounterRule& rule : rules)
    for (const auto& [member, metric] : rule.counters)
      for (const auto& [name, value] : event.metrics)
        if (name == metric || name.ends_with("/" + metric))
          return fmt::format(
              "{} is not counted. It has the metric '{}', but not '{}', which the "
              "[[settings.counters]] table of type '{}' needs",
              event.path, name, *missing_counter(event, rule), rule.type);
  // A path of the form "group/node" is an edge node, and "group/node/device" is a device.
  if (std::count(event.path.begin(), event.path.end(), '/') < 2) return "";
  return fmt::format(
      "{} is not counted, because it has none of the metrics in the [[settings.counters]] tables, "
      "such as '{}'",
      event.path, *missing_counter(event, rules.front()));
}

}  // namespace

struct Counters::Step {
  const SparkplugEvent& event;
  const CounterRule& rule;
  std::string rule_name, context, order;

  // Returns true if the machine announces its resets with a session metric.
  bool has_session() const { return event.metrics.contains(rule.session); }
};

struct Counters::Totals {
  integration::RawMessage message;
  bool begins = false;      // The totals start anew, because the machine is new or has restarted.
  bool has_fallen = false;  // The totals depend on the meaning of a fall in this step.
  bool is_negative = false;
};

Counters::Counters(std::vector<CounterRule> rules, const SeriesStates& known,
                   integration::MappingsByType mappings)
    : rules_{std::move(rules)}, mappings_{std::move(mappings)} {
  for (const auto& [name, state] : known) {
    auto series = CounterSeries::parse(state);
    if (!series) continue;
    machines_.emplace(name, Machine{*std::move(series)});
    if (const json::Value* other = state.find(if_reset_field))
      if (auto twin = CounterSeries::parse(*other))
        if_reset_.emplace(name, Machine{*std::move(twin)});
  }
  // A sample document shows which mappings read the field "corrected".
  const json::Value sample = json::Value::object({{corrected_field, json::Value::number(1)}});
  for (const auto& [type, mapping] : mappings_)
    if (integration::values_read_by(*mapping, sample)(*sample.find(corrected_field)))
      correcting_.insert(type);
}

void Counters::report_uncounted(const std::string& machine, std::string why, Counted& counted) {
  const auto [reported, is_first] = uncounted_.try_emplace(machine);
  if (is_first || reported->second != why) counted.notices.push_back({"uncounted", machine, why});
  reported->second = why;
  if (!why.empty()) counted.warnings.push_back(std::move(why));
}

Counted Counters::on_event(const SparkplugEvent& event) {
  Counted counted;
  if (event.kind == SparkplugEvent::Kind::death || rules_.empty()) return counted;
  bool matched = false;
  for (std::size_t number = 0; number < rules_.size(); ++number) {
    if (missing_counter(event, rules_[number]) != nullptr) continue;
    matched = true;
    count(event, number, counted);
  }
  if (event.kind == SparkplugEvent::Kind::birth)
    report_uncounted(event.path, matched ? "" : mismatch_of(event, rules_), counted);
  return counted;
}

std::string Counters::order_of(const std::string& name, const SparkplugEvent& event,
                               const CounterRule& rule) {
  const auto mapping = mappings_.find(rule.type);
  if (mapping == mappings_.end() || rule.context.empty()) return {};
  auto& [context, order] = orders_[name];
  if (const std::string now = context_of(event, rule); std::exchange(context, now) != now)
    order = order_by(*mapping->second, event, rule);
  return order;
}

void Counters::follow(CounterSeries& series, const Step& step, bool falls_are_resets,
                      CounterReadings& readings, Totals& totals) {
  const SparkplugEvent& event = step.event;
  const bool has_reconnected = series.connection != event.session;
  const bool resets_on_connect = has_reconnected && step.rule.resets == CounterResets::on_connect;
  // If the settings show that the counters were reset, a 0 is a real value.
  if (!resets_on_connect && (!step.has_session() || series.is_in(step.context)))
    series.bridge_zeros(step.context, step.order, readings);
  if (has_reconnected && !step.has_session()) {
    const bool may_fall = falls_are_resets || !series.stays_in(step.context, step.order);
    const bool has_restarted = resets_on_connect || (may_fall && series.highest_falls(readings));
    // A series that has counted nothing has no total to preserve, so it is always replaced.
    if (!series.has_counted() || (has_restarted && !event.resumes)) {
      series = series.next_session(event.session, step.context, readings);
      totals.begins = true;
      return;
    }
  }
  // After a gap in the readings or a change of the session metric, a counter may have passed its
  // last value again. `is_own` then prevents that value from being subtracted as left over from the
  // previous order.
  const bool has_gap =
      event.kind == SparkplugEvent::Kind::birth &&
      (series.falls(readings) || (series.rises(readings) && !series.was_never_cleared()));
  for (const auto& [member, metric] : step.rule.counters)
    if (const auto reading = readings.find(member); reading != readings.end())
      reading->second.is_own = has_gap || (step.has_session() && event.changed.contains(metric));
  totals.has_fallen = series.advance(step.context, readings, step.order, falls_are_resets);
}

Counters::Totals Counters::totals_of(Machine& machine, const Step& step,
                                     bool falls_are_resets) const {
  Totals totals;
  SparkplugEvent event = step.event;
  CounterReadings readings = readings_of(event, step.rule);
  if (event.kind == SparkplugEvent::Kind::birth && !event.historical)
    machine.history = machine.series;
  if (event.historical && (!machine.history || machine.history->time > event.time))
    machine.history.emplace(event.session, step.context, readings);
  CounterSeries& series = event.historical ? *machine.history : machine.series;
  if (step.rule.kind == CounterKind::final)
    series.replace(step.context, readings, step.order);
  else if (event.historical)
    series.advance(step.context, readings, step.order, falls_are_resets);
  else
    follow(series, step, falls_are_resets, readings, totals);
  series.set_order(step.order);
  series.time = event.time;
  if (event.historical) {
    // Resets during the disconnection are unknown, so no positive offset is added. Only the pieces
    // of an earlier order are subtracted, so the total is never too high.
    std::erase_if(readings, [&series](const auto& one) {
      return !series.is_uncleared(one.first) || !series.offset(one.first).is_negative();
    });
    event.session = machine.series.session_during(event.session);
  } else {
    // The message gets the series' session, which stays the same across reconnections, so that the
    // total continues.
    series.connection = std::exchange(event.session, series.session());
  }
  totals.is_negative = !add_offsets(series, step.rule, readings, event) && !event.historical;
  totals.message = message_of(event, step.rule, step.rule_name);
  // A total that repeats an earlier value gets another version, so that it is not dropped as a
  // duplicate.
  if (!event.historical && series.returns() != 0)
    totals.message.version += fmt::format("~{}", series.returns());
  const Decimal corrected = std::min(series.corrected(), machine.series.corrected());
  if (!corrected.is_zero() && correcting_.contains(step.rule.type))
    add_corrected(totals.message, corrected);
  return totals;
}

CountedMessage Counters::add_up(const std::string& name, const Step& step, Counted& counted) {
  const SparkplugEvent& event = step.event;
  const CounterFalls falls = step.rule.falls;
  const bool is_new = !machines_.contains(name);
  if (is_new) {
    // Release 0.5 saved no series, so a machine can have totals in the hub but no series here. If
    // the node reconnected only to answer a rebirth request, these totals belong to its previous
    // session (`resumes`). The series therefore continues that session.
    CounterSeries series{event.resumes.value_or(event.session), step.context,
                         readings_of(event, step.rule)};
    series.connection = event.session;
    series.set_order(step.order);
    machines_.emplace(name, Machine{std::move(series)});
  }
  Machine& machine = machines_.at(name);
  if (falls != CounterFalls::undeclared)
    if (auto twin = if_reset_.extract(name); twin && falls == CounterFalls::reset)
      machine = std::move(twin.mapped());
  const Machine before = machine;
  Totals totals = totals_of(machine, step, falls == CounterFalls::reset);
  if (is_new) machine.history.reset();
  if (totals.has_fallen && falls == CounterFalls::undeclared && !step.has_session())
    if_reset_.try_emplace(name, before);
  SeriesChange change{name, machine.series.to_json(), is_new || totals.begins};
  if (const auto twin = if_reset_.find(name); twin != if_reset_.end()) {
    const Totals other = totals_of(twin->second, step, true);
    add_second_meaning(totals.message, other.message, step.rule_name);
    change.state.set(if_reset_field, twin->second.series.to_json());
    change.begins = change.begins || other.begins;
  } else if (totals.is_negative && step.order != no_order) {
    counted.doubts.push_back(doubt_message(
        fmt::format("{}/negative/{}", totals.message.id, step.context),
        fmt::format("a correction has made the total of {} negative. If the counter was reset "
                    "instead, report the missing pieces, and set 'session' or falls = \"reset\" in "
                    "[[settings.counters]]",
                    label_of(event, step.rule))));
  }
  return {std::move(totals.message), event.historical ? SeriesChange{} : std::move(change)};
}

// The live totals include those pieces unless the order has changed during the disconnection, or a
// counter has fallen below its historical value.
bool Counters::may_lack(const std::string& name, const CounterReadings& past) const {
  const auto machine = machines_.find(name);
  if (machine == machines_.end() || !machine->second.history) return false;
  const CounterSeries& now = machine->second.series;
  return !machine->second.history->stays_in(now.context(), now.order()) || now.rises(past);
}

void Counters::count(const SparkplugEvent& whole, std::size_t rule_number, Counted& counted) {
  const CounterRule& rule = rules_[rule_number];
  const SparkplugEvent event = narrowed(whole, rule);
  const bool is_birth = event.kind == SparkplugEvent::Kind::birth;
  // A change of only the session metric is ignored, because the counters may not have been reset
  // yet.
  if (!is_birth && !has_changed(event, rule.counters) && !has_changed(event, rule.context)) return;
  const std::string rule_name = name_of_rule(rules_, rule_number);
  const std::string name = rule_name + " " + event.path;
  // Historical values may lack their order or session, which is never guessed.
  if (!event.unknown.empty() || !(event.session_known || event.metrics.contains(rule.session))) {
    if (may_lack(name, readings_of(event, rule)))
      counted.doubts.push_back(doubt_message(
          fmt::format("{}/history/{}", name, to_string(machines_.at(name).series.connection)),
          fmt::format("the adapter skipped buffered counts of {}, because it does not know their "
                      "order or session. Check the total of the order that ran before the "
                      "machine reconnected",
                      event.path)));
    return;
  }
  // The notice about a counter without a value is withdrawn by the next usable reading, which also
  // includes the pieces that were made meanwhile.
  const std::string obstacle = obstacle_of(event, rule);
  if (!event.historical) report_uncounted(name, obstacle, counted);
  if (!obstacle.empty()) return;
  if (const std::string metric = valueless_context(event, rule); !metric.empty())
    counted.warnings.push_back(fmt::format(
        "{} has no value for the metric '{}', so the mapping of type '{}' may skip its counts",
        event.path, metric, rule.type));
  if (rule.resets == CounterResets::ignore || (event.historical && !machines_.contains(name))) {
    counted.messages.push_back({message_of(event, rule, rule_name), {}});
    return;
  }
  const Step step{event, rule, rule_name, context_of(event, rule), order_of(name, event, rule)};
  counted.messages.push_back(add_up(name, step, counted));
}

}  // namespace mainstay::adapters::mqtt
