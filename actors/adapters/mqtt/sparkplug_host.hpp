// The state of a Sparkplug 3.0 host application. It tracks which edge nodes and devices are online,
// with their sessions and metrics (named values, such as a counter). It also determines which nodes
// must be asked for a rebirth (a resend of their full state) because a message was missed.
//
// An edge node is a gateway that publishes for itself and for its devices. A birth message
// announces all metrics of a node or device, a data message carries changed values, and a death
// message reports that the node or device is offline.
//
// The class turns messages into events and does no I/O. It is not thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "actors/adapters/mqtt/sparkplug_payload.hpp"
#include "runtime/base/json.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::adapters::mqtt {

// Identifies one connection of an edge node to its broker. The node numbers its connections with
// the metric bdSeq (birth/death sequence). That number wraps after 255, so the time of the first
// birth is included. A rebirth within the session changes neither value.
struct Session {
  std::uint64_t bd_seq = 0;
  std::uint64_t birth = 0;  // Milliseconds since 1970, on the node's clock.
  // The node's death message was received, so a later birth with the same bdSeq starts another
  // session.
  bool ended = false;

  bool operator==(const Session&) const = default;
};
std::string to_string(const Session& session);    // Returns a text such as "3@1764321000000".
using Sessions = std::map<std::string, Session>;  // The sessions by "group/node".

// The state of one node or device at one time, as derived from a message.
struct SparkplugEvent {
  enum class Kind { birth, data, death };
  Kind kind = Kind::data;
  std::string path;  // The path is "group/node" or "group/node/device".
  Session session;
  std::uint64_t time = 0;  // The payload's timestamp, in milliseconds since 1970.
  std::map<std::string, json::Value> metrics;  // The values of all metrics at that time.
  std::set<std::string> changed;               // The names of the metrics that changed.
  // A node can later send historical values that it measured while it was disconnected. Their
  // events have `historical` set. In such an event, `unknown` names the metrics whose value at that
  // time is not known. `session_known` is false if the time lies before all remembered sessions.
  std::set<std::string> unknown;
  bool session_known = true;
  bool historical = false;
  // The data type of each metric. It is empty in a historical event.
  std::map<std::string, DataType> types = {};
  // The previous session, if the node ended it only because the host requested a rebirth.
  std::optional<Session> resumes = std::nullopt;
};

class SparkplugHost {
 public:
  // `known` holds the sessions that an earlier instance saved, so that a rebirth is not mistaken
  // for a new session.
  SparkplugHost(Sessions known, Millis rebirth_every);

  // Call this after connecting to the broker. Messages may have been missed, so every node needs a
  // rebirth.
  void connected();

  std::vector<SparkplugEvent> on_message(const SparkplugTopic& topic, const Payload& payload);

  // Returns the nodes ("group/node") that should be asked for a rebirth. Each node is returned at
  // most once per `rebirth_every`, and less often if the requests have no effect.
  std::vector<std::string> rebirths_due(MonotonicTime now);

  // Returns the problems found since the last call, as log messages for the operator.
  std::vector<std::string> take_warnings() { return std::exchange(warnings_, {}); }

  const Sessions& sessions() const { return sessions_; }
  // The number of detected gaps in the nodes' message sequences, and of dropped duplicate messages.
  std::uint64_t gaps() const { return gaps_; }
  std::uint64_t duplicates() const { return duplicates_; }

 private:
  // One value of a metric.
  struct MetricValue {
    DataType type = DataType::unknown;
    json::Value value;
    std::uint64_t since = 0;  // The time from which the value applies, on the node's clock.
  };
  struct Reading {
    std::string name;
    MetricValue what;
  };
  using Readings = std::vector<Reading>;
  // Readings that form one state of a device, with at most one value per metric.
  using Step = std::map<std::string, MetricValue>;
  struct Device {
    bool online = false;
    // The current value of each metric.
    std::map<std::string, MetricValue> metrics;
    std::map<std::string, MetricValue>
        earlier;  // The previous value of each metric, if it is known.
    // Maps the enclosing template instance ("" if none) and an alias to the metric's name. The name
    // is "" if the birth message gave none.
    std::map<std::pair<std::string, std::uint64_t>, std::string> aliases;
  };
  struct Node {
    bool in_order = false;  // The node's birth was received, and no message has been missed since.
    bool speaks = false;    // The node's last message was neither its birth nor its death.
    std::uint64_t next_seq = 0;
    std::optional<std::uint64_t> last_time;     // The timestamp of the previous payload.
    std::map<std::string, Device> devices;      // The key "" stands for the node itself.
    std::map<std::uint64_t, Session> sessions;  // The most recent sessions, by birth time.
    // The time of the last rebirth request.
    std::optional<MonotonicTime> asked;
    unsigned requests = 0;      // The number of rebirth requests since the last usable data.
    bool awaits_birth = false;  // No birth has arrived since the last request.
    // The node sent its death message while a rebirth request was unanswered.
    bool died_on_request = false;
    // The previous session, if the node ended it only because a rebirth was requested. It is copied
    // to SparkplugEvent::resumes.
    std::optional<Session> resumes;
  };
  // A metric with its full name, such as "Press/Count/Good" for the member of a template.
  struct NamedMetric {
    std::string name;
    const Metric* metric = nullptr;
    std::uint64_t time = 0;
    bool historical = false;
  };

  // Starts or continues the node's session, and then calls on_birth() for the node itself.
  std::vector<SparkplugEvent> on_node_birth(const SparkplugTopic& topic, const Payload& payload);
  std::vector<SparkplugEvent> on_node_death(const SparkplugTopic& topic, const Payload& payload);
  // Returns true, and advances the expected number, if the message is next in the node's sequence.
  bool takes_sequence(Node& node, const Payload& payload);
  // Replaces all metrics of a node or device with the metrics that its birth message announces.
  std::vector<SparkplugEvent> on_birth(const SparkplugTopic& topic, const Payload& payload,
                                       Node& node);
  std::vector<SparkplugEvent> on_data(const SparkplugTopic& topic, const Payload& payload,
                                      Node& node);
  // name_birth() and name_data() flatten nested metrics into `named`, with their full names.
  void name_birth(const SparkplugTopic& topic, const std::vector<Metric>& metrics,
                  const NamedMetric& parent, Device& device, std::vector<NamedMetric>& named);
  bool name_data(const SparkplugTopic& topic, const std::vector<Metric>& metrics,
                 const NamedMetric& parent, const Device& device, std::vector<NamedMetric>& named);
  static NamedMetric member_of(const NamedMetric& parent, const Metric& metric);
  // Splits a message's readings into consecutive states of the device.
  static std::vector<Step> steps_of(const Readings& readings);
  // remember() stores a metric's previous value in `device.earlier`. value_at() returns a metric's
  // value at a past time, or nullptr if it is unknown.
  static void remember(Device& device, const std::string& name, const MetricValue& value);
  static const MetricValue* value_at(const Device& device, const std::string& name,
                                     std::uint64_t time);
  // These two functions create the events for current and for historical readings.
  std::vector<SparkplugEvent> present_events(const SparkplugTopic& topic, const Payload& payload,
                                             Device& device, const Readings& readings) const;
  std::vector<SparkplugEvent> past_events(const SparkplugTopic& topic, const Node& node,
                                          Device& device, Readings readings) const;
  // Returns an event with the device's current metrics and its node's current session.
  SparkplugEvent event_of(SparkplugEvent::Kind kind, const SparkplugTopic& topic,
                          const Payload& payload, const Device& device) const;

  Sessions sessions_;
  Millis rebirth_every_;
  std::map<std::string, Node> nodes_;  // The nodes by "group/node".
  std::vector<std::string> warnings_;
  std::uint64_t gaps_ = 0;
  std::uint64_t duplicates_ = 0;
};

}  // namespace mainstay::adapters::mqtt
