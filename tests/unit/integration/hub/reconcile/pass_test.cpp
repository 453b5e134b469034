// Tests the rules of "Reconciliation results" in docs/integration/hub-rules.md.
#include "runtime/integration/hub/reconcile/pass.hpp"

#include <optional>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "runtime/integration/adapter.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/hub/reconcile/reconcile.hpp"
#include "runtime/record/rows.hpp"
#include "tests/unit/integration/hub/authored_lab.hpp"

namespace mainstay::integration {
namespace {

struct ExportedFile final : ExtendedAdapter {
  AdapterTraits traits() const override { return {}; }
  Result<std::vector<json::Value>> decode(const RawMessage&) override {
    return std::vector<json::Value>{};
  }
  Result<ObservedPage> observe(const std::string&, const std::string&) override { return page; }
  std::optional<WallTime> observed_at() const override { return written; }

  ObservedPage page;
  std::optional<WallTime> written;
};

struct ReconcilePassTest : AuthoredLab {
  static constexpr Millis hour{3'600'000};

  void compare(const char* collection, const char* value) {
    what.collection = collection;
    what.mapping = lab_mapping(fmt::format(
        R"({{"mapping":"m","version":1,"records":[{{"collection":"{}","value":{},
             "key":{{"$path":"/key","required":true}}}}]}})",
        collection, value));
  }
  Result<PassResult> reconcile_with(const std::string& document) {
    file.page.items = {{"1", parsed(document)}};
    cluster.advance(hour);
    return ReconcilePass{definition, what, file, cluster}.run();
  }

  ReconcileDefinition what;
  ExportedFile file;
};

// On 2024-10-04, ten bolts arrive at 01:00 and the stock file is written at 02:00. The tests start
// at 03:00.
struct StockFileTest : ReconcilePassTest {
  StockFileTest() {
    compare("stock_moves", R"({"item":"/key","location":{"$const":"A"},"quantity":"/quantity",
                               "unit":{"$const":"C62"},"time":"/time"})");
    what.balances = true;
    what.where = {{"location", "A"}};
    cluster.advance(hour);
    post("10", "SUPPLIER", "A");
    cluster.advance(hour);
    file.written = cluster.wall();
    cluster.advance(hour);
  }

  void post(const char* quantity, const char* from, const char* to, const char* data = "") {
    const auto outcome = cluster.run(record::single(record::post_action(
        "stock_moves", quantity,
        parsed(fmt::format(R"({{"item":"BOLT","lot":"-","unit":"C62","quantity":"{}",
            "from":{{"location":"{}"}},"to":{{"location":"{}"}},"data":{{{}}}}})",
                           quantity, from, to, data)))));
    EXPECT_FALSE(outcome.refused) << outcome.detail;
  }
  // Returns the stock levels from 0 to 10 that the file can report without causing a discrepancy.
  std::vector<int> agreeing_levels() {
    std::vector<int> levels;
    for (int level = 0; level <= 10; ++level) {
      const PassResult pass_result =
          reconcile_with(fmt::format(R"({{"key":"BOLT","quantity":"{}"}})", level)).value();
      EXPECT_EQ(pass_result.cut, file.written);
      EXPECT_EQ(pass_result.equal + pass_result.differences.size(), 1U);
      if (pass_result.equal == 1) levels.push_back(level);
    }
    return levels;
  }
};

TEST_F(StockFileTest, ABalanceMustAgreeNowOrAtTheFilesTime) {
  post("4", "A", "CUSTOMER");
  post("1", "SUPPLIER", "A");
  EXPECT_EQ(agreeing_levels(), (std::vector{7, 10}));
}

TEST_F(StockFileTest, ALatePostingCountsFromItsOwnTime) {
  post("4", "A", "CUSTOMER", R"("time":"2024-10-04T01:30:00Z")");
  post("1", "A", "CUSTOMER");
  EXPECT_EQ(agreeing_levels(), (std::vector{5, 6}));
}

TEST_F(StockFileTest, AMoveOfTheFilesDayIsLaterIfItArrivedAfterTheFile) {
  post("4", "A", "CUSTOMER", R"("time":"2024-10-04T00:00:00Z","extension":{"day":"2024-10-04"})");
  EXPECT_EQ(agreeing_levels(), (std::vector{6, 10}));
}

TEST_F(StockFileTest, AStatedCutoffReplacesTheFilesTime) {
  post("4", "A", "CUSTOMER", R"("time":"2024-10-04T02:30:00Z")");
  file.written = cluster.wall();
  EXPECT_EQ(reconcile_with(R"({"key":"BOLT","quantity":"10"})").value().equal, 0U);
  const PassResult stated =
      reconcile_with(R"({"key":"BOLT","quantity":"10","time":"2024-10-04T10:00:00+08:00"})")
          .value();
  EXPECT_EQ(stated.equal, 1U);
  EXPECT_EQ(stated.cut, time_of("2024-10-04T02:00:00Z"));
}

TEST_F(StockFileTest, AListHasOneValidCutoff) {
  EXPECT_FALSE(reconcile_with(R"({"key":"BOLT","quantity":"10","time":"noon"})"));
  file.page.items = {
      {"1", parsed(R"({"key":"BOLT","quantity":"1","time":"2024-10-04T02:00:00Z"})")},
      {"2", parsed(R"({"key":"NUT","quantity":"1","time":"2024-10-04T02:10:00Z"})")}};
  EXPECT_FALSE((ReconcilePass{definition, what, file, cluster}.run()));
}

TEST_F(ReconcilePassTest, AProductionOrderWithAnUnknownKeyIsFoundByItsNumber) {
  compare("production_orders", R"({"order":"/order","quantity":"/quantity"})");
  put("production_orders", "erp/17",
      R"({"order":"J","item":"BOLT","quantity":"9","unit":"C62","status":"firm"})");
  EXPECT_EQ(reconcile_with(R"({"key":"erp/J","order":"J","quantity":"9"})").value().equal, 1U);
  const PassResult pass_result =
      reconcile_with(R"({"key":"erp/J","order":"J","quantity":"8"})").value();
  ASSERT_EQ(pass_result.differences.size(), 1U);
  EXPECT_EQ(pass_result.differences.at("erp/17").kind, DifferenceKind::differs);
}

TEST_F(ReconcilePassTest, AFilterByAnOriginThatNoRecordHasIsReported) {
  compare("orders", R"({"order":"/order"})");
  put("orders", "erp/A",
      R"({"order":"A","status":"confirmed","lines":[],"origin":{"system":"erp"}})");
  const std::string order = R"({"key":"erp/A","order":"A"})";
  what.where = {{"/origin/system", "erp"}};
  EXPECT_FALSE(reconcile_with(order).value().lacks_origin);
  what.where = {{"/origin/system", "sap"}};
  const ReconciliationRow row = judged(what, reconcile_with(order).value(), 0, {});
  EXPECT_FALSE(row.passed);
  EXPECT_TRUE(row.detail.starts_with("the reconciliation compared nothing"));
}

TEST_F(ReconcilePassTest, BeforeTheFirstImportNothingIsReportedOrVerified) {
  compare("orders", R"({"order":"/order"})");
  what.where = {{"/origin/system", "erp"}};
  const PassResult pass_result = reconcile_with(R"({"key":"erp/A","order":"A"})").value();
  EXPECT_FALSE(pass_result.lacks_origin);
  EXPECT_EQ(judged(what, pass_result, 0, {}).verified_through, "");
}

TEST_F(ReconcilePassTest, OnlyAMirrorMustKeepClosedOrders) {
  compare("orders", R"({"order":"/order"})");
  put("orders", "erp/A", R"({"order":"A","status":"closed","lines":[]})");
  put("orders", "erp/B", R"({"order":"B","status":"confirmed","lines":[]})");
  put("orders", "shop/C", R"({"order":"C","status":"closed","lines":[]})");
  const std::string open_order = R"({"key":"erp/B","order":"B"})";
  const PassResult of_mirror = reconcile_with(open_order).value();
  ASSERT_EQ(of_mirror.differences.size(), 1U);
  EXPECT_TRUE(of_mirror.differences.contains("shop/C"));
  definition.exports.clear();
  EXPECT_TRUE(reconcile_with(open_order).value().differences.empty());
}

TEST_F(ReconcilePassTest, AnAdapterThatRepeatsItsPageEndsTheRunWithAnError) {
  compare("orders", R"({"order":"/key"})");
  file.page.next = "again";
  const auto pass_result = reconcile_with(R"({"key":"A"})");
  ASSERT_FALSE(pass_result);
  EXPECT_NE(pass_result.error().message.find("same page"), std::string::npos);
}

}  // namespace
}  // namespace mainstay::integration
