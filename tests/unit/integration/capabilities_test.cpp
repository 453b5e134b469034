// Tests that a kind's statements reach the hub, and that an adapter without any gets the defaults.
#include "runtime/integration/capabilities.hpp"

#include <gmock/gmock.h>

#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/hub/definition.hpp"
#include "runtime/integration/hub/status/renamed.hpp"
#include "runtime/integration/hub/status/secrets.hpp"

namespace mainstay::integration {
namespace {

struct OwnKindTest : testing::Test {
  OwnKindTest() {
    kinds.add("own", make, [](const json::Value& settings) {
      Capabilities stated;
      stated.polls = true;
      stated.messages[text_of(settings, "type")].reading = Reading::lists;
      stated.secrets = std::map<std::string, Secrecy>{{"pin", Secrecy::whole}};
      return stated;
    });
  }

  struct Plain final : Adapter {
    AdapterTraits traits() const override { return {true, true}; }
    Result<std::vector<json::Value>> decode(const RawMessage& message) override {
      return std::vector{json::Value::string(message.body)};
    }
    Result<std::optional<json::Value>> lookup(const Effect& effect) override {
      return effect.key == "known" ? std::optional{json::Value::object()} : std::nullopt;
    }
  };
  static Result<std::unique_ptr<Adapter>> make(const AdapterContext&) {
    return std::make_unique<Plain>();
  }
  Result<AdapterDefinition> parse() const {
    const auto read = [](const std::string&) -> Result<std::string> {
      return std::string{R"({"mapping":"m","version":1,
          "records":[{"collection":"c","key":"/id","value":{"id":"/id"}}]})"};
    };
    return parse_definition("erp", text, read, kinds);
  }
  std::string shown_settings() const {
    const Capabilities stated = kinds.capabilities_of("own", *text.find("settings"));
    return json::to_text(*definition_without_secrets(text, stated).find("settings"));
  }

  const json::Value text = json::parse(R"({"kind":"own","settings":{"type":"order","pin":"1234"},
      "source":{"look_back":"1h","types":{"order":
        {"mapping":"m","messages":"states","newer":"arrival","vanished":"cancelled"}}}})")
                               .value();
  AdapterKinds kinds;
};

TEST_F(OwnKindTest, ADefinitionGetsWhatItsKindStatesForItsSettings) {
  const auto definition = parse();
  ASSERT_TRUE(definition) << definition.error().message;
  EXPECT_TRUE(definition->capabilities.only_polls());
  EXPECT_TRUE(definition->capabilities.tracks_items("order"));
  EXPECT_FALSE(definition->capabilities.tracks_items("shipment"));
  EXPECT_EQ(shown_settings(), R"({"type":"order","pin":"***"})");
  EXPECT_TRUE(kinds.make("own", {}));
}

TEST_F(OwnKindTest, AKindThatReplacesAnotherInheritsNoStatements) {
  kinds.add("own", make);
  EXPECT_FALSE(parse());
  EXPECT_EQ(shown_settings(), R"({"type":"***","pin":"***"})");
}

TEST_F(OwnKindTest, OnlyTheAddressTellsSystemsApartEvenWithoutStatedSecrets) {
  const auto target = [](const char* settings) {
    AdapterDefinition definition;
    definition.settings = json::parse(settings).value();
    definition.capabilities.address_settings = {"server"};
    return target_of(definition);
  };
  EXPECT_NE(target(R"({"server":"north"})"), target(R"({"server":"south"})"));
  EXPECT_EQ(target(R"({"server":"north"})"), target(R"({"server":"north","rows":5})"));
}

TEST_F(OwnKindTest, APlainAdapterGetsTheDefaultsAndAnExtendedOneIsNotWrapped) {
  auto adapter = extended(std::make_unique<Plain>());
  EXPECT_TRUE(adapter->has_key({.key = "known"}).value());
  EXPECT_FALSE(adapter->has_key({.key = "other"}).value());
  EXPECT_EQ(adapter->decode_leniently({.body = "text"})->at(0).text(), "text");
  EXPECT_EQ(adapter->test_access().error().code, Errc::unsupported);
  const ExtendedAdapter* same = adapter.get();
  EXPECT_EQ(extended(std::move(adapter)).get(), same);
}

}  // namespace
}  // namespace mainstay::integration
