#include "runtime/replication/store/recompute.hpp"

#include "runtime/replication/store/record_store_open.hpp"
#include "tests/unit/replication/store/store_fixture.hpp"

namespace mainstay::store {
namespace {

using consensus::Entry;
using consensus::Index;

// Returns the entries `first` to `last`, with timestamps one minute apart.
std::vector<Entry> minutes(Index first, Index last) {
  std::vector<Entry> entries;
  for (Index i = first; i <= last; ++i)
    entries.push_back(batch_entry(i, 1, {put("op-" + std::to_string(i), "A", std::to_string(i))},
                                  1'700'000'000'000 + i * 60'000));
  return entries;
}

class RecomputeTest : public StoreTest {
 protected:
  std::vector<std::string> state() { return rows_of((*records().read())->state()); }
  // Applies the entries as a faulty release would, with a retention window of only one second.
  void run_wrongly(const std::vector<Entry>& entries) {
    close();
    const record::ApplyOptions right = options_.apply;
    options_.apply.window_ms = 1'000;
    open();
    run(entries);
    close();
    options_.apply = right;
  }
  std::vector<std::string> right_state() {
    const StoreOptions kept = options_;
    options_.directory = directory_.path() / "right";
    formed();
    run(minutes(1, 20));
    auto rows = state();
    close();
    options_ = kept;
    return rows;
  }
};

TEST_F(RecomputeTest, WithoutASnapshotTheLogReplaysEverything) {
  const auto right = right_state();
  formed();
  run(minutes(1, 5));
  run_wrongly(minutes(6, 20));
  open();
  EXPECT_NE(state(), right);
  close();
  ASSERT_TRUE(recompute_records(options_, 5).value());
  open();
  EXPECT_EQ(node_->initial_state().applied, 0U);
  ASSERT_TRUE(records().apply(minutes(1, 20)));
  EXPECT_EQ(state(), right);
  EXPECT_TRUE(records().scrub());
}

TEST_F(RecomputeTest, TheLogReplaysWhatFollowsTheLastSnapshot) {
  const auto right = right_state();
  formed();
  run(minutes(1, 5));
  const auto snapshot = records().make_snapshot(members({1, 2, 3}));
  ASSERT_TRUE(snapshot);
  ASSERT_TRUE(log().set_snapshot(*snapshot));
  run(minutes(6, 8));
  run_wrongly(minutes(9, 20));
  ASSERT_TRUE(recompute_records(options_, 8).value());
  open();
  EXPECT_EQ(node_->initial_state().applied, 5U);
  EXPECT_EQ(log().snapshot().index, 0U) << "its file has become the records";
  ASSERT_TRUE(records().apply(minutes(6, 20)));
  EXPECT_EQ(state(), right);
}

// After a crash at any point of recompute_records(), a second call must complete the work.
TEST_F(RecomputeTest, ASecondCallFinishesWhatACrashInterrupted) {
  const auto right = right_state();
  formed();
  run(minutes(1, 5));
  run_wrongly(minutes(6, 20));
  const std::filesystem::path directory = options_.directory;
  ASSERT_TRUE(recompute_records(options_, 5).value());
  std::filesystem::create_directory(directory / anew_records_name);
  std::filesystem::rename(directory / records_name, directory / anew_records_name / records_name);
  ASSERT_TRUE(recompute_records(options_, 5).value());
  ASSERT_TRUE(recompute_records(options_, 5).value()) << "nothing is left to do";
  open();
  ASSERT_TRUE(records().apply(minutes(1, 20)));
  EXPECT_EQ(state(), right);
}

TEST_F(RecomputeTest, ASnapshotThatTheOtherReleaseMadeIsNotUsed) {
  formed();
  run(minutes(1, 5));
  const auto snapshot = records().make_snapshot(members({1, 2, 3}));
  ASSERT_TRUE(log().set_snapshot(*snapshot));
  run(minutes(6, 8));
  const auto before = state();
  close();
  EXPECT_FALSE(recompute_records(options_, 4).value());
  open();
  EXPECT_EQ(state(), before);
}

}  // namespace
}  // namespace mainstay::store
