// Tests the packets that the MQTT adapter sends to a fake broker. The tests with a real broker are
// in tests/system/integration/mosquitto.
#include "actors/adapters/mqtt/mqtt_adapter.hpp"

#include <algorithm>
#include <future>

#include <gmock/gmock.h>
#include <sys/resource.h>

#include "actors/adapters/mqtt/arrivals.hpp"
#include "actors/adapters/mqtt/sparkplug_payload.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "tests/actor/adapters/mqtt/fake_broker.hpp"

namespace mainstay::adapters::mqtt {
namespace {

constexpr const char* state_topic = "spBv1.0/STATE/hub";
constexpr const char* sparkplug =
    R"("groups":["p"],"host_id":"hub",
       "counters":[{"type":"a","kind":"running","counters":{"n":"N"}}])";

std::unique_ptr<integration::Adapter> adapter_at(const FakeBroker& broker,
                                                 const std::string& settings) {
  integration::AdapterContext context;
  context.name = "mes";
  context.settings = json::parse(R"({"host":"127.0.0.1","port":)" + std::to_string(broker.port()) +
                                 "," + settings + "}")
                         .value();
  auto adapter = make_mqtt_adapter(context);
  EXPECT_TRUE(adapter) << adapter.error().message;
  return std::move(*adapter);
}

// Polls the adapter until it has published a message that matches the predicate. Returns false if
// that does not happen within a few seconds.
bool eventually_publishes(integration::Adapter& adapter, FakeBroker& broker,
                          const std::function<bool(const Published&)>& what) {
  const auto is_published = [&] {
    const Heard heard = broker.heard();
    return std::any_of(heard.published.begin(), heard.published.end(), what);
  };
  for (int i = 0; i < 500 && !is_published(); ++i) {
    EXPECT_TRUE(adapter.fetch("", 10));
    EXPECT_TRUE(adapter.wait_for_news(Millis{10}));
  }
  return is_published();
}

TEST(MqttAdapter, AHostOfSparkplugHasACleanSession) {
  FakeBroker broker;
  ASSERT_TRUE(adapter_at(broker, sparkplug)->fetch("", 10));
  EXPECT_TRUE(broker.heard().clean_sessions.at(0));
}

TEST(MqttAdapter, ItConnectsAlthoughAThousandDescriptorsAreOpen) {
  rlimit files{};
  ASSERT_EQ(::getrlimit(RLIMIT_NOFILE, &files), 0);
  files.rlim_cur = files.rlim_max;
  ASSERT_EQ(::setrlimit(RLIMIT_NOFILE, &files), 0);
  FakeBroker broker;
  std::vector<int> descriptors;
  while (descriptors.size() < 1'100) descriptors.push_back(::dup(STDERR_FILENO));
  EXPECT_GT(descriptors.back(), 1'024);
  EXPECT_TRUE(adapter_at(broker, sparkplug)->fetch("", 10));
  for (const int descriptor : descriptors) ::close(descriptor);
}

TEST(MqttAdapter, ReportsAloneMayBeKeptByTheBroker) {
  FakeBroker broker;
  const auto adapter = adapter_at(
      broker, R"("reports":[{"type":"r","topic":"r","id":"/id","acknowledge_topic":"a"}])");
  ASSERT_TRUE(adapter->fetch("", 10));
  EXPECT_FALSE(broker.heard().clean_sessions.at(0));
}

TEST(MqttAdapter, ReportsKeepAPersistentSessionBesideSparkplug) {
  FakeBroker broker;
  const auto adapter =
      adapter_at(broker, std::string{sparkplug} +
                             R"(,"reports":[{"type":"r","topic":"r","acknowledge_topic":"a"}])");
  ASSERT_TRUE(adapter->fetch("", 10));
  EXPECT_THAT(broker.heard().clean_sessions, testing::ElementsAre(false, true));
  broker.publish("r", R"({"id":"R-1"})");
  ASSERT_TRUE(adapter->wait_for_news(Millis{30'000}).value());
  const auto page = adapter->fetch("", 10).value();
  EXPECT_EQ(page.messages.at(0).id, "R-1");
  EXPECT_TRUE(adapter->acknowledge(page.position));
}

TEST(MqttAdapter, ALoginImpliesTlsUnlessPlainTextIsDeclared) {
  FakeBroker broker;
  const std::string login = std::string{sparkplug} + R"(,"username":"hub")";
  EXPECT_THAT(adapter_at(broker, login)->fetch("", 10).error().message,
              testing::HasSubstr(R"(set ca_file = "")"));
  EXPECT_TRUE(adapter_at(broker, login + R"(,"ca_file":"")")->fetch("", 10));
  EXPECT_EQ(broker.heard().first_bytes, "\x16\x10") << "a TLS handshake, and an MQTT CONNECT";
}

// Sparkplug edge nodes ignore a host's state message if its timestamp is older than that of the
// last one they received.
TEST(MqttAdapter, ItsStateIsLaterThanThatOfAHostWithAFasterClock) {
  FakeBroker broker{
      Published{state_topic, R"({"online":false,"timestamp":9000000000000})", 1, true}};
  const auto adapter = adapter_at(broker, sparkplug);
  EXPECT_TRUE(eventually_publishes(*adapter, broker, [](const Published& one) {
    return one.topic == state_topic &&
           one.payload == R"({"online":true,"timestamp":9000000000001})";
  }));
}

TEST(MqttAdapter, TheConnectionIsKeptWhileTheHubCommits) {
  FakeBroker broker;
  const auto adapter = adapter_at(broker, sparkplug);
  ASSERT_TRUE(adapter->fetch("", 10));
  broker.publish("spBv1.0/p/NDATA/e", encode_payload({1, 1, {}}));
  // The adapter must acknowledge the message without any further call to fetch().
  EXPECT_TRUE(broker.hears([](const Heard& heard) { return heard.acknowledged > 0; }));
}

TEST(MqttAdapter, ARebirthIsAskedForWithQosZero) {
  FakeBroker broker;
  const auto adapter = adapter_at(broker, sparkplug);
  ASSERT_TRUE(adapter->fetch("", 10));
  broker.publish("spBv1.0/p/NDATA/e", encode_payload({1, 1, {}}));
  const auto is_command = [](const Published& one) { return one.topic == "spBv1.0/p/NCMD/e"; };
  ASSERT_TRUE(eventually_publishes(*adapter, broker, is_command));
  const Heard heard = broker.heard();
  EXPECT_EQ(std::find_if(heard.published.begin(), heard.published.end(), is_command)->qos, 0);
}

TEST(MqttAdapter, AReportAndItsAcknowledgementNameTheTopic) {
  FakeBroker broker;
  const auto adapter =
      adapter_at(broker, R"("reports":[{"type":"r","topic":"mes/+","acknowledge_topic":"a"}])");
  auto page = adapter->fetch("", 10);
  broker.publish("mes/line2", R"({"id":"R-1"})");
  ASSERT_TRUE(adapter->wait_for_news(Millis{30'000}).value());
  page = adapter->fetch("", 10);
  EXPECT_EQ(integration::topic_in(page.value().messages.at(0).content_type), "mes/line2");
  EXPECT_TRUE(adapter->acknowledge(page->position));
  EXPECT_TRUE(eventually_publishes(*adapter, broker, [](const Published& one) {
    return one.payload == R"({"id":"R-1","topic":"mes/line2","status":"accepted"})";
  }));
}

TEST(MqttAdapter, AResetOfThePositionKeepsTheTotals) {
  const FakeBroker broker;
  const auto adapter = adapter_at(broker, sparkplug);
  const auto& keeper = dynamic_cast<const integration::ExtendedAdapter&>(*adapter);
  const std::string saved = R"({"life":"old","n":7,"nodes":{"p/e":[0,500,false]}})";
  EXPECT_EQ(keeper.with_totals_of(saved, ""), saved);
  EXPECT_EQ(keeper.with_totals_of("of another kind of adapter", ""), "");
}

TEST(MqttAdapter, ARetryAsksBeforeItSendsTheJobAgain) {
  for (const bool responds : {true, false}) {
    FakeBroker broker;
    const auto adapter = adapter_at(
        broker, R"("dispatch":[{"type":"j","topic":"job","answer_topic":"a","query_topic":"q"}])");
    auto result = std::async(std::launch::async, [&adapter] {
      return adapter->apply({"K", "j", "s", json::Value::object(), 2});
    });
    const std::size_t sent = responds ? 1 : 2;
    EXPECT_TRUE(
        broker.hears([sent](const Heard& heard) { return heard.published.size() >= sent; }));
    if (!responds) broker.publish("a", R"({"key":"K","status":"unknown"})");
    broker.publish("a", R"({"key":"K","status":"accepted"})");
    EXPECT_EQ(result.get().verdict, integration::Verdict::done);
    EXPECT_EQ(broker.heard().published.back().topic, responds ? "q" : "job");
  }
}

TEST(MqttAdapter, AMachineThatDoesNotFitIntoThePositionIsADeadLetter) {
  FakeBroker broker;
  const auto adapter = adapter_at(broker, sparkplug);
  const std::string full = to_string(ArrivalPosition{
      "old",
      0,
      {},
      {{"a p/idle", json::Value::object(
                        {{"context", json::Value::string(std::string(series_bytes_max, 'x'))}})}}});
  ASSERT_TRUE(adapter->fetch(full, 10));
  Metric count;
  count.name = "N";
  count.type = DataType::int32;
  count.raw = std::uint32_t{5};
  broker.publish("spBv1.0/p/NBIRTH/e", encode_payload({1, 0, {count}}));
  ASSERT_TRUE(adapter->wait_for_news(Millis{30'000}).value());
  const auto page = adapter->fetch(adapter->fetch(full, 10).value().position, 10).value();
  EXPECT_THAT(adapter->decode(page.messages.at(0)).error().message,
              testing::HasSubstr("no room for the counters 'a p/idle'"));
}

}  // namespace
}  // namespace mainstay::adapters::mqtt
