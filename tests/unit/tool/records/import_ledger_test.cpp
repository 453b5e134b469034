// Tests the import of ledger entries, above all of a stock list as the opening stock.
#include "tests/unit/tool/fake_node.hpp"

namespace mainstay::tool {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

struct StockListTest : ToolTest {
  StockListTest() { ok({"collection", "declare", "stock_moves", "--standard"}); }

  static std::string row(const std::string& id, const std::string& bin, const std::string& quantity,
                         const std::string& day = "01") {
    return id + ";SALT;-;KGM;" + quantity + ";SUPPLIER;" + bin + ";opening;2023-11-" + day +
           "T08:00+08:00\n";
  }
  Ran load(const std::string& rows, std::vector<std::string> words = {}) {
    words.insert(words.begin(),
                 {"import", "stock_moves", write_file("a.csv", header_ + rows), "--restart"});
    return tool(words);
  }
  void reverse(const std::string& id, const std::string& bin, const std::string& quantity) {
    ok({"ledger", "post", "stock_moves",
        R"({"id":"back","item":"SALT","lot":"-","unit":"KGM","to":{"location":"SUPPLIER"},)"
        R"("reverses":")" +
            id + R"(","from":{"location":")" + bin + R"("},"quantity":)" + quantity + "}"});
  }
  std::string stock_at(const std::string& bin) {
    const std::string page =
        ok({"ledger", "balances", "stock_moves", "location=" + bin, "--by", "item", "--json"});
    return text_of(json::parse(page).value_or(json::Value{}), "quantity");
  }

  const std::string header_ =
      "id;Item;lot;unit;Quantity;from.location;to.location;data.reason;data.time\n";
};

TEST_F(StockListTest, PlainColumnsMakeAnEntry) {
  const Ran ran = load(row("1", "A", "1.200") + row("2", "B", "350,5"), {"--decimal", "comma"});
  EXPECT_EQ(ran.err, "");
  EXPECT_EQ(stock_at("A"), "1200.000000");
  EXPECT_THAT(ok({"export", "stock_moves"}),
              HasSubstr(R"("data":{"reason":"opening","time":"2023-11-01T00:00:00Z"})"));
  for (const std::string format : {"csv", "ndjson"})
    EXPECT_THAT(ok({"import", "stock_moves", "-"},
                   ok({"export", "stock_moves", "--flatten", "--format", format})),
                HasSubstr("2 were there already"));
}

TEST_F(StockListTest, ACopiedMoveCountsFromItsOriginalPosting) {
  const std::string move =
      R"("item":"SALT","lot":"-","unit":"KGM","quantity":"5","from":{"location":"SUPPLIER"},)"
      R"("to":{"location":"A"},"data":)";
  const auto exported = [&move](const std::string& id, const std::string& data) {
    return R"({"id":")" + id + R"(","entry":{)" + move + data +
           R"(},"revision":7,"time":"2023-11-02T08:00:00.000Z"})" + "\n";
  };
  ok({"ledger", "post", "stock_moves", R"({"id":"own",)" + move + R"({"reason":"receipt"}})"});
  const std::string lines =
      exported("own", R"({"reason":"receipt"})") + exported("copy", R"({"reason":"receipt"})") +
      exported("dated", R"({"reason":"receipt","time":"2023-11-01T00:00:00Z"})") +
      exported("opening", R"({"reason":"opening"})");
  const Ran ran = tool({"import", "stock_moves", "-"}, lines);
  EXPECT_THAT(ran.out, HasSubstr("imported 3 into stock_moves, 1 were there already, 0 refused"));
  EXPECT_EQ(ran.err, "");
  EXPECT_THAT(ok({"import", "stock_moves", write_file("again.ndjson", lines)}),
              HasSubstr("4 were there already, 0 refused"));
  const std::string table =
      "id,item,lot,unit,quantity,from.location,to.location,data.reason,time\n"
      "row,SALT,-,KGM,1,SUPPLIER,A,receipt,2023-11-03T08:00:00.000Z\n";
  EXPECT_EQ(tool({"import", "stock_moves", write_file("table.csv", table)}).code, 0);
  const auto time_of_entry = [this](const std::string& id) {
    const auto line = json::parse(ok({"export", "stock_moves", "--prefix", id}));
    const json::Value* time = json::find(line.value(), "/entry/data/time");
    return time == nullptr ? std::string{} : time->text();
  };
  EXPECT_EQ(time_of_entry("copy"), "2023-11-02T08:00:00.000Z");
  EXPECT_EQ(time_of_entry("row"), "2023-11-03T08:00:00.000Z");
  EXPECT_EQ(time_of_entry("dated"), "2023-11-01T00:00:00Z");
  EXPECT_EQ(time_of_entry("own"), "");
  EXPECT_EQ(time_of_entry("opening"), "");
}

TEST_F(StockListTest, TheDimensionsCanBeTheKey) {
  EXPECT_EQ(load(row("1", "A", "1") + row("1", "B", "2"), {"--key", "id,item,to.location"}).err,
            "");
  EXPECT_THAT(ok({"export", "stock_moves"}), HasSubstr(R"("id":"1/SALT/B")"));
  EXPECT_EQ(stock_at("B"), "2.000000");
}

TEST_F(StockListTest, ZerosAreSkippedAndNegativeQuantitiesStandOut) {
  const std::string rows = row("1", "A", "5") + row("2", "B", "0") + row("", "", "0,000");
  const Ran refused = load(rows + row("4", "C", "-1") + row("5", "D", "20,5-"));
  EXPECT_EQ(refused.code, 2);
  EXPECT_THAT(refused.err, HasSubstr("must be greater than 0. This applies to 2 lines: 5, 6"));
  EXPECT_EQ(ok({"export", "stock_moves"}), "");
  const Ran ran = load(rows, {"--json"});
  EXPECT_EQ(ran.code, 0);
  EXPECT_THAT(ran.err, HasSubstr("the quantity is 0. This applies to 2 lines: 3, 4"));
  EXPECT_THAT(ran.out, AllOf(HasSubstr(R"("written":1,)"), HasSubstr(R"("zeros":2)")));
}

TEST_F(StockListTest, TwoEntriesWithOneIdStopTheImportBeforeItWrites) {
  const Ran ran =
      load(row("1", "A", "5") + row("2", "B", "5") + row("1", "C", "5"), {"--batch", "1"});
  EXPECT_EQ(ran.code, 4);
  EXPECT_THAT(ran.err, HasSubstr("line 4 (1): another entry has the same ID, on line 2"));
  EXPECT_EQ(ok({"export", "stock_moves"}), "");
  EXPECT_EQ(load(row("1", "A", "5"), {"--merge"}).code, 2);
}

TEST_F(StockListTest, KeepGoingPostsNoneOfTheLinesThatContradictEachOther) {
  const std::string rows =
      row("1", "A", "5") + row("2", "B", "5") + row("1", "A", "6") + row("1", "A", "5");
  EXPECT_EQ(load(rows, {"--keep-going", "--dry-run"}).out,
            "would write 1 records into stock_moves, and refuse 3\n");
  const Ran ran = load(rows, {"--keep-going", "--batch", "1"});
  EXPECT_EQ(ran.out, "imported 1 into stock_moves, 0 were there already, 3 refused\n");
  EXPECT_THAT(ran.err, HasSubstr("3 lines: 4, 2, 5"));
  EXPECT_EQ(stock_at("A"), "");
  EXPECT_EQ(stock_at("B"), "5.000000");
}

TEST_F(StockListTest, ASecondOpeningIsRefusedUntilTheFirstIsReversed) {
  const std::string rehearsal = row("T1", "A", "40") + row("T2", "A", "60") + row("T3", "B", "7");
  EXPECT_EQ(load(rehearsal).err, "") << "the pallets of one count add up";
  EXPECT_EQ(load(rehearsal).err, "");
  const std::string count =
      row("L1", "A", "98", "02") + row("L2", "C", "1", "02") + row("L3", "B", "7", "02");
  for (const Ran& ran : {load(count, {"--dry-run"}), load(count),
                         tool({"import", "stock_moves", "-", "--batch", "1"}, header_ + count)}) {
    EXPECT_EQ(ran.code, 4);
    EXPECT_THAT(ran.err, AllOf(HasSubstr("already has an opening"), HasSubstr("2 lines: 2, 4"),
                               HasSubstr("Nothing was written.")));
  }
  EXPECT_EQ(stock_at("C"), "");
  reverse("T3", "B", "7");
  EXPECT_EQ(load(count, {"--keep-going"}).out,
            "imported 2 into stock_moves, 0 were there already, 1 refused\n");
  EXPECT_EQ(stock_at("A"), "100.000000");
  EXPECT_EQ(stock_at("B"), "7.000000");
  EXPECT_THAT(load(row("X1", "D", "1") + row("X2", "D", "1", "02")).err,
              HasSubstr("its stock position already has an opening"));
  EXPECT_EQ(stock_at("D"), "");
  EXPECT_EQ(load(row("X3", "A", "1", "02") + rehearsal).code, 4) << "before the stored lines";
}

TEST_F(StockListTest, APipeWritesNothingFromItsFirstOpeningOn) {
  load(row("1", "A", "75"));
  const std::string found = "2;SALT;-;KGM;3;SUPPLIER;B;count;\n3;SALT;-;KGM;3;SUPPLIER;C;count;\n";
  const Ran ran = tool({"import", "stock_moves", "-", "--batch", "1"},
                       header_ + found + row("4", "A", "76", "02"));
  EXPECT_EQ(ran.code, 4);
  EXPECT_THAT(ran.err, HasSubstr("Nothing was written from line 4 on"));
  EXPECT_EQ(stock_at("A"), "75.000000");
  EXPECT_EQ(stock_at("B"), "3.000000");
}

TEST_F(StockListTest, AnExportWithTwoOpeningsCanBeCopied) {
  const auto open_on = [this](const std::string& day) {
    ok({"ledger", "post", "stock_moves",
        R"({"id":")" + day +
            R"(","item":"SALT","lot":"-","unit":"KGM","quantity":"5",)"
            R"("from":{"location":"SUPPLIER"},"to":{"location":"A"},)"
            R"("data":{"reason":"opening","time":"2023-11-0)" +
            day + R"(T00:00:00Z"}})"});
  };
  open_on("1");
  open_on("2");
  ok({"collection", "declare", "copy",
      R"({"kind":"ledger","ledger":{"dimensions":["item","lot","location","unit"],"scale":6}})"});
  EXPECT_THAT(ok({"import", "copy", "-"}, ok({"export", "stock_moves"})), HasSubstr("imported 2"));
}

TEST_F(StockListTest, TwoEqualPalletsWithOneKeyAreRefused) {
  const std::string pallets = row("", "A", "40") + row("", "A", "40");
  EXPECT_EQ(load(pallets, {"--key", "item,to.location"}).code, 4);
  EXPECT_EQ(stock_at("A"), "");
}

TEST_F(StockListTest, AQuantityWithTwoReadingsIsRefused) {
  const std::string rows = row("1", "A", "1.200") + row("2", "B", "2.500");
  EXPECT_THAT(load(rows).err, HasSubstr("may be 1.200 or 1200"));
  EXPECT_THAT(load(rows + row("3", "C", "0.5"), {"--decimal", "comma"}).err,
              HasSubstr("is not a number with a decimal comma"));
  EXPECT_EQ(stock_at("A"), "");
  EXPECT_EQ(load(rows, {"--decimal", "comma"}).err, "");
  EXPECT_EQ(stock_at("A"), "1200.000000");
}

TEST_F(StockListTest, ACountWithTheIdsOfTheRehearsalWritesNothing) {
  EXPECT_EQ(load(row("1", "A", "100")).code, 0);
  const std::string count = row("0", "B", "5", "02") + row("1", "A", "98", "02");
  for (const Ran& ran : {load(count, {"--dry-run"}), load(count)}) {
    EXPECT_EQ(ran.code, 4);
    EXPECT_THAT(ran.err, HasSubstr("line 3 (1): another stored entry has this ID"));
  }
  EXPECT_THAT(ok({"export", "stock_moves"}), Not(HasSubstr(R"("id":"0")")));
}

TEST_F(StockListTest, WithKeepGoingTheDryRunCountsAConflict) {
  load(row("1", "A", "100"));
  const std::string count = row("0", "B", "5") + row("1", "A", "98");
  const Ran planned = load(count, {"--keep-going", "--dry-run"});
  EXPECT_EQ(planned.code, 4);
  EXPECT_EQ(planned.out, "would write 1 records into stock_moves, and refuse 1\n");
  EXPECT_EQ(load(count, {"--keep-going"}).out,
            "imported 1 into stock_moves, 0 were there already, 1 refused\n");
}

TEST_F(StockListTest, ACountOfZeroIsRefusedWhileAnEarlierOpeningCounts) {
  const std::string rehearsal = row("T1", "A", "0") + row("T2", "A", "5");
  for (int run = 0; run < 2; ++run) EXPECT_EQ(load(rehearsal).code, 0) << "an empty pallet";
  const std::string count =
      row("L1", "B", "1", "02") + row("L2", "A", "0", "02") + row("L3", "C", "0", "02");
  for (const Ran& ran :
       {load(count, {"--dry-run"}), load(count), load(row("1", "C", "0") + row("T2", "A", "0"))}) {
    EXPECT_EQ(ran.code, 4);
    EXPECT_THAT(ran.err, HasSubstr("line 3: the quantity is 0, but a stored entry for this line "
                                   "still counts. If that entry is wrong, reverse it. Otherwise, "
                                   "delete this line. Nothing"));
  }
  EXPECT_EQ(stock_at("B"), "");
  reverse("T2", "A", "5");
  EXPECT_EQ(load(count).code, 0);
  EXPECT_EQ(stock_at("B"), "1.000000");
}

TEST_F(StockListTest, AMoveThatIsCorrectedToZeroIsRefusedUntilItsReversal) {
  const auto found = [](const std::string& id, const std::string& quantity) {
    return id + ";SALT;-;KGM;" + quantity + ";SUPPLIER;A;count;\n";
  };
  const std::string rows = found("1", "0") + found("1", "5") + found("2", "0");
  for (int run = 0; run < 2; ++run) EXPECT_EQ(load(rows).code, 0);
  EXPECT_EQ(load(found("1", "0")).code, 4);
  reverse("1", "A", "5");
  EXPECT_EQ(load(found("1", "0")).code, 0);
}

TEST_F(StockListTest, OtherKeyColumnsDoNotPostTheListAgain) {
  const std::string rows = row("1", "A", "4");
  EXPECT_EQ(load(rows, {"--key", "id,to.location"}).code, 0);
  const Ran again =
      load(rows + row("2", "B", "1"), {"--key", "id,to.location,unit", "--keep-going"});
  EXPECT_EQ(again.out, "imported 1 into stock_moves, 0 were there already, 1 refused\n");
  EXPECT_THAT(again.err, HasSubstr("line 2: its stock position already has an opening"));
  EXPECT_EQ(stock_at("A"), "4.000000");
  EXPECT_EQ(load(row("4", "A", "1")).code, 4) << "another ID of the same time";
  EXPECT_EQ(load(rows + row("3", "A", "2"), {"--key", "id,to.location"}).code, 0)
      << "another pallet in the same list";
  EXPECT_EQ(stock_at("A"), "6.000000");
}

TEST_F(StockListTest, ALineThatAnEarlierRunRefusedDoesNotStopAppendedLines) {
  const std::string first = row("1", "A", "4");
  load(first);
  EXPECT_EQ(load(first, {"--key", "id,unit", "--keep-going"}).code, 4);
  const std::string file = write_file("a.csv", header_ + first + row("2", "B", "1"));
  const Ran ran = tool({"import", "stock_moves", file, "--key", "id,unit"});
  EXPECT_EQ(ran.out, "imported 1 into stock_moves, 0 were there already, 0 refused\n");
  EXPECT_THAT(ran.err, Not(HasSubstr("opening")));
}

TEST_F(StockListTest, ARepeatWithAnotherKeyAdvisesToReverseTheEntries) {
  load(row("1", "A", "4"));
  const Ran ran = tool({"import", "stock_moves", path("a.csv"), "--key", "id,unit"});
  EXPECT_EQ(ran.code, 4);
  EXPECT_THAT(ran.err, HasSubstr("To import it again, reverse those entries"));
}

TEST_F(StockListTest, AQuantityThatASpreadsheetHasShortenedIsRefused) {
  EXPECT_THAT(load(row("1", "A", "1.5E+06")).err, HasSubstr("digits are lost"));
  EXPECT_EQ(stock_at("A"), "");
}

TEST_F(StockListTest, AStricterSchemaRefusesOnlyNewEntries) {
  const std::string ledger = R"({"kind":"ledger","ledger":{"dimensions":["bin"],"scale":0})";
  const auto entry = [](const std::string& id) {
    return R"({"id":")" + id + R"(","quantity":1,"from":{"bin":"A"},"to":{"bin":"B"},"data":{}})";
  };
  ok({"collection", "declare", "moves", ledger + "}"});
  ok({"import", "moves", "-"}, entry("1"));
  ok({"collection", "declare", "moves", ledger + R"(,"schema":{"required":["note"]}})"});
  EXPECT_THAT(ok({"import", "moves", "-"}, entry("1")), HasSubstr("1 were there already"));
  EXPECT_EQ(tool({"import", "moves", "-", "--dry-run"}, entry("2")).code, 2);
}

TEST_F(StockListTest, ARuleOfAnEntryIsWordedAsARule) {
  const std::string entry = R"({"id":"1","item":4711,"quantity":1})";
  for (const Ran& ran : {tool({"ledger", "post", "stock_moves", entry}),
                         tool({"import", "stock_moves", "-"}, entry)})
    EXPECT_THAT(ran.err, HasSubstr("item: must be a string"));
}

struct LedgerImportTest : ToolTest {
  void declare_guarded(const std::string& name) {
    ok({"collection", "declare", name,
        R"({"kind":"ledger","ledger":{"dimensions":["lot","at"],)"
        R"("scale":3,"never_below":"0","except":[{"at":"S"}]}})"});
  }
  static std::string row(const std::string& cells, const std::string& from = "S",
                         const std::string& to = "R") {
    return cells + R"(;{"at":")" + from + R"("};{"at":")" + to + "\"};{\"n\":1}\n";
  }
  Ran load(const std::string& rows, std::vector<std::string> words = {}) {
    words.insert(words.begin(), {"import", "a", "-"});
    return tool(words, "id;lot;quantity;from;to;data\n" + rows);
  }
};

TEST_F(LedgerImportTest, DoubtfulLinesAreNamed) {
  declare_guarded("a");
  EXPECT_EQ(load(row("1;L;-1") + row("2;L;1")).code, 2);
  EXPECT_EQ(ok({"export", "a"}), "");
  EXPECT_THAT(load(row("1;L;1.200") + row("1;L;1.200"), {"--decimal", "comma", "--json"}).out,
              HasSubstr(R"("repeated":1)"));
  EXPECT_THAT(ok({"export", "a"}), AllOf(HasSubstr("1200.000"), HasSubstr(R"("data":{"n":1})")));
  EXPECT_THAT(load(row("2;M;1", "R", "T") + row("3;L;1")).err,
              HasSubstr("1 of the later lines up to line 3"));
}

TEST_F(LedgerImportTest, DoubtfulCellsArePostedAsWrittenAndNamed) {
  declare_guarded("a");
  const Ran ran = load(row("1\u00A0;\u3000L;1.200"), {"--decimal", "point"});
  EXPECT_EQ(ran.code, 0);
  EXPECT_THAT(ran.err, AllOf(HasSubstr("column 'id'"), HasSubstr("column 'lot'")));
  EXPECT_THAT(ok({"export", "a"}),
              AllOf(HasSubstr("\"1\u00A0\""), HasSubstr("\"\u3000L\""), HasSubstr("\"1.200\"")));
}

TEST_F(LedgerImportTest, AnExportIsPostedInItsOriginalOrder) {
  declare_guarded("a");
  declare_guarded("b");
  load(row("2;L;5") + row("4;L;5", "R", "T") + row("1;L;5", "T", "R") + row("3;L;5", "R", "U"),
       {"--batch", "1"});
  const Ran copied = tool({"import", "b", "-"}, ok({"export", "a"}));
  EXPECT_THAT(copied.out, HasSubstr("imported 4"));
  EXPECT_THAT(copied.err, HasSubstr("posting times"));
}

}  // namespace
}  // namespace mainstay::tool
