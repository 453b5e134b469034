#include "runtime/replication/store/commit_note.hpp"

#include <gtest/gtest.h>

#include "tests/unit/replication/store/store_fixture.hpp"

namespace mainstay::store {
namespace {

// The log holds three writes of term 1, and none of them is applied.
class CommitNoteTest : public StoreTest {
 protected:
  CommitNoteTest() {
    formed();
    for (consensus::Index index = 1; index <= 3; ++index) {
      const std::string key = std::to_string(index);
      EXPECT_TRUE(write(appends({batch_entry(index, 1, {put(key, key, "1")})})));
    }
  }

  consensus::Index applied_at_start() {
    EXPECT_TRUE(apply_noted_commits(*node_));
    return node_->initial_state().applied;
  }
};

TEST_F(CommitNoteTest, TheNotedEntriesAreAppliedAtTheStart) {
  EXPECT_EQ(applied_at_start(), 0U);
  CommitNote{*node_}.write(2, 1);
  EXPECT_EQ(applied_at_start(), 2U);
}

TEST_F(CommitNoteTest, ANoteThatIsDamagedOrOfAnotherLogIsIgnored) {
  CommitNote{*node_}.write(2, 7);
  EXPECT_EQ(applied_at_start(), 0U);
  CommitNote{*node_}.write(9, 1);
  EXPECT_EQ(applied_at_start(), 0U);
  CommitNote{*node_}.write(2, 1);
  std::string note = read_whole(options_.directory / "commit-note.txt");
  note.at(32) = '3';
  write_whole(options_.directory / "commit-note.txt", note);
  EXPECT_EQ(applied_at_start(), 0U);
}

}  // namespace
}  // namespace mainstay::store
