#include "runtime/record/regions/conflicts.hpp"

#include "tests/unit/record/two_regions.hpp"

namespace mainstay::record {
namespace {

class ConflictsTest : public TwoRegions {
 protected:
  std::string lose(Command loser, Command winner) {
    wait(second);
    north.must(std::move(loser));
    wait(second);
    south.must(std::move(winner));
    exchange();
    return north.conflicts().back().id;
  }
};

TEST_F(ConflictsTest, TakingWritesTheLoserAgainAndSettlesItInBothRegions) {
  const std::string id = lose(writing("drafts", "A", "1"), writing("drafts", "A", "2"));
  const Command stale = take_conflict(north.state, id).value();
  north.must(writing("drafts", "A", "3"));
  EXPECT_EQ(north.refusal(stale), Errc::precondition_failed);
  north.must(take_conflict(north.state, id).value());
  exchange();
  EXPECT_EQ(south.value("drafts", "A"), "1");
  EXPECT_TRUE(south.conflicts().empty() && losing_value(south.state, id).empty());
  EXPECT_EQ(drop_conflict(south.state, id).error().code, Errc::not_found);
}

TEST_F(ConflictsTest, ALosingDeletionCanBeTakenButNoLedgerEntry) {
  north.must(writing("drafts", "A", "1"));
  exchange();
  const std::string id = lose(deleting("drafts", "A"), writing("drafts", "A", "2"));
  south.must(take_conflict(south.state, id).value());
  EXPECT_EQ(south.value("drafts", "A"), "");
  const std::string entry =
      lose(moving("moves", "A", 1, "A", "B"), moving("moves", "A", 2, "A", "B"));
  EXPECT_EQ(take_conflict(south.state, entry).error().code, Errc::conflict);
  north.must(drop_conflict(north.state, entry).value());
  south.must(drop_conflict(south.state, entry).value());
  exchange();
  EXPECT_TRUE(north.conflicts().empty());
}

TEST_F(ConflictsTest, OnlyThoseThatNeedNoDecisionExpire) {
  lose(writing("orders", "A", "1"), writing("orders", "A", "2"));
  const std::string open = lose(writing("drafts", "A", "1"), writing("drafts", "A", "2"));
  EXPECT_EQ(count_conflicts(north.state).expiring, 1U);
  EXPECT_FALSE(drop_expired_conflicts(north.state, north.now + conflict_kept_ms - hour));
  north.must(drop_expired_conflicts(north.state, north.now + conflict_kept_ms).value());
  EXPECT_FALSE(drop_expired_conflicts(north.state, north.now + 2 * conflict_kept_ms));
  EXPECT_EQ(count_conflicts(north.state).expiring, 0U);
  EXPECT_EQ(count_conflicts(north.state).open, 1U);
  EXPECT_TRUE(find_conflict(north.state, open));
  EXPECT_FALSE(find_conflict(north.state, "value/" + open));
}

}  // namespace
}  // namespace mainstay::record
