#include "tests/unit/record/two_regions.hpp"

namespace mainstay::record {
namespace {

class RegionRulesTest : public TwoRegions {
 protected:
  static bool can_count(TestRegion& region) {
    const auto refused = region.refusal(writing("counters", "n", "1"));
    EXPECT_TRUE(!refused || refused == Errc::wrong_region);
    return !refused;
  }
  // South takes over, and north then hands over without having seen that. The hand-over erases the
  // take-over from the row of the default home. Returns the erased take-over.
  TakeOver take_over_and_receive_a_hand_over() {
    exchange();
    wait(25 * second);
    south.must(region_heartbeat());
    pull(north, south);
    wait(6 * second);
    south.must(take_over());
    const TakeOver taken = last_take_over(south.state);
    EXPECT_EQ(taken.region, 2U);
    wait(second);
    north.must(resume_lease());
    north.must(hand_over(false));
    exchange();
    EXPECT_EQ(home_of(read_homes(south.state), default_home).taken.region, 0U);
    return taken;
  }
};

TEST_F(RegionRulesTest, OnlyTheHolderWritesToAHomeAndTheAnswerNamesIt) {
  const Command stale =
      named("stale", single(action(ActionKind::put, "counters", "n", "1"), version_is(7)));
  for (int attempt = 0; attempt < 2; ++attempt) {
    const Outcome outcome = south.run(stale);
    EXPECT_EQ(outcome.refused, Errc::wrong_region);
    EXPECT_THAT(outcome.detail, testing::HasSubstr("'north' holds"));
  }
  EXPECT_EQ(south.state.find_operation("stale")->outcome.refused, Errc::conflict)
      << "release 0.5 must be able to read the row";
  EXPECT_EQ(south.refusal(moving("stock", "in", 1, "SUPPLIER", "R1")), Errc::wrong_region);
  south.must(moving("moves", "first", 1, "A", "B"));
  EXPECT_EQ(south.refusal(moving("moves", "undo", 1, "B", "A", "first")), Errc::wrong_region);
}

TEST_F(RegionRulesTest, OnlyThePrimaryChangesDeclarationsAndNeverTheirKind) {
  EXPECT_EQ(south.refusal(declaration("", "new")), Errc::wrong_region);
  south.must(declaration("", "orders"));
  south.must(declaration("", "hub-nodes"));
  south.must(writing("hub-nodes", "1", "{}"));
  EXPECT_EQ(north.refusal(declaration("", "moves")), Errc::conflict);
  EXPECT_EQ(north.refusal(single(action(ActionKind::undeclare, "_collections", "orders"))),
            Errc::conflict);
}

TEST_F(RegionRulesTest, TransactionsCannotWriteThePairingOrOutgrowAPage) {
  EXPECT_EQ(north.refusal(writing("_homes", default_home, "{}")), Errc::forbidden);
  EXPECT_EQ(north.refusal(writing("_regions", pairing_key, "{}")), Errc::forbidden);
  EXPECT_EQ(north.refusal(writing("_conflicts", "open-1", "{}")), Errc::forbidden);
  north.must(resume_lease({action(ActionKind::put, "_regions", "note", "1")}));
  EXPECT_EQ(north.value("_regions", "note"), "1");
  EXPECT_TRUE(north.refusal(resume_lease({action(ActionKind::put, "orders", "A", "1")})));
  EXPECT_TRUE(
      north.refusal(resume_lease({action(ActionKind::put, "_regions", progress_key, "1")})));
  std::string large = R"({"text":")";
  large.append(600 * limits::kib, 'x').append(R"("})");
  north.must(writing("orders", "A", large));
  north.must(writing("orders", "B", large));
  EXPECT_EQ(north.refusal(transaction("", {action(ActionKind::patch, "orders", "A", "{}"),
                                           action(ActionKind::patch, "orders", "B", "{}")})),
            Errc::too_large);
}

TEST_F(RegionRulesTest, AHandOverLeavesNoMomentWithTwoWritersAndCanBeReturned) {
  north.must(move_home("stock", "south"));
  north.must(hand_over(false));
  EXPECT_FALSE(can_count(north) || can_count(south));
  exchange();
  EXPECT_TRUE(can_count(south) && is_primary(south.state) && !is_primary(north.state));
  EXPECT_EQ(north.refusal(hand_over(false)), Errc::conflict);
  south.must(hand_over(true));
  exchange();
  EXPECT_TRUE(can_count(north));
  EXPECT_EQ(home_of(read_homes(north.state), "stock").holder, 2U);
  EXPECT_EQ(north.refusal(move_home("stock", "north")), Errc::wrong_region);
  EXPECT_EQ(last_take_over(north.state).region, 0U);
}

TEST_F(RegionRulesTest, AValidLeaseExtendsItselfAndAnExpiredOneNeedsThePeer) {
  for (int beat = 0; beat < 5; ++beat) {
    wait(10 * second);
    north.must(region_heartbeat());
  }
  EXPECT_TRUE(can_count(north));
  EXPECT_EQ(north.refusal(hand_over(false)), Errc::conflict) << "the peer is silent";
  wait(15 * second);
  north.must(region_heartbeat());
  EXPECT_FALSE(can_count(north));
  north.must(writing("orders", "A", "1"));
  pull(north, south);
  EXPECT_FALSE(can_count(north)) << "the page acknowledges only an old heartbeat";
  exchange();
  EXPECT_TRUE(can_count(north));
}

TEST_F(RegionRulesTest, AClockThatStepsBackOrIsUnconfirmedHoldsNoLease) {
  wait(10 * second);
  north.must(region_heartbeat());
  pull(south, north);
  north.is_confirmed = false;
  EXPECT_FALSE(can_count(north));
  north.is_confirmed = true;
  north.now -= 5 * second;
  EXPECT_FALSE(can_count(north));
  north.must(region_heartbeat());
  wait(5 * second);
  pull(north, south);
  EXPECT_FALSE(can_count(north)) << "the acknowledged heartbeat is from before the step";
  north.must(resume_lease());
  EXPECT_TRUE(can_count(north));
}

TEST_F(RegionRulesTest, WithAnArbiterTheLeaseRunsFromBeforeItWasAsked) {
  wait(10 * second);
  const Revision asked_at = north.must(region_heartbeat("third")).revision;
  wait(10 * second);
  EXPECT_FALSE(can_count(north));
  north.must(renew_lease("third", asked_at));
  EXPECT_TRUE(can_count(north));
  wait(5 * second);
  EXPECT_FALSE(can_count(north));
  pull(south, north);
  EXPECT_EQ(south.pairing().peer_arbiter, "third");
}

TEST_F(RegionRulesTest, ATakeOverWaitsForSilenceAndBeatsUnsentWritesOfAFasterClock) {
  north.now += hour / 2;
  exchange();
  wait(10 * second);
  north.must(writing("counters", "n", "1"));
  north.must(move_home("counters", "north"));
  EXPECT_EQ(south.refusal(take_over()), Errc::conflict);
  lose_north();
  south.must(writing("counters", "n", "2"));
  EXPECT_TRUE(south.pairing().awaits_return());
  EXPECT_GT(south.state.find_record("counters", "n")->stamp, last_take_over(south.state).stamp);
  north.must(region_heartbeat());
  EXPECT_FALSE(can_count(north));
  exchange();
  EXPECT_EQ(north.value("counters", "n"), "2");
  ASSERT_EQ(north.conflicts().size(), 1U);
  EXPECT_TRUE(north.conflicts()[0].needs_decision());
  EXPECT_FALSE(is_primary(north.state) || south.pairing().awaits_return());
  EXPECT_NE(south.pairing().returned_at, 0U);
  EXPECT_EQ(last_take_over(north.state), last_take_over(south.state));
}

TEST_F(RegionRulesTest, AHandOverByAPeerThatMissedTheTakeOverDoesNotEraseIt) {
  const TakeOver taken = take_over_and_receive_a_hand_over();
  EXPECT_EQ(last_take_over(south.state), taken);
  south.must(hand_over(false));
  exchange();
  EXPECT_EQ(last_take_over(north.state), taken);
}

TEST_F(RegionRulesTest, MovingTheDefaultHomePassesOnATakeOverThatThePeerMissed) {
  const TakeOver taken = take_over_and_receive_a_hand_over();
  south.must(move_home(default_home, "north"));
  exchange();
  EXPECT_EQ(last_take_over(north.state), taken);
}

TEST_F(RegionRulesTest, ALeaseFromBeforeTheFirstPageEndsWhenTheClockStepsBack) {
  north.must(remove_region());
  north.must(pair_regions("north", "west"));
  join(south, north, "west");
  north.now += 600 * second;
  north.must(resume_lease());
  north.now -= 600 * second;
  pull(north, south);
  EXPECT_TRUE(can_count(north));
  wait(15 * second);
  EXPECT_FALSE(can_count(north));
}

TEST_F(RegionRulesTest, NoLeaseIsNeededAndNoTakeOverAllowedBeforeTheLinkHasWorked) {
  north.must(remove_region());
  north.must(pair_regions("north", "west"));
  join(south, north, "west");
  EXPECT_EQ(south.pairing().self, 3U) << "numbers are not used again";
  pull(south, north);
  wait(hour);
  EXPECT_TRUE(can_count(north));
  EXPECT_EQ(south.refusal(take_over()), Errc::conflict);
  EXPECT_EQ(north.refusal(take_over()), Errc::conflict);
  pull(north, south);
  EXPECT_TRUE(can_count(north));
  wait(15 * second);
  EXPECT_FALSE(can_count(north));
}

TEST_F(RegionRulesTest, RemovalPromotesTheOtherRegionAndItsVersionsStillGrow) {
  north.now += hour / 2;
  north.must(writing("orders", "A", "1"));
  exchange();
  south.must(remove_region());
  EXPECT_TRUE(can_count(south) && is_acting_primary(south.state, south.now + hour));
  EXPECT_EQ(last_take_over(south.state).region, 2U);
  south.must(writing("orders", "A", "2"));
  EXPECT_GT(south.state.find_record("orders", "A")->stamp,
            north.state.find_record("orders", "A")->stamp);
}

TEST_F(RegionRulesTest, RemovalByThePrimaryIsNoTakeOver) {
  exchange();
  north.must(remove_region());
  EXPECT_EQ(last_take_over(north.state).region, 0U);
}

TEST_F(RegionRulesTest, RemovalByAPrimaryWithoutALeaseIsATakeOver) {
  exchange();
  wait(hour);
  north.must(remove_region());
  EXPECT_EQ(last_take_over(north.state).region, 1U) << "the peer may have acted meanwhile";
}

TEST_F(RegionRulesTest, WrongNamesTimesAndBackupsAreRejected) {
  const auto plan = [](const TestRegion& region, const Command& command) {
    const auto checked = check_region_command(region.state, command, region.now);
    return checked ? std::nullopt : std::optional{checked.error().code};
  };
  const auto joining = [&](const char* name) {
    return plan(north, join_region(name, north.state.counters().revision));
  };
  EXPECT_EQ(plan(north, pair_regions("north", "west")), Errc::conflict);
  EXPECT_EQ(joining("south"), Errc::conflict);
  EXPECT_EQ(plan(north, move_home("unknown", "south")), Errc::not_found);
  EXPECT_EQ(plan(north, move_home("orders", "west")), Errc::not_found);
  EXPECT_EQ(plan(north, move_home("hub-effects", "south")), Errc::invalid_argument);
  north.must(remove_region());
  EXPECT_EQ(joining("south"), Errc::conflict);
  EXPECT_EQ(plan(north, hand_over(false)), Errc::conflict);
  EXPECT_EQ(plan(north, pair_regions("north", "north")), Errc::invalid_argument);
  EXPECT_EQ(plan(north, pair_regions("north", "West")), Errc::invalid_argument);
  EXPECT_EQ(plan(north, pair_regions("north", "west", {.silence_ms = 20 * second})),
            Errc::invalid_argument);
  north.must(pair_regions("north", "west"));
  EXPECT_EQ(joining("south"), Errc::conflict);
  EXPECT_EQ(joining("west"), std::nullopt);
}

TEST(RegionsUnused, NothingIsStoredAndEarlierVersionsAnswerAsBefore) {
  TestRegion alone{"a"};
  alone.must(declaration("", "orders"));
  alone.must(writing("orders", "A", "1"));
  const Record record = *alone.state.find_record("orders", "A");
  EXPECT_EQ(record.origin_region, 0U);
  EXPECT_EQ(record.stamp, alone.state.counters().stamp);
  EXPECT_EQ(alone.state.counters().live_records, 2U);
  alone.options.version = regions_version - 1;
  EXPECT_EQ(alone.refusal(pair_regions("north", "south")), Errc::conflict);
  for (const char* collection : {"_regions", "_homes", "_conflicts"})
    EXPECT_EQ(alone.refusal(writing(collection, "A", "1")), Errc::not_found);
}

}  // namespace
}  // namespace mainstay::record
