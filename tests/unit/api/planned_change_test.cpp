// Tests the dry runs of operator actions, and the progress report of an upgrade.
#include "runtime/api/planned_change.hpp"

#include "tests/unit/api/flow_fixture.hpp"
#include "tests/unit/api/upgrade_rows.hpp"

namespace mainstay::api {
namespace {

class PlannedChangeTest : public FlowFixture {
 protected:
  PlannedChangeTest() {
    fill_hub(backend);
    fill_services(backend);
    fill_upgrade(backend);
  }
  // Makes a dry run, and returns the codes of its steps and warnings.
  std::string codes(const std::string& target, const std::string& body = "") {
    const auto plan = post(target + "?dry_run=true", body);
    std::string all = problem_of(plan);
    for (int i = 0; !at(plan, "/effects/" + std::to_string(i)).empty(); ++i)
      all += (i == 0 ? "" : " ") + at(plan, "/effects/" + std::to_string(i) + "/code");
    return all;
  }
  void set_upgrade(upgrade::State state, std::uint64_t moved, const std::string& why = "",
                   bool paused = false) {
    upgrade::Plan plan;
    plan.number = plan.since = sys::millis_of(clock.wall());
    plan.from = "0.9.0", plan.to = "0.9.1", plan.order = {2, 3, 1};
    plan.state = state, plan.moved = moved, plan.why = why, plan.paused = paused;
    put_row(backend, upgrade::rows, upgrade::plan_key, to_value(plan));
  }
  // Stores a node's latency history. The node first ran the old release. If `release` is the new
  // one, the later measurements are twice as slow.
  void set_host(std::uint64_t node, const std::string& release, const std::string& problem = "") {
    upgrade::Host host{.node = node, .release = release, .ready_since = 1, .problem = problem};
    for (std::uint64_t i = 0; i < 24; ++i) {
      const bool is_new = i >= 12 && release == "0.9.1";
      host.windows.push_back(
          {i, is_new ? "0.9.1" : "0.9.0", is_new ? 20'000U : 10'000U, 900, false, 50});
    }
    put_row(backend, upgrade::rows, upgrade::node_key(node), to_value(host));
  }
  std::string progress(const std::string& pointer) {
    return at(get("/v1/upgrade/progress"), pointer);
  }
  std::string steps() {
    return progress("/nodes/0/step") + " " + progress("/nodes/1/step") + " " +
           progress("/nodes/2/step");
  }
};

TEST(ToolCommand, QuotesWhatAShellWouldInterpret) {
  EXPECT_EQ(tool_command({"flow", "in/a%2Fb", "it's $HOME", ""}),
            R"(mainstay flow in/a%2Fb 'it'\''s $HOME' '')");
}

TEST_F(PlannedChangeTest, PlansWarnAboutWhatTheActionWouldMeet) {
  EXPECT_EQ(codes("/v1/adapters/wms/pause"), "pause_adapter pending_operations");
  EXPECT_EQ(codes("/v1/adapters/erp/resume"), "resume_adapter not_paused");
  EXPECT_EQ(codes("/v1/adapters/wms/move", R"({"to":2})"), "move_adapter definitions_differ");
  EXPECT_EQ(codes("/v1/adapters/wms/letters/in%2Forder-17/discard"),
            "discard_letter never_applied");
  EXPECT_EQ(codes("/v1/services/backup/pause"), "pause_service stops_backups");
  EXPECT_EQ(codes("/v1/backups/backup/run"), "run_backup backup_running backup_problem");
  EXPECT_EQ(codes("/v1/upgrade", R"({"to":"0.9.1"})"), "rehearse upgrade_nodes");
  const auto repair =
      post("/v1/adapters/wms/reconcile?dry_run=true", R"({"name":"orders","repair":true})");
  EXPECT_EQ(at(repair, "/plan"), "try to repair 1 open discrepancy of adapter wms");
  EXPECT_EQ(at(repair, "/items/0/code"), "repair_send_if_idempotent");
  EXPECT_EQ(at(repair, "/command"), "mainstay flow reconcile wms --repair --name=orders");
  EXPECT_TRUE(backend.commands.empty());
  post("/v1/adapters/wms/pause");
  EXPECT_EQ(codes("/v1/adapters/wms/reconcile"), "reconcile is_paused");
}

TEST_F(PlannedChangeTest, AnActionIsRefusedIfItsSubjectHasChangedSinceThePlan) {
  const std::string letter = "/v1/adapters/wms/letters/in%2Forder-17";
  const auto etag = [&](const char* verb) {
    return at(post(letter + verb + "?dry_run=true"), "/etag");
  };
  const std::string replay = etag("/replay"), discard = etag("/discard");
  ASSERT_EQ(ask(http::Method::put, letter, R"({"body":"{}"})").status, 200);
  EXPECT_EQ(post(letter + "/replay", "", {{"If-Match", replay}}).status, 412);
  EXPECT_EQ(post(letter + "/discard", "", {{"If-Match", discard}}).status, 412);
  const Fields current{{"If-Match", etag("/replay")}, {"Idempotency-Key", "k"}};
  EXPECT_EQ(post(letter + "/replay", "", current).status, 200);
  EXPECT_EQ(post(letter + "/replay", "", current).status, 200) << "a retry gets the first outcome";
}

TEST_F(PlannedChangeTest, APlanFailsWhereTheActionWould) {
  EXPECT_EQ(codes("/v1/adapters/none/pause"), "not_found");
  EXPECT_EQ(codes("/v1/adapters/wms/move", R"({"to":9})"), "conflict");
  EXPECT_EQ(codes("/v1/upgrade/back"), "conflict");
  EXPECT_EQ(codes("/v1/adapters/wms/sweep"), "invalid_argument") << "it has no plan";
  EXPECT_EQ(post("/v1/adapters/wms/pause?dry_run=yes").status, 400);
  EXPECT_TRUE(backend.commands.empty());
  post("/v1/adapters/wms/letters/in%2Forder-17/discard");
  EXPECT_EQ(codes("/v1/adapters/wms/letters/in%2Forder-17/replay"), "precondition_failed");
}

TEST_F(PlannedChangeTest, AnUpgradeShowsEachNodesStepAndBothReleases) {
  EXPECT_EQ(steps(), "idle idle idle");
  EXPECT_EQ(progress("/actions/pause/reason/code"), "no_upgrade");
  set_upgrade(upgrade::State::moving, 1);
  EXPECT_EQ(steps(), "waiting restarting waiting");
  EXPECT_EQ(progress("/nodes/1/figures/reads"), "null");
  set_host(1, "0.9.0"), set_host(2, "0.9.1"), set_host(3, "0.9.0");
  EXPECT_EQ(steps(), "waiting watching waiting");
  EXPECT_EQ(progress("/nodes/1/figures/old/read_us"), "10000");
  EXPECT_EQ(progress("/nodes/1/figures/new/read_us"), "20000");
  EXPECT_EQ(progress("/nodes/1/figures/reads"), "2.00");
  EXPECT_EQ(progress("/nodes/1/figures/verdict"), "slower");
  EXPECT_EQ(progress("/nodes/0/figures/new"), "null");
  EXPECT_EQ(progress("/question"), "null");
  EXPECT_EQ(progress("/actions/finalize/reason/code"), "not_finished");
}

TEST_F(PlannedChangeTest, AnUpgradeTellsWhatAPersonHasToDecide) {
  set_upgrade(upgrade::State::moving, 1, "", true);
  EXPECT_EQ(progress("/question/code"), "paused");
  set_upgrade(upgrade::State::moving, 1, "node 2 may be slower", true);
  EXPECT_EQ(progress("/question/code"), "inconclusive");
  EXPECT_EQ(codes("/v1/upgrade/resume"), "resume_upgrade");
  set_upgrade(upgrade::State::soaking, 3);
  EXPECT_EQ(progress("/question/code"), "finalize");
  EXPECT_EQ(codes("/v1/upgrade/finalize"), "finalize_upgrade no_rollback");
  set_upgrade(upgrade::State::ended, 0, "node 2 is slower");
  EXPECT_EQ(progress("/outcome"), "rolled_back");
  EXPECT_EQ(progress("/question/code"), "rolled_back");
  set_host(2, "0.9.1", "unknown setting");
  EXPECT_EQ(progress("/question/code"), "rollback_blocked");
  EXPECT_EQ(steps(), "returned failed returned");
}

}  // namespace
}  // namespace mainstay::api
