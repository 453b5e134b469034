// Tests the facts that a new export must state: `since` for earlier bookings, and `where` for a
// partner's documents.
#include "tests/unit/integration/hub/outbound/export_lab.hpp"

namespace mainstay::integration {
namespace {

struct NewExportTest : ExportLab {
  NewExportTest() {
    sends_history = false;
    put_order("erp", "A");
    ship({bolts});
    cluster.advance(Millis{1'000});
  }

  void ship_another() {
    put("shipments", "wms/T",
        R"({"shipment":"T","order":"A","status":"shipped","lines":[)" + bolts + "]}");
  }
  std::string since_now() { return fmt::format("since='{}'", time_text(cluster.wall())); }
  // Returns the declarations that a definition with these exports lacks.
  static std::string missing_in(const std::string& kind, const std::string& exports) {
    const auto text = config::read_table("a", "kind='" + kind + "'\nexport=[" + exports + "]");
    const auto checked =
        parse_definition("a", text.value(), {}, built_in_kinds()).value().missing.check();
    return checked ? "" : checked.error().message;
  }
};

TEST_F(NewExportTest, EarlierBookingsHoldTheExportUntilSinceSkipsThem) {
  const std::string added = time_text(cluster.wall());
  start_own("shipments", "");
  ship_another();
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("since = ")));
  EXPECT_EQ(cluster.text(hub::letters, letters(true).at(0), "/missing"), "export.since");
  replay();
  discard_first();
  start_own("shipments", "");
  EXPECT_THAT(letters(), ElementsAre(HasSubstr(added)));
  EXPECT_THAT(sent(), IsEmpty());
  start_own("shipments", "", "since='" + added + "'");
  EXPECT_THAT(sent(), ElementsAre(StartsWith("shipments/wms/T/1")));
  EXPECT_THAT(letters(), IsEmpty());
}

TEST_F(NewExportTest, TheOtherExportsRunWhileAnAddedOneWaits) {
  const std::string added = "[[export]]\ncollection='shipments'\n";
  start_own("orders", "", since_now());
  start_own("orders", "", since_now() + "\n" + added);
  put_order("erp", "B");
  EXPECT_THAT(sent(), ElementsAre(StartsWith("orders/erp/B/1")));
  start_own("orders", "", since_now() + "\n" + added + "since='beginning'");
  EXPECT_THAT(sent(), ElementsAre(StartsWith("shipments/wms/S/1")));
  EXPECT_THAT(letters(), IsEmpty());
}

TEST_F(NewExportTest, BookingsThatTheExportWouldNotSendHoldNothing) {
  start_own("shipments", "", "except={'/shipment'='S'}");
  ship_another();
  start_own("shipments", "", "except={'/shipment'='S'}");
  EXPECT_THAT(sent(), SizeIs(1));
  EXPECT_THAT(letters(), IsEmpty());
}

TEST_F(NewExportTest, ABookingIsNotEarlierOnceANodeHasTheDefinition) {
  const std::string filter = "except={'/shipment'='S'}";
  start_own("shipments", "", filter, "twin");  // It has the same hash.
  exporter.reset();
  cluster.put(hub::nodes, "1", "{}");
  const std::string row = R"({"adapters":{"shop":{"hash":")" + definition.hash + R"("}},"boot":)";
  cluster.put(hub::nodes, "1", row + "1}");
  ship_another();
  cluster.put(hub::nodes, "1", row + "2}");
  start_own("shipments", "", filter);
  EXPECT_THAT(sent(), ElementsAre(StartsWith("shipments/wms/T/1")));
  EXPECT_THAT(letters(), IsEmpty());
}

TEST_F(NewExportTest, AnExportThatAlreadyRunsNeedsNoSince) {
  start_own("shipments", "", since_now());
  start_own("shipments", "");
  ship_another();
  EXPECT_THAT(sent(), ElementsAre(StartsWith("shipments/wms/T/1")));
  EXPECT_THAT(letters(), IsEmpty());
}

TEST_F(NewExportTest, AnEditDoesNotSendABookingThatSinceHasSkipped) {
  int tracking = 0;
  for (const std::string& mapping : {std::string{}, old_shop}) {
    const auto edit = [&] {
      patch("shipments", "wms/S", fmt::format(R"({{"tracking":"{}"}})", ++tracking));
    };
    cluster.advance(Millis{1'000});
    start_own("shipments", mapping, since_now(), mapping.empty() ? "whole" : "plain");
    edit();
    edit();
    EXPECT_THAT(letters(), IsEmpty());
    expire_history();
    edit();
    EXPECT_THAT(sent(), IsEmpty());
    EXPECT_THAT(letters(), ElementsAre(HasSubstr("earlier booking")));
    replay();
    EXPECT_THAT(sent(), SizeIs(1));
  }
}

TEST_F(NewExportTest, ACorrectionOfASkippedBookingIsADeadLetter) {
  start_own("shipments", "", since_now());
  ship({line("BOLT", "4", "C62")});
  EXPECT_THAT(sent(), IsEmpty());
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("earlier booking")));
}

TEST_F(NewExportTest, EveryExportOfPartnersDocumentsStatesWhichItSends) {
  for (const std::string kind : {"edi", "file", "http"})
    for (const std::string collection : {"orders", "purchase_orders", "shipments", "receipts",
                                         "order_responses", "stock_reports", "parties"}) {
      const std::string exported = "{collection='" + collection + "'";
      EXPECT_THAT(missing_in(kind, exported + "}"), HasSubstr("where = ")) << collection;
      EXPECT_EQ(missing_in(kind, exported + ",where={}},{collection='items'}"), "");
      EXPECT_EQ(missing_in(kind, exported + ",where={'/party'='C'}}"), "");
    }
}

}  // namespace
}  // namespace mainstay::integration
