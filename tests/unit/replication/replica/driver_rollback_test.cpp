// Tests how a driver handles a conflict with its leader's log, and arbitrary frames from its peers.
#include <gmock/gmock.h>

#include "tests/harness/effort.hpp"
#include "tests/unit/replication/consensus/arbitrary_messages.hpp"
#include "tests/unit/replication/replica/driver_fixture.hpp"

namespace mainstay::replica {
namespace {

using consensus::Message;
using consensus::MessageType;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

// Runs node 1 of a three-node cluster. The test acts as its leader.
class DriverRollbackTest : public ::testing::Test {
 protected:
  static Message from_node_2(MessageType type, consensus::Term term, consensus::Index commit) {
    return {.type = type,
            .from = NodeId{2},
            .to = NodeId{1},
            .from_incarnation = Incarnation{22},
            .to_incarnation = Incarnation{11},
            .term = term,
            .commit = commit,
            .entries = {},
            .snapshot = {}};
  }

  void commit_first_entry(consensus::Term term, consensus::EntryKind kind) {
    Message append = from_node_2(MessageType::append, term, 1);
    append.entries.push_back({1, term, kind, Bytes{}, nullptr});
    node.driver->receive(NodeId{2}, wire::ConsensusMessages{{append}});
    node.run_ticks(1);
  }

  void keep_leading(consensus::Term term, consensus::Index commit) {
    for (int i = 0; i < 30; ++i) {
      node.driver->step({from_node_2(MessageType::heartbeat, term, commit)});
      node.run_ticks(5);
    }
  }

  TestNode node{1, members_of(3)};
};

TEST_F(DriverRollbackTest, ARolledBackNodeStartsOver) {
  keep_leading(1, 5);
  EXPECT_THAT(node.evidence, ElementsAre(HasSubstr("node 1 was rolled back")));
  EXPECT_TRUE(node.driver->view().quarantined);
  EXPECT_FALSE(node.driver->holds_lost_writes());
}

TEST_F(DriverRollbackTest, ANodeWithLostWritesKeepsThemWhateverTheHashesSay) {
  commit_first_entry(1, consensus::EntryKind::batch);
  commit_first_entry(2, consensus::EntryKind::noop);
  for (std::uint64_t id = 1; id <= 3; ++id)
    node.driver->state_hash(NodeId{id}, 1, Hash128{id == 1 ? 7U : 8U, 0});
  EXPECT_TRUE(node.evidence.empty());
  keep_leading(2, 0);
  EXPECT_THAT(node.evidence, ElementsAre(HasSubstr("has lost acknowledged writes")));
  EXPECT_EQ(node.driver->view().lost_writes, node.evidence.at(0));
}

TEST_F(DriverRollbackTest, AfterARestartItNeitherListensNorCampaigns) {
  DriverOptions options;
  options.lost_writes = "as before";
  TestNode again{1, members_of(3), options};
  again.driver->receive(NodeId{2},
                        wire::ConsensusMessages{{from_node_2(MessageType::heartbeat, 3, 0)}});
  again.run_ticks(100);
  EXPECT_TRUE(again.sent.empty());
  EXPECT_TRUE(again.driver->view().quarantined);
  EXPECT_EQ(again.driver->view().lost_writes, "as before");
}

wire::Body arbitrary_body(consensus::testing::ArbitraryMessages& draw, TestNode& node) {
  const consensus::Status status = node.driver->core().status();
  if (draw.one_in(12)) return wire::JoinRequest{draw.member(draw.around(3))};
  if (draw.one_in(12))
    return wire::StateHashReport{draw.around(status.commit), {draw.around(1), 0}};
  if (draw.one_in(12))
    return wire::AdminRequest{1, static_cast<wire::AdminRequest::Kind>(draw.around(3) % 6),
                              draw.member(draw.around(2)),
                              static_cast<record::ClusterVersion>(draw.around(1))};
  if (draw.one_in(12)) {
    record::Batch batch;
    batch.origin = NodeId{draw.around(2)};
    batch.commands.resize(draw.one_in(4) ? 0 : 1);
    return wire::ProposeRequest{1, Bytes{draw.one_in(4) ? "garbage" : wire::encode(batch)}};
  }
  return wire::ConsensusMessages{{draw.next(status, node.log)}};
}

TEST(DriverArbitraryFramesTest, NoFrameBreaksTheDriver) {
  std::size_t leading = 0, applied = 0;
  for (std::uint64_t seed = 1; seed <= harness::effort(100); ++seed) {
    SeededRandom random{seed};
    consensus::testing::ArbitraryMessages draw{random, 0, 11};
    TestNode node{1, members_of(3)};
    for (int step = 0; step < 300; ++step) {
      wire::Frame sent;
      sent.body = arbitrary_body(draw, node);
      auto frame = wire::decode_frame(Bytes{wire::encode(sent)});
      ASSERT_TRUE(frame) << "seed " << seed;
      node.driver->receive(NodeId{random.between(2, 4)}, std::move(frame->body));
      if (draw.one_in(4)) node.run_ticks(draw.one_in(6) ? 35 : 1);
      leading += node.driver->core().role() == CoreRole::leader ? 1 : 0;
    }
    for (std::size_t i = 0; i < node.applied.size(); ++i)
      ASSERT_EQ(node.applied[i].term, node.log.term(i + 1)) << "seed " << seed;
    applied += node.applied.size();
  }
  EXPECT_GT(leading, 0U);
  EXPECT_GT(applied, 0U);
}

}  // namespace
}  // namespace mainstay::replica
