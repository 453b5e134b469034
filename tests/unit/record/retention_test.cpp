#include "runtime/record/retention.hpp"

#include <gmock/gmock.h>

#include "tests/unit/record/commands.hpp"

namespace mainstay::record {
namespace {

class RetentionWindowTest : public testing::Test, protected Replica {
 protected:
  static constexpr std::uint64_t hour = retention_hour_ms, start = 500'000 * hour;

  RetentionWindowTest() {
    options = {.window_ms = 48 * hour, .version = retention_setting_version};
    run(declaration("declare", "orders"));
    run(put("first", "A", "1"));
  }

  Outcome run(Command command) {
    const auto version = static_cast<std::uint16_t>(options.version);
    const LogBatch batch{now_,
                         {{NodeId{1}, BootId{2}, 3, {std::move(command)}, version}},
                         {.steady_since = steady_since_, .confirmed = true}};
    return apply(state, declarations, state.counters().applied_index + 1, 1, batch, options)
        .at(0)
        .outcomes.at(0);
  }
  std::string fresh_id() const { return "at " + std::to_string(state.counters().applied_index); }
  Outcome set(std::uint64_t hours) { return run(named(fresh_id(), set_retention(state, hours))); }
  void go_to_hour(std::uint64_t hours) {
    now_ = start + hours * hour;
    run(put(fresh_id(), "clock", "1"));
  }
  bool knows(const char* operation) const { return state.find_operation(operation).has_value(); }
  bool has_version(const char* collection, Revision revision) const {
    return record_at(state, collection, "A", revision).has_value();
  }

  std::uint64_t now_ = start, steady_since_ = start;
};

TEST_F(RetentionWindowTest, AShorterWindowExpiresKeysFeedAndHistoryTogether) {
  const Revision second = run(put("second", "A", "2")).revision;
  ASSERT_FALSE(set(3).refused);
  go_to_hour(2);
  EXPECT_TRUE(knows("first") && has_version("orders", second - 1));
  EXPECT_EQ(state.counters().floor, 0U);
  go_to_hour(3);
  EXPECT_FALSE(knows("first") || has_version("orders", second - 1));
  EXPECT_GE(state.counters().floor, second);
  EXPECT_EQ(value("orders", "A"), "2");
  go_to_hour(1000);
  EXPECT_EQ(retention_window_ms(state), 3 * hour) << "the setting itself does not expire";
}

TEST_F(RetentionWindowTest, ALongerWindowCoversEarlierWritesAndStillEnds) {
  run(put("rejected", "A", "2", version_is(9)));
  set(100);
  go_to_hour(99);
  EXPECT_TRUE(knows("first") && knows("rejected"));
  go_to_hour(100);
  EXPECT_FALSE(knows("first") || knows("rejected"));
}

TEST_F(RetentionWindowTest, ACollectionKeepsItsOwnHistoryWhenTheWindowShrinks) {
  set(100);
  run(declaration("longer", "orders", R"({"retention":{"history_hours":72}})"));
  const Revision second = run(put("second", "A", "2")).revision;
  run(removal("removal", "A"));
  set(2);
  go_to_hour(71);
  EXPECT_FALSE(knows("second"));
  EXPECT_TRUE(has_version("orders", second - 1) && has_version("orders", second));
  go_to_hour(72);
  EXPECT_FALSE(has_version("orders", second));
  EXPECT_FALSE(state.find_record("orders", "A"));
}

TEST_F(RetentionWindowTest, AShortWindowDoesNotShortenTheProtectionAgainstAClockJump) {
  run(declaration("longer", "orders", R"({"retention":{"history_hours":72}})"));
  const Revision second = run(put("second", "A", "2")).revision;
  set(2);
  steady_since_ = start + 1000 * hour;
  go_to_hour(1001);
  EXPECT_TRUE(knows("first"));
  go_to_hour(1047);
  EXPECT_FALSE(knows("first"));
  EXPECT_TRUE(has_version("orders", second - 1));
  go_to_hour(1048);
  EXPECT_FALSE(has_version("orders", second - 1));
}

TEST_F(RetentionWindowTest, ARestartedReplicaAppliesTheSettingAtTheSameEntry) {
  go_to_hour(10);
  set(2);
  EXPECT_TRUE(knows("first")) << "the setting applies from the next entry on";
  MemoryState restarted = state;
  Declarations empty;
  apply_nothing(restarted, empty, state.counters().applied_index + 1, 1, options);
  nothing();
  EXPECT_FALSE(knows("first"));
  EXPECT_EQ(restarted.counters(), state.counters());
}

TEST_F(RetentionWindowTest, ABacklogLeavesInSmallStepsAndAsksForMoreEntries) {
  for (int i = 0; i < 1000; ++i) run(put(fresh_id(), "A", "1"));
  go_to_hour(10);
  set(2);
  EXPECT_FALSE(declarations.is_expiry_behind());
  int steps = 0;
  do {
    const Revision floor = state.counters().floor;
    nothing();
    EXPECT_LE(state.counters().floor - floor, expire_step_rows / 2);
  } while (declarations.is_expiry_behind() && ++steps < 100);
  EXPECT_EQ(state.counters().operations, 2U);
  EXPECT_LT(steps, 20);
}

TEST_F(RetentionWindowTest, TheWayDownLeadsThroughTheDefaultWindow) {
  EXPECT_TRUE(retention_allows(state, 2));
  set(2);
  run(put("rejected", "A", "2", version_is(9)));
  EXPECT_TRUE(retention_allows(state, 3));
  EXPECT_FALSE(retention_allows(state, 2));
  set(48);
  EXPECT_TRUE(retention_allows(state, 2));
  options.version = 2;
  EXPECT_TRUE(set(2).refused) << "as in release 0.5.1";
  go_to_hour(47);
  EXPECT_TRUE(knows("first") && knows("rejected"));
  go_to_hour(48);
  EXPECT_FALSE(knows("first") || knows("rejected"));
}

}  // namespace
}  // namespace mainstay::record
