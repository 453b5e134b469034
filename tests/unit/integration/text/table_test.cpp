#include "runtime/integration/text/table.hpp"

#include <gmock/gmock.h>

#include "runtime/integration/text/encoding.hpp"
#include "tests/harness/growth.hpp"
#include "tests/unit/integration/text/pieces.hpp"

namespace mainstay::text {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

// Returns each row as JSON, or its error message. If the table cannot be opened, returns only that
// error.
std::vector<std::string> read_table(std::string bytes, TableForm form = {},
                                    const EncodingHints& hints = {}) {
  auto table = Table::open(Source::of(std::move(bytes), hints), std::move(form));
  if (!table) return {"refused: " + table.error().message};
  std::vector<std::string> rows;
  while (auto row = table->next().value()) {
    const auto object = table->object_of(std::move(*row));
    rows.push_back(object ? json::to_text(*object) : object.error().message);
  }
  return rows;
}

TableForm needs(std::string column) {
  TableForm form;
  form.required = {std::move(column)};
  return form;
}

const std::string bolt = R"({"sku":"A-1","name":"Bolt","price":"0,12"})";
const std::string nut = R"({"sku":"A-2","name":"Nut; M8","price":"7"})";

TEST(Table, FormsOfPeopleAndSpreadsheetsAreReadAlike) {
  const std::string semicolons = "sku;name;price\nA-1;Bolt;0,12\nA-2;\"Nut; M8\";7\n";
  const auto with = [&](std::string_view from, std::string_view to) {
    std::string text = semicolons;
    for (std::size_t at = 0; (at = text.find(from, at)) != std::string::npos; at += to.size())
      text.replace(at, from.size(), to);
    return text;
  };
  const std::pair<const char*, std::string> forms[] = {
      {"semicolons", semicolons},
      {"commas", "sku,name,price\nA-1,Bolt,\"0,12\"\nA-2,Nut; M8,7\n"},
      {"tabs", "sku\tname\tprice\nA-1\tBolt\t0,12\nA-2\tNut; M8\t7\n"},
      {"CR LF", with("\n", "\r\n")},
      {"CR alone", with("\n", "\r")},
      {"two kinds of line ends", with("Bolt;0,12\n", "Bolt;0,12\r\n")},
      {"no end of the last line", semicolons.substr(0, semicolons.size() - 1)},
      {"mark", "\xEF\xBB\xBF" + semicolons},
      {"Ctrl-Z", semicolons + "\x1A"},
      {"UTF-16", "\xFF\xFE" + from_utf8(semicolons, "utf-16le").value()},
      {"sep=", "sep=;\r\n" + semicolons},
      {"empty lines", with("\n", "\n\n")},
      {"a line of spaces", with("Bolt;0,12\n", "Bolt;0,12\n   \n")},
      {"rows of separators only", semicolons + ";;\n;;\n"},
      {"an empty column at the end", with("\n", ";\n")},
      {"a title", "Stock list 20.12.2026;;\n;;\n" + semicolons},
      {"a title without separators", "Stock list, plant 2\n\n" + semicolons},
      {"notes above", "# Exported: 2026-12-20\n# By: me\n" + semicolons},
      {"spaces behind separators", "sku; name; price\nA-1; Bolt ; 0,12\nA-2; \"Nut; M8\"; 7\n"},
      {"a header that is repeated", semicolons + "sku;name;price\n"},
  };
  for (const auto& [what, text] : forms) {
    EXPECT_THAT(read_table(text, needs("sku")), ElementsAre(bolt, nut)) << what;
    EXPECT_THAT(read_table(text), ElementsAre(bolt, nut)) << what << ", without knowing a column";
  }
}

TEST(Table, TheHeaderIsTheRowWithTheColumnsThatAreNeeded) {
  const std::string text = "Details,,Values,\nSKU,name,qty,unit\nA,Bolt,1,C62\n";
  EXPECT_THAT(read_table(text, needs("sku")),
              ElementsAre(R"({"SKU":"A","name":"Bolt","qty":"1","unit":"C62"})"));
  EXPECT_THAT(read_table("Stock no.;;\nItem No;qty\nA;1\n", needs("item_no")),
              ElementsAre(R"({"Item No":"A","qty":"1"})"));
  EXPECT_THAT(read_table("\"Item\nNo\";qty\nA;1\n", needs("item no")),
              ElementsAre(R"({"Item\nNo":"A","qty":"1"})"));
  EXPECT_THAT(read_table(text, needs("nr")),
              ElementsAre(HasSubstr("there is no column 'nr'. The header in line 1")));
  TableForm second;
  second.header_line = 2;
  EXPECT_THAT(read_table(text, second), ElementsAre(HasSubstr("\"SKU\":\"A\"")));
  second.header_line = 9;
  EXPECT_THAT(read_table(text, second), ElementsAre(HasSubstr("there is no line 9")));
  EXPECT_THAT(read_table("", needs("sku")),
              ElementsAre(HasSubstr("no header line with column names")));
}

TEST(Table, WhatIsNotCertainIsRefused) {
  EXPECT_THAT(read_table("a;b,c;d\n1;0,5;2\n2;0,1;3\n"),
              ElementsAre(HasSubstr("It could be ',' or ';'. Set the separator")));
  EXPECT_THAT(read_table("a,name,b,name\n1,2,3,4\n"),
              ElementsAre(HasSubstr("line 1 has two columns named 'name' (columns 2 and 4)")));
  EXPECT_THAT(
      read_table("Orders of today\nno;sku\n1;A\n2;B\n"),
      ElementsAre(HasSubstr("line 1 looks like a title. The column names may be in line 2")));
  // This is ambiguous: it could be one column, or a title above two columns.
  EXPECT_THAT(read_table("name\nSmith, John\n"),
              ElementsAre("line 2 has 2 fields, but the header in line 1 has 1"));
}

TEST(Table, ColumnsCanBeNamedWhereTheFileDoesNot) {
  TableForm form;
  form.columns = {"sku", "price"};
  EXPECT_THAT(read_table("A\t0,12\nB\t7\n", form),
              ElementsAre(R"({"sku":"A","price":"0,12"})", R"({"sku":"B","price":"7"})"));
  EXPECT_THAT(read_table("A;1,5\nB;2,5\n", form),
              ElementsAre(HasSubstr("cannot detect the field separator")));
  form.separator = ';';
  EXPECT_THAT(read_table("A;1,5\nB;2,5\n", form), ElementsAre(HasSubstr("1,5"), HasSubstr("2,5")));
}

TEST(Table, AFieldBetweenTabsMayStartWithAQuotedWord) {
  EXPECT_THAT(read_table("sku\tname\nA\t\"Big\" bolt\nB\t\"two\nlines\"\nC\t\"open\n"),
              ElementsAre(R"({"sku":"A","name":"\"Big\" bolt"})",
                          R"({"sku":"B","name":"two\nlines"})", HasSubstr("no closing quote")));
}

TEST(Table, ARowWithAFaultIsNamedAndTheOthersAreRead) {
  EXPECT_THAT(
      read_table("sku,name\nA,x\nB\nC,z,more\nD,\"5\" pipe\",\nE,\"two\nlines\"\nF,f\nG,x" +
                     std::string{'\0'} + "\nH,h,\n",
                 needs("sku")),
      ElementsAre(R"({"sku":"A","name":"x"})", "line 3 has 1 field, but the header in line 1 has 2",
                  "line 4 has 3 fields, but the header in line 1 has 2",
                  HasSubstr("line 5 has text after the closing quote of a field"),
                  R"({"sku":"E","name":"two\nlines"})", R"({"sku":"F","name":"f"})",
                  HasSubstr("line 9 contains a zero byte"), R"({"sku":"H","name":"h"})"));
  EXPECT_THAT(read_table("sku,name\nA,\"never\nB,y\n"),
              ElementsAre("line 2 starts a quoted field that has no closing quote",
                          R"({"sku":"B","name":"y"})"));
  TableForm fill;
  fill.fill_short = true;
  EXPECT_THAT(read_table("sku,name\nA\n", fill), ElementsAre(R"({"sku":"A","name":""})"));
}

TEST(Table, AQuotedFieldThatLooksLikeRowsIsReadWithADoubt) {
  const auto doubt_about = [](const std::string& rows) {
    auto table = Table::open(Source::of("order,name,qty\r\n" + rows, {}), needs("order"));
    const TableRow row = table.value().next().value().value();
    EXPECT_EQ(row.fault, "");
    EXPECT_EQ(row.fields.size(), 3u);
    return row.may_enclose_rows;
  };
  for (const std::string between : {"", "B,Twill,20\r\n"})
    EXPECT_TRUE(doubt_about("A,\"Royal,10\r\n" + between + "C,58\",30\r\nD,60\",4\r\n"));
  for (const char* row :
       {"A,\"Twill, blue\r\nsoft, wide\",30\r\n", "A,\"Via Roma,10\nMilano,Italia\",30\n",
        "A,\"Via Roma, 10\nMilano, 20121\",30\n", "1,Bolt,\"Sizes:\n10,12,14\"\n"})
    EXPECT_FALSE(doubt_about(row)) << row;
}

TEST(Table, AnInvalidByteEndsTheReading) {
  EXPECT_THAT(read_table("sku,name\nA,x\nB,Gr\xF6\nC,y\n"),
              ElementsAre(HasSubstr("refused: line 3: the byte F6")));
}

TEST(Table, OnlyAnUnquotedFieldLosesWhatProtectsItsZeros) {
  EXPECT_THAT(
      read_table("a,b,c\n007\t,=\"007\",=A1\n" + table_line({"\t7", "=\"7\"", "x"})),
      ElementsAre(R"({"a":"007","b":"007","c":"=A1"})", R"({"a":"\t7","b":"=\"7\"","c":"x"})"));
}

TEST(Table, EmptyLinesAreCounted) {
  EXPECT_THAT(
      read_table("a,b\r\n\r\n\r\n1,2\r\n\n\n3\r\r\r4,5\n\n"),
      ElementsAre(R"({"a":"1","b":"2"})", HasSubstr("line 7 has 1 field"), R"({"a":"4","b":"5"})"));
}

TEST(Table, ManyColumnsTakeTimeInProportion) {
  EXPECT_TRUE(harness::grows_linearly(200'000, [](int columns) {
    std::string header = "c0", row = "0";
    for (int i = 1; i < columns; ++i) {
      header += ",c" + std::to_string(i);
      row += ",1";
    }
    return harness::processor_time([&] {
      EXPECT_THAT(read_table(header + "\n" + row + "\n"),
                  ElementsAre(HasSubstr("\"c" + std::to_string(columns - 1) + R"(":"1")")));
    });
  }));
}

TEST(Table, ARowWithTooManyFieldsIsRefusedAlone) {
  EXPECT_THAT(read_table("a,b\n1,2\n" + std::string(300'000, ',') + "\"x\ny\",z\n3,4\n"),
              ElementsAre(R"({"a":"1","b":"2"})", HasSubstr("line 3 has more than 250000 fields"),
                          R"({"a":"3","b":"4"})"));
}

TEST(Table, ColumnsWithoutAName) {
  EXPECT_THAT(read_table(",sku\n0,A\n,B\n"),
              ElementsAre(R"({"":"0","sku":"A"})", R"({"sku":"B"})"));
  EXPECT_THAT(read_table("sku,,\nA,,\nB,,x\n", needs("sku")),
              ElementsAre(R"({"sku":"A"})", "line 3 has 'x' in column 3, which has no name"));
}

TEST(Table, AStreamIsReadInProportionToARow) {
  std::string rows = "sku;name\n";
  for (int i = 0; i < 20'000; ++i) rows += std::to_string(i) + ";\"a \"\"b\"\"\r\nc\"\r\n";
  Table table = Table::open(in_pieces(rows)).value();
  EXPECT_LT(table.source().bytes(), rows.size());
  int count = 0;
  while (const auto row = table.next().value()) {
    ASSERT_THAT(row->fields, ElementsAre(std::to_string(count), "a \"b\"\r\nc"));
    ASSERT_EQ(row->line, 2U + 2U * static_cast<unsigned>(count++));
  }
  EXPECT_EQ(count, 20'000);
}

TEST(Table, NumbersThatASpreadsheetHasShortenedAreKnown) {
  EXPECT_TRUE(is_cut_number("4,01234E+12"));
  EXPECT_TRUE(is_cut_number("4.01E+12"));
  for (const char* whole : {"", "4012345678901", "E+1", "4E+", "4E+12", "A.1E+2", "4.01E+12x"})
    EXPECT_FALSE(is_cut_number(whole)) << whole;
}

TEST(Table, ASpreadsheetLeavesATextCellAsItIs) {
  for (const char* text :
       {"", "Bolt", "M8", "MARKER-1", "May", "größe", "钢板", "0", "4711", "12345678901"})
    EXPECT_EQ(as_text_cell(text), text);
  for (const std::string text :
       {"=1+1", "+49 170", "-x", "@x", "\t=1", "0012", "4012345678901", "1-2", "1.10", "(5)", "'x",
        "''", " =1", "\uff1d1+1", "€5", "½", "DEC-26", "March 1, 2026", "true"}) {
    EXPECT_EQ(as_text_cell(text), "'" + text);
    EXPECT_EQ(of_text_cell("'" + text), text);
  }
  EXPECT_EQ(of_text_cell("Bolt"), "Bolt");
}

TEST(Table, ALineIsWrittenSoThatItComesBack) {
  EXPECT_EQ(table_line({"a", "b \"c\"", "d,e", "two\nlines", "", " x"}),
            "a,\"b \"\"c\"\"\",\"d,e\",\"two\nlines\",,\" x\"\r\n");
  EXPECT_EQ(table_line({"a,b", "c;d"}, ';', "\n"), "a,b;\"c;d\"\n");
  EXPECT_EQ(table_line({""}), "\"\"\r\n");
  EXPECT_EQ(table_line({"it's", "a\"b"}, ',', "\n", '\''), "'it''s',a\"b\n");
  EXPECT_EQ(table_line({" a,b"}, ';', "\n", '\0'), " a,b\n");
}

}  // namespace
}  // namespace mainstay::text
