#include "runtime/base/stagger.hpp"

#include <set>

#include <gtest/gtest.h>

namespace mainstay {
namespace {

TEST(Stagger, EightNodesInARowHavePlacesOfTheirOwn) {
  std::set<std::uint64_t> phases;
  for (std::uint64_t node = 5; node < 13; ++node) phases.insert(phase_of(NodeId{node}, 800));
  EXPECT_EQ(phases, (std::set<std::uint64_t>{0, 100, 200, 300, 400, 500, 600, 700}));
}

TEST(Stagger, ThreeNodesInARowLieAQuarterApartAtLeast) {
  for (std::uint64_t node = 1; node <= 8; ++node)
    for (const std::uint64_t other : {node + 1, node + 2}) {
      const auto apart = (800 + phase_of(NodeId{other}, 800) - phase_of(NodeId{node}, 800)) % 800;
      EXPECT_GE(apart, 200u) << node << " and " << other;
      EXPECT_LE(apart, 600u) << node << " and " << other;
    }
}

TEST(Stagger, ATurnComesAtTheNodesPlaceAndNeitherAtOnceNorLate) {
  for (std::uint64_t wall = 0; wall < 2000; ++wall) {
    const Millis wait = until_next_turn(NodeId{2}, Millis{1000}, wall);
    ASSERT_EQ((wall + static_cast<std::uint64_t>(wait.count())) % 1000, 375u) << wall;
    ASSERT_GE(wait, Millis{500}) << wall;
    ASSERT_LT(wait, Millis{1500}) << wall;
  }
}

}  // namespace
}  // namespace mainstay
