#include "runtime/replication/replica/learner_pace.hpp"

#include <algorithm>
#include <string>

#include <gtest/gtest.h>

#include "tests/unit/replication/replica/driver_fixture.hpp"

namespace mainstay::replica {
namespace {

constexpr Micros busy_lateness{1500}, idle_lateness{50};

class LearnerPaceTest : public testing::Test {
 protected:
  LearnerPaceTest() { members_.members[2].role = consensus::MemberRole::learner; }

  // Simulates client writes for `ticks` ticks. Returns the number of append messages released
  // meanwhile.
  std::size_t run(int ticks, std::size_t bytes_per_tick, Micros lateness) {
    const std::size_t before = left_.size();
    for (int tick = 0; tick < ticks; ++tick) {
      pace_.count_written(bytes_per_tick);
      pace_.tick(1, lateness);
      for (const consensus::Message& message : pace_.release(members_))
        left_.push_back(message.index);
    }
    return left_.size() - before;
  }

  consensus::Message append_to(NodeId node) {
    consensus::Message message;
    message.type = consensus::MessageType::append;
    message.to = node;
    message.index = ++index_;
    message.entries.emplace_back().payload = payload_;
    return message;
  }

  void hold_backlog() {
    run(200, heavy, busy_lateness);
    for (int i = 0; i < 16; ++i) {
      consensus::Message message = append_to(learner);
      ASSERT_TRUE(pace_.applies_to(message, members_));
      pace_.hold(std::move(message));
    }
  }

  static constexpr NodeId voter{2}, learner{3};
  static constexpr std::size_t heavy = 2 * limits::mib / 100;

  const Bytes payload_{std::string(limits::mib, 'x')};
  consensus::Membership members_ = members_of(3);
  LearnerPace pace_;
  consensus::Index index_ = 0;
  std::vector<consensus::Index> left_;
};

TEST_F(LearnerPaceTest, ALearnerGetsTwiceTheWritesAndTheBaseRateInOrder) {
  hold_backlog();
  EXPECT_EQ(run(90, heavy, busy_lateness), 6U) << "5.4 MiB, and the sixth append is on credit";
  EXPECT_EQ(run(200, heavy, busy_lateness), 10U);
  EXPECT_TRUE(std::ranges::is_sorted(left_));
}

TEST_F(LearnerPaceTest, VotersAndHeartbeatsAreNeverHeld) {
  hold_backlog();
  EXPECT_FALSE(pace_.applies_to(append_to(voter), members_));
  consensus::Message heartbeat = append_to(learner);
  heartbeat.type = consensus::MessageType::heartbeat;
  EXPECT_FALSE(pace_.applies_to(heartbeat, members_));
}

TEST_F(LearnerPaceTest, NothingIsHeldWithAFreeProcessorOrFewWrites) {
  run(200, heavy, idle_lateness);
  EXPECT_FALSE(pace_.applies_to(append_to(learner), members_));
  run(400, heavy / 10, busy_lateness);
  EXPECT_FALSE(pace_.applies_to(append_to(learner), members_));
}

TEST_F(LearnerPaceTest, APromotionReleasesEverythingBeforeLaterAppends) {
  hold_backlog();
  members_ = members_of(3);
  EXPECT_TRUE(pace_.applies_to(append_to(learner), members_));
  EXPECT_EQ(pace_.release(members_).size(), 16U);
  EXPECT_FALSE(pace_.applies_to(append_to(learner), members_));
}

TEST_F(LearnerPaceTest, RepeatedProbesReplaceWhatIsHeld) {
  hold_backlog();
  for (int heartbeat = 0; heartbeat < 20; ++heartbeat) {
    index_ = 4;
    pace_.hold(append_to(learner));
  }
  ASSERT_EQ(run(100, heavy, busy_lateness), 1U);
  EXPECT_EQ(left_.back(), 5U);
}

TEST_F(LearnerPaceTest, AnAppendOfANewTermReplacesWhatIsHeld) {
  hold_backlog();
  consensus::Message message = append_to(learner);
  ++message.term;
  pace_.hold(std::move(message));
  EXPECT_EQ(run(100, heavy, busy_lateness), 1U);
}

TEST_F(LearnerPaceTest, ALostConnectionDropsWhatIsHeld) {
  hold_backlog();
  pace_.drop(learner);
  EXPECT_EQ(run(100, heavy, busy_lateness), 0U);
}

// Returns the ticks that a learner needs to catch up on 10 MB while clients write 2.5 MB per
// second.
int ticks_until_learner_caught_up(Micros lateness) {
  consensus::Membership members = members_of(2);
  members.members[1].role = consensus::MemberRole::learner;
  Room room{0};
  for (const std::uint64_t id : {1, 2})
    room.nodes.push_back(std::make_unique<TestNode>(id, members));
  room.gone = NodeId{2};
  TestNode& leader = room.elect();
  record::Batch batch;
  batch.origin = NodeId{1};
  batch.commands.push_back(
      record::single({record::ActionKind::put, "parts", "P-1", Bytes{std::string(25'000, '7')}}));
  const auto write_for_a_tick = [&] {
    ++batch.sequence;
    leader.driver->propose(NodeId{}, batch.sequence, Bytes{wire::encode(batch)});
    leader.driver->tick(1, lateness);
    room.run();
    EXPECT_EQ(leader.driver->proposals_waiting(), 0U);
  };
  for (int tick = 0; tick < 400; ++tick) write_for_a_tick();
  room.gone = NodeId{};
  int ticks = 0;
  for (; ticks < 1000 && room.at(NodeId{2}).log.last_index() < leader.log.last_index(); ++ticks)
    write_for_a_tick();
  return ticks;
}

TEST(DriverLearnerPaceTest, ABusyLeaderFeedsALearnerSlowlyUntilItHasCaughtUp) {
  EXPECT_LT(ticks_until_learner_caught_up(idle_lateness), 30);
  const int paced = ticks_until_learner_caught_up(busy_lateness);
  EXPECT_GT(paced, 150);
  EXPECT_LT(paced, 300);
}

}  // namespace
}  // namespace mainstay::replica
