#include "actors/upgrade/shadow_reader.hpp"

#include <set>

#include <gtest/gtest.h>

#include "runtime/base/json_fields.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/cluster/node_port.hpp"
#include "runtime/record/rows.hpp"
#include "tests/unit/api/fake_backend.hpp"

namespace mainstay::upgrader {
namespace {

// Node 2 has been upgraded, and node 1 will be upgraded last. In this fixture, both read the same
// records.
class ShadowReaderTest : public ::testing::Test {
 protected:
  ShadowReaderTest() {
    backend.declare(upgrade::rows, upgrade::declaration);
    backend.declare("orders");
    for (int number = 0; number < 100; ++number) put("orders", key, json::Value::number(number));
    plan.number = 7;
    plan.order = {2, 3, 1};
  }

  void put(const char* collection, const std::string& name, const json::Value& value) {
    ASSERT_FALSE(
        port.commit(record::single(record::put_action(collection, name, value))).value().refused);
  }
  json::Value row(const char* name) {
    return record::find_value(*backend.state, upgrade::rows, name).value_or(json::Value::object());
  }
  std::string ask() {
    clock.passed += Millis{1'000};
    return last.ask(plan).value();
  }
  // Repeats ask() until the shadow read selects a revision of the test's order.
  void ask_of_the_order() {
    const auto is_of_it = [this] {
      const auto revision = json::number_at(row("shadow"), "revision");
      return revision > 2 && revision <= 102;
    };
    do {
      ASSERT_EQ(ask(), "");
    } while (!is_of_it());
  }
  void answer_wrongly() {
    ASSERT_TRUE(moved.answer(plan));
    json::Value answer_row = row("shadow/2");
    answer_row.find("answers")->find("history")->set("/versions/time", json::Value::string("0"));
    put(upgrade::rows, "shadow/2", answer_row);
  }

  const std::string key = "A/1 ä?&";
  api::ManualClock clock;
  api::FakeBackend backend{clock};
  cluster::NodePort port{backend, clock, std::make_shared<std::atomic<bool>>(false)};
  ShadowReader last{backend, port, clock, NodeId{1}}, moved{backend, port, clock, NodeId{2}};
  upgrade::Plan plan;
};

TEST_F(ShadowReaderTest, EveryKindOfReadIsAnswered) {
  ask_of_the_order();
  ASSERT_TRUE(moved.answer(plan));
  std::set<std::string> reads;
  for (const auto& [read, parts] : json::read<upgrade::Answers>(*row("shadow/2").find("answers")))
    reads.insert(read);
  EXPECT_EQ(reads, (std::set<std::string>{"changes", "history", "list", "operation", "record",
                                          "revision"}));
  EXPECT_EQ(ask(), "");
}

TEST_F(ShadowReaderTest, AnotherAnswerIsNamed) {
  ask_of_the_order();
  answer_wrongly();
  const std::string revision = row("shadow").find("revision")->text();
  EXPECT_EQ(ask(),
            "node 2 and a node that runs the old release return different results for the "
            "test read 'history /versions/time' at revision " +
                revision);
}

TEST_F(ShadowReaderTest, ItDoesNotCountAgainstTheNextUpgrade) {
  ask_of_the_order();
  answer_wrongly();
  ASSERT_NE(ask(), "");
  plan.number += 1;
  EXPECT_EQ(ask(), "");
}

TEST_F(ShadowReaderTest, AWriteBetweenTheReadsIsNoDifference) {
  ask_of_the_order();
  put("orders", key, json::Value::string("changed"));
  ASSERT_TRUE(moved.answer(plan));
  EXPECT_EQ(ask(), "");
}

TEST_F(ShadowReaderTest, ANodeThatCannotReadNowAnswersLater) {
  ask_of_the_order();
  backend.refusal = Error{Errc::busy, "planted"};
  EXPECT_TRUE(moved.answer(plan));
  backend.refusal.reset();
  EXPECT_TRUE(row("shadow/2").members().empty());
  ASSERT_TRUE(moved.answer(plan));
  EXPECT_FALSE(row("shadow/2").members().empty());
}

TEST_F(ShadowReaderTest, OneQuestionASecondAndOneAnswerToEach) {
  ask_of_the_order();
  const record::Revision before = backend.revision();
  for (int tick = 0; tick < 3; ++tick) {
    clock.passed += Millis{250};
    ASSERT_TRUE(moved.answer(plan));
    ASSERT_TRUE(last.ask(plan));
  }
  EXPECT_EQ(backend.revision(), before + 1);
}

TEST_F(ShadowReaderTest, AQuestionOfAnEarlierUpgradeGetsNoAnswer) {
  ask_of_the_order();
  plan.number += 1;
  ASSERT_TRUE(moved.answer(plan));
  EXPECT_TRUE(row("shadow/2").members().empty());
}

}  // namespace
}  // namespace mainstay::upgrader
