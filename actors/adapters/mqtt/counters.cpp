// For each rule, count() reduces an event to the rule's metrics, add_up() replaces the readings
// with totals, and messages_of() (production.hpp) builds the message. Three types help add_up():
//
//   CounterSeries  Remembers one machine's counters, and yields the offset for each total.
//   CounterStep    Carries one event's readings, order and irregular changes (jumps).
//   CounterDoubts  Turns ambiguous steps into notices for the operator, and into dead letters.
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

// Returns the reason why the event cannot be counted, or "".
std::string obstacle_of(const SparkplugEvent& event, const CounterRule& rule) {
  const bool has_session = event.session_known || event.metrics.contains(rule.session);
  if (!event.unknown.empty() || !has_session)
    return fmt::format(
        "the adapter skipped historical values of {}, because it does not know {} at that time",
        event.path,
        event.unknown.empty() ? "the session" : "the metric '" + *event.unknown.begin() + "'");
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
    const auto value = Decimal::parse(event.metrics.at(metric).text());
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
    const integration::RawMessage message = messages_of(event, {rule}, "").at(0);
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

std::string_view consequence_of(CounterJump::Kind kind) {
  switch (kind) {
    case CounterJump::Kind::wrap:
      return "The counter has overflowed, so the adapter continues the total";
    case CounterJump::Kind::reset:
      return "The adapter takes this for a reset and adds further counts to the total";
    case CounterJump::Kind::correction:
      return "The adapter takes this for a correction. If it was a reset, the total is too low";
    case CounterJump::Kind::dropout:
      return "It was 0 in between, which the adapter now takes for a dropout and not for a reset";
    case CounterJump::Kind::uncleared:
      return "It was not cleared for the new order, which gets only the pieces since the change";
    case CounterJump::Kind::doubtful:
      return "It was 0 in between, which the adapter takes for a reset. If the gateway only had no "
             "value yet, the earlier count is now in the total twice. Correct the total, and make "
             "the gateway send null or a bad quality instead of 0";
  }
  return "";
}

// Replaces each reading in the event with its total, which is the reading plus the series' offset.
void add_offsets(const CounterSeries& series, const CounterRule& rule,
                 const CounterReadings& readings, SparkplugEvent& event) {
  for (const auto& [member, metric] : rule.counters) {
    const auto reading = readings.find(member);
    if (reading == readings.end() ||
        (series.offset(member).is_zero() && rule.kind == CounterKind::detect))
      continue;
    if (const auto total = reading->second.value.plus(series.offset(member)))
      event.metrics.at(metric) = json::Value::number(
          (series.is_uncleared(member) ? std::max(*total, Decimal{}) : *total).to_string());
  }
}

// Returns the machine and its order for use in notices. Other context fields are omitted, because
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

Counters::Counters(std::vector<CounterRule> rules, const SeriesStates& known,
                   integration::MappingsByType mappings)
    : rules_{std::move(rules)}, mappings_{std::move(mappings)} {
  for (const auto& [name, state] : known)
    if (auto series = CounterSeries::parse(state)) series_.emplace(name, *std::move(series));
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

// Returns a suffix that distinguishes rules with the same message type. The first rule has none.
std::string Counters::rule_suffix(std::size_t rule_number) const {
  std::size_t before = 0;
  for (std::size_t number = 0; number < rule_number; ++number)
    if (rules_[number].type == rules_[rule_number].type) ++before;
  return before == 0 ? "" : fmt::format("#{}", before + 1);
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

// Updates the separate series for historical values, and adjusts the event's readings. Resets
// during the disconnection are unknown, so no positive offset is added. Only the pieces of an
// earlier order are subtracted, so the total is never too high.
void Counters::follow_history(const std::string& name, SparkplugEvent& event,
                              const CounterRule& rule) {
  CounterReadings readings = readings_of(event, rule);
  const std::string context = context_of(event, rule), order = order_of(name, event, rule);
  const CounterSeries fresh{event.session, context, readings};
  CounterSeries& series = history_.try_emplace(name, fresh).first->second;
  if (series.time > event.time) series = fresh;
  if (rule.kind == CounterKind::final)
    series.replace(context, readings);
  else
    series.advance(context, readings, order);
  series.set_order(order);
  series.time = event.time;
  std::erase_if(readings, [&series](const auto& one) {
    return !series.is_uncleared(one.first) || !series.offset(one.first).is_negative();
  });
  add_offsets(series, rule, readings, event);
}

// Updates a machine's counter series with one event. Returns true if its totals start anew:
//   1. If the machine has no series, create it and return.
//   2. If the rule declares the kind of counter, replace each 0 with the last value.
//   3. If the counts are final, store them as they are and return.
//   4. If the edge node has reconnected and the machine has restarted, start another series.
//   5. Otherwise, advance the series and log each irregular change.
bool Counters::follow(const std::string& name, const SparkplugEvent& event, const CounterRule& rule,
                      CounterStep& step, Counted& counted) {
  CounterReadings& readings = step.readings;
  const std::string context = context_of(event, rule);
  const auto known = series_.find(name);
  if (known == series_.end()) {
    // Release 0.5 saved no series, so a machine can have totals in the hub but no series here. If
    // the node reconnected only to answer a rebirth request, these totals belong to its previous
    // session (`resumes`). The series therefore continues that session.
    series_.emplace(name, CounterSeries{event.resumes.value_or(event.session), context, readings});
    return true;
  }
  CounterSeries& series = known->second;
  const bool is_birth = event.kind == SparkplugEvent::Kind::birth;
  if (is_birth) history_.insert_or_assign(name, series);
  // The counters were certainly reset if the node has reconnected under resets = "on_connect", or
  // if the rule has a session metric and the context has changed. A 0 is then not replaced.
  step.is_reset =
      (rule.resets == CounterResets::on_connect && series.connection != event.session) ||
      (event.metrics.contains(rule.session) && !series.is_in(context));
  step.may_hide_reset =
      is_birth && rule.resets == CounterResets::detect && !event.metrics.contains(rule.session);
  if (rule.kind == CounterKind::running && !step.is_reset)
    series.share_reset(context, step.order, readings);
  if (step.is_declared && !step.is_reset) series.bridge_zeros(context, step.order, readings);
  if (step.is_final) {
    if (series.resumes(step.order))
      counted.notices.push_back(
          {"counter_resumed", step.label,
           "the machine has returned to this order, and only one of its final counts is kept. If "
           "each run has its own count, report the other pieces separately"});
    step.jumps = series.replace(context, readings);
    return false;
  }
  // The edge node has reconnected. A lower counter then indicates that the machine has restarted,
  // unless the counter with the highest value has not fallen.
  if (series.connection != event.session && !event.metrics.contains(rule.session)) {
    const bool continues = series.is_in(context) && series.keeps_highest(readings);
    const bool restarted =
        rule.resets == CounterResets::on_connect || (series.falls(readings) && !continues);
    // A series that has counted nothing has no total to preserve, so it is always replaced.
    if (!series.has_counted() || (restarted && !event.resumes)) {
      if (series.stays_in(context, step.order)) step.jumps = series.resets_to(readings);
      CounterSeries next = series.next_session(event.session, context, readings);
      if (rule.resets != CounterResets::on_connect) next.expect_return_to(series);
      series = std::move(next);
      return true;
    }
    if (!event.resumes && series.rises(readings))
      counted.warnings.push_back(fmt::format(
          "{} reconnected as session {} with higher counts than before. The adapter assumes that "
          "the counters were not reset. If this machine resets them whenever it connects, set "
          "resets = \"on_connect\" in [[settings.counters]]",
          event.path, to_string(event.session)));
  }
  // After a gap in the readings or a change of the session metric, a counter may be near its last
  // value by chance. `is_own` then prevents the value from being subtracted as left over from the
  // previous order.
  const bool has_gap = is_birth && (series.falls(readings) ||
                                    (series.rises(readings) && !series.was_never_cleared()));
  for (const auto& [member, metric] : rule.counters)
    if (const auto reading = readings.find(member); reading != readings.end())
      reading->second.is_own =
          has_gap || (event.metrics.contains(rule.session) && event.changed.contains(metric));
  step.jumps = series.advance(context, readings, step.order);
  for (const CounterJump& jump : step.jumps)
    counted.warnings.push_back(fmt::format(
        "the counter '{}' of {} went from {} to {} (time_ms {}). {}", jump.counter, event.path,
        jump.from.to_string(), jump.to.to_string(), event.time, consequence_of(jump.kind)));
  return false;
}

SeriesChange Counters::add_up(const std::string& name, SparkplugEvent& event,
                              const CounterRule& rule, Counted& counted) {
  CounterStep step{event.path, label_of(event, rule), order_of(name, event, rule),
                   readings_of(event, rule)};
  step.is_declared = rule.kind != CounterKind::detect;
  step.is_final = rule.kind == CounterKind::final;
  step.loses_corrections = !step.order.empty() && !correcting_.contains(rule.type);
  const bool begins = follow(name, event, rule, step, counted);
  CounterSeries& series = series_.at(name);
  series.set_order(step.order);
  // The message gets the series' session, which stays the same across reconnections, so that the
  // total continues.
  series.connection = std::exchange(event.session, series.session());
  series.time = event.time;
  add_offsets(series, rule, step.readings, event);
  if (auto doubt = doubts_[name].judge(step, series, counted.notices))
    counted.doubts.push_back(*std::move(doubt));
  return {name, series.to_json(), begins};
}

void Counters::count(const SparkplugEvent& whole, std::size_t rule_number, Counted& counted) {
  const CounterRule& rule = rules_[rule_number];
  SparkplugEvent event = narrowed(whole, rule);
  const bool is_birth = event.kind == SparkplugEvent::Kind::birth;
  // A change of only the session metric is ignored, because the counters may not have been reset
  // yet.
  if (!is_birth && !has_changed(event, rule.counters) && !has_changed(event, rule.context)) return;
  std::string suffix = rule_suffix(rule_number);
  const std::string name = rule.type + suffix + " " + event.path;
  const std::string obstacle = obstacle_of(event, rule);
  // Reports why the machine is not counted. For a live reading, the notice is withdrawn when the
  // next usable reading arrives. Skipped historical values are lost, so their notice stays.
  if (!event.historical || !obstacle.empty())
    report_uncounted(event.historical ? name + " (history)" : name, obstacle, counted);
  if (!obstacle.empty()) return;
  if (const std::string metric = valueless_context(event, rule); !metric.empty())
    counted.warnings.push_back(fmt::format(
        "{} has no value for the metric '{}', so the mapping of type '{}' may skip its counts",
        event.path, metric, rule.type));
  Decimal corrected;
  SeriesChange change;
  if (rule.resets != CounterResets::ignore && !event.historical) {
    change = add_up(name, event, rule, counted);
    const CounterSeries& series = series_.at(name);
    // A total that repeats an earlier value gets another version, so that it is not dropped as a
    // duplicate.
    if (series.returns() != 0) suffix += fmt::format("~{}", series.returns());
    corrected = series.corrected();
  } else if (const auto known = series_.find(name); known != series_.end() && event.historical) {
    if (rule.resets != CounterResets::ignore) {
      follow_history(name, event, rule);
      corrected = std::min(history_.at(name).corrected(), known->second.corrected());
    }
    event.session = known->second.session_during(event.session);
  }
  for (integration::RawMessage& message : messages_of(event, {rule}, "")) {
    message.version += suffix;
    if (!corrected.is_zero() && correcting_.contains(rule.type)) add_corrected(message, corrected);
    counted.messages.push_back({std::move(message), change});
  }
}

}  // namespace mainstay::adapters::mqtt
