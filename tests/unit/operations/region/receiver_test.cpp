#include "runtime/operations/region/receiver.hpp"

#include "runtime/cluster/placement/rows.hpp"
#include "runtime/cluster/placement/shared_pause.hpp"
#include "runtime/record/rows.hpp"
#include "tests/unit/operations/region/linked_regions.hpp"

namespace mainstay::region {
namespace {

using testing::ElementsAre;

class ReceiverTest : public LinkedRegions {
 protected:
  ReceiverTest() {
    finalize();
    use_arbiter();
  }

  static void put_row(TestRegion& region, const char* collection, const char* key,
                      const json::Value& row) {
    region.must(record::declaration("", collection));
    region.must(record::single(record::put_action(collection, key, row)));
  }
  void define(TestRegion& region, const placement::Tables& tables, const char* kind,
              const placement::Content& content = {}) {
    placement::Node node;
    node.node = 1;
    node.boot = "b";
    node.candidates.push_back({"shop", kind, "hash", false, "", ""});
    node.candidates.back().content = content;
    put_row(region, tables.nodes, "1", to_value(tables, node));
    run(5);
  }
  Plan hand_over() const { return plan_hand_over(north.state, north.now, false); }
};

TEST_F(ReceiverTest, NothingMovesToARegionThatLacksADefinition) {
  define(north, placement::adapters, "file");
  define(north, placement::services, "low-stock");
  EXPECT_THAT(hand_over().refusal.value().error.message,
              testing::HasSubstr("south cannot run adapter shop, service shop"));
  EXPECT_TRUE(plan_home(north.state, north.now, record::default_home, "south").refusal);
  EXPECT_FALSE(plan_home(north.state, north.now, "stock", "south").refusal);
  for (const Site* site : {&at_north, &at_south})
    EXPECT_THAT(problems_of(site->status()), testing::Contains("region-definitions-missing"));
  at_north.is_down = true;
  at_south.restart(true);
  run(60);
  EXPECT_FALSE(at_south.acts());
  EXPECT_THAT(codes_of(plan_take_over(south.state, south.now, true).warnings),
              testing::Contains("definitions_missing"));
  define(south, placement::adapters, "file");
  define(south, placement::services, "low-stock");
  EXPECT_TRUE(at_south.acts());
}

TEST_F(ReceiverTest, ADifferentHashIsReportedInBothRegionsAndBlocksNothing) {
  define(north, placement::adapters, "file", {"new"});
  for (const std::string hash : {"new", "", "old@0.9.0", "old"}) {
    define(south, placement::adapters, "file", {hash});
    for (const Site* site : {&at_north, &at_south})
      EXPECT_EQ(std::ranges::count(problems_of(site->status()), "region-code-differs"),
                hash == "old" ? 1 : 0)
          << hash;
    EXPECT_FALSE(hand_over().refusal);
  }
  at_north.is_down = true;
  run(60);
  EXPECT_TRUE(at_south.acts());
}

TEST_F(ReceiverTest, APausedAdapterIsComparedButNotListedForOlderPeers) {
  for (TestRegion* region : {&north, &south})
    put_row(*region, placement::adapters.placed, "shop", json::parse(R"({"paused":true})").value());
  define(north, placement::adapters, "file", {"new"});
  define(south, placement::adapters, "file", {"old"});
  EXPECT_THAT(problems_of(at_north.status()), testing::Contains("region-code-differs"));
  EXPECT_FALSE(hand_over().refusal);
  json::Value sent = json::Value::object();
  set_duties(sent, duties_of(north.state));
  EXPECT_TRUE(sent.find("duties")->items().empty());
}

TEST_F(ReceiverTest, AProgramThatCannotStartStopsAHandOverButNoTakeOver) {
  define(north, placement::services, "actor", {"new"});
  define(south, placement::services, "actor", {"", "new", "no module", true});
  EXPECT_THAT(problems_of(at_north.status()), testing::Contains("region-code-differs"));
  EXPECT_THAT(hand_over().refusal.value().error.message, testing::HasSubstr("shop (no module)"));
  at_north.is_down = true;
  run(60);
  EXPECT_TRUE(at_south.acts());
}

TEST_F(ReceiverTest, ARegionWithoutTheShareIsReportedButBlocksNothing) {
  using State = placement::Access::State;
  const auto report = [this](TestRegion& region, State state) {
    define(region, placement::adapters, "file",
           {.access = {state, WallTime{Millis{region.now}}, "no share"}});
  };
  const auto expect_problems = [this](int count) {
    for (const Site* site : {&at_north, &at_south})
      EXPECT_EQ(std::ranges::count(problems_of(site->status()), "node-cannot-run"), count);
  };
  report(north, State::passed);
  report(south, State::untested);
  run(50);
  expect_problems(0);
  EXPECT_THAT(codes_of(hand_over().warnings), ElementsAre());
  report(south, State::failed);
  EXPECT_EQ(hand_over().warnings.at(0).text,
            "node 1 of region south cannot run adapter shop: no share");
  EXPECT_FALSE(hand_over().refusal);
  expect_problems(0);
  run(50);
  expect_problems(1);
  report(north, State::failed);
  run(50);
  expect_problems(0);
  at_north.is_down = true;
  run(60);
  EXPECT_TRUE(at_south.acts());
}

TEST_F(ReceiverTest, PausedAdaptersAndServicesOfOneRegionAreNotNeeded) {
  define(north, placement::adapters, "file");
  define(north, placement::services, "backup");
  put_row(north, placement::adapters.placed, "shop", json::parse(R"({"paused":true})").value());
  EXPECT_FALSE(hand_over().refusal);
}

TEST_F(ReceiverTest, APauseThatTheLostPeerHasNotReportedStopsNoTakeOver) {
  const json::Value paused = json::parse(R"({"paused":true})").value();
  for (TestRegion* region : {&north, &south}) define(*region, placement::adapters, "file");
  define(north, placement::services, "low-stock");
  for (const char* key : {"adapter/shop", "service/shop"})
    put_row(north, placement::shared_pauses, key, paused);
  run(2);
  put_row(south, placement::adapters.placed, "shop", paused);
  at_north.is_down = true;
  run(60);
  EXPECT_TRUE(at_south.acts());
}

TEST_F(ReceiverTest, APauseOfTheStandbyAloneStopsATakeOver) {
  put_row(north, placement::shared_pauses, "adapter/shop",
          json::parse(R"({"paused":false})").value());
  run(2);
  put_row(south, placement::adapters.placed, "shop", json::parse(R"({"paused":true})").value());
  for (TestRegion* region : {&north, &south}) define(*region, placement::adapters, "file");
  at_north.is_down = true;
  run(60);
  EXPECT_FALSE(at_south.acts());
}

TEST_F(ReceiverTest, DefinitionsOfDeadNodesAndOfTheBackupDoNotCount) {
  define(north, placement::adapters, "file");
  EXPECT_THAT(duties_of(north.state), ElementsAre(testing::Key("adapter shop")));
  EXPECT_THAT(duties_of(north.state, [](std::uint64_t) { return false; }), ElementsAre());
  north.must(record::remove_region());
  north.must(record::pair_regions("north", "south"));
  join(south, north, "south");
  EXPECT_THAT(duties_of(south.state), ElementsAre());
}

TEST_F(ReceiverTest, APeerThatHasNotReportedItsDutiesGetsTheHomesWithAWarning) {
  define(north, placement::adapters, "file");
  Report report = read_report(north.state, north.pairing());
  report.peer_duties.reset();
  north.must(record::single(put_report(north.pairing(), report)));
  EXPECT_FALSE(hand_over().refusal);
  EXPECT_THAT(codes_of(hand_over().warnings), ElementsAre("peer_unchecked"));
}

TEST_F(ReceiverTest, AnotherExchangeDirectoryIsAWarning) {
  for (TestRegion* region : {&north, &south})
    define(*region, placement::adapters, "file", {.directory = "/share"});
  EXPECT_THAT(codes_of(hand_over().warnings), ElementsAre());
  define(south, placement::adapters, "file", {.directory = "/local"});
  EXPECT_THAT(codes_of(hand_over().warnings), ElementsAre("directory_differs"));
}

TEST_F(ReceiverTest, AFollowerWithoutAReplicatedPositionIsAWarning) {
  for (const char* rows : {"hub-mail-tally", "hub-service-positions"})
    put_row(north, rows, "tally", json::Value::object());
  run(5);
  EXPECT_THAT(codes_of(hand_over().warnings), ElementsAre("follower_repeats"));
  put_row(north, "hub-follows", "tally", json::Value::object());
  run(5);
  EXPECT_THAT(codes_of(hand_over().warnings), ElementsAre());
}

TEST_F(ReceiverTest, NoHomeGoesToAPeerThatHasJustFailed) {
  at_south.is_down = true;
  run(2);
  EXPECT_EQ(hand_over().refusal.value().reason, "link_down");
  EXPECT_EQ(plan_home(north.state, north.now, "stock", "south").refusal.value().reason,
            "link_down");
}

TEST_F(ReceiverTest, AnOutdatedRegionTakesOverOnlyAfterItHasCaughtUp) {
  set_link(false);
  run(50);
  at_north.is_down = true;
  run(60);
  EXPECT_FALSE(at_south.acts());
  EXPECT_EQ(at_south.arbiter_cause(), Cause::outdated);
  at_north.is_down = false;
  run(6);
  EXPECT_TRUE(at_north.acts());
  set_link(true);
  run(6);
  at_north.is_down = true;
  run(40);
  EXPECT_TRUE(at_south.acts());
}

TEST_F(ReceiverTest, ARegionThatWasStoppedWhileItsPeerWorkedNeedsAnOperator) {
  at_south.is_down = true;
  run(50);
  std::swap(at_north.is_down, at_south.is_down);
  at_south.restart(true);
  run(60);
  EXPECT_FALSE(at_south.acts());
  carry_out(south, plan_take_over(south.state, south.now, true));
  run(30);
  EXPECT_TRUE(at_south.acts());
  EXPECT_EQ(at_south.arbiter_cause(), std::nullopt);
}

TEST_F(ReceiverTest, ARegionThatStoppedTogetherWithItsPeerHasMissedNothing) {
  run(60);
  at_north.is_down = at_south.is_down = true;
  run(600);
  at_south.is_down = false;
  at_south.restart(true);
  run(40);
  EXPECT_TRUE(at_south.acts());
}

}  // namespace
}  // namespace mainstay::region
