#include "runtime/replication/replica/deferral.hpp"

#include <gtest/gtest.h>

#include "tests/unit/replication/replica/driver_fixture.hpp"

namespace mainstay::replica {
namespace {

// A cluster of three drivers. Messages are delivered one at a time, and the follower `near_` always
// responds before `far_`.
class DeferralTest : public ::testing::Test {
 protected:
  DeferralTest() {
    do {
      busy_tick();
    } while (last(*far_) == last(leader_) && writes_ < 20);
  }

  static NodeId id(const TestNode& node) { return node.driver->core().status().id; }
  static consensus::Index last(const TestNode& node) { return node.driver->core().status().last; }
  static consensus::Index applied(const TestNode& node) { return node.applied.back().index; }

  bool pass(TestNode& from, TestNode& to) {
    from.driver->run(1000);
    from.catch_up();
    const auto frame = std::ranges::find(from.sent, id(to), &std::pair<NodeId, wire::Body>::first);
    if (frame == from.sent.end() || id(to) == room_.gone) return false;
    to.driver->receive(id(from), std::move(frame->second));
    from.sent.erase(frame);
    ++frames_;
    return true;
  }
  void deliver() {
    while (pass(leader_, *near_) || pass(*near_, leader_) || pass(leader_, *far_) ||
           pass(*far_, leader_)) {
    }
  }
  void write() {
    leader_.propose(++writes_);
    deliver();
  }
  void tick() {
    for (TestNode* node : {&leader_, near_, far_}) {
      node->driver->tick(1);
      deliver();
    }
  }
  void busy_tick() {
    tick();
    for (int i = 0; i < 3; ++i) write();
  }

  Room room_{3};
  TestNode& leader_ = room_.elect();
  TestNode* near_ = &room_.at(NodeId{id(leader_).value % 3 + 1});
  TestNode* far_ = &room_.at(NodeId{id(*near_).value % 3 + 1});
  std::uint64_t writes_ = 0;
  int frames_ = 0;
};

TEST_F(DeferralTest, AWriteCostsTwoFramesAndTheRestFollowsWithTheTick) {
  const consensus::Index before = applied(*near_);
  frames_ = 0;
  for (int i = 0; i < 5; ++i) write();
  EXPECT_EQ(frames_, 10);
  EXPECT_EQ(applied(leader_), last(leader_));
  EXPECT_EQ(near_->log.last_index(), last(leader_));
  EXPECT_EQ(applied(*near_), before);
  tick();
  EXPECT_EQ(applied(*near_), last(leader_));
  EXPECT_EQ(applied(*far_), last(leader_));
}

TEST_F(DeferralTest, RareWritesReachEveryNodeAtOnce) {
  tick();
  for (int i = 0; i < 10; ++i) {
    tick();
    write();
    EXPECT_EQ(applied(*near_), last(leader_));
    EXPECT_EQ(applied(*far_), last(leader_));
  }
}

TEST_F(DeferralTest, AReadAtTheDeferredFollowerWaitsForNoTick) {
  ASSERT_LT(last(*far_), last(leader_));
  far_->driver->ask_read_point(7);
  deliver();
  EXPECT_EQ(far_->reads.at(0).index, last(leader_));
  EXPECT_EQ(applied(*far_), last(leader_));
}

TEST_F(DeferralTest, AWriteAtTheDeferredFollowerWaitsForNoTick) {
  far_->driver->expect_outcomes();
  leader_.propose(99, id(*far_));
  deliver();
  EXPECT_EQ(far_->batches_in(far_->applied.back()), std::vector<std::uint64_t>{99});
}

TEST_F(DeferralTest, AHangingFollowerDelaysOneWriteUntilTheTick) {
  room_.gone = id(*near_);
  write();
  EXPECT_LT(applied(leader_), last(leader_));
  tick();
  write();
  EXPECT_EQ(applied(leader_), last(leader_));
}

TEST_F(DeferralTest, AClosedLinkDelaysNoWrite) {
  room_.gone = id(*near_);
  write();
  leader_.driver->peer_down(room_.gone);
  deliver();
  EXPECT_EQ(applied(leader_), last(leader_));
}

TEST_F(DeferralTest, AFollowerThatHasBecomeFasterEntersTheQuorum) {
  std::swap(near_, far_);
  for (std::uint32_t i = 0; i < Deferral::race_every_ticks; ++i) busy_tick();
  EXPECT_EQ(last(*near_), last(leader_));
  EXPECT_LT(last(*far_), last(leader_));
}

TEST_F(DeferralTest, TheDeferredBytesAreBounded) {
  record::Batch batch;
  batch.commands.push_back(record::single({record::ActionKind::put, "orders", "A-1",
                                           Bytes{std::string(Deferral::deferred_bytes_max, '1')}}));
  leader_.driver->propose(NodeId{}, 99, Bytes{wire::encode(batch)});
  deliver();
  EXPECT_EQ(last(*far_), last(leader_));
}

TEST_F(DeferralTest, ATransferToTheDeferredFollowerWaitsForNoTick) {
  wire::AdminRequest request;
  request.kind = wire::AdminRequest::Kind::transfer;
  request.member.id = id(*far_);
  leader_.driver->administer(NodeId{}, request);
  room_.run();
  EXPECT_EQ(room_.leader(), far_);
}

TEST_F(DeferralTest, TheTimerOfTheDeferredFollowerElectsTheOtherOne) {
  room_.gone = id(leader_);
  for (TestNode* node : {near_, far_}) node->driver->peer_down(room_.gone);
  far_->run_ticks(3);
  room_.run();
  EXPECT_EQ(room_.leader(), near_);
}

TEST_F(DeferralTest, AFollowerThatAskedTooEarlyAsksAgainWhenTheDeferredOneMissesTheLeader) {
  room_.gone = id(leader_);
  for (TestNode* node : {near_, far_}) {
    for (int i = 0; i < 100 && node->driver->core().leader(); ++i) node->run_ticks(1);
    ASSERT_EQ(node->driver->core().role(), consensus::CoreRole::pre_candidate);
    room_.run();
  }
  EXPECT_EQ(room_.leader(), near_);
}

TEST_F(DeferralTest, AFollowerThatHearsTheLeaderJoinsNoCampaign) {
  room_.gone = id(leader_);
  far_->driver->peer_down(room_.gone);
  far_->run_ticks(3);
  room_.run();
  EXPECT_EQ(near_->driver->core().leader(), id(leader_));
}

TEST(DeferralWithFiveNodes, ANodeThatReachesOnlyItsRivalDoesNotInterruptIt) {
  Room room{5};
  TestNode& leader = room.elect();
  room.gone = leader.driver->core().status().id;
  const NodeId ahead{room.gone.value % 5 + 1}, rival{ahead.value % 5 + 1};
  const auto pass = [&room](NodeId from, NodeId to) {
    room.at(from).driver->run(1000);
    room.at(from).catch_up();
    for (auto& [receiver, body] : std::exchange(room.at(from).sent, {}))
      if (receiver == to) room.at(to).driver->receive(from, std::move(body));
  };
  leader.propose(1);
  leader.run_ticks(1);
  pass(room.gone, ahead);
  pass(ahead, NodeId{});
  ASSERT_GT(room.at(ahead).log.last_index(), room.at(rival).log.last_index());
  for (const NodeId node : {ahead, rival})
    for (int i = 0; i < 100 && room.at(node).driver->core().leader(); ++i)
      room.at(node).run_ticks(1);
  pass(ahead, NodeId{});
  pass(rival, ahead);
  pass(ahead, rival);
  EXPECT_EQ(room.at(rival).driver->core().role(), consensus::CoreRole::pre_candidate);
}

}  // namespace
}  // namespace mainstay::replica
