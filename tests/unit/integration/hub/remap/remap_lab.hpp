// A hub with one adapter "erp", whose order mapping reads a selectable column as the due date. It
// runs the source and the exporter in turn, as a node does.
#pragma once

#include <fmt/format.h>

#include "runtime/base/json_members.hpp"
#include "runtime/integration/canonical/origin.hpp"
#include "runtime/integration/hub/commands.hpp"
#include "runtime/integration/hub/inbound/source.hpp"
#include "runtime/integration/hub/remap/remap_run.hpp"
#include "runtime/record/author.hpp"
#include "tests/unit/integration/hub/hub_lab.hpp"

namespace mainstay::integration {

struct RemapLab {
  explicit RemapLab(const char* column = "/entered", const char* sent = "/requested") {
    cluster.declare("orders");
    map_date(column);
    export_field(sent);
  }

  void map_date(const char* column) {
    map_states(
        definition, "order",
        fmt::format(
            R"({{"mapping": "order", "version": {}, "records": [{{"collection": "orders", "key": "/id",
            "value": {{"order": "/id", "status": "/status", "entered": "/entered",
                       "requested": {{"$path": "{}", "required": true}}}}}}]}})",
            ++mappings, column));
  }
  void export_field(const char* field) {
    definition.exports = {{"orders", lab_mapping(fmt::format(
                                         R"({{"mapping": "out", "version": {}, "effects": [{{
      "type": "ship", "subject": "/order", "key": "/order", "revisions": true,
      "document": {{"date": "{}"}}}}]}})",
                                         ++mappings, field))}};
  }
  // Adds a message of its own, which states the whole order.
  void send(const std::string& id, const std::string& due, const char* status = "confirmed") {
    counterpart.messages.push_back(
        {fmt::format("m{}", counterpart.messages.size()), "1", "order", id, "application/json",
         fmt::format(R"({{"id":"{}","entered":"day 0","due":"{}","status":"{}"}})", id, due,
                     status)});
  }
  void edit(const std::string& id, record::Author author = {record::AuthorKind::person, "ann"}) {
    auto command = record::single(
        patch_action("orders", id, json::Value::object({{"note", json::Value::string("urgent")}})));
    command.author = record::encode_author(author);
    ASSERT_FALSE(cluster.run(std::move(command)).refused);
  }

  // Runs new workers until they have been idle for several seconds. A kill starts the next ones.
  void work(const std::function<void()>& before_start = [] {}) {
    for (int starts = 0; starts < 10'000; ++starts) {
      before_start();
      try {
        return work_until_idle();
      } catch (const Killed&) {
        epoch = cluster.begin("erp");
      }
    }
    FAIL() << "the workers are always killed";
  }
  void work_until_idle() {
    LabAdapter adapter{counterpart, executioner};
    Source source{definition, epoch, adapter, cluster, random};
    Exporter exporter{definition, epoch, cluster};
    for (int idle = 0, steps = 0; idle < 8; ++steps) {
      ASSERT_LT(steps, 10'000);
      const auto read = source.step(), exported = exporter.step();
      ASSERT_TRUE(read && exported) << to_string(read ? exported.error() : read.error());
      if (*read == Step::worked || *exported == Step::worked) continue;
      cluster.advance(Millis{1'000});
      idle = open_commands(cluster.state, "erp", 1) == 0 ? idle + 1 : 0;
    }
  }

  void ask(const std::string& arguments = "{}", const char* name = remap_command) {
    const CommandRow row{
        "erp", fmt::format("r{}", ++remaps), name,    json::parse(arguments).value(),
        "ann", time_text(cluster.wall()),    "asked", {},
        ""};
    cluster.put(hub::commands, command_key(row), json::to_text(to_value(row)));
  }
  // Runs a remap, and returns its findings as "<outcome> <key>;", or the reason why it has failed.
  std::string remap(const std::string& arguments = "{}", const char* name = remap_command) {
    ask(arguments, name);
    work();
    if (result("/state") != "done") return result("/detail");
    std::string all;
    for (const json::Value& finding : findings())
      all += text_of(finding, "outcome") + " " + text_of(finding, "key") + ";";
    return all;
  }
  std::string result(const std::string& pointer) const {
    return cluster.text(hub::commands, fmt::format("erp/r{}", remaps), pointer);
  }
  json::Array findings() const {
    json::Array all;
    for (int part = 0; part < std::stoi("0" + result("/progress/parts")); ++part) {
      const std::string key = remap_findings_key("erp", fmt::format("r{}", remaps), part);
      const json::Value row = cluster.value(hub::states, key).value();
      std::ranges::copy(json::items_at(row, "findings"), std::back_inserter(all));
    }
    return all;
  }

  std::string date_of(const std::string& id) const {
    return cluster.text("orders", id, "/requested");
  }
  // Returns the date in each revision that was queued for the order.
  std::vector<std::string> sent(const std::string& id) const {
    std::vector<std::string> dates;
    for (int revision = 1;; ++revision) {
      const std::string key = effect_key("erp", fmt::format("{}/{}", id, revision));
      if (!cluster.value(hub::effects, key)) return dates;
      dates.push_back(cluster.text(hub::effects, key, "/document/date"));
    }
  }

  Executioner executioner;
  LabHub cluster{executioner};
  LabCounterpart counterpart;
  AdapterDefinition definition = lab_definition();
  AdapterEpoch epoch = cluster.begin("erp");
  SeededRandom random{1};
  int mappings = 0, remaps = 0;
};

}  // namespace mainstay::integration
