// Tests what an export sends when an order is closed, and when a finished document is deleted.
#include "tests/unit/integration/hub/outbound/export_lab.hpp"

namespace mainstay::integration {
namespace {

struct FinishedTest : ExportLab {
  // Writes the order A of 10 bolts. `more` is appended to its line.
  void sell(const char* status, const std::string& more = "", const char* collection = "orders") {
    put(collection, "erp/A",
        fmt::format(R"({{"order":"A","status":"{}","origin":{{"system":"erp"}},"lines":[
          {{"line":"1","item":"BOLT","quantity":"10","unit":"C62"{}}}]}})",
                    status, more));
  }
  void buy(const char* status, const std::string& more = "") {
    sell(status, more, "purchase_orders");
  }
  static std::string delivered(const char* quantity) {
    return fmt::format(R"(,"extension":{{"shipped":"{}"}})", quantity);
  }
  void start_sold(const std::string& mapping = "") {
    start_own("orders", mapping);
    sell("confirmed");
    ASSERT_THAT(sent(), SizeIs(1));
  }
  void start_bought() {
    start_own("purchase_orders", "");
    buy("confirmed");
    ASSERT_THAT(sent(), SizeIs(1));
  }
  void receive(const char* quantity, const char* key = "wms/R") {
    put("receipts", key,
        fmt::format(R"({{"receipt":"R","order":"A","status":"received","lines":[
          {{"line":"1","item":"BOLT","received":"{}","unit":"BX"}}]}})",
                    quantity));
  }
  static testing::Matcher<std::string> reduced_to(const std::string& quantity) {
    return AllOf(HasSubstr(R"("action":"change")"), HasSubstr(R"("quantity":")" + quantity + '"'));
  }
  void expect_quiet() {
    EXPECT_THAT(sent(), IsEmpty());
    EXPECT_THAT(letters(), IsEmpty());
    EXPECT_THAT(notices(), IsEmpty());
  }

  const std::string plain_order = R"({"mapping":"m","version":1,"effects":[{"type":"t",
    "revisions":true,"key":"/order","document":{"quantity":"/lines/0/quantity"}}]})";
};

TEST_F(FinishedTest, AnOrderThatClosesShortIsReducedOnce) {
  start_sold();
  ship({line("BOLT", "6", "C62")});
  sell("closed", delivered("6"));
  EXPECT_THAT(sent(), ElementsAre(reduced_to("6")));
  ship({line("BOLT", "10", "C62")});
  patch("orders", "erp/A", R"({"note":"late"})");
  remove("orders", "erp/A");
  expect_quiet();
}

TEST_F(FinishedTest, AnAbsentQuantityStatesNothing) {
  start_sold();
  sell("closed");
  expect_quiet();
  sell("closed", delivered("0"));
  EXPECT_THAT(sent(), ElementsAre(HasSubstr("withdraw")));
}

TEST_F(FinishedTest, AnEarlierCutIsNoRestWhenTheOrderCloses) {
  const std::string cut = R"(,"cancelled":"4")";
  start_sold();
  sell("confirmed", cut);
  EXPECT_THAT(sent(), ElementsAre(HasSubstr(R"("quantity":"6")")));
  sell("closed", cut + delivered("6"));
  expect_quiet();
  ship({line("BOLT", "6", "C62")});
  expect_quiet();
}

TEST_F(FinishedTest, ARestAfterAnEarlierCutIsCancelledToo) {
  const std::string cut = R"(,"cancelled":"4")";
  start_sold();
  sell("confirmed", cut);
  sell("closed", cut);
  EXPECT_THAT(sent(), ElementsAre(HasSubstr("change")));
  sell("closed", cut + delivered("5"));
  EXPECT_THAT(sent(), ElementsAre(reduced_to("5")));
}

TEST_F(FinishedTest, AShortLineLeavesTheOtherLinesAsTheyAre) {
  const std::string forks = R"(},{"line":"2","item":"FORK","quantity":"5","unit":"C62")";
  start_own("orders", "");
  sell("confirmed", forks);
  sent();
  sell("closed", delivered("6") + forks + delivered("5"));
  EXPECT_THAT(sent(), ElementsAre(AllOf(reduced_to("6"), reduced_to("5"))));
}

TEST_F(FinishedTest, AnOpenDeadLetterDoesNotMakeTheClosingAWithdrawal) {
  start_own("orders", R"({"mapping":"m","version":1,"tables":{"docks":{"NORTH":"1"}},"effects":[{
    "type":"t","revisions":true,"key":"/order","document":{"action":"/action",
    "dock":{"$lookup":"/ship_to","table":"docks"},"quantity":"/order_lines/0/quantity"}}]})",
            "input='instruction'");
  sell("confirmed", R"(,"cancelled":"4")");
  EXPECT_THAT(sent(), SizeIs(1));
  patch("orders", "erp/A", R"({"ship_to":"SOUTH"})");
  EXPECT_THAT(letters(), SizeIs(1));
  sell("closed", R"(,"cancelled":"4")");
  expect_quiet();
}

TEST_F(FinishedTest, ACutThatTheMappingHasSkippedIsSentOrReportedWhenTheOrderCloses) {
  for (const std::string skipped : {R"("partial")", R"("partial","closed")"}) {
    const bool skips_closing = skipped.contains("closed");
    start_own(
        "orders",
        R"({"mapping":"m","version":1,"when":{"not":{"value":"/status","in":[)" + skipped + R"(]}},
      "effects":[{"type":"t","revisions":true,"key":"/order",
      "document":{"action":"/action","quantity":"/order_lines/0/quantity"}}]})",
        fmt::format("input='instruction'\nsince='{}'", time_text(cluster.wall())),
        skips_closing ? "skips" : "sends");
    sell("confirmed");
    sell("partial", R"(,"cancelled":"4")");
    EXPECT_THAT(sent(), ElementsAre(HasSubstr("new")));
    sell("closed", R"(,"cancelled":"4")");
    EXPECT_THAT(sent(), SizeIs(skips_closing ? 0 : 1));
    EXPECT_THAT(letters(), SizeIs(skips_closing ? 1 : 0));
  }
}

TEST_F(FinishedTest, AMappingWithoutOutputForChangesStillSendsTheCut) {
  start_own("orders", R"({"mapping":"m","version":1,
    "when":{"not":{"value":"/action","equals":"change"}},"effects":[{"type":"t","revisions":true,
    "key":"/order","document":{"action":"/action","quantity":"/order_lines/0/quantity"}}]})",
            "input='instruction'");
  sell("confirmed");
  sell("confirmed", R"(,"cancelled":"4")");
  EXPECT_THAT(sent(), ElementsAre(HasSubstr(R"("10")"), HasSubstr(R"("6")")));
  sell("closed", R"(,"cancelled":"4")");
  expect_quiet();
}

TEST_F(FinishedTest, ACutOfAnOrderThatIsSentOnlyOnceIsReportedAndNotWithdrawn) {
  start_own("orders", R"({"mapping":"m","version":1,"effects":[
    {"type":"t","when":{"value":"/action","equals":"new"},"key":"/order",
     "document":{"quantity":"/order_lines/0/quantity"}},
    {"type":"u","when":{"value":"/action","equals":"withdraw"},"key":{"$format":"{/order}/end"},
     "document":"/action"}]})",
            "input='instruction'");
  sell("confirmed");
  sell("confirmed", R"(,"cancelled":"4")");
  EXPECT_THAT(sent(), SizeIs(1));
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("already used")));
  sell("closed", R"(,"cancelled":"4")");
  EXPECT_THAT(sent(), IsEmpty());
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("already used")));
}

TEST_F(FinishedTest, ACutOfALineThatSharesItsNumberIsSent) {
  const std::string second = R"(},{"line":"1","item":"NUT","quantity":"5","unit":"C62")";
  start_own("orders", "");
  sell("confirmed", second);
  EXPECT_THAT(sent(), SizeIs(1));
  sell("closed", delivered("6") + second);
  EXPECT_THAT(sent(), ElementsAre(AllOf(reduced_to("6"), reduced_to("5"))));
}

TEST_F(FinishedTest, TheLargerOfTheTwoFiguresIsDelivered) {
  start_sold();
  sell("closed", delivered("10"));
  sell("confirmed");
  ship({line("BOLT", "10", "C62")});
  sell("closed", delivered("6"));
  expect_quiet();
}

TEST_F(FinishedTest, AnOrderThatClosedShortEarlierStaysAsItIs) {
  start_sold();
  exporter.reset();
  sell("closed", delivered("6"));
  patch(hub::positions, "shop/feed",
        fmt::format(R"({{"position":"{}"}})", cluster.state.counters().revision));
  start_own("orders", "");
  patch("orders", "erp/A", R"({"note":"archived"})");
  ship({line("BOLT", "6", "C62")});
  expect_quiet();
}

TEST_F(FinishedTest, AMappingThatCannotCancelTheRestIsReported) {
  start_sold(plain_order);
  sell("closed", delivered("6"));
  patch("orders", "erp/A", R"({"note":"archived"})");
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("cannot withdraw")));
}

TEST_F(FinishedTest, APurchaseThatClosesShortIsReducedToWhatHasArrived) {
  start_bought();
  put_box();
  receive("0.5");
  buy("closed", R"(,"received":"4")");
  EXPECT_THAT(sent(), ElementsAre(AllOf(HasSubstr(R"("quantity":"6)"), HasSubstr("change"))));
  patch("purchase_orders", "erp/A", R"({"currency":"EUR"})");
  expect_quiet();
}

TEST_F(FinishedTest, AReceiptUnderAnotherOrdersHeaderCounts) {
  start_bought();
  put("receipts", "wms/R", R"({"receipt":"R","order":"B","status":"received","lines":[
    {"line":"1","item":"NUT","received":"3","unit":"C62"},
    {"line":"2","item":"BOLT","received":"6","unit":"C62","extension":{"order":"A"}}]})");
  buy("closed", R"(,"received":"0")");
  EXPECT_THAT(sent(), ElementsAre(reduced_to("6")));
}

TEST_F(FinishedTest, DeletingARequestRaisesNothingButDeletingAMirroredRecordDoes) {
  cluster.declare("labels");
  const auto delete_sent = [this](const std::string& name, const std::string& input,
                                  const std::string& when, const std::string& revisions) {
    cluster.advance(Millis{1'000});
    start_own("labels",
              R"({"mapping":"m","version":1,)" + when + R"("effects":[{"type":"t",
      "key":"/order","document":{"order":"/order"},"revisions":)" +
                  revisions + "}]}",
              fmt::format("input='{}'\nsince='{}'", input, time_text(cluster.wall())),
              name + input);
    put("labels", "A", R"({"order":"A"})");
    EXPECT_THAT(sent(), SizeIs(1));
    remove("labels", "A");
  };
  for (const std::string input : {"record", "instruction"}) {
    delete_sent("once", input, "", "false");
    expect_quiet();
    delete_sent("skips", input, R"("when":{"value":"/_record/removed","equals":false},)", "true");
    expect_quiet();
    delete_sent("mirrors", input, "", "true");
    EXPECT_THAT(letters(), ElementsAre(HasSubstr("cannot withdraw"))) << input;
  }
}

TEST_F(FinishedTest, TheErpsCopyOfAReceiptDoesNotCountTwice) {
  start_bought();
  put_box();
  for (const char* key : {"wms/R", "erp/R"}) receive("0.5", key);
  buy("closed", R"(,"received":"6")");
  EXPECT_THAT(sent(), ElementsAre(HasSubstr(R"("quantity":"6)")));
}

TEST_F(FinishedTest, APurchaseThatHasArrivedOrStatesNothingIsLeftAlone) {
  start_bought();
  buy("closed");
  put_box();
  receive("1");
  buy("closed", R"(,"received":"4")");
  expect_quiet();
}

TEST_F(FinishedTest, DeletingAFinishedOrderSendsAndRaisesNothing) {
  for (const std::string& mapping : {std::string{}, plain_order}) {
    start_own("orders", mapping, "", mapping.empty() ? "whole" : "plain");
    sell("confirmed");
    ship({line("BOLT", "10", "C62")});
    EXPECT_THAT(sent(), SizeIs(1));
    remove("orders", "erp/A");
    remove("shipments", "wms/S");
    expect_quiet();
  }
}

TEST_F(FinishedTest, DeletingAProductionOrderAfterItsFinalReportSendsNothing) {
  start_own("production_orders", "");
  put("production_orders", "erp/M",
      R"({"order":"M","item":"A","quantity":"9","unit":"C62","status":"firm"})");
  put("production_reports", "mes/1",
      R"({"report":"1","order":"M","good":"8","unit":"C62","state":"finished"})");
  sent();
  remove("production_orders", "erp/M");
  expect_quiet();
}

TEST_F(FinishedTest, ADeletedShipmentIsReportedOnlyWhileItsOrderIsOpen) {
  start_example("erp", "http/odata.toml");
  sell("confirmed");
  ship({bolts});
  EXPECT_THAT(sent(), SizeIs(1));
  remove("shipments", "wms/S");
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("cannot withdraw")));
  ship({bolts});
  sell("closed");
  remove("shipments", "wms/S");
  expect_quiet();
}

TEST_F(FinishedTest, AnOrderKeyDecidesWhetherADeletedShipmentIsReported) {
  start_example("erp", "http/odata.toml");
  sell("closed");
  put_order("shop", "A");
  ship({bolts}, "shipped", R"(,"extension":{"order_key":"erp/A"})");
  EXPECT_THAT(sent(), SizeIs(1));
  remove("shipments", "wms/S");
  expect_quiet();
}

}  // namespace
}  // namespace mainstay::integration
