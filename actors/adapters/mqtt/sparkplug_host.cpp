// A node numbers its messages from 0 to 255 and then starts again. Its birth message sets the
// expected number and announces the metrics. After a gap in the numbers or an unannounced metric,
// the node's data is ignored until its next birth.
//
// A reading is one value of one metric in a message. Present readings update the device's current
// state. Past readings were stored by the node while it was disconnected, and produce historical
// events. A template instance is a metric that contains other metrics, like a struct. An alias is a
// number that data messages send in place of a metric's name.
#include "actors/adapters/mqtt/sparkplug_host.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include <fmt/format.h>

#include "runtime/base/backoff.hpp"

namespace mainstay::adapters::mqtt {

namespace {

constexpr std::uint64_t sequence_size = 256;
// The maximum number of sessions remembered per node. They are needed to find the session of a
// value that arrives late.
constexpr std::size_t sessions_max = 16;
// After this many rebirth requests (requests to resend the full state) without effect, the pause
// between requests doubles each time, up to `rebirth_slowdown_max` times the configured pause.
constexpr unsigned prompt_requests_max = 5;
constexpr int rebirth_slowdown_max = 32;

std::optional<std::uint64_t> bd_seq_of(const Payload& payload) {
  const auto metric = std::ranges::find(payload.metrics, "bdSeq", &Metric::name);
  if (metric == payload.metrics.end()) return std::nullopt;
  if (const auto* value = std::get_if<std::uint64_t>(&metric->raw)) return *value;
  if (const auto* value = std::get_if<std::uint32_t>(&metric->raw)) return *value;
  return std::nullopt;
}

}  // namespace

std::string to_string(const Session& session) {
  return std::to_string(session.bd_seq) + "@" + std::to_string(session.birth);
}

SparkplugHost::SparkplugHost(Sessions known, Millis rebirth_every)
    : sessions_{std::move(known)}, rebirth_every_{rebirth_every} {
  for (const auto& [path, session] : sessions_) nodes_[path].sessions[session.birth] = session;
}

void SparkplugHost::connected() {
  for (auto& [path, node] : nodes_) {
    node.in_order = false;
    node.asked.reset();
    node.requests = 0;
    node.awaits_birth = false;
  }
}

std::vector<std::string> SparkplugHost::rebirths_due(MonotonicTime now) {
  std::vector<std::string> due;
  for (auto& [path, node] : nodes_) {
    const Millis wait = backoff_after(node.requests - std::min(node.requests, prompt_requests_max),
                                      rebirth_every_, rebirth_slowdown_max * rebirth_every_);
    if (node.in_order || (node.asked && now - *node.asked < wait)) continue;
    // An offline node needs no rebirth request, because it sends a birth by itself when it returns.
    // If such a node is sending data (`speaks`), that birth was missed and must be requested.
    if (const auto session = sessions_.find(path);
        session != sessions_.end() && session->second.ended && !node.speaks)
      continue;
    node.asked = now;
    node.awaits_birth = true;
    if (++node.requests > prompt_requests_max)
      warnings_.push_back(fmt::format(
          "Sparkplug node {} is not counted, because repeated rebirth requests have brought no "
          "usable data. Check that the node is running, that it subscribes to {}, and that it "
          "numbers its messages",
          path, rebirth_topic(path)));
    due.push_back(path);
  }
  return due;
}

std::vector<SparkplugEvent> SparkplugHost::on_message(const SparkplugTopic& topic,
                                                      const Payload& payload) {
  switch (topic.kind) {
    case SparkplugKind::nbirth:
      return on_node_birth(topic, payload);
    case SparkplugKind::ndeath:
      return on_node_death(topic, payload);
    case SparkplugKind::other:
      return {};
    default:
      break;
  }
  Node& node = nodes_[topic.node_path()];
  node.speaks = true;
  if (!takes_sequence(node, payload)) return {};
  if (topic.kind == SparkplugKind::dbirth) return on_birth(topic, payload, node);
  if (topic.kind != SparkplugKind::ddeath) return on_data(topic, payload, node);
  Device& device = node.devices[topic.device];
  if (!std::exchange(device.online, false)) return {};
  return {event_of(SparkplugEvent::Kind::death, topic, payload, device)};
}

// Returns true if the message is the next in its node's sequence. After a gap, messages are ignored
// until the rebirth, because they may belong to another session. No counts are lost by waiting,
// because the counters are cumulative.
bool SparkplugHost::takes_sequence(Node& node, const Payload& payload) {
  if (!node.in_order) return false;
  const std::uint64_t last = (node.next_seq + sequence_size - 1) % sequence_size;
  // Some encoders omit a sequence number of 0.
  const std::uint64_t seq = payload.seq.value_or(0);
  if (seq == last && payload.time == node.last_time) {
    ++duplicates_;
    return false;
  }
  if (seq != node.next_seq) {
    ++gaps_;
    node.in_order = false;
    return false;
  }
  node.next_seq = (node.next_seq + 1) % sequence_size;
  node.last_time = payload.time;
  return true;
}

std::vector<SparkplugEvent> SparkplugHost::on_node_birth(const SparkplugTopic& topic,
                                                         const Payload& payload) {
  const auto bd_seq = bd_seq_of(payload);
  if (!bd_seq)
    warnings_.push_back(
        fmt::format("the birth message of Sparkplug node {} has no metric 'bdSeq'. The adapter "
                    "counts its output, but may take it for offline after it reconnects",
                    topic.node_path()));
  const Session born{bd_seq.value_or(0), payload.time.value_or(0), false};
  const auto [session, is_new] = sessions_.try_emplace(topic.node_path(), born);
  Node& node = nodes_[topic.node_path()];
  // If the known session has ended or has another bdSeq, this birth starts another session. Some
  // nodes answer a rebirth request by reconnecting, which ends a session although the machine keeps
  // running. `resumes` then names the interrupted session. If that happens several times in a row,
  // it keeps the earliest session.
  if (!is_new && (session->second.ended || session->second.bd_seq != born.bd_seq)) {
    if (!node.died_on_request)
      node.resumes.reset();
    else if (!node.resumes)
      node.resumes = Session{session->second.bd_seq, session->second.birth, false};
    session->second = born;
  }
  // Each device must send its own birth again.
  for (auto& [name, device] : node.devices) device.online = false;
  node.sessions[session->second.birth] = session->second;
  if (node.sessions.size() > sessions_max) node.sessions.erase(node.sessions.begin());
  node.in_order = true;
  node.speaks = false;
  node.awaits_birth = node.died_on_request = false;
  node.next_seq = (payload.seq.value_or(0) + 1) % sequence_size;
  node.last_time = payload.time;
  return on_birth(topic, payload, node);
}

std::vector<SparkplugEvent> SparkplugHost::on_node_death(const SparkplugTopic& topic,
                                                         const Payload& payload) {
  const auto session = sessions_.find(topic.node_path());
  if (session == sessions_.end()) return {};
  Node& node = nodes_[topic.node_path()];
  node.speaks = false;
  // The broker publishes a node's death message (its MQTT last will) when it notices that the
  // connection is lost. That can happen after the node has reconnected, so a death with another
  // bdSeq is ignored.
  if (session->second.bd_seq != bd_seq_of(payload).value_or(0) || session->second.ended) return {};
  session->second.ended = true;
  node.died_on_request = node.awaits_birth;
  node.in_order = false;
  std::vector<SparkplugEvent> events;
  for (auto& [name, device] : node.devices) {
    if (!std::exchange(device.online, false)) continue;
    SparkplugTopic dead = topic;
    dead.device = name;
    events.push_back(event_of(SparkplugEvent::Kind::death, dead, payload, device));
    // The node prepared its death message when it connected, so the message has that old time or
    // none. The time of the node's last message is used if it is later.
    events.back().time = std::max(events.back().time, node.last_time.value_or(0));
  }
  return events;
}

// Returns a metric with its full name. A member of a template instance inherits the instance's
// timestamp, unless it has its own.
SparkplugHost::NamedMetric SparkplugHost::member_of(const NamedMetric& parent,
                                                    const Metric& metric) {
  const bool is_top = parent.name.empty() || metric.name.empty();
  return {is_top ? metric.name : parent.name + "/" + metric.name, &metric,
          metric.time.value_or(parent.time), metric.historical || parent.historical};
}

// Flattens the metrics of a birth message, including template members, into `named`. It also
// records their aliases in `device`.
void SparkplugHost::name_birth(const SparkplugTopic& topic, const std::vector<Metric>& metrics,
                               const NamedMetric& parent, Device& device,
                               std::vector<NamedMetric>& named) {
  for (const Metric& metric : metrics) {
    const NamedMetric one = member_of(parent, metric);
    if (metric.alias) {
      device.aliases.insert_or_assign({parent.name, *metric.alias}, one.name);
      // A data message may also send a member of a template without the enclosing instance, so the
      // alias is recorded at the top level too.
      device.aliases.try_emplace({"", *metric.alias}, one.name);
    }
    if (one.name.empty()) {
      warnings_.push_back(fmt::format(
          "the birth message of {} has metrics without a name, which the adapter cannot read. "
          "Turn off metric aliases in the edge node",
          topic.path()));
      continue;
    }
    named.push_back(one);
    name_birth(topic, metric.members, one, device, named);
  }
}

// Flattens the metrics of a data message into `named`, and resolves their aliases. Returns false if
// the birth did not announce one of the metrics.
bool SparkplugHost::name_data(const SparkplugTopic& topic, const std::vector<Metric>& metrics,
                              const NamedMetric& parent, const Device& device,
                              std::vector<NamedMetric>& named) {
  for (const Metric& metric : metrics) {
    NamedMetric one = member_of(parent, metric);
    if (const auto alias = device.aliases.find({parent.name, metric.alias.value_or(0)});
        one.name.empty() && metric.alias && alias != device.aliases.end()) {
      // The birth gave this metric no name, which name_birth() has reported.
      if (alias->second.empty()) continue;
      one.name = alias->second;
    }
    if (!device.metrics.contains(one.name)) {
      warnings_.push_back(fmt::format(
          "{} sent the metric {}, which its birth message did not announce. The adapter ignores "
          "the node's data until the next rebirth",
          topic.path(),
          one.name.empty() ? fmt::format("with the alias {}", metric.alias.value_or(0))
                           : "'" + one.name + "'"));
      return false;
    }
    if (metric.members.empty()) named.push_back(one);
    if (!name_data(topic, metric.members, one, device, named)) return false;
  }
  return true;
}

std::vector<SparkplugEvent> SparkplugHost::on_birth(const SparkplugTopic& topic,
                                                    const Payload& payload, Node& node) {
  Device device;
  device.online = true;
  if (const auto before = node.devices.find(topic.device); before != node.devices.end()) {
    device.earlier = std::move(before->second.earlier);
    for (const auto& [name, known] : before->second.metrics) remember(device, name, known);
  }
  Readings present;
  Readings past;
  std::vector<NamedMetric> named;
  name_birth(topic, payload.metrics, {"", nullptr, payload.time.value_or(0), false}, device, named);
  // The first present value of each metric belongs to the birth event. Further values of the same
  // metric become data events after it.
  for (const auto& [name, metric, time, historical] : named) {
    const MetricValue known{metric->type, value_of(metric->raw, metric->type), time};
    if (historical)
      past.push_back({name, known});
    else if (!device.metrics.try_emplace(name, known).second)
      present.push_back({name, known});
  }
  // A metric that has only historical values is still announced, with null as its current value.
  for (const auto& [name, known] : past)
    device.metrics.try_emplace(name, MetricValue{known.type, {}, payload.time.value_or(0)});
  SparkplugEvent event = event_of(SparkplugEvent::Kind::birth, topic, payload, device);
  for (const auto& [name, known] : device.metrics) event.changed.insert(name);
  std::vector<SparkplugEvent> events{std::move(event)};
  events.append_range(past_events(topic, node, device, std::move(past)));
  events.append_range(present_events(topic, payload, device, present));
  node.devices.insert_or_assign(topic.device, std::move(device));
  return events;
}

std::vector<SparkplugEvent> SparkplugHost::on_data(const SparkplugTopic& topic,
                                                   const Payload& payload, Node& node) {
  Device& device = node.devices[topic.device];
  std::vector<NamedMetric> named;
  const NamedMetric top{"", nullptr, payload.time.value_or(0), false};
  if (!device.online)
    warnings_.push_back(fmt::format(
        "{} sent data without a birth message. The adapter ignores the node's data until the next "
        "rebirth",
        topic.path()));
  if (!device.online || !name_data(topic, payload.metrics, top, device, named)) {
    node.in_order = false;  // A birth message was missed.
    return {};
  }
  node.requests = 0;
  Readings present;
  Readings past;
  for (const auto& [name, metric, time, historical] : named) {
    const DataType type =
        metric->type == DataType::unknown ? device.metrics.at(name).type : metric->type;
    (historical ? past : present).push_back({name, {type, value_of(metric->raw, type), time}});
  }
  std::vector<SparkplugEvent> events = past_events(topic, node, device, std::move(past));
  events.append_range(present_events(topic, payload, device, present));
  return events;
}

// Splits readings into consecutive states of the device. A message may hold several values of one
// metric, in time order. Each value is combined with the other readings up to its time. A counter
// that restarts for the next production order is thus never paired with the previous order.
//
// For example, with the time after "@", the readings count=90@1, order=B@2, count=0@2 give the two
// steps {count=90} and {order=B, count=0}.
std::vector<SparkplugHost::Step> SparkplugHost::steps_of(const Readings& readings) {
  std::vector<Step> steps;
  Step open;
  for (const auto& [name, known] : readings) {
    // `open` is the step that is being filled. A second value of one of its metrics closes it. Its
    // readings that are at least as recent as that second value are moved to the next step.
    if (const auto same = open.find(name); same != open.end()) {
      Step later;
      if (same->second.since < known.since) {
        for (const auto& [other, read] : open)
          if (read.since >= known.since) later.emplace(other, read);
        for (const auto& [other, read] : later) open.erase(other);
      }
      steps.push_back(std::exchange(open, std::move(later)));
    }
    open.insert_or_assign(name, known);
  }
  if (!open.empty()) steps.push_back(std::move(open));
  return steps;
}

// Stores `value` in `device.earlier`, unless a more recent value of the metric is already there.
void SparkplugHost::remember(Device& device, const std::string& name, const MetricValue& value) {
  const auto [known, is_new] = device.earlier.try_emplace(name, value);
  if (!is_new && known->second.since <= value.since) known->second = value;
}

// Returns the metric's value at the given time, or nullptr if it is unknown.
const SparkplugHost::MetricValue* SparkplugHost::value_at(const Device& device,
                                                          const std::string& name,
                                                          std::uint64_t time) {
  const MetricValue* found = nullptr;
  for (const auto* values : {&device.earlier, &device.metrics}) {
    const auto known = values->find(name);
    if (known == values->end() || known->second.since > time) continue;
    if (found == nullptr || known->second.since > found->since) found = &known->second;
  }
  return found;
}

// Applies current readings to the device, and returns one data event for each of the consecutive
// states into which steps_of() splits them.
std::vector<SparkplugEvent> SparkplugHost::present_events(const SparkplugTopic& topic,
                                                          const Payload& payload, Device& device,
                                                          const Readings& readings) const {
  std::vector<SparkplugEvent> events;
  for (const Step& state : steps_of(readings)) {
    std::set<std::string> changed;
    std::uint64_t time = 0;
    for (const auto& [name, read] : state) {
      time = std::max(time, read.since);
      MetricValue& known = device.metrics[name];
      if (read.value == known.value) continue;
      remember(device, name, known);
      known = read;
      changed.insert(name);
    }
    events.push_back(event_of(SparkplugEvent::Kind::data, topic, payload, device));
    events.back().changed = std::move(changed);
    events.back().time = time;
  }
  // Each event has the time of its latest reading, except that the last gets the payload's time.
  if (!events.empty()) events.back().time = payload.time.value_or(0);
  return events;
}

// Creates events for the values that a node stored while it was disconnected (is_historical). They
// do not change the device's current values.
std::vector<SparkplugEvent> SparkplugHost::past_events(const SparkplugTopic& topic,
                                                       const Node& node, Device& device,
                                                       Readings readings) const {
  std::stable_sort(readings.begin(), readings.end(),
                   [](const Reading& a, const Reading& b) { return a.what.since < b.what.since; });
  std::vector<SparkplugEvent> events;
  for (const Step& state : steps_of(readings)) {
    SparkplugEvent event;
    event.path = topic.path();
    event.historical = true;
    for (const auto& [name, read] : state) event.time = std::max(event.time, read.since);
    for (const auto& [name, read] : state) {
      const MetricValue* before = value_at(device, name, event.time);
      if (before == nullptr || !(before->value == read.value)) event.changed.insert(name);
      remember(device, name, read);
    }
    // The event belongs to the last session that was born at or before its time.
    const auto next = node.sessions.upper_bound(event.time);
    event.session_known = next != node.sessions.begin();
    if (event.session_known) event.session = std::prev(next)->second;
    for (const auto& [name, known] : device.metrics) {
      const auto read = state.find(name);
      const MetricValue* then =
          read != state.end() ? &read->second : value_at(device, name, event.time);
      if (then != nullptr)
        event.metrics.emplace(name, then->value);
      else
        event.unknown.insert(name);
    }
    events.push_back(std::move(event));
  }
  return events;
}

SparkplugEvent SparkplugHost::event_of(SparkplugEvent::Kind kind, const SparkplugTopic& topic,
                                       const Payload& payload, const Device& device) const {
  SparkplugEvent event;
  event.kind = kind;
  event.path = topic.path();
  event.session = sessions_.at(topic.node_path());
  event.time = payload.time.value_or(0);
  event.resumes = nodes_.at(topic.node_path()).resumes;
  for (const auto& [name, known] : device.metrics) {
    event.metrics.emplace(name, known.value);
    event.types.emplace(name, known.type);
  }
  return event;
}

}  // namespace mainstay::adapters::mqtt
