#include "runtime/record/versions/version.hpp"

#include <gtest/gtest.h>

#include "tests/next/form.hpp"
#include "tests/unit/record/commands.hpp"

namespace mainstay::record {
namespace {

class VersionTest : public testing::Test, protected Orders {
 protected:
  VersionTest() { options.forms = next::forms; }

  // Applies a command that node 7 proposed under the given cluster version.
  Outcome propose(std::uint16_t version, Command command) {
    const LogBatch batch{1, {{NodeId{7}, BootId{2}, 3, {std::move(command)}, version}}};
    return apply(state, declarations, state.counters().applied_index + 1, 1, batch, options)
        .at(0)
        .outcomes.at(0);
  }
  std::uint32_t origin_of(const std::string& key) const {
    return state.find_record("orders", key)->origin_region;
  }
};

TEST_F(VersionTest, ABatchForAnotherVersionIsBusyAndLeavesNoTrace) {
  const Hash128 before = state.counters().hash;
  const std::uint64_t operations = state.counters().operations;
  EXPECT_EQ(propose(2, put("op1", "A", "1")).refused, Errc::busy);
  EXPECT_EQ(propose(2, fence("op2")).refused, Errc::busy);
  EXPECT_EQ(state.counters().hash, before);
  EXPECT_EQ(state.counters().operations, operations);
  EXPECT_EQ(propose(1, put("op1", "A", "1")).refused, std::nullopt);
  options.version = 2;
  EXPECT_EQ(propose(1, put("op3", "A", "3")).refused, Errc::busy);
  EXPECT_TRUE(propose(2, put("op1", "A", "1")).replayed) << "once, whatever the version";
}

TEST_F(VersionTest, RecordsAreWrittenInTheFormOfTheVersionInForce) {
  propose(1, put("op1", "A", "1"));
  EXPECT_EQ(origin_of("A"), 0U);
  options.version = 2;
  propose(2, put("op2", "B", "2"));
  EXPECT_EQ(origin_of("B"), 8U);
  EXPECT_EQ(origin_of("A"), 0U) << "until it is converted";
}

TEST_F(VersionTest, WhatAnEarlierVersionCannotHoldIsCounted) {
  propose(1, put("op1", "A", "1"));
  EXPECT_EQ(count_lossy(state, next::forms, 2, 1), 0U);
  options.version = 2;
  propose(2, put("op2", "A", "2"));
  propose(2, put("op3", "A", "3"));
  EXPECT_EQ(count_lossy(state, next::forms, 2, 1), 2U) << "old versions count, too";
  EXPECT_EQ(count_lossy(state, next::forms, 1, 2), 0U);
}

TEST(ApplyOptionsTest, TheNewestVersionIsTheDefault) {
  EXPECT_EQ(ApplyOptions{}.version, newest_version());
  EXPECT_EQ(ApplyOptions{.forms = next::forms}.version, 2U);
}

TEST_F(VersionTest, ConvertingTwiceIsConvertingOnce) {
  Record record;
  EXPECT_FALSE(convert(record, next::forms, 1, 2));
  const Record once = record;
  EXPECT_NE(once, Record{});
  convert(record, next::forms, 1, 2);
  EXPECT_EQ(record, once);
  EXPECT_FALSE(convert(record, next::forms, 2, 1)) << "it told nothing";
  EXPECT_EQ(record, Record{});
}

TEST(KnownForms, ThisReleaseLosesNothingOnItsWayBackToTheFirstOne) {
  EXPECT_EQ(newest_version(), 6U);
  Record record;
  EXPECT_FALSE(convert(record, known_forms(), 1, newest_version()));
  EXPECT_FALSE(convert(record, known_forms(), newest_version(), 1));
  EXPECT_EQ(record, Record{});
}

}  // namespace
}  // namespace mainstay::record
