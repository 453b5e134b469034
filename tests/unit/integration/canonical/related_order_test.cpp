// Tests how a shipment is matched with its order and the order's lines, as described in
// docs/integration/instructions.md.
#include "runtime/integration/canonical/related_order.hpp"

#include <string>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>

#include "runtime/base/json_members.hpp"
#include "tests/unit/integration/hub/authored_lab.hpp"

namespace mainstay::integration {
namespace {

// The warehouse ships the ERP's order SO. The trading partner's number for that order is PO.
struct RelatedOrderTest : AuthoredLab {
  using Lines = std::vector<std::string>;

  static std::string line(const char* number, const char* item, const char* quantity,
                          const char* unit = "C62", const char* day = "01") {
    return fmt::format(
        R"({{"line":"{}","item":"{}","quantity":"{}","unit":"{}","requested":"2024-02-{}"}})",
        number, item, quantity, unit, day);
  }
  void orders(const Lines& in_erp, const Lines& of_partner, const char* partners_code = "C") {
    put("orders", "erp/SO",
        fmt::format(R"({{"order":"SO","status":"confirmed","customer":"C",
                         "customer_reference":"PO","lines":[{}]}})",
                    fmt::join(in_erp, ",")));
    put("orders", "partner/PO",
        fmt::format(R"({{"order":"PO","status":"confirmed","customer":"{}","lines":[{}]}})",
                    partners_code, fmt::join(of_partner, ",")));
  }
  RelatedOrder related(const std::string& fields) {
    shipment = {"wms/S", parsed(R"({"shipment":"S","order":"SO",)" + fields + "}")};
    return {cluster.state, "shipments", shipment, "SO", "partner"};
  }
  const json::Value& shipped(std::size_t index) const {
    return json::items_at(shipment.value, "lines").at(index);
  }
  // Returns the partner's number for a line of the ERP's order.
  std::string partners_line(const char* number, const char* item) {
    const RelatedOrder order = related(
        fmt::format(R"("lines":[{{"line":"1","order_line":"{}","item":"{}"}}])", number, item));
    const auto found = order.line_for(shipped(0));
    if (!found) return "none";
    return text_of(**found, "line");
  }

  Fact shipment;
};

TEST_F(RelatedOrderTest, LinesOfOneItemArePairedByQuantityWithItsUnit) {
  orders({line("10", "BOLT", "5"), line("20", "BOLT", "8"), line("30", "BOLT", "5", "BX")},
         {line("a", "BOLT", "5", "BX"), line("b", "BOLT", "8.0", "EA"), line("c", "BOLT", "5")});
  EXPECT_EQ(partners_line("10", "BOLT"), "c");
  EXPECT_EQ(partners_line("20", "BOLT"), "b");
  EXPECT_EQ(partners_line("30", "BOLT"), "a");
}

TEST_F(RelatedOrderTest, EqualQuantitiesArePairedByDateAndThenByPosition) {
  orders({line("10", "BOLT", "5"), line("20", "BOLT", "5"), line("30", "BOLT", "5", "C62", "09")},
         {line("a", "BOLT", "5", "C62", "09"), line("b", "BOLT", "5"), line("c", "BOLT", "5")});
  EXPECT_EQ(partners_line("30", "BOLT"), "a");
  EXPECT_EQ(partners_line("10", "BOLT"), "b");
  EXPECT_EQ(partners_line("20", "BOLT"), "c");
}

TEST_F(RelatedOrderTest, ALineWithAnotherItemCodeIsPairedByItsQuantity) {
  orders({line("10", "BOLT", "5"), line("20", "NUT", "8")},
         {line("a", "4711", "8"), line("b", "BOLT", "5")});
  EXPECT_EQ(partners_line("10", "BOLT"), "b");
  EXPECT_EQ(partners_line("20", "NUT"), "a");
}

TEST_F(RelatedOrderTest, ACopyThatNamesTheCustomersLinesNeedsNoPairing) {
  const auto copy = [](const char* number, const char* of) {
    return fmt::format(R"({{"line":"{}","item":"BOLT","quantity":"5","unit":"C62",
                           "extension":{{"copy_of_line":"{}"}}}})",
                       number, of);
  };
  orders({copy("10", "002"), copy("20", "1"), copy("30", "7")},
         {line("1", "BOLT", "5"), line("2", "BOLT", "5"), line("3", "BOLT", "5")});
  EXPECT_EQ(partners_line("10", "BOLT"), "2");
  EXPECT_EQ(partners_line("20", "BOLT"), "1");
  EXPECT_EQ(partners_line("30", "BOLT"), "none");
}

TEST_F(RelatedOrderTest, AnOrderKeyChoosesAmongEqualNumbersAndHasNoSubstitute) {
  orders({line("10", "BOLT", "5")}, {line("a", "BOLT", "5")});
  put("orders", "old/SO", R"({"order":"SO","status":"confirmed","customer":"X"})");
  EXPECT_EQ(related(R"("status":"shipped")").order(), nullptr);
  EXPECT_EQ(related(R"("extension":{"order_key":"old/SO"})").party().value(), "X");
  EXPECT_EQ(related(R"("extension":{"order_key":"erp/SO"})").order()->key, "partner/PO");
  const RelatedOrder unknown =
      related(R"("customer_reference":"PO","extension":{"order_key":"new/SO"})");
  EXPECT_EQ(unknown.order(), nullptr);
  EXPECT_EQ(unknown.absence(), "the order 'new/SO' is unknown");
}

TEST_F(RelatedOrderTest, ALineThatThePartnerHasNotOrderedHasNoMatch) {
  orders({line("10", "BOLT", "5"), line("20", "NUT", "8")}, {line("a", "BOLT", "5")});
  EXPECT_EQ(partners_line("20", "NUT"), "none");
  const RelatedOrder order = related(R"("lines":[{"line":"20","item":"NUT"}])");
  EXPECT_FALSE(order.may_be_ordered(shipped(0)));
}

TEST_F(RelatedOrderTest, AnOrderWithAnotherCustomerCodeIsThePartnersOnlyOnRequest) {
  orders({line("10", "BOLT", "5")}, {line("a", "BOLT", "5")}, "GLN-1");
  RelatedOrder order = related(R"("lines":[{"line":"10","item":"BOLT"}])");
  EXPECT_FALSE(order.is_own().value());
  ASSERT_TRUE(order.has_namesake());
  order.adopt_namesake();
  EXPECT_TRUE(order.is_own().value());
  EXPECT_EQ(order.party().value(), "C");
  EXPECT_EQ(text_of(*order.line_for(shipped(0)).value(), "line"), "a");
}

TEST_F(RelatedOrderTest, AShipmentForAnotherPartyDoesNotGetTheOrder) {
  orders({line("10", "BOLT", "5")}, {line("a", "BOLT", "5")});
  EXPECT_EQ(related(R"("customer":"C")").party().value(), "C");
  const auto party = related(R"("customer":"D")").party();
  ASSERT_FALSE(party);
  EXPECT_THAT(party.error().message, testing::HasSubstr("another party"));
}

TEST_F(RelatedOrderTest, AKnownItemBesideOrderedGoodsIsAnAddition) {
  orders({line("10", "BOLT", "5"), line("20", "NUT", "8")}, {line("a", "BOLT", "5")});
  const auto is_addition = [this](const char* number, const char* beside) {
    const RelatedOrder order =
        related(fmt::format(R"("lines":[{{"line":"{}","item":"PALLET"}}{}])", number, beside));
    return order.is_extra(shipment.value, shipped(0));
  };
  const char* bolts = R"(,{"line":"10","item":"BOLT"})";
  EXPECT_FALSE(is_addition("90", bolts)) << "the item is unknown";
  put("items", "erp/PALLET", R"({"item":"PALLET","unit":"C62"})");
  EXPECT_TRUE(is_addition("90", bolts));
  EXPECT_FALSE(is_addition("90", "")) << "nothing that was ordered";
  EXPECT_FALSE(is_addition("20", bolts)) << "the number of an order line";
  EXPECT_TRUE(is_addition("20", R"(,{"line":"1","order_line":"10","item":"BOLT"})"));
}

}  // namespace
}  // namespace mainstay::integration
