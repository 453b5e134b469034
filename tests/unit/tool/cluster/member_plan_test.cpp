#include "runtime/tool/cluster/member_plan.hpp"

#include <gtest/gtest.h>

namespace mainstay::tool {
namespace {

// Simulates three voters, of which node 1 is the leader.
class MemberPlanTest : public ::testing::Test {
 protected:
  MemberPlanTest() {
    cluster::ClusterView view;
    view.formed = true;
    view.leader = NodeId{1};
    view.members.resize(3);
    for (std::uint64_t id = 1; id <= 3; ++id) {
      view.members[id - 1].id = NodeId{id};
      view.members[id - 1].match = 5;
    }
    for (std::uint64_t id = 1; id <= 3; ++id) {
      NodeStatus& node = seen.nodes.emplace_back();
      node.id = view.self = NodeId{id};
      node.view = view;
    }
  }

  std::string removal_of(std::uint64_t id) const {
    wire::AdminRequest request;
    request.kind = wire::AdminRequest::Kind::remove_member;
    request.member.id = NodeId{id};
    const auto refusal = plan_cluster_action(seen, request).refusal;
    return refusal ? std::string{to_string(refusal->code)} : "accepted";
  }

  ClusterStatus seen;
};

TEST_F(MemberPlanTest, WithAllNodesUpAnyOfThemMayGo) {
  EXPECT_EQ(removal_of(2), "accepted");
}

TEST_F(MemberPlanTest, WhileANodeIsDownOrFrozenOnlyThatNodeMayGo) {
  seen.nodes[2].view.reset();
  EXPECT_EQ(removal_of(2), "conflict");
  EXPECT_EQ(removal_of(3), "accepted");
}

TEST_F(MemberPlanTest, ANodeThatOnlyTheToolCannotReachStillCounts) {
  seen.nodes[2].view.reset();
  seen.nodes[0].view.value().members[2].takes_part = true;
  EXPECT_EQ(removal_of(2), "accepted");
}

TEST_F(MemberPlanTest, WithoutTheLeaderNothingIsPromised) {
  seen.nodes[0].view.reset();
  EXPECT_EQ(removal_of(2), "not_ready");
}

}  // namespace
}  // namespace mainstay::tool
