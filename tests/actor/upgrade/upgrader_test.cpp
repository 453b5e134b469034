#include "actors/upgrade/upgrader.hpp"

#include <set>

#include <gtest/gtest.h>

#include "runtime/cluster/placement/rows.hpp"
#include "runtime/record/rows.hpp"
#include "tests/actor/kit/actor_fixture.hpp"
#include "tests/unit/api/fake_backend.hpp"
#include "tests/unit/operations/upgrade/installed_releases.hpp"

namespace mainstay::upgrader {
namespace {

using upgrade::State;

struct FakeChecks final : upgrade::ApplicationChecks {
  std::map<std::string, std::string> stalled_adapters(const record::StateReader&,
                                                      WallTime) const override {
    return {};
  }
  Result<bool> downgrade_records(cluster::Port&, record::ClusterVersion) const override {
    return has_records_left;
  }

  bool has_records_left = false;
};

// Node 1 runs release 0.9.1 and also has 0.9.2 installed. It is the leader of a cluster with node
// 2.
class UpgraderTest : public fixtures::ActorTest, protected upgrade::InstalledReleases {
 protected:
  UpgraderTest() {
    for (const char* release : {"0.9.1", "0.9.2"}) install(release, "exit 0");
    cluster::ClusterView& view = backend.cluster_view;
    view.self = view.leader = NodeId{1};
    view.role = "leader";
    for (const std::uint64_t id : {1, 2}) {
      cluster::MemberView& member = view.members.emplace_back();
      member.id = NodeId{id};
      member.active = true;
      member.cluster_version_max = view.cluster_version;
    }
    backend.declare(upgrade::rows, upgrade::declaration);
    plan.number = 7;
    plan.from = "0.9.1";
    plan.to = "0.9.2";
    plan.order = {1, 2};
    plan.compare = false;
  }

  void begin(State state, std::uint64_t moved) {
    plan.state = state;
    plan.moved = moved;
    put(upgrade::plan_key, to_value(plan));
    spawn<Upgrader>(Parts{NodeId{1}, &backend, &clock, &metrics, installation.get(), &checks,
                          [this] { ++starts; }, storage});
  }
  void put(const std::string& key, const json::Value& value,
           const char* collection = upgrade::rows) {
    record::Command command = record::single(record::put_action(collection, key, value));
    command.operation = backend.make_operation_id();
    ASSERT_FALSE(backend.apply(std::move(command)).refused);
  }
  void pass(Millis time) {
    for (Millis passed{0}; passed < time; passed += Millis{50}) {
      clock.passed += Millis{50};
      run_for(Millis{50});
    }
  }
  json::Value row(const std::string& key) {
    return record::find_value(*backend.state, upgrade::rows, key).value_or(json::Value::object());
  }
  upgrade::Plan shown() { return upgrade::plan_of(row(upgrade::plan_key)).value(); }

  api::ManualClock clock;
  api::FakeBackend backend{clock};
  metrics::NodeMetrics metrics{"0.9.1"};
  FakeChecks checks;
  upgrade::Plan plan;
  std::shared_ptr<storage::SharedState> storage = std::make_shared<storage::SharedState>();
  int starts = 0;
};

TEST_F(UpgraderTest, SaysWhatTheNodeRunsAndWhetherItCouldRunAnother) {
  begin(State::checking, 0);
  pass(Millis{300});
  const upgrade::Host host = upgrade::host_of(row(upgrade::node_key(1))).value();
  EXPECT_EQ(host.release, "0.9.1");
  EXPECT_EQ(host.installed, (std::vector<std::string>{"0.9.1", "0.9.2"}));
  EXPECT_NE(host.ready_since, 0U);
  EXPECT_EQ(host.answered, 7U);
  EXPECT_EQ(host.problem, "");
  EXPECT_EQ(starts, 0);
  EXPECT_TRUE(storage->upgrading);
}

TEST_F(UpgraderTest, ReportsReadyWhenItsLastLinkIsUp) {
  backend.cluster_view.members.back().connected = false;
  begin(State::ended, 0);
  pass(Millis{3'000});
  EXPECT_EQ(upgrade::host_of(row(upgrade::node_key(1))).value().ready_since, 0U);
  backend.cluster_view.members.back().connected = true;
  pass(Millis{300});
  EXPECT_NE(upgrade::host_of(row(upgrade::node_key(1))).value().ready_since, 0U);
}

TEST_F(UpgraderTest, ReportsReadyAlthoughAnotherNodeStaysDown) {
  backend.cluster_view.members.back().connected = false;
  begin(State::ended, 0);
  pass(Millis{11'000});
  EXPECT_NE(upgrade::host_of(row(upgrade::node_key(1))).value().ready_since, 0U);
}

TEST_F(UpgraderTest, DoesNotLeaveWithoutASnapshotForTheRollback) {
  storage->rollback_point = storage::RollbackPoint::missing;
  plan.since = sys::millis_of(clock.wall());
  begin(State::moving, 1);
  pass(Millis{1'000});
  EXPECT_TRUE(storage->upgrade_ahead);
  EXPECT_TRUE(upgrade::host_of(row(upgrade::node_key(1))).value().preparing);
  EXPECT_EQ(starts, 0);
  storage->rollback_point = storage::RollbackPoint::ready;
  pass(Millis{1'000});
  EXPECT_EQ(starts, 1);
}

TEST_F(UpgraderTest, EndsAnUpgradeWhoseSnapshotDoesNotFit) {
  storage->rollback_point = storage::RollbackPoint::no_space;
  begin(State::checking, 0);
  pass(Millis{1'000});
  EXPECT_EQ(shown().state, State::ended);
  EXPECT_NE(shown().why.find("not enough free disk space"), std::string::npos);
}

TEST_F(UpgraderTest, ReportsALackOfSpaceOnlyWhileItLasts) {
  storage->rollback_point = storage::RollbackPoint::no_space;
  plan.order = {2, 1};
  plan.since = sys::millis_of(clock.wall());
  begin(State::moving, 1);
  pass(Millis{600});
  EXPECT_NE(upgrade::host_of(row(upgrade::node_key(1))).value().problem, "");
  storage->rollback_point = storage::RollbackPoint::ready;
  pass(Millis{600});
  EXPECT_EQ(upgrade::host_of(row(upgrade::node_key(1))).value().problem, "");
}

TEST_F(UpgraderTest, TriesTheReleaseThatThePlanNames) {
  backend.cluster_view.applied = 42;
  begin(State::moving, 1);
  pass(Millis{600});
  EXPECT_EQ(starts, 1);
  EXPECT_EQ(installation->choice().trial, "0.9.2");
  EXPECT_EQ(installation->choice().settled, "0.9.1");
  EXPECT_EQ(installation->choice().applied, 42U);
  EXPECT_EQ(upgrade::host_of(row(upgrade::node_key(1))).value().ready_since, 0U);
}

// If this node restarted anyway, it would be down at the same time as the node that rolls back.
TEST_F(UpgraderTest, StaysWhenTheUpgradeIsTakenBackAtTheLastMoment) {
  backend.on_submit = [this] {
    if (std::exchange(plan.moved, 0) == 0) return;
    plan.state = State::returning;
    put(upgrade::plan_key, to_value(plan));
  };
  begin(State::moving, 1);
  pass(Millis{600});
  EXPECT_EQ(starts, 0);
  EXPECT_EQ(installation->choice().trial, "");
}

// While the node replays its log, the plan that it reads may be outdated.
TEST_F(UpgraderTest, DoesNotObeyAPlanOfThePast) {
  backend.hold_barriers = true;
  begin(State::moving, 1);
  pass(Millis{600});
  EXPECT_EQ(starts, 0);
  backend.end_barriers();
  pass(Millis{600});
  EXPECT_EQ(starts, 1);
}

TEST_F(UpgraderTest, ProbesInNoSteadyRhythm) {
  plan.compare = true;
  plan.watch = Millis{12'000};
  plan.since = sys::millis_of(clock.wall());
  begin(State::checking, 0);
  pass(Millis{3'000});
  std::set<std::int64_t> phases;
  backend.on_barrier = [&] { phases.insert(clock.passed / Millis{1} % 250); };
  pass(Millis{8'000});
  EXPECT_GT(phases.size(), 1U);
}

TEST_F(UpgraderTest, GoesBackForGood) {
  std::swap(plan.from, plan.to);
  begin(State::returning, 0);
  pass(Millis{600});
  EXPECT_EQ(starts, 1);
  EXPECT_EQ(installation->choice(), upgrade::Choice{.settled = "0.9.2"});
}

TEST_F(UpgraderTest, TheLeaderTakesTheClusterToTheVersionThatAllKnow) {
  for (cluster::MemberView& member : backend.cluster_view.members) member.cluster_version_max = 6;
  plan.from = "0.9.0";
  plan.to = "0.9.1";
  begin(State::finalizing, 2);
  pass(Millis{600});
  EXPECT_TRUE(backend.admin.empty()) << "it may have begun to lead only now";
  pass(Millis{1'000});
  ASSERT_FALSE(backend.admin.empty());
  EXPECT_EQ(backend.admin.back().kind, api::AdminCommand::Kind::set_version);
  EXPECT_EQ(backend.admin.back().version, 6U);
  EXPECT_EQ(shown().state, State::finalizing);
  backend.cluster_view.cluster_version = 6;
  pass(Millis{500});
  EXPECT_EQ(shown().state, State::ended);
}

TEST_F(UpgraderTest, ADowngradeTakesNoStepUntilTheApplicationHasRewrittenItsRecords) {
  upgrade::Host unconverted{.node = 2, .release = "0.9.1"};
  unconverted.stored = 99;
  put(upgrade::node_key(2), to_value(unconverted));
  checks.has_records_left = true;
  begin(State::lowering, 0);
  pass(Millis{2'000});
  EXPECT_EQ(shown().why, "");
  checks.has_records_left = false;
  pass(Millis{600});
  EXPECT_EQ(shown().why,
            "the downgrade is waiting for a node to convert its data to the older format");
}

TEST_F(UpgraderTest, TheLeaderWaitsForANodeThatIsNotReadyAsLongAsForItsStart) {
  plan.order = {2, 1};
  plan.since = sys::millis_of(clock.wall());
  put(upgrade::node_key(2), to_value(upgrade::Host{.node = 2, .release = "0.9.2"}));
  begin(State::moving, 1);
  // The extra time allows for the node to wait for its peer links.
  pass(upgrade::trial_ready_max + Millis{10'000});
  EXPECT_EQ(shown().state, State::moving);
  pass(Millis{2'000});
  EXPECT_EQ(shown().why, "node 2 is no longer ready");
}

// Both nodes have switched to release 0.9.1, under which a service fails.
class UpgraderLastStepTest : public UpgraderTest {
 protected:
  State state_after_leaving(const char* release) {
    const placement::Tables& tables = placement::services;
    const placement::Node failing{1, "b", false, {{"audit", "mine", "h", true, "failed", ""}}, {}};
    backend.declare(tables.nodes);
    put("1", to_value(tables, failing), tables.nodes);
    plan.from = release;
    plan.to = "0.9.1";
    plan.watch = Millis{1'000};
    plan.since = sys::millis_of(clock.wall());
    put(upgrade::node_key(2),
        to_value(upgrade::Host{.node = 2, .release = plan.to, .ready_since = plan.since}));
    begin(State::moving, 2);
    pass(Millis{5'000});
    return shown().state;
  }
};

TEST_F(UpgraderLastStepTest, AnUpgradeWaitsForAFailingService) {
  EXPECT_EQ(state_after_leaving("0.9.0"), State::moving);
}

TEST_F(UpgraderLastStepTest, ADowngradeEndsDespiteAFailingService) {
  EXPECT_EQ(state_after_leaving("0.9.2"), State::ended);
  EXPECT_EQ(shown().why, "");
}

TEST_F(UpgraderTest, ShowsThatAnUpgradeWaitsForPeople) {
  plan.since = sys::millis_of(clock.wall());
  plan.why = "node 2 has been silent";
  begin(State::ended, 0);
  pass(Millis{300});
  EXPECT_EQ(metrics.upgrade_waits.value(), 1);
}

TEST_F(UpgraderTest, APauseKeepsTheMeasurementsThatTheReportNeeds) {
  upgrade::Host host{.node = 1, .release = "0.9.1", .answered = plan.number};
  for (std::uint64_t number = 1; number <= upgrade::windows_kept; ++number)
    host.windows.push_back({number, "0.9.1", 100, 100});
  put(upgrade::node_key(1), to_value(host));
  plan.order = {2, 1};
  plan.compare = plan.paused = true;
  plan.watch = Millis{12'000};
  plan.since = sys::millis_of(clock.wall());
  begin(State::moving, 1);
  pass(Millis{5'000});
  EXPECT_EQ(upgrade::host_of(row(upgrade::node_key(1))).value().windows, host.windows);
}

TEST_F(UpgraderTest, AVersionThatNobodyFinalizedRaisesTheAlert) {
  for (cluster::MemberView& member : backend.cluster_view.members) member.cluster_version_max = 6;
  begin(State::ended, 0);
  pass(Millis{600});
  EXPECT_EQ(metrics.upgrade_waits.value(), 1);
}

}  // namespace
}  // namespace mainstay::upgrader
