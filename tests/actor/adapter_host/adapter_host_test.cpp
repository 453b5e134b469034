#include "actors/adapter_host/adapter_host.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "actors/adapter_host/adapter_metrics.hpp"
#include "actors/service_host/service_host.hpp"
#include "runtime/cluster/placement/pause.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/heartbeat.hpp"
#include "runtime/integration/hub/rows.hpp"
#include "runtime/integration/hub/verification.hpp"
#include "runtime/integration/operations/new_adapter.hpp"
#include "tests/actor/kit/actor_fixture.hpp"
#include "tests/unit/api/fake_backend.hpp"

namespace mainstay::adapter_host {
namespace {

using placement::Placement;
namespace hub = integration::hub;

// The state of a fake external system that offers one order.
struct Counterpart {
  int alive = 0;
  int made = 0;
  int fetched = 0;
  bool away = false;
};

class OneOrder final : public integration::Adapter {
 public:
  explicit OneOrder(Counterpart& counterpart) : counterpart_{counterpart} {
    ++counterpart_.alive;
    ++counterpart_.made;
  }
  ~OneOrder() override { --counterpart_.alive; }

  integration::AdapterTraits traits() const override { return {true, false, false}; }
  Result<integration::Page> fetch(const std::string& position, std::size_t) override {
    ++counterpart_.fetched;
    if (counterpart_.away) return fail(Errc::unavailable, "nobody answers");
    integration::Page page;
    page.position = "1";
    if (position.empty()) {
      integration::RawMessage message;
      message.id = "A";
      message.type = "order";
      message.body = R"({"id":"A"})";
      page.messages.push_back(std::move(message));
    }
    return page;
  }
  Result<std::vector<json::Value>> decode(const integration::RawMessage& message) override {
    TRY_ASSIGN(json::Value value, json::parse(message.body));
    return std::vector<json::Value>{std::move(value)};
  }

 private:
  Counterpart& counterpart_;
};

class AdapterHostTest : public fixtures::ActorTest {
 protected:
  AdapterHostTest() {
    backend.declare("things");
    backend.cluster_view.self = NodeId{1};
    backend.cluster_view.leader = NodeId{1};
    backend.cluster_view.role = "leader";
    for (const std::uint64_t id : {1, 2}) {
      api::MemberView member;
      member.id = NodeId{id};
      member.active = true;
      backend.cluster_view.members.push_back(member);
    }
    define("erp");
    auto kinds = std::make_shared<integration::AdapterKinds>();
    kinds->add("one-order", [this](const integration::AdapterContext&) {
      return Result<std::unique_ptr<integration::Adapter>>{std::make_unique<OneOrder>(counterpart)};
    });
    definitions.kinds = kinds;
    parts.name = "adapter_host";
    parts.tables = placement::adapters;
    parts.collections = collections();
    parts.hold_back = integration::rest_new_adapter;
    parts.node = NodeId{1};
    parts.boot = BootId{7};
    parts.cluster = &backend;
    parts.clock = &clock;
    parts.services = services_of(
        [this] { return std::make_shared<const integration::Definitions>(definitions); },
        {&backend, &clock, &random, &registry, false});
  }

  // Adds an adapter definition, as if it had been loaded from the definition files.
  void define(const std::string& name, const std::string& hash = "1") {
    const auto mapping = integration::Mapping::parse(json::parse(R"({"mapping":"m","version":1,
          "records":[{"collection":"things","key":"/id","value":{"id":"/id"}}]})")
                                                         .value());
    auto definition = std::make_shared<integration::AdapterDefinition>();
    definition->name = name;
    definition->kind = "one-order";
    definition->hash = hash;
    definition->capabilities.tests_access = true;
    definition->source.emplace().types["order"] = *mapping;
    definition->source->contracts["order"] = {};
    std::erase_if(definitions.usable, [&name](const auto& one) { return one->name == name; });
    definitions.usable.push_back(std::move(definition));
  }
  void start() { host = spawn<service_host::ServiceHost>(parts); }
  // Advances the actors' clock and the fake cluster's clock together.
  void pass(Millis time) {
    for (Millis passed{0}; passed < time; passed += Millis{50}) {
      clock.passed += Millis{50};
      run_for(Millis{50});
      backend.wake();
    }
  }
  Placement placed() {
    const auto value = integration::find_value(*backend.state, hub::adapters, "erp");
    return value ? placement::placement_of(placement::adapters, *value).value() : Placement{};
  }
  void run_it_elsewhere() {
    Placement row = placed();
    row.node = 2;
    row.boot = "other";
    row.epoch = 2;
    backend.cluster_view.role = "follower";
    place(row);
  }
  void place(const Placement& row) {
    auto command = record::single(
        record::put_action(hub::adapters, "erp", to_value(placement::adapters, row)));
    command.operation = backend.make_operation_id();
    backend.apply(std::move(command));
  }

  api::ManualClock clock;
  api::FakeBackend backend{clock};
  SeededRandom random{1};
  metrics::Registry registry;
  Counterpart counterpart;
  integration::Definitions definitions;
  service_host::HostParts parts;
  caf::actor host;
};

TEST_F(AdapterHostTest, DeclaresPlacesAndRunsAnAdapter) {
  start();
  pass(Millis{1'500});
  EXPECT_TRUE(backend.state->find_collection(hub::inbox));
  EXPECT_TRUE(backend.state->find_collection("orders"));
  EXPECT_EQ(placed().node, 1u);
  EXPECT_EQ(placed().epoch, 1u);
  EXPECT_EQ(counterpart.alive, 1);
  EXPECT_TRUE(backend.state->find_record("things", "A"));
  EXPECT_THAT(registry.text(),
              ::testing::HasSubstr(
                  "mainstay_adapter_messages_total{adapter=\"erp\",result=\"accepted\"} 1"));
  EXPECT_THAT(registry.text(),
              ::testing::HasSubstr("mainstay_adapter_source_up{adapter=\"erp\"} 1"));
}

TEST_F(AdapterHostTest, ANewAdapterIsPausedAndVerifiedUntilARestoredClusterIsResumed) {
  backend.declare(placement::services.placed);
  record::Command pause;
  pause.actions = placement::pause_all(*backend.state, placement::services, {"backup"});
  pause.operation = backend.make_operation_id();
  ASSERT_FALSE(backend.apply(std::move(pause)).refused);
  start();
  pass(Millis{1'500});
  EXPECT_EQ(placed().paused_by, placement::by_restore);
  EXPECT_EQ(counterpart.fetched, 0);
  EXPECT_TRUE(integration::verification_of(*backend.state, "erp"));
}

TEST_F(AdapterHostTest, ACounterpartIsDownOnlyForTheNodeThatRunsItsAdapter) {
  const auto shown = [this](const char* value) {
    return ::testing::Value(
        registry.text(),
        ::testing::HasSubstr(std::string{"mainstay_adapter_source_up{adapter=\"erp\"} "} + value));
  };
  counterpart.away = true;
  start();
  pass(Millis{1'500});
  EXPECT_TRUE(shown("0"));
  run_it_elsewhere();
  pass(Millis{5'000});
  EXPECT_TRUE(shown("1"));
}

TEST_F(AdapterHostTest, HeartbeatsAreShownAtEveryNodeAndGrowOldWhenTheAdapterIsGone) {
  start();
  pass(Millis{2'500});
  const auto sample = [this] {
    const std::string text = registry.text();
    const std::string name =
        "mainstay_adapter_heartbeat_age_seconds{adapter=\"erp\",path=\"source\"} ";
    const auto at = text.find(name);
    return at == std::string::npos ? -1.0 : std::stod(text.substr(at + name.size()));
  };
  EXPECT_GE(sample(), 0);
  EXPECT_LE(sample(), 2.5);
  // The adapter is assigned to another node, which sends no heartbeats.
  run_it_elsewhere();
  pass(Millis{60'000});
  EXPECT_GE(sample(), 57);
}

TEST_F(AdapterHostTest, RowsOfPathsAreThereBeforeAnyWorkerWorks) {
  // Without any adapter kinds, no adapter can be created.
  definitions.kinds = std::make_shared<integration::AdapterKinds>();
  start();
  pass(Millis{1'500});
  const auto value = integration::find_value(*backend.state, hub::paths, "erp/source");
  ASSERT_TRUE(value);
  pass(Millis{60'000});
  EXPECT_TRUE(is_overdue(integration::path_row(*value).value(), clock.wall()));
}

TEST_F(AdapterHostTest, ReconciliationsAreShownInTheMetrics) {
  start();
  pass(Millis{1'500});
  auto command = record::single(integration::put_action(
      hub::reconciliations, "erp/stock",
      json::parse(R"({"adapter":"erp","name":"stock","compared":4,"equal":3,"pending":0,"open":1,
                      "accuracy":"0.75","passed":false})")
          .value()));
  command.operation = backend.make_operation_id();
  backend.apply(std::move(command));
  show_reconciliations(registry, *backend.state, "erp");
  EXPECT_THAT(registry.text(),
              ::testing::HasSubstr(
                  R"(mainstay_adapter_reconciliation_accuracy{adapter="erp",name="stock"} 0.75)"));
}

TEST_F(AdapterHostTest, WhoDoesNotLeadPlacesNothing) {
  backend.cluster_view.leader = NodeId{2};
  backend.cluster_view.role = "follower";
  start();
  pass(Millis{1'500});
  EXPECT_EQ(placed().node, 0u);
  EXPECT_EQ(counterpart.alive, 0);
}

TEST_F(AdapterHostTest, ALeaderWithoutDefinitionsPlacesTheAdaptersOfOthers) {
  for (const auto& each : integration::hub_collections())
    backend.declare(each.name, each.declaration);
  placement::Node other;
  other.node = 2, other.boot = "b2",
  other.candidates = {{"erp", "one-order", "hash", false, "", ""}};
  auto command =
      record::single(record::put_action(hub::nodes, "2", to_value(placement::adapters, other)));
  command.operation = backend.make_operation_id();
  backend.apply(std::move(command));
  definitions.usable.clear();
  start();
  pass(Millis{1'500});
  EXPECT_EQ(placed().node, 2u);
  EXPECT_EQ(placed().boot, "b2");
  EXPECT_FALSE(integration::find_value(*backend.state, hub::nodes, "1")) << "it could run none";
}

TEST_F(AdapterHostTest, WhereThereAreNoAdaptersNothingIsWrittenAndLittleRead) {
  definitions.usable.clear();
  const auto before = backend.state->counters().revision;
  start();
  pass(Millis{60'000});
  EXPECT_EQ(backend.state->counters().revision, before);
  EXPECT_LE(backend.views, 30) << "who reads holds writers up";
}

TEST_F(AdapterHostTest, ANodeThatHasNoDefinitionsAnyMoreGetsNoAdapter) {
  start();
  pass(Millis{1'500});
  stop(host);
  pass(Millis{200});
  const Placement before = placed();
  parts.boot = BootId{8};
  definitions.usable.clear();
  start();
  pass(Millis{1'500});
  EXPECT_EQ(placed().epoch, before.epoch);
  const auto row = integration::find_value(*backend.state, hub::nodes, "1");
  ASSERT_TRUE(row);
  EXPECT_TRUE(placement::node_of(placement::adapters, *row)->candidates.empty());
}

TEST_F(AdapterHostTest, AnAdapterThatWasGivenAwayStops) {
  start();
  pass(Millis{1'500});
  run_it_elsewhere();
  pass(Millis{500});
  EXPECT_EQ(counterpart.alive, 0);
}

TEST_F(AdapterHostTest, APausedAdapterRestsAndGoesOn) {
  start();
  pass(Millis{1'500});
  Placement row = placed();
  row.paused = true;
  place(row);
  pass(Millis{500});
  EXPECT_EQ(counterpart.alive, 0);
  row.paused = false;
  place(row);
  pass(Millis{500});
  EXPECT_EQ(counterpart.alive, 1);
}

TEST_F(AdapterHostTest, DefinitionsAreTakenOverWhileTheNodeRuns) {
  definitions.usable.clear();
  start();
  pass(Millis{1'500});
  EXPECT_EQ(counterpart.alive, 0);
  define("erp");
  pass(Millis{7'000});
  EXPECT_EQ(counterpart.alive, 1);
  const int fetched = counterpart.fetched;
  pass(Millis{500});
  EXPECT_EQ(counterpart.made, 2)
      << "one for the source, and one that turns out to have no access test";
  define("erp", "2");
  pass(Millis{1'500});
  EXPECT_EQ(counterpart.alive, 1);
  EXPECT_EQ(counterpart.made, 4);
  EXPECT_GT(counterpart.fetched, fetched);
  const auto row = integration::find_value(*backend.state, hub::nodes, "1");
  EXPECT_EQ(placement::node_of(placement::adapters, row.value())->candidates.at(0).hash, "2");
  definitions.usable.clear();
  pass(Millis{7'000});
  EXPECT_EQ(counterpart.alive, 0);
}

TEST_F(AdapterHostTest, AMistakeStopsNoOtherAdapterAndIsTold) {
  definitions.mistakes = {{"shop", "shop.toml:1: what is this"}, {"erp", "erp.toml: no mapping"}};
  start();
  pass(Millis{1'500});
  EXPECT_EQ(counterpart.alive, 1) << "erp goes on as it was when it was right";
  const auto row = placement::node_of(placement::adapters,
                                      record::find_value(*backend.state, hub::nodes, "1").value());
  EXPECT_EQ(row->candidates.size(), 1u);
  EXPECT_EQ(row->mistakes.at("shop"), "shop.toml:1: what is this");
  const auto shown = [this](const std::string& adapter, const char* value) {
    return registry.text().find("mainstay_adapter_definition_mistaken{adapter=\"" + adapter +
                                "\"} " + value) != std::string::npos;
  };
  EXPECT_TRUE(shown("shop", "1"));
  definitions.mistakes.clear();
  pass(Millis{1'500});
  EXPECT_TRUE(shown("shop", "0"));
  EXPECT_TRUE(shown("erp", "0"));
}

TEST_F(AdapterHostTest, CommandsThatNobodyCarriesOutFail) {
  start();
  pass(Millis{1'500});
  integration::CommandRow command;
  command.adapter = "erp", command.id = "1", command.command = "reconcile";
  auto write = record::single(
      integration::put_action(hub::commands, "erp/1", integration::to_value(command)));
  write.operation = backend.make_operation_id();
  backend.apply(std::move(write));
  pass(Millis{500});
  const auto row = integration::find_value(*backend.state, hub::commands, "erp/1").value();
  EXPECT_EQ(text_of(row, "state"), "failed");
  EXPECT_EQ(text_of(row, "detail"),
            "adapter 'erp' cannot run this command without a [[reconcile]] table");
}

TEST_F(AdapterHostTest, ARestartedNodeTakesItsAdapterUnderANewEpoch) {
  start();
  pass(Millis{1'500});
  stop(host);
  pass(Millis{200});
  EXPECT_EQ(counterpart.alive, 0);
  parts.boot = BootId{8};
  start();
  pass(Millis{1'500});
  EXPECT_EQ(placed().epoch, 2u);
  EXPECT_EQ(counterpart.alive, 1);
}

TEST_F(AdapterHostTest, ItEndsAfterItsAdapters) {
  start();
  pass(Millis{1'500});
  stop(host);
  pass(Millis{200});
  EXPECT_EQ(end_of(host), "user_shutdown");
  EXPECT_EQ(counterpart.alive, 0);
}

TEST_F(AdapterHostTest, AClusterThatCannotBeAskedIsAskedAgain) {
  backend.refusal = Error{Errc::busy, "later"};
  start();
  pass(Millis{500});
  EXPECT_EQ(counterpart.alive, 0);
  backend.refusal.reset();
  pass(Millis{2'000});
  EXPECT_EQ(counterpart.alive, 1);
}

TEST_F(AdapterHostTest, ARenamedAdapterReadsNothingUntilItIsResumed) {
  definitions.usable.clear();
  define("first");
  start();
  pass(Millis{3'000});
  ASSERT_GT(counterpart.fetched, 0);
  definitions.usable.clear();
  define("erp");
  pass(Millis{3'000});
  Placement row = placed();
  EXPECT_EQ(row.paused_by, "rename");
  EXPECT_EQ(counterpart.made, 3) << "the first adapter's source, and both adapters' access tests";
  row.paused = false;
  place(row);
  pass(Millis{3'000});
  EXPECT_EQ(counterpart.alive, 1);
}

}  // namespace
}  // namespace mainstay::adapter_host
