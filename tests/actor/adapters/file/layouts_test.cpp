// Tests table layouts that are common in factories. Both the file adapter and the import command
// read each table, as CSV and as a workbook.
#include <algorithm>
#include <sstream>

#include <gmock/gmock.h>

#include "actors/adapters/file/file_adapter.hpp"
#include "runtime/tool/records/import_source.hpp"
#include "tests/actor/adapters/adapter_fixture.hpp"
#include "tests/unit/integration/workbook/books.hpp"

namespace mainstay::adapters {
namespace {

using testing::AllOf;
using testing::Contains;
using testing::Each;
using testing::HasSubstr;
using testing::Not;
using Texts = std::vector<std::string>;

Texts split_at(const std::string& text, char separator) {
  Texts parts;
  std::istringstream stream{text};
  for (std::string part; std::getline(stream, part, separator);) parts.push_back(part);
  return parts;
}

workbook::TestBook book_of(const std::string& csv, const Texts& merged = {}) {
  workbook::TestSheet sheet{{}, "Data", merged};
  for (const std::string& line : split_at(csv, '\n')) sheet.rows.push_back(split_at(line, ','));
  return {{sheet}};
}

// In the result strings of this fixture, each record appears as "<sku>=<quantity> " and each
// rejection as "!<reason> ".
class LayoutsTest : public FolderTest {
 protected:
  Result<tool::ImportSource> source_of(const std::string& bytes) {
    tool::ImportOptions options;
    options.file = "-";
    options.key = "sku";
    if (lists_columns_) options.table.expected = {quantity_};
    input_ = std::istringstream{bytes};
    return tool::ImportSource::open(options, input_);
  }
  std::string imported(const std::string& bytes) {
    auto source = source_of(bytes);
    if (!source) return "!" + source.error().message;
    std::string all;
    while (const auto item = source->next().value()) {
      if (item->is_skipped) continue;
      if (item->fault.empty()) values_.push_back(json::to_text(item->value));
      all += item->fault.empty() ? item->key + "=" + text_of(item->value, quantity_)
                                 : "!" + item->fault;
      all += " ";
    }
    notices_ = source->notices();
    return all;
  }
  std::unique_ptr<integration::Adapter> adapter_for(const std::string& bytes) {
    write("in/a", bytes);
    std::string settings = R"({"arrival":"rename","in":[{"type":"t","pattern":"*","split":"row",)";
    settings += bytes.starts_with("PK") ? R"("format":"xlsx")" : R"("format":"csv")";
    if (lists_columns_) settings += R"(,"columns":["sku",")" + quantity_ + "\"]";
    return make_file_adapter(context(settings + R"(,"totals":"skip"}]})")).value();
  }
  std::string delivered(const std::string& bytes) {
    const auto adapter = adapter_for(bytes);
    const auto page = adapter->fetch("", 100).value();
    std::string all;
    for (const auto& message : page.messages) {
      const auto row = adapter->decode(message);
      all += row ? text_of(row->at(0), "sku") + "=" + text_of(row->at(0), quantity_)
                 : "!" + row.error().message;
      all += " ";
    }
    return all;
  }
  Texts results_of(const std::string& bytes) { return {imported(bytes), delivered(bytes)}; }
  Texts all_results(const std::string& csv, const Texts& merged = {}) {
    const std::string book = book_of(csv, merged).bytes();
    Texts all;
    for (const bool lists : {false, true}) {
      lists_columns_ = lists;
      all.insert(all.end(), {imported(csv), delivered(csv), imported(book), delivered(book)});
    }
    return all;
  }

  std::istringstream input_;
  std::string quantity_ = "qty";
  bool lists_columns_ = false;
  Texts values_, notices_;
};

TEST_F(LayoutsTest, AnInlineStringWithAValueIsReadOnce) {
  const auto book = book_of(
      "sku,qty\nA,<c t='inlineStr'><v>12</v><is><t>12</t></is></c>\n"
      "B,<c t='inlineStr'><is><r><t>1</t></r><r><t>3</t></r></is><v>0</v></c>\n"
      "C,<c t='inlineStr'><v>14</v></c>");
  EXPECT_THAT(results_of(book.bytes()), Each("A=12 B=13 C=14 "));
}

TEST_F(LayoutsTest, BothReadTextByTheSameRules) {
  EXPECT_THAT(results_of("sku,qty\n007\t,1\n=\"008\",2\n"), Each("007=1 008=2 "));
  EXPECT_THAT(results_of("sku,qty,note\nA,1,\nB,2,5,\n"),
              Each(AllOf(HasSubstr("A=1 !line 3"), HasSubstr("shifted"))));
  EXPECT_THAT(results_of("sku,qty\nA,1\nM\xFCller,2\n"),
              Each(AllOf(Not(HasSubstr("A=1")), HasSubstr("line 3: the byte FC"))));
  EXPECT_THAT(results_of("<html><table></table></html>\n"), Each(HasSubstr("HTML or XML")));
}

TEST_F(LayoutsTest, PartNamesMayHaveBackslashes) {
  std::map<std::string, std::string> parts;
  for (const auto& [name, content] : book_of("sku,qty\nA,1").parts())
    parts[std::string{name}.replace(name.find('/'), 1, "\\")] = content;
  std::string& links = parts.at("_rels\\.rels");
  links.replace(links.find("xl/"), 3, "xl\\");
  EXPECT_THAT(results_of(workbook::zip_of(parts)), Each("A=1 "));
}

TEST_F(LayoutsTest, AnErrorInAnUnlistedColumnIsRejectedIfTheMappingUsesIt) {
  lists_columns_ = true;
  const auto adapter =
      adapter_for(book_of("sku,qty,bin\nA,1,<c t='e'><v>#N/A</v></c>\nB,2,#N/A").bytes());
  const auto messages = adapter->fetch("", 9).value().messages;
  const auto verdict = [&](const std::string& rules) {
    const auto text = json_of(
        R"({"mapping":"m","version":1,"records":[{"collection":"c","key":"/sku",)" + rules + "}]}");
    dynamic_cast<integration::ExtendedAdapter&>(*adapter).take_mappings(
        {{"t", integration::Mapping::parse(text).value()}});
    EXPECT_TRUE(adapter->decode(messages.at(1))) << "typed text is no error";
    const auto decoded = adapter->decode(messages.at(0));
    return decoded ? "" : decoded.error().message;
  };
  EXPECT_EQ(verdict(R"("value":{"n":"/qty"})"), "");
  for (const char* rules : {R"("value":{"n":"/bin"})", R"("value":".")",
                            R"("value":{"n":"/qty"},"when":{"value":"/bin","equals":"X"})"})
    EXPECT_THAT(verdict(rules), HasSubstr("column 'bin'")) << rules;
}

TEST_F(LayoutsTest, OnlyListedColumnsAreChecked) {
  const std::string error = "<c t='e'><v>#VALUE!</v></c>";
  const std::string remark = "sku,qty,,\nA,1,check,\nB,2,,", twice = "sku,x,qty,x\nA,a,1,b\nB,,2,";
  for (const std::string& bytes :
       {book_of("sku,qty,photo\nA,1," + error + "\nB,2,<c><f>X</f></c>").bytes(), remark,
        book_of(remark).bytes(), twice, book_of(twice).bytes()}) {
    lists_columns_ = false;
    EXPECT_THAT(delivered(bytes), HasSubstr("!"));
    // The import gives repeated names their column letters.
    const bool has_repeats = bytes == twice || bytes == book_of(twice).bytes();
    EXPECT_THAT(imported(bytes), HasSubstr(has_repeats ? "A=1 B=2 " : "!"));
    lists_columns_ = true;
    EXPECT_THAT(results_of(bytes), Each("A=1 B=2 "));
    EXPECT_EQ(values_.back(), R"({"qty":"2"})");
  }
  EXPECT_THAT(results_of(book_of("sku,qty\nA," + error).bytes()), Each(HasSubstr("cell B2")));
  for (const char* csv : {"sku,qty,qty\nA,1,2", "sku,,\nA,1,", "sku,qty,,\nA,1,5,,"})
    EXPECT_THAT(results_of(csv), Each(HasSubstr("!"))) << csv;
}

TEST_F(LayoutsTest, NotesBesideTheTableAreIgnored) {
  const std::pair<const char*, Texts> layouts[] = {
      {"sku,qty,,One row for each part\nA,1,,\nB,1,,", {"D1:F3"}},
      {"sku,qty,,One row for each part\nA,1,,\nB,1,,", {}},
      {"One row for each part,,sku,qty\n,,A,1\n,,B,1", {"A1:A2"}},
      {"sku,qty,,说明：\nA,1,,每行一个\nB,1,,\n,,,不得为空", {}},
      {"sku,qty,,\nA,1,,Ask Li\nB,1,,\n,,,Thanks", {"D2:E3"}}};
  for (const auto& [csv, merged] : layouts)
    EXPECT_THAT(all_results(csv, merged), Each("A=1 B=1 ")) << csv;
  lists_columns_ = false;
  EXPECT_THAT(results_of(book_of("sku,qty,Help\nA,1\nB,1", {"C1:D9"}).bytes()), Each("A=1 B=1 "));
  EXPECT_THAT(values_, Each(R"({"qty":"1"})"));
  imported("sku,qty,,Remarks of the night shift\nA,1,,bent");
  EXPECT_THAT(values_.back(), HasSubstr("bent"));
}

TEST_F(LayoutsTest, AMergedQuantityIsPostedToALedgerOnce) {
  const auto book = book_of("id,quantity,lot\nA,5,7\nB,,8\nC,2,\nD,3,9\n,,9",
                            {"B2:B3", "C3:C4", "A5:A6", "B5:B6"});
  Texts positions;
  const auto faults = [&](bool is_ledger) {
    tool::ImportOptions options;
    options.file = "-";
    options.key = "id";
    options.ledger = is_ledger;
    input_ = std::istringstream{book.bytes()};
    auto source = tool::ImportSource::open(options, input_).value();
    Texts all;
    while (const auto item = source.next().value()) all.push_back(item->fault);
    positions.push_back(source.position().last);
    return all;
  };
  EXPECT_THAT(faults(true),
              testing::ElementsAre("", HasSubstr("line 3: the quantity is merged"), "", "", ""));
  EXPECT_EQ(faults(false), Texts(5));
  EXPECT_EQ(positions[0], positions[1]) << "The rejection must not invalidate a saved position.";
}

TEST_F(LayoutsTest, RepeatedNamesOfALowerLevelGetTheNameOfTheirGroup) {
  const std::string rows = "\nA,1,2,3,4\nB,5,6,7,8";
  quantity_ = "期末 数量";
  const std::pair<const char*, Texts> headers[] = {
      {"sku,期初,,期末,\n,数量,金额,数量,金额", {"A1:A2", "B1:C1", "D1:E1"}},
      {"库存,,,,\nsku,期初,,期末,\n,数量,金额,数量,金额", {}},
      {",期初,,期末,\nsku,数量,金额,数量,金额", {"B1:C1", "D1:E1"}},
      {"sku,期初,期初,期末,期末\nsku,数量,金额,数量,金额", {}}};
  for (const auto& [header, merged] : headers)
    EXPECT_THAT(all_results(header + rows, merged), Each("A=3 B=7 ")) << header;
  quantity_ = "qty";
  EXPECT_THAT(all_results("sku,Stock,\n,qty,unit\nA,1,kg"), Each("A=1 "));
  EXPECT_THAT(all_results("sku,a,b,qty\nA,x,x,\nB,y,z,2"), Each("A= B=2 "));
}

TEST_F(LayoutsTest, ProvenSubtotalsAndSignatureLinesAreSkipped) {
  for (const char* csv :
       {"sku,bin,qty\nP,A,1.1\nQ,A,2.2\nA 汇总,,3.3\nR,B,4\nB Total,,4\n总计,,7.3",
        "bin,sku,qty\nA,P,1.1\nA,Q,2.2\nA Total,,3.3\nB,R,4\nB Total,,4\nGrand Total,,7.3",
        "bin,sku,qty\nA,P,1.1\nA,小 计,1.1\nB,Q,2.2\nB,R,4\nB,小计（B）,6.2",
        "sku,qty\nP,1.1\nQ,2.2\nR,4\n合计,7.3\n制表人：张三,审核人：李四",
        "sku,qty\nP,1.1\nQ,2.2\nR,4\n\n制表人：张三  审核：",
        "sku,bin,qty\nP,A,1.1\nQ,A,2.2\nR,B,4\nPrepared by:,Li,\n,Signature ____,"}) {
    EXPECT_THAT(all_results(csv), Each("P=1.1 Q=2.2 R=4 ")) << csv;
    EXPECT_THAT(notices_, Contains(HasSubstr("skipped")));
  }
}

TEST_F(LayoutsTest, ARecordThatResemblesThemIsKept) {
  for (const char* row : {"R,Care Total,3", "1003,Care Total,3", "Care Total,paste,3",
                          "Care Total,y,9", "R,月度汇总,3", "审核,step,3", "Signature: Gold,pen,3",
                          "R,Approved by: Li,", "注塑机,,", "Notebook,,"})
    EXPECT_THAT(all_results(std::string{"sku,name,qty\nP,x,1\nQ,y,2\n"} + row),
                Each(AllOf(HasSubstr(split_at(row, ',')[0] + "="), Not(HasSubstr("!")))));
}

TEST_F(LayoutsTest, AnAmbiguousRowIsNamed) {
  for (const char* row : {"A 汇总,,9", "A 汇总,,共3件", "Care Total,,3", "Care Total,y,3",
                          "制表人,张三,", "司机：王五,,"})
    EXPECT_THAT(all_results(std::string{"sku,name,qty\nP,x,1\nQ,y,2\n"} + row),
                Each(AllOf(HasSubstr("P=1 Q=2 !line 4"), HasSubstr("looks like"))))
        << row;
}

TEST_F(LayoutsTest, ClosingRowsAreNoRecords) {
  for (const char* row : {"以下空白,,", "合计,,", "合计数量,,3", "共计,,3", "Sum,,3",
                          "Gesamtsumme,,3", "发货人：张三,,收货人：李四"})
    EXPECT_THAT(all_results(std::string{"sku,name,qty\nP,x,1\nQ,y,2\n"} + row), Each("P=1 Q=2 "))
        << row;
  for (const char* csv :
       {"sku,name,qty\nP,x,few\nQ,y,few\n\nPrepared by,Li,", "sku,qty\nA1,2\nA2,4\nA Total,5",
        "sku,name,qty\nP,x,5\nSubtotal,,5\nQ,y,0\nTotal Lubricants,,0"})
    EXPECT_THAT(all_results(csv), Each(HasSubstr("looks like"))) << csv;
}

TEST_F(LayoutsTest, ARepeatedHeaderWithTwoLevelsIsSkipped) {
  const std::string top = "sku,Open,,Close,\n,Qty,Value,Qty,Value\n";
  const std::string csv = top + "A,1,2,3,4\n" + top + "B,5,6,7,8";
  quantity_ = "Close Qty";
  EXPECT_THAT(all_results(csv), Each("A=3 B=7 "));
  EXPECT_THAT(all_results(csv, {"A1:A2", "B1:C1", "A4:A5", "B4:C4"}), Each("A=3 B=7 "));
}

TEST_F(LayoutsTest, AReleasedReadPositionLosesNoRowAfterASubtotal) {
  const std::string csv = "sku,qty\nA-1,1\nA 汇总,1\nB-1,2\nB-2,3";
  json::Value position = json::parse(adapter_for(csv)->fetch("", 2).value().position).value();
  position.erase("records_only");
  const auto next = make_file_adapter(context(
      R"({"arrival":"rename","in":[{"type":"t","pattern":"*","split":"row","format":"csv"}]})"));
  EXPECT_THAT(next.value()->fetch(json::to_text(position), 9).value().messages,
              Contains(AllOf(testing::Field(&integration::RawMessage::id, "a#3"),
                             testing::Field(&integration::RawMessage::body, "sku,qty\nB-1,2\n"))));
}

}  // namespace
}  // namespace mainstay::adapters
