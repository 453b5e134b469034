#include "runtime/replication/replica/participation.hpp"

#include <functional>

#include <gmock/gmock.h>

namespace mainstay::replica {
namespace {

// Node 1 leads the voters 1, 2 and 3. The test supplies the status of the Raft cores, and checks
// which voters take part, both as the leader sees it and as node 3 sees it.
class ParticipationTest : public testing::Test {
 protected:
  ParticipationTest() {
    for (const std::uint64_t id : {1, 2, 3}) {
      consensus::Member& member = leading.status.membership.members.emplace_back();
      member.id = NodeId{id};
      member.incarnation = Incarnation{id};
      leading.status.members.push_back({.id = NodeId{id},
                                        .state = consensus::ProgressState::replicate,
                                        .recently_active = true});
      leading.connected[NodeId{id}] = 1;
    }
    leading.status.id = leading.status.leader = NodeId{1};
    leading.status.term = 4;
    following = leading;
    following.status.id = NodeId{3};
    following.status.members.clear();
    leading.status.role = consensus::CoreRole::leader;
    commit(500);
    reach(2, 500);
  }

  consensus::MemberStatus& progress(std::uint64_t id) { return leading.status.members[id - 1]; }
  void commit(consensus::Index index) { leading.status.commit = leading.status.last = index; }
  void reach(std::uint64_t id, consensus::Index index) {
    progress(id).match = progress(id).applied = index;
  }
  static consensus::Message to_node_3(consensus::MessageType type) {
    consensus::Message message;
    message.type = type;
    message.from = NodeId{1};
    message.to = NodeId{3};
    message.to_incarnation = Incarnation{3};
    message.term = 4;
    return message;
  }
  void deliver(const consensus::Message& message) {
    wire::Body body = wire::ConsensusMessages{{message}};
    if (!old_leader) leader.add_report(body);
    follower.observe(body, now);
  }
  // Simulates one heartbeat interval.
  void beat() {
    now += Millis{50};
    at_leader = leader.update(leading, leading.status.commit, now);
    if (!cut_off) deliver(to_node_3(consensus::MessageType::heartbeat));
    at_follower = follower.update(following, progress(3).applied, now);
  }
  void beat_for(Millis time) {
    for (const MonotonicTime end = now + time; now < end;) beat();
  }

  View leading, following;
  ParticipationTracker leader{Incarnation{1}}, follower{Incarnation{3}};
  Participation at_leader, at_follower;
  MonotonicTime now{Millis{1'000'000}};
  bool old_leader = false, cut_off = false;
};

TEST_F(ParticipationTest, ANodeIsBehindUntilItReachesTheLeadersCommitIndex) {
  reach(3, 7);
  beat_for(Millis{1'000});
  EXPECT_FALSE(at_follower.caught_up);
  EXPECT_EQ(at_follower.leader_commit, 500U);
  EXPECT_EQ(at_follower.voters, 3U);
  EXPECT_EQ(at_follower.voters_taking_part, 2U);
  EXPECT_FALSE(at_follower.takes_part);
  reach(3, 500);
  beat();
  EXPECT_TRUE(at_follower.caught_up);
  EXPECT_TRUE(at_follower.takes_part);
  EXPECT_EQ(at_follower.voters_taking_part, 3U);
}

TEST_F(ParticipationTest, AFullDiskMakesTheOtherVotersIndispensable) {
  reach(3, 500);
  beat();
  EXPECT_FALSE(at_follower.space_needed);
  progress(2).disk_low = true;
  beat();
  EXPECT_TRUE(at_follower.space_needed);
  EXPECT_TRUE(at_leader.space_needed);
  EXPECT_THAT(at_leader.members_space_needed, testing::ElementsAre(NodeId{1}, NodeId{3}));
}

TEST_F(ParticipationTest, ALagThatVariesUnderLoadDoesNotFlap) {
  reach(3, 500);
  beat();
  for (int round = 1; round <= 1'000; ++round) {
    commit(leading.status.commit + 5'000);
    reach(2, leading.status.commit);
    if (round % 60 == 0) reach(3, leading.status.commit - 50'000);  // Node 3 lags by up to 3.5 s.
    beat();
    ASSERT_TRUE(at_follower.caught_up) << round;
    ASSERT_EQ(at_leader.voters_taking_part, 3U) << round;
  }
}

TEST_F(ParticipationTest, ANodeThatStallsFallsOutAfterFiveSeconds) {
  reach(3, 500);
  beat();
  commit(501);
  reach(2, 501);
  beat_for(Millis{4'900});
  EXPECT_TRUE(at_follower.caught_up);
  beat_for(Millis{200});
  EXPECT_FALSE(at_follower.caught_up);
  EXPECT_THAT(at_leader.members_taking_part, testing::ElementsAre(NodeId{1}, NodeId{2}));
}

TEST_F(ParticipationTest, ASnapshotEndsReadinessAtOnce) {
  reach(3, 500);
  beat();
  commit(900);
  consensus::Message offer = to_node_3(consensus::MessageType::snapshot);
  offer.snapshot.index = 800;
  deliver(offer);
  beat();
  EXPECT_TRUE(at_follower.needs_snapshot);
  EXPECT_FALSE(at_follower.caught_up);
  reach(3, 800);
  beat();
  EXPECT_FALSE(at_follower.needs_snapshot);
  EXPECT_FALSE(at_follower.caught_up) << "the entries after the snapshot are missing";
}

TEST_F(ParticipationTest, TheHeartbeatsOfAnOldLeaderAloneProveNothing) {
  old_leader = true;
  reach(3, 7);
  beat_for(Millis{1'000});
  EXPECT_FALSE(at_follower.caught_up);
  consensus::Message append = to_node_3(consensus::MessageType::append);
  append.commit = 500;
  deliver(append);
  beat();
  EXPECT_FALSE(at_follower.caught_up);
  reach(3, 500);
  beat_for(Millis{10'000});
  EXPECT_TRUE(at_follower.caught_up);
  EXPECT_EQ(at_follower.voters, 0U);
}

TEST_F(ParticipationTest, ANewLeaderMustApplyItsWholeLog) {
  leading.status.last = 900;
  reach(3, 500);
  beat();
  EXPECT_FALSE(at_leader.caught_up);
  EXPECT_FALSE(at_follower.caught_up);
}

TEST_F(ParticipationTest, SilenceIsNoProofOfBeingCurrent) {
  reach(3, 500);
  beat();
  const MonotonicTime last_heard = now;
  cut_off = true;
  beat_for(Millis{6'000});
  EXPECT_EQ(at_follower.current_as_of, last_heard);
  EXPECT_FALSE(at_follower.caught_up);
}

TEST_F(ParticipationTest, OnlyVotersThatAnswerAndStayCount) {
  reach(3, 500);
  const View well = leading;
  const std::vector<std::function<void()>> faults{
      // This happens when another incarnation of the node holds the connection.
      [this] { progress(3).recently_active = false; },
      [this] { leading.connected.erase(NodeId{3}); },
      [this] { progress(3).state = consensus::ProgressState::probe; },
      [this] { progress(3).state = consensus::ProgressState::snapshot; },
      [this] { progress(3).draining = true; },
      [this] { leading.status.membership.members[2].role = consensus::MemberRole::learner; }};
  for (const auto& fault : faults) {
    leading = well;
    beat();
    EXPECT_EQ(at_leader.voters_taking_part, 3U);
    fault();
    beat();
    EXPECT_THAT(at_leader.members_taking_part, testing::ElementsAre(NodeId{1}, NodeId{2}));
  }
}

}  // namespace
}  // namespace mainstay::replica
