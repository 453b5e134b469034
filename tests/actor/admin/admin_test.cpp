#include "actors/admin/admin.hpp"

#include <gtest/gtest.h>

#include "tests/actor/kit/actor_fixture.hpp"

namespace mainstay::admin {
namespace {

using namespace std::chrono_literals;

// Runs the admin actor of node 1, and records the requests that it sends to the local replica and
// to other nodes.
class AdminTest : public fixtures::ActorTest {
 protected:
  AdminTest() {
    auto ports = std::make_shared<Ports>();
    ports->replica = [this](replica::Administer ask) { local.push_back(ask.request); };
    ports->send = [this](NodeId to, Incarnation, wire::Body body) {
      remote.emplace_back(to, std::get<wire::AdminRequest>(std::move(body)));
    };
    actor = spawn<Admin>(NodeId{1}, view, ports);
  }

  void lead(std::uint64_t node) {
    replica::View shown;
    shown.status.membership.members = members;
    shown.status.leader = NodeId{node};
    view->set(std::make_shared<const replica::View>(shown));
  }

  void ask(std::chrono::milliseconds within = 10s,
           wire::AdminRequest::Kind kind = wire::AdminRequest::Kind::remove_member) {
    RunAdminRequest request;
    request.request.kind = kind;
    request.request.member.id = NodeId{3};
    request.request.version = version;
    request.deadline = now() + within;
    request.done = [this](Result<std::string> result) {
      ended.push_back(result ? *result : std::string{to_string(result.error().code)});
    };
    send_to(actor, std::move(request));
    settle();
  }

  void answer(const wire::AdminReply& reply) {
    wire::Frame frame;
    frame.from = NodeId{2};
    frame.body = reply;
    send_to(actor, peer_link::FrameReceived{frame});
    settle();
  }

  std::shared_ptr<replica::Published<replica::View>> view =
      std::make_shared<replica::Published<replica::View>>();
  caf::actor actor;
  std::vector<consensus::Member> members;
  record::ClusterVersion version = 0;
  std::vector<wire::AdminRequest> local;
  std::vector<std::pair<NodeId, wire::AdminRequest>> remote;
  std::vector<std::string> ended;
};

TEST_F(AdminTest, ALeaderAsksItsOwnReplica) {
  lead(1);
  ask();
  ASSERT_EQ(local.size(), 1u);
  EXPECT_TRUE(remote.empty());
  send_to(actor, replica::AdministerReply{{local[0].id, true, Errc::not_leader, ""}});
  settle();
  EXPECT_EQ(ended, std::vector<std::string>{"node 3 is not a member"});
}

TEST_F(AdminTest, TheEndOfADrainGoesOnlyToALinkedNode) {
  members.emplace_back().id = NodeId{3};
  lead(0);
  ask(10s, wire::AdminRequest::Kind::end_drain);
  EXPECT_EQ(ended, std::vector<std::string>{"not_ready"});
  send_to(actor, peer_link::PeerUp{NodeId{3}, Incarnation{33}, BootId{1}, {}, {}});
  ask(10s, wire::AdminRequest::Kind::end_drain);
  ASSERT_EQ(remote.size(), 1U);
  EXPECT_EQ(remote[0].first, NodeId{3});
}

TEST_F(AdminTest, ARunningVoterGetsOnlyTheAddressesThatItAdvertises) {
  const consensus::Member stored{NodeId{3}, Incarnation{33}, consensus::MemberRole::voter,
                                 false,     "old:1",         "old:2"};
  members = {stored};
  lead(1);
  peer_link::PeerUp up{NodeId{3}, Incarnation{33}, BootId{1}, {}, {}};
  up.hello.peer_address = "new:1";
  up.hello.api_address = "new:2";
  send_to(actor, up);
  const auto add = [this, &stored](const char* peer, std::uint64_t incarnation) {
    RunAdminRequest request{{0, wire::AdminRequest::Kind::add_member, stored}, now() + 10s, {}};
    request.request.member.peer_address = peer;
    request.request.member.api_address = "new:2";
    request.request.member.incarnation = Incarnation{incarnation};
    request.done = [this](Result<std::string> result) {
      ended.push_back(result ? *result : std::string{to_string(result.error().code)});
    };
    send_to(actor, std::move(request));
    settle();
  };
  add("typo:1", 33);
  add("new:1", 44);
  EXPECT_TRUE(local.empty());
  add("new:1", 33);
  send_to(actor, replica::AdministerReply{{local.at(0).id, true, Errc::not_leader, ""}});
  settle();
  EXPECT_EQ(ended,
            (std::vector<std::string>{"conflict", "conflict",
                                      "node 3 is a member: it remains a voter, with the addresses "
                                      "new:1 (for peers) and new:2 (for clients)"}));
}

TEST_F(AdminTest, OthersAskTheLeaderAndItsSuccessorWhenItIsNoneAnyMore) {
  lead(2);
  ask();
  ASSERT_EQ(remote.size(), 1u);
  EXPECT_EQ(remote[0].first, NodeId{2});
  answer({remote[0].second.id, false, Errc::not_leader, "ask another"});
  lead(3);
  run_for(100ms);
  ASSERT_EQ(remote.size(), 2u);
  EXPECT_EQ(remote[1].first, NodeId{3});
  EXPECT_EQ(remote[1].second.id, remote[0].second.id);
  answer({remote[1].second.id, true, Errc::not_leader, ""});
  EXPECT_EQ(ended, std::vector<std::string>{"node 3 is not a member"});
}

TEST_F(AdminTest, WithoutALeaderItWaitsAndThenSaysThatNothingIsKnown) {
  ask(500ms);
  run_for(400ms);
  EXPECT_TRUE(ended.empty());
  EXPECT_TRUE(remote.empty());
  run_for(200ms);
  EXPECT_EQ(ended, std::vector<std::string>{"outcome_unknown"});
}

TEST_F(AdminTest, ARefusalThatTimeDoesNotCureIsTheAnswer) {
  lead(2);
  ask();
  answer({remote.at(0).second.id, false, Errc::not_found, "there is no node 3"});
  EXPECT_EQ(ended, std::vector<std::string>{"not_found"});
}

TEST_F(AdminTest, ANodeIsDrainedByItselfWhoeverLeads) {
  constexpr auto drain = wire::AdminRequest::Kind::drain;
  ask(10s, drain);
  EXPECT_EQ(ended, std::vector<std::string>{"not_found"}) << "not a member";
  ended.clear();
  members.emplace_back().id = NodeId{3};
  lead(0);
  ask(10s, drain);
  ASSERT_EQ(remote.size(), 1u);
  EXPECT_EQ(remote[0].first, NodeId{3});
  answer({remote[0].second.id, true, Errc::internal, ""});
  EXPECT_EQ(
      ended,
      std::vector<std::string>{
          "node 3 drains: it cannot become the leader, and it serves requests until you stop it"});
}

// The cluster version may just have been raised, and this node's view may not show that yet.
TEST_F(AdminTest, TheLeaderDecidesWhetherTheClusterAlreadyHasAVersion) {
  members.emplace_back().id = NodeId{2};
  version = 1;
  lead(2);
  ask(10s, wire::AdminRequest::Kind::set_version);
  EXPECT_TRUE(ended.empty());
  ASSERT_EQ(remote.size(), 1u);
  answer({remote[0].second.id, true, Errc::internal, ""});
  EXPECT_EQ(ended, std::vector<std::string>{"the cluster has version 1"});
}

TEST_F(AdminTest, WhoeverWaitsWhenItEndsIsAnswered) {
  lead(2);
  ask();
  stop(actor);
  EXPECT_EQ(ended, std::vector<std::string>{"not_ready"});
}

}  // namespace
}  // namespace mainstay::admin
