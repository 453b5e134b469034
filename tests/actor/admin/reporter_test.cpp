#include "actors/admin/reporter.hpp"

#include <gtest/gtest.h>

#include "tests/actor/kit/actor_fixture.hpp"
#include "tests/unit/api/fake_backend.hpp"
#include "tests/unit/operations/doctor/three_nodes.hpp"

namespace mainstay::admin {
namespace {

using namespace std::chrono_literals;

// Runs the reporter actor of node 1, which has a link to node 2.
class ReporterTest : public fixtures::ActorTest {
 protected:
  ReporterTest() {
    backend.cluster_view = doctor::healthy_report(1).view;
    ReporterParts parts;
    parts.node = NodeId{1};
    parts.backend = &backend;
    parts.send = [this](NodeId to, const wire::Body& body) {
      sent[to.value].push_back(
          cluster::decode_node_report(std::get<wire::StatusReport>(body).json.view()).value());
    };
    parts.reports = reports;
    actor = spawn<Reporter>(parts);
    link(2);
  }

  void link(std::uint64_t node, BootId boot = {}) {
    peer_link::PeerUp up{NodeId{node}, Incarnation{node}, boot, {}, {}};
    send_to(actor, up);
    settle();
  }
  void receive(const std::string& json) {
    wire::Frame frame;
    frame.from = NodeId{2};
    frame.body = wire::StatusReport{Bytes{json}};
    send_to(actor, peer_link::FrameReceived{frame});
    settle();
  }
  void receive_term(std::uint64_t term) {
    cluster::NodeReport report = doctor::healthy_report(2);
    report.view.term = term;
    receive(encode(report));
  }
  cluster::Heard heard() const { return reports->get()->at(NodeId{2}); }

  api::ManualClock clock;
  api::FakeBackend backend{clock};
  std::shared_ptr<replica::Published<cluster::NodeReports>> reports =
      std::make_shared<replica::Published<cluster::NodeReports>>();
  std::map<std::uint64_t, std::vector<cluster::NodeReport>> sent;
  caf::actor actor;
};

TEST_F(ReporterTest, ReportsEverySecond) {
  sent.clear();
  run_for(5s, 50ms);
  EXPECT_EQ(sent[2].size(), 5U);
}

TEST_F(ReporterTest, ReportsAChangeOfStateAtTheNextTick) {
  backend.cluster_view.draining = true;
  run_for(250ms, 50ms);
  EXPECT_TRUE(sent[2].back().view.draining);
}

TEST_F(ReporterTest, KeepsAReportOfTwoSecondsEarlier) {
  for (std::uint64_t term = 1; term <= 5; ++term) {
    run_for(1s, 50ms);
    receive_term(term);
    EXPECT_EQ(heard().earlier ? heard().earlier->view.term : 0, term < 3 ? 0 : term - 2);
  }
  run_for(4s, 50ms);
  receive_term(6);
  EXPECT_EQ(heard().earlier, nullptr) << "not across a silence";
}

TEST_F(ReporterTest, IgnoresInvalidReportsAndForgetsThoseOfAnEarlierRun) {
  receive("{");
  receive(encode(doctor::healthy_report(3)));
  EXPECT_EQ(heard().latest, nullptr);
  receive_term(1);
  send_to(actor, peer_link::PeerDown{NodeId{2}, {}, {}, ""});
  settle();
  EXPECT_FALSE(heard().linked);
  EXPECT_NE(heard().latest, nullptr);
  link(2, BootId{9});
  EXPECT_EQ(heard().latest, nullptr);
}

}  // namespace
}  // namespace mainstay::admin
