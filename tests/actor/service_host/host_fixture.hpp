// A test fixture that runs a ServiceHost with one service, on a fake cluster and in virtual time.
#pragma once

#include <stdexcept>

#include <gtest/gtest.h>

#include "actors/service_host/hosted.hpp"
#include "actors/service_host/service_host.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/record/rows.hpp"
#include "tests/actor/kit/actor_fixture.hpp"
#include "tests/unit/api/fake_backend.hpp"

namespace mainstay::service_host {

// State that the test shares with the service instances. It records their activity and controls
// their behavior.
struct Seen {
  service::Self* self = nullptr;
  int alive = 0;
  int made = 0;
  // The keys of the changed records. "start" marks a batch that has `from_start` set.
  std::vector<std::string> changes;
  bool throws = false;
  bool has_bad_timer = false;
  bool submits = false;  // If set, the service writes with submit(), and throws if the write fails.
  Result<record::Outcome> finished;
  std::vector<service::Submitted> submitted;
  std::vector<service::Reached> reached;
};

// A service that counts each change of an order exactly once. It stores the count as {"n": …} in
// the record tally/all.
class Tally {
 public:
  Tally(service::Self& self, Seen& seen) : self_{self}, seen_{seen} {
    seen_.self = &self;
    ++seen_.made;
    if (seen_.throws) throw std::runtime_error{"planted"};
    ++seen_.alive;
  }
  ~Tally() { --seen_.alive; }

  caf::behavior make_behavior() {
    self_.follow({"orders"});
    if (seen_.has_bad_timer) self_.set_timer("bad", Millis{0});
    self_.reach(7, Millis{1'000});
    return {
        [this](const service::Changes& changes) { on_changes(changes); },
        [this](const service::Submitted& done) {
          seen_.submitted.push_back(done);
          if (seen_.submits) service::must(done.outcome);
        },
        [this](const service::Reached& done) { seen_.reached.push_back(done); },
        [](const service::Timer&) { throw std::runtime_error{"planted"}; },
    };
  }

 private:
  void on_changes(const service::Changes& changes) {
    if (changes.from_start) seen_.changes.push_back("start");
    for (const service::Change& change : changes.changes) seen_.changes.push_back(change.key);
    record::Command command;
    {
      const auto view = self_.view().value();
      const json::Value known =
          record::find_value(*view, "tally", "all").value_or(json::Value::object());
      const std::uint64_t sum = json::number_at(known, "n") + changes.changes.size();
      command = record::single(record::put_action(
          "tally", "all", json::Value::object({{"n", json::Value::number(sum)}})));
    }
    if (seen_.submits) return self_.submit(1, std::move(command), Millis{1'000});
    seen_.finished = self_.finish(changes, std::move(command));
  }

  service::Self& self_;
  Seen& seen_;
};

class ServiceHostTest : public fixtures::ActorTest {
 protected:
  ServiceHostTest() {
    backend.declare("orders");
    backend.declare("tally");
    backend.cluster_view.self = backend.cluster_view.leader = NodeId{1};
    backend.cluster_view.role = "leader";
    backend.cluster_view.members.emplace_back().id = NodeId{1};
    define();
    parts.collections = collections();
    parts.again_after = Millis{30'000};
    parts.node = NodeId{1};
    parts.boot = BootId{7};
    parts.cluster = &backend;
    parts.clock = &clock;
    parts.statuses = statuses;
    parts.registry = &registry;
    HostedParts hosted{
        NodeId{1}, &backend,
        &clock,    &random,
        &registry, [this](const std::string& name, std::uint64_t from) {
                         holds[name] = from; },
        false};
    parts.services = services_of([this] { return definitions; }, std::move(hosted));
  }

  // Replaces the service's definition, as if it had been loaded from its file.
  void define(bool everywhere = false, const std::string& hash = "1") {
    Definition definition;
    definition.name = "tally";
    definition.kind = "tally";
    definition.hash = hash;
    definition.library = library;
    definition.shards = shards;
    definition.everywhere = everywhere;
    definition.restarts = {3, Millis{60'000}};
    definition.made_by.make = [this](service::Self& self) -> std::unique_ptr<service::Life> {
      struct Made final : service::Life {
        Made(service::Self& self, Seen& seen) : tally{self, seen} {}
        caf::behavior make_behavior() override { return tally.make_behavior(); }
        Tally tally;
      };
      return std::make_unique<Made>(self, seen);
    };
    auto next = std::make_shared<Definitions>();
    next->usable.push_back(std::make_shared<const Definition>(std::move(definition)));
    definitions = std::move(next);
  }
  void start() { host = spawn<ServiceHost>(parts); }
  // Advances the actors' clock and the fake cluster's clock together.
  void pass(Millis time) {
    for (Millis passed{0}; passed < time; passed += Millis{50}) {
      clock.passed += Millis{50};
      run_for(Millis{50});
      backend.wake();
    }
  }
  void put(const std::string& collection, const std::string& key, const json::Value& value) {
    auto command = record::single(record::put_action(collection, key, value));
    command.operation = backend.make_operation_id();
    ASSERT_FALSE(backend.apply(std::move(command)).refused);
  }
  void order(const std::string& key) { put("orders", key, json::Value::object()); }
  std::string tally() {
    const auto row = record::find_value(*backend.state, "tally", "all");
    return row ? json::to_text(*row) : "";
  }
  placement::Placement placed() {
    const auto row = record::find_value(*backend.state, "hub-services", "tally");
    return row ? placement::placement_of(placement::services, *row).value()
               : placement::Placement{};
  }
  void place(const placement::Placement& row) {
    put("hub-services", "tally", to_value(placement::services, row));
  }
  std::string state() { return statuses->get()->empty() ? "" : to_string(statuses->get()->at(0)); }
  static std::string to_string(const kit::ChildStatus& status) {
    return status.name + " " + std::string{kit::to_string(status.state)};
  }

  api::ManualClock clock;
  api::FakeBackend backend{clock};
  SeededRandom random{1};
  metrics::Registry registry;
  Seen seen;
  std::string library;
  std::uint32_t shards = 1;
  std::map<std::string, std::uint64_t> holds;
  DefinitionsPtr definitions;
  std::shared_ptr<Statuses> statuses = std::make_shared<Statuses>();
  HostParts parts;
  caf::actor host;
};

}  // namespace mainstay::service_host
