#include "runtime/operations/events/crash_watch.hpp"

#include <gtest/gtest.h>

#include "tests/unit/operations/events/event_lines.hpp"

namespace mainstay::events {
namespace {

class CrashWatchTest : public ::testing::Test {
 protected:
  CrashWatchTest() {
    report.supervisors["router"] = "node";
    report.view.actors = {{"scale", "running", 0, ""}, {"router", "running", 0, ""}};
    report.branches = {{"order/worker", "order", "running", 2, "an old crash"},
                       {"adapter erp", "adapter_host", "running"},
                       {"erp/source", "adapter erp", "running"}};
  }
  Lines observe() {
    cluster::NodeReports reports;
    reports[NodeId{2}].latest = std::make_shared<const cluster::NodeReport>(report);
    reports[NodeId{3}];  // This node has sent no report.
    return lines_of(watch.observe(reports, WallTime{}));
  }

  cluster::NodeReport report;
  CrashWatch watch;
};

TEST_F(CrashWatchTest, EachCrashIsReportedOnce) {
  EXPECT_EQ(observe(), Lines{});
  report.view.actors[0] = {"scale", "running", 1, "its child failed"};
  report.branches = {{"order/worker", "order", "running", 3, "SIGSEGV"},
                     {"adapter erp", "adapter_host", "running", 1, "thrown"},
                     {"erp/source", "adapter erp", "running", 1, "thrown"},
                     {"scale/actor-1", "scale", "running", 1, "bad frame"}};
  EXPECT_EQ(observe(), (Lines{"adapter_crashed name=erp node=2 reason=thrown",
                              "worker_crashed name=order node=2 reason=SIGSEGV",
                              "service_crashed name=scale node=2 reason=its child failed",
                              "child_crashed name=scale/actor-1 node=2 reason=bad frame"}));
  EXPECT_EQ(observe(), Lines{});
}

TEST_F(CrashWatchTest, AFailureWithoutACountedRestartIsACrash) {
  observe();
  report.view.actors[0].last_end = "bad record";
  EXPECT_EQ(observe(), Lines{"service_crashed name=scale node=2 reason=bad record"});
  report.view.actors[0] = {"scale", "failed", 0, "too many restarts"};
  EXPECT_EQ(observe(), Lines{"service_crashed name=scale node=2 reason=too many restarts"});
  EXPECT_EQ(observe(), Lines{});
}

TEST_F(CrashWatchTest, AnIntendedChangeIsNoCrash) {
  observe();
  report.view.actors = {{"scale", "ended", 0, "normal"},
                        {"router", "running", 1, "user_shutdown"},
                        {"new (definition)", "failed", 0, "a setting is missing"}};
  report.branches = {{"order/worker", "order", "running", 0, "the changed program cannot start"},
                     {"new/actor-1", "new", "running"}};
  EXPECT_EQ(observe(), Lines{});
}

}  // namespace
}  // namespace mainstay::events
