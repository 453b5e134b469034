#include <gmock/gmock.h>

#include "runtime/integration/hub/letters/letter_changes.hpp"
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
  Exporter interrupted{definition, epoch, cluster};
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
  definition.exports[0] = export_as("orders", "once");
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

class ExpiredDeletionTest : public LaneTest, public testing::WithParamInterface<const char*> {};

TEST_P(ExpiredDeletionTest, IsADeadLetterWhoseReplaySendsIt) {
  definition.exports[0].mapping =
      lab_mapping(std::string{R"({"mapping":"m","version":1,"effects":[{"type":"t",)"} +
                  GetParam() + R"(,"document":{"deleted":"/_record/removed"}}]})");
  order("A");
  order("B");
  cluster.run(record::single(record::remove_action("orders", "A")));
  run();
  cluster.window_ms = 1'000;
  cluster.run(record::single(record::remove_action("orders", "B")));
  cluster.advance(Millis{10'000});
  cluster.declare("other");
  for (int i = 0; i < 5; ++i) cluster.put("other", "key", std::to_string(i));
  ASSERT_FALSE(cluster.state.find_record("orders", "B"));
  cluster.window_ms = 3'600'000;
  run();
  const auto of_a = testing::StartsWith("A/"), of_b = testing::StartsWith("B/");
  EXPECT_THAT(counterpart.effects, UnorderedElementsAre(of_a, of_a, of_b));
  ASSERT_EQ(cluster.count(hub::letters), 1u);
  cluster.run(replay_letter(cluster.state, {"erp", "export/orders%2FB@deleted"}).value());
  run();
  EXPECT_THAT(counterpart.effects, UnorderedElementsAre(of_a, of_a, of_b, of_b));
  EXPECT_THAT(counterpart.effects.back(), testing::AnyOf("B/2", "B/true"));
}

INSTANTIATE_TEST_SUITE_P(
    Keys, ExpiredDeletionTest,
    testing::Values(R"("key":"/_record/key","revisions":true)",
                    R"("key":{"$format":"{/_record/key}/{/_record/removed}"})"));

}  // namespace
}  // namespace mainstay::integration
