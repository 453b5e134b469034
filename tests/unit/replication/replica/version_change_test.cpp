#include "runtime/replication/replica/version_change.hpp"

#include <gmock/gmock.h>

namespace mainstay::replica {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

View three_nodes() {
  View view;
  for (const std::uint64_t id : {1, 2, 3}) {
    consensus::Member member;
    member.id = NodeId{id};
    view.status.membership.members.push_back(member);
    view.connected[member.id] = 2;
  }
  return view;
}

TEST(VersionChangeTest, EveryMemberMustBeLinkedAndKnowIt) {
  View view = three_nodes();
  EXPECT_TRUE(check_version(view, 2));
  view.connected[NodeId{2}] = 1;
  view.connected.erase(NodeId{3});
  EXPECT_THAT(obstacles(view, 2),
              ElementsAre("the release on node 2 supports cluster versions only up to 1",
                          "node 3 is not connected"));
  EXPECT_THAT(obstacles(view, 1), ElementsAre("node 3 is not connected"));
  const auto refused = check_version(view, 2);
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, Errc::conflict);
  EXPECT_THAT(refused.error().message, HasSubstr("node 2"));
}

TEST(VersionChangeTest, NodesThatDifferStandInTheWay) {
  View view = three_nodes();
  view.hashes_agree = false;
  EXPECT_THAT(obstacles(view, 2), ElementsAre(HasSubstr("hashes differ")));
}

}  // namespace
}  // namespace mainstay::replica
