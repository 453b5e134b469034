#include "runtime/replication/replica/driver.hpp"

#include <set>

#include <gtest/gtest.h>

#include "tests/unit/replication/replica/driver_fixture.hpp"

namespace mainstay::replica {
namespace {

TEST(DriverTest, AloneItLeadsStoresAppliesAndAnswers) {
  TestNode node{1, members_of(1)};
  node.elect();
  ASSERT_EQ(node.driver->core().role(), CoreRole::leader);
  EXPECT_EQ(node.leaders.back(), NodeId{1});
  node.propose(7);
  node.driver->run(1000);
  ASSERT_EQ(node.answers.size(), 1u);
  EXPECT_TRUE(node.answers[0].accepted);
  const std::size_t before = node.applied.size();
  node.catch_up();
  ASSERT_EQ(node.applied.size(), before + 1);
  EXPECT_EQ(node.applied.back().index, node.answers[0].index);
  EXPECT_EQ(node.batches_in(node.applied.back()), std::vector<std::uint64_t>{7});
}

TEST(DriverTest, NothingIsAppliedBeforeItIsStored) {
  TestNode node{1, members_of(1)};
  node.elect();
  node.propose(7);
  const std::size_t before = node.applied.size();
  node.driver->run(1000);
  node.driver->run(1000);
  EXPECT_EQ(node.applied.size(), before);
  ASSERT_EQ(node.persists.size(), 1u);
}

TEST(DriverTest, BatchesGatherWhileTheDiskIsBusy) {
  TestNode node{1, members_of(1)};
  node.elect();
  for (std::uint64_t id = 1; id <= 5; ++id) {
    node.propose(id);
    node.driver->tick(1);
    node.driver->run(1000);
  }
  // Two entries are being written to the disk. The other proposals wait until one write finishes.
  EXPECT_EQ(node.persists.size(), 2u);
  EXPECT_EQ(node.driver->proposals_waiting(), 3u);
  node.applied.clear();
  node.reported_applied = 0;
  node.catch_up();
  ASSERT_EQ(node.applied.size(), 3u);
  EXPECT_EQ(node.batches_in(node.applied[2]), (std::vector<std::uint64_t>{3, 4, 5}));
}

TEST(DriverTest, BatchesGatherUntilTheEntryBeforeIsCommittedOrATickHasPassed) {
  Room room{3};
  TestNode& leader = room.elect();
  const auto propose = [&leader](std::uint64_t id) {
    leader.propose(id);
    leader.driver->run(1000);
    leader.catch_up();
    return leader.driver->proposals_waiting();
  };
  EXPECT_EQ(propose(1), 0U);
  EXPECT_EQ(propose(2), 1U);
  EXPECT_EQ(propose(3), 2U);
  leader.run_ticks(1);
  EXPECT_EQ(leader.driver->proposals_waiting(), 0U) << "the others are far away";
  EXPECT_EQ(propose(4), 1U);
  room.run();
  EXPECT_EQ(leader.batches_in(leader.applied.back()), std::vector<std::uint64_t>{4});
}

TEST(DriverTest, WhereReadsLackTheProcessorBatchesGatherForATick) {
  Room room{3};
  TestNode& leader = room.elect();
  TestNode& follower = room.at(NodeId{leader.driver->core().status().id.value % 3 + 1});
  std::uint64_t context = 0, id = 0;
  const auto waiting_after_ticks = [&](Micros lateness) {
    for (int tick = 0; tick < 20; ++tick) {
      for (TestNode* reader : {&leader, &follower, &leader, &follower}) {
        reader->driver->ask_read_point(++context);
        room.run();
      }
      leader.driver->tick(1, lateness);
      room.run();
    }
    for (int batch = 0; batch < 3; ++batch) {
      leader.propose(++id);
      room.run();
    }
    return leader.driver->proposals_waiting();
  };
  EXPECT_EQ(waiting_after_ticks(Micros{100}), 0U);
  EXPECT_EQ(waiting_after_ticks(Micros{1000}), 2U);
  room.tick();
  EXPECT_EQ(leader.batches_in(leader.applied.back()), (std::vector<std::uint64_t>{5, 6}));
}

TEST(DriverTest, MuchDoesNotWaitForTheEntryBefore) {
  DriverOptions options;
  options.gathered_bytes_max = 1;
  TestNode node{1, members_of(1), options};
  node.elect();
  for (std::uint64_t id = 1; id <= 2; ++id) {
    node.propose(id);
    node.driver->run(1000);
  }
  EXPECT_EQ(node.persists.size(), 2u);
}

// Counts the version-change entries in the log after the cluster has had two leaders. `known` is
// the highest version that the members support. They report it only after the first election.
std::ptrdiff_t version_changes_at_first(record::ClusterVersion known) {
  DriverOptions options;
  options.first_version = options.version_max = 2;
  Room room{3, options};
  room.elect();
  for (const auto& node : room.nodes)
    for (const std::uint64_t peer : {1, 2, 3}) node->driver->peer_up(NodeId{peer}, known, "");
  room.tick();
  room.gone = room.leader()->driver->core().status().id;
  const TestNode& second = room.elect();
  room.tick();
  return std::count_if(second.applied.begin(), second.applied.end(), [](const auto& entry) {
    return entry.kind == consensus::EntryKind::version;
  });
}

TEST(DriverTest, ANewClusterGoesToTheVersionThatAllKnowOnce) {
  EXPECT_EQ(version_changes_at_first(2), 1);
  EXPECT_EQ(version_changes_at_first(1), 0);
}

TEST(DriverTest, AFollowerRefusesProposals) {
  TestNode node{1, members_of(3)};
  node.propose(7);
  node.driver->run(1000);
  ASSERT_EQ(node.answers.size(), 1u);
  EXPECT_FALSE(node.answers[0].accepted);
  EXPECT_EQ(node.answers[0].refused, Errc::not_leader);
}

TEST(DriverTest, AVoteIsSentOnlyOnceItIsDurable) {
  TestNode node{2, members_of(3)};
  consensus::Message vote;
  vote.type = consensus::MessageType::vote;
  vote.from = NodeId{1};
  vote.from_incarnation = Incarnation{11};
  vote.to = NodeId{2};
  vote.to_incarnation = Incarnation{22};
  vote.term = 1;
  vote.forced = true;
  node.driver->step({vote});
  node.driver->run(1000);
  EXPECT_EQ(node.trace, std::vector<std::string>{"persist"});
  node.catch_up();
  ASSERT_FALSE(node.sent.empty());
  EXPECT_EQ(std::get<wire::ConsensusMessages>(node.sent[0].second).messages[0].type,
            consensus::MessageType::vote_reply);
}

TEST(DriverTest, ThreeNodesCommitAndAnswerTheProposer) {
  Room room{3};
  TestNode& leader = room.elect();
  leader.propose(7);
  room.run();
  room.tick();
  for (int i = 0; i < 10; ++i) room.tick();
  for (auto& node : room.nodes) {
    ASSERT_FALSE(node->applied.empty());
    EXPECT_EQ(node->applied.back().index, leader.answers[0].index);
  }
}

TEST(DriverTest, AReadPointIsConfirmedByTheMajority) {
  Room room{3};
  TestNode& leader = room.elect();
  leader.driver->ask_read_point(99);
  room.run();
  ASSERT_EQ(leader.reads.size(), 1u);
  EXPECT_EQ(leader.reads[0].context, 99u);
  EXPECT_GT(leader.reads[0].index, 0u);
}

consensus::Message offer_of(consensus::Index index, consensus::Term term, const char* id) {
  consensus::Message offer;
  offer.type = consensus::MessageType::snapshot;
  offer.from = NodeId{1};
  offer.from_incarnation = Incarnation{11};
  offer.to = NodeId{2};
  offer.to_incarnation = Incarnation{22};
  offer.term = term;
  offer.snapshot.index = index;
  offer.snapshot.term = term;
  offer.snapshot.id = id;
  offer.snapshot.membership = members_of(3);
  return offer;
}

TEST(DriverTest, NoSecondSnapshotIsPulledWhileOneIsBeingInstalled) {
  TestNode node{2, members_of(3)};
  const auto pulls = [&node] { return std::count(node.trace.begin(), node.trace.end(), "pull"); };
  node.driver->step({offer_of(100, 1, "first")});
  node.driver->run(1000);
  ASSERT_EQ(pulls(), 1);
  node.driver->snapshot_received(offer_of(100, 1, "first").snapshot, true);
  node.driver->run(1000);
  while (!node.persists.empty()) {
    node.driver->stored(node.persists.front().mark.sequence);
    node.persists.pop_front();
  }
  node.driver->run(1000);
  ASSERT_EQ(std::count(node.trace.begin(), node.trace.end(), "install"), 1);
  node.driver->step({offer_of(200, 1, "second")});
  node.driver->run(1000);
  EXPECT_EQ(pulls(), 1);
  ASSERT_FALSE(node.sent.empty());
  EXPECT_TRUE(std::get<wire::ConsensusMessages>(node.sent.back().second).messages.back().reject);
  node.driver->applied(100);
  node.driver->step({offer_of(200, 1, "second")});
  node.driver->run(1000);
  EXPECT_EQ(pulls(), 2);
}

TEST(DriverTest, AFrameHoldsNoMoreMessagesThanItsReaderTakes) {
  TestNode node{2, members_of(3)};
  consensus::Message ask;
  ask.type = consensus::MessageType::pre_vote;
  ask.from = NodeId{1};
  ask.from_incarnation = Incarnation{11};
  ask.to = NodeId{2};
  ask.to_incarnation = Incarnation{22};
  ask.term = 1;
  const std::size_t many = limits::frame_messages_max + 5;
  node.driver->step(std::vector<consensus::Message>(many, ask));
  node.driver->run(1000);
  node.catch_up();
  std::size_t messages = 0;
  for (const auto& [to, body] : node.sent) {
    const std::size_t count = std::get<wire::ConsensusMessages>(body).messages.size();
    EXPECT_LE(count, limits::frame_messages_max);
    messages += count;
  }
  EXPECT_EQ(messages, many);
}

wire::AdminRequest removal_of(NodeId node) {
  wire::AdminRequest request;
  request.id = 5;
  request.kind = wire::AdminRequest::Kind::remove_member;
  request.member.id = node;
  return request;
}

TEST(DriverTest, AMembershipChangeIsAnsweredOnceItIsCommitted) {
  Room room{3};
  TestNode& leader = room.elect();
  for (int i = 0; i < 10; ++i) room.tick();
  const NodeId other = leader.driver->core().status().id == NodeId{3} ? NodeId{2} : NodeId{3};
  leader.driver->administer(NodeId{}, removal_of(other));
  EXPECT_TRUE(leader.admin.empty());
  // A repeated request must not report success either, because the change is not yet committed.
  leader.driver->administer(NodeId{}, removal_of(other));
  ASSERT_EQ(leader.admin.size(), 1u);
  EXPECT_FALSE(leader.admin[0].done);
  EXPECT_EQ(leader.admin[0].refused, Errc::busy);
  room.run();
  ASSERT_EQ(leader.admin.size(), 2u);
  EXPECT_TRUE(leader.admin[1].done);
  EXPECT_EQ(leader.driver->core().membership().members.size(), 2u);
}

TEST(DriverTest, ALeaderThatIsRemovedAnswersThatItIs) {
  Room room{3};
  TestNode& leader = room.elect();
  for (int i = 0; i < 10; ++i) room.tick();
  leader.driver->administer(NodeId{}, removal_of(leader.driver->core().status().id));
  room.run();
  EXPECT_NE(leader.driver->core().role(), CoreRole::leader);
  ASSERT_EQ(leader.admin.size(), 1u);
  EXPECT_TRUE(leader.admin[0].done);
}

TEST(DriverTest, WhileAVoterIsSilentTheOtherOneIsNotRemoved) {
  Room room{3};
  TestNode& leader = room.elect();
  const NodeId self = leader.driver->core().status().id;
  const NodeId silent = self == NodeId{3} ? NodeId{2} : NodeId{3};
  room.gone = silent;
  for (int i = 0; i < 200; ++i) room.tick();
  ASSERT_EQ(leader.driver->core().role(), CoreRole::leader);
  leader.driver->administer(NodeId{}, removal_of(NodeId{6 - self.value - silent.value}));
  ASSERT_EQ(leader.admin.size(), 1u);
  EXPECT_EQ(leader.admin[0].refused, Errc::conflict);
  leader.driver->administer(NodeId{}, removal_of(silent));
  room.run();
  ASSERT_EQ(leader.admin.size(), 2u);
  EXPECT_TRUE(leader.admin[1].done);
}

TEST(DriverTest, AVoterWhoseLinkHasJustEndedDoesNotCountAsAnswering) {
  Room room{3};
  TestNode& leader = room.elect();
  for (int i = 0; i < 10; ++i) room.tick();
  const NodeId self = leader.driver->core().status().id;
  const NodeId killed = self == NodeId{3} ? NodeId{2} : NodeId{3};
  leader.driver->peer_up(killed, 1);
  leader.driver->peer_down(killed);
  leader.driver->administer(NodeId{}, removal_of(NodeId{6 - self.value - killed.value}));
  ASSERT_EQ(leader.admin.size(), 1u);
  EXPECT_EQ(leader.admin[0].refused, Errc::conflict);
}

// The new leader has not yet seen the old leader time out, but must not count it as responding.
TEST(DriverTest, RightAfterAFailoverTheLastOtherVoterIsNotRemoved) {
  Room room{3};
  const NodeId dead = room.elect().driver->core().status().id;
  room.gone = dead;
  TestNode& leader = room.elect();
  const NodeId self = leader.driver->core().status().id;
  leader.driver->administer(NodeId{}, removal_of(NodeId{6 - self.value - dead.value}));
  ASSERT_EQ(leader.admin.size(), 1u);
  EXPECT_EQ(leader.admin[0].refused, Errc::conflict);
  EXPECT_NE(leader.admin[0].message.find("not responding: node " + to_string(dead)),
            std::string::npos)
      << leader.admin[0].message;
}

TEST(DriverTest, ATransferIsAnsweredWhenTheOtherLeads) {
  Room room{3};
  TestNode& leader = room.elect();
  for (int i = 0; i < 10; ++i) room.tick();
  wire::AdminRequest request;
  request.id = 5;
  request.kind = wire::AdminRequest::Kind::transfer;
  leader.driver->administer(NodeId{}, request);
  room.run();
  ASSERT_EQ(leader.admin.size(), 1u);
  EXPECT_TRUE(leader.admin[0].done);
  EXPECT_NE(leader.driver->core().role(), CoreRole::leader);
}

TEST(DriverTest, ATransferToADrainingNodeIsRejected) {
  Room room{3};
  TestNode& leader = room.elect();
  for (auto& node : room.nodes)
    if (&*node != &leader) node->driver->set_draining(true);
  for (int i = 0; i < 10; ++i) room.tick();
  wire::AdminRequest request;
  request.kind = wire::AdminRequest::Kind::transfer;
  for (const std::uint64_t target :
       {std::uint64_t{0}, leader.driver->core().status().id.value % 3 + 1}) {
    leader.admin.clear();
    request.member.id = NodeId{target};
    leader.driver->administer(NodeId{}, request);
    room.run();
    ASSERT_EQ(leader.admin.size(), 1u);
    EXPECT_TRUE(leader.admin[0].message.contains("is draining")) << leader.admin[0].message;
    EXPECT_EQ(leader.driver->core().role(), CoreRole::leader);
  }
}

TEST(DriverTest, ATransferFailsIfAThirdNodeBecomesTheLeader) {
  Room room{3};
  TestNode& leader = room.elect();
  for (int i = 0; i < 10; ++i) room.tick();
  const std::uint64_t own = leader.driver->core().status().id.value;
  wire::AdminRequest request;
  request.kind = wire::AdminRequest::Kind::transfer;
  request.member.id = NodeId{own % 3 + 1};
  leader.driver->administer(NodeId{}, request);
  consensus::Message heartbeat;
  heartbeat.type = consensus::MessageType::heartbeat;
  heartbeat.from = NodeId{(own + 1) % 3 + 1};
  heartbeat.from_incarnation = Incarnation{heartbeat.from.value * 11};
  heartbeat.to = NodeId{own};
  heartbeat.to_incarnation = Incarnation{own * 11};
  heartbeat.term = leader.driver->core().term() + 1;
  leader.driver->step({heartbeat});
  leader.driver->run(1000);
  ASSERT_EQ(leader.admin.size(), 1u);
  EXPECT_FALSE(leader.admin[0].done);
  EXPECT_EQ(leader.admin[0].refused, Errc::conflict);
}

TEST(DriverTest, ANodeThatLostItsDiskIsTakenInAsALearner) {
  Room room{3};
  TestNode& leader = room.elect();
  for (int i = 0; i < 10; ++i) room.tick();
  consensus::Member again = leader.driver->core().membership().members[0];
  if (again.id == leader.driver->core().status().id)
    again = leader.driver->core().membership().members[1];
  again.incarnation = Incarnation{777};
  leader.driver->join(NodeId{99}, again);  // A request on behalf of another node is ignored.
  room.run();
  EXPECT_TRUE(leader.driver->core().membership().is_voter(again.id));
  leader.driver->join(again.id, again);
  room.run();
  EXPECT_TRUE(leader.driver->core().membership().is_voter(again.id)) << "the old one answers";
  room.gone = again.id;
  for (int i = 0; i < 200; ++i) room.tick();
  leader.driver->join(again.id, again);
  room.run();
  const consensus::Member* member = leader.driver->core().membership().find(again.id);
  EXPECT_EQ(member->incarnation, Incarnation{777});
  EXPECT_EQ(member->role, consensus::MemberRole::learner);
  EXPECT_TRUE(member->auto_promote);
}

TEST(DriverTest, ADumpHoldsTheLastInputs) {
  TestNode node{1, members_of(1)};
  node.elect();
  node.propose(7);
  node.driver->run(1000);
  node.catch_up();
  const auto recording = consensus::decode_recording(node.driver->inputs().dump());
  ASSERT_TRUE(recording);
  std::set<consensus::Input::Kind> kinds;
  for (const consensus::Input& input : recording->inputs) kinds.insert(input.kind);
  using Kind = consensus::Input::Kind;
  EXPECT_EQ(kinds,
            (std::set<Kind>{Kind::tick, Kind::propose, Kind::stored, Kind::applied, Kind::reach}));
}

TEST(DriverTest, ALeaderProposesACheckOnceASecondIfSomethingChanged) {
  TestNode node{1, members_of(1)};
  node.elect();
  node.run_ticks(300);
  EXPECT_EQ(node.checks(), 1);
  node.propose(1);
  node.run_ticks(300);
  EXPECT_EQ(node.checks(), 2);
}

TEST(DriverTest, WhatGrowsWithEachEntryDoesNotWaitForWrites) {
  TestNode node{1, members_of(1)};
  node.elect();
  node.work_left = true;
  node.propose(1);
  node.run_ticks(300);
  EXPECT_GT(node.checks(), 250);
  node.work_left = false;
  node.run_ticks(10);
  const auto before = node.checks();
  node.run_ticks(300);
  EXPECT_LE(node.checks(), before + 1);
}

}  // namespace
}  // namespace mainstay::replica
