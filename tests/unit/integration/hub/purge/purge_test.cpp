#include "runtime/integration/hub/purge/purge.hpp"

#include <gmock/gmock.h>

#include "runtime/integration/hub/purge/erase.hpp"
#include "runtime/integration/hub/purge/marks.hpp"
#include "tests/unit/integration/hub/pair_lab.hpp"
#include "tests/unit/integration/hub/reconcile_world.hpp"
#include "tests/unit/integration/hub/source_lab.hpp"

namespace mainstay::integration {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Pair;

PurgePage purge_in(LabHub& region, const AdapterDefinition& definition,
                   const PurgeSelection& selection = {.collection = "orders", .any_status = true}) {
  Definitions all;
  all.usable.push_back(std::make_shared<AdapterDefinition>(definition));
  PurgePage page =
      plan_purge(region.state, OpenWork::read(region.state, all, {"erp"}).value(), selection);
  if (page.command.actions.empty()) return page;
  if (!region.state.find_collection(hub::purged)) region.declare(hub::purged);
  EXPECT_FALSE(region.commit(page.command).value().refused);
  return page;
}

// The mapping exports each deletion as a cancellation.
struct PurgeExportTest : PairTest {
  PurgeExportTest() {
    definition.exports[0].mapping = lab_mapping(R"({"mapping": "out", "version": 1, "effects": [
      {"type": "ship", "key": "/_record/key", "revisions": true,
       "document": {"state": "/state", "cancelled": "/_record/removed"}}]})");
  }
  void send_order() {
    order(north, "A", "done");
    work(north);
  }
};

TEST_F(PurgeExportTest, ARecordStaysUntilItIsDelivered) {
  order(north, "A", "done");
  EXPECT_THAT(purge_in(north, definition).refused,
              ElementsAre(Pair("A", HasSubstr("not exported"))));
  export_in(north);
  EXPECT_THAT(purge_in(north, definition).refused,
              ElementsAre(Pair("A", HasSubstr("not delivered"))));
  counterpart.answer = [](const Effect&) { return EffectResult::failed(Verdict::refused, "no"); };
  work(north);
  EXPECT_THAT(purge_in(north, definition).refused,
              ElementsAre(Pair("A", HasSubstr("dead letter"))));
  EXPECT_EQ(north.count("orders"), 1U);
}

TEST_F(PurgeExportTest, OnlyAnUndefinedAdapterGetsTheAdviceToPauseIt) {
  order(north, "A", "done");
  export_in(north);
  order(north, "B", "done");
  const auto refused_without = [this](const std::string& undefined) {
    const auto open = OpenWork::read(north.state, {}, {"erp", "wms"}, {undefined}).value();
    return plan_purge(north.state, open, {.collection = "orders", .any_status = true}).refused;
  };
  const auto advice = testing::EndsWith("run `mainstay flow pause erp`");
  EXPECT_THAT(refused_without("erp"), ElementsAre(Pair("A", advice), Pair("B", advice)));
  EXPECT_THAT(refused_without("wms"),
              ElementsAre(Pair("A", "adapter erp has not delivered it yet"),
                          Pair("B", "adapter erp has not exported it yet")));
}

TEST_F(PurgeExportTest, OnlyALaterDeletionIsACancellation) {
  send_order();
  purge_in(north, definition);
  EXPECT_EQ(north.count("orders"), 0U);
  send_order();
  EXPECT_THAT(counterpart.effects, ElementsAre("A/1"));
  write(north, {record::remove_action("orders", "A")});
  work(north);
  EXPECT_THAT(counterpart.effects, ElementsAre("A/1", "A/2"));
}

TEST_F(PurgeExportTest, APurgeThatHasLeftTheHistoryIsNoMissedDeletion) {
  north.window_ms = 1'000;
  send_order();
  purge_in(north, definition);
  for (int i = 0; i < 100; ++i) {
    north.advance(Millis{500});
    north.begin("erp");
  }
  ASSERT_FALSE(north.state.find_record("orders", "A"));
  work(north);
  EXPECT_EQ(north.count(hub::effects), 1U);
  EXPECT_EQ(north.count(hub::letters), 0U);
}

TEST_F(PurgeExportTest, TheOtherRegionSendsNoCancellation) {
  pair();
  send_order();
  purge_in(north, definition);
  exchange();
  lose_north();
  work(south, 20);
  EXPECT_EQ(south.count("orders") + south.count(hub::letters), 0U);
  EXPECT_EQ(south.count(hub::effects), 1U);
}

TEST_F(PurgeExportTest, APurgeThatArrivesLateYieldsToALaterWrite) {
  pair();
  order(north, "B", "done");
  send_order();
  exchange();
  purge_in(north, definition);
  lose_north();
  order(south, "B", "reopened");
  return_north();
  work(south, 20);
  EXPECT_FALSE(south.value("orders", "A"));
  EXPECT_EQ(south.count(hub::effects), 3U);
  EXPECT_EQ(south.text(hub::effects, effect_key("erp", "B/2"), "/document/state"), "reopened");
}

struct PurgeTest : SourceTest {
  PurgeTest() {
    definition.exports.clear();
    cluster.declare("shipments");
    cluster.put("orders", "1", R"({"order":"1","lines":[{"status":"closed"}]})");
  }
  PurgePage purge(const PurgeSelection& selection = {"orders"}) {
    return purge_in(cluster, definition, selection);
  }
  void ship(const std::string& key, const std::string& more = R"("status":"shipped")") {
    cluster.put("shipments", key, R"({"order":"1",)" + more + "}");
  }
};

TEST_F(PurgeTest, AnOrderWaitsForItsFactsAndTheyWaitForIt) {
  cluster.advance(Millis{1'000});
  ship("S", R"("status":"packed")");
  EXPECT_EQ(purge().unfinished, 1U);
  ship("S");
  EXPECT_EQ(purge({"orders", cluster.wall()}).unfinished, 1U);
  EXPECT_THAT(purge({"shipments"}).refused, ElementsAre(Pair("S", HasSubstr("orders/1"))));
  cluster.put("orders", "twin", R"({"order":"1"})");
  EXPECT_THAT(purge().refused, ElementsAre(Pair("1", HasSubstr("same number"))));
}

TEST_F(PurgeTest, ASharedShipmentGoesWithItsLastOrder) {
  cluster.put("orders", "2", R"({"order":"2","status":"confirmed"})");
  ship("S", R"("status":"shipped","lines":[{"order":"2"}])");
  purge();
  EXPECT_EQ(cluster.count("orders"), 1U);
  EXPECT_EQ(cluster.count("shipments"), 1U);
  purge_in(cluster, definition);
  EXPECT_EQ(cluster.count("orders") + cluster.count("shipments"), 0U);
}

TEST_F(PurgeTest, ANewRunFindsTheFactsThatDidNotFit) {
  for (int i = 0; i < 300; ++i) ship(std::to_string(i));
  EXPECT_EQ(purge({.collection = "orders", .only_counts = true}).parts["shipments"].records, 300U);
  EXPECT_FALSE(purge().is_last);
  EXPECT_EQ(cluster.count("orders"), 0U);
  ship("late");
  EXPECT_TRUE(purge({.collection = "orders", .key = "another"}).parts.empty());
  cluster.put(hub::letters, "erp/x", R"({"open":"erp","subject":"99"})");
  EXPECT_FALSE(purge().is_last);
  EXPECT_THAT(purge().refused, ElementsAre(Pair("shipments/99", HasSubstr("dead letter"))));
  cluster.put(hub::letters, "erp/x", "{}");
  EXPECT_TRUE(purge().is_last);
  EXPECT_EQ(cluster.count("shipments"), 1U);
  EXPECT_EQ(cluster.count(hub::purged), 301U);
}

TEST_F(PurgeTest, NoPageSeparatesOrdersWithOneNumber) {
  for (int i = 100; i < 150; ++i) {
    const std::string number = std::to_string(i);
    const std::string value = R"({"status":"cancelled","order":")" + number + R"("})";
    for (const char* system : {"erp/", "shop/"}) cluster.put("orders", system + number, value);
    cluster.put("shipments", number, value);
  }
  EXPECT_EQ(purge({.collection = "orders", .only_counts = true}).parts["orders"].records, 101U);
  const PurgePage first = purge();
  EXPECT_FALSE(first.is_last);
  EXPECT_EQ(cluster.count("orders"), 2 * cluster.count("shipments"));
  EXPECT_TRUE(purge({.collection = "orders", .after = first.next}).is_last);
  EXPECT_EQ(cluster.count("orders") + cluster.count("shipments"), 0U);
}

TEST_F(PurgeTest, AgeAloneSelectsNoMasterData) {
  cluster.declare("items");
  cluster.put("items", "A", "{}");
  EXPECT_EQ(purge({"items"}).unfinished, 1U);
  EXPECT_EQ(purge({.collection = "items", .key = "A"}).parts.size(), 1U);
}

TEST_F(PurgeTest, OnlyAReplayBringsARecordBack) {
  give(order_message("A", "2"));
  run();
  purge_in(cluster, definition);
  give(order_message("A", "1", "older"));
  give(order_message("A", "3"));
  run();
  EXPECT_EQ(cluster.count("orders") + cluster.count(hub::letters), 0U);
  give(order_message("A", "4", "reopened"));
  run();
  EXPECT_EQ(state_of("A"), "");
  const std::string letter = letter_key("erp", "in", "A@4");
  EXPECT_THAT(cluster.text(hub::letters, letter, "/reason"), HasSubstr("was purged"));
  cluster.run(
      record::single(patch_action(hub::letters, letter, letter_patch(LetterState::replay, ""))));
  run();
  EXPECT_EQ(state_of("A"), "reopened");
}

TEST(PurgeReconcileTest, APurgedRecordIsNoDiscrepancy) {
  ReconcileWorld world;
  world.declare(hub::purged, "{}");
  world.both("purged", R"({"status":"closed"})");
  world.both("deleted", "{}");
  world.remove("orders", "deleted");
  ASSERT_TRUE(world.port.commit(plan_purge(*world.port.state, {}, {"orders"}).command));
  ASSERT_FALSE(world.row("orders", "purged"));
  world.pass(Millis{60'000});
  ASSERT_TRUE(world.run());
  EXPECT_THAT(world.found(), ElementsAre(Pair("deleted", "unexpected")));
}

TEST_F(PurgeTest, ErasingFindsTheEscapesOfXmlAndUrls) {
  for (const std::string body :
       {"D&apos;Arcy &#x674E;", "D&#39;Arcy &#26446;", "D%27Arcy%20%E6%9D%8E", "D'Arcy%2520李",
        "%2D'Arcy 李 &#; &#x; &; &#9999999; %"}) {
    cluster.put(hub::letters, "a", R"({"state":"resolved","body":")" + body + R"("})");
    EXPECT_EQ(plan_erase(cluster.state, "d'arcy 李", "").command.actions.size(), 1U) << body;
    EXPECT_TRUE(plan_erase(cluster.state, "d'arcy 王", "").matches.empty()) << body;
  }
}

TEST_F(PurgeTest, ErasingFindsEscapedTextAndLeavesOpenWork) {
  for (int i = 0; i < 150; ++i)
    cluster.put(hub::letters, std::to_string(i),
                R"({"state":"resolved","body":"{\"name\":\"\\uD842\\udfb7\\u7530 LI"})");
  cluster.put(hub::letters, "open", R"({"state":"parked","body":"𠮷田 Li"})");
  cluster.put(hub::effects, "open", R"({"state":"intent","document":"𠮷田 Li"})");
  cluster.put(hub::discrepancies, "old", R"({"state":"resolved","fields":["𠮷田 Li"]})");
  EXPECT_TRUE(plan_erase(cluster.state, "state", "").matches.empty());
  EXPECT_TRUE(plan_erase(cluster.state, "resolved", "").command.actions.empty());
  ErasePage page;
  std::size_t matches = 0;
  do {
    page = plan_erase(cluster.state, "𠮷田 li", page.next);
    matches += page.matches.size();
    ASSERT_FALSE(cluster.commit(page.command).value().refused);
  } while (!page.next.empty());
  EXPECT_EQ(matches, 153U);
  page = plan_erase(cluster.state, "𠮷田", "");
  EXPECT_EQ(page.matches.size(), 2U);
  for (const auto& match : page.matches) EXPECT_TRUE(match.key == "open" && !match.is_erased);
}

}  // namespace
}  // namespace mainstay::integration
