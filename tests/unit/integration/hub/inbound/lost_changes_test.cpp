#include "runtime/integration/hub/inbound/source.hpp"
#include "runtime/record/author.hpp"
#include "runtime/record/regions/conflicts.hpp"
#include "runtime/record/version_ranges.hpp"
#include "tests/unit/integration/hub/pair_lab.hpp"

namespace mainstay::integration {
namespace {

// North imports an order while the link between the regions is down. South then takes over and
// imports the same message again.
struct LostChangesTest : PairTest, testing::WithParamInterface<std::string> {
  LostChangesTest() {
    north.declare("orders", R"({"conflict":")" + GetParam() + R"("})");
    pair();
    counterpart.messages = {order_message("A", "1")};
    read(north);
  }
  void read(LabHub& region) {
    Source source{definition, start(region), adapter, region, random};
    drain(source);
  }
  void take_over() {
    lose_north();
    read(south);
  }
  // Reconnects the regions, checks that they agree on the order, and returns its state.
  std::string reunite() {
    return_north();
    read(south);
    exchange();
    EXPECT_EQ(north.value("orders", "A"), south.value("orders", "A"));
    return south.text("orders", "A", "/state");
  }
  std::uint64_t conflicts() const {
    const record::ConflictCounts counts = record::count_conflicts(south.state);
    return counts.open + counts.expiring;
  }
};
INSTANTIATE_TEST_SUITE_P(Rules, LostChangesTest,
                         testing::Values("last_writer_wins", "keep_both", "home_region"));

TEST_P(LostChangesTest, TheLastChangeAfterTheFirstReadingStays) {
  order(north, "A", "held");
  order(north, "A", "cancelled");
  take_over();
  EXPECT_EQ(reunite(), "cancelled");
  EXPECT_EQ(conflicts(), 0u);
}

TEST_P(LostChangesTest, TheReturnDoesNotReopenACancelledOrder) {
  order(north, "A", "cancelled");
  work(north);
  const std::vector<std::string> sent = counterpart.effects;
  ASSERT_EQ(sent.size(), 2u);
  take_over();
  work(south, 20);
  return_north();
  work(south, 2);
  read(south);
  work(south, 2);
  EXPECT_EQ(counterpart.effects, sent);
}

TEST_P(LostChangesTest, TheRestoredChangeKeepsItsAuthor) {
  record::Command deletion = record::single(record::remove_action("orders", "A"));
  deletion.author = record::encode_author({record::AuthorKind::token, "sales"});
  must(north, deletion);
  take_over();
  ASSERT_EQ(reunite(), "");
  EXPECT_EQ(south.state.find_record("orders", "A")->author, deletion.author);
}

TEST_P(LostChangesTest, ADeletionStays) {
  write(north, {record::remove_action("orders", "A")});
  take_over();
  EXPECT_EQ(reunite(), "");
}

TEST_P(LostChangesTest, AChangeThatWasTakenBackStaysTakenBack) {
  const std::string first{north.state.find_record("orders", "A")->value.view()};
  order(north, "A", "cancelled");
  north.put("orders", "A", first);
  take_over();
  EXPECT_EQ(reunite(), "confirmed");
  EXPECT_EQ(conflicts(), 0u);
}

TEST_P(LostChangesTest, ANewMessageIsARealConflict) {
  order(north, "A", "cancelled");
  counterpart.messages.push_back(order_message("A", "2", "new"));
  take_over();
  EXPECT_EQ(reunite(), "new");
  EXPECT_EQ(conflicts(), 1u);
}

TEST_P(LostChangesTest, AChangeInTheSurvivorIsARealConflict) {
  order(north, "A", "cancelled");
  take_over();
  order(south, "A", "edited");
  EXPECT_EQ(reunite(), "edited");
  EXPECT_EQ(conflicts(), 1u);
}

// The adapter imports nothing between south's edit and the loss of the link. Its saved read
// position is therefore older than both events.
TEST_P(LostChangesTest, AnEditThatBothRegionsHadDoesNotStopALostMessage) {
  hand_over(north);
  order(south, "A", "edited");
  hand_over(south);
  pass(Millis{1'000});
  exchange();
  counterpart.messages.push_back(order_message("A", "2", "new"));
  read(north);
  ASSERT_EQ(north.text("orders", "A", "/state"), "new");
  take_over();
  EXPECT_EQ(south.text("orders", "A", "/state"), "new");
}

}  // namespace
}  // namespace mainstay::integration
