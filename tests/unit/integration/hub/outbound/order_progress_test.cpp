// Tests orders whose goods are moved outside the hub, and the goods receipts of purchase orders.
#include "tests/unit/integration/hub/outbound/export_lab.hpp"

namespace mainstay::integration {
namespace {

struct OrderProgressTest : ExportLab {
  OrderProgressTest() { start_example("wms", "postgres/wms.toml"); }

  void order(const char* collection, const char* status, const char* more = "") {
    put(collection, "erp/A",
        fmt::format(R"({{"order":"A","origin":{{"system":"erp"}},
      "status":"{}","lines":[{{"line":"1","item":"BOLT","quantity":"3","unit":"C62"{}}}]}})",
                    status, more));
  }
  void discard() {
    patch(hub::letters, letters(true).at(0), R"({"state":"discarded","open":null})");
  }
  void receive(const char* status, const char* more = "") {
    put("receipts", "wms/R",
        fmt::format(R"({{"receipt":"R","order":"A","status":"{}","lines":[
      {{"line":"1","item":"BOLT","unit":"C62","received":"2"}},
      {{"line":"2","item":"BOLT","unit":"C62","received":"1"{}}}]}})",
                    status, more));
  }
};

TEST_F(OrderProgressTest, AnOrdersOperationIsFoundByItsNumberWithoutATraceRule) {
  start_own("orders", R"({"mapping":"m","version":1,
    "effects":[{"type":"t","key":{"$const":"k"},"document":"/order"}]})");
  order("orders", "confirmed");
  EXPECT_EQ(cluster.text(hub::effects, effect_key("shop", "k"), "/trace"), "A");
}

TEST_F(OrderProgressTest, EachChangeOfAnUnsentOrderIsReported) {
  order("orders", "confirmed", R"(,"extension":{"shipped":"1"})");
  order("orders", "partial", R"(,"extension":{"shipped":"2"})");
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("its work had begun")));
  discard();
  order("orders", "partial", R"(,"extension":{"shipped":"2.5"})");
  EXPECT_THAT(letters(), IsEmpty());
  for (const char* change :
       {R"({"ship_to":"X"})", R"({"ship_to":"Y"})", R"({"status":"cancelled"})"}) {
    patch("orders", "erp/A", change);
    ASSERT_THAT(letters(), SizeIs(1)) << change;
    discard();
  }
  EXPECT_THAT(sent(), IsEmpty());
}

TEST_F(OrderProgressTest, AnOrderThatAnEarlierReleaseHasReportedStaysQuietUntilItChanges) {
  order("orders", "partial");
  cluster.run(record::single(record::remove_action(hub::letters, letters(true).at(0))));
  ASSERT_TRUE(
      report_notices(cluster, epoch, {{"doubtful_export", "orders/erp/A (wms-order)", "x"}}));
  ship({line("BOLT", "1", "C62")});
  EXPECT_THAT(letters(), IsEmpty());
  patch("orders", "erp/A", R"({"ship_to":"X"})");
  EXPECT_THAT(letters(), SizeIs(1));
  EXPECT_THAT(notices(), IsEmpty());
}

TEST_F(OrderProgressTest, TheProgressOfAnOrderFromBeforeSinceAsksForNothing) {
  order("orders", "confirmed");
  cluster.advance(Millis{1'000});
  start_own("orders", "", fmt::format("since='{}'", time_text(cluster.wall())));
  for (const char* quantity : {"1", "2"}) ship({line("BOLT", quantity, "C62")});
  EXPECT_THAT(letters(), IsEmpty());
  patch("orders", "erp/A", R"({"ship_to":"X"})");
  EXPECT_THAT(letters(), SizeIs(1));
  EXPECT_THAT(sent(), IsEmpty());
}

TEST_F(OrderProgressTest, AnOrderThatClosesBeforeItsShipmentArrivesNeedsNothing) {
  order("orders", "confirmed");
  order("orders", "closed");
  EXPECT_THAT(notices(), IsEmpty());
  ship({bolts});
  EXPECT_THAT(sent(), SizeIs(1));
}

TEST_F(OrderProgressTest, APurchaseIsNotExpectedInFullOnceGoodsHaveArrived) {
  order("purchase_orders", "released", R"(,"received":"2")");
  EXPECT_THAT(sent(), IsEmpty());
  order("purchase_orders", "released");
  order("purchase_orders", "closed", R"(,"received":"2")");
  EXPECT_THAT(sent(), ElementsAre(HasSubstr(R"("quantity":"3")"), HasSubstr(R"("quantity":"2")")));
  order("purchase_orders", "closed", R"(,"received":"2","extension":{"cancelled":"1"})");
  EXPECT_THAT(sent(), IsEmpty());
  EXPECT_THAT(notices(), IsEmpty());
}

TEST_F(OrderProgressTest, AReceiptIsPostedToEachOfItsOrders) {
  start_example("erp", "tryton/erp.toml");
  order("purchase_orders", "released");
  receive("put_away", R"(,"extension":{"order":"B"})");
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("the purchase order 'B' is unknown")));
  put_order("erp", "B", R"("status":"released")", "purchase_orders");
  EXPECT_THAT(sent(),
              ElementsAre(StartsWith(R"(receipt/R {"order":"A")"), HasSubstr(R"("order":"B")")));
  EXPECT_THAT(notices(), IsEmpty());
}

TEST_F(OrderProgressTest, ABareLineNumberDecidesForARepeatedItem) {
  start_own("receipts", "");
  order("purchase_orders", "released",
        R"(},{"line":"2","item":"BOLT","quantity":"3","unit":"C62")");
  receive("received");
  EXPECT_THAT(sent(), ElementsAre(AllOf(HasSubstr(R"("order_line":"1")"),
                                        HasSubstr(R"("order_line":"2")"))));
  EXPECT_THAT(notices(), IsEmpty());
}

TEST_F(OrderProgressTest, AnUnmatchedLineMakesOneDeadLetter) {
  start_own("orders", "", "[[export]]\ncollection='shipments'");
  order("orders", "confirmed");
  put("shipments", "wms/S 1", R"({"shipment":"S 1","order":"A","status":"shipped","lines":[
      {"line":"1","item":"BOLT","unit":"C62","shipped":"3"},
      {"line":"2","item":"FOIL","unit":"C62","shipped":"1"}]})");
  EXPECT_THAT(letters(), ElementsAre(AllOf(HasSubstr("be sent yet"), HasSubstr("line '2'"))));
}

TEST_F(OrderProgressTest, AnExpectedReceiptIsAnnouncedAndWithdrawn) {
  start_own("receipts", "", "where={'/status'='expected'}");
  order("purchase_orders", "released");
  for (const char* status : {"expected", "cancelled", "received"}) receive(status);
  EXPECT_THAT(sent(), ElementsAre(HasSubstr("new"), HasSubstr("withdraw")));
}

}  // namespace
}  // namespace mainstay::integration
