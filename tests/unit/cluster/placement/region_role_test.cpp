#include "runtime/cluster/placement/region_role.hpp"

#include "runtime/record/rows.hpp"
#include "tests/unit/cluster/placement/region_lab.hpp"

namespace mainstay::placement {
namespace {

using RegionRoleTest = RegionLabTest;

TEST_F(RegionRoleTest, OnlyThePrimaryMayAct) {
  const WallTime now{Millis{1'000'000}};
  EXPECT_TRUE(may_act(state, now));
  pair();
  EXPECT_TRUE(may_act(state, now));
  EXPECT_EQ(region_role(state).moved_at, 0u);
  become_south();
  EXPECT_FALSE(may_act(state, now));
  EXPECT_EQ(standby_detail(region_role(state)), "it runs in region north");
  EXPECT_FALSE(region_role(state).take_over);
}

TEST_F(RegionRoleTest, ARemovalThatPromotesIsATakeOverAndEndsTheTerm) {
  must(record::declare_rows("notes", "{}"));
  pair();
  become_south();
  record::Command write = record::single(record::put_action("notes", "a", json::Value::object()));
  write.checks.push_back(check_of_term(region_role(state).term));
  must(write);
  must(record::remove_region());
  EXPECT_TRUE(is_term_over(run(write), write));
  const RegionRole role = region_role(state);
  EXPECT_FALSE(role.is_paired());
  EXPECT_GT(role.moved_at, record::restored_revisions);
  EXPECT_TRUE(role.take_over.value().is_acknowledged);
}

}  // namespace
}  // namespace mainstay::placement
