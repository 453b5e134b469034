#include "runtime/record/history_period.hpp"

#include <map>

#include <gmock/gmock.h>

#include "runtime/base/random.hpp"
#include "runtime/record/retention.hpp"
#include "runtime/record/state_hash.hpp"
#include "tests/unit/record/commands.hpp"

namespace mainstay::record {
namespace {

class HistoryPeriodTest : public testing::Test, protected Replica {
 protected:
  static constexpr std::uint64_t hour = retention_hour_ms, start = 500'000 * hour;

  HistoryPeriodTest() {
    options = {.window_ms = 48 * hour, .expire_rows_min = 8, .version = history_period_version};
  }
  void TearDown() override { EXPECT_EQ(state.counters().hash, full_hash(state)); }

  void run(Command command) {
    const std::uint64_t index = state.counters().applied_index + 1;
    command.operation = std::to_string(index);
    const LogBatch batch{start + hours_ * hour,
                         {{NodeId{1},
                           BootId{2},
                           3,
                           {std::move(command)},
                           static_cast<std::uint16_t>(options.version)}},
                         {.steady_since = start, .confirmed = true}};
    apply(state, declarations, index, 1, batch, options);
  }
  void keep_for(std::uint64_t hours) {
    run(declaration("", "orders",
                    R"({"retention":{"history_hours":)" + std::to_string(hours) + "}}"));
  }
  void go_to(std::uint64_t hours) {
    hours_ = hours;
    run(fence(""));
    while (declarations.is_expiry_behind()) nothing();
  }
  // Counts the old versions, and the current version or tombstone.
  std::size_t held(const std::string& key) const {
    std::size_t count = state.find_record("orders", key) ? 1 : 0;
    state.scan_history("orders", key, UINT64_MAX, [&count](const Record&) { return ++count != 0; });
    return count;
  }
  // Leaves two old versions and a tombstone in the expiry queue.
  void write_and_delete() {
    keep_for(100);
    run(put("", "A", "1"));
    go_to(10);
    run(put("", "A", "2"));
    go_to(20);
    run(removal("", "A"));
    go_to(70);
  }

  std::uint64_t hours_ = 0;
};

TEST_F(HistoryPeriodTest, ALongerPeriodReachesWhatAnEarlierClusterVersionQueued) {
  options.version = history_period_version - 1;
  write_and_delete();
  keep_for(1000);
  options.version = history_period_version;
  for (const auto& [hours, count] : {std::pair{1009, 3U}, {1010, 2U}, {1019, 2U}, {1020, 0U}}) {
    go_to(hours);
    EXPECT_EQ(held("A"), count) << hours;
  }
}

TEST_F(HistoryPeriodTest, ALongerWindowKeepsQueuedVersionsToo) {
  write_and_delete();
  run(set_retention(state, 500));
  go_to(509);
  EXPECT_EQ(held("A"), 3U);
  go_to(520);
  EXPECT_EQ(held("A"), 0U);
}

TEST_F(HistoryPeriodTest, AnEarlierClusterVersionKeepsTheQueuedTimes) {
  options.version = history_period_version - 1;
  write_and_delete();
  keep_for(49);
  go_to(109);
  EXPECT_EQ(held("A"), 3U);
  keep_for(1000);
  go_to(120);
  EXPECT_EQ(held("A"), 0U);
}

TEST_F(HistoryPeriodTest, ADowngradeDuringAReviewLeavesNothingBehind) {
  keep_for(1000);
  for (int i = 0; i < 200; ++i) run(put("", "A", "1"));
  go_to(100);
  keep_for(500);
  ASSERT_TRUE(declarations.is_expiry_behind());
  options.version = history_period_version - 1;
  go_to(499);
  EXPECT_EQ(held("A"), 200U);
  go_to(1000);
  EXPECT_EQ(held("A"), 1U);
}

TEST_F(HistoryPeriodTest, EveryVersionLastsExactlyAsLongAsTheCurrentPeriodSays) {
  struct Expected {
    std::vector<std::uint64_t> superseded;
    std::optional<std::uint64_t> deleted;
    bool exists = false;
  };
  std::map<std::string, Expected> records;
  SeededRandom random{1};
  std::uint64_t period = 48;
  keep_for(period);
  for (int step = 0; step < 5000; ++step) {
    if (random.next() % 150 == 0) keep_for(period = 48 + random.next() % 4 * 130);
    const std::string key = random.next() % 2 == 0 ? "busy" : std::to_string(random.next() % 60);
    Expected& written = records[key];
    const bool deletes = written.exists && !written.deleted && random.next() % 3 == 0;
    go_to(hours_);
    if (written.deleted && *written.deleted + period <= hours_) written = {};
    run(deletes ? removal("", key) : put("", key, "1"));
    if (std::exchange(written.exists, true)) written.superseded.push_back(hours_);
    written.deleted = deletes ? std::optional{hours_} : std::nullopt;
    go_to(hours_ + random.next() % 3);
    for (auto& [name, expected] : records) {
      std::erase_if(expected.superseded, [&](std::uint64_t at) { return at + period <= hours_; });
      if (expected.deleted && *expected.deleted + period <= hours_) expected = {};
      ASSERT_EQ(held(name), expected.superseded.size() + (expected.exists ? 1 : 0))
          << name << " in step " << step;
    }
  }
}

}  // namespace
}  // namespace mainstay::record
