#include "runtime/integration/hub/outbound/lane.hpp"
#include "runtime/integration/hub/purge/shrink.hpp"
#include "tests/unit/integration/hub/outbound/export_lab.hpp"

namespace mainstay::integration {
namespace {

using InstructionExportTest = ExportLab;

TEST_F(InstructionExportTest, AShipmentWaitsForItsOrderAndItsFactor) {
  start_example("erp", "business-central/business-central.toml");
  ship({boxes, bolts});
  EXPECT_THAT(letters(), ElementsAre(AllOf(HasSubstr("wms/S"), HasSubstr("'A' is unknown"))));
  put_order("erp", "A");
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("BX")));
  EXPECT_THAT(sent(), IsEmpty());
  put_box();
  EXPECT_THAT(sent(),
              ElementsAre(HasSubstr(R"("line":20,"quantity":0})"),
                          HasSubstr(R"("line":10,"quantity":27})"), testing::_, testing::_));
  EXPECT_THAT(letters(), IsEmpty());
}

TEST_F(InstructionExportTest, APostingIsNeitherExtendedNorReversed) {
  start_example("erp", "business-central/business-central.toml");
  put_order("erp", "A");
  ship({bolts});
  EXPECT_THAT(sent(), SizeIs(4));
  ship({bolts, line("GLUE", "1", "KGM")});
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("new lines")));
  ship({bolts});
  EXPECT_THAT(letters(), IsEmpty());
  patch("shipments", "wms/S", R"({"status":"cancelled","lines":null})");
  replay();
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("cannot withdraw")));
  EXPECT_THAT(sent(), IsEmpty());
}

TEST_F(InstructionExportTest, OnlyQuantitiesThatLeftArePosted) {
  start_example("erp", "odoo/odoo.toml");
  put_order("erp", "A");
  ship({line("BOLT", "0", "C62")});
  EXPECT_THAT(letters(), IsEmpty());
  ship({R"({"line":"1","item":"BOLT","unit":"C62"})"});
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("no field 'shipped'")));
  ship({line("PUMP", "1", "C62", R"(,"order_line":"20")"), bolts});
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("PUMP")));
  patch("shipments", "wms/S", R"({"status":"requested"})");
  EXPECT_THAT(letters(), IsEmpty());
  EXPECT_THAT(sent(), IsEmpty());
}

TEST_F(InstructionExportTest, TrytonGetsKnownUnitsAndNotItsOwnShipments) {
  start_example("erp", "tryton/erp.toml");
  put_box();
  put_order("erp", "A");
  ship({boxes}, "shipped", R"(,"origin":{"system":"erp"})");
  EXPECT_THAT(sent(), IsEmpty());
  ship({boxes, line("GLUE", "0", "KGM")});
  EXPECT_THAT(sent(),
              ElementsAre(R"(shipment/S {"order":"A","lines":[{"item":"BOLT",)"
                          R"("quantity":"24","unit":"u","order":"A","order_line":"10"}]})"));
}

TEST_F(InstructionExportTest, AShopsLaterChangesAreReported) {
  start_example("erp", "tryton/erp.toml");
  put_order("shop", "7", R"("status":"confirmed","customer":"C")");
  patch("orders", "shop/7", R"({"customer":"D"})");
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("already used")));
  patch("orders", "shop/7", R"({"status":"cancelled"})");
  EXPECT_THAT(letters(), testing::Contains(HasSubstr("cannot withdraw")));
  EXPECT_THAT(sent(), ElementsAre(StartsWith("order/shop/7 ")));
}

TEST_F(InstructionExportTest, TheShopHearsItsOwnNumberOnce) {
  start_example("shop", "file/shop.toml");
  // This unrelated shop order has the same number as the ERP's order below.
  put_order("shop", "A");
  put_order("shop", "7");
  put_order("erp", "A",
            R"("status":"confirmed","customer_reference":"7","extension":{"copy_of":"shop/7"})");
  EXPECT_THAT(sent(), IsEmpty());
  ship({line("GLUE", "2500", "GRM")}, "delivered");
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("several orders")));
  patch("shipments", "wms/S", R"({"customer_reference":"7"})");
  put("shipments", "erp/1",
      R"({"shipment":"1","order":"A","customer_reference":"7","status":"shipped",
    "extension":{"copy_of":"S"},"lines":[)" +
          bolts + "]}");
  EXPECT_THAT(sent(), ElementsAre(AllOf(HasSubstr(R"("number":"7")"), HasSubstr(R"("qty":"2.5)"))));
  EXPECT_THAT(letters(), IsEmpty());
}

TEST_F(InstructionExportTest, ACustomerSeesOnlyItsShareOfATruck) {
  start_example("partner", "edi/partner.toml");
  put_order("erp", "A", R"("status":"confirmed","customer":"RIVAL")");
  put_order("erp", "B", R"("status":"confirmed","customer":"PARTNER","customer_reference":"PO-9")");
  ship({bolts, line("GLUE", "1", "KGM", R"(,"order":"B")")}, "shipped",
       R"(,"customer_reference":"RIVAL-1","ship_to":"RIVAL")");
  const auto is_own =
      AllOf(HasSubstr("GLUE"), HasSubstr("PO-9"), Not(HasSubstr("BOLT")), Not(HasSubstr("RIVAL")));
  EXPECT_THAT(sent(), ElementsAre(is_own, is_own));
}

TEST_F(InstructionExportTest, AReassignedOrderIsWithdrawnWithItsOldContent) {
  start_example("supplier", "edi/supplier.toml");
  put_order("erp", "N", R"("status":"confirmed")", "purchase_orders");
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("it names no supplier")));
  patch("purchase_orders", "erp/N", R"({"supplier":"RIVAL"})");
  EXPECT_THAT(letters(), IsEmpty());
  put_order("erp", "O", R"("status":"confirmed","supplier":"RIVAL")", "purchase_orders");
  put_order("erp", "P", R"("status":"confirmed","supplier":"SUPPLIER")", "purchase_orders");
  EXPECT_THAT(sent(), ElementsAre(StartsWith(R"(order/P/1 {"header":{"purpose":"00")")));
  patch("purchase_orders", "erp/P", R"({"supplier":"RIVAL","currency":"CHF"})");
  patch("purchase_orders", "erp/P", R"({"currency":"USD"})");
  remove("purchase_orders", "erp/O");
  EXPECT_THAT(sent(), ElementsAre(AllOf(HasSubstr(R"("purpose":"01")"), Not(HasSubstr("CHF")))));
}

TEST_F(InstructionExportTest, TheWarehouseGetsOnlyWhatItMayShip) {
  start_example("wms", "postgres/wms.toml");
  put_order("shop", "7");
  for (const char* status : {"draft", "cancelled", "closed", "partial"})
    put_order("erp", status, fmt::format(R"("status":"{}")", status));
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("erp/partial was not sent")));
  put_order("erp", "A");
  remove("orders", "erp/A");
  EXPECT_THAT(sent(), ElementsAre(StartsWith("order/A/1"), HasSubstr(R"("change":"cancel")")));
}

TEST_F(InstructionExportTest, AnIncompleteDeliveryIsNotPosted) {
  put_order("erp", "A", R"("status":"confirmed","customer":"C")");
  put("shipments", "erp/S", R"({"shipment":"S","status":"requested","lines":[
    {"line":"01","item":"BOLT","unit":"C62"},{"line":"2","item":"GLUE","unit":"KGM"}]})");
  ship({line("BOLT", "3", "C62", R"(,"location":"L")")});
  start_example("erp", "s4hana/s4hana.toml");
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("does not report line '2'")));
  start_example("kingdee", "kingdee/kingdee.toml");
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("FEntity_Link")));
  EXPECT_EQ(cluster.count(hub::effects), 0U);
}

TEST_F(InstructionExportTest, AShippingOrderIsNewOnlyIfTheWarehouseLacksIt) {
  start_example("depot", "edi/warehouse.toml");
  put("shipments", "erp/R", R"({"shipment":"R","order":"A","status":"cancelled","lines":[
    {"line":"1","item":"BOLT","unit":"C62","requested":"5"}]})");
  ship({bolts});
  for (const char* change :
       {R"({"status":"requested"})", R"({"ship_to":"7"})", R"({"status":"picked"})",
        R"({"status":"cancelled"})", R"({"status":"requested"})", R"({"carrier":"X"})"})
    patch("shipments", "erp/R", change);
  const auto has = [](const std::string& code) { return HasSubstr(R"("status":")" + code); };
  EXPECT_THAT(sent(), ElementsAre(has("N"), has("R"), has("F"), has("N")));
  patch("shipments", "erp/R", R"({"extension":{"copy_of":"S"}})");
  EXPECT_THAT(sent(), IsEmpty());
  EXPECT_THAT(letters(), IsEmpty());
}

TEST_F(InstructionExportTest, APlainOrderCanBeAShippingOrder) {
  start_own("orders", example_file("edi/warehouse_order_release.json"),
            "input='instruction'\n[units]\nEA='C62'\nKG='KGM'");
  put_order("erp", "A");
  patch("orders", "erp/A", R"({"ship_to":"7"})");
  patch("orders", "erp/A", R"({"status":"cancelled"})");
  const auto has = [](const std::string& code) { return HasSubstr(R"("status":")" + code); };
  EXPECT_THAT(sent(), ElementsAre(AllOf(has("N"), HasSubstr(R"("quantity":"27","unit":"EA")")),
                                  has("R"), has("F")));
}

TEST_F(InstructionExportTest, AStuckAmendmentDoesNotSwallowTheCancellation) {
  start_example("supplier", "edi/supplier.toml");
  std::string number;
  for (const char* end : {R"({"status":"cancelled"})", R"({"supplier":"RIVAL"})"}) {
    put_order("erp", number += "P", R"("status":"confirmed","supplier":"SUPPLIER")",
              "purchase_orders");
    patch("purchase_orders", "erp/" + number,
          R"({"lines":[{"line":"1","item":"A","quantity":"1","unit":"MTQ"}]})");
    EXPECT_THAT(sent(), SizeIs(1));
    patch("purchase_orders", "erp/" + number, end);
    EXPECT_THAT(sent(), ElementsAre(HasSubstr(R"("purpose":"01")")));
    EXPECT_THAT(letters(), IsEmpty());
  }
}

TEST_F(InstructionExportTest, ACancellationThatNoVersionCanExpressIsReported) {
  start_example("supplier", "edi/supplier.toml");
  put_order("erp", "P", R"("status":"confirmed","supplier":"SUPPLIER")", "purchase_orders");
  start_own("purchase_orders", example_file("edi/supplier_order.json"),
            "input='instruction'\n[units]", "supplier");
  patch("purchase_orders", "erp/P", R"({"status":"cancelled"})");
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("cannot withdraw")));
}

TEST_F(InstructionExportTest, AnotherFirstOrderPostsNothingTwice) {
  start_example("erp", "http/odata.toml");
  put_order("erp", "A");
  put_order("erp", "B");
  ship({line("BOLT", "1", "C62", R"(,"order":"A")"), line("BOLT", "2", "C62", R"(,"order":"B")")});
  EXPECT_THAT(sent(), SizeIs(2));
  patch("shipments", "wms/S", R"({"order":"B"})");
  replay();
  patch("shipments", "wms/S", R"({"status":"delivered"})");
  EXPECT_THAT(sent(), IsEmpty());
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("another first order")));
}

TEST_F(InstructionExportTest, OnlyADeletionThatTheExportHasMissedIsADeadLetter) {
  start_own("orders", "");
  for (const char* number : {"A", "B", "C"}) put_order("erp", number);
  patch("orders", "erp/C", R"({"status":"closed"})");
  for (const char* key : {"erp/B", "erp/C"}) remove("orders", key);
  exporter.reset();
  remove("orders", "erp/A");
  expire_history();
  start_own("orders", "");
  EXPECT_THAT(letters(true), ElementsAre(HasSubstr("erp%2FA@deleted")));
  replay();
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("cannot withdraw")));
}

TEST_F(InstructionExportTest, AMappingThatCopiesTheOrdersDoesNotGetTheirOtherLines) {
  start_own("shipments", R"({"mapping":"m","version":1,"effects":[
    {"type":"t","key":"/shipment","document":"/orders"}]})",
            "input='instruction'");
  put_order("erp", "A");
  ship({bolts});
  EXPECT_THAT(sent(), ElementsAre(Not(HasSubstr("other_lines"))));
}

TEST_F(InstructionExportTest, ARewriteSendsWhatAWrongFilterHasSkipped) {
  start_own("orders", "", "where={'/party'='X'}");
  put_order("erp", "A", R"("status":"confirmed","customer":"C")");
  cluster.advance(definition.heartbeat);  // The heartbeat saves the position.
  settle();
  start_own("orders", "", "where={'/party'='C'}");
  EXPECT_THAT(sent(), IsEmpty());
  patch("orders", "erp/A", "{}");
  EXPECT_THAT(sent(), SizeIs(1));
}

TEST_F(InstructionExportTest, SwitchingSendsOnlyRealChanges) {
  start_own("shipments", old_shop);
  put_order("shop", "A");
  ship({bolts});
  EXPECT_THAT(sent(), SizeIs(1));
  start_example("shop", "file/shop.toml");
  ship({bolts}, "delivered");
  EXPECT_THAT(sent(), IsEmpty());
  ship({bolts, bolts}, "delivered");
  EXPECT_THAT(sent(), ElementsAre(StartsWith("shipment/S/2")));
  EXPECT_THAT(letters(), IsEmpty());
}

TEST_F(InstructionExportTest, SwitchingLeavesAnOldUnsentShipmentToTheOperator) {
  start_own("shipments", old_shop);
  put_order("shop", "A");
  ship({bolts}, "delivered");
  start_example("shop", "file/shop.toml");
  ship({bolts}, "delivered", R"(,"carrier":"X")");
  EXPECT_THAT(sent(), IsEmpty());
  replay();
  EXPECT_THAT(sent(), SizeIs(1));
  EXPECT_THAT(letters(), IsEmpty());
}

TEST_F(InstructionExportTest, TheFormatWithoutAMappingIsFrozen) {
  start_own("orders", "", "[units]\npcs='EA'\nea='EA'\nbox='BX'");
  const auto expect_sent = [this](const std::string& number, const std::string& document) {
    const std::string key = "orders/erp/A/" + number;
    ASSERT_THAT(sent(), ElementsAre(key + " " + document));
    const auto row = cluster.value(hub::effects, effect_key("shop", key)).value();
    EXPECT_EQ(text_of(row, "type"), "orders");
    EXPECT_EQ(remade_document(cluster.state, definition, shrunk_row(cluster.state, row, false)),
              json::parse(document).value());
  };
  put_box();
  put("orders", "erp/A", R"({"order":"A","status":"confirmed","customer":"C","lines":[
    {"line":"1","item":"BOLT","quantity":"3","cancelled":"1","unit":"BX"}]})");
  const std::string lines = R"([{"line":"1","item":"BOLT","quantity":"2","cancelled":"1",)"
                            R"("unit":"box","base_unit":"pcs","base_quantity":"24"}])";
  const auto document = [](const char* customer, const std::string& list, const char* action,
                           int number) {
    return fmt::format(R"({{"order":"A","customer":"{0}","lines":{1},"party":"{0}",)"
                       R"("order_lines":{1},"action":"{2}","revision":{3}}})",
                       customer, list, action, number);
  };
  expect_sent("1", document("C", lines, "new", 1));
  ship({bolts});
  patch("orders", "erp/A", R"({"status":"partial"})");
  patch("orders", "erp/A", R"({"customer":"D"})");
  expect_sent("2", document("D", lines, "change", 2));
  remove("orders", "erp/A");
  expect_sent("3", document("D", "[]", "withdraw", 3));
  put_order("erp", "B");
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("no symbol for KGM")));
}

TEST_F(InstructionExportTest, AMappingThatIgnoresTheUnitIsStillHeld) {
  start_own("shipments", old_shop, "input='instruction'");
  put_box();
  put_order("shop", "A");
  ship({boxes});
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("ignores the unit BX")));
  EXPECT_THAT(sent(), IsEmpty());
}

TEST_F(InstructionExportTest, WrongDefinitionsAreRejected) {
  for (const char* more : {"input='record'", "input='x'", "where={party='A'}", "[units]\nkg=1",
                           "[[export]]\ncollection='orders'"})
    EXPECT_THROW(start_own("orders", "", more), std::runtime_error) << more;
  EXPECT_THROW(start_own("orders", example_file("postgres/wms_order.json")), std::runtime_error);
  EXPECT_THROW(
      start_own("shipments", example_file("edi/warehouse_release.json"), "input='instruction'"),
      std::runtime_error);
}

TEST_F(InstructionExportTest, AnOrderThatHasShippedIsNotNewToAnotherWarehouse) {
  start_own("orders", "", "where={'/ship_from'='SOUTH'}");
  put_order("shop", "A");
  ship({bolts});
  patch("orders", "shop/A", R"({"ship_from":"SOUTH"})");
  EXPECT_THAT(sent(), IsEmpty());
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("shop/A was not sent")));
}

TEST_F(InstructionExportTest, AnOrderOfAnEarlierFilterIsWithdrawnOnce) {
  start_own("orders", "");
  put_order("erp", "A");
  EXPECT_THAT(sent(), SizeIs(1));
  start_own("orders", "", "where={'/ship_from'='SOUTH'}");
  ship({bolts});
  EXPECT_THAT(sent(), IsEmpty());
  patch("orders", "erp/A", R"({"status":"cancelled"})");
  remove("orders", "erp/A");
  EXPECT_THAT(sent(), ElementsAre(HasSubstr("withdraw")));
}

std::string bare_order_mapping(const std::string& name, int version, const std::string& field) {
  return fmt::format(R"({{"mapping":"{}","version":{},"input":"instruction","effects":[{{
    "type":"order","key":"/order","revisions":true,"document":{{"value":"{}"}}}}]}})",
                     name, version, field);
}

TEST_F(InstructionExportTest, AnExportDoesNotWithdrawTheOrderOfAnother) {
  start("shop", R"(kind='file'
    export=[{collection='orders',input='instruction',mapping='a',where={'/customer'='A'}},
            {collection='orders',input='instruction',mapping='a',where={'/customer'='C'}},
            {collection='orders',input='instruction',mapping='b',where={'/customer'='B'}}])",
        [](const std::string& name) { return bare_order_mapping(name, 1, "/action"); });
  put_order("erp", "A", R"("status":"confirmed","customer":"A")");
  patch("orders", "erp/A", R"({"currency":"EUR"})");
  EXPECT_THAT(sent(), ElementsAre(HasSubstr("new")));
  EXPECT_THAT(letters(), IsEmpty());
}

TEST_F(InstructionExportTest, AnOrderThatLeavesTheFilterIsReportedOnce) {
  start_own("orders", bare_order_mapping("m", 1, "/order"),
            "input='instruction'\nwhere={'/customer'='A'}");
  put_order("erp", "A", R"("status":"confirmed","customer":"A")");
  patch("orders", "erp/A", R"({"customer":"B"})");
  cluster.run(record::single(record::remove_action(hub::letters, letters(true).at(0))));
  patch("orders", "erp/A", R"({"currency":"EUR"})");
  EXPECT_THAT(letters(), IsEmpty());
}

TEST_F(InstructionExportTest, ACancellationIsReportedAfterANewFilterAndMapping) {
  start_own("orders", bare_order_mapping("m", 1, "/order"), "input='instruction'");
  put_order("erp", "A");
  start_own("orders", bare_order_mapping("m", 2, "/action"),
            "input='instruction'\nwhere={'/customer'='B'}");
  patch("orders", "erp/A", R"({"status":"cancelled"})");
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("cannot withdraw")));
}

TEST_F(InstructionExportTest, ADeletedLineHasNoFreeGoods) {
  start_own("orders", example_file("postgres/wms_order.json"), "input='instruction'");
  put("orders", "erp/A", R"({"order":"A","status":"confirmed","lines":[
    {"line":"1","item":"A","quantity":"1","unit":"C62","extension":{"free":"KEPT"}},
    {"line":"2","item":"B","quantity":"0","unit":"C62","status":"cancelled",
     "extension":{"free":"GONE"}}]})");
  EXPECT_THAT(sent(), ElementsAre(AllOf(HasSubstr("KEPT"), Not(HasSubstr("GONE")))));
}

TEST_F(InstructionExportTest, AnotherOrderWithTheSameNumberIsNoRevision) {
  start_own("orders", example_file("postgres/wms_order.json"), "input='instruction'");
  put_order("shop", "A", R"("status":"confirmed","ship_to":"STORE")");
  put_order("kiosk", "A");
  EXPECT_THAT(sent(), ElementsAre(AllOf(HasSubstr("STORE"), HasSubstr("shop/A"))));
  EXPECT_THAT(letters(), ElementsAre(AllOf(HasSubstr("kiosk/A"), HasSubstr("shop/A"))));
  patch("orders", "shop/A", R"({"status":"cancelled"})");
  EXPECT_THAT(sent(), ElementsAre(HasSubstr("cancel")));
  EXPECT_THAT(letters(), SizeIs(1));
  patch("orders", "kiosk/A", R"({"order":"K-A"})");
  EXPECT_THAT(sent(), ElementsAre(StartsWith("order/K-A/1")));
  EXPECT_THAT(letters(), IsEmpty());
}

TEST_F(InstructionExportTest, ARefusedChangeDoesNotRejectTheOrder) {
  start_example("partner", "edi/partner.toml");
  put_order("partner", "A", R"("status":"confirmed","customer":"PARTNER")");
  put("order_responses", "R",
      R"({"order":"A","revision":2,"answer":"refused","time":"2024-02-02T09:00:00Z"})");
  EXPECT_THAT(sent(), IsEmpty());
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("may still ship")));
  patch("order_responses", "R", R"({"revision":null})");
  EXPECT_THAT(sent(), ElementsAre(AllOf(HasSubstr("RJ"), HasSubstr("20240101"))));
}

TEST_F(InstructionExportTest, AShipNoticeFollowsThePartnersOrder) {
  start_example("partner", "edi/partner-sftp.toml");
  put_order("partner", "A", R"("status":"confirmed","customer":"BRANCH","ship_to":"STORE")");
  ship({bolts});
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("came from this partner")));
  patch("orders", "partner/A", R"({"customer":"5412345000013"})");
  replay();
  EXPECT_THAT(sent(), ElementsAre(AllOf(HasSubstr("STORE"), HasSubstr(R"("line":"10")"))));
}

TEST_F(InstructionExportTest, AnItemThatWasNotOrderedFillsNoLineAndHoldsNothingBack) {
  start_example("shop", "file/shop.toml");
  put_box();
  put("items", "erp/NUT", R"({"item":"NUT","unit":"C62"})");
  put_order("shop", "A");
  ship({line("NUT", "2", "C62", R"(,"order_line":"10")")});
  EXPECT_THAT(sent(), ElementsAre(HasSubstr(R"("lines":[],"extra":[{"sku":"NUT")")));
}

struct JobExportTest : ExportLab {
  JobExportTest() {
    put("production_orders", "erp/M",
        R"({"order":"M","item":"A","quantity":"9","unit":"C62","status":"dispatched","location":"L1"})");
  }
  void change(const std::string& fields) { patch("production_orders", "erp/M", fields); }
  void report(const std::string& id, const std::string& more = "") {
    put("production_reports", id,
        R"({"report":"R","order":"M","good":"3","unit":"C62")" + more + "}");
  }
  const std::string finished = R"(,"state":"finished")";
};

TEST_F(JobExportTest, TheLineThatHasAJobGetsItsAbort) {
  start_example("mes", "mqtt/mes.toml");
  sent();
  change(R"({"location":"L2"})");
  EXPECT_THAT(sent(), ElementsAre(HasSubstr(R"("abort","line":"L1")"),
                                  HasSubstr(R"("start","line":"L2")")));
  change(R"({"location":"L3","status":"planned"})");
  EXPECT_THAT(sent(), ElementsAre(HasSubstr(R"("abort","line":"L2")")));
  EXPECT_THAT(notices(), IsEmpty());
}

TEST_F(JobExportTest, AStartedJobMovesOnlyAfterAReplay) {
  start_example("mes", "mqtt/mes.toml");
  report("1");
  sent();
  change(R"({"location":"L2"})");
  report("2");
  change(R"({"quantity":"12"})");
  EXPECT_THAT(sent(), IsEmpty());
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("was not moved")));
  replay();
  EXPECT_THAT(sent(),
              ElementsAre(HasSubstr(R"("abort","line":"L1")"), HasSubstr(R"("line":"L2")")));
  change(R"({"location":"L3"})");
  change(R"({"status":"aborted"})");
  EXPECT_THAT(sent(), ElementsAre(HasSubstr(R"("abort","line":"L2")")));
  EXPECT_THAT(letters(), IsEmpty());
}

TEST_F(JobExportTest, AJobThatTheMappingCannotWithdrawMovesOnlyAfterAReplay) {
  for (const std::string input : {"record", "instruction"}) {
    change(R"({"location":"L1"})");
    cluster.advance(Millis{1'000});
    start(input,
          fmt::format(R"(kind='mqtt'
      settings={{dispatch=[{{type='job',topic='jobs/{{/line}}'}}]}}
      export=[{{collection='production_orders',mapping='m',input='{}',since='{}'}}])",
                      input, time_text(cluster.wall())),
          [](const std::string&) {
            return R"({"mapping":"m","version":1,"effects":[{"type":"job","key":"/order",
              "revisions":true,"document":{"line":"/location"}}]})";
          });
    change("{}");
    change(R"({"location":"L2"})");
    EXPECT_THAT(sent(), ElementsAre(HasSubstr("L1")));
    replay();
    EXPECT_THAT(sent(), ElementsAre(HasSubstr("L2")));
  }
}

TEST_F(JobExportTest, AnOperatorDecidesWhetherAJobLeavesALineThatIsDown) {
  start_example("mes", "mqtt/mes.toml");
  definition.effects.lanes = 1;
  definition.effects.settle = Millis{2'000};
  Texts accepted;
  counterpart.answer = [&accepted](const Effect& effect) {
    if (text_of(effect.document, "line") == "L1")
      return EffectResult::failed(Verdict::unknown, "no response");
    accepted.push_back(effect.key);
    return EffectResult::done();
  };
  LabAdapter adapter{counterpart, executioner};
  Lane lane{definition, epoch, 0, adapter, cluster, random};
  const auto deliver = [&] {
    for (int i = 0; i < 300; ++i, cluster.advance(Millis{1'000})) ASSERT_TRUE(lane.step());
  };
  deliver();
  EXPECT_THAT(letters(), IsEmpty()) << "a job that stays on its line waits";
  change(R"({"location":"L2"})");
  for (const std::string id : {"out/job%2FM%2F1", "out/job%2FM%2F1%2Fwithdrawal"}) {
    deliver();
    replay();
    deliver();
    ASSERT_THAT(letters(true), ElementsAre("mes/" + id));
    EXPECT_THAT(accepted, IsEmpty());
    cluster.run(
        discard_letter(cluster.state, {"mes", id}, "ann", time_text(cluster.wall())).value());
  }
  deliver();
  EXPECT_THAT(accepted, ElementsAre("job/M/2"));
  EXPECT_THAT(letters(), IsEmpty());
}

TEST_F(JobExportTest, ProgressIsNotIgnored) {
  start_example("mes", "mqtt/mes.toml");
  report("1");
  start_example("hall", "mqtt/mes.toml");
  EXPECT_THAT(sent(), IsEmpty());
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("had begun")));
  start_example("mes", "mqtt/mes.toml");
  report("2", finished);
  change(R"({"quantity":"20"})");
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("higher quantity")));
  report("2");
  EXPECT_THAT(sent(), testing::Contains(HasSubstr(R"("quantity":"20")")));
  EXPECT_THAT(letters(), IsEmpty());
}

TEST_F(JobExportTest, AConfirmationIncludesTheFinalReport) {
  start_own("production_orders", example_file("tryton/erp_produced.json"), "input='instruction'");
  report("1");
  report("2", finished);
  change(R"({"status":"closed"})");
  EXPECT_THAT(sent(), ElementsAre(HasSubstr(R"("3")"), HasSubstr(R"("6","final":true)")));
  EXPECT_THAT(letters(), IsEmpty());
}

TEST_F(JobExportTest, OutputOfAWithdrawnOrderWaitsAndItsRemovalIsReported) {
  start_example("erp", "tryton/erp.toml");
  change(R"({"status":"planned"})");
  report("1");
  EXPECT_THAT(sent(), IsEmpty());
  replay();
  EXPECT_THAT(sent(), SizeIs(1));
  remove("production_reports", "1");
  change(R"({"status":"running"})");
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("corrected to 0")));
}

TEST_F(JobExportTest, ReportsThatFitNoStepAreNamed) {
  start_example("erp", "tryton/erp.toml");
  report("1", R"(,"segment":"10","machine":"p/e/saw","cumulative":true)");
  EXPECT_THAT(letters(), IsEmpty());
  report("2", R"(,"segment":"20","machine":"saw")" + finished);
  EXPECT_THAT(letters(), ElementsAre(AllOf(HasSubstr("second machine or step"),
                                           HasSubstr("does not finish"))));
  report("2", R"(,"segment":"10","machine":"saw")");
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("counted too")));
  remove("production_reports", "2");
  change(R"({"segments":[{"segment":"1"},{"segment":"2"}]})");
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("count as finished")));
}

TEST_F(JobExportTest, AJobThatSkipsFinishedOrdersIsNoConfirmation) {
  const char* mapping = R"({"mapping":"m","version":1,
      "when":{"not":{"value":"/finished","equals":true}},
      "effects":[{"type":"job","key":"/order","revisions":true,"document":{"make":"/quantity"}}]})";
  start_own("production_orders", mapping, "input='instruction'");
  report("1");
  EXPECT_THAT(letters(), IsEmpty());
  change(R"({"status":"aborted"})");
  EXPECT_THAT(letters(), SizeIs(1));
}

}  // namespace
}  // namespace mainstay::integration
