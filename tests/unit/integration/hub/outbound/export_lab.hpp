// A test fixture that runs one exporter on the canonical collections. The exporter turns changed
// records into outbound operations.
#pragma once

#include <fstream>
#include <sstream>

#include <fmt/format.h>
#include <gmock/gmock.h>

#include "runtime/base/config/toml.hpp"
#include "runtime/integration/canonical/collections.hpp"
#include "runtime/integration/hub/letters/letter_changes.hpp"
#include "runtime/integration/hub/status/notices.hpp"
#include "tests/unit/integration/hub/built_in_kinds.hpp"
#include "tests/unit/integration/hub/hub_lab.hpp"

namespace mainstay::integration {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using testing::SizeIs;
using testing::StartsWith;

struct ExportLab : HubLabTest {
  using Texts = std::vector<std::string>;

  ExportLab() {
    for (const auto& one : canonical_collections()) cluster.declare(one.name, one.declaration);
  }

  static std::string example_file(const std::string& path) {
    std::ostringstream text;
    text << std::ifstream{"config/examples/adapters/" + path}.rdbuf();
    return text.str();
  }
  void start(const std::string& name, const std::string& toml, const ReadFile& read) {
    exporter.reset();
    auto parsed =
        parse_definition(name, config::read_table(name, toml).value(), read, built_in_kinds());
    if (!parsed) throw std::runtime_error{parsed.error().message};
    definition = *std::move(parsed);
    for (ExportDefinition& one : definition.exports)
      if (sends_history && !one.since) one.since = WallTime{};
    epoch = cluster.begin(name);
    exporter.emplace(definition, epoch, cluster);
    settle();
  }
  void start_example(const std::string& name, const std::string& path) {
    start(name, example_file(path), [&path](const std::string& file) {
      return example_file(path.substr(0, path.find('/') + 1) + file);
    });
  }
  // Starts an exporter with a custom definition. `more` is TOML text that is appended to its
  // [[export]] table.
  void start_own(const std::string& collection, const std::string& mapping,
                 const std::string& more = "", const std::string& name = "shop") {
    start(name,
          fmt::format("kind='file'\n[[export]]\ncollection='{}'\n{}{}", collection,
                      mapping.empty() ? "" : "mapping='m'\n", more),
          [&mapping](const std::string&) { return mapping; });
  }
  // Runs the exporter until it has processed all changes.
  void settle() {
    for (int round = 0; exporter && round < 3; ++round, cluster.advance(Millis{600}))
      for (int i = 0; exporter->step().value() == Step::worked; ++i) ASSERT_LT(i, 100);
  }

  void put(const std::string& collection, const std::string& key, const std::string& value) {
    cluster.put(collection, key, value);
    settle();
  }
  void patch(const std::string& collection, const std::string& key, const std::string& fields) {
    ASSERT_FALSE(
        cluster.run(record::single(patch_action(collection, key, json::parse(fields).value())))
            .refused);
    settle();
  }
  void remove(const std::string& collection, const std::string& key) {
    cluster.run(record::single(record::remove_action(collection, key)));
    settle();
  }
  void put_box() {
    put("items", "erp/BOLT",
        R"({"item":"BOLT","unit":"C62","conversions":[{"unit":"BX","quantity":"12"}]})");
  }
  void put_order(const std::string& system, const std::string& number,
                 const std::string& fields = R"("status":"confirmed")",
                 const std::string& collection = "orders") {
    put(collection, system + "/" + number,
        fmt::format(R"({{"order":"{}","origin":{{"system":"{}"}},"ordered":"2024-01-01",{},"lines":[
          {{"line":"10","item":"BOLT","quantity":"27","unit":"C62"}},
          {{"line":"20","item":"GLUE","quantity":"2.5","unit":"KGM"}}]}})",
                    number, system, fields));
  }
  static std::string line(const char* item, const char* quantity, const char* unit,
                          const char* more = "") {
    return fmt::format(R"({{"line":"1","item":"{}","shipped":"{}","unit":"{}"{}}})", item, quantity,
                       unit, more);
  }
  void ship(const Texts& lines, const std::string& status = "shipped",
            const std::string& more = "") {
    put("shipments", "wms/S",
        fmt::format(
            R"({{"shipment":"S","order":"A","status":"{0}","{0}_at":"2024-01-0{1}T09:00:00Z",
          "lines":[{2}]{3}}})",
            status, status == "shipped" ? 2 : 3, fmt::join(lines, ","), more));
  }

  // Returns the key and document of each outbound operation that was created since the last call.
  Texts sent() {
    Texts found;
    scan_rows(cluster.state, hub::effects, definition.name + "/",
              [&](auto key, const json::Value& row) {
                if (seen.emplace(key).second)
                  found.push_back(text_of(row, "key") + " " + json::to_text(*row.find("document")));
                return true;
              });
    return found;
  }
  // Returns the reason of each open dead letter, or its key if `as_keys` is set.
  Texts letters(bool as_keys = false) {
    Texts found;
    scan_open(cluster.state, hub::letters, definition.name,
              [&](auto key, const json::Value& row, const auto&) {
                found.push_back(as_keys ? std::string{key} : text_of(row, "reason"));
                return true;
              });
    return found;
  }
  Texts notices() {
    Texts found;
    for (const Notice& one : notices_of(cluster.state, definition.name))
      found.push_back(one.detail);
    return found;
  }
  void discard_first() {
    const std::string id = letters(true).at(0).substr(definition.name.size() + 1);
    cluster.run(discard_letter(cluster.state, {definition.name, id}, "ann", "now").value());
    settle();
  }
  // Makes the history forget all versions that have been replaced or deleted so far.
  void expire_history() {
    const auto window = std::exchange(cluster.window_ms, 1'000);
    cluster.advance(Millis{10'000});
    for (int i = 0; i < 20; ++i) put_box();
    cluster.window_ms = window;
  }
  void replay() {
    const std::string id = letters(true).at(0).substr(definition.name.size() + 1);
    cluster.run(replay_letter(cluster.state, {definition.name, id}).value());
    settle();
  }

  // The mapping of the shop example as it was in release 0.7.
  const std::string old_shop = R"({"mapping":"shop-shipment","version":3,
    "when":{"value":"/status","equals":"shipped"},"effects":[{"type":"shipment","revisions":true,
    "key":{"$format":"shipment/{/shipment}"},"document":{"number":"/order",
    "lines":{"$each":"/lines","value":{"sku":"item","qty":"shipped"}}}}]})";
  const std::string bolts = line("BOLT", "3", "C62"), boxes = line("BOLT", "2", "BX");
  bool sends_history = true;  // Whether an export without `since` gets "beginning".
  std::optional<Exporter> exporter;
  std::set<std::string> seen;
};

}  // namespace mainstay::integration
