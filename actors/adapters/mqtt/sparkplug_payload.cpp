#include "actors/adapters/mqtt/sparkplug_payload.hpp"

#include <array>
#include <cmath>
#include <ranges>
#include <utility>

#include <fmt/format.h>

#include "runtime/base/hex.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/net/http/gzip.hpp"

// The generated protobuf code does not compile cleanly with our warning flags.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wshadow"
#pragma GCC diagnostic ignored "-Wold-style-cast"
#pragma GCC diagnostic ignored "-Wunused-parameter"
#include "actors/adapters/mqtt/sparkplug_b.pb.h"
#pragma GCC diagnostic pop

namespace mainstay::adapters::mqtt {

namespace {

using WireMetric = sparkplug_b::Payload::Metric;
using WireParameter = sparkplug_b::Payload::Template::Parameter;

constexpr std::string_view compressed_uuid = "SPBV1.0_COMPRESSED";
constexpr std::size_t uncompressed_bytes_max = 16 * limits::mib;
// The limit for the path of a template instance, which is the names of the instance and its
// enclosing instances joined by "/". The path is repeated in the name of each member, so a long
// path would multiply the memory use.
constexpr std::size_t template_path_bytes_max = 1024;

constexpr std::array kinds{
    std::pair{std::string_view{"NBIRTH"}, SparkplugKind::nbirth},
    std::pair{std::string_view{"NDATA"}, SparkplugKind::ndata},
    std::pair{std::string_view{"NDEATH"}, SparkplugKind::ndeath},
    std::pair{std::string_view{"DBIRTH"}, SparkplugKind::dbirth},
    std::pair{std::string_view{"DDATA"}, SparkplugKind::ddata},
    std::pair{std::string_view{"DDEATH"}, SparkplugKind::ddeath},
};

SparkplugKind kind_of(std::string_view word) {
  for (const auto& [name, kind] : kinds)
    if (name == word) return kind;
  return SparkplugKind::other;
}

bool is_utf8(std::string_view text) {
  return well_formed(text) == text;
}

// Returns true if the metric's property "Quality" marks its value as unusable. The specification
// has the codes BAD (0), GOOD (192) and STALE (500). Some gateways pass on their own codes, of
// which the bad ones are negative.
bool has_bad_quality(const WireMetric& wire) {
  constexpr std::int32_t bad = 0, stale = 500;
  const auto& properties = wire.properties();
  for (int i = 0; i < properties.keys_size() && i < properties.values_size(); ++i) {
    const auto& value = properties.values(i);
    if (properties.keys(i) != "Quality" || !(value.has_int_value() || value.has_long_value()))
      continue;
    const auto code =
        static_cast<std::int32_t>(value.has_int_value() ? value.int_value() : value.long_value());
    return code <= bad || code == stale;
  }
  return false;
}

Metric::Raw raw_of(const WireMetric& wire) {
  if (wire.is_null() || has_bad_quality(wire)) return {};
  switch (wire.value_case()) {
    case WireMetric::kIntValue:
      return wire.int_value();
    case WireMetric::kLongValue:
      return static_cast<std::uint64_t>(wire.long_value());
    case WireMetric::kFloatValue:
      return wire.float_value();
    case WireMetric::kDoubleValue:
      return wire.double_value();
    case WireMetric::kBooleanValue:
      return wire.boolean_value();
    case WireMetric::kStringValue:
      return is_utf8(wire.string_value()) ? wire.string_value() : hex(wire.string_value());
    case WireMetric::kBytesValue:
      return hex(wire.bytes_value());
    case WireMetric::kTemplateValue:
    case WireMetric::VALUE_NOT_SET:
      return {};
  }
  return {};
}

Metric metric_of_parameter(const WireParameter& wire) {
  Metric metric;
  metric.name = wire.name();
  metric.type = static_cast<DataType>(wire.type());
  if (wire.has_int_value()) metric.raw = wire.int_value();
  if (wire.has_long_value()) metric.raw = static_cast<std::uint64_t>(wire.long_value());
  if (wire.has_float_value()) metric.raw = wire.float_value();
  if (wire.has_double_value()) metric.raw = wire.double_value();
  if (wire.has_boolean_value()) metric.raw = wire.boolean_value();
  if (wire.has_string_value())
    metric.raw = is_utf8(wire.string_value()) ? wire.string_value() : hex(wire.string_value());
  return metric;
}

// Decodes a metric and, for a template instance, its members. `path_bytes` is the length of the
// enclosing instances' path. The recursion is bounded, because the protobuf parser limits the
// nesting depth.
Result<Metric> decode_metric(const WireMetric& wire, std::size_t path_bytes) {
  Metric metric;
  metric.name = wire.name();
  if (wire.has_alias()) metric.alias = wire.alias();
  if (wire.has_timestamp()) metric.time = wire.timestamp();
  metric.type = static_cast<DataType>(wire.datatype());
  metric.historical = wire.is_historical();
  metric.raw = raw_of(wire);
  if (!wire.has_template_value() || wire.template_value().is_definition()) return metric;
  path_bytes += metric.name.size() + 1;
  if (path_bytes > template_path_bytes_max)
    return fail(Errc::invalid_argument,
                fmt::format("the name of a template instance is longer than {} bytes",
                            template_path_bytes_max));
  for (const WireMetric& from : wire.template_value().metrics()) {
    TRY_ASSIGN(Metric member, decode_metric(from, path_bytes));
    metric.members.push_back(std::move(member));
  }
  for (const WireParameter& parameter : wire.template_value().parameters())
    metric.members.push_back(metric_of_parameter(parameter));
  return metric;
}

Result<sparkplug_b::Payload> parse_wire(std::string_view bytes) {
  sparkplug_b::Payload wire;
  if (!wire.ParseFromArray(bytes.data(), static_cast<int>(bytes.size())))
    return fail(Errc::invalid_argument, "the payload is not a valid Sparkplug B message");
  return wire;
}

// Returns the payload that is stored compressed in the body of another payload, the envelope. The
// compression algorithm is detected from the data, so the envelope's metric "algorithm" is ignored.
Result<sparkplug_b::Payload> uncompressed(const sparkplug_b::Payload& envelope) {
  const auto bytes = http::unpack(envelope.body(), uncompressed_bytes_max);
  if (!bytes)
    return fail(Errc::invalid_argument,
                "cannot decompress the Sparkplug B payload: " + bytes.error().message);
  TRY_ASSIGN(sparkplug_b::Payload wire, parse_wire(*bytes));
  if (!wire.has_seq() && envelope.has_seq()) wire.set_seq(envelope.seq());
  return wire;
}

struct WriteRaw {
  WireMetric& wire;

  void operator()(std::monostate) const { wire.set_is_null(true); }
  void operator()(std::uint32_t value) const { wire.set_int_value(value); }
  void operator()(std::uint64_t value) const { wire.set_long_value(value); }
  void operator()(float value) const { wire.set_float_value(value); }
  void operator()(double value) const { wire.set_double_value(value); }
  void operator()(bool value) const { wire.set_boolean_value(value); }
  void operator()(const std::string& value) const { wire.set_string_value(value); }
};

void encode_metric(const Metric& metric, WireMetric& to) {
  if (!metric.name.empty()) to.set_name(metric.name);
  if (metric.alias) to.set_alias(*metric.alias);
  if (metric.time) to.set_timestamp(*metric.time);
  if (metric.type != DataType::unknown) to.set_datatype(static_cast<std::uint32_t>(metric.type));
  if (metric.members.empty()) std::visit(WriteRaw{to}, metric.raw);
  for (const Metric& member : metric.members)
    encode_metric(member, *to.mutable_template_value()->add_metrics());
}

template <class T>
json::Value float_value(T value) {
  // JSON cannot represent NaN or infinity, so they become null.
  return std::isfinite(value) ? json::Value::number(fmt::format("{}", value)) : json::Value{};
}

json::Value integer_value(std::uint64_t value, DataType type) {
  switch (type) {
    case DataType::int8:
      return json::Value::number(static_cast<std::int8_t>(value));
    case DataType::int16:
      return json::Value::number(static_cast<std::int16_t>(value));
    case DataType::int32:
      return json::Value::number(static_cast<std::int32_t>(value));
    case DataType::int64:
      return json::Value::number(static_cast<std::int64_t>(value));
    default:
      return json::Value::number(value);
  }
}

struct MakeValue {
  DataType type;

  json::Value operator()(std::monostate) const { return {}; }
  json::Value operator()(std::uint32_t value) const { return integer_value(value, type); }
  json::Value operator()(std::uint64_t value) const { return integer_value(value, type); }
  json::Value operator()(float value) const { return float_value(value); }
  json::Value operator()(double value) const { return float_value(value); }
  json::Value operator()(bool value) const { return json::Value::boolean(value); }
  json::Value operator()(const std::string& value) const { return json::Value::string(value); }
};

}  // namespace

std::optional<SparkplugTopic> parse_topic(std::string_view topic) {
  // Six parts are enough to see that a topic has more than the allowed five.
  const auto parts = topic | std::views::split('/') | std::views::take(6) |
                     std::ranges::to<std::vector<std::string>>();
  if (parts.size() < 4 || parts.size() > 5 || parts[0] != "spBv1.0") return std::nullopt;
  SparkplugTopic parsed;
  parsed.group = parts[1];
  parsed.kind = kind_of(parts[2]);
  if (parsed.kind == SparkplugKind::other && parts[2] != "NCMD" && parts[2] != "DCMD")
    return std::nullopt;
  parsed.node = parts[3];
  if (parts.size() == 5) parsed.device = parts[4];
  return parsed;
}

std::string rebirth_topic(const std::string& node_path) {
  const auto slash = node_path.find('/');
  return "spBv1.0/" + node_path.substr(0, slash) + "/NCMD" + node_path.substr(slash);
}

int quality_of_service(std::string_view topic) {
  constexpr std::string_view space = "spBv1.0/";
  const auto group_end = topic.starts_with(space) ? topic.find('/', space.size()) : topic.npos;
  if (group_end == topic.npos) return 1;
  const std::string_view rest = topic.substr(group_end);
  return rest.starts_with("/NCMD/") || rest.starts_with("/DCMD/") ? 0 : 1;
}

json::Value value_of(const Metric::Raw& raw, DataType type) {
  return std::visit(MakeValue{type}, raw);
}

Result<Payload> decode_payload(std::string_view bytes) {
  TRY_ASSIGN(sparkplug_b::Payload wire, parse_wire(bytes));
  if (wire.uuid() == compressed_uuid) {
    TRY_ASSIGN(wire, uncompressed(wire));
  }
  Payload payload;
  if (wire.has_timestamp()) payload.time = wire.timestamp();
  if (wire.has_seq()) payload.seq = wire.seq();
  for (const WireMetric& from : wire.metrics()) {
    TRY_ASSIGN(Metric metric, decode_metric(from, 0));
    payload.metrics.push_back(std::move(metric));
  }
  return payload;
}

std::string encode_payload(const Payload& payload) {
  sparkplug_b::Payload wire;
  if (payload.time) wire.set_timestamp(*payload.time);
  if (payload.seq) wire.set_seq(*payload.seq);
  for (const Metric& metric : payload.metrics) encode_metric(metric, *wire.add_metrics());
  return wire.SerializeAsString();
}

}  // namespace mainstay::adapters::mqtt
