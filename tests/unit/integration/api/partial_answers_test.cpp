// Tests the cases in which docs/answers.md marks a query result as partial: missing messages,
// orders whose progress is uncertain, and purges.
#include <chrono>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <gmock/gmock.h>

#include "runtime/cluster/placement/rows.hpp"
#include "runtime/integration/canonical/ledger_indexes.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/status/notices.hpp"
#include "tests/unit/api/callers.hpp"
#include "tests/unit/api/region_pair.hpp"
#include "tests/unit/integration/api/question_fixture.hpp"

namespace mainstay::api {
namespace {

constexpr const char* credited = R"({"reason":"return","order":"O","shipment":"S"})";
constexpr const char* owed_again =
    R"({"reason":"return","shipment":"S","extension":{"owed_again":true}})";

class PartialAnswerTest : public QuestionTest {
 protected:
  // Stores an order for ten kilograms of item A. `more` adds JSON fields to the order, and
  // `of_line` adds them to its line.
  void order(const char* number, const char* more = "", const char* of_line = "") {
    put("orders", number,
        fmt::format(R"({{"order":"{}",
        "lines":[{{"line":"1","item":"A","unit":"KG","quantity":"10"{}}}]{}}})",
                    number, of_line, more));
  }
  void ship_part(const std::string& quantity) {
    ship("S", "shipped", "C",
         (R"({"line":"1","item":"A","unit":"KG","shipped":")" + quantity + "\"}").c_str());
  }
  void reject(const std::string& body, const char* content_type) {
    auto letter = park("file", body, "no such unit");
    letter.content_type = content_type;
    save(letter);
  }
  void hide_the_hub() {
    caller = new_caller(backend, Role::reader,
                        std::vector<std::string>{"locations", "stock_moves", "items"});
  }
  // Declares the ledger as an earlier release did. `more` adds JSON fields to the declaration.
  void declare_standard_ledger(const std::string& more = "") {
    backend.declare("stock_moves", R"({"kind":"ledger",
        "ledger":{"dimensions":["item","lot","location","unit"],"scale":3},
        "schema":{"$id":"urn:mainstay:record:stock_moves"})" +
                                       more + "}");
  }
  // Runs the leader's upkeep, and lets the node build the indexes.
  void add_indexes() {
    auto patch = integration::add_ledger_indexes(*backend.state);
    ASSERT_TRUE(patch);
    patch->operation = backend.make_operation_id();
    ASSERT_FALSE(backend.apply(*patch).refused);
    backend.tick();
    EXPECT_FALSE(integration::add_ledger_indexes(*backend.state));
  }
  // Returns how many orders a purge would take.
  std::string purgeable_orders() {
    const char* body = R"({"before":"2099-01-01T00:00:00Z","dry_run":true})";
    const auto plan = post("/v1/collections/orders/purge", body, caller);
    EXPECT_EQ(plan.status, 200) << plan.body.view();
    return at(plan, "/parts/0/records").empty() ? "0" : at(plan, "/parts/0/records");
  }
  std::string found(const std::string& text) {
    return rows("search?q=" + text, {"collection", "key", "match"});
  }
};

TEST_F(PartialAnswerTest, APausedAdapterIsNamedOnlyToThoseWhoMayReadTheHub) {
  const placement::Placement paused{"wms", 1, "b", 1, true, 0, ""};
  put_row(backend, integration::hub::adapters, "wms", to_value(placement::adapters, paused));
  EXPECT_EQ(gaps("stock"), R"(stopped_sources ["wms"];)");
  hide_the_hub();
  EXPECT_EQ(gaps("stock"), R"(stopped_sources ["stock_moves"];)");
}

TEST_F(PartialAnswerTest, ADeadLetterCountsIfItNamesTheSubject) {
  reject("item,quantity\nBOLT,12\n", "text/csv");
  EXPECT_EQ(gaps("stock?item=BOLT"), R"(dead_letters ["wms/in/file"];)");
  EXPECT_EQ(gaps("stock?item=BOL") + gaps("stock?item=12"), "");
  EXPECT_EQ(found("BOLT"), "hub-letters wms/in/file rejected;");
  hide_the_hub();
  EXPECT_EQ(gaps("stock?item=BOLT"), R"(dead_letters ["stock_moves"];)");
  EXPECT_EQ(found("BOLT"), "");
}

TEST_F(PartialAnswerTest, ARejectedLineWithoutALotMayHaveAnyLotOfItsItem) {
  book("9", "L", "SUPPLIER", "W");
  reject(R"({"lines":[{"item":"A","Batch":"K"},{"item":"B"}]})", "application/json");
  EXPECT_EQ(gaps("recall?lot=L"), "");
  reject(R"({"lines":[{"item":"A","Batch":"-"}]})", "application/json");
  EXPECT_EQ(gaps("recall?lot=L"), R"(dead_letters ["wms/in/file"];)");
}

TEST_F(PartialAnswerTest, AQuarantinedFileCountsAfterItsDeadLetterIsClosed) {
  auto letter = park("moves.csv@1", "", "unreadable");
  letter.state = integration::LetterState::discarded;
  save(letter);
  EXPECT_EQ(gaps("stock"), "");
  const integration::Notice notice{"quarantined", "bad/moves.0123456789abcdef.csv", "unreadable"};
  for (const auto& row : integration::notice_changes(*backend.state, "wms", {notice}))
    put(row.collection.c_str(), row.key, std::string{row.value.view()});
  EXPECT_EQ(gaps("stock"), R"(quarantined_files ["wms/bad/moves.0123456789abcdef.csv"];)");
  hide_the_hub();
  EXPECT_EQ(gaps("stock"), R"(quarantined_files ["stock_moves"];)");
}

TEST_F(PartialAnswerTest, ASilentRegionMayHaveNewerWrites) {
  RegionPair regions{backend, clock};
  EXPECT_EQ(gaps("stock"), "");
  regions.pass(std::chrono::hours{1});
  EXPECT_EQ(gaps("stock"), R"(delayed_region ["south"];)");
}

TEST_F(PartialAnswerTest, AGapNamesTwentyOrdersWithoutADueDateAndMentionsTheRest) {
  order("LATE", R"(,"requested":"2023-11-13")");
  order("TODAY", R"(,"requested":"2023-11-14")");
  order("O");
  EXPECT_EQ(rows("orders?overdue=true", {"key"}), "LATE;");
  EXPECT_EQ(gaps("orders?overdue=true"), R"(unknown_due_dates ["O"];)");
  for (int number = 10; number < 30; ++number) order(fmt::format("P{}", number).c_str());
  EXPECT_THAT(at(query("orders?overdue=true"), "/gaps/0/text"),
              testing::EndsWith("P27, P28 and others."));
}

TEST_F(PartialAnswerTest, TheMovesOfAnOrderCorrectItsShipments) {
  order("O", "", R"(,"extension":{"shipped":"0"})");
  const char* sale = R"({"reason":"ship","order":"O","shipment":"S"})";
  book("10", "L", "W", "CUSTOMER", sale);
  EXPECT_EQ(progress(), "shipped 100;") << "the shipment is missing";
  ship_part("10");
  book("10", "L", "CUSTOMER", "W", "{}", R"(,"reverses":"m1")");
  EXPECT_EQ(progress(), "unshipped 0;");
  book("10", "K", "W", "CUSTOMER", sale);
  book("1", "K", "CUSTOMER", "W",
       R"({"reason":"return","shipment":"OTHER","extension":{"owed_again":true}})");
  book("2", "K", "CUSTOMER", "W", credited);
  EXPECT_EQ(progress(), "shipped 100;") << "the return is credited";
  book("4", "K", "CUSTOMER", "W", owed_again);
  EXPECT_EQ(gaps("orders") + progress(), "partial 60;");
  declare_standard_ledger();
  add_indexes();
  EXPECT_EQ(gaps("orders") + progress(), "partial 60;");
}

TEST_F(PartialAnswerTest, AnOrderListsTheMovesThatContradictItsShipments) {
  order("O");
  put("shipments", "S", R"({"shipment":"S","status":"shipped","order":"O","tracking":"T1",
      "lines":[{"order":"P","item":"A","unit":"KG","shipped":"1"},
               {"item":"A","unit":"KG","shipped":"10"}]})");
  book("10", "L", "W", "CUSTOMER", R"({"reason":"ship","order":"O","shipment":"S"})");
  book("2", "L", "CUSTOMER", "W", credited);
  const auto moves = [this] { return rows("orders?key=O", {"kind", "quantity"}, "rows/0/moves"); };
  EXPECT_EQ(rows("orders?key=O", {"tracking", "lines/0/quantity"}, "rows/0/shipments") + moves(),
            "T1 10;");
  book("4", "L", "CUSTOMER", "W",
       R"({"reason":"return","order":"O","extension":{"owed_again":true}})");
  book("1", "L", "CUSTOMER", "W", R"({"extension":{"reverses":"m1"}})");
  EXPECT_EQ(progress() + moves(), "partial 50;departure 10;return -4;reversal -1;");
}

TEST_F(PartialAnswerTest, CurrentStockLeavesOutTheMovesOfTheFuture) {
  book("1", "L", "SUPPLIER", "W", R"({"time":"2023-11-15T06:00:00Z"})");
  book("8", "L", "SUPPLIER", "W", R"({"time":"2032-11-14T06:00:00Z"})");
  EXPECT_EQ(stock("") + gaps("stock"), R"(W 1;future_entries ["m2"];)");
  EXPECT_EQ(stock("basis=commit") + gaps("stock?item=B"), "W 9;");
  declare_standard_ledger();
  add_indexes();
  book("3", "L", "W", "SUPPLIER", R"({"extension":{"reverses":"m2"}})");
  EXPECT_EQ(stock("") + gaps("stock"), R"(W 1;future_entries ["m2"];)");
  book("5", "L", "W", "SUPPLIER", R"({"extension":{"reverses":"m2"}})");
  EXPECT_EQ(stock("") + gaps("stock"), "W 1;");
}

TEST_F(PartialAnswerTest, SearchFindsATrackingNumberHoweverItIsStored) {
  put("shipments", "S", R"({"customer_reference":"PO7","tracking":"sf 1234 5678, SF999",
      "extension":{"more_tracking":["JD-42"]}})");
  for (const char* text : {"SF12345678", "sf%20999", "JD42", "PO7"})
    EXPECT_EQ(found(text), "shipments S field;") << text;
  EXPECT_EQ(found("SF123") + found(http::percent_encode("批1234")), "");
  put("shipments", "T", R"({"tracking":"1234"})");
  EXPECT_EQ(found("1234"), "shipments T field;shipments S field;") << "a whole number comes first";
  hide_the_hub();
  EXPECT_THAT(csv("search?q=SF999&"), testing::ContainsRegex("INCOMPLETE: The token.*shipments"));
}

TEST_F(PartialAnswerTest, ALaterDeliveryDoesNotShowThatAReturnIsOwedAgain) {
  order("O");
  ship_part("5");
  book("5", "L", "CUSTOMER", "W",
       R"({"reason":"return","order":"O","time":"2023-06-02T08:00:00Z"})");
  put("shipments", "T", R"({"shipment":"T","status":"shipped","order":"O",
      "shipped_at":"2023-06-03T08:00:00Z","lines":[{"item":"A","unit":"KG","shipped":"5"}]})");
  EXPECT_EQ(gaps("orders") + progress(), "shipped 100;");
  book("2", "L", "CUSTOMER", "W", owed_again);
  EXPECT_EQ(progress(), "partial 80;");
  book("2", "L", "W", "CUSTOMER", "{}", R"(,"reverses":"m2")");
  EXPECT_EQ(progress(), "shipped 100;") << "the return was a mistake";
}

TEST_F(PartialAnswerTest, CopiesOfAnOrderInTwoSystemsAreNamed) {
  const char* copy = R"(,"extension":{"copy_of":"shop/1"})";
  order("shop/1");
  order("erp/7", copy);
  EXPECT_EQ(gaps("orders") + rows("orders", {"key"}), "erp/7;");
  order("tms/8", copy);
  EXPECT_EQ(gaps("orders"), R"(differing_copies ["shop/1"];)");
  order("tms/8", R"(,"status":"cancelled","extension":{"copy_of":"shop/1"})");
  EXPECT_EQ(gaps("orders"), "");
}

TEST_F(PartialAnswerTest, ProgressIsUnknownToATokenThatMayNotReadShipments) {
  order("O");
  ship_part("10");
  caller = new_caller(backend, Role::reader, std::vector<std::string>{"order*"});
  EXPECT_EQ(gaps("orders") + progress(), R"(no_access ["shipments"];unknown 0;)");
  EXPECT_EQ(rows("orders", {"lines/0/shipped", "lines/0/open", "lines/0/quantity"}), "  10;");
  order("O", R"(,"status":"closed")");
  EXPECT_EQ(rows("orders", {"lines/0/shipped", "lines/0/open"}), " 0;");
}

TEST_F(PartialAnswerTest, AShipmentInAnotherUnitNamesTheMissingRightToItems) {
  backend.declare("items");
  order("O");
  ship("S", "shipped", "C", R"({"line":"1","item":"A","unit":"BX","shipped":"1"})");
  caller =
      new_caller(backend, Role::reader, std::vector<std::string>{"order*", "shipments", "stock*"});
  EXPECT_THAT(gaps("orders"), testing::HasSubstr(R"(no_access ["items"];)"));
  EXPECT_EQ(progress(), "unknown 0;");
}

TEST_F(PartialAnswerTest, HiddenMovesMakeAListPartialOnlyIfTheyChangeIt) {
  const auto admin = caller;
  const auto planner =
      new_caller(backend, Role::reader, std::vector<std::string>{"order*", "shipments"});
  const auto planner_gaps = [&](const char* target) {
    caller = planner;
    std::string found = gaps(target);
    caller = admin;
    return found;
  };
  put("locations", "PUB", R"({"location":"PUB","type":"customer"})");
  order("O");
  ship_part("10");
  book("10", "L", "W", "PUB", R"({"reason":"ship","order":"O","shipment":"S"})");
  book("2", "L", "PUB", "W", credited);
  EXPECT_EQ(planner_gaps("orders"), "");
  book("4", "L", "PUB", "W", owed_again);
  EXPECT_EQ(planner_gaps("orders?open=true"), R"(no_access ["stock_moves"];)");
  order("O", R"(,"status":"closed")");
  EXPECT_EQ(planner_gaps("orders?open=true"), "");
  caller = planner;
  EXPECT_EQ(gaps("orders") + progress(), R"(no_access ["stock_moves"];closed 100;)");
}

TEST_F(PartialAnswerTest, APurgeKeepsAnOrderWhileItsMovesReopenIt) {
  order("O");
  ship_part("10");
  const char* sale = R"({"reason":"ship","order":"O","shipment":"S"})";
  book("10", "L", "W", "CUSTOMER", sale);
  EXPECT_EQ(progress() + purgeable_orders(), "shipped 100;1");
  book("10", "L", "CUSTOMER", "W", "{}", R"(,"reverses":"m1")");
  EXPECT_EQ(progress() + purgeable_orders(), "unshipped 0;0");
  declare_standard_ledger();
  add_indexes();
  EXPECT_EQ(progress() + purgeable_orders(), "unshipped 0;0");
  book("10", "K", "W", "CUSTOMER", sale);
  book("2", "K", "CUSTOMER", "W", credited);
  EXPECT_EQ(progress() + purgeable_orders(), "shipped 100;1") << "the return is credited";
  book("4", "K", "CUSTOMER", "W", owed_again);
  EXPECT_EQ(progress() + purgeable_orders(), "partial 60;0");
  order("O", R"(,"derived":true)", R"(,"status":"closed","shipped":"10")");
  EXPECT_EQ(progress() + purgeable_orders(), "partial 60;0") << "an export has closed the line";
  order("O", R"(,"status":"closed")");
  EXPECT_EQ(progress() + purgeable_orders(), "closed 60;1");
}

TEST_F(PartialAnswerTest, OnlyAStandardLedgerGetsItsMissingIndexesAndKeepsItsSettings) {
  EXPECT_FALSE(integration::add_ledger_indexes(*backend.state));
  declare_standard_ledger(R"(,"description":"Ours","indexes":[{"name":"order","pointer":"/lot"}])");
  add_indexes();
  const char* target = "collections/stock_moves";
  EXPECT_EQ(at(query(target), "/declaration/description"), "Ours");
  EXPECT_EQ(rows(target, {"name", "pointer"}, "declaration/indexes"),
            "order /lot;reason /data/reason;order_key /data/extension/order_key;"
            "reverses /data/extension/reverses;time /data/time;");
  std::string own = R"({"name":"i0","pointer":"/lot"})";
  for (int i = 1; i < 16; ++i) own += fmt::format(R"(,{{"name":"i{}","pointer":"/lot"}})", i);
  declare_standard_ledger(R"(,"indexes":[)" + own + "]");
  EXPECT_FALSE(integration::add_ledger_indexes(*backend.state)) << "no room is left";
}

TEST_F(PartialAnswerTest, AShipmentWithAnOrderKeyCountsForThatOrderAlone) {
  order("O");
  order("P", R"(,"status":"closed")", R"(,"extension":{"shipped":"3"})");
  put("shipments", "S", R"({"shipment":"S","order":"P","status":"shipped",
      "extension":{"order_key":"O"},"lines":[{"item":"A","unit":"KG","shipped":"4"},
      {"item":"PALLET","unit":"EA","shipped":"1","extension":{"extra":true}}]})");
  EXPECT_EQ(gaps("orders") + rows("orders", {"lines/0/shipped", "lines/0/cancelled"}), "4 0;3 7;");
}

TEST_F(PartialAnswerTest, TheStockNamesAPositionWithOpeningsOfTwoTimes) {
  for (const char* time : {"2023-01-31", "2023-01-31", "2023-02-28"})
    book("5", "L", "SUPPLIER", "W",
         fmt::format(R"({{"reason":"opening","time":"{}T16:00:00Z"}})", time));
  EXPECT_EQ(gaps("stock"), R"(repeated_openings ["A/L/W"];)");
  EXPECT_EQ(gaps("stock?item=B") + gaps("stock?at=2023-01&zone=UTC"), "");
  book("5", "L", "W", "SUPPLIER", "{}", R"(,"reverses":"m3")");
  EXPECT_EQ(gaps("stock"), "");
  declare_standard_ledger();
  add_indexes();
  EXPECT_EQ(gaps("stock"), "");
  book("5", "L", "SUPPLIER", "W", R"({"reason":"opening","time":"2023-03-31T16:00:00Z"})");
  EXPECT_EQ(gaps("stock"), R"(repeated_openings ["A/L/W"];)");
  book("5", "L", "W", "SUPPLIER", R"({"note":"reverses m5"})");
  EXPECT_EQ(gaps("stock"), "") << "no index finds this reversal";
}

TEST_F(PartialAnswerTest, ALineMayNotStateMoreThanItsShipmentsExplain) {
  ship_part("4");
  order("O", "", R"(,"shipped":"4")");
  EXPECT_EQ(progress(), "partial 40;");
  order("O", "", R"(,"shipped":"7")");
  EXPECT_EQ(rows("orders", {"progress", "is_open"}), "unknown true;");
}

TEST_F(PartialAnswerTest, AnOrderThatArrivedPartlyDeliveredLacksItsFirstShipments) {
  order("O", R"(,"status":"partial")");
  clock.passed += std::chrono::hours{1};
  ship_part("4");
  EXPECT_EQ(rows("orders", {"progress"}), "unknown;");
}

TEST_F(PartialAnswerTest, APurgedOrderIsMissingOnlyFromTheFinishedOrdersOfItsPeriod) {
  order("O", R"(,"status":"closed","ordered":"2023-02-15")");
  purge("orders", "O");
  for (const char* target : {"orders", "orders?from=2023-02-15&to=2023-02-15", "orders?key=O"})
    EXPECT_EQ(gaps(target), R"(purged ["orders"];)") << target;
  for (const char* target :
       {"orders?open=true", "orders?from=2023-02-16", "orders?to=2023-02-14", "orders?key=P"})
    EXPECT_EQ(gaps(target), "") << target;
}

TEST_F(PartialAnswerTest, SearchFindsBarcodesPartsOfNamesAndLotsThatLookLikeOrders) {
  backend.declare("items");
  put("items", "A", R"({"item":"A","gtin":"04012345678901","description":"Green Tea"})");
  book("1", "O", "SUPPLIER", "W");
  order("O");
  EXPECT_EQ(found("4012345678901"), "items A field;");
  EXPECT_EQ(found("green"), "items A field;");
  EXPECT_EQ(found("black"), "");
  EXPECT_EQ(found("O"), "orders O key;stock_moves m1 field;");
}

TEST_F(PartialAnswerTest, AfterAPurgeSearchStaysCompleteForNamesAndOtherLots) {
  backend.declare("parties");
  put("parties", "C1", R"({"party":"C1","name":"Acme Foods"})");
  order("O", R"(,"status":"closed","customer":"C1")");
  put("production_orders", "J", R"({"order":"J","status":"closed","inputs":[{"lot":"L1"}]})");
  for (const char* lot : {"L1", "L2"}) book("1", lot, "SUPPLIER", "W");
  purge("orders", "O");
  purge("production_orders", "J");
  EXPECT_EQ(gaps("search?q=acme") + gaps("search?q=L2"), "");
  EXPECT_EQ(gaps("search?q=L1"), R"(purged ["production_orders"];)");
  EXPECT_EQ(gaps("search?q=C1"), R"(purged ["orders"];)");
  EXPECT_EQ(gaps("search?q=nothing"), R"(purged ["orders","production_orders"];)");
}

TEST_F(PartialAnswerTest, APurgeKeepsTheStatusOfALotThatIsOnHandOrInTransit) {
  backend.declare("lot_status");
  for (const char* location : {"CUSTOMER", "TRANSIT", "W"}) {
    book("1", location, "SUPPLIER", location);
    put("lot_status", location, fmt::format(R"({{"lot":"{}","status":"released"}})", location));
  }
  const std::string lines =
      at(post("/v1/collections/lot_status/purge", R"({"before":"2099-01-01T00:00:00Z"})", caller),
         "/parts/0/lines");
  EXPECT_THAT(lines, testing::HasSubstr(R"("CUSTOMER")"));
  EXPECT_THAT(lines, testing::Not(testing::ContainsRegex(R"("TRANSIT"|"W")")));
}

}  // namespace
}  // namespace mainstay::api
