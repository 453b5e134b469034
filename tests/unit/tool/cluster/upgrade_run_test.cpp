// Tests the commands that plan, start and monitor an upgrade or a downgrade.
#include <cstdint>
#include <string>

#include "runtime/operations/upgrade/judge.hpp"
#include "runtime/operations/upgrade/plan.hpp"
#include "tests/unit/api/upgrade_rows.hpp"
#include "tests/unit/tool/scripted_node.hpp"

namespace mainstay::tool {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class UpgradeRunTest : public ScriptedNodeTest {
 protected:
  UpgradeRunTest() {
    api::fill_upgrade(node_.backend);
    node_.backend.cluster_view.self = NodeId{1};
    for (auto& member : node_.backend.cluster_view.members) member.voter = member.connected = true;
    node_.backend.cluster_view.cluster_version = 5;
    for (std::uint64_t node = 1; node <= 3; ++node)
      put_host(
          {.node = node, .release = "0.9.0", .installed = {"0.9.0", "0.9.1"}, .ready_since = 1});
  }
  void put_host(const upgrade::Host& host) {
    api::put_row(node_.backend, upgrade::rows, upgrade::node_key(host.node), to_value(host));
  }
  static http::Response progress(const std::string& state, const std::string& more = "") {
    return reply(R"({"upgrade":{"from":"0.9.0","to":"0.9.1","order":[2,3,1],"moved":1,"state":")" +
                 state + "\"" + more + "}}");
  }
  Ran wait(int code) {
    script("POST /v1/upgrade", {reply("{}")});
    return exits(code, {"upgrade", "run", "--to", "0.9.1", "--wait", "--wait-max", "3s"});
  }
};

TEST_F(UpgradeRunTest, TheCheckPlansARehearsalAndTakesTheLeaderLast) {
  EXPECT_EQ(exits(0, {"upgrade", "check", "--to", "0.9.1"}).out,
            "would rehearse release 0.9.1 on node 2; then take all nodes from release 0.9.0 to "
            "0.9.1, in the order 2 3 1\n");
  EXPECT_THAT(take_writes(), IsEmpty());
}

TEST_F(UpgradeRunTest, TheOptionsReachTheNode) {
  script("POST /v1/upgrade", {reply("{}")});
  exits(0, {"upgrade", "run", "--to", "0.9.1"});
  exits(0, {"upgrade", "run", "--to", "0.9.1", "--watch", "12s", "--accept-gap", "--accept-loss",
            "--skip-rehearsal", "--skip-shadow-reads"});
  EXPECT_THAT(take_writes(),
              ElementsAre(R"(POST /v1/upgrade {"to":"0.9.1","watch_ms":45000})",
                          R"(POST /v1/upgrade {"to":"0.9.1","watch_ms":12000,"accept_gap":true,)"
                          R"("accept_loss":true,"skip_rehearsal":true,"skip_shadow_reads":true})"));
}

TEST_F(UpgradeRunTest, WaitingReportsEachStepOnce) {
  script("GET /v1/upgrade",
         {reply("{}"), progress("moving"), progress("moving"), progress("soaking")});
  const Ran ran = wait(0);
  EXPECT_EQ(ran.out, "all nodes run release 0.9.1\n");
  EXPECT_EQ(ran.err,
            "upgrade from 0.9.0 to 0.9.1: moving, 1 of 3 nodes\n"
            "upgrade from 0.9.0 to 0.9.1: soaking, 1 of 3 nodes\n");
}

TEST_F(UpgradeRunTest, WaitingFailsAfterARollbackAPauseOrTheTimeLimit) {
  script("GET /v1/upgrade", {progress("ended", R"(,"why":"node 2 is slower")")});
  EXPECT_THAT(wait(4).err, HasSubstr("taken back: node 2 is slower"));
  script("GET /v1/upgrade", {progress("moving", R"(,"paused":true)")});
  EXPECT_THAT(wait(4).err, HasSubstr("moving, paused"));
  script("GET /v1/upgrade", {progress("moving")});
  EXPECT_THAT(wait(5).err, HasSubstr("still in progress"));
}

TEST_F(UpgradeRunTest, ADowngradeNeedsNoFinalization) {
  const auto downgrade = [](const std::string& state) {
    return reply(
        R"({"upgrade":{"number":1,"from":"0.9.1","to":"0.9.0","order":[1],"moved":1,"watch_ms":0,"state":")" +
        state + "\"}}");
  };
  script("GET /v1/upgrade", {reply("{}"), reply("{}"), downgrade("moving"), downgrade("ended")});
  script("POST /v1/upgrade", {reply("{}")});
  EXPECT_EQ(exits(0, {"downgrade", "--to", "0.9.0", "--wait"}).out,
            "all nodes run release 0.9.0\n");
  EXPECT_THAT(take_writes(), ElementsAre(HasSubstr("0.9.0")));
  EXPECT_EQ(exits(0, {"upgrade", "finalize"}).out, "upgrade from 0.9.1 to 0.9.0: done\n");
  EXPECT_THAT(take_writes(), IsEmpty());
}

TEST_F(UpgradeRunTest, ADowngradeDoesNotUpgrade) {
  EXPECT_THAT(exits(4, {"downgrade", "--to", "0.9.1"}).err,
              HasSubstr("`mainstay upgrade run --to 0.9.1`"));
  EXPECT_THAT(take_writes(), IsEmpty());
}

TEST_F(UpgradeRunTest, AReaderLearnsWhatADowngradeWouldLose) {
  node_.backend.cluster_view.cluster_version = 6;
  for (std::uint64_t node = 1; node <= 3; ++node)
    put_host(
        {.node = node, .release = "0.10.0", .installed = {"0.9.0", "0.10.0"}, .ready_since = 1});
  script("POST /v1/upgrade?dry_run=true", {refusal(Errc::forbidden)});
  script("GET /v1/cluster/version?to=", {reply(R"({"rows":40,"lossy":3})")});
  const Ran ran = exits(0, {"upgrade", "check", "--to", "0.9.0"});
  EXPECT_THAT(ran.out, HasSubstr("up to 40 records and old versions, of which 3 lose data; then"));
}

TEST_F(UpgradeRunTest, ARollbackPrintsTheWarningsOfItsPlan) {
  api::open_upgrade(node_.backend);
  script("POST /v1/upgrade/back?dry_run=true",
         {reply(R"({"effects":[{"text":"restarts"},{"text":"loses authors","warning":true}]})")});
  EXPECT_EQ(exits(0, {"upgrade", "rollback"}).err, "loses authors\n");
}

TEST_F(UpgradeRunTest, TheStatusOfADowngradeNamesWhatHoldsTheLog) {
  upgrade::Plan plan;
  plan.from = "0.10.0";
  plan.to = "0.9.0";
  plan.order = {2, 3, 1};
  plan.state = upgrade::State::lowering;
  api::put_row(node_.backend, upgrade::rows, upgrade::plan_key, to_value(plan));
  node_.backend.cluster_view.log_holds = {{"backup", 40}};
  EXPECT_THAT(exits(0, {"upgrade", "status"}).err,
              HasSubstr("node 1 keeps its log from entry 40 for 'backup'"));
}

TEST_F(UpgradeRunTest, TheReportComparesANodeWithItsOwnPast) {
  exits(3, {"upgrade", "report"});
  upgrade::Plan plan;
  plan.from = "0.9.0";
  plan.to = "0.9.1";
  plan.order = {2, 3, 1};
  plan.state = upgrade::State::soaking;
  api::put_row(node_.backend, upgrade::rows, upgrade::plan_key, to_value(plan));
  EXPECT_THAT(exits(0, {"upgrade", "report"}).err, HasSubstr("--watch 12s or longer"));
  for (std::uint64_t node = 2; node <= 3; ++node) {
    upgrade::Host host{.node = node};
    for (std::uint64_t window = 1; window <= 2 * upgrade::windows_needed; ++window) {
      const bool is_new = node == 2 && window > upgrade::windows_needed;
      host.release = is_new ? "0.9.1" : "0.9.0";
      host.windows.push_back({window, host.release, is_new ? 30'000U : 10'000U, 500, false, 1000});
    }
    put_host(host);
  }
  EXPECT_THAT(exits(0, {"upgrade", "report"}).out,
              AllOf(HasSubstr("\n2 3.00 times 1.00 times 1.00 times slower\n"),
                    testing::Not(HasSubstr("\n3 "))));
}

}  // namespace
}  // namespace mainstay::tool
