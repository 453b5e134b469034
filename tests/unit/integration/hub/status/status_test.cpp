// Tests an adapter's notices, the checks of its setup, and its reported backlogs.
#include <gmock/gmock.h>

#include "runtime/integration/hub/commit.hpp"
#include "runtime/integration/hub/status/backlog.hpp"
#include "runtime/integration/hub/status/renamed.hpp"
#include "runtime/integration/hub/status/setup.hpp"
#include "tests/unit/integration/hub/built_in_kinds.hpp"
#include "tests/unit/integration/hub/hub_lab.hpp"

namespace mainstay::integration {
namespace {

using testing::ElementsAre;

struct HubStatusTest : HubLabTest, ExtendedAdapter {
  HubStatusTest() {
    cluster.declare("orders");
    reporter = notice_board(cluster, epoch);
  }
  AdapterTraits traits() const override { return {}; }
  Result<std::vector<json::Value>> decode(const RawMessage&) override {
    return std::vector<json::Value>{};
  }
  Result<std::vector<SetupCheck>> check_source() override { return checks; }
  Result<std::vector<SetupCheck>> check_destinations() override { return checks; }
  std::vector<Notice> notices() { return notices_of(cluster.state, "erp"); }
  void order(const std::string& id) { cluster.put("orders", id, R"({"id":")" + id + R"("})"); }
  void offer(std::uint64_t node, const std::string& adapter, const std::string& hash) {
    const placement::Node row{node, "b", false, {{adapter, "lab", hash, false, "", ""}}, {}};
    cluster.put(hub::nodes, std::to_string(node),
                json::to_text(to_value(placement::adapters, row)));
  }

  NoticeBoard reporter;
  std::vector<SetupCheck> checks;
};

TEST_F(HubStatusTest, ANoticeIsStoredOnceAndWithdrawnAloneOrWithItsKind) {
  const Notice first{"old", "a/1", "late"}, other{"older", "a/1", "lost"};
  const Notice odd{"old", std::string(5'000, '\xff'), std::string(5'000, '\xfe')};
  ASSERT_TRUE(reporter.report({first, first, odd, other, {"old", "never reported"}}));
  EXPECT_EQ(reporter.reported("old").value().size(), 2U);
  EXPECT_TRUE(notice_changes(cluster.state, "erp", {first, odd}, "old").empty());
  ASSERT_TRUE(reporter.report({first}, "old"));
  EXPECT_THAT(notices(), ElementsAre(first, other));
  ASSERT_TRUE(reporter.report({{"old", "a/1"}}));
  EXPECT_THAT(notices(), ElementsAre(other));
}

TEST_F(HubStatusTest, ADismissedNoticeReturnsOnlyWithAnotherText) {
  const Notice notice{"old", "a", "late"};
  ASSERT_TRUE(reporter.report({notice}));
  ASSERT_TRUE(commit_actions(cluster, epoch, {dismiss_notice("erp", "old/a", notice)}));
  ASSERT_TRUE(reporter.report({notice}, "old"));
  EXPECT_THAT(notices(), ElementsAre());
  ASSERT_TRUE(reporter.report({{"old", "a", "later"}}));
  EXPECT_EQ(notices().size(), 1U);
}

TEST_F(HubStatusTest, AMissingTableShowsUntilItExists) {
  offer(1, "erp", "h");
  export_all();
  EXPECT_EQ(adapter_health(cluster.state, cluster.wall(), {}).at("erp").state,
            AdapterState::running);
  SetupWatch watch{*this, reporter};
  checks = {{"orders", "no markers"}, {"items", "no markers"}};
  watch.watch_destinations(cluster.monotonic());
  checks[1].problem.clear();
  watch.watch_destinations(cluster.monotonic());
  watch.watch_source(cluster.monotonic());
  EXPECT_THAT(notices(), ElementsAre(Notice{"destination_setup", "orders", "no markers"},
                                     Notice{"source_setup", "orders", "no markers"}));
  EXPECT_EQ(adapter_health(cluster.state, cluster.wall(), {}).at("erp").state,
            AdapterState::misconfigured);
  checks[0].problem.clear();
  cluster.advance(Millis{60'000});
  watch.watch_destinations(cluster.monotonic());
  watch.watch_source(cluster.monotonic());
  EXPECT_THAT(notices(), ElementsAre());
}

TEST_F(HubStatusTest, ACanonicalCollectionIsReportedUntilItHasASchema) {
  ASSERT_TRUE(report_bare_collections(cluster, epoch, *definition.source));
  EXPECT_THAT(reporter.reported("nonstandard_collection").value(), ElementsAre("orders"));
  cluster.declare("orders", R"({"schema":{"type":"object"}})");
  ASSERT_TRUE(report_bare_collections(cluster, epoch, *definition.source));
  EXPECT_THAT(notices(), ElementsAre());
}

TEST_F(HubStatusTest, RecordsThatTheExportHasNotReachedAreItsBacklog) {
  AdapterHealth health;
  health.hosting.hosts[1] = {};
  order("A");
  order("B");
  export_all();
  EXPECT_EQ(outbound_backlog(cluster.state, "erp", health, &definition), Backlog{});
  for (const char* id : {"B", "C", "C"}) order(id);
  EXPECT_EQ(outbound_backlog(cluster.state, "erp", health, nullptr), Backlog{2});
  for (int i = 0; i < 2'100; ++i) cluster.put(hub::paths, "other/source", std::to_string(i));
  order("D");
  EXPECT_EQ(outbound_backlog(cluster.state, "erp", health, &definition), Backlog{3});
}

TEST_F(HubStatusTest, OnlyARunningSourceKnowsItsBacklog) {
  AdapterHealth health;
  PathRow& row = health.paths.emplace_back().row;
  row.path = source_path;
  EXPECT_EQ(inbound_backlog(health), Backlog{});
  row.waiting = 180;
  EXPECT_EQ(inbound_backlog(health), Backlog{180});
  row.waiting = 0;
  EXPECT_FALSE(inbound_backlog(health).is_complete);
  row.waiting.reset();
  health.hosting.placed.paused = true;
  EXPECT_FALSE(inbound_backlog(health).is_complete);
}

TEST_F(HubStatusTest, OnlyTheSuccessorOfAVanishedAdapterStartsPaused) {
  use_kind(definition, "odbc", R"({"connection":"DSN=wms;PWD=a"})");
  const auto is_paused = [this](const std::string& settings) {
    AdapterDefinition renamed = definition;
    renamed.name = "new";
    json::merge(renamed.settings, json::parse(settings).value());
    renamed.capabilities = built_in_kinds().capabilities_of("odbc", renamed.settings);
    return !pause_if_renamed(cluster.state, renamed).empty();
  };
  offer(1, "new", "h");
  export_all();
  EXPECT_FALSE(is_paused("{}")) << "nothing was sent";
  order("A");
  export_all();
  EXPECT_TRUE(is_paused(R"({"connection":"DSN=wms;PWD=b","dialect":"mysql"})"));
  EXPECT_FALSE(is_paused(R"({"connection":"DSN=mes"})"));
  EXPECT_FALSE(is_paused(R"({"marker_name":"erp"})"));
  offer(2, "erp", "other");
  EXPECT_FALSE(is_paused("{}")) << "two adapters share a database";
  offer(2, "erp", "h");
  EXPECT_TRUE(is_paused("{}")) << "only one node has the new name yet";
}

}  // namespace
}  // namespace mainstay::integration
