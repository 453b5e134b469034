// Tests column tables as users write them, in the TOML text of a definition.
#include "runtime/integration/mapping/column_table.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "runtime/base/config/toml.hpp"
#include "runtime/integration/canonical/collections.hpp"
#include "runtime/integration/hub/definition.hpp"
#include "runtime/integration/mapping/definition_tables.hpp"
#include "runtime/integration/mapping/reads.hpp"

namespace mainstay::integration {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

class ColumnTableTest : public testing::Test {
 protected:
  static Result<AdapterDefinition> defined(const std::string& tables) {
    const std::string top =
        "kind = 'file'\ntime_zone = 'Asia/Shanghai'\nunits = {'个' = 'C62', '千克' = 'KGM'}\n";
    const auto read = [](const std::string&) -> Result<std::string> {
      return std::string{R"({"schema":{"type":"object","required":["size"],"properties":{
          "size":{"type":["integer","null"]},"due":{"type":"string","format":"date"}}}})"};
    };
    TRY_ASSIGN(const json::Value text, config::read_table("erp.toml", top + tables));
    return parse_definition("erp", text, read, {});
  }
  static std::string events(const std::string& collection, const std::string& settings) {
    return "[source.types.t]\nmessages = 'events'\ncollection = '" + collection + "'\n" + settings;
  }
  static std::string problem(const std::string& tables) {
    const auto definition = defined(tables);
    return definition ? "accepted" : definition.error().message;
  }

  // Applies the definition's only table, and checks that its printed mapping does the same.
  static Result<Mapped> mapped(const std::string& tables, const std::string& message) {
    TRY_ASSIGN(const AdapterDefinition definition, defined(tables));
    TRY(definition.missing.check());
    const auto mapping = definition.source            ? definition.source->types.at("t")
                         : definition.exports.empty() ? definition.reconciles.at(0).mapping
                                                      : definition.exports.at(0).mapping;
    const std::string printed = json::to_text(definition.tables.at(0).compiled.text);
    TRY_ASSIGN(const auto reread, parse_mapping(json::parse(printed).value(), definition.units));
    const json::Value document = json::parse(message).value();
    const MapContext context{"erp", "1", "", "", "2"};
    auto result = mapping->apply(document, context);
    EXPECT_EQ(summary(result), summary(records_from(*reread, document, context)));
    return result;
  }
  static std::string summary(const Result<Mapped>& result) {
    if (!result) return result.error().message;
    std::string text;
    for (const MappedRecord& one : result->records)
      text += one.key + " " + json::canonical_text(one.value);
    for (const MappedEffect& one : result->effects)
      text += one.key + " " + json::to_text(one.document);
    return text;
  }
  static std::string outcome(const std::string& tables, const std::string& message) {
    return summary(mapped(tables, message));
  }
  static void expect_record(const std::string& tables, const std::string& message,
                            const std::string& key, const std::string& value) {
    const auto result = mapped(tables, message);
    ASSERT_EQ(summary(result), key + " " + json::canonical_text(json::parse(value).value()));
    EXPECT_EQ(canonical_violation(result->records.at(0)).value_or(""), "");
  }

  const std::string order_columns_ = R"(
      [source.types.t.columns]
      '订单号' = 'order'
      '状态' = {field = 'status', values = {'已审核' = 'confirmed', 9 = 'cancelled'}, default = 'draft'}
      '物料' = 'lines.item'
      '数量' = 'lines.quantity'
      '单位' = 'lines.unit')";
};

TEST_F(ColumnTableTest, TheSchemaGivesTheTypesAndTheKey) {
  const std::string items = events("items", R"(constants = {status = 'active', weight.unit = 'KGM'}
      [source.types.t.columns]
      '编码' = 'item'
      '单位' = 'unit'
      '天数' = 'shelf_life_days'
      '批次' = 'lot_controlled'
      '重量' = 'weight.quantity')");
  expect_record(items, R"({"编码":"007/A","单位":"个","天数":"30","批次":"1","重量":"0,5"})",
                "erp/007%2FA",
                R"({"item":"007/A","unit":"C62","shelf_life_days":30,"status":"active",
                    "lot_controlled":true,"weight":{"quantity":"0.5","unit":"KGM"}})");
  expect_record(items, R"({"编码":17,"单位":"个","天数":null,"批次":"","重量":""})", "erp/17",
                R"({"item":"17","unit":"C62","status":"active"})");
  EXPECT_THAT(outcome(items, R"({"编码":"A","单位":"台","天数":"","批次":"","重量":""})"),
              HasSubstr("'台' is not in the mapping's lookup table units"));
  EXPECT_THAT(outcome(items, R"({"编码":"","单位":"个"})"),
              HasSubstr("a required value is missing"));
  EXPECT_THAT(outcome(items, R"({"编码":"A","单位":"个","批次":"","重量":""})"),
              testing::AllOf(HasSubstr("at '/天数'"), HasSubstr("no such column")));
}

TEST_F(ColumnTableTest, RowsBecomeTheLinesOfADocument) {
  const std::string orders = events("orders", order_columns_);
  const std::string first = R"({"订单号":"A","状态":"已审核","物料":"X","数量":"2","单位":"个"})";
  const std::string value = R"({"order":"A","status":"confirmed","lines":[
      {"line":"1","item":"X","quantity":"2","unit":"C62"},
      {"line":"2","item":"Y","quantity":"1.5","unit":"KGM"}]})";
  const auto with_second = [&first](const std::string& header) {
    return R"({"rows":[)" + first + ",{" + header + R"(,"物料":"Y","数量":1.5,"单位":"千克"}]})";
  };
  expect_record(orders, with_second(R"("订单号":"","状态":"")"), "erp/A", value);
  EXPECT_THAT(outcome(orders, with_second(R"("订单号":"B","状态":"已审核")")),
              HasSubstr(R"(disagree in this column: "A" and "B")"));
  // One row alone would replace all lines of the order.
  EXPECT_THAT(outcome(orders, first), HasSubstr("Set 'group_by'"));

  const std::string nested = events("orders", "rows = 'details'" + order_columns_);
  expect_record(nested, R"({"订单号":"A","状态":9,"details":[{"物料":"","数量":null,"单位":""}]})",
                "erp/A", R"({"order":"A","status":"cancelled","lines":[]})");
  expect_record(nested, R"({"订单号":"A","状态":"","details":[]})", "erp/A",
                R"({"order":"A","status":"draft","lines":[]})");
  EXPECT_THAT(outcome(nested, R"({"订单号":"A","状态":"新","details":[]})"),
              HasSubstr("'新' is not in the mapping's lookup table"));
}

TEST_F(ColumnTableTest, ARowCanChangeOneLine) {
  const auto result = mapped(R"([source.types.t]
      collection = 'orders'
      messages = 'changes'
      newer = 'sequence'
      sequence = 'at'
      system = 'shop'
      columns = {no = 'order', pos = 'lines.0.line', qty = 'lines.0.quantity'})",
                             R"({"no":"A","pos":20,"qty":"3","at":"2026/1/9 8:00"})");
  ASSERT_EQ(summary(result), R"(shop/A {"lines":[{"line":"20","quantity":"3"}],"order":"A"})");
  EXPECT_EQ(result->records[0].operation, MappedRecord::Operation::merge);
  EXPECT_EQ(result->records[0].lists.size(), 1U);
  EXPECT_EQ(result->records[0].sequence, "2026-01-09T00:00:00Z");
}

TEST_F(ColumnTableTest, ALedgerGetsEntriesAndAReconciliationGetsBalances) {
  const std::string columns = R"(
      constants = {'data.reason' = 'transfer', 'from.location' = 'DOCK', unit = 'C62'}
      columns = {sku = 'item', lot = 'lot', qty = 'quantity', bin = 'to.location', at = 'data.time'})";
  const std::string row =
      R"({"id":7,"sku":"X","lot":"","qty":"5.0000000000","bin":"R1","at":"2026-01-09 08:00"})";
  const std::string entry = R"({"item":"X","lot":"-","unit":"C62","quantity":"5.000000",
      "from":{"location":"DOCK"},"to":{"location":"R1"},
      "data":{"reason":"transfer","time":"2026-01-09T00:00:00Z"}})";
  expect_record(events("stock_moves", "key = ['id']" + columns), row, "erp/7", entry);
  const std::string many = events("stock_moves", "key = ['id']\nrows = 'moves'" + columns);
  expect_record(many, R"({"moves":[)" + row + "]}", "erp/7", entry);
  EXPECT_THAT(outcome(many, row), HasSubstr("at '/moves'"));
  EXPECT_EQ(
      outcome(R"([[reconcile]]
      name = 'stock'
      collection = 'stock_moves'
      balances = true
      columns = {sku = 'item', lot = 'lot', qty = 'quantity', at = 'time'})",
              row),
      R"(erp/X/- {"item":"X","lot":"-","quantity":"5.000000","time":"2026-01-09T00:00:00Z"})");
}

TEST_F(ColumnTableTest, AnOwnCollectionHasTheTypesOfItsDeclaration) {
  const std::string columns = "key = ['no']\ncolumns = {size = 'size', due = 'due'}";
  const std::string row = R"({"no":"T1","size":"8","due":"2026/1/9"})";
  EXPECT_EQ(outcome(events("tools", "declaration = 'tools.json'\n" + columns), row),
            R"(erp/T1 {"due":"2026-01-09","size":8})");
  EXPECT_EQ(outcome(events("tools", columns), row), R"(erp/T1 {"due":"2026/1/9","size":"8"})");
}

TEST_F(ColumnTableTest, AnExportWritesEachColumnInTheDeclaredOrder) {
  const std::string orders = R"([[export]]
      collection = 'orders'
      where = {}
      date_format = '%d.%m.%Y'
      constants = {flag = 0}
      [export.columns]
      op = {field = 'action', values = {N = 'new', C = 'change', A = 'change', X = 'withdraw'}}
      no = 'order'
      rev = 'revision'
      day = 'requested'
      site = {default = 'W1'}
      qty = 'order_lines.quantity'
      '单位' = 'order_lines.unit')";
  EXPECT_EQ(
      outcome(orders, R"({"_record":{"key":"s/A"},"action":"change","order":"A",
      "requested":"2026-01-09","order_lines":[{"quantity":"2.50","unit":"EA"},{"quantity":"1"}]})"),
      R"(orders/s/A {"rows":[)"
      R"({"op":"C","no":"A","rev":2,"day":"09.01.2026","site":"W1","qty":2.50,"单位":"个","flag":0},)"
      R"({"op":"C","no":"A","rev":2,"day":"09.01.2026","site":"W1","qty":1,"单位":null,"flag":0}]})");
  EXPECT_EQ(
      outcome(orders, R"({"_record":{"key":"s/A"},"action":"withdraw","order":"A"})"),
      R"(orders/s/A {"rows":[)"
      R"({"op":"X","no":"A","rev":2,"day":null,"site":"W1","qty":null,"单位":null,"flag":0}]})");
  EXPECT_EQ(
      outcome(
          "[[export]]\ncollection = 'stock_moves'\ncolumns = {lot = 'to.lot', at = 'data.time'}",
          R"({"_record":{"key":"1"},"lot":"-","data":{"time":"2026-01-08T23:05:00Z"}})"),
      R"(stock_moves/1 {"rows":[{"lot":null,"at":"2026-01-09 07:05:00"}]})");
}

TEST_F(ColumnTableTest, ABookingIsRevisedOnlyIfTheReceiverCanTell) {
  const auto sent = [](const std::string& more) {
    const std::string tables =
        "[[export]]\ncollection = 'shipments'\nwhere = {}\n"
        "columns = {no = 'order', sku = 'lines.item'" +
        more;
    return mapped(tables, R"({"_record":{"key":"S"},"action":"new","order":"A",
        "lines":[{"item":"X"},{"item":"Y","order":"B"}]})")
        .value()
        .effects.at(0);
  };
  EXPECT_EQ(json::to_text(sent("}").document),
            R"({"rows":[{"no":"A","sku":"X"},{"no":"B","sku":"Y"}]})");
  EXPECT_FALSE(sent("}").revisions);
  EXPECT_TRUE(sent(", op = 'action'}").revisions);
  EXPECT_TRUE(sent("}\nchanged_bookings = 'send'").revisions);
}

TEST_F(ColumnTableTest, MissingFieldsAreListedAndKeepTheAdapterFromRunning) {
  const auto missing = [](const std::string& collection, const std::string& columns) {
    const AdapterDefinition definition = defined(events(collection, columns)).value();
    EXPECT_FALSE(definition.missing.check());
    return definition.tables.at(0).compiled.missing;
  };
  EXPECT_THAT(missing("items", "columns = {}"), ElementsAre("item", "unit"));
  EXPECT_THAT(missing("orders", "columns = {no = 'order', sku = 'lines.item'}"),
              ElementsAre("lines.quantity", "lines.unit", "status"));
  EXPECT_THAT(missing("stock_moves", "columns = {sku = 'item', bin = 'to.location'}"),
              ElementsAre("key", "quantity", "from.location", "unit"));
  const ColumnTable table{.columns = {TableColumn{"Item", {"item"}}}, .key = {"id"}};
  const std::vector<std::string> header{"ITEM", "Item No", "id", "unit"};
  EXPECT_THAT(unused_columns(table, header), ElementsAre("Item No", "unit"));
}

TEST_F(ColumnTableTest, MistakesAreNamedWithTheirColumn) {
  const std::pair<const char*, const char*> cases[] = {
      {"columns = {a = 'lines.qty'}", "column 'a': there is no field 'lines.qty'"},
      {"columns = {a = 'order', b = 'order'}", "'order' is filled twice"},
      {"columns = {a = {field = 'status', values = {1 = 'open'}}}", R"("open" is none of)"},
      {"columns = {a = {field = 'order', optinal = true}}", "optinal: unknown field"},
      {"columns = ['a']", "columns: expected a field for each column"},
      {"columns = {}\ndecimal = ','", "decimal: expected"},
      {"columns = {}\nmapping = 'm.json'", "in place of 'mapping'"}};
  for (const auto& [settings, message] : cases)
    EXPECT_THAT(problem(events("orders", settings)), HasSubstr(message));
  const std::string exported = "[[export]]\ncollection = 'items'\ncolumns = {a = 'item'}\n";
  EXPECT_THAT(problem(exported + exported), HasSubstr("type: must differ"));
  EXPECT_THAT(problem("[[export]]\ncollection = 'locations'\n" + exported + "type = 'locations'"),
              HasSubstr("type: must differ"));
  EXPECT_THAT(problem(exported + "type = 'items/erp'"), HasSubstr("must not contain '/'"));
  EXPECT_THAT(problem("[[export]]\ncollection = 'items'\ncolumns = {a = 'name'}"),
              HasSubstr("there is no field 'name'"));
}

TEST_F(ColumnTableTest, AChangedTableIsANewVersionOfItsMapping) {
  const auto label = [](const std::string& columns) {
    const auto definition = defined("[[export]]\ncollection = 'items'\ncolumns = " + columns);
    return definition.value().exports.at(0).mapping->label() + definition->hash;
  };
  EXPECT_EQ(label("{a = 'item', b = 'unit'}"), label("{ a = 'item',  b = 'unit' }"));
  EXPECT_NE(label("{a = 'item', b = 'unit'}"), label("{b = 'unit', a = 'item'}"));
}

}  // namespace
}  // namespace mainstay::integration
