#include <string>

#include <gmock/gmock.h>

#include "tests/unit/tool/scripted_node.hpp"

namespace mainstay::tool {
namespace {

using AnswerCommandTest = ScriptedNodeTest;

TEST_F(AnswerCommandTest, ARecallKeepsItsSummaryOutOfTheTableOfShipments) {
  script("GET /v1/recall?level=linearizable&lot=L1&names=true", {reply(R"({"complete":true,
      "names":{"items":{"GLUE":"Glue"},"parties":{"C1":"Acme"}},
      "rows":[{"shipment":"S1","status":"sent","customer":"C1","order":"O1","item":"GLUE",
               "lot":"L1","quantity":"5","unit":"kg"}],
      "customers":[{"customer":"C1",
                    "totals":[{"item":"GLUE","shipped":"5","returned":"1","unit":"kg"}]}],
      "totals":[{"item":"GLUE","lot":"L1","shipped":"5","returned":"1","in_transit":"2",
                 "on_hand":"3","unit":"kg","in_production":"6","written_off":"7"}],
      "remainders":[{"item":"TAPE","lot":"L2","quantity":"4","unit":"m","code":"lost",
                     "document":"D1"}]})")});
  const Ran ran = exits(0, {"recall", "L1", "--names"});
  EXPECT_EQ(ran.out,
            "SHIPMENT STATUS CUSTOMER CUSTOMER_NAME ORDER ITEM ITEM_NAME LOT QUANTITY UNIT\n"
            "S1 sent C1 Acme O1 GLUE Glue L1 5 kg\n");
  EXPECT_EQ(ran.err,
            "CUSTOMER ITEM SHIPPED RETURNED UNIT\nC1 (Acme) GLUE (Glue) 5 1 kg\n\n"
            "ITEM LOT SHIPPED RETURNED IN_TRANSIT ON_HAND UNIT IN_PRODUCTION WRITTEN_OFF\n"
            "GLUE (Glue) L1 5 1 2 3 kg 6 7\n\n"
            "ITEM LOT REMAINDER UNIT CAUSE DOCUMENT\nTAPE L2 4 m lost D1\n\n");
}

TEST_F(AnswerCommandTest, ARecallAsCsvFailsOnlyForGapsThatCanBeCorrected) {
  const std::string recall = "GET /v1/recall?level=linearizable&lot=L1";
  script(recall + "&format=csv",
         {
             {200, "text/csv", {{"Mainstay-Complete", "false"}}, Bytes{std::string{"lot\n"}}},
         });
  script(recall,
         {reply(R"({"complete":false,"gaps":[{"code":"opening_lots"}]})"),
          reply(R"({"complete":false,"gaps":[{"code":"opening_lots"},{"code":"other"}]})")});
  EXPECT_EQ(exits(0, {"recall", "L1", "--csv"}).out, "lot\n");
  exits(1, {"recall", "L1", "--csv"});
}

TEST_F(AnswerCommandTest, ARecallNamesUnknownCustomersAndSimilarLots) {
  script("GET /v1/recall?level=linearizable&lot=L1", {reply(R"({"complete":false,
      "unknown_customer":{"totals":[{"item":"GLUE","shipped":"7","returned":"0","unit":"kg"}]}})")});
  EXPECT_THAT(exits(1, {"recall", "L1"}).err, testing::HasSubstr("(unknown) GLUE 7 0 kg"));
  script("GET /v1/recall?level=linearizable&lot=l1",
         {reply(R"({"complete":false,"known":false,"similar":[{"item":"GLUE","lot":"L1"}]})")});
  EXPECT_THAT(exits(1, {"recall", "l1"}).err, testing::HasSubstr("'GLUE' has the lot 'L1'"));
}

TEST_F(AnswerCommandTest, ASearchWithANarrowTokenFailsOnlyIfItFindsNothing) {
  script("GET /v1/search?level=linearizable&q=S",
         {reply(R"({"complete":false,"gaps":[{"code":"no_access"}],"rows":[{"key":"S"}]})"),
          reply(R"({"complete":false,"gaps":[{"code":"no_access"}],"rows":[]})")});
  exits(0, {"search", "S"});
  exits(1, {"search", "S"});
}

TEST_F(AnswerCommandTest, TooManyOrdersForOneResponseAreReadInPages) {
  const std::string orders = "GET /v1/orders?level=linearizable&names=true&today=2026-01-01";
  script(orders, {refusal(Errc::too_large)});
  script(orders + "&count=true", {reply(R"({"complete":true,"count":2})")});
  script(orders + "&limit=500", {reply(R"({"rows":[{"order":"O1","customer":"C1"}],"next":"O1",
                                           "names":{"parties":{"C1":"Acme"}}})")});
  script(orders + "&limit=500&after=O1",
         {reply(R"({"rows":[{"order":"O2","customer":"C2"}],"names":{"parties":{"C2":"Bolt"}}})")});
  EXPECT_EQ(exits(0, {"orders", "--names", "--today", "2026-01-01"}).out,
            "ORDER CUSTOMER CUSTOMER_NAME ORDERED PROGRESS PERCENT\n"
            "O1 C1 Acme - - -\nO2 C2 Bolt - - -\n");
}

}  // namespace
}  // namespace mainstay::tool
