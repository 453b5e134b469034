// Tests the command `map test`, which runs without a node.
#include "tests/unit/tool/fake_node.hpp"

namespace mainstay::tool {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

constexpr const char* rules = R"({"mapping":"erp-order","version":3,
  "when":{"value":"/state","exists":true},
  "records":[{"collection":"orders","key":{"$key":[{"$context":"adapter"},"/no"]},
              "sequence":"/rev","value":{"order":"/no","status":"/state"}},
             {"collection":"old","operation":"remove","key":"/no","when":{"value":"/old","exists":true}}],
  "effects":[{"type":"ask","key":{"$format":"ask/{/no}"},"subject":"/no","document":{"no":"/no"},
              "when":{"value":"/ask","exists":true}}],
  "trace":"/no"})";

class MapTest : public ToolTest {
 protected:
  Ran map(const std::string& document, const std::vector<std::string>& more = {}) {
    std::vector<std::string> arguments{"map", "test", write_file("rules.json", rules), "-"};
    arguments.insert(arguments.end(), more.begin(), more.end());
    return run_tool(arguments, {}, document);
  }
};

TEST_F(MapTest, TellsWhatAMappingMakes) {
  const Ran made = map(R"({"no":"SO-1","state":"draft","rev":2,"old":1,"ask":1,"note":"x"})");
  EXPECT_EQ(made.code, 0) << made.err;
  EXPECT_EQ(made.out,
            "put orders/test/SO-1, sequence 2\n"
            "  {\"order\":\"SO-1\",\"status\":\"draft\"}\n"
            "remove old/SO-1\n"
            "effect ask ask/SO-1, subject SO-1\n"
            "  {\"no\":\"SO-1\"}\n"
            "trace SO-1\n"
            "unmapped /note\n");
  const Ran json = map(R"({"no":"SO-1","state":"draft","x/y":1})", {"--json", "--adapter", "erp"});
  EXPECT_EQ(json.out,
            R"({"mapping":"erp-order","version":3,"records":[{"operation":"put",)"
            R"("collection":"orders","key":"erp/SO-1","value":{"order":"SO-1","status":"draft"}}],)"
            R"("effects":[],"unmapped":["/x~1y"],"trace":"SO-1"})"
            "\n");
  EXPECT_EQ(map("{}").out, "nothing: the mapping does not want this document\n");
  EXPECT_EQ(map("\ufeff{}").out, map("{}").out) << "as an editor saves it";
}

TEST_F(MapTest, TheExitCodeTellsTheKindOfFailure) {
  EXPECT_EQ(map(R"({"no":"1","state":"draft","note":"x"})", {"--strict"}).code, 1);
  EXPECT_EQ(map(R"({"no":"1","state":"draft"})", {"--strict"}).code, 0);
  const Ran violation = map(R"({"no":"1","state":"done"})");
  EXPECT_EQ(violation.code, 7);
  EXPECT_THAT(violation.out, HasSubstr("  violation: at '/status': is none of "));
  EXPECT_THAT(violation.out, HasSubstr("The value is 'done'"));
  const Ran refused = map(R"({"state":"done"})");
  EXPECT_EQ(refused.code, 7);
  EXPECT_THAT(refused.out, StartsWith("refused: at '': records[0].key: "));
  EXPECT_EQ(map("{").code, 2);
  const std::string link = path("link.json");  // A symlink to itself exists, but cannot be opened.
  std::filesystem::create_symlink(link, link);
  EXPECT_THAT(run_tool({"map", "test", link, "-"}).err, HasSubstr("Too many levels"));
  EXPECT_THAT(map("no;day\n").err,
              HasSubstr("in the external system's own format, add --definition"));
  const std::string bad = write_file("bad.json", R"({"mapping":"m","version":1,"rules":[]})");
  const Ran wrong = run_tool({"map", "test", bad, "-"}, {}, "{}");
  EXPECT_EQ(wrong.code, 2);
  EXPECT_THAT(wrong.err, HasSubstr("bad.json: the mapping: there is no member 'rules'"));
  EXPECT_EQ(run_tool({"map", "test", path("none.json"), "-"}, {}, "{}").code, 3);
}

// These are the introductory examples of docs/integration/mapping.md.
TEST_F(MapTest, TheExamplesMapWholly) {
  for (const char* name : {"erp-order", "wms-shipment"}) {
    const std::string at = std::string{"config/examples/mappings/"} + name;
    const Ran made = run_tool(
        {"map", "test", at + ".json", at + ".document.json", "--strict", "--adapter", "erp"});
    EXPECT_EQ(made.code, 0) << name << ": " << made.out << made.err;
  }
}

// Tests files in the formats that external systems send. The example adapters read them.
class MapFileTest : public ToolTest {
 protected:
  Ran map(const std::string& adapter, const std::string& mapping, const std::string& name,
          const std::string& content, const std::vector<std::string>& more = {}) {
    const std::string at = "config/examples/adapters/" + adapter.substr(0, adapter.find('/')) + "/";
    std::vector<std::string> arguments{"map",          "test",
                                       at + mapping,   write_file(name, content),
                                       "--definition", "config/examples/adapters/" + adapter};
    arguments.insert(arguments.end(), more.begin(), more.end());
    return run_tool(arguments);
  }
};

TEST_F(MapFileTest, ShowsTheDocumentsAndWhatBecomesOfThem) {
  const std::string rows =
      "order_no;date;customer;sku;qty;unit;price\n"
      "4711;28.11.2026;K-17;VALVE-1;1.200,5;kg;12,30\n";
  // The adapter's definition specifies the spreadsheet's delimiter and encoding. The second file
  // name matches none of its patterns, but must be read anyway.
  for (const char* name : {"orders_1.csv", "download (3).csv"}) {
    const Ran made = map("file/shop.toml", "shop_order.json", name, rows);
    EXPECT_EQ(made.code, 0) << made.err << made.out;
    EXPECT_THAT(made.out, StartsWith("message " + std::string{name} +
                                     "#1, type order\n"
                                     "document {\"rows\":[{\"order_no\":\"4711\","));
    EXPECT_THAT(made.out, HasSubstr("\nput orders/shop/4711\n"));
    EXPECT_THAT(made.out, HasSubstr(R"("quantity":"1200.5")"));
  }
  const Ran json = map("file/shop.toml", "shop_order.json", "orders_1.csv", rows, {"--json"});
  EXPECT_THAT(json.out, StartsWith(R"({"messages":[{"message":"orders_1.csv#1","type":"order",)"
                                   R"("documents":[{"document":{"rows":[)"));
}

TEST_F(MapFileTest, OfEdiShowsWhoseEachMessageIs) {
  const Ran made =
      map("edi/partner.toml", "partner_order.json", "a.edi",
          "ISA*00*          *00*          *ZZ*PARTNER        *12*WAREHOUSE      *261128*"
          "1015*U*00401*000000905*0*P*>~GS*PO*PARTNER*WAREHOUSE*20261128*1015*77*X*004010~"
          "ST*850*0001~BEG*00*SA*PO-1001**20261128~N1*ST*Shop 7*92*0007~"
          "PO1*1*10*EA*9.90**VP*ITEM-1~CTT*1~SE*6*0001~GE*1*77~IEA*1*000000905~");
  EXPECT_THAT(made.out, HasSubstr("type 850\ndocument {\"envelope\":{"));
  EXPECT_THAT(made.out, HasSubstr(" orders/partner/PO-1001"));
}

TEST_F(MapFileTest, OfAStockListShowsWhatIsCompared) {
  const Ran made =
      map("file/shop.toml", "shop_level.json", "stock.csv", "sku,qty,unit\nVALVE-1,\"12,5\",kg\n");
  EXPECT_THAT(made.out, StartsWith("message VALVE-1, type stock\ndocument {\"sku\":\"VALVE-1\""));
}

TEST_F(MapFileTest, AWrongFileTellsItsCause) {
  const Ran cut = map("edi/partner.toml", "partner_order.json", "a.edi", "ISA*00*");
  EXPECT_EQ(cut.code, 7);
  EXPECT_THAT(cut.out, HasSubstr("\nunreadable: "));
  const Ran empty = map("file/shop.toml", "shop_order.json", "orders_1.csv",
                        "order_no;date;customer;sku;qty;unit;price\n");
  EXPECT_EQ(empty.code, 2);
  EXPECT_THAT(empty.err, HasSubstr("orders_1.csv: the adapter found no message in the file"));
  const std::string file = write_file("rules.json", rules);
  const Ran none = run_tool({"map", "test", file, file, "--definition", path("none.toml")});
  EXPECT_EQ(none.code, 3);
}

}  // namespace
}  // namespace mainstay::tool
