// Tests that fields derived from facts, such as an order's shipped quantity, are correct regardless
// of which record arrives first.
#include "runtime/integration/hub/derived.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "runtime/base/limits.hpp"
#include "runtime/integration/hub/letters/letters.hpp"
#include "runtime/integration/hub/outbound/exporter.hpp"
#include "runtime/record/author.hpp"
#include "tests/harness/growth.hpp"
#include "tests/unit/integration/hub/hub_lab.hpp"

namespace mainstay::integration {
namespace {

struct DerivedTest : HubLabTest {
  DerivedTest() {
    for (const DeclaredCollection& one : canonical_collections())
      cluster.declare(one.name, one.declaration);
    definition.exports.clear();
    for (const char* collection : {"orders", "production_orders", "lot_status"})
      definition.exports.push_back({collection, lab_mapping(R"({"mapping":"out","version":1,
          "effects":[{"type":"t","key":"/_record/key","revisions":true,
                      "document":{"good":"/good","status":"/status","lines":"/lines"}}]})")});
  }

  void order(const std::string& key, const std::string& more = "") {
    cluster.put("production_orders", key, R"({"order":"M-1","item":"A","quantity":"10","unit":"C62",
        "status":"firm")" + more + "}");
  }
  void report(const std::string& id, const std::string& good, const std::string& more = "") {
    cluster.put("production_reports", "mes/" + id,
                R"({"report":")" + id + R"(","order":"M-1","unit":"EA","good":")" + good + "\"" +
                    more + "}");
  }
  void patch(const std::string& collection, const std::string& key, const std::string& patch) {
    ASSERT_FALSE(
        cluster.run(record::single(patch_action(collection, key, json::parse(patch).value())))
            .refused);
    export_all();
  }
  void remove(const std::string& collection, const std::string& key) {
    record::Action action;
    action.kind = record::ActionKind::remove;
    action.collection = collection;
    action.key = key;
    ASSERT_FALSE(cluster.run(record::single(std::move(action))).refused);
    export_all();
  }
  void result(const std::string& run, const std::string& verdict, const std::string& more = "") {
    cluster.put("quality_results", "mes/Q-" + run,
                R"({"result":"Q-)" + run +
                    R"(","lot":"L/1","item":"A","characteristic":"length","run":)" + run +
                    R"(,"verdict":")" + verdict + "\"" + more + "}");
    export_all();
  }
  std::string lot(const std::string& member = "/status") {
    return cluster.text("lot_status", "L%2F1", member);
  }
  std::string made(const std::string& member = "/good", const std::string& key = "erp/M-1") {
    return cluster.text("production_orders", key, member);
  }
  std::string line(std::size_t number) {
    const std::string at = "/lines/" + std::to_string(number);
    return cluster.text("orders", "erp/SO-1", at + "/status") + " " +
           cluster.text("orders", "erp/SO-1", at + "/shipped") + " " +
           cluster.text("orders", "erp/SO-1", at + "/open");
  }
  void ship(const std::string& shipment, const std::string& status, const std::string& quantity) {
    cluster.put("shipments", "wms/" + shipment,
                R"({"order":"SO-1","shipment":")" + shipment + R"(","status":")" + status +
                    R"(","lines":[{"line":"1","order_line":"10",
                    "item":"A","unit":"EA","shipped":")" +
                    quantity + R"("}]})");
    export_all();
  }
};

TEST_F(DerivedTest, NoAdapterIsTheAuthor) {
  order("erp/M-1");
  report("1", "3");
  export_all();
  EXPECT_EQ(cluster.state.find_record("production_orders", "erp/M-1").value().author.view(),
            record::encode_author({record::AuthorKind::service, "derived fields"}).view());
}

TEST_F(DerivedTest, ReportsReachTheirProductionOrder) {
  order("erp/M-1");
  const std::string counts = R"(,"cumulative":true,"machine":"P","session":)";
  report("1", "3", counts + R"("1","scrap":"1")");
  report("2", "5", counts + R"("1","scrap":"1")");
  report("3", "2", counts + R"("2")");
  report("sheet", "1");
  export_all();
  EXPECT_EQ(made(), "8");
  EXPECT_EQ(made("/scrap"), "1");
  EXPECT_EQ(cluster.text(hub::effects, effect_key("erp", "erp/M-1/2"), "/document/good"), "8")
      << "and go out";
}

TEST_F(DerivedTest, FactsMayComeBeforeTheirRecord) {
  report("1", "3");
  export_all();
  order("erp/M-1");
  export_all();
  EXPECT_EQ(made(), "3");
}

TEST_F(DerivedTest, WhatAnEarlierSegmentMadeGoesIntoTheNextOne) {
  order("erp/M-1", R"(,"segments":[{"segment":"10"},{"segment":"20"}])");
  report("1", "9", R"(,"segment":"10","scrap":"1")");
  report("2", "7", R"(,"segment":"20","scrap":"2")");
  export_all();
  EXPECT_EQ(made() + " " + made("/scrap"), "7 3");
}

// The ordered quantity does not decide this, because production may yield more or less.
TEST_F(DerivedTest, AnOrderIsFinishedWhenAReportOfItsLastSegmentSaysSo) {
  const auto is_finished = [this] {
    export_all();
    return cluster.value("production_orders", "erp/M-1")->find("finished") != nullptr;
  };
  order("erp/M-1", R"(,"segments":[{"segment":"10"},{"segment":"20"}])");
  report("1", "10", R"(,"segment":"10","state":"finished")");
  report("2", "12", R"(,"segment":"20","state":"running")");
  report("other", "0", R"(,"segment":"turning","state":"finished")");
  EXPECT_FALSE(is_finished());
  report("3", "0", R"(,"segment":"20","state":"finished")");
  EXPECT_TRUE(is_finished());
  report("4", "1", R"(,"segment":"20","state":"running")");
  EXPECT_TRUE(is_finished()) << "what comes late takes nothing back";
  EXPECT_EQ(made(), "13");
  report("3", "0", R"(,"segment":"20")");
  EXPECT_FALSE(is_finished()) << "a correction does";
}

TEST_F(DerivedTest, ANumberThatTwoSystemsUseBelongsToNeither) {
  order("erp/M-1");
  order("old/M-1");
  report("1", "3");
  export_all();
  EXPECT_EQ(made() + made("/good", "old/M-1"), "");
}

TEST_F(DerivedTest, AQuantityThatCannotBeReckonedHoldsNothingUp) {
  order("erp/M-1");
  cluster.put("production_reports", "mes/1",
              R"({"report":"1","order":"M-1","unit":"KGM","good":"3"})");
  result("1", "passed");
  EXPECT_EQ(made(), "");
  EXPECT_EQ(lot(), "released");
}

TEST_F(DerivedTest, RecordsThatRefuseWhatFollowsHoldNothingUp) {
  cluster.declare("production_orders", R"({"schema":{"properties":{"good":{"maxLength":1}}},
      "indexes":[{"name":"order","pointer":"/order"}]})");
  const auto numbered = [](int i) { return "M-" + std::to_string(i); };
  for (int i = 100; i <= 350; ++i)
    cluster.put("production_orders", "erp/" + numbered(i),
                R"({"order":")" + numbered(i) + R"(","unit":"C62"})");
  export_all();
  for (int i = 100; i <= 350; ++i)
    cluster.put("production_reports", "mes/" + numbered(i),
                R"({"report":"1","unit":"C62","order":")" + numbered(i) + R"(","good":")" +
                    (i < 350 ? "10" : "3") + "\"}");
  export_all();
  EXPECT_EQ(made("/good", "erp/M-100"), "");
  EXPECT_EQ(made("/good", "erp/M-350"), "3") << "they are gone past";
}

TEST_F(DerivedTest, LargeRecordsTakeAsManyCommitsAsTheyNeed) {
  const auto make = [this](const std::string& number, std::size_t bytes) {
    std::string value =
        R"({"order":")" + number +
        R"(","item":"A","quantity":"9","unit":"C62","status":"firm","extension":{"x":")";
    value.resize(bytes - 3, 'x');
    cluster.put("production_orders", "erp/" + number, value + "\"}}");
    cluster.put("production_reports", "mes/" + number,
                R"({"report":"1","unit":"EA","good":"3","order":")" + number + "\"}");
  };
  constexpr std::size_t most = limits::record_value_bytes_max;
  make("M-1", most * 2 / 3);
  make("M-2", most);
  make("M-3", most * 2 / 3);
  export_all();
  EXPECT_EQ(made("/good", "erp/M-1") + made("/good", "erp/M-3"), "33");
  EXPECT_EQ(made("/good", "erp/M-2"), "") << "it has no room";
}

TEST_F(DerivedTest, OnlyADispositionLiftsAHold) {
  result("1", "hold");
  EXPECT_EQ(lot() + " " + lot("/reason") + " " + lot("/result"), "hold length Q-1");
  result("2", "passed");
  EXPECT_EQ(lot(), "hold") << "a retest that passes decides nothing";
  result("2", "passed", R"(,"disposition":"released","signed_by":"QM")");
  EXPECT_EQ(lot() + lot("/reason"), "released");
  result("3", "failed");
  EXPECT_EQ(lot(), "rejected");
}

TEST_F(DerivedTest, ADispositionDecidesTheEarlierRunsOfItsTestOnly) {
  result("1", "failed");
  result("3", "passed", R"(,"disposition":"released")");
  EXPECT_EQ(lot(), "released");
  result("2", "hold", R"(,"sample":"other")");
  EXPECT_EQ(lot(), "hold") << "another test";
  result("4", "hold", R"(,"sample":"other","disposition":"rework")");
  EXPECT_EQ(lot() + " " + lot("/result"), "hold Q-4") << "there will be another run";
  result("5", "passed", R"(,"sample":"other","disposition":"released")");
  EXPECT_EQ(lot(), "released");
  result("6", "passed", R"(,"disposition":"scrap")");
  EXPECT_EQ(lot(), "rejected");
}

TEST_F(DerivedTest, ABlockInAMessageOverrulesAllEarlierResults) {
  const auto open_letters = [this] {
    int count = 0;
    scan_open(cluster.state, hub::letters, definition.name,
              [&count](auto, const auto&, const auto&) { return ++count > 0; });
    return count;
  };
  result("1", "passed");
  result("2", "passed");
  ASSERT_EQ(lot(), "released");
  json::Value block = json::parse(R"({"lot":"L/1","status":"hold","reason":"damaged"})").value();
  fill_if_kept(cluster.state, "lot_status", "L%2F1", block);
  record::Command command = record::single(put_action("lot_status", "L%2F1", block));
  command.author = record::encode_author({record::AuthorKind::adapter, "wms"});
  ASSERT_FALSE(cluster.run(std::move(command)).refused);
  export_all();
  EXPECT_EQ(lot(), "hold");
  EXPECT_EQ(open_letters(), 0);
  result("3", "passed");
  EXPECT_EQ(lot(), "hold");
  EXPECT_EQ(open_letters(), 1);
}

TEST_F(DerivedTest, ALotMayHaveThousandsOfResults) {
  EXPECT_TRUE(harness::grows_linearly(10'000, [this](int results) {
    for (int i = 0; i < results; ++i) {
      const std::string number = std::to_string(i);
      cluster.put("quality_results", "mes/" + number,
                  R"({"result":"Q","lot":"L","characteristic":"length","run":)" + number +
                      R"(,"verdict":"hold","disposition":"released"})");
    }
    json::Value lot = json::parse(R"({"lot":"L"})").value();
    return harness::processor_time([&] {
      EXPECT_TRUE(fill_derived(cluster.state, "lot_status", "L", lot).empty());
      EXPECT_EQ(text_of(lot, "status"), "released");
    });
  }));
}

TEST_F(DerivedTest, ShipmentsFillTheLinesOfTheirOrder) {
  const auto order = [this](const std::string& status) {
    cluster.put("orders", "erp/SO-1", R"({"order":"SO-1","status":")" + status + R"(","lines":[
        {"line":"10","item":"A","quantity":"5","unit":"C62"},
        {"line":"20","item":"B","quantity":"1","unit":"C62"}]})");
    export_all();
  };
  order("confirmed");
  ship("S-1", "picked", "2");
  EXPECT_EQ(line(0), "  ") << "it has not left";
  ship("S-1", "shipped", "2");
  EXPECT_EQ(line(0) + ", " + line(1), "partial 2 3, open 0 1");
  ship("S-2", "delivered", "1");
  order("cancelled");
  EXPECT_EQ(line(0) + ", " + line(1), "closed 3 0, closed 0 0") << "goods that left win";
  ship("S-3", "shipped", "3");
  EXPECT_EQ(line(0), "exception 6 0");
}

// A fixture with an order whose two lines have different units: 10 EA (each) and 2 CS (cases).
struct UnitsTest : DerivedTest {
  UnitsTest() {
    cluster.put("orders", "erp/SO-1", R"({"order":"SO-1","status":"confirmed","lines":[
        {"line":"10","item":"A","quantity":"10","unit":"EA"},
        {"line":"20","item":"B","quantity":"2","unit":"CS"}]})");
  }
  void ship_of(const std::string& shipment, const std::string& of_line, const std::string& quantity,
               const std::string& unit) {
    const char* item = of_line == "20" ? "B" : of_line.ends_with("10") ? "A" : "C";
    cluster.put("shipments", "wms/" + shipment,
                R"({"order":"SO-1","shipment":")" + shipment +
                    R"(","status":"shipped","lines":[{"line":"1","item":")" + item +
                    R"(","order_line":")" + of_line + R"(","unit":")" + unit + R"(","shipped":")" +
                    quantity + "\"}]}");
    export_all();
  }
  std::string letter(const std::string& member) {
    return cluster.text(hub::letters, letter_key("erp", "export", "orders/erp/SO-1/facts"), member);
  }
};

TEST_F(UnitsTest, ALineThatCannotBeReckonedHoldsUpNoOtherAndIsNamed) {
  ship_of("S-1", "20", "24", "EA");
  ship_of("S-2", "10", "12", "EA");
  EXPECT_EQ(line(0), "exception 12 0");
  EXPECT_EQ(line(1), "exception  ") << "nobody can tell how much is open";
  EXPECT_EQ(letter("/state"), "parked");
  EXPECT_THAT(letter("/reason"), testing::HasSubstr("line '20': 24 EA of item 'B'"));
}

TEST_F(UnitsTest, AnItemSaysHowManyAreInItsCase) {
  cluster.put("items", "erp/B",
              R"({"item":"B","unit":"EA","conversions":[{"unit":"CS","quantity":"12"}]})");
  ship_of("S-1", "20", "1", "DZN");
  EXPECT_EQ(line(1), "partial 1 1");
  ship_of("S-2", "20", "8", "EA");
  EXPECT_EQ(line(1), "partial 1.666667 0.333333");
  ship_of("S-3", "20", "4", "EA");
  EXPECT_EQ(line(1), "closed 2 0") << "though thirds of a case have no end";
  EXPECT_EQ(cluster.count(hub::letters), 0u);
}

TEST_F(UnitsTest, ALetterAboutFactsGoesWhenTheyCanBeCounted) {
  ship_of("S-1", "20", "24", "EA");
  ASSERT_EQ(letter("/state"), "parked");
  // If the order's own system has no record of the item, another system's unit conversion is used.
  cluster.put("items", "pim/B",
              R"({"item":"B","unit":"EA","conversions":[{"unit":"CS","quantity":"12"}]})");
  cluster.run(record::single(patch_action(hub::letters,
                                          letter_key("erp", "export", "orders/erp/SO-1/facts"),
                                          json::parse(R"({"state":"replay"})").value())));
  export_all();
  EXPECT_EQ(line(1), "closed 2 0");
  EXPECT_EQ(letter("/state"), "resolved");
  EXPECT_EQ(letter("/open"), "");
}

// Without an exporter, nothing would update the derived fields, so they would be wrong after the
// next shipment.
TEST_F(UnitsTest, WhoWritesAnOrderThatNobodyExportsFillsInNothing) {
  ship_of("S-1", "10", "4", "EA");
  const auto written = [this] {
    json::Value order = *cluster.value("orders", "erp/SO-1");
    fill_if_kept(cluster.state, "orders", "erp/SO-1", order);
    return json::find(order, "/lines/0/shipped") != nullptr;
  };
  EXPECT_TRUE(written()) << "its exporter has said so";
  cluster.put(hub::positions, "erp/feed", R"({"adapter":"erp","position":"1","exports":["lots"]})");
  EXPECT_FALSE(written());
}

TEST_F(UnitsTest, ALineIsFoundHoweverItsNumberIsPadded) {
  ship_of("S-1", "000010", "3", "EA");
  EXPECT_EQ(line(0), "partial 3 7");
  ship_of("S-2", "7", "3", "EA");
  EXPECT_THAT(letter("/reason"),
              testing::HasSubstr("wms/S-2 ships for line '7', which the order does not have"));
  EXPECT_EQ(line(0), "partial 3 7");
}

TEST_F(DerivedTest, AReportThatCannotBeCountedHoldsUpNoOther) {
  order("erp/M-1", R"(,"segments":[{"segment":"10"},{"segment":"20"}])");
  report("1", "9", R"(,"segment":"0010")");
  report("2", "7", R"(,"segment":"0020")");
  cluster.put("production_reports", "mes/3",
              R"({"report":"3","order":"M-1","unit":"KGM","good":"3","segment":"20"})");
  export_all();
  EXPECT_EQ(made(), "7") << "without what went into the next segment, however it is numbered";
  EXPECT_THAT(
      cluster.text(hub::letters, letter_key("erp", "export", "production_orders/erp/M-1/facts"),
                   "/reason"),
      testing::HasSubstr("reports in KGM: "));
}

TEST_F(DerivedTest, AShipmentOfSeveralOrdersCountsForEach) {
  const auto order = [this](const std::string& number) {
    cluster.put("orders", "erp/" + number, R"({"order":")" + number + R"(","status":"confirmed",
        "lines":[{"line":"1","item":"A","quantity":"5","unit":"C62"}]})");
    export_all();
  };
  const auto ship_both = [this](const std::string& other, const std::string& quantity) {
    cluster.put("shipments", "wms/S-1",
                R"({"order":"SO-1","shipment":"S-1","status":"shipped",
        "lines":[{"line":"1","item":"A","unit":"C62","shipped":"2"},
                 {"line":"2","order":")" +
                    other + R"(","order_line":"1","item":"A","unit":"C62",
                  "shipped":")" +
                    quantity + R"("}]})");
    export_all();
  };
  const auto shipped = [this](const std::string& number) {
    return cluster.text("orders", "erp/" + number, "/lines/0/shipped");
  };
  order("SO-1");
  order("SO-2");
  ship_both("SO-2", "3");
  EXPECT_EQ(shipped("SO-1") + " " + shipped("SO-2"), "2 3");
  ship_both("SO-2", "4");
  EXPECT_EQ(shipped("SO-1") + " " + shipped("SO-2"), "2 4") << "taken again";
  ship_both("SO-3", "4");
  EXPECT_EQ(shipped("SO-1") + " " + shipped("SO-2"), "2 ") << "it was another order's";
  order("SO-3");
  EXPECT_EQ(shipped("SO-3"), "4") << "which came later";
  cluster.put("shipments", "wms/S-2", R"({"shipment":"S-2","status":"shipped","lines":[
      {"line":"1","order":"SO-3","item":"A","unit":"C62","shipped":"1"}]})");
  export_all();
  EXPECT_EQ(shipped("SO-3"), "5") << "of one that names no order itself";
  EXPECT_EQ(cluster.count(hub::references), 2u);
  remove("shipments", "wms/S-1");
  EXPECT_EQ(shipped("SO-1") + " " + shipped("SO-3"), " 1");
  EXPECT_EQ(cluster.count(hub::references), 1u);
}

TEST_F(DerivedTest, WhoReadsAnOldShipmentLateTakesNothingAway) {
  const auto ship = [this](const std::string& number) {
    cluster.put("shipments", "wms/S-1", R"({"order":")" + number + R"(","shipment":"S-1",
        "status":"shipped","lines":[{"line":"1","order":"SO-1","order_line":"10","item":"A",
        "unit":"C62","shipped":"3"}]})");
  };
  cluster.put("orders", "erp/SO-1", R"({"order":"SO-1","status":"confirmed","lines":[
      {"line":"10","item":"A","quantity":"5","unit":"C62"}]})");
  ship("SO-1");
  // These writes make an exporter step end between the two changes of the shipment.
  for (int i = 0; i < 300; ++i)
    cluster.put("orders", "erp/other-" + std::to_string(i),
                R"({"order":"other","status":"confirmed","lines":[]})");
  ship("SO-9");
  export_all();
  EXPECT_EQ(line(0), "partial 3 2");
  definition.name = "late";
  epoch = cluster.begin("late");
  int removed = 0;
  cluster.on_commit = [&removed](const record::Command& command) {
    for (const record::Action& action : command.actions)
      removed += action.kind == record::ActionKind::remove && action.collection == hub::references;
  };
  export_all();
  EXPECT_EQ(removed, 0);
  EXPECT_EQ(line(0), "partial 3 2");
}

TEST_F(DerivedTest, ACancelledOrderCanBeTakenUpAgain) {
  cluster.put("orders", "erp/SO-1", R"({"order":"SO-1","status":"confirmed","lines":[
      {"line":"10","item":"A","quantity":"5","unit":"C62","cancelled":"1"},
      {"line":"20","item":"B","quantity":"1","unit":"C62"}]})");
  ship("S-1", "shipped", "2");
  EXPECT_EQ(line(0) + ", " + line(1), "partial 2 2, open 0 1");
  patch("orders", "erp/SO-1", R"({"status":"cancelled"})");
  EXPECT_EQ(line(0) + ", " + line(1), "closed 2 0, closed 0 0");
  patch("orders", "erp/SO-1", R"({"status":"confirmed"})");
  EXPECT_EQ(line(0) + ", " + line(1), "partial 2 2, open 0 1");
  EXPECT_EQ(cluster.text("orders", "erp/SO-1", "/lines/0/cancelled"), "1");
  patch("shipments", "wms/S-1", R"({"status":"packed"})");
  EXPECT_EQ(line(0) + ", " + line(1), "  ,   ") << "nothing has left";
}

TEST_F(DerivedTest, FactsThatAreCorrectedOrDeletedCountNoLonger) {
  order("erp/M-1");
  cluster.put("production_orders", "erp/M-2", R"({"order":"M-2","item":"A","quantity":"1",
      "unit":"C62","status":"firm"})");
  report("1", "3");
  report("2", "4");
  export_all();
  EXPECT_EQ(made(), "7");
  patch("production_reports", "mes/2", R"({"order":"M-2"})");
  EXPECT_EQ(made() + made("/good", "erp/M-2"), "34");
  remove("production_reports", "mes/2");
  EXPECT_EQ(made() + made("/good", "erp/M-2"), "3");
  order("old/M-1", R"(,"good":"5")");
  export_all();
  EXPECT_EQ(made() + made("/good", "old/M-1"), "5") << "whose they are cannot be told";
  remove("production_orders", "old/M-1");
  EXPECT_EQ(made(), "3");
  result("1", "hold");
  remove("quality_results", "mes/Q-1");
  EXPECT_EQ(lot() + lot("/result") + lot("/reason"), "unknown");
}

TEST_F(DerivedTest, AllIsFilledInWhenTheFeedIsGone) {
  order("erp/M-1");
  for (int i = 0; i < 30; ++i) report(std::to_string(i), "1");
  cluster.put("quality_results", "mes/Q", R"({"result":"Q","lot":"L","verdict":"hold"})");
  cluster.put("orders", "erp/SO-1", R"({"order":"SO-1","status":"confirmed","lines":[
      {"line":"10","item":"A","quantity":"5","unit":"C62"}]})");
  cluster.put("shipments", "wms/S-1", R"({"shipment":"S-1","status":"shipped","lines":[
      {"line":"10","order":"SO-1","item":"A","unit":"C62","shipped":"5"}]})");
  cluster.window_ms = 1'000;
  cluster.advance(Millis{10'000});
  for (int i = 0; i < 10; ++i) cluster.put("items", "A", R"({"item":"A","unit":"EA"})");
  ASSERT_GT(cluster.state.counters().floor, 30u);
  export_all();
  EXPECT_EQ(made(), "30");
  EXPECT_EQ(cluster.text("lot_status", "L", "/status"), "hold");
  EXPECT_EQ(line(0), "closed 5 0");
}

}  // namespace
}  // namespace mainstay::integration
