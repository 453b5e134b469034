#include "runtime/integration/hub/inbound/source.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "runtime/base/limits.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/hub/commands.hpp"
#include "runtime/integration/hub/letters/letters.hpp"
#include "tests/unit/integration/hub/source_lab.hpp"

namespace mainstay::integration {
namespace {

using testing::HasSubstr;

TEST_F(SourceTest, MessagesRecordsAndPositionAreCommittedTogether) {
  for (int i = 0; i < 25; ++i) give(order_message("A-" + std::to_string(i), "1"));
  EXPECT_EQ(run(), Step::idle);
  EXPECT_EQ(cluster.count("orders"), 25u);
  EXPECT_EQ(cluster.count(hub::inbox), 25u);
  EXPECT_EQ(cluster.text(hub::positions, "erp/source", "/position"), "25");
  EXPECT_EQ(counterpart.acknowledged, "25");
  EXPECT_EQ(counts.accepted, 25u);
  EXPECT_EQ(cluster.text("orders", "A-3", "/origin/mapping"), "order-in@1");
}

TEST_F(SourceTest, AnotherInstanceGoesOnAtTheCommittedPosition) {
  for (int i = 0; i < 25; ++i) give(order_message("A-" + std::to_string(i), "1"));
  run(2);
  const std::string committed = cluster.text(hub::positions, "erp/source", "/position");
  ASSERT_NE(committed, "");
  ASSERT_NE(committed, "25");
  epoch = cluster.begin("erp");
  run(1);
  EXPECT_EQ(counterpart.asked_from, committed);
  run();
  EXPECT_EQ(counts.duplicates, 0u);
  EXPECT_EQ(cluster.count("orders"), 25u);
}

TEST_F(SourceTest, WhatComesAgainIsDropped) {
  give(order_message("A", "1"));
  run();
  give(order_message("A", "1"));
  give(order_message("B", "1"));
  run();
  EXPECT_EQ(counts.duplicates, 1u);
  EXPECT_EQ(cluster.state.find_record("orders", "A")->version, 1u);
  EXPECT_EQ(state_of("B"), "confirmed");
}

TEST_F(SourceTest, AThingThatReturnsToAnEarlierStateIsTakenAgain) {
  const auto give_state = [this](const std::string& state) {
    RawMessage message = order_message("A", "", state);
    message.version = state_version(message.body);
    counterpart.messages = {message};
    run();
  };
  counterpart.has_positions = false;
  for (const char* state : {"blocked", "free", "blocked"}) {
    give_state(state);
    EXPECT_EQ(state_of("A"), state);
    give_state(state);
    EXPECT_EQ(counts.duplicates, 1u) << "as it is already";
  }
  EXPECT_EQ(cluster.state.find_record("orders", "A")->version, 3u);
}

TEST_F(SourceTest, StatesThatWereTakenUnderTheirPlainHashAreKnown) {
  RawMessage message = order_message("A", "");
  message.version = state_version(message.body).substr(1);
  give(message);
  run();
  message.version = state_version(message.body);
  give(message);
  run();
  EXPECT_EQ(counts.duplicates, 1u);
}

TEST_F(SourceTest, AMessageThatWasTakenUnderItsTagAloneIsKnownUntilItChanges) {
  const auto give_version = [this](const std::string& version, const std::string& state) {
    RawMessage message = order_message("A", "", state);
    message.version = version;
    counterpart.messages = {message};
    run();
  };
  counterpart.has_positions = false;
  give_version("etag", "confirmed");
  give_version("=1a=etag", "confirmed");
  EXPECT_EQ(counts.duplicates, 1u);
  give_version("=2b=etag", "cancelled");
  EXPECT_EQ(state_of("A"), "cancelled");
  EXPECT_EQ(conflicts(), 0u);
}

TEST_F(SourceTest, WhatComesWithEveryPageIsFetchedAfterAPause) {
  counterpart.has_positions = false;
  give(order_message("A", "1"));
  EXPECT_EQ(run(), Step::idle);
  EXPECT_EQ(state_of("A"), "confirmed");
}

TEST_F(SourceTest, TheSameIdAndVersionWithOtherContentIsShownAndNotApplied) {
  give(order_message("A", "1"));
  give(order_message("A", "1", "cancelled"));
  run();
  EXPECT_EQ(state_of("A"), "confirmed");
  EXPECT_EQ(conflicts(), 1u);
  give(order_message("A", "1", "cancelled"));
  run();
  EXPECT_EQ(conflicts(), 1u) << "it is shown already";
}

TEST_F(SourceTest, OtherContentIsShownThoughPeopleHaveMendedWhatCameFirst) {
  for (const bool edited : {false, true}) {
    const std::string id = edited ? "B" : "A";
    const std::string key = "erp/in/" + id + "@1";
    RawMessage first = order_message(id, "1");
    first.type = "later";
    definition.source->types.erase("later");
    give(first);
    run();
    map_like_order(definition, "later");
    auto letter = letter_row(*cluster.value(hub::letters, key)).value();
    if (edited) letter.body = order_message(id, "1", "mended").body;
    letter.edited = edited;
    letter.state = LetterState::replay;
    cluster.put(hub::letters, key, json::to_text(to_value(letter)));
    run();
    ASSERT_EQ(cluster.text(hub::letters, key, "/state"), "resolved");
    const std::size_t before = conflicts();
    give(first);
    run();
    EXPECT_EQ(conflicts(), before) << "what came is known, edited or not";
    give(order_message(id, "1", "other"));
    counterpart.messages.back().type = first.type;
    run();
    EXPECT_EQ(conflicts(), before + 1);
    EXPECT_EQ(state_of(id), edited ? "mended" : "confirmed");
  }
}

TEST_F(SourceTest, PoisonParksAndOthersGoOn) {
  give(order_message("A", "1"));
  RawMessage poison = order_message("B", "1");
  poison.body = "{no json";
  give(poison);
  RawMessage stranger = order_message("C", "1");
  stranger.type = "letter";
  give(stranger);
  RawMessage empty = order_message("D", "1");
  empty.body = R"({"id":"D","seq":"1"})";
  give(empty);
  give(order_message("E", "1"));
  EXPECT_EQ(run(), Step::idle);
  EXPECT_EQ(state_of("A") + state_of("E"), "confirmedconfirmed");
  EXPECT_EQ(cluster.text(hub::letters, "erp/in/B@1", "/class"), "unparsable");
  EXPECT_EQ(cluster.text(hub::letters, "erp/in/B@1", "/body"), "{no json");
  EXPECT_THAT(cluster.text(hub::letters, "erp/in/C@1", "/reason"), HasSubstr("type 'letter'"));
  EXPECT_EQ(cluster.text(hub::letters, "erp/in/D@1", "/class"), "refused");
  EXPECT_EQ(counts.fetched, counts.accepted + counts.parked + counts.duplicates);
  EXPECT_EQ(counts.parked, 3u);
}

// This happens when a file's character set differs from the configured one.
TEST_F(SourceTest, WhatIsNotUtf8ParksAndOthersGoOn) {
  RawMessage poison = order_message("A", "1");
  poison.body = "{\xfc";
  give(poison);
  give(order_message("B", "1"));
  EXPECT_EQ(run(), Step::idle);
  EXPECT_EQ(state_of("B"), "confirmed");
  const auto letter = letter_row(*cluster.value(hub::letters, "erp/in/A@1")).value();
  EXPECT_EQ(letter.body, "{\xef\xbf\xbd");
  EXPECT_FALSE(letter.has_whole_body()) << "released, it would be another message";
}

TEST_F(SourceTest, WhatTheCollectionRefusesParksWithItsReason) {
  cluster.declare("orders", R"({"schema":{"properties":{"state":{"enum":["confirmed"]}}}})");
  give(order_message("A", "1"));
  give(order_message("B", "1", "nonsense"));
  give(order_message("C", "1"));
  EXPECT_EQ(run(), Step::idle);
  EXPECT_EQ(state_of("A") + state_of("B") + state_of("C"), "confirmedconfirmed");
  EXPECT_THAT(cluster.text(hub::letters, "erp/in/B@1", "/reason"), HasSubstr("/state"));
}

TEST_F(SourceTest, ANewerVersionTakesTheParkedOnesPlace) {
  RawMessage bad = order_message("A", "1");
  bad.body = "?";
  give(bad);
  run();
  give(order_message("A", "2"));
  run();
  EXPECT_EQ(state_of("A"), "confirmed");
  EXPECT_EQ(cluster.text(hub::letters, "erp/in/A@1", "/state"), "resolved");
}

// An order and a customer can have the same ID, here 17.
TEST_F(SourceTest, AMessageOfAnotherTypeTakesNobodysPlace) {
  RawMessage order = order_message("17", "1");
  order.body = "?";
  give(order);
  map_like_order(definition, "customer");
  give(order_message("17", "2"));
  counterpart.messages.back().type = "customer";
  run();
  EXPECT_EQ(counts.accepted, 1u);
  EXPECT_EQ(cluster.text(hub::letters, "erp/in/17@1", "/state"), "parked");
}

TEST_F(SourceTest, WithStrictOrderTheSubjectWaitsBehindTheParkedOne) {
  definition.source->order = SubjectOrder::strict;
  RawMessage bad = order_message("A", "1");
  bad.body = "?";
  give(bad);
  give(order_message("A", "2", "closed"));
  give(order_message("B", "1"));
  run();
  EXPECT_EQ(state_of("A") + state_of("B"), "confirmed");
  EXPECT_EQ(cluster.text(hub::letters, "erp/in/A@2", "/class"), "behind");
  // After the first dead letter is edited and replayed, the blocked second message is applied
  // automatically.
  auto letter = letter_row(*cluster.value(hub::letters, "erp/in/A@1")).value();
  letter.body = order_message("A", "1", "confirmed").body;
  letter.edited = true;
  letter.state = LetterState::replay;
  cluster.put(hub::letters, "erp/in/A@1", json::to_text(to_value(letter)));
  run();
  cluster.advance(Millis{1'000});
  run();
  EXPECT_EQ(state_of("A"), "closed");
  EXPECT_EQ(cluster.text(hub::letters, "erp/in/A@1", "/state"), "resolved");
  EXPECT_EQ(cluster.text(hub::letters, "erp/in/A@2", "/state"), "resolved");
}

TEST_F(SourceTest, AReplayThatFailsAgainParksAgain) {
  RawMessage bad = order_message("A", "1");
  bad.body = "?";
  give(bad);
  run();
  auto letter = letter_row(*cluster.value(hub::letters, "erp/in/A@1")).value();
  letter.state = LetterState::replay;
  cluster.put(hub::letters, "erp/in/A@1", json::to_text(to_value(letter)));
  EXPECT_EQ(run(), Step::idle);
  EXPECT_EQ(cluster.text(hub::letters, "erp/in/A@1", "/state"), "parked");
  EXPECT_EQ(cluster.text(hub::letters, "erp/in/A@1", "/attempts"), "2");
}

TEST_F(SourceTest, ManyLettersAreReleasedWithOneCommand) {
  for (int i = 0; i < 130; ++i) {
    RawMessage message = order_message("A-" + std::to_string(i), "1");
    message.type = "later";
    give(message);
  }
  EXPECT_EQ(run(), Step::idle);
  EXPECT_EQ(cluster.count("orders"), 0u);
  map_like_order(definition, "later");
  CommandRow command;
  command.adapter = "erp";
  command.id = "1";
  command.command = "replay";
  command.arguments = json::parse(R"({"class":"unparsable"})").value();
  command.at = time_text(cluster.wall());
  cluster.put(hub::commands, "erp/1", json::to_text(to_value(command)));
  EXPECT_EQ(run(), Step::idle);
  EXPECT_EQ(cluster.count("orders"), 130u);
  EXPECT_EQ(cluster.text(hub::commands, "erp/1", "/state"), "done");
  EXPECT_EQ(cluster.text(hub::commands, "erp/1", "/progress/released"), "130");
}

TEST_F(SourceTest, AFileThatCanBeReadAtLastTakesThePlaceOfItsLetter) {
  RawMessage unreadable = order_message("a.csv", "1");
  unreadable.content_type = unreadable_content;
  unreadable.body = "why";
  give(unreadable);
  give(order_message("b.csv", "1"));
  counterpart.messages.back().body = "no JSON either";
  run();
  ASSERT_EQ(cluster.text(hub::letters, "erp/in/a.csv@1", "/state"), "parked");
  give(order_message("a.csv#1", "2"));
  give(order_message("b.csv#1", "2"));
  run();
  EXPECT_EQ(cluster.text(hub::letters, "erp/in/a.csv@1", "/state"), "resolved");
  EXPECT_EQ(cluster.text(hub::letters, "erp/in/b.csv@1", "/state"), "parked") << "another thing";
}

TEST_F(SourceTest, WaitingLettersAreNotReadAgainAndAReplayReadsEachAFewTimes) {
  constexpr std::size_t count = 1'000;
  for (std::size_t i = 0; i < count; ++i) {
    RawMessage message = order_message("A-" + std::to_string(i), "1");
    message.type = "later";
    give(message);
  }
  run();
  LabAdapter adapter{counterpart, executioner};
  Source source{definition, epoch, adapter, cluster, random};
  const auto rest = [&] {
    while (source.step().value() == Step::worked) continue;
    cluster.advance(Millis{1'000});
  };
  rest();
  const std::size_t before = cluster.counted.letters();
  for (int i = 0; i < 60; ++i) rest();
  EXPECT_EQ(cluster.counted.letters(), before);
  CommandRow command;
  command.adapter = "erp", command.id = "1", command.command = "replay";
  command.at = time_text(cluster.wall());
  cluster.put(hub::commands, "erp/1", json::to_text(to_value(command)));
  for (int i = 0; i < 60; ++i) rest();
  EXPECT_EQ(cluster.text(hub::letters, "erp/in/A-999@1", "/attempts"), "2");
  EXPECT_LE(cluster.counted.letters() - before, 12 * count) << "not each with each";
}

TEST_F(SourceTest, LettersAreReleasedByTheTimeWhenTheyParked) {
  const auto park = [this](const std::string& id) {
    RawMessage message = order_message(id, "1");
    message.type = "later";
    give(message);
    run();
    cluster.advance(Millis{1'000});
    return time_text(cluster.wall());
  };
  park("early");
  const std::string since = time_text(cluster.wall()), until = park("meant");
  park("late");
  map_like_order(definition, "later");
  CommandRow command;
  command.adapter = "erp", command.id = "1", command.command = "replay";
  command.arguments = json::Value::object(
      {{"since", json::Value::string(since)}, {"until", json::Value::string(until)}});
  command.at = time_text(cluster.wall());
  cluster.put(hub::commands, "erp/1", json::to_text(to_value(command)));
  run();
  EXPECT_EQ(cluster.count("orders"), 1u);
  EXPECT_TRUE(cluster.state.find_record("orders", "meant"));
}

TEST_F(SourceTest, ABackfillChangesNothingThatIsThere) {
  for (int i = 0; i < 30; ++i) give(order_message("A-" + std::to_string(i), "1"));
  run();
  const auto before = cluster.state.counters().live_records;
  CommandRow command;
  command.adapter = "erp";
  command.id = "1";
  command.command = "backfill";
  command.at = time_text(cluster.wall());
  cluster.put(hub::commands, "erp/1", json::to_text(to_value(command)));
  EXPECT_EQ(run(), Step::idle);
  EXPECT_EQ(cluster.text(hub::commands, "erp/1", "/state"), "done");
  EXPECT_EQ(cluster.text(hub::commands, "erp/1", "/progress/messages"), "30");
  // The only added record is the command's row.
  EXPECT_EQ(cluster.state.counters().live_records, before + 1);
  EXPECT_EQ(cluster.state.find_record("orders", "A-7")->version, 1u);
}

TEST_F(SourceTest, ARepairBringsBackARecordWhoseMessageIsKnown) {
  for (int i = 0; i < 3; ++i) give(order_message("A-" + std::to_string(i), "1"));
  run();
  record::Action lost;
  lost.kind = record::ActionKind::remove;
  lost.collection = "orders", lost.key = "A-1";
  ASSERT_FALSE(cluster.run(record::single(lost)).refused);
  counterpart.messages[2].body = R"({"id":"A-2","seq":"1","state":"other"})";
  CommandRow command;
  command.adapter = "erp", command.id = "1", command.command = "backfill";
  command.at = time_text(cluster.wall());
  command.arguments = json::parse(R"({"type":"order","again":true})").value();
  cluster.put(hub::commands, "erp/1", json::to_text(to_value(command)));
  run();
  EXPECT_EQ(state_of("A-1"), "confirmed");
  EXPECT_EQ(cluster.state.find_record("orders", "A-0")->version, 1u);
  EXPECT_EQ(cluster.count(hub::inbox), 3u);
  EXPECT_EQ(state_of("A-2"), "confirmed");
  EXPECT_EQ(cluster.count(hub::letters), 1u) << "other content under a known id";
}

struct RemovalTest : SourceTest {
  RemovalTest() {
    map_states(definition, "removal", R"({
      "mapping": "order-removed", "version": 1, "drop": ["/state"],
      "records": [{"collection": "orders", "operation": "remove", "key": "/id",
                   "sequence": "/seq"}]})");
  }
  void remove(const std::string& id, const std::string& version) {
    RawMessage message = order_message(id, version);
    message.type = "removal";
    give(message);
  }
};

TEST_F(RemovalTest, WhatACounterpartRemovedStaysAwayWhenAnOlderMessageComes) {
  give(order_message("A", "1"));
  remove("A", "3");
  remove("B", "3");  // This removal arrives before the message that creates the order.
  give(order_message("A", "2"));
  give(order_message("B", "2"));
  run();
  // Wait until the cluster has expired the tombstones of the deleted records.
  cluster.advance(Millis{definition.source->inbox_kept / 2});
  give(order_message("A", "1.5"));
  run();
  EXPECT_EQ(cluster.count("orders"), 0u);
  EXPECT_EQ(counts.stale, 1u);
  give(order_message("A", "4"));
  run();
  EXPECT_EQ(state_of("A"), "confirmed") << "it is there again";
  cluster.advance(definition.source->inbox_kept + Millis{1'000});
  cluster.declare("later");
  run();
  EXPECT_EQ(cluster.count(hub::removals), 0u);
}

TEST_F(RemovalTest, WhatPeopleRemovedStaysAwayToo) {
  give(order_message("A", "5"));
  run();
  record::Action removal;
  removal.kind = record::ActionKind::remove;
  removal.collection = "orders", removal.key = "A";
  ASSERT_FALSE(cluster.run(record::single(removal)).refused);
  give(order_message("A", "4"));
  run();
  EXPECT_EQ(cluster.count("orders"), 0u);
  give(order_message("A", "6"));
  run();
  EXPECT_EQ(state_of("A"), "confirmed");
}

TEST_F(SourceTest, FinishedCommandsGoInTimeAndTheOldestBeyondTheBound) {
  const auto add = [this](const std::string& id, const std::string& state) {
    CommandRow command;
    command.adapter = "erp", command.id = id, command.command = "replay", command.state = state;
    command.at = time_text(cluster.wall());
    cluster.put(hub::commands, "erp/" + id, json::to_text(to_value(command)));
  };
  const auto trim = [this] {
    record::Command command;
    command.actions = old_commands(cluster.state, "erp", cluster.wall());
    const bool any = !command.actions.empty();
    const bool refused = any && cluster.run(std::move(command)).refused;
    EXPECT_FALSE(refused);
    return any;
  };
  add("first", "done");
  add("waits", "asked");
  EXPECT_FALSE(trim());
  cluster.advance(commands_kept + Millis{1});
  add("recent", "failed");
  EXPECT_TRUE(trim());
  EXPECT_EQ(cluster.count(hub::commands), 2u) << "what is not finished stays, and what is recent";
  for (std::size_t i = 0; i < commands_finished_max + 500; ++i) {
    add("n-" + std::to_string(i), "done");
    cluster.advance(Millis{1});
  }
  int rounds = 0;
  while (trim()) ASSERT_LT(++rounds, 10);
  EXPECT_EQ(cluster.count(hub::commands), commands_finished_max + 1);
  EXPECT_TRUE(cluster.value(hub::commands, "erp/waits"));
  EXPECT_TRUE(cluster.value(hub::commands, "erp/n-1499"));
  EXPECT_FALSE(cluster.value(hub::commands, "erp/n-100"));
}

TEST_F(SourceTest, ACounterpartThatIsDownIsAskedAgainLater) {
  counterpart.down = true;
  give(order_message("A", "1"));
  EXPECT_EQ(run(), Step::idle);
  EXPECT_THAT(trouble, HasSubstr("refused"));
  counterpart.down = false;
  EXPECT_EQ(run(), Step::idle);
  EXPECT_EQ(state_of("A"), "confirmed");
}

TEST_F(SourceTest, AnAcknowledgementThatFailsStopsNothing) {
  definition.source->messages_max = 5;
  counterpart.takes_acknowledgements = false;
  for (int i = 0; i < 12; ++i) give(order_message("A-" + std::to_string(i), "1"));
  EXPECT_EQ(run(), Step::idle);
  EXPECT_EQ(cluster.count("orders"), 12u);
  EXPECT_EQ(trouble, "");
  counterpart.takes_acknowledgements = true;
  run();
  EXPECT_EQ(counterpart.acknowledged, "12") << "and it is made up for";
}

TEST_F(SourceTest, AnotherEpochEndsTheWorkerBeforeItWrites) {
  give(order_message("A", "1"));
  const AdapterEpoch next = cluster.begin("erp");
  EXPECT_EQ(run(), Step::ended);
  EXPECT_EQ(cluster.count("orders"), 0u);
  epoch = next;
  EXPECT_EQ(run(), Step::idle);
  EXPECT_EQ(cluster.count("orders"), 1u);
}

TEST_F(SourceTest, OldMessagesAreForgottenInTime) {
  for (int i = 0; i < 150; ++i) give(order_message("A-" + std::to_string(i), "1"));
  run();
  EXPECT_EQ(cluster.count(hub::inbox), 150u);
  cluster.advance(definition.source->inbox_kept + Millis{1'000});
  cluster.declare("later");  // The hub accepts that time has passed only after a write.
  run();
  EXPECT_EQ(cluster.count(hub::inbox), 0u);
  EXPECT_EQ(cluster.count("orders"), 150u);
}

TEST_F(SourceTest, LedgerEntriesArePostedOnce) {
  cluster.declare("moves", R"({"kind":"ledger","ledger":{"dimensions":["item","location"]}})");
  map_states(definition, "move", R"({
    "mapping": "move", "version": 1, "drop": ["/id"],
    "records": [{"collection": "moves", "operation": "post", "key": "/id",
                 "value": {"quantity": "/qty", "item": "/item",
                           "from": {"location": {"$const": "A"}},
                           "to": {"location": {"$const": "B"}}}}]})");
  RawMessage move;
  move.id = "m1";
  move.type = "move";
  move.body = R"({"id":"m1","qty":"5","item":"X"})";
  give(move);
  run();
  move.id = "again";
  give(move);
  move.id = "other";
  move.body = R"({"id":"m1","qty":"6","item":"X"})";
  give(move);
  EXPECT_EQ(run(), Step::idle);
  EXPECT_EQ(cluster.count("moves"), 1u);
  EXPECT_EQ(cluster.text(hub::letters, "erp/in/other", "/class"), "conflict");
}

TEST_F(SourceTest, ADriftLetterOfAnEarlierReleaseCanBeReplayed) {
  give(order_message("B", "1"));
  const auto types = std::exchange(definition.source->types, {});
  run();
  definition.source->types = types;
  auto letter = letter_row(*cluster.value(hub::letters, "erp/in/B@1")).value();
  letter.kind = "drift";
  letter.state = LetterState::replay;
  cluster.put(hub::letters, "erp/in/B@1", json::to_text(to_value(letter)));
  run();
  EXPECT_EQ(state_of("B"), "confirmed");
  EXPECT_EQ(cluster.text(hub::letters, "erp/in/B@1", "/state"), "resolved");
}

TEST_F(SourceTest, AnUnmappedFieldIsAcceptedAndCounted) {
  RawMessage message = order_message("B", "1");
  message.body = R"({"id":"B","seq":"1","state":"confirmed","colour":"red"})";
  give(message);
  run();
  EXPECT_EQ(state_of("B"), "confirmed");
  EXPECT_EQ(counts.unmapped, 1u);
}

}  // namespace
}  // namespace mainstay::integration
