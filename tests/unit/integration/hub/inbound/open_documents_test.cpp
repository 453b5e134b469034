#include "runtime/integration/hub/inbound/open_documents.hpp"

#include <fmt/format.h>

#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/hub/inbound/source.hpp"
#include "runtime/integration/hub/remap/remap_run.hpp"
#include "tests/unit/integration/hub/built_in_kinds.hpp"
#include "tests/unit/integration/hub/hub_lab.hpp"

namespace mainstay::integration {
namespace {

// A table of orders whose poll returns each row only once, as if no header ever changed.
class UnstampedTable final : public ExtendedAdapter {
 public:
  void set(const std::string& id, const char* lines, const char* status = "confirmed",
           const char* more = "") {
    const std::string body =
        fmt::format(R"({{"id":"{}","status":"{}","lines":{}{}}})", id, status, lines, more);
    const RawMessage row{"order/" + id, state_version(body), "order", "", "application/json", body};
    if (rows_.insert_or_assign(row.id, row).second) fresh_.push_back(row);
  }

  AdapterTraits traits() const override { return {.has_source = true}; }
  Result<Page> fetch(const std::string&, std::size_t) override {
    return Page{std::exchange(fresh_, {}), "end"};
  }
  Result<Page> backfill(const Range&, const std::string&, std::size_t) override {
    Page page;
    for (const auto& [id, row] : rows_) page.messages.push_back(row);
    return page;
  }
  Result<std::vector<json::Value>> decode(const RawMessage& message) override {
    return std::vector{json::parse(message.body).value()};
  }
  Result<std::vector<RawMessage>> read_items(const std::string&,
                                             const std::set<std::string>& ids) override {
    std::vector<RawMessage> found;
    found.reserve(ids.size());
    for (const std::string& id : ids) found.push_back(rows_.at(id));
    pages.push_back(ids.size());
    after_read();
    return found;
  }

  std::vector<std::size_t> pages;  // The number of rows in each call of read_items().
  std::function<void()> after_read = [] {};

 private:
  std::map<std::string, RawMessage> rows_;
  std::vector<RawMessage> fresh_;
};

struct OpenDocumentsTest : HubLabTest {
  OpenDocumentsTest() {
    cluster.declare("orders");
    use_kind(definition, "odbc", R"({"poll":[{"type":"order","lines":[{}]}]})");
    map_note("/id");
  }
  void map_note(const char* column) {
    map_states(
        definition, "order",
        fmt::format(
            R"({{"mapping": "order", "version": 1, "records": [{{"collection": "orders", "key": "/id",
            "value": {{"status": "/status", "lines": "/lines", "note": "{}"}}}}]}})",
            column));
  }
  void run_for(int seconds) {
    for (; seconds > 0; --seconds) {
      while (source.step().value() == Step::worked) continue;
      cluster.advance(Millis{1'000});
    }
  }
  std::string lines_of(const char* id) {
    return json::to_text(*cluster.value("orders", id).value().find("lines"));
  }

  UnstampedTable table;
  Source source{definition, epoch, table, cluster, random};
};

TEST_F(OpenDocumentsTest, ChangedAndDeletedLinesOfOpenOrdersArrive) {
  for (const char* id : {"A", "B"}) table.set(id, R"([{"q":1},{"q":2}])");
  table.set("C", R"([{"q":1}])", "closed");
  run_for(5);
  table.set("A", R"([{"q":1},{"q":4}])");
  table.set("B", R"([{"q":1}])");
  table.set("C", "[]", "closed");
  run_for(60);
  EXPECT_EQ(lines_of("A"), R"([{"q":1},{"q":4}])");
  EXPECT_EQ(lines_of("B"), R"([{"q":1}])");
  EXPECT_EQ(lines_of("C"), R"([{"q":1}])");
}

TEST_F(OpenDocumentsTest, LinesThatAreBeingReplacedAreNotTakenAsDeleted) {
  table.set("A", R"([{"q":1}])");
  run_for(5);
  table.set("A", "[]");
  table.after_read = [this] { table.set("A", R"([{"q":1}])"); };
  run_for(60);
  EXPECT_EQ(table.pages.size(), 2U);
  EXPECT_EQ(cluster.state.find_record("orders", "A")->version, 1U);
}

TEST_F(OpenDocumentsTest, ANewColumnCostsNoEdit) {
  table.set("A", R"([{"q":1}])");
  run_for(5);
  cluster.run(record::single(patch_action("orders", "A", json::parse(R"({"note":"x"})").value())));
  table.set("A", R"([{"q":1}])", "confirmed", R"(,"dummy":1)");
  run_for(60);
  EXPECT_EQ(table.pages.size(), 1U);
  EXPECT_EQ(cluster.text("orders", "A", "/note"), "x");
}

TEST_F(OpenDocumentsTest, AnEditedLineStaysUntilTheSourceChangesTheLines) {
  table.set("A", R"([{"q":1}])");
  run_for(5);
  const json::Value edit = json::parse(R"({"lines":[{"q":2}]})").value();
  cluster.run(record::single(patch_action("orders", "A", edit)));
  table.set("A", R"([{"q":1}])", "confirmed", R"(,"dummy":1)");
  run_for(60);
  EXPECT_EQ(lines_of("A"), R"([{"q":2}])");
  table.set("A", R"([{"q":3}])", "confirmed", R"(,"dummy":1)");
  run_for(60);
  EXPECT_EQ(lines_of("A"), R"([{"q":3}])");
}

TEST_F(OpenDocumentsTest, AtMostOnePageIsReadPerSecond) {
  for (int i = 0; i < 600; ++i) table.set(std::to_string(i), "[]");
  run_for(61);
  EXPECT_EQ(table.pages, (std::vector<std::size_t>{500}));
  run_for(30);
  EXPECT_EQ(table.pages, (std::vector<std::size_t>{500, 100}));
}

TEST_F(OpenDocumentsTest, ARemapUsesAColumnThatThePollDidNotSelectBefore) {
  table.set("A", "[]", "closed");
  run_for(5);
  table.set("A", "[]", "closed", R"(,"memo":"fragile")");
  map_note("/memo");
  const CommandRow remap{"erp", "r", remap_command, json::Value::object(), "ann", "", "asked",
                         {},    ""};
  cluster.put(hub::commands, "erp/r", json::to_text(to_value(remap)));
  run_for(10);
  EXPECT_EQ(cluster.text("orders", "A", "/note"), "fragile");
}

}  // namespace
}  // namespace mainstay::integration
