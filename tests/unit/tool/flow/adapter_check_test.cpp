// Tests the command `adapter check`, with a directory of files as the external system.
#include <filesystem>

#include "tests/unit/api/hub_rows.hpp"
#include "tests/unit/tool/fake_node.hpp"

namespace mainstay::tool {
namespace {

using testing::HasSubstr;

class AdapterCheckTest : public ToolTest {
 protected:
  AdapterCheckTest() {
    std::filesystem::create_directory(path("exchange"));
    write_file("in.json", R"({"mapping":"in","version":1,"records":[{"collection":"things",
        "key":"/no","value":{"n":{"$decimal":"/n"},"note":"/note","currency":"EUR"}}]})");
    write_file("out.json", R"({"mapping":"out","version":1,"effects":[{"type":"thing",
        "key":"/_record/key","document":{"n":{"$decimal":"/n"},"list":[{"m":1}]}}]})");
  }
  std::string define(const std::string& more, const std::string& type = "thing",
                     const std::string& fields = "columns = ['n']") {
    return write_file("shop.toml", "kind = 'file'\n" + more + R"(
        source = {types = {thing = {mapping = 'in.json', messages = 'events'}}}
        [settings]
        directory = 'exchange'
        arrival = 'rename'
        in = [{type = 'thing', pattern = '*.ndjson', format = 'ndjson', split = 'row'}]
        out = [{name = '{key}', format = 'csv', type = ')" +
                                       type + "', " + fields + "}]");
  }
  void expect(const std::vector<std::string>& files, int code, const std::string& expected) {
    std::vector<std::string> arguments{"adapter", "check"};
    arguments.insert(arguments.end(), files.begin(), files.end());
    const Ran ran = tool(arguments);
    EXPECT_EQ(ran.code, code) << ran.out << ran.err;
    EXPECT_THAT(ran.out + ran.err, HasSubstr(expected));
  }
};

TEST_F(AdapterCheckTest, NamesEmptyPathsAndRejectedMessages) {
  const std::string file = define("");
  const std::string sample =
      write_file("a.ndjson", "{\"no\":\"A\",\"n\":1}\n{\"no\":\"B\",\"note\":\"x\"}\n");
  const std::string empty = R"(find nothing in the sample: "EUR". )";
  expect({file, sample}, 1, empty);
  expect({file, sample}, 1, "put things/B");
  const Ran tested =
      tool({"map", "test", path("in.json"), sample, "--definition", file, "--strict"});
  EXPECT_EQ(tested.code, 0);
  EXPECT_THAT(tested.err, HasSubstr(empty));
  expect({file, write_file("b.ndjson", R"({"no":"A","n":"many"})")}, 7, "1 message, 1 rejected");
  expect({file, write_file("c.txt", "{}")}, 7, "matches no pattern");
  EXPECT_TRUE(std::filesystem::is_empty(path("exchange")));
  std::filesystem::remove(path("exchange"));
  expect({file}, 7, "cannot find the directory");
  expect({define("colour = 1")}, 2, "colour");
}

TEST_F(AdapterCheckTest, PrintsAContractThatTheDefinitionAccepts) {
  const std::string settings =
      "\n[settings]\ndirectory = 'exchange'\narrival = 'rename'\n"
      "in = [{type = 'thing', pattern = '*.ndjson', format = 'ndjson', split = 'row'}]\n";
  const Ran undeclared =
      tool({"adapter", "check",
            write_file("shop.toml", "kind = 'file'\nsource.types.thing = 'in.json'" + settings)});
  EXPECT_EQ(undeclared.code, 2) << undeclared.out;
  const std::size_t draft = undeclared.out.find("# In [source]");
  ASSERT_NE(draft, std::string::npos) << undeclared.out;
  const std::string declared = "kind = 'file'\n" + undeclared.out.substr(draft) + settings;
  expect({write_file("shop.toml", declared)}, 2, "needs an identity for each delivery");
  const Ran ran = tool(
      {"adapter", "check", write_file("shop.toml", declared + "identity = 'content_and_time'")});
  EXPECT_EQ(ran.code, 0) << ran.out << ran.err;
  EXPECT_THAT(ran.out, testing::Not(HasSubstr("contract")));
}

TEST_F(AdapterCheckTest, HelpsToWriteAColumnTableAndPrintsItsMapping) {
  const auto with = [this](const std::string& type) {
    return write_file("shop.toml", R"(kind = 'file'
        units = {'个' = 'C62'}
        [settings]
        directory = 'exchange'
        arrival = 'rename'
        in = [{type = 'item', pattern = '*.csv', format = 'csv', split = 'row'}]
        [source.types.item]
        messages = 'events'
        )" + type);
  };
  const std::string sample = write_file("a.csv", "编码,Unit,备注\nA,个,x\nB,个,y\n");
  // The column Unit is not taken for the field of that name.
  const std::string started = with("collection = 'items'\ncolumns = {'编码' = 'item'}");
  expect({started, sample}, 2, "columns of item: not used: Unit, 备注\n");
  expect({started, sample}, 2, "columns of item: still missing: unit\n");
  expect({started}, 2, R"("COLUMN" = "unit")");

  const std::string file = with("collection = 'items'\ncolumns = {'编码' = 'item', Unit = 'unit'}");
  const std::string record = "put items/shop/B\n";
  expect({file, sample}, 0, "not used: 备注\n");
  expect({file, sample}, 0, record);
  expect({file, "--mapping", "item"}, 2, "The definition has these: in-item");
  const Ran printed = tool({"adapter", "check", file, "--mapping", "in-item"});
  ASSERT_EQ(printed.code, 0) << printed.err;
  write_file("item.json", printed.out);
  expect({with("mapping = 'item.json'"), sample}, 0, record);
}

TEST_F(AdapterCheckTest, TriesAStockListWithTheTableOfItsReconciliation) {
  const std::string file = write_file("shop.toml", R"(kind = 'file'
      [settings]
      directory = 'exchange'
      arrival = 'rename'
      observe = [{kind = 'stock', directory = 'stock', pattern = '*.csv', format = 'csv'}]
      [[reconcile]]
      name = 'stock'
      collection = 'stock_moves'
      balances = true
      columns = {sku = 'item', qty = 'quantity'})");
  const std::string sample = write_file("a.csv", "sku,qty,bin\nA,5,R1\nB,1.200,R2\nC,,R3\n");
  expect({file, sample, "--type", "stock"}, 7, "not used: bin\n");
  expect({file, sample, "--type", "stock"}, 7, "3 rows, 2 rejected");
}

TEST_F(AdapterCheckTest, CountsWhatANewExportWouldSend) {
  const std::string exported = "export = [{collection = 'things', mapping = 'out.json'";
  const auto put = [this](const char* collection, const char* key, const char* value) {
    api::put_row(node_.backend, collection, key, json::parse(value).value());
  };
  expect({define(exported + "}]")}, 0, "would send nothing");
  expect({define(exported + "}]", "other")}, 7, "no [[settings.out]] table");
  node_.backend.declare("things");
  for (const char* key : {"A", "B", "C"}) put("things", key, R"({"n":1})");
  expect({define(exported + "}]")}, 0, "would send 3 operations of type thing");
  expect({define(exported + ", since = '2200-01-01T00:00:00Z'}]")}, 0, "would send nothing");
  expect({define(exported + "}]", "thing", "columns = ['/n', 'm']")}, 1, "use the field 'm'");
  expect({define(exported + "}]", "thing", "columns = ['n'], rows = '/all'")}, 1,
         "the field '/all'");
  expect({define(exported + "}]", "thing", "columns = ['/n', '/m'], rows = '/list'")}, 0,
         "would send 3 operations");
  expect({define(exported + ", where = {'/m' = '1'}}]")}, 1, "things has 3 records, but none");
  put("things", "D", R"({"n":"many"})");
  expect({define(exported + "}]")}, 7, "would cause 1 dead letter\n          things/D");
  api::fill_hub(node_.backend);
  put("hub-positions", "shop/feed", R"({"exports":["things"],"mappings":["things/out"]})");
  expect({define(exported + "}]")}, 0, "none of them is new");
}

}  // namespace
}  // namespace mainstay::tool
