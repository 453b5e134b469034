// Each test adds one violation to a correct history, and expects the responsible check to find it.
#include "runtime/lab/torture/region_history.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "runtime/lab/torture/sites.hpp"
#include "runtime/lab/torture/worker.hpp"

namespace mainstay::torture {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

class RegionHistoryTest : public ::testing::Test {
 protected:
  // In the correct history, both regions overwrote the value n1, and south's write won. North
  // deleted the value d1. The counter was incremented twice.
  RegionHistoryTest() {
    for (const char* name :
         {check::equal, check::traced, check::replaced, check::concurrent, check::merged,
          check::homes, check::acknowledged, check::atomic, check::ledger})
      evidence_.expect(name, "items");
    history_.add({north, "K", "n1", ""});
    history_.add({north, "K", "n2", "n1"});
    history_.add({south, "K", "s1", "n1"});
    history_.add({south, "D", "d1", ""});
    history_.add({north, "D", "", "d1"});
    history_.add({north, "C", "c1", "", 1, 0});
    history_.add({north, "C", "c2", "c1", 2, 0});
    history_.add_transaction(north, "A", "B", 5);
    history_.add_transaction(north, "A", "B", 2);
    history_.see_pair(south, 2, 2);
    both_.current = {{"K", "s1"}, {"C", "c2"}};
    both_.losers = {"n2"};
    both_.rows[north] = {{1, 1, 10}, {2, 1, 11}};
    both_.balances = {{"A", -7}, {"B", 7}};
  }

  std::vector<std::string> failed() { return failed(both_); }

  std::vector<std::string> failed(const RegionContents& in_south) {
    history_.judge({both_, in_south});
    std::vector<std::string> names;
    for (const Check& one : evidence_.checks())
      if (!one.passed()) names.push_back(one.name);
    return names;
  }

  Evidence evidence_;
  RegionHistory history_{evidence_};
  RegionContents both_;
};

TEST_F(RegionHistoryTest, ACorrectHistoryPasses) {
  EXPECT_THAT(failed(), IsEmpty());
}

TEST_F(RegionHistoryTest, FindsARecordThatOnlyOneRegionHas) {
  RegionContents other = both_;
  other.current["D"] = "d1";
  EXPECT_THAT(failed(other), ElementsAre(check::equal));
}

TEST_F(RegionHistoryTest, FindsAConflictThatOnlyOneRegionHas) {
  RegionContents other = both_;
  other.losers.clear();
  EXPECT_THAT(failed(other), ElementsAre(check::equal));
}

TEST_F(RegionHistoryTest, FindsALoserWithoutAConflict) {
  both_.losers.clear();
  EXPECT_THAT(failed(), ElementsAre(check::traced));
}

TEST_F(RegionHistoryTest, FindsARejectedWriteThatWasApplied) {
  both_.current["X"] = "rejected";
  EXPECT_THAT(failed(), ElementsAre(check::traced));
}

TEST_F(RegionHistoryTest, FindsADeletedVersionThatIsCurrentAtTheEnd) {
  both_.current["D"] = "d1";
  EXPECT_THAT(failed(), ElementsAre(check::replaced));
}

TEST_F(RegionHistoryTest, FindsADeletedVersionThatReturnedDuringTheRun) {
  history_.add({north, "D", "", "d1"});
  EXPECT_THAT(failed(), ElementsAre(check::replaced));
}

TEST_F(RegionHistoryTest, FindsAConflictWithAVersionThatBothRegionsHad) {
  both_.losers.emplace_back("n1");
  EXPECT_THAT(failed(), ElementsAre(check::concurrent));
}

TEST_F(RegionHistoryTest, FindsAConflictThatWasRecordedTwice) {
  both_.losers.emplace_back("n2");
  EXPECT_THAT(failed(), ElementsAre(check::concurrent));
}

TEST_F(RegionHistoryTest, FindsTwoHoldersOfAHome) {
  history_.add({south, "C", "c3", "c1", 2, 0});
  both_.losers.emplace_back("c3");
  EXPECT_THAT(failed(), ElementsAre(check::homes));
}

TEST_F(RegionHistoryTest, ATakeOverMayLeaveAnIncrementBehind) {
  history_.lose(north);
  history_.add({south, "C", "c3", "c1", 2, history_.era()});
  both_.current["C"] = "c3";
  both_.losers.emplace_back("c2");
  EXPECT_THAT(failed(), IsEmpty());
}

TEST_F(RegionHistoryTest, FindsALostRegionThatBeatsTheSurvivor) {
  history_.lose(north);
  history_.add({south, "C", "c3", "c1", 2, history_.era()});
  both_.losers.emplace_back("c3");
  EXPECT_THAT(failed(), ElementsAre(check::homes));
}

TEST_F(RegionHistoryTest, FindsATransactionThatDidNotArrive) {
  RegionContents other = both_;
  other.rows[north].pop_back();
  EXPECT_THAT(failed(other), ElementsAre(check::acknowledged));
}

TEST_F(RegionHistoryTest, FindsATransactionThatWasMergedTwice) {
  RegionContents other = both_;
  other.rows[north][1].version = 2;
  EXPECT_THAT(failed(other), ElementsAre(check::merged));
}

TEST_F(RegionHistoryTest, FindsTransactionsThatWereMergedOutOfOrder) {
  RegionContents other = both_;
  other.rows[north][1].revision = 9;
  EXPECT_THAT(failed(other), ElementsAre(check::merged));
}

TEST_F(RegionHistoryTest, FindsAReaderThatWentBack) {
  history_.see_pair(south, 1, 1);
  EXPECT_THAT(failed(), ElementsAre(check::merged));
}

TEST_F(RegionHistoryTest, FindsHalfATransaction) {
  history_.see_pair(south, 3, 2);
  EXPECT_THAT(failed(), ElementsAre(check::atomic));
}

TEST_F(RegionHistoryTest, FindsAWrongBalance) {
  RegionContents other = both_;
  other.balances["B"] = 12;
  EXPECT_THAT(failed(other), ElementsAre(check::ledger));
}

}  // namespace
}  // namespace mainstay::torture
