#include "actors/gateway/gateway.hpp"

#include <gtest/gtest.h>

#include "runtime/replication/wire/codec.hpp"
#include "tests/actor/kit/actor_fixture.hpp"

namespace mainstay::gateway {
namespace {

using namespace std::chrono_literals;

// Runs the gateway actor, and records the messages that it sends to the replica and to other nodes.
class GatewayTest : public fixtures::ActorTest {
 protected:
  GatewayTest() {
    auto ports = std::make_shared<Ports>();
    ports->propose = [this](replica::ProposeBatch batch) { proposed.push_back(std::move(batch)); };
    ports->ask_read_point = [this](replica::AskReadPoint ask) { asked.push_back(ask.context); };
    ports->expect_outcomes = [this](replica::ExpectOutcomes) { ++announced; };
    ports->send = [this](NodeId to, Incarnation, wire::Body body) {
      sent.emplace_back(to, std::get<wire::ProposeRequest>(std::move(body)));
    };
    inbox = std::make_shared<Inbox>([this] {
      ++woken;
      send_to(gateway, InboxFilled{});
    });
    gateway = spawn<Gateway>(GatewayOptions{NodeId{1}, BootId{7}, 10ms}, inbox, admission, view,
                             storage, metrics, ports);
    settle();
  }

  void write(const std::string& operation, std::chrono::milliseconds within = 10s) {
    record::Command command = record::single({record::ActionKind::put, "orders", "A-1", {}});
    command.operation = operation;
    const std::size_t weight = 1000;
    ASSERT_TRUE(admission->enter(weight));
    inbox->push(WriteRequest{
        command, weight, now(), now() + within, [this](Result<record::Outcome> result) {
          outcomes.push_back(result ? "done" : std::string{to_string(result.error().code)});
        }});
    settle();
  }

  // Submits a request that waits for a later revision. It is a change feed if `feed` is set, and a
  // session read otherwise.
  void wait(record::Revision after, bool feed, std::chrono::milliseconds within = 10s) {
    ASSERT_TRUE(feed ? admission->enter_feed() : admission->enter(0));
    inbox->push(RevisionRequest{
        after, feed, now(), now() + within, [this](Result<record::Revision> revision) {
          outcomes.push_back(revision ? std::to_string(*revision)
                                      : std::string{to_string(revision.error().code)});
        }});
    settle();
  }

  // Submits a linearizable read.
  void read(std::chrono::milliseconds within = 10s) {
    ASSERT_TRUE(admission->enter(0));
    inbox->push(ReadRequest{now(), now() + within, [this](Result<void> result) {
                              outcomes.push_back(
                                  result ? "done" : std::string{to_string(result.error().code)});
                            }});
    settle();
  }

  // Publishes a revision as the applier does, which updates the shared state before it sends the
  // event.
  void show(record::Revision revision) {
    storage->revision = revision;
    send_to(gateway, storage::OwnOutcomes{revision, 3, {}, false});
    settle();
  }

  void lead(std::uint64_t node, std::uint64_t term) {
    send_to(gateway, replica::LeaderChanged{NodeId{node}, Incarnation{9}, term});
    settle();
  }

  // Changes the leader in the replica's published view without sending LeaderChanged. This happens
  // if that message went to a gateway that has since been restarted.
  void show_leader(std::uint64_t node, std::uint64_t term) {
    replica::View shown;
    shown.status.leader = NodeId{node};
    shown.status.term = term;
    view->set(std::make_shared<const replica::View>(shown));
  }

  void apply(std::uint64_t index, std::uint64_t term, std::uint64_t sequence) {
    record::BatchOutcome outcome;
    outcome.sequence = sequence;
    outcome.outcomes.resize(1);
    send_to(gateway, storage::OwnOutcomes{index, term, {outcome}, false});
    settle();
  }

  std::shared_ptr<Admission> admission = std::make_shared<Admission>();
  std::shared_ptr<replica::Published<replica::View>> view =
      std::make_shared<replica::Published<replica::View>>();
  std::shared_ptr<storage::SharedState> storage = std::make_shared<storage::SharedState>();
  metrics::NodeMetrics metrics{"test"};
  std::shared_ptr<Inbox> inbox;
  int woken = 0, announced = 0;
  caf::actor gateway;
  std::vector<replica::ProposeBatch> proposed;
  std::vector<std::pair<NodeId, wire::ProposeRequest>> sent;
  std::vector<std::uint64_t> asked;
  std::vector<std::string> outcomes;
};

TEST_F(GatewayTest, WritesWaitForALeaderAndGoToTheLocalReplica) {
  write("a");
  EXPECT_TRUE(proposed.empty());
  lead(1, 3);
  ASSERT_EQ(proposed.size(), 1u);
  EXPECT_EQ(wire::decode_batch(proposed[0].batch)->commands[0].operation, "a");
  EXPECT_EQ(admission->requests(), 1u);
  apply(5, 3, proposed[0].id);
  EXPECT_EQ(outcomes, std::vector<std::string>{"done"});
  EXPECT_EQ(admission->requests(), 0u);
  EXPECT_EQ(admission->bytes(), 0u);
}

TEST_F(GatewayTest, ThroughAnElectionTheSameOperationGoesToTheNextLeader) {
  lead(2, 3);
  write("a");
  ASSERT_EQ(sent.size(), 1u);
  EXPECT_EQ(sent[0].first, NodeId{2});
  lead(0, 3);
  lead(3, 4);
  ASSERT_EQ(sent.size(), 2u);
  EXPECT_EQ(sent[1].first, NodeId{3});
  EXPECT_EQ(wire::decode_batch(sent[1].second.batch)->commands[0].operation, "a");
  apply(9, 4, sent[1].second.id);
  EXPECT_EQ(outcomes, std::vector<std::string>{"done"});
}

TEST_F(GatewayTest, ALostReplyIsRepeatedUntilTheDeadline) {
  lead(2, 3);
  write("a", 2500ms);
  run_for(1900ms);
  EXPECT_EQ(sent.size(), 1u) << "a slow leader gets no copies";
  run_for(200ms);
  EXPECT_EQ(sent.size(), 2u);
  run_for(500ms);
  EXPECT_EQ(outcomes, std::vector<std::string>{"outcome_unknown"});
  EXPECT_EQ(admission->requests(), 0u);
}

TEST_F(GatewayTest, ALeaderOfWhichNoMessageToldIsSeenWhenItWakesUp) {
  write("a");
  EXPECT_TRUE(sent.empty());
  show_leader(2, 3);
  send_to(gateway, InboxFilled{});  // The node sends this message after it has started the gateway.
  settle();
  ASSERT_EQ(sent.size(), 1u);
  EXPECT_EQ(sent[0].first, NodeId{2});
}

TEST_F(GatewayTest, ARefusalMakesItLookWhoLeads) {
  lead(2, 3);
  write("a");
  ASSERT_EQ(sent.size(), 1u);
  show_leader(3, 4);
  wire::Frame frame;
  frame.from = NodeId{2};
  frame.body = wire::ProposeReply{sent[0].second.id, false, Errc::not_leader};
  send_to(gateway, peer_link::FrameReceived{frame});
  settle();
  run_for(20ms);
  ASSERT_EQ(sent.size(), 2u);
  EXPECT_EQ(sent[1].first, NodeId{3});
}

TEST_F(GatewayTest, WhileAReadPointIsAskedForRequestsWaitInTheInbox) {
  lead(2, 3);
  write("a");
  read();
  woken = 0;
  read();
  write("b");
  write("c");
  EXPECT_EQ(woken, 0);
  send_to(gateway, replica::ReadPoints{{{asked.at(0), 7}}});
  settle();
  EXPECT_EQ(asked.size(), 2U);
  ASSERT_EQ(sent.size(), 2U);
  EXPECT_EQ(wire::decode_batch(sent[1].second.batch)->commands.size(), 2U);
  apply(7, 3, 0);
  EXPECT_EQ(outcomes, std::vector<std::string>{"done"}) << "the second read needs a later point";
}

TEST_F(GatewayTest, AWriteWithoutAnotherBeforeItWaitsForNoReadPoint) {
  lead(2, 3);
  read();
  write("a");
  ASSERT_EQ(sent.size(), 1U);
  apply(5, 3, sent[0].second.id);
  write("b");
  EXPECT_EQ(sent.size(), 2U);
}

TEST_F(GatewayTest, WhatWaitsInTheInboxGoesToANewLeaderAtOnce) {
  lead(2, 3);
  write("a");
  read();
  write("b");
  lead(3, 4);
  ASSERT_EQ(sent.size(), 2U);
  EXPECT_EQ(wire::decode_batch(sent[1].second.batch)->commands.size(), 2U);
}

TEST_F(GatewayTest, WhatWaitsInTheInboxIsAnsweredWhenTheGatewayEnds) {
  lead(2, 3);
  read();
  read();
  caf::anon_send_exit(gateway, caf::exit_reason::user_shutdown);
  settle();
  EXPECT_EQ(outcomes, std::vector<std::string>(2, "not_ready"));
}

TEST_F(GatewayTest, WhatWaitsInTheInboxKeepsItsDeadline) {
  lead(2, 3);
  read(5ms);
  run_for(15ms);
  read(5ms);
  run_for(15ms);
  EXPECT_EQ(outcomes, std::vector<std::string>(2, "deadline_exceeded"));
}

TEST_F(GatewayTest, ReadsWaitForAReadPointAndForTheApply) {
  lead(2, 3);
  read();
  ASSERT_EQ(asked.size(), 1u);
  send_to(gateway, replica::ReadPoints{{{asked[0], 7}}});
  settle();
  EXPECT_TRUE(outcomes.empty());
  apply(7, 3, 0);
  EXPECT_EQ(outcomes, std::vector<std::string>{"done"});
  EXPECT_EQ(admission->requests(), 0u);
}

// The applier starts after the gateway, and sends no event for the applied index that it loads at
// startup.
TEST_F(GatewayTest, ReadsNeedNoNewEntryAfterAStart) {
  lead(2, 3);
  read();
  ASSERT_EQ(asked.size(), 1u);
  storage->applied = 7;
  send_to(gateway, replica::ReadPoints{{{asked[0], 7}}});
  run_for(50ms);
  EXPECT_EQ(outcomes, std::vector<std::string>{"done"});
}

TEST_F(GatewayTest, AFeedIsWokenByTheApplyThatBringsSomethingNew) {
  show(4);
  wait(4, true);
  wait(4, false);
  EXPECT_TRUE(outcomes.empty());
  show(5);
  EXPECT_EQ(outcomes, (std::vector<std::string>{"5", "5"}));
  EXPECT_EQ(admission->feeds(), 0u);
  EXPECT_EQ(admission->requests(), 0u);
}

TEST_F(GatewayTest, ABusyNodeWakesItsFeedsOncePerInterval) {
  run_for(100ms);
  show(200);
  EXPECT_TRUE(admission->are_feeds_paced());
  wait(200, true);
  wait(200, false);
  show(201);
  EXPECT_EQ(outcomes, std::vector<std::string>{"201"}) << "a session read is not paced";
  wait(150, true);
  EXPECT_EQ(outcomes.size(), 2U) << "nor is a feed that is catching up";
  show(202);
  run_for(80ms);
  EXPECT_EQ(outcomes.size(), 2U);
  run_for(40ms);
  EXPECT_EQ(outcomes.back(), "202") << "also if no further entry comes";
  EXPECT_FALSE(admission->are_feeds_paced());
  wait(202, true);
  show(203);
  EXPECT_EQ(outcomes.back(), "203");
}

TEST_F(GatewayTest, WhatWasAppliedWhileAWaiterWasOnItsWayIsNotMissed) {
  storage->revision = 5;  // The applier's event arrived before the request.
  wait(4, true);
  EXPECT_EQ(outcomes, std::vector<std::string>{"5"});
}

TEST_F(GatewayTest, AWaitForARevisionEndsAtItsDeadline) {
  show(4);
  wait(1'000'000, false, 100ms);
  wait(4, true, 100ms);
  run_for(90ms);
  EXPECT_TRUE(outcomes.empty());
  run_for(40ms);
  EXPECT_EQ(outcomes, (std::vector<std::string>{"deadline_exceeded", "4"}));
}

TEST_F(GatewayTest, AnEarlierDeadlineOfALaterWaitIsKept) {
  wait(0, true, 10s);
  wait(0, false, 100ms);
  run_for(99ms);
  EXPECT_TRUE(outcomes.empty());
  run_for(21ms);
  EXPECT_EQ(outcomes, std::vector<std::string>{"deadline_exceeded"});
}

TEST_F(GatewayTest, TheReplicaHearsOfWaitingClientsOnceIn50Milliseconds) {
  lead(2, 3);
  for (int round = 1; round <= 2; ++round) {
    for (const char* name : {"a", "b"}) write(name + std::to_string(round)), wait(5, false);
    EXPECT_EQ(announced, round);
    EXPECT_EQ(std::ssize(asked), round);
    run_for(50ms);
  }
}

TEST_F(GatewayTest, TheReplicaHearsOfAFeedOnlyWhileChangesArrive) {
  wait(0, true);
  EXPECT_TRUE(asked.empty());
  show(20);
  wait(20, true);
  EXPECT_EQ(asked.size(), 1U);
}

TEST_F(GatewayTest, ANodeThatStopsSendsItsFeedsElsewhere) {
  wait(4, true);
  send_to(gateway, EndFeeds{});
  settle();
  EXPECT_EQ(outcomes, std::vector<std::string>{"not_ready"});
  EXPECT_EQ(admission->feeds(), 0u);
}

TEST_F(GatewayTest, ARestartAnswersWhatItHeldAndTakesWhatCameMeanwhile) {
  lead(1, 3);
  write("a");
  stop(gateway);
  EXPECT_EQ(outcomes, std::vector<std::string>{"outcome_unknown"});
}

}  // namespace
}  // namespace mainstay::gateway
