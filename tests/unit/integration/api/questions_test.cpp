// Tests the business queries of docs/answers.md through the HTTP routes. The clock starts on
// 2023-11-14.
#include <algorithm>

#include <fmt/format.h>
#include <gmock/gmock.h>

#include "tests/unit/api/callers.hpp"
#include "tests/unit/integration/api/question_fixture.hpp"

namespace mainstay::api {
namespace {

using testing::EndsWith;
using testing::HasSubstr;

TEST_F(QuestionTest, ALocationHasTheTypeOfItsRecordItsNameOrItsParent) {
  put("locations", "1", R"({"location":"BIN","parent":"W"})");
  put("locations", "2", R"({"location":"TRUCK","parent":"TRANSIT"})");
  put("locations", "3", R"({"location":"LOSS","type":"warehouse"})");
  book("100", "L", "SUPPLIER", "W");
  book("0.25", "L", "W", "BIN");
  book("20", "L", "W", "TRUCK");
  book("3", "L", "W", "LOSS");
  EXPECT_EQ(stock("item=A"), "BIN 0.25;LOSS 3;W 76.75;");
  EXPECT_EQ(stock("location=W"), "BIN 0.25;W 76.75;");
  EXPECT_EQ(stock("location=TRANSIT"), "TRUCK 20;");
  EXPECT_EQ(stock("all=true"), "BIN 0.25;LOSS 3;SUPPLIER -100;TRUCK 20;W 76.75;");
  EXPECT_EQ(stock("dimensions[lot]=M"), "");
  EXPECT_EQ(rows("stock?by=item,%20lot", {"lot", "quantity", "unit"}), "L 80 KG;");
  EXPECT_EQ(gaps("stock"), "");
}

TEST_F(QuestionTest, DisputedAndCircularLocationsCountButMakeTheStockPartial) {
  put("locations", "erp/W", R"({"location":"W","type":"customer"})");
  put("locations", "X", R"({"location":"X","parent":"Y"})");
  put("locations", "Y", R"({"location":"Y","parent":"X"})");
  book("2", "L", "W", "X");
  EXPECT_EQ(stock("item=A"), "W -2;X 2;");
  EXPECT_EQ(stock("location=W"), "W -2;");
  EXPECT_EQ(gaps("stock"), R"(untyped_locations ["W","X"];)");
  EXPECT_EQ(header(query("stock?format=csv"), "Mainstay-Complete"), "false");
  EXPECT_THAT(csv("stock?"), HasSubstr("A,W,,KG,-2\r\nA,X,,KG,2\r\n\"INCOMPLETE: "));
}

TEST_F(QuestionTest, PastStockEndsWithTheLastMillisecondInThePlantsZone) {
  book("1", "L", "SUPPLIER", "W", R"({"time":"2020-02-29T15:59:59.999Z"})");
  book("2", "L", "SUPPLIER", "W", R"({"time":"2020-02-29T16:00:00Z"})");
  book("4", "L", "SUPPLIER", "W", R"({"time":"2020-02-29T23:59:59"})");
  EXPECT_EQ(stock("at=2020-02&zone=Asia/Shanghai"), "W 5;");
  EXPECT_EQ(stock("at=2020-02-29&zone=UTC"), "W 7;");
  EXPECT_EQ(stock("at=2020-02-28&zone=UTC"), "");
  EXPECT_EQ(stock("at=2020-02-29T16:00:00Z"), "W 3;");
  // This day had 25 hours, because daylight saving time ended.
  EXPECT_EQ(at(query("stock?at=2023-10-29&zone=Europe/Berlin"), "/until"),
            "2023-10-29T23:00:00.000Z");
}

TEST_F(QuestionTest, ALatePostingChangesThePastUnlessTheBasisIsTheCommit) {
  book("1", "L", "SUPPLIER", "W");
  book("2", "L", "SUPPLIER", "W", R"({"time":"yesterday"})");
  clock.passed += std::chrono::hours{3};
  book("4", "L", "SUPPLIER", "W", R"({"time":"2023-11-14T08:00:00Z"})");
  book("8", "L", "SUPPLIER", "W");
  const std::string day = "at=2023-11-14&zone=UTC";
  EXPECT_EQ(stock(day), "W 7;");
  EXPECT_EQ(stock(day + "&basis=commit"), "W 3;");
  EXPECT_EQ(rows("stock?entries=true&" + day, {"id", "change"}, "entries"), "m1 1;m2 2;m3 4;");
  EXPECT_EQ(at(query("stock?entries=true&" + day), "/entries/2/time"), "2023-11-14T08:00:00.000Z");
  EXPECT_EQ(at(query("stock?" + day), "/late"), "1");
  EXPECT_EQ(at(query("stock?" + day), "/undated"), "3");
  EXPECT_EQ(gaps("stock?" + day), R"(unreadable_times ["m2"];)");
}

TEST_F(QuestionTest, AnUnclearQuestionIsRejectedWithItsReason) {
  for (const auto& [target, reason] :
       {std::pair{"stock?at=2023-02-29&zone=UTC", "not a valid time"},
        {"stock?at=1969-12&zone=UTC", "1970"},
        {"stock?at=2023-02", "time zone"},
        {"stock?zone=Mars/Base", "Mars/Base"},
        {"stock?by=colour", "no dimension 'colour'"},
        {"stock?lot=L&dimensions[lot]=M", "exactly one"},
        {"stock?item=%20", "1 to 400"},
        {"stock?entries=true", "needs 'at'"},
        {"stock?format=xml", "json, csv"},
        {"orders?from=14.11.2023", "not a date"},
        {"orders?count=true&format=csv", "CSV"},
        {"collections/notes/records?where[status]=1", "JSON pointer"},
        {"collections/notes/records?where[/a]=1&where[/a]=2", "more than once"},
        {"collections/notes/records?count=true&limit=1", "whole list"}}) {
    const auto response = query(target);
    EXPECT_EQ(response.status, 400) << target;
    EXPECT_THAT(at(response, "/detail"), HasSubstr(reason));
  }
  EXPECT_EQ(query("collections/missing/records?count=true").status, 404);
}

TEST_F(QuestionTest, ProgressIsTheMeanShareOfTheLinesAndStaysBelow100WhileOpen) {
  put("orders", "O",
      R"({"order":"O","lines":[{"line":"1","quantity":"1000"},{"line":"2","quantity":"2"}]})");
  ship("S1", "picked", "C", R"({"line":"2","shipped":"5"})");
  EXPECT_EQ(progress(), "unshipped 0;");
  ship("S1", "shipped", "C", R"({"line":"2","shipped":"5"})");
  EXPECT_EQ(progress(), "partial 50;");
  ship("S2", "delivered", "C", R"({"line":"1","shipped":"999.9"})");
  EXPECT_EQ(progress(), "partial 99;");
  EXPECT_THAT(csv("orders?"), EndsWith("O,O,,,,,,partial,true,99,1,,,1000,999.9,0,0.1\r\n"
                                       "O,O,,,,,,partial,true,99,2,,,2,5,0,0\r\n"));
  put("shipments", "S3", R"({"order":"other","status":"shipped",
      "lines":[{"order":"O","line":"1","shipped":"0.1"}]})");
  EXPECT_EQ(progress(), "shipped 100;");
  put("orders", "shop/O", R"({"order":"O"})");
  EXPECT_EQ(rows("orders?open=true", {"progress"}), "unknown;unknown;");
  EXPECT_EQ(gaps("orders"), R"(unknown_progress ["O","shop/O"];)");
}

TEST_F(QuestionTest, OnlyTheResponseToTheCurrentOrderCounts) {
  ship("S", "shipped", "C", R"({"line":"1","shipped":"6"})");
  put("order_responses", "R1", R"({"order":"O","revision":1,
      "lines":[{"line":"1","ordered":"10","cancelled":"4"}]})");
  put("order_responses", "R", R"({"order":"O",
      "lines":[{"line":"1","ordered":"10","cancelled":"2"}]})");
  put("orders", "O", R"({"order":"O","revision":1,"lines":[{"line":"1","quantity":"12"}]})");
  EXPECT_EQ(progress(), "shipped 100;");
  put("orders", "O", R"({"order":"O","revision":2,"lines":[{"line":"1","quantity":"12"}]})");
  EXPECT_EQ(progress(), "partial 50;");
  put("orders", "O", R"({"order":"O","lines":[{"line":"1","quantity":"10.0"}]})");
  EXPECT_EQ(progress(), "partial 75;");
  put("orders", "O", R"({"order":"O","lines":[{"line":"1","quantity":"24"}]})");
  EXPECT_EQ(progress(), "partial 25;");
}

TEST_F(QuestionTest, OrdersAreSelectedAlikeWithAndWithoutIndexes) {
  put("orders", "1", R"({"order":"1","customer":"C","ordered":"2023-01-31",
      "lines":[{"item":"A","quantity":"1","status":"closed"}]})");
  put("orders", "2",
      R"({"order":"2","customer":"C","lines":[{"quantity":"1","status":"cancelled"}]})");
  put("orders", "3", R"({"order":"O","customer":"CC","ordered":"2023-02-01",
      "lines":[{"line":"1","quantity":"4"}]})");
  ship("S", "shipped", "CC", R"({"line":"1","shipped":"1"})");
  for (const char* declaration : {"{}", R"({"indexes":[{"name":"order","pointer":"/order"},
      {"name":"customer","pointer":"/customer"}]})"}) {
    for (const char* name : {"orders", "shipments"}) backend.declare(name, declaration);
    backend.tick();
    EXPECT_EQ(progress(), "closed 0;cancelled 0;partial 25;");
    EXPECT_EQ(rows("orders?customer=C", {"key"}), "1;2;");
    EXPECT_EQ(rows("orders?item=A", {"key"}), "1;");
    EXPECT_EQ(rows("orders?from=2023-01-31&to=2023-01-31", {"key"}), "1;");
    EXPECT_EQ(gaps("orders?to=2023-01-31"), R"(undated_orders ["2"];)");
    EXPECT_EQ(at(query("orders?limit=2"), "/next"), "2");
    EXPECT_EQ(at(query("orders?limit=2&after=1"), "/next"), "null");
  }
}

TEST_F(QuestionTest, ARecallFollowsAllStagesForwardAndSurvivesRework) {
  const std::string unproven = R"(unknown_origins ["L","M","N"];)";
  put("production_orders", "P1", R"({"order":"P1","item":"A","lot":"M",
      "inputs":[{"lot":"L"},{"lot":"SALT"}]})");
  put("production_reports", "R1", R"({"order":"P1","lot":"N"})");
  put("production_reports", "R2", R"({"order":"P1","consumed":[{"lot":"Z"}]})");
  book("1", "N", "W", "PRODUCTION", R"({"production_order":"P2"})");
  book("3", "Z", "PRODUCTION", "W", R"({"production_order":"P2"})");
  ship("S1", "shipped", "C1", R"({"lot":"Z","requested":"9","shipped":"2.50","unit":"KG"},
      {"lot":"M","shipped":"1","order":"O2"},{"lot":"SALT","shipped":"7"})");
  ship("S2", "picked", "C2", R"({"lot":"N","requested":"9","picked":"8"})");
  ship("S3", "cancelled", "C3", R"({"lot":"L","requested":"9"})");
  EXPECT_EQ(rows("recall?lot=L", {"shipment", "status", "order", "lot", "quantity"}),
            "S1 shipped O Z 2.5;S1 shipped O2 M 1;S2 picked O N 8;");
  EXPECT_EQ(at(query("recall?lot=L"), "/lots"), R"(["L","N","M","Z"])");
  EXPECT_EQ(rows("recall?lot=L", {"customer", "shipments"}, "customers"), "C1 1;");
  EXPECT_EQ(gaps("recall?lot=L"), R"(unknown_customers ["S1"];)" + unproven);
  put("orders", "O2", R"({"order":"O2","customer":"C9"})");
  EXPECT_EQ(rows("recall?lot=L", {"customer", "shipments"}, "customers"), "C1 1;C9 1;");
  EXPECT_EQ(gaps("recall?lot=L"), unproven);
  EXPECT_EQ(rows("recall?lot=M", {"lot"}), "M;");
  EXPECT_THAT(
      csv("recall?lot=l&"),
      EndsWith("INCOMPLETE: No record names this lot: l. Goods or documents may be missing.\r\n"));
}

TEST_F(QuestionTest, ARecallListsEachDepartureOnceWhetherADocumentOrTheLedgerShowsIt) {
  put("orders", "O", R"({"order":"O","customer":"C3"})");
  ship("S1", "shipped", "C1", R"({"lot":"L","shipped":"1"})");
  ship("S2", "picked", "C2", R"({"lot":"L","picked":"9"})");
  book("1", "L", "W", "CUSTOMER", R"({"shipment":"S1"})");
  book("2", "L", "W", "CUSTOMER", R"({"shipment":"S2"})");
  book("3", "L", "W", "DOCK", R"({"reason":"ship","shipment":"S3","order":"O"})");
  book("4", "L", "W", "CUSTOMER", R"({"shipment":"S4"})");
  book("4", "L", "CUSTOMER", "W", "{}", R"(,"reverses":"m4")");
  book("10", "L", "SUPPLIER", "W");
  EXPECT_EQ(gaps("recall?lot=L"), R"(untyped_locations ["DOCK"];)");
  put("locations", "DOCK", R"({"location":"DOCK","type":"customer"})");
  EXPECT_EQ(rows("recall?lot=L", {"key", "status", "customer", "quantity"}),
            "S1 shipped C1 1;m2 shipped C2 2;m3 shipped C3 3;");
  EXPECT_EQ(gaps("recall?lot=L"), "");
  put("orders", "shop/O", R"({"order":"O","customer":"C4"})");
  EXPECT_EQ(gaps("recall?lot=L"), R"(unknown_customers ["S3"];)");
}

TEST_F(QuestionTest, MovesWithoutAShipmentAppearOnlyIfMoreLeftThanIsDocumented) {
  ship("S", "shipped", "C", R"({"lot":"L","shipped":"5"})");
  book("5", "L", "W", "CUSTOMER");
  EXPECT_EQ(rows("recall?lot=L", {"key"}), "S;");
  book("0.001", "L", "W", "CUSTOMER");
  book("10", "L", "SUPPLIER", "W");
  EXPECT_EQ(gaps("recall?lot=L"), R"(unknown_customers ["m2"];)");
  EXPECT_EQ(rows("recall?lot=L", {"quantity"}), "5;0.001;");
}

TEST_F(QuestionTest, ARecallIsPartialUntilTheMissingLotsAreRecorded) {
  book("10", "L", "SUPPLIER", "W");
  book("1", "M", "PRODUCTION", "W");
  book("1", "L", "W", "PRODUCTION", R"({"production_order":"P"})");
  ship("S1", "shipped", "C", R"({"item":"A","lot":"-","shipped":"1"})");
  ship("S2", "shipped", "C", R"({"item":"A","shipped":"0"},{"item":"B","shipped":"1"})");
  EXPECT_EQ(gaps("recall?lot=L"), R"(shipments_without_lot ["S1"];untraced_lots ["L"];)");
  book("1", "OTHER", "SUPPLIER", "CUSTOMER", R"({"shipment":"S1"})");
  put("production_reports", "R", R"({"order":"P","lot":"M"})");
  EXPECT_EQ(gaps("recall?lot=L"), "");
}

TEST_F(QuestionTest, PurgedAndHiddenRecordsMakeAnAnswerPartial) {
  put("hub-purged", "shipments/wms%2FS", "{}");
  EXPECT_EQ(gaps("recall?lot=L"), R"(purged ["shipments"];)");
  EXPECT_EQ(gaps("search?q=S"), R"(purged ["shipments"];)");
  put("shipments", "wms/S", R"({"lines":[{"lot":"L"}]})");
  book("10", "L", "SUPPLIER", "W");
  EXPECT_EQ(gaps("recall?lot=L"), "");
  caller = new_caller(backend, Role::reader,
                      std::vector<std::string>{"locations", "production_*", "stock_moves"});
  EXPECT_EQ(gaps("recall?lot=L"), R"(no_access ["shipments"];)");
  EXPECT_EQ(rows("recall?lot=L", {"key"}), "");
  EXPECT_EQ(rows("search?q=S", {"key"}), "");
}

TEST_F(QuestionTest, AMarkWithoutLotsSparesOnlyNewerLots) {
  put("hub-purged", "shipments/wms%2FS", "{}");
  clock.passed += std::chrono::days{30};
  book("1", "OLD", "SUPPLIER", "W", R"({"time":"2023-11-01T08:00:00Z"})");
  book("1", "NEW", "SUPPLIER", "W", R"({"time":"2023-12-01T08:00:00Z"})");
  EXPECT_EQ(gaps("recall?lot=OLD"), R"(purged ["shipments"];)");
  EXPECT_EQ(gaps("recall?lot=NEW"), "");
}

TEST_F(QuestionTest, SearchTakesFullWidthLettersAndPutsWholeMatchesFirst) {
  backend.declare("notes", R"({"indexes":[{"name":"about","pointer":"/about"}]})");
  put("notes", "P10", "{}");
  put("notes", "a", R"({"about":"P1"})");
  put("notes", "b", R"({"about":"P10"})");
  put("notes", "erp/P1", "{}");
  EXPECT_EQ(rows("search?q=" + http::percent_encode("ｐ１"), {"key", "match"}),
            "erp/P1 key;a index;P10 prefix;");
  EXPECT_EQ(gaps("search?q=P1&limit=2"), R"(limit ["notes"];)");
  EXPECT_EQ(gaps("search?q=P1&limit=3"), "");
}

TEST_F(QuestionTest, AListTakesUpToEightFiltersOnNumbersStringsAndItems) {
  put("notes", "a", R"({"x":"}\"","n":10,"lines":[{"item":"A"},{"item":"B"}]})");
  put("notes", "b", R"({"n":"10","lines":[{"item":"B"}],"\"/":null})");
  put("notes", "c", R"({"n":[10]})");
  EXPECT_EQ(notes("where[/n]=10"), "a;b;");
  EXPECT_EQ(notes("where[/n]=%2210%22"), "b;");
  EXPECT_EQ(notes("where[/lines/*/item]=B"), "a;b;");
  EXPECT_EQ(notes("where[/lines/0/item]=B&where[/n]=10"), "b;");
  EXPECT_EQ(notes("where[/x]=%7D%22"), "a;");
  EXPECT_EQ(notes("where[/%22~1]=null"), "b;");
  std::string target = "collections/notes/records?count=true";
  for (int filters = 1; filters <= 9; ++filters) {
    target += fmt::format("&where[/{}]=1", filters);
    EXPECT_EQ(query(target).status, filters <= 8 ? 200 : 400);
  }
}

TEST_F(QuestionTest, AFilterIsRejectedOnlyIfTheSchemaRulesItsFieldOut) {
  backend.declare("notes", R"({"schema":{"additionalProperties":false,
      "$defs":{"line":{"additionalProperties":false,"properties":{"item":{"type":"string"}}}},
      "properties":{"free":{"type":"object"},"tags":{"type":"array"},
                    "lines":{"type":"array","items":{"$ref":"#/$defs/line"}}}}})");
  const auto status = [this](const char* field) {
    return query(fmt::format("collections/notes/records?where[/{}]=1", field)).status;
  };
  for (const char* field : {"lines/*/item", "lines/3/item", "free/any", "tags/*"})
    EXPECT_EQ(status(field), 200) << field;
  for (const char* field : {"line", "lines", "lines/item", "lines/*/itme", "lines/*/item/x"})
    EXPECT_EQ(status(field), 400) << field;
}

TEST_F(QuestionTest, TheSchemaOfALedgerRulesOutOnlyFieldsOfItsData) {
  backend.declare("moves", R"({"kind":"ledger","ledger":{"dimensions":["bin"]},
      "schema":{"additionalProperties":false,"properties":{"reason":{"type":"string"}}}})");
  const auto status = [this](const char* field) {
    return query(fmt::format("collections/moves/records?where[/{}]=1", field)).status;
  };
  for (const char* field : {"data/reason", "quantity", "to/bin"})
    EXPECT_EQ(status(field), 200) << field;
  EXPECT_EQ(status("data/raeson"), 400);
}

TEST_F(QuestionTest, ASpreadsheetConvertsOnlyAmountsAndDatesThatItKeepsExact) {
  put("notes", "a", R"({"lot":"1.10","price":"1.10","total":"=1+1","n":1234567890123456})");
  put("notes", "b", R"({"lot":"2026-01-02","n":null,"x":{"due":"2026-01-02"},"x.due":[1,2]})");
  EXPECT_EQ(csv("collections/notes/records?"),
            fmt::format("key,version,revision,value.lot,value.price,value.total,value.n,"
                        "value.x.due,value.[x.due]\r\n"
                        "a,1,{},'1.10,1.10,'=1+1,'1234567890123456,,\r\n"
                        "b,1,{},'2026-01-02,,,,2026-01-02,\"[1,2]\"\r\n",
                        backend.revision() - 1, backend.revision()));
}

class LongAnswerTest : public QuestionTest {
 protected:
  // Stores one record more than fits on a page, which holds 1000.
  LongAnswerTest() {
    for (int i = 0; i < 1001; ++i) put("notes", std::to_string(i), "{}");
  }
  http::Response sheet() { return query("collections/notes/records?format=csv"); }
};

TEST_F(LongAnswerTest, ANodeComputesFourAtOnceAndServesShortOnesMeanwhile) {
  std::vector<std::shared_ptr<Recorder>> running;
  for (int i = 0; i < 4; ++i) {
    http::Request request;
    request.method = http::Method::get;
    request.target = "/v1/collections/notes/records?format=csv";
    request.headers.add("Authorization", "Bearer root");
    const auto one = std::make_shared<Recorder>();
    running.push_back(one);
    router(std::move(request), http::Responder{one});
    for (const auto& work : std::exchange(one->posted, {})) work();
  }
  EXPECT_EQ(problem_of(sheet()), "busy");
  EXPECT_EQ(query("stock").status, 200);
  for (const auto& one : running) {
    one->run();
    EXPECT_EQ(std::ranges::count(one->answers.at(0).body.view(), '\n'), 1 + 1001);
  }
  EXPECT_EQ(sheet().status, 200);
}

TEST_F(LongAnswerTest, ItMayTakeAMinuteUnlessTheCallerSetsADeadline) {
  backend.on_wait = [this] { clock.passed += std::chrono::seconds{15}; };
  EXPECT_EQ(sheet().status, 200);
  caller.emplace_back("Mainstay-Deadline-Ms", "10000");
  EXPECT_THAT(at(sheet(), "/detail"), HasSubstr("not ready by the deadline"));
  caller.pop_back();
  backend.on_wait = [this] { clock.passed += std::chrono::seconds{60}; };
  EXPECT_THAT(at(sheet(), "/detail"), HasSubstr("not ready by the deadline"));
}

}  // namespace
}  // namespace mainstay::api
