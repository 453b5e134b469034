#include "actors/adapters/file/xlsx.hpp"

#include <gmock/gmock.h>

#include "actors/adapters/file/file_adapter.hpp"
#include "tests/actor/adapters/adapter_fixture.hpp"
#include "tests/unit/integration/workbook/books.hpp"

namespace mainstay::adapters {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using workbook::TestBook;
using workbook::TestSheet;

class XlsxTest : public FolderTest {
 protected:
  // Returns each message's document, or the reason why the message becomes a dead letter.
  std::vector<std::string> documents(const TestSheet& sheet, const std::string& settings) {
    write("in/a.xlsx", TestBook{{sheet}}.bytes());
    adapter_ = make_file_adapter(context(R"({"arrival":"rename","in":[{"type":"order",
      "pattern":"*.xlsx","format":"xlsx",)" +
                                         settings + "}]}"))
                   .value();
    if (!rules_.empty())
      dynamic_cast<integration::ExtendedAdapter&>(*adapter_).take_mappings(
          {{"order", integration::Mapping::parse(
                         json_of(R"({"mapping":"m","version":1,"records":[{"collection":"c",)" +
                                 rules_ + "}]}"))
                         .value()}});
    messages_ = adapter_->fetch("", 100).value().messages;
    std::vector<std::string> all;
    for (const auto& message : messages_) {
      const auto decoded = adapter_->decode(message);
      all.push_back(decoded ? json::to_text(decoded->at(0)) : decoded.error().message);
    }
    return all;
  }

  const std::string grouped_ = R"("split":"row","group_by":["no"])";
  // The rules for the mapping's record. If this is empty, the adapter gets no mapping.
  std::string rules_;
  std::unique_ptr<integration::Adapter> adapter_;
  std::vector<integration::RawMessage> messages_;
};

TEST_F(XlsxTest, GivesTheSameDocumentsAsCsv) {
  const TestSheet sheet{
      {{"Orders"}, {"No", "sku"}, {"7", "a,\nb"}, {"", "c"}, {"8", "d"}}, "Data", {"A3:A4"}};
  EXPECT_THAT(documents(sheet, R"("split":"row","group_by":["no"],"columns":["no","sku"])"),
              ElementsAre(R"({"rows":[{"no":"7","sku":"a,\nb"},{"no":"7","sku":"c"}]})",
                          R"({"rows":[{"no":"8","sku":"d"}]})"));
  EXPECT_THAT(documents(sheet, R"("sheet":1)"),
              ElementsAre(HasSubstr(R"({"No":"7","sku":"c"},{"No":"8","sku":"d"}]})")));
}

TEST_F(XlsxTest, NumbersAndDatesAreWrittenAsTheMappingExpects) {
  const TestSheet sheet{{{"qty", "day"}, {"1.234", "<c s='1'><v>45719</v></c>"}}};
  EXPECT_THAT(documents(sheet, R"("split":"row")"),
              ElementsAre(R"({"qty":"1.234","day":"2025-03-03"})"));
  const std::string version = messages_[0].version;
  EXPECT_THAT(documents(sheet, R"("split":"row","delimiter":";","date_format":"%d.%m.%Y")"),
              ElementsAre(R"({"qty":"1,234","day":"03.03.2025"})"));
  EXPECT_NE(messages_[0].version, version) << "otherwise, reading it again would be a conflict";
}

TEST_F(XlsxTest, ACellErrorHoldsBackItsOrderUntilTheLetterIsEdited) {
  const TestSheet sheet{{{"no", "qty"}, {"7", "1"}, {"7", "<c t='e'><v>#N/A</v></c>"}, {"8", "2"}}};
  EXPECT_THAT(documents(sheet, R"("split":"row","group_by":["no"])"),
              ElementsAre(HasSubstr("cell B3 contains the error #N/A"),
                          R"({"rows":[{"no":"8","qty":"2"}]})"));
  std::string& body = messages_[0].body;
  body.erase(0, body.find('\n') + 1);
  EXPECT_EQ(body, "no,qty\n7,1\n7,#N/A\n");
  EXPECT_TRUE(adapter_->decode(messages_[0]));
  EXPECT_THAT(documents(sheet, R"("split":"file")"), ElementsAre(HasSubstr("cell B3")));
}

TEST_F(XlsxTest, RowsOfTotalsAreRejectedUnlessTheyAreSkipped) {
  const TestSheet sheet{{{"sku", "name", "qty"}, {"A", "x", "1"}, {"合计：", "", "1"}}};
  const std::string first = R"({"sku":"A","name":"x","qty":"1"})";
  EXPECT_THAT(documents(sheet, R"("split":"row")"),
              ElementsAre(first, HasSubstr("line 3 contains totals")));
  EXPECT_THAT(documents(sheet, R"("split":"row","totals":"skip")"), ElementsAre(first));
  EXPECT_THAT(documents(sheet, R"("split":"file")"), ElementsAre(HasSubstr("contains totals")));
}

TEST_F(XlsxTest, ReconciliationReadsAWorkbook) {
  write("levels/stock.xlsx", TestBook{{{{{"sku", "qty"}, {"A", "1"}, {"B", "2"}}}}}.bytes());
  const auto adapter = make_file_adapter(context(
      R"({"observe":[{"kind":"stock","directory":"levels","format":"xlsx","id":"/sku"}]})"));
  EXPECT_EQ(adapter.value()->observe("stock", "").value().items.at(1).id, "B");
}

TEST_F(XlsxTest, AMergedQuantityIsHeldButAMergedPriceIsNot) {
  rules_ = R"("key":"/rows/0/no","value":{"lines":{"$each":"/rows",
    "value":{"quantity":{"$decimal":"n"},"price":{"$decimal":"p"}}}})";
  const TestSheet sheet{
      {{"no", "n", "p"}, {"7", "100", "1"}, {"", "", "2"}, {"8", "5", "3"}, {"", "5", ""}},
      "Data",
      {"A2:A3", "B2:B3", "A4:A5", "C4:C5"}};
  const auto held = HasSubstr("the quantity 100 in the column 'n' is merged");
  EXPECT_THAT(documents(sheet, R"("split":"file")"), ElementsAre(held));
  EXPECT_THAT(documents(sheet, grouped_), ElementsAre(held, HasSubstr(R"({"rows":)")));
  EXPECT_EQ(messages_[0].body, "no,n,p\n7,100,1\n7,100,2\n") << "a resync must recognize it";
  messages_[0].body = "no,n,p\n7,60,1\n7,40,2\n";
  EXPECT_TRUE(adapter_->decode(messages_[0]));
}

TEST_F(XlsxTest, AMergedQuantityMayRepeatItsOwnRecordButNotEnterAnother) {
  const TestSheet sheet{
      {{"no", "n", "bin"}, {"7", "100", "a"}, {"", "", "b"}}, "Data", {"A2:A3", "B2:B3"}};
  for (const std::string key : {R"("/no")", R"("/bin")", R"({"$context":"id"})"}) {
    rules_ = R"("value":{"quantity":"/n"},"key":)" + key;
    EXPECT_THAT(documents(sheet, R"("split":"row")"),
                ElementsAre(HasSubstr("{"), HasSubstr(key == R"("/no")" ? "{" : "is merged")));
  }
}

TEST_F(XlsxTest, ANumberCellKeepsItsValueWhateverTheSeparators) {
  rules_ = R"("key":"/rows/0/no","value":{"lines":{"$each":"/rows","value":{"code":"c",
    "a":{"$decimal":"a","point":",","group":"."},"b":{"$decimal":"b","group":","}}}})";
  const std::string typed = "<c t='inlineStr'><is><t>1.125</t></is></c>";
  const TestSheet sheet{{{"no", "a", "b", "c"},
                         {"7", "1.125", "1.125", "1.5"},
                         {"8", typed, "1", "1"},
                         {"9", typed, "1", "1"},
                         {"9", "2.125", "1", "1"}}};
  EXPECT_THAT(documents(sheet, grouped_),
              ElementsAre(HasSubstr(R"("a":"1,125","b":"1.125","c":"1.5")"),
                          HasSubstr(R"("a":"1.125")"), HasSubstr("is ambiguous")));
  EXPECT_THAT(documents(sheet, grouped_ + R"(,"decimal":"comma")").at(0),
              HasSubstr(R"("a":"1,125","b":"1.125","c":"1,5")"));
}

TEST_F(XlsxTest, TwoCustomersDoNotShareAnOrder) {
  const TestSheet sheet{{{"no", "client"}, {"7", "A"}, {"8", "A"}, {"8", "a"}, {"7", "B"}}};
  const auto held = ElementsAre(HasSubstr("'7' disagree in the column 'client'"), HasSubstr("{"));
  EXPECT_THAT(documents(sheet, grouped_ + R"(,"group_columns":["Client"])"), held);
  rules_ = R"("key":"/rows/0/no","value":{"customer":"/rows/0/client"})";
  EXPECT_THAT(documents(sheet, grouped_), held);
  rules_ = R"("key":"/rows/0/no","value":{"order":"/rows/0/client"})";
  EXPECT_THAT(documents(sheet, grouped_), held);
  rules_ = R"("key":"/rows/0/no","value":{"stops":{"$each":"/rows","value":"client"}})";
  EXPECT_THAT(documents(sheet, grouped_ + R"(,"group_columns":["client"])"),
              testing::Each(HasSubstr("{")));
  rules_ = R"("key":"/rows/0/no","value":{"note":"/rows/0/client"})";
  EXPECT_THAT(documents(sheet, grouped_), testing::Each(HasSubstr("{")));
}

}  // namespace
}  // namespace mainstay::adapters
