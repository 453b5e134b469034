// Tests that a lot's status needs no export, belongs to an item, and survives a downgrade.
#include "runtime/integration/hub/lot_upkeep.hpp"

#include <map>
#include <set>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <gmock/gmock.h>

#include "runtime/base/json_members.hpp"
#include "tests/unit/integration/hub/authored_lab.hpp"

namespace mainstay::integration {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::UnorderedElementsAre;

struct LotUpkeepTest : AuthoredLab {
  LotUpkeepTest() { definition.exports.clear(); }

  void export_with_key(const char* key) {
    definition.exports = {{"lot_status", lab_mapping(fmt::format(
                                             R"({{"mapping":"out","version":1,"effects":[
        {{"type":"t","key":"{}","revisions":true,"subject":"/lot",
          "document":{{"lot":"/lot","item":"/item","status":"/status"}}}}]}})",
                                             key))}};
    settle();
  }
  void settle() {
    for (int round = 0; round < 3; ++round) {
      for (int steps = 0; upkeep.step(cluster, version).value(); ++steps) ASSERT_LT(steps, 100);
      if (!definition.exports.empty()) export_all();
    }
  }
  // Stores the only result of an item of the lot L. An empty `item` names none.
  void store_result(const std::string& item, const char* verdict) {
    json::Value result =
        parsed(fmt::format(R"({{"result":"Q{}","lot":"L","verdict":"{}"}})", item, verdict));
    record::set_if_any(result, "item", item);
    put("quality_results", "lab/Q" + item, json::to_text(result));
  }
  void inspect(const std::string& item, const char* verdict) {
    store_result(item, verdict);
    settle();
  }
  void decide(const std::string& key, const std::string& fields) {
    put("lot_status", key, R"({"lot":"L",)" + fields + "}", record::AuthorKind::person);
    settle();
  }
  // Returns the statuses of the lot and of the items A and B.
  std::string statuses() {
    const auto of = [this](const char* key) { return cluster.text("lot_status", key, "/status"); };
    return of("L") + " " + of("L/A") + " " + of("L/B");
  }
  // Returns the operations since the last call, in their order, as "item status".
  std::vector<std::string> sent() {
    std::multimap<record::Revision, std::string> created;
    record::scan_rows(
        cluster.state, hub::effects, "", [&](std::string_view key, const json::Value& row) {
          const json::Value& document = *row.find("document");
          if (seen.emplace(key).second)
            created.emplace(effect_row(row).value().source_revision,
                            text_of(document, "item") + " " + text_of(document, "status"));
          return true;
        });
    std::vector<std::string> all;
    all.reserve(created.size());
    for (const auto& [revision, text] : created) all.push_back(text);
    return all;
  }
  std::string open_letters() {
    std::string reasons;
    scan_open(cluster.state, hub::letters, definition.name,
              [&reasons](auto, const json::Value& row, const auto&) {
                reasons += text_of(row, "reason");
                return true;
              });
    return reasons;
  }

  LotUpkeep upkeep;
  record::ClusterVersion version = item_lots_version;
  std::set<std::string> seen;
};

TEST_F(LotUpkeepTest, AFailedTestBlocksItsLotWithoutAnExport) {
  decide("L", R"("item":"A","status":"released")");
  inspect("A", "failed");
  EXPECT_EQ(statuses(), "rejected  ");
  store_result("A", "passed");
  upkeep = {};
  settle();
  EXPECT_EQ(statuses(), "released  ") << "the next leader continues";
}

TEST_F(LotUpkeepTest, TheFirstStartDerivesTheExistingLots) {
  for (int i = 0; i < 450; ++i)
    put("quality_results", fmt::format("lab/{}", i),
        fmt::format(R"({{"result":"Q","lot":"N{}","verdict":"failed"}})", i));
  settle();
  for (int i = 0; i < 450; ++i)
    ASSERT_EQ(cluster.text("lot_status", fmt::format("N{}", i), "/status"), "rejected") << i;
}

TEST_F(LotUpkeepTest, TheFirstStartDerivesWhatAStoppedExportHasMissed) {
  version = item_lots_version - 1;
  export_with_key("/_record/key");
  inspect("A", "passed");
  definition.exports.clear();
  inspect("A", "failed");
  EXPECT_EQ(statuses(), "released  ");
  version = item_lots_version;
  settle();
  EXPECT_EQ(statuses(), "rejected  ");
}

TEST_F(LotUpkeepTest, AFailedItemDoesNotBlockAnotherWithItsLotNumber) {
  export_with_key("/_record/key");
  store_result("A", "failed");
  inspect("B", "passed");
  EXPECT_EQ(statuses(), "rejected rejected released");
  EXPECT_THAT(sent(), UnorderedElementsAre("A rejected", "B released"));
  inspect("A", "passed");
  EXPECT_EQ(statuses(), "released released released");
  EXPECT_THAT(sent(), ElementsAre("A released"));
  EXPECT_EQ(open_letters(), "");
}

TEST_F(LotUpkeepTest, OnlyABlockWithoutAnItemCoversAllItems) {
  export_with_key("/_record/key");
  store_result("A", "passed");
  inspect("B", "passed");
  sent();
  decide("L", R"("item":"B","status":"hold")");
  EXPECT_EQ(statuses(), "hold released hold");
  EXPECT_THAT(sent(), testing::Each("B hold"));
  decide("L", R"("status":"hold")");
  EXPECT_EQ(statuses(), "hold hold hold");
  EXPECT_THAT(sent(), testing::Contains(" hold"));
  decide("L", R"("status":"unknown")");
  EXPECT_EQ(statuses(), "released released released");
  EXPECT_THAT(sent(), testing::Contains(" released"));
  inspect("", "failed");
  EXPECT_EQ(statuses(), "rejected rejected rejected");
  EXPECT_THAT(sent(), testing::Contains(" rejected"));
  EXPECT_EQ(open_letters(), "");
}

TEST_F(LotUpkeepTest, AReleaseOfTheWholeLotIsNotSentWhileAnItemIsBlocked) {
  export_with_key("/_record/key");
  store_result("A", "failed");
  inspect("B", "passed");
  sent();
  decide("L", R"("status":"released")");
  EXPECT_EQ(statuses(), "rejected rejected released");
  EXPECT_THAT(sent(), IsEmpty());
}

TEST_F(LotUpkeepTest, AMappingThatCannotTellItemsApartGetsOnlyTheSummary) {
  export_with_key("/lot");
  store_result("A", "failed");
  inspect("B", "passed");
  EXPECT_THAT(sent(), ElementsAre(" rejected"));
  EXPECT_THAT(open_letters(), HasSubstr("does not tell the items"));
}

TEST_F(LotUpkeepTest, AnUpgradeSendsNothingAndABlockOfAllItemsEndsAsAWhole) {
  version = item_lots_version - 1;
  export_with_key("/_record/key");
  store_result("A", "failed");
  inspect("B", "passed");
  EXPECT_THAT(sent(), ElementsAre(" rejected"));
  version = item_lots_version;
  settle();
  inspect("C", "passed");
  EXPECT_EQ(statuses(), "rejected  ");
  EXPECT_THAT(sent(), IsEmpty());
  inspect("A", "passed");
  EXPECT_THAT(sent(), testing::Contains(" released"));
}

TEST_F(LotUpkeepTest, ADowngradeReleasesNoBlockedItem) {
  export_with_key("/_record/key");
  store_result("A", "hold");
  inspect("B", "passed");
  decide("L/C", R"("item":"C","status":"rejected")");
  sent();
  version = item_lots_version - 1;
  settle();
  EXPECT_EQ(statuses(), "rejected  ");
  EXPECT_EQ(cluster.text("lot_status", "L/C", "/status"), "rejected");
  EXPECT_EQ(cluster.value("lot_status", "L")->find("extension"), nullptr);
  EXPECT_THAT(sent(), testing::Each(HasSubstr("rejected")));
  EXPECT_FALSE(cluster.value(hub::positions, "%lots/feed"));
}

}  // namespace
}  // namespace mainstay::integration
