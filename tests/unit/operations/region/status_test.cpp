#include "runtime/operations/region/status.hpp"

#include "tests/unit/operations/region/linked_regions.hpp"

namespace mainstay::region {
namespace {

using StatusTest = LinkedRegions;

TEST_F(StatusTest, AnUnpairedClusterHasNoProblems) {
  EXPECT_EQ(json::to_text(to_json(status_of(record::MemoryState{}, north.now))),
            R"({"paired":false,"problems":[]})");
}

TEST_F(StatusTest, ALinkWithoutItsServiceIsNotUp) {
  run(5);
  EXPECT_EQ(at_north.status().link, LinkState::up);
  EXPECT_LE(at_north.status().lag_ms.value(), 4 * second);
  wait(70 * second);
  EXPECT_EQ(at_north.link_cause(), Cause::service_not_running);
  EXPECT_THAT(problems_of(at_north.status()),
              testing::ElementsAre("region-link-down", "region-lag", "region-lease-expired"));
  EXPECT_THAT(problems_of(at_south.status()),
              testing::ElementsAre("region-link-down", "region-lag"))
      << "a region without homes needs no lease";
}

TEST_F(StatusTest, AnOutdatedViewIsNeitherHealthyNorDown) {
  run(5);
  EXPECT_EQ(at_north.status().cause, "none");
  wait(70 * second);
  EXPECT_EQ(at_north.status().cause, "region-link-down");
  const Status stale = status_of(north.state, north.now, false);
  EXPECT_EQ(stale.link, LinkState::unknown);
  EXPECT_GE(stale.report_age_ms, 70 * second);
  EXPECT_TRUE(stale.problems.empty());
  EXPECT_THAT(json::to_text(to_json(stale)),
              testing::HasSubstr(R"("healthy":false,"cause":"stale")"));
}

TEST_F(StatusTest, APeerThatRespondsWithoutHeartbeatsIsSilent) {
  at_north.can_commit = false;
  run(20);
  EXPECT_EQ(at_south.link_cause(), Cause::silent);
}

TEST_F(StatusTest, ATakeOverIsAdvisedOnlyWhileThePeerHoldsAHome) {
  const auto advises_take_over = [](const Site& site) {
    const Problem problem = site.status().problems.at(0);
    EXPECT_EQ(problem.what.code, "region-link-down");
    return problem.remedy.find("take-over") != std::string::npos;
  };
  run(5);
  set_link(false);
  run(35);
  EXPECT_FALSE(advises_take_over(at_north));
  EXPECT_TRUE(advises_take_over(at_south));
  south.must(record::take_over());
  EXPECT_FALSE(advises_take_over(at_south));
}

TEST_F(StatusTest, TheLagIncludesWhatIsStillToBeFetched) {
  north.must(writing("orders", "old", "1"));
  wait(100 * second);
  north.must(writing("orders", "new", "1"));
  pull(south, north, 1);
  EXPECT_EQ(at_south.status().lag_ms, 100 * second);
}

TEST_F(StatusTest, ALinkThatWorksInOneDirectionIsNotHealthy) {
  run(5);
  at_north.reaches_peer = false;
  run(50);
  EXPECT_THAT(problems_of(at_south.status()), testing::IsEmpty());
  run(20);
  EXPECT_EQ(at_south.status().link, LinkState::up);
  EXPECT_THAT(problems_of(at_south.status()), testing::ElementsAre("region-unacknowledged"));
}

TEST_F(StatusTest, TheHoldRunsOutFromTheOldestUnacknowledgedCommit) {
  north.must(writing("orders", "k", "1"));
  wait(96 * hour);
  EXPECT_EQ(at_north.status().hold_remaining_ms(), 72 * hour);
  EXPECT_THAT(problems_of(at_north.status()), testing::Contains("region-hold-low"));
}

TEST_F(StatusTest, WritesThatAreDatedAheadAreAProblemUntilTheTimeHasCaughtUp) {
  south.now += 600 * second;
  south.must(writing("orders", "k", "1"));
  pull(north, south);
  EXPECT_THAT(problems_of(at_north.status()), testing::Contains("region-writes-ahead"));
  north.now += 600 * second;
  EXPECT_THAT(problems_of(at_north.status()),
              testing::Not(testing::Contains("region-writes-ahead")));
}

TEST_F(StatusTest, OnlyConflictsThatNeedADecisionAreAProblem) {
  for (const char* collection : {"orders", "drafts"}) {
    EXPECT_THAT(problems_of(at_north.status()), testing::IsEmpty());
    north.must(writing(collection, "k", "1"));
    south.must(writing(collection, "k", "2"));
    run(5);
  }
  const json::Value status = to_json(at_north.status());
  EXPECT_EQ(json::to_text(*status.find("conflicts")), R"({"open":2,"undecided":1,"more":false})");
  EXPECT_EQ(json::find(status, "/problems/0/code")->text(), "region-conflicts");
}

TEST_F(StatusTest, ANewPairWaitsForThePeerAndForgetsTheOldReport) {
  north.must(
      record::single(put_report(north.pairing(), {Fault{Cause::token_rejected}, {}, false, {}})));
  ASSERT_EQ(at_north.status().link, LinkState::stopped);
  north.must(record::remove_region());
  north.must(record::pair_regions("north", "west"));
  EXPECT_EQ(at_north.status().link, LinkState::waiting);
  at_south.is_down = true;
  run(60);
  EXPECT_THAT(problems_of(at_north.status()), testing::ElementsAre("region-not-joined"));
}

TEST_F(StatusTest, ARegionThatHasJoinedReportsItsOwnLink) {
  north.must(record::remove_region());
  north.must(record::pair_regions("north", "west"));
  north.must(
      record::single(put_report(north.pairing(), {Fault{Cause::token_rejected}, {}, false, {}})));
  join(south, north, "west");
  south.must(record::region_heartbeat());
  EXPECT_EQ(at_south.status().link, LinkState::waiting);
  set_link(false);
  run(5);
  EXPECT_EQ(at_south.link_cause(), Cause::unreachable);
}

}  // namespace
}  // namespace mainstay::region
