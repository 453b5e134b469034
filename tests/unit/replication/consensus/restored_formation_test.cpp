#include "runtime/replication/consensus/restored_formation.hpp"

#include <gmock/gmock.h>

namespace mainstay::consensus {
namespace {

Member restored_node(std::uint64_t id, std::uint64_t incarnation = 0) {
  Member member;
  member.id = NodeId{id};
  member.incarnation = Incarnation{incarnation};
  return member;
}

Membership placeholders_for(Index entry, const Hash128& hash, std::uint64_t third = 3) {
  return restored_placeholders({restored_node(third), restored_node(1), restored_node(2)}, entry,
                               hash);
}

TEST(RestoredFormationTest, TheFingerprintCoversTheStateTheEntryAndTheNodes) {
  const std::uint64_t own = restored_fingerprint(placeholders_for(7, {1, 2}));
  EXPECT_NE(own, 0U);
  EXPECT_EQ(own, restored_fingerprint(placeholders_for(7, {1, 2})));
  EXPECT_NE(own, restored_fingerprint(placeholders_for(7, {1, 3})));
  EXPECT_NE(own, restored_fingerprint(placeholders_for(8, {1, 2})));
  EXPECT_NE(own, restored_fingerprint(placeholders_for(7, {1, 2}, 4)));
  EXPECT_EQ(restored_fingerprint({{restored_node(1, 5), restored_node(2, 5)}}), 0U);
}

TEST(RestoredFormationTest, TheLowestNodeFormsTheClusterWhenAllFingerprintsMatch) {
  RestoredFormation first{restored_node(1, 11), placeholders_for(7, {1, 2})};
  EXPECT_TRUE(first.on_waiting(restored_node(2, 22), first.fingerprint()));
  EXPECT_FALSE(first.on_waiting(restored_node(3, 33), first.fingerprint() + 2));
  EXPECT_THAT(first.missing(), ::testing::ElementsAre(NodeId{3}));
  EXPECT_FALSE(first.founders());
  EXPECT_TRUE(first.on_waiting(restored_node(3, 34), first.fingerprint()));
  EXPECT_EQ(first.founders(),
            (Membership{{restored_node(1, 11), restored_node(2, 22), restored_node(3, 34)}}));
  first.on_down(NodeId{2});
  EXPECT_FALSE(first.founders());
}

TEST(RestoredFormationTest, NoOtherNodeFormsIt) {
  RestoredFormation second{restored_node(2, 22), placeholders_for(7, {1, 2})};
  second.on_waiting(restored_node(1, 11), second.fingerprint());
  second.on_waiting(restored_node(3, 33), second.fingerprint());
  EXPECT_TRUE(second.missing().empty());
  EXPECT_FALSE(second.founders());
}

}  // namespace
}  // namespace mainstay::consensus
