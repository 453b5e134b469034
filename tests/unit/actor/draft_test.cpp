#include "runtime/actor/draft.hpp"

#include <gtest/gtest.h>

#include "runtime/actor/follow.hpp"
#include "runtime/cluster/actor_effects.hpp"
#include "runtime/record/rows.hpp"
#include "runtime/record/state_hash.hpp"
#include "tests/unit/actor/replica.hpp"

namespace mainstay::actor {
namespace {

class ActorDraftTest : public testing::Test {
 protected:
  ActorDraftTest() {
    apply(record::declare_rows(follow_positions, "{}"));
    apply(record::declare_rows("things", R"({"indexes":[{"name":"n","pointer":"/n"}]})"));
    apply(record::declare_rows("stock", R"({"kind":"ledger","ledger":{"dimensions":["at"]}})"));
  }

  record::Outcome apply(record::Command command) {
    return records.apply(std::move(command), now).value();
  }
  void put(const std::string& key) {
    apply(record::single(record::put_action("things", key, Json{{"n", 1}})));
  }
  static Json entry(const std::string& from, const std::string& to) {
    return {{"quantity", 1}, {"from", {{"at", from}}}, {"to", {{"at", to}}}};
  }
  void post(const std::string& from, const std::string& to) {
    apply(record::single(record::post_action("stock", from + to, entry(from, to))));
  }
  // Runs `handler` as one turn that also writes the record `key`, and returns the turn's command.
  record::Command command_of(const std::string& key, const std::function<void(Draft&)>& handler) {
    Draft batch{records};
    Draft turn{records, &batch};
    handler(turn);
    turn.put("things", key, "{}");
    batch.absorb(std::move(turn));
    return batch.command();
  }

  Log log;
  Replica records{log};
  std::uint64_t now = 1'000;
};

TEST_F(ActorDraftTest, OnlyAChangeOfItsResultRepeatsAQuery) {
  for (const char* key : {"a/1", "a/2"}) put(key);
  const auto command = command_of("z", [](Draft& turn) {
    EXPECT_TRUE(turn.list("things", "a/", "", 1).value().has_more);
    EXPECT_TRUE(turn.balances("stock", {{"at", "A"}}).value().empty());
    EXPECT_TRUE(turn.find("things", "n", Json(2)).value().records.empty());
  });
  for (const char* key : {"a", "a/2", "a/3"}) put(key);
  post("AB", "C");
  EXPECT_FALSE(apply(command).refused);
  apply(record::declare_rows("things", R"({"indexes":[{"name":"n","pointer":"/m"}]})"));
  EXPECT_EQ(apply(command).refused, Errc::precondition_failed);
}

TEST_F(ActorDraftTest, QueriesFailPastTheirLimitsAndOnUnknownNames) {
  for (int at = 0; at < 200; ++at) put(std::to_string(at));
  for (int at = 1; at < 1'000; ++at) post("OUT", std::to_string(at));
  EXPECT_EQ(Draft{records}.find("things", "n", Json(1.0)).value().records.size(), 200U);
  EXPECT_EQ(Draft{records}.balances("stock", {}).value().size(), 1'000U);
  put("more");
  post("OUT", "more");
  Draft turn{records};
  EXPECT_EQ(turn.find("things", "n", Json(1)).error().code, Errc::too_large);
  EXPECT_EQ(turn.balances("stock", {}).error().code, Errc::too_large);
  EXPECT_EQ(turn.find("things", "m", Json(1)).error().code, Errc::not_ready);
  EXPECT_EQ(turn.find("things", "n", Json::array()).error().code, Errc::invalid_argument);
  EXPECT_EQ(turn.balance("stock", {{"bin", "1"}}).error().code, Errc::invalid_argument);
  EXPECT_EQ(turn.balance("stock", {{"at", std::string(999, 'x')}}).error().code,
            Errc::invalid_argument);
}

TEST_F(ActorDraftTest, WhatTheBatchHasReadCountsTowardATurnsLimit) {
  Draft batch{records};
  for (const int reads : {150, 210}) {
    Draft turn{records, &batch};
    for (int at = 0; at < reads; ++at) turn.get("things", std::to_string(at)).value();
    EXPECT_EQ(turn.check_size().has_value(), reads == 150);
    batch.absorb(std::move(turn));
  }
}

TEST_F(ActorDraftTest, AnEntryReadsTheSameBeforeAndAfterItsCommit) {
  Bytes seen;
  apply(command_of("z", [&seen](Draft& turn) {
    EXPECT_TRUE(turn.post("stock", "id", entry("A", "B").dump()));
    seen = turn.get("stock", "id").value();
  }));
  EXPECT_EQ(seen.view(), Draft{records}.get("stock", "id").value().view());
}

TEST_F(ActorDraftTest, StepsRunOnceUpToARejectedOneAndExpire) {
  record::Command command;
  command.operation = "steps";
  const record::Action write = record::put_action("things", "a", Json(1));
  command.actions = {write, write, record::remove_action("things", "missing"), write};
  for (const std::vector<std::uint32_t>& steps :
       {std::vector{2U}, {0, 1, 2}, {1, 3, 2}, {1, 2, 4}}) {
    command.steps = steps;
    EXPECT_FALSE(record::validate(command));
  }
  command.steps = {1, 2, 3};
  for (int attempt = 0; attempt < 2; ++attempt) {
    const record::Outcome outcome = apply(command);
    EXPECT_EQ(outcome.results.size(), 2U);
    EXPECT_EQ(records.state().counters().revision, outcome.revision + 1);
  }
  now += 2 * limits::retention_window_ms;
  put("b");
  EXPECT_FALSE(records.state().find_operation("steps"));
  EXPECT_EQ(records.state().counters().history, 0U);
  EXPECT_EQ(record::full_hash(records.state()), records.state().counters().hash);
}

TEST_F(ActorDraftTest, EntriesAndHandledMessagesAreFoundByTheirActor) {
  apply(record::declare_rows("hub-mail-order", mail::declaration));
  Kind kind{"order"};
  kind.on("ship", [](Turn& turn) {
    turn.post("stock", {1, 0}, {{"at", "A"}}, {{"at", turn.key}});
    turn.send("order", "next", "ship");
  });
  LocalProgram program{kind, {}};
  Sequence sequence;
  for (const char* key : {"SO-1", "SO-2"}) {
    const auto command = command_of("z", [&](Draft& turn) {
      run_turn({kind.name(), program, sequence, now},
               {.name = mail::call_name(key, "id"), .method = "ship", .body = "null"}, turn);
    });
    apply(command);
    ASSERT_FALSE(
        apply(record::single(record::remove_action("hub-mail-order", command.actions[1].key)))
            .refused);
  }
  const auto found = cluster::effects_of_actor(records.state(), "order", "SO-1", 9);
  ASSERT_EQ(found.size(), 2U);
  EXPECT_EQ(Json::parse(found[0].version.value.view()).at("to").text("at"), "SO-1");
  EXPECT_EQ(found[1].key + " " + found[1].method, "next ship");
}

TEST_F(ActorDraftTest, FindMatchesTheOtherFormsOfANumberOrTime) {
  const json::Value values = json::parse(R"([70, 70.0, "70", "2036-05-04T08:00:00Z",
    "2036-05-04T08:00:00.000Z", "2036-05-04T13:45:00+05:45",
    "070", "70.0", "2036-05-04T08:00:00.5Z", "2036-05-04T08:00:00+01:00"])")
                                 .value();
  int count = 0;
  for (const json::Value& value : values.items())
    apply(record::single(record::put_action("things", std::to_string(++count),
                                            json::Value::object({{"n", value}}))));
  for (std::size_t at = 0; at < values.items().size(); ++at)
    EXPECT_EQ(Draft{records}.find("things", "n", values.items()[at]).value().records.size(),
              at < 6 ? 3U : 1U)
        << at;
}

}  // namespace
}  // namespace mainstay::actor
