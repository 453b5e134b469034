// Parses and encodes the topics and payloads of Sparkplug B, an MQTT convention for machine data,
// as plain values. Only this module uses protobuf.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"

namespace mainstay::adapters::mqtt {

// The prefix "n" stands for an edge node, and "d" for one of its devices. A birth announces all
// metrics, data carries changed values, and a death reports going offline. `other` is a command.
enum class SparkplugKind { nbirth, ndata, ndeath, dbirth, ddata, ddeath, other };

// A topic of the form spBv1.0/<group>/<kind>/<node>[/<device>].
struct SparkplugTopic {
  std::string group;
  SparkplugKind kind = SparkplugKind::other;
  std::string node;
  std::string device;  // This is "" for the node itself.

  std::string node_path() const { return group + "/" + node; }
  std::string path() const { return device.empty() ? node_path() : node_path() + "/" + device; }
};
// Returns nullopt if the text is not a Sparkplug B topic.
std::optional<SparkplugTopic> parse_topic(std::string_view topic);
// Returns the command topic on which a node is asked to send its birth messages again. REQUIRES:
// `node_path` has the form "group/node".
std::string rebirth_topic(const std::string& node_path);
// Returns the QoS for publishing on this topic. It is 0 for Sparkplug commands, which must not be
// delivered late, and 1 otherwise.
int quality_of_service(std::string_view topic);

// The Sparkplug data types that the adapter distinguishes, with their numbers in the specification.
enum class DataType : std::uint32_t {
  unknown = 0,
  int8 = 1,
  int16 = 2,
  int32 = 3,
  int64 = 4,
  uint8 = 5,
  uint16 = 6,
  uint32 = 7,
  boolean = 11,
  string = 12,
};

struct Metric {
  // A value as it is encoded in the payload. value_of() interprets it with the data type. Byte
  // arrays and strings that are not UTF-8 are converted to hexadecimal.
  using Raw =
      std::variant<std::monostate, std::uint32_t, std::uint64_t, float, double, bool, std::string>;

  std::string name;  // This is "" if the payload has only the alias.
  // A number that data messages may send in place of the name.
  std::optional<std::uint64_t> alias;
  std::optional<std::uint64_t> time;  // Milliseconds since 1970.
  DataType type = DataType::unknown;
  bool historical = false;
  Raw raw;  // A null value is std::monostate.
  // The members and parameters of a template instance. A template definition has none.
  std::vector<Metric> members = {};
};
// Converts a raw value to JSON. Signed integers are encoded as unsigned, so `type` is needed to
// restore their sign.
json::Value value_of(const Metric::Raw& raw, DataType type);

struct Payload {
  std::optional<std::uint64_t> time;
  // The node's message number, which wraps after 255.
  std::optional<std::uint64_t> seq;
  std::vector<Metric> metrics;
};
// Also reads payloads that are compressed with DEFLATE or GZIP. Errors: invalid_argument.
Result<Payload> decode_payload(std::string_view bytes);
std::string encode_payload(const Payload& payload);

}  // namespace mainstay::adapters::mqtt
