// Tests which contracts a definition accepts, and the contracts that it drafts.
#include "runtime/integration/hub/contract.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>

#include "runtime/integration/hub/definition.hpp"
#include "tests/unit/integration/hub/built_in_kinds.hpp"

namespace mainstay::integration {
namespace {

using testing::HasSubstr;

struct ContractTest : testing::Test {
  // Parses a definition with the one message type "ship". `entry` is its entry in `types`.
  Result<AdapterDefinition> parse(const std::string& entry) const {
    std::string mapping = fmt::format(
        R"({{"mapping":"m","version":1,"records":[{{"collection":"shipments","key":"/id"{}}}]}})",
        output);
    const std::string text =
        fmt::format(R"({{"kind":"{}","settings":{},"source":{{"types":{{"ship":{}}}}}}})", kind,
                    settings, entry);
    return parse_definition(
        "wms", json::parse(text).value(),
        [&](const std::string&) -> Result<std::string> { return mapping; }, built_in_kinds());
  }
  // Returns the error for a type with this contract, or "".
  std::string problem(const std::string& contract) const {
    const auto definition = parse(R"({"mapping":"m.json",)" + contract + "}");
    return definition ? "" : definition.error().message;
  }
  std::string draft() const {
    const std::string text = parse(R"("m.json")")->missing.check().error().message;
    return text.substr(text.find('\n') + 1);
  }

  const std::string value = R"(,"value":{"order":"/o","extension":"/x",
      "lines":{"$each":"/l","value":{"item":"i","shipped":{"$decimal":"q"}}}})";
  const std::string by_arrival = R"("messages":"states","newer":"arrival")";
  std::string kind = "odbc", settings = "{}", output = value;
};

TEST_F(ContractTest, ATypeThatOnlyNamesItsMappingLacksADeclaration) {
  output += R"(,"sequence":"/n")";
  const auto declared =
      parse(R"({"mapping":"m.json","messages":"states","newer":"sequence","fixed":["/order"]})");
  ASSERT_TRUE(declared) << declared.error().message;
  EXPECT_EQ(declared->source->contract_of("ship"),
            (Contract{Contract::Messages::states, Contract::Newer::sequence, {"/order"}}));
  EXPECT_TRUE(declared->missing.check());
  EXPECT_THAT(parse(R"("m.json")")->missing.check().error().message, HasSubstr("type 'ship'"));
}

TEST_F(ContractTest, AnIncompleteContractIsRejected) {
  EXPECT_THAT(problem(R"("newer":"arrival")"), HasSubstr("types.ship.messages: expected"));
  EXPECT_THAT(problem(R"("messages":"state")"), HasSubstr("types.ship.messages: expected"));
  EXPECT_THAT(problem(R"("messages":"states")"), HasSubstr("types.ship.newer: expected"));
  EXPECT_THAT(problem(R"("messages":"events","newer":"arrival")"), HasSubstr("not apply"));
  EXPECT_THAT(problem(R"("messages":"events","fix":[])"), HasSubstr("fix"));
  EXPECT_THAT(parse(R"({"messages":"events"})").error().message, HasSubstr("'mapping'"));
  EXPECT_EQ(problem(R"("messages":"events")"), "");
}

TEST_F(ContractTest, TheMappingMustFitTheContract) {
  EXPECT_THAT(problem(R"("messages":"states","newer":"sequence")"), HasSubstr("'sequence'"));
  EXPECT_THAT(problem(R"("messages":"changes","newer":"arrival")"), HasSubstr("merge"));
  output = value + R"(,"operation":"merge")";
  EXPECT_EQ(problem(R"("messages":"changes","newer":"arrival")"), "");
  output = value + R"(,"operation":"post")";
  EXPECT_THAT(problem(by_arrival), HasSubstr("only posts"));
  output = R"(,"operation":"remove")";
  EXPECT_THAT(problem(R"("messages":"events")"), HasSubstr("removes"));
}

TEST_F(ContractTest, AFixedFieldIsOneThatTheMappingCanWrite) {
  const auto fixing = [this](const char* pointer) {
    return problem(by_arrival + fmt::format(R"(,"fixed":["{}"])", pointer));
  };
  for (const char* pointer : {"/order", "/lines", "/lines/*/shipped", "/extension/any"})
    EXPECT_EQ(fixing(pointer), "") << pointer;
  for (const char* pointer : {"/oder", "/lines/*/shiped", "/lines/shipped", "order", "/origin/id"})
    EXPECT_THAT(fixing(pointer), HasSubstr(pointer));
}

TEST_F(ContractTest, ArrivalNeedsAnIdentityForEachDelivery) {
  const std::tuple<const char*, const char*, const char*> cases[] = {
      {"file", "{}", "content_and_time"},
      {"file", R"({"identity":"content_and_time"})", ""},
      {"http", R"({"poll":[{"type":"ship"}]})", ""},
      {"http", R"({"poll":[{"type":"ship","id":""}]})", "'id'"},
      {"http", R"({"poll":[{"type":"ship"}],"webhook":{"type":"other"}})", ""},
      {"http", R"({"webhook":{"id":"/id"}})", "delivery_header"},
      {"http", R"({"webhook":{"delivery_header":"X-Delivery"}})", ""},
      {"http", R"({"webhook":{"sender":"shopify"}})", ""},
      {"edi", "{}", ""}};
  for (const auto& [its_kind, its_settings, missing] : cases) {
    kind = its_kind;
    settings = its_settings;
    EXPECT_EQ(problem(by_arrival).empty(), *missing == '\0') << settings;
    EXPECT_THAT(problem(by_arrival), HasSubstr(missing)) << settings;
  }
}

TEST_F(ContractTest, TheEventsOfAWebhookNeedAnIdentity) {
  kind = "http";
  const auto is_complete = [this](const std::string& webhook) {
    settings = R"({"webhook":)" + webhook + "}";
    return parse(R"({"mapping":"m.json","messages":"events"})")->missing.check().has_value();
  };
  EXPECT_FALSE(is_complete("{}"));
  for (const char* webhook : {R"({"id":"/scan"})", R"({"id_header":"X-Id"})",
                              R"({"delivery_header":"X-Id"})", R"({"sender":"cloudevents"})"})
    EXPECT_TRUE(is_complete(webhook)) << webhook;
}

TEST_F(ContractTest, TheDraftFitsTheMappingAndTheAdapter) {
  EXPECT_EQ(draft(), R"([source.types.ship]
mapping = "m.json"
messages = "states"
newer = "arrival"
fixed = ["/order", "/lines/*/item", "/lines/*/shipped"])");
  kind = "file";
  EXPECT_THAT(draft(), HasSubstr(R"(# Also set identity = "content_and_time")"));
  output = value + R"(,"operation":"merge","lists":{"lines":"line"},"sequence":"/n")";
  EXPECT_THAT(draft(), HasSubstr("messages = \"changes\"\nnewer = \"sequence\""));
  output = value + R"(,"operation":"post")";
  EXPECT_THAT(draft(), testing::EndsWith("messages = \"events\""));
}

}  // namespace
}  // namespace mainstay::integration
