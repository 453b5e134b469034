#include "runtime/record/author.hpp"
#include "runtime/record/balances.hpp"
#include "runtime/record/rows.hpp"
#include "tests/unit/record/two_regions.hpp"

namespace mainstay::record {
namespace {

using MergeTest = TwoRegions;

std::string stock_at(const TestRegion& region, const std::string& ledger, const std::string& at) {
  return balance_of(region.state, ledger, {{"at", at}}).to_string();
}

TEST_F(MergeTest, ATransactionArrivesAsOneCommitWithItsTimestampAndOrigin) {
  north.must(transaction("", {action(ActionKind::put, "orders", "A", "1"),
                              action(ActionKind::put, "orders", "B", "2")}));
  wait(second);
  exchange();
  const Record here = *north.state.find_record("orders", "A");
  const Record there = *south.state.find_record("orders", "A");
  EXPECT_EQ(there.value, here.value);
  EXPECT_EQ(there.stamp, here.stamp);
  EXPECT_EQ(there.origin_region, 1U);
  EXPECT_EQ(south.state.find_record("orders", "B")->revision, there.revision);
  EXPECT_EQ(here.version, 1U) << "it is not sent back";
  EXPECT_TRUE(north.conflicts().empty());
}

TEST_F(MergeTest, TheGreaterVersionWinsAndTheLoserIsRecordedOnce) {
  north.must(writing("orders", "A", "1"));
  wait(second);
  south.must(writing("orders", "A", "2"));
  exchange();
  for (const TestRegion* region : {&north, &south}) {
    EXPECT_EQ(region->value("orders", "A"), "2");
    ASSERT_EQ(region->conflicts().size(), 1U);
    const Conflict conflict = region->conflicts()[0];
    EXPECT_EQ(losing_value(region->state, conflict.id).view(), "1");
    EXPECT_EQ(conflict.loser.region, 1U);
    EXPECT_EQ(conflict.winner.region, 2U);
    EXPECT_FALSE(conflict.needs_decision());
  }
}

TEST_F(MergeTest, TheRegionNumberDecidesATieAndEqualValuesAreNoConflict) {
  wait(second);
  for (TestRegion* region : {&north, &south})
    region->must(
        transaction("", {action(ActionKind::put, "orders", "A", '"' + region->cluster + '"'),
                         action(ActionKind::put, "orders", "same", "1")}));
  ASSERT_EQ(north.state.find_record("orders", "A")->stamp,
            south.state.find_record("orders", "A")->stamp);
  exchange();
  EXPECT_EQ(north.value("orders", "A"), R"("s")");
  EXPECT_EQ(south.value("orders", "A"), R"("s")");
  EXPECT_EQ(north.conflicts().size(), 1U);
}

TEST_F(MergeTest, AWriteBeatsWhatItReplacesButThePeersClockDoesNotMoveTheClusterTime) {
  north.now += hour / 2;
  north.must(writing("orders", "A", "1"));
  pull(south, north);
  south.must(writing("orders", "A", "2"));
  south.must(writing("orders", "B", "3"));
  exchange();
  EXPECT_EQ(north.value("orders", "A"), "2");
  EXPECT_TRUE(north.conflicts().empty());
  EXPECT_EQ(south.state.counters().stamp.millis, south.now);
  EXPECT_GT(south.state.find_record("orders", "B")->stamp,
            south.state.find_record("orders", "A")->stamp);
}

TEST_F(MergeTest, AMisdatedDeletionStaysUntilItsTimeAndMisdatesNothingElse) {
  wait(second);
  north.must(writing("orders", "A", "1"));
  north.must(deleting("orders", "A"));
  Page page = page_for(south, north).value();
  page.commits.back().changes[0].stamp.millis += 1000 * hour;
  south.must(merge_page(page));
  south.must(writing("orders", "B", "1"));
  EXPECT_EQ(south.state.find_record("orders", "B")->stamp.millis, south.now);
  exchange();
  wait(49 * hour);
  exchange();
  south.must(writing("orders", "A", "2"));
  EXPECT_GT(south.state.find_record("orders", "A")->stamp, page.commits.back().changes[0].stamp);
}

TEST_F(MergeTest, AnOlderVersionDoesNotReturnAfterADeletionAndALongOutage) {
  north.must(writing("orders", "A", "1"));
  exchange();
  south.must(writing("orders", "A", "2"));
  wait(second);
  north.must(deleting("orders", "A"));
  wait(6 * 24 * hour);
  north.must(region_heartbeat());
  south.must(region_heartbeat());
  pull(north, south);
  exchange();
  EXPECT_EQ(north.value("orders", "A") + south.value("orders", "A"), "");
  EXPECT_EQ(south.conflicts().size(), 1U);
  EXPECT_FALSE(north.state.find_record("orders", "A")) << "an acknowledged deletion expires";
}

TEST_F(MergeTest, AnOutageLongerThanTheHoldStopsBothDirections) {
  const Page late = page_for(north, south).value();
  north.must(writing("orders", "A", "1"));
  wait(8 * 24 * hour);
  north.must(region_heartbeat());
  EXPECT_EQ(page_for(south, north).error().code, Errc::compacted);
  EXPECT_EQ(north.refusal(merge_page(late)), Errc::compacted);
}

TEST_F(MergeTest, ARegionJoinsLaterThanTheHoldAlthoughItsFirstPageIsMergedInPart) {
  north.must(remove_region());
  north.must(pair_regions("north", "west"));
  north.must(writing("orders", "old", "1"));
  wait(8 * 24 * hour);
  north.must(region_heartbeat());
  join(south, north, "west");
  south.must(writing("orders", "A", "1"));
  south.must(writing("orders", "B", "1"));
  Page first = page_for(north, south).value();
  first.commits.at(1).changes.at(0).collection = "unknown";
  north.must(merge_page(first));
  ASSERT_LT(north.pairing().position, first.end);
  ASSERT_GT(north.state.counters().floor, north.pairing().acknowledged);
  pull(north, south);
  EXPECT_EQ(north.value("orders", "B"), "1");
}

TEST_F(MergeTest, ARepeatedPageChangesNothing) {
  north.must(writing("orders", "A", "1"));
  const Page page = page_for(south, north).value();
  const Revision merged = south.must(merge_page(page)).revision;
  EXPECT_EQ(south.refusal(merge_page(page)), Errc::precondition_failed);
  EXPECT_EQ(south.state.counters().revision, merged);
}

TEST_F(MergeTest, ARetryInTheOtherRegionGetsTheFirstOutcomeWithLocalVersions) {
  south.must(writing("orders", "A", "0"));
  wait(second);
  north.must(put("first", "A", "1"));
  const Command count = named("count", writing("counters", "n", "1"));
  EXPECT_EQ(south.refusal(count), Errc::wrong_region);
  north.must(count);
  exchange();
  const Outcome again = south.must(put("first", "A", "1"));
  EXPECT_TRUE(again.replayed);
  EXPECT_EQ(again.results.at(0).version, 2U);
  EXPECT_EQ(again.revision, south.state.find_record("orders", "A")->revision);
  EXPECT_EQ(south.refusal(put("first", "A", "other")), Errc::operation_reused);
  EXPECT_TRUE(south.must(count).replayed);
}

TEST_F(MergeTest, DeclarationsAndIndexesCrossButSchemasStopNoMerge) {
  south.must(writing("orders", "A", R"({"n":1})"));
  north.must(declaration("", "orders", R"({"schema":{"type":"string"},
                                           "indexes":[{"name":"n","pointer":"/n"}]})"));
  north.must(declaration("", "new"));
  north.must(writing("new", "A", "1"));
  exchange();
  EXPECT_EQ(north.value("orders", "A"), R"({"n":1})");
  EXPECT_EQ(south.value("new", "A"), "1");
  EXPECT_EQ(south.refusal(writing("orders", "B", "1")), Errc::invalid_argument);
  for (const TestRegion* region : {&north, &south}) {
    const Collection row = *region->state.find_collection("orders");
    std::string keys;
    region->state.scan_index(row.id, row.indexes.at(0).id, "", "", [&](auto, std::string_view key) {
      keys += key;
      return true;
    });
    EXPECT_EQ(keys, "A");
  }
}

TEST_F(MergeTest, AContradictingDeclarationStopsTheLinkAtThatCommit) {
  north.must(writing("orders", "before", "1"));
  north.must(declaration("", "new"));
  north.must(writing("orders", "after", "1"));
  lose_north();
  south.must(declaration("", "new", R"({"kind":"ledger","ledger":{"dimensions":["at"]}})"));
  const Revision acknowledged = south.pairing().acknowledged;
  pull(south, north);
  const Outcome stopped = south.run(merge_page(page_for(south, north).value()));
  EXPECT_EQ(stopped.refused, Errc::conflict);
  EXPECT_THAT(stopped.detail, testing::HasSubstr("'new'"));
  EXPECT_EQ(south.value("orders", "before") + south.value("orders", "after"), "1");
  EXPECT_EQ(south.pairing().acknowledged, acknowledged);
}

TEST_F(MergeTest, LedgersAreTheUnionOfTheirEntries) {
  for (TestRegion* region : {&north, &south}) {
    region->must(moving("moves", "same", 1, "A", "B"));
    region->must(moving("moves", region->cluster, 10, "A", "B"));
  }
  north.must(moving("moves", "differs", 100, "A", "B"));
  wait(second);
  south.must(moving("moves", "differs", 1000, "A", "C"));
  exchange();
  for (const TestRegion* region : {&north, &south}) {
    EXPECT_EQ(stock_at(*region, "moves", "A"), "-1021");
    EXPECT_EQ(stock_at(*region, "moves", "B"), "21");
    EXPECT_EQ(region->state.find_record("moves", "same")->version, 1U);
    EXPECT_EQ(region->conflicts().size(), 1U);
    EXPECT_EQ(count_conflicts(region->state).open, 1U) << "a replaced entry needs a decision";
    EXPECT_FALSE(drop_expired_conflicts(region->state, region->now + 2 * conflict_kept_ms));
  }
}

TEST_F(MergeTest, AReplacedReversalNoLongerCounts) {
  north.must(moving("moves", "first", 1, "A", "B"));
  north.must(moving("moves", "second", 1, "B", "A", "first"));
  wait(second);
  south.must(moving("moves", "second", 5, "C", "D"));
  exchange();
  north.must(moving("moves", "third", 1, "B", "A", "first"));
  exchange();
  EXPECT_EQ(stock_at(south, "moves", "B"), "0");
  EXPECT_EQ(south.conflicts().size(), 1U);
}

class MergeByVersionTest : public TwoRegions, public testing::WithParamInterface<int> {};
INSTANTIATE_TEST_SUITE_P(Versions, MergeByVersionTest, testing::Values(3, 4));

TEST_P(MergeByVersionTest, AfterATakeOverBrokenBoundsAndSecondReversalsAreAppliedAndReported) {
  if (GetParam() == 4) finalize();
  north.must(moving("stock", "in", 5, "SUPPLIER", "R1"));
  exchange();
  north.must(moving("stock", "undo-n", 5, "R1", "SUPPLIER", "in"));
  lose_north();
  south.must(moving("stock", "undo-s", 5, "R1", "SUPPLIER", "in"));
  exchange();
  for (const TestRegion* region : {&north, &south}) {
    EXPECT_EQ(stock_at(*region, "stock", "R1"), "-5");
    std::set<ConflictReason> reasons;
    for (const Conflict& conflict : region->conflicts()) {
      EXPECT_TRUE(conflict.needs_decision());
      reasons.insert(conflict.reason);
      EXPECT_EQ(conflict.detail, conflict.reason == ConflictReason::bound_broken
                                     ? "the balance of at=R1 became -5, which is below 0"
                                     : "entry 'in' was reversed in both regions");
      const Record row = region->state.find_record("_conflicts", conflict.id).value();
      EXPECT_EQ(row.value.view().find(conflict.detail) != std::string_view::npos, GetParam() == 3);
    }
    EXPECT_EQ(reasons, (std::set{ConflictReason::bound_broken, ConflictReason::reversed_twice}));
  }
}

TEST_F(MergeTest, ChangesThatThisRegionCannotHoldAreRejectedWhole) {
  north.must(writing("orders", "A", "1"));
  const Page good = page_for(south, north).value();
  const auto change = [](const char* collection, const char* key, const char* value) {
    return PageChange{collection, key, {TestRegion::start + 1, 0}, Bytes{value}, 7};
  };
  const Revision before = south.state.counters().revision;
  for (const PageChange& bad :
       {change("unknown", "A", "1"), change("_regions", "pairing", "{}"),
        change("_audit", "A", "1"), change("hub-adapters", "A", "1"), change("moves", "A", "{}"),
        change("moves", "A", ""), change("_homes", "A", ""), change("_collections", "orders", ""),
        change("_collections", "_tokens", "{}"), change("_collections", "No Name", "{}"),
        change("_collections", "moves", "{}")}) {
    Page page = good;
    if (bad.collection == "_collections") page.commits.at(0).changes.clear();
    page.commits.at(0).changes.push_back(bad);
    EXPECT_EQ(south.refusal(merge_page(page)), Errc::conflict) << bad.collection << " " << bad.key;
  }
  EXPECT_EQ(south.state.counters().revision, before);
}

TEST_F(MergeTest, AWriteThatWasFencedHereNeedsADecisionEvenAfterDays) {
  finalize();
  const Command pick = named("pick", moving("stock", "M", 4, "SUPPLIER", "R1"));
  north.must(pick);
  ASSERT_EQ(south.refusal(pick), Errc::wrong_region);
  lose_north();
  ASSERT_EQ(south.refusal(fence("pick")), Errc::operation_fenced);
  wait(100 * hour);
  south.must(region_heartbeat());
  exchange();
  for (TestRegion* region : {&north, &south}) {
    ASSERT_EQ(region->conflicts().size(), 1U);
    EXPECT_EQ(region->conflicts()[0].reason, ConflictReason::fenced_write);
    EXPECT_TRUE(region->conflicts()[0].needs_decision());
    EXPECT_EQ(stock_at(*region, "stock", "R1"), "4");
  }
  EXPECT_EQ(south.refusal(fence("pick")), std::nullopt);
}

TEST_F(MergeTest, AWriteThatWasRejectedHereNeedsADecisionUnlessItWasRedirected) {
  finalize();
  north.must(writing("orders", "A", "1"));
  for (const Command& command :
       {removal("gone", "A"), named("on", writing("counters", "C", "1"))}) {
    ASSERT_TRUE(south.refusal(command));
    north.must(command);
  }
  exchange();
  ASSERT_EQ(south.conflicts().size(), 1U);
  EXPECT_EQ(south.conflicts()[0].key, "A");
}

TEST_F(MergeTest, VersionThreeKeepsAContradictedFence) {
  north.must(put("pick", "A", "1"));
  south.run(fence("pick"));
  exchange();
  EXPECT_TRUE(south.conflicts().empty());
  EXPECT_EQ(south.refusal(fence("pick")), Errc::operation_fenced);
}

TEST_F(MergeTest, AnUnsentDeletionOutlastsTheHoldButNotThePairing) {
  finalize();
  north.must(writing("orders", "A", "1"));
  exchange();
  const Revision deleted = north.must(deleting("orders", "A")).revision;
  north.run(fence("unused"));
  wait(300 * hour);
  north.must(region_heartbeat());
  north.must(region_heartbeat());  // Expiring the backlog takes two log entries.
  ASSERT_GE(north.state.counters().floor, deleted);
  EXPECT_TRUE(north.state.find_record("orders", "A"));
  EXPECT_FALSE(north.state.find_operation("unused"));
  wait(50 * hour);
  north.must(remove_region());
  EXPECT_FALSE(north.state.find_record("orders", "A"));
}

struct LateWorkTest : TwoRegions {
  LateWorkTest() {
    finalize();
    north.must(declaration("", "hub-mail-counters"));
    north.must(declaration("", "hub-purged"));
    north.must(writing("counters", "A", "0"));
    exchange();
  }
  // Returns a command like that of an actor's turn (one handler run). It sets the actor's state to
  // 1, and writes a ledger entry and a mail row whose keys are `call`.
  static Command turn(const std::string& call) {
    Command command = writing("counters", "A", "1");
    append(command, moving("moves", call, 4, "STORE", "OUT"));
    append(command, writing("hub-mail-counters", call, "{}"));
    command.author = encode_author({AuthorKind::actor, "counters"});
    return command;
  }
  std::vector<std::string> undecided_after(Command lost, Command later) {
    north.must(std::move(lost));
    lose_north();
    south.must(std::move(later));
    exchange();
    std::vector<std::string> all;
    for (const Conflict& one : north.conflicts())
      if (one.needs_decision())
        all.push_back(std::string{to_string(one.reason)} + " " + one.collection + "/" + one.key);
    return all;
  }
};

TEST_F(LateWorkTest, ALateTurnsPostingAndItsEqualStateAreNamed) {
  EXPECT_THAT(undecided_after(turn("a"), turn("b")),
              testing::UnorderedElementsAre("late_turn moves/a", "concurrent_write counters/A"));
}

TEST_F(LateWorkTest, TheSameTurnInBothRegionsIsOneTurn) {
  EXPECT_THAT(undecided_after(turn("a"), turn("a")), testing::IsEmpty());
}

TEST_F(LateWorkTest, ClusterVersionFourMergesAsItsReleaseDid) {
  north.options.version = south.options.version = 4;
  EXPECT_THAT(undecided_after(turn("a"), turn("b")), testing::IsEmpty());
}

TEST_F(LateWorkTest, TwoIncrementsOfClientsWithOneResultAreAConflict) {
  Command increment = writing("counters", "A", "1");
  increment.author = encode_author({AuthorKind::token, "shop"});
  EXPECT_THAT(undecided_after(increment, increment),
              testing::ElementsAre("concurrent_write counters/A"));
}

TEST_F(LateWorkTest, APurgeThatLosesNeedsADecision) {
  north.must(writing("orders", "P", "1"));
  exchange();
  Command purge = deleting("orders", "P");
  append(purge, writing("hub-purged", "orders/P", "{}"));
  EXPECT_THAT(undecided_after(purge, writing("orders", "P", "2")),
              testing::ElementsAre("concurrent_write orders/P"));
}

}  // namespace
}  // namespace mainstay::record
