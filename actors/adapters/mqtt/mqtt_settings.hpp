// The parsed [settings] table of an `mqtt` adapter. docs/integration/adapters/mqtt.md describes the
// settings.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "actors/adapters/mqtt/mqtt_link.hpp"
#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"
#include "runtime/integration/adapter.hpp"

namespace mainstay::adapters::mqtt {

// Pairs of a document's field name and the Sparkplug metric that supplies its value.
using Names = std::vector<std::pair<std::string, std::string>>;

// What a new connection of the edge node means for a machine's counters.
enum class CounterResets : std::uint8_t {
  none,        // The counters continue.
  on_connect,  // The counters restart from 0.
  ignore,      // A new session begins, and all values are passed on unchanged.
};

// The meaning of a counter's values.
enum class CounterKind : std::uint8_t {
  running,  // The counter increases piece by piece, so a single 0 is not a reset.
  final,    // Each value is the complete count of its order.
};

// What it means if a running counter falls within an order.
enum class CounterFalls : std::uint8_t {
  undeclared,  // The hub holds the machine's messages, unless it has a session metric.
  reset,       // The counter has restarted from 0, so its earlier count stays in the total.
  correction,  // The total falls too.
};

// One [[settings.counters]] table. Each device that has all these counters produces messages of
// this type.
struct CounterRule {
  std::string type;
  Names counters;       // The cumulative counters.
  Names context;        // The metrics that identify the job being counted, such as its order.
  std::string session;  // A metric that changes when the counters restart, or "" if there is none.
  CounterResets resets = CounterResets::none;
  CounterKind kind = CounterKind::running;
  CounterFalls falls = CounterFalls::undeclared;
};

// One [[settings.reports]] table. It describes JSON messages that their sender repeats until they
// are acknowledged.
struct ReportRule {
  std::string type;
  std::string topic;    // An MQTT topic filter.
  std::string id;       // A JSON pointer to the report's ID.
  std::string version;  // A JSON pointer to its version, or "" if it has none.
  std::string subject;  // A JSON pointer to its ordering key. If it is "", the ID is used.
  std::string acknowledge_topic;
};

// One [[settings.dispatch]] table. It describes outbound operations that are published on one
// topic. The responses arrive on another topic and carry the operation's key.
struct DispatchRule {
  std::string type;
  // The topic may contain placeholders such as {/pointer} for fields of the document.
  std::string topic;
  // Sends a Sparkplug command with the document's scalar fields as metrics, instead of JSON.
  bool command = false;
  std::string answer_topic;
  // The topic for querying an operation's status by its key. If it is "", lookups are not possible.
  std::string query_topic;
};

// One [[settings.lists]] table. It describes a list that the external system returns page by page
// on request, for reconciliation.
struct ListRule {
  std::string kind;
  std::string request_topic;
  std::string answer_topic;
};

struct MqttSettings {
  // The options that all connections share. Each adds its client ID, subscriptions and will.
  LinkOptions link;
  std::string client_id;
  std::vector<std::string> groups;  // The Sparkplug groups to subscribe to.
  std::string host_id;  // The ID of the Sparkplug primary host. If it is "", no STATE is published.
  // The type of the messages that report a machine going online or offline. If it is "", there are
  // no such messages.
  std::string equipment;
  // The minimum time between two rebirth requests. Such a request asks a Sparkplug edge node (a
  // machine's gateway) to resend its full state.
  Millis rebirth_every{};
  // How long to wait for the external system's response to a request, or for the broker to confirm
  // published acknowledgements.
  Millis answer_timeout{};
  // The adapter acknowledges a received message only after the hub has committed it. This is the
  // maximum number of messages that may wait for that commit.
  std::size_t unacknowledged_max = 0;
  std::vector<CounterRule> counters;
  std::vector<ReportRule> reports;
  std::vector<DispatchRule> dispatches;
  std::vector<ListRule> lists;
};

// Parses and validates the adapter's settings. Errors: invalid_argument, with a message that names
// the setting and the expected value, or the error of MissingDeclarations.
Result<MqttSettings> read_settings(const integration::AdapterContext& context);

}  // namespace mainstay::adapters::mqtt
