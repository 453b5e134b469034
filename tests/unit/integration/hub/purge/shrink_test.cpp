#include "runtime/integration/hub/purge/shrink.hpp"

#include <gmock/gmock.h>

#include "runtime/integration/extended_adapter.hpp"
#include "tests/unit/integration/hub/lane_lab.hpp"
#include "tests/unit/integration/hub/reconcile_world.hpp"

namespace mainstay::integration {
namespace {

struct ShrinkTest : LaneTest {
  void shrink(int seconds = 1) {
    cluster.advance(Millis{2'000});
    cluster.run(record::single(put_shrink_age("erp", std::chrono::seconds{seconds})));
    export_all();
  }
  bool is_small(const std::string& key) {
    return is_shrunk(cluster.value(hub::effects, effect_key("erp", key)).value());
  }
  void export_from_start() {
    cluster.run(record::single(record::remove_action(hub::positions, "erp/feed")));
    run();
  }
};

TEST_F(ShrinkTest, OnlyOldAcknowledgedOperationsShrinkAndNoneIsSentAgain) {
  order("A", "new");
  order("A");
  run();
  order("B");
  shrink(0);
  shrink(60);
  EXPECT_FALSE(is_small("ship/A/1"));
  shrink();
  EXPECT_TRUE(is_small("ship/A/1"));
  EXPECT_FALSE(is_small("ship/B/1"));
  EXPECT_EQ(effect("ship/A/2", "/source/collection"), "") << "release 0.6 would repair with it";
  order("A");
  export_from_start();
  order("A", "changed");
  run();
  EXPECT_THAT(counterpart.effects,
              testing::ElementsAre("ship/A/1", "ship/A/2", "ship/B/1", "ship/A/3"));
}

TEST_F(ShrinkTest, TheDigestTellsOtherContentUnderTheSameKey) {
  definition.exports[0].mapping = lab_mapping(R"({"mapping": "out", "version": 1,
    "effects": [{"type": "ship", "key": "/id", "document": {"state": "/state"}}]})");
  order("A");
  run();
  shrink();
  ASSERT_TRUE(is_small("A"));
  const std::string letter = letter_key("erp", "export", "orders/A@unsent/out");
  for (const auto& [state, expected] :
       {std::pair{"changed", "parked"}, {"confirmed", "resolved"}}) {
    order("A", state);
    run();
    EXPECT_EQ(cluster.text(hub::letters, letter, "/state"), expected);
  }
  EXPECT_EQ(counterpart.times("A"), 1U);
}

TEST_F(ShrinkTest, AShrunkOperationTestsALookupIfThereIsNoOther) {
  struct Tester final : ExtendedAdapter {
    AdapterTraits traits() const override { return {}; }
    Result<std::vector<json::Value>> decode(const RawMessage&) override { return {}; }
    void take_applied(const FindApplied& given) override { find = given; }
    FindApplied find;
  } adapter;
  const Lane lane{definition, epoch, 0, adapter, cluster, random};
  order("A");
  run();
  shrink();
  ASSERT_TRUE(is_small("ship/A/1"));
  const Effect lost{"ship/A/2", effect("ship/A/1", "/type"), "A", {}};
  EXPECT_EQ(adapter.find(lost).value().value_or(lost).key, "ship/A/1");
  order("B");
  run();
  EXPECT_EQ(adapter.find(lost).value().value_or(lost).key, "ship/B/1");
}

TEST(ShrinkRepairTest, ARepairSendsTheOriginalDocumentOrNothing) {
  ReconcileWorld world;
  world.definition.exports = lab_definition().exports;
  const json::Value sent = parsed(R"({"id":"A","state":"sent"})");
  world.put("orders", "same", json::to_text(sent));
  world.put("orders", "changed", R"({"id":"A","state":"other"})");
  for (const char* key : {"same", "changed"}) {
    world.effect(key, "orders", key, EffectState::acknowledged);
    json::Value row = world.row(hub::effects, effect_key("wms", key)).value();
    row.set("document", sent);
    world.put(hub::effects, effect_key("wms", key),
              json::to_text(shrunk_row(*world.port.state, row, false)));
  }
  world.pass(Millis{60'000});
  ASSERT_TRUE(world.run());
  EXPECT_EQ(world.worker().repair(world.what(), "").value().left, 1U);
  const EffectRow repaired = effect_row(world.row(hub::effects, "wms/same").value()).value();
  EXPECT_TRUE(is_open(repaired.state) && repaired.document == sent);
  EXPECT_EQ(text_of(world.row(hub::effects, "wms/changed").value(), "state"), "acknowledged");
}

}  // namespace
}  // namespace mainstay::integration
