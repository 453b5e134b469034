// Tests the data that each outbound operation leaves in the ERP. Every test also runs with lost
// responses.
#include "runtime/integration/extended_adapter.hpp"
#include "tests/unit/tryton/operations_fixture.hpp"

namespace mainstay::adapters::tryton {
namespace {

INSTANTIATE_TEST_SUITE_P(LostResponses, TrytonOperations, testing::Bool());

TEST_P(TrytonOperations, AShortPickReplacesThePlannedMoves) {
  plan_shipment();
  run("shipment", R"({"order":"S","lines":[{"item":"BRASS","quantity":2.5,"location":"A"},
    {"item":"BRASS","quantity":4,"location":"B","lot":"L"}]})");
  EXPECT_EQ(moves("stock.shipment.out", "inventory_moves", "origin"),
            (Texts{"2.5 4>9 stock.move,1", "4 5>9 stock.move,1"}));
  EXPECT_EQ(erp_.text("stock.move", 101, "lot"), "1");
  EXPECT_EQ(erp_.text("stock.move", 101, "state"), "assigned");
  EXPECT_EQ(erp_.rows("stock.lot"), 1U);
  key_ = "second";
  EXPECT_THAT(refusal("shipment", R"({"order":"S"})"), HasSubstr("no open shipment for order S"));
}

TEST_P(TrytonOperations, AShipmentStaysOpenIfTheErpContradictsIt) {
  plan_shipment();
  EXPECT_THAT(refusal("shipment", "{}"), HasSubstr("a shipment or an order"));
  answer("stock.shipment.out.assign_try", "false");
  EXPECT_THAT(run("shipment", R"({"shipment":"9"})", Verdict::conflict), HasSubstr("enough stock"));
  erp_.set("stock.move", 3, "state", text("done"));
  EXPECT_THAT(refusal("shipment", R"({"shipment":"9","lines":[{"item":"BRASS","quantity":1}]})"),
              HasSubstr("already posted"));
  EXPECT_EQ(moves("stock.shipment.out", "inventory_moves", "state"),
            (Texts{"10 8>9 done", "10 8>9 draft"}));
}

TEST_P(TrytonOperations, AReceiptTakesTheUnclaimedMoveAndSplitsItOverBins) {
  plan_purchase();
  erp_.put("purchase.purchase", R"({"id":2,"number":"Q"})");
  EXPECT_THAT(refusal("receipt", R"({"order":"Q","item":"BRASS","quantity":1})"),
              HasSubstr("expects no delivery of item BRASS"));
  run("receipt", R"({"order":"P","lines":[{"item":"BRASS","quantity":0.1,"location":"A","lot":"L"},
    {"item":"BRASS","quantity":0.2,"location":"B","lot":"M"}]})");
  EXPECT_EQ(erp_.text("stock.shipment.in", 1, "supplier"), "7");
  EXPECT_EQ(moves("stock.shipment.in", "incoming_moves", "id"), Texts{"0.3 8>9 2"});
  EXPECT_EQ(moves("stock.shipment.in", "inventory_moves", "lot"),
            (Texts{"0.1 8>4 1", "0.2 8>5 2"}));
}

TEST_P(TrytonOperations, ACountOfZeroIsEnteredAndKeepsUncountedItems) {
  plan_count();
  EXPECT_THAT(refusal("count", R"({"location":"B","item":"BRASS","quantity":-1})"),
              HasSubstr("negative"));
  run("count", R"({"location":"B","date":"2024-02-29","lines":[{"item":"BRASS","quantity":0}]})");
  EXPECT_EQ(stored("stock.inventory"), json::canonical_text(json_of(R"({
    "id":1,"number":"HUB:K","state":"done","company":1,"location":5,"date":"2024-02-29",
    "empty_quantity":"keep","lines":[["create",[{"product":3,"quantity":0}]]]})")));
}

TEST_P(TrytonOperations, ProductionPostsDifferencesEvenBeyondThePlan) {
  plan_production();
  run("production_report", R"({"order":"M","good":4})");
  run("production_report", R"({"order":"M","good":3})");
  EXPECT_EQ(moves("production", "outputs", "state"),
            (Texts{"1 8>9 draft", "4 8>9 done", "6 8>9 draft"}));
  run("production_report", R"({"order":"M","good":10})");
  run("production_report", R"({"order":"M","good":12.5})");
  EXPECT_EQ(moves("production", "outputs", "state"),
            (Texts{"1 8>9 draft", "4 8>9 done", "6 8>9 done", "2.5 8>9 done"}));
  EXPECT_EQ(erp_.text("stock.move", 102, "unit_price/decimal"), "2.50");
}

TEST_P(TrytonOperations, AFinalReportDropsTheRestAndEndsOnlyItsOwnWork) {
  plan_production();
  workflow("production.work", {{"start", "draft", "running"}, {"stop", "running", "finished"}});
  erp_.put("production.work", R"({"id":1,"production":1,"state":"draft"})");
  erp_.put("production.work", R"({"id":2,"production":2,"state":"running"})");
  run("production_report", R"({"order":"M","good":7,"final":true})");
  EXPECT_EQ(moves("production", "outputs", "product"), (Texts{"1 8>9 77", "7 8>9 3"}));
  EXPECT_EQ(erp_.text("production.work", 1, "state"), "finished");
  EXPECT_EQ(erp_.text("production.work", 2, "state"), "running");
  EXPECT_THAT(refusal("production_report", R"({"order":"M","good":8})"), HasSubstr("so far is 7"));
}

TEST_P(TrytonOperations, OutputIsPostedInTheUnitOfItsMove) {
  plan_production();
  erp_.set("production", 1, "uom", integer(1));
  erp_.set("stock.move", 2, "uom", integer(2));
  run("production_report", R"({"order":"M","good":"0.25"})");
  EXPECT_EQ(moves("production", "outputs", "state"),
            (Texts{"1 8>9 draft", "250 8>9 done", "9750 8>9 draft"}));
}

TEST_P(TrytonOperations, StockThatDiffersFromTheReportsCausesAWarning) {
  const auto warning_of = [this](const char* report) {
    run("production_report", report);
    const auto result = effects_.apply({"K", "production_report", "", json_of(report)});
    return text_at(result.receipt, "/mainstay_warning");
  };
  plan_production();
  EXPECT_EQ(warning_of(R"({"order":"M","good":6})"), "");
  EXPECT_EQ(warning_of(R"({"order":"M","good":5})"), "") << "later reports may catch up";
  const char* last = R"({"order":"M","good":5,"final":true})";
  EXPECT_THAT(warning_of(last), testing::AllOf(HasSubstr("only 5"), HasSubstr("ends at 5 of 10")));
  erp_.set("production", 1, "write_uid", integer(rpc_.user() + 1));
  EXPECT_THAT(warning_of(last), testing::Not(HasSubstr("ends at")));
}

TEST_P(TrytonOperations, AnotherUsersOutputHoldsAReportUntilItIsDeclared) {
  plan_production();
  run("production_report", R"({"order":"M","good":6})");
  erp_.set("stock.move", 2, "write_uid", integer(rpc_.user() + 1));
  const integration::Effect report{"K", "production_report", "",
                                   json_of(R"({"order":"M","good":8})")};
  EXPECT_EQ(integration::missing_setting_of(effects_.apply(report)), "settings.foreign_output");
  Effects declared{rpc_, {.includes_foreign_output = true}};
  for (int i = 0; i < 20 && declared.apply(report).verdict == Verdict::unknown; ++i) continue;
  EXPECT_EQ(moves("production", "outputs", "state"),
            (Texts{"1 8>9 draft", "6 8>9 done", "2 8>9 done", "2 8>9 draft"}));
}

TEST_P(TrytonOperations, ProductionNeedsMaterialAndAnOutput) {
  plan_production();
  const char* report = R"({"order":"M","good":1})";
  answer("production.assign_try", "false");
  EXPECT_THAT(run("production_report", report, Verdict::conflict), HasSubstr("enough stock"));
  erp_.set("production", 1, "state", text("running"));
  erp_.set("production", 1, "outputs", ids({1}));
  EXPECT_THAT(refusal("production_report", report), HasSubstr("as an output"));
}

TEST_P(TrytonOperations, AnOrderKeepsAPriceOfZeroAndAsksForAMissingOne) {
  workflow("sale.sale", {{"quote", "draft", "quotation"}, {"confirm", "quotation", "confirmed"}});
  erp_.put("party.party", R"({"id":7,"code":"C"})");
  erp_.put("company.company", R"({"id":1,"currency":1})");
  erp_.put("currency.currency", R"({"id":2,"code":"CNY"})");
  erp_.put("account.invoice.payment_term", R"({"id":30})");
  answer("sale.sale.on_change", R"([{"invoice_address":11,"shipment_address":12}])");
  erp_.on("model.sale.line.on_change", [](const json::Array& given, const Value&) {
    return id_at(given[0], "_parent_sale.currency") == 2 ? R"([{"unit_price":"1.2345"}])" : "[{}]";
  });
  EXPECT_THAT(refusal("order", R"({"customer":"C","item":"BRASS","quantity":1})"),
              HasSubstr("no price for BRASS"));
  run("order", R"({"customer":"C","currency":"CNY","customer_reference":"R","date":"2024-02-29",
    "lines":[{"item":"BRASS","quantity":50,"unit":"g","price":0},{"item":"BRASS","quantity":2}]})");
  EXPECT_EQ(stored("sale.sale"), json::canonical_text(json_of(R"({
    "id":1,"reference":"HUB:K","state":"confirmed","company":1,"party":7,"currency":2,"warehouse":6,
    "invoice_address":11,"shipment_address":12,"payment_term":30,"description":"R",
    "sale_date":"2024-02-29","invoice_method":"order","shipment_method":"order","lines":[["create",[
      {"type":"line","sequence":10,"product":3,"quantity":50,"unit":2,"unit_price":0},
      {"type":"line","sequence":20,"product":3,"quantity":2,"unit":1,"unit_price":1.2345}]]]})")));
}

TEST_P(TrytonOperations, ACancelledDocumentIsNeitherRevivedNorReplaced) {
  for (const auto& [type, model] : {std::pair{"order", "sale.sale"},
                                    {"count", "stock.inventory"},
                                    {"receipt", "stock.shipment.in"},
                                    {"shipment", "stock.shipment.out"},
                                    {"stock_move", "stock.shipment.internal"}}) {
    erp_.put(model, R"({"id":1,"reference":"HUB:K","number":"HUB:K","state":"cancelled"})");
    EXPECT_THAT(refusal(type, "{}"), HasSubstr("cancelled")) << type;
    EXPECT_EQ(erp_.rows(model), 1U);
  }
}

TEST_P(TrytonOperations, AReturnIsLeftToAClerk) {
  EXPECT_THAT(refusal("stock_move", R"({"return":true})"), HasSubstr("Enter the return shipment"));
}

TEST_P(TrytonOperations, ACountIsConvertedToTheUnitOfTheItem) {
  plan_count();
  EXPECT_THAT(refusal("count", R"({"location":"A","item":"BRASS","quantity":5,"unit":"m"})"),
              HasSubstr("5.00 m of item BRASS"));
  run("count", R"({"location":"A","item":"BRASS","quantity":350,"unit":"g"})");
  EXPECT_EQ(erp_.text("stock.inventory", 1, "lines/0/1/0/quantity"), "0.35");
}

TEST_P(TrytonOperations, AReceiptIsConvertedToTheUnitOfThePurchase) {
  plan_purchase();
  EXPECT_THAT(refusal("receipt", R"({"order":"P","item":"BRASS","quantity":5,"unit":"g"})"),
              HasSubstr("exactly in kg"));
  EXPECT_EQ(erp_.rows("stock.shipment.in"), 0U);
  run("receipt", R"({"order":"P","lines":[{"item":"BRASS","quantity":500,"unit":"g","location":"A"},
    {"item":"BRASS","quantity":2,"unit":"kg","location":"B"}]})");
  EXPECT_EQ(moves("stock.shipment.in", "incoming_moves", "uom"), Texts{"2.5 8>9 1"});
  EXPECT_EQ(moves("stock.shipment.in", "inventory_moves", "uom"), (Texts{"0.5 8>4 1", "2 8>5 1"}));
}

TEST_P(TrytonOperations, APickIsConvertedToTheUnitOfTheShipmentIfItNamesAnother) {
  plan_shipment();
  for (Id id = 1; id <= 4; ++id) erp_.set("stock.move", id, "uom", integer(2));
  run("shipment", R"({"shipment":"9","lines":[
    {"item":"BRASS","quantity":0.01,"unit":"kg","location":"A"},
    {"item":"BRASS","quantity":3,"location":"B"}]})");
  EXPECT_EQ(moves("stock.shipment.out", "inventory_moves", "uom"), (Texts{"10 4>9 2", "3 5>9 2"}));
}

TEST_P(TrytonOperations, AnUnusableFactorIsRefused) {
  for (const char* factor : {"0", "1e999", "null"}) {
    erp_.set("product.uom", 2, "factor", json_of(factor));
    EXPECT_THAT(refusal("count", R"({"location":"A","item":"BRASS","quantity":50,"unit":"g"})"),
                HasSubstr("exactly in kg"));
  }
}

TEST_P(TrytonOperations, AReceiptKeepsLinesWithoutALocation) {
  plan_purchase();
  run("receipt", R"({"order":"P","lines":[{"item":"BRASS","quantity":1,"location":"A"},
    {"item":"BRASS","quantity":2,"lot":"L"},{"item":"BRASS","quantity":3}]})");
  EXPECT_EQ(moves("stock.shipment.in", "inventory_moves", "lot"),
            (Texts{"1 8>4 ", "2 8>9 1", "3 8>9 "}));
}

TEST_P(TrytonOperations, AReceiptFillsTheOrderLinesInTurnAndTheLastTakesTheExcess) {
  plan_purchase();
  add_move(R"({"id":4,"purchase":1,"uom":2,"quantity":500})");
  add_move(R"({"id":5,"origin":"stock.move,4","uom":2,"quantity":2000})");
  add_move(R"({"id":6,"origin":"stock.move,2"})");
  on("stock.shipment.in", "receive", [this](const json::Array&, const Value&) {
    erp_.set_unlocked("stock.shipment.in", 1, "state", text("received"));
    erp_.set_unlocked("stock.shipment.in", 1, "inventory_moves", ids({5, 6}));
    return "null";
  });
  run("receipt", R"({"order":"P","lines":[{"item":"BRASS","quantity":11,"unit":"kg","lot":"L"},
    {"item":"BRASS","quantity":1000,"unit":"g","location":"B"}]})");
  EXPECT_EQ(moves("stock.shipment.in", "incoming_moves", "lot"), (Texts{"10 8>9 1", "2000 8>9 "}));
  EXPECT_EQ(moves("stock.shipment.in", "inventory_moves", "lot"),
            (Texts{"1000 8>9 1", "10 8>9 1", "1000 8>5 "}));
}

TEST_P(TrytonOperations, APickIsSpreadOverOrderLinesInDifferentUnits) {
  plan_shipment();
  for (const Id id : {1, 3}) erp_.set("stock.move", id, "uom", integer(2));
  EXPECT_THAT(refusal("shipment", R"({"shipment":"9","lines":[{"item":"BRASS","quantity":15}]})"),
              HasSubstr("must name a unit"));
  run("shipment", R"({"shipment":"9","lines":[{"item":"BRASS","quantity":20,"unit":"g"}]})");
  EXPECT_EQ(moves("stock.shipment.out", "inventory_moves", "uom"),
            (Texts{"10 8>9 2", "0.01 8>9 1"}));
}

TEST_P(TrytonOperations, AFullPickWithoutALocationKeepsItsLot) {
  plan_shipment();
  erp_.set("stock.shipment.out", 1, "warehouse_storage", integer(8));
  erp_.set("stock.move", 3, "from_location", integer(4));
  run("shipment", R"({"shipment":"9","lines":[{"item":"BRASS","quantity":20,"lot":"L"}]})");
  EXPECT_EQ(moves("stock.shipment.out", "inventory_moves", "lot"), (Texts{"10 8>9 1", "10 8>9 1"}));
}

TEST_P(TrytonOperations, AnExcessDoesNotTakeTheLotOfAnotherLine) {
  plan_mixed_purchase(4);
  run("receipt", R"({"order":"P","lines":[{"item":"BRASS","quantity":11,"unit":"kg","lot":"L"},
    {"item":"BRASS","quantity":1,"unit":"kg"}]})");
  EXPECT_EQ(moves("stock.shipment.in", "inventory_moves", "lot"),
            (Texts{"10 8>9 1", "1000 8>9 1", "1000 8>9 "}));
}

TEST_P(TrytonOperations, AnExcessThatCannotBeConvertedStaysInItsUnit) {
  plan_mixed_purchase(2);
  run("receipt", R"({"order":"P","lines":[{"item":"BRASS","quantity":503,"unit":"g"},
    {"item":"BRASS","quantity":2,"unit":"kg"},{"item":"BRASS","quantity":4,"unit":"g"}]})");
  EXPECT_EQ(moves("stock.shipment.in", "incoming_moves", "uom"), (Texts{"507 8>9 2", "2 8>9 1"}));
  EXPECT_EQ(moves("stock.shipment.in", "inventory_moves", "uom"),
            (Texts{"503 8>9 2", "2 8>9 1", "4 8>9 2"}));
}

TEST_P(TrytonOperations, AShipmentThatWasPostedWithoutItsLotIsResumed) {
  plan_shipment();
  erp_.set("stock.move", 3, "state", text("done"));
  run("shipment", R"({"shipment":"9","lines":[{"item":"BRASS","quantity":20,"lot":"L"}]})");
  EXPECT_EQ(moves("stock.shipment.out", "inventory_moves", "lot"), (Texts{"10 8>9 ", "10 8>9 "}));
}

TEST_P(TrytonOperations, APickWithoutALotFitsAPostedMoveWithOne) {
  plan_shipment();
  add_move(R"({"id":3,"from_location":4,"lot":1,"state":"done"})");
  add_move(R"({"id":4,"from_location":4,"lot":7,"state":"done"})");
  run("shipment", R"({"shipment":"9","lines":[{"item":"BRASS","quantity":10,"location":"A"},
    {"item":"BRASS","quantity":10,"location":"A","lot":"L"}]})");
  EXPECT_EQ(moves("stock.shipment.out", "inventory_moves", "lot"), (Texts{"10 4>9 1", "10 4>9 7"}));
}

TEST_P(TrytonOperations, AReceiptWithoutADockSplitsItsIncomingMoves) {
  input_ = 9;
  plan_purchase();
  workflow("stock.shipment.in", {{"receive", "draft", "done"}});
  for (const int id : {2, 4})
    add_move(fmt::format(R"({{"id":{},"purchase":1,"origin":"purchase.line,1"}})", id));
  run("receipt", R"({"order":"P","lines":[{"item":"BRASS","quantity":7,"location":"A","lot":"L"},
    {"item":"BRASS","quantity":3},{"item":"BRASS","quantity":5,"location":"B","lot":"M"}]})");
  EXPECT_EQ(moves("stock.shipment.in", "incoming_moves", "lot"),
            (Texts{"7 8>4 1", "5 8>5 2", "3 8>9 "}));
  EXPECT_EQ(erp_.text("stock.move", 101, "origin"), "purchase.line,1");
}

TEST_P(TrytonOperations, AShortPickStaysInTheFirstReservedBin) {
  plan_shipment();
  erp_.set("stock.shipment.out", 1, "warehouse_storage", integer(8));
  erp_.set("stock.move", 3, "from_location", integer(4));
  run("shipment", R"({"shipment":"9","lines":[{"item":"BRASS","quantity":3}]})");
  EXPECT_EQ(moves("stock.shipment.out", "inventory_moves", "id"), Texts{"3 4>9 3"});
}

TEST_P(TrytonOperations, APickFillsTheOrderLineThatItNames) {
  plan_shipment();
  add_move(R"({"id":1,"origin":"sale.line,71"})");
  add_move(R"({"id":2,"origin":"sale.line,72"})");
  run("shipment", R"({"order":"S","lines":[{"item":"BRASS","quantity":1,"location":"B"},
    {"item":"BRASS","quantity":4,"location":"A","order_line":"72"}]})");
  EXPECT_EQ(moves("stock.shipment.out", "inventory_moves", "origin"),
            (Texts{"1 5>9 stock.move,1", "4 4>9 stock.move,2"}));
}

TEST_P(TrytonOperations, AReceiptFillsTheOrderLinesThatItNames) {
  plan_mixed_purchase(4);
  erp_.set("stock.move", 2, "origin", text("purchase.line,4"));
  erp_.set("stock.move", 4, "origin", text("purchase.line,2"));
  run("receipt", R"({"order":"P","lines":[
    {"item":"BRASS","quantity":0.2,"unit":"kg","location":"A","order_line":"2"},
    {"item":"BRASS","quantity":3,"unit":"kg","location":"B","order_line":"4"}]})");
  EXPECT_THAT(moves("stock.shipment.in", "inventory_moves", "origin"),
              testing::UnorderedElementsAre("200 8>4 stock.move,4", "3 8>5 stock.move,2"));
}

TEST_P(TrytonOperations, ATruckIsDoneWhenEachOfItsOrdersIsShipped) {
  plan_shipment();
  const char* truck = R"({"order":"S","lines":[{"item":"BRASS","quantity":2,"order":"T"},
    {"item":"BRASS","quantity":4}]})";
  EXPECT_THAT(refusal("shipment", truck), HasSubstr("no order T"));
  erp_.put("sale.sale", R"({"id":2,"number":"T","shipments":[2]})");
  erp_.put("stock.shipment.out",
           R"({"id":2,"state":"draft","outgoing_moves":[5],"inventory_moves":[6]})");
  add_move(R"({"id":5})");
  add_move(R"({"id":6,"origin":"stock.move,5"})");
  run("shipment", truck);
  EXPECT_EQ(erp_.text("stock.shipment.out", 1, "reference"), "HUB:K");
  EXPECT_EQ(erp_.text("stock.shipment.out", 2, "reference"), "HUB:K #T");
  EXPECT_EQ(std::stod(erp_.text("stock.move", 3, "quantity")), 4);
  EXPECT_EQ(std::stod(erp_.text("stock.move", 6, "quantity")), 2);
}

TEST_P(TrytonOperations, APickNeedsAUnitIfItsItemIsPlannedInSeveral) {
  plan_mixed_shipment();
  EXPECT_THAT(refusal("shipment", R"({"shipment":"9","lines":[{"item":"BRASS","quantity":500},
    {"item":"BRASS","quantity":10}]})"),
              HasSubstr("must name a unit"));
  run("shipment", R"({"shipment":"9","lines":[{"item":"BRASS","quantity":500,"unit":"g"},
    {"item":"BRASS","quantity":10,"unit":"kg"}]})");
  EXPECT_THAT(moves("stock.shipment.out", "inventory_moves", "uom"),
              testing::UnorderedElementsAre("10 8>9 1", "500 8>9 2"));
}

TEST_P(TrytonOperations, AReceiptNeedsAUnitIfItsItemIsPlannedInSeveral) {
  plan_mixed_purchase(4);
  EXPECT_THAT(refusal("receipt", R"({"order":"P","item":"BRASS","quantity":5})"),
              HasSubstr("must name a unit"));
  EXPECT_EQ(receipts_, 0);
}

TEST_P(TrytonOperations, ADateIsUsedAsWrittenOrRefused) {
  answer("ir.date.today", R"({"__class__":"date","year":2024,"month":3,"day":4})");
  plan_count();
  const auto dated = [](const std::string& day) {
    return R"({"location":"A","item":"BRASS","quantity":1,"date":")" + day + "\"}";
  };
  for (const char* day : {"01/02/2024", "01.02.24", "2023-02-29", "1701102015"})
    EXPECT_THAT(refusal("count", dated(day)), HasSubstr(day));
  Id id = 0;
  for (const char* day : {"2024-02-29T00:30:00+08:00", "2024/02/29 23:59", "20240229", "29.02.2024",
                          "29/02/2024", "2/29/2024", "2024/2/29", "02/29/24"}) {
    key_ = day;
    run("count", dated(day));
    EXPECT_EQ(text_at(rpc_.read("stock.inventory", {++id}, {}).value().at(0), "/date"),
              "2024-02-29");
  }
  for (const char* day : {"00000000", "0000-00-00 00:00:00", "03/04/2024", "04/03/2024"}) {
    key_ = day;
    run("count", dated(day));
    EXPECT_EQ(text_at(rpc_.read("stock.inventory", {++id}, {}).value().at(0), "/date"), "");
  }
}

}  // namespace
}  // namespace mainstay::adapters::tryton
