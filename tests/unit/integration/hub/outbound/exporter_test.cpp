#include <gmock/gmock.h>

#include "tests/unit/integration/hub/lane_lab.hpp"

namespace mainstay::integration {
namespace {

using testing::UnorderedElementsAre;

ExportDefinition export_as(const std::string& collection, const std::string& name) {
  return {collection, lab_mapping(R"({"mapping":")" + name +
                                  R"(","version":1,"effects":[{"type":"t","key":{"$format":")" +
                                  name + R"(/{/id}"},"document":{}}]})")};
}

TEST_F(LaneTest, AnAddedExportSendsTheExistingRecordsOnce) {
  cluster.declare("parts");
  cluster.put("parts", "P", R"({"id":"P"})");
  order("A");
  run();
  definition.exports.insert(definition.exports.begin(), export_as("orders", "report"));
  definition.exports.push_back(export_as("parts", "part"));
  Exporter interrupted{definition, tenure, cluster};
  ASSERT_TRUE(interrupted.step());
  run();
  definition.exports.back() = export_as("parts", "replacement");
  run();
  EXPECT_THAT(counterpart.effects, UnorderedElementsAre("ship/A/1", "report/A", "part/P"));
}

TEST_F(LaneTest, AnExportLeavesOutWhatWasWrittenBeforeItsStart) {
  order("old");
  cluster.advance(Millis{1});
  definition.exports[0].since = cluster.wall();
  order("new");
  run();
  EXPECT_THAT(counterpart.effects, UnorderedElementsAre("ship/new/1"));
}

TEST_F(LaneTest, ADeletionIsADeadLetterOnlyIfTheMappingTriesToDescribeIt) {
  definition.exports.push_back({"orders", lab_mapping(R"({"mapping":"gone","version":1,
      "when":{"value":"/_record/removed","equals":true},
      "effects":[{"type":"t","key":{"$format":"gone/{/id}"},"document":{}}]})")});
  order("A");
  cluster.run(record::single(record::remove_action("orders", "A")));
  run();
  EXPECT_EQ(cluster.count(hub::letters), 1u);
  EXPECT_TRUE(find_letter(cluster.state, letter_key("erp", "export", "orders/A@2/gone")));
}

TEST_F(LaneTest, ADeletionIsADeadLetterIfItsKeyFailsBeforeTheDocumentDescribesIt) {
  definition.exports[0].mapping = lab_mapping(R"({"mapping":"m","version":1,"effects":[
      {"type":"t","key":{"$format":"order/{/id}"},"document":{"deleted":"/_record/removed"}}]})");
  order("A");
  cluster.run(record::single(record::remove_action("orders", "A")));
  run();
  EXPECT_EQ(cluster.count(hub::letters), 1u);
}

}  // namespace
}  // namespace mainstay::integration
