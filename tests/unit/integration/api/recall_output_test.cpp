// Tests how a recall treats the other results of a production order: by-products, scrap, and output
// under a number that was not planned.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include "tests/unit/integration/api/recall_fixture.hpp"

namespace mainstay::api {
namespace {

TEST_F(RecallTest, AByProductWithoutALotHasTheMaterialButNotTheProduct) {
  buy({"9", "L"});
  plan("J", "completed", {"4", "L"}, R"(,"lot":"M")");
  use({"4", "L"}, "J");
  make({"3", "M", "P"}, "J");
  move({"1", "-", "SLUDGE"}, "PRODUCTION", "LOSS", "production", of_job("J"));
  EXPECT_EQ(doubts() + doubts("M"), "");
  make({"1", "-", "HUSKS"}, "J");
  EXPECT_EQ(doubts("M"), "");
  EXPECT_EQ(doubts() + lots(), R"(untraced_lots ["L"];["L","M"])");
  make({"1", "-", "P"}, "J");
  EXPECT_EQ(doubts("M"), R"(untraced_lots ["M"];)");
}

TEST_F(RecallTest, OutputWithoutALotMayBeThePlannedLotUnderAnotherCode) {
  plan("J", "running", {"4", "L"}, R"(,"lot":"M")");
  make({"3", "-", "P-IN-THE-WMS"}, "J");
  EXPECT_EQ(doubts("M"), R"(untraced_lots ["M"];)");
}

TEST_F(RecallTest, AScrappedLotEndsTheTrailIfNoOtherOutputIsDue) {
  const char* planned = R"(,"lot":"M","quantity":"4","unit":"KG")";
  const auto losses = [this] { return rows("recall?lot=L", {"lot", "written_off"}, "totals"); };
  buy({"9", "L"});
  use({"4", "L"}, "J");
  move({"1", "M", "P"}, "PRODUCTION", "LOSS", "scrap", of_job("J"));
  for (const char* lot : {planned, ""}) {
    for (const char* status : {"running", "aborted"}) {
      plan("J", status, {"4", "L"}, lot);
      EXPECT_EQ(doubts() + losses(), "L 0;M 1;") << status << lot;
    }
    plan("J", "completed", {"4", "L"}, lot);
    EXPECT_EQ(doubts(), R"(unknown_origins ["M"];)") << "the good output is missing";
  }
  move({"3", "M", "P"}, "PRODUCTION", "LOSS", "scrap", of_job("J"));
  plan("J", "completed", {"4", "L"}, planned);
  EXPECT_EQ(doubts() + losses(), "L 0;M 4;");
  deliver("S", "C", {"1", "M", "P"});
  EXPECT_EQ(doubts() + customers(), R"(unknown_origins ["M"];C 1 0;)");
}

TEST_F(RecallTest, ScrapWithoutALotEndsTheTrailToo) {
  for (const char* job : {"J", "K"}) {
    buy({"9", job});
    plan(job, "aborted", {"4", job});
    use({"4", job}, job);
    move({"1", "-", "BOTTLE"}, "PRODUCTION", "LOSS", "scrap", of_job(job));
    EXPECT_EQ(doubts(job), fmt::format(R"(untraced_lots ["{}"];)", job));
  }
  move({"3", "-", "P"}, "PRODUCTION", "LOSS", "scrap", of_job("J"));
  plan("K", "completed", {"4", "K"});
  put("production_reports", "R", R"({"order":"K","good":"0","scrap":"3","state":"finished"})");
  EXPECT_EQ(doubts("J") + doubts("K"), "");
  put("production_reports", "GOOD", R"({"order":"K","good":"1"})");
  EXPECT_EQ(doubts("K"), R"(untraced_lots ["K"];)");
  move({"1", "M", "P"}, "PRODUCTION", "W", "production");
  EXPECT_EQ(doubts("J"), R"(untraced_lots ["J"];)") << "the order may have made M";
}

TEST_F(RecallTest, PartialScrapDoesNotExplainMissingOutput) {
  buy({"9", "L"});
  plan("J", "completed", {"4", "L"}, R"(,"quantity":"4","unit":"KG")");
  use({"4", "L"}, "J");
  move({"2", "-", "P"}, "PRODUCTION", "LOSS", "scrap", of_job("J"));
  put("production_reports", "END", R"({"order":"J","state":"finished"})");
  EXPECT_EQ(doubts(), R"(untraced_lots ["L"];)") << "the final report counts nothing";
  put("production_reports", "R", R"({"order":"J","scrap":"2","unit":"KG"})");
  for (const char* key : {"C1", "C2"})
    put("production_reports", key, R"({"order":"J","scrap":"2","unit":"KG","cumulative":true})");
  EXPECT_EQ(doubts(), R"(untraced_lots ["L"];)") << "all records state the same scrap";
  put("production_reports", "S", R"({"order":"J","scrap":"2","unit":"KG"})");
  EXPECT_EQ(doubts(), "");
}

TEST_F(RecallTest, AScrappedLotDoesNotHideOutputThatNamesNoOrder) {
  buy({"9", "L"});
  plan("J", "running", {"4", "L"});
  use({"4", "L"}, "J");
  move({"1", "M", "P"}, "PRODUCTION", "LOSS", "scrap", of_job("J"));
  move({"3", "N", "P"}, "PRODUCTION", "W", "production");
  EXPECT_EQ(doubts(), R"(untraced_lots ["L"];)");
}

TEST_F(RecallTest, ALotThatNeverCameOutDoesNotHideEarlierOutput) {
  make({"3", "N", "P"}, "J");
  deliver("S", "C", {"2", "N", "P"});
  day = "2023-06-05";  // The material's receipt is booked late.
  buy({"9", "L"});
  use({"4", "L"}, "J");
  plan("J", "completed", {"4", "L"}, R"(,"lot":"M")");
  EXPECT_EQ(doubts() + customers(), R"(shared_jobs ["N"];C 2 0;)");
  plan("J", "completed", {"4", "L"});
  move({"1", "M", "P"}, "PRODUCTION", "LOSS", "scrap", of_job("J"));
  EXPECT_EQ(doubts() + customers(), R"(shared_jobs ["N"];C 2 0;)");
}

TEST_F(RecallTest, ScrapOfAnEarlierLotIsNoProduct) {
  make({"5", "OLD", "P"}, "EARLIER");
  buy({"9", "L"});
  plan("J", "aborted", {"4", "L"});
  use({"4", "L"}, "J");
  move({"1", "OLD", "P"}, "PRODUCTION", "LOSS", "scrap", of_job("J"));
  EXPECT_EQ(doubts() + lots(), R"(untraced_lots ["L"];["L"])");
}

TEST_F(RecallTest, OutputUnderAnotherNumberReplacesThePlannedLot) {
  buy({"9", "L"});
  plan("J", "completed", {"4", "L"}, R"(,"lot":"M")");
  use({"4", "L"}, "J");
  EXPECT_EQ(doubts(), R"(unknown_origins ["M"];)");
  make({"3", "M-1", "P"}, "J");
  deliver("S", "C", {"2", "M-1", "P"});
  EXPECT_EQ(doubts() + customers(), "C 2 0;");
  EXPECT_EQ(doubts("M"), R"(unknown_origins ["M"];)") << "this recall does not reach M-1";
  list("T", "D", {"1", "M", "P"});
  EXPECT_EQ(doubts(), R"(unknown_origins ["M"];)");
}

}  // namespace
}  // namespace mainstay::api
