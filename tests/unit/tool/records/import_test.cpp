// Tests the commands `import` and `export`.
#include "runtime/integration/text/encoding.hpp"
#include "runtime/tool/records/import_position.hpp"
#include "tests/unit/tool/fake_node.hpp"

namespace mainstay::tool {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

using ImportTest = ToolTest;

TEST_F(ImportTest, ARepetitionDoublesNothing) {
  const std::string file = write_file("a.ndjson", R"({"key":"A","value":{"n":1.50}}
{"key":"B","n":2}

{"key":"C","value":[3]}
)");
  EXPECT_EQ(ok({"import", "orders", file, "--batch", "2"}),
            "imported 3 into orders, 0 were there already, 0 refused\n");
  EXPECT_EQ(ok({"get", "orders", "A"}), "{\"n\":1.50}\n");
  EXPECT_EQ(ok({"get", "orders", "B"}), "{\"n\":2}\n") << "all but the key is the value";
  const auto writes = node_.backend.commands.size();
  const Ran again = tool({"import", "orders", file});
  EXPECT_EQ(again.code, 0);
  EXPECT_THAT(again.err, HasSubstr("resuming after line 4"));
  EXPECT_EQ(node_.backend.commands.size(), writes) << "the position says that all is done";
  ok({"import", "orders", file, "--restart"});
  EXPECT_EQ(ok({"history", "orders", "A", "--json"}).find("\"version\":2"), std::string::npos)
      << "the same operation ids";
}

TEST_F(ImportTest, WaitsOutAnOverloadThatOutlastsTheDeadline) {
  const std::string file = write_file("a.ndjson", "{\"key\":\"A\",\"value\":1}\n");
  node_.backend.is_overloaded = true;
  const Ran ran =
      run_tool({"import", "orders", file, "--deadline", "2s"},
               {{"MAINSTAY_ENDPOINTS", node_.address()}}, "", false, [this](Millis pause) {
                 if (pause >= Millis{1000}) node_.backend.is_overloaded = false;
               });
  EXPECT_EQ(ran.code, 0) << ran.err;
  EXPECT_THAT(ran.err, HasSubstr("the import is waiting"));
  EXPECT_EQ(ok({"get", "orders", "A"}), "1\n");
}

TEST_F(ImportTest, WaitsWhileSingleWritesOfABatchAreBusy) {
  const std::string file = write_file("a.ndjson", "{\"key\":\"A\",\"value\":1}\n");
  node_.backend.on_submit = [this, attempts = 0]() mutable {
    node_.backend.refusal.reset();
    if (++attempts <= 12) node_.backend.refusal = Error{Errc::busy, "planted"};
  };
  const Ran ran = run_tool({"import", "orders", file}, {{"MAINSTAY_ENDPOINTS", node_.address()}},
                           "", false, [](Millis) {});
  EXPECT_EQ(ran.code, 0) << ran.err;
  EXPECT_EQ(ok({"get", "orders", "A"}), "1\n");
}

TEST_F(ImportTest, GoesOnWhereItWas) {
  const std::string file = write_file("a.ndjson", "{\"key\":\"A\",\"value\":1}\n");
  ok({"import", "orders", file});
  std::ofstream{file, std::ios::app} << "{\"key\":\"B\",\"value\":2}\n";
  const auto writes = node_.backend.commands.size();
  ok({"import", "orders", file});
  EXPECT_EQ(node_.backend.commands.size(), writes + 1);
  write_file("a.ndjson", "{\"key\":\"X\",\"value\":1}\n{\"key\":\"B\",\"value\":2}\n");
  EXPECT_EQ(tool({"import", "orders", file}).code, 4) << "another file of the same size";
  EXPECT_EQ(ok({"import", "orders", file, "--restart", "--plan"}),
            "would write 2 records into orders\n");
}

TEST_F(ImportTest, RefusedLinesAreNamed) {
  ok({"collection", "declare", "strict", R"({"schema":{"type":"object","required":["n"]}})"});
  const std::string file =
      write_file("a.ndjson", "{\"key\":\"A\",\"n\":1}\n{\"key\":\"B\"}\n{\"key\":\"C\",\"n\":3}\n");
  const Ran stopped = tool({"import", "strict", file});
  EXPECT_EQ(stopped.code, 2);
  EXPECT_THAT(stopped.err, HasSubstr("line 2 (B): "));
  EXPECT_THAT(tool({"import", "strict", file, "--keep-going", "--restart", "--json"}).err,
              HasSubstr(R"({"error":"invalid_argument","message":"line 2 (B): )"));
  const Ran on = tool({"import", "strict", file, "--keep-going", "--restart"});
  EXPECT_EQ(on.code, 4);
  EXPECT_THAT(on.out, HasSubstr("1 refused"));
  EXPECT_EQ(ok({"get", "strict", "C"}), "{\"n\":3}\n");
  EXPECT_EQ(tool({"import", "strict", write_file("b.ndjson", "not json\n")}).code, 2);
  EXPECT_EQ(tool({"import", "strict", path("none")}).code, 3);
}

TEST_F(ImportTest, CsvAndBack) {
  const std::string file =
      write_file("a.csv", "sku,name,qty\nA,\"one, two\",5\nB,three,\nC,four,0.50\n");
  ok({"import", "orders", file, "--key", "sku", "--as-json", "qty"});
  EXPECT_EQ(ok({"get", "orders", "A"}), "{\"name\":\"one, two\",\"qty\":5}\n");
  EXPECT_EQ(ok({"get", "orders", "B"}), "{\"name\":\"three\"}\n");
  EXPECT_EQ(ok({"export", "orders", "--format", "csv"}),
            "key,name,qty\nA,\"one, two\",5\nB,three,\nC,four,0.50\n");
  EXPECT_EQ(ok({"export", "orders", "--format", "csv", "--columns", "qty", "--prefix", "C"}),
            "key,qty\nC,0.50\n");
  EXPECT_EQ(tool({"import", "orders", write_file("b.csv", "a,b\n1\n"), "--key", "a"}).code, 2);
  EXPECT_EQ(tool({"import", "orders", write_file("c.csv", "a,b\n1,2\n")}).code, 2)
      << "no column key";
}

TEST_F(ImportTest, ALedgersEntries) {
  ok({"collection", "declare", "stock",
      R"({"kind":"ledger","ledger":{"dimensions":["item","location"]}})"});
  const std::string file = write_file(
      "a.ndjson",
      R"({"id":"1","quantity":"5","item":"A","from":{"location":"S"},"to":{"location":"R"}})"
      "\n");
  EXPECT_THAT(ok({"import", "stock", file}), HasSubstr("imported 1"));
  const std::string exported = ok({"export", "stock"});
  EXPECT_THAT(exported, HasSubstr("\"id\":\"1\""));
  // Importing the export changes nothing, because its ledger entries already exist.
  EXPECT_THAT(ok({"import", "stock", write_file("b.ndjson", exported)}),
              HasSubstr("1 were there already"));
}

TEST_F(ImportTest, AnExportGoesOnBehindItsLastWholeLine) {
  for (int i = 0; i < 5; ++i) ok({"put", "orders", "k" + std::to_string(i), std::to_string(i)});
  for (const std::string name : {"out.ndjson", "out.csv"}) {
    const std::string file = path(name);
    EXPECT_EQ(ok({"export", "orders", file, "--spreadsheet"}),
              "exported 5 records to " + file + "\n");
    const std::string whole = read_file(file);
    EXPECT_EQ(tool({"export", "orders", file}).code, 4) << "is not written over";
    write_file(name, whole.substr(0, whole.size() / 2));
    EXPECT_THAT(ok({"export", "orders", file, "--resume", "--replace", "--dry-run"}),
                HasSubstr("would write "));
    ok({"export", "orders", file, "--resume"});
    EXPECT_EQ(read_file(file), whole);
    ok({"export", "orders", file, "--replace", "--spreadsheet"});
    EXPECT_EQ(read_file(file), whole);
  }
  EXPECT_EQ(ok({"export", "orders"}), read_file(path("out.ndjson")));
  const Ran seen = run_tool({"export", "orders", path("seen.csv")},
                            {{"MAINSTAY_ENDPOINTS", node_.address()}}, "", true);
  EXPECT_THAT(seen.err, HasSubstr("100 % 5 records")) << "a bar where somebody looks";
}

// A price list is imported after each change, and one price returns to an earlier value.
TEST_F(ImportTest, WhatTheFileSaysIsWrittenWhateverWasImportedBefore) {
  for (const char* price : {"10", "12", "10", "10"}) {
    const std::string file =
        write_file("prices.csv", "sku,price\nP-1," + std::string{price} + "\n");
    ok({"import", "orders", file, "--key", "sku", "--restart"});
    EXPECT_EQ(ok({"get", "orders", "P-1"}), "{\"price\":\"" + std::string{price} + "\"}\n");
  }
  EXPECT_THAT(ok({"history", "orders", "P-1"}), Not(HasSubstr("\n4 ")))
      << "the last changed nothing";
  ok({"delete", "orders", "P-1"});
  EXPECT_THAT(ok({"import", "orders", path("prices.csv"), "--key", "sku", "--restart"}),
              HasSubstr("imported 1 into"));
  EXPECT_EQ(ok({"get", "orders", "P-1"}), "{\"price\":\"10\"}\n");
}

TEST_F(ImportTest, ARepetitionTellsWhatChangedSince) {
  const std::string file =
      write_file("a.ndjson", "{\"key\":\"A\",\"n\":1}\n{\"key\":\"B\",\"n\":2}\n");
  ok({"import", "orders", file});
  ok({"put", "orders", "other", "1"});
  EXPECT_THAT(ok({"import", "orders", file}), HasSubstr("imported 0 into orders, 2 were there"));
  ok({"delete", "orders", "B"});
  const Ran again = tool({"import", "orders", file});
  EXPECT_EQ(again.code, 4);
  EXPECT_EQ(tool({"import", "orders", file, "--dry-run"}).code, 4);
  EXPECT_THAT(again.err, AllOf(HasSubstr("nothing was written"), HasSubstr("1 of its records"),
                               HasSubstr("line 2"), HasSubstr("--restart")));
  EXPECT_THAT(ok({"import", "orders", file, "--restart"}),
              HasSubstr("imported 1 into orders, 1 were"));
  EXPECT_EQ(ok({"get", "orders", "B"}), "{\"n\":2}\n");
}

TEST_F(ImportTest, ARunThatGoesOnDoesNotUndoWhatOthersDidMeanwhile) {
  const std::string file = write_file("a.csv", "key,n\nA,1\nB,2\n");
  node_.backend.on_submit = [this, writes = 0]() mutable {
    node_.backend.refusal.reset();
    if (++writes == 2) node_.backend.refusal = Error{Errc::forbidden, "planted"};
  };
  EXPECT_NE(tool({"import", "orders", file}).code, 0) << "A is written, its place is not noted";
  ok({"put", "orders", "A", R"({"n":"5"})"});
  const Ran resumed = tool({"import", "orders", file});
  EXPECT_EQ(resumed.code, 0);
  EXPECT_THAT(resumed.out, HasSubstr("imported 1"));
  EXPECT_THAT(resumed.err, HasSubstr("does not match line 2 of an earlier run"));
  EXPECT_EQ(ok({"export", "orders", "--format", "csv"}), "key,n\nA,5\nB,2\n");
}

// A rejected line is tried again after its cause is fixed, even though its text has not changed.
TEST_F(ImportTest, ARefusalIsNotRememberedForTheLine) {
  ok({"collection", "declare", "strict", R"({"schema":{"type":"object","required":["n"]}})"});
  const std::string file = write_file("a.ndjson", "{\"key\":\"A\"}\n");
  EXPECT_EQ(tool({"import", "strict", file}).code, 2);
  ok({"collection", "declare", "strict", R"({"schema":null})"});
  ok({"import", "strict", file});
  EXPECT_EQ(ok({"get", "strict", "A"}), "{}\n");
}

// A user imports a file into a test cluster and then into production. The import position that was
// saved for the first cluster must not be used for the second.
TEST_F(ImportTest, APlaceInAnotherClusterIsNone) {
  const std::string file = write_file("a.csv", "key,n\nA,1\n");
  ok({"import", "orders", file});
  std::string position = read_file(file + ".import-position");
  position.replace(position.find("\"cluster\":\"") + 11, 4, "dead");
  write_file("a.csv.import-position", position);
  ok({"delete", "orders", "A"});
  const Ran other = tool({"import", "orders", file});
  EXPECT_THAT(other.out, HasSubstr("imported 1"));
  EXPECT_THAT(other.err, HasSubstr("another cluster"));
}

TEST_F(ImportTest, DifferentLinesWithOneKeyAreRefused) {
  const std::string file = write_file("a.csv", "key,n\nA,1\nB,1\nA,2\n");
  for (const char* stored : {"", R"({"n":"1"})", R"({"n":"2"})"}) {
    if (*stored != '\0') ok({"put", "orders", "A", stored});
    for (const char* option : {"--restart", "--merge", "--dry-run"}) {
      const Ran ran = tool({"import", "orders", file, option});
      EXPECT_EQ(ran.code, 4);
      EXPECT_THAT(ran.err, HasSubstr("line 4 (A): another record has the same key, on line 2"));
      EXPECT_EQ(tool({"get", "orders", "B"}).code, 3);
    }
  }
  EXPECT_EQ(tool({"import", "orders", file, "--keep-going"}).out,
            "imported 1 into orders, 0 were there already, 2 refused\n");
  EXPECT_EQ(ok({"get", "orders", "A"}), "{\"n\":\"2\"}\n") << "neither line is written";
  write_file("a.csv", "key,n\nA,1\nB,1\nA,2\nB,2\n");
  EXPECT_THAT(tool({"import", "orders", file}).err, HasSubstr("line 5 (B): another record"));
}

TEST_F(ImportTest, EqualLinesWithOneKeyAreOneRecord) {
  const Ran ran = tool({"import", "orders", "-"}, R"({"key":"A","a":1,"b":2})"
                                                  "\n"
                                                  R"({"b":2,"a":1,"key":"A"})");
  EXPECT_EQ(ran.err, "");
  EXPECT_EQ(ran.out, "imported 1 into orders, 0 were there already, 0 refused\n");
}

TEST_F(ImportTest, KeepGoingLeavesNoLineOutForWantOfTheCluster) {
  const std::string file = write_file("a.csv", "key,n\nA,1\nB,2\n");
  node_.backend.is_full = true;
  const Ran full = tool({"import", "orders", file, "--keep-going"});
  EXPECT_EQ(full.code, 5) << full.out;
  EXPECT_THAT(full.err, HasSubstr("resume at this line"));
  node_.backend.is_full = false;
  node_.backend.lost_collection = "orders";
  EXPECT_EQ(tool({"import", "orders", file, "--keep-going"}).code, 6);
  node_.backend.lost_collection.clear();
  EXPECT_THAT(ok({"import", "orders", file, "--keep-going"}), HasSubstr("imported 2"));
}

TEST_F(ImportTest, KeepGoingNamesEveryLineAtFaultAndWritesTheOthers) {
  const std::string large(1'100'000, 'y');
  const std::pair<std::string, std::string> files[] = {
      {"empty key.csv", "key,name\nA1,x\n,no key\nA3,z\n"},
      {"line break in the key.csv", "key,name\nA1,x\n\"A2\n\",y\nA3,z\n"},
      {"short line.csv", "key,name\nA1,x\nA2\nA3,z\n"},
      {"open quote.csv", "key,name\nA1,x\nA2,\"5 inch\nA3,z\n"},
      {"large.ndjson", "\n{\"key\":\"A1\",\"value\":1}\n{\"key\":\"A2\",\"value\":\"" + large +
                           "\"}\n{\"key\":\"A3\",\"value\":1}\n"},
      {"no JSON.ndjson",
       "\n{\"key\":\"A1\",\"value\":1}\n{\"key\":\"A2\"\n{\"key\":\"A3\",\"value\":1}\n"},
  };
  for (const auto& [name, content] : files) {
    const std::string file = write_file(name, content);
    const Ran stopped = tool({"import", "orders", file});
    EXPECT_EQ(stopped.code, 2) << name << stopped.err;
    EXPECT_THAT(stopped.err, HasSubstr("line 3")) << name;
    const Ran on = tool({"import", "orders", file, "--keep-going"});
    EXPECT_EQ(on.code, 4) << name << on.err;
    EXPECT_THAT(on.err, HasSubstr("line 3")) << name;
    EXPECT_THAT(on.out, HasSubstr(" 1 refused")) << name;
    ok({"delete", "orders", "A1"});
    ok({"delete", "orders", "A3"});
  }
}

TEST_F(ImportTest, AColumnCalledValueIsOneOfSeveral) {
  ok({"import", "orders", write_file("a.csv", "id,value,unit\nT-1,21.5,C\n"), "--key", "id"});
  EXPECT_EQ(ok({"get", "orders", "T-1"}), "{\"value\":\"21.5\",\"unit\":\"C\"}\n");
  ok({"import", "orders",
      write_file("b.ndjson", "{\"key\":\"T-2\",\"value\":21.5,\"unit\":\"C\"}\n")});
  EXPECT_EQ(ok({"get", "orders", "T-2"}), "{\"value\":21.5,\"unit\":\"C\"}\n");
  ok({"import", "orders", write_file("c.csv", "id,value\nT-3,21.5\n"), "--key", "id"});
  EXPECT_EQ(ok({"get", "orders", "T-3"}), "{\"value\":\"21.5\"}\n");
}

// Imports the same two records in various formats in which people and spreadsheets save them.
TEST_F(ImportTest, EveryOrdinaryFormGivesTheSameRecords) {
  const std::string table = "sku;name;qty\r\nA-1;Größe L;12\r\nA-2;\"Nut; M8\";7\r\n";
  std::string returns = table;
  returns.erase(std::remove(returns.begin(), returns.end(), '\n'), returns.end());
  const std::string lines =
      "{\"sku\":\"A-1\",\"name\":\"Größe L\",\"qty\":12}\n{\"sku\":\"A-2\",\"name\":\"Nut; "
      "M8\",\"qty\":7}\n";
  const auto in = [](const std::string& encoding, const std::string& text) {
    return text::from_utf8(text, encoding).value();
  };
  const std::tuple<std::string, std::string, std::vector<std::string>> forms[] = {
      {"CSV UTF-8 of Excel.csv", "\xEF\xBB\xBF" + table, {}},
      {"Unicode text of Excel.txt", "\xFF\xFE" + in("utf-16le", table), {}},
      {"CSV of Excel.csv", in("windows-1252", table), {"--encoding", "windows-1252"}},
      {"a mark and a setting.csv", "\xEF\xBB\xBF" + table, {"--encoding", "windows-1252"}},
      {"capitals.CSV", table, {}},
      {"CSV Macintosh.csv", returns, {}},
      {"blank lines.csv", table + "\r\n;;\r\n", {}},
      {"title.csv", "Stock list 20.12.2026;;\r\n\r\n" + table, {}},
      {"other letters.csv", "SKU" + table.substr(3), {}},
      {"Ctrl-Z.csv", table + "\x1A", {}},
      {"lines.ndjson", lines, {}},
      {"mark.ndjson", "\xEF\xBB\xBF" + lines, {}},
      {"array.json", "[" + std::string{lines}.replace(lines.find('\n'), 1, ",\n") + "]", {}},
      {"without an ending", lines, {}},
  };
  for (const auto& [name, content, more] : forms) {
    std::vector<std::string> words{"import", "orders", write_file(name, content), "--key", "sku"};
    if (content.find('{') == std::string::npos) words.insert(words.end(), {"--as-json", "qty"});
    words.insert(words.end(), more.begin(), more.end());
    EXPECT_THAT(ok(words), HasSubstr("imported 2 into")) << name;
    EXPECT_EQ(ok({"get", "orders", "A-1"}), "{\"name\":\"Größe L\",\"qty\":12}\n") << name;
    EXPECT_EQ(ok({"get", "orders", "A-2"}), "{\"name\":\"Nut; M8\",\"qty\":7}\n") << name;
    ok({"delete", "orders", "A-1"});
    ok({"delete", "orders", "A-2"});
  }
}

TEST_F(ImportTest, WhatIsNotCertainIsRefusedWithTheWayOut) {
  const auto refusal = [this](const std::string& content, std::vector<std::string> more = {}) {
    std::vector<std::string> words{"import", "orders", write_file("a.csv", content), "--restart"};
    words.insert(words.end(), more.begin(), more.end());
    const Ran ran = tool(words);
    EXPECT_EQ(ran.code, 2) << content;
    return ran.err;
  };
  EXPECT_THAT(
      refusal("sku,name\nA,x\n"),
      HasSubstr("there is no column 'key'. The header in line 1 has 'sku', 'name'. Use --key"));
  EXPECT_THAT(refusal("key,name,key\nA,x,y\n"), HasSubstr("has two columns named 'key'"));
  EXPECT_THAT(refusal("key,name\nA,Gr\xF6\xDF"
                      "e\n"),
              AllOf(HasSubstr("line 2: the byte F6"), HasSubstr("--encoding")));
  EXPECT_THAT(refusal("key,name\n4.01235E+12,x\n"), HasSubstr("a spreadsheet has shortened"));
  EXPECT_THAT(refusal("key,name,qty\nA,x,1\nTotal,,1\n"),
              HasSubstr("line 3: this row contains totals"));
  EXPECT_THAT(refusal("key,price\nA,\"1,234\"\n", {"--as-json", "price"}),
              AllOf(HasSubstr("may be 1234 or 1.234"), HasSubstr("--decimal")));
  EXPECT_THAT(refusal("key,price\nA,n/a\n", {"--as-json", "price"}),
              HasSubstr("line 2: column 'price': 'n/a' is not a valid number"));
  EXPECT_THAT(refusal("key;price\nA;1.234\n", {"--as-json", "price"}),
              AllOf(HasSubstr("may be 1.234 or 1234"), HasSubstr("--decimal")));
  EXPECT_THAT(refusal("key;price\nA;1\n", {"--as-json", "prize"}), HasSubstr("no column 'prize'"));
  EXPECT_THAT(refusal("\n<HTML><table><tr><td>key</td></tr></table>"), HasSubstr("save it as CSV"));
  EXPECT_THAT(refusal("'key','name'\n'A','x'\n"), HasSubstr("line 1 has ''key'', ''name''"));
}

TEST_F(ImportTest, NumbersAsOtherCountriesWriteThem) {
  const std::string prices =
      "key;price\nA;0,12\nB;1.234,50\nC;TRUE\nD;\"1,234.5\"\nE;1\u00a0234,50\nF;12 "
      "345\nG;1'234.5\n";
  ok({"import", "orders", write_file("a.csv", prices), "--as-json", "price"});
  EXPECT_EQ(ok({"export", "orders", "--format", "csv"}),
            "key,price\nA,0.12\nB,1234.50\nC,true\nD,1234.5\nE,1234.50\nF,12345\nG,1234.5\n");
  ok({"import", "orders", write_file("b.csv", "key;price\nA;1.234\n"), "--as-json", "price",
      "--decimal", "comma"});
  EXPECT_EQ(ok({"get", "orders", "A"}), "{\"price\":1234}\n");
}

TEST_F(ImportTest, StandardInputAndOutput) {
  EXPECT_THAT(tool({"import", "orders", "-", "--key", "sku"}, "sku,name\nA1,Bolt\n").out,
              HasSubstr("imported 1"));
  EXPECT_THAT(tool({"import", "orders", "-"}, "{\"key\":\"A2\",\"value\":2}\n").out,
              HasSubstr("imported 1"));
  EXPECT_EQ(ok({"export", "orders", "-", "--format", "csv"}), "key,name,value\nA1,Bolt,\nA2,,2\n");
}

TEST_F(ImportTest, ThePlaceIsKeptWhereOneMayWrite) {
  const std::string file = write_file("a.csv", "key,n\nA,1\n");
  std::filesystem::create_directories(path("a.csv.import-position.tmp/x"));
  const config::Settings environment{{"MAINSTAY_ENDPOINTS", node_.address()},
                                     {"XDG_STATE_HOME", path("state")}};
  const Ran first = run_tool({"import", "orders", file}, environment);
  EXPECT_EQ(first.code, 0) << first.err;
  EXPECT_THAT(run_tool({"import", "orders", file}, environment).err,
              HasSubstr("resuming after line 2"));
  // The import succeeds even if its position cannot be saved anywhere.
  const Ran nowhere = tool({"import", "orders", file, "--restart"});
  EXPECT_EQ(nowhere.code, 0);
  EXPECT_THAT(nowhere.err, HasSubstr("cannot save the import position"));
}

TEST_F(ImportTest, AnExportHasAColumnForEveryMember) {
  ok({"put", "orders", "A", R"({"name":"Bolt"})"});
  ok({"put", "orders", "B", R"({"name":"Nut","lot":"L-7"})"});
  ok({"put", "orders", "C", "12"});
  const std::string file = path("a.csv");
  ok({"export", "orders", file});
  EXPECT_EQ(read_file(file), "key,name,lot,value\nA,Bolt,,\nB,Nut,L-7,\nC,,,12\n");
  ok({"put", "orders", "D", R"({"name":"Nail","bin":"A4"})"});
  const Ran resumed = tool({"export", "orders", file, "--resume"});
  EXPECT_EQ(resumed.code, 4);
  EXPECT_THAT(resumed.err, HasSubstr("the record 'D' has the new field 'bin'"));
  ok({"put", "orders", "D", R"({"key":"x"})"});
  EXPECT_EQ(tool({"export", "orders", file, "--replace"}).code, 4);
  EXPECT_THAT(ok({"export", "orders", "--format", "csv", "--key", "no"}),
              HasSubstr("no,name,lot,value,key\n"));
}

// A plain export keeps all text unchanged. --spreadsheet protects the text that a spreadsheet would
// evaluate as a formula or strip of leading zeros.
TEST_F(ImportTest, TextsStayTextsInASpreadsheet) {
  const std::string record =
      R"({"phone":"+49 170","note":"=1+1","gtin":"0401234567890","'q":"'-x","n":-5})";
  ok({"put", "orders", "0012", record});
  EXPECT_EQ(ok({"export", "orders", "--format", "csv"}),
            "key,phone,note,gtin,'q,n\n0012,+49 170,=1+1,0401234567890,'-x,-5\n");
  const std::string file = path("a.csv");
  ok({"export", "orders", file, "--spreadsheet"});
  const std::string written = read_file(file);
  EXPECT_EQ(
      written,
      "\xEF\xBB\xBF'key,phone,note,gtin,''q,n\n'0012,'+49 170,'=1+1,'0401234567890,''-x,-5\n");
  // Simulate a spreadsheet that saves the file with semicolons and without a byte order mark.
  std::string saved = written.substr(3);
  std::replace(saved.begin(), saved.end(), ',', ';');
  for (const std::string& content : {written, saved}) {
    ok({"delete", "orders", "0012"});
    ok({"import", "orders", write_file("b.csv", content), "--as-json", "n", "--restart"});
    EXPECT_EQ(ok({"get", "orders", "0012"}), record + "\n");
  }
  ok({"import", "c", write_file("c.csv", "'key,name\nA,'x\n"), "--key", "'key"});
  EXPECT_EQ(ok({"get", "c", "A"}), "{\"name\":\"'x\"}\n") << "a title of the user's own";
}

TEST_F(ImportTest, ARecordThatLooksLikeTheHeaderIsKeptWhenAnExportGoesOn) {
  ok({"put", "orders", "key", R"({"name":"name"})"});
  ok({"put", "orders", "last", R"({"name":"x"})"});
  const std::string file = path("a.csv");
  ok({"export", "orders", file});
  const std::string whole = read_file(file);
  write_file("a.csv", whole.substr(0, whole.size() - 2));
  ok({"export", "orders", file, "--resume"});
  EXPECT_EQ(read_file(file), whole);
}

TEST_F(ImportTest, ARowOfTotalsNeedsNoEmptyField) {
  const std::string file = write_file("a.csv", "qty,key\n6,A\n6,Total\n");
  EXPECT_THAT(tool({"import", "orders", file, "--as-json", "qty"}).err,
              HasSubstr("line 3: this row contains totals"));
  EXPECT_NE(tool({"get", "orders", "Total"}).code, 0);
  ok({"import", "orders", file, "--as-json", "qty", "--keep-totals"});
  EXPECT_EQ(ok({"get", "orders", "Total"}), "{\"qty\":6}\n");
  ok({"import", "orders", write_file("b.ndjson", "{\"key\":\"Sum\",\"qty\":6}\n")});
}

TEST_F(ImportTest, MeasurementsAndNamesThatLookLikeOtherThings) {
  const std::string file = write_file("a.csv", "key,v,w\nTotal,1.5e+06,France\nSum,2e-3,\n");
  const Ran ran = tool({"import", "orders", file, "--as-json", "v,v", "--keep-going"});
  EXPECT_THAT(ran.err, HasSubstr("line 3: this row contains totals"));
  EXPECT_EQ(ok({"get", "orders", "Total"}), "{\"v\":1.5e+06,\"w\":\"France\"}\n");
  const std::string cut = write_file("b.csv", "key,v\nA,1.23457E+11\n");
  EXPECT_THAT(tool({"import", "orders", cut, "--as-json", "v"}).err,
              HasSubstr("its last digits are lost"));
}

std::string notices_of(const auto& ran) {
  EXPECT_EQ(ran.code, 0) << ran.err;
  return ran.err;
}

TEST_F(ImportTest, APipeNamesTheChangesThatItOverwrites) {
  const auto pipe = [this](const std::string& rows) {
    return tool({"import", "orders", "-", "--batch", "1"}, "key,value\nK,k\n" + rows);
  };
  for (const char* rows : {"B,b\nA,last\n", "A,last\nA,last\n"}) {
    EXPECT_EQ(pipe(rows).code, 0);
    EXPECT_EQ(ok({"get", "orders", "A"}), "\"last\"\n");
  }
  ok({"put", "orders", "K", "\"hold\""});
  EXPECT_THAT(notices_of(pipe("")), HasSubstr(R"(line 2 (K): "hold" -> "k")"));
  EXPECT_EQ(ok({"get", "orders", "K"}), "\"k\"\n");
}

TEST_F(ImportTest, APipedListMayReturnToAnEarlierValue) {
  std::string notices;
  for (const std::string price : {"10", "12", "10", "12"}) {
    const Ran ran = tool({"import", "orders", "-"}, "key,value\nP," + price + "\n");
    EXPECT_EQ(ran.code, 0) << ran.err;
    EXPECT_EQ(ok({"get", "orders", "P"}), '"' + price + "\"\n");
    notices = ran.err;
  }
  EXPECT_THAT(notices, HasSubstr(R"(line 2 (P): "10" -> "12")"));
}

TEST_F(ImportTest, AnExportNamesOnlyTheColumnsThatTheSchemaDoesNotType) {
  ok({"collection", "declare", "parts", R"({"schema":{"properties":{"n":{"type":"number"}}}})"});
  ok({"put", "parts", "A", R"({"n":1})"});
  EXPECT_EQ(tool({"export", "parts", path("a.csv")}).err, "");
  ok({"put", "parts", "A", R"({"n":1,"on":true})"});
  EXPECT_THAT(tool({"export", "parts", path("b.csv")}).err, HasSubstr("--as-json on\n"));
}

TEST_F(ImportTest, AnExportForSpreadsheetsKeepsStoredTypes) {
  const std::string record = R"({"on":false,"n":12,"tags":["x"],"none":null,"code":"007"})";
  ok({"put", "orders", "A", record});
  ok({"put", "orders", "B", R"({"note":"x"})"});
  EXPECT_THAT(tool({"export", "orders", path("a.csv"), "--spreadsheet"}).err,
              HasSubstr("--as-json n,on,tags"));
  ok({"import", "orders", path("a.csv")});
  const std::string part = write_file("b.csv", "key,n\nA,13\n");
  EXPECT_EQ(ok({"get", "orders", "A"}), record + "\n");
  EXPECT_THAT(notices_of(tool({"import", "orders", part, "--as-json", "n"})),
              HasSubstr("erases the field 'tags'"));
  EXPECT_EQ(ok({"get", "orders", "A"}), "{\"n\":13}\n");
}

TEST_F(ImportTest, ACountSheetGivesPlainCodesAndQuantities) {
  const std::string name = "stock_observations";
  ok({"collection", "declare", name, "--standard"});
  const std::string sheet = "item;observation;location;quantity;unit\n'4711;C;R;12,5;KGM\n";
  const std::vector<std::string> words{"import", name, "-", "--key", "observation"};
  EXPECT_THAT(tool({"import", "c", "-", "--key", "item"}, sheet).err, HasSubstr("apostrophe"));
  EXPECT_EQ(ok({"export", "c"}), "");
  ok(words, sheet);
  EXPECT_THAT(ok({"get", name, "C"}), HasSubstr("'4711"));
  EXPECT_EQ(tool(words, "'" + sheet).code, 0);
  EXPECT_THAT(ok({"list", name, "--index", "item", "--value", "4711"}),
              HasSubstr(R"("location":"R","quantity":"12.5")"));
}

TEST_F(ImportTest, ALedgersTableCanHoldTheTimeAndIsImportedAgain) {
  for (const auto& [name, column] :
       {std::pair<std::string, std::string>{"item", "time"}, {"time", "@time"}}) {
    ok({"collection", "declare", name,
        R"({"kind":"ledger","ledger":{"dimensions":["bin",")" + name + R"("]}})"});
    ok({"ledger", "post", name,
        R"({"id":"1","quantity":"5","from":{"bin":"S"},"to":{"bin":"R"},")" + name + R"(":"A"})"});
    const std::string file = path(name + ".csv");
    ok({"export", name, file, "--columns", name, "--columns", column + ",quantity,from,to"});
    EXPECT_THAT(read_file(file), HasSubstr("\n1,A,2023-11-14T"));
    const Ran again = tool({"import", name, file, "--as-json", "from,to"});
    EXPECT_THAT(again.out, HasSubstr("1 were there already"));
    EXPECT_THAT(again.err, HasSubstr("'" + column + "' is not imported"));
  }
}

TEST_F(ImportTest, AZeroCharacterIsExportedOnlyAsJson) {
  ok({"put", "orders", "A", R"({"n":"a\u0000b"})"});
  for (const char* option : {"--spreadsheet", "--flatten"}) {
    const Ran ran = tool({"export", "orders", "--format", "csv", option});
    EXPECT_EQ(ran.code, 2);
    EXPECT_THAT(ran.err, HasSubstr("the record 'A' has the character U+0000"));
  }
  ok({"import", "c", "-"}, ok({"export", "orders"}));
  EXPECT_EQ(ok({"get", "c", "A"}), ok({"get", "orders", "A"}));
}

TEST_F(ImportTest, AnExportNamesAFullDisk) {
  for (const std::size_t bytes : {1U, 100'000U}) {
    ok({"put", "orders", "A", '"' + std::string(bytes, 'x') + '"'});
    EXPECT_THAT(tool({"export", "orders", "/dev/full", "--replace"}).err,
                HasSubstr("cannot write the export: No space left on device"));
  }
}

TEST_F(ImportTest, AnExportDoesNotPretendToHaveAnotherFormat) {
  const std::string file = write_file("report.XLSX", "a workbook");
  EXPECT_EQ(tool({"export", "orders", file, "--replace"}).code, 2);
  EXPECT_EQ(read_file(file), "a workbook");
  ok({"export", "orders", file, "--replace", "--format", "csv"});
}

}  // namespace
}  // namespace mainstay::tool
