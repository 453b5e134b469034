// No message from a peer may trigger an assertion, change a committed entry, or leave a disk that
// the core cannot start from.
#include "tests/unit/replication/consensus/arbitrary_messages.hpp"

#include <set>

#include <gtest/gtest.h>

#include "runtime/replication/consensus/invariants.hpp"
#include "tests/harness/effort.hpp"
#include "tests/unit/replication/consensus/cluster_fixture.hpp"

namespace mainstay::consensus::testing {
namespace {

// Makes the random calls that the code around the core could make between two messages.
void act_as_owner(Solo& solo, ArbitraryMessages& draw) {
  TestNode& one = solo.cluster[1];
  if (draw.one_in(6)) solo.tick(draw.one_in(4) ? 35 : 1);
  if (draw.one_in(3)) solo.cluster.store_next(1);
  if (draw.one_in(10)) static_cast<void>(solo.core().propose(value()).has_value());
  if (draw.one_in(20)) solo.core().read_index(draw.around(2));
  if (draw.one_in(60)) static_cast<void>(solo.core().transfer(node(draw.around(2))).has_value());
  if (draw.one_in(60)) solo.core().report_unreachable(node(2));
  if (draw.one_in(60)) one.disk.compact(one.durably_applied);
  if (!one.offers.empty() && draw.one_in(30)) solo.core().snapshot_lacks_writes(one.offers.back());
  if (!one.offers.empty() && draw.one_in(4))
    solo.core().snapshot_received(one.offers.back(), !draw.one_in(4));
}

TEST(ArbitraryMessagesTest, NoMessageBreaksTheCore) {
  std::set<CoreRole> roles;
  std::set<Conflict::Kind> conflicts;
  std::uint64_t snapshots = 0;
  for (std::uint64_t seed = 1; seed <= harness::effort(400); ++seed) {
    SeededRandom random{seed};
    ArbitraryMessages draw{random, 100, 1};
    Solo solo;
    TestNode& one = solo.cluster[1];
    one.disk_waits = draw.one_in(3);
    one.pulls = false;
    for (int step = 0; step < 300; ++step) {
      const Status before = solo.status();
      const std::optional<Term> committed = one.disk.term(one.durably_applied);
      const Index applied = one.durably_applied;
      solo.step_only(draw.next(before, one.disk));
      if (!draw.one_in(3)) solo.take();
      act_as_owner(solo, draw);
      const Status after = solo.status();
      ASSERT_EQ(violation(after), "") << "seed " << seed;
      ASSERT_GE(after.commit, before.commit) << "seed " << seed;
      if (applied >= one.disk.first_index()) {
        ASSERT_EQ(one.disk.term(applied), committed) << "seed " << seed;
      }
      roles.insert(after.role);
      if (after.conflict) conflicts.insert(after.conflict->kind);
      snapshots += after.installing_snapshot ? 1 : 0;
      if (draw.one_in(after.conflict ? 10 : 150)) solo.cluster.restart(1);
    }
  }
  EXPECT_EQ(roles.size(), 4U) << "the messages must reach every state";
  EXPECT_EQ(conflicts.size(), 3U);
  EXPECT_GT(snapshots, 0U);
}

}  // namespace
}  // namespace mainstay::consensus::testing
