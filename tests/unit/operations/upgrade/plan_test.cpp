#include "runtime/operations/upgrade/plan.hpp"

#include <algorithm>

#include <gtest/gtest.h>

#include "runtime/operations/upgrade/releases.hpp"

namespace mainstay::upgrade {
namespace {

constexpr Millis watch{1'000};

// Simulates three nodes that follow the upgrade plan immediately, unless a test delays them.
class PlanTest : public ::testing::Test {
 protected:
  PlanTest() {
    for (std::uint64_t node = 1; node <= 3; ++node) {
      facts.voters.push_back(node);
      facts.hosts.push_back(
          {.node = node, .release = "0.5.1", .installed = {"0.5.1", "0.5.2"}, .ready_since = now});
    }
    plan = make_plan({"0.5.2", watch}, facts, 1).value();
    plan.number = plan.since = now;
  }

  Host& host(std::uint64_t node) { return facts.hosts[node - 1]; }

  void obey() {
    for (Host& one : facts.hosts) {
      if (plan.state == State::checking) one.answered = plan.number;
      if (plan.state == State::rehearsing && rehearses) one.rehearsed = plan.number;
      const std::string release = plan.release_for(one.node);
      if (release == one.release || release == one.failed) continue;
      one.release = release;
      one.ready_since = now;
    }
  }
  // Advances the simulation by `time`, in steps of one second.
  void pass(Millis time) {
    for (Millis gone{}; gone < time; gone += Millis{1'000}) {
      obey();
      now += 1'000;
      if (const auto further = next(plan, facts, now)) plan = *further;
      most_between = std::max(most_between, between());
    }
  }
  // Counts the nodes that do not yet run the release that the plan assigns to them.
  std::uint64_t between() const {
    return static_cast<std::uint64_t>(std::count_if(
        facts.hosts.begin(), facts.hosts.end(),
        [this](const Host& one) { return one.release != plan.release_for(one.node); }));
  }

  std::uint64_t now = 1'700'000'000'000;
  std::uint64_t most_between = 0;
  bool rehearses = true;
  Facts facts;
  Plan plan;
};

TEST_F(PlanTest, AToolThatIsOlderThanTheClusterPlansNoLoweringForAnUpgrade) {
  facts.version = record::newest_version() + 1;
  for (Host& one : facts.hosts) one.release = "9.0.0";
  EXPECT_FALSE(version_needed_by("9.0.1", facts));
  EXPECT_EQ(version_needed_by("0.6.0", facts), 3U);
}

TEST_F(PlanTest, NodesMoveOneAfterTheOtherTheLeaderLast) {
  EXPECT_EQ(plan.order, (std::vector<std::uint64_t>{2, 3, 1}));
  pass(Millis{20'000});
  EXPECT_EQ(plan.state, State::soaking);
  EXPECT_EQ(most_between, 1U);
  plan = steer(plan, Ask::finalize, "ops", now).value();
  pass(Millis{1'000});
  EXPECT_EQ(plan.state, State::ended);
  EXPECT_EQ(plan.release_for(3), "0.5.2");
}

TEST_F(PlanTest, TheClusterGoesToTheVersionThatAllKnowBeforeItEnds) {
  pass(Millis{20'000});
  plan = steer(plan, Ask::finalize, "ops", now).value();
  facts.version_max = 0;
  pass(Millis{5'000});
  EXPECT_EQ(plan.state, State::finalizing);
  EXPECT_EQ(plan.why, "the upgrade cannot be finalized until every node responds");
  EXPECT_FALSE(next_version(plan, facts));
  facts.version_max = 2;
  pass(Millis{5'000});
  EXPECT_EQ(plan.state, State::finalizing);
  EXPECT_EQ(next_version(plan, facts), 2U);
  EXPECT_EQ(steer(plan, Ask::back, "ops", now).error().code, Errc::conflict);
  facts.version = 2;
  pass(Millis{1'000});
  EXPECT_EQ(plan.state, State::ended);
  EXPECT_EQ(plan.why, "");
}

// The target release supports cluster versions only up to 2.
TEST_F(PlanTest, NoNodeGoesToAReleaseThatCannotReadWhatIsStored) {
  facts.version = 3;
  for (Host& one : facts.hosts) one.stored = 3;
  pass(Millis{5'000});
  EXPECT_EQ(plan.state, State::lowering);
  EXPECT_EQ(next_version(plan, facts), 2U);
  facts.version = 2;
  host(1).stored = host(2).stored = 2;
  pass(Millis{5'000});
  EXPECT_EQ(plan.state, State::lowering) << "node 3 still converts";
  EXPECT_FALSE(next_version(plan, facts));
  facts.version = 1;
  EXPECT_FALSE(next_version(plan, facts)) << "it never goes up for an earlier release";
  facts.version = 2;
  host(3).stored = 2;
  pass(Millis{20'000});
  EXPECT_EQ(plan.state, State::soaking);
}

TEST_F(PlanTest, NoNodeMovesBeforeAllHaveTheirSnapshots) {
  host(1).preparing = true;
  EXPECT_TRUE(host_of(to_value(host(1))).value().preparing);
  pass(Millis{600'000});
  EXPECT_TRUE(plan.is_open());
  EXPECT_EQ(plan.moved, 0U);
  host(1).preparing = false;
  pass(Millis{20'000});
  EXPECT_EQ(plan.state, State::soaking);
}

TEST_F(PlanTest, TheWaitForASnapshotIsShownAndLimited) {
  rehearses = false;
  host(2).preparing = true;
  pass(Millis{5'000});
  EXPECT_EQ(plan.why, "waiting for the snapshot that a rollback would need on node 2");
  EXPECT_FALSE(next(plan, facts, now));
  EXPECT_EQ(question_of(plan, now), "");
  pass(Millis{3'600'000});
  EXPECT_EQ(question_of(plan, now), plan.why);
  pass(Millis{3'600'000});
  EXPECT_EQ(plan.state, State::ended);
  EXPECT_TRUE(plan.why.starts_with("node 2 took too long to create the snapshot")) << plan.why;
}

TEST_F(PlanTest, ALateLackOfSpaceIsTheReasonForTheRollback) {
  while (plan.moved < 1) pass(Millis{1'000});
  host(1).problem = "no space";
  pass(Millis{20'000});
  EXPECT_EQ(plan.state, State::ended);
  EXPECT_EQ(plan.why, "node 1: no space");
  EXPECT_EQ(host(2).release, "0.5.1");
}

TEST_F(PlanTest, ANodeThatCannotMoveInItsTurnSaysWhy) {
  while (plan.moved < 1) pass(Millis{1'000});
  host(2).problem = "no space";
  EXPECT_EQ(next(plan, facts, now + 180'000).value().why, "node 2: no space");
}

TEST_F(PlanTest, TheNoteOfTheRehearsalOutlastsItsNodesRestart) {
  host(2).rehearsal_note = "few writes";
  EXPECT_EQ(host_of(to_value(host(2))).value().rehearsal_note, "few writes");
  while (plan.moved < 1) pass(Millis{1'000});
  host(2).rehearsal_note.clear();
  pass(Millis{20'000});
  EXPECT_EQ(plan.state, State::soaking);
  EXPECT_EQ(plan_of(to_value(plan)).value().rehearsal_note, "few writes");
  EXPECT_EQ(question_of(plan, now), "");
}

TEST_F(PlanTest, EachNodeIsWatchedBeforeTheNext) {
  plan.watch = Millis{11'000};
  pass(Millis{10'000});
  EXPECT_EQ(plan.moved, 1U);
  pass(Millis{10'000});
  EXPECT_EQ(plan.moved, 2U);
}

TEST_F(PlanTest, AnUpgradeWithoutAVerdictFinishesInFiveMinutes) {
  plan.watch = watch_default;
  for (Host& one : facts.hosts)
    for (std::uint64_t number = 0; number < windows_needed; ++number)
      one.windows.push_back({number, plan.from, 300, 900});
  pass(Millis{240'000});
  EXPECT_EQ(plan.state, State::soaking);
}

TEST_F(PlanTest, OnlyTheFirstNodeIsJudgedBySpeed) {
  const Plan begun = plan;
  for (const std::uint64_t slow : {3U, 2U}) {
    plan = begun;
    plan.watch = windows_needed * window_min;
    for (Host& one : facts.hosts) {
      one.release = plan.from;
      one.windows.clear();
      for (std::uint64_t number = 0; number < 2 * windows_needed; ++number) {
        const bool is_new = number >= windows_needed;
        one.windows.push_back({number, is_new ? plan.to : plan.from,
                               is_new && one.node == slow ? 90'000U : 300U, 900});
      }
    }
    pass(Millis{100'000});
    EXPECT_EQ(plan.state, slow == 2 ? State::ended : State::soaking);
    EXPECT_EQ(plan.why.starts_with("node 2 is slower"), slow == 2) << plan.why;
  }
}

TEST_F(PlanTest, TheWayToAnEarlyReleaseLeadsThroughZeroNine) {
  for (Host& one : facts.hosts) {
    one.release = "0.9.0";
    one.installed = {"0.5.0", "0.5.1", "0.7.0", "0.8.0", "0.9.0"};
  }
  EXPECT_TRUE(make_plan({"0.8.0", watch}, facts, 1));
  for (const char* release : {"0.10.0", "0.11.0"}) {
    for (Host& one : facts.hosts) one.release = release;
    EXPECT_TRUE(make_plan({"0.9.0", watch}, facts, 1));
    for (const char* to : {"0.5.0", "0.5.1", "0.7.0", "0.8.0"}) {
      const auto refused = make_plan({to, watch}, facts, 1);
      ASSERT_FALSE(refused) << to;
      EXPECT_TRUE(refused.error().message.contains("`mainstay downgrade --to 0.9.0`")) << to;
    }
  }
}

TEST_F(PlanTest, TheWayFromAnEarlyReleaseLeadsThroughZeroNine) {
  for (Host& one : facts.hosts) {
    one.release = "0.8.0";
    one.installed = {"0.8.0", "0.9.0", "0.10.0"};
  }
  EXPECT_TRUE(make_plan({"0.9.0", watch}, facts, 1));
  EXPECT_EQ(make_plan({"0.10.0", watch}, facts, 1).error().message,
            "release 0.10.0 cannot run beside release 0.8.0. First run `mainstay upgrade run --to "
            "0.9.0`, and finalize that upgrade");
}

TEST_F(PlanTest, ADowngradeIsNotJudgedAndEndsByItself) {
  for (Host& one : facts.hosts) one.release = "0.5.2";
  plan = make_plan({"0.5.1", watch_default}, facts, 1).value();
  plan.number = plan.since = now;
  EXPECT_EQ(plan.window(), Millis{});
  pass(Millis{150'000});
  EXPECT_EQ(plan.state, State::ended);
  EXPECT_EQ(plan.release_for(1), "0.5.1");
  EXPECT_EQ(steer(plan, Ask::finalize, "ops", now).value(), plan);
  EXPECT_EQ(steer(plan, Ask::back, "ops", now).error().code, Errc::conflict);
}

TEST_F(PlanTest, OneThatWouldNotStartKeepsAllAsTheyAre) {
  host(3).problem = "line 3: no such option";
  pass(Millis{5'000});
  EXPECT_EQ(plan.state, State::ended);
  EXPECT_EQ(plan.why, "node 3: line 3: no such option");
  EXPECT_EQ(host(2).release, "0.5.1");
}

TEST_F(PlanTest, NoNodeMovesUntilTheFirstHasRehearsed) {
  rehearses = false;
  host(3).rehearsed = plan.number;
  pass(Millis{3'600'000});
  EXPECT_EQ(plan.state, State::rehearsing);
  EXPECT_EQ(plan.moved, 0U);
  host(2).rehearsed = plan.number;
  pass(Millis{20'000});
  EXPECT_EQ(plan.state, State::soaking);
}

TEST_F(PlanTest, ARehearsalThatFailsKeepsAllAsTheyAre) {
  pass(Millis{1'000});
  host(2).problem = "it makes other records";
  pass(Millis{1'000});
  EXPECT_EQ(plan.state, State::ended);
  EXPECT_EQ(plan.why, "node 2: it makes other records");
  EXPECT_EQ(host(2).release, "0.5.1");
}

TEST_F(PlanTest, ARehearsalEndsWithItsNode) {
  rehearses = false;
  facts.lost = {2};
  pass(Millis{2'000});
  EXPECT_EQ(plan.why, "node 2 stopped responding");
}

TEST_F(PlanTest, ARehearsalEndsWhenItsNodeIsRemoved) {
  rehearses = false;
  facts.voters = {1, 3};
  pass(Millis{2'000});
  EXPECT_EQ(plan.why, "node 2 has left the cluster");
}

TEST_F(PlanTest, OnlyALaterReleaseIsRehearsedAndShadowedUnlessPeopleSkipThat) {
  const auto steps = [this](const UpgradeRequest& wish) {
    const Plan made = make_plan(wish, facts, 1).value();
    return std::pair{made.rehearse, made.shadow_reads};
  };
  EXPECT_EQ(steps({.to = "0.5.2"}), std::pair(true, true));
  EXPECT_EQ(steps({.to = "0.5.2", .skip_rehearsal = true}), std::pair(false, true));
  EXPECT_EQ(steps({.to = "0.5.2", .skip_shadow_reads = true}), std::pair(true, false));
  for (Host& one : facts.hosts) one.release = "0.5.2";
  EXPECT_EQ(steps({.to = "0.5.1"}), std::pair(false, false));
}

TEST_F(PlanTest, AMissingAnswerIsNotBlamedOnTheRehearsal) {
  const Plan ended = next(plan, facts, now + 30'000).value();
  EXPECT_EQ(ended.state, State::ended);
  EXPECT_EQ(ended.why, "node 2 did not report in time whether release 0.5.2 would start");
}

TEST_F(PlanTest, AReadThatDiffersTakesAllNodesBack) {
  pass(Millis{3'000});
  host(1).differs = "node 2 answers a read differently";
  pass(Millis{20'000});
  EXPECT_EQ(plan.state, State::ended);
  EXPECT_EQ(plan.why, "node 2 answers a read differently");
  EXPECT_EQ(host(2).release, "0.5.1");
}

struct Fault {
  const char* name;
  void (*happens)(Host& host, Facts& facts);
  const char* why;
};

class PlanFaultTest : public PlanTest, public ::testing::WithParamInterface<Fault> {};

TEST_P(PlanFaultTest, TakesAllNodesBack) {
  pass(Millis{7'000});
  ASSERT_GE(plan.moved, 2U);
  GetParam().happens(host(2), facts);
  pass(Millis{300'000});
  EXPECT_EQ(plan.state, State::ended);
  EXPECT_EQ(plan.why, GetParam().why);
  for (const Host& one : facts.hosts) EXPECT_EQ(one.release, "0.5.1") << one.node;
}

INSTANTIATE_TEST_SUITE_P(
    Faults, PlanFaultTest,
    ::testing::Values(Fault{"GaveUp",
                            [](Host& host, Facts&) {
                              host.release = "0.5.1";
                              host.failed = "0.5.2";
                              host.why = "it was not ready in time";
                            },
                            "node 2: it was not ready in time"},
                      Fault{"EndedByItself", [](Host& host, Facts&) { host.lost_starts = 1; },
                            "node 2: the process of release 0.5.2 crashed, was killed or otherwise "
                            "stopped unexpectedly"},
                      Fault{"RecordsDiffer",
                            [](Host&, Facts& facts) { facts.hashes_agree = false; },
                            "the nodes' records have diverged"}),
    [](const auto& fault) { return std::string{fault.param.name}; });

TEST_F(PlanTest, WaitsWhileAnotherNodeIsDown) {
  plan.watch = Millis{5'000};
  pass(Millis{3'000});
  facts.silent = {1};
  pass(Millis{60'000});
  EXPECT_EQ(plan.state, State::moving);
  EXPECT_EQ(plan.moved, 1U);
  facts.silent = {};
  pass(Millis{20'000});
  EXPECT_EQ(plan.state, State::soaking);
}

TEST_F(PlanTest, NoNodeGoesBackWhileAnotherIsOnItsWay) {
  while (plan.moved < 2) pass(Millis{1'000});
  host(3).ready_since = 0;
  plan = steer(plan, Ask::back, "ops", now).value();
  plan = next(plan, facts, now).value();
  EXPECT_FALSE(next(plan, facts, now));
  host(3).ready_since = now;
  EXPECT_EQ(next(plan, facts, now).value().moved, 0U);
}

TEST_F(PlanTest, ARollbackEndsOnlyWhenTheNextUpgradeCanBegin) {
  while (plan.moved < 1) pass(Millis{1'000});
  plan = steer(plan, Ask::back, "ops", now).value();
  plan = next(plan, facts, now).value();
  obey();
  host(2).ready_since = 0;
  EXPECT_FALSE(next(plan, facts, now)) << "node 2 runs the old release, but is not ready";
  host(2).ready_since = now;
  facts.silent = {2};
  EXPECT_FALSE(next(plan, facts, now)) << "the leader does not hear node 2";
  facts.silent = {};
  EXPECT_EQ(next(plan, facts, now).value().state, State::ended);
  EXPECT_TRUE(make_plan({plan.to, watch}, facts, 1));
}

TEST_F(PlanTest, ARollbackDoesNotWaitForALostNode) {
  while (plan.moved < 1) pass(Millis{1'000});
  plan = steer(plan, Ask::back, "ops", now).value();
  facts.silent = facts.lost = {2};
  pass(Millis{2'000});
  EXPECT_EQ(plan.state, State::ended);
}

TEST_F(PlanTest, ANodeThatIsSilentWhileItIsWatchedTakesAllBack) {
  plan.watch = Millis{5'000};
  while (plan.moved < 2) pass(Millis{1'000});
  facts.silent = facts.lost = {3};
  pass(Millis{400'000});
  EXPECT_EQ(plan.state, State::ended);
  EXPECT_EQ(plan.why, "node 3 stopped responding");
  EXPECT_EQ(host(2).release, "0.5.1");
}

TEST_F(PlanTest, ANodeThatIsNotReadyAnyMoreWhileItIsWatchedTakesAllBack) {
  plan.watch = Millis{5'000};
  while (plan.moved < 2) pass(Millis{1'000});
  pass(Millis{1'000});
  host(3).ready_since = 0;
  facts.unready = {3};
  pass(Millis{10'000});
  EXPECT_EQ(plan.state, State::ended);
  EXPECT_EQ(plan.why, "node 3 is no longer ready");
}

TEST_F(PlanTest, NobodyPausesOrResumesTheWayBack) {
  while (plan.moved < 2) pass(Millis{1'000});
  plan = steer(plan, Ask::pause, "ops", now).value();
  facts.hashes_agree = false;
  plan = next(plan, facts, now).value();
  EXPECT_EQ(plan.state, State::returning);
  EXPECT_FALSE(plan.paused);
  EXPECT_FALSE(steer(plan, Ask::pause, "ops", now));
  EXPECT_FALSE(steer(plan, Ask::resume, "ops", now));
}

TEST_F(PlanTest, AHostThatRestartsTakesNothingBack) {
  pass(Millis{20'000});
  facts.silent = facts.lost = {3};
  pass(Millis{120'000});
  EXPECT_EQ(plan.state, State::soaking);
}

TEST_F(PlanTest, ANodeThatIsGoneHoldsNobodyUp) {
  pass(Millis{20'000});
  facts.hosts.erase(facts.hosts.begin() + 2);
  plan = steer(plan, Ask::back, "ops", now).value();
  pass(Millis{600'000});
  EXPECT_EQ(plan.state, State::ended);
}

TEST_F(PlanTest, NodesThatRunTheReleaseAlreadyStay) {
  host(3).release = "0.5.2";
  plan = make_plan({"0.5.2", watch}, facts, 1).value();
  EXPECT_EQ(plan.order, (std::vector<std::uint64_t>{3, 2, 1}));
  EXPECT_EQ(plan.moved, 1U);
  EXPECT_EQ(plan.from, "0.5.1");
}

TEST_F(PlanTest, PeoplePauseItAndTakeItBack) {
  pass(Millis{3'000});
  plan = steer(plan, Ask::pause, "ops", now).value();
  const std::uint64_t moved = plan.moved;
  pass(Millis{30'000});
  EXPECT_EQ(plan.moved, moved);
  EXPECT_EQ(steer(plan, Ask::finalize, "ops", now).error().code, Errc::conflict);
  plan = steer(plan, Ask::back, "ops", now).value();
  pass(Millis{30'000});
  EXPECT_EQ(plan.state, State::ended);
  EXPECT_EQ(plan.why, "rollback requested by ops");
  plan.why = "any words";
  EXPECT_EQ(plan_of(to_value(plan)).value().cause, Plan::Cause::requested);
  EXPECT_EQ(steer(plan, Ask::back, "ops", now).error().code, Errc::conflict);
}

TEST_F(PlanTest, TellsWhatWaitsForPeople) {
  constexpr std::uint64_t day = 24 * 3'600'000;
  const auto asked = [this](State state, const std::string& why, bool paused, std::uint64_t after) {
    plan.state = state;
    plan.why = why;
    plan.paused = paused;
    return question_of(plan_of(to_value(plan)).value(), plan.since + after);
  };
  EXPECT_EQ(asked(State::moving, "", false, day), "");
  EXPECT_EQ(asked(State::moving, "", true, 0), "an operator paused the upgrade");
  EXPECT_EQ(asked(State::moving, "node 2 may be slower", true, 0), "node 2 may be slower");
  EXPECT_EQ(asked(State::rehearsing, "", false, 0), "");
  EXPECT_EQ(
      asked(State::rehearsing, "", false, day),
      "the rehearsal (a trial run of the new release) has been running for more than an hour");
  EXPECT_EQ(asked(State::soaking, "", false, day), "");
  EXPECT_EQ(
      asked(State::soaking, "", false, 8 * day),
      "all nodes have run the new release for more than a week, but the upgrade is not finalized");
  EXPECT_EQ(asked(State::finalizing, "node 3 is not linked", false, 0), "node 3 is not linked");
  EXPECT_EQ(asked(State::returning, "node 2 stopped responding", false, 0), "");
  EXPECT_EQ(asked(State::ended, "node 2 stopped responding", false, 0),
            "rolled back: node 2 stopped responding");
  EXPECT_EQ(asked(State::ended, "node 2 stopped responding", false, 2 * day), "");
  EXPECT_EQ(asked(State::ended, "", false, 0), "");
  EXPECT_EQ(asked(State::ended, "rollback requested by ops", false, 0), "");
  EXPECT_EQ(asked(State::ended, "taken back by ops", false, 0), "") << "as 0.5.1 words it";
}

TEST_F(PlanTest, RestartsNoNodeThatCannotStopSafely) {
  cluster::ClusterView view;
  view.self = view.leader = NodeId{1};
  view.takes_part = true;
  view.voters = 3;
  view.voters_taking_part = 2;
  for (const std::uint64_t id : {1, 2, 3}) {
    view.members.emplace_back().id = NodeId{id};
    view.members.back().takes_part = id != 3;
  }
  facts.needed = facts_of(view, {}).needed;
  pass(Millis{30'000});
  EXPECT_EQ(plan.moved, 0U) << "node 3 says that it is ready, but it has fallen behind";
  facts.needed.clear();
  pass(Millis{30'000});
  EXPECT_EQ(plan.state, State::soaking);
}

TEST_F(PlanTest, IsRefusedWithTheReason) {
  const auto refusal = [this](const std::string& to) {
    return make_plan({to, watch}, facts, 1).error().message;
  };
  EXPECT_EQ(refusal("0.5.1"), "all nodes run release 0.5.1 already");
  EXPECT_EQ(refusal("0.6.0"),
            "node 1 does not have release 0.6.0. Its installed releases are: 0.5.1, 0.5.2");
  host(2).release = "0.5.0";
  EXPECT_EQ(refusal("0.5.2"),
            "the nodes run different releases, 0.5.1 and 0.5.0. Move all nodes to one of these "
            "releases first");
  facts.silent = {3};
  host(2).release = "0.5.1";
  EXPECT_EQ(refusal("0.5.2"), "node 3 does not respond");
  facts.voters = {1};
  EXPECT_EQ(refusal("0.5.2"),
            "the cluster has fewer than three voters, so requests must wait while a node restarts. "
            "To allow this, use --accept-gap");
  EXPECT_TRUE(make_plan({"0.5.2", watch, true}, facts, 1));
}

TEST_F(PlanTest, RowsAreReadAsTheyWereWritten) {
  plan.why = "why";
  plan.asked_by = "ops";
  plan.accept_loss = true;
  EXPECT_EQ(plan_of(to_value(plan)).value(), plan);
  Host one = host(1);
  one.failed = "0.5.2";
  one.problem = "none";
  one.lost_starts = 1;
  one.stored = 2;
  one.rehearsed = 7;
  one.differs = "so";
  EXPECT_EQ(host_of(to_value(one)).value(), one);
  EXPECT_EQ(plan_of(json::Value{}).error().code, Errc::corrupt);
}

}  // namespace
}  // namespace mainstay::upgrade
