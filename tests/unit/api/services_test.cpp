#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "runtime/cluster/placement/rows.hpp"
#include "tests/unit/api/hub_rows.hpp"

namespace mainstay::api {
namespace {

using http::Method;
using placement::services;

// Sets up three services. `low-stock` runs on node 1. `audit` runs on every node and has failed on
// node 2. `broken` has an invalid definition file.
class ServicesTest : public testing::Test, protected ApiFixture {
 protected:
  ServicesTest() {
    for (const char* name : {services.placed, services.nodes}) backend.declare(name);
    placement::Placement placed;
    placed.name = "low-stock", placed.node = 1, placed.boot = "b1", placed.epoch = 4;
    put_row(backend, services.placed, "low-stock", to_value(services, placed));
    for (const std::uint64_t node : {1, 2}) {
      placement::Node row;
      row.node = node, row.boot = "b" + std::to_string(node);
      row.candidates = {
          {"low-stock", "low-stock", "h", false, node == 1 ? "running" : "", ""},
          {"audit", "mine", "h", true, node == 1 ? "running" : "failed", node == 1 ? "" : "why"}};
      if (node == 2) row.mistakes = {{"broken", "broken.toml: no kind"}};
      put_row(backend, services.nodes, std::to_string(node), to_value(services, row));
    }
  }
  placement::Placement placed(const std::string& name) {
    return placement::placement_of(services, row_of(backend, services.placed, name)).value();
  }
};

TEST_F(ServicesTest, TheListTellsHowEachDoesAndWhereItIsWorst) {
  const auto all = items_of(ask(Method::get, "/v1/services"), "services");
  ASSERT_EQ(all.size(), 3u);
  EXPECT_EQ(all[0].at("service"), "audit");
  EXPECT_EQ(all[0].at("placement"), "each");
  EXPECT_EQ(all[0].at("state"), "failed");
  EXPECT_EQ(all[0].at("detail"), "why");
  EXPECT_TRUE(all[0].at("node").is_null());
  EXPECT_EQ(all[1].at("state"), "not defined");
  EXPECT_EQ(all[1].at("mistakes").at(0).at("mistake"), "broken.toml: no kind");
  EXPECT_EQ(all[2].at("state"), "running");
  EXPECT_EQ(all[2].at("node"), 1);
  EXPECT_EQ(all[2].at("epoch"), 4);
}

TEST_F(ServicesTest, AStuckServiceShowsItsReasonAndItsLag) {
  const placement::Node row{
      1,
      "b1",
      false,
      {{"low-stock", "low-stock", "h", false, "running", "", {70, "why", 3, ""}}},
      {}};
  put_row(backend, services.nodes, "1", to_value(services, row));
  const auto shown = items_of(ask(Method::get, "/v1/services"), "services").at(2);
  EXPECT_EQ(shown.at("state"), "stuck");
  EXPECT_EQ(shown.at("detail"), "why");
  EXPECT_EQ(shown.at("lag_seconds"), 70);
  EXPECT_EQ(shown.at("rejected_writes"), 3);
}

TEST_F(ServicesTest, ArePausedResumedAndMoved) {
  EXPECT_EQ(ask(Method::post, "/v1/services/low-stock/pause").status, 200);
  EXPECT_TRUE(placed("low-stock").paused);
  EXPECT_EQ(items_of(ask(Method::get, "/v1/services"), "services")[2].at("state"), "paused");
  EXPECT_EQ(ask(Method::post, "/v1/services/low-stock/resume").status, 200);
  EXPECT_EQ(ask(Method::post, "/v1/services/low-stock/move", R"({"to":2})").status, 200);
  EXPECT_FALSE(placed("low-stock").paused);
  EXPECT_EQ(placed("low-stock").prefer, 2u);
  EXPECT_EQ(ask(Method::post, "/v1/services/audit/pause").status, 201) << "it has no place";
  EXPECT_EQ(problem_of(ask(Method::post, "/v1/services/low-stock/move", R"({"to":3})")),
            "conflict");
  EXPECT_EQ(problem_of(ask(Method::post, "/v1/services/none/pause")), "not_found");
  EXPECT_EQ(problem_of(ask(Method::post, "/v1/services/A%2FB/pause")), "invalid_argument");
}

TEST_F(ServicesTest, AllShardsPauseInOneTransaction) {
  placement::Node row;
  row.node = 3, row.boot = "b3";
  for (const char* name : {"order", "order.1", "order.2"})
    row.candidates.push_back({name, "actor", "h", false, "", ""});
  put_row(backend, services.nodes, "3", to_value(services, row));
  backend.commands.clear();
  EXPECT_LT(ask(Method::post, "/v1/services/order/pause").status, 300);
  // Only the commands that change placements are counted, because another command writes the audit
  // entry.
  int placing = 0;
  for (const record::Command& command : backend.commands)
    if (!command.actions.empty() && command.actions.front().collection == services.placed)
      ++placing;
  EXPECT_EQ(placing, 1);
  for (const auto& shard : row.candidates) EXPECT_TRUE(placed(shard.name).paused);
  EXPECT_EQ(ask(Method::post, "/v1/services/order.1/resume").status, 200);
  for (const auto& shard : row.candidates) EXPECT_FALSE(placed(shard.name).paused);
  EXPECT_EQ(ask(Method::post, "/v1/services/order.3/pause").status, 404);
}

}  // namespace
}  // namespace mainstay::api
