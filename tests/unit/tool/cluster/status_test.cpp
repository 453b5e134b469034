// Tests what `status` reports for nodes that it cannot reach. A monitoring system must never
// mistake such nodes for healthy ones.
#include "tests/unit/tool/fake_node.hpp"
#include "tests/unit/tool/three_voters.hpp"

namespace mainstay::tool {
namespace {

using testing::HasSubstr;
using testing::Not;

using StatusTest = ToolTest;

// A server that gives the same response to every request, as a proxy in front of a node might.
class Page {
 public:
  Page(int status, std::string body) {
    http::ServerOptions options;
    options.listen = {"127.0.0.1", 0};
    options.threads = 1;
    server_ =
        std::move(http::Server::start(options, sys::system_clock(),
                                      [status, body = std::move(body)](
                                          const http::Request&, const http::Responder& responder) {
                                        http::Response response;
                                        response.status = status;
                                        response.body = Bytes{std::string{body}};
                                        responder.answer(std::move(response));
                                      })
                      .value());
  }
  std::string address() const { return to_string(server_->endpoint()); }

 private:
  std::unique_ptr<http::Server> server_;
};

TEST_F(StatusTest, ARefusedTokenIsNoHealthyCluster) {
  const FakeNode node{api::with_hub()};
  const config::Settings wrong{{"MAINSTAY_ENDPOINTS", node.address()},
                               {"MAINSTAY_TOKEN", "mst_abcdefgh_" + std::string(43, 'x')}};
  const Ran status = run_tool({"status"}, wrong);
  EXPECT_EQ(status.code, 7);
  EXPECT_THAT(status.out, HasSubstr("token refused"));
  EXPECT_THAT(status.out, Not(HasSubstr("unreachable")));
  const auto document = boost::json::parse(run_tool({"status", "--json"}, wrong).out);
  EXPECT_FALSE(document.at("ready").as_bool());
  EXPECT_FALSE(document.at("nodes").at(0).at("ready").as_bool());
  EXPECT_EQ(run_tool({"status", "--watch", "--count", "2"}, wrong).code, 7);

  const Ran doctor = run_tool({"doctor"}, wrong);
  EXPECT_EQ(doctor.code, 7);
  EXPECT_THAT(doctor.out, HasSubstr("token-refused"));
  EXPECT_THAT(doctor.out, Not(HasSubstr("restart mainstayd")));
}

TEST_F(StatusTest, WhatOnlyAnswersIsNoNode) {
  for (const auto& [status, body] : {std::pair<int, std::string>{200, "<html>welcome</html>"},
                                     {200, "{}"},
                                     {502, "bad gateway"}}) {
    const Page page{status, body};
    const Ran ran = run_tool({"status", "--endpoint", page.address()});
    EXPECT_EQ(ran.code, 5) << body;
    EXPECT_THAT(ran.out, HasSubstr("no node's answer")) << body;
  }
}

TEST_F(StatusTest, TwoClustersAreNotOne) {
  FakeNode second;
  api::ClusterView view;
  view.formed = true;
  view.leader = view.self = NodeId{1};
  view.term = 5;
  view.cluster.words = {1, 2};
  view.members = {member_view(1, 1, true, "p:1", node_.address(), true)};
  node_.backend.cluster_view = view;
  EXPECT_EQ(tool({"status"}).code, 0);
  view.term = 4;
  view.cluster.words = {3, 4};
  view.members = {member_view(1, 1, true, "p:1", second.address(), true)};
  second.backend.cluster_view = view;
  const Ran both =
      run_tool({"status", "--endpoint", node_.address(), "--endpoint", second.address()});
  EXPECT_EQ(both.code, 5) << both.out;
  EXPECT_THAT(both.out, HasSubstr("of another cluster"));
}

TEST_F(StatusTest, ActorsInTroubleAreNamed) {
  api::ClusterView view;
  view.formed = true;
  view.leader = view.self = NodeId{1};
  view.role = "leader";
  view.members = {member_view(1, 1, true, "p:1", node_.address(), true)};
  view.actors = {{"gateway", "running", 0, ""}, {"low-stock", "failed", 5, "planted"}};
  node_.backend.cluster_view = view;
  const std::string screen = ok({"status"});
  EXPECT_THAT(screen, HasSubstr("node 1: low-stock is failed: planted"));
  EXPECT_THAT(screen, testing::Not(HasSubstr("gateway")));
}

TEST_F(StatusTest, ItFitsOnAScreen) {
  api::ClusterView view;
  view.cluster.words = {~0ULL, ~0ULL};
  view.formed = true;
  view.leader = view.self = NodeId{1};
  view.role = "follower";
  view.term = 12;
  view.commit = view.revision = 123'456'789;
  view.disk_free_bytes = 1000ULL << 30;
  view.disk_total_bytes = 2000ULL << 30;
  view.members = {member_view(1, 1, true, "p:1", node_.address(), true)};
  node_.backend.cluster_view = view;
  const std::size_t longer = std::string{"255.255.255.255:65535"}.size() - node_.address().size();
  std::istringstream lines{ok({"status"})};
  for (std::string line; std::getline(lines, line);) {
    const bool has_address = line.find(node_.address()) != std::string::npos;
    EXPECT_LE(line.size() + (has_address ? longer : 0), 80U) << line;
  }
}

using StatusOfThreeTest = ThreeVotersTest;

TEST_F(StatusOfThreeTest, AClusterThatRejectsWritesIsNotHealthy) {
  view(2).disk_low = true;
  EXPECT_THAT(ok({"status"}), Not(HasSubstr("rejects writes")));
  view(3).disk_low = true;
  const Ran full = tool({"status"});
  EXPECT_EQ(full.code, 5);
  EXPECT_THAT(full.out, HasSubstr("the cluster rejects writes"));
  EXPECT_THAT(tool({"status", "--json"}).out, HasSubstr("\"storage_full\":true"));
}

TEST_F(StatusOfThreeTest, HashesAgreeOnlyAfterAComparison) {
  for (std::uint64_t id = 1; id <= 3; ++id) view(id).checked_index = 0;
  EXPECT_THAT(ok({"status"}), Not(HasSubstr("agree")));
  EXPECT_THAT(tool_while({"status"}, [this] { view(2).checked_index = 500; }).out,
              HasSubstr("agree"));
}

TEST_F(StatusOfThreeTest, HashesDoNotAgreeWithoutALeader) {
  EXPECT_THAT(ok({"status"}), HasSubstr("agree"));
  for (std::uint64_t id = 1; id <= 3; ++id) view(id).leader = NodeId{};
  EXPECT_THAT(tool({"status"}).out, Not(HasSubstr("agree")));
}

TEST_F(StatusOfThreeTest, DrainingTheLastReadyNodeWarns) {
  voter(2).backend.ready_checks[1].ok = false;
  EXPECT_THAT(tool({"drain", "1"}).err, Not(HasSubstr("no other node is ready")));
  voter(3).backend.ready_checks[1].ok = false;
  const Ran last = tool({"drain", "1"});
  EXPECT_EQ(last.code, 0);
  EXPECT_THAT(last.err, HasSubstr("no other node is ready"));
}

}  // namespace
}  // namespace mainstay::tool
