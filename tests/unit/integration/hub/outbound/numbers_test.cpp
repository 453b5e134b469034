#include "runtime/integration/hub/outbound/numbers.hpp"

#include <set>

#include "runtime/integration/hub/verification.hpp"
#include "runtime/record/restored.hpp"
#include "tests/unit/integration/hub/hub_lab.hpp"

namespace mainstay::integration {
namespace {

struct NumbersTest : HubLabTest {
  std::uint64_t number(const std::string& name, const std::string& series = "x12 A B") {
    return HubNumbers{epoch, cluster}.number_of(series, name).value().value_or(0);
  }
};

TEST_F(NumbersTest, EachNameGetsTheNextOneAndKeepsIt) {
  EXPECT_EQ(number("shipment/S-1"), 1u);
  EXPECT_EQ(number("shipment/S-2"), 2u);
  EXPECT_EQ(number("shipment/S-1"), 1u);
  EXPECT_EQ(number("shipment/S-1", "x12 A C"), 1u);
  epoch = cluster.begin("erp");  // Simulates a move of the adapter to another node.
  EXPECT_EQ(number("shipment/S-3"), 3u);
}

TEST_F(NumbersTest, AdaptersOfOnePartnerCountTogether) {
  EXPECT_EQ(number("n"), 1u);
  epoch = cluster.begin("other");
  EXPECT_EQ(number("n"), 2u);
}

TEST_F(NumbersTest, NumbersOfTheTimeThatARestoreLostAreNotUsedAgain) {
  EXPECT_EQ(number("S-1"), 1u);
  record::Counters counters = cluster.state.counters();
  counters.revision = record::restored_revisions;
  cluster.state.set_counters(counters);
  EXPECT_EQ(number("S-1"), 1u);
  EXPECT_EQ(number("S-2"), 100'002u);
  EXPECT_EQ(number("S-3"), 100'003u);
}

TEST_F(NumbersTest, WhoeverWasReplacedCountsNoMore) {
  HubNumbers replaced{epoch, cluster};
  EXPECT_EQ(replaced.number_of("s", "a").value(), 1u);
  epoch = cluster.begin("erp");
  EXPECT_EQ(replaced.number_of("s", "b").error().code, Errc::unavailable);
  EXPECT_EQ(number("c", "s"), 2u);
}

TEST_F(NumbersTest, NoNumberIsGivenTwiceHoweverOftenWorkersAreKilled) {
  std::map<std::string, std::uint64_t> given;
  std::set<std::uint64_t> used;
  for (std::uint64_t calls = 0; calls < 60; ++calls) {
    const std::string name = "effect-" + std::to_string(calls / 4);
    try {
      executioner.kill_after(calls % 5);
      const std::uint64_t one = number(name);
      EXPECT_EQ(given.try_emplace(name, one).first->second, one);
    } catch (const Killed&) {
    }
    executioner.kill_after(Executioner::spared);
  }
  for (int i = 0; i < 15; ++i) {
    const std::string name = "effect-" + std::to_string(i);
    const std::uint64_t one = number(name);
    EXPECT_EQ(given.try_emplace(name, one).first->second, one);
    EXPECT_TRUE(used.insert(one).second);
  }
  EXPECT_EQ(*used.rbegin(), 15u) << "without gaps";
}

TEST_F(NumbersTest, WhatAnEarlierReleaseMayHaveSentKeepsItsNumber) {
  EffectRow row;
  row.adapter = "erp", row.key = row.subject = "old", row.type = "shipment";
  row.attempt = 2, row.state = EffectState::sent, row.created = time_text(cluster.wall());
  cluster.put(hub::effects, effect_key("erp", "old"), json::to_text(to_value(row)));
  row.key = "waiting", row.attempt = 1;  // This operation is on its first attempt.
  cluster.put(hub::effects, effect_key("erp", "waiting"), json::to_text(to_value(row)));
  cluster.advance(Millis{1'000});
  HubNumbers numbers{epoch, cluster};
  ASSERT_TRUE(numbers.begin("s"));
  EXPECT_EQ(numbers.number_of("s", "old").value(), std::nullopt);
  EXPECT_EQ(numbers.number_of("s", "waiting").value(), 1u);
  // An operation that was created after the series began gets a number, even on a retry.
  cluster.advance(Millis{1'000});
  row.key = "new", row.attempt = 3, row.created = time_text(cluster.wall());
  cluster.put(hub::effects, effect_key("erp", "new"), json::to_text(to_value(row)));
  EXPECT_EQ(numbers.number_of("s", "new").value(), 2u);
}

TEST_F(NumbersTest, RestoresToAnyEarlierStateUseNoNumberTwice) {
  cluster.advance(std::chrono::hours{24 * 800});
  // The first backup predates the number series.
  std::vector<record::MemoryState> backups{cluster.state};
  std::set<std::uint64_t> used;
  for (const std::size_t backup : {1U, 1U, 2U, 2U, 4U, 1U, 0U, 0U, 8U, 8U, 0U}) {
    for (int i = 0; i < 20; ++i) {
      ASSERT_TRUE(used.insert(number(std::to_string(used.size()))).second) << backups.size();
      if (i == 9) backups.push_back(cluster.state);
    }
    cluster.advance(Millis{60'000});
    cluster.state = backups.at(backup);
    record::Counters counters = cluster.state.counters();
    counters.revision = record::last_restore(counters.revision) + record::restored_revisions;
    cluster.state.set_counters(counters);
    cluster.run(record::single(begin_verification(cluster.state, {"erp"}).front()));
  }
}

}  // namespace
}  // namespace mainstay::integration
