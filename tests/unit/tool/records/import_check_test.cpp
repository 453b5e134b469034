// Tests that `import` checks a whole file before it writes, and how it reads keys, numbers and
// layouts.
#include "tests/unit/integration/workbook/books.hpp"
#include "tests/unit/tool/fake_node.hpp"

namespace mainstay::tool {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

struct ImportCheckTest : ToolTest {
  Ran load(const std::string& content, std::vector<std::string> words = {}) {
    words.insert(words.begin(), {"import", name_, write_file("a.csv", content), "--restart"});
    return tool(words);
  }
  // Imports the file, and expects neither a rejection nor a notice.
  void load_quietly(const std::string& content, std::vector<std::string> words = {}) {
    const Ran ran = load(content, std::move(words));
    EXPECT_EQ(ran.code, 0) << content;
    EXPECT_EQ(ran.err, "") << content;
  }
  void use(const std::string& declaration, const std::string& name = "parts") {
    name_ = name;
    ok({"collection", "declare", name_, declaration});
  }
  std::string stored() { return ok({"export", name_, "--format", "csv"}); }

  std::string name_ = "orders";
};

TEST_F(ImportCheckTest, ARefusedLineMeansThatNothingIsWritten) {
  use(R"({"schema":{"properties":{"n":{"type":"integer","minimum":0},"m":{"type":"integer"}}}})");
  const std::string file = "key,n,m\nA,1,1\nB,-1,1\nC,x,1\nD,-22,1\nE,O'Neil,1\nF,1,y\nG,2,2\n";
  const auto commands = node_.backend.commands.size();
  const Ran ran = load(file, {"--batch", "1"});
  EXPECT_EQ(ran.code, 2);
  EXPECT_EQ(node_.backend.commands.size(), commands);
  EXPECT_FALSE(std::filesystem::exists(path("a.csv.import-position")));
  EXPECT_THAT(ran.err, AllOf(HasSubstr("2 lines: 3, 5"), HasSubstr("2 lines: 4, 6"),
                             HasSubstr("line 7: column 'm'"), HasSubstr("5 lines are refused"),
                             HasSubstr("2 valid records")));
  EXPECT_EQ(std::ranges::count(ran.err, '\n'), 4) << "three causes and the outcome";
  const Ran planned = load(file, {"--dry-run"});
  EXPECT_EQ(planned.code, 2);
  EXPECT_EQ(planned.err, ran.err);
  EXPECT_EQ(load(file, {"--dry-run", "--keep-going"}).code, 4);
  EXPECT_EQ(node_.backend.commands.size(), commands);
  EXPECT_EQ(load(file, {"--keep-going"}).code, 4);
  EXPECT_EQ(stored(), "key,n,m\nA,1,1\nG,2,2\n");
}

TEST_F(ImportCheckTest, KeepGoingNamesEveryRefusedLine) {
  std::string file = "key,n\n";
  for (int i = 0; i < 30; ++i) file += ",1\n";
  EXPECT_THAT(load(file).err, HasSubstr("30 lines: 2, 3, "));
  EXPECT_THAT(load(file).err, HasSubstr("21 and more"));
  EXPECT_THAT(load(file, {"--keep-going"}).err, HasSubstr("30, 31 ("));
}

TEST_F(ImportCheckTest, APipeIsWrittenUpToItsFirstRefusedLine) {
  const std::string rows = "key,n\nA,1\n,2\nC,3\n";
  EXPECT_EQ(tool({"import", name_, "-", "--dry-run"}, rows).code, 2);
  const Ran ran = tool({"import", name_, "-"}, rows);
  EXPECT_EQ(ran.code, 2);
  EXPECT_THAT(ran.err, HasSubstr("All earlier lines were imported"));
  EXPECT_EQ(stored(), "key,n\nA,1\n");
}

TEST_F(ImportCheckTest, APipeNamesItsRefusedLinesWhileItRuns) {
  const Ran ran =
      tool({"import", name_, "-", "--keep-going", "--batch", "1"}, "key,n\n,1\nA,2\nB,3\n,4\n");
  EXPECT_EQ(ran.out, "imported 2 into orders, 0 were there already, 2 refused\n");
  EXPECT_THAT(ran.err, AllOf(HasSubstr("line 2:"), HasSubstr("line 5:")));
}

TEST_F(ImportCheckTest, TheNoticesComeBeforeTheFirstWrite) {
  ok({"put", name_, "A", R"({"n":"1","name":"Bolt"})"});
  node_.backend.is_full = true;
  const std::string file = "key,n\nA,2\nA,2\nB,1\nA,2\n";
  const Ran ran = load(file);
  EXPECT_EQ(ran.code, 5);
  EXPECT_THAT(ran.err, AllOf(HasSubstr("changes the field 'n' in 1 stored record,"),
                             HasSubstr("erases the field 'name' in 1 stored record,"),
                             HasSubstr("--merge")));
  node_.backend.is_full = false;
  EXPECT_EQ(load(file, {"--dry-run"}).out, "would write 2 records into orders\n");
  EXPECT_THAT(load(file, {"--json"}).out,
              HasSubstr(R"("written":2,"unchanged":0,"refused":0,"repeated":2)"));
  EXPECT_EQ(stored(), "key,n\nA,2\nB,1\n");
}

TEST_F(ImportCheckTest, DuplicateKeysAreFoundAtAnyDistance) {
  std::string csv = "key,qty\n";
  for (int i = 0; i < 1502; ++i) csv += std::to_string(i % 1500) + "," + std::to_string(i) + "\n";
  EXPECT_THAT(load(csv, {"--dry-run"}).err, HasSubstr("4 lines: 1502, 2, 1503, 3"));
}

TEST_F(ImportCheckTest, AKeyCanHaveSeveralColumns) {
  load_quietly("Item,bin,qty\nA,R1,1\nA,R2,2\nA/R,1,3\nA,R/1,4\nA,,5\n", {"--key", "item,bin"});
  EXPECT_EQ(
      stored(),
      "key,Item,bin,qty\nA%2FR/1,A/R,1,3\nA/,A,,5\nA/R%2F1,A,R/1,4\nA/R1,A,R1,1\nA/R2,A,R2,2\n");
  EXPECT_EQ(load("item,bin,qty\n,,1\n", {"--key", "item,bin"}).code, 2);
  EXPECT_THAT(load("item,qty\nA,1\n", {"--key", "item,bin"}).err, HasSubstr("no column 'bin'"));
  load_quietly("item,bin\nB,R1\n", {"--key", "item,bin"});
  ok({"import", name_, "-", "--key", "item,bin"}, R"({"item":"C","bin":7})");
  for (const char* key : {"B/R1", "C/7"}) ok({"get", name_, key});
}

TEST_F(ImportCheckTest, TheNameOfAKeyColumnMayContainAComma) {
  load_quietly("\"a,b\",a,b\nK,1,2\n", {"--key", "a,b"});
  load_quietly("\"Name, first\"\nL\n", {"--key", "Name, first"});
  load_quietly("\"a,b\",c\nM,1\n", {"--key", "\"a,b\",c"});
  ok({"import", name_, "-", "--key", "a,b"}, R"({"a,b":"N","a":1,"b":2})");
  for (const char* key : {"K", "L", "M/1", "N"}) ok({"get", name_, key});
}

TEST_F(ImportCheckTest, AMergeKeepsTheOtherFieldsAndIsCheckedAsAWhole) {
  use(R"({"schema":{"required":["name"],"properties":{"price":{"type":"number","minimum":0}}}})");
  load_quietly("key,name,price\nA,Bolt,1\nB,Nut,2\nC,Pin,3\n");
  EXPECT_THAT(load("key,price\nA,5\nD,1\n", {"--merge"}).err, HasSubstr("line 3 (D)"));
  EXPECT_THAT(load("key,price\nA,-5\n", {"--merge"}).err, HasSubstr("minimum"));
  const Ran ran = load("key,price\nA,5\nB,\nC,3\n", {"--merge"});
  EXPECT_EQ(ran.out, "imported 1 into parts, 2 were there already, 0 refused\n");
  EXPECT_THAT(ran.err, AllOf(HasSubstr("(A): 1 -> 5"), Not(HasSubstr("erases"))));
  ok({"import", name_, "-", "--merge"},
     "{\"key\":\"D\",\"name\":\"Cap\",\"price\":4}\n{\"key\":\"C\",\"price\":"
     "null}");
  EXPECT_EQ(stored(), "key,name,price\nA,Bolt,5\nB,Nut,2\nC,Pin,\nD,Cap,4\n");
}

TEST_F(ImportCheckTest, OtherCellsDoNotDecideTheDecimalMark) {
  for (const char* file : {"key;a\nA;1.200\nB;350,5\n", "key,a\nA,1.200\nB,0.5\n"})
    EXPECT_THAT(load(file, {"--as-json", "a"}).err,
                AllOf(HasSubstr("line 2: column 'a': '1.200' may be"), HasSubstr("--decimal")));
  EXPECT_EQ(ok({"export", name_}), "");
  load_quietly("key;a\nA;1.200\nB;350,5\n", {"--as-json", "a", "--decimal", "comma"});
  EXPECT_EQ(stored(), "key,a\nA,1200\nB,350.5\n");
}

TEST_F(ImportCheckTest, NumbersOfDatabasesHaveOneMeaning) {
  load_quietly("key\tn\nA\t.8565\nB\t0010\nC\t+3\nD\t50.00-\nE\t22.45\n", {"--as-json", "n"});
  EXPECT_EQ(stored(), "key,n\nA,0.8565\nB,10\nC,3\nD,-50.00\nE,22.45\n");
}

TEST_F(ImportCheckTest, OrdinaryTextGetsNoWarning) {
  for (const char* file :
       {"key,description,colour\nA,\"Shirt, long \",#N/A\n", "key,a,b\nA,S,DE\nB,,\n",
        "name,key,remark\nBolt,1,zinc\nNut M8,2,brass\nWasher,3,steel\n", "key,lot\nA,'4711\n"})
    load_quietly(file, {"--dry-run"});
}

TEST_F(ImportCheckTest, AColumnTakesTheSpellingThatTheSchemaRequires) {
  use("--standard", "items");
  load_quietly("Item,Description,UNIT\nB-1,Bolt,C62\n", {"--key", "item"});
  EXPECT_EQ(stored(), "key,item,description,unit\nB-1,B-1,Bolt,C62\n");
  use(R"({"schema":{"properties":{"name":{"type":"string"}}}})");
  load_quietly("key,Name\nA,Bolt\n");
  EXPECT_EQ(stored(), "key,Name\nA,Bolt\n") << "the schema accepts this spelling too";
}

TEST_F(ImportCheckTest, AFileNeedsNeitherAHeaderNorQuotes) {
  EXPECT_THAT(load("A,1\nB,2\n").err, HasSubstr("--column-names"));
  EXPECT_THAT(load("A,1\n", {"--column-names", "sku,n"}).err, HasSubstr("no column 'key'"));
  load_quietly("A,1\nB,2\n", {"--column-names", "key,n"});
  load_quietly("key\tn\nC\t\"Big\" bolt\n");
  EXPECT_THAT(load("key,n\nD,\"5 inch\n").err, HasSubstr("--no-quotes"));
  load_quietly("key,n\nD,\"5 inch\n", {"--no-quotes"});
  EXPECT_EQ(stored(), "key,n\nA,1\nB,2\nC,\"\"\"Big\"\" bolt\"\nD,\"\"\"5 inch\"\n");
}

TEST_F(ImportCheckTest, AHeaderInAnotherEncodingNamesTheOption) {
  for (const char* key : {"key", "名称"})
    EXPECT_THAT(load("\xC3\xFB\xB3\xC6,\xCA\xFD\xC1\xBF,key\nM,1,A\n", {"--key", key}).err,
                AllOf(HasSubstr("--encoding"), Not(HasSubstr("column"))));
}

TEST_F(ImportCheckTest, RepeatedColumnNamesGetTheirLetters) {
  const workbook::TestSheet prices{{{"key", "unit", "n", "unit"}, {"A", "kg", "1", "EUR"}},
                                   "Prices"};
  const workbook::TestSheet parts{{{"key", "n"}, {"B", "2"}}, "Parts"};
  const std::string book = workbook::TestBook{{prices, parts}}.bytes();
  EXPECT_THAT(load(book).err, HasSubstr("Choose the sheet with --sheet"));
  load_quietly(book, {"--sheet", "Prices"});
  load_quietly("key,unit,n,unit\nC,t,3,USD\n");
  EXPECT_EQ(stored(), "key,unit (B),n,unit (D)\nA,kg,1,EUR\nC,t,3,USD\n");
}

TEST_F(ImportCheckTest, TheDeepestValueCanBeExportedAndImported) {
  const std::string deep = std::string(json::depth_max, '[') + std::string(json::depth_max, ']');
  ok({"put", name_, "A", deep});
  ok({"export", name_, path("a.ndjson")});
  ok({"export", name_, path("a.ndjson"), "--resume"});
  ok({"import", "c", path("a.ndjson")});
  EXPECT_EQ(ok({"get", "c", "A"}), deep + "\n");
  EXPECT_THAT(ok({"import", "c", path("a.ndjson"), "--restart"}), HasSubstr("1 were there"));
  const auto put = [](const std::string& value) {
    return R"({"operations":[{"put":{"collection":"c","key":"B","value":)" + value + "}}]}";
  };
  ok({"txn", put(deep)});
  EXPECT_EQ(tool({"txn", put("[" + deep + "]")}).code, 2);
  EXPECT_THAT(tool({"import", "c", "-", "--dry-run"}, R"({"key":"C","value":[)" + deep + "]}").err,
              HasSubstr("deeper than 32"));
}

TEST_F(ImportCheckTest, AnExportForASpreadsheetIsCsv) {
  ok({"put", name_, "A", R"({"size":{"mm":8}})"});
  EXPECT_EQ(ok({"export", name_, "--spreadsheet", "--flatten"}), "\xEF\xBB\xBF'key,size.mm\nA,8\n");
  EXPECT_THAT(tool({"export", name_, path("a.json"), "--spreadsheet"}).err, HasSubstr("no effect"));
}

}  // namespace
}  // namespace mainstay::tool
