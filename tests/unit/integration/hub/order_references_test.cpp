// Tests which order and line a shipment counts for: order keys, additions and wrong picks.
#include "runtime/integration/hub/purge/purge.hpp"
#include "tests/unit/integration/hub/plant_lab.hpp"

namespace mainstay::integration {
namespace {

struct OrderReferences : PlantLab {
  void order(const std::string& key, const std::vector<std::string>& items,
             const std::string& more = "") {
    std::string lines;
    for (std::size_t i = 0; i < items.size(); ++i)
      lines += fmt::format(R"({}{{"line":"{}","item":"{}","quantity":"5","unit":"EA"}})",
                           i == 0 ? "" : ",", i + 1, items[i]);
    put("orders", key,
        merged(fmt::format(R"({{"order":"{}","status":"confirmed","lines":[{}]}})",
                           key.substr(key.find('/') + 1), lines),
               more));
  }
  // Returns a shipment line with five pieces.
  static std::string line(const char* number, const char* item, const std::string& more = "") {
    return merged(
        fmt::format(R"({{"line":"{}","item":"{}","shipped":"5","unit":"EA"}})", number, item),
        more);
  }
  void ship(const std::string& lines, const std::string& more = "",
            const std::string& key = "wms/S") {
    put("shipments", key,
        merged(R"({"shipment":"S","order":"1","status":"shipped","lines":[)" + lines + "]}", more));
  }
  static std::string keyed(const char* key) {
    return fmt::format(R"("extension":{{"order_key":"{}"}})", key);
  }
  std::string shipped(const char* key, int index = 0) {
    export_all();
    return cluster.text("orders", key, fmt::format("/lines/{}/shipped", index));
  }
};

TEST_F(OrderReferences, AKeyDecidesBetweenOrdersWithOneNumber) {
  order("erp/1", {"BOLT"});
  order("shop/1", {"BOLT"});
  ship(line("1", "BOLT"), keyed("shop/1"));
  EXPECT_EQ(shipped("shop/1"), "5");
  EXPECT_EQ(shipped("erp/1"), "");
  ship(line("1", "BOLT"), keyed("erp/1"));
  EXPECT_EQ(shipped("shop/1"), "");
  EXPECT_EQ(shipped("erp/1"), "5");
  EXPECT_EQ(open_letters(), "");
}

TEST_F(OrderReferences, AKeyNeedsNoNumberAndMayPrecedeItsOrder) {
  order("erp/1", {"BOLT"});
  ship(line("1", "BOLT") + "," + line("2", "NUT", keyed("erp/3")), keyed("erp/2"));
  EXPECT_EQ(shipped("erp/1"), "") << "the key overrides the number";
  order("erp/2", {"BOLT"});
  order("erp/3", {"NUT"});
  EXPECT_EQ(shipped("erp/2"), "5");
  EXPECT_EQ(shipped("erp/3"), "5");
  ship(line("1", "BOLT"), R"("order":null,)" + keyed("erp/1"));
  EXPECT_EQ(shipped("erp/1"), "5");
  EXPECT_EQ(shipped("erp/2"), "");
  EXPECT_EQ(open_letters(), "");
}

TEST_F(OrderReferences, ALineWithAKeyIsMatchedExactlyOrWaits) {
  order("erp/1", {"BOLT", "BOLT", "NUT"});
  for (const std::string& unclear :
       {line("2", "BOLT"), line("3", "OWN-CODE"), line("1", "NUT", R"("order_line":"1")")}) {
    ship(unclear, keyed("erp/1"));
    EXPECT_EQ(shipped("erp/1", 2), "") << unclear;
    EXPECT_THAT(open_letters(), testing::HasSubstr("wms/S has item")) << unclear;
  }
  ship(line("1", "NUT") + "," + line("2", "BOLT", R"("order_line":"2")"), keyed("erp/1"));
  EXPECT_EQ(shipped("erp/1", 0) + shipped("erp/1", 1) + shipped("erp/1", 2), "055");
  EXPECT_EQ(open_letters(), "");
}

TEST_F(OrderReferences, TwoWarehousesThatStateTheKeyMayShareANumber) {
  order("erp/1", {"BOLT"}, R"("lines":[{"line":"1","item":"BOLT","quantity":"10","unit":"EA"}])");
  ship(line("1", "BOLT"), keyed("erp/1"), "north/S");
  ship(line("1", "BOLT"), keyed("erp/1"), "south/S");
  EXPECT_EQ(shipped("erp/1"), "10");
  EXPECT_EQ(open_letters(), "");
}

TEST_F(OrderReferences, AReportCountsForTheJobWithItsKey) {
  for (const char* key : {"erp/J", "mes/J"})
    put("production_orders", key,
        R"({"order":"J","item":"BOLT","quantity":"9","unit":"EA","status":"firm"})");
  put("production_reports", "R",
      R"({"report":"R","order":"J","good":"4","unit":"EA",)" + keyed("mes/J") + "}");
  export_all();
  EXPECT_EQ(cluster.text("production_orders", "mes/J", "/good"), "4");
  EXPECT_EQ(cluster.text("production_orders", "erp/J", "/good"), "");
  EXPECT_EQ(open_letters(), "");
}

TEST_F(OrderReferences, APurgeLeavesTheShipmentsOfAnotherKey) {
  order("erp/1", {"BOLT"}, R"("status":"closed")");
  ship(line("1", "BOLT"), keyed("erp/1"));
  ship(line("1", "BOLT"), keyed("shop/1"), "wms/T");
  const auto work = OpenWork::read(cluster.state, {}, {}).value();
  EXPECT_EQ(plan_purge(cluster.state, work, {.collection = "orders"}).parts["shipments"].records,
            1U);
}

TEST_F(OrderReferences, AnAdditionCountsForNoLineAndRaisesNothing) {
  put("items", "erp/PALLET", R"({"item":"PALLET","unit":"EA"})");
  order("erp/1", {"BOLT"});
  const std::string marked = R"("extension":{"extra":true})";
  for (const std::string& addition :
       {line("2", "PALLET"), line("2", "FOIL", marked), line("1", "BOLT", marked)}) {
    ship(line("1", "BOLT") + "," + addition);
    EXPECT_EQ(shipped("erp/1"), "5") << addition;
    EXPECT_EQ(open_letters(), "") << addition;
    EXPECT_EQ(orders(), "erp/1 shipped 5") << addition;
  }
  ship(line("1", "BOLT") + "," + line("2", "FOIL"));
  export_all();
  EXPECT_THAT(open_letters(), testing::HasSubstr("wms/S ships for line '2'"));
}

TEST_F(OrderReferences, TheCopyOfAShipmentNeedNotHaveItsAdditions) {
  put("items", "erp/PALLET", R"({"item":"PALLET","unit":"EA"})");
  order("erp/1", {"BOLT"});
  ship(line("1", "BOLT") + "," + line("2", "PALLET"));
  ship(line("1", "BOLT"), R"("extension":{"copy_of":"wms/S"})", "erp/7");
  EXPECT_EQ(orders(), "erp/1 shipped 5");
}

TEST_F(OrderReferences, PartialDeliveriesOfOneItemRaiseNothing) {
  order("erp/1", {"BOLT", "BOLT"});
  ship(line("1", "BOLT", R"("shipped":"2")") + "," + line("2", "BOLT", R"("shipped":"2")"));
  EXPECT_EQ(shipped("erp/1", 0) + shipped("erp/1", 1), "22");
  EXPECT_EQ(open_letters(), "");
}

TEST_F(OrderReferences, APickOfAnotherOrdersItemIsNeverCountedAsTheOrderedItem) {
  order("erp/1", {"FRAME"});
  order("shop/2", {R"(FORK 1\")"}, R"("status":"closed")");
  ship(line("1", "OWN-CODE"));
  EXPECT_EQ(shipped("erp/1"), "5") << "no order knows the warehouse's code";
  ship(line("1", R"(FORK 1\")"));
  EXPECT_EQ(shipped("erp/1"), "");
  EXPECT_THAT(open_letters(), testing::HasSubstr("which the order does not have"));
}

TEST_F(OrderReferences, TheCodesOfTheErpsRecordOfAnOrderAreNoWrongPick) {
  order("partner/1", {"THEIR-CODE"});
  order("erp/9", {"FRAME"}, R"("customer_reference":"1")");
  ship(line("1", "FRAME"));
  EXPECT_EQ(shipped("partner/1"), "5");
}

TEST_F(OrderReferences, AMappingWritesIntegerIdsAsStrings) {
  const auto mapping = lab_mapping(R"({"mapping":"m","version":1,"records":[
      {"collection":"orders","key":"/id","value":{"order":"/id","revision":"/id","extension":{"id":"/id"},
       "lines":[{"line":"/id","item":"/price"}]}},
      {"collection":"stock_moves","key":"/id","operation":"post",
       "value":{"item":"/id","quantity":"/id","to":{"location":"/id"},"data":{"order":"/id"}}},
      {"collection":"own","key":"/id","value":{"order":"/id"}}]})");
  const auto records =
      mapping->apply(json::parse(R"({"id":7,"price":1.5})").value(), {}).value().records;
  EXPECT_EQ(json::to_text(records.at(0).value),
            R"({"order":"7","revision":7,"extension":{"id":7},"lines":[{"line":"7","item":1.5}]})");
  EXPECT_EQ(json::to_text(records.at(1).value),
            R"({"item":"7","quantity":7,"to":{"location":"7"},"data":{"order":"7"}})");
  EXPECT_EQ(json::to_text(records.at(2).value), R"({"order":7})");
}

}  // namespace
}  // namespace mainstay::integration
