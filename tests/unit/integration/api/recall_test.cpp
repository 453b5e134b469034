// Tests the section "Recall a lot" of docs/answers.md. Most tests pair a case in which the result
// reports a gap in the data with a similar case in which the result must be complete.
#include <string>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "tests/unit/api/callers.hpp"
#include "tests/unit/integration/api/recall_fixture.hpp"

namespace mainstay::api {
namespace {

TEST_F(RecallTest, ASupplierThatGetsMaterialForAnOrderCountsAsProduction) {
  buy({"10", "L"});
  move({"6", "L"}, "W", "SUPPLIER", "transfer", of_job("J"));
  move({"3", "M", "P"}, "SUPPLIER", "W", "receipt", of_job("J"));
  deliver("S", "C", {"2", "M", "P"});
  EXPECT_EQ(lines(), "S C M 2;");
  EXPECT_EQ(totals(), "L 0 0 4;M 2 0 1;");
  EXPECT_EQ(doubts(), "");
  move({"1", "L"}, "W", "SUPPLIER", "transfer");
  EXPECT_EQ(doubts(), R"(lots_at_suppliers ["L"];)");
}

TEST_F(RecallTest, AnArrivalWithoutAReferenceEndsATransferFirst) {
  buy({"10", "L"});
  deliver("S", "C", {"2", "L"}, "W", "TRANSIT");
  move({"2", "L"}, "W", "TRANSIT", "transfer", R"(,"shipment":"T")");
  move({"2", "L"}, "TRANSIT", "W", "transfer");
  EXPECT_EQ(doubts() + customers(), "C 2 0;");
  move({"1", "L"}, "W", "TRANSIT", "ship", R"(,"shipment":"LOST")");
  EXPECT_EQ(doubts(), R"(unknown_customers ["LOST"];)");
}

TEST_F(RecallTest, PickingIsNoTransfer) {
  put("locations", "HALL", R"({"location":"HALL","type":"warehouse"})");
  buy({"10", "L"});
  list("S", "C", {"2", "L"});
  move({"2", "L"}, "W", "HALL", "pick", R"(,"shipment":"S")");
  EXPECT_EQ(customers(), "C 2 0;");
}

TEST_F(RecallTest, AnOrderCanStoreAndUseItsOwnIntermediate) {
  buy({"10", "L"});
  use({"10", "L"}, "J");
  make({"9", "M", "BULK"}, "J");
  use({"9", "M", "BULK"}, "J");
  make({"8", "N", "P"}, "J");
  EXPECT_EQ(doubts() + lots(), R"(["L","M","N"])");
  EXPECT_EQ(doubts("M") + lots("M"), R"(["M","N"])");
}

TEST_F(RecallTest, ALateBookingDoesNotProveThatGoodsAreNew) {
  buy({"10", "L"});
  use({"10", "L"}, "MIX");
  buy({"10", "R"});
  day = "2023-06-02";
  for (const char* job : {"J", "K"}) make({"5", job, "P"}, job);
  day = "2023-06-03";
  make({"10", "M", "BULK"}, "MIX");
  enter(R"("quantity":"10","item":"A","unit":"KG","location":"W","from":{"lot":"R"},
           "to":{"lot":"S"},"data":{"reason":"correction","time":"2023-06-03T08:00:00Z"})");
  make({"5", "J2", "P"}, "J");
  make({"5", "K2", "P"}, "K");
  use({"10", "M", "BULK"}, "J");
  use({"10", "S"}, "K");
  EXPECT_EQ(doubts() + lots(), R"(["L","M","J","J2"])");
  EXPECT_EQ(doubts("R") + lots("R"), R"(["R","S","K","K2"])");
}

TEST_F(RecallTest, LaterOutputCountsEvenIfItNamesNoOrder) {
  make({"5", "M", "P"}, "J");
  day = "2023-06-02";
  buy({"10", "L"});
  use({"10", "L"}, "J");
  make({"5", "N", "P"}, "J");
  EXPECT_EQ(lots(), R"(["L","N"])");
  move({"5", "M", "P"}, "PRODUCTION", "W", "production");
  EXPECT_EQ(lots(), R"(["L","M","N"])");
}

TEST_F(RecallTest, ALotThatIsToppedUpIsNotOnlySorted) {
  for (const Goods& goods : {Goods{"10", "L", "P"}, Goods{"10", "M", "P"}}) {
    buy(goods);
    use(goods, "J");
  }
  make({"2", "L", "P"}, "J");
  make({"10", "M", "P"}, "J");
  EXPECT_EQ(lots(), R"(["L"])");
  plan("J", "completed", {"10", "M", "P"}, R"(,"lot":"M")");
  EXPECT_EQ(lots(), R"(["L","M"])");
}

TEST_F(RecallTest, GoodsWithoutAnOriginMayComeFromARunningOrder) {
  const auto expect_gap = [this](const char* job, const char* from, const char* to,
                                 const char* reason, const std::string& more) {
    buy({"10", job});
    plan(job, "running", {"10", job});
    use({"10", job}, job);
    EXPECT_EQ(doubts(job), "");
    move({"5", day.c_str(), "P"}, from, to, reason, more);
    EXPECT_EQ(doubts(job), fmt::format(R"(untraced_lots ["{}"];)", job));
    ++day.back();
  };
  expect_gap("FOUND", "LOSS", "W", "count", "");
  expect_gap("LEFT", "W", "CUSTOMER", "ship", "");
  expect_gap("MISTYPED", "PRODUCTION", "W", "production", of_job("MISTPYED"));
}

TEST_F(RecallTest, AFinishedOrderMayHaveMadeASecondLotThatNamesNoOrder) {
  move({"5", "BEFORE", "P"}, "PRODUCTION", "W", "production");
  day = "2023-06-02";
  buy({"10", "L"});
  plan("J", "completed", {"10", "L"});
  use({"10", "L"}, "J");
  make({"5", "M", "P"}, "J");
  move({"5", "OTHER", "Q"}, "PRODUCTION", "W", "production");
  EXPECT_EQ(doubts(), "");
  day = "2023-09-03";
  move({"5", "N", "P"}, "PRODUCTION", "W", "production");
  deliver("S", "C", {"5", "N", "P"});
  EXPECT_EQ(doubts(), R"(untraced_lots ["L"];)");
  put("production_reports", "R", R"({"order":"J","lot":"N","time":"2023-06-02T09:00:00Z"})");
  EXPECT_EQ(doubts() + customers(), "C 5 0;");
  make({"5", "O", "P"}, "MISTYPED");
  EXPECT_EQ(doubts(), R"(untraced_lots ["L"];)");
}

TEST_F(RecallTest, ADepartureWithoutALotNeedsAShipmentThatNamesIt) {
  buy({"1", "OLD"});
  move({"1", "-"}, "W", "CUSTOMER", "ship");
  day = "2023-06-10";
  buy({"10", "L"});
  move({"1", "-", "PALLET"}, "W", "CUSTOMER", "ship");
  EXPECT_EQ(doubts(), "");
  move({"2", "-"}, "W", "CUSTOMER", "ship");
  EXPECT_EQ(doubts(), R"(shipments_without_lot ["m5"];)");
  move({"2", "-"}, "CUSTOMER", "W", "correction", R"(,"extension":{"reverses":"m5"})");
  move({"2", "-"}, "W", "CUSTOMER", "ship", R"(,"shipment":"S")");
  EXPECT_EQ(doubts(), R"(shipments_without_lot ["S"];)");
  buy({"10", "K"});
  list("S", "C", {"2", "K"});
  EXPECT_EQ(doubts(), "");
}

TEST_F(RecallTest, ConsumptionWithoutAnOrderIsAWriteOffUnlessOutputLacksItsMaterial) {
  buy({"10", "L"});
  use({"5", "L"}, "J");
  make({"5", "M", "P"}, "J");
  move({"2", "L"}, "W", "LOSS", "consumption");
  move({"1", "L"}, "W", "LOSS", "scrap");
  EXPECT_EQ(doubts() + rows("recall?lot=L", {"written_off"}, "totals"), "3;0;");
  make({"2", "N", "Q"}, "K");
  deliver("S", "C", {"1", "N", "Q"});
  EXPECT_EQ(doubts() + remainders(), R"(untraced_lots ["L"];untraced_lots 2;)");
  make({"2", "O", "R"}, "OTHER");
  move({"1", "O", "R"}, "W", "LOSS", "consumption");
  EXPECT_EQ(doubts("O"), "") << "the plant records no material for this product";
  report("K", {"2", "L"});
  EXPECT_EQ(doubts() + customers(), "C 1 0;");
  move({"5", "FOUND"}, "LOSS", "W", "correction");
  move({"2", "FOUND"}, "W", "LOSS", "consumption");
  EXPECT_THAT(doubts("FOUND"), ::testing::HasSubstr("untraced_lots"));
}

TEST_F(RecallTest, OutputThatIsReportedWithoutALotMayHaveShipped) {
  buy({"10", "L"});
  plan("J", "running", {"10", "L"});
  use({"10", "L"}, "J");
  put("production_reports", "J", R"({"order":"J","time":"2023-06-01T09:00:00Z","good":"5"})");
  EXPECT_EQ(doubts(), "");
  day = "2023-06-02";
  list("S", "C", {"2", "M", "P"});
  EXPECT_EQ(doubts(), R"(unknown_origins ["M"];)");
}

TEST_F(RecallTest, LotsThatPassThroughOneOrderDoNotAffectEachOther) {
  for (const Goods& goods : {Goods{"5", "L"}, Goods{"7", "K", "B"}}) {
    buy(goods);
    move(goods, "W", "SUPPLIER", "transfer", of_job("LOAD"));
    move(goods, "SUPPLIER", "W", "receipt", of_job("LOAD"));
  }
  EXPECT_EQ(doubts() + lots(), R"(["L"])");
  buy({"1", "GAS", "G"});
  use({"1", "GAS", "G"}, "LOAD");
  EXPECT_EQ(lots("GAS"), R"(["GAS","L","K"])");
  use({"1", "L"}, "LOAD");
  make({"1", "K", "B"}, "LOAD");
  EXPECT_EQ(lots(), R"(["L","K"])") << "more of K came out than went in";
}

TEST_F(RecallTest, MaterialThatComesBackUnusedIsNeitherAnInputNorAProduct) {
  for (const Goods& goods : {Goods{"5", "L"}, Goods{"5", "K"}, Goods{"7", "JAR", "B"}}) buy(goods);
  use({"5", "L"}, "J");
  use({"2", "K"}, "J");
  move({"2", "K"}, "PRODUCTION", "W", "correction", of_job("J"));
  move({"7", "JAR", "B"}, "W", "PRODUCTION", "transfer", of_job("J"));
  move({"7", "JAR", "B"}, "PRODUCTION", "W", "transfer", of_job("J"));
  make({"4", "M", "P"}, "J");
  EXPECT_EQ(lots(), R"(["L","M"])");
  EXPECT_EQ(lots("K"), R"(["K"])");
  EXPECT_EQ(doubts() + doubts("K"), "");
}

TEST_F(RecallTest, AStartedOrderHasUsedItsInputsUnlessItReportsZero) {
  buy({"9", "L"});
  buy({"9", "K"});
  plan("firm", "firm", {"1", "-"});
  plan("earlier", "completed", {"1", "-"}, R"(,"end":"2023-01-01T08:00:00Z")");
  for (const char* job : {"omitted", "scanned"}) plan(job, "completed", {"1", "-"});
  report("omitted", {"0", "-"});
  use({"1", "K"}, "scanned");
  EXPECT_EQ(doubts(), "");
  plan("unscanned", "running", {"1", "-"});
  EXPECT_EQ(doubts(), R"(uses_without_lot ["unscanned"];)");
}

TEST_F(RecallTest, AUseWithoutALotCountsWhileTheLotIsPresentOrAfterAWriteOff) {
  buy({"1", "OLD"});
  day = "2023-06-10";
  buy({"9", "L"});
  day = "2023-06-12";
  deliver("S", "C", {"9", "L"});
  for (const char* date : {"2023-06-09", "2023-06-11", "2023-09-01"}) {
    day = date;
    use({"1", "-"}, date);
  }
  EXPECT_EQ(doubts(), R"(uses_without_lot ["2023-06-11"];)");
  day = "2023-06-12";
  buy({"1", "L"});
  move({"1", "L"}, "W", "LOSS", "count");
  EXPECT_EQ(doubts(), R"(uses_without_lot ["2023-06-11","2023-09-01"];)");
}

TEST_F(RecallTest, WithoutMovesOnlyTheLinesOfTheRequestedItemCount) {
  list("S1", "C1", {"50", "L", "SALT"});
  list("S2", "C2", {"3", "L", "YEAST"});
  EXPECT_EQ(rows("recall?lot=L&item=SALT", {"customer", "quantity"}), "C1 50;");
  EXPECT_EQ(rows("recall?lot=L", {"item", "shipped"}, "totals"), "SALT 50;YEAST 3;");
  EXPECT_EQ(rows("recall?lot=L", {"item"}, "requested"), "SALT;YEAST;");
}

TEST_F(RecallTest, ATokenWithoutMovesGetsOnlyTheLinesOfTheRequestedItem) {
  buy({"50", "L", "SALT"});
  buy({"3", "L", "YEAST"});
  deliver("S1", "C1", {"50", "L", "SALT"});
  deliver("S2", "C2", {"3", "L", "YEAST"});
  caller = new_caller(backend, Role::reader, std::vector<std::string>{"shipments"});
  EXPECT_EQ(rows("recall?lot=L&item=SALT", {"customer", "quantity"}), "C1 50;");
  EXPECT_TRUE(gaps("recall?lot=L&item=SALT").contains("stock_moves"));
}

TEST_F(RecallTest, ALineOfAnotherItemIsDoubtfulUntilAMoveConfirmsIt) {
  buy({"9", "L"});
  list("S", "C", {"3", "L", "YEAST"});
  EXPECT_EQ(doubts(), R"(other_items ["S"];)");
  EXPECT_EQ(rows("recall?lot=L", {"customer", "gaps/0"}, "customers"), "C other_items;");
  move({"3", "L"}, "W", "CUSTOMER", "ship", R"(,"shipment":"S")");
  EXPECT_EQ(doubts() + customers(), "C 3 0;");
}

TEST_F(RecallTest, AnUnknownLotNamesItsOtherItemsAndSpellings) {
  buy({"9", "L"});
  list("S", "C", {"1", "L", "B"});
  for (const char* target : {"recall?lot=l", "recall?lot=L&item=Salt"})
    EXPECT_EQ(at(query(target), "/known") + rows(target, {"item", "lot"}, "similar"),
              "falseA L;B L;");
  EXPECT_EQ(at(query("recall?lot=K"), "/similar"), "[]");
}

TEST_F(RecallTest, ALotThatHasOnlyAReceiptIsKnown) {
  backend.declare("receipts");
  put("receipts", "R", R"({"receipt":"R","status":"received",
      "lines":[{"item":"A","lot":"L","received":"5","unit":"KG"}]})");
  EXPECT_EQ(rows("recall?lot=L", {"key", "item", "received"}, "receipts"), "R A 5;");
  EXPECT_EQ(at(query("recall?lot=L"), "/known") + doubts(), R"(trueunknown_origins ["L"];)");
}

TEST_F(RecallTest, GoodsForNobodyKnownHaveTheirOwnTotal) {
  buy({"9", "L"});
  deliver("S", "C", {"2", "L"});
  move({"7", "L"}, "W", "CUSTOMER", "ship");
  EXPECT_EQ(customers() + at(query("recall?lot=L"), "/unknown_customer/totals/0/shipped"),
            "C 2 0;7");
}

TEST_F(RecallTest, AUseThatTheStockCannotCoverMayPrecedeALateReceipt) {
  buy({"5", "K"});
  day = "2023-06-02";
  use({"4", "-"}, "J");
  day = "2023-09-01";
  buy({"9", "L"});
  EXPECT_EQ(doubts(), "");
  deliver("S", "C", {"2", "K"});
  EXPECT_EQ(doubts(), R"(uses_without_lot ["J"];)") << "only 3 of K can have gone to J";
  move({"1", "-"}, "PRODUCTION", "W", "correction", R"(,"extension":{"reverses":"m2"})");
  move({"3", "K"}, "W", "LOSS", "count");
  EXPECT_EQ(doubts(), "");
}

TEST_F(RecallTest, ADocumentThatTheStockCannotCoverMayPrecedeALateReceipt) {
  day = "2023-05-01";
  list("BEFORE-THE-LEDGER", "C", {"50", "-"});
  day = "2023-06-01";
  buy({"5", "K"});
  day = "2023-06-10";
  buy({"9", "L"});
  day = "2023-06-02";
  report("J", {"5", "-"});
  EXPECT_EQ(doubts(), "");
  report("J", {"6", "-"});
  EXPECT_EQ(doubts(), R"(uses_without_lot ["J"];)");
  report("J", {"0", "-"});
  list("S", "C", {"6", "-"});
  EXPECT_EQ(doubts(), R"(shipments_without_lot ["S"];)");
  day = "2023-06-11";
  deliver("T", "C", {"9", "L"});
  EXPECT_EQ(doubts(), "") << "all of the lot has left under its number";
}

TEST_F(RecallTest, AMoveMayNameTheLotThatAReportLacks) {
  buy({"9", "L"});
  buy({"9", "K"});
  move({"1", "-"}, "W", "PRODUCTION", "consumption");
  report("J", {"1", "-"});
  EXPECT_EQ(doubts(), R"(uses_without_lot ["J","m3"];)");
  use({"1", "K"}, "J");
  EXPECT_EQ(doubts(), R"(uses_without_lot ["m3"];)");
}

TEST_F(RecallTest, ReportsSufficeForAnIntermediateThatIsNeverStored) {
  report("cans", {"40", "L"});
  make({"1", "M", "P"}, "cans");
  EXPECT_EQ(doubts(), R"(unknown_origins ["L"];)");
  put("production_reports", "mix", R"({"order":"mix","lot":"L","good":"100","unit":"KG"})");
  EXPECT_EQ(doubts() + remainders() + rows("recall?lot=L", {"lot", "in_production"}, "totals"),
            "L 60;M 0;");
}

TEST_F(RecallTest, OutputIsLeftOutOnlyIfItIsOlderThanTheMaterial) {
  make({"1", "EARLY", "P"}, "J");
  day = "2023-06-02";
  buy({"9", "L"});
  day = "2023-06-04";
  use({"9", "L"}, "J");
  EXPECT_EQ(rows("recall?lot=L", {"code", "effect"}, "gaps"), "shared_jobs excess;");
  EXPECT_EQ(rows("recall?lot=L", {"lot", "gaps/0"}, "links"), "EARLY shared_jobs;");
  day = "2023-06-03";
  make({"1", "BACKFLUSHED", "P"}, "J");
  enter(R"("quantity":"1","item":"P","lot":"UNDATED","unit":"KG","from":{"location":"PRODUCTION"},
           "to":{"location":"W"},"data":{"reason":"production","production_order":"J"})");
  EXPECT_EQ(doubts() + lots(), R"(["L","BACKFLUSHED","UNDATED"])");
}

TEST_F(RecallTest, GoodsThatAreBlendedBackIntoTheirBulkAffectIt) {
  for (const Goods& goods : {Goods{"5", "L"}, Goods{"5", "TANK", "B"}}) {
    buy(goods);
    use(goods, "fill");
  }
  make({"10", "M", "P"}, "fill");
  use({"10", "M", "P"}, "blend");
  make({"10", "TANK", "B"}, "blend");
  EXPECT_EQ(lots(), R"(["L","M","TANK"])");
}

TEST_F(RecallTest, MaterialIsInProductionUntilItsOrderHasOutputOrFinishes) {
  buy({"9", "L"});
  use({"4", "L"}, "J");
  plan("J", "running", {"4", "L"});
  EXPECT_EQ(doubts() + rows("recall?lot=L", {"place", "quantity"}, "stock"),
            "on_hand 5;in_production 4;");
  plan("J", "completed", {"4", "L"});
  EXPECT_EQ(rows("recall?lot=L", {"code", "effect"}, "gaps"), "untraced_lots missing;");
  plan("J", "running", {"4", "L"});
  move({"1", "M", "P"}, "PRODUCTION", "W", "production");
  EXPECT_EQ(remainders(), "untraced_lots 4;") << "the order may have made M";
}

TEST_F(RecallTest, GoodsInTransitNameTheirCustomerAndPicksConfirmNothing) {
  put("locations", "DOCK", R"({"location":"DOCK","type":"dock","parent":"W"})");
  buy({"9", "L"});
  list("S1", "C1", {"2", "L"});
  move({"2", "L"}, "W", "TRANSIT", "ship", R"(,"shipment":"S1")");
  EXPECT_EQ(doubts() + customers() + totals(), "C1 2 0;L 0 0 7;");
  move({"2", "L"}, "TRANSIT", "CUSTOMER", "ship", R"(,"shipment":"S1")");
  list("S2", "C2", {"3", "L"});
  move({"3", "L"}, "W", "DOCK", "transfer", R"(,"shipment":"S2")");
  EXPECT_EQ(doubts() + customers(), R"(unbooked_shipments ["L"];C1 2 0;C2 3 0;)");
}

TEST_F(RecallTest, AnOrderKeyNamesTheCustomer) {
  backend.declare("orders");
  for (const std::string system : {"erp", "shop"})
    put("orders", system + "/1", fmt::format(R"({{"order":"1","customer":"{}"}})", system));
  buy({"9", "L"});
  move({"2", "L"}, "W", "CUSTOMER", "ship", R"(,"extension":{"order_key":"shop/1"})");
  EXPECT_EQ(doubts() + customers(), "shop 2 0;");
}

TEST_F(RecallTest, AReportedUseNeedsAMoveButItsQuantityMayDiffer) {
  buy({"10", "L"});
  report("J", {"4", "L"});
  make({"1", "M", "P"}, "J");
  EXPECT_EQ(doubts(), R"(unbooked_uses ["L"];)");
  use({"3", "L"}, "J");
  EXPECT_EQ(doubts() + remainders(), "unbooked_uses 1;");
  use({"3", "L"}, "J");
  EXPECT_EQ(doubts() + remainders(), "left_in_production 2;");
}

TEST_F(RecallTest, AnOrderThatPlannedTheLotCountsAlthoughItRecordedAnother) {
  buy({"9", "L"});
  buy({"9", "K"});
  plan("J", "completed", {"1", "L"});
  use({"1", "K"}, "J");
  make({"1", "M", "P"}, "J");
  EXPECT_EQ(lots(), R"(["L","M"])");
  EXPECT_EQ(doubts(), R"(replaced_lots ["J"];)");
}

TEST_F(RecallTest, AMachineThatConsumesGoodsNeedsTheTypeProduction) {
  put("locations", "MIX", R"({"location":"MIX","type":"machine"})");
  buy({"9", "L"});
  move({"2", "L"}, "W", "MIX", "consumption", of_job("J"));
  make({"1", "M", "P"}, "J");
  EXPECT_EQ(doubts(), R"(untyped_locations ["MIX"];)");
  put("locations", "MIX", R"({"location":"MIX","type":"production"})");
  EXPECT_EQ(doubts() + totals(), "L 0 0 7;M 0 0 1;");
}

TEST_F(RecallTest, ANumberLeadsToAnotherItemOnlyIfThatHasNoOrigin) {
  buy({"9", "L"});
  use({"9", "L"}, "J");
  make({"1", "M", "P"}, "J");
  buy({"5", "M", "BOX"});
  deliver("S1", "C1", {"5", "M", "BOX"});
  make({"2", "M", "Q"}, "other");
  deliver("S2", "C2", {"2", "M", "Q"});
  EXPECT_EQ(doubts() + lines(), "");
  EXPECT_EQ(rows("recall?lot=M", {"item"}, "requested"), "BOX;P;Q;");
  EXPECT_EQ(rows("recall?lot=M&item=Q", {"customer"}), "C2;");
  list("S3", "C3", {"1", "M", "P-IN-THE-ERP"});
  EXPECT_EQ(lines(), "S3 C3 M 1;");
}

TEST_F(RecallTest, GoodsThatLeftUnderANumberThatNeverArrivedMayBeOfAnyLot) {
  buy({"9", "K"});
  deliver("S", "C", {"1", "K"});
  buy({"9", "L"});
  deliver("T", "C", {"1", "typo", "B"});
  EXPECT_EQ(doubts(), "");
  move({"9", "K"}, "W", "SUPPLIER", "correction", R"(,"extension":{"reverses":"m1"})");
  EXPECT_EQ(doubts(), R"(unknown_origins ["K"];)");
}

TEST_F(RecallTest, ARelabelLeadsForwardAndIsNamedBackward) {
  buy({"9", "L"});
  enter(R"("quantity":"7","item":"A","unit":"KG","location":"W",
           "from":{"lot":"L"},"to":{"lot":"K"})");
  deliver("S", "C", {"1", "L"});
  move({"1", "L"}, "W", "LOSS", "scrap");
  EXPECT_EQ(rows("recall?lot=L", {"lot", "written_off"}, "totals"), "K 0;L 1;");
  EXPECT_EQ(doubts("K") + rows("recall?lot=K", {"from_lot", "via"}, "sources"), "L relabel;");
}

TEST_F(RecallTest, OpeningStockLacksOnlyTheMovesOfLaterShipments) {
  move({"9", "L"}, "SUPPLIER", "W", "opening");
  day = "2023-05-31";
  list("BEFORE", "C", {"10", "L"});
  EXPECT_EQ(doubts(), R"(opening_lots ["L"];)");
  day = "2023-06-02";
  list("AFTER", "C", {"10", "L"});
  EXPECT_EQ(doubts(), R"(opening_lots ["L"];unbooked_shipments ["L"];)");
}

TEST_F(RecallTest, AReturnBelongsToTheOnlyCustomerThatGotTheLotThere) {
  put("locations", "SITE", R"({"location":"SITE","type":"customer"})");
  buy({"20", "L"});
  deliver("S1", "C1", {"8", "L"}, "W", "SITE");
  deliver("S2", "C2", {"5", "L"});
  move({"3", "L"}, "SITE", "W", "return");
  move({"1", "L"}, "SITE", "LOSS", "count");
  EXPECT_EQ(rows("recall?lot=L", {"key", "customer", "quantity"}, "returns"), "m4 C1 3;");
  EXPECT_EQ(doubts() + totals(), "L 13 3 10;");
  deliver("S3", "C3", {"2", "L"}, "SITE");
  EXPECT_EQ(doubts() + customers(), "C1 6 3;C2 5 0;C3 2 0;");
  move({"4", "L"}, "SITE", "W", "return");
  EXPECT_EQ(remainders(), "overdrawn_lots 1;");
  move({"1", "L"}, "CUSTOMER", "W", "return");
  EXPECT_EQ(doubts(), R"(overdrawn_lots ["L"];unknown_customers ["m8"];)");
}

TEST_F(RecallTest, ACustomersOwnMaterialIsNoReturn) {
  move({"9", "L"}, "CUSTOMER", "W", "receipt");
  EXPECT_EQ(doubts() + totals(), "L 0 0 9;");
  make({"1", "K"}, "J");
  EXPECT_EQ(totals(), "L 0 9 9;") << "the plant makes this item";
}

TEST_F(RecallTest, AfterAReturnWithoutALotTheLotCountsAsPresentAgain) {
  for (const char* lot : {"L", "K"}) {
    buy({"5", lot});
    deliver(lot, "C", {"5", lot});
  }
  day = "2023-08-01";
  list("AGAIN", "D", {"1", "-"});
  EXPECT_EQ(doubts(), "");
  move({"1", "-"}, "CUSTOMER", "W", "return", R"(,"shipment":"L")");
  EXPECT_EQ(doubts(), R"(shipments_without_lot ["AGAIN"];)");
}

TEST_F(RecallTest, AShipmentOfTwoSystemsCountsOnceIfOneIsMarkedAsTheCopy) {
  buy({"20", "L"});
  list("wms/S", "C", {"5", "L"}, R"(,"order":"O")");
  list("erp/D", "C", {"5", "L"}, R"(,"order":"O")");
  EXPECT_EQ(customers(), "C 10 0;");
  const std::string copy = R"(,"order":"O","extension":{"copy_of":"wms/S"})";
  list("erp/D", "C", {"5", "L"}, copy);
  EXPECT_EQ(doubts() + lines(), "wms/S C L 5;");
  list("erp/D", "C", {"6", "L"}, copy);
  EXPECT_EQ(doubts() + lines(), R"(differing_copies ["wms/S"];wms/S C L 5;)");
}

TEST_F(RecallTest, TotalsAreInTheBaseUnitAndNeedItsFactor) {
  backend.declare("items");
  put("items", "A", R"({"item":"A","unit":"KG"})");
  buy({"100", "L"});
  buy({"3", "L", "A", "BX"});
  deliver("S", "C", {"2", "L", "A", "BX"});
  EXPECT_EQ(doubts(), R"(unconverted_units ["A"];)");
  put("items", "A", R"({"item":"A","unit":"KG","conversions":[{"unit":"BX","quantity":"12"}]})");
  EXPECT_EQ(doubts() + totals(), "L 24 0 112;");
  EXPECT_EQ(lines(), "S C L 2;");
}

TEST_F(RecallTest, APurgedOrderMattersOnlyIfItMayHaveUsedTheLot) {
  buy({"9", "L"});
  buy({"9", "K"});
  buy({"9", "X", "B"});
  plan("planned", "completed", {"1", "X", "B"});
  plan("scanned", "completed", {"1", "-"});
  use({"1", "K"}, "scanned");
  plan("earlier", "completed", {"1", "-"},
       R"(,"start":"2023-01-01T08:00:00Z","end":"2023-01-02T08:00:00Z")");
  for (const char* job : {"planned", "scanned", "earlier"}) purge("production_orders", job);
  EXPECT_EQ(doubts(), "");
  EXPECT_EQ(doubts("X"), R"(purged ["production_orders"];)");
  plan("unscanned", "completed", {"1", "-"});
  purge("production_orders", "unscanned");
  EXPECT_EQ(doubts(), R"(purged ["production_orders"];)");
}

}  // namespace
}  // namespace mainstay::api
