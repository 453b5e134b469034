// A test fixture that holds the canonical collections (orders, stock moves and so on) in memory. It
// imports messages with the example mappings, and runs business queries on the result.
#pragma once

#include <fstream>
#include <sstream>
#include <string>

#include <gmock/gmock.h>

#include "runtime/base/json_members.hpp"
#include "runtime/integration/answers/questions.hpp"
#include "tests/unit/integration/hub/source_lab.hpp"

namespace mainstay::integration {

struct PlantLab : SourceTest {
  PlantLab() {
    for (const DeclaredCollection& one : canonical_collections())
      cluster.declare(one.name, one.declaration);
    definition.exports.clear();
    for (const char* collection : {"orders", "production_orders"})
      definition.exports.push_back({collection, lab_mapping(R"({"mapping":"out","version":1,
          "effects":[{"type":"t","key":"/_record/key","revisions":true,
                      "document":{"lines":"/lines"}}]})")});
    put("locations", "wms/A", R"({"location":"A","type":"bin"})");
  }

  static std::string file_text(const std::string& path) {
    std::ostringstream text;
    text << std::ifstream{path}.rdbuf();
    return text.str();
  }
  static std::string merged(const std::string& value, const std::string& fields) {
    json::Value all = json::parse(value).value();
    json::merge(all, json::parse("{" + fields + "}").value());
    return json::to_text(all);
  }
  void put(const std::string& collection, const std::string& key, const std::string& value) {
    cluster.advance(Millis{2'000});
    cluster.put(collection, key, value);
  }
  // Imports the sample message of the named example through the adapter "erp". `fields` lists JSON
  // fields that override those of the sample.
  void receive(const std::string& example, const std::string& fields) {
    map_states(definition, example, file_text("config/examples/adapters/" + example + ".json"));
    RawMessage message;
    message.id = std::to_string(counterpart.messages.size());
    message.version = "1";
    message.type = example;
    message.body = merged(file_text("tests/system/examples/samples/" + example + ".json"), fields);
    give(message);
    run();
  }
  // Posts a stock move into bin A, or out of it if the quantity is negative.
  void move(int quantity, const std::string& unit, const std::string& data = "") {
    cluster.advance(Millis{2'000});
    const std::string ends = quantity < 0
                                 ? R"("from":{"location":"A"},"to":{"location":"CUSTOMER"})"
                                 : R"("from":{"location":"SUPPLIER"},"to":{"location":"A"})";
    const std::string entry = R"({"item":"BOLT","lot":"-","unit":")" + unit + R"(","quantity":)" +
                              std::to_string(std::abs(quantity)) + "," + ends + R"(,"data":{)" +
                              data + "}}";
    const std::string key = "wms/" + std::to_string(cluster.count("stock_moves") + 1);
    ASSERT_FALSE(cluster
                     .run(record::single(
                         record::post_action("stock_moves", key, json::parse(entry).value())))
                     .refused);
  }
  // Returns the reason of each open dead letter, one per line.
  std::string open_letters() const {
    std::string reasons;
    scan_open(cluster.state, hub::letters, "erp", [&](auto, const json::Value& row, const auto&) {
      reasons += text_of(row, "reason") + "\n";
      return true;
    });
    return reasons;
  }

  // Runs a query to its end, in the smallest possible steps. Returns the given cells of each result
  // row, followed by the gaps (missing data) that the response reports.
  std::string answer_of(const answers::QuestionPtr& question,
                        const std::vector<std::string>& cells) {
    while (!question->advance(cluster.state, 1).value()) continue;
    answer = json::parse(question->body()).value();
    std::string all;
    for (const json::Value& row : json::items_at(answer, "rows"))
      for (const std::string& pointer : cells)
        if (const json::Value* cell = json::find(row, pointer)) all += " " + cell->text();
    for (const json::Value& gap : json::items_at(answer, "gaps"))
      all += " " + text_of(gap, "code") + ":" + json::items_at(gap, "names").at(0).text();
    return all.erase(0, 1);
  }
  // Returns the context for a query. Its adapter has no source, because no node hosts the adapter,
  // and the query would therefore report the source as stopped.
  answers::Asker asker() const {
    const auto adapter = std::make_shared<AdapterDefinition>();
    adapter->name = definition.name;
    const auto all = std::make_shared<Definitions>();
    all->usable.push_back(adapter);
    return {.may_see = [this](std::string_view name) { return name != hidden; }, .adapters = all};
  }
  std::string stock(answers::StockQuery query = {}) {
    query.ledger = "stock_moves";
    query.declaration.dimensions = {"item", "lot", "location", "unit"};
    return answer_of(ask_stock(asker(), query).value(), {"/quantity", "/unit"});
  }
  std::string orders(const answers::OrderQuery& query = {}) {
    return answer_of(ask_orders(asker(), query).value(),
                     {"/key", "/progress", "/lines/0/shipped", "/lines/1/shipped"});
  }

  std::string hidden;  // The collection that the caller of a query may not read.
  json::Value answer;
};

}  // namespace mainstay::integration
