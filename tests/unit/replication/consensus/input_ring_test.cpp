// Tests the ring buffer that records the inputs of a Raft core. tests/sim/sim_test.cpp tests
// replaying a recording.
#include "runtime/replication/consensus/input_ring.hpp"

#include <gtest/gtest.h>

#include "tests/unit/replication/consensus/cluster_fixture.hpp"

namespace mainstay::consensus::testing {
namespace {

class InputRingTest : public ::testing::Test {
 protected:
  InputRingTest() { cluster.elect(1); }

  // Adds `count` inputs, numbered from `first`. Returns how often the ring switched to its other
  // half.
  int fill(std::uint64_t first, std::uint64_t count) {
    int begun = 0;
    for (std::uint64_t number = first; number < first + count; ++number) {
      Input input{Input::Kind::step, number};
      input.message.entries.resize(3);
      input.message.entries[0].payload = Bytes{std::string(70'000, 'p')};
      input.message.entries[1].membership = std::make_shared<const Membership>(voters(3));
      input.message.snapshot.id = std::string(200, 's');
      if (ring.add(input)) continue;
      ring.begin(cluster[1].options, *cluster[1].core, cluster[1].disk);
      EXPECT_TRUE(ring.add(input));
      ++begun;
    }
    return begun;
  }

  Cluster cluster{3};
  InputRing ring{8'000};
};

TEST_F(InputRingTest, ADumpHoldsWhatWasPutInAndOfPayloadsTheSizes) {
  EXPECT_EQ(fill(1, 5), 1);
  EXPECT_TRUE(ring.add({Input::Kind::draw, 77}));
  const auto recording = decode_recording(ring.dump());
  ASSERT_TRUE(recording) << recording.error().message;
  EXPECT_EQ(recording->start.status.term, cluster[1].core->term());
  EXPECT_EQ(recording->start.status.membership.members.size(), 3u);
  EXPECT_EQ(recording->draws, std::vector<std::uint64_t>{77});
  ASSERT_EQ(recording->inputs.size(), 5u);
  const Input& last = recording->inputs.back();
  EXPECT_EQ(last.number, 5u);
  EXPECT_EQ(last.message.entries.at(0).payload, Bytes{std::string(70'000, '\0')});
  EXPECT_EQ(last.message.entries.at(1).membership->members.size(), 3u);
  EXPECT_EQ(last.message.snapshot.id, std::string(200, 's'));
  EXPECT_LT(ring.dump().size(), 8'000u);
}

TEST_F(InputRingTest, TheOldestGoFirst) {
  EXPECT_GT(fill(1, 500), 10);
  const auto recording = decode_recording(ring.dump());
  ASSERT_TRUE(recording) << recording.error().message;
  EXPECT_EQ(recording->inputs.back().number, 500u);
  EXPECT_EQ(recording->inputs.front().number, 501 - recording->inputs.size());
  EXPECT_GT(recording->inputs.size(), 20u);
}

TEST_F(InputRingTest, AFullHalfStaysFullAfterADraw) {
  fill(1, 1);
  const Input tick{Input::Kind::tick, 1};
  while (ring.add(tick)) {
  }
  ASSERT_TRUE(ring.add({Input::Kind::draw, ~std::uint64_t{0}}));
  EXPECT_FALSE(ring.add(tick));
}

TEST_F(InputRingTest, WhatIsLargerThanAHalfIsLeftOut) {
  fill(1, 1);
  Input large{Input::Kind::step};
  large.message.snapshot.id = std::string(9'000, 's');
  EXPECT_FALSE(ring.add(large));
  EXPECT_EQ(decode_recording(ring.dump())->inputs.size(), 1u);
}

TEST_F(InputRingTest, WhatIsNotWholeIsRefused) {
  EXPECT_FALSE(decode_recording(ring.dump())) << "nothing is in it";
  fill(1, 50);
  const std::string bytes = ring.dump();
  for (std::size_t i = 0; i < bytes.size(); i += 97) {
    std::string broken = bytes;
    broken[i] ^= 1;
    EXPECT_FALSE(decode_recording(broken)) << i;
    EXPECT_FALSE(decode_recording(bytes.substr(0, i))) << i;
  }
}

}  // namespace
}  // namespace mainstay::consensus::testing
