// Tests the exports that are written as column tables, with the real exporter.
#include "tests/unit/integration/hub/outbound/export_lab.hpp"

namespace mainstay::integration {
namespace {

struct TableExportTest : ExportLab {
  void start_table(const std::string& collection, const std::string& columns) {
    start_own(collection, "",
              fmt::format("where={{}}\ncolumns={{{}}}\n[units]\npc='C62'\nkg='KGM'\n"
                          "[[settings.out]]\ntype='{}'\nformat='csv'",
                          columns, collection));
  }

  const std::string moved =
      "no='order',pos='lines.order_line',qty='lines.quantity',unit='lines.unit'";
  const std::string more_bolts = line("BOLT", "4", "C62");
};

TEST_F(TableExportTest, AnOrderIsSentChangedAndWithdrawnAsRows) {
  start_table("orders",
              "op='action',rev='revision',to='customer',qty='order_lines.quantity',"
              "unit='order_lines.unit'");
  put_order("erp", "A");
  EXPECT_THAT(sent(), ElementsAre(R"(orders/erp/A/1 {"rows":[)"
                                  R"({"op":"new","rev":1,"to":null,"qty":27,"unit":"pc"},)"
                                  R"({"op":"new","rev":1,"to":null,"qty":2.5,"unit":"kg"}]})"));
  patch("orders", "erp/A", R"({"currency":"CHF"})");
  EXPECT_THAT(sent(), IsEmpty());
  patch("orders", "erp/A", R"({"customer":"C"})");
  EXPECT_THAT(
      sent(),
      ElementsAre(StartsWith(R"(orders/erp/A/2 {"rows":[{"op":"change","rev":2,"to":"C")")));
  patch("orders", "erp/A", R"({"status":"cancelled"})");
  EXPECT_THAT(sent(),
              ElementsAre(StartsWith(R"(orders/erp/A/3 {"rows":[{"op":"withdraw","rev":3)")));
  EXPECT_THAT(letters(), IsEmpty());
}

TEST_F(TableExportTest, ABookingWithoutAMarkIsSentOnce) {
  start_table("shipments", moved);
  put_order("erp", "A");
  ship({bolts});
  EXPECT_THAT(
      sent(),
      ElementsAre(R"(shipments/wms/S {"rows":[{"no":"A","pos":"10","qty":3,"unit":"pc"}]})"));
  ship({bolts}, "delivered");
  EXPECT_THAT(letters(), IsEmpty());
  ship({more_bolts}, "delivered");
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("already used")));
  EXPECT_THAT(sent(), IsEmpty());
}

TEST_F(TableExportTest, ABookingWithAnActionIsCorrected) {
  start_table("shipments", "op='action'," + moved);
  put_order("erp", "A");
  ship({bolts});
  ship({more_bolts});
  EXPECT_THAT(sent(), ElementsAre(StartsWith(R"(shipments/wms/S/1 {"rows":[{"op":"new")"),
                                  AllOf(HasSubstr(R"("op":"change")"), HasSubstr(R"("qty":4)"))));
  EXPECT_THAT(letters(), IsEmpty());
}

TEST_F(TableExportTest, AnotherTableDoesNotRepeatABooking) {
  start_table("shipments", moved);
  put_order("erp", "A");
  ship({bolts});
  ASSERT_THAT(sent(), SizeIs(1));
  start_table("shipments", "op='action'," + moved);
  patch("shipments", "wms/S", R"({"tracking":"T"})");
  EXPECT_THAT(sent(), IsEmpty());
  EXPECT_THAT(letters(), IsEmpty());
}

}  // namespace
}  // namespace mainstay::integration
