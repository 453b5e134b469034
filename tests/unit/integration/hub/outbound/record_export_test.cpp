#include "runtime/integration/mapping/definition_tables.hpp"
#include "tests/unit/integration/hub/lane_lab.hpp"
#include "tests/unit/integration/hub/outbound/export_lab.hpp"

namespace mainstay::integration {
namespace {

struct RecordExportTest : ExportLab {
  static std::string sending(const std::string& document) {
    return R"({"mapping":"m","version":1,"effects":[{"type":"t","revisions":true,
      "key":"/_record/key","document":)" +
           document + "}]}";
  }
};

TEST_F(RecordExportTest, AQuantityWithoutItsUnitIsHeld) {
  start_own("shipments", old_shop);
  ship({boxes, bolts});
  EXPECT_THAT(letters(), SizeIs(1)) << "the units are mixed, whatever the order says";
  put_order("shop", "A");
  ship({line("GLUE", "2500", "GRM")});
  replay();
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("GRM instead of KGM")));
  EXPECT_THAT(sent(), IsEmpty());
  ship({line("BOLT", "3", "EA")});
  EXPECT_THAT(sent(), SizeIs(1));
  EXPECT_THAT(letters(), IsEmpty());
}

TEST_F(RecordExportTest, AnIgnoredUnitWaitsUntilItIsKnownToBeEqual) {
  start_own("shipments", old_shop);
  put_order("shop", "A");
  for (const std::string unit : {"C62", "DR", "KG"}) {
    ship({line("GLUE", "12.5", unit.c_str())});
    EXPECT_THAT(sent(), IsEmpty());
    EXPECT_THAT(letters(), ElementsAre(HasSubstr(unit + " instead of KGM")));
  }
  put("items", "erp/GLUE",
      R"({"item":"GLUE","unit":"KGM","conversions":[{"unit":"KG","quantity":"1"}]})");
  EXPECT_THAT(sent(), SizeIs(1));
  EXPECT_THAT(letters(), IsEmpty());
}

TEST_F(RecordExportTest, WithoutAnOrderTheItemsUnitIsExpected) {
  start_own("shipments", old_shop);
  put_box();
  ship({boxes});
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("BX instead of C62")));
  EXPECT_THAT(sent(), IsEmpty());
}

TEST_F(RecordExportTest, AMappingThatSendsTheUnitOrNoQuantityIsNotHeld) {
  put_order("shop", "A");
  ship({boxes});
  std::string name;
  for (const char* document :
       {R"(".")", R"({"$each":"/lines","value":["shipped","unit"]})",
        R"({"$each":"/lines","where":{"value":"shipped","above":0},"value":"item"})"}) {
    start_own("shipments", sending(document), "", name += "a");
    EXPECT_THAT(sent(), SizeIs(1)) << document;
  }
}

TEST_F(RecordExportTest, AQuantityForTheLineOfAnotherItemIsHeld) {
  start_own("shipments", sending(R"({"$each":"/lines","value":["order_line","shipped"]})"));
  put_order("shop", "A");
  ship({line("BOLT", "3", "C62", R"(,"order_line":"20")")});
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("not for the item 'BOLT'")));
  EXPECT_THAT(sent(), IsEmpty());
}

TEST_F(RecordExportTest, AShipmentFirstSeenAsDeliveredIsSentByAReplay) {
  start_own("shipments", old_shop);
  ship({bolts}, "delivered");
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("wms/S is delivered")));
  replay();
  EXPECT_THAT(sent(), SizeIs(1));
  EXPECT_THAT(letters(), IsEmpty());
}

TEST_F(RecordExportTest, ACancellationIsReportedButAnArrivalIsNot) {
  start_own("shipments", old_shop);
  put("shipments", "erp/S", R"({"shipment":"S","status":"cancelled"})");
  for (const char* back : {R"({"status":"cancelled"})", R"({"status":"packed"})"}) {
    ship({bolts});
    ship({bolts}, "delivered");
    EXPECT_THAT(letters(), IsEmpty());
    patch("shipments", "wms/S", back);
    replay();
    EXPECT_THAT(letters(), ElementsAre(HasSubstr("wms/S was sent")));
  }
  EXPECT_THAT(sent(), SizeIs(1));
}

TEST_F(RecordExportTest, AReportThatTheFinalOneHasOvertakenStillGoesToTheErp) {
  start_example("erp", "tryton/erp.toml");
  put("production_orders", "erp/M",
      R"({"order":"M","item":"A","quantity":"9","unit":"C62","status":"running"})");
  const std::string report = R"({"order":"M","good":"3","unit":"C62",)";
  put("production_reports", "mes/2", report + R"("report":"2","state":"finished"})");
  patch("production_orders", "erp/M", R"({"status":"completed"})");
  put("production_reports", "mes/1", report + R"("report":"1"})");
  EXPECT_THAT(sent(), ElementsAre(HasSubstr(R"("good":"3")"), HasSubstr(R"("good":"6")")));
}

TEST_F(RecordExportTest, ACatchUpReportsOnlyTheVersionsThatTheExportHasMissed) {
  start_own("shipments", old_shop);
  ship({bolts}, "delivered");
  cluster.run(record::single(record::remove_action(hub::letters, letters(true).at(0))));
  exporter.reset();
  put("shipments", "wms/T", R"({"shipment":"T","status":"delivered"})");
  expire_history();
  start_own("shipments", old_shop);
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("wms/T is delivered")));
}

TEST_F(RecordExportTest, AnotherRecordWithTheSameNumberOverwritesNothing) {
  start_own("orders", R"({"mapping":"m","version":1,"effects":[{"type":"t","revisions":true,
    "key":"/order","document":["/_record/key","/status"]}]})");
  put_order("shop", "A");
  put_order("kiosk", "A");
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("already has shop/A")));
  patch("orders", "kiosk/A", R"({"status":"cancelled"})");
  EXPECT_THAT(sent(), ElementsAre(HasSubstr("shop/A")));
  EXPECT_THAT(letters(), IsEmpty());
}

TEST_F(RecordExportTest, LeavingTheFilterIsADeletion) {
  start_own("orders", sending(R"(["/customer","/_record/removed"])"), "where={'/customer'='C'}");
  put_order("erp", "A", R"("status":"confirmed","customer":"C")");
  patch("orders", "erp/A", R"({"customer":"D"})");
  put_order("erp", "B");
  remove("orders", "erp/B");
  EXPECT_THAT(sent(), ElementsAre(R"(erp/A/1 ["C",false])", "erp/A/2 [true]"));
}

TEST_F(RecordExportTest, ASkippedDeletionIsReported) {
  start_own("orders", sending(R"("/order")"));
  put_order("erp", "A");
  remove("orders", "erp/A");
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("erp/A was sent")));
}

TEST_F(RecordExportTest, AnArrayIsNotSentEmpty) {
  cluster.declare("recipes");
  put("recipes", "r", R"(["mix"])");
  start_own("recipes", sending(R"(".")"));
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("not a JSON object")));
  EXPECT_THAT(sent(), IsEmpty());
  start_own("recipes", sending(R"("/_record/key")"), "", "keys");
  EXPECT_THAT(sent(), SizeIs(1));
  start_own("recipes", "", "", "whole");
  EXPECT_THAT(sent(), ElementsAre(HasSubstr(R"("value":["mix"])")));
}

TEST_F(RecordExportTest, UnitsOfTheDefinitionExtendThoseOfTheMapping) {
  auto text =
      json::parse(sending(R"({"$each":".","value":{"$lookup":".","table":"units"}})")).value();
  text.find("effects")->items()[0].set("key", json::Value::string("/0"));
  text.set("tables", json::parse(R"({"units":{"pc":"C62","box":"CS"}})").value());
  const auto mapping = parse_mapping(text, json::parse(R"({"box":"BX"})").value()).value();
  const auto mapped = mapping->apply(json::parse(R"(["pc","box"])").value(), {}).value();
  EXPECT_EQ(json::to_text(mapped.effects.at(0).document), R"(["C62","BX"])");
}

TEST_F(RecordExportTest, ATimeAtAClockChangeIsAGuess) {
  const auto mapping =
      lab_mapping(sending(R"({"$date":"/at","pattern":"%Y-%m-%d %H:%M","zone":"Europe/Berlin"})"));
  for (const char* day : {"2026-03-29", "2026-10-25"})
    for (const std::string time : {"01:59", "02:00", "02:59", "03:00"}) {
      const auto input =
          json::parse(fmt::format(R"({{"_record":{{"key":"k"}},"at":"{} {}"}})", day, time));
      EXPECT_EQ(mapping->apply(*input, {}).value().guesses.empty(), !time.starts_with("02"))
          << day << time;
    }
}

}  // namespace
}  // namespace mainstay::integration
