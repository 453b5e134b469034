// Tests the warnings that `import` prints about stored records and suspicious cells, and that
// indexes and filters find the imported values.
#include "tests/unit/integration/workbook/books.hpp"
#include "tests/unit/tool/fake_node.hpp"

namespace mainstay::tool {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

struct ImportReviewTest : ToolTest {
  // Imports `content` as a CSV file, and returns the notices that the tool printed to stderr.
  std::string load(const std::string& content, std::vector<std::string> words = {}, int code = 0) {
    words.insert(words.begin(), {"import", name_, write_file("a.csv", content)});
    const Ran ran = tool(words);
    EXPECT_EQ(ran.code, code) << ran.err;
    return ran.err;
  }
  void use(const std::string& declaration, const std::string& name = "reels") {
    name_ = name;
    ok({"collection", "declare", name_, declaration});
  }
  // Imports the rows as an Excel workbook, with the key in column "k". Cells with the style
  // attribute s='2' get the number format `format`.
  std::string load_sheet(const std::vector<std::vector<std::string>>& rows,
                         const std::string& format = "0", bool hides_last = false, int code = 0) {
    auto parts = workbook::TestBook{{{rows}}}.parts();
    std::string& styles = parts.at("xl/styles.xml");
    styles.replace(styles.find("00000"), 5, format);
    std::string& sheet = parts.at("xl/sheet3.xml");
    if (hides_last) sheet.replace(sheet.rfind("<row>"), 5, "<row hidden='1'>");
    return load(workbook::zip_of(parts), {"--key", "k", "--restart"}, code);
  }
  std::string name_ = "orders";
};

TEST_F(ImportReviewTest, AnUndoneWriteComesFirstAmongManyEdits) {
  std::string before = "key,qty\n", after = before;
  for (int i = 0; i < 150; ++i) {
    before.append(std::to_string(i)).append(",5\n");
    after.append(std::to_string(i)).append(i == 70 ? ",5\n" : ",6\n");
  }
  EXPECT_EQ(load(before), "");
  EXPECT_EQ(load(before, {"--restart"}), "");
  ok({"put", name_, "70", R"({"qty":"1"})"});
  const std::string planned = load(after, {"--restart", "--dry-run"});
  EXPECT_THAT(planned,
              AllOf(HasSubstr("'qty' in 150"), HasSubstr("first:\n  line 72 (70): \"1\"")));
  EXPECT_EQ(load(after, {"--restart"}), planned);
  EXPECT_THAT(tool({"import", name_, "-"}, R"({"key":"7","n":1})").err, HasSubstr("erases"));
}

TEST_F(ImportReviewTest, EarlierLinesAreComparedButNotRewritten) {
  use(R"({"schema":{"properties":{"n":{"maxLength":1}}}})");
  load("key,n\nA,1\n");
  ok({"delete", name_, "A"});
  for (const std::string more : {"", "C,3\n", "C,3\n"})
    EXPECT_THAT(load("key,n\nA,1\nB,2\n" + more), HasSubstr("match line 2 of an earlier run"));
  EXPECT_EQ(tool({"get", name_, "A"}).code, 3);
  EXPECT_THAT(load("key,n\nA,1\nB,2\nC,3\n", {"--key", "n"}, 4), HasSubstr("--restart"));
  load("key,n\nA,1\n", {"--restart"});
  ok({"get", name_, "A"});
}

TEST_F(ImportReviewTest, AReversedEntryIsNamed) {
  use(R"({"kind":"ledger","ledger":{"dimensions":["lot","at"],"scale":3}})");
  const std::string header = "id;lot;quantity;from;to\n", ends = R"(;5;{"at":"S"};{"at":"R"})";
  EXPECT_THAT(load(header + "1;2.1E+11" + ends, {}, 2), HasSubstr("shortened"));
  const std::string rows = header + "1;L" + ends + "\n";
  EXPECT_EQ(load(rows), "");
  EXPECT_THAT(load(rows), Not(HasSubstr("line 2 (1)")));
  ok({"ledger", "post", name_,
      R"({"id":"2","reverses":"1","lot":"L","quantity":"5",)"
      R"("from":{"at":"R"},"to":{"at":"S"}})"});
  EXPECT_THAT(load(rows), HasSubstr("line 2 (1): a reversal has undone"));
  EXPECT_THAT(load(rows, {"--restart"}), HasSubstr("line 2 (1): a reversal has undone"));
  EXPECT_THAT(tool({"import", name_, "-"}, ok({"export", name_})).err, Not(HasSubstr("reversal")));
}

TEST_F(ImportReviewTest, ACellDoesNotTurnAStoredNumberIntoText) {
  ok({"put", name_, "A", R"({"n":2401})"});
  for (const char* file : {"key;n\nA;2401", "key;n\nA;3,4", "'key;n\nA;3,4", "key;n\nA;"}) {
    EXPECT_THAT(load(file, {}, 2), HasSubstr("name the column in --as-json"));
    EXPECT_EQ(ok({"get", name_, "A"}), "{\"n\":2401}\n");
  }
  use(R"({"schema":{"properties":{"n":{"type":"string"}}}})", name_);
  load("key;n\nA;2401");
  EXPECT_EQ(ok({"get", name_, "A"}), "{\"n\":\"2401\"}\n");
}

TEST_F(ImportReviewTest, TheSchemaGivesNullsNumbersAndMoments) {
  use(R"({"schema":{"required":["a","b"],"properties":{"a":{"type":["integer","null"]},)"
      R"("b":{"anyOf":[{"enum":[1]},{"type":"null"}]}}}})");
  load("key,a,b\nA,,\nB,3,1\n", {"--as-json", "a"});
  EXPECT_EQ(ok({"get", name_, "A"}), "{\"b\":null,\"a\":null}\n");
  EXPECT_EQ(ok({"get", name_, "B"}), "{\"a\":3,\"b\":1}\n");
  use("--standard", "stock_observations");
  const std::string count =
      "observation,item,location,quantity,unit,cut\nC,A,R,5,C62,2026-11-30T16:00";
  EXPECT_THAT(load(count, {"--key", "observation", "--restart"}, 2), HasSubstr("time zone"));
  load(count + "+08:00", {"--key", "observation", "--restart"});
  EXPECT_THAT(ok({"get", name_, "C"}), HasSubstr("2026-11-30T08:00:00Z"));
}

TEST_F(ImportReviewTest, DamagedCodesAndReportLinesAreNamed) {
  for (const std::string code : {"#N/A", "#WERT!", "3E+11", "L\u200EM", "\"012 \""})
    EXPECT_THAT(load("n,key\n1," + code, {"--dry-run"}), HasSubstr("column 'key'")) << code;
  for (const std::string code : {"#12", "#FFFFFF", "4E7", "=A1+B2-K3", "螺栓\u3000M8"})
    EXPECT_EQ(load("n,key\n1," + code, {"--dry-run"}), "") << code;
  const std::string top = "key,name,qty\nA,a,5\nB,b,3\n";
  EXPECT_THAT(load(top + "key,qty,name\nC,1,c\n", {}, 2), HasSubstr("another order"));
  EXPECT_THAT(load(top + "合计,2项,8\n", {}, 2), HasSubstr("totals"));
}

TEST_F(ImportReviewTest, AnIndexFindsImportedText) {
  use(R"({"indexes":[{"name":"v","pointer":"/v"}]})");
  const auto count = [this](const char* option, const char* bound) {
    return ok({"list", name_, "--count", "--index", "v", option, bound});
  };
  load(
      "key,v\nA,1901\nB,2610\nC,\nD,2026-11-30T16:00:00Z\nE,2026-11-30T16:00:00.000Z\nF,2026-11-"
      "30T16:00:00.5Z\n");
  EXPECT_EQ(count("--value", "2610"), "1\n");
  EXPECT_EQ(count("--from", "\"2501\""), "1\n");
  EXPECT_EQ(tool({"list", name_, "--index", "v", "--from", "2501"}).code, 2);
  EXPECT_EQ(count("--value", ""), "1\n");
  EXPECT_EQ(count("--value", "2026-11-30T16:00:00.000000000Z"), "2\n");
  EXPECT_EQ(tool({"list", name_, "--index", "v", "--to", "2026-11-30T16:00:00Z"}).code, 2);
  for (const char* code : {"A", "B"}) ok({"delete", name_, code});
  EXPECT_EQ(count("--from", "2026-11-30T16:00:00Z"), "3\n");
  EXPECT_EQ(count("--to", "2026-11-30T16:00:00Z"), "2\n");
}

TEST_F(ImportReviewTest, AnExportProtectsExponentsAndNamesUnknownColumns) {
  ok({"put", name_, "R", R"({"value":"4E7"})"});
  const Ran ran =
      tool({"export", name_, "--format", "csv", "--spreadsheet", "--columns", "value,x"});
  EXPECT_THAT(ran.out, HasSubstr("'4E7"));
  EXPECT_THAT(ran.err, HasSubstr("'x' is empty"));
}

TEST_F(ImportReviewTest, ARepeatedRowMakesNoVersion) {
  load("key,n\nA,1\nB,1\n");
  EXPECT_THAT(tool({"import", "orders", write_file("b.csv", "key,n\nB,2\nA,1\nB,2\n")}).out,
              HasSubstr("imported 1 into orders, 1 were there already"));
  EXPECT_THAT(ok({"history", "orders", "A", "--json"}), Not(HasSubstr("\"version\":2")));
  EXPECT_THAT(ok({"history", "orders", "B", "--json"}), Not(HasSubstr("\"version\":3")));
}

TEST_F(ImportReviewTest, AWatchNamesWhatItLeavesOut) {
  auto counters = node_.backend.state->counters();
  counters.floor = counters.revision;
  node_.backend.state->set_counters(counters);
  ok({"txn", R"({"operations":[{"put":{"collection":"c","key":"A","value":1}},)"
             R"({"put":{"collection":"c","key":"B","value":1}}]})"});
  const Ran ran = tool({"watch", "--after", "0", "--count", "1"});
  EXPECT_THAT(ran.out, HasSubstr("c/A"));
  EXPECT_THAT(ran.err, AllOf(HasSubstr("expired"), HasSubstr("1 of the 2")));
  EXPECT_NE(tool({"watch", "--after", "1", "--end"}).code, 0);
  EXPECT_NE(tool({"watch", "--after", "0", "--end", "--history", "other"}).code, 0);
}

TEST_F(ImportReviewTest, AnOldFileNamesWhatItBringsBack) {
  load("key,order\nA,1\nB,1\n");
  ok({"put", name_, "A", "{}"});
  ok({"delete", name_, "B"});
  EXPECT_THAT(
      load("key,order\nA,1\nB,1\nC,1\n", {"--restart"}),
      AllOf(HasSubstr("(A): nothing ->"), HasSubstr("line 3 (B): the file brings back a deleted")));
}

TEST_F(ImportReviewTest, AGermanListIsTypedOrNamed) {
  use(R"({"schema":{"properties":{"nr":{"type":"integer"},"ok":{"type":"boolean"}},)"
      R"("additionalProperties":{"type":"number"}}})");
  EXPECT_EQ(load("nr\tok\tkg\n7\tWAHR\t0.125\n", {"--key", "nr"}), "");
  EXPECT_EQ(ok({"get", name_, "7"}), "{\"nr\":7,\"ok\":true,\"kg\":0.125}\n");
  EXPECT_THAT(load("key\tkg\nA\t22.450\n", {"--restart"}, 2), HasSubstr("--decimal comma"));
}

TEST_F(ImportReviewTest, CodesAreCheckedInEachFormat) {
  EXPECT_THAT(tool({"import", name_, "-"}, R"({"key":"J ","lines":[]})").err,
              HasSubstr("outer space"));
  EXPECT_THAT(load("key,text\nMu\u0308ller,a\u00A0b\n"),
              AllOf(HasSubstr("combining"), Not(HasSubstr("'text'"))));
}

TEST_F(ImportReviewTest, AnExportNamesItsDecimalPointAndItsOldPart) {
  ok({"put", name_, "A", R"({"t":22})"});
  EXPECT_EQ(tool({"list", name_, "--csv"}).err, "");
  ok({"put", name_, "A", R"({"t":22.455})"});
  EXPECT_THAT(tool({"list", name_, "--csv"}).err, HasSubstr("decimal point"));
  const std::vector<std::string> words{"export", name_, write_file("e.csv", ""), "--spreadsheet",
                                       "--resume"};
  EXPECT_THAT(tool(words).err, AllOf(HasSubstr("decimal point"), Not(HasSubstr("earlier run"))));
  EXPECT_THAT(tool(words).err, HasSubstr("1 record from an earlier run"));
}

TEST_F(ImportReviewTest, ARowIsComparedWithTheOthersInEitherOrder) {
  const auto plan = [this](const std::string& rows, int code, const char* option = "--restart") {
    return load("key,name,kg,wet\n" + rows, {"--dry-run", "--as-json", "kg", option}, code);
  };
  EXPECT_THAT(plan("1,a,5,\n2,b,1,200,\n", 2), HasSubstr("line 3: this row and the first differ"));
  EXPECT_THAT(plan("2,b,1,200,\n1,a,5,\n", 2), HasSubstr("line 3: this row and the first differ"));
  const std::string quoted = "A,\"a,5,1\nB,58\",7,2\n";
  EXPECT_THAT(plan(quoted, 2), HasSubstr("line 2: a quoted field looks like several rows"));
  EXPECT_EQ(plan(quoted, 0, "--quotes"), "");
  EXPECT_EQ(plan("1,a,22.45,9,\n2,b,7,8,\n3,,4,6,\n", 0), "");
}

TEST_F(ImportReviewTest, IndexesAndFiltersMeetImportedCells) {
  use(R"({"indexes":[{"name":"nr","pointer":"/nr"},{"name":"day","pointer":"/day"}]})");
  EXPECT_EQ(load("nr,day,ok,sum,wet\nT1,30/11/2026,TRUE,25.00,1.10\n", {"--key", "nr"}), "");
  EXPECT_EQ(ok({"list", name_, "--count", "--index", "nr", "--value", "T1", "--where", "ok=true",
                "--where", "sum=25"}),
            "1\n");
  EXPECT_EQ(ok({"list", name_, "--count", "--where", "sum=\"25\""}), "0\n");
  for (const char* form : {"--all", "--count", "--csv"})
    EXPECT_THAT(tool({"list", name_, form, "--where", "wet=1.1"}).err, HasSubstr("trailing zeros"));
}

TEST_F(ImportReviewTest, ATotalAcrossUnitsFails) {
  use(R"({"kind":"ledger","ledger":{"dimensions":["item","at","unit"],"scale":0}})");
  const std::string ends = ";5;{\"at\":\"S\"};{\"at\":\"R\"}\n";
  load("id;item;unit;quantity;from;to\n1;A;TNE" + ends + "2;B;KGM" + ends);
  EXPECT_EQ(tool({"ledger", "balances", name_, "--by", "item"}).err, "");
  load("id;item;unit;quantity;from;to\n3;A;KGM" + ends, {"--restart"});
  for (const char* by : {"item", "at"})
    for (const char* form : {"--all", "--csv"}) {
      const Ran ran = tool({"ledger", "balances", name_, form, "--by", by});
      EXPECT_EQ(ran.code, 2);
      EXPECT_THAT(ran.err, HasSubstr("would add quantities in the units"));
    }
}

TEST_F(ImportReviewTest, ALongValueIsShownWhereItChanges) {
  const std::string start = "key,text\nA," + std::string(60, 'x');
  load(start + "old\n");
  EXPECT_THAT(load(start + "new\n", {"--restart"}), AllOf(HasSubstr("xold"), HasSubstr("xnew")));
}

TEST_F(ImportReviewTest, LookalikesAreNamed) {
  const auto plan = [this](const std::string& rows) {
    return load("n,料号\n" + rows, {"--dry-run", "--key", "料号"});
  };
  for (const std::string code : {"TLP185（GB）", "电阻Ｒ２", "A\u3000B", "A\u2013B"})
    EXPECT_THAT(plan("A," + code), HasSubstr("full-width")) << code;
  EXPECT_EQ(plan("A,电阻（贴片）"), "");
  EXPECT_EQ(plan("A,89860123456789100000\n"), "");
  EXPECT_EQ(load("key,n\n868533010000199\t,1\n\"\t7\",1\n"), "");
  ok({"get", name_, "868533010000199"});
  ok({"get", name_, "7"});
}

TEST_F(ImportReviewTest, OnlyConvertedKeysAndDimensionsAreNamed) {
  const std::string date = "<c s='1'><v>36925</v></c>", share = "<c s='2'><v>0</v></c>";
  EXPECT_EQ(load_sheet({{"k", "lot", "b", "c"}, {date, date, "2.1", share}}, "0%"), "");
  EXPECT_THAT(load_sheet({{"k", "n"}, {"2.1", "x"}}, "0", false, 2), HasSubstr("fraction"));
  use(R"({"kind":"ledger","ledger":{"dimensions":["at"],"scale":0}})");
  EXPECT_THAT(load_sheet({{"k", "quantity", "from.at", "to.at"}, {"A", "1", "S", date}}),
              HasSubstr("date cell"));
}

TEST_F(ImportReviewTest, WhatASheetShowsDifferentlyIsNamed) {
  const std::string number = "<c s='2'><v>1001</v></c>";
  for (const char* format : {"\"SN\"0", "\"SN\"General", "\"SN\"@"})
    EXPECT_THAT(load_sheet({{"k", "n"}, {number, "x"}}, format, false, 2), HasSubstr("format adds"))
        << format;
  EXPECT_THAT(load_sheet({{"k", "n"}, {"<c s='2' t='str'><v>7</v></c>", "x"}}, "\"SN\"@", false, 2),
              HasSubstr("format adds"));
  EXPECT_EQ(load_sheet({{"k", "n"}, {number, "x"}}, "\"SN\"0000"), "");
  EXPECT_THAT(load_sheet({{"k", "n"}, {"A", "1"}, {"B", "2"}}, "0", true),
              HasSubstr("line 3: the row is hidden"));
  use(R"({"schema":{"properties":{"n":{"type":"integer"}}}})");
  for (const char* format : {"000000", "00\\.00", "0\\.0000"}) {
    EXPECT_EQ(load_sheet({{"k", "n"}, {"A", number}}, format), "") << format;
    EXPECT_EQ(ok({"get", name_, "A"}), "{\"n\":1001}\n");
  }
}

TEST_F(ImportReviewTest, AnInvalidByteStopsTheImportUntilTheEncodingIsNamed) {
  const std::string rows = "key,unit\nA,\xD6\xBB\nB,\xCC\xA8\nC,\xB8\xF6\n";
  EXPECT_THAT(load(rows, {"--keep-going"}, 2), AllOf(HasSubstr("line 4"), HasSubstr("--encoding")));
  EXPECT_EQ(tool({"get", name_, "A"}).code, 3);
  EXPECT_EQ(load(rows, {"--encoding", "gbk"}), "");
  EXPECT_EQ(ok({"get", name_, "A"}), "{\"unit\":\"只\"}\n");
}

TEST_F(ImportReviewTest, ChoicesAndEntryTimesTakeTheDeclaredForm) {
  use(R"({"schema":{"properties":{"m":{"enum":[1,"2a",3,"3"]},"n":{"allOf":[{"type":"integer"}]}}}})");
  load("key,m,n\nA,1,5\nB,2a,5\nC,3,5\n");
  EXPECT_EQ(ok({"get", name_, "A"}), "{\"m\":1,\"n\":5}\n");
  EXPECT_EQ(ok({"get", name_, "C"}), "{\"m\":\"3\",\"n\":5}\n");
  use("--standard", "stock_moves");
  load(
      "id;item;lot;unit;quantity;from;to;data\n"
      R"(1;R;L;C62;5;{"location":"SUPPLIER"};{"location":"A"};)"
      R"({"reason":"opening","time":"2026-11-01T08:00:00+08:00"})",
      {"--restart"});
  EXPECT_THAT(ok({"export", name_}), HasSubstr("2026-11-01T00:00:00Z"));
}

TEST_F(ImportReviewTest, AnExportedExponentCanBeImported) {
  ok({"put", name_, "A", R"({"n":4.7E+3,"m":1.5E+99})"});
  for (const std::string& csv : {ok({"export", name_, "--format", "csv"}),
                                 ok({"export", name_, "--format", "csv", "--spreadsheet"})}) {
    EXPECT_THAT(csv, HasSubstr("A,4700,1.5e+99"));
    load(csv, {"--as-json", "n,m", "--restart"});
  }
}

TEST_F(ImportReviewTest, AnExportedNumberWithThreePlacesKeepsItsDigits) {
  use(R"({"schema":{"properties":{"n":{"type":"number"}}}})");
  ok({"put", name_, "A", R"({"n":-22.450,"lot":"1.200"})"});
  const std::string plain = ok({"export", name_, "--format", "csv"});
  EXPECT_EQ(plain, "key,n,lot\nA,-22.450,1.200\n");
  for (const std::string& csv : {plain, ok({"export", name_, "--spreadsheet"})}) {
    ok({"delete", name_, "A"});
    load(csv, {"--restart", "--decimal", "point"});
    EXPECT_EQ(ok({"get", name_, "A"}), "{\"n\":-22.450,\"lot\":\"1.200\"}\n");
  }
  ok({"put", name_, "A", R"({"m":1.125})"});
  EXPECT_THAT(tool({"export", name_, path("b.csv")}).err, HasSubstr("--as-json m --decimal point"));
  use(R"({"kind":"ledger","ledger":{"dimensions":["at"],"scale":3}})", "first");
  load("id,quantity,from.at,to.at\n1,22.45,S,R\n", {"--restart"});
  const std::string entries = ok({"export", name_, "--format", "csv"});
  use(R"({"kind":"ledger","ledger":{"dimensions":["at"],"scale":3}})", "second");
  load(entries, {"--restart", "--decimal", "point"});
  EXPECT_THAT(tool({"export", name_, path("c.csv")}).err, HasSubstr("add --decimal point"));
  EXPECT_THAT(ok({"export", name_}), HasSubstr("\"22.450\""));
}

TEST_F(ImportReviewTest, AMistakenPatchDoesNotReplaceTheRecord) {
  ok({"put", name_, "A", R"({"n":1})"});
  for (const char* patch : {R"("{\"n\":2}")", R"([{"op":"remove","path":"/n"}])"})
    EXPECT_EQ(tool({"patch", name_, "A", patch}).code, 2);
  EXPECT_EQ(ok({"get", name_, "A"}), "{\"n\":1}\n");
  for (const char* patch : {"5", R"("{3F25-04E0}")", R"([{"op":10}])"})
    EXPECT_THAT(tool({"patch", name_, "A", patch}).err, HasSubstr("replaces the whole record"));
}

}  // namespace
}  // namespace mainstay::tool
