#include "runtime/actor/shard.hpp"

#include <gtest/gtest.h>

#include "runtime/actor/in_memory.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/cluster/mail_changes.hpp"
#include "runtime/cluster/placement/rows.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::actor {
namespace {

class ActorShardTest : public testing::Test {
 protected:
  static Kind counter() {
    Kind kind{"counter"};
    kind.on("add", [](Turn& turn) { turn.state.set("total", turn.state.integer("total", 0) + 1); });
    kind.on("share", [](Turn& turn) {
      turn.put("counter", "all", {{"total", turn.get("counter", "all").integer("total", 0) + 1}});
    });
    kind.on("signal", [](Turn& turn) {
      turn.state.set("events", turn.state.text("events", "") + "s");
      turn.set_timer("silence", turn.sent_at + Millis{60});
    });
    kind.on("silence",
            [](Turn& turn) { turn.state.set("events", turn.state.text("events") + "-"); });
    kind.on("tick", [](Turn& turn) {
      turn.reply(turn.state.integer("total", 0));
      turn.state.set("total", turn.state.integer("total", 0) + 1);
      turn.set_timer("tick", turn.sent_at + Millis{1'000});
    });
    return kind;
  }

  // Runs the shard until it has no work left, and returns the number of commands that it made.
  int drain(Shard& shard) {
    int commands = 0;
    const auto has_work = [&] {
      shard.scan(records.state(), clock.millis);
      return shard.has_work();
    };
    while (has_work())
      if (const auto made = shard.next()) {
        shard.finish(made->ticket, records.apply(made->command, clock.millis));
        ++commands;
      }
    return commands;
  }

  void add(Shard& shard, const std::string& key, bool is_async = false) {
    shard.call({"counter", key, "add", std::to_string(++calls), "null", is_async, 1'000},
               [this](const wire::ActorReply& reply) { ++errors[reply.error]; });
  }

  SteppedClock clock;
  MemoryRecords records;
  LocalProgram program{counter(), {}};
  int calls = 0;
  std::map<std::optional<Errc>, int> errors;
};

TEST_F(ActorShardTest, WaitingCallsShareCommandsAndTooManyAreBusy) {
  Shard shard{{"counter"}, records, program, clock};
  drain(shard);
  for (int at = 0; at < 4'100; ++at) add(shard, at % 2 == 0 ? "hot" : std::to_string(at));
  EXPECT_EQ(drain(shard), 4'096 / 64);
  EXPECT_EQ(errors[std::nullopt], 4'096);
  EXPECT_EQ(errors[Errc::busy], 4);
}

TEST_F(ActorShardTest, AnyNumberOfShardsCoversAllMail) {
  for (std::uint32_t shards = 1; shards <= 6; ++shards) {
    for (std::uint32_t number = 0; number < shards; ++number) {
      Shard shard{{"counter", number, shards}, records, program, clock};
      for (int key = 0; number == 0 && key < 100; ++key) add(shard, std::to_string(key), true);
      EXPECT_GT(drain(shard), 0);
    }
    for (int key = 0; key < 100; ++key)
      ASSERT_EQ(record::find_value(records.state(), "counter", std::to_string(key)),
                json::Value::object({{"total", json::Value::number(shards)}}));
  }
}

TEST_F(ActorShardTest, ABacklogAndItsTimersRunInTheOrderOfTheirTimes) {
  for (const char* name : {follow_positions, "signals"})
    records.apply(record::declare_rows(name, "{}"), clock.millis).value();
  for (const std::size_t turns : {1U, 64U}) {
    Shard shard{{"counter", 0, 1, {{"signals", "", "signal", ""}}, turns}, records, program, clock};
    drain(shard);
    const std::string key = std::to_string(turns);
    for (const std::uint64_t pause : {10U, 100U, 50U, 50U, 100U, 100U}) {
      records.apply(record::single(record::put_action("signals", key, Json(++calls))), clock.millis)
          .value();
      clock.millis += pause;
    }
    // As in a real runner, scans also happen during commits. A time of 0 simulates a scan before
    // the replica is known to be up to date.
    for (int round = 0; round < 60; ++round) {
      shard.scan(records.state(), round % 3 == 0 ? clock.millis : 0);
      while (const auto made = shard.next()) {
        shard.scan(records.state(), 0);
        shard.finish(made->ticket, records.apply(made->command, clock.millis));
      }
    }
    EXPECT_EQ(text_of(record::find_value(records.state(), "counter", key).value(), "events"),
              "ss-sss-s-");
  }
}

TEST_F(ActorShardTest, KeysThatShareARecordKeepSharingCommands) {
  Shard shard{{"counter"}, records, program, clock};
  drain(shard);
  for (int key = 0; key < 640; ++key)
    shard.call({"counter", std::to_string(key), "share", "id", "null", false, 1'000},
               [this](const wire::ActorReply& reply) { ++errors[reply.error]; });
  while (shard.has_work()) {
    std::vector<Shard::Submission> in_flight;
    while (auto made = shard.next()) in_flight.push_back(*std::move(made));
    for (const Shard::Submission& one : in_flight)
      shard.finish(one.ticket, records.apply(one.command, clock.millis));
  }
  EXPECT_EQ(errors[std::nullopt], 640);
  EXPECT_LT(shard.take_report().repeats, 640U);
}

TEST_F(ActorShardTest, OneScanSweepsManyExpiredReceiptsAndNoOthers) {
  Shard shard{{"counter"}, records, program, clock};
  for (int at = 0; at < 600; ++at) add(shard, "A");
  drain(shard);
  const record::Revision expiring = records.state().counters().revision;
  clock.millis += 2 * limits::retention_window_ms;
  const auto work = [&] {
    while (const auto made = shard.next())
      shard.finish(made->ticket, records.apply(made->command, clock.millis));
  };
  for (int at = 0; at < 100; ++at) {
    add(shard, "A");
    work();
  }
  ASSERT_EQ(records.state().counters().floor, expiring);
  shard.scan(records.state(), clock.millis);
  work();
  int receipts = 0;
  mail::scan(records.state(), "counter", "r/", [&receipts](auto, auto) { return ++receipts != 0; });
  EXPECT_EQ(receipts, 100);
}

TEST_F(ActorShardTest, ALoadedTimerWaitsIfTheTimeStepsBack) {
  Shard shard{{"counter"}, records, program, clock};
  shard.call({"counter", "A", "signal", "id", "null", false, 1'000}, [](const auto&) {});
  drain(shard);
  shard.scan(records.state(), clock.millis += 60);
  clock.millis -= 1;
  EXPECT_EQ(drain(shard), 0);
  clock.millis += 1;
  EXPECT_EQ(drain(shard), 1);
}

TEST_F(ActorShardTest, AHandlerThatKeepsChangingItsFollowedRecordIsCounted) {
  for (const char* name : {follow_positions, "signals"})
    records.apply(record::declare_rows(name, "{}"), clock.millis).value();
  records.apply(record::single(record::put_action("signals", "A", Json(1))), clock.millis).value();
  Kind kind{"counter"};
  kind.on("mark", [this](Turn& turn) { turn.put("signals", "A", ++calls + 1); });
  LocalProgram marking{kind, {}};
  Shard shard{{"counter", 0, 1, {{"signals", "", "mark", ""}}}, records, marking, clock};
  for (int round = 0; round < 250; ++round) {
    shard.scan(records.state(), clock.millis);
    while (auto made = shard.next()) {
      made->command.author = Bytes{mail::caller_for("counter")};
      shard.finish(made->ticket, records.apply(made->command, clock.millis));
    }
  }
  EXPECT_EQ(mail::count_dead(records.state(), "counter"), 0U);
  EXPECT_GT(shard.take_report().looped, 100U);
}

TEST_F(ActorShardTest, TheDeletionOfADiscardedRecordIsReported) {
  for (const char* name : {follow_positions, "signals"})
    records.apply(record::declare_rows(name, "{}"), clock.millis).value();
  Kind kind = counter();
  kind.on("take", [](Turn& turn) {
    if (turn.body.flag("bad")) turn.refuse("planted");
  });
  LocalProgram taking{kind, {}};
  Shard shard{{"counter", 0, 1, {{"signals", "", "take", "add"}}}, records, taking, clock};
  const auto commit = [&](record::Command command) {
    records.apply(std::move(command), ++clock.millis).value();
    drain(shard);
  };
  const auto letter = [this] {
    std::string first;
    mail::scan(records.state(), "counter", "d/", [&first](auto, std::string_view name) {
      first = name;
      return false;
    });
    return mail::find(records.state(), "counter", first).value();
  };
  for (const char* key : {"corrected", "lost"}) {
    commit(record::single(record::put_action("signals", key, Json{{"bad", true}})));
    commit(mail::discard_and_note(records.state(), "counter", letter()));
  }
  commit(record::single(record::put_action("signals", "corrected", Json{{"bad", false}})));
  for (const char* key : {"corrected", "lost"})
    commit(record::single(record::remove_action("signals", key)));
  EXPECT_EQ(letter().body, R"(["lost"])");
}

TEST_F(ActorShardTest, ANewKindRoutesNothingBeforeItsProgramHasStarted) {
  for (const char* name : {follow_positions, "signals"})
    records.apply(record::declare_rows(name, "{}"), clock.millis).value();
  records.apply(record::single(record::put_action("signals", "A", Json(1))), clock.millis).value();
  LocalProgram rejected{Kind{"counter"}, {}};
  Shard first{{"counter", 0, 1, {{"signals", "", "misspelled", ""}}}, records, rejected, clock};
  drain(first);
  EXPECT_FALSE(records.state().find_record(follow_positions, "counter"));
  Shard second{{"counter", 0, 1, {{"signals", "", "add", ""}}}, records, program, clock};
  drain(second);
  EXPECT_TRUE(records.state().find_record("counter", "A"));
}

TEST_F(ActorShardTest, OverdueTimersCountAsLagAndCatchUpBeforeACall) {
  Shard shard{{"counter"}, records, program, clock};
  shard.call({"counter", "A", "tick", "1", "null", false, 1'000}, [](const auto&) {});
  drain(shard);
  clock.millis += 9'500;
  shard.scan(records.state(), 0);
  EXPECT_EQ(shard.lag(), Millis{8'500});
  std::string seen;
  shard.call({"counter", "A", "tick", "2", "null", false, 1'000},
             [&seen](const wire::ActorReply& reply) { seen = reply.text; });
  EXPECT_FALSE(shard.next());
  for (int round = 0; round < 20; ++round, clock.millis += 10) drain(shard);
  EXPECT_EQ(seen, "10");
  EXPECT_EQ(shard.lag(), Millis{0});
}

TEST_F(ActorShardTest, ALateMessageInAQuietClusterFollowsTheTimer) {
  Shard shard{{"counter"}, records, program, clock};
  shard.call({"counter", "A", "signal", "1", "null", false, 1'000}, [](const auto&) {});
  drain(shard);
  clock.millis += 100;
  shard.call({"counter", "A", "signal", "2", "null", true, 1'000}, [](const auto&) {});
  for (int round = 0; round < 3; ++round) {
    shard.scan(records.state(), 0);
    if (const auto made = shard.next())
      shard.finish(made->ticket, records.apply(made->command, clock.millis));
  }
  drain(shard);
  EXPECT_EQ(text_of(record::find_value(records.state(), "counter", "A").value(), "events"), "s-s");
}

TEST_F(ActorShardTest, AShardWaitsForItsNewRuleUnlessTheFirstShardHasRejectedIt) {
  const auto store = [this](const char* collection, const char* key, const auto& row) {
    records.apply(record::declare_rows(collection, "{}"), clock.millis).value();
    records
        .apply(
            record::single(record::put_action(collection, key, to_value(placement::services, row))),
            clock.millis)
        .value();
  };
  Shard shard{{"counter", 1, 2, {{"signals", "", "signal", ""}}}, records, program, clock};
  drain(shard);
  drain(shard);
  clock.millis += 30'000;
  add(shard, "A");
  EXPECT_EQ(drain(shard), 0);
  EXPECT_NE(shard.stuck(), "");
  placement::Placement first;
  placement::Node node;
  first.node = node.node = 1;
  first.name = node.candidates.emplace_back().name = "counter";
  node.candidates[0].content.problem = "a package is missing";
  store(placement::services.placed, "counter", first);
  store(placement::services.nodes, "1", node);
  clock.millis += 10;
  drain(shard);
  EXPECT_EQ(errors[std::nullopt], 1);
  EXPECT_EQ(shard.stuck(), "");
}

}  // namespace
}  // namespace mainstay::actor
