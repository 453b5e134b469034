#include <gmock/gmock.h>

#include "runtime/base/metrics/history.hpp"
#include "tests/unit/api/fake_backend.hpp"

namespace mainstay::api {
namespace {

TEST(MetricHistoryRouteTest, GapsAreNullAndSilentMembersAreNamed) {
  const auto history = std::make_shared<metrics::History>();
  ApiOptions options = without_auth();
  options.history = history;
  ApiFixture node{options};
  node.backend.refusal = Error{Errc::deadline_exceeded, "no quorum"};
  for (const std::uint64_t id : {1, 2})
    node.backend.cluster_view.members.emplace_back().id = NodeId{id};
  const metrics::Step now = metrics::step_of(node.clock.wall());
  metrics::LoadSample busy;
  busy.reads = 12345.6;
  busy.write_latency[5] = 10;
  busy.adapters["erp"] = {3, 0};
  history->record(NodeId{1}, now - 4, busy);
  history->record(NodeId{1}, now - 2, {});

  const auto hour = ApiFixture::body_of(node.ask(http::Method::get, "/v1/metrics/history"));
  const auto text = [&hour](const char* pointer) {
    return boost::json::serialize(boost::json::value(hour).at_pointer(pointer));
  };
  EXPECT_EQ(hour.at("start"), "2023-11-14T22:13:00.000Z");
  EXPECT_EQ(text("/series/nodes"), "[1,null,1]");
  EXPECT_EQ(text("/series/reads_per_second"), "[12346,null,0]");
  EXPECT_EQ(hour.at("series").at("write_p50_ms"), boost::json::parse("[1.5,null,null]"));
  EXPECT_EQ(text("/missing_nodes"), "[2]");
  EXPECT_EQ(hour.at("adapters").at(0).at("messages_in_per_second"), 1.5);

  const auto day =
      ApiFixture::body_of(node.ask(http::Method::get, "/v1/metrics/history?range=day&node=2"));
  EXPECT_EQ(day.at("step_seconds"), 300);
  EXPECT_EQ(day.at("scope"), "node");
  EXPECT_EQ(day.at("series").at("reads_per_second"), boost::json::parse("[null]"));
}

TEST(MetricHistoryRouteTest, InvalidParametersAreRejected) {
  ApiFixture node;
  for (const std::string query : {"range=week", "node=0", "since=yesterday"})
    EXPECT_EQ(node.ask(http::Method::get, "/v1/metrics/history?" + query).status, 400) << query;
}

}  // namespace
}  // namespace mainstay::api
