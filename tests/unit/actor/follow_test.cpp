#include "runtime/actor/follow.hpp"

#include "runtime/actor/follow_position.hpp"
#include "runtime/base/random.hpp"
#include "runtime/cluster/mail.hpp"
#include "runtime/record/memory_state.hpp"
#include "runtime/record/rows.hpp"
#include "tests/unit/record/two_regions.hpp"

namespace mainstay::actor {
namespace {

using record::deleting;
using record::TestRegion;
using record::writing;
using testing::ElementsAre;
using testing::HasSubstr;

class FollowTest : public record::TwoRegions {
 protected:
  FollowTest() {
    finalize();
    north.must(record::declare_rows("hub-mail-tally", cluster::mail::declaration));
    for (TestRegion* region : {&north, &south})
      region->must(record::declare_rows(follow_positions, "{}"));
  }

  // Routes up to `pages` pages of changes to actors, as a freshly started runner would, and
  // consumes the resulting messages.
  void follow(TestRegion& region, int pages = 20) {
    Following following{"tally", {{"orders", pointer, method, "deleted"}}};
    for (; pages != 0; --pages) {
      auto step = following.next(region.state, true).value();
      if (!step.command) return;
      if (!replicates_position)
        std::erase_if(step.command->actions, [](const record::Action& action) {
          return action.collection == replicated_follow_positions;
        });
      region.must(*step.command);
      for (const record::Action& action : step.command->actions) {
        if (action.collection != "hub-mail-tally") continue;
        auto row = cluster::mail::row_of(action.key, action.value.view());
        if (row.method == method) row.method = "put";
        names.insert(row.name);
        const std::pair held{std::string{cluster::mail::address_of(row.name).key}, row.sender};
        if (row.method == "put") repeats += std::exchange(holdings[held], row.body) == row.body;
        if (row.method == "deleted") repeats += holdings.erase(held) == 0;
        got.push_back(row.error ? row.error->message
                                : (row.is_initial ? "initial" : row.method) + " " + row.body);
        region.must(deleting(action.collection, action.key));
      }
    }
  }

  void hand_over(TestRegion& from) {
    exchange();
    from.must(record::hand_over(&from == &south));
    exchange();
  }

  std::string method = "put", pointer;
  std::vector<std::string> got;
  std::set<std::string> names;
  // The last value that each actor has received for each record.
  std::map<std::pair<std::string, std::string>, std::string> holdings;
  int repeats = 0;
  bool replicates_position = true;  // Before cluster version 5, only the local row was stored.
};

class FollowSeedTest : public FollowTest, public testing::WithParamInterface<std::uint64_t> {};

TEST_P(FollowSeedTest, EachChangeOfEitherRegionArrivesOnceThroughHandOvers) {
  SeededRandom random{GetParam()};
  TestRegion *primary = &north, *standby = &south;
  follow(north);
  std::multiset<std::string> written;
  for (int step = 0; step < 60; ++step) {
    wait(random.between(0, 2));
    const std::uint64_t dice = random.between(0, 9);
    if (dice < 4) {
      TestRegion& writer = dice == 0 ? *standby : *primary;
      record::Command command;
      std::string key;
      // Some commits are so large that a page of changes ends inside them.
      for (int left = random.between(0, 15) == 0 ? 230 : 1; left != 0; --left) {
        key = std::to_string(written.size());
        record::append(command, writing("orders", key, key));
        written.insert("put " + key);
      }
      writer.must(command);
      if (dice < 2 && !writer.refusal(deleting("orders", key))) written.insert("deleted " + key);
    }
    if (dice == 4) method = "put" + std::to_string(step % 3);
    if (dice == 4 || dice == 5) follow(*primary, 1);
    if (dice == 6) pull(*primary, *standby, random.between(1, 9));
    if (dice == 7) pull(*standby, *primary, random.between(1, 9));
    if (dice < 8) continue;
    hand_over(*primary);
    std::swap(primary, standby);
  }
  exchange();
  follow(*primary);
  EXPECT_EQ(std::multiset(got.begin(), got.end()), written);
}

TEST_P(FollowSeedTest, EachRecordIsAtOneActorThroughChangedKeysAndHandOvers) {
  SeededRandom random{GetParam()};
  TestRegion *primary = &north, *standby = &south;
  pointer = "/0";
  follow(north);
  const auto digit = [&random] { return std::to_string(random.between(0, 2)); };
  for (int step = 0; step < 80; ++step) {
    wait(random.between(0, 2));
    const std::uint64_t dice = random.between(0, 9);
    if (dice < 4) {
      std::string value = "[";
      for (int field = 0; field < 3; ++field) value.append(digit()).append(",");
      primary->must(writing("orders", digit(), value.append(std::to_string(step)).append("]")));
    }
    if (dice == 4) static_cast<void>(primary->refusal(deleting("orders", digit())));
    if (dice == 5 || dice == 6) pointer = "/" + digit();
    if (dice == 6 || dice == 7) {
      hand_over(*primary);
      std::swap(primary, standby);
    }
    if (dice < 8) continue;
    follow(*primary);
    decltype(holdings) expected;
    record::scan_rows(
        primary->state, "orders", "", [&](std::string_view key, const json::Value& value) {
          expected[{json::find(value, pointer)->text(), std::string{"orders/"}.append(key)}] =
              json::to_text(value);
          return true;
        });
    ASSERT_EQ(holdings, expected) << step;
    ASSERT_EQ(repeats, 0) << step;
  }
}

INSTANTIATE_TEST_SUITE_P(Seeds, FollowSeedTest, testing::Range<std::uint64_t>(1, 13));

TEST_F(FollowTest, AHandOverRepeatsNothingFromBeforeTheRuleAndContinuesItsLoad) {
  for (const char* value : {"1", "2"}) north.must(writing("orders", "0", value));
  for (int key = 300; key > 0; --key) north.must(writing("orders", std::to_string(key), "2"));
  follow(north, 2);
  ASSERT_EQ(got.size(), 200U);
  hand_over(north);
  follow(south);
  EXPECT_EQ(got, std::vector<std::string>(301, "initial 2"));
}

TEST_F(FollowTest, ARecordArrivesEvenIfAnotherKindEchoesItDuringTheLoad) {
  namespace mail = cluster::mail;
  north.must(record::declare_rows("hub-mail-marker", mail::declaration));
  for (int key = 0; key < 200; ++key) north.must(writing("orders", std::to_string(key), "1"));
  north.must(writing("orders", "Z", "2"));
  const mail::Row change{.name = mail::message_name("Z", "1"),
                         .queue = mail::message_queue("Z", {1, north.state.counters().revision, 0}),
                         .body = "2",
                         .sender = "orders/Z"};
  north.must(writing("hub-mail-marker", change.name, mail::to_text(change)));
  follow(north, 2);
  ASSERT_EQ(got.size(), 200U);
  record::Command turn = deleting("hub-mail-marker", change.name);
  record::append(turn, writing("orders", "Z", "2"));
  north.must(turn);
  got.clear();
  follow(north);
  EXPECT_THAT(got, ElementsAre("initial 2"));
}

TEST_F(FollowTest, AWriteThatIsRepeatedAfterATakeOverHasOneIdentity) {
  follow(north);
  exchange();
  for (TestRegion* region : {&north, &south}) {
    region->must(record::named("pay-1", writing("orders", "A", "1")));
    follow(*region);
    if (region == &north) lose_north();
  }
  EXPECT_THAT(got, ElementsAre("put 1", "put 1"));
  EXPECT_EQ(names.size(), 1U);
}

TEST_F(FollowTest, LateChangesAreRoutedUnlessTheLostRegionHasDoneSo) {
  follow(north);
  exchange();
  north.must(writing("orders", "A", "1"));
  follow(north);
  north.must(writing("orders", "B", "2"));
  lose_north();
  for (int page = 0; page < 9; ++page) {
    follow(south);
    pull(south, north, 1);
  }
  // North never learns of the take-over, as happens when the link is cut in one direction.
  north.must(record::region_heartbeat());
  pull(south, north);
  follow(south);
  EXPECT_THAT(got, ElementsAre("put 1", "put 2"));
}

TEST_F(FollowTest, AStandbyThatBecomesAClusterOfItsOwnContinues) {
  north.must(writing("orders", "A", "1"));
  follow(north);
  north.must(deleting("orders", "A"));
  exchange();
  wait(30 * second);
  south.must(record::remove_region());
  follow(south);
  EXPECT_THAT(got, ElementsAre("initial 1", "deleted 1"));
}

TEST_F(FollowTest, APositionKeepsItsStoredBytes) {
  FollowPosition position;
  position.done = {7, 1};
  position.stamps[2] = {5, 6};
  position.loaded = {"a"};
  position.loading = "b";
  position.reloading = {"c"};
  position.retired["d"].has_heir = true;
  record::MemoryState empty;
  EXPECT_EQ(save_follow_position(empty, "tally", position).actions.at(0).value.view(),
            R"({"revision":7,"changes":1,"stamps":[{"region":2,"millis":5,"counter":6}],)"
            R"("overlap":0,"service":"tally","loaded":["a"],"region":0,"peer":0,"peer_revision":0,)"
            R"("loading":"b","after":"","reloading":["c"],"reload_after":0,"retired":[)"
            R"({"revision":0,"changes":0,"stamps":[],"overlap":0,"rule":"d","heir":true}]})");
}

TEST_F(FollowTest, APositionOfVersionFourLastsUntilThePeerRunsTheKind) {
  replicates_position = false;
  north.must(record::declare_rows("tally", "{}"));
  north.must(writing("tally", "A", "1"));
  north.must(writing("orders", "A", "1"));
  follow(north);
  hand_over(north);
  south.must(writing("orders", "B", "2"));
  hand_over(south);
  follow(north);
  EXPECT_THAT(std::exchange(got, {}), ElementsAre("initial 1", "put 2"));
  for (TestRegion* from : {&north, &south}) {
    hand_over(*from);
    follow(from == &north ? south : north);
    EXPECT_THAT(std::exchange(got, {}), ElementsAre("initial 1", "initial 2", HasSubstr("twice")));
  }
}

TEST_F(FollowTest, AGapIsReportedAndOnlyWhatHasChangedIsDelivered) {
  north.must(record::remove_region());
  for (const char* key : {"1", "2", "3", "4"}) north.must(writing("orders", key, key));
  follow(north);
  got.clear();
  north.must(deleting("orders", "1"));
  north.must(writing("orders", "2", "22"));
  for (int hours = 0; hours < 60; ++hours) {
    wait(hour);
    north.must(writing("drafts", "A", "1"));
  }
  north.must(deleting("orders", "3"));
  follow(north);
  EXPECT_THAT(got, ElementsAre(HasSubstr("the changes of orders"), "initial 22", "deleted 3"));
}

TEST_F(FollowTest, APurgeIsNoDeletionSoTheReturnOfItsRecordIsReported) {
  north.must(record::declare_rows("hub-purged", "{}"));
  north.must(writing("orders", "A", "1"));
  follow(north);
  record::Command purge = deleting("orders", "A");
  record::append(purge, writing("hub-purged", "orders/A", "{}"));
  north.must(purge);
  follow(north);
  EXPECT_THAT(got, ElementsAre("initial 1"));
  north.must(writing("orders", "A", "1"));
  follow(north);
  EXPECT_THAT(got, ElementsAre("initial 1", "put 1", HasSubstr("orders/A was purged")));
}

TEST_F(FollowTest, AMissingCollectionIsAProblemUntilItIsDeclared) {
  const Following following{"tally", {{"orders", "", "put", ""}, {"payment", "", "put", ""}}};
  EXPECT_THAT(following.problem(north.state), HasSubstr("'payment'"));
  north.must(record::declare_rows("payment", "{}"));
  EXPECT_EQ(following.problem(north.state), "");
}

}  // namespace
}  // namespace mainstay::actor
