#include "actors/upgrade/workload_watch.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "runtime/cluster/placement/rows.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/heartbeat.hpp"
#include "runtime/integration/operations/upgrade_checks.hpp"
#include "runtime/record/rows.hpp"
#include "tests/unit/api/fake_backend.hpp"

namespace mainstay::upgrader {
namespace {

class WorkloadWatchTest : public ::testing::Test {
 protected:
  WorkloadWatchTest() {
    for (const char* name : {placement::services.nodes, upgrade::rows}) backend.declare(name);
    plan.number = 1, plan.from = "0.9.0", plan.to = "0.10.0", plan.order = {1};
  }
  void apply(record::Command command) {
    command.operation = backend.make_operation_id();
    EXPECT_FALSE(backend.apply(std::move(command)).refused);
  }
  void report(const std::string& state, int seconds, const std::string& stuck = "") {
    const placement::Node row{
        1, "b", false, {{"audit", "mine", "h", true, state, "", {0, stuck}}}, {}};
    apply(record::single(record::put_action(tables->nodes, "1", to_value(*tables, row))));
    for (; seconds > 0; --seconds, clock.passed += Millis{1'000})
      if (auto update = watch.observe(*backend.state, plan, integration::upgrade_checks(),
                                      clock.monotonic(), clock.wall()))
        apply(*std::move(update));
  }
  void upgrade_node() {
    plan.state = upgrade::State::moving, plan.moved = 1;
    watch = {};
  }

  api::ManualClock clock;
  api::FakeBackend backend{clock};
  const placement::Tables* tables = &placement::services;
  upgrade::Plan plan;
  WorkloadWatch watch;
};

TEST_F(WorkloadWatchTest, AShortFailureOnlyDelaysTheUpgrade) {
  upgrade_node();
  report("failed", 10);
  EXPECT_FALSE(watch.is_settled(plan));
  report("running", 1);
  EXPECT_TRUE(watch.is_settled(plan));
  report("starting", 200);
  EXPECT_THAT(watch.fault(plan), ::testing::HasSubstr("service 'audit'"));
}

TEST_F(WorkloadWatchTest, AnOlderFailureIsExcusedForThatUpgradeOnly) {
  report("failed", 1);
  upgrade_node();
  report("failed", 200);
  EXPECT_TRUE(watch.is_settled(plan));
  plan.number = 2;
  report("failed", 20);
  EXPECT_NE(watch.fault(plan), "");
}

TEST_F(WorkloadWatchTest, AServiceThatWorkedMustNotGetStuck) {
  report("running", 1);
  upgrade_node();
  report("running", 70, "no such collection");
  EXPECT_THAT(watch.fault(plan), ::testing::HasSubstr("no such collection"));
}

TEST_F(WorkloadWatchTest, AnAdapterThatStallsAfterItHasWorkedOnlyHoldsTheUpgrade) {
  tables = &placement::adapters;
  for (const char* name : {tables->nodes, tables->placed, integration::hub::paths})
    backend.declare(name);
  placement::Placement placed;
  placed.name = "audit", placed.node = 1, placed.boot = "b", placed.epoch = 1;
  apply(record::single(record::put_action(tables->placed, "audit", to_value(*tables, placed))));
  report("running", 1);
  upgrade_node();
  report("running", 1);
  watch = {};
  integration::PathRow path;
  path.adapter = "audit", path.path = "source", path.trouble = "the ERP is down";
  const record::Action trouble = put_path(path);
  apply(record::single(trouble));
  report("running", 200);
  EXPECT_EQ(watch.fault(plan), "");
  EXPECT_FALSE(watch.is_settled(plan));
  apply(record::single(record::remove_action(trouble.collection, trouble.key)));
  report("running", 1);
  EXPECT_TRUE(watch.is_settled(plan));
}

TEST_F(WorkloadWatchTest, ALongHandlerOnlyDelaysTheUpgrade) {
  report("running", 1);
  upgrade_node();
  report("not answering", 300);
  report("running", 2, "the service has not called finish()");
  EXPECT_FALSE(watch.is_settled(plan));
  report("running", 1);
  EXPECT_TRUE(watch.is_settled(plan));
  report("not answering", 610);
  EXPECT_THAT(watch.fault(plan), ::testing::HasSubstr("not answering"));
}

}  // namespace
}  // namespace mainstay::upgrader
