// Tests how a source reacts to notifications of new messages, and how it does a full resync
// (sweep).
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "runtime/integration/hub/inbound/source.hpp"
#include "tests/unit/integration/hub/source_lab.hpp"

namespace mainstay::integration {
namespace {

using testing::HasSubstr;

struct NewsTest : SourceTest {
  NewsTest() {
    definition.source->poll = Millis{3'600'000};
    counterpart.news = [this](Millis longest) -> Result<bool> {
      ++waits;
      if (is_unheard) return fail(Errc::unavailable, "the connection broke");
      cluster.advance(longest);
      return std::exchange(has_news, false);
    };
  }
  // Runs the worker until `then` returns true, and advances the clock by each pause that the worker
  // requests. Gives up after one poll interval (an hour). Returns the elapsed time.
  Millis run_until(const std::function<bool()>& then) {
    const MonotonicTime began = cluster.monotonic();
    while (!then() && cluster.monotonic() - began < definition.source->poll)
      if (source.step().value() == Step::idle) cluster.advance(std::max(Millis{1}, source.pause()));
    return std::chrono::floor<Millis>(cluster.monotonic() - began);
  }

  LabAdapter adapter{counterpart, executioner};
  Source source{definition, epoch, adapter, cluster, random};
  int waits = 0;
  bool has_news = false;
  bool is_unheard = false;
};

TEST_F(NewsTest, NewsEndThePauseBetweenTwoFetches) {
  run_until([this] { return waits > 0; });
  give(order_message("A", "1"));
  EXPECT_GT(run_until([this] { return waits > 100; }), Millis{1'000}) << "it waits, and looks not";
  EXPECT_EQ(cluster.count("orders"), 0u);
  has_news = true;
  EXPECT_LT(run_until([this] { return cluster.count("orders") == 1; }), Millis{100});
}

// A webhook can deliver messages while a polled endpoint of the same adapter does not respond.
TEST_F(NewsTest, NewsAreHeardWhileTheCounterpartCannotBeRead) {
  counterpart.down = true;
  run_until([this] { return !source.trouble().empty(); });
  cluster.advance(Millis{60'000});
  for (int i = 0; i < 10; ++i) run_until([this, was = waits] { return waits > was; });
  give(order_message("A", "1"));
  counterpart.down = false;
  has_news = true;
  EXPECT_LT(run_until([this] { return cluster.count("orders") == 1; }), Millis{100});
}

TEST_F(NewsTest, ACounterpartThatHasGoneIsAskedAtOnceAndThenInItsTurn) {
  run_until([this] { return waits > 0; });
  counterpart.down = is_unheard = true;
  EXPECT_LT(run_until([this] { return !source.trouble().empty(); }), Millis{1'000});
  waits = 0;
  const MonotonicTime began = cluster.monotonic();
  run_until([&] { return cluster.monotonic() - began > Millis{60'000}; });
  EXPECT_LT(waits, 200) << "and not again and again without a pause";
}

TEST_F(NewsTest, WaitingForNewsDelaysNothingThatPeopleAskFor) {
  for (int i = 0; i < 30; ++i) give(order_message("A-" + std::to_string(i), "1"));
  definition.source->messages_max = 5;
  run_until([this] { return waits > 0; });
  CommandRow command;
  command.adapter = "erp", command.id = "1", command.command = "backfill";
  command.at = time_text(cluster.wall());
  cluster.put(hub::commands, "erp/1", json::to_text(to_value(command)));
  const auto is = [this](const char* state) {
    return [this, state] { return cluster.text(hub::commands, "erp/1", "/state") == state; };
  };
  EXPECT_LE(run_until(is("running")), Millis{600});
  waits = 0;
  run_until(is("done"));
  EXPECT_EQ(waits, 0);
}

TEST_F(NewsTest, ACounterpartThatFailsHasARestWhateverItTells) {
  counterpart.down = true;
  run_until([this] { return !source.trouble().empty(); });
  const MonotonicTime began = cluster.monotonic();
  run_until([&] {
    has_news = true;
    return cluster.monotonic() - began > Millis{10'000};
  });
  EXPECT_THAT(waits, testing::AllOf(testing::Gt(5), testing::Lt(100)));
}

struct SweepTest : SourceTest {
  SweepTest() {
    for (const char* type : {"a-note", "z-note"}) map_like_order(definition, type);
    for (int i = 0; i < 30; ++i) {
      give(order_message("A-" + std::to_string(i), "1"));
      give(order_message("B-" + std::to_string(i), "1"));
      counterpart.messages.back().type = i % 2 == 0 ? "a-note" : "z-note";
    }
  }
  void ask(const std::string& type = {}) {
    CommandRow command;
    command.adapter = "erp";
    command.id = "1";
    command.command = "sweep";
    command.arguments = json::Value::object();
    if (!type.empty()) command.arguments.set("type", json::Value::string(type));
    command.at = time_text(cluster.wall());
    cluster.put(hub::commands, "erp/1", json::to_text(to_value(command)));
  }
  std::string command_field(const std::string& pointer) {
    return cluster.text(hub::commands, "erp/1", pointer);
  }
};

TEST_F(SweepTest, ReadsEveryTypeAgainFromItsBeginningAndChangesNothingThatIsThere) {
  run();
  // Simulate data loss by removing both the order and the inbox row of its message.
  record::Action lost;
  lost.kind = record::ActionKind::remove;
  for (const auto& [collection, key] :
       {std::pair{"orders", std::string{"B-7"}}, {hub::inbox, inbox_key("erp", "B-7", "1")}}) {
    lost.collection = collection;
    lost.key = key;
    ASSERT_FALSE(cluster.run(record::single(lost)).refused);
  }
  ask();
  EXPECT_EQ(run(), Step::idle);
  EXPECT_EQ(command_field("/state"), "done");
  EXPECT_EQ(command_field("/progress/messages"), "60");
  EXPECT_EQ(state_of("B-7"), "confirmed");
  EXPECT_EQ(cluster.state.find_record("orders", "A-7")->version, 1u);
  EXPECT_EQ(cluster.count("orders"), 60u);
  EXPECT_EQ(cluster.text(hub::positions, "erp/source", "/position"), "60") << "it goes on there";
}

TEST_F(SweepTest, GoesOnWhereAnotherWorkerEnded) {
  run();
  ask();
  for (int life = 0; life < 100 && command_field("/state") != "done"; ++life) {
    epoch = cluster.begin("erp");
    run(3);
  }
  EXPECT_EQ(command_field("/state"), "done");
  EXPECT_EQ(command_field("/progress/messages"), "60");
}

TEST_F(SweepTest, TypesThatCannotBeReadAgainAreNamed) {
  counterpart.without_past = {"a-note"};
  run();
  ask();
  run();
  EXPECT_EQ(command_field("/state"), "done");
  EXPECT_THAT(command_field("/detail"),
              HasSubstr("could not read these message types: a-note: no past of type 'a-note'"));
  EXPECT_EQ(command_field("/progress/messages"), "45");
  ask("a-note");
  run();
  EXPECT_EQ(command_field("/state"), "failed");
  ask("z-note");
  run();
  EXPECT_EQ(command_field("/state"), "done");
  EXPECT_EQ(command_field("/progress/messages"), "15");
}

}  // namespace
}  // namespace mainstay::integration
