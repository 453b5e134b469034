#include "runtime/record/regions/page.hpp"

#include "runtime/record/needs_space.hpp"
#include "tests/unit/record/two_regions.hpp"

namespace mainstay::record {
namespace {

using PageTest = TwoRegions;

std::string largest_json() {
  std::string text(limits::record_value_bytes_max, 'x');
  text.front() = text.back() = '"';
  return text;
}

TEST_F(PageTest, LocalCollectionsAndTheirDeclarationsStayBehind) {
  north.must(declaration("", "hub-service-positions"));
  north.must(transaction("", {action(ActionKind::put, "hub-service-positions", "A", "1"),
                              action(ActionKind::put, "_audit", "A", "1"),
                              action(ActionKind::put, "_tokens", "A", "1")}));
  const Page page = page_for(south, north).value();
  ASSERT_EQ(page.commits.size(), 1U);
  ASSERT_EQ(page.commits[0].changes.size(), 1U);
  EXPECT_EQ(page.commits[0].changes[0].collection, "_tokens");
  EXPECT_EQ(page.commits[0].changes[0].result, 2U);
}

TEST_F(PageTest, TheAcknowledgementIsThatOfTheEndOfThePage) {
  const Revision earlier = north.pairing().position;
  north.must(writing("orders", "A", "1"));
  south.must(writing("orders", "B", "1"));
  pull(north, south);
  EXPECT_EQ(page_for(south, north, 2).value().acknowledged, earlier);
  EXPECT_EQ(page_for(south, north).value().acknowledged, south.state.counters().revision);
}

TEST_F(PageTest, TheLargestValueAndItsConflictEachFitIntoAValidCommand) {
  north.must(writing("orders", "A", largest_json()));
  north.must(writing("orders", "B", largest_json()));
  wait(second);
  south.must(writing("orders", "A", "1"));
  const Page page = page_for(south, north).value();
  EXPECT_LT(page.end, page.newest);
  for (int round = 0; round < 4; ++round)
    for (auto [receiver, sender] : {std::pair{&south, &north}, std::pair{&north, &south}}) {
      Command command = merge_page(page_for(*receiver, *sender).value());
      command.operation = "merge " + receiver->cluster + std::to_string(round);
      EXPECT_TRUE(validate(command));
      receiver->must(command);
    }
  EXPECT_TRUE(south.value("orders", "B") == largest_json());
  ASSERT_EQ(north.conflicts().size(), 1U);
  EXPECT_TRUE(losing_value(north.state, north.conflicts()[0].id).view() == largest_json());
}

TEST_F(PageTest, OnlyAPageWithCommitsNeedsDiskSpace) {
  EXPECT_FALSE(needs_space(merge_page(page_for(south, north).value())));
  north.must(writing("orders", "A", "1"));
  EXPECT_TRUE(needs_space(merge_page(page_for(south, north).value())));
}

TEST_F(PageTest, EachFaultOfThePeerIsNamedAndChangesNothing) {
  north.must(writing("orders", "A", "1"));
  const Page good = page_for(south, north).value();
  const auto fault = [&](void (*corrupt)(Page&)) -> std::string_view {
    Page page = good;
    corrupt(page);
    const auto refused = check_page(south.state, south.facts(), page);
    return refused ? to_string(refused->fault) : "none";
  };
  EXPECT_EQ(fault([](Page&) {}), "none");
  EXPECT_EQ(fault([](Page& page) { page.pairing = "other"; }), "wrong_peer");
  EXPECT_EQ(fault([](Page& page) { page.sender = 2; }), "wrong_peer");
  EXPECT_EQ(fault([](Page& page) { page.cluster = "other"; }), "wrong_peer");
  EXPECT_EQ(fault([](Page& page) { page.receiver_cluster = "other"; }), "wrong_peer");
  EXPECT_EQ(fault([](Page& page) { page.acknowledged += 100; }), "wrong_peer");
  EXPECT_EQ(fault([](Page& page) { page.version = 99; }), "wrong_version");
  EXPECT_EQ(fault([](Page& page) { page.clock_millis += hour + 1; }), "clock_ahead");
  EXPECT_EQ(fault([](Page& page) { page.after -= 1; }), "wrong_position");
  Page ahead = good;
  ahead.clock_millis += 2 * hour;
  EXPECT_TRUE(south.refusal(merge_page(ahead)));
  south.must(pause_link(second));
  EXPECT_EQ(fault([](Page&) {}), "paused");
  EXPECT_TRUE(south.refusal(merge_page(good)));
  EXPECT_EQ(south.value("orders", "A"), "");
  wait(second);
  south.must(merge_page(good));
}

TEST_F(PageTest, ARequestFromOutsideThePairingGetsNoPage) {
  const auto error = [&](Revision after, const char* pairing) {
    return make_page(north.state, north.facts(), {after, pairing}).error().code;
  };
  const Revision newest = north.state.counters().revision;
  EXPECT_EQ(error(newest, "other"), Errc::wrong_cluster);
  EXPECT_EQ(error(1, ""), Errc::wrong_cluster);
  EXPECT_EQ(error(newest + 1, ""), Errc::not_ready);
  north.must(unpair_copy());
  EXPECT_EQ(error(newest, ""), Errc::conflict);
}

}  // namespace
}  // namespace mainstay::record
