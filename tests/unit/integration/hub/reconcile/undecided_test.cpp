// Tests how a reconciliation follows a difference from one run to the next.
#include <gmock/gmock.h>

#include "tests/unit/integration/hub/built_in_kinds.hpp"
#include "tests/unit/integration/hub/reconcile_world.hpp"

namespace mainstay::integration {
namespace {

struct SuccessiveRuns : testing::Test, ReconcileWorld {};

TEST_F(SuccessiveRuns, WhatStaysPendingFromRunToRunHoldsTheMarkAndIsNamed) {
  both("busy", R"({"n":1})");
  const auto run_after_changing = [this](const char* key, const char* value) {
    pass(Millis{60'000});
    put("orders", key, value);
    return run().value();
  };
  pass(Millis{60'000});
  const std::string compared = run()->cut;
  const ReconciliationRow first = run_after_changing("busy", R"({"n":2})");
  EXPECT_EQ(first.verified_through, compared);
  EXPECT_THAT(first.undecided, testing::IsEmpty());
  const ReconciliationRow second = run_after_changing("busy", R"({"n":3})");
  EXPECT_EQ(second.verified_through, compared);
  EXPECT_FALSE(second.advanced);
  EXPECT_THAT(reconciliation_row(row(hub::reconciliations, "wms/orders").value())->undecided,
              testing::ElementsAre("busy"));
  there.put("id-busy", "busy", R"({"n":3})");
  const ReconciliationRow last = run_after_changing("other", R"({"n":1})");
  EXPECT_EQ(last.verified_through, second.cut) << "this run could not compare the other record";
  EXPECT_THAT(last.undecided, testing::IsEmpty());
}

TEST_F(SuccessiveRuns, ManyDifferentRecordsInTransitDelayTheMarkByOnlyOneRun) {
  std::string previous_cut;
  for (const std::string batch : {"a", "b", "c"}) {
    pass(Millis{60'000});
    for (int i = 0; i < 150; ++i) put("orders", batch + std::to_string(i), R"({"n":1})");
    const ReconciliationRow result = run().value();
    EXPECT_EQ(result.pending, 150U);
    EXPECT_TRUE(result.passed && result.advanced);
    EXPECT_EQ(result.verified_through, previous_cut);
    previous_cut = result.cut;
    for (int i = 0; i < 150; ++i) both(batch + std::to_string(i), R"({"n":1})");
  }
  pass(Millis{60'000});
  const ReconciliationRow calm = run().value();
  EXPECT_EQ(calm.verified_through, calm.cut);
}

TEST_F(SuccessiveRuns, ARecentChangeDoesNotTurnAnOldDifferenceIntoAgreement) {
  both("equal", R"({"n":1})");
  put("orders", "a", R"({"n":5})");
  there.put("id-a", "a", R"({"n":20})");
  pass(Millis{60'000});
  put("orders", "a", R"({"n":6})");
  EXPECT_EQ(run()->verified_through, "");
}

TEST_F(SuccessiveRuns, ADifferenceStaysTheSameWhenAnotherFileReportsIt) {
  use_kind(definition, "file");
  put("orders", "a", R"({"n":1})");
  int files = 0;
  const auto upload = [this, &files] {
    const std::string file = std::to_string(++files) + ".csv";
    there.things = {{file + "#2", parsed(R"({"bad":1})")}};
    there.put(file + "#1", "a", R"({"n":2})");
  };
  upload();
  pass(Millis{60'000});
  port.on_wait = upload;
  EXPECT_EQ(run()->open, 2U);
  DiscrepancyRow accepted =
      discrepancy_row(row(hub::discrepancies, "wms/orders/a").value()).value();
  accepted.state = "explained";
  put(hub::discrepancies, "wms/orders/a", json::to_text(to_value(accepted)));
  upload();
  EXPECT_EQ(run()->explained, 1U);
  EXPECT_EQ(text_of(row(hub::discrepancies, "wms/orders/a").value(), "id"), "3.csv#1");
  EXPECT_THAT(found("resolved"), testing::IsEmpty());
}

}  // namespace
}  // namespace mainstay::integration
