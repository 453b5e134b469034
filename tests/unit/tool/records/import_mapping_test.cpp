// Tests `import --column-table`, and that the schema's types decide about dates in any collection.
#include "tests/unit/integration/workbook/books.hpp"
#include "tests/unit/tool/fake_node.hpp"

namespace mainstay::tool {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

struct ColumnTableImportTest : ToolTest {
  void use(const std::string& name, const std::string& table) {
    name_ = name;
    ok({"collection", "declare", name_, "--standard"});
    write_file("table.toml", table);
  }
  void use_items(const std::string& more = "") {
    use("items", R"(columns = {"物料编码" = "item", "名称" = "description", "单位" = "unit"})"
                 "\n"
                 R"(units = {"个" = "C62"})"
                 "\n" +
                     more);
  }
  // The fake node has its own collection "orders".
  void use_purchases() {
    use("purchase_orders", R"(constants = {status = "confirmed", "lines.unit" = "C62"}
columns = {no = "order", from = "supplier", sku = "lines.item", qty = "lines.quantity"})");
  }
  Ran load(const std::string& content, std::vector<std::string> words = {}) {
    words.insert(words.begin(), {"import", name_, write_file("a.csv", content), "--column-table",
                                 path("table.toml")});
    return tool(words);
  }
  std::string field(const std::string& key, const std::string& pointer) {
    const auto record = json::parse(ok({"get", name_, key})).value_or(json::Value{});
    const json::Value* found = json::find(record, pointer);
    return found == nullptr ? "absent" : found->text();
  }

  std::string name_;
  const std::string items_ = "物料编码,名称,单位,备注\nB-1,螺栓,个,x\n";
};

TEST_F(ColumnTableImportTest, ItRenamesColumnsAndTranslatesUnits) {
  use_items("system = \"erp\"\n");
  EXPECT_THAT(load(items_ + "B-2,螺母,箱,\n").err, AllOf(HasSubstr("line 3"), HasSubstr("箱")));
  EXPECT_EQ(ok({"export", name_}), "");
  EXPECT_EQ(load(items_).err, "");
  EXPECT_EQ(field("erp/B-1", "/unit"), "C62");
  EXPECT_EQ(field("erp/B-1", "/description"), "螺栓");
  EXPECT_THAT(load(items_).out, HasSubstr("imported 0 into items, 1 were there already"));
}

TEST_F(ColumnTableImportTest, ARepeatWithAnotherTableIsNoSuccess) {
  use_items();
  EXPECT_EQ(load(items_).code, 0);
  use_items("constants = {status = \"archived\"}\n");
  EXPECT_THAT(load(items_).err, HasSubstr("with other options"));
  EXPECT_EQ(load(items_, {"--restart"}).code, 0);
  EXPECT_EQ(field("B-1", "/status"), "archived");
}

TEST_F(ColumnTableImportTest, ADryRunListsTheColumnsAndTheMissingFields) {
  const std::string columns = "the file has the columns '物料编码', '名称', '单位', '备注'";
  use("items", R"(columns = {"物料编码" = "item"})");
  const Ran partial = load(items_, {"--dry-run"});
  EXPECT_EQ(partial.code, 2);
  EXPECT_THAT(partial.err,
              AllOf(HasSubstr(columns), HasSubstr("'unit'"), Not(HasSubstr("'item'"))));
  for (const char* key : {"key", "物料编码"})
    EXPECT_THAT(tool({"import", name_, path("a.csv"), "--key", key, "--dry-run"}).err,
                AllOf(HasSubstr(columns), HasSubstr("'item'"), HasSubstr("--column-table")));
  use_items();
  const Ran complete = load(items_, {"--dry-run"});
  EXPECT_EQ(complete.code, 0);
  EXPECT_THAT(complete.err, AllOf(HasSubstr(columns), HasSubstr("does not use '备注'")));
}

TEST_F(ColumnTableImportTest, RowsWithOneKeyFormADocumentWhereverTheyAre) {
  use_purchases();
  const std::string rows = "no,from,sku,qty\nP1,S,A,1\nP2,T,B,2\n,,C,4\nP1,S,D,8\n";
  EXPECT_THAT(load(rows).out, HasSubstr("imported 2 into"));
  EXPECT_EQ(field("P1", "/lines/1/item"), "D");
  EXPECT_EQ(field("P2", "/lines/1/item"), "C");
  EXPECT_THAT(load(rows + "P3,S,A,16\n").out, HasSubstr("imported 1 into"));
  EXPECT_THAT(load(rows + "P3,S,A,16\nP1,S,E,32\n").err, HasSubstr("has changed"));
  EXPECT_EQ(field("P1", "/lines/2/item"), "absent");
}

TEST_F(ColumnTableImportTest, ADocumentIsNeverWrittenWithoutOneOfItsRows) {
  use_purchases();
  const std::string rows = "no,from,sku,qty\nP1,S,A,1\nP2,T,B,2\n";
  EXPECT_EQ(load(rows + "P1,S\nP3,S,C,4\n", {"--keep-going"}).code, 2);
  EXPECT_EQ(ok({"export", name_}), "");
  for (const char* last : {"P1,S,C,many\n", "P1,U,C,5\n"}) {
    EXPECT_THAT(load(rows + last, {"--keep-going", "--restart"}).out, HasSubstr("1 refused"));
    EXPECT_EQ(tool({"get", name_, "P1"}).code, 3);
  }
  EXPECT_EQ(field("P2", "/supplier"), "T");
  EXPECT_THAT(load(rows, {"--merge"}).err, HasSubstr("--merge cannot be used"));
}

TEST_F(ColumnTableImportTest, ANumberCellNeedsNoDecimalMark) {
  use_purchases();
  EXPECT_THAT(load("no,from,sku,qty\nP1,S,A,1.125\n").err, HasSubstr("'1.125' may be"));
  const workbook::TestSheet sheet{{{"no", "from", "sku", "qty"}, {"P1", "S", "A", "1.125"}}};
  EXPECT_EQ(load(workbook::TestBook{{sheet}}.bytes()).err, "");
  EXPECT_EQ(field("P1", "/lines/0/quantity"), "1.125");
}

TEST_F(ColumnTableImportTest, TheSchemaOfAnyCollectionDecidesAboutDates) {
  name_ = "visits";
  ok({"collection", "declare", name_,
      R"({"schema":{"properties":{"day":{"type":"string","format":"date"},)"
      R"("at":{"type":"string","format":"date-time"}}}})"});
  ok({"import", name_, "-"}, "key,day,at,note\nA,2026/1/9,2026-01-09T07:05+08:00,2026/1/9\n");
  EXPECT_EQ(ok({"get", name_, "A"}), R"({"day":"2026-01-09","at":"2026-01-08T23:05:00Z",)"
                                     R"("note":"2026/1/9"})"
                                     "\n");
  EXPECT_THAT(tool({"import", name_, "-"}, "key,day\nB,01/02/2026\n").err,
              HasSubstr("--column-table"));
  write_file("table.toml", "key = ['no']\ntime_zone = 'Europe/Berlin'\ncolumns = {when = 'at'}\n");
  EXPECT_THAT(load("no,when\nC,2026-10-25 02:30\n").err, HasSubstr("clock change"));
  EXPECT_EQ(load("no,when\nC,2026-01-09 07:05\n").err, "");
  EXPECT_EQ(field("C", "/at"), "2026-01-09T06:05:00Z");
}

TEST_F(ColumnTableImportTest, ACopiedEntryIsDatedInAnyLedgerWithATime) {
  ok({"collection", "declare", "hours",
      R"({"kind":"ledger","ledger":{"dimensions":["at"]},)"
      R"("schema":{"properties":{"time":{"type":"string","format":"date-time"}}}})"});
  ok({"import", "hours", "-"}, "id,quantity,from.at,to.at,time\n1,5,S,R,2023-11-03T08:00:00Z\n");
  EXPECT_THAT(ok({"export", "hours"}), HasSubstr(R"("data":{"time":"2023-11-03T08:00:00Z"})"));
}

}  // namespace
}  // namespace mainstay::tool
