// Tests how a corrected export is applied to a record that was sent.
#include "runtime/integration/hub/outbound/export_remap.hpp"

#include "runtime/integration/hub/remap/edits.hpp"
#include "tests/unit/integration/hub/outbound/export_lab.hpp"

namespace mainstay::integration {
namespace {

struct ExportRemapTest : ExportLab {
  using Outcome = ExportRemapOutcome;

  static std::string sending(const char* field, bool has_revisions = true) {
    return fmt::format(R"({{"mapping":"m","version":1,"effects":[{{"type":"t","revisions":{},
      "key":"/order","document":{{"to":"{}","action":"/action"}}}}]}})",
                       has_revisions, field);
  }
  void start_csv(const std::string& collection, const char* columns) {
    start_own(collection, "",
              fmt::format("[[settings.out]]\ntype='{}'\nformat='csv'\nrows='/order_lines'\n"
                          "columns={}",
                          collection, columns));
  }
  ExportRemap remap(const std::string& key = "erp/A", const std::string& collection = "orders") {
    record::Command command;
    ExportRemap result = exporter->remap(
        cluster.state, version_at(cluster.state, collection, key).value(), command.actions);
    EXPECT_EQ(command.actions.empty(), result.outcome != Outcome::changed);
    if (!command.actions.empty()) cluster.run(command);
    return result;
  }
  // Writes the shipment as the remap of an inbound mapping does.
  void correct_shipment(const std::string& fields) {
    auto command = record::single(patch_action("shipments", "wms/S", json::parse(fields).value()));
    command.author = remap_author("wms");
    ASSERT_FALSE(cluster.run(std::move(command)).refused);
    settle();
  }

  const std::string closing = R"({"status":"closed","lines":[
    {"line":"10","item":"BOLT","quantity":"27","unit":"C62","extension":{"shipped":"6"}}]})";
  const std::string addresses = R"("status":"confirmed","customer":"OFFICE","ship_to":"SHOP")";
};

TEST_F(ExportRemapTest, AnOpenOrderGetsTheCorrectionOnce) {
  put_order("erp", "A", addresses);
  for (const std::string input : {"instruction", "record"}) {
    const std::string more = "input='" + input + "'";
    start_own("orders", sending("/customer"), more, input);
    EXPECT_EQ(remap().outcome, Outcome::unchanged);
    start_own("orders", sending("/ship_to"), more, input);
    EXPECT_THAT(sent(), SizeIs(1));
    const ExportRemap result = remap();
    ASSERT_THAT(result.differences, SizeIs(1));
    EXPECT_EQ(text_of(result.differences[0].sent, "to"), "OFFICE");
    EXPECT_EQ(text_of(result.differences[0].now, "to"), "SHOP");
    EXPECT_THAT(sent(), ElementsAre(StartsWith(R"(A/2 {"to":"SHOP")")));
    EXPECT_EQ(cluster.text(hub::effects, effect_key(input, "A/2"), "/position"), "1")
        << "it is queued after the first revision, which has the same source";
    EXPECT_EQ(remap().outcome, Outcome::unchanged);
  }
}

TEST_F(ExportRemapTest, FinishedAndUnsentOrdersGetNothing) {
  start_own("orders", sending("/customer"), "input='instruction'");
  for (const char* number : {"A", "B", "C"}) put_order("erp", number, addresses);
  put_order("erp", "D", R"("status":"draft")");
  ship({line("BOLT", "27", "C62"), line("GLUE", "2.5", "KGM")});
  patch("orders", "erp/B", R"({"status":"closed"})");
  patch("orders", "erp/C", R"({"status":"cancelled"})");
  start_own("orders", sending("/ship_to"), "input='instruction'");
  for (const char* key : {"erp/A", "erp/B", "erp/C"})
    EXPECT_EQ(remap(key).outcome, Outcome::finished) << key;
  EXPECT_EQ(remap("erp/D").outcome, Outcome::skipped);
}

TEST_F(ExportRemapTest, AFinishedOrderIsListedOnlyIfItDiffers) {
  start_own("orders", sending("/customer"), "input='instruction'", "mapped");
  start_csv("orders", "['/action','/customer','item']");
  for (const char* number : {"A", "B"}) put_order("erp", number, addresses);
  patch("orders", "erp/A", R"({"status":"closed"})");
  patch("orders", "erp/B", R"({"status":"cancelled"})");
  for (const char* key : {"erp/A", "erp/B"}) EXPECT_EQ(remap(key).outcome, Outcome::unchanged);
  start_csv("orders", "['/action','/ship_to','item']");
  for (const char* key : {"erp/A", "erp/B"}) EXPECT_EQ(remap(key).outcome, Outcome::finished);
  start_own("orders", sending("/customer"), "input='instruction'", "mapped");
  for (const char* key : {"erp/A", "erp/B"}) EXPECT_EQ(remap(key).outcome, Outcome::unchanged);
}

TEST_F(ExportRemapTest, ACancelledOrderIsListedIfItsWithdrawalDiffers) {
  const auto start_withdrawing = [this](const char* field) {
    start_own("orders",
              fmt::format(R"({{"mapping":"m","version":1,"effects":[
      {{"type":"t","key":"/order","document":"/customer"}},
      {{"type":"t","key":{{"$const":"stop"}},"document":"{}",
        "when":{{"value":"/action","equals":"withdraw"}}}}]}})",
                          field),
              "input='instruction'");
  };
  start_withdrawing("/customer");
  put_order("erp", "A", addresses);
  patch("orders", "erp/A", R"({"status":"cancelled"})");
  EXPECT_THAT(sent(), SizeIs(2));
  EXPECT_EQ(remap().outcome, Outcome::unchanged);
  start_withdrawing("/ship_to");
  EXPECT_EQ(remap().outcome, Outcome::finished);
}

TEST_F(ExportRemapTest, CorrectedColumnsAreACorrection) {
  start_csv("orders", "['/customer','item']");
  put_order("erp", "A", addresses);
  patch("orders", "erp/A", R"({"total":"9"})");
  EXPECT_EQ(remap().outcome, Outcome::unchanged);
  start_csv("orders", "['/ship_to','item']");
  EXPECT_EQ(remap().outcome, Outcome::changed);
  EXPECT_EQ(remap().outcome, Outcome::unchanged);
}

TEST_F(ExportRemapTest, ABookingOrAnEventIsHeld) {
  start_csv("shipments", "['quantity']");
  put_order("erp", "A", addresses);
  ship({bolts});
  start_csv("shipments", "['item','quantity']");
  EXPECT_EQ(remap("wms/S", "shipments").outcome, Outcome::held);
  start_own("orders", sending("/customer", false), "", "events");
  start_own("orders", sending("/ship_to", false), "", "events");
  EXPECT_THAT(remap().reason, HasSubstr("a second time"));
}

TEST_F(ExportRemapTest, ALedgerEntryIsNotBookedAgain) {
  cluster.declare("moves", R"({"kind":"ledger","ledger":{"dimensions":["location"],"scale":0}})");
  const auto start_with = [this](const std::string& columns) {
    start_own("moves", "", "[[settings.out]]\ntype='moves'\nformat='csv'\ncolumns=" + columns);
  };
  start_with("['quantity','/from/location']");
  const char* entry = R"({"quantity":"5","from":{"location":"A"},"to":{"location":"B"}})";
  ASSERT_FALSE(
      cluster.run(record::single(record::post_action("moves", "M", json::parse(entry).value())))
          .refused);
  settle();
  ASSERT_THAT(sent(), SizeIs(1));
  start_with("['quantity','/to/location']");
  EXPECT_EQ(remap("M", "moves").outcome, Outcome::held);
  start_with("['quantity','/to/location','/action']");
  EXPECT_EQ(remap("M", "moves").outcome, Outcome::changed);
}

TEST_F(ExportRemapTest, ACorrectedBookingIsADeadLetterAndNeverASecondBooking) {
  start_csv("shipments", "['quantity']");
  put_order("erp", "A", addresses);
  ship({bolts}, "shipped", R"(,"origin":{"system":"wms","id":"1","version":"1","mapping":"m@1"})");
  ASSERT_THAT(sent(), SizeIs(1));
  correct_shipment(
      fmt::format(R"({{"origin":{{"mapping":"m@2"}},"lines":[{}]}})", line("BOLT", "4", "C62")));
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("a second time")));

  start_own("shipments", R"({"mapping":"m","version":1,"effects":[{"type":"t","key":"/shipment",
    "document":{"order":"/order"}}]})",
            "input='instruction'", "numbered");
  ASSERT_THAT(sent(), SizeIs(1));
  correct_shipment(R"({"shipment":"S-1"})");
  EXPECT_THAT(sent(), IsEmpty());
}

TEST_F(ExportRemapTest, ACorrectionDoesNotSendARecordFromBeforeSince) {
  put_order("erp", "A", addresses);
  ship({bolts});
  cluster.advance(Millis{1'000});
  start_own("shipments", old_shop, fmt::format("since='{}'", time_text(cluster.wall())));
  correct_shipment(R"({"carrier":"A"})");
  correct_shipment(R"({"carrier":"B"})");
  EXPECT_THAT(sent(), IsEmpty());
  patch("shipments", "wms/S", "{}");
  EXPECT_THAT(sent(), SizeIs(1));
}

TEST_F(ExportRemapTest, TheRestOfAPlainRecordIsListedUnlessItsMappingSendsTheClosing) {
  for (const std::string field : {"/customer", "/status"}) {
    put_order("erp", "A", addresses);
    start_own("orders", sending(field.c_str()), "", field.substr(1));
    patch("orders", "erp/A", closing);
    EXPECT_EQ(remap().outcome, field == "/status" ? Outcome::unchanged : Outcome::open_rest);
  }
}

TEST_F(ExportRemapTest, OnlyARestThatWasNeverCancelledIsListed) {
  start_own("orders", "");
  put_order("erp", "A");
  put_order("erp", "B");
  patch("orders", "erp/B", closing);
  patch("orders", "erp/B", R"({"note":"archived"})");
  exporter.reset();
  patch("orders", "erp/A", closing);
  patch(hub::positions, "shop/feed",
        fmt::format(R"({{"position":"{}"}})", cluster.state.counters().revision));
  start_own("orders", "");
  EXPECT_EQ(remap("erp/A").outcome, Outcome::open_rest);
  EXPECT_EQ(remap("erp/B").outcome, Outcome::finished);
}

}  // namespace
}  // namespace mainstay::integration
