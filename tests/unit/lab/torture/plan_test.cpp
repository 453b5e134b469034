#include "runtime/lab/torture/plan.hpp"

#include <set>

#include <gtest/gtest.h>

namespace mainstay::torture {
namespace {

std::vector<std::string> lines_of(const PlanOptions& options) {
  std::vector<std::string> lines;
  for (const Fault& fault : make_plan(options)) lines.push_back(to_string(fault));
  return lines;
}

TEST(TorturePlanTest, TheSameSeedGivesTheSamePlan) {
  const PlanOptions options{42, 5, Millis{600'000}};
  EXPECT_EQ(lines_of(options), lines_of(options));
  EXPECT_NE(lines_of(options), lines_of({43, 5, Millis{600'000}}));
}

TEST(TorturePlanTest, ALongerRunBeginsAsTheShorterOne) {
  const auto shorter = lines_of({7, 3, Millis{60'000}});
  const auto longer = lines_of({7, 3, Millis{600'000}});
  ASSERT_LT(shorter.size(), longer.size());
  EXPECT_TRUE(std::equal(shorter.begin(), shorter.end(), longer.begin()));
}

TEST(TorturePlanTest, FaultsComeOneAfterTheOtherAndEndBeforeTheLoad) {
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    const Millis length{120'000};
    Millis end{0};
    for (const Fault& fault : make_plan({seed, 3, length})) {
      EXPECT_GT(fault.at, end);
      EXPECT_LE(fault.node, 3U);
      EXPECT_GT(fault.lasts, Millis{0});
      end = fault.at + fault.lasts;
    }
    EXPECT_GT(end, Millis{60'000}) << "seed " << seed;
    EXPECT_LT(end, length - Millis{2000}) << "seed " << seed;
  }
}

TEST(TorturePlanTest, EveryKindComesBeforeOneComesAgain) {
  const auto plan = make_plan({11, 3, Millis{1'200'000}});
  ASSERT_GE(plan.size(), 2 * drawn_kinds);
  for (std::size_t round = 0; round < 2; ++round) {
    std::set<FaultKind> seen;
    for (std::size_t i = 0; i < drawn_kinds; ++i) seen.insert(plan[round * drawn_kinds + i].kind);
    EXPECT_EQ(seen.size(), drawn_kinds);
  }
}

TEST(TorturePlanTest, OneWayIsDrawnInBothDirections) {
  std::set<bool> deaf;
  for (const Fault& fault : make_plan({11, 3, Millis{3'600'000}}))
    if (fault.kind == FaultKind::one_way) deaf.insert(fault.deaf);
  EXPECT_EQ(deaf.size(), 2U);
}

// With two daemon programs, the plan must restart the nodes with every combination of them. Apart
// from that, its faults must be the same as in a run with one program.
TEST(TorturePlanTest, TwoProgramsMixInEveryWay) {
  const Millis length{3'600'000};
  const auto plan = make_plan({11, 3, length, true});
  const auto with_one = make_plan({11, 3, length});
  ASSERT_EQ(plan.size(), with_one.size());
  std::set<std::uint32_t> mixed;
  for (std::size_t i = 0; i < plan.size(); ++i) {
    Fault fault = plan[i];
    if (fault.kind == FaultKind::kill_all) mixed.insert(fault.others);
    std::uint32_t ended = ends_of(fault.kind) == Ends::nobody ? 0 : 7;
    if (ends_of(fault.kind) == Ends::one && fault.node != 0) ended = 1U << (fault.node - 1);
    EXPECT_EQ(fault.others & ~ended, 0U) << to_string(fault);
    fault.others = 0;
    EXPECT_EQ(to_string(fault), to_string(with_one[i]));
  }
  EXPECT_EQ(mixed.size(), 8U);
  Fault all{FaultKind::kill_all, 0, Millis{3000}, Millis{500}};
  all.others = 5;
  EXPECT_EQ(
      to_string(all),
      "3.0 s: kill all (current leader) for 0.5 s, then switch to the other release on node 1 3");
}

TEST(TorturePlanTest, TheVersionGoesUpAndDownInTurnOnceARound) {
  const auto plan = make_plan({11, 3, Millis{3'600'000}, true, true});
  ASSERT_GE(plan.size(), 4 * exercise_kinds);
  bool finalized = false;
  for (std::size_t i = 0; i < 4 * exercise_kinds; ++i) {
    EXPECT_FALSE(finalized && i % exercise_kinds == 0) << "after a whole round";
    if (need_of(plan[i].kind) != Need::version) continue;
    EXPECT_EQ(plan[i].kind, finalized ? FaultKind::downgrade : FaultKind::finalize);
    finalized = !finalized;
  }
  EXPECT_EQ(to_string(Fault{FaultKind::finalize, 2, Millis{3000}, Millis{500}}), "3.0 s: finalize");
  Fault down{FaultKind::downgrade, 0, Millis{3000}, Millis{500}};
  down.others = 4;
  EXPECT_EQ(to_string(down), "3.0 s: downgrade, then switch to the other release on node 3");
}

TEST(TorturePlanTest, ClocksJumpByDaysAndByYearsInBothDirections) {
  constexpr std::int64_t day = 86'400'000;
  std::set<std::pair<bool, bool>> ahead_and_years;
  for (const Fault& fault :
       make_plan({11, 3, Millis{600'000}, false, false, {FaultKind::clock_jump}})) {
    ASSERT_EQ(fault.kind, FaultKind::clock_jump);
    EXPECT_GE(std::abs(fault.amount), day);
    ahead_and_years.emplace(fault.amount > 0, std::abs(fault.amount) >= 365 * day);
  }
  EXPECT_EQ(ahead_and_years.size(), 4U);
  EXPECT_EQ(to_string(Fault{FaultKind::long_stop, 2, Millis{3000}, Millis{500}, 3 * day}),
            "3.0 s: long stop, 3.0 days for 0.5 s");
}

TEST(TorturePlanTest, AnExerciseDrawsNoFaultThatOlderReleasesDoNotSurvive) {
  EXPECT_EQ(kinds_drawn(false).size(), drawn_kinds);
  EXPECT_EQ(kinds_drawn(true).size(), exercise_kinds);
  for (const FaultKind kind : kinds_drawn(true)) EXPECT_FALSE(needs_one_release(kind));
}

TEST(TorturePlanTest, EachLayoutDrawsItsOwnFaultsWithCutsInBothDirections) {
  const auto drawn = [](Layout layout, FaultKind kind) {
    std::set<bool> directions;
    for (const Fault& fault : make_plan({11, 5, Millis{3'600'000}, false, false, {}, layout}))
      if (fault.kind == kind) directions.insert(fault.deaf);
    return directions.size();
  };
  EXPECT_EQ(drawn(Layout::zones, FaultKind::zone_one_way), 2U);
  EXPECT_EQ(drawn(Layout::zones, FaultKind::zone_kill), 1U);
  EXPECT_EQ(drawn(Layout::zones, FaultKind::take_over), 0U);
  EXPECT_EQ(drawn(Layout::regions, FaultKind::link_one_way), 2U);
  EXPECT_EQ(drawn(Layout::regions, FaultKind::take_over), 1U);
  EXPECT_EQ(drawn(Layout::regions, FaultKind::zone_kill), 0U);
  for (const FaultKind kind : kinds_of(Layout::one_site)) EXPECT_FALSE(is_site_fault(kind));
  EXPECT_EQ(to_string(Fault{FaultKind::zone_kill, 2, Millis{3000}, Millis{4000}}),
            "3.0 s: zone kill (site of node 2) for 4.0 s");
}

TEST(TorturePlanTest, EveryKindHasANameAndSaysWhatItNeeds) {
  std::set<std::string_view> names;
  for (std::size_t i = 0; i < fault_kinds; ++i) {
    const auto kind = static_cast<FaultKind>(i);
    names.insert(to_string(kind));
    EXPECT_EQ(leaves_majority(kind), kind != FaultKind::kill_all && kind != FaultKind::long_stop &&
                                         kind != FaultKind::long_idle);
  }
  EXPECT_EQ(names.size(), fault_kinds);
  EXPECT_EQ(need_of(FaultKind::bridge), Need::network);
  EXPECT_EQ(need_of(FaultKind::sync_stall), Need::hook);
  EXPECT_EQ(need_of(FaultKind::disk_full), Need::mount);
}

}  // namespace
}  // namespace mainstay::torture
