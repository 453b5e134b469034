#include "runtime/integration/edi/guide.hpp"

#include <fstream>
#include <sstream>

#include <gtest/gtest.h>

#include "runtime/integration/edi/acknowledgement.hpp"
#include "runtime/integration/edi/envelope.hpp"
#include "tests/unit/integration/edi/random_documents.hpp"
#include "tests/unit/integration/edi/samples.hpp"

namespace mainstay::edi {
namespace {

const Guide& guide_of(Standard standard, std::string_view set) {
  const Guide* guide = find_guide(usual_guides(), standard, set);
  EXPECT_NE(guide, nullptr) << set;
  return *guide;
}

std::string document_of(const std::string& text, const std::string& set) {
  const auto read = read_interchanges(text).value();
  const auto document =
      read_document(guide_of(read[0].standard, set), read[0].groups[0].transactions[0].segments);
  return document ? json::to_text(*document) : document.error().message;
}

TEST(EdiGuide, AnOrderOfX12) {
  EXPECT_EQ(
      document_of(order_850(), "850"),
      R"({"header":{"purpose":"00","type":"SA","number":"PO-1001","date":"20261128"},)"
      R"("references":[{"qualifier":"DP","value":"099"}],)"
      R"("dates":[{"qualifier":"002","date":"20261201"}],)"
      R"("parties":[{"entity":"ST","name":"Shop 7","qualifier":"92","id":"0007",)"
      R"("streets":[{"street":"1 Main Street"}],)"
      R"("place":{"city":"Springfield","state":"IL","postal_code":"62701","country":"US"}}],)"
      R"("lines":[{"line":"1","quantity":"10","unit":"EA","price":"9.90","price_basis":"PE",)"
      R"("ids":[{"qualifier":"VP","value":"ITEM-1"},{"qualifier":"UP","value":"012345678905"}],)"
      R"("descriptions":[{"type":"F","text":"A red one"}]},)"
      R"({"line":"2","quantity":"3","unit":"CA","price":".5",)"
      R"("ids":[{"qualifier":"VP","value":"ITEM-2"}]}],"totals":{"lines":"2"}})");
}

TEST(EdiGuide, AnOrderOfEdifact) {
  EXPECT_EQ(document_of(orders_edifact(), "ORDERS"),
            R"({"header":{"type":"220","number":"PO-77","purpose":"9"},)"
            R"("dates":[{"qualifier":"137","value":"20261128","format":"102"}],)"
            R"("texts":[{"qualifier":"DEL","text":{"line1":"Gate 3: ring twice's fine"}}],)"
            R"("parties":[{"qualifier":"BY","id":"5412345000013","id_agency":"9"},)"
            R"({"qualifier":"DP","id":"5412345000020","id_agency":"9"}],)"
            R"("lines":[{"line":"1","item":{"id":"4000862141404","type":"EN"},)"
            R"("quantities":[{"qualifier":"21","quantity":"48","unit":"PCE"}],)"
            R"("prices":[{"qualifier":"AAA","price":"1.25"}]},)"
            R"({"line":"2","item":{"id":"4000862141411","type":"EN"},)"
            R"("quantities":[{"qualifier":"21","quantity":"12"}]}],)"
            R"("summary":{"section":"S","counts":[{"qualifier":"2","value":"2"}]}})");
}

TEST(EdiGuide, WhatGoesBeyondItIsKept) {
  const std::string text =
      with(with(order_850(), "REF*DP*099~", "REF*DP*099*a*b>c*d~\nZZ9*x~"), "SE*12*", "SE*13*");
  const std::string document = document_of(text, "850");
  EXPECT_NE(document.find(R"("element_4":{"components":["b","c"]},"element_5":"d")"),
            std::string::npos)
      << document;
  EXPECT_NE(document.find(R"("unexpected":[{"segment":"ZZ9","elements":["x"]}])"),
            std::string::npos)
      << document;
}

TEST(EdiGuide, ErrorsSayTheSegment) {
  EXPECT_EQ(document_of(with(order_850(), "BEG*00*SA*PO-1001", "BEG*00*SA*"), "850"),
            "segment 4 (BEG) at byte 171: element 3 (number) is missing");
  EXPECT_EQ(document_of(with(order_850(), "CTT*2~", "CTT*2~CTT*2~"), "850"),
            "segment 14 (CTT) at byte 397: the segment may occur only once");
  EXPECT_EQ(document_of(with(order_850(), "BEG*00*SA*PO-1001**20261128~\n", ""), "850"),
            "the segment BEG is missing");
}

TEST(EdiGuide, WritingSaysWhatHasNoPlace) {
  const Guide& guide = guide_of(Standard::x12, "850");
  const auto error_for = [&guide](std::string_view text) {
    const auto written = write_document(guide, json::parse(text).value());
    return written ? std::string{"written"} : written.error().message;
  };
  const std::string header =
      R"("header":{"purpose":"00","type":"SA","number":"1","date":"20260101"})";
  EXPECT_EQ(error_for("{" + header + R"(,"lines":[{"line":1,"quantity":2.50}]})"), "written");
  EXPECT_EQ(error_for("{" + header + R"(,"lines":[{}]})"),
            "/lines/0 must contain at least one value for the EDI segment PO1");
  EXPECT_EQ(error_for("{" + header + "}"), "/lines is missing. It is required for the segment PO1");
  EXPECT_EQ(error_for("{" + header + R"(,"lines":[{"quantty":1}]})"),
            "/lines/0/quantty is not a known field of the segment PO1");
  EXPECT_EQ(error_for("{" + header + R"(,"foo":1,"lines":[{"line":1}]})"),
            "/foo is not a known field of the transaction set 850");
  EXPECT_EQ(error_for("{" + header + R"(,"lines":[{"line":{"a":1}}]})"),
            "/lines/0/line: expected a string or a number");
  EXPECT_EQ(error_for("{" + header + R"(,"lines":[{"ids":[{"value":"x","valu":"y"}]}]})"),
            "/lines/0/ids/valu is not a known component of this element");
  EXPECT_EQ(error_for(R"({"header":{"purpose":"00"},"lines":[{"line":1}]})"),
            "/header/type is missing in BEG");
  EXPECT_EQ(error_for("{" + header + R"(,"totals":[{"lines":1}],"lines":[{"line":1}]})"),
            "/totals: CTT may occur only once");
}

TEST(EdiGuide, EveryUnnamedComponentIsWritten) {
  const Guide& guide = guide_of(Standard::edifact, "ORDERS");
  const json::Value document =
      json::parse(R"({"header":{"type":"220","number":"1"},"summary":{"section":"S"},
      "dates":[{"qualifier":"137","value":"20261128","format":"102"}],
      "lines":[{"line":"1","item":{"id":"A","part_20":"x","part_99":"y"}}]})")
          .value();
  const json::Value again = read_document(guide, write_document(guide, document).value()).value();
  EXPECT_EQ(*json::find(again, "/lines/0/item"), *json::find(document, "/lines/0/item"));
}

TEST(EdiGuide, EveryDocumentThatIsWrittenIsReadAgain) {
  SeededRandom random{7};
  std::size_t count = 0;
  for (const Guide& guide : usual_guides()) {
    const bool x12 = guide.standard == Standard::x12;
    RandomDocuments documents{random, x12 ? "abcXYZ019 .,-_'" : "abcXYZ019 .,-_'+:?"};
    Envelope envelope;
    envelope.standard = guide.standard;
    envelope.delimiters = usual_delimiters(guide.standard);
    envelope.sender = {"ZZ", "US"};
    envelope.receiver = {"ZZ", "THEM"};
    envelope.date = "20261128";
    envelope.time = "0715";
    envelope.control = "7";
    if (!x12) envelope.version = "D:96A:UN";
    for (int i = 0; i < 300; ++i, ++count) {
      const json::Value document = documents.document(guide);
      const auto segments = write_document(guide, document);
      ASSERT_TRUE(segments) << segments.error().message << json::to_text(document);
      const auto text = write_interchange(envelope, guide.set, guide.group, *segments);
      ASSERT_TRUE(text) << text.error().message;
      const auto read = read_interchanges(*text);
      ASSERT_TRUE(read) << read.error().message << *text;
      const Transaction& transaction = read->at(0).groups.at(0).transactions.at(0);
      ASSERT_EQ(transaction.fault.message, "");
      const auto again = read_document(guide, transaction.segments);
      ASSERT_TRUE(again) << again.error().message << *text;
      ASSERT_EQ(*again, document) << *text << json::to_text(*again) << "\n"
                                  << json::to_text(document);
    }
  }
  std::printf("%zu documents of %zu guides written and read\n", count, usual_guides().size());
}

TEST(EdiGuide, ADecimalCommaIsAPointInNumbersOnly) {
  const auto read = read_interchanges(
      with(with(with(orders_edifact(), "UNA:+.", "UNA:+,"), "QTY+21:48", "QTY+21:12,5"),
           "ring twice", "1,5 m"));
  const Transaction& order = read->at(0).groups.at(0).transactions.at(0);
  const char decimal = read->at(0).delimiters.decimal;
  const Guide* guide = find_guide(usual_guides(), Standard::edifact, "ORDERS");
  const json::Value document = read_document(*guide, order.segments, decimal).value();
  EXPECT_EQ(json::find(document, "/lines/0/quantities/0/quantity")->text(), "12.5");
  EXPECT_NE(json::find(document, "/texts/0/text/line1")->text().find("1,5 m"), std::string::npos);
  // If the UNA segment declares the point as the decimal mark, a comma is left unconverted. The
  // mapping then rejects the value.
  const json::Value same = read_document(*guide, order.segments).value();
  EXPECT_EQ(json::find(same, "/lines/0/quantities/0/quantity")->text(), "12,5");
}

TEST(EdiGuide, TheirPageHasThemAsTheyAre) {
  std::stringstream page;
  page << std::ifstream{"docs/integration/adapters/edi-documents.md"}.rdbuf();
  const std::string text = page.str();
  for (const std::string_view guides : {usual_x12_guides(), usual_edifact_guides()}) {
    std::stringstream lines{std::string{guides}};
    for (std::string line; std::getline(lines, line);) {
      const bool same_form = line.starts_with("set edifact ORDCHG") ||
                             // These two guides have the same form as ORDERS, so the page does not
                             // repeat them.
                             line.starts_with("set edifact ORDRSP");
      EXPECT_TRUE(same_form || text.find("\n" + line + "\n") != std::string::npos) << line;
    }
  }
}

TEST(EdiGuide, WhatStandsBehindAListHasItsPlace) {
  const Guide guide =
      parse_guides("set x12 944 RE /items\nW07* items quantity ids[qualifier,value]2 lot\n")
          .value()
          .at(0);
  const auto written = [&guide](const std::string& ids) {
    const auto document =
        json::parse(R"({"items":[{"quantity":"1","ids":[)" + ids + R"(],"lot":"L"}]})").value();
    const auto segments = write_document(guide, document);
    if (!segments) return segments.error().message;
    EXPECT_EQ(read_document(guide, *segments).value(), document);
    return write_segment(segments->at(0), usual_delimiters(Standard::x12)).value();
  };
  const std::string id = R"({"qualifier":"VN","value":"A"})";
  EXPECT_EQ(written(id), "W07*1*VN*A***L~");
  EXPECT_EQ(written(id + "," + id), "W07*1*VN*A*VN*A*L~");
  EXPECT_EQ(written(id + "," + id + "," + id), "/items/0/ids has more than 2 items");
}

TEST(EdiGuide, TextsOfGuidesAreChecked) {
  const auto error_for = [](std::string_view text) {
    const auto guides = parse_guides(text);
    return guides ? std::string{"good"} : guides.error().message;
  };
  EXPECT_EQ(error_for("set x12 860 PC /header/number\nBCH! header a! b\n  REF* refs (a,b) [c]\n"),
            "line 3: '[c]' is not a valid element name");
  EXPECT_EQ(error_for("set x12 860 PC /header/number\nBCH! header a! b\n  REF* refs (a,b)\n"),
            "good");
  EXPECT_EQ(error_for("BCH! header"),
            "line 1: a guide must start with a line such as 'set x12 850 PO /header/number'. The "
            "line names the standard (x12 or edifact), the transaction set, the functional group "
            "(or -) and the JSON pointer of the document number");
  EXPECT_EQ(error_for("set x12 860 PC /n\nBCH header"),
            "line 2: 'BCH' must be a segment tag followed by ! (exactly once), ? (optional), * "
            "(any number) or + (at least once), such as BEG!");
  EXPECT_EQ(error_for("set x12 860 PC /n\nBCH! a b b"), "line 2: the name 'b' is already used");
  EXPECT_EQ(error_for("set x12 860 PC /n\nBCH! a b\n    REF! c"),
            "line 3: the line is indented too far. Indent it at most one level more than the line "
            "above, and nest loops at most 8 levels deep");
  EXPECT_EQ(error_for("set x12 860 PC /n\nBCH! a b[c,d] e"),
            "line 2: the repeating group in square brackets has no maximum count. Add a count, or "
            "move the group to the end of the line");
}

TEST(GuideText, BlankLinesMayHaveWindowsLineEnds) {
  const auto guides = parse_guides(
                          "\r\nset x12 810 IN /header/number\r\nBIG! header date \\\r\n  "
                          "number!\r\n\r\n \t\r\nIT1+ lines line\r\n\r")
                          .value();
  ASSERT_EQ(guides.at(0).segments.size(), 2U);
  EXPECT_EQ(guides[0].segments[0].elements.at(1).name, "number");
  EXPECT_EQ(guides[0].segments[1].elements.at(0).name, "line");
}

}  // namespace
}  // namespace mainstay::edi
