#include "runtime/integration/hub/trace/trace.hpp"

#include <gmock/gmock.h>

#include "tests/unit/integration/hub/hub_lab.hpp"

namespace mainstay::integration {
namespace {

using testing::ElementsAre;

// In the test data, the purchased lot RAW was used to produce lot L1, which left in two shipments.
struct TracePartsTest : HubLabTest {
  TracePartsTest() {
    for (const char* name : {"orders", "production_orders", "production_reports"})
      cluster.declare(name);
    cluster.declare("shipments", R"({"indexes":[{"name":"order","pointer":"/carrier"}]})");
    cluster.put("orders", "o", R"({"order":"O1"})");
    cluster.put("production_orders", "m", R"({"order":"M1","lot":"L1"})");
    cluster.put("production_reports", "r", R"({"order":"M1","consumed":[{"lot":"RAW"}]})");
    cluster.put("shipments", "a", R"({"order":"O1","lines":[{"lot":"L1"},{"lot":"L2"}]})");
    cluster.put("shipments", "b", R"({"order":"O2","lines":[{"lot":"L\u0031"}]})");
    cluster.put("shipments", "c", R"({"order":"O3","lines":[{"lot":"L2","order":"O1"}]})");
  }
  std::vector<std::string> shipments(const std::string& number) const {
    const TraceParts parts = trace_parts(
        cluster.state, [](std::string_view) { return true; }, number);
    EXPECT_TRUE(parts.complete);
    std::vector<std::string> keys;
    for (const auto& [collection, key] : parts.records)
      if (collection == "shipments") keys.push_back(key);
    return keys;
  }
};

TEST_F(TracePartsTest, ALotLeadsToEveryShipmentThatContainsIt) {
  EXPECT_THAT(shipments("L1"), ElementsAre("a", "b"));
  EXPECT_THAT(shipments("RAW"), ElementsAre("a", "b"));
}

TEST_F(TracePartsTest, AnOrderShowsWhereItsLotsWereMadeButNotTheirReports) {
  const TraceParts parts = trace_parts(
      cluster.state, [](std::string_view) { return true; }, "O1");
  EXPECT_TRUE(parts.records.contains({"production_orders", "m"}));
  EXPECT_FALSE(parts.records.contains({"production_reports", "r"}));
}

TEST_F(TracePartsTest, ALotsTraceIsPartialIfShipmentsAreHidden) {
  const auto may_see = [](std::string_view collection) { return collection != "shipments"; };
  EXPECT_FALSE(trace_parts(cluster.state, may_see, "L1").complete);
}

TEST_F(TracePartsTest, AnOrdersShipmentsAreFoundWithoutAFittingIndex) {
  EXPECT_THAT(shipments("O1"), ElementsAre("a", "c"));
  export_all();
  EXPECT_THAT(shipments("O1"), ElementsAre("a", "c"));
}

}  // namespace
}  // namespace mainstay::integration
