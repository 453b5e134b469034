// An in-memory cluster and external system for testing the integration hub's workers. A test can
// kill a worker at any of its calls to them.
//
// In the names below, a counterpart is an external system, an effect is an outbound operation, and
// a lane is a delivery worker.
#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "runtime/base/random.hpp"
#include "runtime/cluster/port.hpp"
#include "runtime/integration/adapter.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/definition.hpp"
#include "runtime/integration/hub/epoch.hpp"
#include "runtime/integration/hub/outbound/exporter.hpp"
#include "runtime/integration/hub/rows.hpp"
#include "runtime/record/memory_state.hpp"
#include "runtime/record/state_machine.hpp"
#include "runtime/record/versions/version.hpp"
#include "tests/unit/integration/hub/counting_view.hpp"
#include "tests/unit/integration/hub/one_view.hpp"

namespace mainstay::integration {

// Thrown from a call to simulate that the calling worker is killed. Unwinding ensures that none of
// its later steps run.
struct Killed {};

// Schedules the next kill. Every call at which a worker can be killed invokes point(), which counts
// down and then throws Killed.
class Executioner {
 public:
  // Pass this to kill_after() to disable the kill.
  static constexpr std::uint64_t spared = UINT64_MAX;

  void kill_after(std::uint64_t calls) { left_ = calls; }
  void point() {
    if (left_ == spared) return;
    if (left_ == 0) {
      left_ = spared;
      throw Killed{};
    }
    --left_;
  }

 private:
  std::uint64_t left_ = spared;
};

// An in-memory cluster that runs the real state machine on a clock that the test advances.
class LabHub final : public cluster::Port {
 public:
  explicit LabHub(Executioner& executioner) : executioner_{executioner} {
    for (const auto& collection : hub_collections())
      declare(collection.name, collection.declaration);
  }

  void declare(const std::string& name, const std::string& declaration = "{}") {
    record::Action action;
    action.kind = record::ActionKind::declare;
    action.collection = record::system_collection::collections;
    action.key = name;
    action.value = Bytes{declaration};
    const auto outcome = run(record::single(std::move(action)));
    ASSERT_MSG(!outcome.refused, "the lab declares well");
  }

  // Starts a new epoch for the adapter, which fences the workers of earlier epochs.
  AdapterEpoch begin(const std::string& adapter) {
    placement::Placement row;
    row.name = adapter;
    row.node = 1;
    row.boot = "b";
    row.epoch = ++epoch_;
    run(record::single(put_action(hub::adapters, adapter, to_value(placement::adapters, row))));
    return {adapter, epoch_};
  }

  Result<record::Outcome> commit(record::Command command) override {
    executioner_.point();
    view_.demand_none();
    if (const auto valid = validate(command); !valid) return Failure{valid.error()};
    if (on_commit) on_commit(command);
    auto outcome = run(std::move(command));
    // A kill here leaves the command committed without the worker's knowledge.
    executioner_.point();
    return outcome;
  }
  Result<std::shared_ptr<const record::StateReader>> view() override {
    executioner_.point();
    return view_.of(counted);
  }
  Result<record::Revision> wait(record::Revision, Millis most) override {
    view_.demand_none();
    advance(most);
    return state.counters().revision;
  }
  WallTime wall() const override { return WallTime{now_}; }
  MonotonicTime monotonic() const override { return MonotonicTime{now_}; }
  void advance(Millis time) { now_ += time; }

  // Validates a command, as the gateway does before it accepts one.
  Result<void> validate(record::Command command) {
    if (command.operation.empty()) command.operation = "any";
    return record::validate(command);
  }
  record::Outcome run(record::Command command) {
    if (command.operation.empty())
      command.operation = operation_prefix + std::to_string(++operations_);
    const record::LogBatch batch{
        static_cast<std::uint64_t>(std::chrono::duration_cast<Millis>(now_).count()),
        {{NodeId{1}, BootId{1}, 1, {std::move(command)}, static_cast<std::uint16_t>(version)}}};
    return record::apply(state, declarations_, state.counters().applied_index + 1, 1, batch,
                         {.window_ms = window_ms, .version = version})
        .at(0)
        .outcomes.at(0);
  }
  // Writes a record from outside the hub, as an API client would.
  void put(const std::string& collection, const std::string& key, const std::string& value) {
    record::Action action;
    action.collection = collection;
    action.key = key;
    action.value = Bytes{value};
    const auto outcome = run(record::single(std::move(action)));
    ASSERT_MSG(!outcome.refused, "the lab writes well");
  }

  std::optional<json::Value> value(const std::string& collection, const std::string& key) const {
    return find_value(state, collection, key);
  }
  std::string text(const std::string& collection, const std::string& key,
                   const std::string& pointer) const {
    const auto found = value(collection, key);
    const json::Value* part = found ? json::find(*found, pointer) : nullptr;
    return part == nullptr ? "" : part->text();
  }
  std::size_t count(const std::string& collection) const {
    std::size_t count = 0;
    state.scan_records(collection, "", "", [&](std::string_view, const record::Record& record) {
      if (!record.tombstone) ++count;
      return true;
    });
    return count;
  }

  record::MemoryState state;
  const CountingView counted{state};  // The view that the workers get.
  std::uint64_t window_ms = 48ULL * 3600 * 1000;
  record::ClusterVersion version = record::version_floor;
  std::string operation_prefix = "op-";
  // Called before each of the workers' commands is applied.
  std::function<void(const record::Command&)> on_commit;

 private:
  Executioner& executioner_;
  OneView view_;
  record::Declarations declarations_;
  std::chrono::nanoseconds now_{std::chrono::hours{24 * 20'000}};
  std::uint64_t operations_ = 0;
  std::uint64_t epoch_ = 0;
};

// A fake external system, with a list of messages to deliver and a list of the operations that it
// has carried out. Like the worst real systems, it does not deduplicate by idempotency key.
class LabCounterpart {
 public:
  std::vector<RawMessage> messages;
  // The operation keys, with one element for each time an operation was carried out.
  std::vector<std::string> effects;
  // If set, this handles each operation instead of the default behavior.
  std::function<EffectResult(const Effect&)> answer;
  std::string acknowledged;
  bool takes_acknowledgements = true;
  // If false, the read position never advances, as with overlapping polls.
  bool has_positions = true;
  bool several_calls = false;
  std::string asked_from;  // The position that the last fetch started from.
  bool down = false;
  std::set<std::string> broken_lookups;  // The ordering keys for which lookup() fails.
  std::set<std::string> without_past;    // The message types for which backfill() fails.
  // Whether the system supports probe(), a call without side effects.
  bool answers_questions = true;
  // The number of probe() calls.
  int questions = 0;
  // If set, this replaces ExtendedAdapter::wait_for_news().
  std::function<Result<bool>(Millis longest)> news;

  std::size_t times(const std::string& key) const {
    return static_cast<std::size_t>(std::count(effects.begin(), effects.end(), key));
  }
};

class LabAdapter final : public ExtendedAdapter {
 public:
  LabAdapter(LabCounterpart& counterpart, Executioner& executioner)
      : counterpart_{counterpart}, executioner_{executioner} {}

  AdapterTraits traits() const override {
    return {.has_source = true,
            .has_effects = true,
            .idempotent = false,
            .several_calls = counterpart_.several_calls};
  }

  Result<Page> fetch(const std::string& position, std::size_t messages_max) override {
    executioner_.point();
    if (counterpart_.down) return fail(Errc::unavailable, "connection refused");
    counterpart_.asked_from = position;
    return page(position, messages_max);
  }
  Result<bool> wait_for_news(Millis longest) override {
    return counterpart_.news ? counterpart_.news(longest) : ExtendedAdapter::wait_for_news(longest);
  }
  Result<std::vector<json::Value>> decode(const RawMessage& message) override {
    TRY_ASSIGN(json::Value value, json::parse(message.body));
    return std::vector<json::Value>{std::move(value)};
  }
  Result<void> acknowledge(const std::string& position) override {
    executioner_.point();
    if (!counterpart_.takes_acknowledgements) return fail(Errc::unavailable, "not connected");
    counterpart_.acknowledged = position;
    return {};
  }
  EffectResult apply(const Effect& effect) override {
    executioner_.point();
    if (counterpart_.answer) return counterpart_.answer(effect);
    counterpart_.effects.push_back(effect.key);
    // A kill here leaves the operation carried out without the worker's knowledge.
    executioner_.point();
    return EffectResult::done(json::Value::string("receipt of " + effect.key));
  }
  Result<std::optional<json::Value>> lookup(const Effect& effect) override {
    executioner_.point();
    if (counterpart_.down) return fail(Errc::unavailable, "connection refused");
    if (counterpart_.broken_lookups.contains(effect.subject)) return fail(Errc::unavailable, "500");
    if (counterpart_.times(effect.key) == 0) return std::optional<json::Value>{};
    return std::optional{json::Value::string("found " + effect.key)};
  }
  Result<void> probe() override {
    executioner_.point();
    if (!counterpart_.answers_questions) return ExtendedAdapter::probe();
    ++counterpart_.questions;
    if (counterpart_.down) return fail(Errc::unavailable, "connection refused");
    return {};
  }
  Result<Page> backfill(const Range& range, const std::string& position,
                        std::size_t messages_max) override {
    executioner_.point();
    if (counterpart_.without_past.contains(range.type))
      return fail(Errc::invalid_argument, "no past of type '" + range.type + "'");
    Page all = page(position, messages_max);
    if (!range.type.empty())
      std::erase_if(all.messages, [&](const RawMessage& one) { return one.type != range.type; });
    return all;
  }

 private:
  Page page(const std::string& position, std::size_t messages_max) const {
    Page page;
    std::size_t at = position.empty() ? 0 : std::stoul(position);
    while (at < counterpart_.messages.size() && page.messages.size() < messages_max)
      page.messages.push_back(counterpart_.messages[at++]);
    page.position = counterpart_.has_positions ? std::to_string(at) : position;
    page.more = at < counterpart_.messages.size();
    return page;
  }

  LabCounterpart& counterpart_;
  Executioner& executioner_;
};

inline std::shared_ptr<const Mapping> lab_mapping(const std::string& text) {
  auto mapping = Mapping::parse(json::parse(text).value());
  ASSERT_MSG(mapping, "the lab maps well");
  return *mapping;
}

// Adds a message type whose messages are states. The mapping's sequence orders them if it has one,
// and otherwise their arrival does.
inline void map_states(AdapterDefinition& definition, const std::string& type,
                       const std::string& mapping) {
  const bool has_sequence = mapping.contains("\"sequence\"");
  definition.source->types[type] = lab_mapping(mapping);
  definition.source->contracts[type] = {
      Contract::Messages::states,
      has_sequence ? Contract::Newer::sequence : Contract::Newer::arrival,
      {}};
}

// Adds a message type with the mapping and the contract of the type "order".
inline void map_like_order(AdapterDefinition& definition, const std::string& type) {
  definition.source->types[type] = definition.source->types.at("order");
  definition.source->contracts[type] = definition.source->contracts.at("order");
}

// Returns the definition of the adapter "erp". It writes each message {"id":…,"state":…} to the
// record orders/<id>. It exports each change of the state as the operation "ship/<id>/<revision>".
inline AdapterDefinition lab_definition() {
  AdapterDefinition definition;
  definition.name = "erp";
  definition.kind = "lab";
  definition.source.emplace();
  definition.source->messages_max = 10;
  map_states(definition, "order", R"({
    "mapping": "order-in", "version": 1, "trace": "/id", "drop": ["/nonce"],
    "records": [{"collection": "orders", "key": {"$path": "/id", "required": true},
                 "sequence": "/seq",
                 "value": {"id": "/id", "state": {"$path": "/state", "required": true}}}]})");
  definition.exports.push_back({"orders", lab_mapping(R"({
    "mapping": "order-out", "version": 1, "trace": "/id",
    "effects": [{"type": "ship", "subject": "/id",
                 "key": {"$key": [{"$const": "ship"}, "/id"]}, "revisions": true,
                 "document": {"id": "/id", "state": "/state"}}]})")});
  definition.effects.lanes = 2;
  definition.effects.settle = Millis{2'000};
  return definition;
}

inline RawMessage order_message(const std::string& id, const std::string& version,
                                const std::string& state = "confirmed") {
  RawMessage message;
  message.id = id;
  message.version = version;
  message.type = "order";
  message.body = R"({"id":")" + id + R"(","seq":")" + version + R"(","state":")" + state + R"("})";
  return message;
}

// The base fixture for the tests of the hub's workers.
struct HubLabTest : testing::Test {
  // Runs an exporter until nothing is left to export. Each call creates a fresh exporter, as after
  // a restart.
  void export_all() {
    Exporter exporter{definition, epoch, cluster};
    for (int i = 0; i < 1'000; ++i) {
      const auto step = exporter.step();
      ASSERT_TRUE(step) << to_string(step.error());
      if (*step != Step::worked) return;
    }
    FAIL() << "the exporter does not end";
  }

  Executioner executioner;
  LabHub cluster{executioner};
  LabCounterpart counterpart;
  AdapterDefinition definition = lab_definition();
  AdapterEpoch epoch = cluster.begin("erp");
  SeededRandom random{1};
};

}  // namespace mainstay::integration
