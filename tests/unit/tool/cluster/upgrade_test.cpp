#include "tests/unit/api/upgrade_rows.hpp"
#include "tests/unit/tool/fake_node.hpp"

namespace mainstay::tool {
namespace {

class UpgradeCommandTest : public ToolTest {
 protected:
  UpgradeCommandTest() {
    api::fill_upgrade(node_.backend);
    node_.backend.cluster_view.self = NodeId{1};
  }
};

TEST_F(UpgradeCommandTest, FinalizeRaisesAVersionThatStayedBehind) {
  node_.backend.cluster_view.cluster_version = 5;
  auto& members = node_.backend.cluster_view.members;
  members[0].cluster_version_max = members[1].cluster_version_max = 6;
  members[2].cluster_version_max = 5;
  EXPECT_EQ(tool({"upgrade", "finalize"}).code, 4) << "node 3 does not support it";
  members[2].cluster_version_max = 6;
  EXPECT_THAT(tool({"upgrade", "status"}).err, testing::HasSubstr("mainstay upgrade finalize"));
  EXPECT_EQ(ok({"upgrade", "finalize", "--dry-run"}), "would raise the cluster version to 6\n");
  EXPECT_TRUE(node_.backend.admin.empty());
  ok({"upgrade", "finalize"});
  ASSERT_EQ(node_.backend.admin.size(), 1U);
  EXPECT_EQ(node_.backend.admin[0].version, 6U);
}

TEST_F(UpgradeCommandTest, TheNodesPlanADowngradeBetweenReleasesThatTheToolDoesNotKnow) {
  node_.backend.cluster_view.cluster_version = record::newest_version() + 1;
  for (std::uint64_t node = 1; node <= 3; ++node)
    api::put_row(node_.backend, upgrade::rows, upgrade::node_key(node),
                 to_value(upgrade::Host{.node = node,
                                        .release = "99.0.1",
                                        .installed = {"99.0.0", "99.0.1"},
                                        .ready_since = 1'700'000'000'000}));
  http::ServerOptions options;
  options.listen = {"127.0.0.1", 0};
  options.threads = 1;
  const auto later = http::Server::start(
      options, sys::system_clock(),
      [this](http::Request request, const http::Responder& responder) {
        if (request.target != "/v1/upgrade?dry_run=true")
          return node_.router(std::move(request), responder);
        responder.answer(http::json_response(200, R"({"plan":"keep the version","effects":[]})"));
      });
  EXPECT_EQ(ok({"downgrade", "--to", "99.0.0", "--dry-run", "--endpoint",
                to_string(later.value()->endpoint())}),
            "would keep the version\n");
}

TEST_F(UpgradeCommandTest, TheReportOfAPausedUpgradeListsEveryNode) {
  api::open_upgrade(node_.backend);
  ok({"upgrade", "pause"});
  const Ran report = tool({"upgrade", "report"});
  EXPECT_THAT(report.out, testing::HasSubstr("not upgraded yet"));
  EXPECT_THAT(report.err, testing::HasSubstr("paused"));
}

TEST_F(UpgradeCommandTest, TheStatusSaysWhatBlocksARollback) {
  upgrade::Plan plan;
  plan.from = "0.9.0";
  plan.to = "0.9.1";
  plan.order = {2, 3, 1};
  plan.moved = 3;
  plan.number = plan.since = 1'700'000'000'000;
  plan.state = upgrade::State::soaking;
  api::put_row(node_.backend, upgrade::rows, upgrade::plan_key, to_value(plan));
  upgrade::Host host{.node = 1, .release = "0.9.1", .installed = {"0.9.0", "0.9.1"}};
  host.problem = "erp.toml: unknown kind";
  api::put_row(node_.backend, upgrade::rows, upgrade::node_key(1), to_value(host));
  EXPECT_THAT(tool({"upgrade", "status"}).err, testing::Not(testing::HasSubstr("roll back")));
  ok({"upgrade", "rollback"});
  EXPECT_THAT(tool({"upgrade", "status"}).err,
              testing::HasSubstr("node 1 cannot roll back, because release 0.9.0 would not start "
                                 "there: erp.toml: unknown kind"));
}

}  // namespace
}  // namespace mainstay::tool
