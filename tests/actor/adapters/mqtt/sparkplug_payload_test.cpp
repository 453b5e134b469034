#include "actors/adapters/mqtt/sparkplug_payload.hpp"

#include <limits>

#include <gtest/gtest.h>

#include "runtime/net/http/gzip.hpp"

namespace mainstay::adapters::mqtt {
namespace {

TEST(SparkplugTopic, IsReadAndMade) {
  const auto device = parse_topic("spBv1.0/plant/DDATA/edge/press");
  ASSERT_TRUE(device);
  EXPECT_EQ(device->kind, SparkplugKind::ddata);
  EXPECT_EQ(device->path(), "plant/edge/press");
  EXPECT_EQ(parse_topic("spBv1.0/plant/NBIRTH/edge")->path(), "plant/edge");
  EXPECT_EQ(parse_topic("spBv1.0/plant/NCMD/edge")->kind, SparkplugKind::other);
  for (const char* other : {"", "a/b/c/d", "spBv1.0/STATE/host", "spBv1.0/p/NDATA/e/d/x"})
    EXPECT_FALSE(parse_topic(other)) << other;
  EXPECT_EQ(rebirth_topic("plant/edge"), "spBv1.0/plant/NCMD/edge");
}

TEST(SparkplugTopic, CommandsGoOnceAtMost) {
  EXPECT_EQ(quality_of_service("spBv1.0/plant/NCMD/edge"), 0);
  EXPECT_EQ(quality_of_service("spBv1.0/plant/DCMD/edge/press"), 0);
  for (const char* other : {"spBv1.0/STATE/hub", "jobs/NCMD/a", "spBv1.0/NCMD", "a", ""})
    EXPECT_EQ(quality_of_service(other), 1) << other;
}

TEST(SparkplugPayload, ComesBackAsItWas) {
  Payload payload{1'764'321'000'000, 255, {}};
  Metric metric;
  metric.name = "Count/Good";
  metric.alias = 7;
  metric.type = DataType::int64;
  metric.raw = std::uint64_t{42};
  payload.metrics.push_back(metric);
  metric.name.clear();
  metric.raw = std::monostate{};
  payload.metrics.push_back(metric);
  const auto decoded = decode_payload(encode_payload(payload));
  ASSERT_TRUE(decoded);
  EXPECT_EQ(decoded->time, payload.time);
  EXPECT_EQ(decoded->seq, 255u);
  ASSERT_EQ(decoded->metrics.size(), 2u);
  EXPECT_EQ(decoded->metrics[0].raw, Metric::Raw{std::uint64_t{42}});
  EXPECT_EQ(decoded->metrics[1].alias, 7u);
  EXPECT_TRUE(std::holds_alternative<std::monostate>(decoded->metrics[1].raw));
}

// The bytes are written out without the encoder. They hold the timestamp 1, one metric and the
// sequence number 9. The metric has the name "n", the alias 3, the type Int32, metadata that the
// decoder skips, and the value -2.
TEST(SparkplugPayload, ReadsBytesByTheSpecification) {
  const std::string metric =
      "\x0A\x01n\x10\x03\x20\x03" + std::string("\x42\x00", 2) + "\x50\xFE\xFF\xFF\xFF\x0F";
  const std::string bytes =
      "\x08\x01\x12" + std::string(1, static_cast<char>(metric.size())) + metric + "\x18\x09";
  const auto payload = decode_payload(bytes);
  ASSERT_TRUE(payload);
  EXPECT_EQ(payload->seq, 9u);
  ASSERT_EQ(payload->metrics.size(), 1u);
  EXPECT_EQ(payload->metrics[0].name, "n");
  EXPECT_EQ(json::to_text(value_of(payload->metrics[0].raw, payload->metrics[0].type)), "-2");
  EXPECT_EQ(decode_payload("\xFF\xFF\xFF").error().code, Errc::invalid_argument);
}

TEST(SparkplugPayload, ValuesKeepTheirMeaning) {
  const auto text = [](const Metric::Raw& raw, DataType type) {
    return json::to_text(value_of(raw, type));
  };
  EXPECT_EQ(text(std::uint32_t{0xFF}, DataType::int8), "-1");
  EXPECT_EQ(text(std::uint32_t{0xFFFFFFFF}, DataType::int16), "-1");
  EXPECT_EQ(text(std::uint32_t{0xFFFFFFFF}, DataType::unknown), "4294967295");
  EXPECT_EQ(text(std::numeric_limits<std::uint64_t>::max(), DataType::int64), "-1");
  EXPECT_EQ(text(0.1F, DataType::unknown), "0.1");
  EXPECT_EQ(text(std::numeric_limits<double>::infinity(), DataType::unknown), "null");
  EXPECT_EQ(text(true, DataType::boolean), "true");
  EXPECT_EQ(text(std::string{"a"}, DataType::string), "\"a\"");
}

// Encodes a length-delimited protobuf field. `tag` holds the encoded tag, and `content` must be
// shorter than 128 bytes.
std::string wire_field(const std::string& tag, const std::string& content) {
  return tag + static_cast<char>(content.size()) + content;
}

TEST(SparkplugPayload, ReadsTemplateInstancesButNotDefinitions) {
  const std::string member = wire_field("\x12", wire_field("\x0A", "Good") + "\x50\x05");
  const std::string parameter =
      wire_field("\x1A", wire_field("\x0A", "Line") + "\x10\x0C" + wire_field("B", "L1"));
  const auto members_of = [](const std::string& body) {
    const std::string metric = wire_field("\x0A", "Press") + wire_field("\x92\x01", body);
    return decode_payload(wire_field("\x12", metric)).value().metrics.at(0).members;
  };
  const auto members = members_of(member + parameter);
  ASSERT_EQ(members.size(), 2u);
  EXPECT_EQ(members[0].raw, Metric::Raw{std::uint32_t{5}});
  EXPECT_EQ(members[1].name, "Line");
  EXPECT_EQ(members[1].raw, Metric::Raw{std::string{"L1"}});
  EXPECT_TRUE(members_of(member + "\x28\x01").empty());
}

TEST(SparkplugPayload, ReadsCompressedPayloads) {
  const std::string envelope = wire_field("\"", "SPBV1.0_COMPRESSED");
  const std::string body = http::gzip(encode_payload({1000, 9, {}}));
  EXPECT_EQ(decode_payload(envelope + wire_field("*", body)).value().seq, 9u);
  EXPECT_EQ(decode_payload(envelope + wire_field("*", body.substr(0, 12))).error().code,
            Errc::invalid_argument);
}

TEST(SparkplugPayload, AValueOfBadQualityIsNull) {
  const auto raw_with = [](const std::string& key, const std::string& code) {
    const std::string properties =
        wire_field("\x0A", key) + wire_field("\x12", "\x08\x03\x18" + code);
    const std::string metric = wire_field("J", properties) + "\x50\x05";
    return decode_payload(wire_field("\x12", metric)).value().metrics.at(0).raw;
  };
  const std::string zero(1, '\0');
  EXPECT_EQ(raw_with("Quality", zero), Metric::Raw{});
  EXPECT_EQ(raw_with("Quality", "\xF4\x03"), Metric::Raw{}) << "500, stale";
  EXPECT_EQ(raw_with("Quality", "\x84\x84\x80\x80\x08"), Metric::Raw{}) << "negative";
  EXPECT_EQ(raw_with("Quality", "\xC0\x01"), Metric::Raw{std::uint32_t{5}}) << "192, good";
  EXPECT_EQ(raw_with("engLow", zero), Metric::Raw{std::uint32_t{5}});
}

}  // namespace
}  // namespace mainstay::adapters::mqtt
