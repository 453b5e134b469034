// Tests the repair of discrepancies through an adapter that writes files.
#include <gmock/gmock.h>

#include "tests/unit/integration/hub/built_in_kinds.hpp"
#include "tests/unit/integration/hub/reconcile_world.hpp"

namespace mainstay::integration {
namespace {

class FileRepair : public testing::Test, protected ReconcileWorld {};

TEST_F(FileRepair, SaysThatACollectedFileIsNotWrittenAgain) {
  use_kind(definition, "file");
  there.idempotent = true;
  there.received = "collected/1";
  for (const std::string key : {"collected", "lost"}) {
    put("orders", key, R"({"n":1})");
    effect(key + "/1", "orders", key, EffectState::acknowledged);
  }
  pass(Millis{60'000});
  ASSERT_TRUE(run());
  const RepairCounts counts = worker().repair(what(), "").value();
  EXPECT_EQ(counts.effects, 1U);
  EXPECT_THAT(counts.reasons, testing::ElementsAre(testing::Pair(Repair::already_received, 1U)));
  EXPECT_EQ(text_of(row(hub::effects, "wms/collected%2F1").value(), "state"), "acknowledged");
}

}  // namespace
}  // namespace mainstay::integration
