#include "runtime/replication/store/change_tracker.hpp"

#include "runtime/base/limits.hpp"
#include "runtime/replication/store/live_rows.hpp"
#include "tests/unit/replication/store/store_fixture.hpp"

namespace mainstay::store {
namespace {

class ChangeTrackerTest : public StoreTest {
 protected:
  void SetUp() override {
    formed();
    run({noop(1, 1)});
  }
  std::unique_ptr<ChangeTracker> start(std::uint64_t bytes_max = limits::mib) {
    return std::make_unique<ChangeTracker>(records(), directory_.path() / "own/notes", bytes_max);
  }
  consensus::Entry write_of(consensus::Index index, const std::string& key) {
    return batch_entry(index, 1, {put("op-" + std::to_string(index), key, std::to_string(index))});
  }
};

TEST_F(ChangeTrackerTest, EachRowIsListedOnceWithWhatItWasAtFirst) {
  run({write_of(2, "old"), write_of(3, "untouched")});
  const auto tracker = start();
  EXPECT_TRUE(std::filesystem::is_empty(directory_.path() / "own"));
  const auto before = LiveRows::open(*node_, always).value();
  run({write_of(4, "old"), write_of(5, "new")});
  tracker->flush();
  run({write_of(6, "old")});
  run({write_of(7, "later")});
  const auto changes = tracker->between(3, 6);
  ASSERT_TRUE(changes);
  std::vector<std::string> keys;
  for (const ChangedRow& row : changes->rows) {
    const auto old = before->get(row.table, row.key).value();
    EXPECT_EQ(row.old_bytes, old.value_or("").size());
    EXPECT_EQ(row.old_hash, old ? hash_of({row.table, row.key, *old}).value() : Hash128{});
    if (row.table == 0) keys.emplace_back(row.key.substr(row.key.find('\0') + 1));
  }
  EXPECT_EQ(keys, (std::vector<std::string>{"new", "old"}));
  EXPECT_EQ(tracker->between(7, 7).value().rows.size(), 0U);
}

TEST_F(ChangeTrackerTest, AFlushBeforeTheTrackerIsAGap) {
  const consensus::Entry early = write_of(2, "A");
  ASSERT_TRUE(records().apply({&early, 1}));
  const auto tracker = start();
  const consensus::Entry next = write_of(3, "B");
  ASSERT_TRUE(records().apply({&next, 1}));
  EXPECT_FALSE(tracker->between(1, 3));
  EXPECT_TRUE(tracker->between(2, 3));
  EXPECT_FALSE(tracker->between(2, 4));
}

TEST_F(ChangeTrackerTest, ATrackerStopsAtItsLimitAndAnotherGoesOn) {
  const auto small = start(100), large = start();
  run({write_of(2, "A"), write_of(3, "B")});
  EXPECT_FALSE(small->between(1, 3));
  EXPECT_FALSE(small->is_running());
  run({write_of(4, "C")});
  EXPECT_TRUE(large->between(1, 4));
}

}  // namespace
}  // namespace mainstay::store
