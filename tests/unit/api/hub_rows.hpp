// Helpers that store the integration hub's rows in a FakeBackend, as the hub's workers would write
// them. An effect is an outbound operation, and a letter is a dead letter.
#pragma once

#include <string>

#include "runtime/cluster/backups.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/heartbeat.hpp"
#include "runtime/integration/hub/letters/letters.hpp"
#include "runtime/integration/hub/reconcile/comparison.hpp"
#include "runtime/integration/hub/rows.hpp"
#include "runtime/integration/hub/verification.hpp"
#include "tests/unit/api/fake_backend.hpp"

namespace mainstay::api {

inline void put_row(FakeBackend& backend, const char* collection, const std::string& key,
                    const json::Value& value) {
  record::Action action = integration::put_action(collection, key, value);
  record::Command command = record::single(std::move(action));
  command.operation = "row-" + std::to_string(++backend.declared);
  const auto outcome = backend.apply(std::move(command));
  ASSERT_MSG(!outcome.refused, outcome.detail.c_str());
}

inline json::Value row_of(FakeBackend& backend, const char* collection, const std::string& key) {
  return integration::find_value(*backend.state, collection, key).value_or(json::Value{});
}

inline integration::EffectRow effect_named(const std::string& key, const std::string& record_key,
                                           integration::EffectState state) {
  integration::EffectRow row;
  row.adapter = "wms", row.key = key, row.type = "order", row.subject = record_key;
  row.trace = record_key, row.state = state, row.attempt = 1;
  row.document = json::Value::object();
  row.source_collection = "orders", row.source_key = record_key;
  row.created = "2026-01-01T00:00:02.000Z", row.sent = "2026-01-01T00:00:03.000Z";
  if (!is_open(state)) row.finished = "2026-01-01T00:00:04.000Z";
  return row;
}

inline void put_effect(FakeBackend& backend, const integration::EffectRow& row) {
  put_row(backend, integration::hub::effects, integration::effect_key(row.adapter, row.key),
          to_value(row));
}

inline void put_letter(FakeBackend& backend, const std::string& direction, const std::string& id,
                       const std::string& kind = "refused",
                       integration::LetterState state = integration::LetterState::parked) {
  integration::LetterRow row;
  row.adapter = "wms", row.direction = direction, row.id = id, row.type = "order";
  row.subject = row.trace = "A-1", row.kind = kind, row.reason = "no such item";
  row.body = "{\"number\":\"A-1\"}", row.content_type = "application/json";
  row.first = row.last = "2026-01-01T00:00:05.000Z", row.state = state;
  put_row(backend, integration::hub::letters, integration::letter_key("wms", direction, id),
          to_value(row));
}

// Adapter wms writes its messages to orders, and adapter erp exports orders. Both are of kind json.
inline integration::DefinitionsPtr hub_definitions() {
  struct JsonAdapter final : integration::Adapter {
    integration::AdapterTraits traits() const override { return {true, true}; }
    Result<std::vector<json::Value>> decode(const integration::RawMessage& message) override {
      if (message.body == "throw") throw std::runtime_error{"planted"};
      TRY_ASSIGN(json::Value document, json::parse(message.body));
      return std::vector{std::move(document)};
    }
  };
  const auto read = [](const std::string& file) -> Result<std::string> {
    if (file == "out.json")
      return std::string{R"({"mapping":"out","version":1,"trace":"/_record/key","effects":[
          {"type":"sale","key":"/_record/key","revisions":true,"document":{"unit":"/unit"}}]})"};
    return std::string{
        R"({"mapping":"in","version":1,"trace":"/number","tables":{"units":{"EA":"piece","KG":"kilo"}},
        "records":[{"collection":"orders","key":"/number",
                    "value":{"unit":{"$lookup":"/unit","table":"units"}}}]})"};
  };
  auto kinds = std::make_shared<integration::AdapterKinds>();
  kinds->add(
      "json",
      [](const integration::AdapterContext&) -> Result<std::unique_ptr<integration::Adapter>> {
        return std::make_unique<JsonAdapter>();
      });
  auto all = std::make_shared<integration::Definitions>();
  all->kinds = std::move(kinds);
  for (const auto& [name, text] :
       {std::pair{"wms", R"({"kind":"json","source":{"types":{"order":
                               {"mapping":"in.json","messages":"states","newer":"arrival"}}}})"},
        std::pair{"erp",
                  R"({"kind":"json","export":[{"collection":"orders","mapping":"out.json"}]})"}}) {
    auto definition =
        integration::parse_definition(name, json::parse(text).value(), read, *all->kinds);
    ASSERT_MSG(definition.has_value(), definition.error().message.c_str());
    all->usable.push_back(
        std::make_shared<const integration::AdapterDefinition>(*std::move(definition)));
  }
  return all;
}

inline ApiOptions with_definitions(ApiOptions options = without_auth()) {
  return with_hub({.adapters = hub_definitions}, std::move(options));
}

// Stores a row of every kind for adapter wms, which is assigned to node 3. Adapter erp is defined
// but not assigned to a node.
inline void fill_hub(FakeBackend& backend) {
  namespace hub = integration::hub;
  for (const auto& each : integration::hub_collections())
    backend.declare(each.name, each.declaration);
  placement::Placement placed;
  placed.name = "wms", placed.node = 3, placed.boot = "b3", placed.epoch = 7;
  placed.since = "2026-01-01T00:00:00.000Z";
  put_row(backend, hub::adapters, "wms", to_value(placement::adapters, placed));
  for (const std::uint64_t node : {2, 3}) {
    placement::Node row;
    row.node = node, row.boot = "b" + std::to_string(node);
    row.candidates = {{"wms", "postgres", "h" + std::to_string(node), false, "", ""}};
    if (node == 3) row.candidates.push_back({"erp", "tryton", "e", false, "", ""});
    put_row(backend, hub::nodes, std::to_string(node), to_value(placement::adapters, row));
  }
  put_row(
      backend, hub::positions, "wms/source",
      json::parse(R"({"adapter":"wms","position":"17","at":"2026-01-01T00:00:01.000Z"})").value());
  integration::InboxRow came;
  came.adapter = "wms", came.id = "o-1", came.version = "1", came.type = "order";
  came.subject = came.trace = "A-1", came.at = "2026-01-01T00:00:01.000Z";
  came.mapping = "order@1", came.hash = "h", came.records = {{"orders", "A-1"}};
  put_row(backend, hub::inbox, integration::inbox_key("wms", "o-1", "1"), to_value(came));
  using integration::EffectState;
  put_effect(backend, effect_named("order/A-1", "A-1", EffectState::acknowledged));
  put_effect(backend, effect_named("order/A-2", "A-2", EffectState::unknown));
  put_effect(backend, effect_named("order/A-3", "A-3", EffectState::parked));
  put_letter(backend, "in", "order-17");
  put_letter(backend, "out", "order/A-3");
  integration::ReconciliationRow totals;
  totals.adapter = "wms", totals.name = "orders", totals.compared = 10, totals.equal = 9;
  totals.open = 1, totals.accuracy = "0.9", totals.cut = totals.last_run = came.at;
  put_row(backend, hub::reconciliations, "wms/orders", to_value(totals));
  integration::PathRow lane;
  lane.adapter = "wms", lane.path = "lane-0", lane.every_ms = 10'000;
  lane.since = "2023-11-14T22:00:00.000Z", lane.sent = "2023-11-14T22:00:10.000Z";
  lane.arrived = "2023-11-14T22:00:12.000Z", lane.breaker = "open", lane.trouble = "refused";
  put_row(backend, hub::paths, "wms/lane-0", to_value(lane));
  integration::DiscrepancyRow differs;
  differs.adapter = "wms", differs.name = "orders", differs.first = differs.last = came.at;
  differs.difference = {integration::DifferenceKind::differs,
                        "A-1",
                        "o-1",
                        {{"/n", json::Value::number("1"), json::Value{}}}};
  put_row(backend, hub::discrepancies, integration::discrepancy_key("wms", "orders", "A-1"),
          to_value(differs));
  differs.difference.key = "A-2", differs.state = "resolved";
  put_row(backend, hub::discrepancies, integration::discrepancy_key("wms", "orders", "A-2"),
          to_value(differs));
  differs.difference.key = "A-3", differs.state = "explained", differs.explanation = "known";
  differs.explained_by = "anybody", differs.explained_at = came.at;
  put_row(backend, hub::discrepancies, integration::discrepancy_key("wms", "orders", "A-3"),
          to_value(differs));
  backend.tick();
}

// Starts the verification that adapters go through after a restore.
inline void begin_hub_verification(FakeBackend& backend) {
  for (const record::Action& row : integration::begin_verification(*backend.state, {"wms"}))
    put_row(backend, row.collection.c_str(), row.key, json::parse(row.value.view()).value());
  backend.tick();
}

// Stores the rows of the services backup, drill and low-stock, which run on node 3.
inline void fill_services(FakeBackend& backend) {
  using placement::services;
  namespace backups = cluster::backups;
  for (const char* name : {services.placed, services.nodes, backups::states, backups::requests,
                           backups::listings, backups::drills})
    backend.declare(name);
  for (const char* name : {"backup", "drill", "low-stock"}) {
    const placement::Placement placed{name, 3, "b3", 1, false, 0, ""};
    put_row(backend, services.placed, name, to_value(services, placed));
  }
  const placement::Node row{3,
                            "b3",
                            false,
                            {{"backup", "backup", "h", false, "running", ""},
                             {"drill", "drill", "h", false, "running", ""},
                             {"low-stock", "low-stock", "h", false, "running", ""}},
                            {}};
  put_row(backend, services.nodes, "3", to_value(services, row));
  const char* saved = R"({"cluster":"c","repository":"/mnt","entry":17,"revision":3,
      "restorable_until":"2026-01-01T00:00:01.000Z","at":"2026-01-01T00:00:01.000Z",
      "full":{"set":"full-1","entry":9,"at":"2026-01-01T00:00:00.000Z","seconds":1.5,"bytes":7,
              "records":2,"revision":2},
      "next_full":"2026-01-05T00:00:00.000Z","next_increment":"2026-01-02T00:00:00.000Z",
      "running":{"what":"increment","since":"2026-01-01T00:00:01.000Z"},
      "problem":"full","problem_since":"2026-01-01T00:00:01.000Z",
      "hole":{"first":1,"last":2,"at":"2026-01-01T00:00:00.000Z"},
      "request":{"operation":"op","what":"full","state":"failed","detail":"full"}})";
  put_row(backend, backups::states, "backup", json::parse(saved).value());
  const char* drilled = R"({"cluster":"c","repository":"/mnt","at":"2026-01-01T00:00:00.000Z",
      "next":"2026-01-02T00:00:00.000Z","passed_at":"2025-12-31T00:00:00.000Z",
      "last":{"at":"2026-01-01T00:00:00.000Z","passed":false,"problem":"cut off",
              "newest":{"set":"full-1","entry":9,"last_write":"2026-01-01T00:00:00.000Z",
                        "records":2,"state_hash":"00","seconds":0.5}}})";
  put_row(backend, backups::drills, "drill", json::parse(drilled).value());
}

}  // namespace mainstay::api
