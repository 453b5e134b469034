// Tests that a record counts as sent whatever keys its export's mapping produces later.
#include "tests/unit/integration/hub/outbound/export_lab.hpp"

namespace mainstay::integration {
namespace {

struct SentKeysTest : ExportLab {
  // `effect` holds the fields of the mapping's only operation, apart from its type.
  void start_mapped(const std::string& collection, const std::string& effect, int version = 1,
                    const std::string& input = "instruction") {
    start_own(collection,
              fmt::format(R"({{"mapping":"m","version":{},"effects":[{{"type":"{}",{}}}]}})",
                          version, collection, effect),
              "input='" + input + "'");
  }
  void start_shipped() {
    start_own("shipments", "");
    put_order("erp", "A");
    ship({bolts});
    ASSERT_THAT(sent(), SizeIs(1));
  }
  void expect_quiet() {
    EXPECT_THAT(sent(), IsEmpty());
    EXPECT_THAT(letters(), IsEmpty());
  }

  // Returns another mapping, whose type differs from that of the default mapping.
  static std::string issue_mapping(const std::string& more = "") {
    return R"({"mapping":"other","version":1,"effects":[{"type":"issue",)" + more +
           R"("key":{"$format":"issue/{/shipment}"},"document":{"n":"/lines/0/shipped"}}]})";
  }

  const std::string posting = R"("key":"/shipment","document":{"n":"/lines/0/shipped"})";
};

TEST_F(SentKeysTest, AnAddedMappingDoesNotBookAShipmentAgain) {
  start_shipped();
  int tracking = 0;
  for (const char* input : {"instruction", "record"}) {
    start_mapped("shipments", posting, 1, input);
    patch("shipments", "wms/S", fmt::format(R"({{"tracking":"{}"}})", ++tracking));
    expire_history();
    expect_quiet();
  }
  ship({line("BOLT", "4", "C62")});
  EXPECT_THAT(sent(), IsEmpty());
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("already used")));
}

TEST_F(SentKeysTest, AnOrderKeepsItsRevisionsAndGetsItsWithdrawal) {
  start_own("orders", "");
  put_order("erp", "A");
  sent();
  start_mapped("orders", R"("key":"/order","revisions":true,"document":["/action","/ship_to"])");
  patch("orders", "erp/A", R"({"ship_to":"X"})");
  expire_history();
  remove("orders", "erp/A");
  put_order("erp", "B");
  EXPECT_THAT(sent(), ElementsAre(R"(B/1 ["new"])", R"(orders/erp/A/2 ["change","X"])",
                                  R"(orders/erp/A/3 ["withdraw","X"])"));
}

TEST_F(SentKeysTest, AnEditedKeyOrASplitOperationSendsNothingAgain) {
  put_order("erp", "A");
  start_mapped("shipments", posting);
  ship({bolts, line("GLUE", "1", "KGM")});
  EXPECT_THAT(sent(), SizeIs(1));
  int tracking = 0;
  for (const std::string& effect :
       {std::string{R"("key":"/_record/key","document":"/order")"},
        std::string{R"("each":"/lines","key":"item","document":"shipped")"},
        posting + R"(,"revisions":true)"}) {
    start_mapped("shipments", effect);
    patch("shipments", "wms/S", fmt::format(R"({{"tracking":"{}"}})", ++tracking));
    expect_quiet();
  }
}

TEST_F(SentKeysTest, AKeyThatContainsAStateIsNewForEachState) {
  const std::string event = R"("key":{"$format":"{/order}/{/status}"},"document":"/status")";
  start_mapped("orders", event, 1, "record");
  put_order("erp", "A");
  expire_history();
  start_mapped("orders", event, 2, "record");
  patch("orders", "erp/A", R"({"status":"released"})");
  EXPECT_THAT(sent(), ElementsAre(StartsWith("A/confirmed"), StartsWith("A/released")));
}

TEST_F(SentKeysTest, ASecondExportOfTheSameTypeHasItsOwnOperations) {
  put_order("erp", "A");
  const auto mapping = [](const std::string& name) {
    return fmt::format(R"({{"mapping":"{0}","version":1,"effects":[{{"type":"t",
      "key":{{"$format":"{0}/{{/order}}"}},"document":"/order"}}]}})",
                       name);
  };
  const std::string first = "kind='file'\n[[export]]\ncollection='orders'\nmapping='a'\n";
  start("shop", first, mapping);
  start("shop", first + "[[export]]\ncollection='orders'\nmapping='b'", mapping);
  EXPECT_THAT(sent(), ElementsAre(StartsWith("a/A"), StartsWith("b/A")));
}

TEST_F(SentKeysTest, TheOperationsAreFoundWhileTheirIndexIsMissing) {
  cluster.declare(hub::effects, R"({"indexes":[]})");
  start_shipped();
  start_mapped("shipments", posting);
  patch("shipments", "wms/S", R"({"tracking":"T"})");
  expect_quiet();
}

TEST_F(SentKeysTest, ARenumberedShipmentIsNotBookedAgain) {
  put_order("erp", "A");
  ship({bolts});
  for (const char* input : {"instruction", "record"}) {
    patch("shipments", "wms/S", R"({"shipment":"S"})");
    cluster.advance(Millis{1'000});
    start_own("shipments",
              R"({"mapping":"m","version":1,"effects":[{"type":"t",)" + posting + "}]}",
              fmt::format("input='{}'\nsince='{}'", input, time_text(cluster.wall())), input);
    patch("shipments", "wms/S", "{}");
    EXPECT_THAT(sent(), SizeIs(1));
    patch("shipments", "wms/S", R"({"shipment":"S-1"})");
    patch("shipments", "wms/S", R"({"tracking":"T"})");
    EXPECT_THAT(sent(), IsEmpty());
    EXPECT_THAT(letters(), ElementsAre(HasSubstr("a second time")));
  }
}

TEST_F(SentKeysTest, AChangeIsReportedIfSeveralTypesWereRenamedAtOnce) {
  const auto start_with = [this](const char* first, const char* second) {
    start_own("orders",
              fmt::format(R"({{"mapping":"m","version":1,"effects":[
      {{"type":"{0}","key":{{"$format":"{0}/{{/order}}"}},"revisions":true,"document":["/ship_to"]}},
      {{"type":"{1}","key":{{"$format":"{1}/{{/order}}"}},"revisions":true,"document":["/ship_to"]}}]}})",
                          first, second),
              "input='record'");
  };
  start_with("a", "b");
  put_order("erp", "A");
  ASSERT_THAT(sent(), SizeIs(2));
  start_with("x", "y");
  patch("orders", "erp/A", R"({"ship_to":"X"})");
  EXPECT_THAT(sent(), IsEmpty());
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("already used")));
}

TEST_F(SentKeysTest, AMappingThatRenamesItsTypeDoesNotBookAShipmentAgain) {
  put_order("erp", "A");
  start_mapped("shipments", posting);
  ship({bolts});
  ASSERT_THAT(sent(), SizeIs(1));
  start_own("shipments",
            R"({"mapping":"m","version":2,"effects":[{"type":"issue",
              "key":{"$format":"issue/{/shipment}"},"document":{"n":"/lines/0/shipped"}}]})",
            "input='instruction'");
  patch("shipments", "wms/S", R"({"tracking":"1"})");
  expect_quiet();
  ship({line("BOLT", "4", "C62")});
  EXPECT_THAT(sent(), IsEmpty());
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("already used")));
}

TEST_F(SentKeysTest, AnotherMappingWithAnotherTypeDoesNotBookAShipmentAgain) {
  start_shipped();
  start_own("shipments", issue_mapping(), "input='instruction'");
  for (const char* fields : {R"({"tracking":"1"})", R"({"tracking":"2"})"}) {
    patch("shipments", "wms/S", fields);
    expire_history();
    expect_quiet();
  }
  ship({line("BOLT", "4", "C62")});
  EXPECT_THAT(sent(), IsEmpty());
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("already used")));
}

TEST_F(SentKeysTest, AnOperationForALaterStateReplacesNoEarlierOne) {
  start_shipped();
  start_own("shipments", issue_mapping(R"("when":{"value":"/tracking","exists":true},)"));
  patch("shipments", "wms/S", R"({"tracking":"1"})");
  EXPECT_THAT(sent(), ElementsAre(StartsWith("issue/S")));
}

TEST_F(SentKeysTest, AnAddedExportDoesNotReplaceOneThatWasRemovedEarlier) {
  start_shipped();
  start_own("items", "");
  put_box();
  sent();
  start_own("shipments", issue_mapping(), "input='instruction'");
  EXPECT_THAT(sent(), ElementsAre(StartsWith("issue/S")));
}

}  // namespace
}  // namespace mainstay::integration
