// Tests the dead letters that wait for a declaration, and their retry under another definition.
#include <gmock/gmock.h>

#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/hub/letters/letter_counter.hpp"
#include "runtime/integration/hub/way_down.hpp"
#include "tests/unit/integration/hub/built_in_kinds.hpp"
#include "tests/unit/integration/hub/lane_lab.hpp"
#include "tests/unit/integration/hub/source_lab.hpp"

namespace mainstay::integration {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::Pair;

// The fixture is also an adapter that needs a setting for messages with the state "unclear".
struct HeldMessageTest : SourceTest, ExtendedAdapter {
  AdapterTraits traits() const override { return inner.traits(); }
  Result<std::vector<json::Value>> decode(const RawMessage& one) override {
    return inner.decode(one);
  }
  Result<Page> fetch(const std::string& at, std::size_t most) override {
    return inner.fetch(at, most);
  }
  std::optional<MissingFact> missing_for(const RawMessage& one) const override {
    if (definition.hash == "declared" || !one.body.contains("unclear")) return std::nullopt;
    return MissingFact{"settings.meaning", "add meaning"};
  }

  void work_under(const char* hash) {
    definition.hash = hash;
    Source source{definition, epoch, *this, cluster, random};
    for (int steps = 0; source.step().value() == Step::worked; ++steps) ASSERT_LT(steps, 1'000);
  }
  LetterCounter::Open waiting() { return LetterCounter{}.count(cluster.state, "erp"); }

  LabAdapter inner{counterpart, executioner};
};

TEST_F(HeldMessageTest, LaterMessagesWaitAndFollowInOrder) {
  // The keys of these dead letters sort in another order than their arrival.
  give(order_message("A", "9", "unclear"));
  give(order_message("A", "10", "picked"));
  give(order_message("A", "11", "packed"));
  give(order_message("B", "1"));
  for (const char* hash : {"first", "second"}) {
    work_under(hash);
    EXPECT_EQ(state_of("A") + state_of("B"), "confirmed");
    EXPECT_THAT(waiting().missing, ElementsAre(Pair("settings.meaning", 1)));
  }
  give(order_message("A", "12", "shipped"));
  work_under("declared");
  EXPECT_EQ(state_of("A"), "shipped");
  EXPECT_EQ(cluster.state.find_record("orders", "A")->version, 4U) << "no message was skipped";
  EXPECT_EQ(waiting().in + waiting().to_be_tried, 0U);
}

TEST_F(HeldMessageTest, OneThatThenFailsOtherwiseStopsBlocking) {
  RawMessage broken = order_message("A", "1");
  broken.body = "unclear";
  give(broken);
  give(order_message("A", "2", "picked"));
  work_under("first");
  work_under("declared");
  EXPECT_EQ(state_of("A"), "picked");
  EXPECT_EQ(waiting().in, 1U);
}

TEST_F(HeldMessageTest, OnlyAnotherDefinitionRetriesThem) {
  for (int i = 0; i < 250; ++i) give(order_message(std::to_string(i), "1", "unclear"));
  work_under("first");
  work_under("first");
  EXPECT_EQ(cluster.text(hub::letters, letter_key("erp", "in", "7@1"), "/attempts"), "1");
  EXPECT_THAT(waiting().missing, ElementsAre(Pair("settings.meaning", 250)));
  work_under("declared");
  EXPECT_EQ(cluster.count("orders"), 250U);
  EXPECT_THAT(waiting().missing, IsEmpty());
}

struct HeldOperationTest : LaneTest {
  HeldOperationTest() {
    counterpart.answer = [this](const Effect& effect) {
      if (definition.hash == "rejecting") return EffectResult::failed(Verdict::refused, "no");
      if (definition.hash != "declared") return held_for({"settings.zone", "add zone"});
      counterpart.effects.push_back(effect.key);
      return EffectResult::done();
    };
    order("A");
    order("A", "released");
  }
  LetterCounter::Open run_under(const char* hash) {
    definition.hash = hash;
    run(Millis{60'000});
    return LetterCounter{}.count(cluster.state, "erp");
  }
};

TEST_F(HeldOperationTest, TheyContinueInOrderOnceTheSettingIsAdded) {
  for (const char* hash : {"first", "second"})
    EXPECT_THAT(run_under(hash).missing, ElementsAre(Pair("settings.zone", 1)));
  EXPECT_EQ(run_under("declared").out, 0U);
  EXPECT_THAT(counterpart.effects, ElementsAre("ship/A/1", "ship/A/2"));
}

TEST_F(HeldOperationTest, AnotherFailureNeedsAnOperator) {
  run_under("first");
  EXPECT_THAT(run_under("rejecting").missing, IsEmpty());
  EXPECT_EQ(run_under("declared").out, 1U);
  EXPECT_THAT(counterpart.effects, IsEmpty());
}

TEST(EventSettings, AreNamedBeforehandAndBeforeARollback) {
  AdapterDefinition definition = lab_definition();
  use_kind(definition, "odbc", R"({"poll":[{"type":"order"}]})");
  EXPECT_THAT(event_settings(definition),
              ElementsAre(testing::Field(&EventSetting::path, "source.types.order.vanished"),
                          testing::Field(&EventSetting::path, "settings.zone")));
  EXPECT_THAT(settings_of_version_six(definition), IsEmpty());
  use_kind(definition, "odbc", R"({"poll":[{"type":"order"}],"zone":"Asia/Shanghai"})");
  EXPECT_THAT(settings_of_version_six(definition), ElementsAre("settings.zone"));
  use_kind(definition, "odbc", R"({"poll":[{"type":"order","done":"Y"}]})");
  definition.exports.clear();
  EXPECT_THAT(event_settings(definition), IsEmpty());
}

}  // namespace
}  // namespace mainstay::integration
