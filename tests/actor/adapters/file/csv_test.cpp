#include "actors/adapters/file/csv.hpp"

#include <gmock/gmock.h>
#include <rapidcheck.h>
#include <rapidcheck/gtest.h>

#include "tests/actor/adapters/file/parts_of.hpp"

namespace mainstay::adapters {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::SizeIs;

constexpr std::string_view by_order = R"({"format":"csv","group_by":["no"]})";

TEST(Csv, RowsKeepQuotedLineBreaks) {
  EXPECT_THAT(messages_of("no,text\r\n1,\"two\r\nlines, \"\"quoted\"\"\"\r\n\r\n2,x",
                          form_of(R"({"format":"csv"})")),
              ElementsAre(R"(1: {"no":"1","text":"two\r\nlines, \"quoted\""})",
                          R"(2: {"no":"2","text":"x"})"));
}

TEST(Csv, OtherDialects) {
  EXPECT_THAT(messages_of("'1;2';3\n",
                          form_of(R"({"format":"csv","delimiter":";","quote":"'","header":false,)"
                                  R"("columns":["a","b"]})")),
              ElementsAre(R"(1: {"a":"1;2","b":"3"})"));
  EXPECT_THAT(messages_of("a\tb\n\"x\ty\n",
                          form_of(R"({"format":"csv","delimiter":"tab","quote":"none"})")),
              ElementsAre(R"(1: {"a":"\"x","b":"y"})"));
}

TEST(Csv, RowsOfOneOrderAreOneMessage) {
  EXPECT_THAT(messages_of("no,sku\nA,1\nA,2\nB,1\n", form_of(by_order)),
              ElementsAre(R"(1: {"rows":[{"no":"A","sku":"1"},{"no":"A","sku":"2"}]})",
                          R"(3: {"rows":[{"no":"B","sku":"1"}]})"));
}

TEST(Csv, AFailureOfTheSecondPassYieldsNoIncompleteGroup) {
  const CsvForm form = form_of(by_order).csv;
  // The input is long enough that the table opens successfully before the read fails.
  const auto cut_failing = [&form](std::string rows) {
    for (int i = 0; i < 20'000; ++i) rows += "B," + std::string(100, 'x') + "\n";
    int passes = 0;
    const auto open = [&] {
      auto read = [rest = "no,sku\n" + rows,
                   fails = ++passes == 2]() mutable -> Result<std::string> {
        if (rest.empty() && fails) return fail(Errc::io_error, "the disk failed");
        return std::exchange(rest, {});
      };
      return text::Table::open(text::Source{std::move(read)},
                               {.required = form.group_by, .keep_text = true});
    };
    return table_parts(workbook::TableReader{open().value(), open, {}}, form);
  };
  const FileParts sorted = cut_failing("A,1\n").value();
  EXPECT_EQ(sorted().value().body, "no,sku\nA,1\n");
  EXPECT_TRUE(sorted().value().failure.has_value());
  EXPECT_FALSE(sorted().has_value());
  EXPECT_EQ(cut_failing("B,1\nA,1\n").error().code, Errc::io_error);
}

TEST(Csv, RowsOfOneOrderThatStandApartAreOneMessage) {
  EXPECT_THAT(messages_of("no,sku\nA,1\nB,1\nA,2\n,3\nB,2\n", form_of(by_order)),
              ElementsAre(R"(1: {"rows":[{"no":"A","sku":"1"},{"no":"A","sku":"2"},)"
                          R"({"no":"","sku":"3"}]})",
                          R"(2: {"rows":[{"no":"B","sku":"1"},{"no":"B","sku":"2"}]})"));
}

TEST(Csv, ARowThatNamesNoOrderBelongsToTheOneAbove) {
  EXPECT_THAT(
      messages_of("no,day,sku\nA,1,1\n,,2\n,,\n,,3\nB,1,1\n", form_of(by_order)),
      ElementsAre(HasSubstr(R"({"no":"","day":"","sku":"2"},{"no":"","day":"","sku":"3"}]})"),
                  R"(4: {"rows":[{"no":"B","day":"1","sku":"1"}]})"));
}

TEST(Csv, OrderNumbersThatASpreadsheetHasShortenedAreNoOrders) {
  EXPECT_THAT(
      messages_of("no;sku\n4,01E+12;1\n4,01E+12;2\n", form_of(by_order)),
      ElementsAre(HasSubstr(
          "line 2: '4,01E+12' looks like a long number that lost digits in a spreadsheet")));
}

// The flag `gathered` gives the message another version. The hub therefore does not skip it as a
// duplicate of a message that was grouped differently in an earlier read.
TEST(Csv, AMessageOfScatteredRowsIsMarked) {
  const auto text = std::make_shared<const std::string>("no,sku\nA,1\nB,1\nA,2\nC,1\n,2\n");
  auto parts = cut(text, form_of(by_order)).value();
  EXPECT_TRUE(parts()->gathered);
  EXPECT_FALSE(parts()->gathered);
  EXPECT_TRUE(parts()->gathered);
}

TEST(Csv, ARowStandsInItsMessageAsInTheFile) {
  const auto text = std::make_shared<const std::string>("\"no\", sku\r\n\"A\", 1\r\n");
  EXPECT_EQ(cut(text, form_of(R"({"format":"csv"})")).value()()->body, "\"no\", sku\n\"A\", 1\n");
}

TEST(Csv, LinesMayEndInADelimiter) {
  const FileForm form = form_of(R"({"format":"csv"})");
  EXPECT_THAT(messages_of("a;b;\n1;2;\n3;4\n", form),
              ElementsAre(R"(1: {"a":"1","b":"2","":""})", R"(2: {"a":"3","b":"4","":""})"));
  EXPECT_THAT(messages_of("a;b;;\n1;2;;\n", form), ElementsAre(R"(1: {"a":"1","b":"2"})"));
}

TEST(Csv, ColumnsHaveTheNamesThatTheSettingsSpell) {
  EXPECT_THAT(messages_of("Order No;SKU;Qty\nA;1;2\n",
                          form_of(R"({"format":"csv","group_by":["order_no"],"columns":["sku"]})")),
              ElementsAre(R"(1: {"rows":[{"order_no":"A","sku":"1","Qty":"2"}]})"));
  EXPECT_THAT(messages_of("NO;SKU\nA;1\n", form_of(by_order)),
              ElementsAre(HasSubstr("the column name 'NO' instead of 'no'. List the expected names "
                                    "of all columns in the setting 'columns'")));
}

TEST(Csv, ANameThatNoColumnHasIsMissing) {
  const auto missing = [](const char* settings) {
    const CsvForm form = form_of(settings).csv;
    const auto text = std::make_shared<const std::string>("Order No;Straße\nA;1\n");
    return missing_columns(open_table(text, form).value().table(), form);
  };
  EXPECT_THAT(missing(R"({"format":"csv","columns":["order_no","strasse"]})"),
              ElementsAre("strasse"));
  EXPECT_THAT(missing(R"({"format":"csv","header":false,"columns":["a","b"]})"), IsEmpty());
}

TEST(Csv, SpacesAroundAFieldAreNotOfIt) {
  const std::string text = "no ; name\nA  ;  b\n\"B \";c\n";
  EXPECT_THAT(messages_of(text, form_of(R"({"format":"csv"})")),
              ElementsAre(R"(1: {"no":"A","name":"b"})", R"(2: {"no":"B ","name":"c"})"));
  EXPECT_THAT(messages_of(text, form_of(R"({"format":"csv","keep_spaces":true})")).at(0),
              R"(1: {"no ":"A  "," name":"  b"})");
}

TEST(Csv, AMessageOfAFileWithAnotherDelimiterSaysSo) {
  const FileForm form = form_of(R"({"format":"csv","delimiter":";"})");
  const auto text = std::make_shared<const std::string>("no\tq\nA;1\t\"0,5\"\n");
  const std::string body = cut(text, form).value()()->body;
  EXPECT_EQ(body, "sep=\t\nno\tq\nA;1\t\"0,5\"\n") << "as it stands there, for who has to mend it";
  EXPECT_EQ(json::to_text(read_part(body, form).value()), R"({"no":"A;1","q":"0,5"})");
}

TEST(Csv, WhatIsNoTableIsSaid) {
  const FileForm form = form_of(R"({"format":"csv"})");
  const auto error_for = [&form](std::string_view text) { return messages_of(text, form).at(0); };
  EXPECT_THAT(error_for("a,b\n1,\"x\n"),
              HasSubstr("line 2 starts a quoted field that has no closing quote"));
  EXPECT_THAT(error_for("a,b\n\"x\"y,1\n"),
              HasSubstr("line 2 has text after the closing quote of a field"));
  EXPECT_THAT(error_for("a,b\n1\n2\n"), HasSubstr("line 2 has 1 field"));
  EXPECT_THAT(error_for("a,a\n1,2\n"), HasSubstr("has two columns named 'a'"));
  EXPECT_THAT(error_for(std::string_view{"a,b\n\0\0\0,1\n", 10}), HasSubstr("zero byte"));
  EXPECT_THAT(error_for(""), HasSubstr("error: "));
  EXPECT_THAT(messages_of("a,b\n", form), IsEmpty());
}

TEST(Csv, OneBadRowIsToldAlone) {
  EXPECT_THAT(messages_of("a,b\n1,2\n3\n4,5\n", form_of(R"({"format":"csv"})")),
              ElementsAre(R"(1: {"a":"1","b":"2"})",
                          HasSubstr("2: error: in this message, line 2 has 1 field"),
                          R"(3: {"a":"4","b":"5"})"));
  EXPECT_THAT(
      messages_of("no;qty\nA;2\nTotal 2,5\n", form_of(R"({"format":"csv"})")),
      ElementsAre(R"(1: {"no":"A","qty":"2"})", HasSubstr("has 1 field, but the header in")))
      << "a comma separates nothing here";
}

// A file without a header row can be the rest of an upload that continued after the adapter had
// taken the first part.
TEST(Csv, ARowWithoutHeaderIsNotTakenForOne) {
  for (const char* split : {"row", "file"}) {
    const FileForm form = form_of(R"({"format":"csv"})", split);
    EXPECT_THAT(messages_of("SO-2;14.02.2026;C1;A-1;1\n", form).at(0),
                HasSubstr("'14.02.2026' does not look like a column name, so the header row seems "
                          "to be missing"));
    EXPECT_THAT(messages_of("SO-1002;C1;A-1;1\nSO-1003;C1;A-1;1\n", form),
                ElementsAre(HasSubstr("'SO-1002', which looks like data because the same column of "
                                      "the next row contains 'SO-1003'")));
    EXPECT_THAT(messages_of("4012345678901;5\n4012345678918;3\n", form),
                ElementsAre(HasSubstr("'4012345678901', which looks like data because the same "
                                      "column of the next row contains '4012345678918'")));
  }
  EXPECT_THAT(messages_of("SO-1002;1\nSO-1003;1\n", form_of(R"({"format":"csv","header_line":1})")),
              SizeIs(1))
      << "somebody says that it is one";
  EXPECT_THAT(messages_of("sku;2025;2026-12;38\nA;2000;1000;3\n", form_of(R"({"format":"csv"})")),
              SizeIs(1))
      << "years, months and sizes are names";
}

TEST(Csv, AFieldThatNeedsQuotesIsNotWrittenWithout) {
  const FileForm form = form_of(R"({"format":"csv","quote":"none","columns":["a","b"]})");
  EXPECT_EQ(write_file(json::parse(R"({"a":"x","b":"y"})").value(), form).value(),
            "a,b\r\nx,y\r\n");
  EXPECT_FALSE(write_file(json::parse(R"({"a":"x,y","b":""})").value(), form));
}

TEST(Csv, AHeaderIsNeverAPointer) {
  const FileForm form =
      form_of(R"({"format":"csv","columns":["/订单号","/to/city","/kg~1m","n"]})");
  const auto document = json::parse(R"({"订单号":"A","to":{"city":"B"},"kg/m":2,"n":3})").value();
  EXPECT_EQ(write_file(document, form).value(), "订单号,to.city,kg/m,n\r\nA,B,2,3\r\n");
}

TEST(Csv, TheRowsOfAColumnTableNeedNoListOfColumns) {
  const FileForm form = form_of(R"({"format":"csv"})");
  const auto rows = json::parse(R"({"rows":[{"no":"A","lot":null},{"no":"B","lot":7}]})").value();
  EXPECT_EQ(write_file(rows, form).value(), "no,lot\r\nA,\r\nB,7\r\n");
  EXPECT_THAT(write_file(json::Value::object(), form).error().message, HasSubstr("no columns"));
}

TEST(Csv, AFormulaStaysTextOnlyInAFileForASpreadsheet) {
  FileForm form = form_of(R"({"format":"csv","delimiter":";","header":false,"columns":["a"]})");
  const auto written = [&form](const std::string& cell, bool mark) {
    form.mark = mark;
    const auto document = json::Value::object({{"a", json::Value::string(cell)}});
    return write_file(document, form).value().substr(mark ? 3 : 0);
  };
  for (const std::string cell : {"=1+1", "+A1", "-1+A1", "@SUM(A1)", "＝1+1"}) {
    EXPECT_EQ(written(cell, true), "'" + cell + "\r\n");
    EXPECT_EQ(written(cell, false), cell + "\r\n");
  }
  for (const std::string cell : {"-5", "-1.234,50", "-", "007", "2026-01-31"})
    EXPECT_EQ(written(cell, true), cell + "\r\n");
}

RC_GTEST_PROP(Csv, WhatIsWrittenIsRead, ()) {
  FileForm form = form_of(R"({"format":"csv","delimiter":",","columns":["a","b","c"]})");
  const auto field =
      rc::gen::container<std::string>(rc::gen::elementOf(std::string{"ab,;\"\r\n '"}));
  json::Value document = json::Value::object();
  for (const std::string& column : form.csv.columns)
    document.set(column, json::Value::string(*field));
  // The prefix is needed because the reader skips a row that is entirely empty.
  document.set("a", json::Value::string("x" + *field));
  const std::string text = write_file(document, form).value();
  RC_ASSERT(messages_of(text, form) == std::vector{"1: " + json::to_text(document)});
}

TEST(CsvCellsTest, APointerFallsBackToTheDocumentAndAWithdrawalHasOneRow) {
  const auto cells = [](const char* document, const std::vector<std::string>& columns) {
    return csv_cells(json::parse(document).value(), "/lines", columns).value();
  };
  EXPECT_EQ(cells(R"({"order":"A","more":{},"lines":[{"item":"X"},{"item":"Y","order":"B"}]})",
                  {"/order", "order", "/item", "/more"}),
            (CsvCells{{"A", "", "X", ""}, {"B", "B", "Y", ""}}));
  const char* withdrawal = R"({"order":"A","action":"withdraw","lines":[]})";
  EXPECT_EQ(cells(withdrawal, {"/order", "/action", "item"}), (CsvCells{{"A", "withdraw", ""}}));
  EXPECT_TRUE(cells(withdrawal, {"/order", "item"}).empty());
}

}  // namespace
}  // namespace mainstay::adapters
