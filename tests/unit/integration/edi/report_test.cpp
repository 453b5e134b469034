#include "runtime/integration/edi/report.hpp"

#include <gtest/gtest.h>

#include "runtime/integration/edi/acknowledgement.hpp"
#include "tests/unit/integration/edi/samples.hpp"

namespace mainstay::edi {
namespace {

std::string stock_846(std::size_t items, std::size_t quantities = 1) {
  std::string text = isa("000000001") + "GS*IB*PARTNER*WAREHOUSE*20261128*0715*1*X*004010~\n" +
                     "ST*846*0001~\nBIA*00*DD*R1*20261128~\nN1*WH*Depot~\n";
  for (std::size_t i = 1; i <= items; ++i) {
    text += "LIN**VP*I" + std::to_string(i) + "~\n";
    for (std::size_t q = 1; q <= quantities; ++q) text += "QTY*17*" + std::to_string(q) + "*EA~\n";
  }
  return text + "CTT*" + std::to_string(items) + "~\nSE*" +
         std::to_string(5 + items * (1 + quantities)) + "*0001~\nGE*1*1~\nIEA*1*000000001~\n";
}

std::string stock_invrpt(std::size_t items) {
  std::string text =
      "UNB+UNOC:3+A+B+261128:0715+1'UNH+1+INVRPT:D:96A:UN'BGM+35+R1+9'DTM+137:1:102'";
  for (std::size_t i = 1; i <= items; ++i) text += "LIN+" + std::to_string(i) + "++I:IN'QTY+145:1'";
  return text + "UNT+" + std::to_string(4 + 2 * items) + "+1'UNZ+1+1'";
}

// Splits the transaction into parts, parses each part as an interchange of its own, and returns the
// documents.
std::vector<json::Value> documents_of(const std::string& text) {
  const auto interchange = read_interchanges(text).value().at(0);
  const Group& group = interchange.groups.at(0);
  const Transaction& whole = group.transactions.at(0);
  EXPECT_EQ(whole.fault.message, "");
  const Guide& guide = *find_guide(usual_guides(), interchange.standard, whole.set);
  std::vector<json::Value> documents;
  for (const Part& part : parts_of(guide, text, interchange.delimiters, whole, 200)) {
    const auto read = read_interchanges(alone(text, interchange, group, part.text));
    EXPECT_TRUE(read) << read.error().message;
    const Transaction& one = read->at(0).groups.at(0).transactions.at(0);
    EXPECT_EQ(one.fault.message, "");
    documents.push_back(read_document(guide, one.segments).value());
    number_items(guide, documents.back(), part.first);
  }
  return documents;
}

std::size_t items_in(const json::Value& document) {
  return document.find("lines")->items().size();
}

TEST(EdiReport, ALongOneComesInPartsThatAreWhole) {
  const auto parts = documents_of(stock_846(450));
  ASSERT_EQ(parts.size(), 3u);
  std::size_t number = 0;
  for (const json::Value& part : parts) {
    EXPECT_LE(items_in(part), 200u);
    EXPECT_EQ(json::find(part, "/header/number")->text(), "R1");
    EXPECT_EQ(json::find(part, "/parties/0/name")->text(), "Depot");
    EXPECT_EQ(json::find(part, "/totals/lines")->text(), "450");
    for (const json::Value& line : part.find("lines")->items()) {
      ++number;
      EXPECT_EQ(line.find("line")->text(), std::to_string(number));
      EXPECT_EQ(json::find(line, "/ids/0/value")->text(), "I" + std::to_string(number));
    }
  }
  EXPECT_EQ(number, 450u);
  EXPECT_EQ(documents_of(stock_invrpt(201)).size(), 2u);
}

TEST(EdiReport, WhatFitsStaysWhole) {
  EXPECT_EQ(documents_of(stock_846(200)).size(), 0u);
  EXPECT_EQ(documents_of(stock_846(1, 300)).size(), 0u);
  EXPECT_EQ(documents_of(stock_invrpt(200)).size(), 0u);
  EXPECT_EQ(documents_of(order_850()).size(), 0u);
}

TEST(EdiReport, QuantitiesCountAsManyRecordsAsTheyMayMake) {
  const auto parts = documents_of(stock_846(150, 3));
  ASSERT_EQ(parts.size(), 3u);
  EXPECT_EQ(items_in(parts[0]), 66u);
}

}  // namespace
}  // namespace mainstay::edi
