#include "runtime/integration/mapping/list_merge.hpp"

#include <gtest/gtest.h>

#include "tests/unit/integration/hub/source_lab.hpp"
#include "tests/unit/integration/mapping/mapping_lab.hpp"

namespace mainstay::integration {
namespace {

std::string merged(std::string_view stored, std::string_view change) {
  MappedRecord record;
  record.operation = MappedRecord::Operation::merge;
  record.value = json::parse(change).value();
  record.lists = {{"lines", "line"}};
  json::Value value = json::parse(stored).value();
  merge_lists(value, record);
  json::merge(value, record.value);
  return json::to_text(value);
}

TEST(ListMerge, LinesThatNobodyNamesStay) {
  EXPECT_EQ(merged(R"({"lines":[{"line":"1","quantity":"5","unit":"EA"},{"line":"2"}]})",
                   R"({"lines":[{"line":"1","quantity":"6"},{"line":"3"}]})"),
            R"({"lines":[{"line":"1","quantity":"6","unit":"EA"},{"line":"2"},{"line":"3"}]})");
}

TEST(ListMerge, AListThatIsNotThereIsMade) {
  EXPECT_EQ(merged("{}", R"({"lines":[{"line":"1"}]})"), R"({"lines":[{"line":"1"}]})");
  EXPECT_EQ(merged(R"({"lines":[{"line":"1"}]})", R"({"status":"x"})"),
            R"({"lines":[{"line":"1"}],"status":"x"})");
}

TEST(ListMerge, MappingsNameTheListsOfAMerge) {
  const auto record = [](const std::string& more) {
    return mapping_lab::refusal(R"({"mapping":"m","version":1,"records":[{"collection":"c",
      "key":{"$const":"k"},"value":{"lines":"/l"},)" +
                                more + "}]}");
  };
  EXPECT_EQ(record(R"("operation":"merge","lists":{"lines":"line"})"), "accepted");
  EXPECT_NE(record(R"("lists":{"lines":"line"})"), "accepted");
  EXPECT_NE(record(R"("operation":"merge","lists":{"lines":1})"), "accepted");
}

struct ChangeTest : SourceTest {
  // A "change" message merges one line into an order. A "replacement" message holds a whole order.
  ChangeTest() {
    const auto mapping = [](const std::string& more) {
      return mapping_lab::mapping(
          R"({"mapping":"m","version":1,"records":[{"collection":"orders","operation":"merge",
          "key":"/id","value":{"lines":"/lines"},)" +
          more + "}]}");
    };
    definition.source->types["change"] = mapping(R"("lists":{"lines":"line"})");
    definition.source->types["replacement"] =
        mapping(R"("initial":{"status":{"$const":"confirmed"}})");
    definition.source->contracts["change"] = {
        Contract::Messages::changes, Contract::Newer::arrival, {}};
    definition.source->contracts["replacement"] = {
        Contract::Messages::states, Contract::Newer::arrival, {}};
  }
  void deliver_message(const std::string& type, const std::string& version,
                       const std::string& lines) {
    give({"A", version, type, "A", "application/json", R"({"id":"A","lines":)" + lines + "}"});
    run();
  }
};

TEST_F(ChangeTest, OfARecordThatIsNotThereParksAndSaysSo) {
  deliver_message("change", "1", R"([{"line":"1"}])");
  EXPECT_EQ(cluster.count("orders"), 0u);
  EXPECT_EQ(cluster.text(hub::letters, "erp/in/A@1", "/reason"),
            "the message changes the record 'A' in 'orders', which does not exist. Replay the "
            "message after the record has been created");
}

TEST_F(ChangeTest, OnlyANewRecordGetsItsBeginning) {
  deliver_message("replacement", "1", R"([{"line":"1"}])");
  EXPECT_EQ(cluster.text("orders", "A", "/status"), "confirmed");
  cluster.put("orders", "A", R"({"status":"released","lines":[{"line":"1"}]})");
  deliver_message("replacement", "2", R"([{"line":"2"}])");
  deliver_message("change", "3", R"([{"line":"3"}])");
  EXPECT_EQ(cluster.text("orders", "A", "/status"), "released");
  EXPECT_EQ(cluster.text("orders", "A", "/lines/1/line"), "3");
}

}  // namespace
}  // namespace mainstay::integration
