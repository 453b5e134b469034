#include "actors/services/low_stock.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "actors/service_host/hosted.hpp"
#include "actors/services/services.hpp"
#include "runtime/record/rows.hpp"
#include "tests/actor/kit/actor_fixture.hpp"
#include "tests/unit/api/fake_backend.hpp"

namespace mainstay::services {
namespace {

class LowStockTest : public fixtures::ActorTest {
 protected:
  LowStockTest() {
    backend.declare("stock", R"({"kind":"ledger","ledger":{"scale":0,
        "dimensions":["item","lot","location","unit"]}})");
    for (const char* name : {"levels", "proposals"}) backend.declare(name);
    for (const auto& [name, declaration] : service_host::collections())
      backend.declare(name, declaration);
    placement::Placement row{"buy", 1, "b", 1, false, 0, ""};
    run(record::put_action("hub-services", "buy", to_value(placement::services, row)));
    service::Kinds kinds;
    add_built_in_kinds(kinds);
    auto definition = std::make_shared<service_host::Definition>();
    definition->name = "buy";
    definition->kind = "low-stock";
    definition->settings =
        json::parse(R"({"ledger":"stock","levels":"levels","proposals":"proposals"})").value();
    definition->made_by = kinds.find("low-stock").value();
    const service_host::HostedParts parts{
        NodeId{1}, &backend, &clock, &random, &registry, [](const std::string&, std::uint64_t) {},
        false};
    actor = spawn<service_host::Hosted>(
        std::shared_ptr<const service_host::Definition>{definition},
        service_host::ServiceEpoch{1, std::make_shared<std::atomic<bool>>(false)}, parts);
  }

  void run(record::Action action) {
    record::Command command = record::single(std::move(action));
    command.operation = backend.make_operation_id();
    const auto outcome = backend.apply(std::move(command));
    ASSERT_FALSE(outcome.refused) << outcome.detail;
  }
  void level(const std::string& level_key, const std::string& minimum) {
    run(record::put_action("levels", level_key,
                           json::Value::object({
                               {"minimum", json::Value::string(minimum)},
                               {"order", json::Value::string("100")},
                           })));
  }
  void move(const std::string& item, int quantity, const std::string& from, const std::string& to,
            const std::string& unit = "EA") {
    record::Action action;
    action.kind = record::ActionKind::post;
    action.collection = "stock";
    action.key = "move-" + std::to_string(++moves);
    action.value = Bytes{R"({"quantity":)" + std::to_string(quantity) + R"(,"item":")" + item +
                         R"(","lot":"-","unit":")" + unit + R"(","from":{"location":")" + from +
                         R"("},"to":{"location":")" + to + R"("}})"};
    run(std::move(action));
  }
  void pass() {
    for (int i = 0; i < 30; ++i) {
      clock.passed += Millis{50};
      backend.wake();
      run_for(Millis{50});
    }
  }
  std::string proposal(const std::string& level_key) {
    const auto row = record::find_value(*backend.state, "proposals", level_key);
    return row ? json::to_text(*row) : "none";
  }

  api::ManualClock clock;
  api::FakeBackend backend{clock};
  SeededRandom random{1};
  metrics::Registry registry;
  caf::actor actor;
  int moves = 0;
};

TEST_F(LowStockTest, StockCountsInTheUnitOfItsItemAndInAllBins) {
  for (const char* name : {"items", "locations"}) backend.declare(name);
  run(record::put_action("locations", "B",
                         json::parse(R"({"location":"B","parent":"W"})").value()));
  move("M8/20", 130, "SUPPLIER", "B");
  move("M8/20", 10, "B", "LOSS", "BX");
  level("M8/20/W", "20");
  pass();
  EXPECT_THAT(proposal("M8/20/W"), ::testing::HasSubstr(R"("state":"unknown")"));
  run(record::put_action("items", "erp/M8%2F20",
                         json::parse(R"({"item":"M8/20","unit":"EA",
      "conversions":[{"unit":"BX","quantity":"12"}]})")
                             .value()));
  move("M8/20", 1, "B", "LOSS");
  pass();
  EXPECT_THAT(proposal("M8/20/W"), ::testing::HasSubstr(R"("location":"W","on_hand":"9")"));
}

TEST_F(LowStockTest, WhatIsShortIsProposedOnceUntilSomebodyClosesIt) {
  level("A/R1", "20");
  move("A", 30, "SUPPLIER", "R1");
  pass();
  EXPECT_EQ(proposal("A/R1"), "none");
  move("A", 15, "R1", "OUT");
  pass();
  const std::string first = proposal("A/R1");
  EXPECT_EQ(first, R"({"item":"A","location":"R1","on_hand":"15","minimum":"20","order":"100",)"
                   R"("state":"open"})");
  move("A", 1, "R1", "OUT");
  pass();
  EXPECT_EQ(proposal("A/R1"), first);
  run(record::patch_action("proposals", "A/R1", json::parse(R"({"state":"ordered"})").value()));
  pass();
  EXPECT_THAT(proposal("A/R1"), ::testing::HasSubstr(R"("on_hand":"14")"))
      << "it is short still, and nothing is open";
}

TEST_F(LowStockTest, ANewLevelIsLookedAtAtOnce) {
  pass();
  level("B/R1", "1");
  level("C/R1", "0");
  pass();
  EXPECT_NE(proposal("B/R1"), "none");
  EXPECT_EQ(proposal("C/R1"), "none");
}

TEST_F(LowStockTest, RejectedProposalsAreNeitherCountedNorPassed) {
  backend.declare("proposals", R"({"schema":{"properties":{"minimum":{"const":"1"}}}})");
  level("A/R1", "2");
  for (int i = 100; i < 200; ++i) level("B" + std::to_string(i) + "/R1", "1");
  pass();
  EXPECT_EQ(proposal("A/R1"), "none");
  EXPECT_EQ(proposal("B199/R1"), "none");
  EXPECT_THAT(registry.text(), ::testing::Not(::testing::HasSubstr("proposals_total")));
}

TEST(LowStockSettingsTest, UnknownOnesAreRefused) {
  EXPECT_TRUE(LowStock::check(json::Value::object()));
  EXPECT_THAT(LowStock::check(json::parse(R"({"ledgre":"x"})").value()).error().message,
              ::testing::HasSubstr("ledgre"));
}

}  // namespace
}  // namespace mainstay::services
