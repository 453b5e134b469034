// Tests how derived fields, business queries, reconciliations and purges handle units, order lines
// and copies of documents.
#include <fmt/format.h>

#include "runtime/integration/hub/purge/purge.hpp"
#include "tests/unit/integration/hub/plant_lab.hpp"
#include "tests/unit/integration/hub/reconcile_world.hpp"

namespace mainstay::integration {
namespace {

using testing::HasSubstr;

struct Quantities : PlantLab {
  void box(const std::string& size, const std::string& key = "erp/BOLT") {
    put("items", key,
        R"({"item":"BOLT","unit":"C62","conversions":[{"unit":"BX","quantity":")" + size + "\"}]}");
  }
  // Builds numbered order lines from triples of item, quantity and unit, such as "BOLT 2 BX NUT 1
  // EA". `field` names the JSON field that holds the quantity.
  static std::string lines(const std::string& words, const std::string& field) {
    using json::Value;
    std::istringstream in{words};
    json::Array all;
    for (std::string item, quantity, unit; in >> item >> quantity >> unit;)
      all.push_back(Value::object({{"line", Value::string(std::to_string(all.size() + 1))},
                                   {"item", Value::string(item)},
                                   {field, Value::string(quantity)},
                                   {"unit", Value::string(unit)}}));
    return R"("lines":)" + json::to_text(Value::array(all));
  }
  void order(const std::string& words, const std::string& more = "",
             const std::string& key = "erp/1") {
    put("orders", key,
        merged(R"({"status":"confirmed","customer":"2","order":")" + key.substr(key.find('/') + 1) +
                   "\"," + lines(words, "quantity") + "}",
               more));
  }
  void ship(const std::string& words, const std::string& more = "",
            const std::string& key = "wms/S-1") {
    put("shipments", key,
        merged(R"({"status":"shipped","order":"1","shipment":")" + key.substr(4) + "\"," +
                   lines(words, "shipped") + "}",
               more));
  }
  std::string shipped() {
    export_all();
    return cluster.text("orders", "erp/1", "/lines/0/shipped");
  }
  void job(const std::string& first, const std::string& last) {
    put("production_orders", "erp/J",
        R"({"order":"J","item":"BOLT","quantity":"100","unit":"EA",
        "status":"firm","segments":[{"segment":"10","equipment":")" +
            first + R"("},
        {"segment":"20","equipment":")" +
            last + "\"}]}");
  }
  std::string make(const std::string& id, const std::string& fields) {
    put("production_reports", id,
        merged(R"({"report":"R","order":"J","good":"100","unit":"EA"})", fields));
    export_all();
    return cluster.text("production_orders", "erp/J", "/good");
  }
  void expire_history() {
    std::string cursor;
    for (const auto& action : save_some_factors(cluster.state, cursor))
      cluster.run(record::single(action));
    EXPECT_TRUE(save_some_factors(cluster.state, cursor).empty());
    const auto revision = cluster.state.counters().revision;
    cluster.advance(std::chrono::hours{50});
    while (cluster.state.counters().floor < revision) epoch = cluster.begin("erp");
  }
  std::size_t purged_orders(const std::string& key = "") {
    const auto work = OpenWork::read(cluster.state, {}, {}).value();
    return plan_purge(cluster.state, work, {.collection = "orders", .key = key})
        .parts["orders"]
        .records;
  }
};

TEST_F(Quantities, StockMergesUnitsOnlyIfOneIsNegative) {
  box("12");
  move(10, "BX");
  move(3, "EA");
  EXPECT_EQ(stock(), "10 BX 3 EA");
  EXPECT_EQ(stock({.in_base_units = true}), "123 C62");
  move(-30, "C62");
  EXPECT_EQ(stock(), "93 C62");
  EXPECT_EQ(stock({.by = {"location"}, .at = "2100-01", .zone = "UTC"}), "93 C62");
  hidden = "items";
  EXPECT_EQ(stock(), "10 BX -30 C62 3 EA no_access:items unconverted_units:BOLT");
}

TEST_F(Quantities, AFactorMustBeKnownAndUndisputed) {
  move(10, "C62");
  move(-4, "EA");
  EXPECT_EQ(stock(), "6 C62");
  move(1, "BX");
  EXPECT_THAT(stock(), HasSubstr("unconverted_units:BOLT"));
  box("12", "BOLT");
  put("items", "wms/BOLT", R"({"item":"BOLT","unit":"EA"})");
  EXPECT_EQ(stock(), "18 C62");
  box("10");
  EXPECT_THAT(stock(), HasSubstr("unconverted_units:BOLT"));
}

TEST_F(Quantities, AFactKeepsTheFactorOfItsTime) {
  order("BOLT 34 EA");
  ship("BOLT 2 BX");
  move(2, "BX");
  box("12");
  box("10");
  ship("BOLT 1 BX", "", "wms/S-2");
  move(1, "BX");
  move(1, "BX", R"("time":"1970-01-01T00:00:00Z")");  // The lab asks its questions at this time.
  move(-4, "EA");
  for (int round = 0; round < 2; ++round, expire_history()) {
    EXPECT_EQ(orders(), "erp/1 shipped 34");
    EXPECT_EQ(stock(), "42 C62");
    EXPECT_EQ(stock({.at = "2100-01", .zone = "UTC"}), "42 C62");
  }
  EXPECT_EQ(shipped(), "34");
}

TEST_F(Quantities, OldBoxesKeepTheirSizeBesideLoosePieces) {
  box("12");
  move(3, "BX");
  box("10");
  move(-1, "BX");
  move(-4, "EA");
  EXPECT_EQ(stock(), "20 C62");
}

TEST_F(Quantities, AMistypedFactorCanBeDropped) {
  box("120");
  move(2, "BX");
  EXPECT_FALSE(drop_factor(cluster.state, "erp/BOLT", {"BX", "120"}));
  box("12");
  EXPECT_EQ(stock({.in_base_units = true}), "240 C62");
  cluster.run(drop_factor(cluster.state, "erp/BOLT", {"BX", "120.0"}).value());
  box("10");
  expire_history();
  EXPECT_EQ(stock({.in_base_units = true}), "24 C62");
}

TEST_F(Quantities, ALateItemResolvesTheLetterAndThirdsAddUp) {
  order("BOLT 1 BX");
  ship("BOLT 4 EA BOLT 4 C62 BOLT 2 PR");
  EXPECT_EQ(shipped(), "");
  EXPECT_THAT(open_letters(), HasSubstr("cannot be converted"));
  box("12");
  EXPECT_EQ(shipped(), "1");
  EXPECT_EQ(open_letters(), "");
}

TEST_F(Quantities, AnUndatedOpeningStockIsAGap) {
  move(500, "EA", R"("reason":"opening")");
  move(30, "EA", R"("time":"2020-11-30T09:00:00Z")");
  EXPECT_EQ(stock({.at = "2020-11", .zone = "UTC"}), "30 EA undated_entries:wms/1");
  EXPECT_EQ(json::number_at(answer, "undated"), 1U);
  EXPECT_EQ(stock({.at = "2100-01", .zone = "UTC"}), "530 EA");
}

TEST_F(Quantities, ADayIsTheSameInEveryZone) {
  const std::string ends = R"("from_location":{"code":"LOSS"},"to_location":{"code":"A"},)";
  receive("tryton/erp_stock_move", ends + R"("id":1,"effective_date":"2020-11-30")");
  receive("tryton/erp_stock_move", ends + R"("id":2,"effective_date":"2020-12-01")");
  const std::string old = R"("time":"2020-12-01T00:00:00Z","original":{"quantity":"1","unit":"u"})";
  move(1, "EA", old + R"(,"origin":{"system":"erp","id":"stock.move,3"})");
  for (const char* zone : {"America/Chicago", "Pacific/Auckland"})
    EXPECT_EQ(stock({.at = "2020-11", .zone = zone}), "400 C62") << zone;
  move(1, "EA", old);
  EXPECT_THAT(stock({.at = "2020-11", .zone = "America/Chicago"}),
              HasSubstr("ambiguous_days:wms/4"));
}

TEST_F(Quantities, ALineCountsOnlyForItsItem) {
  order("PUMP 10 EA VALVE 5 EA NUT 1 EA NUT 1 EA");
  ship("PUMP 5 EA PUMP 5 EA NUT 1 EA");
  EXPECT_EQ(orders(), "erp/1 partial 10 0");
  ship("NUT 1 EA");
  EXPECT_EQ(orders(), "erp/1 unknown   unknown_progress:erp/1") << "two lines have the item";
  ship("BOLT 3 EA");
  EXPECT_EQ(orders(), "erp/1 partial 3 0") << "the warehouse has its own codes";
  box("12");
  EXPECT_EQ(shipped(), "");
  EXPECT_THAT(open_letters(), HasSubstr("wms/S-1 has item 'BOLT'"));
  order("PUMP 10 EA", R"("status":"closed")");
  EXPECT_EQ(orders(), "erp/1 closed  uncounted_shipments:erp/1");
}

TEST_F(Quantities, TheLargerDeliveredQuantityCounts) {
  order("BOLT 10 EA", R"("status":"partial")");
  EXPECT_EQ(orders(), "erp/1 unknown  unknown_progress:erp/1");
  order("", R"("lines":[{"line":"1","item":"BOLT","quantity":"10","unit":"EA",
      "extension":{"shipped":"8"}}])");
  ship("BOLT 3 EA");
  EXPECT_EQ(orders(), "erp/1 partial 8");
  ship("BOLT 9 EA");
  EXPECT_EQ(orders(), "erp/1 partial 9");
}

TEST_F(Quantities, OnlyOpenLinesAreOverdue) {
  order("", R"("requested":"2026-01-20","lines":[
      {"line":"1","item":"BOLT","quantity":"1","unit":"EA","requested":"2026-01-10"},
      {"line":"2","item":"NUT","quantity":"1","unit":"EA"}])");
  EXPECT_EQ(orders({.today = "2026-01-10", .overdue = true}), "");
  EXPECT_EQ(orders({.today = "2026-01-11", .overdue = true}), "erp/1 unshipped 0 0");
  ship("BOLT 1 EA");
  EXPECT_EQ(orders({.today = "2026-01-11", .overdue = true}), "");
}

TEST_F(Quantities, EqualNumbersAreReportedUnlessTheCustomerDecides) {
  order("BOLT 5 EA");
  order("BOLT 5 EA", R"("customer":"3")", "old/1");
  ship("BOLT 5 EA");
  EXPECT_EQ(shipped(), "");
  EXPECT_THAT(open_letters(), HasSubstr("old/1 has the same number"));
  ship("BOLT 5 EA", R"("customer":"2")");
  EXPECT_EQ(shipped(), "5");
  EXPECT_EQ(open_letters(), "");
  EXPECT_EQ(orders(), "erp/1 shipped 5 old/1 unshipped 0");
}

TEST_F(Quantities, ANewOrderLeavesAClosedOneItsShipments) {
  order("BOLT 5 EA", R"("status":"closed")");
  ship("BOLT 5 EA");
  order("BOLT 5 EA", R"("customer_reference":"PO-7")", "shop/1");
  ship("BOLT 2 EA", R"("customer_reference":"PO-7")", "wms/S-2");
  EXPECT_EQ(shipped(), "5");
  EXPECT_EQ(open_letters(), "");
  EXPECT_EQ(orders(), "erp/1 closed 5 shop/1 partial 2");
}

TEST_F(Quantities, AReportBelongsToTheStepOfItsMachine) {
  job("saw", "press");
  EXPECT_EQ(make("1", R"("machine":"saw","cumulative":true,"state":"finished")"), "0");
  EXPECT_EQ(make("2", R"("machine":"press","cumulative":true)"), "100");
  EXPECT_EQ(cluster.value("production_orders", "erp/J")->find("finished"), nullptr);
  make("3", R"("good":"0","state":"finished")");
  EXPECT_EQ(open_letters(), "");
  make("3", R"("segment":"20")");
  EXPECT_THAT(open_letters(), HasSubstr("3 reports good parts that a machine counter"));
  job("cutting", "pressing");
  make("3", R"("good":"0")");
  EXPECT_THAT(open_letters(), HasSubstr("1 fits no step"));
}

TEST_F(Quantities, ASecondMachinesOutputIsHeldUntilTheOrderExplainsIt) {
  const auto store_order = [this](const std::string& more) {
    put("production_orders", "erp/J",
        merged(R"({"order":"J","item":"BOLT","quantity":"100","unit":"EA","status":"firm"})",
               more));
    export_all();
    return cluster.text("production_orders", "erp/J", "/good");
  };
  store_order(R"("lot":"L")");
  EXPECT_EQ(make("press", R"("machine":"press","good":"70")"), "70");
  EXPECT_EQ(make("paint", R"("machine":"paint","good":"68","state":"finished")"), "70");
  EXPECT_EQ(cluster.value("production_orders", "erp/J")->find("finished"), nullptr);
  EXPECT_THAT(open_letters(), HasSubstr("paint reports good parts from a second machine"));
  EXPECT_EQ(store_order(R"("lot":"L","extension":{"parallel":true})"), "138");
  EXPECT_EQ(open_letters(), "");
  EXPECT_EQ(store_order(R"("segments":[{"segment":"1"}])"), "138");
  job("press", "paint");
  EXPECT_EQ(make("end", R"("good":"0")"), "68");
  EXPECT_EQ(open_letters(), "");
  EXPECT_NE(cluster.value("production_orders", "erp/J")->find("finished"), nullptr);
}

TEST_F(Quantities, HeldOutputDoesNotLowerTheTotalOfAnEarlierRelease) {
  put("production_orders", "erp/J", R"({"order":"J","item":"BOLT","quantity":"100","unit":"EA",
      "status":"firm","good":"90","derived":true})");
  put("production_reports", "1",
      R"({"report":"1","order":"J","machine":"left","good":"50","unit":"EA"})");
  EXPECT_EQ(make("2", R"("machine":"right","good":"45")"), "90");
  EXPECT_EQ(make("2", R"("machine":"right","good":"45","extension":{"parallel":true})"), "95");
  EXPECT_EQ(open_letters(), "");
}

TEST_F(Quantities, AShopOrderCountsAndIsPurgedAsItsCopy) {
  order("PUMP-1 2 EA VALVE-1 10 EA", "", "shop/4711");
  const std::string copy = R"("reference":"HUB:order/shop/4711","description":)";
  receive("tryton/erp_order", copy + R"("edited by a clerk")");
  EXPECT_EQ(orders({.customer = "2"}), "erp/1 unshipped 0 0");
  EXPECT_EQ(purged_orders(), 0U);
  ship("PUMP-1 2 EA", R"("order":"4711")");
  EXPECT_EQ(orders({.key = "shop/4711"}), "shop/4711 partial 2 0");
  receive("tryton/erp_order", copy + R"("4711","state":"done","modified":"2030-01-01T00:00:00Z")");
  EXPECT_EQ(orders({.open = true}), "");
  EXPECT_EQ(purged_orders(), 2U);
  EXPECT_EQ(purged_orders("erp/1"), 2U);
  EXPECT_EQ(purged_orders("shop/4711"), 1U);
  order("PUMP-1 3 EA VALVE-1 10 EA", "", "shop/4711");
  EXPECT_THAT(orders(), HasSubstr("differing_copies:shop/4711"));
}

TEST_F(Quantities, AnOldCopyIsKnownByItsOperation) {
  order("BOLT 5 EA", "", "shop/1");
  order("BOLT 5 EA", R"("customer_reference":"1")");
  EXPECT_EQ(orders(), "erp/1 unshipped 0 shop/1 unshipped 0");
  put(hub::effects, "erp/x", R"({"type":"order","trace":"1","state":"acknowledged",
      "source":{"in":"orders","key":"shop/1"}})");
  ship("BOLT 5 EA");
  EXPECT_EQ(orders(), "erp/1 shipped 5");
  EXPECT_EQ(shipped(), "5");
}

TEST_F(Quantities, AnOperationOfAnyTypeLinksACopyToTheEarlierOrder) {
  const auto send = [this](const std::string& to, const std::string& key) {
    put(hub::effects, to + "/x",
        R"({"type":"orders","trace":"1","state":"acknowledged","source":{"in":"orders","key":")" +
            key + "\"}}");
  };
  order("BOLT 5 EA", R"("customer_reference":"1")", "shop/1");
  order("BOLT 5 EA", R"("customer_reference":"1")");
  send("shop", "erp/1");
  EXPECT_EQ(orders(), "erp/1 unshipped 0 shop/1 unshipped 0") << "a confirmation links nothing";
  send("erp", "shop/1");
  EXPECT_EQ(orders(), "erp/1 unshipped 0");
}

TEST_F(Quantities, TwoOrdersThatReferToEachOtherCountOnce) {
  const auto send = [this](const std::string& to, const std::string& from, const char* type) {
    put(hub::effects, to + "/x",
        fmt::format(R"({{"type":"{}","trace":"{}","state":"acknowledged",
                         "source":{{"in":"orders","key":"{}"}}}})",
                    type, from.back(), from));
  };
  order("BOLT 5 EA", R"("customer_reference":"7")");
  order("BOLT 5 EA", R"("customer_reference":"1")", "shop/7");
  send("shop", "erp/1", "orders");
  send("erp", "shop/7", "orders");
  EXPECT_EQ(orders(), "shop/7 unshipped 0") << "the later record is the copy";
  send("erp", "shop/7", "order");
  EXPECT_EQ(orders(), "erp/1 unshipped 0") << "unless the operation's type says otherwise";
  send("shop", "erp/1", "order");
  EXPECT_EQ(orders(), "shop/7 unshipped 0") << "equal types say nothing";
}

TEST_F(Quantities, ACopyMayKeepCancelledPartsAndMayBeSplit) {
  const std::string copy = R"("customer_reference":"7","extension":{"copy_of":"shop/7"})";
  const auto bolts = [&](const std::string& header, const std::string& fields) {
    order("",
          copy + header + R"(,"lines":[{"line":"1","item":"BOLT","unit":"EA",)" + fields + "}]");
  };
  order("BOLT 5 EA", "", "shop/7");
  bolts("", R"("quantity":"8","cancelled":"3")");
  EXPECT_EQ(orders(), "erp/1 unshipped 0");
  bolts("", R"("quantity":"8","cancelled":"6")");
  EXPECT_EQ(orders(), "erp/1 unshipped 0 differing_copies:shop/7");
  order("BOLT 3 EA", copy, "erp/2");
  EXPECT_EQ(orders(), "erp/1 unshipped 0 erp/2 unshipped 0");
  bolts(R"(,"status":"closed")", R"("quantity":"5","extension":{"shipped":"2"})");
  EXPECT_EQ(orders({.open = true}), "erp/2 unshipped 0");
  order("BOLT 4 EA", copy, "erp/2");
  EXPECT_EQ(orders({.open = true}), "erp/2 unshipped 0 differing_copies:shop/7");
}

TEST_F(Quantities, TwoWholeCopiesDifferFromTheirOriginal) {
  const std::string copy = R"("customer_reference":"7","extension":{"copy_of":"shop/7"})";
  const auto first = [&](const char* status, const char* more = "") {
    order("", fmt::format(R"({},"status":"{}","lines":[
      {{"line":"1","item":"BOLT","unit":"EA","quantity":"5"{}}}])",
                          copy, status, more));
    return orders({.open = true});
  };
  order("BOLT 5 EA", "", "shop/7");
  order("BOLT 5 EA", copy, "erp/2");
  EXPECT_EQ(first("confirmed"), "erp/1 unshipped 0 erp/2 unshipped 0 differing_copies:shop/7");
  EXPECT_EQ(first("closed", R"(,"extension":{"shipped":"5"})"),
            "erp/2 unshipped 0 differing_copies:shop/7");
  EXPECT_EQ(first("closed", R"(,"extension":{"shipped":"0"})"), "erp/2 unshipped 0");
  EXPECT_EQ(first("closed"), "erp/2 unshipped 0");
  EXPECT_EQ(first("cancelled"), "erp/2 unshipped 0");
  first("confirmed", R"(,"cancelled":"5")");
  EXPECT_THAT(orders(), testing::Not(HasSubstr("differing_copies")));
}

TEST_F(Quantities, OnePartOfASplitOrderDoesNotStandForTheWhole) {
  const std::string copy = R"("customer_reference":"7","extension":{"copy_of":"shop/7"})";
  order("BOLT 5 EA", "", "shop/7");
  order("BOLT 2 EA", copy);
  order("BOLT 3 EA", copy, "erp/2");
  ship("BOLT 2 EA");
  EXPECT_EQ(orders(), "erp/1 shipped 2 erp/2 unshipped 0");
  EXPECT_THAT(orders({.key = "shop/7"}), HasSubstr("differing_copies:shop/7"));
  ship("BOLT 2 EA", R"("order":"7")");
  EXPECT_THAT(orders(), HasSubstr("differing_copies:shop/7")) << "both parts get the shipment";
}

TEST_F(Quantities, TheCopyOfAShipmentDoesNotCount) {
  box("12");
  order("BOLT 48 EA");
  ship("BOLT 2 BX");
  for (const std::string evidence :
       {R"({"copy_of":"S-1"})", R"({"reference":"HUB:shipment/S-1"})"}) {
    ship("BOLT 24 C62", R"("extension":)" + evidence, "erp/7");
    EXPECT_EQ(orders(), "erp/1 partial 24");
    EXPECT_EQ(shipped(), "24");
  }
  ship("BOLT 1 BX");
  EXPECT_EQ(orders(), "erp/1 partial 12 differing_copies:wms/S-1");
  ship("BOLT 2 BX", R"("status":"cancelled")");
  EXPECT_EQ(orders(), "erp/1 unshipped 0 differing_copies:wms/S-1");
}

TEST_F(Quantities, AShipmentThatAClerkEntersAgainCountsOnceOrIsReported) {
  order("BOLT 20 EA", R"("origin":{"system":"erp"})");
  ship("BOLT 10 EA");
  ship("BOLT 10 C62", "", "erp/S-1");
  EXPECT_EQ(orders(), "erp/1 partial 10");
  ship("BOLT 10 EA", R"("shipment":"7")", "erp/S-1");
  EXPECT_EQ(orders(), "erp/1 unknown  unknown_progress:erp/1");
  ship("BOLT 3 EA", R"("shipment":"7")", "erp/S-1");
  EXPECT_EQ(orders(), "erp/1 partial 13");
}

TEST_F(Quantities, AnUntouchedOrderIsNotDerivedAgain) {
  order("BOLT 5 EA", R"("status":"closed")");
  json::Value read_again = cluster.value("orders", "erp/1").value();
  ship("OTHER 5 EA");
  ASSERT_EQ(shipped(), "5");
  put("items", "erp/OTHER", R"({"item":"OTHER","unit":"EA"})");
  fill_if_kept(cluster.state, "orders", "erp/1", read_again);
  put("orders", "erp/1", merged(json::to_text(read_again), R"("extension":{"new":1})"));
  ship("OTHER 5 EA", R"("origin":{"system":"wms","mapping":"new@2"})");
  EXPECT_EQ(shipped(), "5");
  expire_history();
  EXPECT_EQ(shipped(), "5");
  EXPECT_EQ(open_letters(), "");
}

TEST_F(Quantities, TheExamplesKeepTheirEvidence) {
  receive("postgres/wms_shipment",
          R"("shipment":"S","state":"shipped","time":"2020-01-01T09:00:00Z")");
  receive("postgres/wms_shipment",
          R"("shipment":"S","state":"delivered","time":"2020-01-02T09:00:00Z")");
  EXPECT_EQ(cluster.text("shipments", "erp/S", "/status"), "delivered");
  EXPECT_EQ(cluster.text("shipments", "erp/S", "/shipped_at"), "2020-01-01T09:00:00Z");
  receive("postgres/wms_move", R"("move":"M","production_order":"J","reverses":"L")");
  EXPECT_EQ(cluster.text("stock_moves", "erp/M", "/data/production_order"), "J");
  EXPECT_EQ(cluster.text("stock_moves", "erp/M", "/data/extension/reverses"), "L");
  receive("http/shopify_order", R"("current_total_price":"199.00")");
  EXPECT_EQ(cluster.text("orders", "erp/1001", "/total"), "199.00");
  receive("tryton/erp_item", R"("related":{"units":[{"symbol":"lb","quantity":1},
      {"symbol":"kg","quantity":4}]})");
  EXPECT_EQ(cluster.text("items", "erp/PUMP-1", "/conversions/0/quantity"), "4");
  receive("tryton/erp_order", R"("lines":[{"id":1,"type":"line","quantity":-2,
      "product":{"code":"BOLT"},"unit":{"symbol":"u"}}])");
  EXPECT_EQ(orders({.key = "erp/1"}), "erp/1 closed");
  EXPECT_EQ(cluster.text("orders", "erp/1", "/extension/returns/0/quantity"), "2");
}

TEST_F(Quantities, AShopifyOrderKeepsWhatItHasDelivered) {
  const auto mapping = lab_mapping(file_text("config/examples/adapters/http/shopify_order.json"));
  // Maps an order of 3 chairs and a gift card, which Shopify fulfils at once.
  const auto mapped = [&](int current, int fulfillable, int delivered, const char* state) {
    const std::string text = fmt::format(
        R"({{"order_number":1,"fulfillment_status":"{}","line_items":[
          {{"id":7,"sku":"CHAIR","quantity":3,"current_quantity":{},"fulfillable_quantity":{}}},
          {{"id":8,"sku":"CARD","quantity":1,"current_quantity":1,"fulfillable_quantity":0}}],
          "fulfillments":[
          {{"status":"success","line_items":[{{"id":8,"quantity":1,"requires_shipping":false}}]}},
          {{"status":"cancelled","line_items":[{{"id":7,"quantity":3}}]}},
          {{"status":"success","line_items":[{{"id":7,"quantity":{}}}]}}]}})",
        state, current, fulfillable, delivered);
    const json::Value order = mapping->apply(json::parse(text).value(), {"shop", "1", "", ""})
                                  .value()
                                  .records.at(0)
                                  .value;
    std::string shown = text_of(order, "status");
    for (const json::Value& line : items_at(order, "lines"))
      shown += " " + text_of(line, "quantity");
    return shown;
  };
  EXPECT_EQ(mapped(3, 3, 0, "partial"), "confirmed 3 1");
  EXPECT_EQ(mapped(3, 0, 0, "partial"), "confirmed 3 1") << "the chairs are on hold";
  EXPECT_EQ(mapped(2, 2, 0, "partial"), "confirmed 2 1") << "one was cancelled";
  EXPECT_EQ(mapped(0, 0, 0, "fulfilled"), "confirmed 1") << "all were cancelled";
  EXPECT_EQ(mapped(2, 2, 1, "partial"), "partial 3 1") << "one was returned";
  EXPECT_EQ(mapped(1, 0, 1, "fulfilled"), "partial 1 1") << "an export must pass on this cut";
  EXPECT_EQ(mapped(0, 0, 3, "fulfilled"), "closed 3 1") << "all were returned";
}

TEST_F(Quantities, SapPurchaseOrdersAndCreditBlocksDoNotShip) {
  const auto mapping = lab_mapping(file_text("config/examples/adapters/sap/sap_order.json"));
  const auto status_of = [&](const std::string& fields) {
    const std::string idoc = merged(R"({"E1EDK01":{"BELNR":"1"}})", fields);
    const auto mapped =
        mapping->apply(json::parse(R"({"IDOC":)" + idoc + "}").value(), {"erp", "1", "", ""});
    return mapped ? text_of(mapped->records.at(0).value, "status") : mapped.error().message;
  };
  EXPECT_EQ(status_of(""), "confirmed");
  EXPECT_EQ(status_of(R"("E1EDK01":{"Z1EDK01":{"CMGST":"B"}})"), "draft");
  for (const char* sign : {R"("E1EDK01":{"BSART":"NB"})", R"("EDI_DC40":{"RCVPRT":"LI"})",
                           R"("EDI_DC40":{"MESTYP":"ORDERS","DIRECT":"1"})"})
    EXPECT_THAT(status_of(sign), HasSubstr("purchase order"));
}

TEST_F(Quantities, AReconciliationConvertsBalances) {
  ReconcileDefinition what;
  what.collection = "stock_moves", what.balances = true, what.where = {{"location", "A"}};
  what.mapping = std::make_shared<PlainMapping>("stock_moves");
  const auto differences = [&](const std::string& level) {
    Counterpart there;
    there.put("1", "BOLT", merged(R"({"item":"BOLT","location":"A"})", level));
    cluster.advance(Millis{60'000});
    const PassResult pass_result = ReconcilePass{definition, what, there, cluster}.run().value();
    std::string all;
    for (const auto& [key, one] : pass_result.differences)
      all += key + "=" + one.fields.at(0).here.text();
    return all;
  };
  move(10, "BX");
  move(-30, "EA");
  EXPECT_THAT(differences(R"("quantity":90,"unit":"C62")"), HasSubstr("BOLT/A/BX"));
  for (const char* size : {"12", "10"}) {
    box(size);
    EXPECT_EQ(differences(R"("quantity":90,"unit":"C62")"), "");
    EXPECT_EQ(differences(R"("quantity":90)"), "");
    EXPECT_EQ(differences(R"("quantity":89,"unit":"C62")"), "BOLT/A/C62=90");
  }
}

TEST_F(Quantities, ARoundedFractionAgreesWithAnotherSystemsFactor) {
  put("items", "sap/BOLT", R"({"item":"BOLT","unit":"BX",
      "conversions":[{"unit":"C62","quantity":"0.083333333333333333"}]})");
  box("12", "wms/BOLT");
  order("BOLT 2 BX");
  ship("BOLT 24 C62");
  EXPECT_THAT(shipped(), testing::MatchesRegex("2(\\.0+)?"));
}

struct Corrections : Quantities {
  void post(const std::string& id, const std::string& fields) {
    cluster.advance(Millis{2'000});
    const auto entry = json::parse(R"({"item":"BOLT",)" + fields + "}").value();
    const auto outcome = cluster.run(record::single(record::post_action("stock_moves", id, entry)));
    ASSERT_FALSE(outcome.refused) << outcome.detail;
  }
  void reverse(const std::string& id, const std::string& data = "") {
    post(id + "-back", R"("lot":"-","unit":"EA","quantity":5,"from":{"location":"A"},)"
                       R"("to":{"location":"SUPPLIER"},"reverses":")" +
                           id + R"(","data":{)" + data + "}");
  }
  std::string november() { return stock({.at = "2020-11", .zone = "UTC"}); }
};

TEST_F(Corrections, AReversalEndsTheDoubtAboutAnEntry) {
  move(70, "EA", R"("reason":"opening","time":"2020-11-01T08:00:00Z")");
  move(5, "EA", R"("time":"2020-11-31T08:00:00Z")");
  EXPECT_EQ(november(), "70 EA unreadable_times:wms/2");
  EXPECT_EQ(stock({.filters = {{"item", "NUT"}}, .at = "2020-11", .zone = "UTC"}), "");
  reverse("wms/2");
  move(5, "EA", R"("reason":"opening")");
  EXPECT_EQ(november(), "70 EA undated_entries:wms/4");
  reverse("wms/4", R"("time":"2020-11-01T08:00:00Z")");
  move(5, "EA", R"("time":"2020-10-30T08:00:00Z")");
  EXPECT_EQ(november(), "75 EA before_opening:wms/6");
  reverse("wms/6");
  EXPECT_EQ(november(), "70 EA");
  move(1, "EA", R"("time":"2020-11-01T00:00:00Z")");
  move(1, "EA", R"("time":"2020-10-30T08:00:00Z","origin":{"system":"wms","id":"9"})");
  EXPECT_EQ(november(), "72 EA");
}

TEST_F(Corrections, BoxesKeepTheirSizeUnderANewLotNumber) {
  const std::string boxes = R"("unit":"BX","quantity":4,"location":"A","data":{},)";
  box("25");
  move(4, "BX");
  box("20");
  post("b", boxes + R"("from":{"lot":"-"},"to":{"lot":"L"})");
  post("a", boxes + R"("from":{"lot":"L"},"to":{"lot":"M"})");
  EXPECT_EQ(stock({.in_base_units = true}), "100 C62");
  post("c", boxes + R"("from":{"lot":"M"},"to":{"lot":"L"})");
  EXPECT_EQ(stock({.in_base_units = true}), "100 C62");
  move(4, "BX");
  EXPECT_THAT(stock({.in_base_units = true}), HasSubstr("changed_factors"));
}

TEST_F(Corrections, TwoSizesOfOneUnitAreNoFactor) {
  move(2, "BX");
  box(R"(25"},{"unit":"BX","quantity":"50)");
  EXPECT_EQ(stock({.in_base_units = true}), "2 BX unconverted_units:BOLT");
  box(R"(50"},{"unit":"BX","quantity":"50.0)");
  EXPECT_EQ(stock({.in_base_units = true}), "100 C62");
}

}  // namespace
}  // namespace mainstay::integration
